package step

import (
	"context"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
)

// Continue is the step that resumes a stopped worker.
type Continue struct{ Target }

// Traits returns the step's properties.
func (*Continue) Traits() scenario.Traits { return scenario.PlacesFault }

// Doc returns the step's description for the language reference.
func (*Continue) Doc() string { return "Resume a stopped worker (SIGCONT)." }

// Plan marks the worker as no longer stopped.
func (s *Continue) Plan(p *scenario.Plan) {
	worker := p.LiveWorker(s.Worker)
	if worker == nil {
		return
	}
	if !worker.Stopped {
		p.Problemf(s.Worker.At, "worker %s is not stopped", s.Worker.Value)
	}
	worker.Stopped = false
}

// Do sends SIGCONT.
func (s *Continue) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	worker, err := fx.Worker(s.Worker.Value)
	if err != nil {
		return nil, err
	}
	return nil, worker.Continue(ctx)
}
