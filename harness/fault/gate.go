// Package fault is the centre of a run. It numbers and records the events of all workers, holds an event at a
// breakpoint, and passes the fault that a step has chosen to the code that can inject it. It touches no socket and no
// process.
//
// Two kinds of callers meet at the Gate:
//
//   - Protocols: the code in a proxy or a fake that reads a worker's connection. They report events, and inject faults.
//   - Steps of a scenario, through package fixture. They wait for held events, and choose faults.
//
// A held event goes through these calls:
//
//  1. A protocol calls Gate.Admit. The event has a Breakpoint, so the protocol calls Gate.Await, which blocks.
//  2. The `breakpoint` step sees Breakpoint.Reached. The next step, such as `sever`, passes an Action to Gate.Resolve.
//  3. Await returns a Decision. The protocol calls Decision.ApplyTo, and then Decision.ReportApplied.
//  4. That closes Breakpoint.Done, and the scenario goes on.
//
// Read this file first, then action.go, breakpoint.go and selector.go. scheduler.go is only for the step `schedule`.
package fault

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"lostreply/harness/history"
)

// Policy chooses the events that are held. This package has two: BreakpointSet for `breakpoint` steps, and Scheduler
// for `schedule` steps.
type Policy interface {
	// Decide returns a breakpoint that holds the event until Gate.Resolve, or nil to let the event pass. The gate calls
	// it for one event after the other, in the order of their arrival, under its lock. So it must not block.
	Decide(e history.Event) *Breakpoint
}

// Gate puts the requests and replies of a run in a total order, records them, and blocks those that reach a breakpoint.
type Gate struct {
	// Now gives events their Time. BeforeRequest is called before each request is recorded, and may delay it. Both may
	// be nil. Set them before the first event.
	Now           func() time.Duration
	BeforeRequest func(*history.Operation)
	// BeforeEvent is an optional hook that runs before each event is recorded, after BeforeRequest. It may call
	// Observe.
	BeforeEvent func(history.Event)
	// Inspect is an optional hook that can annotate each request before it is recorded, including those passed to
	// Observe.
	Inspect func(*history.Operation)
	// Fallback is optionally asked about each event that the gate's policy lets pass.
	Fallback Policy
	// Start is the date from which Now counts.
	Start time.Time
	// DefaultAction optionally chooses the action for a request that no breakpoint holds, for example to fail it during
	// an outage. It is called under the gate's lock.
	DefaultAction func(*history.Operation) Action

	mutex    sync.Mutex
	policy   Policy
	record   history.Record
	swaps    swaps // see race
	counters counters
	dead     map[history.WorkerID]bool
	holding  []*Breakpoint // breakpoints that currently hold an event, oldest first
	watches  []watch
	repeats  map[Address]repeat // the key is the next event that gets the action
	closed   bool
}

// New makes a gate that asks policy about each event.
func New(policy Policy) *Gate {
	return &Gate{policy: policy, counters: counters{}, dead: map[history.WorkerID]bool{}, repeats: map[Address]repeat{}}
}

// Admit reports that an operation has reached a phase. It numbers that event, records it, and returns the operation as
// it is recorded. To report the reply, pass a copy of that with its Reply filled in: so a request and its reply are one
// operation.
//
// Admit never waits, because a caller may have something to do first, such as forwarding earlier messages from its
// buffer.
//
// If the event is held, Admit returns its breakpoint. The caller must then call Await, or Breakpoint.GiveUp if the
// connection has broken. If the event is not held, the breakpoint is nil, and the Decision says what to do.
func (g *Gate) Admit(op history.Operation, phase history.Phase) (*history.Operation, *Breakpoint, Decision) {
	if op.Incarnation == 0 { // a sidecar is not under test, so it has no events
		return &op, nil, Decision{}
	}
	if phase == history.Request && g.Inspect != nil {
		g.Inspect(&op)
	}
	if phase == history.Request && g.BeforeRequest != nil {
		g.BeforeRequest(&op)
	}
	if g.BeforeEvent != nil {
		g.BeforeEvent(op.At(phase))
	}
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if op.Kind != history.Exit && (g.closed || g.dead[op.WorkerID]) {
		return &op, nil, Decision{Abandoned: true}
	}
	e := op.At(phase)
	e.Numbers = g.counters.number(e)
	var breakpoint *Breakpoint
	if !g.closed {
		breakpoint = g.decide(e)
	}
	if breakpoint == nil {
		action := g.repeatedAction(e)
		if action.Do == nil && phase == history.Request && g.DefaultAction != nil {
			action = g.DefaultAction(&op)
		}
		op.Fault = action.fault()
		return g.addEvent(op, phase).Operation, nil, Decision{action: action}
	}
	return g.hold(e, breakpoint), breakpoint, Decision{}
}

// AdmitIfHeld is like Admit for a request, but neither counts nor records it unless a breakpoint holds it. The caller
// can do that later with ObserveRequest.
func (g *Gate) AdmitIfHeld(op history.Operation) (*history.Operation, *Breakpoint, Decision) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if g.closed || g.dead[op.WorkerID] {
		return &op, nil, Decision{Abandoned: true}
	}
	e := op.At(history.Request)
	e.Numbers = g.counters.number(e)
	if breakpoint := g.decide(e); breakpoint != nil {
		return g.hold(e, breakpoint), breakpoint, Decision{}
	}
	g.counters.add(&op, history.Request, -1)
	return &op, nil, Decision{}
}

func (g *Gate) decide(e history.Event) *Breakpoint {
	breakpoint := g.policy.Decide(e)
	if breakpoint == nil && g.Fallback != nil {
		return g.Fallback.Decide(e)
	}
	return breakpoint
}

func (g *Gate) hold(e history.Event, breakpoint *Breakpoint) *history.Operation {
	if !breakpoint.recordOnResolve {
		e = g.addEvent(*e.Operation, e.Phase)
	}
	breakpoint.event = e
	g.holding = append(g.holding, breakpoint)
	close(breakpoint.reached)
	return e.Operation
}

// Await waits until the breakpoint is resolved, and returns what to do with its event. If ctx ends first, Await returns
// a Decision with Abandoned set, and the context's cause. No fault can be applied to the event any more.
func (g *Gate) Await(ctx context.Context, breakpoint *Breakpoint) (*history.Operation, Decision, error) {
	select {
	case <-breakpoint.resolved:
		return breakpoint.outcome, breakpoint.decision, nil
	case <-ctx.Done():
		breakpoint.GiveUp(context.Cause(ctx))
		return breakpoint.event.Operation, Decision{Abandoned: true}, context.Cause(ctx)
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
			return fmt.Errorf("%w: %s", ErrResolved, g.swaps.apply(breakpoint.event).Detailed())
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
	op := *breakpoint.event.Operation
	if op.Fault = decision.action.fault(); breakpoint.recordOnResolve {
		breakpoint.outcome = g.addEvent(op, breakpoint.event.Phase).Operation
	} else {
		breakpoint.outcome = g.record.Put(op)
	}
	breakpoint.decision = decision
	breakpoint.decision.breakpoint = breakpoint
	close(breakpoint.resolved)
}

// MarkDead abandons every event of a worker: those held now, and those still to come. So no request
// of the worker gets through after the worker is killed. Its exit is still recorded.
func (g *Gate) MarkDead(worker history.WorkerID) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.dead[worker] = true
	for _, breakpoint := range g.heldEventsOf(worker) {
		g.resolve(breakpoint, Decision{Abandoned: true, action: Action{Name: "kill"}})
	}
}

// IsHolding reports whether the gate is holding a request or a reply of a worker.
func (g *Gate) IsHolding(worker history.WorkerID) bool {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return len(g.heldEventsOf(worker)) > 0
}

// Holds reports whether the gate is holding an event of the operation with this ID.
func (g *Gate) Holds(operation int) bool {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return slices.ContainsFunc(g.holding, func(each *Breakpoint) bool { return each.event.ID == operation })
}

// Date returns the time of the run's clock.
func (g *Gate) Date() time.Time {
	if g.Now == nil {
		return g.Start
	}
	return g.Start.Add(g.Now())
}

// ReleaseAll releases the held requests and replies of a worker, and returns their breakpoints.
func (g *Gate) ReleaseAll(worker history.WorkerID) []*Breakpoint {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	held := g.heldEventsOf(worker)
	for _, breakpoint := range held {
		g.resolve(breakpoint, Decision{action: Release()})
	}
	return held
}

// heldEventsOf returns the breakpoints that hold an event of the worker. It omits a held exit, which must stay held
// although the worker is dead.
func (g *Gate) heldEventsOf(worker history.WorkerID) []*Breakpoint {
	var held []*Breakpoint
	for _, breakpoint := range g.holding {
		if breakpoint.event.WorkerID == worker && breakpoint.event.Kind != history.Exit {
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

// History returns the operations and effects so far. However many there are, it does not keep the workers waiting.
func (g *Gate) History() history.History {
	g.mutex.Lock()
	snapshot, swaps := g.record.Snapshot(), g.swaps
	g.mutex.Unlock()
	if len(swaps) == 0 {
		return snapshot.History()
	}
	return snapshot.History().Edit(func(op *history.Operation) { op.WorkerID = swaps.of(op.WorkerID) })
}

// Recorded returns the number of events so far.
func (g *Gate) Recorded() int {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return g.record.Events()
}

// Put updates an operation without adding an event, for example to record how a fake handled a call. Like Admit, it
// returns the recorded version.
func (g *Gate) Put(op history.Operation) *history.Operation {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return g.record.Put(op)
}

// Observe records the request and the reply of an operation that has already completed. They bypass breakpoints.
func (g *Gate) Observe(op history.Operation) {
	if g.Inspect != nil {
		g.Inspect(&op)
	}
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.addEvent(*g.addEvent(op, history.Request).Operation, history.Reply)
}

// ObserveRequest counts and records a request that has already been executed, and so bypasses breakpoints. Pass the
// result to Admit for the reply.
func (g *Gate) ObserveRequest(op history.Operation) *history.Operation {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	op.Request.Numbers = g.counters.number(op.At(history.Request))
	return g.addEvent(op, history.Request).Operation
}

// AddEffects records effects.
func (g *Gate) AddEffects(effects ...history.Effect) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.record.AddEffects(effects...)
}

// addEvent records an event, and ends the watches that it matches.
func (g *Gate) addEvent(op history.Operation, phase history.Phase) history.Event {
	if g.Now != nil {
		op.At(phase).Time = g.Now()
	}
	e := g.record.AddEvent(op, phase)
	g.watches = slices.DeleteFunc(g.watches, func(w watch) bool {
		matches := w.match(g.swaps.apply(e))
		if matches {
			close(w.matched)
		}
		return matches
	})
	return e
}

// watch waits for an event.
type watch struct {
	match   func(history.Event) bool
	matched chan struct{}
}

// Watch returns a channel that is closed when the next matching event is recorded. That happens before the protocol
// forwards the request or reply. The gate calls match under its lock, so match must not block.
func (g *Gate) Watch(match func(history.Event) bool) <-chan struct{} {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	matched := make(chan struct{})
	g.watches = append(g.watches, watch{match: match, matched: matched})
	return matched
}

// SwapNames exchanges the names of two workers that raced for one breakpoint, so that later steps can refer to the
// winner by the name listed first. History, Watch and PendingRepeat then use the new names, also for earlier events.
// Methods that take a worker, such as MarkDead, still expect its original name.
func (g *Gate) SwapNames(winner, listedFirst history.WorkerID) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.swaps = g.swaps.with(winner, listedFirst)
}

// WithCurrentName applies SwapNames to an event that did not come from History, such as Breakpoint.Event.
func (g *Gate) WithCurrentName(e history.Event) history.Event {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return g.swaps.apply(e)
}

// repeat is what remains of a step such as `sever: {worker: a, times: 3}` after the held event. The worker's next two
// events with the same name and phase get the same action, without being held.
type repeat struct {
	action Action
	origin *Breakpoint // where the action was applied first
	left   int         // how many events are still to get the action
}

// PendingRepeat reports whether a fault for several consecutive events (Action.Times), starting at breakpoint, still
// has events left. If so, next is the event that it is waiting for. A scenario that ends in this state is inconclusive.
func (g *Gate) PendingRepeat(breakpoint *Breakpoint) (next Address, pending bool) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	for next, again := range g.repeats {
		if again.origin == breakpoint {
			next.WorkerID = g.swaps.of(next.WorkerID)
			return next, true
		}
	}
	return Address{}, false
}

// repeatedAction returns the fault to inject into e because an earlier step requested it for several consecutive events
// (`times`). Otherwise it returns the zero Action, which releases the event.
func (g *Gate) repeatedAction(e history.Event) Action {
	if !isAddressable(e) || len(g.repeats) == 0 {
		return Action{}
	}
	for _, address := range AddressesOf(e) {
		if again, found := g.repeats[address]; found {
			delete(g.repeats, address)
			if again.left--; again.left > 0 {
				g.repeats[address.next()] = again
			}
			return again.action
		}
	}
	return Action{}
}

// counters number the events of each worker, for each name and phase, from 1. A restart resets them.
//
// A scenario must hold the same event in every run, but a worker may poll 3 or 300 times before it finds a job. So idle
// queries must not count. At a request, we can't know yet whether the query will be idle. So each request takes the
// next number, and an idle reply gives it back:
//
//	1st poll   request #1   reply without rows: no number
//	2nd poll   request #1   reply #1, with a row
//	3rd poll   request #2   …
//
// So a breakpoint at reply #1 holds the poll that finds the job. A breakpoint at request #1 holds the 1st poll.
//
// A reply can't just copy the number of its request, because polls on two connections may overlap. The first reply
// with a row must be #1, even if its request was #2. So replies have a separate counter:
//
//	poll A     request #1
//	poll B     request #2
//	poll A                  reply without rows: no number
//	poll B                  reply #1, with a row
//
// Calls and COMMITs are not polls, so their reply simply has the number of its request.
type counters map[counterKey]int

type counterKey struct {
	history.WorkerID
	name  string
	phase history.Phase
}

// number returns the numbers of an event, one for each of its names.
func (c counters) number(e history.Event) (numbers []int) {
	if e.Idle {
		if e.Phase == history.Reply {
			c.add(e.Operation, history.Request, -1) // its request no longer counts
		}
		return nil
	}
	for _, name := range e.Names {
		isPoll := e.Kind != history.ServiceCall && e.Kind != history.PeerCall && name != history.CommitName
		if e.Phase == history.Reply && !isPoll {
			numbers = append(numbers, e.At(history.Request).Nth(name))
			continue
		}
		key := counterKey{e.WorkerID, name, e.Phase}
		c[key]++
		numbers = append(numbers, c[key])
	}
	return numbers
}

// add changes the counter of each name under which an operation's request was counted.
func (c counters) add(op *history.Operation, phase history.Phase, change int) {
	for _, name := range op.Names[:len(op.Request.Numbers)] {
		c[counterKey{op.WorkerID, name, phase}] += change
	}
}

// CountMissingReplies counts the replies to queries as if they had come. A protocol calls it when no reply event will
// follow a request: the connection broke, or a fault dropped the request. Such a request never gives its number back,
// so without this call, all later replies would be one number behind their requests. Call it before the worker can
// retry. It skips nil, which stands for a message that is not an operation.
func (g *Gate) CountMissingReplies(requests ...*history.Operation) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	for _, op := range requests {
		if op != nil {
			g.counters.add(op, history.Reply, +1)
		}
	}
}
