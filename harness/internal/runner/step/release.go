package step

import (
	"context"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
)

// Release is the step that forwards a held event without a fault.
type Release struct{ HeldEvent }

// Traits returns the step's properties.
func (*Release) Traits() scenario.Traits { return scenario.PlacesFault }

// Doc returns the step's description for the language reference.
func (*Release) Doc() string { return "Forward a held event without a fault." }

// Plan finds the breakpoint. Unlike a fault, release also works on an exit.
func (s *Release) Plan(p *scenario.Plan) {
	s.breakpoint = p.TakeBreakpoint(s.At, s.Worker, s.Event)
	if s.breakpoint == nil {
		return
	}
	s.breakpoint.OnlyDelays = true
	if s.breakpoint.Address.Event == history.ExitName {
		p.Worker(s.Worker.Value).ExitReleased = true
	}
}

// Do releases the event.
func (s *Release) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	return nil, fx.Faults.Apply(ctx, s.breakpoint, fault.Release())
}
