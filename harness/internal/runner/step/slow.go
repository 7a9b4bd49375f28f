package step

import (
	"context"
	"time"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Slow is the step that makes a held call and the later ones take most of the time that their caller allows.
// Only a search has it.
type Slow struct {
	HeldEvent
	// Of is a service, or one of its calls.
	Of  yaml.Text
	For time.Duration
}

// Traits returns the step's properties.
func (*Slow) Traits() scenario.Traits { return scenario.PlacesFault }

// StoryText says what is slow.
func (s *Slow) StoryText() string { return s.Of.Value + " is slow for a while" }

// Do begins the slowness, and does not wait for the held call.
func (s *Slow) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	held := fx.Faults.HeldEvent(s.breakpoint).Operation
	return nil, fx.Faults.Apply(ctx, s.breakpoint, fx.BeginSlowness(s.Of.Value, s.For, held))
}
