package step

import (
	"context"

	"lostreply/fakes"
	"lostreply/harness/fault"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
)

// Sever is the step that closes an event's connection. If the request is held, the server never receives it. If the
// reply is held, the server has already processed the request. The worker can't tell the two cases apart.
type Sever struct {
	Cut
	Cleanly bool `key:"cleanly" doc:"At phase stream: end the response in good order instead, without its remaining events."`
}

// Traits returns the step's properties.
func (*Sever) Traits() scenario.Traits { return scenario.PlacesFault }

// Doc returns the step's description for the language reference.
func (*Sever) Doc() string { return "Close the connection of an event, without a reply." }

// StoryText describes a stream that ends cleanly. It is empty for any other fault.
func (s *Sever) StoryText() string {
	if s.Cleanly {
		return "the stream ends after half of its events, without an error"
	}
	return ""
}

// Plan checks that only a stream ends cleanly.
func (s *Sever) Plan(p *scenario.Plan) {
	s.Cut.Plan(p)
	isInStream := s.breakpoint != nil && s.breakpoint.Address.InStream
	if s.Cleanly && (!isInStream || s.Times > 1) {
		p.Problemf(s.At, "cleanly is for one streamed reply: use phase: stream in the breakpoint, and leave times out")
	}
}

// Do closes the connection.
func (s *Sever) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	if s.Cleanly {
		return s.apply(ctx, fx, fakes.EndStream)
	}
	return s.cut(ctx, fx, fault.Connection.Sever)
}
