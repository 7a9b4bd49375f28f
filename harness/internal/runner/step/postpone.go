package step

import (
	"context"
	"errors"

	"lostreply/fakes"
	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
)

// Postpone is the step that reorders two client requests, as can happen with webhooks. The client immediately gets a
// 200 for the held request. That request is delivered only after the first response to the client's next request with
// the same method.
type Postpone struct{ HeldEvent }

// Traits returns the step's properties.
func (*Postpone) Traits() scenario.Traits { return scenario.PlacesFault }

// Plan checks that a request of a client is held.
func (s *Postpone) Plan(p *scenario.Plan) {
	planClient(p, s.Worker)
	if s.HeldEvent.Plan(p); s.breakpoint != nil && s.breakpoint.Address.Phase != history.Request {
		p.Problemf(s.At, "only a request can be postponed: use phase: request in the breakpoint")
	}
}

// Do replies to the client.
func (s *Postpone) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	refused := make(chan error, 1)
	err := fx.Faults.Apply(ctx, s.breakpoint, fault.Action{Name: history.PostponedFault, Do: func(held fault.Target) {
		if !fakes.Postpone(held) {
			refused <- errors.New("only an HTTP request to another program can be postponed")
			held.Release()
		}
	}})
	if len(refused) > 0 {
		err = fixture.Inconclusive{Reason: (<-refused).Error()}
	}
	return nil, err
}
