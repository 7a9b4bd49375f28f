package step

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file takes a run to its horizon. The checks judge it a fixed time after the fault has ended, whatever they say
// earlier. Otherwise a later event, such as next month's charge, could make up for lost work. Before that, they only
// decide how closely the clock follows the programs' timers: see horizon_checks.go. horizon_restarts.go restarts workers.

const (
	day = 24 * time.Hour
	// exactTime is how long a run with a failing check gets exact timers.
	exactTime = timeline.LongestWork
)

// horizon is the state of a `settle` step since the last fault. Its times are values of fixture.Fixture.Elapsed.
type horizon struct {
	*settling
	options  *Settle
	faultEnd time.Duration // fixture.Supervisor.FaultEnd, which a further fault changes
	began    time.Duration // after all outages
	end      time.Duration

	failures
	restarts
}

// reach moves the clock to the horizon, or until a further fault has been injected.
func (h *horizon) reach(ctx context.Context) error {
	fx := h.fx
	if err := h.outlastOutages(ctx); err != nil {
		return err
	}
	length := cmp.Or(h.options.Horizon, scenario.DefaultHorizon)
	h.faultEnd = fx.Supervisor.FaultEnd
	h.began = fx.Elapsed()
	h.end = max(fx.Skipped+fx.Advanced, h.faultEnd) + length
	if h.began >= h.end && !fx.Supervisor.HasBegun() { // after a fault, the checks judge a program that hangs
		reason := fmt.Sprintf("the steps take longer than the horizon of %s: raise it", yaml.DurationText(length))
		return fixture.Inconclusive{Reason: reason}
	}
	if !h.options.IsIdle {
		h.skipper.ExpectUnmeasuredWork()
	}
	h.checkedAt = longAgo
	h.restarts = restarts{restartedAt: longAgo, restartAt: h.end, dailyAt: h.began + day}
	for fx.Elapsed() < h.end {
		if fx.Supervisor.FaultEnd != h.faultEnd {
			return nil
		}
		before := fx.Time.Now()
		if err := h.advance(ctx); err != nil {
			return err
		}
		if err := h.restartAndRun(ctx, h.isFirstFailure); err != nil {
			return err
		}
		if err := h.restartDue(ctx, before); err != nil {
			return err
		}
	}
	h.options.LacksTimers = h.isSpared && h.exactFor < exactTime
	return h.runUntilQuiet(ctx, laterQuiet)
}

// advance moves the clock by one step, or for a while with exact timers.
func (h *horizon) advance(ctx context.Context) (err error) {
	before := h.fx.Elapsed()
	if h.isCheckDue() {
		h.evaluateChecks(ctx)
	}
	switch {
	case h.need == ExactTimers && h.areExactTimersDue():
		err = h.skipper.PassExactly(ctx, min(time.Minute, h.end-before))
		h.exactFor += h.fx.Elapsed() - before
	case h.need == ExactTimers && h.skipper.MayFollowWork():
		err = h.skipper.FollowWork(ctx, h.nextStop())
	default:
		err = h.skipper.Step(ctx, h.nextStop(), h.limit())
	}
	if h.need != NoNeed {
		h.failedFor += h.fx.Elapsed() - before
	}
	return err
}

// areExactTimersDue reports whether the cheaper steps have had their chance, or the horizon leaves no time for more.
func (h *horizon) areExactTimersDue() bool {
	if h.exactFor >= exactTime || h.fx.Time.IsReal() {
		return false
	}
	return h.failedFor >= timeline.RecoveryTime || h.fx.Elapsed() >= h.end-exactTime
}

// limit returns the longest step that the horizon allows now.
func (h *horizon) limit() time.Duration {
	limit := timeline.Unlimited
	if h.fx.Elapsed() < h.began+day {
		limit = time.Hour
	}
	if h.need != NoNeed && len(h.fx.Running()) > 0 {
		limit = min(limit, timeline.RecoveryLimit(h.failedFor))
	}
	return limit
}

// nextStop returns the next time that no step may pass.
func (h *horizon) nextStop() time.Duration {
	next := h.end
	for _, stop := range []time.Duration{h.end - exactTime, h.lastRestart(), h.restartAt, h.dailyAt} {
		if stop > h.fx.Elapsed() {
			next = min(next, stop)
		}
	}
	return next
}
