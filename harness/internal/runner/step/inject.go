package step

import (
	"context"
	"time"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Inject is the step that injects one fault of a search. If its steps begin with a breakpoint, they run as soon as the
// event is held, in the middle of whichever step is waiting then. Otherwise they run in their place.
//
// The other steps were written for a run without a fault. So their checks are not judged, and from the fault on, a step
// that can't complete is skipped, a failed request is retried, and a worker that ends is restarted.
type Inject struct {
	At yaml.Position
	// Kind is the kind of fault, for the table `fault` of a query over the run.
	Kind yaml.Text
	// Incarnation says which start of the breakpoint's worker is held, from 1. 0 means the last one so far.
	Incarnation int
	// Work is how long the work takes without a fault. The clock's steps stay small for that long after each progress.
	Work time.Duration
	// IsSecond is true for the second fault of a run. IsFollowed is true for the last `inject` step of the first of two.
	IsSecond, IsFollowed bool
	// Steps are the fault.
	Steps []scenario.Step
}

// Traits returns the step's properties.
func (*Inject) Traits() scenario.Traits { return 0 }

// Number returns 1 for the first fault of a run, and 2 for the second.
func (s *Inject) Number() int {
	if s.IsSecond {
		return 2
	}
	return 1
}

// Trigger returns the breakpoint that starts the fault, or nil if the fault starts at the place of the step.
func (s *Inject) Trigger() *scenario.Breakpoint {
	if first := s.first(); first != nil {
		return first.breakpoint
	}
	return nil
}

func (s *Inject) first() *Breakpoint {
	if len(s.Steps) == 0 {
		return nil
	}
	breakpoint, _ := s.Steps[0].Action.(*Breakpoint)
	return breakpoint
}

// Plan validates the steps of the fault.
func (s *Inject) Plan(p *scenario.Plan) {
	fault := scenario.InjectedFault{Kind: s.Kind.Value, Number: s.Number()}
	held := ""
	if first := s.first(); first != nil && len(first.Worker) > 0 {
		held = first.Worker[0].Value
		fault.Worker, fault.Event, fault.Phase = held, first.Event.Value, first.Phase
	}
	p.AddFault(fault)
	p.PlanInjected(s.Steps, held, s.Incarnation)
}

// Do does nothing, because package runner runs the steps of the fault like all others.
func (*Inject) Do(context.Context, *fixture.Fixture) ([]report.Entry, error) { return nil, nil }
