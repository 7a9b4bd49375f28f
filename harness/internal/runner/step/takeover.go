package step

import (
	"context"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Takeover is the step that advances the clock while a worker is held or stopped, until another worker takes over its
// job. The clock moves in growing steps, so the lease duration need not be known. The scenario also continues after six
// hours, or five minutes after the held worker has given up its request.
type Takeover struct {
	Supervised
	Until yaml.Text `key:"until" doc:"The event that shows that another worker has taken over, such as stripe.pay. Default: only time ends the step."`
	// With has the values that tell the held job's event from those of other jobs, by field, which may be (path) and (key).
	// Only a search sets it.
	With yaml.Map[string]
	// Same names the fields in which that event must equal the one that the last breakpoint has held. Only a search sets it.
	Same scenario.Strings
	// Renews lets the held worker renew its lease. The clock's steps stay small, and the step ends after 70 minutes. Only a
	// search sets it.
	Renews bool

	breakpoint *scenario.Breakpoint // the last one before this step, or nil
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
	if s.Until.Value != "" {
		p.ValidateEvent(s.Until)
	}
	s.breakpoint = p.LastBreakpoint()
	for _, name := range s.Worker {
		if worker := p.Worker(name.Value); worker != nil && (len(worker.Held) > 0 || worker.Stopped) {
			p.Problemf(name.At, "worker %s is held or stopped, so it can't take over: name only the others", name.Value)
		}
	}
}

const (
	// maxTakeover outlasts the default leases of job libraries, from 30 s to 4 h.
	maxTakeover = 6 * time.Hour
	// maxRenewal outlasts the leases of an hour, as in Celery and Oban. Small steps through six hours would take too long.
	maxRenewal = 70 * time.Minute
	// maxAbandoned is how long the step goes on after the held worker has given up its request. The service rejects retries
	// with the same idempotency key meanwhile, and no transient fault makes a call fail for longer.
	maxAbandoned = 5 * time.Minute
	// firstRivalRestart is when a rival that has exited, such as a cron command, first runs again.
	firstRivalRestart = 45 * time.Second
)

// Do advances the clock until another worker has the job.
func (s *Takeover) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	before, values := fx.Recorded(), s.valuesOfJob(fx)
	hasJob := func() bool {
		return fx.History().Any(func(op *history.Operation) bool {
			return op.Reply.Sequence > before && !op.Reply.Idle && s.takesOver(op, values)
		})
	}
	state := &settling{fx: fx, daemons: s.Worker}
	if err := state.runUntilQuiet(ctx, laterQuiet); err != nil || hasJob() {
		return nil, err
	}
	state.skipper = fx.NewSkipper()
	began := fx.Elapsed()
	end := began + maxTakeover
	if s.Renews {
		end = began + maxRenewal
	}
	restartAfter := firstRivalRestart
	for !hasJob() && fx.Elapsed() < end {
		if err := state.step(ctx, end, s.longestStep(fx)); err != nil {
			return nil, err
		}
		if fx.Faults.WorkerDisconnected(s.breakpoint) && fx.Faults.IsHolding(s.breakpoint) {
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

// longestStep returns the limit for the clock's next step. Frequent writes may renew a lease of a few seconds.
func (s *Takeover) longestStep(fx *fixture.Fixture) time.Duration {
	switch {
	case !s.Renews:
		return time.Hour
	case fx.Elapsed()-fx.WroteAt() < 2*timeline.SmallStep:
		return time.Second
	}
	return timeline.SmallStep
}

// valuesOfJob returns the values that the held job's event has, by field.
func (s *Takeover) valuesOfJob(fx *fixture.Fixture) map[string]string {
	values := map[string]string{}
	for _, each := range s.With.Entries {
		values[each.Name] = each.Value
	}
	for _, name := range s.Same {
		values[name] = fx.Faults.HeldEvent(s.breakpoint).RequestValues()[name]
	}
	return values
}

// takesOver reports whether op is the awaited event of another worker, and has the given values.
func (s *Takeover) takesOver(op *history.Operation, values map[string]string) bool {
	if !op.Has(s.Until.Value) || !slices.Contains(s.Worker.Values(), op.Worker) {
		return false
	}
	own := op.RequestValues()
	for name, value := range values {
		if own[name] != value {
			return false
		}
	}
	return true
}
