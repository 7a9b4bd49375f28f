package recorded

import (
	"slices"
	"strings"
	"testing"

	"lostreply/harness/try/verdict"
)

// Each broken case gets the mistake of its label, and no finding or question names one that the program does not have.
func TestMistakes(t *testing.T) {
	t.Parallel()
	forEach(t, func(t *testing.T, c Case, finds string, all verdict.Facts) {
		if finds == "NOTHING" {
			return
		}
		v, want := verdict.Decide(all, nil), c.Keys["mistake"]
		var told []verdict.Outcome
		for _, f := range v.Findings() {
			told = append(told, f.Run)
		}
		for _, q := range v.Questions() {
			told = append(told, q.Run)
		}
		for _, o := range told {
			if got := o.Cause.Mistake; got != "" && got != want && !slices.Contains(strings.Fields(c.Keys["also"]), got) {
				t.Errorf("%s is no mistake of this case, but is named for %s: %s", got, o.Fault.Title, o.Caused[0].Text)
			}
		}
		isNamed := slices.ContainsFunc(told, func(o verdict.Outcome) bool { return o.Cause.Mistake == want })
		if isShown := want != "none" && c.Keys["unnamed"] == ""; isNamed != isShown {
			t.Errorf("the mistake %q is named: %t, want %t\n%s", want, isNamed, isShown, describe(v))
		}
	})
}
