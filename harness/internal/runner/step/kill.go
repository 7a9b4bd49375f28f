package step

import (
	"context"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
)

// Kill kills all processes of a worker (SIGKILL). If the worker has already ended, the scenario is inconclusive, unless
// IfRunning is set.
type Kill struct {
	Target
	Early
	Final     bool `key:"final" doc:"In a search: don't restart the worker."`
	IfRunning bool `key:"if_running" doc:"Ignore a worker that has ended."`
}

// Traits returns the step's properties.
func (*Kill) Traits() scenario.Traits { return scenario.PlacesFault }

// Doc returns the step's description for the language reference.
func (*Kill) Doc() string {
	return "Kill a worker with all its processes (SIGKILL)."
}

// Plan marks the worker as ended.
func (s *Kill) Plan(p *scenario.Plan) {
	if p.LiveWorker(s.Worker) != nil {
		p.MarkKilled(s.Worker.Value)
	}
}

// Ignores reports whether the step has nothing to do.
func (s *Kill) Ignores(worker *fixture.Worker) bool { return s.IfRunning && worker.HasEnded() }

// Do kills the worker.
func (s *Kill) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	worker, err := s.activeWorker(fx, s.Worker)
	if err != nil {
		return nil, err
	}
	if s.Ignores(worker) {
		return nil, nil
	}
	if s.Final {
		worker.Expected = check.Ending{Signal: "KILL"}.String()
	}
	return nil, worker.Kill(ctx)
}
