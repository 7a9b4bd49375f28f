package fault

import (
	"errors"
	"fmt"
	"sync"
)

// Breakpoint holds one event until an Action is applied to it.
type Breakpoint struct {
	reached  chan struct{}
	missed   chan struct{}
	resolved chan struct{}
	done     chan struct{}
	once     sync.Once // guards failure, and the closing of done
	failure  error
	event    Event
	address  Address // which of the event's addresses has matched
	decision Decision
	// recordOnResolve adds the event to the history when it is resolved, not when it arrives. A Scheduler sets it, so
	// that the history has the order that the scenario chose.
	recordOnResolve bool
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

// Event is the event that was held. It is valid once Reached is closed.
func (b *Breakpoint) Event() Event { return b.event }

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

// Failure is why the action has not taken effect: an ErrTooLate, or the protocol's reason to refuse it. It is nil if
// the fault has taken effect. It is valid once Done is closed.
func (b *Breakpoint) Failure() error { return b.failure }

// ErrTooLate means that the connection or the worker ended before the action could be applied.
var ErrTooLate = errors.New("nothing was left to act on")

// BreakpointSet is the Policy of a scenario's `breakpoint` steps. Each breakpoint holds the event at its address.
type BreakpointSet struct {
	byAddress map[Address]*Breakpoint // those that are not reached yet
	races     map[WorkerID]race       // the race that a worker is in, until somebody wins it
	swaps     swaps                   // see race.go
}

// NewBreakpointSet makes a policy without breakpoints.
func NewBreakpointSet() *BreakpointSet {
	return &BreakpointSet{byAddress: map[Address]*Breakpoint{}, races: map[WorkerID]race{}, swaps: swaps{}}
}

// Set adds a breakpoint. Call it before any worker starts, so that no event can slip past. It fails if the address
// has a breakpoint already.
//
// With rivals, the breakpoint is a race (see race.go). For `worker: [a, b]`, address is a's event, and rivals has b's.
func (b *BreakpointSet) Set(address Address, rivals ...Address) (*Breakpoint, error) {
	if b.byAddress[address] != nil {
		return nil, fmt.Errorf("two breakpoints at one address: %s", address)
	}
	b.byAddress[address] = NewBreakpoint()
	if len(rivals) > 0 {
		all := append(race{address}, rivals...)
		for _, each := range all {
			b.races[each.WorkerID()] = all
		}
	}
	return b.byAddress[address], nil
}

// Decide holds an event that has a breakpoint. If several of its names have one, the breakpoint at the first name holds
// the event, and the other breakpoints have missed it.
func (b *BreakpointSet) Decide(e Event) *Breakpoint {
	if !e.isAddressable() || len(b.byAddress) == 0 {
		return nil
	}
	if race := b.races[e.WorkerID()]; race != nil {
		if !race.isWonBy(e) {
			return nil // the race is this worker's first breakpoint: scenario.Plan refuses any before it
		}
		b.endRace(race, e.WorkerID())
	}
	var first *Breakpoint
	for _, address := range e.Addresses() {
		key := b.swaps.applyToAddress(address) // the winner of a race gets the breakpoints of the worker listed first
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
