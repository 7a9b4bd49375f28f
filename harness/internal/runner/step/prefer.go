package step

import (
	"context"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
)

// Prefer is the step that routes further connections and webhooks to one instance of a server, as a load balancer may.
// Without it, they go to the oldest. It first waits until that instance is ready.
type Prefer struct{ Target }

// Traits returns the step's properties.
func (*Prefer) Traits() scenario.Traits { return scenario.NeedsProgress | scenario.Untraced }

// StoryText says where the next request goes.
func (s *Prefer) StoryText() string {
	return "the next request goes to a second instance, " + s.Worker.Value
}

// Plan checks that the worker runs.
func (s *Prefer) Plan(p *scenario.Plan) { p.LiveWorker(s.Worker) }

// Do changes the route.
func (s *Prefer) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	worker, err := fx.Worker(s.Worker.Value)
	if err != nil {
		return nil, err
	}
	if err := fixture.AwaitReady(ctx, []*fixture.Worker{worker}); err != nil {
		return nil, err
	}
	worker.Prefer()
	return nil, nil
}
