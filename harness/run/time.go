package run

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"lostreply/harness/clock"
	"lostreply/harness/sandbox"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/sandbox/virtual"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// clockVariable is the environment variable that chooses the clock: "real" or "virtual".
const clockVariable = "LOSTREPLY_CLOCK"

// clocks has a virtual clock for each slot: see store.Spec.Slot.
type clocks struct {
	whyReal *once[string]

	mutex  sync.Mutex
	bySlot map[int]*virtual.Clock
	inUse  []bool

	setup sync.Mutex // held while setupSlot is in use
	// setupEnds has, for each scenario.Clock.Start, the date at which the latest setup has ended.
	setupEnds map[time.Time]time.Time
}

// setupSlot is for schemas and setup programs. Runs get the slots after it.
const setupSlot = 0

// WhyRealClock says why programs run in real time. It is empty if they get a virtual clock.
func (shared *Shared) WhyRealClock(ctx context.Context) string {
	why, _ := shared.clocks.whyReal.get(ctx) // a run reports the error
	return why
}

// chooseClock finds out whether this machine allows a virtual clock.
func (shared *Shared) chooseClock(ctx context.Context) (whyReal string, err error) {
	isolation, err := shared.isolation.get(ctx)
	switch choice := os.Getenv(clockVariable); {
	case err != nil:
		return "", err
	case choice != "" && choice != "real" && choice != "virtual":
		return "", fmt.Errorf("%s=%s: expected real or virtual", clockVariable, choice)
	case choice == "real":
		return clockVariable + " is real", nil
	case isolation.maker == nil:
		return "they have no sandbox", nil
	case choice == "" && !virtual.Tested:
		return fmt.Sprintf("the virtual clock is untested on %s (try it with %s=virtual)", runtime.GOARCH, clockVariable), nil
	}
	_, err = shared.clocks.of(isolation.maker, setupSlot)
	if errors.As(err, new(sandbox.Forbidden)) {
		return err.Error(), nil
	}
	return "", err
}

// of returns the clock of a slot. The first call starts it.
func (c *clocks) of(maker *sandbox.Maker, slot int) (_ *virtual.Clock, err error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.bySlot[slot] == nil {
		started, err := maker.NewClock()
		if err != nil {
			return nil, err
		}
		c.bySlot[slot] = started
	}
	return c.bySlot[slot], nil
}

func (c *clocks) forget(slot int) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	_ = c.bySlot[slot].Close() // it has ended already
	delete(c.bySlot, slot)
}

// takeSlot returns the lowest slot that is free.
func (c *clocks) takeSlot() (slot int, free func()) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	at := slices.Index(c.inUse, false)
	if at < 0 {
		at, c.inUse = len(c.inUse), append(c.inUse, false)
	}
	c.inUse[at] = true
	return setupSlot + 1 + at, func() {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		c.inUse[at] = false
	}
}

// noteSetupEnd makes later runs of a scenario begin after this date. Otherwise its rows would lie in their future.
func (c *clocks) noteSetupEnd(s *scenario.Scenario, date time.Time) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if start := s.ClockOf().Start; date.After(c.setupEnds[start]) {
		c.setupEnds[start] = date
	}
}

// startOf returns the date at which a scenario begins in a slot.
func (c *clocks) startOf(s *scenario.Scenario, slot int) time.Time {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	start := s.ClockOf().Start
	setupEnd := c.setupEnds[start]
	if start.IsZero() {
		start = clock.Now()
	}
	if slot != setupSlot && setupEnd.After(start) {
		return setupEnd
	}
	return start
}

func (c *clocks) close() (err error) {
	for _, each := range c.bySlot {
		err = errors.Join(err, each.Close())
	}
	return err
}

// Timeline is the time of one run. It stands still, except while one of its methods waits. Even then it moves only when
// the run is idle: all threads of its programs and stores are blocked, and lostreply has no work for them.
//
// One goroutine at a time may wait. If the clock is real, the methods just wait.
type Timeline struct {
	// Start is the date at which the run began.
	Start time.Time

	slot     int
	scenario *scenario.Scenario
	clock    *virtual.Clock // nil for real time
	work     *clock.Work    // nil for real time
	isEnding func() bool    // a worker's processes are gone, and lostreply is about to notice
	hasNews  func() bool    // there was a new effect since the last call

	usage func() process.Usage // of the programs

	awaitsTime atomic.Bool // see course.forTime

	mutex  sync.Mutex
	alarms []*alarm // the earliest first
	needs  Needs
}

// alarm is a timer of lostreply itself.
type alarm struct {
	at   time.Duration
	ring func()
	// ofStore is true if it ends a long poll. After a pause, that must come before the worker's timeout for the poll.
	ofStore bool
}

// storeTime is the store.Time of a run.
type storeTime struct{ *Timeline }

func (t storeTime) After(length time.Duration, ring func()) (stop func() bool) {
	return t.after(length, &alarm{ring: ring, ofStore: true})
}

// newTimeline sets the clock of a slot to the scenario's start. Close its work at the end.
func (shared *Shared) newTimeline(ctx context.Context, s *scenario.Scenario, slot int) (*Timeline, error) {
	never := func() bool { return false }
	t := &Timeline{Start: clock.Now(), slot: slot, scenario: s, isEnding: never, hasNews: never}
	t.usage = func() process.Usage { return process.Usage{} }
	whyReal, err := shared.clocks.whyReal.get(ctx)
	if err != nil {
		return nil, err
	}
	if whyReal != "" {
		shared.options.warnOfMachine("programs run in real time, and `advance` moves only the stores' clocks: " + whyReal)
		return t, nil
	}
	if t.clock, err = shared.clocks.of(shared.sandboxes, slot); err != nil {
		return nil, err
	}
	t.Start = shared.clocks.startOf(s, slot)
	if t.work, err = t.clock.Reset(t.Start); errors.Is(err, virtual.ErrEnded) {
		shared.clocks.forget(slot) // the next run gets a new one
	}
	return t, err
}

// IsReal reports whether the programs run in real time.
func (t *Timeline) IsReal() bool { return t.clock == nil }

// Needs is the most that the programs of a run were seen to need.
type Needs struct {
	// Wait is the longest wait, as WithDeadline counts it.
	Wait time.Duration
	// Memory is in bytes.
	Memory int64
}

// Needs returns what the programs have needed so far.
func (t *Timeline) Needs() Needs {
	memory := t.usage().Memory
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.needs.Memory = max(t.needs.Memory, memory)
	return t.needs
}

// WithDeadline is clock.WithDeadline for a wait for the programs. While they work, it counts their CPU time if that is
// less than the real time. So a busy machine makes a run slower, but does not end it.
func (t *Timeline) WithDeadline(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	var last *process.Usage
	var spent time.Duration
	return clock.WithBudget(ctx, limit, func(passed time.Duration) time.Duration {
		now := t.usage()
		if last != nil && now.IsWorking {
			passed = max(0, min(passed, now.CPU-last.CPU))
		}
		last, spent = &now, spent+passed
		t.mutex.Lock()
		defer t.mutex.Unlock()
		t.needs = Needs{max(t.needs.Wait, spent), max(t.needs.Memory, now.Memory)}
		return spent
	})
}

// Now is the date that the programs see.
func (t *Timeline) Now() time.Time { return t.Start.Add(t.Elapsed()) }

// Elapsed is the time since the run began.
func (t *Timeline) Elapsed() time.Duration {
	if t.clock == nil {
		return clock.Since(t.Start)
	}
	return t.clock.Elapsed()
}

// In reality, things that happen one after the other have different timestamps, and programs rely on that. Or they rely
// on the opposite by mistake, as with an idempotency key that contains the time. So these take a little virtual time.
const (
	queryTime = 2 * time.Microsecond
	callTime  = time.Millisecond // also of a worker's start
)

func (t *Timeline) spend(length time.Duration) {
	if t.clock != nil {
		t.clock.Spend(length)
	}
}

// ErrNeverCame is the error of a wait for something that has not happened in all the time that it was given.
var ErrNeverCame = errors.New("it did not happen")

// Until is clock.Until, and lets time pass meanwhile. The condition may change only because a program or lostreply does
// something. After the scenario's Patience, the error is ErrNeverCame.
func (t *Timeline) Until(ctx context.Context, condition func(context.Context) (bool, error)) error {
	if t.clock == nil {
		return clock.Until(ctx, condition)
	}
	if done, err := condition(ctx); done || err != nil {
		return err
	}
	limit := t.scenario.PatienceOf()
	end := t.Elapsed() + limit
	return t.drive(ctx, course{look: func(ctx context.Context, idle *virtual.Idle) (time.Duration, error) {
		if done, err := condition(ctx); done || err != nil {
			return arrived, err
		}
		return end, t.errIfOver(idle, end, limit)
	}})
}

// await waits until one of the channels is closed: see Until.
func (t *Timeline) await(ctx context.Context, channels ...<-chan struct{}) error {
	return t.Until(ctx, func(context.Context) (bool, error) { return slices.ContainsFunc(channels, isClosed), nil })
}

// Poll is like Until, for a condition that is slow to check, or that may depend on the time itself. If limit is not 0,
// it replaces the scenario's Patience.
func (t *Timeline) Poll(
	ctx context.Context, limit time.Duration, condition func(context.Context) (bool, error),
) error {
	if t.clock == nil && limit > 0 {
		bounded, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("%w in %s", ErrNeverCame, limit))
		defer cancel()
		return clock.Until(bounded, condition)
	}
	if t.clock == nil {
		return clock.Until(ctx, condition)
	}
	if done, err := condition(ctx); done || err != nil {
		return err
	}
	if limit == 0 {
		limit = t.scenario.PatienceOf()
	}
	const pauseDivisor = 50 // so the wait takes at most 2 % longer than necessary
	began, next, seen := t.Elapsed(), time.Duration(0), uint64(0)
	return t.drive(ctx, course{look: func(ctx context.Context, idle *virtual.Idle) (time.Duration, error) {
		now := t.Elapsed()
		if stamp, _ := t.work.Idle(); idle != nil && stamp == seen && now < next {
			return next, nil
		}
		if done, err := condition(ctx); done || err != nil {
			return arrived, err
		}
		if next = now; idle != nil {
			seen, _ = t.work.Idle()
			next = min(now+max((now-began)/pauseDivisor, time.Millisecond), began+limit)
		}
		if now < began+limit {
			return next, nil
		}
		return next, t.errIfOver(idle, began+limit, limit)
	}})
}

func (t *Timeline) errIfOver(idle *virtual.Idle, end, limit time.Duration) error {
	if t.hasReached(idle, end) {
		return neverCame(limit)
	}
	return nil
}

// errAfter returns an error if a step has waited for longer than the scenario's Patience.
func (t *Timeline) errAfter(waited time.Duration) error {
	if waited > t.scenario.PatienceOf() {
		return neverCame(t.scenario.PatienceOf())
	}
	return nil
}

func neverCame(limit time.Duration) error {
	return fmt.Errorf("%w in %s of virtual time", ErrNeverCame, yaml.DurationText(limit))
}

// hasReached reports whether the run is idle at a time, and has done all that was due.
func (t *Timeline) hasReached(idle *virtual.Idle, end time.Duration) bool {
	now := t.Elapsed()
	first := t.firstAlarm()
	return idle != nil && !idle.Due && now >= end && (first == nil || first.at > now)
}

// During calls a function that may wait for a store, and lets time pass while it does: see store.Sessions. The
// function must return when ctx ends.
func (t *Timeline) During(ctx context.Context, do func(context.Context)) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	done := make(chan struct{})
	t.spend(queryTime)
	defer t.spend(queryTime)
	t.work.Begin()
	go func() {
		defer t.work.End()
		defer close(done)
		do(ctx)
	}()
	if t.clock != nil {
		// Nearly always it needs no time, and should not wait for a look at the threads.
		moment, stop := clock.Pause(ctx, 0)
		defer stop()
		select {
		case <-done:
		case <-moment:
			cancel(t.await(ctx, done))
		}
	}
	<-done
}

// pass lets a length of time pass. Without a pause, the workers meet each of their timers.
func (t *Timeline) pass(ctx context.Context, length time.Duration, pause bool) error {
	if t.clock == nil {
		passing, cancel := clock.WithDeadline(ctx, length)
		defer cancel()
		<-passing.Done()
		return context.Cause(ctx)
	}
	end := time.Duration(-1)
	return t.drive(ctx, course{exact: true, pause: pause, forTime: true,
		look: func(_ context.Context, idle *virtual.Idle) (time.Duration, error) {
			if end < 0 && idle != nil { // what was under way is finished first
				end = t.Elapsed() + length
			}
			if t.hasReached(idle, end) {
				return arrived, nil
			}
			return max(end, 0), nil
		}})
}

// course says how to drive the clock.
type course struct {
	// look returns the time up to which the clock may move now, or arrived. Its argument is nil while the run is busy.
	look         func(context.Context, *virtual.Idle) (time.Duration, error)
	exact, pause bool // see virtual.Move
	// forTime is true if the wait is for a time, and not for an event. The scenario's deadline then limits the real time
	// between two moves.
	forTime bool
}

const arrived time.Duration = -1

// drive moves the clock from one deadline to the next, each time the run is idle, until it has arrived.
func (t *Timeline) drive(ctx context.Context, c course) error {
	t.awaitsTime.Store(c.forTime)
	defer t.awaitsTime.Store(false)
	for move := (virtual.Move{News: true}); ; {
		before, _ := t.work.Idle()
		idle, until, err := t.step(ctx, c, move)
		if err != nil || until == arrived {
			return err
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		move = virtual.Move{Wake: true, To: until, Exact: c.exact, Pause: c.pause, News: t.hasNews()}
		after, _ := t.work.Idle()
		move.Traffic = after != before
		first := t.firstAlarm()
		if poll := t.firstAlarmOfStore(); c.pause && poll != nil && poll.at <= until {
			t.clock.Spend(max(0, until-t.Elapsed())) // unlike a move, this wakes nobody
			first = poll
		}
		switch {
		case first == nil:
		case first.at <= t.Elapsed() && (!idle.Due || first.ofStore):
			if move.Wake = false; t.cancel(first) {
				first.ring()
			}
		case !c.pause:
			move.To = min(until, first.at)
		}
	}
}

// whyBusy explains why a wait has run out of real time.
func (t *Timeline) whyBusy() string {
	const rule = "time stands still while a program is busy"
	if _, noWork := t.work.Idle(); !noWork {
		return rule + ": a request or a reply is on its way"
	}
	if busy := t.clock.Busy(); busy != "" {
		return rule + ": " + busy
	}
	return rule
}

// step makes one move, and waits until the run is idle again or has arrived.
func (t *Timeline) step(
	ctx context.Context, c course, move virtual.Move,
) (idle *virtual.Idle, until time.Duration, err error) {
	if c.forTime {
		var cancel context.CancelFunc
		ctx, cancel = t.WithDeadline(ctx, t.scenario.StepTimeout())
		defer cancel()
	}
	q := question{Timeline: t}
	if move.Wake || c.forTime {
		q.ask(move)
	} else {
		q.next = move
	}
	for began := clock.Now(); ; {
		over, stop := clock.Pause(ctx, clock.Since(began))
		idle, err = q.await(over)
		if stop(); err == nil {
			until, err = c.look(ctx, idle)
		}
		switch cause := context.Cause(ctx); {
		case err == nil && (until == arrived || idle != nil), err != nil && cause == nil:
			return idle, until, err
		case errors.Is(cause, clock.ErrDeadline) && clock.Since(began) > t.scenario.StepTimeout()/2:
			return nil, 0, fmt.Errorf("%w (%s)", cause, t.whyBusy())
		case cause != nil:
			return nil, 0, cause
		}
	}
}

// question finds out whether a run is idle. The tracer answers when all threads were blocked at some moment after it was
// asked. The run was idle then, if lostreply has had no work from before the question until after the answer.
type question struct {
	*Timeline
	next    virtual.Move
	pending *virtual.Pending // nil if the tracer has answered
	before  uint64           // the stamp of the work, when it was asked
	retries int
}

// quickRetries is how often the tracer is asked again at once, after a thread was woken. That is enough for a poll.
const quickRetries = 4

func (q *question) ask(move virtual.Move) {
	if move.Wake {
		q.retries = quickRetries
	}
	q.before, move.NoWork = q.work.Idle()
	move.Stamp = q.before
	q.pending, q.next = new(q.clock.Move(move)), virtual.Move{}
}

// await returns nil if the run is not idle before a pause is over. A look at all threads takes time from the workers. So
// while they keep lostreply at work, it asks nothing.
func (q *question) await(over <-chan struct{}) (*virtual.Idle, error) {
	for q.pending != nil {
		blocked, err := q.pending.Await(over)
		if blocked == nil {
			return nil, err
		}
		q.pending = nil
		ending := q.isEnding()
		if after, noWork := q.work.Idle(); noWork && after == q.before && !ending {
			return blocked, nil
		}
		if q.retries--; q.retries >= 0 {
			q.ask(virtual.Move{})
		}
	}
	before, _ := q.work.Idle()
	<-over
	if after, noWork := q.work.Idle(); noWork && after == before {
		q.ask(q.next)
	}
	return nil, nil
}

// After calls ring when a length of time has passed, unless ctx ends first. On a virtual clock, time stands still until
// ring returns. The result stop cancels the alarm, and reports whether that was in time.
func (t *Timeline) After(length time.Duration, ring func()) (stop func() bool) {
	return t.after(length, &alarm{ring: ring})
}

func (t *Timeline) after(length time.Duration, added *alarm) (stop func() bool) {
	if t.clock == nil {
		timer, cancel := clock.WithDeadline(context.Background(), length)
		stop := context.AfterFunc(timer, added.ring)
		return func() bool {
			defer cancel()
			return stop()
		}
	}
	added.at = t.Elapsed() + length
	t.mutex.Lock()
	defer t.mutex.Unlock()
	at := slices.IndexFunc(append(t.alarms, nil), func(a *alarm) bool { return a == nil || a.at > added.at })
	t.alarms = slices.Insert(t.alarms, at, added)
	return func() bool { return t.cancel(added) }
}

func (t *Timeline) cancel(a *alarm) (found bool) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	count := len(t.alarms)
	t.alarms = slices.DeleteFunc(t.alarms, func(each *alarm) bool { return each == a })
	return len(t.alarms) < count
}

func (t *Timeline) firstAlarm() *alarm {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if len(t.alarms) == 0 {
		return nil
	}
	return t.alarms[0]
}

func (t *Timeline) firstAlarmOfStore() *alarm {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if at := slices.IndexFunc(t.alarms, func(a *alarm) bool { return a.ofStore }); at >= 0 {
		return t.alarms[at]
	}
	return nil
}

// Sleep keeps a task of lostreply waiting for a length of time, or until the channel is closed.
func (t *Timeline) Sleep(length time.Duration, abort <-chan struct{}) {
	rung := make(chan struct{})
	stop := t.After(length, func() {
		t.work.Begin()
		close(rung)
	})
	t.work.End()
	select {
	case <-rung:
	case <-abort:
		if stop() {
			t.work.Begin()
		}
	}
}

// lostTimers returns a reason for each kind of timer that the clock could not follow.
func (t *Timeline) lostTimers() (reasons []Inconclusive) {
	if t.clock == nil {
		return nil
	}
	for _, lost := range t.clock.Lost() {
		reasons = append(reasons, Inconclusive{
			Reason: fmt.Sprintf("%s, which the virtual clock can't follow: set %s=real", lost, clockVariable)})
	}
	return reasons
}

// Pass waits for a length of time, also if the clock is real. Its error is Inconclusive.
func (fx *Fixture) Pass(ctx context.Context, length time.Duration) error {
	return asInconclusive(fx.Time.pass(ctx, length, false))
}

// Advance lets a length of time pass for all programs and stores. With a pause, it passes at once, as for a suspended
// machine. In real time, only the stores' clocks move.
func (fx *Fixture) Advance(ctx context.Context, by time.Duration, pause bool) error {
	if fx.Time.clock == nil {
		fx.Outages.shorten(by)
	}
	if err := fx.Stores.advance(ctx, by); err != nil || fx.Time.clock == nil {
		return err
	}
	// The timers of stores and sidecars matter only to a worker that runs.
	slow, stop := clock.WithDeadline(ctx, fx.scenario.StepTimeout())
	defer stop()
	defer context.AfterFunc(slow, func() {
		if pause {
			return
		}
		fx.shared.options.Log(fmt.Sprintf("%s: advance takes long, as the workers meet each of their timers for %s. "+
			"With `pause: true` the time passes at once", fx.scenario.File, yaml.DurationText(by)))
	})()
	if err := fx.Time.pass(ctx, by, pause || len(fx.Running()) == 0); err != nil {
		return Inconclusive{Reason: fmt.Sprintf("advance: %v", err), Hints: lastActivity(fx.Running())}
	}
	return nil
}
