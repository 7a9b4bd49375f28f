package fault_test

import (
	"context"
	"reflect"
	"strings"
	"testing"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/realtime"
)

// arrive sends an event of a worker to the gate, and returns when the scheduler holds it.
func arrive(t *testing.T, g *fault.Gate, s *fault.Scheduler, worker string, phase history.Phase) {
	t.Helper()
	before := s.Statuses()
	go func() {
		decision, _ := admitAndAwait(t.Context(), g, history.Operation{
			WorkerID: first(worker), Kind: history.Query, Names: []string{"poll"}, Reply: history.Message{Idle: true},
		}, phase)
		decision.ReportApplied()
	}()
	err := realtime.Until(t.Context(), func(context.Context) (bool, error) {
		return !reflect.DeepEqual(s.Statuses(), before), nil
	})
	if err != nil {
		t.Fatal(err)
	}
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
			s.Schedule(history.WorkerID{Worker: worker, Incarnation: 1})
		}
		for _, phase := range []history.Phase{history.Request, history.Reply} {
			for _, worker := range order { // the order of arrival, which is chance
				arrive(t, g, s, worker, phase)
			}
			releaseAll(t, g, s)
		}
		var lines []string
		for _, e := range g.History().Events() {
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
	s.Schedule(history.WorkerID{Worker: "a", Incarnation: 1})
	arrive(t, g, s, "a", history.Request)
	if events := g.History().Events(); len(events) != 0 {
		t.Fatalf("the event is recorded before it was let go: %v", events)
	}
	g.MarkDead(history.WorkerID{Worker: "a", Incarnation: 1})
	if events := g.History().Events(); len(events) != 1 || events[0].Sequence != 1 {
		t.Errorf("history %v", events)
	}
}
