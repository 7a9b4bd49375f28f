package search

import (
	"context"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/search/plan"
)

// This file decides which failing runs get exact timers. A recovery may count the ticks of a timer, so a new failure needs
// them before it counts. But they cost several runs, and can't change the verdict of a search that is red already.

// needOf returns what a failing line, with its secrets, asks of the clock in the run of a fault.
func (x *search) needOf(fault plan.Planned, line check.Line) step.Need {
	if line.Verdict != check.Fail {
		return step.ExactTimers
	}
	title := x.secrets.Redact(line.Title)
	value := known.ValueOf(x.secrets.Redact(line.Value), line.HasViolations, x.start, x.state.Header.Day)
	name := x.trialOf(fault).fault()
	isKnown := func(e known.Entry) bool { return e.Fault == name && hasTitle(e.Check, title) && value.Matches(e) }
	if x.options.Quick && slices.ContainsFunc(x.state.Known, isKnown) {
		return step.NoNeed
	}
	x.mutex.Lock()
	defer x.mutex.Unlock()
	if x.sparesTimers && x.state.isConfirmed(title, value) {
		return step.SmallSteps
	}
	return step.ExactTimers
}

// hasTitle reports whether the full title of a line is title, perhaps after the name of an outcome of `any`.
func hasTitle(full, title string) bool { return full == title || strings.HasSuffix(full, ": "+title) }

// isConfirmed reports whether a run with exact timers has had a new failure with this title, and a value of this shape.
func (s *State) isConfirmed(title string, value known.Value) bool {
	shape := value.Shape(s.Start)
	for _, t := range s.Trials {
		confirms := func(f Failure) bool {
			return hasTitle(f.Line.Title, title) && len(s.entriesFor(t, f)) == 0 && f.Value.Shape(s.Start) == shape
		}
		if !t.LacksTimers && slices.ContainsFunc(t.Failures, confirms) {
			return true
		}
	}
	return false
}

// confirmShown repeats with exact timers each run that lacks them, and whose story the result would tell. Otherwise it
// might tell of a fault from which the programs recover. Another run has all its new failures, so the search stays red.
func (x *search) confirmShown(ctx context.Context) {
	x.sparesTimers = false
	isRepeated := map[*Trial]bool{}
	isUnconfirmed := func(t *Trial) bool {
		_, isPlanned := x.planned[t]
		return isPlanned && !isRepeated[t] && t.LacksTimers && x.state.hasOnlyConfirmedFailures(t)
	}
	for ctx.Err() == nil {
		shown := x.state.shown() // a repeat may change that
		at := slices.IndexFunc(shown, isUnconfirmed)
		if at < 0 {
			return
		}
		t := shown[at]
		isRepeated[t] = true
		release := x.limiter.Acquire()
		run, outcome := x.run(ctx, x.planned[t])
		release()
		if outcome.Outcome == report.FaultPassed || outcome.Outcome == report.FaultFailed {
			outcome.Took = t.Took
			x.record(t, run, outcome)
		}
	}
}

// hasOnlyConfirmedFailures reports whether each failure of a trial is known, or one that isConfirmed.
func (s *State) hasOnlyConfirmedFailures(t *Trial) bool {
	return !slices.ContainsFunc(t.Failures, func(f Failure) bool {
		return len(s.entriesFor(t, f)) == 0 && !s.isConfirmed(f.Line.Title, f.Value)
	})
}

// needsTimersNow reports whether --continue must repeat a saved run that lacks exact timers. It had been spared them by
// --quick, or by a failure that the user has accepted since.
func (s *State) needsTimersNow(saved *Trial) bool {
	if !saved.LacksTimers || saved.Outcome != report.FaultFailed {
		return false
	}
	if s.outcomeOf(saved) == report.FaultKnown {
		return !s.IsQuick
	}
	return !slices.ContainsFunc(saved.Failures, func(f Failure) bool { return len(s.entriesLike(f)) == 0 })
}
