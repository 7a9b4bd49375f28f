package fault

import "slices"

// race is a breakpoint for several workers, such as `breakpoint: {worker: [w1, w2], …}`. It has one address for each
// worker, in the order of the step. The worker that reaches its address first wins, and is held.
//
// The rest of the scenario refers to the winner as w1. So if w2 wins, two things must change:
//
//   - Their breakpoints: see endRace. This happens at once, because the loser keeps running.
//   - Their names: see SwapNames. This waits until the scenario gets to the step, because their `start` step may still
//     be waiting for them under the old names.
//
// Until somebody wins, it is unknown which worker is w1. So scenario.Plan refuses a scenario in which an earlier step
// holds, kills or signals one of them.
type race []Address

func (r race) isWonBy(e Event) bool {
	return slices.ContainsFunc(e.Addresses(), func(own Address) bool { return slices.Contains(r, own) })
}

// endRace exchanges the breakpoints of the winner and of the worker that is listed first.
func (b *Breakpoints) endRace(r race, winner workerID) {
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

// SwapNames swaps the names of the worker that won a race and the worker that the step lists first. From then on,
// History (earlier events too), Watch and PendingRepeat give the new names.
//
// Arrive, MarkDead and the other methods still take the name with which the worker started.
// Protocols know only that name, and fixture.Worker remembers it.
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
