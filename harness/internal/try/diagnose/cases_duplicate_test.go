package diagnose_test

import (
	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/oracle"
)

// duplicateCases covers the diagnoses about duplicated work.
var duplicateCases = []testCase{
	{
		mistake: "no-idempotency-key",
		unless:  "the service has no keys",
		then:    "blind-retry",
		build: func(f *fixture, positive bool) {
			f.anomaly = inCall(oracle.Twice, payCall)
			f.run.Keyless = either(positive, nil, []string{payCall})
			f.baseline(1, charge(""), markPaid)
			f.crashAfter(charge(""))
			f.do(charge(""), markPaid)
		},
	},
	{
		mistake: "new-key-per-attempt",
		unless:  "the retry has the same key",
		build: func(f *fixture, positive bool) {
			f.anomaly = inCall(oracle.Twice, payCall)
			f.baseline(1, charge("a"), markPaid)
			f.loseReply(charge("a"))
			f.do(charge(either(positive, "b", "a")), markPaid)
		},
	},
	{
		mistake: "shared-key",
		unless:  "the keys differ",
		build: func(f *fixture, positive bool) {
			f.anomaly = shaped(oracle.Merged, inCall(oracle.Lost, payCall))
			f.run.RunKind = oracle.TwoJobs
			f.do(charge("a"), charge(either(positive, "a", "b")))
		},
	},
	{
		mistake: "blind-retry",
		unless:  "the first service did not execute the call",
		build: func(f *fixture, positive bool) {
			f.anomaly = shaped(oracle.Elsewhere, inCall(oracle.Twice, payCall))
			f.baseline(1, charge("a"))
			if positive {
				f.loseReply(charge("a"))
			} else {
				f.fail(chargeRequest)
			}
			f.do(call("adyen.pay", "a"))
		},
	},
	{
		mistake: "blind-retry",
		unless:  "the worker reads the order before it retries",
		then:    "split-transaction",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Twice, "ledger")
			f.baseline(1, book(1), markPaid)
			f.loseReply(book(1))
			f.do(either(positive, nothing, readOrder), book(2), markPaid)
		},
	},
	{
		mistake: "blind-retry",
		unless:  "the service still knows the key",
		build: func(f *fixture, positive bool) {
			f.anomaly = inCall(oracle.Twice, payCall)
			f.baseline(1, charge("a"), markPaid)
			f.crashAfter(charge("a"))
			f.do(charge("a")).Call.Replayed = !positive
			f.do(markPaid)
		},
	},
	{
		mistake: "blind-retry",
		unless:  "the worker saw the call succeed",
		then:    "no-checkpoint",
		build: func(f *fixture, positive bool) {
			f.anomaly = inCall(oracle.Twice, emailCall)
			f.run.Keyless = []string{emailCall}
			f.baseline(either(positive, 1, 2), email, book(1), markPaid)
			f.crashAfter(either(positive, []action{email}, []action{email, book(1)})...)
			f.do(email, markPaid)
		},
	},
	{
		mistake: "blind-retry",
		unless:  "the call is a POST, which can have a key",
		then:    "no-idempotency-key",
		build: func(f *fixture, positive bool) {
			f.anomaly = inCall(oracle.Twice, payCall)
			send := charge("").with(func(op *history.Operation) { op.Verb = either(positive, "PUT", "POST") })
			f.baseline(1, send, markPaid)
			f.loseReply(send)
			f.do(send, markPaid)
		},
	},
	{
		mistake: "no-checkpoint",
		unless:  "the second email replaces another",
		build: func(f *fixture, positive bool) {
			f.anomaly = inCall(oracle.Twice, emailCall)
			f.run.Keyless = []string{emailCall}
			toBob := email.with(func(op *history.Operation) { op.Call.Ref = "bob" })
			f.baseline(2, email, toBob)
			f.do(email)
			f.fail(historytest.ServiceCall(emailCall))
			f.do(email, either(positive, toBob, nothing))
		},
	},
	{
		mistake: "no-checkpoint",
		unless:  "the service supports keys",
		then:    "no-idempotency-key",
		build: func(f *fixture, positive bool) {
			f.anomaly = inCall(oracle.Twice, emailCall)
			f.run.Keyless = either(positive, []string{emailCall}, nil)
			f.baseline(2, email, charge("a"))
			f.do(email)
			f.fail(chargeRequest)
			f.do(email, charge("a"))
		},
	},
	{
		mistake: "no-deduplication",
		unless:  "the second write is not in the webhook's handler",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Twice, "ledger")
			f.run.RunKind = oracle.AnyOrder
			f.baseline(1, book(1))
			held := f.do(book(1))
			f.serve(f.webhook("paid"), either(positive, book(2), nothing))
			f.StepAt("release", held.At(history.Reply))
			f.do(either(positive, nothing, book(2)))
		},
	},
	{
		mistake: "no-deduplication",
		unless:  "the message is delivered once",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Twice, "ledger")
			f.baseline(0, receive, book(1), ack)
			f.do(receive, book(1), either(positive, receive, nothing), book(2), ack)
		},
	},
	{
		mistake: "no-deduplication",
		unless:  "the events differ",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Twice, "ledger")
			f.baseline(0, book(1))
			f.serve(f.webhook("paid"), book(1))
			f.serve(f.webhook(either(positive, "paid", "captured")), book(2))
		},
	},
	{
		mistake: "no-deduplication",
		unless:  "the baseline also has two calls",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Twice, "ledger")
			callWorker := func(handler action) { f.serve(f.request(), handler).Sending = 0 }
			callWorker(book(1))
			if !positive {
				callWorker(nothing)
			}
			f.baseline(0)
			callWorker(book(1))
			callWorker(book(2))
		},
	},
	{
		mistake: "no-deduplication",
		unless:  "no second row explains the second key",
		then:    "new-key-per-attempt",
		build: func(f *fixture, positive bool) {
			f.anomaly = inCall(oracle.Twice, payCall)
			f.run.Anomalies = []oracle.Anomaly{inRows(oracle.Twice, "ledger")}
			row := func(id int) action { return either(positive, insert("ledger", id), nothing) }
			f.baseline(0, row(1), charge("entry-1"))
			request := f.serve(f.request(), row(1), charge("entry-1"))
			f.serve(f.client.Retry(request), row(2), charge("entry-2"))
		},
	},
	{
		mistake: "no-deduplication",
		unless:  "the key does not come from the minor duplicate row",
		then:    "new-key-per-attempt",
		build: func(f *fixture, positive bool) {
			f.anomaly = inCall(oracle.Twice, payCall)
			f.run.Anomalies = []oracle.Anomaly{inRows(oracle.Twice, "ledger").AsQuestion(oracle.AboutValue)}
			f.baseline(0, book(1), charge("entry-1"))
			request := f.serve(f.request(), book(1), charge("entry-1"))
			f.serve(f.client.Retry(request), book(2), charge(either(positive, "entry-2", "f2c9")))
		},
	},
	{
		mistake: "dual-write",
		unless:  "the marker is in the same database",
		then:    "split-transaction",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Twice, "ledger")
			marker := either(positive, setKey("done", 1), markPaid)
			f.baseline(1, book(1), marker)
			f.crashAfter(book(1))
			f.do(book(2), marker)
		},
	},
	{
		mistake: "split-transaction",
		unless:  "the job writes no marker",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Twice, "ledger")
			marker := either(positive, markPaid, nothing)
			f.baseline(1, book(1), marker, insert("logs", 1), insert("logs", 2))
			f.crashAfter(book(1))
			f.do(readOrder, book(2), marker)
		},
	},
	{
		mistake: "split-transaction",
		unless:  "a call lies between the write and the marker",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Twice, "ledger")
			notify := either(positive, nothing, email)
			f.baseline(1, book(1), notify, markPaid)
			f.crashAfter(book(1))
			f.do(book(2), notify, markPaid)
		},
	},
}
