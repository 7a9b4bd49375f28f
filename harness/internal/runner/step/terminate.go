package step

import (
	"cmp"
	"context"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Terminate ends a worker as its deployment does: it sends SIGTERM, and SIGKILL if the worker still runs after a
// grace period. As in a container, only the first process gets SIGTERM, unless the program has `container: false`. The
// step does not wait for the worker's end. If an event is held, the step also releases it, after SIGTERM.
type Terminate struct {
	HeldEvent
	Grace time.Duration `key:"grace" min:"1" doc:"The time before SIGKILL. Default: the program's."`
	// HoldFor delays the release of the held event. If it exceeds the grace period, the event is still in flight at SIGKILL.
	// Only a search sets it.
	HoldFor time.Duration
	Early
}

// Traits returns the step's properties.
func (*Terminate) Traits() scenario.Traits { return scenario.PlacesFault }

// Doc returns the step's description for the language reference.
func (*Terminate) Doc() string {
	return "End a worker as a deployment does: SIGTERM, and SIGKILL after a grace period. Release its held event."
}

// Plan finds the breakpoint, if there is one.
func (s *Terminate) Plan(p *scenario.Plan) {
	p.MustNotBeScheduled(s.Worker)
	p.RunnableWorker(s.Worker)
	p.MarkSignalled(s.Worker)
	worker := p.Worker(s.Worker.Value)
	if worker == nil || !worker.Alive {
		return
	}
	program, _ := yaml.Get(p.System.Programs, worker.Program)
	s.Grace = cmp.Or(s.Grace, program.GracePeriod())
	worker.Grace = s.Grace
	if len(worker.Held) > 0 || s.Event.Value != "" {
		s.HeldEvent.Plan(p)
	}
}

func (s *Terminate) hasOwnDeadline() bool { return s.HoldFor > 0 }

// terminateHeld sends SIGTERM, and releases the event after s.HoldFor, or when the worker has ended.
func (s *Terminate) terminateHeld(ctx context.Context, fx *fixture.Fixture, worker *fixture.Worker) error {
	if err := worker.Terminate(ctx, s.Grace); err != nil {
		return err
	}
	const step = time.Second
	for left := s.HoldFor; left > 0 && !worker.HasEnded(); left -= step {
		if err := fx.FastForward(ctx, min(left, step)); err != nil {
			return err
		}
	}
	if !fx.Faults.IsHolding(s.breakpoint) {
		return nil
	}
	err := fx.Faults.Apply(ctx, s.breakpoint, fault.Release())
	if worker.HasEnded() || fx.Faults.WorkerDisconnected(s.breakpoint) { // nobody is left to get it
		return ctx.Err()
	}
	return err
}

// Do sends SIGTERM, and releases the held event.
func (s *Terminate) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	worker, err := s.activeWorker(fx, s.Worker)
	if err != nil {
		return nil, err
	}
	if s.breakpoint == nil {
		return nil, worker.Terminate(ctx, s.Grace)
	}
	if s.HoldFor > 0 {
		return nil, s.terminateHeld(ctx, fx, worker)
	}
	// Send the signal as part of the fault. If it were sent before, the worker could die first. That would end the
	// breakpoint, and the held request would be dropped.
	var signalErr error
	err = fx.Faults.Apply(ctx, s.breakpoint, fault.Action{Name: s.kind, Do: func(held fault.Target) {
		signalErr = worker.TerminateHeld(ctx, s.Grace)
		held.Release()
	}})
	if err != nil {
		return nil, err
	}
	return nil, signalErr
}
