package diagnose

import (
	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
)

var uncheckedSubscription = Mistake{
	Name: "unchecked-subscription",
	Why:  "a subscription changes at Stripe, and the worker leaves a plan that the customer's subscriptions don't give",
	Fix: "on each customer.subscription.* event, lock the customer's row, " +
		"and list the customer's subscriptions at Stripe. Grant the plan only if one of them is current",
	scope: subscriptionLife,
	// A subscription ends or recovers, and the last write of the plan says otherwise.
	pattern: func(r *analysis) *Diagnosis {
		if r.RunKind == oracle.Billed {
			return nil
		}
		ending := last(r.History.Operations, func(op *history.Operation) bool {
			return op.Webhook != nil && op.Webhook.Type == "customer.subscription.deleted"
		})
		return matched(r.lastAffecting(), ending)
	},
	Page: Page{
		Summary: "A customer's plan is out of sync with the customer's subscriptions",
		Text: `
Suppose that Ann cancels her subscription for the end of March, and subscribes again on March 20. On March 31,
Stripe ends the old subscription. A handler that sets her plan to free revokes what she has just paid for. A
program without that handler has the opposite bug: whoever cancels keeps the plan.

Treat each subscription event only as a hint. Lock the customer's row, list the customer's subscriptions at
Stripe, and grant the plan if one of them is current. That is also correct if events are duplicated or
reordered.`,
		Case: "stripe/old-subscription-ends-the-new",
		Broken: `
plan = "free" if event["type"] == "customer.subscription.deleted" else "pro"`,
		Fixed: `
running = stripe("GET", "subscriptions", customer=customer)["data"]
plan = "pro" if any(each["status"] in ("active", "trialing", "past_due") for each in running) else "free"`,
		Incident: `
In LLM Gateway, the end of an old subscription wiped the plan that a customer had bought hours before.
https://github.com/theopenco/llmgateway/pull/2911`,
	},
}
