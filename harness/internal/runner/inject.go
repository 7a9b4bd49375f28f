package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"lostreply/harness/fault"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// This file runs the `inject` steps of a scenario: see step.Inject.

// ErrNotInjected is wrapped by the error of a run whose `inject` step could not inject its fault, for example because
// the event never came.
var ErrNotInjected = errors.New("the fault was not injected")

// notInjected is an error that wraps ErrNotInjected, with the message of its cause.
type notInjected struct{ error }

func (e notInjected) Unwrap() []error { return []error{ErrNotInjected, e.error} }

// armInjections makes each fault that begins with a breakpoint interrupt the step during which its event is held. It
// also lets the supervisor restart workers while a step waits.
func (e *execution) armInjections(ctx context.Context) {
	for _, s := range e.fx.Scenario().Steps {
		if inject, ok := s.Action.(*step.Inject); ok && inject.Trigger() != nil {
			e.armed = append(e.armed, inject)
		}
	}
	e.fx.Time.Interrupt = func() func() error {
		isHeld := func(inject *step.Inject) bool { return e.fx.Faults.IsHolding(inject.Trigger()) }
		if at := slices.IndexFunc(e.armed, isHeld); at >= 0 {
			inject := e.armed[at]
			e.armed = slices.Delete(e.armed, at, at+1)
			return func() error { return e.inject(ctx, inject) }
		}
		if e.fx.Supervisor.IsDue() {
			return func() error { return e.fx.Supervisor.RestartDue(ctx) }
		}
		return nil
	}
}

// inject runs the steps of a fault. If one fails, the result says why, and the error is errStopped.
func (e *execution) inject(ctx context.Context, inject *step.Inject) error {
	e.fx.Supervisor.Begin()
	e.fx.WorkTime = inject.Work
	for i, s := range inject.Steps {
		if inject.IsFollowed && i == len(inject.Steps)-1 {
			e.fx.Faults.BeginStep(fault.AfterFirstFault)
		}
		at, began := len(e.result.History.Steps), e.fx.Time.Elapsed()
		isDone := e.runSteps(ctx, []scenario.Step{s}, injecting)
		described := &e.result.History.Steps[at]
		described.OfFault, described.Lasted = inject.Number(), e.fx.Time.Elapsed()-began
		if !isDone {
			return errStopped
		}
	}
	e.fx.Supervisor.FaultEnd = e.fx.Time.Elapsed() + e.fx.Outages.Left()
	return nil
}

// disarmInjections ends the interruptions, and reports whether every fault was injected. If not, the result says why.
func (e *execution) disarmInjections(ctx context.Context) bool {
	e.fx.Time.Interrupt = nil
	for _, inject := range e.armed {
		// The steps are over, so the breakpoint must explain at once why it was not reached.
		over, cancel := context.WithCancelCause(ctx)
		cancel(errors.New("the run is over"))
		_, err := e.fx.Faults.AwaitBreakpoint(over, inject.Trigger())
		if err == nil {
			err = fmt.Errorf("%s came only as the run ended", inject.Trigger().Address)
		}
		e.add(inconclusiveEntry(notInjected{err}, inject.At))
	}
	return len(e.armed) == 0
}

// isCausedByFault reports whether the error of a step says something about the program, and not about lostreply or the
// machine.
func (e *execution) isCausedByFault(ctx context.Context, err error) bool {
	return errors.As(err, new(fixture.Inconclusive)) && ctx.Err() == nil && !e.fx.Time.HasExpired()
}

// skipped returns the note about a step that could not complete after the fault.
func skipped(s scenario.Step, err error) report.Entry {
	note := inconclusiveEntry(err, s.At)
	return report.Entry{
		Kind: report.Note, At: note.At,
		Text: fmt.Sprintf("after the fault, the step %s in line %d did not complete: %s", s.Kind, s.At.Line, note.Text),
	}
}
