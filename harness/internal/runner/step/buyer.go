package step

import (
	"context"
	"slices"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Buyer is the step that changes how the simulated buyers pay, at every provider with a payment page.
type Buyer struct {
	At yaml.Position
	// Action is SecondCard to decline the first card of each further buyer. Or it makes the buyer wait, and then pay.
	Action string
	// Withhold keeps the webhooks of the decline back until a Webhooks step sends them.
	Withhold bool
}

// The values of Buyer.Action.
const (
	SecondCard = "second-card"
	BuyerWaits = "wait"
	BuyerPays  = "pay"
)

// Traits returns the step's properties.
func (*Buyer) Traits() scenario.Traits { return scenario.NeedsProgress }

// StoryText returns the action: see history.BuyerStep.
func (s *Buyer) StoryText() string { return s.Action }

// Plan checks that a service has a payment page.
func (s *Buyer) Plan(p *scenario.Plan) {
	isPage := func(name string) bool {
		call, _ := p.System.Call(name)
		return call.IsPage()
	}
	if !slices.ContainsFunc(p.System.CallNames(), isPage) {
		p.Problemf(s.At, "no service has a payment page: add one to system.yaml, such as stripe: {}")
	}
}

// Do applies the action to each fake service.
func (s *Buyer) Do(_ context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	hasPaid := false
	for _, name := range yaml.Names(fx.System().Services) {
		switch service := fx.Service(name); s.Action {
		case SecondCard:
			service.DeclineFirstCard(s.Withhold)
		case BuyerWaits:
			service.DelayBuyers()
		case BuyerPays:
			hasPaid = service.LetBuyersPay() || hasPaid
		}
	}
	if s.Action == BuyerPays && !hasPaid {
		return nil, fixture.Inconclusive{Reason: "no buyer is waiting to pay"}
	}
	return nil, nil
}
