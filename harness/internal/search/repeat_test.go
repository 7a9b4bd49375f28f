package search

import (
	"strings"
	"testing"
	"time"

	"lostreply/harness/internal/known"
)

// Each row has the value that the search has seen, and then the results of its repeats. A ? marks a flaky entry.
func TestRepeats(t *testing.T) {
	for _, row := range []struct {
		runs                 string
		isFlaky, lacksTimers bool
		want                 string
	}{
		{runs: "[2] [2]", want: "[2]"},
		{runs: "[2] [2]", lacksTimers: true, want: "[2]"},
		{runs: "[a1b2c3d4] [z9y8x7w6]", want: "[<id>]"},
		{runs: "[ABCDEFGH] [ZYXWVUTS] [KLMNOPQR]", want: "[<id>]"},
		{runs: "[2] [3] [2]", want: "[2]? [3]?"},
		{runs: "[2] passed [2]", want: "[2]?"},
		{runs: "[2] inconclusive [2]", want: "[2]"},
		{runs: "[a1b2c3d4,2] [z9y8x7w6,3] [q1w2e3r4,2]", want: "[<id>, 2]? [<id>, 3]?"},
		{runs: "[2] passed passed", want: "but holds in its repeat. Are the programs"},
		{runs: "[2] [3] [3]", want: "but its repeat has [3]"},
		{runs: "[2] inconclusive inconclusive", want: "but its repeat has no verdict"},
		{runs: "[2] passed passed", isFlaky: true, want: "[2]?"},
		{runs: "[2] passed passed", isFlaky: true, lacksTimers: true, want: "holds in its repeat, which has had exact timers"},
	} {
		left := strings.Fields(row.runs)
		next := func() Judgment {
			run := runOf(left[0])
			for i := range run.Failures {
				run.Failures[i].Value = known.ValueOf(left[0], false, time.Time{}, "")
			}
			left = left[1:]
			return run
		}
		seen := known.Addition{Entry: known.Entry{Check: "orders", Was: next().Failures[0].Value.Text}, LacksTimers: row.lacksTimers}
		result := repeatFault([]known.Addition{seen}, row.isFlaky, next)
		var accepted []string
		for _, each := range result.Add {
			if (known.Choice{}).Selects(each) {
				accepted = append(accepted, each.Was+map[bool]string{true: "?"}[each.IsFlaky])
			}
		}
		isRight := strings.Join(accepted, " ") == row.want && len(result.Refused) == 0
		if !strings.HasPrefix(row.want, "[") {
			isRight = len(accepted) == 0 && len(result.Refused) == 1 && strings.Contains(result.Refused[0], row.want)
		}
		if !isRight || len(left) > 0 {
			t.Errorf("%+v: accepts %q, refuses %q, and leaves %d runs", row, accepted, result.Refused, len(left))
		}
	}
}
