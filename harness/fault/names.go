package fault

// names has the incarnations of workers that have another name than at their start, with the incarnation whose name
// they have.
type names map[workerID]workerID

// exchange gives two incarnations each other's name. Neither may have another name yet.
func (n names) exchange(one, other workerID) {
	if one != other {
		n[one], n[other] = other, one
	}
}

// told is the event with its worker's present name.
func (n names) told(e Event) Event {
	if now, renamed := n[e.id()]; renamed {
		e.Worker, e.Incarnation = now.worker, now.incarnation
	}
	return e
}

// Exchange gives the worker of an event the name in an address, and gives the worker with that name the other's. The
// history then has the new names, also for earlier events. Protocols still report events by a worker's name at its
// start, and MarkDead, IsHolding and ReleaseAll take that name, too.
func (g *Gate) Exchange(e Event, as Address) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.names.exchange(e.id(), as.id())
}

// Told is an event with its worker's present name.
func (g *Gate) Told(e Event) Event {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return g.names.told(e)
}
