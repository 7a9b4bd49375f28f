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
// job. The clock moves in growing steps, so the lease duration need not be known. If nobody takes over within six
// hours, or soon after the held worker has given up, the scenario continues.
type Takeover struct {
	Supervised
	Until yaml.Text `key:"until,required" doc:"The event that shows that another worker has taken over, such as stripe.pay."`

	held []*scenario.Breakpoint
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
	s.held = nil
	for _, name := range p.WorkerNames() {
		s.held = append(s.held, p.Worker(name).Held...)
	}
	for _, name := range s.Worker {
		if worker := p.Worker(name.Value); worker != nil && (len(worker.Held) > 0 || worker.Stopped) {
			p.Problemf(name.At, "worker %s is held or stopped, so it can't take over: name only the others", name.Value)
		}
	}
}

// maxTakeover outlasts the default leases of job libraries, from 30 s to 4 h.
const maxTakeover = 6 * time.Hour

// maxAbandoned is how long the step goes on after the held worker has given up its request. The service rejects retries
// with the same idempotency key meanwhile, so a longer hold would be no transient fault.
const maxAbandoned = 5 * time.Minute

// Do advances the clock until another worker has the job.
func (s *Takeover) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	before := fx.Recorded()
	hasJob := func() bool {
		return fx.History().Any(func(op *history.Operation) bool {
			return op.Reply.Sequence > before && !op.Reply.Idle && op.Has(s.Until.Value) &&
				slices.Contains(s.Worker.Values(), op.Worker)
		})
	}
	state := &settling{fx: fx, daemons: s.Worker}
	if err := state.runUntilQuiet(ctx, laterQuiet); err != nil || hasJob() {
		return nil, err
	}
	state.skipper = fx.NewSkipper()
	began := fx.Elapsed()
	restartAfter := firstRivalRestart
	for end := began + maxTakeover; !hasJob() && fx.Elapsed() < end; {
		if err := state.step(ctx, end, time.Hour); err != nil {
			return nil, err
		}
		if slices.ContainsFunc(s.held, fx.Faults.WorkerDisconnected) {
			end = min(end, fx.Elapsed()+maxAbandoned)
		}
		if waited := fx.Elapsed() - began; waited >= restartAfter {
			restartAfter = min(2*waited, waited+time.Hour)
			if _, err := state.restartAll(ctx); err != nil {
				return nil, err
			}
		}
	}
	return nil, state.runUntilQuiet(ctx, laterQuiet) // the rival goes on with the job
}

// firstRivalRestart is when a rival that has exited, such as a cron command, first runs again.
const firstRivalRestart = 45 * time.Second
