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

// counters number the events of each worker, for each name and phase, from 1. A restart resets them.
//
// A scenario must hold the same event in every run, but a worker may poll 3 or 300 times before it finds a job. So idle
// queries must not count. At a request, we can't know yet whether the query will be idle. So each request takes the
// next number, and an idle reply gives it back:
//
//	1st poll   request #1   reply without rows: no number
//	2nd poll   request #1   reply #1, with a row
//	3rd poll   request #2   …
//
// So a breakpoint at reply #1 holds the poll that finds the job. A breakpoint at request #1 holds the 1st poll.
//
// A reply can't just copy the number of its request, because polls on two connections may overlap. The first reply
// with a row must be #1, even if its request was #2. So replies have a separate counter:
//
//	poll A     request #1
//	poll B     request #2
//	poll A                  reply without rows: no number
//	poll B                  reply #1, with a row
//
// Calls and COMMITs are not polls, so their reply simply has the number of its request.
type counters map[counterKey]int

type counterKey struct {
	WorkerID
	name  string
	phase Phase
}

// numberRequest gives a request the next number for each of its names.
func (c counters) numberRequest(e Event) (numbers Numbers) {
	if e.Idle { // a COMMIT or ROLLBACK of a transaction that changed nothing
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
		c.add(e.WorkerID(), e.RequestNth, Request, -1) // its request no longer counts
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
	key := counterKey{e.WorkerID(), name, e.Phase}
	c[key]++
	return Number{Name: name, Nth: c[key]}
}

// add changes the counter of each name in numbers.
func (c counters) add(worker WorkerID, numbers Numbers, phase Phase, change int) {
	for _, number := range numbers {
		c[counterKey{worker, number.Name, phase}] += change
	}
}

// CountMissingReply counts the reply to a query as if it had come. A protocol calls it when no reply event will follow
// a request: the connection broke, or a fault dropped the request. Such a request never gives its number back, so
// without this call, all later replies would be one number behind their requests. Call it before the worker can retry.
func (g *Gate) CountMissingReply(worker WorkerID, requestNumbers Numbers) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.counters.add(worker, requestNumbers, Reply, +1)
}
