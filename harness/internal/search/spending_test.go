package search

import (
	"strings"
	"testing"
	"time"

	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/timeline"
)

func TestSpendingNamesWhatCostsMost(t *testing.T) {
	const second = time.Second
	for _, c := range []struct {
		total, timers time.Duration
		want          string
	}{
		{5 * second, second, "a run takes 5.0s: 3.0s for starts, 1.0s for work and 1.0s for timers|start built code"},
		{9 * second, 5 * second, "a run takes 9.0s: 3.0s for starts, 1.0s for work and 5.0s for timers|a longer interval"},
		{9 * second, second, "a run takes 9.0s: 3.0s for starts, 5.0s for work and 1.0s for timers|less work"},
	} {
		var s spending
		for range 2 {
			s.add(c.total, fixture.Measures{
				Spending: timeline.Spending{Starts: map[string]time.Duration{"a": second, "b": 2 * second}, Timers: c.timers},
				Wakes:    map[string]map[time.Duration]int{"a": {50 * time.Millisecond: 400, second: 20}, "b": {second: 30}},
			})
		}
		first, advice, _ := strings.Cut(c.want, "|")
		lines := s.lines("a run")
		const costs = "the start of b costs most (2.0s), and the 50ms timer of a (400 times)"
		if lines[0] != first || !strings.HasPrefix(lines[1], costs) || !strings.Contains(lines[1], advice) {
			t.Errorf("got %q, want %q", lines, c.want)
		}
	}
}
