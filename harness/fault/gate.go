package fault

import (
	"context"
	"fmt"
	"slices"
	"sync"
)

// Policy chooses the events that are held. There are two: BreakpointSet for `breakpoint` steps, and Scheduler for
// `schedule` steps.
type Policy interface {
	// Decide returns a breakpoint that holds the event until Gate.Resolve, or nil to let the event pass. The gate calls it
	// for one event after the other, in the order of their arrival, under its lock. So it must not block.
	Decide(e Event) *Breakpoint
}

// Gate puts the events of a run in one order, and keeps held events waiting.
type Gate struct {
	mutex    sync.Mutex
	policy   Policy
	history  history
	swaps    swaps // see race.go
	counters counters
	dead     map[WorkerID]bool
	holding  []*Breakpoint // those that hold an event now, the oldest first
	changed  chan struct{} // see Changed; nil while nobody waits for it
	watches  []watch
	repeats  map[Address]repeat // see repeat.go; the key is the next event that gets the action
	closed   bool
}

// New makes a gate that asks policy about each event.
func New(policy Policy) *Gate {
	return &Gate{
		policy: policy, swaps: swaps{}, counters: counters{}, dead: map[WorkerID]bool{}, repeats: map[Address]repeat{},
	}
}

// Arrive numbers an event, records it, waits while it is held, and returns what to do with it. The event that it
// returns has its numbers in Nth.
//
// If ctx ends first, Arrive returns a Decision with Abandoned set, and the context's cause. No fault can be applied to
// the event any more.
func (g *Gate) Arrive(ctx context.Context, e Event) (Event, Decision, error) {
	e, breakpoint, decision := g.Admit(e)
	if breakpoint == nil {
		return e, decision, nil
	}
	return g.Await(ctx, breakpoint)
}

// Admit is the first half of Arrive, and never waits. It is for a caller that has something to do before it waits, such
// as forwarding earlier messages from its buffer.
//
// If the event is held, Admit returns its breakpoint. The caller must then call Await, or Breakpoint.GiveUp if the
// connection has broken. If the event is not held, the breakpoint is nil, and the Decision says what to do.
func (g *Gate) Admit(e Event) (Event, *Breakpoint, Decision) {
	if e.Incarnation == 0 { // a sidecar is not under test, so its events are neither recorded nor held
		return e, nil, Decision{}
	}
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if e.Kind != Exit && (g.closed || g.dead[e.WorkerID()]) {
		return e, nil, Decision{Abandoned: true}
	}
	if e.Phase == Request {
		e.Nth = g.counters.numberRequest(e)
	} else {
		e.Nth = g.counters.numberReply(e)
	}
	var breakpoint *Breakpoint
	if !g.closed {
		breakpoint = g.policy.Decide(e)
	}
	if breakpoint == nil || !breakpoint.recordOnResolve {
		g.record(&e)
	}
	if breakpoint == nil {
		return e, nil, Decision{action: g.repeatedAction(e)}
	}
	breakpoint.event = e
	g.holding = append(g.holding, breakpoint)
	close(breakpoint.reached)
	return e, breakpoint, Decision{}
}

// Await is the second half of Arrive: it waits until the breakpoint is resolved.
func (g *Gate) Await(ctx context.Context, breakpoint *Breakpoint) (Event, Decision, error) {
	select {
	case <-breakpoint.resolved:
		return breakpoint.event, breakpoint.decision, nil
	case <-ctx.Done():
		breakpoint.GiveUp(context.Cause(ctx))
		return breakpoint.event, Decision{Abandoned: true}, context.Cause(ctx)
	}
}

// Resolve hands an action to the protocol that waits at a breakpoint. Wait for breakpoint.Done to know that the
// protocol has applied it. The error is ErrNotReached or ErrResolved.
func (g *Gate) Resolve(breakpoint *Breakpoint, action Action) error {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if !slices.Contains(g.holding, breakpoint) {
		select {
		case <-breakpoint.reached:
			return fmt.Errorf("%w: %s", ErrResolved, g.swaps.apply(breakpoint.event))
		default:
			return ErrNotReached
		}
	}
	if action.Times > 1 {
		g.repeats[breakpoint.address.next()] = repeat{action: action, origin: breakpoint, left: action.Times - 1}
	}
	g.resolve(breakpoint, Decision{action: action})
	return nil
}

func (g *Gate) resolve(breakpoint *Breakpoint, decision Decision) {
	g.holding = slices.DeleteFunc(g.holding, func(each *Breakpoint) bool { return each == breakpoint })
	if breakpoint.recordOnResolve {
		g.record(&breakpoint.event)
	}
	breakpoint.decision = decision
	breakpoint.decision.breakpoint = breakpoint
	close(breakpoint.resolved)
}

// MarkDead abandons every event of a worker: those held now, and those still to come. So no request
// of the worker gets through after the worker is killed. Its exit is still recorded.
func (g *Gate) MarkDead(worker WorkerID) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.dead[worker] = true
	for _, breakpoint := range g.heldEventsOf(worker) {
		g.resolve(breakpoint, Decision{Abandoned: true})
	}
}

// IsHolding reports whether the gate is holding a request or a reply of a worker.
func (g *Gate) IsHolding(worker WorkerID) bool {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return len(g.heldEventsOf(worker)) > 0
}

// ReleaseAll releases the held requests and replies of a worker, and returns their breakpoints.
func (g *Gate) ReleaseAll(worker WorkerID) []*Breakpoint {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	held := g.heldEventsOf(worker)
	for _, breakpoint := range held {
		g.resolve(breakpoint, Decision{action: Release()})
	}
	return held
}

// heldEventsOf leaves out a held exit, which must stay held although its worker is dead.
func (g *Gate) heldEventsOf(worker WorkerID) []*Breakpoint {
	var held []*Breakpoint
	for _, breakpoint := range g.holding {
		if breakpoint.event.WorkerID() == worker && breakpoint.event.Kind != Exit {
			held = append(held, breakpoint)
		}
	}
	return held
}

// Close abandons every held event, and every event that comes later. Exits that come later are still recorded. Call it
// after the last check.
func (g *Gate) Close() {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.closed = true
	for _, breakpoint := range slices.Clone(g.holding) {
		g.resolve(breakpoint, Decision{Abandoned: true})
	}
}
