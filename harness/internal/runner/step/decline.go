package step

import (
	"context"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Decline is the step that makes a payment service decline the card from now on. On a checkout page, the buyer returns
// to the shop without paying.
type Decline struct {
	Call yaml.Text `key:"call,required" doc:"The call that takes the money, such as stripe.pay or stripe.buy. Its next 20 requests get the service's decline."`
}

// Traits returns the step's properties.
func (*Decline) Traits() scenario.Traits { return 0 }

// Doc returns the step's description for the language reference.
func (*Decline) Doc() string { return "Decline the card in each further call that takes money." }

// Plan checks the call.
func (s *Decline) Plan(p *scenario.Plan) {
	if call, found := p.System.Call(s.Call.Value); !found {
		p.Problemf(s.Call.At, "%s", yaml.Unknown("call", s.Call.Value, p.System.CallNames()))
	} else if call.IsRead() {
		p.Problemf(s.Call.At, "%s only reads: name the call that takes the money", s.Call.Value)
	}
}

// Do configures the fake to decline further calls.
func (s *Decline) Do(_ context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	fx.Decline(s.Call)
	return nil, nil
}
