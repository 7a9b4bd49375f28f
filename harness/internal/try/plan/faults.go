package plan

import (
	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/store"
)

// Stripe is the fault kind of the runs that compare the application's subscription state with Stripe's. In --only and
// --skip, it also selects the jobs that Stripe initiates.
const Stripe = "stripe"

// SecondWorker is the fault kind that starts a second instance of a program. In --skip, it also keeps races from
// starting a second server.
const SecondWorker = "second-worker"

const (
	concurrentRequest  FaultID = "concurrent-request"
	overlappingWebhook FaultID = "overlapping-webhook"
)

// Abbreviations for the fault table.
const (
	request, reply = history.Request, history.Reply

	anyCall   = atCall | atPeer
	anyChange = atCall | atPeer | AtWrite | inTransaction
)

func during(actions ...action) []action { return actions }

// Faults is the fault table: every fault that `try` or a search can inject. To add a fault, add a row with a new ID, and list it
// in rounds.go. Actions are defined in actions.go, and predicates in predicates.go.
var Faults = allWithTraits([]Fault{
	{
		FaultID: "late-sender-commit", Name: "sender-slow", scope: onlyInTry,
		at: AtSender, likely: commitsAfterPush, endsWithFix: true,
		end:         senderIsHeld,
		Description: "COMMIT delayed until the workers have seen the job",
		typicalBug:  "enqueues a job inside a transaction",
	},
	{
		FaultID: "commit-after-delivery", Name: "sender-slow",
		at: AtWrite, needs: mayFollowPush, likely: commitsAfterPush, endsWithFix: true,
		Phase: request, meanwhile: during(consumersRun), end: released,
		Description: "COMMIT delayed until the message has been consumed",
		typicalBug:  "enqueues a job inside a transaction",
	},
	{
		FaultID: "crash-after-call", Name: "killed",
		at: anyCall | AtBatch, forStripe: true,
		Phase: reply, end: killedForLong,
		Description: "crash before the reply arrives",
		typicalBug:  "retries without an idempotency key",
	},
	{
		FaultID: "duplicate-request", Name: "duplicate",
		at: atRequest, needs: isRepeatable,
		Phase: reply, meanwhile: during(requestRepeats), end: released,
		Description: "duplicate request",
		typicalBug:  "processes a webhook twice",
	},
	{
		FaultID: "duplicate-webhooks", Name: "duplicate",
		at: atWebhooks, forStripe: true,
		end:         webhooksRepeat,
		Description: "duplicate delivery of every webhook",
		typicalBug:  "processes a webhook twice",
	},
	{
		FaultID: "buyer-never-returns", Name: "no-return",
		at: atBuyer, needs: opensPage,
		Phase: reply, end: buyerLeaves,
		Description: "payment by a buyer who never returns to the shop",
		typicalBug:  "creates the order only on the success page",
	},
	{
		FaultID: "return-during-webhook", Name: "overlap",
		at: anyChange, needs: keepsBuyerWaiting, likely: mayMissConcurrentWrite,
		Phase: request, meanwhile: during(buyerReturns), end: released,
		Description: "buyer's return concurrent with the webhook",
		typicalBug:  "both handlers create the order",
	},
	{
		FaultID: "concurrent-webhook", Name: "concurrent-duplicate",
		at: anyChange, needs: isInWebhook, likely: mayMissConcurrentWrite,
		Phase: request, meanwhile: during(duplicateWebhook), end: released,
		Description: "concurrent duplicate webhook",
		typicalBug:  "check-then-act without a lock",
	},
	{
		FaultID: overlappingWebhook, Name: "overlap", scope: onlyInTry,
		at: anyChange, needs: liesBetweenWebhooks, likely: writesResult, adjust: waitsForNextWebhook,
		Phase: request, meanwhile: during(nextWebhookComes), end: released,
		Description: "webhook's work delayed while the next webhook is handled",
		typicalBug:  "the status sent overwrites delivered",
	},
	{
		FaultID: "swapped-webhook", Name: "reordered",
		at: atRequest, needs: hasLaterEvent, adjust: followsOvertaker,
		Phase: request, end: postponed.allowing(oracle.AnyOrder),
		Description: "webhook overtaken by the next one",
		typicalBug:  "an old event overwrites a newer one",
	},
	{
		FaultID: "error-in-batch", Name: "unavailable",
		at:    AtBatch,
		Phase: request, end: unavailable,
		Description: "transient error in the middle of a batch",
		typicalBug:  "restarts the batch from the beginning",
	},
	{
		FaultID: "reset-webhook", Name: "connection-reset",
		at: atRequest, needs: isSentOnce, scope: onlyInTry,
		Phase: request, end: severed.allowing(oracle.Missed),
		Description: "connection reset during webhook delivery",
		typicalBug:  "relies on a sender that never retries",
	},
	{
		FaultID: "reversed-messages", Name: "out-of-order",
		at:          atQueue,
		end:         messagesReversed,
		Description: "messages delivered in reverse order",
		typicalBug:  "an old event overwrites a newer one",
	},
	{
		FaultID: "lock-timeout", Name: "lock-timeout",
		at: inTransaction, needs: mayTimeOut, likely: isLastWriteOrOfResult,
		Phase: request, end: lockTimesOut,
		Description: "lock wait timeout",
		typicalBug:  "commits a partial transaction",
	},
	{
		FaultID: "caller-timeout", Name: "slow-callee",
		at: atCall | AtWrite, needs: isCalled,
		Phase: request, meanwhile: during(callerGivesUp), end: released,
		Description: "delay until the caller times out",
		typicalBug:  "the retry overtakes the first call",
	},
	{
		FaultID: "reset-after-call", Name: "lost-reply",
		at:    anyCall,
		Phase: reply, end: severed,
		Description: "lost reply",
		typicalBug:  "retries with a new idempotency key",
	},
	{
		FaultID: "crash-after-commit", Name: "killed",
		at: AtWrite | atRoutine, forStripe: true,
		Phase: reply, end: killed,
		Description: "crash right after the commit",
		typicalBug:  "never resumes the job",
	},
	{
		FaultID: "reset-after-commit", Name: "lost-reply",
		at:    AtWrite,
		Phase: reply, end: severed,
		Description: "connection reset right after the commit",
		typicalBug:  "repeats the write",
	},
	{
		FaultID: "crash-before-commit", Name: "killed",
		at: AtWrite, needs: precedesReply, likely: followsUnheldWrite, forStripe: true,
		Phase: request, end: killed,
		Description: "crash before the commit",
		typicalBug:  "marks a message as sent in SQLite before sending it",
	},
	{
		FaultID: "overlapping-request", Name: "overlap",
		at: anyChange, needs: mayOverlap, likely: mayBeStale, scope: onlyInTry,
		Phase: request, meanwhile: during(nextRequest), end: released,
		Description: "overlap with the client's next request",
		typicalBug:  "a webhook and the buyer's return both create the order",
	},
	jobDuringJob,
	followerDuringTask,
	requestDuringTask,
	taskDuringRequest,
	jobDuringTimer,
	timerDuringJob,
	{
		FaultID: concurrentRequest, Name: "concurrent-duplicate",
		at: anyChange, needs: isInRequest, likely: mayMissDuplicate,
		Phase: request, meanwhile: during(duplicateRequest), end: released,
		Description: "concurrent duplicate request",
		typicalBug:  "check-then-act without a lock",
	},
	{
		FaultID: "race-two-workers", Name: "race", scope: onlyInTry,
		at: anyChange, needs: hasSecondJob, likely: mayBeStale,
		Phase: request, meanwhile: during(jobForSecondWorker), end: released,
		Description: "race with a second job",
		typicalBug:  "lost update of a balance",
	},
	{
		FaultID: "transient-error", Name: "unavailable",
		at: anyCall | AtRead, needs: takesErrors, forStripe: true,
		Phase: request, end: unavailable,
		Description: "transient error (HTTP 503 or SMTP 451)",
		typicalBug:  "ignores the error",
	},
	{
		FaultID: "call-timeout", Name: "timeout",
		at:    anyCall | AtRead,
		Phase: reply, end: blackholed,
		Description: "no reply on an open connection",
		typicalBug:  "hangs because it has no timeout",
	},
	{
		FaultID: "deadlock", Name: "deadlock",
		at: AtWrite | inTransaction, needs: mayDeadlock, likely: isLastWrite, forStripe: true,
		Phase: request, end: deadlocked,
		Description: "deadlock error",
		typicalBug:  "retries the whole job, including its calls",
	},
	{
		FaultID: "reversed-webhooks", Name: "reordered",
		at: atWebhooks, needs: hasSeveralWebhooks, forStripe: true,
		end:         webhooksReversed,
		Description: "webhooks delivered in reverse order",
		typicalBug:  "an old event overwrites a newer one",
	},
	{
		FaultID: "late-webhooks", Name: "late-webhook",
		at: atWebhooks, needs: mayBeWithheld,
		end:         webhooksLate,
		Description: "webhooks delayed by an hour",
		typicalBug:  "has already abandoned the order",
	},
	billsAfterJob,
	endsByCancellation,
	endsByDecline,
	endsAfterResubscribing,
	recovers,
	{
		FaultID: "unpaid-return", Name: "declined",
		at: atBuyer, needs: opensPage,
		end:         buyerDeclined,
		Description: "return from checkout without payment",
		typicalBug:  "trusts the URL of the success page",
	},
	{
		FaultID: "expired-checkout", Name: "declined",
		at: atBuyer, needs: getsExpiryWebhook,
		end:         sessionExpires,
		Description: "expiry of an unpaid checkout session",
		typicalBug:  "treats every webhook as a success",
	},
	{
		FaultID: "declined-buyer", Name: "declined",
		at: atBuyer, needs: paysInShop,
		end:         buyerDeclined,
		Description: "declined card at checkout",
		typicalBug:  "treats every webhook as a success",
	},
	{
		FaultID: "late-checkout", Name: "late-payment",
		at: atBuyer, needs: opensPage,
		Phase: request, meanwhile: during(hoursPass), end: released,
		Description: "payment after hours on the checkout page",
		typicalBug:  "has already cancelled the order",
	},
	{
		FaultID: "late-payment", Name: "late-payment",
		at: atBuyer, needs: paysInShop,
		end:         buyerPaysLate,
		Description: "payment delayed by hours",
		typicalBug:  "has already cancelled the order",
	},
	{
		FaultID: "second-card", Name: "second-card",
		at: atBuyer, needs: getsDeclineWebhook,
		end:         secondCard,
		Description: "payment with a second card after a decline",
		typicalBug:  "abandons the order at the decline",
	},
	{
		FaultID: "second-card-reordered", Name: "second-card",
		at: atBuyer, needs: getsDeclineWebhook,
		end:         secondCardReordered,
		Description: "payment with a second card, with the decline's webhook last",
		typicalBug:  "the decline overwrites the payment",
	},
	{
		FaultID: "webhooks-before-reply", Name: "overlap",
		at: atCall, needs: sendsWebhook,
		Phase: reply, meanwhile: during(webhooksCome), end: released,
		Description: "webhooks for the call delivered before its reply",
		typicalBug:  "drops a webhook for an order that does not exist yet",
	},
	{
		FaultID: "webhooks-after-commit", Name: "overlap",
		at: AtWrite, needs: mayPrecedeWebhook, adjust: withoutWebhooks,
		Phase: reply, meanwhile: during(lateWebhooksCome), end: released,
		Description: "delayed webhooks delivered in the middle of the request",
		typicalBug:  "both handlers book the payment",
	},
	{
		FaultID: "redelivery", Name: "redelivered",
		at: AtWrite, needs: isAcknowledgement,
		Phase: reply, meanwhile: during(redelivery), end: released,
		Description: "redelivery of an acknowledged message",
		typicalBug:  "does not deduplicate messages",
	},
	{
		FaultID: "swapped-request", Name: "reordered",
		at: atRequest, needs: hasLaterRequest, scope: onlyInTry,
		Phase: request, end: postponed.allowing(oracle.Swapped),
		Description: "request overtaken by the next one to the same route",
		typicalBug:  "drops a refund that arrives before its payment",
	},
	{
		FaultID: "sender-crash", Name: "sender-killed", scope: onlyInTry,
		at: AtSender, likely: leavesPartialState,
		end:         senderIsKilled,
		Description: "crash of the job's command, without a retry",
		typicalBug:  "commits but never enqueues the job",
	},
	{
		FaultID: "next-webhook-before-reply", Name: "overlap",
		at: atCall, needs: precedesWebhook, adjust: movesNextRequest,
		Phase: reply, meanwhile: during(nextWebhook), end: released,
		Description: "next webhook delivered before the reply",
		typicalBug:  "drops a webhook for an order that does not exist yet",
	},
	{
		FaultID: "slow-connect", Name: "slow-connect",
		at: atCall, likely: exitsByItself,
		Phase: request, end: delayed,
		Description: "connection delayed by 3 s",
		typicalBug:  "exits without awaiting the call",
	},
	{
		FaultID: "crash-at-startup", Name: "killed",
		at:          atStartUp,
		end:         killedAtStart,
		Description: "crash during startup",
		typicalBug:  "a migration is not idempotent",
	},
	{
		FaultID: "concurrent-redelivery", Name: "slow",
		at: AtWrite | inTransaction, needs: hasMessage, likely: followsRead,
		Phase: request, meanwhile: during(takeover), end: released,
		Description: "delay until the message is redelivered to a second worker",
		typicalBug:  "checks for a duplicate without a lock",
	},
	{
		FaultID: "rebalance", Name: "rebalance",
		at: anyChange, needs: mayLosePartition,
		Phase: request, meanwhile: during(rebalance, secondWorker), end: released,
		Description: "partition rebalance to a second worker",
		typicalBug:  "keeps processing a partition that it no longer owns",
	},
	{
		FaultID: "partial-batch-failure", Name: "one-fails",
		at: AtWrite, needs: isBatch,
		Phase: request, end: oneOfBatchFails,
		Description: "failure of one message in a batch",
		typicalBug:  "checks only the status of the whole request",
	},
	{
		FaultID: "reset-first-of-two", Name: "one-fails", scope: onlyInTry,
		at: anyCall | AtWrite, needs: mayBeInBatch,
		Phase: request, end: firstOfTwoSevered,
		Description: "connection reset while processing the first of two messages",
		typicalBug:  "acknowledging the second also acknowledges the first",
	},
	{
		FaultID: "broker-restart", Name: "broker-restart",
		at: AtWrite, needs: mayBeForgotten,
		Phase: request, meanwhile: during(brokerRestarts), end: severed,
		Description: "broker restart before the message is delivered",
		typicalBug:  "a queue or message is not durable",
	},
	{
		FaultID: "race-after-claim-one-worker", Name: "race", scope: onlyInTry,
		at: AtWrite, needs: mayRaceAfterTaking,
		Phase: reply, meanwhile: during(jobForSameWorker), end: released,
		Description: "second job on the same worker, right after the claim",
		typicalBug:  "validates one job but books all pending jobs",
	},
	{
		FaultID: "second-worker-at-call", Name: SecondWorker,
		at: anyCall, needs: allowsSecond,
		Phase: request, meanwhile: during(secondWorker), end: released,
		Description: "delay while a second worker starts",
		typicalBug:  "both workers take the job",
	},
	{
		FaultID: "declined-call", Name: "declined",
		at: atCall, needs: takesMoney,
		Phase: request, meanwhile: during(cardDeclined), end: released,
		Description: "declined card",
		typicalBug:  "marks the order as paid",
	},
	{
		FaultID: "rate-limit", Name: "rate-limit",
		at: atCall, needs: speaksHTTP,
		Phase: request, end: rateLimited,
		Description: "rate limit (HTTP 429 with Retry-After)",
		typicalBug:  "does not retry",
	},
	{
		FaultID: "crash-after-response", Name: "killed",
		at: AtWrite, needs: mayFollowReply, forStripe: true,
		Phase: request, end: killed,
		Description: "crash before the commit, possibly after the response",
		typicalBug:  "acknowledges a request before committing it",
	},
	{
		FaultID: "crash-before-call", Name: "killed",
		at: anyCall, likely: differsFromKillBefore,
		Phase: request, end: killed,
		Description: "crash before the call is sent",
		typicalBug:  "keeps its queue in memory",
	},
	{
		FaultID: "failed-read", Name: "read-fails",
		at: atStoreRead, likely: mayDecideResult,
		Phase: request, end: readFails,
		Description: "read error",
		typicalBug:  `treats the error as "not found"`,
	},
	{
		FaultID: "gateway-timeout", Name: "error-after",
		at: anyCall, needs: speaksHTTP,
		Phase: reply, end: gatewayTimesOut,
		Description: "HTTP 504 although the call succeeded",
		typicalBug:  "treats an unknown outcome as a failure",
	},
	{
		FaultID: "stored-error", Name: "stored-error",
		at: atCall, needs: keepsErrors,
		Phase: reply, end: errorIsKept,
		Description: "HTTP 500 although the call succeeded, replayed for the same key",
		typicalBug:  "records a failure, or retries with a new key",
	},
	{
		FaultID: "process-pause", Name: "pause",
		at: atCall | AtWrite, needs: mayFreeze,
		Phase: reply, end: frozen,
		Description: "process pause until the lease expires",
		typicalBug:  "continues a job that it no longer owns",
	},
	{
		FaultID: "pause-after-call", Name: "pause", scope: onlyInSearch,
		at: anyCall, needs: mayFreezeAtCall,
		Phase: reply, end: frozen,
		Description: "process pause at the reply, until the lease expires",
		typicalBug:  "overwrites the result of the worker that took over",
	},
	{
		FaultID: "plain-hold", Name: "hold", scope: onlyInSearch,
		at:    anyChange,
		Phase: request, meanwhile: during(consumersRun), end: released,
		Description: "delay of a few seconds, while the process continues",
		typicalBug:  "overwrites what a webhook has saved meanwhile",
	},
	sideDuringSide,
	{
		FaultID: "reply-after-lease", Name: "slow",
		at: anyCall | AtRead, needs: followsClaim,
		Phase: reply, meanwhile: during(leaseExpires), end: released,
		Description: "reply delayed until the lease expires",
		typicalBug:  "both workers process the job",
	},
	{
		FaultID: "expired-lock", Name: "slow-request",
		at: anyChange, needs: mayBeDuplicated, likely: mayLoseLock,
		Phase: request, meanwhile: during(lockExpires), end: released,
		Description: "delay until a lock expires, with a duplicate request",
		typicalBug:  "relies on a lock that expires",
	},
	{
		FaultID: "service-outage", Name: "outage",
		at:    atCall,
		Phase: reply, meanwhile: during(outage), end: severed,
		Description: "lost reply, then a service outage",
		typicalBug:  "records a successful call as failed",
	},
	{
		FaultID: "network-outage", Name: "outage",
		at: atCall, likely: movesMoney,
		Phase: reply, meanwhile: during(networkOutage), end: severed,
		Description: "lost reply, then a network partition",
		typicalBug:  "treats a second missing reply as a rejection",
	},
	{
		FaultID: "second-worker-at-write", Name: SecondWorker,
		at: AtWrite | atRoutine | inTransaction, needs: allowsSecond, covered: getsRace,
		Phase: request, meanwhile: during(secondWorker), end: released,
		Description: "delay while a second worker starts",
		typicalBug:  "the claim is not atomic",
	},
	{
		FaultID: "deployment", Name: "deployment",
		at: atCall, needs: keepsRunning,
		Phase: request, end: terminated,
		Description: "SIGTERM, then SIGKILL after 30 s",
		typicalBug:  "each deployment loses or repeats a job",
	},
	{
		FaultID: "store-outage", Name: "outage",
		at: AtWrite, oncePerServer: true, alsoAtResults: true,
		Phase: request, meanwhile: during(outage), end: severed,
		Description: "outage of the data store",
		typicalBug:  "drops the job, or never reconnects",
	},
	jobCommitsLate,
	rowCommitsLate,
	{
		FaultID: "slow-commit", Name: "hang",
		at: AtWrite, likely: writesResult,
		Phase: reply, meanwhile: during(almostTimesOut), end: released,
		Description: "commit acknowledged only after half a minute",
		typicalBug:  "treats its own timeout as a failure",
	},
	{
		FaultID: "read-only-store", Name: "read-only",
		at: AtWrite | inTransaction, needs: mayBeReadOnly, likely: isLastInTransaction, oncePerServer: true,
		Phase: request, meanwhile: during(failover), end: refusedAsReadOnly,
		Description: "failover that leaves the data store read-only",
		typicalBug:  "repeats a call on every attempt and records none",
	},
	{
		FaultID: "reset-before-call", Name: "connection-reset",
		at:    anyCall,
		Phase: request, end: severed,
		Description: "connection reset before the call arrives",
		typicalBug:  "never retries the call",
	},
	{
		FaultID: "reset-before-commit", Name: "connection-reset",
		at: AtWrite, likely: isOnlyErrorOrUserJob, forStripe: true,
		Phase: request, end: severed,
		Description: "connection reset before the commit",
		typicalBug:  "assumes that the write succeeded",
	},
	{
		FaultID: "race-one-worker", Name: "race", scope: onlyInTry,
		at: anyChange, needs: mayRaceAlone, likely: followsReadOrCalls, covered: claimsByWrite,
		Phase: request, meanwhile: during(jobForSameWorker), end: released,
		Description: "race with a second job on the same worker",
		typicalBug:  "marks all jobs as done, including the new one",
	},
	{
		FaultID: "disconnect-during-call", Name: "client-disconnect",
		at: anyCall, needs: keepsClientWaiting,
		Phase: reply, meanwhile: during(clientDisconnects), end: released,
		Description: "client disconnect during the call",
		typicalBug:  "a cancelled context leaves partial state",
	},
	{
		FaultID: "disconnect-before-commit", Name: "client-disconnect",
		at: AtWrite, needs: keepsClientWaiting, likely: followsCommittedWrite,
		Phase: request, meanwhile: during(clientDisconnects), end: released,
		Description: "client disconnect before the commit",
		typicalBug:  "a cancelled context leaves partial state",
	},
	{
		FaultID: "client-stops", Name: "abandoned",
		at: atRequest, needs: consumesRecord, likely: consumesPolledRecord, adjust: dropsLaterRequests,
		Phase: request, end: clientStops,
		Description: "client that stops between two requests",
		typicalBug:  "only the second request sends the queued message",
	},
	{
		FaultID: "permanent-error", Name: "refused",
		at: atCall, needs: mayBeRejected, adjust: rejectsOneCall,
		end:         permanentlyRejected,
		Description: "permanent error (HTTP 400 or SMTP 554), then a second job",
		typicalBug:  "one bad job blocks all others",
	},
	nextJob,
})

// Fault-free runs. They are judged too, because a program can misbehave without any fault.
var (
	// OneJob is the baseline run: one job and no fault.
	OneJob = withoutFault("one-job", oracle.BaselineOnly, "one job and no fault", func(s *Script) { s.Open(1) })
	// TwoJobs is the fault-free run with two different jobs.
	TwoJobs = withoutFault("two-jobs", oracle.TwoJobs, "two jobs and no fault", (*Script).OpenTwo)
	// Twins is the fault-free run with two jobs that have equal amounts.
	Twins = withoutFault("twins", oracle.EqualAmounts, "two jobs with equal amounts and no fault", openTwins)
)

func withoutFault(id FaultID, test oracle.RunKind, description string, write func(*Script)) Planned {
	open := action{func(s *Script, _ Point) { write(s) }, Traits{RunKind: test}}
	return Planned{Fault: Fault{FaultID: id, at: atJob, Description: description, end: open}.withTraits()}
}

func openTwins(s *Script) { s.Open(1, store.SameAmountSample) }
