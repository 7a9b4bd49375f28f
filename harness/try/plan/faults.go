package plan

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/judge/core"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
	"lostreply/harness/store"
)

// Fault is one way to disturb a worker: where it applies, its steps, and its words.
type Fault struct {
	FaultName string // of its kind, for --only and --skip
	at        place
	// only narrows the places. It is nil if the fault applies at all of them.
	only func(pl *Plan, p Point) bool
	// Phase is Request before the other side has done anything, and Reply when it is done but the worker has no reply.
	Phase history.Phase
	// steps adds the steps that follow the breakpoint. Without a phase, it adds all steps.
	steps func(s *Script, p Point)
	// twoAtOnce is true if the workers find two jobs when they start.
	twoAtOnce bool
	// forStripe is true if Stripe's own jobs get it too.
	forStripe bool
	// oneWorker is true for a race in which no second worker starts.
	oneWorker bool
	// NeedsClock is true if minutes must pass for the workers too.
	NeedsClock bool
	// Test says which ends are allowed, and told whether the worker knows that its request was not done: see judge.TestRun.
	Test judge.Test
	told bool
	// isCalledFor is true if it applies only where the baseline shows the mistake already. It is then tried at once.
	isCalledFor bool
	// window selects the points at which it is tried before all other faults: see inTurn. It may be nil.
	window func(p Point) bool
	// prefers selects the points that it begins with, if it has no window. It may be nil.
	prefers func(p Point) bool
	// Words say what happens to the worker, and shows names the usual bug.
	Words, shows string
}

// The kinds of faults that other code depends on.
const (
	Killed       = "killed"
	LostReply    = "lost-reply"
	CutOff       = "cut-off"
	SecondWorker = "second-worker"
	LateCommit   = "late-commit"
	ErrorAfter   = "error-after"
	Silence      = "silence"
	RateLimit    = "rate-limit"
	Unavailable  = "unavailable"
	LostThenDown = "lost-then-down"
	Batch        = "batch"
	Slow         = "slow"
	slowCallee   = "slow-callee"
	slowRequest  = "slow-request"
	Missed       = "missed"
	SlowConnect  = "slow-connect"
	Deployment   = "deployment"
	Deadlock     = "deadlock"
	LockTimeout  = "lock-timeout"
	ReadFails    = "read-fails"
	readOnly     = "read-only"
	storeDown    = "store-down"
	Frozen       = "frozen"
	Race         = "race"
	SenderKilled = "sender-killed"
	NextJob      = "next-job"
	Refused      = "refused"
	HangUp       = "hang-up"

	KilledAfterReply = "killed-after-reply"
	SenderSlow       = "sender-slow"
	Repeated         = "repeated"
	DoubleClick      = "double-click"
	Overlap          = "overlap"
	Reordered        = "reordered"
	EarlyWebhook     = "early-webhook"
	Redelivered      = "redelivered"
	OutOfOrder       = "out-of-order"
	Rebalance        = "rebalance"
	OneFails         = "one-fails"
	BrokerRestart    = "broker-restart"

	Declined     = "declined"
	NoReturn     = "no-return"
	UnpaidReturn = "unpaid-return"
	LateWebhook  = "late-webhook"
	LatePayment  = "late-payment"
	SecondCard   = "second-card"
	// Stripe is the kind of the runs that look for a disagreement with Stripe. For --only and --skip, it also stands for Stripe's jobs.
	Stripe = "stripe"
)

// Faults are all that are tried. First come those that have most often found a bug where they apply, in the benchmark and in
// examples/applications. To add one, add it here, and its steps to fault_steps.go.
var Faults = []Fault{
	{FaultName: SenderSlow, at: AtSender, only: commitsAfterPush, steps: holdSender, isCalledFor: true,
		Words: "commits only after the workers have seen the job", shows: "queues a job inside a transaction"},
	{
		FaultName:   SenderSlow,
		at:          AtWrite,
		only:        commitsAfterPush,
		Phase:       history.Request,
		steps:       holdCommit,
		isCalledFor: true,
		Words:       "commits only after the workers have seen its message",
		shows:       "queues a job inside a transaction",
	},
	{
		FaultName: Killed,
		at:        atCall | AtBatch | atPeer,
		Phase:     history.Reply,
		steps:     kill(downtime),
		window:    isBeforeCommit,
		forStripe: true,
		Words:     "is killed before the reply arrives",
		shows:     "calls again without a key",
	},
	{FaultName: Repeated, at: atRequest, only: isRepeatable, Phase: history.Reply, steps: resend,
		Words: "gets the request again", shows: "handles a webhook twice"},
	{FaultName: Repeated, at: atWebhooks, steps: repeatWebhooks, forStripe: true,
		Words: "gets each event of the service again", shows: "handles a webhook twice"},
	{
		FaultName: NoReturn,
		at:        atBuyer,
		only:      opensPage,
		Phase:     history.Reply,
		steps:     leave,
		Test:      judge.BuyerLeaves,
		Words:     "has a buyer who pays, and never comes back",
		shows:     "only the success page makes the order",
	},
	{
		FaultName: Overlap,
		at:        atCall | atPeer | AtWrite | inTransaction,
		only:      keepsBuyerWaiting,
		Phase:     history.Request,
		steps:     meanwhile(step.Overtake),
		Test:      judge.AnyOrder,
		Words:     "is slow with a webhook here, and the buyer comes back",
		shows:     "both make the order",
	},
	{
		FaultName: DoubleClick,
		at:        atCall | atPeer | AtWrite | inTransaction,
		only:      mayMissRival,
		Phase:     history.Request,
		steps:     meanwhile(step.Repeat),
		Words:     "is slow with a webhook here, and gets it again",
		shows:     "checks, then acts, without a lock",
	},
	{FaultName: Reordered, at: atRequest, only: hasLaterEvent, Phase: history.Request, steps: postpone,
		Test: judge.AnyOrder, Words: "gets the next webhook first", shows: "an old event overwrites a newer one"},
	{FaultName: Batch, at: AtBatch, Phase: history.Request, steps: refuse,
		Words: "gets an error in the course of a batch", shows: "the batch starts over"},
	{FaultName: Missed, at: atRequest, only: isSentOnce, Phase: history.Request, steps: sever,
		Test: judge.Missed, Words: "can't be reached for a webhook", shows: "relies on a sender that tries only once"},
	{
		FaultName: OutOfOrder,
		at:        atQueue,
		steps:     reverseMessages,
		Test:      judge.AnyOrder,
		Words:     "gets the messages of one job in the other order",
		shows:     "an old event overwrites a newer one",
	},
	{
		FaultName: LockTimeout,
		at:        inTransaction,
		only:      mayTimeOut,
		Phase:     history.Request,
		steps:     failWithLockTimeout,
		told:      true,
		Words:     "is told that it has waited too long for a lock",
		shows:     "goes on in a transaction that is half done",
	},
	{
		FaultName:  slowCallee,
		at:         atCall | AtWrite,
		only:       isCalled,
		Phase:      history.Request,
		steps:      outliveCaller,
		NeedsClock: true,
		Words:      "is so slow here that its caller stops waiting",
		shows:      "the repeat overtakes the first call",
	},
	{FaultName: LostReply, at: atCall | atPeer, Phase: history.Reply, steps: sever,
		Words: "never gets the reply", shows: "retries with a new key"},
	{
		FaultName: Killed,
		at:        AtWrite | atRoutine,
		Phase:     history.Reply,
		steps:     kill(0),
		window:    holdsWork,
		forStripe: true,
		Words:     "is killed before it hears that this is saved",
		shows:     "nothing picks the job up",
	},
	{FaultName: LostReply, at: AtWrite, Phase: history.Reply, steps: sever,
		Words: "loses its connection, and does not hear that this is saved", shows: "saves it again"},
	{FaultName: Killed, at: AtWrite, only: followsUnheldWrite, Phase: history.Request, steps: kill(0), forStripe: true,
		Words: "is killed before this is saved", shows: "marks it as sent in SQLite, and then sends it"},
	{
		FaultName: Overlap,
		at:        atCall | atPeer | AtWrite | inTransaction,
		only:      mayOverlap,
		Phase:     history.Request,
		steps:     SendNext,
		Test:      judge.Overlap,
		Words:     "is slow here, and gets the next request",
		shows:     "a webhook and the buyer's return both make the order",
	},
	meetsJob,
	taskMeetsRequest,
	requestMeetsTask,
	timeMeetsJob,
	jobMeetsTime,
	{
		FaultName: DoubleClick,
		at:        atCall | atPeer | AtWrite | inTransaction,
		only:      mayBeClickedTwice,
		Phase:     history.Request,
		steps:     resend,
		Words:     "is slow here, and gets the same request again",
		shows:     "checks, then acts, without a lock",
	},
	{
		FaultName: Race,
		at:        atCall | atPeer | AtWrite | inTransaction,
		only:      mayRace,
		prefers:   isCommit,
		Phase:     history.Request,
		steps:     raceSecondJob,
		Test:      judge.Race,
		Words:     "is slow here, and another job is done meanwhile",
		shows:     "reads a balance, then writes it",
	},
	{FaultName: Unavailable, at: atCall | atPeer | AtRead, only: takesErrors, Phase: history.Request, steps: refuse,
		Words: "gets 503, or 451 for a mail", shows: "ignores the error"},
	{FaultName: Silence, at: atCall | atPeer | AtRead, Phase: history.Reply, steps: blackhole, NeedsClock: true,
		Words: "waits for a reply that never comes", shows: "has no timeout, and hangs"},
	{
		FaultName: Deadlock,
		at:        AtWrite | inTransaction,
		only:      mayDeadlock,
		Phase:     history.Request,
		steps:     failWithDeadlock,
		told:      true,
		Words:     "is told that this is a deadlock",
		shows:     "repeats the whole job, with its calls",
	},
	{
		FaultName: Reordered,
		at:        atWebhooks,
		only:      hasSeveralWebhooks,
		steps:     withholdWebhooks(0, step.Reverse),
		forStripe: true,
		Test:      judge.AnyOrder,
		Words:     "gets the events of the service in reverse order",
		shows:     "an old state wins",
	},
	{
		FaultName:  LateWebhook,
		at:         atWebhooks,
		steps:      withholdWebhooks(time.Hour, step.SendAll),
		NeedsClock: true,
		Test:       judge.AnyOrder,
		Words:      "gets the events of the service an hour late",
		shows:      "has given the order up by then",
	},
	billsAfterJob,
	endsByCancellation,
	endsByDecline,
	endsBesideNew,
	recovers,
	{
		FaultName: UnpaidReturn,
		at:        atBuyer,
		only:      opensPage,
		steps:     decline,
		Test:      judge.Decline,
		Words:     "has a buyer who comes back without having paid",
		shows:     "the success page believes its URL",
	},
	{
		FaultName:  UnpaidReturn,
		at:         atBuyer,
		only:       hearsOfExpiry,
		steps:      letExpire,
		NeedsClock: true,
		Test:       judge.Decline,
		Words:      "has a buyer who never pays, until the session expires",
		shows:      "takes each event for a success",
	},
	{FaultName: Declined, at: atBuyer, only: paysInShop, steps: decline,
		Test: judge.Decline, Words: "has a buyer whose card is declined", shows: "takes each event for a success"},
	{
		FaultName:  LatePayment,
		at:         atBuyer,
		only:       opensPage,
		Phase:      history.Request,
		steps:      payLate,
		NeedsClock: true,
		Test:       judge.LatePayment,
		Words:      "has a buyer who stays on the payment page for hours",
		shows:      "has cancelled the order by then",
	},
	{FaultName: LatePayment, at: atBuyer, only: paysInShop, steps: payLate, NeedsClock: true,
		Test: judge.LatePayment, Words: "has a buyer who pays hours later", shows: "has cancelled the order by then"},
	{
		FaultName: SecondCard,
		at:        atBuyer,
		only:      hearsOfDecline,
		steps:     paySecondCard(false),
		Test:      judge.SecondCard,
		Words:     "has a buyer who pays with a second card",
		shows:     "gives the order up at the decline",
	},
	{
		FaultName: SecondCard,
		at:        atBuyer,
		only:      hearsOfDecline,
		steps:     paySecondCard(true),
		Test:      judge.AnyOrder,
		Words:     "has a buyer who pays with a second card, and hears of the first one last",
		shows:     "the decline overwrites the payment",
	},
	{
		FaultName:  EarlyWebhook,
		at:         atCall,
		only:       sendsWebhook,
		Phase:      history.Reply,
		steps:      awaitWebhooks,
		NeedsClock: true,
		Test:       judge.AnyOrder,
		Words:      "gets the events of this call before its reply",
		shows:      "finds no order yet, and drops the webhook",
	},
	{FaultName: Redelivered, at: AtWrite, only: isAcknowledgement, Phase: history.Reply, steps: redeliver,
		Words: "gets a message again after it has acknowledged it", shows: "takes each message for a new one"},
	{
		FaultName: Reordered,
		at:        atRequest,
		only:      hasLaterRequest,
		Phase:     history.Request,
		steps:     postpone,
		Test:      judge.Swapped,
		Words:     "gets the next request to this route first",
		shows:     "drops a refund that comes before its payment",
	},
	{
		FaultName: SenderKilled,
		at:        AtSender,
		only:      leavesHalf,
		steps:     killSender,
		Test:      judge.KilledSender,
		Words:     "is killed halfway, and not run again",
		shows:     "commits, and never queues the job",
	},
	{
		FaultName: EarlyWebhook,
		at:        atCall,
		only:      precedesWebhook,
		Phase:     history.Reply,
		steps:     SendNext,
		Test:      judge.AnyOrder,
		Words:     "gets the next webhook before the reply",
		shows:     "finds no order yet, and drops the webhook",
	},
	{FaultName: SlowConnect, at: atCall, only: exitsByItself, Phase: history.Request, steps: delay,
		Words: "needs 3 s to connect", shows: "exits without waiting"},
	{FaultName: Killed, at: atStartUp, steps: killStartUp,
		Test: judge.NoJob, Words: "is killed while it starts", shows: "a migration that can't be repeated"},
	{
		FaultName:  Redelivered,
		at:         AtWrite | inTransaction,
		only:       checksMessage,
		Phase:      history.Request,
		steps:      outliveDelivery,
		NeedsClock: true,
		Words:      "is slow here, until a second worker has the same message",
		shows:      "looks whether it is done, without a lock",
	},
	{
		FaultName: Rebalance,
		at:        atCall | atPeer | AtWrite | inTransaction,
		only:      mayLosePartition,
		Phase:     history.Request,
		steps:     rebalance,
		Words:     "is slow here, and a rebalance gives its messages to a second worker",
		shows:     "goes on with a batch that is no longer its own",
	},
	{
		FaultName: OneFails,
		at:        AtWrite,
		only:      isBatch,
		Phase:     history.Request,
		steps:     failOneOfBatch,
		Words:     "is told that one message of its batch has failed",
		shows:     "looks only at the status of the whole request",
	},
	{
		FaultName: OneFails,
		at:        atCall | atPeer | AtWrite,
		only:      mayBeInBatch,
		Phase:     history.Request,
		steps:     sever,
		twoAtOnce: true,
		Test:      judge.Race,
		Words:     "gets two messages at once, and loses its connection here for the first",
		shows:     "acknowledges the second, and with it the first",
	},
	{
		FaultName:  BrokerRestart,
		at:         AtWrite,
		only:       mayBeForgotten,
		Phase:      history.Request,
		steps:      restartBroker,
		NeedsClock: true,
		Words:      "is about to get its message when the broker restarts",
		shows:      "a queue or a message that is not durable",
	},
	{
		FaultName: Race,
		at:        AtWrite,
		only:      mayRaceAfterTaking,
		Phase:     history.Reply,
		steps:     raceSecondJob,
		Test:      judge.Race,
		Words:     "has just taken its job when a second worker gets another one",
		shows:     "works on more than it has taken",
	},
	{
		FaultName: Race,
		at:        AtWrite,
		only:      mayRaceAfterTaking,
		Phase:     history.Reply,
		steps:     addSecondJob,
		oneWorker: true,
		Test:      judge.Race,
		Words:     "has just taken its job when another one comes",
		shows:     "checks one job, and books all that wait",
	},
	{FaultName: SecondWorker, at: atCall | atPeer, only: allowsSecond, Phase: history.Request, steps: overtake,
		Words: "is slow here, and a second worker starts", shows: "both take the job"},
	{FaultName: Declined, at: atCall, only: takesMoney, Phase: history.Request, steps: decline,
		Test: judge.Decline, Words: "gets 402, as the card is declined", shows: "the order counts as paid"},
	{
		FaultName: RateLimit,
		at:        atCall,
		only:      speaksHTTP,
		Phase:     history.Request,
		steps:     fail(http.StatusTooManyRequests),
		told:      true,
		Words:     "gets 429 with Retry-After",
		shows:     "gives up at once",
	},
	{
		FaultName: KilledAfterReply,
		at:        AtWrite,
		only:      mayFollowReply,
		Phase:     history.Request,
		steps:     kill(0),
		window:    isAfterSuccess,
		forStripe: true,
		Words:     "is killed before this is saved, perhaps after it has replied",
		shows:     `says "accepted", and saves later`,
	},
	{FaultName: Killed, at: atCall | atPeer, only: differsFromKillBefore, Phase: history.Request, steps: kill(0),
		Words: "is killed before this arrives", shows: "a queue in memory"},
	{FaultName: ReadFails, at: atStoreRead, Phase: history.Request, steps: failRead,
		told: true, Words: "gets an error instead of the result", shows: `takes the error for "not found"`},
	{
		FaultName: ErrorAfter,
		at:        atCall | atPeer,
		only:      speaksHTTP,
		Phase:     history.Reply,
		steps:     fail(http.StatusGatewayTimeout),
		Words:     "gets 504, although the call is done",
		shows:     `takes "unknown" for "failed"`,
	},
	{
		FaultName: ErrorAfter,
		at:        atCall,
		only:      keepsErrors,
		Phase:     history.Reply,
		steps:     fail(http.StatusInternalServerError),
		Test:      judge.KeptError,
		Words:     "gets 500, although the call is done, and again for the same key",
		shows:     "marks it failed, or takes a new key",
	},
	{FaultName: Frozen, at: atCall | AtWrite, only: mayFreeze, Phase: history.Reply, steps: freeze, NeedsClock: true,
		Words: "is frozen here until its lease has expired", shows: "goes on with a job that is no longer its own"},
	{
		FaultName:  Slow,
		at:         atCall | atPeer | AtRead,
		only:       followsClaim,
		Phase:      history.Reply,
		steps:      outliveLease,
		NeedsClock: true,
		Words:      "waits so long for the reply that its lease expires",
		shows:      "both workers do the job",
	},
	{
		FaultName:  slowRequest,
		at:         AtWrite | inTransaction,
		only:       mayLoseLock,
		Phase:      history.Request,
		steps:      outliveLock,
		NeedsClock: true,
		Words:      "is slow here for 20 s, and gets the same request again",
		shows:      "relies on a lock that expires",
	},
	{
		FaultName:  LostThenDown,
		at:         atCall,
		Phase:      history.Reply,
		steps:      severInOutage,
		NeedsClock: true,
		Words:      "never gets the reply, and the service is down for minutes",
		shows:      "marks it failed, although it happened",
	},
	{FaultName: SecondWorker, at: AtWrite | atRoutine | inTransaction, only: allowsSecond, Phase: history.Request,
		steps: overtake, Words: "is slow here, and a second worker starts", shows: "a claim that both can win"},
	{FaultName: Deployment, at: atCall, only: keepsRunning, Phase: history.Request, steps: terminate, NeedsClock: true,
		Words: "gets SIGTERM, and SIGKILL 30 s later", shows: "each deployment loses or repeats a job"},
	{FaultName: storeDown, at: AtWrite, Phase: history.Request, steps: severInOutage, NeedsClock: true,
		Words: "finds the store down for minutes", shows: "drops the job, or never connects again"},
	{
		FaultName:  readOnly,
		at:         AtWrite | inTransaction,
		only:       mayBeReadOnly,
		Phase:      history.Request,
		steps:      failReadOnly,
		NeedsClock: true,
		Words:      "finds the store read-only for minutes",
		shows:      "calls at each attempt, and saves none",
	},
	{FaultName: CutOff, at: atCall | atPeer, Phase: history.Request, steps: sever,
		Words: "loses its connection before this arrives", shows: "never repeats the call"},
	{FaultName: CutOff, at: AtWrite, Phase: history.Request, steps: sever,
		Words: "loses its connection before this is saved", shows: "takes it for saved"},
	{
		FaultName: Race,
		at:        atCall | atPeer | AtWrite | inTransaction,
		only:      mayRaceAlone,
		Phase:     history.Request,
		steps:     addSecondJob,
		oneWorker: true,
		Test:      judge.Race,
		Words:     "is slow here, and gets another job meanwhile",
		shows:     "marks all jobs as done, also the new one",
	},
	{FaultName: HangUp, at: atCall | atPeer, only: keepsClientWaiting, Phase: history.Reply, steps: hangUp,
		Words: "is about to get the reply when its client goes away", shows: "a cancelled context leaves half"},
	{FaultName: HangUp, at: AtWrite, only: followsChangeForClient, Phase: history.Request, steps: hangUp,
		Words: "is about to save this when its client goes away", shows: "a cancelled context leaves half"},
	{
		FaultName: Refused,
		at:        atCall,
		only:      mayBeRejected,
		steps:     reject,
		Test:      judge.NextJob,
		Words:     "is refused for good, with 400 or 554, and then gets another job",
		shows:     "one bad job blocks all others",
	},
	nextJob,
	{FaultName: LateCommit, at: atJob, steps: commitLate,
		Test: judge.Race, Words: "gets two jobs that commit in reverse order", shows: "remembers the highest id"},
}

// NoFault is the run with two jobs, which may have a finding by itself.
var NoFault = Planned{Fault: Fault{
	at: atJob, Test: judge.TwoJobs, Words: "gets two jobs", steps: func(s *Script, _ Point) { s.OpenTwo() },
}}

// OneJob is the baseline. It takes the place of NoFault if there is no second job that differs.
var OneJob = Planned{Fault: Fault{
	at: atJob, Test: judge.Alone, Words: "gets one job", steps: func(s *Script, _ Point) { s.Open(1) },
}}

func (f Fault) beginsAt(p Point) bool {
	return f.window != nil && f.window(p) || f.prefers != nil && f.prefers(p)
}

// needsJob is true for a fault that is about the order or the outcome of a job.
func (f Fault) needsJob() bool { return f.Test != judge.OneJob && f.Test != judge.NoJob }

// Kinds returns the names of the kinds of faults, the most harmful first.
func Kinds() (names []string) {
	for _, f := range Faults {
		if !slices.Contains(names, f.FaultName) {
			names = append(names, f.FaultName)
		}
	}
	return names
}

// Table returns all faults as a table in Markdown.
func Table() string {
	table := "| kind | at | the program … | the usual bug |\n|---|---|---|---|\n"
	for _, f := range Faults {
		table += fmt.Sprintf("| `%s` | %s | %s | %s |\n", f.FaultName, f.at, f.Words, f.shows)
	}
	return table
}

// Where faults apply.

func speaksHTTP(_ *Plan, p Point) bool { return p.To != scenario.MailName && !p.Opaque }

// takesErrors leaves out gRPC between the user's programs. There, a connection that breaks gives the error UNAVAILABLE.
func takesErrors(_ *Plan, p Point) bool { return !p.Opaque }

func keepsErrors(pl *Plan, p Point) bool {
	call, _ := pl.Loaded().Call(p.Event)
	return p.Call != nil && p.Call.Key != "" && call.Key != nil && call.Key.KeepsErrors
}

func isCalled(_ *Plan, p Point) bool { return p.isCalled() }

// allowsSecond leaves out the writes of a request, which a second server never gets. Where each run is a job, a second
// worker is compared with two runs.
func allowsSecond(pl *Plan, p Point) bool {
	return (!pl.Job.Once || pl.RanTwoJobs()) && (!p.isServed() || p.IsCall())
}

// differsFromKillBefore leaves out a kill that leaves the same as one at the reply to the change before it.
func differsFromKillBefore(pl *Plan, p Point) bool {
	return !p.afterChange || p.JobRequest != nil || p.Delivery != nil ||
		slices.ContainsFunc(pl.Baseline().Effects, func(e history.Effect) bool { return e.Kind == history.FileEffect })
}

// followsUnheldWrite selects a write after one at whose reply no kill can come.
func followsUnheldWrite(pl *Plan, p Point) bool { return p.AfterObserved && !mayFollowReply(pl, p) }

// checksMessage selects a write that follows the receipt of a message, and then a read.
func checksMessage(pl *Plan, p Point) bool {
	return p.received != nil && p.afterRead && p.Handling == "" && isClaim(pl, p)
}

func mayLosePartition(_ *Plan, p Point) bool {
	return p.received != nil && p.received.store.Rebalances && p.Handling == ""
}

func isBatch(_ *Plan, p Point) bool { return p.IsBatch }

func mayBeInBatch(pl *Plan, p Point) bool {
	return p.received != nil && p.Handling != history.Acknowledges && p.Handling != history.Receives &&
		!pl.Job.Requests &&
		pl.hasRival()
}

func mayBeForgotten(_ *Plan, p Point) bool { return p.Handling == history.Receives && p.store.Forgets }

func isClaim(pl *Plan, p Point) bool {
	return p.Sequel != "" && !p.isServed() && !p.isCalled() && !pl.Job.Once
}

// mayFreeze selects the claims, or the calls after one that can't be held.
func mayFreeze(pl *Plan, p Point) bool {
	return p.Place == AtWrite && isClaim(pl, p) || p.Place == atCall && p.AfterObserved && followsClaim(pl, p)
}

func followsClaim(pl *Plan, p Point) bool { return p.Claimed && isClaim(pl, p) }

func exitsByItself(pl *Plan, p Point) bool {
	return slices.ContainsFunc(pl.Baseline().Workers, func(w history.Worker) bool {
		return w.WorkerID == p.WorkerID && w.Succeeded()
	})
}

func keepsRunning(pl *Plan, p Point) bool { return !exitsByItself(pl, p) }

func isLastWrite(_ *Plan, p Point) bool { return p.lastWrite && p.store != nil }

func mayBeReadOnly(pl *Plan, p Point) bool { return isLastWrite(pl, p) && p.store.ReadOnly != "" }

func isAcknowledgement(_ *Plan, p Point) bool { return p.Handling == history.Acknowledges }

func mayDeadlock(pl *Plan, p Point) bool {
	return isLastWrite(pl, p) && p.store.Deadlock != "" &&
		(p.store.SQL || p.Place == inTransaction) // otherwise the server tries again
}

func mayTimeOut(pl *Plan, p Point) bool { return isLastWrite(pl, p) && p.store.LockTimeout != "" }

// mayBeStale reports whether the worker may go on with something that a rival has made untrue: it has just read, or is
// about to commit. Any statement of a transaction may read, and none sees what another has not committed.
func (p Point) mayBeStale() bool { return p.afterRead || isCommit(p) }

func isCommit(p Point) bool { return p.Has(history.CommitName) }

// hasRival does not ask whether a second job that differs has effects: it may be refused, as for the last seat.
func (pl *Plan) hasRival() bool {
	return pl.Job.IsAdded() && (pl.hasTwoJobs() || pl.RanTwoJobs() && pl.Job.IsMarked())
}

func mayRace(pl *Plan, p Point) bool { return p.mayBeStale() && pl.hasRival() }

// mayRaceAlone leaves out a request, whose race has only one server anyway.
func mayRaceAlone(pl *Plan, p Point) bool {
	return !p.isServed() && p.Origin != JobProgram && (p.afterRead || p.IsCall()) && pl.hasRival()
}

func mayRaceAfterTaking(pl *Plan, p Point) bool {
	return p.takesJob && p.Origin != JobProgram && pl.hasRival()
}

func commitsAfterPush(_ *Plan, p Point) bool { return p.straddles }

// leavesHalf leaves out a kill that rolls back the job's rows, unless a call may be made without them.
func leavesHalf(pl *Plan, p Point) bool { return !p.straddles || pl.Baseline().Any(IsServiceChange) }

// hasTwoJobs reports whether two jobs leave more than one does, or change the same records more often.
func (pl *Plan) hasTwoJobs() bool {
	count := func(h history.History) int { // each job has its own messages, even if it is the same again
		return len(
			slices.DeleteFunc(
				slices.Clone(h.Effects),
				func(e history.Effect) bool { return e.Kind == history.MessageEffect },
			),
		)
	}
	return pl.RanTwoJobs() && count(pl.Experiments.Two) > count(pl.Baseline())
}

// jobPoint returns the point atJob, if two jobs can be added in transactions, and leave more than one. Its nth is the
// COMMIT with which the --job command adds the job: its last one.
func (pl *Plan) jobPoint() (p Point, ok bool) {
	p = Point{
		Operation: &history.Operation{WorkerID: history.WorkerID{Worker: NameOf(pl.Job.Workers[0])}},
		Place:     atJob,
	}
	p.Origin = p.Worker
	for _, op := range pl.Baseline().Operations {
		if op.Worker == JobProgram && op.Has(history.CommitName) && IsChange(op) {
			p.nth++
		}
	}
	target, _ := pl.Loaded().StoreOf(text(pl.Job.Database)) // a file has one writer at a time
	inTransactions := pl.Job.Command == "" && pl.Job.SQL[0] != "" && !target.Kind.Embedded ||
		p.nth > 0 && pl.Job.SQL[0] == "" && !pl.Job.Requests
	return p, inTransactions && len(pl.Job.After) == 0 && pl.RanTwoJobs() &&
		len(core.Facts(pl.Experiments.Two)) > len(core.Facts(pl.Baseline()))
}

// Planned is a fault at one point.
type Planned struct {
	Fault
	Point
	turn int // how many faults of its entry in the list come before it
	Rank int // how many faults of any kind do, also in other shards
	Tier Tier
	// HasTwin is true for a call whose method and path another service gets too.
	hasTwin bool
	Variant
	// Pair names the two jobs that meet, as in pay-beside-cancel; empty for any other fault.
	Pair   string
	orders []judge.Experiment // see judge.TestRun
	// Follows is the key of the fault that it repeats before a second job comes; empty for any other fault.
	Follows string
	// meetsStripe is true if one of the pair is a job of Stripe's.
	meetsStripe bool
	// of is the plan that has its point. That is another one if a meeting holds the rival.
	of *Plan
}

// Variant changes the steps of a fault for a further run, if the first could not show enough.
type Variant struct {
	// Prompt starts a killed program again at once: see core.OldCopy.
	Prompt bool
	// Paused stops the held worker while the other job comes, so that the second worker takes that.
	Paused bool
}

// Write adds the fault's steps to a script, with its breakpoint at a phase.
func (p Planned) Write(s *Script, phase string) {
	s.twoAtOnce = p.twoAtOnce ||
		p.Test == judge.Race && p.FaultName == Race && !p.oneWorker && !p.Paused && s.Job.TakesOneAtATime
	s.variant, s.ForTwo = p.Variant, p.Test == judge.Race
	if p.Phase != "" && p.Test != judge.Meeting {
		s.HoldAt(p.Point, phase)
	}
	p.steps(s, p.Point)
}

// IsOf reports whether it comes from a row of Faults.
func (p Planned) IsOf(row Fault) bool {
	switch {
	case p.FaultName != row.FaultName || p.shows != row.shows:
		return false
	case row.at == atMeeting, row.at == atOther: // the plan fills in their words
		return true
	}
	return p.at == row.at && p.Words == row.Words
}

// String returns a text such as "worker, at POST /charges: is killed before the reply arrives".
func (p Planned) String() string { return p.Where() + ": " + p.Words }

// Key is the same for a fault in each try.
func (p Planned) Key() string { return fmt.Sprintln(p.FaultName, p.Where(), p.Words) }

// Where returns a text such as "worker, at POST /charges".
func (p Planned) Where() string {
	where := p.Event
	switch {
	case p.at&atWholeJob != 0:
		return "the worker"
	case p.Place == atRequest:
		return fmt.Sprintf("%s, at request %d (%s)", p.To, p.Sending, p.Label())
	case p.Kind == history.PeerCall:
		where = LabelOf(p.Operation) + " of " + p.To
	case p.Kind == history.ServiceCall && p.hasTwin:
		where = p.Label() + " of " + p.To
	case p.Kind == history.ServiceCall:
		where = p.Label()
	}
	if p.nth > 1 {
		where += fmt.Sprintf(" (occurrence %d)", p.nth)
	}
	if p.BeforeJob {
		where += " of its start"
	}
	return fmt.Sprintf("%s, at %s", p.Worker, where)
}

// Applicable returns all faults of the job, in the order in which they are tried.
func (pl *Plan) Applicable() []Planned { return slices.Clone(pl.applicable()) }

// WithoutFault returns the runs that may have a finding without any fault.
func (pl *Plan) WithoutFault() []Planned {
	if pl.Job.IsStripes() {
		return nil
	}
	all := []Planned{OneJob}
	if pl.RanTwoJobs() && pl.Job.IsMarked() {
		all = append(all, NoFault)
	}
	if len(all) > 1 && pl.Job.HasTwin() &&
		pl.Baseline().Any(func(op *history.Operation) bool { return op.Call != nil && op.Call.Key != "" }) {
		all = append(all, Twins)
	}
	return all
}

// WithKey returns the fault with a key. It must be one of Applicable or WithoutFault.
func (pl *Plan) WithKey(key string) Planned {
	all := slices.Concat(pl.applicable(), pl.WithoutFault())
	return all[slices.IndexFunc(all, func(p Planned) bool { return p.Key() == key })]
}

// placeFaults returns each fault at each point where it applies, in the order of inTurn. The kinds begin at different
// points, so the first faults differ as much as they can.
func (pl *Plan) placeFaults() (all []Planned) {
	points := slices.Concat(
		pl.Points,
		pl.reads,
		pl.requestPoints(),
		pl.senderPoints(),
		pl.queuePoints(),
		pl.paymentPoints(),
	)
	points = slices.DeleteFunc(
		points,
		func(p Point) bool { return p.Replied() && p.Reply.Sequence <= pl.Baseline().Marked(prepared).After },
	)
	for i, p := range points {
		if p.Place == atCall {
			points[i].word = pl.wordOf(p)
		}
	}
	// A sender that queues its job before the commit has the fault SenderSlow instead.
	if p, ok := pl.jobPoint(); ok &&
		!slices.ContainsFunc(points, func(p Point) bool { return p.straddles && p.Place == AtSender }) {
		points = append(points, p)
	}
	weigh(points, pl.stakeAt)
	slices.SortStableFunc(points, func(a, b Point) int { return cmp.Compare(a.dullness, b.dullness) })
	turns := map[place]int{}
	for _, f := range Faults {
		if pl.Job.IsStripes() && !f.forStripe {
			continue
		}
		own := slices.DeleteFunc(slices.Clone(points), func(p Point) bool {
			return f.at&p.Place == 0 || p.Observed && p.Place != atBuyer || f.only != nil && !f.only(pl, p) ||
				p.BeforeJob && f.needsJob()
		})
		if len(own) == 0 {
			continue
		}
		best := len(slices.DeleteFunc(slices.Clone(own), func(p Point) bool { return p.dullness > own[0].dullness }))
		first := turns[own[0].Place] % best
		if at := slices.IndexFunc(own[:best], f.beginsAt); at >= 0 {
			first = at
		}
		turns[own[0].Place]++
		own = slices.Concat(own[first:best], own[:first], own[best:])
		for i, p := range own {
			if f.isRedundant(p, points) {
				own[i].dullness += dull
			}
		}
		slices.SortStableFunc(
			own,
			func(a, b Point) int { return cmp.Or(a.dullness/dull-b.dullness/dull, int(b.stake-a.stake)) },
		)
		for i, p := range own {
			all = append(
				all,
				Planned{
					Fault: f,
					Point: p,
					of:    pl,
					turn:  i,
					hasTwin: slices.ContainsFunc(points, func(other Point) bool {
						return other.Kind == history.ServiceCall && other.To != p.To && other.Label() == p.Label()
					}),
				},
			)
		}
	}
	all = inTurn(slices.Concat(all, pl.meetings(), pl.ownMeetings()))
	return append(all, pl.withNextJob(all)...)
}

// Twins is the run with two jobs that have equal amounts. Like NoFault, it may have a finding by itself.
var Twins = Planned{Fault: Fault{
	at: atJob, Test: judge.Twins, Words: "gets two jobs with equal amounts",
	steps: func(s *Script, _ Point) { s.Open(1, store.Twin) },
}}

// IsRival reports whether a fault lets a second worker or request do the same work at the same time.
func (f Fault) IsRival() bool {
	return slices.Contains(
		[]string{SecondWorker, Frozen, Slow, slowCallee, slowRequest, DoubleClick, Overlap, Race, Rebalance},
		f.FaultName,
	) ||
		f.FaultName == Redelivered && f.Phase == history.Request
}
