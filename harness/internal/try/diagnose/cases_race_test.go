package diagnose_test

import (
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/oracle"
)

// raceCases covers the diagnoses about concurrency and ordering.
var raceCases = []testCase{
	{
		mistake: "check-then-act",
		unless:  "the error is not a unique violation",
		build: func(f *fixture, positive bool) {
			f.anomaly = shaped(oracle.ConcurrencyError, inRows(oracle.Wrong, "ledger"))
			refused := historytest.Statement("insert", "ledger", "insert into ledger")
			refused.Reply.ErrorCode = either(positive, "23505", "23503")
			f.do(read("ledger"))
			f.interleave(read("ledger"), book(1))
			f.do(plain(refused))
		},
	},
	{
		mistake: "check-then-act",
		unless:  "the duplicate acquires the lock in the end",
		then:    "expired-lease",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Twice, "ledger")
			contendForLock(f, time.Minute, !positive)
		},
	},
	{
		mistake: "expired-lease",
		unless:  "the duplicate does not have to wait",
		then:    "check-then-act",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Twice, "ledger")
			contendForLock(f, either(positive, time.Minute, 0), true)
		},
	},
	{
		mistake: "check-then-act",
		unless:  "the workers do not overlap",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Twice, "ledger")
			f.baseline(0, readOrder, book(1), markPaid)
			f.do(readOrder)
			either(positive, f.interleave, f.doInSecondWorker)(readOrder, book(1), markPaid)
			f.do(book(2), markPaid)
		},
	},
	{
		mistake: "check-then-act",
		unless:  "the handler checks nothing",
		then:    "no-deduplication",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Twice, "ledger")
			check := either(positive, read("ledger"), nothing)
			f.baseline(0, check, book(1))
			request := f.request()
			f.do(check)
			resume := f.pause()
			f.serve(f.client.Retry(request), check, book(1))
			resume()
			f.serve(request, book(2))
		},
	},
	{
		mistake: "check-then-act",
		unless:  "the read is of another table",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Twice, "ledger")
			f.run.RunKind = oracle.Interleaving
			f.do(either(positive, readOrder, readStock))
			f.interleave(setStatus("cancelled"))
			f.do(book(1))
		},
	},
	{
		mistake: "check-then-act",
		unless:  "the other job writes another key",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Twice, "ledger")
			f.run.RunKind = oracle.Interleaving
			f.worker.Do(history.Operation{Kind: history.Query, To: "redis", Item: "seat", Access: history.Reads})
			f.interleave(setKey(either(positive, "seat", "visits"), 1))
			f.do(book(1))
		},
	},
	{
		mistake: "expired-lease",
		unless:  "no query has a condition on the stored time",
		then:    "check-then-act",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Twice, "ledger")
			condition := either(positive, "leased_until < now()", "id = 1")
			claim := func(until string) action { return update("orders", "leased_until", "$1 where "+condition, until) }
			f.baseline(0, readOrder, claim("2030-01-01T10:30:00Z"), book(1))
			f.do(readOrder, claim("2030-01-01T10:30:00Z"))
			resume := f.pause()
			f.Wait(time.Hour)
			f.doInSecondWorker(readOrder, claim("2030-01-01T11:30:00Z"), book(1))
			resume()
			f.do(book(2))
		},
	},
	{
		mistake: "lost-update",
		unless:  "the update is relative",
		then:    "check-then-act",
		build: func(f *fixture, positive bool) {
			f.anomaly = inColumn(oracle.Wrong, "products", "stock")
			f.run.RunKind = oracle.Race
			f.do(readStock)
			f.interleave(readStock, update("products", "stock", "39", 39))
			f.do(update("products", "stock", either(positive, "38", "stock - 1"), 38))
		},
	},
	{
		mistake: "lost-update",
		unless:  "the old value is not written back",
		then:    "check-then-act",
		build: func(f *fixture, positive bool) {
			f.anomaly = inStatus(oracle.Wrong)
			f.run.RunKind = oracle.Interleaving
			f.do(readOrder)
			f.interleave(markPaid)
			f.do(setStatus(either(positive, "due", "cancelled")))
		},
	},
	{
		mistake: "assumed-order",
		unless:  "the events arrive in the usual order",
		build: func(f *fixture, positive bool) {
			f.anomaly = inStatus(oracle.Wrong)
			f.run.RunKind = oracle.AnyOrder
			f.serve(f.webhook("created"))
			f.serve(f.webhook("paid"), markPaid)
			f.baseline(0)
			f.serve(f.webhook(either(positive, "paid", "created")))
			f.serve(f.webhook(either(positive, "created", "paid")))
		},
	},
	{
		mistake: "assumed-order",
		unless:  "the last webhook is new, not a redelivery",
		build: func(f *fixture, positive bool) {
			f.anomaly = inStatus(oracle.Wrong)
			f.baseline(0, setStatus("open"), markPaid)
			f.Respond(f.webhook("opened"), 500, "")
			f.serve(f.webhook("paid"), markPaid)
			f.serve(f.webhook(either(positive, "opened", "reopened")), setStatus("open"))
		},
	},
	{
		mistake: "publish-before-commit",
		unless:  "the consumer reads another table",
		build: func(f *fixture, positive bool) {
			f.anomaly = inCall(oracle.Lost, emailCall)
			held := f.do(begin, insert("letters", 1), publish)
			f.doInSecondWorker(receive, read(either(positive, "letters", "users")))
			f.StepAt("release", held.At(history.Reply))
			f.do(commit)
		},
	},
	{
		mistake: "publish-before-commit",
		unless:  "the consumer reads after the write",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Lost, "ledger")
			consume := update("events", "done", "true", true)
			f.do(insert("events", 1), markPaid)
			f.doInSecondWorker(readOrder, book(1), consume)
			f.baseline(2)
			f.do(insert("events", 1), either(positive, nothing, markPaid))
			f.interleave(readOrder, consume)
			f.do(either(positive, markPaid, nothing))
		},
	},
	{
		mistake: "publish-before-commit",
		unless:  "the early webhook gets a 500",
		build: func(f *fixture, positive bool) {
			f.anomaly = inCall(oracle.Lost, emailCall)
			f.run.RunKind = oracle.AnyOrder
			f.baseline(1, charge("a"), book(1))
			held := f.do(charge("a"))
			webhook := f.webhook("paid")
			f.do(read("ledger"))
			f.Respond(webhook, either(positive, 200, 500), "")
			f.StepAt("release", held.At(history.Reply))
			f.do(book(1))
		},
	},
}

// contendForLock sends a duplicate request while the first one holds a lock. The duplicate fails to get the lock,
// waits, optionally acquires it, and then does the work too.
func contendForLock(f *fixture, wait time.Duration, acquires bool) {
	lock := setKey("lock", 1).with(func(op *history.Operation) { op.LocksFor = 30 * time.Second })
	f.baseline(0, lock, read("ledger"), book(1))
	request := f.request()
	f.do(lock, read("ledger"))
	resume := f.pause()
	duplicate := f.client.Retry(request)
	f.do(lock).Reply.Idle = true
	f.Wait(wait)
	if acquires {
		f.do(lock)
	}
	f.serve(duplicate, read("ledger"), book(1))
	resume()
	f.serve(request, book(2))
}
