package search

import (
	"context"
	"fmt"
	"slices"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// hintAtLaterPass adds a hint to each failed final check of an ordinary scenario that passes a day later. A lease of
// five minutes outlasts the default quiet period, so such a check fails although the program is correct.
//
// It takes a second run, because the result must show the first one as it was.
func (r *Runner) hintAtLaterPass(ctx context.Context, s *scenario.Scenario, result *report.Result) {
	first := step.FinalChecksStart(s.Steps)
	final := slices.Concat(s.Steps[first:], s.Expect)
	isFailedFinal := func(e report.Entry) bool {
		return e.Kind == report.Check && e.Line.Verdict == check.Fail && isOfAny(e, final)
	}
	mayGoOn := slices.ContainsFunc(result.History.Workers, history.Worker.StillRunning) && s.Ends == ""
	isDeliberate := len(s.MustFail) > 0 || s.Injects()
	if !mayGoOn || isDeliberate || result.History.RealTime || !slices.ContainsFunc(result.Entries, isFailedFinal) {
		return
	}
	wait := scenario.Step{At: s.At, Kind: "wait", Action: &step.Wait{Rest: true}}
	day := scenario.Step{At: s.At, Kind: "settle", Action: &step.Settle{}}
	steps := slices.Concat(s.Steps[:first], []scenario.Step{wait}, final, []scenario.Step{day})
	again := r.runOnce(ctx, s.WithSteps(steps, final), runner.Hooks{})
	for i, entry := range result.Entries {
		var verdicts []check.Verdict
		for _, other := range again.Entries {
			if other.Kind == report.Check && other.At == entry.At && other.Line.Title == entry.Line.Title {
				verdicts = append(verdicts, other.Line.Verdict)
			}
		}
		if isFailedFinal(entry) && slices.Equal(verdicts, []check.Verdict{check.Fail, check.Pass}) {
			result.Entries[i].Hint = laterHint(s)
		}
	}
}

func laterHint(s *scenario.Scenario) string {
	hint := fmt.Sprintf("this check would pass within a day. If your program may take that long, as when a lease must "+
		"expire, raise the scenario's `quiet` (now %s)", yaml.DurationText(s.QuietPeriod()))
	if s.ClockOf().IsFrozen() {
		hint += ", or add an `advance` step if it waits for the frozen now()"
	}
	return hint
}
