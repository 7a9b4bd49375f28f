package fault

// repeat is what remains of a step such as `sever: {worker: a, times: 3}` after the held event. The worker's next two
// events with the same name and phase get the same action, without being held.
type repeat struct {
	action Action
	origin *Breakpoint // where the action was applied first
	left   int         // how many events are still to get the action
}

// next is the address of the next event of the same name.
func (a Address) next() Address {
	if !a.Empty { // empty writes have no number, so they all share one address
		a.Nth++
	}
	return a
}

// PendingRepeat reports whether the action at a breakpoint has hit fewer events than its Times. If so, next is the
// event that it still waits for. A scenario that ends like this is inconclusive.
func (g *Gate) PendingRepeat(breakpoint *Breakpoint) (next Address, pending bool) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	for next, again := range g.repeats {
		if again.origin == breakpoint {
			return g.swaps.applyToAddress(next), true
		}
	}
	return Address{}, false
}

// repeatedAction returns the repeated action that an event gets. If there is none, it returns the zero Action, which
// ApplyTo treats as Release.
func (g *Gate) repeatedAction(e Event) Action {
	if !e.isAddressable() || len(g.repeats) == 0 {
		return Action{}
	}
	for _, address := range e.Addresses() {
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
