package report_test

import (
	"strings"
	"testing"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/report"
)

// evidenceOf returns the evidence of a worker's events, as a gate numbers and records them. Each event is a name and a
// suffix: "take?" is a request, "take!" the reply to the oldest open one, and "take0" an idle reply. "commit-" is the
// request of a COMMIT that has nothing to save. A step has held the event with the address in held.
func evidenceOf(events string, stillRunning bool, held string) string {
	gate, open := fault.New(fault.NewBreakpointSet()), map[string][]*history.Operation{}
	for event := range strings.FieldsSeq(events) {
		name, suffix := event[:len(event)-1], event[len(event)-1]
		if suffix == '?' || suffix == '-' {
			op, _, _ := gate.Admit(history.Operation{
				WorkerID: w1, Kind: history.Query, Names: []string{name}, Request: history.Message{Idle: suffix == '-'},
			}, history.Request)
			open[name] = append(open[name], op)
			continue
		}
		op := *open[name][0]
		open[name], op.Reply.Idle = open[name][1:], suffix == '0'
		gate.Admit(op, history.Reply)
	}
	r := report.Result{History: gate.History(), Entries: []report.Entry{{Kind: report.Held, Text: held}}}
	r.History.Workers = []history.Worker{{WorkerID: w1, Ending: "exit 0"}}
	if stillRunning {
		r.History.Workers[0].Ending = ""
	}
	_, text, _ := strings.Cut(string(report.Evidence(r)), "events w1.1: ")
	text, _, _ = strings.Cut(text, "\n")
	return text
}

const (
	emptyPoll = " take? take0 commit- commit0 " // in a transaction
	job       = " take? take! commit? commit! "
	taken     = "take#1 request, take#1 reply, commit#1 request, commit#1 reply"
)

// Evidence must not depend on the number of empty polls, or on what the poller was doing when it was killed.
func TestEvidenceIgnoresEmptyPolls(t *testing.T) {
	events := emptyPoll + job
	for next := range strings.FieldsSeq(strings.Repeat(emptyPoll, 3)) {
		for _, stillRunning := range []bool{true, false} {
			if got := evidenceOf(events, stillRunning, "w1.1 commit#1 reply"); got != taken {
				t.Errorf("%s: got %q", events, got)
			}
		}
		events += " " + next
	}
}

// Evidence must not depend on the polls before work arrived, even if they overlap with the poll that finds it.
func TestEvidenceOfLateWork(t *testing.T) {
	for _, events := range []string{
		job, emptyPoll + job, emptyPoll + emptyPoll + job, "take? take? take0 take! commit? commit!",
	} {
		if got := evidenceOf(events, false, ""); got != taken {
			t.Errorf("%s: got %q", events, got)
		}
	}
}

// Evidence must not depend on how far a worker got after its last breakpoint.
func TestEvidenceOfUnfinishedWork(t *testing.T) {
	for held, want := range map[string]string{"w1.1 take#1 reply": "take#1 request, take#1 reply", "": ""} {
		for _, events := range []string{"take? take!", "take? take! finish?", "take? take! finish? finish!"} {
			if got := evidenceOf(events, true, held); got != want {
				t.Errorf("held at %q, after %s: got %q, want %q", held, events, got, want)
			}
		}
	}
}
