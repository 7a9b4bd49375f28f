package step

import (
	"context"
	"slices"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/scenario"
)

// This file evaluates the checks under `expect` before the horizon, to find what they ask of the clock. It judges nothing.

// Need is what the checks of a run ask of the clock.
type Need int

// The needs, in the order of their cost.
const (
	// NoNeed means that no check fails, or that no timer could repair it. The steps grow to an hour on the first day, since
	// an hourly timer may also do damage.
	NoNeed Need = iota
	// SmallSteps limits the steps to timeline.RecoveryLimit.
	SmallSteps
	// ExactTimers also fires every timer while a long job is at work, and later for exactTime, since a recovery may
	// count more ticks than there are steps.
	ExactTimers
)

const (
	// passingCheckInterval is how often checks that pass are evaluated without any progress, as time alone may fail them.
	passingCheckInterval = 6 * time.Hour
	// maxRenewals bounds the real time of a failure whose value keeps changing.
	maxRenewals = 2
)

// failures is what a horizon knows about the checks that fail.
type failures struct {
	need      Need
	isSpared  bool          // a check fails, and only Settle.NeedOf keeps need below ExactTimers
	values    string        // of the failing checks
	checkedAt time.Duration // when those three were determined

	failedFor time.Duration // the total time with a need
	exactFor  time.Duration // the total time with exact timers
	renewals  int           // how often those two have started again
}

// isCheckDue reports whether need may be out of date, and matters for the next step. An evaluation costs more than a step.
func (h *horizon) isCheckDue() bool {
	now := h.fx.Elapsed()
	age := now - h.checkedAt
	switch {
	case h.checkedAt < h.end-exactTime && now >= h.end-exactTime:
		return true
	case h.areExactTimersDue() && (h.need == ExactTimers || now >= h.end-exactTime):
		return age >= time.Minute
	case h.need != NoNeed && age >= h.failedFor/4: // so a recovery is noticed with few evaluations, and at little extra cost
		return true
	case h.skipper.NextLength() <= timeline.SmallStep && !h.skipper.MayFollowWork():
		return false
	}
	return h.checkedAt < h.skipper.ProgressAt() || age >= passingCheckInterval
}

// evaluateChecks sets need from the checks under `expect`.
func (h *horizon) evaluateChecks(ctx context.Context) {
	before := h.values
	h.need, h.isSpared, h.values = NoNeed, false, ""
	for _, each := range h.fx.Scenario().Expect {
		h.need = max(h.need, h.needOfStep(ctx, each))
	}
	h.isSpared = h.isSpared && h.need != ExactTimers
	h.checkedAt = h.fx.Elapsed()
	// A failing value that changes late shows work that has only begun, such as a backlog that was due after hours.
	if h.values != before && h.failedFor >= timeline.RecoveryTime && h.renewals < maxRenewals {
		h.renewals++
		h.failedFor, h.exactFor = 0, 0
	}
}

// needOfStep returns the least need among the outcomes of a step that more time could make hold.
func (h *horizon) needOfStep(ctx context.Context, s scenario.Step) Need {
	if s.Kind == "run" { // it runs only at the horizon, so it may be failing now
		return ExactTimers
	}
	var needs []Need
	for _, outcome := range outcomesOf(s) {
		lines, err := evaluateNow(ctx, h.fx, outcome)
		if err != nil {
			needs = append(needs, ExactTimers)
			continue
		}
		if allPass(lines) {
			return NoNeed
		}
		// More time also settles the value of an outcome that is certain to fail.
		if open := slices.DeleteFunc(lines, cannotChange); len(open) > 0 {
			needs = append(needs, h.needOfLines(open))
			for _, line := range open {
				h.values += line.Value + "\n"
			}
		}
	}
	if len(needs) == 0 {
		return NoNeed
	}
	h.isSpared = true
	return slices.Min(needs)
}

func cannotChange(line check.Line) bool { return line.Verdict == check.Pass || line.IsFinal }

// needOfLines returns the greatest need among some failing lines. Until the fault, a run must keep the pace of the run
// without one, or it might not reach its point.
func (h *horizon) needOfLines(lines []check.Line) (need Need) {
	if h.options.NeedOf == nil || !h.fx.Supervisor.HasBegun() {
		return ExactTimers
	}
	for _, line := range lines {
		need = max(need, h.options.NeedOf(line))
	}
	return need
}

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
