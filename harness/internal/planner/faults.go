package planner

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// Stripe is the fault kind of the runs that compare the application's subscription state with Stripe's. In --only and
// --skip, it also selects the jobs that Stripe initiates.
const Stripe = "stripe"

// SecondWorker is the fault kind that starts a second instance of a program. In --skip, it also keeps races from
// starting a second server.
const SecondWorker = "second-worker"

// The rows that code outside the table treats specially.
const (
	ConcurrentRequest    FaultID = "concurrent-request"
	IdleConnectionsClose FaultID = "idle-connections-close"
	RowAfterRow          FaultID = "row-after-row"
	SideDuringSide       FaultID = "side-during-side"
)

// Abbreviations for the fault table.
const (
	request, reply = history.Request, history.Reply

	anyCall   = AtCall | AtPeer
	anyChange = AtCall | AtPeer | AtWrite | InTransaction
)

func during(actions ...action) []action { return actions }

// Faults is the fault table: every fault that `try` or a search can inject. To add a fault, add a row with a new ID,
// and list it in rounds.go. Actions are defined in actions.go, and predicates in predicates.go. A row without actions
// depends on the kind of workload, whose own planner writes its steps.
var Faults = allWithTraits([]Fault{
	{
		FaultID: "late-sender-commit", Name: "sender-slow", scope: onlyInTry,
		At:          AtSender,
		Description: "COMMIT delayed until the workers have seen the job",
		TypicalBug:  "enqueues a job inside a transaction",
	},
	{
		FaultID: "commit-after-delivery", Name: "sender-slow",
		At: AtWrite, needs: mayFollowPush, adjust: waitsForConsumer,
		Phase: request, meanwhile: during(consumerTakesMessage), end: released,
		Description: "COMMIT delayed until the message has been consumed",
		TypicalBug:  "enqueues a job inside a transaction",
	},
	{
		FaultID: "crash-after-call", Name: "killed",
		At:    anyCall | AtBatch,
		Phase: reply, end: killedForLong,
		Description: "crash before the reply arrives",
		TypicalBug:  "retries without an idempotency key",
	},
	{
		FaultID: "duplicate-request", Name: "duplicate",
		At: AtRequest, needs: isRepeatable,
		Phase: reply, meanwhile: during(requestRepeats), end: released,
		Description: "duplicate request",
		TypicalBug:  "processes a webhook twice",
	},
	{
		FaultID: "duplicate-webhooks", Name: "duplicate",
		At:          AtWebhooks,
		end:         webhooksRepeat,
		Description: "duplicate delivery of every webhook",
		TypicalBug:  "processes a webhook twice",
	},
	{
		FaultID: "buyer-never-returns", Name: "no-return",
		At: AtBuyer, needs: opensPage,
		Phase: reply, end: buyerLeaves,
		Description: "payment by a buyer who never returns to the shop",
		TypicalBug:  "creates the order only on the success page",
	},
	{
		FaultID: "return-during-webhook", Name: "overlap",
		At: anyChange, needs: keepsBuyerWaiting,
		Phase: request, meanwhile: during(buyerReturns), end: released,
		Description: "buyer's return concurrent with the webhook",
		TypicalBug:  "both handlers create the order",
	},
	{
		FaultID: "concurrent-webhook", Name: "concurrent-duplicate",
		At: anyChange, needs: isInWebhook,
		Phase: request, meanwhile: during(duplicateWebhook), end: released,
		Description: "concurrent duplicate webhook",
		TypicalBug:  "check-then-act without a lock",
	},
	{
		FaultID: "overlapping-webhook", Name: "overlap", scope: onlyInTry,
		At:    anyChange,
		Phase: request, Traits: Traits{Family: DuplicateWork, NeedsClock: true},
		Description: "webhook's work delayed while the next webhook is handled",
		TypicalBug:  "the status sent overwrites delivered",
	},
	{
		FaultID: "swapped-webhook", Name: "reordered",
		At: AtRequest, needs: (*Plan).HasLaterEvent,
		Phase: request, end: postponed,
		Description: "webhook overtaken by the next one",
		TypicalBug:  "an old event overwrites a newer one",
	},
	{
		FaultID: "error-in-batch", Name: "unavailable",
		At:    AtBatch,
		Phase: request, end: unavailable,
		Description: "transient error in the middle of a batch",
		TypicalBug:  "restarts the batch from the beginning",
	},
	{
		FaultID: "reset-webhook", Name: "connection-reset",
		At: AtRequest, scope: onlyInTry,
		Phase: request, end: severed,
		Description: "connection reset during webhook delivery",
		TypicalBug:  "relies on a sender that never retries",
	},
	{
		FaultID: "reversed-messages", Name: "out-of-order",
		At:          AtQueue,
		Description: "messages delivered in reverse order",
		TypicalBug:  "an old event overwrites a newer one",
	},
	{
		FaultID: "lock-timeout", Name: "lock-timeout",
		At: InTransaction, needs: mayTimeOut,
		Phase: request, end: lockTimesOut,
		Description: "lock wait timeout",
		TypicalBug:  "commits a partial transaction",
	},
	{
		FaultID: "caller-timeout", Name: "slow-callee",
		At: AtCall | AtWrite, needs: isCalled,
		Phase: request, meanwhile: during(callerGivesUp), end: released,
		Description: "delay until the caller times out",
		TypicalBug:  "the retry overtakes the first call",
	},
	{
		FaultID: "reset-after-call", Name: "lost-reply",
		At:    anyCall,
		Phase: reply, end: severed,
		Description: "lost reply",
		TypicalBug:  "retries with a new idempotency key",
	},
	{
		FaultID: "crash-after-commit", Name: "killed",
		At:    AtWrite | AtRoutine,
		Phase: reply, end: killed,
		Description: "crash right after the commit",
		TypicalBug:  "never resumes the job",
	},
	{
		FaultID: "reset-after-commit", Name: "lost-reply",
		At:    AtWrite,
		Phase: reply, end: severed,
		Description: "connection reset right after the commit",
		TypicalBug:  "repeats the write",
	},
	{
		FaultID: "crash-before-commit", Name: "killed",
		At: AtWrite, needs: precedesReply,
		Phase: request, end: killed,
		Description: "crash before the commit",
		TypicalBug:  "marks a message as sent in SQLite before sending it",
	},
	{
		FaultID: "overlapping-request", Name: "overlap",
		At: anyChange, scope: onlyInTry,
		Phase: request, meanwhile: during(nextRequest), end: released,
		Description: "overlap with the client's next request",
		TypicalBug:  "a webhook and the buyer's return both create the order",
	},
	interleaving("job-during-job", "job JOB delayed while job OTHER runs", "pays for an order that was just cancelled"),
	interleaving("follower-during-task",
		"background work of job JOB delayed while job OTHER runs", "both start the same subscription"),
	interleaving("request-during-task",
		"background task delayed while REQUEST runs", "a task and an edit both write the whole row"),
	interleaving("task-during-request",
		"REQUEST delayed while an earlier request's background task runs", "an edit overwrites the task's result"),
	interleaving("job-during-timer",
		"timer task of job JOB delayed while job OTHER runs", "a sweep expires an order that was just paid"),
	interleaving("timer-during-job",
		"job OTHER delayed while a timer task of job JOB runs", "pays for an order that has just expired"),
	{
		FaultID: ConcurrentRequest, Name: "concurrent-duplicate",
		At: anyChange, needs: isInRequest,
		Phase: request, meanwhile: during(duplicateRequest), end: released,
		Description: "concurrent duplicate request",
		TypicalBug:  "check-then-act without a lock",
	},
	{
		FaultID: "race-two-workers", Name: "race", scope: onlyInTry,
		At:    anyChange,
		Phase: request, Traits: Traits{Family: Race, HasTwoWorkers: true},
		Description: "race with a second job",
		TypicalBug:  "lost update of a balance",
	},
	{
		FaultID: "transient-error", Name: "unavailable",
		At: anyCall | AtRead, needs: takesErrors,
		Phase: request, end: unavailable,
		Description: "transient error (HTTP 503 or SMTP 451)",
		TypicalBug:  "ignores the error",
	},
	{
		FaultID: "call-timeout", Name: "timeout",
		At:    anyCall | AtRead,
		Phase: reply, end: blackholed,
		Description: "no reply on an open connection",
		TypicalBug:  "hangs because it has no timeout",
	},
	{
		FaultID: "deadlock", Name: "deadlock",
		At: AtWrite | InTransaction, needs: mayDeadlock,
		Phase: request, end: deadlocked,
		Description: "deadlock error",
		TypicalBug:  "retries the whole job, including its calls",
	},
	{
		FaultID: "reversed-webhooks", Name: "reordered",
		At: AtWebhooks, needs: hasSeveralWebhooks,
		end:         webhooksReversed,
		Description: "webhooks delivered in reverse order",
		TypicalBug:  "an old event overwrites a newer one",
	},
	{
		FaultID: "late-webhooks", Name: "late-webhook",
		At:          AtWebhooks,
		end:         webhooksLate,
		Description: "webhooks delayed by an hour",
		TypicalBug:  "has already abandoned the order",
	},
	billsAfterJob,
	endsByCancellation,
	endsByDecline,
	endsAfterResubscribing,
	recovers,
	{
		FaultID: "unpaid-return", Name: "declined",
		At: AtBuyer, needs: opensPage,
		end:         buyerDeclined,
		Description: "return from checkout without payment",
		TypicalBug:  "trusts the URL of the success page",
	},
	{
		FaultID: "expired-checkout", Name: "declined",
		At: AtBuyer, needs: getsExpiryWebhook,
		end:         sessionExpires,
		Description: "expiry of an unpaid checkout session",
		TypicalBug:  "treats every webhook as a success",
	},
	{
		FaultID: "declined-buyer", Name: "declined",
		At: AtBuyer, needs: paysInShop,
		end:         buyerDeclined,
		Description: "declined card at checkout",
		TypicalBug:  "treats every webhook as a success",
	},
	{
		FaultID: "late-checkout", Name: "late-payment",
		At: AtBuyer, needs: opensPage,
		Phase: request, meanwhile: during(hoursPass), end: released,
		Description: "payment after hours on the checkout page",
		TypicalBug:  "has already cancelled the order",
	},
	{
		FaultID: "late-payment", Name: "late-payment",
		At: AtBuyer, needs: paysInShop,
		end:         buyerPaysLate,
		Description: "payment delayed by hours",
		TypicalBug:  "has already cancelled the order",
	},
	{
		FaultID: "second-card", Name: "second-card",
		At: AtBuyer, needs: getsDeclineWebhook,
		end:         secondCard,
		Description: "payment with a second card after a decline",
		TypicalBug:  "abandons the order at the decline",
	},
	{
		FaultID: "second-card-reordered", Name: "second-card",
		At: AtBuyer, needs: getsDeclineWebhook,
		end:         secondCardReordered,
		Description: "payment with a second card, with the decline's webhook last",
		TypicalBug:  "the decline overwrites the payment",
	},
	{
		FaultID: "webhooks-before-reply", Name: "overlap",
		At: AtCall, needs: sendsWebhook,
		Phase: reply, meanwhile: during(webhooksCome), end: released,
		Description: "webhooks for the call delivered before its reply",
		TypicalBug:  "drops a webhook for an order that does not exist yet",
	},
	{
		FaultID: "webhooks-after-commit", Name: "overlap",
		At: AtWrite, needs: mayPrecedeWebhook, adjust: withoutWebhooks,
		Phase: reply, meanwhile: during(lateWebhooksCome), end: released,
		Description: "delayed webhooks delivered in the middle of the request",
		TypicalBug:  "both handlers book the payment",
	},
	{
		FaultID: "redelivery", Name: "redelivered",
		At: AtWrite, needs: isAcknowledgement,
		Phase: reply, meanwhile: during(redelivery), end: released,
		Description: "redelivery of an acknowledged message",
		TypicalBug:  "does not deduplicate messages",
	},
	{
		FaultID: "swapped-request", Name: "reordered",
		At: AtRequest, scope: onlyInTry,
		Phase: request, end: postponed,
		Description: "request overtaken by the next one to the same route",
		TypicalBug:  "drops a refund that arrives before its payment",
	},
	{
		FaultID: "sender-crash", Name: "sender-killed", scope: onlyInTry,
		At:          AtSender,
		Traits:      Traits{Family: Crash},
		Description: "crash of the job's command, without a retry",
		TypicalBug:  "commits but never enqueues the job",
	},
	{
		FaultID: "next-webhook-before-reply", Name: "overlap",
		At: AtCall, needs: precedesWebhook,
		Phase: reply, meanwhile: during(nextWebhook), end: released,
		Description: "next webhook delivered before the reply",
		TypicalBug:  "drops a webhook for an order that does not exist yet",
	},
	{
		FaultID: "slow-connect", Name: "slow-connect",
		At:    AtCall,
		Phase: request, end: delayed,
		Description: "connection delayed by 3 s",
		TypicalBug:  "exits without awaiting the call",
	},
	{
		FaultID: "crash-at-startup", Name: "killed",
		At:          AtStartUp,
		Traits:      Traits{Family: Crash},
		Description: "crash during startup",
		TypicalBug:  "a migration is not idempotent",
	},
	{
		FaultID: "concurrent-redelivery", Name: "slow",
		At: AtWrite | InTransaction, needs: hasMessage,
		Phase: request, meanwhile: during(takeover), end: released,
		Description: "delay until the message is redelivered to a second worker",
		TypicalBug:  "checks for a duplicate without a lock",
	},
	{
		FaultID: "rebalance", Name: "rebalance",
		At: anyChange, needs: mayLosePartition,
		Phase: request, meanwhile: during(rebalance, secondWorker), end: released,
		Description: "partition rebalance to a second worker",
		TypicalBug:  "keeps processing a partition that it no longer owns",
	},
	{
		FaultID: "partial-batch-failure", Name: "one-fails",
		At: AtWrite, needs: isBatch,
		Phase: request, end: oneOfBatchFails,
		Description: "failure of one message in a batch",
		TypicalBug:  "checks only the status of the whole request",
	},
	{
		FaultID: "reset-first-of-two", Name: "one-fails", scope: onlyInTry,
		At:    anyCall | AtWrite,
		Phase: request, end: severed,
		Description: "connection reset while processing the first of two messages",
		TypicalBug:  "acknowledging the second also acknowledges the first",
	},
	{
		FaultID: "broker-restart", Name: "broker-restart",
		At: AtWrite, needs: mayBeForgotten,
		Phase: request, meanwhile: during(brokerRestarts), end: severed,
		Description: "broker restart before the message is delivered",
		TypicalBug:  "a queue or message is not durable",
	},
	{
		FaultID: "race-after-claim-one-worker", Name: "race", scope: onlyInTry,
		At:    AtWrite,
		Phase: reply, Traits: Traits{Family: Race},
		Description: "second job on the same worker, right after the claim",
		TypicalBug:  "validates one job but books all pending jobs",
	},
	{
		FaultID: "second-worker-at-call", Name: SecondWorker,
		At: anyCall, needs: allowsSecond,
		Phase: request, meanwhile: during(secondWorker), end: released,
		Description: "delay while a second worker starts",
		TypicalBug:  "both workers take the job",
	},
	{
		FaultID: "declined-call", Name: "declined",
		At: AtCall, needs: isFirstCall,
		Phase: request, meanwhile: during(cardDeclined), end: released,
		Description: "declined card",
		TypicalBug:  "marks the order as paid",
	},
	{
		FaultID: "rate-limit", Name: "rate-limit",
		At: AtCall, needs: speaksHTTP,
		Phase: request, end: rateLimited,
		Description: "rate limit (HTTP 429 with Retry-After)",
		TypicalBug:  "does not retry",
	},
	{
		FaultID: "crash-after-response", Name: "killed",
		At: AtWrite, needs: mayFollowReply,
		Phase: request, end: killed,
		Description: "crash before the commit, possibly after the response",
		TypicalBug:  "acknowledges a request before committing it",
	},
	{
		FaultID: "crash-before-call", Name: "killed",
		At:    anyCall,
		Phase: request, end: killed,
		Description: "crash before the call is sent",
		TypicalBug:  "keeps its queue in memory",
	},
	{
		FaultID: "failed-read", Name: "read-fails",
		At:    AtStoreRead,
		Phase: request, end: readFails,
		Description: "read error",
		TypicalBug:  `treats the error as "not found"`,
	},
	{
		FaultID: "gateway-timeout", Name: "error-after",
		At: anyCall, needs: speaksHTTP,
		Phase: reply, end: gatewayTimesOut,
		Description: "HTTP 504 although the call succeeded",
		TypicalBug:  "treats an unknown outcome as a failure",
	},
	{
		FaultID: "stored-error", Name: "stored-error",
		At: AtCall, needs: keepsErrors,
		Phase: reply, end: errorIsKept,
		Description: "HTTP 500 although the call succeeded, replayed for the same key",
		TypicalBug:  "records a failure, or retries with a new key",
	},
	{
		FaultID: "process-pause", Name: "pause",
		At: AtCall | AtWrite, needs: mayFreeze,
		Phase: reply, end: frozen,
		Description: "process pause until the lease expires",
		TypicalBug:  "continues a job that it no longer owns",
	},
	{
		FaultID: "pause-after-call", Name: "pause", scope: onlyInSearch,
		At: anyCall, needs: mayFreezeAtCall,
		Phase: reply, end: frozen,
		Description: "process pause at the reply, until the lease expires",
		TypicalBug:  "overwrites the result of the worker that took over",
	},
	{
		FaultID: "pause-before-change", Name: "pause", scope: onlyInSearch,
		At: anyChange, needs: mayFollowCheck, adjust: takenOverAtItself,
		Phase: request, meanwhile: during(frozenWhileHeld), end: released,
		Description: "process pause before the write or call, until the lease expires",
		TypicalBug:  "checks its lease, and then writes without a lock",
	},
	{
		FaultID: "plain-hold", Name: "hold", scope: onlyInSearch,
		At:    anyChange,
		Phase: request, meanwhile: during(consumersRun), end: released,
		Description: "delay of a few seconds, while the process continues",
		TypicalBug:  "overwrites what a webhook has saved meanwhile",
	},
	{
		FaultID: SideDuringSide, Name: scenario.RaceKind, scope: onlyInSearch,
		At:    anyChange | AtBatch | AtRead | AtStoreRead,
		Phase: request, Traits: Traits{Family: Race},
		Description: "delay while the other side runs",
		TypicalBug:  "check-then-act without a lock",
	},
	{
		FaultID: "reply-after-lease", Name: "slow",
		At: anyCall | AtRead, needs: followsClaim,
		Phase: reply, meanwhile: during(leaseExpires), end: released,
		Description: "reply delayed until the lease expires",
		TypicalBug:  "both workers process the job",
	},
	{
		FaultID: "expired-lock", Name: "slow-request",
		At: anyChange, needs: mayBeDuplicated,
		Phase: request, meanwhile: during(lockExpires), end: released,
		Description: "delay until a lock expires, with a duplicate request",
		TypicalBug:  "relies on a lock that expires",
	},
	{
		FaultID: "service-outage", Name: "outage", scope: onlyInTry,
		At:    AtCall,
		Phase: reply, meanwhile: during(outage), end: severed,
		Description: "lost reply, then a service outage",
		TypicalBug:  "records a successful call as failed",
	},
	{
		FaultID: "network-outage", Name: "outage", scope: onlyInTry,
		At:    AtCall,
		Phase: reply, meanwhile: during(networkOutage), end: severed,
		Description: "lost reply, then a network partition",
		TypicalBug:  "treats a second missing reply as a rejection",
	},
	{
		FaultID: "brief-service-outage", Name: "service-outage", scope: onlyInSearch,
		At:    AtCall,
		Phase: reply, meanwhile: during(briefOutage), end: severed,
		Description: "lost reply, then two rejected attempts",
		TypicalBug:  "records a successful call as failed",
	},
	{
		FaultID: "brief-network-outage", Name: "service-outage", scope: onlyInSearch,
		At:    AtCall,
		Phase: reply, meanwhile: during(briefSplit), end: severed,
		Description: "lost reply, then two broken connections",
		TypicalBug:  "treats a second missing reply as a rejection",
	},
	{
		FaultID: "call-fails-for-hours", Name: "retries-run-out", scope: onlyInSearch,
		At: AtCall | AtRead, needs: isDeclaredCall,
		Phase: request, meanwhile: during(callFails), end: unavailable,
		Description: "the call fails for four hours",
		TypicalBug:  "drops the job when its retries run out",
	},
	{
		FaultID: "lost-reply-for-hours", Name: "retries-run-out", scope: onlyInSearch,
		At: AtCall, needs: isDeclaredCall,
		Phase: reply, meanwhile: during(callFails), end: severed,
		Description: "lost reply, then the call fails for four hours",
		TypicalBug:  "records a successful call as failed",
	},
	{
		FaultID: "poison-job", Name: "poison", scope: onlyInSearch,
		At: AtCall | AtBatch | AtRead, needs: mayBePoisoned, adjust: withJobFields,
		Phase: request, end: poisoned,
		Description: "crash at every attempt of this job",
		TypicalBug:  "does not count attempts that end in a crash",
	},
	{
		FaultID: "replica-lag", Name: "replica-lag", scope: onlyInSearch,
		At: AtWrite, needs: hasReplica,
		Phase: request, meanwhile: during(replicaLags), end: released,
		Description: "the replica gets this write only after 30 s",
		TypicalBug:  "drops a job whose row it does not find",
	},
	{
		FaultID: IdleConnectionsClose, Name: "idle-closed", scope: onlyInSearch,
		At:          AtInput,
		end:         connectionsClose,
		Description: "idle connections close, as after a restart of the store",
		TypicalBug:  "never restores its LISTEN",
	},
	{
		FaultID: "deployment-in-flight", Name: "deployment", scope: onlyInSearch,
		At: anyCall | AtRead | AtWrite, needs: mayBeInFlight, adjust: withGrace,
		Phase: reply, end: outlastsGrace,
		Description: "SIGTERM, and no reply within the grace period",
		TypicalBug:  "marks unfinished work as cancelled",
	},
	{
		FaultID: "deployment-just-in-time", Name: "deployment", scope: onlyInSearch,
		At: anyCall | AtRead | AtWrite, needs: mayBeInFlight, adjust: withGrace,
		Phase: reply, end: endsJustInTime,
		Description: "SIGTERM, and the reply just before the grace period ends",
		TypicalBug:  "requeues a job that it then completes",
	},
	{
		FaultID: "second-worker-at-write", Name: SecondWorker,
		At: AtWrite | AtRoutine | InTransaction, needs: allowsSecond,
		Phase: request, meanwhile: during(secondWorker), end: released,
		Description: "delay while a second worker starts",
		TypicalBug:  "the claim is not atomic",
	},
	{
		FaultID: "deployment", Name: "deployment",
		At: AtCall, needs: keepsRunning,
		Phase: request, end: terminated,
		Description: "SIGTERM, then SIGKILL after 30 s",
		TypicalBug:  "each deployment loses or repeats a job",
	},
	{
		FaultID: "store-outage", Name: "outage",
		At:    AtWrite,
		Phase: request, meanwhile: during(outage), end: severed,
		Description: "outage of the data store",
		TypicalBug:  "drops the job, or never reconnects",
	},
	{
		FaultID: "late-job-commit", Name: "late-commit", scope: onlyInTry,
		At:          AtJob,
		Description: "two jobs that commit in reverse order",
		TypicalBug:  "polls only above the highest ID seen",
	},
	{
		FaultID: "late-row-commit", Name: "late-commit", scope: onlyInTry,
		At: AtWrite | InTransaction, Traits: Traits{NeedsClock: true, HoldsInsert: true},
		Description: "row committed after one with a higher ID",
		TypicalBug:  "polls only above the highest ID seen",
	},
	{
		FaultID: RowAfterRow, Name: "late-commit", scope: onlyInSearch,
		At: AtInsert, Traits: Traits{Family: Race, NeedsClock: true},
		Description: "commit after the other side's row, which has a higher ID",
		TypicalBug:  "polls only above the highest ID seen",
	},
	{
		FaultID: "slow-commit", Name: "hang",
		At:    AtWrite,
		Phase: reply, meanwhile: during(almostTimesOut), end: released,
		Description: "commit acknowledged only after half a minute",
		TypicalBug:  "treats its own timeout as a failure",
	},
	{
		FaultID: "read-only-store", Name: "read-only",
		At: AtWrite | InTransaction, needs: mayBeReadOnly,
		Phase: request, meanwhile: during(failover), end: refusedAsReadOnly,
		Description: "failover that leaves the data store read-only",
		TypicalBug:  "repeats a call on every attempt and records none",
	},
	{
		FaultID: "reset-before-call", Name: "connection-reset",
		At:    anyCall,
		Phase: request, end: severed,
		Description: "connection reset before the call arrives",
		TypicalBug:  "never retries the call",
	},
	{
		FaultID: "reset-before-commit", Name: "connection-reset",
		At:    AtWrite,
		Phase: request, end: severed,
		Description: "connection reset before the commit",
		TypicalBug:  "assumes that the write succeeded",
	},
	{
		FaultID: "race-one-worker", Name: "race", scope: onlyInTry,
		At:    anyChange,
		Phase: request, Traits: Traits{Family: Race},
		Description: "race with a second job on the same worker",
		TypicalBug:  "marks all jobs as done, including the new one",
	},
	{
		FaultID: "disconnect-during-call", Name: "client-disconnect",
		At: anyCall, needs: keepsClientWaiting,
		Phase: reply, meanwhile: during(clientDisconnects), end: released,
		Description: "client disconnect during the call",
		TypicalBug:  "a cancelled context leaves partial state",
	},
	{
		FaultID: "disconnect-before-commit", Name: "client-disconnect",
		At: AtWrite, needs: keepsClientWaiting,
		Phase: request, meanwhile: during(clientDisconnects), end: released,
		Description: "client disconnect before the commit",
		TypicalBug:  "a cancelled context leaves partial state",
	},
	{
		FaultID: "client-stops", Name: "abandoned",
		At: AtRequest, needs: isNoWebhook,
		Phase: request, end: clientStops,
		Description: "client that stops between two requests",
		TypicalBug:  "only the second request sends the queued message",
	},
	{
		FaultID: "permanent-error", Name: "refused",
		At: AtCall, needs: isFirstCallOfProgram,
		end:         permanentlyRejected,
		Description: "permanent error (HTTP 400 or SMTP 554)",
		TypicalBug:  "one bad job blocks all others",
	},
	{
		FaultID: "next-job", Name: "next-job", scope: onlyInTry,
		At: AtOther, Traits: Traits{NeedsClock: true},
		Description: "another fault, then a second job",
		TypicalBug:  "never listens for work again",
	},
})

// interleaving returns a row that runs two pieces of work concurrently. `try` replaces the placeholders JOB, OTHER and
// REQUEST in the description.
func interleaving(id FaultID, description, bug string) Fault {
	return Fault{
		FaultID: id, Name: "race", scope: onlyInTry, At: AtInterleaving, Phase: request, Traits: Traits{Family: Race},
		Description: description, TypicalBug: bug,
	}
}

// Row returns the row of the table with the given ID, which must exist.
func Row(id FaultID) Fault {
	return Faults[slices.IndexFunc(Faults, func(f Fault) bool { return f.FaultID == id })]
}
