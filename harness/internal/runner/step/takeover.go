package step

import (
	"context"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Takeover is the step that advances the clock while a worker is held or stopped, until another worker takes over its
// job. The clock jumps by growing amounts, so the lease duration need not be known. If nobody takes over within six
// hours, the scenario continues.
type Takeover struct {
	Supervised
	Until yaml.Text `key:"until,required" doc:"The event that shows that another worker has taken over, such as stripe.pay."`
}

// Traits returns the step's properties.
func (*Takeover) Traits() scenario.Traits { return scenario.PlacesFault }

// Doc returns the step's description for the language reference.
func (*Takeover) Doc() string {
	return "Advance the clock until a lease expires and another worker takes over from a held or stopped one."
}

// Plan checks the event.
func (s *Takeover) Plan(p *scenario.Plan) {
	s.plan(p)
	if len(s.Worker) == 0 && p.Decoded {
		p.Problemf(s.At, `missing key "worker" (the workers that may take over)`)
	}
	p.ValidateEvent(s.Until)
	for _, name := range s.Worker {
		if worker := p.Worker(name.Value); worker != nil && (len(worker.Held) > 0 || worker.Stopped) {
			p.Problemf(name.At, "worker %s is held or stopped, so it can't take over: name only the others", name.Value)
		}
	}
}

// The `takeover` step doubles its clock jump each time, so that a lease expires before a timeout that is twice as long.
// Together, the jumps outlast the default leases of job libraries, from 30 s to 4 h.
const (
	firstTakeoverPause = 45 * time.Second
	takeoverPauses     = 9
	maxTakeover        = 7 * time.Hour // more than all of them, with the extra ones
)

// Do advances the clock until another worker has the job.
func (s *Takeover) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	state, before := s.begin(fx), fx.Recorded()
	hasJob := func() bool {
		return fx.History().Any(func(op *history.Operation) bool {
			return op.Reply.Sequence > before && !op.Reply.Idle && op.Has(s.Until.Value) &&
				slices.Contains(s.Worker.Values(), op.Worker)
		})
	}
	err, extras := state.runUntilQuiet(ctx, laterQuiet), 0
	for i := 0; i < takeoverPauses && err == nil && !hasJob(); i++ {
		var progressed bool
		progressed, err = state.pause(ctx, firstTakeoverPause<<i, true)
		// A worker that makes progress may be about to reach the job.
		for ; progressed && err == nil && !hasJob() && extras < maxExtraPauses; extras++ {
			progressed, err = state.pause(ctx, min(firstTakeoverPause<<i/4, extraPause), true)
		}
	}
	return nil, err
}
