package step

import (
	"context"
	"slices"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Webhooks is the step that delays, reorders or duplicates webhook deliveries. It does not wait for them.
type Webhooks struct {
	At     yaml.Position `key:"-"`
	Action string        `key:"do,required" enum:"withhold,send,reverse,repeat,overtake" doc:"withhold: hold back further webhooks; send: deliver the withheld ones; reverse: deliver them newest first; repeat: redeliver each webhook since the last mark or repeat; overtake: buyers return to the shop without waiting for the events."`
}

// The values of Webhooks.Action.
const (
	Withhold = "withhold"
	SendAll  = "send"
	Reverse  = "reverse"
	Repeat   = "repeat"
	Overtake = "overtake"
)

// Traits returns the step's properties.
func (*Webhooks) Traits() scenario.Traits { return scenario.NeedsProgress }

// Doc returns the step's description for the language reference.
func (*Webhooks) Doc() string {
	return "Delay, duplicate or reorder the webhooks of a service such as Stripe."
}

// StoryText says what happens to the events.
func (s *Webhooks) StoryText() string {
	return map[string]string{
		SendAll: "the webhooks come only now",
		Reverse: "the webhooks come in reverse order",
		Repeat:  "each webhook comes once more",
	}[s.Action]
}

// Plan checks that a service has webhooks.
func (s *Webhooks) Plan(p *scenario.Plan) {
	sendsWebhooks := func(e yaml.Entry[scenario.Service]) bool { return e.Value.SendsWebhooks() }
	if !slices.ContainsFunc(p.System.Services.Entries, sendsWebhooks) {
		p.Problemf(s.At, "no service sends webhooks: add one to system.yaml, such as stripe: {}")
	}
}

// Do applies the action to each fake service.
func (s *Webhooks) Do(_ context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	hasEffect := s.Action == Withhold || s.Action == Overtake
	for _, name := range yaml.Names(fx.System().Services) {
		switch service := fx.Service(name); s.Action {
		case Withhold:
			service.WithholdWebhooks()
		case Overtake:
			service.RedirectBuyersEarly()
		case Repeat:
			hasEffect = service.RedeliverWebhooks() || hasEffect
		default:
			hasEffect = service.SendWebhooks(s.Action == Reverse) || hasEffect
		}
	}
	if !hasEffect {
		return nil, fixture.Inconclusive{
			Reason: "there is no event to " + s.Action + ". Is your endpoint under webhooks in system.yaml?",
		}
	}
	return nil, nil
}
