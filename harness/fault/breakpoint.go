package fault

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"lostreply/harness/history"
)

// Address says which event a breakpoint waits for, such as the reply to the second "stripe.pay" of worker a.
type Address struct {
	history.WorkerID
	Event string // one of the operation's names
	Nth   int
	Phase history.Phase
	// InStream holds a streamed reply of a fake only after half of its events. It needs the Phase history.Reply.
	InStream bool
	// Empty selects the first write that matches no row (see history.Message.EmptyWrite). Such writes are not numbered,
	// so Nth is 0.
	Empty bool
	// Since optionally names another worker or a mark. Nth then counts from that worker's first event, or from the call
	// to Gate.Mark.
	Since string
	// Contains is an optional substring of the request. The breakpoint then holds the first matching event from Nth on,
	// so that a poll with the same name can't trigger it: see counters.
	Contains string
	// Step optionally gives the number of a step, from 1: see Gate.BeginStep. Nth then counts from that step on, over
	// all rivals, and only the events that have the Statement and Contains.
	Step int
	// Statement optionally is the history.Fingerprint of the query, or of the writes of a commit. It needs a Step.
	Statement string
}

// AfterFirstFault is the Address.Step of the last step of the first of two faults.
const AfterFirstFault = math.MaxInt32

// StreamPhase is what scenarios and output call the phase of an address that is InStream.
const StreamPhase = "stream"

// String writes an address as it appears in output: "a.1 stripe.pay#2 reply".
func (a Address) String() string {
	if a.InStream {
		a.Phase = StreamPhase
	}
	switch {
	case a.Step == AfterFirstFault:
		return fmt.Sprintf("%s %s#%d %s (%s)", a.WorkerID, a.Event, a.Nth, a.Phase,
			strings.TrimSpace("from the first fault "+a.Statement+" "+a.Contains))
	case a.Step > 0:
		return fmt.Sprintf("%s %s#%d %s (%s)", a.WorkerID, a.Event, a.Nth, a.Phase,
			strings.Join(strings.Fields(fmt.Sprint("from step ", a.Step, " ", a.Statement, " ", a.Contains)), " "))
	case a.Since != "":
		return fmt.Sprintf("%s %s#%d %s (since %s)", a.WorkerID, a.Event, a.Nth, a.Phase, a.Since)
	case a.Nth > 0:
		return fmt.Sprintf("%s %s#%d %s", a.WorkerID, a.Event, a.Nth, a.Phase)
	case a.Empty:
		return fmt.Sprintf("%s %s %s (empty: it matched no row)", a.WorkerID, a.Event, a.Phase)
	}
	return fmt.Sprintf("%s %s %s (idle: not counted)", a.WorkerID, a.Event, a.Phase)
}

// next returns the address of the next event of the same name.
func (a Address) next() Address {
	if !a.Empty { // empty writes have no number, so they all share one address
		a.Nth++
	}
	return a
}

// AddressesOf returns an event's addresses, one for each of its names.
func AddressesOf(e history.Event) []Address {
	addresses := make([]Address, len(e.Names))
	for i, name := range e.Names {
		addresses[i] = Address{WorkerID: e.WorkerID, Event: name, Nth: e.Nth(name), Phase: e.Phase, Empty: e.EmptyWrite}
	}
	return addresses
}

// isAddressable reports whether a `breakpoint` step can select an event: by its number, or as an empty write.
func isAddressable(e history.Event) bool { return !e.Idle || e.EmptyWrite }

// Breakpoint holds one event until an Action is applied to it.
type Breakpoint struct {
	// InStream asks the protocol to send the first half of a streamed reply before it calls Gate.Await.
	InStream bool

	reached  chan struct{}
	missed   chan struct{}
	resolved chan struct{}
	done     chan struct{}
	once     sync.Once // guards failure, and the closing of done
	failure  error
	event    history.Event      // as it arrived
	outcome  *history.Operation // as it is recorded once it is resolved
	address  Address            // which of the event's addresses has matched
	decision Decision
	// recordOnResolve adds the event to the history when it is resolved, not when it arrives. A Scheduler sets it, so
	// that the history has the order that the scenario chose.
	recordOnResolve bool
	hasHungUp       atomic.Pointer[func() bool] // see WatchWorker
}

// WatchWorker registers a function that reports whether the worker has closed the connection of the held event.
func (b *Breakpoint) WatchWorker(hasHungUp func() bool) { b.hasHungUp.Store(&hasHungUp) }

// WorkerDisconnected reports whether the worker has closed the connection of the held event, for example after a
// timeout.
func (b *Breakpoint) WorkerDisconnected() bool {
	hasHungUp := b.hasHungUp.Load()
	return hasHungUp != nil && (*hasHungUp)()
}

// NewBreakpoint makes a breakpoint that no event has reached.
func NewBreakpoint() *Breakpoint {
	return &Breakpoint{
		reached: make(chan struct{}), missed: make(chan struct{}), resolved: make(chan struct{}),
		done: make(chan struct{}),
	}
}

// Reached is closed when the breakpoint has held an event.
func (b *Breakpoint) Reached() <-chan struct{} { return b.reached }

// Missed is closed if this breakpoint will never be reached, because another one holds the same event by another name.
func (b *Breakpoint) Missed() <-chan struct{} { return b.missed }

// Event returns the event that was held. It is valid once Reached is closed.
func (b *Breakpoint) Event() history.Event { return b.event }

// WasReleased reports whether the event was forwarded without a fault. It is valid once the breakpoint is resolved.
func (b *Breakpoint) WasReleased() bool { return b.decision.action.Name == Release().Name }

// Errors of Gate.Resolve.
var (
	ErrNotReached = errors.New("the breakpoint has not been reached")
	ErrResolved   = errors.New("the breakpoint has already been acted on")
)

// GiveUp reports that no action can be applied to the held event any more. It closes Done.
func (b *Breakpoint) GiveUp(why error) { b.finish(fmt.Errorf("%w: %w", ErrTooLate, why)) }

func (b *Breakpoint) finish(failure error) {
	b.once.Do(func() {
		b.failure = failure
		close(b.done)
	})
}

// Done is closed when the action has taken effect, or can't any more.
func (b *Breakpoint) Done() <-chan struct{} { return b.done }

// Failure returns why the action has not taken effect: an ErrTooLate, or the protocol's reason to refuse it. It is nil
// if the fault has taken effect. It is valid once Done is closed.
func (b *Breakpoint) Failure() error { return b.failure }

// ErrTooLate means that the connection or the worker ended before the action could be applied.
var ErrTooLate = errors.New("nothing was left to act on")

// BreakpointSet is the Policy of a scenario's `breakpoint` steps. Each breakpoint holds the event at its address.
type BreakpointSet struct {
	byAddress map[Address]*Breakpoint   // breakpoints that have not been reached yet
	races     map[history.WorkerID]race // the race that a worker is in, until somebody wins it
	swaps     swaps                     // see race

	unnumbered map[string][]Address // by Address.Since, until that worker has its first event
	replies    map[Address]int      // replies so far, by worker and event name

	selectors    []*selector // the breakpoints with an Address.Step that have not been reached yet
	transactions history.Transactions
}

// NewBreakpointSet returns an empty set.
func NewBreakpointSet() *BreakpointSet {
	return &BreakpointSet{
		byAddress: map[Address]*Breakpoint{}, races: map[history.WorkerID]race{},
		unnumbered: map[string][]Address{}, replies: map[Address]int{},
	}
}

// Set adds a breakpoint. Call it before any worker starts, so that no event can slip past. It fails if the address
// has a breakpoint already.
//
// With rivals, the breakpoint is a race (see race). For `worker: [a, b]`, address is a's event, and rivals has b's.
func (b *BreakpointSet) Set(address Address, rivals ...Address) (*Breakpoint, error) {
	breakpoint := NewBreakpoint()
	breakpoint.InStream = address.InStream
	address.InStream = false // the event is the same as for a breakpoint at the reply
	if address.Step > 0 {
		s := &selector{address: address, workers: []history.WorkerID{address.WorkerID}, breakpoint: breakpoint}
		for _, rival := range rivals {
			s.workers = append(s.workers, rival.WorkerID)
		}
		b.selectors = append(b.selectors, s)
		return breakpoint, nil
	}
	if b.byAddress[address] != nil {
		return nil, fmt.Errorf("two breakpoints at one address: %s", address)
	}
	b.byAddress[address] = breakpoint
	if address.Since != "" {
		b.unnumbered[address.Since] = append(b.unnumbered[address.Since], address)
	}
	if len(rivals) > 0 {
		all := append(race{address}, rivals...)
		for i, each := range all {
			all[i].InStream = false
			b.races[each.WorkerID] = all
		}
	}
	return breakpoint, nil
}

// Decide holds an event that has a breakpoint. If several of its names have one, the breakpoint at the first name holds
// the event, and the other breakpoints have missed it.
func (b *BreakpointSet) Decide(e history.Event) *Breakpoint {
	var reached []*selector
	if len(b.selectors) > 0 {
		reached = b.selectorsAt(e)
	}
	first := b.decideByNumber(e)
	for _, s := range reached {
		if first == nil {
			first = b.hold(s, e)
		} else {
			close(s.breakpoint.missed)
		}
	}
	return first
}

// decideByNumber is Decide for the addresses without a Step.
func (b *BreakpointSet) decideByNumber(e history.Event) *Breakpoint {
	if len(b.unnumbered) > 0 {
		b.number(e)
	}
	if !isAddressable(e) || len(b.byAddress) == 0 {
		return nil
	}
	if race := b.races[e.WorkerID]; race != nil {
		if !race.isWonBy(e) {
			return nil // the race is this worker's first breakpoint: scenario.Plan refuses any before it
		}
		b.endRace(race, e.WorkerID)
	}
	var first *Breakpoint
	for _, address := range AddressesOf(e) {
		key := address
		key.WorkerID = b.swaps.of(e.WorkerID) // the winner of a race gets the breakpoints of the worker listed first
		key = b.withText(key, e)
		breakpoint := b.byAddress[key]
		if breakpoint == nil {
			continue
		}
		delete(b.byAddress, key)
		if first == nil {
			first, breakpoint.address = breakpoint, address
		} else {
			close(breakpoint.missed)
		}
	}
	return first
}

// withText returns the address of a breakpoint that matches e by a substring of its request (Address.Contains). If
// there is none, it returns own, the event's address.
func (b *BreakpointSet) withText(own Address, e history.Event) Address {
	for wanted := range b.byAddress {
		like := own
		like.Nth, like.Contains = wanted.Nth, wanted.Contains
		if wanted.Contains != "" && wanted == like && own.Nth >= wanted.Nth && e.Operation.Contains(wanted.Contains) {
			return wanted
		}
	}
	return own
}

// number converts the breakpoints whose Address.Since is the event's worker to absolute numbers, and counts the event.
// For example, after 12 commits, "the first commit since" becomes commit#13.
func (b *BreakpointSet) number(e history.Event) {
	b.beginCounting(e.Worker)
	for _, name := range e.Names {
		if e.Phase == history.Reply && !e.Idle {
			b.replies[Address{WorkerID: e.WorkerID, Event: name}]++
		}
	}
}

func (b *BreakpointSet) beginCounting(since string) {
	for _, relative := range b.unnumbered[since] {
		absolute := relative
		absolute.Since, absolute.Nth = "", relative.Nth+b.replies[Address{WorkerID: relative.WorkerID, Event: relative.Event}]
		if b.byAddress[absolute] == nil {
			b.byAddress[absolute] = b.byAddress[relative]
		} else {
			close(b.byAddress[relative].missed)
		}
		delete(b.byAddress, relative)
	}
	delete(b.unnumbered, since)
}

// Mark starts counting events for the breakpoints whose Address.Since is name.
func (g *Gate) Mark(name string) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if set := g.breakpointSet(); set != nil {
		set.beginCounting(name)
	}
}

// breakpointSet returns the policy of the `breakpoint` steps, or nil if the gate has none.
func (g *Gate) breakpointSet() *BreakpointSet {
	policy := g.policy
	if scheduler, isScheduler := policy.(*Scheduler); isScheduler {
		policy = scheduler.fallback
	}
	set, _ := policy.(*BreakpointSet)
	return set
}

// race is a breakpoint for several identical workers, such as `breakpoint: {worker: [a, b], …}`. It has one address for
// each worker, in the order of the step. The worker that reaches its address first wins, and is held.
//
// The author of a scenario can't know who will win, but wants to write "kill the winner". So in later steps, `a` means
// the winner. If b wins, the two workers swap names. Protocols know nothing of this: they always report the name that a
// worker had at its start.
//
// Workers don't wait for the scenario, so b may win while an earlier step is still running. The swap therefore has two
// stages, so the BreakpointSet and the Gate each keep their own swaps:
//
//  1. b wins. From now on, the BreakpointSet applies a's breakpoints to b's events, and the other way round. This can't
//     wait, because the loser may reach its next breakpoint at any time. Steps still see the old names.
//  2. The scenario gets to the `breakpoint` step, which calls Gate.SwapNames. From now on, steps see the new names.
type race []Address

func (r race) isWonBy(e history.Event) bool {
	return slices.ContainsFunc(AddressesOf(e), func(own Address) bool { return slices.Contains(r, own) })
}

func (b *BreakpointSet) endRace(r race, winner history.WorkerID) {
	for _, each := range r {
		delete(b.races, each.WorkerID)
	}
	b.swaps = b.swaps.with(winner, r[0].WorkerID)
}

// swaps maps a worker's original name to its current one. Two workers exchange names if the one listed later reaches
// their shared breakpoint first: see race. The map is immutable, so it can be read without a lock.
type swaps map[history.WorkerID]history.WorkerID

func (s swaps) with(a, b history.WorkerID) swaps {
	more := swaps{}
	maps.Copy(more, s)
	more[a], more[b] = b, a
	return more
}

func (s swaps) of(id history.WorkerID) history.WorkerID { return cmp.Or(s[id], id) }

func (s swaps) apply(e history.Event) history.Event {
	if id := s.of(e.WorkerID); id != e.WorkerID {
		op := *e.Operation
		op.WorkerID = id
		return op.At(e.Phase)
	}
	return e
}
