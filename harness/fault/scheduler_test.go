package fault_test

import (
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
			Names: []string{"poll"}, Idle: phase == fault.Reply,
		})
		decision.ReportApplied()
	}()
	<-changed
}

// releaseAll releases all held events, sorted by worker.
func releaseAll(t *testing.T, g *fault.Gate, s *fault.Scheduler) {
	t.Helper()
	for _, status := range s.Statuses() {
		if status.Breakpoint == nil {
			continue
		}
		s.MarkReleased(status)
		if err := g.Resolve(status.Breakpoint, fault.Release()); err != nil {
			t.Fatal(err)
		}
		<-status.Breakpoint.Done()
	}
}

func TestTheHistoryHasTheOrderOfTheChoices(t *testing.T) {
	for _, order := range [][]string{{"a", "b"}, {"b", "a"}} {
		s := fault.NewScheduler(fault.NewBreakpointSet())
		g := fault.New(s)
		for _, worker := range order {
			s.Schedule(fault.WorkerID{Worker: worker, Incarnation: 1})
		}
		for _, phase := range fault.Phases() {
			for _, worker := range order { // the order of arrival, which is chance
				arrive(t, g, s, worker, phase)
			}
			releaseAll(t, g, s)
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
	s := fault.NewScheduler(fault.NewBreakpointSet())
	g := fault.New(s)
	s.Schedule(fault.WorkerID{Worker: "a", Incarnation: 1})
	arrive(t, g, s, "a", fault.Request)
	if history := g.History(); len(history) != 0 {
		t.Fatalf("the event is recorded before it was let go: %v", history)
	}
	g.MarkDead(fault.WorkerID{Worker: "a", Incarnation: 1})
	if history := g.History(); len(history) != 1 || history[0].Sequence != 1 {
		t.Errorf("history %v", history)
	}
}
