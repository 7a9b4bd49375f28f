package fault

import "slices"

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

func (r race) isWonBy(e Event) bool {
	return slices.ContainsFunc(e.Addresses(), func(own Address) bool { return slices.Contains(r, own) })
}

func (b *BreakpointSet) endRace(r race, winner WorkerID) {
	for _, each := range r {
		delete(b.races, each.WorkerID())
	}
	b.swaps.add(winner, r[0].WorkerID())
}

// SwapNames gives the winner of a race the name that the step lists first, and the other way round. From now on,
// History, Watch and PendingRepeat show the new names, also for earlier events. Methods that take a worker's name, such
// as MarkDead, still want the name that it had at its start.
func (g *Gate) SwapNames(winner, listedFirst WorkerID) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.swaps.add(winner, listedFirst)
}

// WithCurrentName applies SwapNames to an event that did not come from History, such as Breakpoint.Event.
func (g *Gate) WithCurrentName(e Event) Event {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return g.swaps.apply(e)
}

// swaps maps the name that a worker had at its start to its name after the race.
type swaps map[WorkerID]WorkerID

func (s swaps) add(a, b WorkerID) { s[a], s[b] = b, a }

func (s swaps) apply(e Event) Event {
	if other, swapped := s[e.WorkerID()]; swapped {
		e.Worker, e.Incarnation = other.Worker, other.Incarnation
	}
	return e
}

func (s swaps) applyToAddress(a Address) Address {
	if other, swapped := s[a.WorkerID()]; swapped {
		a.Worker, a.Incarnation = other.Worker, other.Incarnation
	}
	return a
}
