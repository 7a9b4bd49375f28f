package step

import (
	"context"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
)

// Kill kills all processes of a worker (SIGKILL). If the worker has already ended, the scenario is inconclusive.
type Kill struct {
	Target
	Early
	Final bool `key:"final" doc:"In a search: don't restart the worker, as when a release is replaced. The earlier steps still get faults, unless a breakpoint holds it."`

	isHeld bool // by a breakpoint
}

// Traits returns the step's properties.
func (s *Kill) Traits() scenario.Traits {
	if s.Retires() {
		return 0
	}
	return scenario.PlacesFault
}

// Retires reports whether the step ends a worker for good, whatever state a fault has left it in. That is a part of the
// workload, and no fault.
func (s *Kill) Retires() bool { return s.Final && !s.isHeld }

// StoryText describes a step that Retires. It is empty for any other.
func (s *Kill) StoryText() string {
	if s.Retires() {
		return "is shut down for good"
	}
	return ""
}

// Doc returns the step's description for the language reference.
func (*Kill) Doc() string {
	return "Kill a worker with all its processes (SIGKILL)."
}

// Plan marks the worker as ended.
func (s *Kill) Plan(p *scenario.Plan) {
	if worker := p.LiveWorker(s.Worker); worker != nil {
		s.isHeld = len(worker.Held) > 0 || worker.Stopped
		p.MarkKilled(s.Worker.Value)
	}
}

// Do kills the worker.
func (s *Kill) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	if s.Retires() {
		return nil, s.retire(ctx, fx)
	}
	worker, err := s.activeWorker(fx, s.Worker)
	if err != nil {
		return nil, err
	}
	if s.Final {
		worker.Expected = check.Ending{Signal: "KILL"}.String()
	}
	return nil, worker.Kill(ctx)
}

func (s *Kill) retire(ctx context.Context, fx *fixture.Fixture) error {
	worker, err := fx.Worker(s.Worker.Value)
	if err != nil {
		return err
	}
	if !worker.HasEnded() {
		worker.Expected = check.Ending{Signal: "KILL"}.String()
		return worker.Kill(ctx)
	}
	if fx.Supervisor.HasBegun() { // so that it is not restarted. Without a fault, its crash still counts
		worker.Expected = worker.Ending().String()
	}
	return nil
}
