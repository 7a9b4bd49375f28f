package step

import (
	"context"
	"time"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Advance is the step that moves the clock forward for all programs and stores, even while an event is held.
type Advance struct {
	At     yaml.Position `key:"-"`
	By     time.Duration `key:"by,required" doc:"How much, such as 10m. Every timer of a running worker fires, in order."`
	Coarse bool          `key:"coarse" most:"pace" doc:"Move the clock in growing steps, as after a search's fault. That is the cheap way to skip hours."`
	Pause  bool          `key:"pause" most:"pace" doc:"Make the clock jump, as on a suspended machine. Leases expire meanwhile."`
	// Restart names the workers that are started again afterwards if they have exited, as cron would do. Only a search sets
	// it.
	Restart scenario.Names
}

// Traits returns the step's properties.
func (*Advance) Traits() scenario.Traits { return 0 }

// Doc returns the step's description for the language reference.
func (*Advance) Doc() string {
	return "Advance the clock of the whole system, so that leases and delays expire."
}

// maxAdvance keeps the date within what certificates and timestamps in nanoseconds allow.
const maxAdvance = 10 * 365 * 24 * time.Hour

// advanced is the total duration of the `advance` steps validated so far.
type advanced struct{ by time.Duration }

// Plan validates the duration.
func (s *Advance) Plan(p *scenario.Plan) {
	if s.By <= 0 && p.Decoded {
		p.Problemf(s.At, "by must be more than 0: the clock only goes forward")
	}
	if len(s.Restart) > 0 {
		(&Supervised{Worker: s.Restart}).plan(p)
	}
	sum := scenario.State[advanced](p)
	if sum.by += min(s.By, maxAdvance+1); sum.by > maxAdvance {
		p.Problemf(s.At, "a scenario can let ten years pass at most: for a later date, set `clock: {start: …}`")
		sum.by = 0
	}
}

func (*Advance) hasOwnDeadline() bool { return true }

// Do advances the clock.
func (s *Advance) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	if !fx.Time.IsInterrupted() {
		fx.Advanced += s.By
	}
	if err := s.pass(ctx, fx); err != nil {
		return nil, err
	}
	_, err := (&settling{fx: fx, daemons: s.Restart}).restart(ctx, anyWorker)
	return nil, err
}

func (s *Advance) pass(ctx context.Context, fx *fixture.Fixture) error {
	if s.Coarse {
		return fx.Skip(ctx, s.By)
	}
	return fx.Advance(ctx, s.By, s.Pause)
}
