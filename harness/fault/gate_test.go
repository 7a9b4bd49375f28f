package fault_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"lostreply/harness/fault"
)

// commit is the request of a COMMIT of worker a.
var commit = fault.Event{
	Worker: "a", Incarnation: 1, Kind: fault.Query, Phase: fault.Request, Names: []string{fault.CommitName},
}

// gateWithBreakpoint makes a gate that holds the first event of an address.
func gateWithBreakpoint(t *testing.T, address fault.Address) (*fault.Gate, *fault.Breakpoint) {
	t.Helper()
	breakpoints := fault.NewBreakpointSet()
	breakpoint, err := breakpoints.Set(address)
	if err != nil {
		t.Fatal(err)
	}
	return fault.New(breakpoints), breakpoint
}

// arrival is what Gate.Arrive returned to a protocol.
type arrival struct {
	decision fault.Decision
	err      error
}

// heldCommit holds a COMMIT. The channel gets what Arrive returns at the end of the breakpoint.
func heldCommit(t *testing.T, ctx context.Context) (*fault.Gate, *fault.Breakpoint, <-chan arrival) {
	t.Helper()
	g, breakpoint := gateWithBreakpoint(t, fault.Address{
		Worker: "a", Incarnation: 1, Event: fault.CommitName, Nth: 1, Phase: fault.Request,
	})
	arrivals := make(chan arrival, 1)
	go func() {
		_, decision, err := g.Arrive(ctx, commit)
		arrivals <- arrival{decision, err}
	}()
	<-breakpoint.Reached()
	return g, breakpoint, arrivals
}

// target notes which methods were called.
type target struct{ called string }

func (t *target) Release()         { t.called += "release " }
func (t *target) Fail(code string) { t.called += "fail " + code + " " }
func (t *target) Blackhole()       { t.called += "blackhole " }
func (t *target) Sever()           { t.called += "sever " }

// does returns the method that a decision calls.
func does(decision fault.Decision) string {
	var on target
	decision.ApplyTo(&on)
	return strings.TrimSpace(on.called)
}

func isDone(breakpoint *fault.Breakpoint) bool {
	select {
	case <-breakpoint.Done():
		return true
	default:
		return false
	}
}

func TestABreakpointIsDoneWhenTheProtocolSaysSo(t *testing.T) {
	g, breakpoint, arrivals := heldCommit(t, t.Context())
	if err := g.Resolve(breakpoint, fault.Action{Name: "sever", Do: fault.Target.Sever}); err != nil {
		t.Fatal(err)
	}
	got := <-arrivals
	if got.err != nil || does(got.decision) != "sever" {
		t.Fatalf("the protocol got %s, %v", does(got.decision), got.err)
	}
	if isDone(breakpoint) {
		t.Fatal("the breakpoint is done before the protocol has applied the fault")
	}
	got.decision.ReportApplied()
	got.decision.ReportTooLate(errors.New("too late"))
	if !isDone(breakpoint) || breakpoint.Failure() != nil {
		t.Errorf("done %t, failure %v", isDone(breakpoint), breakpoint.Failure())
	}
	fault.Decision{}.ReportApplied() // of an event that was not held: nothing happens
}

func TestAFaultIsLostIfTheConnectionHasEnded(t *testing.T) {
	ctx, leave := context.WithCancel(t.Context())
	g, breakpoint, arrivals := heldCommit(t, ctx)
	leave()
	if got := <-arrivals; !got.decision.Abandoned || does(got.decision) != "blackhole" {
		t.Errorf("the protocol got %s", does(got.decision))
	}
	if err := g.Resolve(breakpoint, fault.Release()); err != nil {
		t.Fatal(err)
	}
	if !isDone(breakpoint) || !errors.Is(breakpoint.Failure(), fault.ErrTooLate) {
		t.Errorf("done %t, failure %v", isDone(breakpoint), breakpoint.Failure())
	}
}

// A protocol that loses the connection between Admit and Await never calls Await. A step must not wait for the fault.
func TestAFaultIsLostIfTheProtocolDoesNotAwaitIt(t *testing.T) {
	g, breakpoint := gateWithBreakpoint(t, fault.Address{
		Worker: "a", Incarnation: 1, Event: fault.CommitName, Nth: 1, Phase: fault.Request,
	})
	_, held, _ := g.Admit(commit)
	held.GiveUp(errors.New("the connection has ended"))
	if !isDone(breakpoint) || !errors.Is(breakpoint.Failure(), fault.ErrTooLate) {
		t.Errorf("done %t, failure %v", isDone(breakpoint), breakpoint.Failure())
	}
}

// Two tries get no reply. The third does.
func TestAFaultIsRepeated(t *testing.T) {
	g, breakpoint, arrivals := heldCommit(t, t.Context())
	twice := fault.Action{Name: "blackhole", Do: fault.Target.Blackhole, Times: 2}
	if err := g.Resolve(breakpoint, twice); err != nil {
		t.Fatal(err)
	}
	if got := does((<-arrivals).decision); got != "blackhole" {
		t.Errorf("the held event: %s", got)
	}
	for _, want := range []string{"blackhole", "release"} {
		_, decision, _ := g.Arrive(t.Context(), commit)
		if got := does(decision); got != want {
			t.Errorf("the next event: %s, want %s", got, want)
		}
	}
}

// A breakpoint with Empty holds a write that matched no row. It lets other idle events pass. Its fault can be repeated.
func TestAWriteThatMatchedNoRowCanBeHeld(t *testing.T) {
	address := fault.Address{Worker: "a", Incarnation: 1, Event: "finish", Phase: fault.Reply, Empty: true}
	g, breakpoint := gateWithBreakpoint(t, address)
	finish := fault.Event{Worker: "a", Incarnation: 1, Kind: fault.Query, Phase: fault.Reply,
		Names: []string{"finish"}, Idle: true}
	done := make(chan string, 1)
	arrive := func(e fault.Event) {
		_, decision, _ := g.Arrive(t.Context(), e)
		done <- does(decision)
	}
	arrive(finish)
	if got := <-done; got != "release" {
		t.Errorf("a query that found nothing: %s", got)
	}
	finish.EmptyWrite = true
	go arrive(finish)
	<-breakpoint.Reached()
	twice := fault.Action{Name: "sever", Do: fault.Target.Sever, Times: 2}
	if err := g.Resolve(breakpoint, twice); err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"sever", "sever", "release"} {
		if i > 0 {
			arrive(finish)
		}
		if got := <-done; got != want {
			t.Errorf("write %d: %s, want %s", i+1, got, want)
		}
	}
}

func TestALongHistoryKeepsTheLatestRawTexts(t *testing.T) {
	g := fault.New(fault.NewBreakpointSet())
	const events = 20000
	for range events {
		e := fault.Event{Incarnation: 1, Phase: fault.Request, Raw: fault.RawText("select 1")}
		if _, _, err := g.Arrive(t.Context(), e); err != nil {
			t.Fatal(err)
		}
	}
	kept := 0
	for _, e := range fault.FormatRaw(g.History()) {
		if e.Text != "" {
			kept++
		} else if kept > 0 {
			t.Fatalf("event %d has lost its text, but an earlier event has not", e.Sequence)
		}
	}
	if kept < 10000 || kept > 17000 {
		t.Errorf("%d events of %d have their text", kept, events)
	}
}

// Worker b wins the race. So it gets the breakpoints of a, and later the name a.
func TestTheWinnerOfARaceTakesTheFirstName(t *testing.T) {
	commitOf := func(worker string, nth int) fault.Address {
		return fault.Address{Worker: worker, Incarnation: 1, Event: fault.CommitName, Nth: nth, Phase: fault.Request}
	}
	breakpoints := fault.NewBreakpointSet()
	ofWinner, _ := breakpoints.Set(commitOf("a", 1), commitOf("b", 1))
	ofLoser, _ := breakpoints.Set(commitOf("b", 1))
	g := fault.New(breakpoints)
	commitOfB := commit
	commitOfB.Worker = "b"
	if _, held, _ := g.Admit(commitOfB); held != ofWinner {
		t.Fatal("the winner is not held at the breakpoint of the race")
	}
	if _, held, _ := g.Admit(commit); held != ofLoser {
		t.Fatal("the loser is not held at the breakpoint for b")
	}
	g.SwapNames(ofWinner.Event().WorkerID(), commitOf("a", 1).WorkerID())
	if first := g.History()[0]; first.Worker != "a" {
		t.Errorf("the history calls the winner %s", first.Worker)
	}

	if err := g.Resolve(ofWinner, fault.Action{Do: fault.Target.Sever, Times: 2}); err != nil {
		t.Fatal(err)
	}
	if next, _ := g.PendingRepeat(ofWinner); next != commitOf("a", 2) {
		t.Errorf("the repeated fault waits for %s", next)
	}
	if _, _, decision := g.Admit(commitOfB); does(decision) != "sever" {
		t.Errorf("the winner's next COMMIT: %s, want sever", does(decision))
	}
}
