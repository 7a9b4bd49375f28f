package search

import (
	"context"
	"slices"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
)

// runOrdinary runs a scenario without the key `faults`. Its known failures are those of a search's run without a fault.
func (r *Runner) runOrdinary(ctx context.Context, s *scenario.Scenario) report.Result {
	looking, release := r.untilStopped(ctx)
	defer release()
	result := r.runOnce(looking, s, runner.Hooks{})
	if r.hasStopped() {
		return r.stoppedResult(s)
	}
	if result.Skipped != "" {
		return result
	}
	state := r.stateOf(s, result)
	r.failFast(state, &state.Baseline, state.Baseline.Judgment)
	state.applyKnown(&result)
	runner.ExpectedFailuresOf(s).Invert(&result)
	result.Judge()
	if !r.options.OnlyVerdicts {
		r.hintAtLaterPass(ctx, s, &result)
	}
	return result
}

// stateOf judges the run of an ordinary scenario.
func (r *Runner) stateOf(s *scenario.Scenario, result report.Result) *State {
	state := r.newState(s, slices.Concat(s.Steps, s.Expect))
	state.Start = result.History.Start
	state.Baseline.Judgment = state.judge(result.Entries, 0, plan.Review{})
	return state
}

// applyKnown sets aside the known failures in the result of an ordinary scenario.
func (s *State) applyKnown(result *report.Result) {
	run, _ := s.collect(result.Entries, 0) // the outcome of an inconclusive run has no failures
	ids := s.lineIDs(result.Entries)
	for _, f := range run.Failures {
		entry := &result.Entries[slices.Index(ids, f.Line)]
		if covering := s.entriesFor(&s.Baseline, f); len(covering) > 0 {
			*entry = report.Entry{Kind: report.Check, At: entry.At, After: entry.After, Line: setAside(entry.Line, covering[0])}
		}
	}
	for _, failure := range s.failures() {
		for _, g := range failure.groups {
			result.Entries[slices.Index(ids, g.Line)].Failure = failure.number
		}
	}
	result.Entries, result.Known = append(result.Entries, s.reportStale()...), s.changes()
}
