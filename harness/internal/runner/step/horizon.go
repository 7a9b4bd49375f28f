package step

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file implements `settle` with a horizon, with which every run of a search ends. The checks are evaluated a
// fixed time after the fault has ended, whatever they say earlier. Otherwise a later event, such as next month's
// charge, could make up for lost work.
//
// A timer may do damage as well as repair it, so every run stops at the full hours of its first day. A run whose checks
// fail gets further timers, after which all checks are evaluated again.

// horizon is the state of one execution of a `settle` step with a horizon.
type horizon struct {
	settling
	length time.Duration
	begin  time.Duration // the elapsed time that the steps have skipped
	extras int           // how many extra pauses may still follow progress

	// needsTime reports whether a check fails, but may pass later.
	needsTime func() bool
	// isEarly is true during the jumps of the first hours.
	isEarly bool
	// faultEnd is fixture.Supervisor.FaultEnd when the jumps began.
	faultEnd time.Duration
}

// errNewFault ends the jumps when a fault has been injected during them. They then begin again.
var errNewFault = errors.New("a fault was injected")

// left returns the time until the end, which moves if a fault is injected meanwhile.
func (h *horizon) left() time.Duration {
	return max(0, max(h.begin, h.fx.Supervisor.FaultEnd)+h.length-h.fx.Time.Elapsed())
}

// reachHorizon lets the workers run, between growing clock jumps, until the horizon.
func (s *Settle) reachHorizon(ctx context.Context, state settling) error {
	h := &horizon{settling: state, length: s.Horizon, begin: state.fx.Skipped + state.fx.Advanced}
	h.needsTime = func() bool { return s.hasFailingCheck(ctx, h.fx) }
	for {
		if err := h.reach(ctx); !errors.Is(err, errNewFault) {
			return err
		}
	}
}

func (h *horizon) reach(ctx context.Context) error {
	h.isEarly = true
	if err := h.passHours(ctx); err != nil {
		return err
	}
	h.isEarly = false
	if h.left() == 0 && !h.fx.Supervisor.HasBegun() { // after a fault, the checks judge a program that hangs
		reason := fmt.Sprintf("the steps take longer than the horizon of %s: raise it", yaml.DurationText(h.length))
		return fixture.Inconclusive{Reason: reason}
	}
	// A jump fires a periodic timer only once, and may skip the exact minute of a cron entry. So before a check is
	// left to fail, every timer fires for a while. That costs real time, but does not move the end.
	if err := h.passMinutesWhile(ctx, h.needsTime); err != nil {
		return err
	}
	// The last minutes are for work that follows the last long jump.
	reserve := min((maxExtraPauses+1)*extraPause, h.length/10)
	if err := h.passFullMinutes(ctx, reserve); err != nil {
		return err
	}
	if err := h.passFullHours(ctx, reserve); err != nil {
		return err
	}
	for h.left() > reserve {
		h.extras = maxExtraPauses
		if err := h.jump(ctx, min(h.left()-reserve, day), true); err != nil { // daily timers fire on each day
			return err
		}
	}
	if err := h.jump(ctx, h.left(), false); err != nil {
		return err
	}
	return h.runUntilQuiet(ctx, laterQuiet)
}

// passHours makes the jumps of the first hours, which let typical timeouts and leases expire.
func (h *horizon) passHours(ctx context.Context) error {
	h.extras = maxExtraPauses
	if err := h.runUntilQuiet(ctx, FirstQuiet); err != nil {
		return err
	}
	if err := h.outlastOutages(ctx); err != nil {
		return err
	}
	h.faultEnd = h.fx.Supervisor.FaultEnd
	for i, pause := range pauses {
		if pause.length > maxTakeover {
			break
		}
		// Most timeouts have expired after two jumps. Some count ticks instead, such as that of Node.js's fetch.
		if err := h.passMinutesWhile(ctx, func() bool { return i == 2 && h.fx.AwaitsTimeout() }); err != nil {
			return err
		}
		if err := h.jump(ctx, min(pause.length, h.left()/2), pause.restarts); err != nil {
			return err
		}
	}
	return nil
}

// jump makes the clock jump, and adds short jumps as long as the workers make progress.
func (h *horizon) jump(ctx context.Context, length time.Duration, restarts bool) error {
	length, err := h.stopAtChanges(ctx, length)
	if err != nil {
		return err
	}
	progressed, err := h.jumpOnce(ctx, length, restarts)
	for ; err == nil && progressed && h.extras > 0 && h.left() > 0; h.extras-- {
		progressed, err = h.jumpOnce(ctx, min(extraPause, h.left()/2), restarts)
	}
	return err
}

// jumpOnce makes one jump. With a short horizon, the early jumps could use up the time in which every timer should fire
// before a check is left to fail. That time then comes first.
func (h *horizon) jumpOnce(ctx context.Context, length time.Duration, restarts bool) (progressed bool, err error) {
	if h.isEarly && h.left()-length < continuousMinutes*time.Minute {
		if err := h.passMinutesWhile(ctx, h.needsTime); err != nil {
			return false, err
		}
		length = min(length, h.left()/2)
	}
	end := h.fx.Time.Elapsed() + min(length, h.left())
	for isLast := false; !isLast; {
		stop, err := h.nextStop(ctx, end)
		if err != nil {
			return false, err
		}
		isLast = stop == end
		own, err := h.pause(ctx, max(0, stop-h.fx.Time.Elapsed()), restarts && isLast)
		if err == nil && h.fx.Supervisor.FaultEnd != h.faultEnd {
			err = errNewFault
		}
		if progressed = progressed || own; err != nil {
			return false, err
		}
	}
	return progressed, nil
}

// nextStop returns the elapsed time at which a jump that lasts until end stops next, so that hourly and daily cron
// entries fire: see firstStop. Before a full hour, it restarts the daemons that have crashed.
func (h *horizon) nextStop(ctx context.Context, end time.Duration) (time.Duration, error) {
	stop := func() time.Duration {
		return firstStop(h.fx.Time.Start, h.fx.Time.Elapsed(), end, max(h.begin, h.fx.Supervisor.FaultEnd))
	}
	if stop() == end || h.fx.Time.IsReal() { // a jump fires no timer of the real clock
		return end, nil
	}
	restarted, err := h.restart(ctx, func(w history.Worker) bool {
		return !w.Succeeded() && slices.Contains(h.Worker.Values(), w.Worker)
	})
	if err == nil && restarted {
		err = h.runUntilQuiet(ctx, laterQuiet)
	}
	if !restarted && len(h.fx.Running()) == 0 {
		return end, err
	}
	return stop(), err
}

// firstStop returns the first full hour in a jump from now to end, or end if there is none within a day after begin. All
// of these are elapsed times of a run that has started at start.
func firstStop(start time.Time, now, end, begin time.Duration) time.Duration {
	fullHour := start.Add(now).Truncate(time.Hour).Add(time.Hour).Sub(start)
	if fullHour > begin+day {
		return end
	}
	return min(fullHour, end)
}

// passFullMinutes stops the clock just before each minute of an hour while a check fails, so that an hourly cron entry
// fires whatever its minute is. The minutes that passMinutesWhile has covered are left out.
func (h *horizon) passFullMinutes(ctx context.Context, reserve time.Duration) error {
	const early = time.Second
	for i := continuousMinutes - 1; i < int(time.Hour/time.Minute); i++ {
		if h.left() < reserve+2*time.Minute || len(h.fx.Running()) == 0 || !h.needsTime() {
			break
		}
		now := h.fx.Time.Now()
		if err := h.fx.Advance(ctx, now.Add(early).Truncate(time.Minute).Add(time.Minute-early).Sub(now), true); err != nil {
			return err
		}
		if err := h.runUntilQuiet(ctx, laterQuiet); err != nil {
			return err
		}
	}
	return nil
}

// passFullHours runs the clock through each full hour of the next day while a check fails, for the schedulers that
// ignore a late timer. Before each, it restarts all workers that have failed. It leaves reserve until the horizon.
func (h *horizon) passFullHours(ctx context.Context, reserve time.Duration) error {
	// A scheduler may set a timer for the exact second, or look at the clock now and then during that minute.
	const early, withinMinute = time.Second, 30 * time.Second
	for i := 0; i < int(day/time.Hour) && h.left() > reserve && h.needsTime(); i++ {
		restarted, err := h.restart(ctx, func(w history.Worker) bool { return !w.Succeeded() })
		if err != nil || !restarted && len(h.fx.Running()) == 0 {
			return err
		}
		if err := h.runUntilQuiet(ctx, BriefQuiet); err != nil {
			return err
		}
		now := h.fx.Time.Start.Add(h.fx.Time.Elapsed())
		length := now.Add(2 * early).Truncate(time.Hour).Add(time.Hour - early).Sub(now)
		if h.left() < length+withinMinute+reserve {
			return nil
		}
		h.extras = 0
		if err := h.jump(ctx, length, false); err != nil {
			return err
		}
		if err := h.runUntilQuiet(ctx, laterQuiet); err != nil {
			return err
		}
		h.extras = maxExtraPauses
		if err := h.jump(ctx, withinMinute, false); err != nil {
			return err
		}
	}
	return nil
}

// passMinutesWhile advances the clock without a jump, for at most continuousMinutes.
func (h *horizon) passMinutesWhile(ctx context.Context, isNeeded func() bool) error {
	for i := 0; i < continuousMinutes && h.left() > 2*time.Minute && len(h.fx.Running()) > 0 && isNeeded(); i++ {
		if err := h.fx.FastForward(ctx, time.Minute); err != nil {
			return err
		}
		if err := h.runUntilQuiet(ctx, BriefQuiet); err != nil {
			return err
		}
	}
	return nil
}

// hasFailingCheck reports whether a check under `expect` would not pass now, but may pass later.
func (s *Settle) hasFailingCheck(ctx context.Context, fx *fixture.Fixture) bool {
	return !s.IgnoresChecks && slices.ContainsFunc(fx.Scenario().Expect, func(each scenario.Step) (needsTime bool) {
		for _, outcome := range outcomesOf(each) {
			lines, err := evaluateNow(ctx, fx, outcome)
			if s.IsKnown != nil {
				lines = slices.DeleteFunc(lines, s.IsKnown)
			}
			if err == nil && allPass(lines) {
				return false
			}
			// More time also settles the value of a failure that is certain.
			needsTime = needsTime || err != nil || slices.ContainsFunc(lines, mayPassLater)
		}
		return needsTime
	})
}

func mayPassLater(line check.Line) bool { return line.Verdict != check.Pass && !line.IsFinal }

// evaluateNow evaluates some checks on the current state, and not on the snapshot that those under `expect` share.
func evaluateNow(ctx context.Context, fx *fixture.Fixture, checks []*Check) (all []check.Line, _ error) {
	for _, each := range checks {
		expected := *each
		expected.As, expected.Within = "", fx.Scenario().StepTimeout() // see Check.fresh
		lines, err := evaluate(ctx, fx, &expected)
		if err != nil {
			return nil, err
		}
		all = append(all, lines...)
	}
	return all, nil
}
