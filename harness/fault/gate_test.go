package fault_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"

	"lostreply/harness/fault"
	"lostreply/harness/history"
)

// commit is the request of a COMMIT of worker a.
var commit = history.Operation{WorkerID: first("a"), Kind: history.Query, Names: []string{history.CommitName}}

// first is the first incarnation of a worker.
func first(worker string) history.WorkerID { return history.WorkerID{Worker: worker, Incarnation: 1} }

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

// admitAndAwait reports an event as a protocol does, and waits while it is held.
func admitAndAwait(
	ctx context.Context, g *fault.Gate, op history.Operation, phase history.Phase,
) (decision fault.Decision, err error) {
	_, breakpoint, decision := g.Admit(op, phase)
	if breakpoint != nil {
		_, decision, err = g.Await(ctx, breakpoint)
	}
	return decision, err
}

// arrival is what the gate returned to a protocol.
type arrival struct {
	decision fault.Decision
	err      error
}

// heldCommit holds a COMMIT. The channel gets what Await returns at the end of the breakpoint.
func heldCommit(t *testing.T, ctx context.Context) (*fault.Gate, *fault.Breakpoint, <-chan arrival) {
	t.Helper()
	g, breakpoint := gateWithBreakpoint(t, fault.Address{
		WorkerID: first("a"), Event: history.CommitName, Nth: 1, Phase: history.Request,
	})
	arrivals := make(chan arrival, 1)
	go func() {
		decision, err := admitAndAwait(ctx, g, commit, history.Request)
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
		WorkerID: first("a"), Event: history.CommitName, Nth: 1, Phase: history.Request,
	})
	_, held, _ := g.Admit(commit, history.Request)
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
		decision, _ := admitAndAwait(t.Context(), g, commit, history.Request)
		if got := does(decision); got != want {
			t.Errorf("the next event: %s, want %s", got, want)
		}
	}
	var faults []string
	for _, op := range g.History().Operations {
		faults = append(faults, op.Fault)
	}
	if want := []string{"blackhole", "blackhole", ""}; !slices.Equal(faults, want) {
		t.Errorf("the history has the faults %q, want %q", faults, want)
	}
}

// A breakpoint with Empty holds a write that matched no row. It lets other idle events pass. Its fault can be repeated.
func TestAWriteThatMatchedNoRowCanBeHeld(t *testing.T) {
	address := fault.Address{WorkerID: first("a"), Event: "finish", Phase: history.Reply, Empty: true}
	g, breakpoint := gateWithBreakpoint(t, address)
	finish := history.Operation{WorkerID: first("a"), Names: []string{"finish"}, Reply: history.Message{Idle: true}}
	done := make(chan string, 1)
	arrive := func(op history.Operation) {
		decision, _ := admitAndAwait(t.Context(), g, op, history.Reply)
		done <- does(decision)
	}
	arrive(finish)
	if got := <-done; got != "release" {
		t.Errorf("a query that found nothing: %s", got)
	}
	finish.Reply.EmptyWrite = true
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

func TestABreakpointCountsSinceAnotherWorker(t *testing.T) {
	g, breakpoint := gateWithBreakpoint(t, fault.Address{
		WorkerID: first("a"), Event: history.CommitName, Nth: 1, Phase: history.Request, Since: "client",
	})
	for range 3 {
		op, held, _ := g.Admit(commit, history.Request)
		if held != nil {
			t.Fatal("a commit of the start is held")
		}
		g.Admit(*op, history.Reply)
	}
	g.Admit(history.Operation{WorkerID: first("client"), Kind: history.PeerCall}, history.Request)
	if _, held, _ := g.Admit(commit, history.Request); held != breakpoint {
		t.Error("the first commit after the client's request is not held")
	}
}

// Worker b wins the race. So it gets the breakpoints of a, and later the name a.
func TestTheWinnerOfARaceTakesTheFirstName(t *testing.T) {
	commitOf := func(worker string, nth int) fault.Address {
		return fault.Address{WorkerID: first(worker), Event: history.CommitName, Nth: nth, Phase: history.Request}
	}
	breakpoints := fault.NewBreakpointSet()
	ofWinner, _ := breakpoints.Set(commitOf("a", 1), commitOf("b", 1))
	ofLoser, _ := breakpoints.Set(commitOf("b", 1))
	g := fault.New(breakpoints)
	commitOfB := commit
	commitOfB.Worker = "b"
	if _, held, _ := g.Admit(commitOfB, history.Request); held != ofWinner {
		t.Fatal("the winner is not held at the breakpoint of the race")
	}
	if _, held, _ := g.Admit(commit, history.Request); held != ofLoser {
		t.Fatal("the loser is not held at the breakpoint for b")
	}
	g.SwapNames(ofWinner.Event().WorkerID, commitOf("a", 1).WorkerID)
	if winner := g.History().Operations[0]; winner.Worker != "a" {
		t.Errorf("the history calls the winner %s", winner.Worker)
	}

	if err := g.Resolve(ofWinner, fault.Action{Do: fault.Target.Sever, Times: 2}); err != nil {
		t.Fatal(err)
	}
	if next, _ := g.PendingRepeat(ofWinner); next != commitOf("a", 2) {
		t.Errorf("the repeated fault waits for %s", next)
	}
	if _, _, decision := g.Admit(commitOfB, history.Request); does(decision) != "sever" {
		t.Errorf("the winner's next COMMIT: %s, want sever", does(decision))
	}
}

// Two equal polls overlap, and the later one gets its reply first. Neither label nor order tells the replies apart.
func TestAReplyJoinsItsOwnRequest(t *testing.T) {
	g := fault.New(fault.NewBreakpointSet())
	poll := history.Operation{WorkerID: first("a"), Kind: history.Query, Names: []string{"poll"}}
	early, _, _ := g.Admit(poll, history.Request)
	late, _, _ := g.Admit(poll, history.Request)
	found, empty := *late, *early
	empty.Reply.Idle = true
	g.Admit(found, history.Reply)
	g.Admit(empty, history.Reply)
	var got []string
	for _, op := range g.History().Operations {
		got = append(got, op.At(history.Request).String()+", "+op.At(history.Reply).String())
	}
	want := []string{
		"a.1 query request poll#1, a.1 query reply poll(idle)",
		"a.1 query request poll#2, a.1 query reply poll#1",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// BenchmarkArriveWhileTheHistoryIsRead shows what a reader costs a worker.
func BenchmarkArriveWhileTheHistoryIsRead(b *testing.B) {
	g := fault.New(fault.NewBreakpointSet())
	for range 50_000 {
		g.Admit(commit, history.Request)
	}
	ctx, stop := context.WithCancel(b.Context())
	var reader sync.WaitGroup
	reader.Go(func() {
		for ctx.Err() == nil {
			g.History()
		}
	})
	for b.Loop() {
		g.Admit(commit, history.Request)
	}
	stop()
	reader.Wait()
}
