package diagnose_test

import (
	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
)

// lossCases covers the diagnoses about missing work.
var lossCases = []testCase{
	{
		mistake: "dual-write",
		unless:  "the crash precedes both changes",
		build: func(f *fixture, positive bool) {
			f.anomaly = inCall(oracle.Lost, emailCall)
			f.baseline(either(positive, 2, 1), readOrder, markPaid, email)
			f.crashAfter(either(positive, []action{readOrder, markPaid}, []action{readOrder})...)
		},
	},
	{
		mistake: "dual-write",
		unless:  "the first change is in the same database",
		then:    "split-transaction",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Lost, "ledger")
			first := either(positive, charge("a"), markPaid)
			f.baseline(1, first, book(1))
			f.crashAfter(first)
		},
	},
	{
		mistake: "split-transaction",
		unless:  "a call lies between the writes",
		then:    "dual-write",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Lost, "ledger")
			f.baseline(1, markPaid, either(positive, nothing, email), book(1))
			f.crashAfter(markPaid)
		},
	},
	{
		mistake: "early-ack",
		unless:  "the popped job is already reserved",
		then:    "orphaned-job",
		build: func(f *fixture, positive bool) {
			f.anomaly = inCall(oracle.Lost, emailCall)
			pop := setKey("queue", "empty").with(func(op *history.Operation) { op.Pops = true })
			job, point := []action{
				pop,
				setKey("reserved", "job"),
				email,
				setKey("reserved", nil),
			}, either(positive, 1, 2)
			f.baseline(point, job...)
			f.crashAfter(job[:point]...)
		},
	},
	{
		mistake: "early-ack",
		unless:  "the client has no response yet",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Lost, "ledger")
			f.serve(f.request())
			f.baseline(2, readOrder, book(1))
			if request := f.request(); positive {
				f.serve(request)
			}
			f.crashAfter(readOrder)
		},
	},
	{
		mistake: "early-ack",
		unless:  "the ack follows the work",
		then:    "orphaned-job",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Lost, "ledger")
			job := either(positive, []action{receive, ack, book(1)}, []action{receive, readOrder, book(1), ack})
			f.baseline(2, job...)
			f.crashAfter(job[:2]...)
		},
	},
	{
		mistake: "early-ack",
		unless:  "the queue expects an ack",
		then:    "orphaned-job",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Lost, "ledger")
			f.baseline(2, receive, readOrder, book(1), either(positive, nothing, ack))
			f.crashAfter(receive, readOrder)
		},
	},
	{
		mistake: "orphaned-job",
		unless:  "the job does not come from a queue",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Lost, "ledger")
			take := either(positive, receive, readStock)
			f.baseline(2, take, readOrder, book(1), ack)
			f.crashAfter(take, readOrder)
		},
	},
	{
		mistake: "orphaned-job",
		unless:  "the worker never advances that state",
		then:    "dual-write",
		build: func(f *fixture, positive bool) {
			f.anomaly = inStatus(oracle.Stuck)
			f.baseline(1, setStatus("running"), email, either(positive, markPaid, nothing))
			f.crashAfter(setStatus("running"))
		},
	},
	{
		mistake: "no-retry",
		unless:  "the sender retries",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Lost, "ledger")
			request := f.Inject("sever", f.request())
			if !positive {
				f.serve(f.client.Retry(request))
			}
		},
	},
	{
		mistake: "no-retry",
		unless:  "the worker contacts the broker again",
		build: func(f *fixture, positive bool) {
			f.anomaly = oracle.Anomaly{Kind: oracle.Stuck, Subject: "broker.jobs"}
			f.baseline(1, receive, book(1), ack)
			f.loseReply(receive)
			f.do(either(positive, nothing, receive))
		},
	},
	{
		mistake: "no-retry",
		unless:  "the call was executed",
		then:    "unknown-as-failure",
		build: func(f *fixture, positive bool) {
			f.anomaly = shaped(oracle.Failed, inStatus(oracle.Lost))
			f.baseline(1, charge("a"), markPaid)
			if positive {
				f.fail(chargeRequest)
			} else {
				f.loseReply(charge("a"))
			}
			f.do(markFailed)
		},
	},
	{
		mistake: "no-retry",
		unless:  "the worker retries",
		build: func(f *fixture, positive bool) {
			f.anomaly = inStatus(oracle.Stuck)
			f.baseline(1, charge("a"), markPaid)
			f.fail(chargeRequest)
			f.do(either(positive, nothing, charge("a")))
		},
	},
	{
		mistake: "no-timeout",
		unless:  "the call times out",
		then:    "no-retry",
		build: func(f *fixture, positive bool) {
			f.anomaly = inStatus(oracle.Stuck)
			f.run.TimedOut = !positive
			f.baseline(1, charge("a"), markPaid)
			f.Inject("blackhole", f.do(charge("a")))
		},
	},
	{
		mistake: "poison-job",
		unless:  "the retries end before the next job",
		build: func(f *fixture, positive bool) {
			f.anomaly = shaped(oracle.Blocks, inStatus(oracle.Stuck))
			f.run.RunKind = oracle.NextJob
			f.do(rejectedCharge)
			f.Mark(history.NextMark)
			f.do(either(positive, rejectedCharge, nothing))
		},
	},
	{
		mistake: "swallowed-error",
		unless:  "the anomaly is about the next job",
		build: func(f *fixture, positive bool) {
			f.anomaly = inStatus(oracle.Wrong)
			f.run.RunKind = oracle.NextJob
			f.anomaly.Check = either(positive, compare.Rejected, "")
			f.do(rejectedCharge, markPaid)
		},
	},
	{
		mistake: "swallowed-error",
		unless:  "the worker rolls back before it retries",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Wrong, "ledger")
			f.baseline(3, begin, book(1), markPaid, commit)
			f.do(begin, book(1))
			f.fail(updateRequest)
			if !positive {
				f.worker.Rollback()
				f.do(begin)
			}
			f.do(book(2), markPaid, commit)
		},
	},
	{
		mistake: "swallowed-error",
		unless:  "the worker stops at the error",
		then:    "no-retry",
		build: func(f *fixture, positive bool) {
			f.anomaly = inCall(oracle.Lost, payCall)
			f.baseline(1, charge("a"), markPaid)
			f.fail(chargeRequest)
			f.do(either(positive, markPaid, nothing))
		},
	},
	{
		mistake: "swallowed-error",
		unless:  "the worker stops at the error",
		then:    "dual-write",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Lost, "ledger")
			f.baseline(1, charge("a"), book(1), markPaid)
			f.loseReply(charge("a"))
			f.do(either(positive, markPaid, nothing))
		},
	},
	{
		mistake: "unknown-as-failure",
		unless:  "a later call is missing",
		then:    "dual-write",
		build: func(f *fixture, positive bool) {
			f.anomaly = shaped(oracle.Refused, inStatus(oracle.Lost))
			f.serve(f.request(), markPaid, either(positive, nothing, email))
			f.baseline(2)
			request := f.request()
			f.crashAfter(markPaid)
			f.Respond(f.client.Retry(request), 409, "")
		},
	},
	{
		mistake: "unknown-as-failure",
		unless:  "the worker saw no error",
		build: func(f *fixture, positive bool) {
			f.anomaly = shaped(oracle.Undone, inCall(oracle.Lost, payCall))
			f.baseline(1, charge("a"), markPaid)
			if op := f.do(charge("a")); positive {
				f.Inject("sever", op)
			}
			f.do(call("stripe.refund", ""), markPaid)
		},
	},
	{
		mistake: "unknown-as-failure",
		unless:  "the new state may mean that the job is parked",
		build: func(f *fixture, positive bool) {
			f.anomaly = shaped(oracle.Failed, inStatus(oracle.Lost))
			f.anomaly.Topic = either(positive, 0, oracle.AboutParking)
			f.baseline(1, charge("a"), markPaid)
			f.loseReply(charge("a"))
			f.do(setStatus(either(positive, "failed", "review")))
		},
	},
}

var rejectedCharge = failedCharge(422).with(func(op *history.Operation) { op.Call.Rejected = true })
