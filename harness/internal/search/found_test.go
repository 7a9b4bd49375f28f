package search

import (
	"slices"
	"testing"

	"lostreply/harness/internal/report"
)

func TestOnlyDistinctNewFailuresAreAnnounced(t *testing.T) {
	for mustFail, want := range map[string][]string{"another check": {"q [b]", "s [a]"}, "orders": nil} {
		var got []string
		x := search{Runner: &Runner{}, announced: map[LineID][]string{}}
		x.state = stateOf([]string{"killed p [a]"}, "killed p [a]", "killed q [b]", "killed r [b]", "killed s [a]", "killed t passed")
		x.state.MustFail.Titles = []string{mustFail}
		x.options.OnFailure = func(r report.Result) { got = append(got, r.Entries[0].Cause.Text+" "+r.Entries[0].Line.Actual) }
		for _, each := range x.state.Trials {
			x.announce(each)
		}
		if !slices.Equal(got, want) {
			t.Errorf("if %s must fail: got %q, want %q", mustFail, got, want)
		}
	}
}
