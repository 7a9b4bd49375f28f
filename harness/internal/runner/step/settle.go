package step

import (
	"context"
	"maps"
	"slices"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Settle is the step that lets the system recover: almost a day of virtual time passes, and exited workers are
// restarted, as a supervisor or cron would do. Leases expire and delayed retries come due, but no idempotency key
// expires. Finally it kills all workers that still run.
//
// Simulating a day of polling would take too long, so the workers run only briefly, between growing clock jumps
// (pauses). A jump fires a periodic timer only once, so work that needs many ticks may be missed. A horizon covers that
// case.
type Settle struct {
	Supervised
	Jobs    scenario.Names `key:"jobs" doc:"Further workers, each of which is restarted only after an error."`
	Briefly bool           `key:"briefly" doc:"Advance only a few minutes past any outage, and kill no worker."`
	Horizon time.Duration  `key:"horizon" min:"1" doc:"End this long after the injected fault or else the start, apart from advance steps, as each run of a search does."`

	// IgnoresChecks is for a run that judges nothing, so that a failing check costs no extra real time.
	IgnoresChecks bool `key:"-"`
	// IsKnown, if it is not nil, reports whether a line has an accepted failure. That gets no extra time either.
	IsKnown func(check.Line) bool `key:"-"`
}

// Supervised names the workers that a step restarts when they exit.
type Supervised struct {
	At     yaml.Position  `key:"-"`
	Worker scenario.Names `key:"worker" doc:"The workers to restart when they exit."`
}

// Traits returns the step's properties.
func (*Settle) Traits() scenario.Traits { return 0 }

// Doc returns the step's description for the language reference.
func (*Settle) Doc() string {
	return "Advance the clock by almost a day, restart workers that exit, and finally kill all workers."
}

func (*Supervised) hasOwnDeadline() bool { return true }

// plan validates the worker names.
func (s *Supervised) plan(p *scenario.Plan) {
	for _, name := range s.Worker {
		if p.Worker(name.Value) == nil {
			p.LiveWorker(name) // which reports it
		}
	}
	*scenario.State[hasSettled](p) = true
}

// Plan marks all workers as ended.
func (s *Settle) Plan(p *scenario.Plan) {
	s.plan(p)
	for _, name := range s.Jobs {
		if p.Worker(name.Value) == nil {
			p.LiveWorker(name) // which reports it
		}
	}
	if s.Horizon > 0 && s.Briefly {
		p.Problemf(s.At, "briefly and horizon can't be combined: keep one")
	}
	if p.Scenario.Faults != nil && !s.Briefly {
		p.Problemf(s.At, "every run of a search ends like settle anyway: remove this step, or add briefly: true")
	}
	for _, name := range p.WorkerNames() {
		if worker := p.Worker(name); len(worker.Held) > 0 || worker.Stopped || worker.Scheduled && worker.Alive {
			p.Problemf(s.At, "worker %s can't go on: release, continue or kill it first", name)
		}
		if !s.Briefly {
			p.MarkKilled(name)
		}
	}
}

// hasSettled is true after a step that restarts workers. The plan no longer knows then how often each worker was
// started.
type hasSettled bool

// StartOf returns what a start or run step starts. It returns nil for any other step.
func StartOf(action scenario.Action) *Start {
	switch action := action.(type) {
	case *Start:
		return action
	case *Run:
		return &Start{Program: action.Program, As: action.As, Args: action.Args, Client: action.Client}
	}
	return nil
}

const day = 24 * time.Hour

// pauses lists the clock jumps between the periods in which the workers run. Restarts are expensive, so they follow
// only some jumps. Including the extra pauses, the total is under 22 h 45 min.
var pauses = []struct {
	length   time.Duration
	restarts bool
}{
	{20 * time.Second, false}, {time.Minute, false}, {5 * time.Minute, true}, {65 * time.Minute, false},
	{5 * time.Hour, false}, {15*time.Hour + 25*time.Minute, true}, {extraPause, false},
}

const (
	// FirstQuiet is how long the workers must be quiescent before the first clock jump. A worker may still be
	// processing its job then, so that jump is shorter than typical leases.
	FirstQuiet = 6 * time.Second
	// BriefQuiet is the quiet period after each clock jump: long enough for overdue timers to fire, but shorter than a
	// polling interval. If the workers make progress, laterQuiet follows.
	BriefQuiet = 20 * time.Millisecond
	laterQuiet = 2 * time.Second
	// If the workers make progress after a clock jump, more work may follow. The clock then jumps by another
	// extraPause, at most maxExtraPauses times.
	extraPause     = 2 * time.Minute
	maxExtraPauses = 6
	// continuousMinutes is how long a horizon may run the clock without jumps. That outlasts the timeouts of
	// libraries that count ticks, such as the 300 s of Node.js's fetch, and a reconciler that runs every 15 minutes.
	continuousMinutes = 16
)

// settling is the state of one execution of a settle or takeover step.
type settling struct {
	*Supervised
	jobs        scenario.Names
	alwaysWaits bool // each pause is followed by a laterQuiet
	fx          *fixture.Fixture
	seen        map[string]bool // the labels of the changes that came after a pause
	read        map[string]bool // what the workers have read after the last pause: see hasNewReads
}

// begin returns the initial state of a `settle` or `takeover` step. It enables a longer wait after each clock jump in
// two cases: with a real clock, where a jump fires no worker's timer, and with an embedded store such as SQLite, whose
// reads can't be observed.
func (s *Supervised) begin(fx *fixture.Fixture) settling {
	isEmbedded := func(each scenario.Store) bool { return each.Kind.Embedded }
	return settling{
		Supervised: s, fx: fx, seen: map[string]bool{}, read: map[string]bool{},
		alwaysWaits: fx.Time.IsReal() || slices.ContainsFunc(fx.System().Stores(), isEmbedded),
	}
}

// Do advances the clock and restarts exited workers.
func (s *Settle) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	state := s.begin(fx)
	state.jobs = s.Jobs
	if !s.Briefly {
		fx.Supervisor.HandOver()
	}
	if s.Horizon > 0 {
		if err := s.reachHorizon(ctx, state); err != nil {
			return nil, err
		}
		return nil, killRunning(ctx, fx)
	}
	if err := state.runUntilQuiet(ctx, FirstQuiet); err != nil {
		return nil, err
	}
	if err := state.outlastOutages(ctx); err != nil {
		return nil, err
	}
	if s.Briefly {
		return nil, state.passMinutes(ctx)
	}
	// The day starts over after a subscription renewal.
	if err := state.passDay(ctx, fx.Time.Elapsed()-fx.Skipped); err != nil {
		return nil, err
	}
	return nil, killRunning(ctx, fx)
}

func killRunning(ctx context.Context, fx *fixture.Fixture) error {
	for _, worker := range fx.Workers() {
		if worker.HasEnded() {
			continue
		}
		if err := worker.Kill(ctx); err != nil && !worker.HasEnded() {
			return err
		}
	}
	return nil
}

// passMinutes advances the clock by a few minutes: it performs the jumps in pauses, up to the first that restarts
// exited workers.
func (s settling) passMinutes(ctx context.Context) error {
	for _, pause := range pauses {
		if _, err := s.pause(ctx, pause.length, pause.restarts); err != nil {
			return err
		} else if pause.restarts {
			break
		}
	}
	return s.runUntilQuiet(ctx, laterQuiet)
}

// passDay performs all clock jumps in pauses. It subtracts the hours that the run has already spent, so that no
// idempotency key expires, unless they belong to a previous job.
func (s settling) passDay(ctx context.Context, spent time.Duration) error {
	var pending time.Duration
	extras := 0
	for _, pause := range pauses {
		pending += pause.length
		if pause.length > maxTakeover && spent < maxTakeover {
			pending -= spent
		}
		if len(s.fx.Running()) == 0 && !pause.restarts {
			continue
		}
		left, err := s.stopAtChanges(ctx, pending)
		if err != nil {
			return err
		}
		progressed, err := s.pause(ctx, left, pause.restarts)
		for pending = 0; err == nil && progressed && extras < maxExtraPauses; extras++ {
			progressed, err = s.pause(ctx, extraPause, pause.restarts)
		}
		if err != nil {
			return err
		}
	}
	return s.runUntilQuiet(ctx, laterQuiet) // for what takes several timers before it shows, such as a new connection
}

// stopAtChanges begins a clock jump, and returns what is left of it. It lets the workers run whenever a service changes
// an object by itself. Otherwise, the webhook of a payment that expires after 15 minutes would arrive hours late.
func (s settling) stopAtChanges(ctx context.Context, left time.Duration) (time.Duration, error) {
	s.seen = maps.Clone(s.seen) // a write that is new here must still count as progress after the rest of the jump
	s.alwaysWaits = true        // the webhook follows a second after the change
	for range maxExtraPauses {
		next := left
		for _, each := range s.fx.System().Services.Entries {
			if service := s.fx.Service(each.Name); service != nil && each.Value.SendsWebhooks() {
				if wait, isDue := service.NextChange(); isDue && wait > 0 {
					next = min(next, wait)
				}
			}
		}
		if next == left || s.fx.Time.IsReal() || len(s.fx.Running()) == 0 {
			break
		}
		if _, err := s.pause(ctx, next, false); err != nil {
			return 0, err
		}
		left -= next
	}
	return left, nil
}

// outlastOutages advances past all outages in growing jumps, so that workers use up their retries realistically.
// Restarts are expensive, so crashed workers are restarted only after every third jump.
func (s settling) outlastOutages(ctx context.Context) error {
	if err := s.followRetries(ctx); err != nil {
		return err
	}
	for i, length := 1, 5*time.Second; s.fx.Outages.Left() > 0; i, length = i+1, 2*length {
		err := s.fx.Advance(ctx, min(length, s.fx.Outages.Left()), true)
		if err == nil {
			_, err = s.restart(ctx, func(w history.Worker) bool {
				return w.Succeeded() || i%3 == 0
			})
		}
		if err == nil {
			err = s.runUntilQuiet(ctx, laterQuiet)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// pause makes the clock jump, lets the workers run, and reports whether they made progress. For a long-running worker,
// that is a write not seen after any earlier jump. For one that exits, it is any durable effect.
func (s settling) pause(ctx context.Context, length time.Duration, restarts bool) (progressed bool, err error) {
	before, began, starts := s.fx.Recorded(), s.fx.Time.Elapsed(), len(s.fx.Workers())
	if err := s.fx.Advance(ctx, length, true); err != nil {
		return false, err
	}
	var known map[string]int
	if restarts &&
		slices.ContainsFunc(s.fx.Workers(), func(w *fixture.Worker) bool { return w.Describe(false).Succeeded() }) {
		_, known = s.effects(ctx, nil)
	}
	if restarts {
		_, err = s.restart(ctx, func(history.Worker) bool { return true })
	}
	if err == nil {
		err = s.runUntilQuiet(ctx, BriefQuiet)
	}
	if err == nil &&
		(s.hasNewReads(before) || s.alwaysWaits || len(s.fx.Workers()) > starts || s.fx.LastProgress() > began) {
		err = s.runUntilQuiet(ctx, laterQuiet)
	}
	for _, op := range s.fx.History().Operations {
		changes := op.MayChange() && op.Reply.Sequence > before && !op.Reply.Idle && op.Reply.ErrorCode == ""
		if worker, _ := s.fx.Worker(op.Worker); changes && worker != nil && !worker.HasEnded() {
			progressed, s.seen[op.Label()] = progressed || !s.seen[op.Label()], true
		}
	}
	if known != nil && len(s.fx.Workers()) > starts {
		since, _ := s.effects(ctx, known)
		progressed = progressed || slices.ContainsFunc(entity.AllIn(since), (*entity.Entity).HasNetChange)
	}
	return progressed, err
}

// hasNewReads reports whether, since the given event, a worker read data that it did not read after the previous jump.
// It may have found a job and be about to start it, so the next jump must wait.
func (s settling) hasNewReads(since int) (anew bool) {
	earlier := maps.Clone(s.read)
	clear(s.read)
	for _, op := range s.fx.History().Operations {
		if op.Reply.Sequence > since && !op.Reply.Idle && !op.MayChange() {
			content, _ := op.Reply.Content()
			read := op.Label() + op.Reply.Detail + content + op.Reply.Values
			s.read[read], anew = true, anew || !earlier[read]
		}
	}
	return anew
}

// effects returns the history with only the effects that are newer than known, which maps each store or service to a
// transaction number. It also returns the latest such numbers, for the next call.
func (s settling) effects(ctx context.Context, known map[string]int) (since history.History, last map[string]int) {
	since, last = s.fx.History(), map[string]int{}
	all := slices.Concat(since.Effects, s.fx.Stores.AllEffects(ctx))
	since.Effects = slices.DeleteFunc(all, func(e history.Effect) bool {
		last[e.Place] = e.Transaction
		return e.Transaction <= known[e.Place]
	})
	return since, last
}

// runUntilQuiet lets the workers run until they are quiescent. It restarts a failed worker immediately, unless its
// previous start failed too.
func (s settling) runUntilQuiet(ctx context.Context, quiet time.Duration) error {
	for {
		if err := s.fx.AwaitQuiescence(ctx, nil, quiet); err != nil {
			return err
		}
		restarted, err := s.restart(ctx, func(w history.Worker) bool {
			return !w.Succeeded() && !slices.ContainsFunc(s.fx.Workers(), func(other *fixture.Worker) bool {
				earlier := other.Describe(false)
				return other.Name == w.Worker && other.Incarnation == w.Incarnation-1 &&
					(earlier.Crashed() || !earlier.Succeeded() && !w.Crashed())
			})
		})
		if err != nil || !restarted {
			return err
		}
		quiet = FirstQuiet
	}
}

// restart restarts the exited workers for which wanted returns true.
func (s settling) restart(ctx context.Context, wanted func(history.Worker) bool) (restarted bool, err error) {
	for i, name := range slices.Concat(s.Worker, s.jobs) {
		last, err := s.fx.Worker(name.Value)
		if err != nil {
			return false, err
		}
		isFinishedJob := i >= len(s.Worker) && !last.HasFailed()
		if !last.HasEnded() || !wanted(last.Describe(false)) || isFinishedJob || !last.MayRestart() {
			continue
		}
		restarted = true
		if err := s.fx.Restart(ctx, last); err != nil {
			return false, err
		}
	}
	return restarted, nil
}
