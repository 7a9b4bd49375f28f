package step

import (
	"context"
	"slices"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Settle is the step that lets the system recover: almost a day of virtual time passes, and exited workers are
// restarted, as a supervisor or cron would do. Leases expire and delayed retries come due, but no idempotency key
// expires. Finally it kills all workers that still run. Each run of a search ends with it.
//
// The clock moves in the steps of a fixture.Skipper.
type Settle struct {
	Supervised
	// Jobs names further workers, each of which is restarted only after an error. Only a search sets it.
	Jobs scenario.Names
	// Briefly advances the clock only a few minutes past any outage, and kills no worker. Only a search sets it.
	Briefly bool
	Horizon time.Duration `key:"horizon" min:"1" doc:"End this long after the injected fault or else the start, apart from advance steps. Default: 23h."`

	// IsIdle says that the programs have no work, so that the clock's steps may grow from the beginning.
	IsIdle bool `key:"-"`
	// NeedOf returns what a line that fails after the fault asks of the clock. If it is nil, each needs ExactTimers.
	NeedOf func(check.Line) Need `key:"-"`
	// LacksTimers is set by Do, if a check has failed at the end, and NeedOf has spared the run its exact timers.
	LacksTimers bool `key:"-"`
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
	if p.Scenario.Faults != nil && !s.Briefly {
		p.Problemf(s.At, "every run of a search ends like settle anyway: remove this step")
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

const (
	// FirstQuiet is how long the workers must be quiescent before any time is skipped.
	FirstQuiet = 6 * time.Second
	// BriefQuiet is long enough for overdue timers to fire, but shorter than a polling interval.
	BriefQuiet = fixture.BriefQuiet
	laterQuiet = 2 * time.Second

	// briefTime is how long `briefly` lasts. It includes a restart of the workers that have exited.
	briefTime = restartDelay + time.Minute
	// During an outage, exited workers are restarted each minute, but only this often, since that is expensive.
	maxOutageRestarts = 24
	// Timers are exact for retryInterval after each rejection, but not for a program that never gives up.
	retryInterval       = timeline.SmallStep
	maxFollowedAttempts = 200
)

// settling is the state of one execution of a step that restarts workers.
type settling struct {
	fx *fixture.Fixture
	// A daemon is restarted whenever it has exited, and a job only after an error.
	daemons, jobs scenario.Names
	skipper       *fixture.Skipper
}

// Do advances the clock and restarts exited workers.
func (s *Settle) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	state := &settling{fx: fx, daemons: s.Worker, jobs: s.Jobs}
	if s.Briefly {
		return nil, state.passMinutes(ctx)
	}
	fx.Supervisor.HandOver()
	for isReached := false; !isReached; { // a fault on the way moves the horizon
		h := &horizon{settling: state, options: s}
		if err := h.reach(ctx); err != nil {
			return nil, err
		}
		isReached = fx.Supervisor.FaultEnd == h.faultEnd
	}
	fx.Skipped, fx.Advanced = fx.Elapsed(), 0
	if hasProgram(fx.Scenario().Expect) { // it may ask a server for its state
		return nil, nil
	}
	return nil, killRunning(ctx, fx)
}

// killRunning ends all workers as if at once. Otherwise a standby could get the lock of the first one, and do its work.
func killRunning(ctx context.Context, fx *fixture.Fixture) error {
	running := slices.DeleteFunc(slices.Clone(fx.Workers()), (*fixture.Worker).HasEnded)
	for _, worker := range running {
		worker.DropRequests()
	}
	for _, worker := range running {
		if err := worker.Kill(ctx); err != nil && !worker.HasEnded() {
			return err
		}
	}
	return nil
}

// passMinutes lets all outages end, and briefTime pass.
func (s *settling) passMinutes(ctx context.Context) error {
	if err := s.outlastOutages(ctx); err != nil {
		return err
	}
	began := s.fx.Elapsed()
	if err := s.stepTo(ctx, began+restartDelay); err != nil {
		return err
	}
	if _, err := s.restartAll(ctx); err != nil {
		return err
	}
	if err := s.stepTo(ctx, began+briefTime); err != nil {
		return err
	}
	return s.runUntilQuiet(ctx, laterQuiet)
}

// outlastOutages lets the workers become quiescent, and then passes all outages. It leaves a new skipper, as the end of an
// outage is progress.
//
// A program must get all its attempts, or its giving up would go untested. So the steps are small, and timers are exact
// while it keeps retrying in an outage that only time ends.
func (s *settling) outlastOutages(ctx context.Context) error {
	if err := s.runUntilQuiet(ctx, FirstQuiet); err != nil {
		return err
	}
	s.skipper = s.fx.NewSkipper()
	if s.fx.Outages.Left() == 0 {
		return nil
	}
	began := s.fx.Elapsed()
	var restarts, followed int
	for s.fx.Outages.Left() > 0 {
		now, left := s.fx.Elapsed(), s.fx.Outages.Left()
		rejections, isUnlimited := s.fx.Outages.Unlimited()
		isRetrying := isUnlimited && followed < rejections && rejections < maxFollowedAttempts
		followed = rejections
		var err error
		if (isRetrying || s.fx.Outages.IsDelaying()) && now-began < exactTime && !s.fx.Time.IsReal() {
			err = s.skipper.PassExactly(ctx, min(left, retryInterval))
		} else {
			err = s.step(ctx, now+left, timeline.RecoveryLimit(now-began))
		}
		minutes := int((s.fx.Elapsed() - began) / time.Minute)
		if err == nil && restarts < min(minutes, maxOutageRestarts) {
			restarts++
			_, err = s.restartAll(ctx)
		}
		if err != nil {
			return err
		}
	}
	err := s.runUntilQuiet(ctx, laterQuiet)
	s.skipper = s.fx.NewSkipper()
	return err
}

// stepTo moves the clock in steps until fixture.Fixture.Elapsed has reached end.
func (s *settling) stepTo(ctx context.Context, end time.Duration) error {
	for s.fx.Elapsed() < end {
		if err := s.step(ctx, end, timeline.Unlimited); err != nil {
			return err
		}
	}
	return nil
}

// step is fixture.Skipper.Step, after which it restarts the workers that have just failed.
func (s *settling) step(ctx context.Context, end, limit time.Duration) error {
	if err := s.skipper.Step(ctx, end, limit); err != nil {
		return err
	}
	return s.restartAndRun(ctx, s.isFirstFailure)
}

// restartAll restarts each worker that has exited. It reports whether one that had succeeded, as a cron command does,
// has changed some data now, and so may have more to do.
func (s *settling) restartAll(ctx context.Context) (hasChanged bool, err error) {
	isCommand := func(name yaml.Text) bool {
		last, err := s.fx.Worker(name.Value)
		return err == nil && last.Describe(false).Succeeded()
	}
	if !slices.ContainsFunc(s.daemons, isCommand) {
		return false, s.restartAndRun(ctx, anyWorker)
	}
	_, known := s.effects(ctx, nil)
	if err := s.restartAndRun(ctx, anyWorker); err != nil {
		return false, err
	}
	since, _ := s.effects(ctx, known)
	return slices.ContainsFunc(entity.AllIn(since), (*entity.Entity).HasNetChange), nil
}

// restartAndRun restarts the exited workers for which wanted returns true, and lets them start up.
func (s *settling) restartAndRun(ctx context.Context, wanted func(history.Worker) bool) error {
	restarted, err := s.restart(ctx, wanted)
	if err != nil || !restarted {
		return err
	}
	err = s.runUntilQuiet(ctx, laterQuiet)
	s.skipper.NoteProgress()
	return err
}

// effects returns the history with only the effects that are newer than known, which maps each store or service to a
// transaction number. It also returns the latest such numbers, for the next call.
func (s *settling) effects(ctx context.Context, known map[string]int) (since history.History, last map[string]int) {
	since, last = s.fx.History(), map[string]int{}
	all := slices.Concat(since.Effects, s.fx.Stores.AllEffects(ctx))
	since.Effects = slices.DeleteFunc(all, func(e history.Effect) bool {
		last[e.Place] = e.Transaction
		return e.Transaction <= known[e.Place]
	})
	return since, last
}

// runUntilQuiet lets the workers run until they are quiescent, and restarts those that have just failed.
func (s *settling) runUntilQuiet(ctx context.Context, quiet time.Duration) error {
	for {
		if err := s.fx.AwaitQuiescence(ctx, nil, quiet); err != nil {
			return err
		}
		restarted, err := s.restart(ctx, s.isFirstFailure)
		if err != nil || !restarted {
			return err
		}
		quiet = FirstQuiet
	}
}

// isFirstFailure reports whether a worker has failed, and its previous start has not. A crash after a kill is a first one.
func (s *settling) isFirstFailure(w history.Worker) bool {
	return !w.Succeeded() && !slices.ContainsFunc(s.fx.Workers(), func(other *fixture.Worker) bool {
		earlier := other.Describe(false)
		return other.Name == w.Worker && other.Incarnation == w.Incarnation-1 &&
			(earlier.Crashed() || !earlier.Succeeded() && !w.Crashed())
	})
}

func anyWorker(history.Worker) bool { return true }

// restart restarts the exited workers for which wanted returns true.
func (s *settling) restart(ctx context.Context, wanted func(history.Worker) bool) (restarted bool, err error) {
	for i, name := range slices.Concat(s.daemons, s.jobs) {
		last, err := s.fx.Worker(name.Value)
		if err != nil {
			return false, err
		}
		isFinishedJob := i >= len(s.daemons) && !last.HasFailed()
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
