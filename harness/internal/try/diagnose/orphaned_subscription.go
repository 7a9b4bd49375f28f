package diagnose

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
)

var orphanedSubscription = Mistake{
	Name: "orphaned-subscription",
	Why:  "the worker replaces or removes a subscription in its own data, but Stripe keeps billing for it",
	Fix: "first list the customer's subscriptions at Stripe, and update or cancel the current one there. " +
		"Keep one Stripe customer per account, and treat a 404 as already cancelled",
	scope:             subscriptionLife,
	LosesOrDuplicates: true,
	// The program drops a subscription or creates a second one, and Stripe then bills the first.
	pattern: func(r *analysis) *Diagnosis {
		bill := last(r.History.Operations, func(op *history.Operation) bool {
			return op.Call != nil && op.Call.ByService
		})
		if r.RunKind != oracle.Billed || bill == nil {
			return nil
		}
		changesOldRow := func(e history.Effect) bool { return e.Object == r.anomaly.Table && e.Before != nil }
		replacement := last(r.changes, func(c *change) bool {
			subscribes := c.Call != nil && c.Call.Subscription != nil && r.anomaly.Kind == oracle.Twice
			return c.ID < bill.ID && (subscribes || slices.ContainsFunc(c.effects, changesOldRow))
		})
		return matched(replacement.statement(r.anomaly.Table), bill)
	},
	Page: Page{
		Summary: "Stripe keeps billing for a subscription that nobody uses",
		Text: `
Suppose that Ann pays 20 USD a month, and deletes her account. Your program deletes her row but does not
notify Stripe, which charges her again. She can't even log in to cancel. The same happens to her first
subscription if your program lets her create a second.

Cancel all of the customer's subscriptions at Stripe before you delete the account. If that fails, keep the
account, so that the user can retry. Stripe responds with 404 for a subscription that has ended, so treat that
as success. Before you create a subscription, check whether the customer already has one.`,
		Case: "stripe/deleted-account-is-billed",
		Broken: `
db.execute("delete from accounts where name = %s", [name])`,
		Fixed: `
for each in stripe("GET", "subscriptions", customer=customer)["data"]:
    stripe("DELETE", "subscriptions/" + each["id"])
…
db.execute("delete from accounts where name = %s", [name])`,
		Incident: `
In CMSaasStarter, a user who deleted the account was still billed.
https://github.com/scosman/CMSaasStarter/issues/187`,
	},
}
