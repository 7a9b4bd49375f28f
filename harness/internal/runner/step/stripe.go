package step

import (
	"context"
	"errors"
	"time"

	"lostreply/fakes/stripe"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Stripe is the step that triggers an action at the fake Stripe that no program requested, such as a renewal. It
// applies to the oldest active subscription, or to the last payment. If the action takes time, the clock jumps. The
// step does not wait for the webhooks.
type Stripe struct {
	At     yaml.Position `key:"-"`
	Action string        `key:"do,required" enum:"end-period,fail-renewal,pay-retry,fail-retries,cancel,refund" doc:"end-period: the period or the trial ends, and the subscription renews unless it is cancelled; fail-renewal: the same, but the card is declined; pay-retry: the next attempt is paid; fail-retries: all attempts fail, and it ends; cancel: the customer cancels it in the portal, for the end of the period; refund: the payment is refunded in the dashboard."`
}

// Traits returns the step's properties.
func (*Stripe) Traits() scenario.Traits { return scenario.NeedsProgress | scenario.GivesWork }

// Doc returns the step's description for the language reference.
func (*Stripe) Doc() string {
	return "Trigger an action at Stripe, such as a renewal, a cancellation or a refund."
}

func (*Stripe) hasOwnDeadline() bool { return true }

// StoryText returns the action: see history.StripeStep.
func (s *Stripe) StoryText() string { return s.Action }

// Plan checks that the system declares the Stripe service.
func (s *Stripe) Plan(p *scenario.Plan) {
	if _, exists := yaml.Get(p.System.Services, scenario.StripeName); !exists {
		p.Problemf(s.At, "the system has no Stripe: add it to the services in system.yaml, as stripe: {}")
	}
}

// Do performs the action at the fake.
func (s *Stripe) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	err := fx.Service(scenario.StripeName).Act(stripe.Act(s.Action), func(length time.Duration) error {
		if fx.Time.IsReal() {
			return errors.New("it needs the virtual clock")
		}
		defer func() { fx.Skipped, fx.Advanced = fx.Time.Elapsed(), 0 }()
		// In steps, the webhooks would come hours apart, and a search could neither reorder nor delay them together.
		return fx.Advance(ctx, length, true)
	})
	if err != nil && ctx.Err() == nil && !errors.As(err, new(fixture.Inconclusive)) {
		err = fixture.Inconclusive{Reason: "Stripe can't do " + s.Action + ": " + err.Error()}
	}
	return nil, err
}
