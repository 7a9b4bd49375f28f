package fault

import (
	"errors"
	"fmt"
	"slices"
	"sync"
)

// Target is a request or response that a Decision is applied to. Each protocol has its own type for it. A fault calls
// exactly one of its methods.
type Target interface {
	// Forward lets it go on as if nothing had happened.
	Forward()
	// Answer sends the worker an error in place of the real answer. The code is the protocol's own: an SQLSTATE, or an
	// HTTP status.
	Answer(code string)
	Connection
}

// Connection has the faults that need no held event: `sever` and `blackhole` can also hit a connection between two
// requests.
type Connection interface {
	// Silence keeps the connection open, but lets nothing more through.
	Silence()
	// Close closes the connection without an answer.
	Close()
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
func Release() Fault { return Fault{Name: "release", Do: Target.Forward} }

// Decision is what the gate tells a protocol to do with an event. The protocol calls On, and then Applied, Lost or
// Refused. The step that asked for the fault waits for that call, so that the next step finds the fault's effect. For
// an event that was not held, Applied, Lost and Refused do nothing and can be left out.
type Decision struct {
	// Abandoned means that nothing may go through any more: the worker is dead, or the run is over.
	Abandoned  bool
	fault      Fault
	breakpoint *Breakpoint // nil for an event that was not held
}

// On applies the decision to its event.
func (d Decision) On(target Target) {
	switch {
	case d.Abandoned:
		target.Silence()
	case d.fault.Do == nil:
		target.Forward()
	default:
		d.fault.Do(target)
	}
}

// Applied reports that the decision has taken effect.
func (d Decision) Applied() { d.end(nil) }

// Lost reports why the decision can't take effect any more. It does nothing after Applied.
func (d Decision) Lost(why error) { d.end(fmt.Errorf("%w: %w", ErrLost, why)) }

// Refused reports why the protocol can't apply this fault to this event.
func (d Decision) Refused(why error) { d.end(why) }

func (d Decision) end(failure error) {
	if d.breakpoint != nil {
		d.breakpoint.finish(failure)
	}
}

// Breakpoint stops one event until a fault is applied to it.
type Breakpoint struct {
	reached  chan struct{}
	missed   chan struct{}
	resolved chan struct{}
	done     chan struct{}
	once     sync.Once // guards failure, and the closing of done
	failure  error
	late     bool // the event is recorded when the breakpoint is resolved, not when the event arrives
	event    Event
	decision Decision
}

// NewBreakpoint makes a breakpoint that no event has reached.
func NewBreakpoint() *Breakpoint {
	return &Breakpoint{
		reached: make(chan struct{}), missed: make(chan struct{}), resolved: make(chan struct{}),
		done: make(chan struct{}),
	}
}

// Reached is closed when the breakpoint has stopped an event.
func (h *Breakpoint) Reached() <-chan struct{} { return h.reached }

// Missed is closed when another breakpoint has stopped the event, by another of its names. Nothing can reach this
// breakpoint then.
func (h *Breakpoint) Missed() <-chan struct{} { return h.missed }

// Event is the event that was stopped. It is valid once Reached is closed.
func (h *Breakpoint) Event() Event { return h.event }

// Errors of Gate.Resolve.
var (
	ErrNotReached = errors.New("the breakpoint has not been reached")
	ErrResolved   = errors.New("the breakpoint has already been acted on")
)

func (h *Breakpoint) finish(failure error) {
	h.once.Do(func() {
		h.failure = failure
		close(h.done)
	})
}

// Done is closed when the fault has taken effect, or can't any more.
func (h *Breakpoint) Done() <-chan struct{} { return h.done }

// Failure is why the fault has not taken effect: an ErrLost, or the protocol's reason to refuse it. It is nil if the
// fault has taken effect. It is valid once Done is closed.
func (h *Breakpoint) Failure() error { return h.failure }

// ErrLost means that the connection or the worker ended before the fault could be applied.
var ErrLost = errors.New("nothing was left to act on")

// ArmedBreakpoints is the policy of a scenario's `breakpoint` steps: each breakpoint stops the event at its address.
// All breakpoints are armed before any worker starts, so that no event can come before its breakpoint. Workers in a
// `schedule` step have a Scheduler.
type ArmedBreakpoints struct {
	breakpoints map[Address]*Breakpoint
	races       map[workerID][]Address // the addresses of the breakpoint for which a worker races with others
	names       names                  // of the workers that have raced
}

// NewArmedBreakpoints makes a policy without breakpoints.
func NewArmedBreakpoints() *ArmedBreakpoints {
	return &ArmedBreakpoints{breakpoints: map[Address]*Breakpoint{}, races: map[workerID][]Address{}, names: names{}}
}

// Arm adds a breakpoint. Call it before the first event reaches the gate. It fails if the address has a breakpoint
// already: only one of the two could stop the event.
//
// With rivals, the breakpoint stops the first of these events, each of another worker. That worker then takes the name
// of the first address, for all other breakpoints: see Gate.Exchange. Until then, no other breakpoint stops these
// workers.
func (a *ArmedBreakpoints) Arm(address Address, rivals ...Address) (*Breakpoint, error) {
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

// Decide stops an event that has a breakpoint. If several of its names have one, the breakpoint at the first name stops
// the event, and the other breakpoints have missed it.
func (a *ArmedBreakpoints) Decide(e Event) *Breakpoint {
	if !e.canBeHeld() || len(a.breakpoints) == 0 {
		return nil
	}
	if all := a.races[e.id()]; all != nil {
		if !slices.ContainsFunc(e.Addresses(), func(own Address) bool { return slices.Contains(all, own) }) {
			return nil
		}
		a.names.exchange(all[0].id(), e.id())
		for _, each := range all {
			delete(a.races, each.id())
		}
	}
	var stopping *Breakpoint
	for _, address := range a.names.told(e).Addresses() {
		breakpoint := a.breakpoints[address]
		if breakpoint == nil {
			continue
		}
		delete(a.breakpoints, address)
		if stopping == nil {
			stopping = breakpoint
		} else {
			close(breakpoint.missed)
		}
	}
	return stopping
}
