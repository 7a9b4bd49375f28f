package fault_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/fault"
)

// arrive sends an event of a worker to the gate, and returns when the scheduler holds it.
func arrive(t *testing.T, g *fault.Gate, s *fault.Scheduler, worker string, phase fault.Phase) {
	t.Helper()
	changed := s.Changed()
	go func() {
		_, decision, _ := g.Arrive(t.Context(), fault.Event{
			Worker: worker, Incarnation: 1, Kind: fault.Query, Phase: phase, Label: "select 1",
			Names: []string{"look"}, Idle: phase == fault.Reply,
		})
		decision.ReportApplied()
	}()
	<-changed
}

// letAllGo releases all held events, in the order of the standings.
func letAllGo(t *testing.T, g *fault.Gate, s *fault.Scheduler) {
	t.Helper()
	for _, standing := range s.Statuses() {
		if standing.Breakpoint == nil {
			continue
		}
		s.MarkReleased(standing)
		if err := g.Resolve(standing.Breakpoint, fault.Release()); err != nil {
			t.Fatal(err)
		}
		<-standing.Breakpoint.Done()
	}
}

func TestTheHistoryHasTheOrderOfTheChoices(t *testing.T) {
	for _, order := range [][]string{{"a", "b"}, {"b", "a"}} {
		s := fault.NewScheduler(fault.NewBreakpoints())
		g := fault.New(s)
		for _, worker := range order {
			s.Schedule(worker, 1)
		}
		for _, phase := range fault.Phases() {
			for _, worker := range order { // the order of arrival, which is chance
				arrive(t, g, s, worker, phase)
			}
			letAllGo(t, g, s)
		}
		var lines []string
		for _, e := range g.History() {
			lines = append(lines, e.Worker+" "+string(e.Phase))
		}
		got := strings.Join(lines, ", ")
		if got != "a request, b request, a reply, b reply" {
			t.Errorf("events arrived in the order %v: the history is %s", order, got)
		}
	}
}

func TestAnAbandonedEventIsInTheHistory(t *testing.T) {
	s := fault.NewScheduler(fault.NewBreakpoints())
	g := fault.New(s)
	s.Schedule("a", 1)
	arrive(t, g, s, "a", fault.Request)
	if history := g.History(); len(history) != 0 {
		t.Fatalf("the event is recorded before it was let go: %v", history)
	}
	g.MarkDead("a", 1)
	if history := g.History(); len(history) != 1 || history[0].Sequence != 1 {
		t.Errorf("history %v", history)
	}
}

func TestStuck(t *testing.T) {
	for _, c := range []struct {
		what     string
		blockers map[string][]string
		running  string
		blocked  string
	}{
		{"behind a worker that waits to be picked", map[string][]string{"b": {"a"}}, "b", "b"},
		{"behind a worker that runs", map[string][]string{"b": {"a"}}, "a b", ""},
		{"in a queue behind a worker that waits", map[string][]string{"b": {"a"}, "c": {"b"}}, "b c", "b c"},
		{"in a queue behind a worker that runs", map[string][]string{"b": {"a"}, "c": {"b"}}, "a b c", ""},
		{"behind somebody else's session", map[string][]string{"a": {""}}, "a", "a"},
		{"in a deadlock", map[string][]string{"a": {"b"}, "b": {"a"}}, "a b", ""},
		{"no worker waits for a lock", nil, "a", ""},
	} {
		running := strings.Fields(c.running)
		got := fault.Blocked(c.blockers, func(worker string) bool {
			return slices.Contains(running, worker)
		})
		if names := strings.Join(slices.Sorted(maps.Keys(got)), " "); names != c.blocked {
			t.Errorf("%s: blocked are %q, expected %q", c.what, names, c.blocked)
		}
	}
}
