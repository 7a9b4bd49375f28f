package search

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario/yaml"
)

// This file tells the user where the time of a search goes.

// slowSearch is the real time from which a search says so.
const slowSearch = time.Minute

// spending adds up the real time of some runs.
type spending struct {
	runs          int
	total, timers time.Duration
	starts        map[string]time.Duration // by program
	wakes         map[timerOf]int
}

// timerOf identifies the timers of a program that have one length.
type timerOf struct {
	program string
	length  time.Duration
}

func (s *spending) add(took time.Duration, m fixture.Measures) {
	if s.runs == 0 {
		s.starts, s.wakes = map[string]time.Duration{}, map[timerOf]int{}
	}
	s.runs, s.total, s.timers = s.runs+1, s.total+took, s.timers+m.Timers
	for program, length := range m.Starts {
		s.starts[program] += length
	}
	for program, wakes := range m.Wakes {
		for length, count := range wakes {
			s.wakes[timerOf{program, length}] += count
		}
	}
}

// lines describes the average run, which subject names. The second line has the advice for its larger part.
func (s spending) lines(subject string) []string {
	if len(s.starts) == 0 {
		return nil
	}
	each := func(sum time.Duration) string { return fmt.Sprintf("%.1fs", sum.Seconds()/float64(s.runs)) }
	var starts time.Duration
	for _, length := range s.starts {
		starts += length
	}
	work := max(0, s.total-starts-s.timers)
	slowest := largest(s.starts, cmp.Compare)
	costs := fmt.Sprintf("the start of %s costs most (%s)", slowest, each(s.starts[slowest]))
	advice := "start built code, without a compiler, a watcher or migrations"
	if len(s.wakes) > 0 {
		busiest := largest(s.wakes, func(a, b timerOf) int {
			return cmp.Or(cmp.Compare(a.program, b.program), cmp.Compare(a.length, b.length))
		})
		costs += fmt.Sprintf(", and the %s timer of %s (%d times)",
			yaml.DurationText(busiest.length), busiest.program, s.wakes[busiest]/s.runs)
	}
	switch max(starts, work, s.timers) {
	case s.timers:
		advice = "give the search a longer interval there, or turn off the queues and jobs that it does not need"
	case work:
		advice = "give the search less work, or less data to set up"
	}
	return []string{
		fmt.Sprintf("%s takes %s: %s for starts, %s for work and %s for timers", subject, each(s.total), each(starts), each(work), each(s.timers)),
		costs + ". To save time, " + advice,
	}
}

// largest returns the key with the largest value. Of several, it is the first in the given order.
func largest[K comparable, V cmp.Ordered](values map[K]V, order func(a, b K) int) K {
	keys := slices.SortedFunc(maps.Keys(values), order)
	return slices.MaxFunc(keys, func(a, b K) int { return cmp.Compare(values[a], values[b]) })
}

// noteSpending adds the lines for --dry-run, and for a search that has taken long.
func (x *search) noteSpending(took time.Duration) {
	switch {
	case x.options.DryRun:
		var baseline spending
		baseline.add(x.baseline.Duration, x.baselineMeasures)
		x.state.Notes = append(x.state.Notes, baseline.lines("the run without a fault")...)
	case took >= slowSearch:
		x.state.Notes = append(x.state.Notes, x.spending.lines("a run")...)
	}
}
