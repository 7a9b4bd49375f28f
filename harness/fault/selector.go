package fault

import (
	"slices"

	"lostreply/harness/history"
)

// This file implements the addresses that have a Step. They count only the events that are like the wanted one, so
// other threads, other instances and earlier steps don't shift their numbers.

// Counter numbers the events that an address selects. The gate uses it during a run, and a search replays an earlier
// run through it to find an event's number. See counters for how idle queries are counted.
type Counter struct {
	Phase history.Phase
	// After is the number of events that were recorded before the address's step began.
	After int
	count int
}

// Number counts the request or the reply of a selected operation. It returns the event's number, or 0 if a breakpoint
// at c.Phase can't hold it.
func (c *Counter) Number(e history.Event) int {
	isReply := e.Phase == history.Reply
	switch {
	case c.Phase == history.Request && e.Observed: // only its reply shows whether SQLite has committed anything
		if !isReply {
			return c.count + 1
		}
		if !e.Idle {
			c.count++
		}
	case e.Phase == c.Phase && !e.Idle:
		c.count++
		return c.count
	case c.Phase == history.Request && isReply && e.Idle && !e.Request.Idle && e.Request.Sequence > c.After:
		c.count--
	}
	return 0
}

// Selects reports whether the queries that an event stands for have the address's Statement and Contains: see
// history.Transactions.StatementsOf.
func (a Address) Selects(statements []*history.Operation) bool {
	hasText := func(op *history.Operation) bool { return op.Contains(a.Contains) }
	return (a.Statement == "" || history.Fingerprint(statements) == a.Statement) &&
		(a.Contains == "" || slices.ContainsFunc(statements, hasText))
}

// selector is the state of a breakpoint whose address has a Step.
type selector struct {
	address    Address
	workers    []history.WorkerID // that of the address, and its rivals
	breakpoint *Breakpoint
	counter    *Counter // nil until the step begins
}

// BeginStep starts counting events for the breakpoints whose Address.Step is number.
func (g *Gate) BeginStep(number int) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if set := g.breakpointSet(); set != nil {
		for _, s := range set.selectors {
			if s.address.Step == number {
				s.counter = &Counter{Phase: s.address.Phase, After: g.record.Events()}
			}
		}
	}
}

// selectorsAt counts an event for each selector, and removes and returns those that want to hold it.
func (b *BreakpointSet) selectorsAt(e history.Event) (reached []*selector) {
	b.selectors = slices.DeleteFunc(b.selectors, func(s *selector) bool {
		isReached := s.counter != nil && e.Has(s.address.Event) && slices.Contains(s.workers, b.swaps.of(e.WorkerID)) &&
			s.address.Selects(b.transactions.StatementsOf(e.Operation)) && s.counter.Number(e) == s.address.Nth
		if isReached {
			reached = append(reached, s)
		}
		return isReached
	})
	b.transactions.Observe(e)
	return reached
}

// hold returns the breakpoint of a selector that e has reached.
func (b *BreakpointSet) hold(s *selector, e history.Event) *Breakpoint {
	if len(s.workers) > 1 {
		b.swaps = b.swaps.with(e.WorkerID, s.address.WorkerID)
	}
	s.breakpoint.address = AddressesOf(e)[slices.Index(e.Names, s.address.Event)]
	return s.breakpoint
}
