// Package faultkind lists the kinds of fault that a search can inject. It is separate from the fault table, because the
// loader of scenarios needs the list, and the table needs the loader.
package faultkind

import "slices"

// Transient selects the kinds of all families. After those, a correct program can still finish its work.
const Transient = "transient"

// The kinds that belong to a family.
const (
	Crash   = "crash"
	SIGTERM = "sigterm"

	ServiceError   = "service-error"
	CallOutage     = "call-outage"
	MalformedReply = "malformed-reply"
	StoreError     = "store-error"
	StoreOutage    = "store-outage"
	BrokerRestart  = "broker-restart"

	LostReply        = "lost-reply"
	NoReply          = "no-reply"
	ConnectionReset  = "connection-reset"
	ClientDisconnect = "client-disconnect"
	IdleDisconnect   = "idle-disconnect"

	Delay      = "delay"
	SlowJob    = "slow-job"
	LockExpiry = "lock-expiry"
	Pause      = "pause"

	Duplicate           = "duplicate"
	ConcurrentDuplicate = "concurrent-duplicate"

	Race         = "race"
	SecondWorker = "second-worker"
	WebhookRace  = "webhook-race"
	LateCommit   = "late-commit"
	OutOfOrder   = "out-of-order"
)

// The kinds that change what the correct outcome is. They have no family, so a scenario must name them.
const (
	PermanentError       = "permanent-error"
	StuckIdempotencyKey  = "stuck-idempotency-key"
	RetriesRunOut        = "retries-run-out"
	PoisonJob            = "poison-job"
	AbandonedFlow        = "abandoned-flow"
	WebhookDuringRequest = "webhook-during-request"
	RedisDataLoss        = "redis-data-loss"
	LostCommits          = "lost-commits"
	ReplicaLag           = "replica-lag"
	DeclinedPayment      = "declined-payment"
	BuyerNeverReturns    = "buyer-never-returns"
	LatePayment          = "late-payment"
	SecondCard           = "second-card"
	SubscriptionChange   = "subscription-change"
)

// Kind is a group of rows of the fault table that users select by one name.
type Kind struct {
	// Family selects the kind together with similar ones. It is empty for a kind that a scenario must name.
	Family, Name string
	Loss         Loss
	// Summary says what happens, for the reference.
	Summary string
}

// Loss says what the faults of a kind can lose. A program that makes a call and then records it can't know whether the call was
// made if either is lost, and must make it again.
type Loss int

const (
	// LosesNothing is the Loss of a rejected call, a duplicate request or a second worker. They excuse no repeated call.
	LosesNothing Loss = iota
	// LosesOnce loses the reply or the write at which the fault is injected, and can't affect a later call.
	LosesOnce
	// LosesLater lets a program still make its call, and only then stops it or gives its work to another.
	LosesLater
	// RefusesWrites lets each attempt make its call, and then fail at the write.
	RefusesWrites
)

// Table has all kinds, in the order of the reference.
var Table = []Kind{
	{"crashes", Crash, LosesOnce, "The process is killed, and restarted"},
	{"crashes", SIGTERM, LosesLater, "The process gets SIGTERM, and SIGKILL after its grace period"},

	{"errors", ServiceError, LosesNothing, "One call is rejected with a transient error, such as HTTP 503 or 429"},
	{"errors", CallOutage, LosesNothing, "A call fails in the same way for five minutes, which outlasts the retries of an SDK"},
	{"errors", MalformedReply, LosesOnce, "The reply is an HTML page, or a stream without its last events"},
	{"errors", StoreError, LosesOnce, "One statement fails, as at a deadlock or a lock timeout"},
	{"errors", StoreOutage, RefusesWrites, "A store is down, or read-only, for five minutes"},
	{"errors", BrokerRestart, LosesLater, "A broker restarts, and loses the queues and messages that are not durable"},

	{"network", LostReply, LosesOnce, "A call or a commit succeeds, but the program gets a reset or HTTP 504"},
	{"network", NoReply, LosesOnce, "The connection of a call stays open and silent, whether or not the call has succeeded"},
	{"network", ConnectionReset, LosesOnce, "The connection breaks before a call or a commit arrives"},
	{"network", ClientDisconnect, LosesLater, "The client of a request disconnects, or times out"},
	{"network", IdleDisconnect, LosesLater, "A store closes its idle connections"},

	{"delays", Delay, LosesNothing, "A call, a write or the webhooks are late, or a service is slow for five minutes"},
	{"delays", SlowJob, LosesOnce, "A job outlasts its lease while its process keeps running, and a second worker gets it"},
	{"delays", LockExpiry, LosesLater, "A request outlasts its lock, and a duplicate arrives"},
	{"delays", Pause, LosesLater, "A worker stalls until a second worker has its job or its partition"},

	{"duplicates", Duplicate, LosesNothing, "A request, a webhook or a message arrives again afterwards"},
	{"duplicates", ConcurrentDuplicate, LosesNothing, "A request or a webhook arrives again while it is being handled"},

	{"races", Race, LosesNothing, "One side of `concurrently` runs in the middle of the other"},
	{"races", SecondWorker, LosesNothing, "A second worker runs in the middle of a job"},
	{"races", WebhookRace, LosesNothing, "A webhook is concurrent with the request that has caused it"},
	{"races", LateCommit, LosesNothing, "A commit comes after its message is consumed, or after a row with a higher ID"},
	{"races", OutOfOrder, LosesNothing, "Webhooks or messages arrive in the wrong order"},

	{"", PermanentError, LosesNothing, "A service rejects a call for good, with HTTP 400 or SMTP 554"},
	{"", StuckIdempotencyKey, LosesOnce, "A call succeeds, but its idempotency key gets HTTP 500 for good"},
	{"", RetriesRunOut, LosesLater, "A call fails or gets no reply for four hours"},
	{"", PoisonJob, LosesNothing, "Each worker that attempts one job crashes"},
	{"", AbandonedFlow, LosesNothing, "The client stops between two of its requests"},
	{"", WebhookDuringRequest, LosesNothing, "A webhook of your steps arrives while the request before it is still running"},
	{"", RedisDataLoss, LosesLater, "Redis loses its keys"},
	{"", LostCommits, LosesLater, "The database forgets its last commits, as after a failover or a restore"},
	{"", ReplicaLag, LosesNothing, "Reads at a replica are stale for 30 s"},
	{"", DeclinedPayment, LosesNothing, "The card is declined, or the buyer does not pay"},
	{"", BuyerNeverReturns, LosesNothing, "The buyer pays, and never returns to the shop"},
	{"", LatePayment, LosesNothing, "The buyer pays hours later"},
	{"", SecondCard, LosesNothing, "The buyer pays with a second card, after a decline"},
	{"", SubscriptionChange, LosesNothing, "Stripe bills a subscription, or it is cancelled or not paid"},
}

// Of returns the kind with a name, or the zero Kind.
func Of(name string) Kind {
	for _, kind := range Table {
		if kind.Name == name {
			return kind
		}
	}
	return Kind{}
}

// All returns the names of all kinds, sorted.
func All() (names []string) {
	for _, kind := range Table {
		names = append(names, kind.Name)
	}
	slices.Sort(names)
	return names
}

// Groups returns the names that select several kinds: Transient, and the families.
func Groups() []string { return append([]string{Transient}, Families()...) }

// Families returns the names of the families.
func Families() (names []string) {
	for _, kind := range Table {
		if kind.Family != "" && !slices.Contains(names, kind.Family) {
			names = append(names, kind.Family)
		}
	}
	return names
}

// IsTransient reports whether Transient selects a kind.
func IsTransient(kind string) bool { return Of(kind).Family != "" }

// Selects reports whether a name selects a kind, because it is that kind, its family, or Transient.
func Selects(name, kind string) bool {
	if name == kind {
		return true
	}
	return IsTransient(kind) && (name == Transient || name == Of(kind).Family)
}
