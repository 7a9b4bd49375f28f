package step

import (
	"strings"
	"testing"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
)

func TestClosestOutcome(t *testing.T) {
	verdicts := map[rune]check.Verdict{'+': check.Pass, '-': check.Fail, '?': check.Inconclusive}
	for _, c := range []struct {
		name, outcomes string // the verdicts of each outcome's checks
		want           int
	}{
		{"the one that gets furthest", "-++ ++- +-+", 1},
		{"the first of equals", "+- +-", 0},
		{"one that may hold", "++- ?", 1},
		{"but not if it also fails", "++- ?-", 0},
	} {
		var all [][]report.Entry
		for outcome := range strings.FieldsSeq(c.outcomes) {
			var entries []report.Entry
			for _, each := range outcome {
				entries = append(entries, report.Entry{Line: check.Line{Verdict: verdicts[each]}})
			}
			all = append(all, entries)
		}
		if got := closestOutcome(all); got != c.want {
			t.Errorf("%s: got %d, want %d", c.name, got, c.want)
		}
	}
}

// A timeout during a hold excuses only such an outcome, so one with a wrong final state must not count.
func TestFailsOnlyInResponses(t *testing.T) {
	response := report.Entry{Line: check.Line{Verdict: check.Fail, IsOfResponses: true}}
	for verdict, want := range map[check.Verdict]bool{check.Pass: true, check.Fail: false, check.Inconclusive: false} {
		if got := failsOnlyInResponses([]report.Entry{response, {Line: check.Line{Verdict: verdict}}}); got != want {
			t.Errorf("beside a check of the state with the verdict %v: got %t", verdict, got)
		}
	}
}
