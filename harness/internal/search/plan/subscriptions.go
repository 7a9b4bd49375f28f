package plan

import (
	"lostreply/fakes/stripe"
	"lostreply/harness/history"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// The actions of the kind subscription-change. They inject no failure, but take a subscription through its life cycle to
// find out whether the application's state diverges from Stripe's.
var (
	billsAfterJob      = stripeActs(stripe.EndPeriod)
	endsByCancellation = stripeActs(stripe.Cancel, stripe.EndPeriod)
	endsByDecline      = stripeActs(stripe.FailRenewal, stripe.FailRetries)
	recovers           = stripeActs(stripe.EndPeriod, stripe.FailRenewal, stripe.PayRetry) // the first ends any trial
)

// stripeActs returns an action that appends the steps of the workload, and then the given actions of Stripe.
func stripeActs(acts ...stripe.Act) action {
	return action{write: func(s *script, _ Point) {
		s.open()
		for _, act := range acts {
			s.awaitQuiescence()
			s.add(history.StripeStep, &step.Stripe{Action: string(act)})
		}
	}}
}

// subscribes selects a job that starts the run's only subscription and receives webhooks. With a second subscription,
// the customer could legitimately keep access after the first one ends.
func subscribes(pl *Plan, _ Point) bool {
	own := pl.afterPreparation()
	return len(own.Subscriptions()) == 1 && len(pl.History.Subscriptions()) == 1 && hasStripeWebhooks(own)
}

// hasStripeWebhooks reports whether Stripe attempts any delivery in h.
func hasStripeWebhooks(h history.History) bool {
	calls := h.Calls(scenario.StripeName)
	return len(calls) > 0 && hasWebhooksFrom(calls[0].Server, h)
}
