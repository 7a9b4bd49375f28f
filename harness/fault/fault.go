package fault

import (
	"errors"
	"fmt"
	"slices"
	"sync"
)

// Target is a protocol's handle on one request or reply. A step chooses a Fault, the gate hands it to the protocol in
// a Decision, and Decision.ApplyTo calls exactly one method of the Target.
type Target interface {
	// Release lets it go on as if nothing had happened.
	Release()
	// Fail drops a request, and sends the worker an error. An open transaction fails, as after a real error. The code is
	// the protocol's own: an SQLSTATE, or an HTTP status. No step calls Fail on a reply.
	Fail(code string)
	Connection
}

// Connection is the part of Target that also works between two requests, when no event is held.
type Connection interface {
	// Blackhole keeps the connection open, but lets nothing more through.
	Blackhole()
	// Sever closes the connection without a reply.
	Sever()
}

// Fault is something that can go wrong with an event.
type Fault struct {
	// Name is what messages call the fault, such as "sever".
	Name string
	// Do applies the fault. It calls one method of its target.
	Do func(Target)
	// Times is how many events in a row get the fault: the held event, and the next ones with the same name, worker and
	// phase. 0 stands for 1.
	Times int
}

// Release is no real fault: it lets the event go on.
func Release() Fault { return Fault{Name: "release", Do: Target.Release} }

// Decision tells a protocol what to do with an event. The protocol calls ApplyTo, and then one of the Report methods.
// The scenario waits for that report, so the fault has happened before the next step starts. An event that was not
// held needs no report.
type Decision struct {
	// Abandoned means that nothing may go through any more: the worker is dead, or the run is over.
	Abandoned  bool
	fault      Fault
	breakpoint *Breakpoint // nil for an event that was not held
}

// ApplyTo applies the decision to its event.
func (d Decision) ApplyTo(target Target) {
	switch {
	case d.Abandoned:
		target.Blackhole()
	case d.fault.Do == nil:
		target.Release()
	default:
		d.fault.Do(target)
	}
}

// ReportApplied reports that the decision has taken effect.
func (d Decision) ReportApplied() { d.end(nil) }

// ReportTooLate reports that the connection or the worker ended first. It does nothing after ReportApplied.
func (d Decision) ReportTooLate(why error) { d.end(fmt.Errorf("%w: %w", ErrTooLate, why)) }

// ReportUnsupported reports why the protocol can't apply this fault to this event.
func (d Decision) ReportUnsupported(why error) { d.end(why) }

func (d Decision) end(failure error) {
	if d.breakpoint != nil {
		d.breakpoint.finish(failure)
	}
}

// Breakpoint holds one event until a fault is applied to it.
type Breakpoint struct {
	reached  chan struct{}
	missed   chan struct{}
	resolved chan struct{}
	done     chan struct{}
	once     sync.Once // guards failure, and the closing of done
	failure  error
	event    Event
	decision Decision
	// recordOnResolve delays the entry in the history. A Scheduler sets it, so that the history has the order that the
	// scenario chose, not the order of arrival.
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

// Missed is closed if this breakpoint will never be reached: its event has several names, and a breakpoint at another
// name took it.
func (b *Breakpoint) Missed() <-chan struct{} { return b.missed }

// Event is the event that was held. It is valid once Reached is closed.
func (b *Breakpoint) Event() Event { return b.event }

// Errors of Gate.Resolve.
var (
	ErrNotReached = errors.New("the breakpoint has not been reached")
	ErrResolved   = errors.New("the breakpoint has already been acted on")
)

func (b *Breakpoint) finish(failure error) {
	b.once.Do(func() {
		b.failure = failure
		close(b.done)
	})
}

// Done is closed when the fault has taken effect, or can't any more.
func (b *Breakpoint) Done() <-chan struct{} { return b.done }

// Failure is why the fault has not taken effect: an ErrTooLate, or the protocol's reason to refuse it. It is nil if the
// fault has taken effect. It is valid once Done is closed.
func (b *Breakpoint) Failure() error { return b.failure }

// ErrTooLate means that the connection or the worker ended before the fault could be applied.
var ErrTooLate = errors.New("nothing was left to act on")

// Breakpoints is the Policy of a scenario's `breakpoint` steps. Each breakpoint holds the event at its address.
type Breakpoints struct {
	breakpoints map[Address]*Breakpoint
	races       map[workerID][]Address // maps each racing worker to all addresses in its race: see Set
	// swaps renames the workers of a race (see names.go) as soon as one of them reaches the breakpoint, so that later
	// breakpoints match the new names. The Gate has its own copy, which changes only when the scenario reaches the race's
	// step: earlier steps may still be running, and they use the old names.
	swaps swaps
}

// NewBreakpoints makes a policy without breakpoints.
func NewBreakpoints() *Breakpoints {
	return &Breakpoints{breakpoints: map[Address]*Breakpoint{}, races: map[workerID][]Address{}, swaps: swaps{}}
}

// Set adds a breakpoint. Call it before any worker starts, so that no event can slip past. It fails if the address
// has a breakpoint already.
//
// For a race (`worker: [w1, w2]`), address is the event of w1, and rivals has that of w2. The first worker to arrive
// is held, and gets the name w1. A race must be the first breakpoint of its workers: scenario.Plan checks that. All
// other breakpoints of w1 and w2 are ignored until one of them wins, because only then is it known which worker is w1.
func (a *Breakpoints) Set(address Address, rivals ...Address) (*Breakpoint, error) {
	if a.breakpoints[address] != nil {
		return nil, fmt.Errorf("two breakpoints at one address: %s", address)
	}
	breakpoint := NewBreakpoint()
	a.breakpoints[address] = breakpoint
	if len(rivals) > 0 {
		all := append([]Address{address}, rivals...)
		for _, each := range all {
			a.races[each.id()] = all
		}
	}
	return breakpoint, nil
}

// Decide holds an event that has a breakpoint. If several of its names have one, the breakpoint at the first name holds
// the event, and the other breakpoints have missed it.
func (a *Breakpoints) Decide(e Event) *Breakpoint {
	if !e.isAddressable() || len(a.breakpoints) == 0 {
		return nil
	}
	if all := a.races[e.id()]; all != nil {
		if !slices.ContainsFunc(e.Addresses(), func(own Address) bool { return slices.Contains(all, own) }) {
			return nil
		}
		a.swaps.swap(all[0].id(), e.id()) // e wins the race, and takes the name that is listed first
		for _, each := range all {
			delete(a.races, each.id())
		}
	}
	var first *Breakpoint
	for _, address := range a.swaps.current(e).Addresses() {
		breakpoint := a.breakpoints[address]
		if breakpoint == nil {
			continue
		}
		delete(a.breakpoints, address)
		if first == nil {
			first = breakpoint
		} else {
			close(breakpoint.missed)
		}
	}
	return first
}
