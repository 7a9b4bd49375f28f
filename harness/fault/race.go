package fault

import "slices"

// race is a breakpoint for several workers, such as `breakpoint: {worker: [a, b], …}`. It has one address for each
// worker, in the order of the step. The worker that reaches its address first wins, and is held.
//
// The author of the scenario can't know who will win, but wants to write "kill the winner". So in all later steps, `a`
// means the winner. If b wins, the steps call it `a`, but its events still arrive as b's. So lostreply translates in
// both directions:
//
//   - From steps to events: endRace moves the breakpoints that were written for `a` to b, and the other way round.
//     endRace runs as soon as b wins, because the loser may reach its next breakpoint at any time.
//   - From events to steps: after SwapNames, the history shows b's events as those of `a`. SwapNames runs only when the
//     scenario gets to the `breakpoint` step, because earlier steps still use the old names.
//
// Before the race, a scenario may not hold, kill or signal these workers. scenario.Plan checks that.
type race []Address

func (r race) isWonBy(e Event) bool {
	return slices.ContainsFunc(e.Addresses(), func(own Address) bool { return slices.Contains(r, own) })
}

// endRace exchanges the breakpoints of the winner and of the worker that is listed first.
func (b *BreakpointSet) endRace(r race, winner workerID) {
	for _, each := range r {
		delete(b.races, each.id())
	}
	exchange := swaps{r[0].id(): winner, winner: r[0].id()}
	moved := map[Address]*Breakpoint{}
	for address, breakpoint := range b.byAddress {
		moved[exchange.applyToAddress(address)] = breakpoint
	}
	b.byAddress = moved
}

// SwapNames swaps the names of the worker that won a race and the worker that the step lists first.
//
// The swap affects only what the gate reports to steps: History (earlier events too), Watch and PendingRepeat.
// The other methods, such as Arrive and MarkDead, still take the name with which a worker started.
func (g *Gate) SwapNames(winner Event, listedFirst Address) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.swaps[winner.id()], g.swaps[listedFirst.id()] = listedFirst.id(), winner.id()
}

// WithCurrentName applies SwapNames to an event that did not come from History, such as Breakpoint.Event.
func (g *Gate) WithCurrentName(e Event) Event {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return g.swaps.apply(e)
}

// swaps maps a worker to the one with which it has changed places.
type swaps map[workerID]workerID

func (s swaps) apply(e Event) Event {
	if other, swapped := s[e.id()]; swapped {
		e.Worker, e.Incarnation = other.worker, other.incarnation
	}
	return e
}

func (s swaps) applyToAddress(a Address) Address {
	if other, swapped := s[a.id()]; swapped {
		a.Worker, a.Incarnation = other.worker, other.incarnation
	}
	return a
}
