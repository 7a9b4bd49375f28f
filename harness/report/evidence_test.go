package report_test

import (
	"slices"
	"strings"
	"testing"

	"lostreply/harness/fault"
	"lostreply/harness/report"
)

// queryEvent is one phase of a poller's query. A query that found nothing has the number 0.
func queryEvent(phase fault.Phase, name string, nth int) fault.Event {
	return fault.Event{
		Worker: "w", Incarnation: 1, Kind: fault.Query, Phase: phase, Names: []string{name}, Label: name,
		Nth: fault.Numbers{{Name: name, Nth: nth}}, Idle: nth == 0,
	}
}

// emptyPoll is an empty poll in a transaction. Its COMMIT is idle at both phases.
func emptyPoll(nth int) []fault.Event {
	return []fault.Event{
		queryEvent(fault.Request, "take", nth), queryEvent(fault.Reply, "take", 0),
		queryEvent(fault.Request, "commit", 0), queryEvent(fault.Reply, "commit", 0),
	}
}

// expectTaken checks that a poller's evidence has only the events of its job. With stillRunning, the poller was held at
// the job's COMMIT and still ran at the last check.
func expectTaken(t *testing.T, stillRunning bool, history []fault.Event) {
	t.Helper()
	worker := report.Worker{Name: "w", Incarnation: 1, StillRunning: stillRunning}
	r := report.Result{History: history, Workers: []report.Worker{worker}}
	if stillRunning {
		r.Entries = []report.Entry{{Kind: report.Held, Text: "w.1 commit#1 reply"}}
	}
	want := "events w.1: take#1 request, take#1 reply, commit#1 request, commit#1 reply\n"
	if got := string(report.Evidence(r)); !strings.Contains(got, want) {
		t.Errorf("after %d events: no %q in\n%s", len(history), want, got)
	}
}

// Evidence must not depend on the number of empty polls, or on what the poller was doing when it was killed.
func TestEvidenceIgnoresEmptyPolls(t *testing.T) {
	history := []fault.Event{
		queryEvent(fault.Request, "take", 1), queryEvent(fault.Reply, "take", 1),
		queryEvent(fault.Request, "commit", 1), queryEvent(fault.Reply, "commit", 1),
	}
	for range 3 {
		for _, next := range emptyPoll(2) {
			expectTaken(t, true, history)
			history = append(history, next)
		}
	}
}

// Evidence must not depend on the number of polls before work arrived, even if the poll is not a named event.
func TestEvidenceOfLateWork(t *testing.T) {
	var before []fault.Event
	for range 3 {
		history := append(slices.Clone(before),
			queryEvent(fault.Request, "take", 1), queryEvent(fault.Reply, "take", 1),
			queryEvent(fault.Request, "commit", 1), queryEvent(fault.Reply, "commit", 1))
		expectTaken(t, false, history)
		before = append(before, emptyPoll(1)...)
	}
}

// Evidence must not depend on how far a worker got after its last breakpoint.
func TestEvidenceOfUnfinishedWork(t *testing.T) {
	history := []fault.Event{
		queryEvent(fault.Request, "take", 1), queryEvent(fault.Reply, "take", 1),
		queryEvent(fault.Request, "finish", 1), queryEvent(fault.Reply, "finish", 1),
	}
	for _, each := range []struct{ held, want string }{
		{"w.1 take#1 reply", "events w.1: take#1 request, take#1 reply\nVERDICT"},
		{"", "system \nVERDICT"},
	} {
		r := report.Result{Workers: []report.Worker{{Name: "w", Incarnation: 1, StillRunning: true}}}
		if each.held != "" {
			r.Entries = []report.Entry{{Kind: report.Held, Text: each.held}}
		}
		for got := 2; got <= len(history); got++ {
			r.History = history[:got]
			if text := string(report.Evidence(r)); !strings.Contains(text, each.want) {
				t.Errorf("held at %q, after %d events: no %q in\n%s", each.held, got, each.want, text)
			}
		}
	}
}
