package diagnose

import (
	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
)

var sharedKey = Mistake{
	Name: "shared-key",
	Why:  "both ${job}s have the same key, so $service treats the second call as a retry",
	Fix:  "build the key from the $job's id",
	// Two jobs each make a call, and the second is replayed or rejected for its key.
	pattern: func(r *analysis) *Diagnosis {
		calls := r.History.Calls(r.anomaly.Subject)
		refused := first(r.History.Operations, (*history.Operation).HasKeyConflict)
		if refused != nil && len(calls) == 0 {
			calls = r.History.Calls(refused.Names[0]) // the anomaly is in a table, such as a failed order
		}
		second := first(calls, func(op *history.Operation) bool {
			return op.Call.Replayed && !op.Call.SetsSame || op.Call.Conflict
		})
		isLostInRace := r.RunKind == oracle.Race && r.anomaly.Kind == oracle.Lost && r.loss == nil
		hasTwoJobs := r.anomaly.Shape == oracle.Merged || isLostInRace
		if !hasTwoJobs || second == nil {
			return nil
		}
		return matched(second, calls[0]).about(second)
	},
	Page: Page{
		Summary: "Two different calls have the same idempotency key",
		Text: `
Suppose that your worker charges two orders of 49 EUR each, and sends the same idempotency key for both.
Stripe treats the second call as a retry, and returns the first charge. Both orders are marked as paid, but
you get only 49 EUR. If the amounts differ, Stripe rejects the second call.

Build the key from the order's id. The customer, the amount or the date is not enough. If an order can have
several payments, use the payment's id. Don't switch to a random key for each call: a retry then charges
twice.`,
		Case: "traps/constant-key",
		Broken: `
for (id,) in db.execute("select id from orders where status = 'due'").fetchall():
    call("api.stripe.com", "/v1/charges", {"amount": 4900}, "order-{id}")  # the f is missing`,
		Fixed: `
for (id,) in db.execute("select id from orders where status = 'due'").fetchall():
    call("api.stripe.com", "/v1/charges", {"amount": 4900}, f"order-{id}")`,
		Incident: `
Odoo sent the key of a declined payment for a payment with another card, so Stripe refused that too.
https://github.com/odoo/odoo/pull/107723`,
	},
}
