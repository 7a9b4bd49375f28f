package step

import (
	"context"
	"maps"
	"slices"
	"time"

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
// (pauses). A jump fires a periodic timer only once, so work that needs many ticks may be missed. Thorough covers that
// case.
type Settle struct {
	Supervised
	Once     bool           `key:"once" doc:"Restart a worker only after an error: each of its runs is a job."`
	Jobs     scenario.Names `key:"jobs" doc:"Further workers, each of which is restarted only after an error."`
	Often    bool           `key:"often" doc:"Restart an exited worker after each clock jump, as cron would, at most 12 times."`
	Briefly  bool           `key:"briefly" doc:"Advance only a few minutes past any outage, and kill no worker."`
	Thorough bool           `key:"thorough" doc:"While a check under expect fails, give the workers more time: first 16 minutes without a clock jump, and after the day up to 32 days."`
	Until    time.Duration  `key:"until" doc:"With thorough: continue until the run has lasted this long, whatever the checks say."`
	Horizon  time.Duration  `key:"horizon" min:"1" doc:"End this long after the injected fault or else the start, apart from advance steps, as each run of a search does."`

	// IgnoresChecks is for a run that judges nothing, so that a failing check costs no extra real time.
	IgnoresChecks bool `key:"-"`
}

// Supervised names the workers that a step restarts when they exit.
type Supervised struct {
	At     yaml.Position  `key:"-"`
	Worker scenario.Names `key:"worker" doc:"The workers to restart when they exit."`
}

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
	if s.Briefly && s.Thorough {
		p.Problemf(s.At, "briefly and thorough can't be combined: keep one")
	}
	if s.Horizon > 0 && (s.Briefly || s.Thorough || s.Often) {
		p.Problemf(s.At, "a horizon can't be combined with briefly, thorough or often: leave those out")
	}
	if p.Scenario.Faults != nil && !s.Briefly {
		p.Problemf(s.At, "every run of a search ends like settle anyway: remove this step, or add briefly: true")
	}
	if s.Until > 0 && !s.Thorough {
		p.Problemf(s.At, "until is for a thorough step: add thorough: true")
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
// only some jumps. Including the extra pauses and the time that Settle.Thorough adds, the total is under 22 h 45 min.
var pauses = []struct {
	length   time.Duration
	restarts bool
}{
	{20 * time.Second, false}, {time.Minute, false}, {5 * time.Minute, true}, {65 * time.Minute, false},
	{5 * time.Hour, false}, {15*time.Hour + 25*time.Minute, true}, {extraPause, false},
}

// lastDay is the length of a thorough run in days.
const lastDay = 32

// laterStop returns how long after start the workers run again, for n from 0 to lastDay. The first stop is just before
// a 24-hour idempotency key expires. The others are on consecutive dates, so that a daily timer fires on each. Until
// they reach midnight, each is an hour later than the one before, because a poller may retry only at a certain hour.
func laterStop(start time.Time, n int) time.Duration {
	switch n {
	case 0:
		return day - 35*time.Minute
	case lastDay:
		return lastDay * day
	}
	hoursLeft := 24 - start.UTC().Add(time.Hour).Hour()
	return time.Duration(n)*day + time.Duration(min(n, hoursLeft))*time.Hour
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
	maxStarts      = 12 // of a worker that exits, with Settle.Often
	// continuousMinutes is how long Settle.Thorough runs the clock without jumps. That outlasts the timeouts of
	// libraries that count ticks, such as the 300 s of Node.js's fetch, and a reconciler that runs every 15 minutes.
	continuousMinutes = 16
	// ticks is the number of additional short clock jumps. A jump fires a periodic timer only once, and a worker may
	// look for stale jobs only on every twentieth tick.
	ticks = 24
)

// settling is the state of one execution of a settle or takeover step.
type settling struct {
	*Supervised
	once, often bool // see Settle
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
	state.once, state.often, state.jobs, state.alwaysWaits = s.Once, s.Often, s.Jobs, state.alwaysWaits || s.Thorough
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
	began := fx.Skipped // the day starts over after a subscription renewal
	spent := fx.Time.Elapsed() - began
	for i := 0; i < continuousMinutes && len(fx.Running()) > 0 && s.needsTime(ctx, fx); i++ {
		running := len(fx.Running())
		err := fx.FastForward(ctx, time.Minute)
		if err == nil && (len(fx.Running()) < running || i == continuousMinutes-1) {
			err = state.runUntilQuiet(ctx, BriefQuiet)
		}
		if err != nil {
			return nil, err
		}
	}
	if err := state.passDay(ctx, spent); err != nil {
		return nil, err
	}
	for n := range lastDay + 1 {
		stop := began + laterStop(fx.Time.Start.Add(began), n)
		if stop > fx.Time.Elapsed() && s.needsTime(ctx, fx) {
			// Otherwise a renewal's webhooks could make up for one that was lost.
			if service := fx.Service(scenario.StripeName); service != nil {
				service.StopBilling()
			}
			if err := state.pauseUntil(ctx, stop, n == 0 || stop == began+lastDay*day); err != nil {
				return nil, err
			}
		}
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

// needsTime reports whether a thorough `settle` step should keep advancing the clock: until s.Until if that is set, and
// otherwise while a final check fails. It is always false with a real clock.
func (s *Settle) needsTime(ctx context.Context, fx *fixture.Fixture) bool {
	if !s.Thorough || fx.Time.IsReal() {
		return false
	}
	if s.Until > 0 {
		return fx.Time.Elapsed() < s.Until
	}
	return s.hasFailingCheck(ctx, fx)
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
		if len(s.fx.Running()) == 0 && !pause.restarts && !s.often {
			continue
		}
		left, err := s.stopAtChanges(ctx, pending)
		if err != nil {
			return err
		}
		progressed, err := s.pause(ctx, left, pause.restarts || s.often)
		for pending = 0; err == nil && progressed && extras < maxExtraPauses; extras++ {
			progressed, err = s.pause(ctx, extraPause, pause.restarts || s.often && len(pauses)+extras < maxStarts)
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

// pauseUntil jumps to the given elapsed time, and then lets the workers do the work that has come due.
func (s settling) pauseUntil(ctx context.Context, age time.Duration, withTicks bool) error {
	clear(s.seen) // a worker may now get further with what it has tried before
	progressed, err := s.pause(ctx, age-s.fx.Time.Elapsed(), true)
	for i := 0; err == nil && progressed && i < maxExtraPauses; i++ {
		progressed, err = s.pause(ctx, extraPause, true)
	}
	s.alwaysWaits = false
	for i := 0; err == nil && withTicks && i < ticks && len(s.fx.Running()) > 0; i++ {
		_, err = s.pause(ctx, 40*time.Second, false)
	}
	return err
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
				return w.Succeeded() && !s.once || !w.Succeeded() && i%3 == 0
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
		_, err = s.restart(ctx, func(w history.Worker) bool { return !s.once || !w.Succeeded() })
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
