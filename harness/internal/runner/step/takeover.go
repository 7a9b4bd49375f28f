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
// hours, or when the held worker has given up its request and written to a store.
type Takeover struct {
	Supervised
	Until  yaml.Text        `key:"until" doc:"The event that shows that another worker has taken over, such as stripe.pay. Default: only time ends the step."`
	With   yaml.Map[string] `key:"with" doc:"The values that tell the held job's event from those of other jobs, by field, also (path) and (key)."`
	Same   scenario.Strings `key:"same" doc:"The fields in which that event must equal the one that the last breakpoint has held."`
	Renews bool             `key:"renews" doc:"Let the held worker renew its lease: keep the clock's steps small, and end after 70 minutes."`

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
	if s.breakpoint == nil && len(s.Same) > 0 {
		p.Problemf(s.At, "same needs a held event: put a breakpoint before this step")
	}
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
	// firstRivalRestart is when a rival that has exited, such as a cron command, first runs again.
	firstRivalRestart = 45 * time.Second
)

// Do advances the clock until another worker has the job.
func (s *Takeover) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	watch := s.newWatch(fx)
	state := &settling{fx: fx, daemons: s.Worker}
	if err := state.runUntilQuiet(ctx, laterQuiet); err != nil || watch.isOver() {
		return nil, err
	}
	state.skipper = fx.NewSkipper()
	began := fx.Elapsed()
	end := began + maxTakeover
	if s.Renews {
		end = began + maxRenewal
	}
	restartAfter := firstRivalRestart
	for !watch.isOver() && fx.Elapsed() < end {
		if err := state.step(ctx, end, s.longestStep(fx.Elapsed()-began)); err != nil {
			return nil, err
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

// longestStep returns the limit for the clock's next step. A lease of a few seconds needs the shortest ones, but those
// are too many for the whole hold.
func (s *Takeover) longestStep(waited time.Duration) time.Duration {
	switch {
	case !s.Renews:
		return time.Hour
	case waited < 2*time.Minute:
		return time.Second
	}
	return timeline.SmallStep
}

// takeoverWatch looks for the end of a takeover.
type takeoverWatch struct {
	*Takeover
	fx     *fixture.Fixture
	values map[string]string // of the held job's event
	seen   int               // the number of events at the last look
}

func (s *Takeover) newWatch(fx *fixture.Fixture) *takeoverWatch {
	w := &takeoverWatch{Takeover: s, fx: fx, values: map[string]string{}, seen: fx.Recorded()}
	for _, each := range s.With.Entries {
		w.values[each.Name] = each.Value
	}
	if len(s.Same) > 0 {
		held := fx.Faults.HeldEvent(s.breakpoint).RequestValues()
		for _, name := range s.Same {
			w.values[name] = held[name]
		}
	}
	return w
}

// isOver reports whether the takeover has ended. It reads each reply once.
func (w *takeoverWatch) isOver() bool {
	recorded := w.fx.Recorded()
	isOver := w.fx.History().Any(func(op *history.Operation) bool {
		return op.Reply.Sequence > w.seen && !op.Reply.Idle && (w.takesOver(op) || w.movesOn(op))
	})
	if !isOver {
		w.seen = recorded
	}
	return isOver
}

func (w *takeoverWatch) takesOver(op *history.Operation) bool {
	if !op.Has(w.Until.Value) || !slices.Contains(w.Worker.Values(), op.Worker) {
		return false
	}
	own := op.RequestValues()
	for name, value := range w.values {
		if own[name] != value {
			return false
		}
	}
	return true
}

// movesOn reports whether op is a write of the held worker, which no longer waits for the held event. That worker may
// claim the job again itself. A service rejects each attempt with the held idempotency key, so a longer hold would use
// up the attempts of a correct program.
func (w *takeoverWatch) movesOn(op *history.Operation) bool {
	if !w.fx.Faults.WorkerDisconnected(w.breakpoint) || !w.fx.Faults.IsHolding(w.breakpoint) {
		return false
	}
	return op.Worker == w.fx.Faults.HeldEvent(w.breakpoint).Worker && op.Kind == history.Query && op.MayChange()
}
