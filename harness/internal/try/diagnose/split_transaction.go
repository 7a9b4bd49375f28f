package diagnose

import "slices"

var splitTransaction = Mistake{
	Name: "split-transaction",
	Why:  "$subject is committed on its own, so an interruption leaves the $job half done",
	Fix: "make it in one transaction with $missing, on one connection. First lock the $job, and check that it is " +
		"not done yet",
	alsoFixes:         []string{"check-then-act", "expired-lease", "blind-retry"},
	LosesOrDuplicates: true,
	// A write is committed, and the attempt ends before the next write to the same store.
	pattern: func(r *analysis) *Diagnosis {
		done, missing := r.halves()
		if r.failsHalfDone() {
			done, missing = r.loss.done, r.loss.missing
		}
		if done == nil || !r.isOneStore(done, missing) {
			return nil
		}
		return r.halfDone(done, missing)
	},
	Page: Page{
		Summary: "Two writes that belong together are committed separately",
		Text: `
Suppose that your worker adds 49 EUR to a ledger, and then marks the order as paid. Each statement
autocommits, and the worker crashes between them. After the restart, the order is still due, so the ledger
gets another 49 EUR.

Make both writes in one transaction, on the same connection. In it, first lock the order and check that it is
not done yet. A conditional update does both at once. Don't just swap the two writes: a crash then leaves a
paid order that is missing from the ledger.`,
		Case: "traps/big-table",
		Broken: `
db.execute("insert into ledger (order_id, cents) values (%s, 4900)", [id])
db.execute("update orders set status = 'paid' where id = %s", [id])`,
		Fixed: `
with db.transaction():
    if db.execute("update orders set status = 'paid' where id = %s and status = 'due'", [id]).rowcount:
        db.execute("insert into ledger (order_id, cents) values (%s, 4900)", [id])`,
		Incident: `
FOSSBilling renewed an order before it marked the invoice's item as done, so cron could renew it again.
https://github.com/FOSSBilling/FOSSBilling/issues/2887`,
	},
}

// failsHalfDone reports whether the job was marked as failed after only some of its writes were committed, although one
// transaction could have contained them all.
func (r *analysis) failsHalfDone() bool {
	l := r.loss
	if !r.reacts(givesUp) || l.done == nil || l.missing == nil {
		return false
	}
	isWrittenBefore := func(table string) bool { return table != r.anomaly.Table && l.done.writes(table) }
	return r.isOneStore(l.done, l.missing) && l.done.Transactional &&
		slices.ContainsFunc(r.target.Writes, isWrittenBefore)
}
