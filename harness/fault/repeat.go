package fault

// repeat is a fault that also hits the next events with the same name, without holding them.
type repeat struct {
	fault Fault
	first Address // of the held event
	left  int     // how many events are still to get the fault
}

// Repeat sets the fault up for the next fault.Times-1 events of the same name. Call it before Resolve, or the
// next event may pass without the fault.
func (g *Gate) Repeat(held Address, fault Fault) {
	if fault.Times < 2 {
		return
	}
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.repeats[held.next()] = repeat{fault: fault, first: held, left: fault.Times - 1}
}

// next is the address of the next event of the same name.
func (a Address) next() Address {
	if !a.Empty { // empty events have no number, so they all share one address
		a.Nth++
	}
	return a
}

// PendingRepeat returns the address of the next event that a repeated fault is to hit, if any. Pass the same address
// as to Repeat.
func (g *Gate) PendingRepeat(held Address) (next Address, pending bool) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	for next, again := range g.repeats {
		if again.first == held {
			return next, true
		}
	}
	return Address{}, false
}

// repeated returns the repeated fault that an event gets. If there is none, it returns the zero Fault, which ApplyTo
// treats as Release.
func (g *Gate) repeated(e Event) Fault {
	if !e.isAddressable() || len(g.repeats) == 0 {
		return Fault{}
	}
	for _, address := range e.Addresses() {
		if again, found := g.repeats[address]; found {
			delete(g.repeats, address)
			if again.left--; again.left > 0 {
				g.repeats[address.next()] = again
			}
			return again.fault
		}
	}
	return Fault{}
}
