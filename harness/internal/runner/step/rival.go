package step

import (
	"context"
	"time"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Rival is the step that keeps an event held until concurrent work has got as far as it can: see history.Hold. It also
// ends if the held worker gives up.
type Rival struct {
	At yaml.Position
	// Of names the held worker.
	Of yaml.Text
	// Worker names the rival. If it is empty, the rivals are the requests and webhooks that have come since the hold began.
	Worker yaml.Text
	// Reader makes a rival of whoever reads a table that the held event writes: any worker, or one that has taken a message.
	Reader string
	// Within limits how long the event is held.
	Within time.Duration

	breakpoint *scenario.Breakpoint
}

// The values of Rival.Reader.
const (
	AnyReader = "any"
	Consumer  = "consumer"
)

// Traits returns the step's properties.
func (*Rival) Traits() scenario.Traits {
	return scenario.Passive | scenario.PlacesFault | scenario.Untraced
}

func (*Rival) hasOwnDeadline() bool { return true }

// Plan finds the breakpoint.
func (s *Rival) Plan(p *scenario.Plan) {
	if s.Worker.Value != "" && p.Worker(s.Worker.Value) == nil {
		p.LiveWorker(s.Worker) // which reports it
	}
	held := p.LiveWorker(s.Of)
	if held != nil && len(held.Held) == 0 {
		p.Problemf(s.Of.At, "worker %s is not held: put a breakpoint before this step", s.Of.Value)
	} else if held != nil {
		s.breakpoint = held.Held[len(held.Held)-1]
	}
}

// Do lets time pass, with all timers firing, until the rival has had its turn.
func (s *Rival) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	if fx.Time.IsReal() { // nothing shows there that a query is blocked, and not merely slow
		return nil, nil
	}
	// Reading the history takes long, so the intervals between two looks grow with the hold.
	const growth = 16
	held := fx.Faults.HeldEvent(s.breakpoint)
	for {
		lasted := fx.Time.Elapsed() - held.Time
		if lasted >= s.Within || s.isOver(fx, held.Sequence) {
			return nil, nil
		}
		if err := fx.FastForward(ctx, min(s.Within-lasted, max(BriefQuiet, lasted/growth))); err != nil {
			return nil, err
		}
	}
}

func (s *Rival) isOver(fx *fixture.Fixture, sequence int) bool {
	if fx.Faults.WorkerDisconnected(s.breakpoint) || !fx.Faults.IsHolding(s.breakpoint) {
		return true
	}
	hold, _ := fx.History().HoldOf(sequence, fx.Recorded())
	switch {
	case s.Reader != "":
		return hold.HasConsumer(s.Reader == Consumer)
	case s.Worker.Value == "":
		return hold.HasServedRequests()
	}
	return hold.HasMet(s.Worker.Value)
}
