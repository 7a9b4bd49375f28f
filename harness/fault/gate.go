// Package fault numbers the events of a run, holds them, and decides which fault each of them gets. A query or
// call gives two events, its request and its reply. A worker's exit gives one. A protocol calls Gate.Arrive for each
// event, and carries out the Decision that it gets back. The package touches no socket and no process.
package fault

import (
	"context"
	"fmt"
	"slices"
	"sync"
)

// Policy chooses the events that are held. There are two: Breakpoints and Scheduler.
type Policy interface {
	// Decide returns a breakpoint that holds the event until Gate.Resolve, or nil to let the event pass. The gate calls it
	// for one event after the other, in the order of their arrival, under its lock. So it must not block.
	Decide(e Event) *Breakpoint
}

// Gate puts the events of a run in one order, and keeps held events waiting.
type Gate struct {
	mutex   sync.Mutex
	policy  Policy
	history history
	swaps   swaps // from original to current names. history, counts, dead and holding use the original ones
	counts  map[countKey]int
	dead    map[workerID]bool
	holding []*Breakpoint // those that hold an event now, the oldest first
	changed chan struct{} // nil while nobody waits for the next event
	watches []watch
	repeats map[Address]repeat // by the address of the next event that gets the fault
	closed  bool
}

// workerID names one incarnation of a worker.
type workerID struct {
	worker      string
	incarnation int
}

func (e Event) id() workerID { return workerID{e.Worker, e.Incarnation} }

func (a Address) id() workerID { return workerID{a.Worker, a.Incarnation} }

// countKey counts requests and replies separately: see Gate.number.
type countKey struct {
	workerID
	name  string
	phase Phase
}

// New makes a gate that asks policy about each event.
func New(policy Policy) *Gate {
	return &Gate{
		policy: policy, swaps: swaps{}, counts: map[countKey]int{}, dead: map[workerID]bool{}, repeats: map[Address]repeat{},
	}
}

// Arrive numbers an event, records it, waits while it is held, and returns what to do with it. The event that it
// returns has its numbers in Nth. The protocol must copy them from the request to the event of its reply.
//
// If ctx ends first, Arrive returns an abandoned Decision and the context's cause. No fault can be applied to the event
// any more.
func (g *Gate) Arrive(ctx context.Context, e Event) (Event, Decision, error) {
	e, breakpoint, decision := g.Admit(e)
	if breakpoint == nil {
		return e, decision, nil
	}
	return g.Await(ctx, breakpoint)
}

// Admit is the first half of Arrive, and never waits. Between Admit and Await, a protocol can forward the messages
// that it has buffered, so that they are not held along with this event. If Admit returns a breakpoint, the protocol
// must call either Await or, if the connection has broken, ReportTooLate on the returned Decision.
func (g *Gate) Admit(e Event) (Event, *Breakpoint, Decision) {
	if e.Incarnation == 0 { // a sidecar's events are neither recorded nor held
		return e, nil, Decision{}
	}
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if e.Kind != Exit && (g.closed || g.dead[e.id()]) {
		return e, nil, Decision{Abandoned: true}
	}
	g.number(&e)
	var breakpoint *Breakpoint
	if !g.closed {
		breakpoint = g.policy.Decide(e)
	}
	if breakpoint == nil || !breakpoint.recordOnResolve {
		g.record(&e)
	}
	if breakpoint == nil {
		return e, nil, Decision{fault: g.repeated(g.swaps.current(e))}
	}
	breakpoint.event = e
	g.holding = append(g.holding, breakpoint)
	close(breakpoint.reached)
	return e, breakpoint, Decision{breakpoint: breakpoint}
}

// Await is the second half of Arrive: it waits until the breakpoint is resolved.
func (g *Gate) Await(ctx context.Context, breakpoint *Breakpoint) (Event, Decision, error) {
	select {
	case <-breakpoint.resolved:
		return breakpoint.event, breakpoint.decision, nil
	case <-ctx.Done():
		Decision{breakpoint: breakpoint}.ReportTooLate(context.Cause(ctx))
		return breakpoint.event, Decision{Abandoned: true}, context.Cause(ctx)
	}
}

// isAddressable tells whether a `breakpoint` step or a repeated fault can name the event. Idle events have no number,
// so they are left out, unless they are Empty.
func (e Event) isAddressable() bool { return !e.Idle || e.Empty }

// record adds an event to the history.
func (g *Gate) record(e *Event) {
	e.Sequence = g.history.count + 1
	g.history.add(*e)
	g.notify(g.swaps.current(*e))
	if g.changed != nil {
		close(g.changed)
		g.changed = nil
	}
}

// number sets Event.Nth. A request gets the next number for each of its names. A reply arrives with its request's
// numbers in e.Nth.
//
// The replies to queries have their own counter, so that their numbers have no gaps when queries overlap. An idle
// reply gets no number, and its request no longer counts. The reply to a call or a COMMIT keeps its request's
// numbers.
func (g *Gate) number(e *Event) {
	requestNumbers := e.Nth
	isCallReply := e.Kind != Query && requestNumbers != nil
	if len(e.Names) == 0 || isCallReply { // a call is never idle, so its request's number is final
		return
	}
	e.Nth = nil
	if e.Idle { // if its request was counted, take that back
		for _, number := range requestNumbers {
			g.counts[countKey{e.id(), number.Name, Request}]--
		}
		return
	}
	e.Nth = make(Numbers, 0, len(e.Names))
	for _, name := range e.Names {
		if nth := requestNumbers.Of(name); name == CommitName && nth != 0 {
			// Whether a COMMIT is idle is known at its request, so that number is final, too.
			e.Nth = append(e.Nth, Number{Name: name, Nth: nth})
			continue
		}
		// A query's request and reply get different numbers only if one worker runs several queries of the same name at
		// once, here Q1 to Q3:
		//
		//	Q1 request  #1
		//	Q2 request  #2
		//	Q1 reply    idle: the request counter drops to 1
		//	Q2 reply    #1
		//	Q3 request  #2 again; a breakpoint at request #2 holds Q2, which came first
		key := countKey{e.id(), name, e.Phase}
		g.counts[key]++
		e.Nth = append(e.Nth, Number{Name: name, Nth: g.counts[key]})
	}
}

// CountMissingReply is for a request that gets no reply event, such as one that never reached the server. It
// skips one reply number, so that the next request and its reply have the same number. Call it before the worker
// can send its next request.
func (g *Gate) CountMissingReply(worker string, incarnation int, requestNumbers Numbers) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	for _, number := range requestNumbers {
		g.counts[countKey{workerID{worker, incarnation}, number.Name, Reply}]++
	}
}

// Resolve ends a breakpoint and applies a fault to its event. Wait for breakpoint.Done to know that the fault has taken
// effect. The error is ErrNotReached or ErrResolved.
func (g *Gate) Resolve(breakpoint *Breakpoint, fault Fault) error {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if !slices.Contains(g.holding, breakpoint) {
		select {
		case <-breakpoint.reached:
			return fmt.Errorf("%w: %s", ErrResolved, g.swaps.current(breakpoint.event))
		default:
			return ErrNotReached
		}
	}
	g.resolve(breakpoint, Decision{fault: fault})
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

// MarkDead abandons every event of one incarnation of a worker: those held now, and those still to come. So no request
// of the worker gets through after the worker is killed. Its exit is still recorded.
func (g *Gate) MarkDead(worker string, incarnation int) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.dead[workerID{worker, incarnation}] = true
	for _, breakpoint := range g.heldEventsOf(worker, incarnation) {
		g.resolve(breakpoint, Decision{Abandoned: true})
	}
}

// IsHolding reports whether the gate holds an event of one incarnation of a worker now. The worker's exit does not
// count.
func (g *Gate) IsHolding(worker string, incarnation int) bool {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return len(g.heldEventsOf(worker, incarnation)) > 0
}

// ReleaseAll lets every held event of one incarnation of a worker go on, except its exit. It returns their breakpoints.
func (g *Gate) ReleaseAll(worker string, incarnation int) []*Breakpoint {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	held := g.heldEventsOf(worker, incarnation)
	for _, breakpoint := range held {
		g.resolve(breakpoint, Decision{fault: Release()})
	}
	return held
}

func (g *Gate) heldEventsOf(worker string, incarnation int) []*Breakpoint {
	var held []*Breakpoint
	for _, breakpoint := range g.holding {
		if breakpoint.event.id() == (workerID{worker, incarnation}) && breakpoint.event.Kind != Exit {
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

// Recorded returns the number of events in the history.
func (g *Gate) Recorded() int {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return g.history.count
}

// History returns a copy of all events so far, in order.
func (g *Gate) History() []Event {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	all := g.history.all()
	if len(g.swaps) > 0 {
		for i := range all {
			all[i] = g.swaps.current(all[i])
		}
	}
	return all
}

// Changed returns a channel that is closed when the next event is recorded. Call it before History, or an event between
// the two calls is missed.
func (g *Gate) Changed() <-chan struct{} {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if g.changed == nil {
		g.changed = make(chan struct{})
	}
	return g.changed
}

// watch waits for an event.
type watch struct {
	match func(Event) bool
	came  chan struct{}
}

// Watch returns a channel that is closed when the next event that matches is recorded. Match is called under the gate's
// lock, and must not block. The channel is closed before Arrive returns. So it is closed before anything that the event
// causes.
func (g *Gate) Watch(match func(Event) bool) <-chan struct{} {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	came := make(chan struct{})
	g.watches = append(g.watches, watch{match: match, came: came})
	return came
}

// notify closes the channels of the watches that the event matches, and forgets these watches.
func (g *Gate) notify(e Event) {
	waiting := g.watches[:0]
	for _, each := range g.watches {
		if each.match(e) {
			close(each.came)
		} else {
			waiting = append(waiting, each)
		}
	}
	g.watches = waiting
}

// history is a list of events, in pages. A single list would be copied again and again as it grows, while every worker
// waits.
type history struct {
	pages [][]Event
	count int
}

// pageSize is how many events fit on a page.
const pageSize = 1024

// pagesWithRaw is how many of the latest pages keep Event.Raw. Older pages drop it to save memory.
const pagesWithRaw = 16

func (h *history) add(e Event) {
	last := len(h.pages) - 1
	if last < 0 || len(h.pages[last]) == pageSize {
		h.pages = append(h.pages, make([]Event, 0, pageSize))
		last++
		if last >= pagesWithRaw {
			old := h.pages[last-pagesWithRaw]
			for i := range old {
				old[i].Raw = nil
			}
		}
	}
	h.pages[last] = append(h.pages[last], e)
	h.count++
}

// all returns a copy, which the caller can change.
func (h *history) all() []Event { return slices.Concat(h.pages...) }
