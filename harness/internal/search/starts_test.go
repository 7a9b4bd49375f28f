package search

import (
	"strings"
	"testing"

	"lostreply/harness/check"
)

func TestWhichRunsAreRestored(t *testing.T) {
	const begins = "baseline record baseline* "
	for name, c := range map[string]struct {
		outcomes outcomes
		runs     string
		verdict  check.Verdict
		note     string
	}{
		"all pass": {
			nil, begins + "after-call* after-write* before-write* before-call* probe", check.Pass, ""},
		"only the first run of a failure is repeated": {
			outcomes{"after-call*": "[a]", "after-call": "[a]", "after-write*": "[a]", "before-call*": "[b]", "before-call": "[b]"},
			begins + "after-call* after-call after-write* before-write* before-call* before-call", check.Fail, ""},
		"a failure that no cold run has": {
			outcomes{"after-write*": "[a]", "after-call": "[b]"},
			begins + "after-call* after-write* after-write before-write before-call after-call", check.Fail, "another outcome after a restore"},
		"a restored run without a verdict": {
			outcomes{"after-call*": "trouble", "after-write*": "missed", "before-call*": "damaged"},
			begins + "after-call* after-call after-write* after-write before-write* before-call* before-call probe", check.Pass, ""},
		"the restored baseline fails": {
			outcomes{"baseline*": "[a]"}, begins + "after-call after-write before-write before-call probe", check.Pass, "has another outcome"},
		"the restored baseline forks": {
			outcomes{"baseline*": "forks"}, begins + "after-call after-write before-write before-call probe", check.Pass, "w forks 1 times"},
		"the restored baseline is damaged": {
			outcomes{"baseline*": "damaged"}, begins + "after-call after-write before-write before-call probe", check.Pass, "damaged"},
	} {
		t.Run(name, func(t *testing.T) {
			e := newScripted(t, "crash", oneCommand, c.outcomes)
			result := e.command(Options{Starts: StartsRestored, OnlyVerdicts: true}).Run(t.Context(), e.scenario)
			if got := strings.Join(e.ran, " "); got != c.runs || result.Verdict != c.verdict {
				t.Errorf("the runs are\n%s: %v, want\n%s: %v", got, result.Verdict, c.runs, c.verdict)
			}
			notes := strings.Join(e.state.Notes, "\n")
			if strings.Contains(notes, "cold") != (c.note != "") || !strings.Contains(notes, c.note) {
				t.Errorf("the notes are %q, want %q", notes, c.note)
			}
		})
	}
}
