package step

import (
	"context"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
)

// Stop stops all processes of a worker (SIGSTOP), and then releases its held events. The other side handles a released
// request, but the worker sees the reply only after `continue`.
type Stop struct {
	Target
	Early
	// Holds keeps the worker's held events held. Only a search sets it.
	Holds bool
}

// Traits returns the step's properties.
func (*Stop) Traits() scenario.Traits { return scenario.PlacesFault }

// Doc returns the step's description for the language reference.
func (*Stop) Doc() string {
	return "Stop a worker with all its processes (SIGSTOP)."
}

// Plan marks the worker as stopped.
func (s *Stop) Plan(p *scenario.Plan) {
	p.MustNotBeScheduled(s.Worker)
	worker := p.LiveWorker(s.Worker)
	if worker == nil {
		return
	}
	if worker.Stopped {
		p.Problemf(s.Worker.At, "worker %s is already stopped", s.Worker.Value)
	}
	if worker.Stopped = true; !s.Holds {
		worker.Held = nil
	}
}

// Do stops the worker.
func (s *Stop) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	worker, err := s.activeWorker(fx, s.Worker)
	if err != nil {
		return nil, err
	}
	if err := worker.Stop(ctx); err != nil || s.Holds {
		return nil, err
	}
	if err := worker.ReleaseAll(ctx); err != nil {
		return nil, err
	}
	// A thread that was held at an SQLite commit has counted as stopped, but takes the signal only after its release.
	return nil, worker.Stop(ctx)
}
