package fault

import (
	"cmp"
	"encoding/json"
	"slices"
)

// Number is the number of an event among the events with the same name.
type Number struct {
	Name string
	Nth  int // from 1
}

// Numbers has a number for each name of an event. In JSON it is an object. In memory it is a list, because every event
// has one, and a map costs ten times as much.
type Numbers []Number

// Of returns the event's number for a name. It returns 0 if the event has no such name, or was not counted.
func (n Numbers) Of(name string) int {
	for _, number := range n {
		if number.Name == name {
			return number.Nth
		}
	}
	return 0
}

// MarshalJSON writes the numbers as an object, by name.
func (n Numbers) MarshalJSON() ([]byte, error) {
	byName := make(map[string]int, len(n))
	for _, number := range n {
		byName[number.Name] = number.Nth
	}
	return json.Marshal(byName)
}

// UnmarshalJSON reads what MarshalJSON wrote. Its errors are those of encoding/json.
func (n *Numbers) UnmarshalJSON(text []byte) error {
	var byName map[string]int
	if err := json.Unmarshal(text, &byName); err != nil {
		return err
	}
	*n = nil
	for name, nth := range byName {
		*n = append(*n, Number{Name: name, Nth: nth})
	}
	slices.SortFunc(*n, func(a, b Number) int { return cmp.Compare(a.Name, b.Name) })
	return nil
}

// counters number the events. There is one for each worker, name and phase.
//
// Idle queries must not count, or the numbers would depend on how often a worker polls. But usually only the reply
// shows that a query is idle. So every request is counted at first, and an idle reply undoes that:
//
//	poll    request #1    reply: no rows, no number
//	poll    request #1    reply: no rows, no number
//	poll    request #1    reply #1: one row
//	poll    request #2    ...
//
// The replies have their own counter because a worker may poll on two connections at once. If request #1 finds nothing
// and request #2 finds a row, that reply is still the first with a row, and must be reply #1. With such a worker, only
// breakpoints at the reply are exact.
type counters map[counterKey]int

type counterKey struct {
	workerID
	name  string
	phase Phase
}

// number returns the numbers of an event. If e is a reply, e.Nth has the numbers of its request.
func (c counters) number(e Event) Numbers {
	if e.Kind != Query && e.Nth != nil { // a call is never idle, so its reply needs no counter
		return e.Nth
	}
	if e.Idle {
		c.add(e.id(), e.Nth, Request, -1)
		return nil
	}
	var numbers Numbers
	for _, name := range e.Names {
		nth := e.Nth.Of(name)
		// Nor does the reply to a COMMIT need one: its request is counted only if it is known not to be idle.
		if isCommitReply := name == CommitName && nth != 0; !isCommitReply {
			key := counterKey{e.id(), name, e.Phase}
			c[key]++
			nth = c[key]
		}
		numbers = append(numbers, Number{Name: name, Nth: nth})
	}
	return numbers
}

// add changes the counter of each name in numbers.
func (c counters) add(worker workerID, numbers Numbers, phase Phase, change int) {
	for _, number := range numbers {
		c[counterKey{worker, number.Name, phase}] += change
	}
}

// CountMissingReply is for a query that gets no reply event, such as one that never reached the server. It skips one
// reply number, so that the next request and its reply have the same number. Call it before the worker can send its
// next request.
func (g *Gate) CountMissingReply(worker string, incarnation int, requestNumbers Numbers) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.counters.add(workerID{worker, incarnation}, requestNumbers, Reply, +1)
}
