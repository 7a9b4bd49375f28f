package plan

import (
	"fmt"
	"slices"
	"testing"

	"lostreply/harness/history"
)

func TestEachRequestHasItsTurnAndWindowsComeFirst(t *testing.T) {
	t.Parallel()
	login, capture, refund := &JobRequest{}, &JobRequest{}, &JobRequest{}
	at := func(name string, r *JobRequest, turn, dullness int) Planned {
		p := Planned{Fault: Fault{FaultName: name}, Point: Point{JobRequest: r, dullness: dullness}, turn: turn}
		if name == "window" {
			p.window, p.isBeforeCall = holdsWork, true
		}
		return p
	}
	var got []string
	for _, p := range inTurn([]Planned{
		at("refund 2", refund, 1, 0), at("refund 1", refund, 0, 0), at("window", refund, 2, 0), at("capture 1", capture, 3, 0),
		at("login 1", login, 0, dull), at("login 2", login, 1, dull), at("upkeep", nil, 2, dull),
	}) {
		got = append(got, p.FaultName)
	}
	if want := []string{
		"window",
		"capture 1",
		"login 1",
		"refund 1",
		"refund 2",
		"upkeep",
		"login 2",
	}; !slices.Equal(
		got,
		want,
	) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFailedFaultsComeFirst(t *testing.T) {
	var all []Planned
	for _, name := range []string{"a", "b", "c"} {
		all = append(all, Planned{Fault: Fault{FaultName: name, at: atJob}})
	}
	count := FailedFirst(all, []string{all[2].Key(), "a fault that is gone"})
	if order := all[0].FaultName + all[1].FaultName + all[2].FaultName; count != 1 || order != "cab" {
		t.Errorf("%d faults were moved, and the order is %s; want 1 and cab", count, order)
	}
}

func TestMoneyIsAtStakeFromTheWriteBeforeItToTheCommitAfterIt(t *testing.T) {
	t.Parallel()
	var points []Point
	for _, at := range []place{AtWrite, AtWrite, atCall, inTransaction, AtWrite, AtWrite, atJob} {
		points = append(points, Point{Operation: &history.Operation{}, Place: at})
	}
	weigh(points, func(p Point) stake { return map[place]stake{atCall: money}[p.Place] })
	for i, want := range []stake{otherData, money, money, money, money, otherData, money} {
		if points[i].stake != want {
			t.Errorf("point %d has the stake %d, want %d", i, points[i].stake, want)
		}
	}
}

func TestWhatTheBaselineCallsForComesFirstAndALogLast(t *testing.T) {
	t.Parallel()
	at := func(name string, risk stake, turn int) Planned {
		return Planned{
			Fault: Fault{FaultName: name, isCalledFor: name == SenderSlow},
			Point: Point{stake: risk},
			turn:  turn,
		}
	}
	var got []string
	for _, p := range inTurn([]Planned{
		at("log", otherData, 0), at("charge 3", money, 2), at("mail", aResult, 0), at("charge 2", money, 1), at("charge 1", money, 0), at(SenderSlow, otherData, 0),
	}) {
		got = append(got, fmt.Sprint(p.FaultName, " ", p.Tier == Last))
	}
	if want := []string{
		"sender-slow false",
		"charge 1 false",
		"charge 2 false",
		"mail false",
		"charge 3 false",
		"log true",
	}; !slices.Equal(
		got,
		want,
	) {
		t.Errorf("got %q, want %q", got, want)
	}
}
