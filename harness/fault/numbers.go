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

// counters number the events. Each worker has two counters for each name:
//
//   - Requests. Each request adds one. If its reply turns out to be idle, one is subtracted again.
//   - Replies to queries. Each reply that is not idle adds one.
//
// If a worker sends one query at a time, a request and its reply get the same number. The second counter is for a
// worker that polls on two connections at once. In this example, the first reply with a row is #1, although its request
// was #2:
//
//	event                    number   request counter   reply counter
//	poll A, request          #1       1                 0
//	poll B, request          #2       2                 0
//	poll A, reply, no row    none     1                 0
//	poll B, reply, one row   #1       1                 1
//	poll C, request          #2       2                 1
//
// As B and C show, a request number can occur again. A breakpoint holds only the first event with its number.
//
// Calls and COMMITs don't use the reply counter. Their reply has the number of their request, if that has one.
type counters map[counterKey]int

type counterKey struct {
	workerID
	name  string
	phase Phase
}

// numberRequest gives a request the next number for each of its names.
func (c counters) numberRequest(e Event) (numbers Numbers) {
	if e.Idle { // a COMMIT or ROLLBACK; other queries are known to be idle only at their reply
		return nil
	}
	for _, name := range e.Names {
		numbers = append(numbers, c.next(e, name))
	}
	return numbers
}

// numberReply returns the numbers of a reply.
func (c counters) numberReply(e Event) (numbers Numbers) {
	if e.Idle {
		c.add(e.id(), e.RequestNth, Request, -1) // its request no longer counts
		return nil
	}
	for _, name := range e.Names {
		if e.Kind == Call || e.Kind == PeerCall || name == CommitName {
			numbers = append(numbers, Number{Name: name, Nth: e.RequestNth.Of(name)})
		} else {
			numbers = append(numbers, c.next(e, name))
		}
	}
	return numbers
}

func (c counters) next(e Event, name string) Number {
	key := counterKey{e.id(), name, e.Phase}
	c[key]++
	return Number{Name: name, Nth: c[key]}
}

// add changes the counter of each name in numbers.
func (c counters) add(worker workerID, numbers Numbers, phase Phase, change int) {
	for _, number := range numbers {
		c[counterKey{worker, number.Name, phase}] += change
	}
}

// CountMissingReply skips one reply number, to keep the two counters in step. A protocol calls it when the server's
// reply to a query will never come: the connection broke, or a fault dropped the request. For example, if request #1
// is lost, the worker's retry is request #2, and gets reply #2. This gap is intended: reply #1 is the one that was
// lost. Call it before the worker can retry.
func (g *Gate) CountMissingReply(worker string, incarnation int, requestNumbers Numbers) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.counters.add(workerID{worker, incarnation}, requestNumbers, Reply, +1)
}
