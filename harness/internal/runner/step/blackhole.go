package step

import (
	"context"

	"lostreply/harness/fault"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
)

// Blackhole keeps the connection of an event open, but sends nothing more on it.
type Blackhole struct{ Cut }

// Traits returns the step's properties.
func (*Blackhole) Traits() scenario.Traits { return scenario.PlacesFault }

// Doc returns the step's description for the language reference.
func (*Blackhole) Doc() string {
	return "Keep an event's connection open, but drop all traffic."
}

// Do blackholes the connection.
func (s *Blackhole) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	return s.cut(ctx, fx, fault.Connection.Blackhole)
}
