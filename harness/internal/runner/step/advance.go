package step

import (
	"context"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Advance is the step that moves the clock forward for all programs and stores, even while an event is held.
type Advance struct {
	At      yaml.Position  `key:"-"`
	By      time.Duration  `key:"by,required" doc:"How much, such as 10m. Every timer of a running worker fires, in order."`
	Pause   bool           `key:"pause" doc:"Make the clock jump, as on a suspended machine. That is the cheap way to skip hours."`
	Restart scenario.Names `key:"restart" doc:"Workers to start again afterwards if they have exited, as cron would."`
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
	if err := fx.Advance(ctx, s.By, s.Pause); err != nil {
		return nil, err
	}
	_, err := (&Supervised{Worker: s.Restart}).begin(fx).restart(ctx, func(history.Worker) bool { return true })
	return nil, err
}
