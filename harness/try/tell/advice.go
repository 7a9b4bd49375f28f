package tell

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/scenario"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/verdict"
)

// signs are what a rule may ask about a finding.
type signs struct {
	*outcome
	judge.Difference
	calls         []*history.Operation // the subject's calls that were accepted
	honoursKeys   bool                 // its service is known to ignore a repeat with the same key
	repeatedCall  *history.Operation   // see RepeatedPeerCall
	keyHasExpired bool                 // between its first call and its last
	unavoidable   bool                 // it is known to have no keys
}

// rule explains a finding. It can't change a verdict. In its texts, JOB stands for the job's noun, SERVICE for the
// service, and CALLER and CALLEE for the programs of a call that is repeated.
type rule struct {
	fits     func(e signs) bool
	why, fix string
}

// rules has the advice. The first that fits is given; without one, there is none.
var rules = []rule{
	{
		fits: func(e signs) bool { return e.Shape == judge.Carried },
		why:  "the amounts are right if the worker is restarted between two JOBs, so one JOB affects the other",
		fix:  "keep no amount in memory from one JOB to the next, and let each add its own",
	},
	{
		fits: func(e signs) bool { return e.Shape == judge.Merged && e.sameKeys(true) },
		why:  "both JOBs have the same key, so SERVICE takes the second for a repeat",
		fix:  "build the key from the JOB's id",
	},
	{fits: func(e signs) bool { return e.FaultName == plan.NoFault.FaultName }},
	{
		fits: func(e signs) bool { return e.FaultName == plan.LateCommit },
		why:  "a job gets its id before it is committed, and the worker looks only for higher ids, or in an old snapshot",
		fix:  "look for all unfinished jobs, whatever their id, and each time in a new transaction",
	},
	{
		fits: func(e signs) bool { return e.Shape == judge.Refused },
		why:  "the worker takes an unknown outcome for a refusal, and so the client won't ask again",
		fix:  "reply with a 5xx unless it is certain that nothing was done",
	},
	{
		fits: func(e signs) bool { return e.Shape == judge.Discarded },
		why:  "SERVICE has done it, so it refuses each repeat, and the worker takes that for a failure",
		fix:  "after this refusal, and before you baseline up, look whether the result is there",
	},
	{
		fits: func(e signs) bool { return e.Cause.Mistake == verdict.Undoes },
		why:  "after an error the worker undoes its call, but the JOB ends as after a success",
		fix:  "repeat the call with the same key and keep it, or let the JOB fail",
	},
	{
		fits: func(e signs) bool { return e.Shape == judge.Rival },
		why:  "the request succeeds before or after the other one, but not beside it",
		fix:  "let it wait for the other, as insert … on conflict does, or repeat its transaction after the conflict",
	},
	{
		fits: func(e signs) bool { return e.FaultName == plan.Missed },
		why:  "the sender does not try again and reports no error, and the receiver never asks what it has missed",
		fix:  "send it until it is acknowledged, or let the receiver fetch missed events from time to time",
	},
	{
		fits: func(e signs) bool { return e.Test == judge.KeptError },
		why:  "SERVICE has done it, but keeps the 500 under its key, and the worker takes that for a failure",
		fix:  "after a 500, ask SERVICE what it has done, or park the JOB in a state of its own",
	},
	{
		fits: func(e signs) bool { return !e.twice() && e.History.Any(e.isRefusedRepeat) },
		why:  "SERVICE has done it, so it refuses the repeat, and the worker takes that for a failure",
		fix:  "send a key built from the JOB's id, or look at the state that comes with the refusal",
	},
	{
		fits: func(e signs) bool {
			return e.twice() && e.repeatedCall != nil && e.FaultName != plan.SecondWorker && e.FaultName != plan.Race
		},
		why: "CALLER can't know the outcome and calls again, and CALLEE does not recognise the repeat",
		fix: "let CALLEE know a repeat by the JOB's id or a key: save that in one transaction with the work, and pass it on in calls",
	},
	{
		fits: func(e signs) bool { return e.FaultName == plan.Reordered },
		why:  "webhooks come in any order, and the last one to arrive wins",
		fix:  "ignore an event that is older than what is saved, or ask the sender for the current state",
	},
	{
		fits: func(e signs) bool { return e.FaultName == plan.OutOfOrder },
		why:  "messages can overtake each other, and the worker relies on their order",
		fix:  "ignore a message that is older than what is saved, and put off one that comes too early",
	},
	{
		fits: func(e signs) bool {
			return e.twice() && e.FaultName == plan.Redelivered && e.Phase == history.Request && e.readTwice(false)
		},
		why: "two workers have the same message, and both look whether it is done before either has written",
		fix: "save the message's id under a unique index first, and go on only if that has added a row",
	},
	{
		fits: func(e signs) bool {
			return e.FaultName == plan.LockTimeout && e.Difference.Kind != judge.Stuck && e.Difference.Call == nil
		},
		why: "this error undoes only its statement, and the worker goes on in the same transaction",
		fix: "roll back before you try again",
	},
	{
		fits: func(e signs) bool { return verdict.IsUnfinished(e.Difference) && e.FaultName == plan.BrokerRestart },
		why:  "the queue or the message is not durable, or it is acknowledged as soon as it is delivered",
		fix:  "declare the queue as durable, publish with delivery mode 2, and acknowledge by hand",
	},
	{
		fits: func(e signs) bool {
			return verdict.IsUnfinished(e.Difference) && e.FaultName == plan.OneFails && e.IsBatch
		},
		why: "a request with several messages succeeds even if one of them fails",
		fix: "look at the list of failed messages in the reply, and send those again",
	},
	{
		fits: func(e signs) bool { return verdict.IsUnfinished(e.Difference) && e.FaultName == plan.OneFails },
		why:  "the worker goes on after a message has failed, and then acknowledges that one too",
		fix:  "acknowledge only what is done. With Kafka, go back to the offset of the message that has failed",
	},
	{
		fits: func(e signs) bool { return e.twice() && e.FaultName == plan.Redelivered && !e.honoursKeys },
		why:  "a broker can deliver a message again even after it was acknowledged, and the worker takes it for a new one",
		fix:  "save that the JOB is done, and look at that before the work",
	},
	{
		fits: func(e signs) bool {
			return verdict.IsUnfinished(e.Difference) && e.FaultName == plan.Killed && e.wasAcknowledged()
		},
		why: "the message is acknowledged before the work is done, so nothing brings it back if the worker dies",
		fix: "acknowledge it only afterwards, and make the work safe to repeat",
	},
	{
		fits: func(e signs) bool {
			return verdict.IsUnfinished(e.Difference) && e.Handling == history.Publishes && e.OneWay
		},
		why: "the worker does not wait until the broker has the message",
		fix: "ask the broker to confirm each message, and send it again if it does not",
	},
	{
		fits: func(e signs) bool { return e.FaultName == plan.EarlyWebhook },
		why:  "the webhook comes before the worker has saved what it is about, and is acknowledged all the same",
		fix:  "reply with a 5xx to a webhook that comes too early, or save all that it needs before the call",
	},
	{
		fits: func(e signs) bool {
			return e.FaultName == plan.Race && e.Cause.Mistake == verdict.Races && e.readTwice(e.Difference.Call == nil && e.Table != "" && !e.twice())
		},
		why: "both JOBs read the same value before either has written",
		fix: "lock what is read until it is written, or change it in one statement",
	},
	{
		fits: func(e signs) bool { return e.FaultName == plan.Overlap && e.readTwice(false) },
		why:  "both requests look before either has written",
		fix:  "lock the row that both are about, or let a unique index refuse the second",
	},
	{
		fits: func(e signs) bool { return e.FaultName == plan.DoubleClick && e.twice() && e.readTwice(false) },
		why:  "the second copy of the request looks before the first has written",
		fix:  "save the request's key or the event's id under a unique index, before the work",
	},
	{
		fits: func(e signs) bool {
			return e.twice() && e.wasResent() && !e.JobRequest.Sent.HasKey && !e.JobRequest.Sent.IsEvent
		},
		why: "clients send a request again, and the worker then does this work again",
		fix: "recognise a repeat by a key or another unique value of the request, and save that in one transaction with the work",
	},
	{
		fits: func(e signs) bool {
			return e.twice() && e.wasResent() && (e.FaultName == plan.Repeated || e.Difference.Call == nil)
		},
		why: "senders repeat a request, and the worker does not recognise its key or its event's id",
		fix: "save that id under a unique index, in the same transaction as the work",
	},
	{
		fits: func(e signs) bool { return e.FaultName == plan.SenderSlow },
		why:  "the job is queued before its transaction commits, so a quick worker finds nothing",
		fix:  "queue it after the commit, or in the same transaction",
	},
	{
		fits: func(e signs) bool { return e.FaultName == plan.SenderKilled },
		why:  "the job is added in two steps, and nothing notices if the second is missing",
		fix:  "make both in one transaction, or let the worker look for rows without a job",
	},
	{
		fits: func(e signs) bool {
			return e.twice() && (e.FaultName == plan.Slow && !e.GaveUpWaiting() || e.FaultName == plan.Frozen) && !e.honoursKeys
		},
		why: "the lease expired, a second worker took the JOB, and the first one went on",
		fix: "renew the lease while the JOB runs, and check that it is still held before each call and write",
	},
	{
		fits: func(e signs) bool { return e.twice() && e.Place == plan.AtBatch },
		why:  "the worker does not save how far it got, so after an error or a crash the batch starts over",
		fix:  "save each call as done before the next",
	},
	{
		fits: func(e signs) bool { return e.Cause.Mistake == verdict.WaitsForever },
		why:  "the call has no timeout: a day later, the worker still waits for the reply",
		fix:  "give it one, and then repeat it with the same key",
	},
	{
		fits: func(e signs) bool { return e.FaultName == plan.SlowConnect && e.lostCall() },
		why:  "the program exits without waiting for its call",
		fix:  "wait for the reply before the JOB is saved as done",
	},
	{
		fits: func(e signs) bool { return e.FaultName == plan.Deployment },
		why:  "after SIGTERM, the worker neither finishes the JOB nor leaves it to the next one",
		fix:  "take no new JOB after SIGTERM, and finish the current one before exiting",
	},
	{
		fits: func(e signs) bool { return e.Shape == judge.Elsewhere },
		why:  "without a reply, the worker can't know whether SERVICE has done it, but it turns to another service",
		fix:  "repeat the call with the same key until SERVICE replies",
	},
	{
		fits: func(e signs) bool {
			return e.twice() && e.isOneOf(plan.LostReply, plan.ErrorAfter) && e.isRepeatedAtOnce()
		},
		why: "the outcome was unknown, and the worker or its library repeated the request at once",
		fix: "repeat only idempotent requests: give it a key, or look for a setting or a newer version",
	},
	{
		fits: func(e signs) bool {
			return e.twice() && (e.FaultName == plan.SecondWorker || e.Cause.Mistake == verdict.TwoWorkers) && !e.honoursKeys &&
				(e.sameKeys(false) || e.sameKeys(true))
		},
		why: "both workers took the same JOB",
		fix: "claim it in one statement that only one worker can win, such as select … for update skip locked",
	},
	{
		fits: func(e signs) bool {
			return e.twice() && e.unavoidable && e.Place == plan.AtWrite && e.wasDeliveredAfterSaving()
		},
		why: "the broker delivers the message again, and the worker does not look whether it has already saved that work",
		fix: "look at what is saved before the call",
	},
	{
		fits: func(e signs) bool { return e.twice() && e.unavoidable && e.Event == e.Subject },
		why:  "SERVICE can't detect a repeat, so after a crash the call is made twice or never",
		fix:  "if twice is worse than never, mark it as done before the call; if not, accept this finding",
	},
	{
		fits: func(e signs) bool { return e.twice() && e.unavoidable },
		why:  "the worker goes on after the call without saving that it was made, so it starts over",
		fix:  "save each call as done before the next step",
	},
	{
		fits: func(e signs) bool { return e.twice() && e.sameKeys(true) && e.keyHasExpired },
		why:  "the call was repeated with the same key, but so late that SERVICE had forgotten it",
		fix:  "repeat it within a day, or first ask SERVICE whether it has succeeded",
	},
	{
		fits: func(e signs) bool { return e.twice() && len(e.calls) > 1 && e.sameKeys(false) && e.honoursKeys },
		why:  "the call has no idempotency key, so SERVICE can't detect the repeat",
		fix:  "send a key built from the JOB's id",
	},
	{
		fits: func(e signs) bool { return e.twice() && len(e.calls) > 1 && e.sameKeys(false) },
		why:  "nothing tells SERVICE that it is the same call",
		fix: "if it takes idempotency keys, build one from the JOB's id; if not, " +
			"ask it whether the call succeeded before you retry",
	},
	{
		fits: func(e signs) bool { return e.twice() && e.sameKeys(true) },
		why:  "the call was repeated with the same key, but here that counts as a second one",
		fix:  "ask SERVICE whether the call succeeded before you retry",
	},
	{
		fits: func(e signs) bool { return e.twice() && len(e.calls) > 1 },
		why:  "each attempt has its own key, so SERVICE takes the repeat for a new call",
		fix:  "build the key from the JOB's id, so each attempt sends the same one",
	},
	{
		fits: func(e signs) bool {
			return e.twice() && e.isOneOf(plan.Killed, plan.LostReply) && e.Place == plan.AtWrite && e.Difference.Call == nil && e.Sequel == ""
		},
		why: "the worker does not hear that its commit has succeeded, and saves the same again",
		fix: "give the change a unique key, or make it only if the JOB is not done yet",
	},
	{
		fits: func(e signs) bool {
			return e.twice() && e.isOneOf(plan.Killed, plan.LostReply, plan.CutOff) && e.Place == plan.AtWrite && e.Difference.Call == nil
		},
		why: "the change and the mark that the JOB is done are committed separately",
		fix: "make both in one transaction",
	},
	{
		fits: func(e signs) bool {
			return e.Shape == judge.Failed && e.IsCall() && e.isOneOf(plan.LostReply, plan.ErrorAfter, plan.Silence, plan.LostThenDown)
		},
		why: "the worker takes a call with an unknown outcome for one that failed",
		fix: "repeat it with the same key, or park the JOB in a state of its own",
	},
	{
		fits: func(e signs) bool {
			return e.Shape == judge.Failed && e.isOneOf(plan.CutOff, plan.RateLimit, plan.Unavailable, plan.Deadlock)
		},
		why: "the worker gives up after one error that would have passed",
		fix: "retry later, and give up only if the service refuses the call",
	},
	{
		fits: func(e signs) bool {
			return e.Difference.Kind == judge.Lost && e.Place == plan.AtWrite && !e.Transactional && e.Blocking &&
				e.Handling == ""
		},
		why: "the store removed the job when it handed it out, and the worker never got it",
		fix: "use a queue that keeps a job until it is done",
	},
	{
		fits: func(e signs) bool { return e.Cause.Mistake == verdict.IgnoresError && e.Place == plan.AtRead },
		why:  "the read failed, and the JOB counts as done all the same",
		fix:  "pass the error on, so that the JOB is repeated",
	},
	{
		fits: func(e signs) bool {
			return e.Cause.Mistake == verdict.IgnoresError && e.Operation.Kind != history.Query
		},
		why: "the call failed, and the worker never repeats it, but goes on as after a success",
		fix: "let the JOB count as done only if the call succeeds, and otherwise retry later",
	},
	{
		fits: func(e signs) bool { return e.Cause.Mistake == verdict.IgnoresError },
		why:  "the write failed, and the JOB counts as done all the same",
		fix:  "pass the error on, so that the JOB is repeated",
	},
	{
		fits: func(e signs) bool {
			return e.Difference.Kind == judge.Lost && e.FaultName == plan.KilledAfterReply && !e.wasResent() &&
				(e.JobRequest == nil || e.JobRequest.To == e.Worker) // another program has got the job from a store
		},
		why: "the client has its success before the JOB is saved, so it never asks again",
		fix: "reply only after the commit",
	},
	{
		fits: func(e signs) bool {
			return e.Cause.Mistake == verdict.Forgets && e.lostCall() && e.Event == e.Subject && e.isOneOf(plan.CutOff, plan.RateLimit, plan.Unavailable, plan.Batch)
		},
		why: "the call failed, and the worker never repeats it: the JOB counts as done before the call has succeeded",
		fix: "keep the JOB or the pending call in a store until the call succeeds, and retry it from there",
	},
	{
		fits: func(e signs) bool { return e.Cause.Mistake == verdict.Forgets && (e.lostCall() || e.AfterObserved) },
		why:  "the JOB counts as done, and nothing that lasts shows that the call is still pending",
		fix:  "save the pending call in the same transaction, retry it at startup, and mark it as done only afterwards",
	},
	{
		fits: func(e signs) bool {
			return e.Cause.Mistake == verdict.Forgets && e.Place == plan.AtWrite && e.Transactional && e.Difference.Call == nil &&
				(e.Claimed || e.Phase == history.Reply && e.Sequel != "")
		},
		why: "the JOB's changes are committed one by one, and after an interruption the rest is never made",
		fix: "make them in one transaction",
	},
	{
		fits: func(e signs) bool {
			return e.Cause.Mistake == verdict.Abandons && (e.Shape == judge.Midway || e.Claimed)
		},
		why: "the JOB is marked before the work is done, and nothing picks it up if that is interrupted",
		fix: "find jobs that stay in this state too long, and retry them if that is safe",
	},
	{
		fits: func(e signs) bool { return e.Cause.Mistake == verdict.Abandons },
		why:  "the JOB is still there, but after the fault nothing takes it up",
		fix:  "look for unfinished JOBs at each start and from time to time, and connect again after an error",
	},
}

// explain returns the rule for a finding, with its texts filled in.
func (r *teller) explain(o *outcome, d judge.Difference) rule {
	call, _ := r.System.Loaded().Call(d.Subject)
	readyMade := plan.IsReadyMade(plan.ServiceOf(d.Subject))
	e := signs{
		outcome: o, Difference: d, honoursKeys: readyMade && call.Key != nil, unavoidable: readyMade && call.Key == nil,
	}
	service, caller, callee := "", "", ""
	e.repeatedCall = r.RepeatedPeerCall(o.History)
	if e.repeatedCall != nil {
		caller, callee = e.repeatedCall.Worker, e.repeatedCall.To
	}
	if o.Operation != nil {
		service = o.Server
	}
	if at := slices.IndexFunc(o.History.Operations, o.isRefusedRepeat); at >= 0 {
		service = o.History.Operations[at].Server
	}
	for _, request := range o.History.Sendings(func(history.WorkerID) bool { return d.Shape == judge.Discarded }) {
		if refused := o.History.RefusedRepeat(request); refused != nil {
			service = refused.Server
		}
	}
	if d.Call != nil {
		service = d.Call.Server
		e.calls = slices.DeleteFunc(o.History.Calls(d.Subject), func(op *history.Operation) bool {
			return !op.Call.Accepted && d.Shape != judge.Merged
		})
	}
	if len(e.calls) > 1 && call.Key != nil && call.Key.Expires > 0 {
		e.keyHasExpired = e.calls[len(e.calls)-1].Request.Time-e.calls[0].Request.Time >= call.Key.Expires
	}
	at := slices.IndexFunc(rules, func(each rule) bool { return each.fits(e) })
	if at < 0 {
		return rule{}
	}
	// A restart is a new run, so the advice must be about the items that a run works on.
	fill := strings.NewReplacer("JOB", strings.Replace(r.Job.Noun, "run", "job", 1), "SERVICE", service,
		"CALLER", caller, "CALLEE", callee)
	return rule{why: fill.Replace(rules[at].why), fix: fill.Replace(rules[at].fix)}
}

func (e signs) isOneOf(kinds ...string) bool { return slices.Contains(kinds, e.FaultName) }

// wasResent reports whether the client has sent a request more than once.
func (e signs) wasResent() bool {
	return e.JobRequest != nil && e.History.Any(func(op *history.Operation) bool { return op.Sending > 0 && len(op.Names) == 0 })
}

// wasAcknowledged reports whether the broker got an acknowledgement from the worker that had the fault.
func (e signs) wasAcknowledged() bool {
	return e.History.Of(e.WorkerID).Any(func(op *history.Operation) bool {
		return op.Handling == history.Acknowledges && op.Replied()
	})
}

// isRefusedRepeat reports whether a service has refused a call because it has carried out the same one before.
func (o *outcome) isRefusedRepeat(op *history.Operation) bool {
	return op.Call != nil && op.Call.Status == http.StatusBadRequest && op.Fault == "" && !op.Call.Conflict &&
		o.History.Any(func(first *history.Operation) bool {
			return first.ID < op.ID && first.Call != nil && first.Call.Accepted && first.Command == op.Command && first.Call.Body == op.Call.Body
		})
}

// wasDeliveredAfterSaving reports whether a worker has got a message after the fault, although its write had succeeded.
func (e signs) wasDeliveredAfterSaving() bool {
	hit := e.Hit()
	return hit != nil && hit.Transactional && hit.Replied() && e.History.Any(func(op *history.Operation) bool {
		return op.ID > hit.ID && op.Handling == history.Receives && op.Replied() && !op.Reply.Idle
	})
}

// readTwice reports whether a rival has made the same read as the held worker, and both have read before anybody saved a
// change to that table. With ofSubject, it must be the table that is harmed.
func (e signs) readTwice(ofSubject bool) bool {
	if !slices.ContainsFunc(e.History.Steps, func(s history.Step) bool { return s.Kind == "release" }) {
		return false
	}
	held, release := e.HeldFor()
	isRead := func(op *history.Operation) bool { return op.Access == history.Reads && op.Object != "" && op.Replied() }
	return e.History.Any(func(second *history.Operation) bool {
		if !isRead(second) || second.ID < held.ID || second.Reply.Sequence > release.After || ofSubject && second.Object != e.Table {
			return false
		}
		isWritten := func(op *history.Operation) bool { return slices.Contains(op.Writes, second.Object) && !op.Reply.Idle }
		return e.History.Of(held.WorkerID).Any(func(first *history.Operation) bool {
			return isRead(first) && first.ID < held.ID && judge.ShapeOf(first) == judge.ShapeOf(second) &&
				first.Reply.Text == second.Reply.Text && first.Reply.Detail == second.Reply.Detail &&
				(e.FaultName != plan.Race || second.Object == e.Table || first.Request.Text == second.Request.Text) // two jobs may ask for a row each
		}) && e.History.Any(func(op *history.Operation) bool { return op.ID >= held.ID && isWritten(op) })
	})
}

func (e signs) twice() bool { return e.Difference.Kind == judge.Twice }

func (e signs) lostCall() bool { return e.Difference.Kind == judge.Lost && e.Difference.Call != nil }

// sameKeys reports whether two calls have the same key, if given is true. Otherwise it reports whether none has a key.
func (e signs) sameKeys(given bool) bool {
	keys := map[string]int{}
	for _, op := range e.calls {
		keys[op.Call.Key]++
		if op.Call.Key != "" && keys[op.Call.Key] > 1 {
			return given
		}
	}
	return !given && keys[""] == len(e.calls)
}

// isRepeatedAtOnce reports whether the request whose reply was lost is the next change of the same worker, and comes
// before the first pause. The session that got the fault is left out: what it does next varies.
func (e signs) isRepeatedAtOnce() bool {
	at := slices.IndexFunc(e.History.Operations, func(op *history.Operation) bool { return op.Fault != "" })
	if at < 0 || e.Difference.Call != nil && e.Event != e.Subject {
		return false
	}
	hit := e.History.Operations[at]
	for _, op := range e.History.Of(hit.WorkerID).Operations {
		switch {
		case op.ID <= hit.ID || op.Session != 0 && op.Session == hit.Session || op.To == scenario.MailName && !op.MayChange():
		case op.Label() == hit.Label():
			return op.Request.Time-hit.Request.Time < atOnce
		case op.Kind == history.Query && op.Transactional && op.Access == history.Reads && op.Object == "":
			// A driver reads the server's settings when it connects.
		case !op.Reply.Idle && op.Reply.ErrorCode == "" && op.Access != history.Configures:
			return false
		}
	}
	return false
}

// atOnce is longer than a library waits before it repeats a request.
const atOnce = 10 * time.Second
