package planner

import (
	"lostreply/fakes/stripe"
	"lostreply/harness/history"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// Subscription checks. They inject no failure, but take a subscription through its life cycle to find out whether the
// application's state diverges from Stripe's.
var (
	billsAfterJob = Fault{
		FaultID: "subscription-billed", Name: Stripe,
		At:          AtSubscription,
		end:         lifeOfSubscription(func(s *Script) { s.OpenAndAct(stripe.EndPeriod) }),
		Description: "end of a billing period after the job",
		TypicalBug:  "deletes the account while Stripe keeps billing",
	}
	endsByCancellation = Fault{
		FaultID: "subscription-cancelled", Name: Stripe,
		At:    AtSubscription,
		needs: subscribes,
		end: lifeOfSubscription(func(s *Script) {
			s.OpenAndAct(stripe.Cancel)
			s.EndSubscription(stripe.EndPeriod)
		}),
		Description: "cancellation of the subscription in the customer portal",
		TypicalBug:  "the customer keeps access",
	}
	endsByDecline = Fault{
		FaultID: "subscription-unpaid", Name: Stripe,
		At:    AtSubscription,
		needs: subscribes,
		end: lifeOfSubscription(func(s *Script) {
			s.OpenAndAct()
			s.EndSubscription(stripe.FailRenewal, stripe.FailRetries)
		}),
		Description: "failed renewals until the subscription ends",
		TypicalBug:  "the customer keeps access",
	}
	endsAfterResubscribing = Fault{
		FaultID: "subscription-replaced", Name: Stripe, scope: onlyInTry,
		At: AtSubscription, needs: subscribes,
		Traits:      Traits{NeedsClock: true},
		Description: "new subscription before the cancelled one ends",
		TypicalBug:  "the end of the old subscription revokes access",
	}
	recovers = Fault{
		FaultID: "subscription-recovered", Name: Stripe,
		At: AtSubscription, needs: subscribes,
		end: lifeOfSubscription(func(s *Script) {
			s.OpenAndAct(stripe.EndPeriod) // a successful renewal first, to end any trial
			s.EndSubscription(stripe.FailRenewal, stripe.PayRetry)
		}),
		Description: "failed renewal that is paid on retry",
		TypicalBug:  "the customer does not regain access",
	}
)

func lifeOfSubscription(write func(*Script)) action {
	return action{func(s *Script, _ Point) { write(s) }, Traits{NeedsClock: true}}
}

// subscribes selects a job that starts the run's only subscription and receives webhooks. With a second subscription,
// the customer could legitimately keep access after the first one ends.
func subscribes(pl *Plan, _ Point) bool {
	own := AfterPreparation(pl.History)
	return len(own.Subscriptions()) == 1 && len(pl.History.Subscriptions()) == 1 && HasStripeWebhooks(own)
}

// HasStripeWebhooks reports whether Stripe attempts any delivery in h.
func HasStripeWebhooks(h history.History) bool {
	calls := h.Calls(scenario.StripeName)
	return len(calls) > 0 && HasWebhooksFrom(calls[0].Server, h)
}

// OpenAndAct appends the steps of the workload, and then the given actions of Stripe.
func (s *Script) OpenAndAct(acts ...stripe.Act) {
	s.Workload.Open()
	for _, act := range acts {
		s.AwaitQuiescence()
		s.Act(act, false)
	}
}

// EndSubscription appends history.EndingMark, followed by the Stripe actions that may end the subscription.
func (s *Script) EndSubscription(acts ...stripe.Act) {
	s.AwaitQuiescence()
	s.Mark(history.EndingMark)
	for i, act := range acts {
		if i > 0 {
			s.AwaitQuiescence()
		}
		s.Act(act, false)
	}
}

// Act appends a step in which Stripe acts. If withhold is true, its webhooks are not delivered yet.
func (s *Script) Act(act stripe.Act, withhold bool) {
	s.Add(history.StripeStep, &step.Stripe{Action: string(act), Withhold: withhold})
}
