package fault

import "slices"

// record adds an event to the history.
func (g *Gate) record(e *Event) {
	e.Sequence = g.history.count + 1
	g.history.add(*e)
	g.notify(g.swaps.apply(*e))
	if g.changed != nil {
		close(g.changed)
		g.changed = nil
	}
}

// Recorded returns the number of events in the history.
func (g *Gate) Recorded() int {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return g.history.count
}

// History returns a copy of all events so far, in order.
func (g *Gate) History() []Event {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	all := g.history.all()
	if len(g.swaps) > 0 {
		for i := range all {
			all[i] = g.swaps.apply(all[i])
		}
	}
	return all
}

// Changed returns a channel that is closed when the next event is recorded. Call it before History, or an event between
// the two calls is missed.
func (g *Gate) Changed() <-chan struct{} {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if g.changed == nil {
		g.changed = make(chan struct{})
	}
	return g.changed
}

// watch waits for an event.
type watch struct {
	match   func(Event) bool
	matched chan struct{}
}

// Watch returns a channel that is closed when the next matching event is recorded. That happens before the protocol
// forwards the request or reply. The gate calls match under its lock, so match must not block.
func (g *Gate) Watch(match func(Event) bool) <-chan struct{} {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	matched := make(chan struct{})
	g.watches = append(g.watches, watch{match: match, matched: matched})
	return matched
}

// notify closes the channels of the watches that the event matches, and forgets these watches.
func (g *Gate) notify(e Event) {
	waiting := g.watches[:0]
	for _, each := range g.watches {
		if each.match(e) {
			close(each.matched)
		} else {
			waiting = append(waiting, each)
		}
	}
	g.watches = waiting
}

// history is a list of events, in pages. A single list would be copied again and again as it grows, while every worker
// waits.
type history struct {
	pages [][]Event
	count int
}

// pageSize is how many events fit on a page.
const pageSize = 1024

// pagesWithRaw is how many of the latest pages keep Event.Raw. Older pages drop it to save memory, so reports show
// these events without their Text.
const pagesWithRaw = 16

func (h *history) add(e Event) {
	last := len(h.pages) - 1
	if last < 0 || len(h.pages[last]) == pageSize {
		h.pages = append(h.pages, make([]Event, 0, pageSize))
		last++
		if last >= pagesWithRaw {
			old := h.pages[last-pagesWithRaw]
			for i := range old {
				old[i].Raw = nil
			}
		}
	}
	h.pages[last] = append(h.pages[last], e)
	h.count++
}

// all returns a copy, which the caller can change.
func (h *history) all() []Event { return slices.Concat(h.pages...) }
