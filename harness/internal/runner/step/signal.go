package step

import (
	"context"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Signal sends a signal to a worker. Later steps see what the worker does then.
type Signal struct {
	Target
	Name yaml.Text `key:"name,required" doc:"The signal, such as TERM, INT, HUP or USR1."`
	Early

	hasBreakpoint bool
}

// Traits returns the step's properties.
func (*Signal) Traits() scenario.Traits { return scenario.PlacesFault }

// Doc returns the step's description for the language reference.
func (*Signal) Doc() string { return "Send a signal to a worker, as its deployment does." }

// Plan checks that the worker can handle the signal.
func (s *Signal) Plan(p *scenario.Plan) {
	p.MustNotBeScheduled(s.Worker)
	p.RunnableWorker(s.Worker)
	p.ValidateSignal(s.Name)
	p.MarkSignalled(s.Worker)
	if worker := p.Worker(s.Worker.Value); worker != nil {
		s.hasBreakpoint = len(worker.Held) > 0
	}
}

// Do sends the signal.
func (s *Signal) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	worker, err := s.activeWorker(fx, s.Worker)
	if err != nil {
		return nil, err
	}
	if err := worker.Signal(ctx, s.Name.Value); err != nil || !s.hasBreakpoint {
		return nil, err
	}
	// Wait until the worker has handled the signal. A later step may then release its held event.
	return nil, worker.AwaitSignal(ctx)
}
