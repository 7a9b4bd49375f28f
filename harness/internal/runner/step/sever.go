package step

import (
	"context"

	"lostreply/harness/fault"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
)

// Sever is the step that closes an event's connection. If the request is held, the server never receives it. If the
// reply is held, the server has already processed the request. The worker can't tell the two cases apart.
type Sever struct{ Cut }

// Traits returns the step's properties.
func (*Sever) Traits() scenario.Traits { return scenario.PlacesFault }

// Doc returns the step's description for the language reference.
func (*Sever) Doc() string { return "Close the connection of an event, without a reply." }

// Do closes the connection.
func (s *Sever) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	return s.cut(ctx, fx, fault.Connection.Sever)
}
