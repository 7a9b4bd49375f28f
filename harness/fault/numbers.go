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

// counters number the events. "Names and numbers" in docs/DESIGN.md explains the usual case, in which a worker sends
// one request at a time, and a reply has the number of its request.
//
// But a worker may poll on several connections at once, and reply #1 must still be the first reply with a row. So the
// replies to queries have a counter of their own:
//
//	poll A, request   #1
//	poll B, request   #2
//	poll A, reply     idle: the request counter drops to 1
//	poll B, reply     #1
//	poll C, request   #2 again; B has already used up any breakpoint at request #2
//
// The reply to a call or a COMMIT simply copies its request's number. A call is never idle, and an idle COMMIT gets no
// number in the first place.
type counters map[counterKey]int

type counterKey struct {
	workerID
	name  string
	phase Phase
}

// numberRequest gives a request the next number for each of its names.
func (c counters) numberRequest(e Event) (numbers Numbers) {
	if e.Idle { // the end of a transaction that changed nothing
		return nil
	}
	for _, name := range e.Names {
		numbers = append(numbers, c.next(e, name))
	}
	return numbers
}

// numberReply returns the numbers of a reply, given those of its request.
func (c counters) numberReply(e Event, request Numbers) (numbers Numbers) {
	if e.Idle {
		c.add(e.id(), request, Request, -1) // its request no longer counts
		return nil
	}
	for _, name := range e.Names {
		if e.Kind == Call || e.Kind == PeerCall || name == CommitName {
			numbers = append(numbers, Number{Name: name, Nth: request.Of(name)})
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

// CountMissingReply is for a query that has no reply event, because its connection broke or a fault dropped its
// request. (The error that Target.Fail sends is not an event.) Such a query still counts: if it was request #1, there
// is no reply #1, and the retry is #2 at both phases. Call it before the worker can retry.
func (g *Gate) CountMissingReply(worker string, incarnation int, requestNumbers Numbers) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.counters.add(workerID{worker, incarnation}, requestNumbers, Reply, +1)
}
