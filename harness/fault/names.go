package fault

// `breakpoint: {worker: [w1, w2]}` holds whichever worker comes first. Later steps need one name for that worker, so it
// is always called w1. If w2 came first, the two swap names.

// swaps maps a worker's original name to its current one.
type swaps map[workerID]workerID

// swap swaps the names of two workers. A worker never swaps twice: scenario.Plan refuses a second race for it.
func (s swaps) swap(one, other workerID) {
	if one != other {
		s[one], s[other] = other, one
	}
}

// current returns the event with its worker's current name.
func (s swaps) current(e Event) Event {
	if now, swapped := s[e.id()]; swapped {
		e.Worker, e.Incarnation = now.worker, now.incarnation
	}
	return e
}

// SwapNames swaps the names of the worker that won a race and the worker that the step lists first. Afterwards,
// History (also for earlier events), Watch and WithCurrentName give the new names. Pass new names to Repeat and
// PendingRepeat, and original names to all other methods.
func (g *Gate) SwapNames(winner Event, listedFirst Address) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.swaps.swap(winner.id(), listedFirst.id())
}

// WithCurrentName returns the event with its worker's current name.
func (g *Gate) WithCurrentName(e Event) Event {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return g.swaps.current(e)
}
