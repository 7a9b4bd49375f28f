package search

import (
	"context"
	"slices"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/scenario"
)

// This file acts on a new failure as soon as it is found.

// isUnexpected reports whether a failure of a trial is neither known, nor one that a variant must have.
func (s *State) isUnexpected(t *Trial, f Failure) bool {
	return len(s.entriesFor(t, f)) == 0 && !slices.Contains(s.MustFail.Titles, f.Line.Title) && !s.isPartialControl()
}

// announce passes the failures of a trial to Options.OnFailure, unless another has had their values. It needs x.mutex
// while runs are in progress.
func (x *search) announce(t *Trial) {
	found := x.state.Header
	found.Entries = nil
	for _, f := range t.Failures {
		shape, earlier := f.Value.Shape(x.start), x.announced[f.Line]
		if x.state.isUnexpected(t, f) && !slices.Contains(earlier, shape) && len(earlier) < maxGroups {
			x.announced[f.Line] = append(earlier, shape)
			f.Entry.Cause = &report.Cause{ID: t.ID, Kind: t.Kind, Text: t.Text}
			found.Entries = append(found.Entries, f.Entry)
		}
	}
	if len(found.Entries) > 0 && x.options.OnFailure != nil {
		x.options.OnFailure(found)
	}
}

// failFast applies Options.FailFast to a run of a trial.
func (r *Runner) failFast(s *State, t *Trial, run Judgment) {
	if r.options.FailFast && s.failsUnexpectedly(t, run) {
		r.stop()
	}
}

func (s *State) failsUnexpectedly(t *Trial, run Judgment) bool {
	return slices.ContainsFunc(run.Failures, func(f Failure) bool { return s.isUnexpected(t, f) })
}

// runInTurn injects the fault that has a place in the order of runs. Options.FailFast cancels it, unless the failure is
// that of a later fault of this search. Otherwise the machine's load would decide which failure is the first.
func (x *search) runInTurn(ctx context.Context, t *Trial, turn int) (attempt, Judgment) {
	looking, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(x.stopped, func() {
		if int64(turn) >= x.failedTurn.Load() {
			cancel()
		}
	})()
	run, outcome := x.run(looking, x.planned[t])
	if x.state.failsUnexpectedly(t, outcome) {
		x.failedTurn.Store(int64(turn))
	}
	return run, outcome
}

func (r *Runner) hasStopped() bool { return r.stopped.Err() != nil }

// untilStopped returns the context for runs that look for a failure, which Options.FailFast cancels. The runs that
// explain a failure keep ctx, so that it gets its story.
func (r *Runner) untilStopped(ctx context.Context) (_ context.Context, release func()) {
	if !r.options.FailFast {
		return ctx, func() {}
	}
	looking, cancel := context.WithCancel(ctx)
	unregister := context.AfterFunc(r.stopped, cancel)
	return looking, func() { unregister(); cancel() }
}

// stoppedResult has no entries, because those of a canceled run say nothing about the programs.
func (r *Runner) stoppedResult(s *scenario.Scenario) report.Result {
	result := r.newResult(s)
	result.Verdict, result.IsStopped = check.Inconclusive, true
	return result
}

// isOnlyCutShort reports whether the search has faults left, and nothing else to report.
func (s *State) isOnlyCutShort() bool {
	hasProblem := len(s.Problems)+len(s.with(report.FaultInconclusive)) > 0
	return len(s.with(report.FaultNotRun)) > 0 && !hasProblem && s.Result().Verdict != check.Fail
}
