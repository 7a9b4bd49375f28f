package fault

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// Phase says whether an event comes before or after the other side has done the work.
type Phase string

// The two phases of a query or call. At Request, the other side has done nothing yet. At Response, it has done the
// work, but the worker does not know that yet. An exit has the phase Response.
const (
	Request  Phase = "request"
	Response Phase = "response"
)

// Phases lists the valid phases in the order in which they happen.
func Phases() []Phase { return []Phase{Request, Response} }

// Kind is the kind of an event.
type Kind string

// The kinds of events.
const (
	Query    Kind = "query"     // one exchange of a worker with a server, such as PostgreSQL
	Call     Kind = "call"      // one request of a worker to a service
	PeerCall Kind = "peer call" // one request of a worker to another program of its system
	Exit     Kind = "exit"      // the end of a worker's process group
)

// The built-in names of events.
const (
	ExitName   = "exit"   // a worker's end
	CommitName = "commit" // a query with the COMMIT of a transaction with a write, even if that matched no row
)

// Values of Event.NotSaved for queries that got no error.
const (
	RolledBack  = "ROLLBACK"    // the transaction had failed before, so the server answered COMMIT with ROLLBACK
	Uncommitted = "UNCOMMITTED" // answered early, as the worker sent a Flush message. It commits later, by a Sync message
)

// Event is one phase of a query or call, or a worker's exit. So each query and each call gives two events, and an exit
// gives one.
type Event struct {
	// Sequence is the event's place in the run's history, from 1. The gate assigns it.
	Sequence int `json:"sequence"`
	// Worker is the name of the worker whose event it is. Incarnation is the number of that worker's incarnation, from 1.
	Worker      string `json:"worker"`
	Incarnation int    `json:"incarnation"`
	Kind        Kind   `json:"kind"`
	Phase       Phase  `json:"phase"`
	// Server is the server that took part in a query; empty for PostgreSQL.
	Server string `json:"server,omitempty"`
	// Names are the names by which a scenario can refer to the event: the name of a call, `commit`, `exit`, or the
	// named events of system.yaml that the query's statements match. Most queries have none.
	Names []string `json:"names,omitempty"`
	// Nth has a number for each of the names, from 1 in each incarnation of the worker. The gate assigns it. If a query's
	// response shows that it found nothing, the next query gets the same number again. So a breakpoint at `request` can
	// stop a query that finds nothing, and a breakpoint at `response` can't.
	//
	// The response of a call or a COMMIT has its request's number. The responses of other queries are counted by
	// themselves, as they arrive. That gives the same number while only one query runs at a time.
	Nth Numbers `json:"nth,omitempty"`
	// Label describes the event for a reader: "POST /send", "update delivery_task".
	Label string `json:"label,omitempty"`
	// Story is how a story tells the event, such as "adds a job to Redis". If it is empty, the story uses the label.
	Story string `json:"says,omitempty"`
	// Detail has further facts for the history: "key=ntf-task-1", "SELECT 1", "23505". It is never part of evidence, the
	// committed output with which later runs are compared.
	Detail string `json:"detail,omitempty"`
	// Idle is true at the response of a query that found nothing and changed nothing, as a poller's do. It is true at
	// both phases of a COMMIT if its transaction wrote nothing. The gate does not count idle events.
	Idle bool `json:"idle,omitempty"`
	// Empty is true for an idle event if a write matched no row. Such an event can be held, but only by a breakpoint that
	// has Empty in its address.
	Empty bool `json:"empty,omitempty"`
	// Effect is set at every request, and at the responses of calls and of servers other than PostgreSQL. No file has it.
	Effect Effect `json:"-"`
	// Session identifies the server session of a query. lostreply uses it to see whether a worker is idle. No file has it.
	Session uint32 `json:"-"`
	// Open is true at a query's response if a transaction is open after it.
	Open bool `json:"open,omitempty"`
	// Waits is true for a blocking read, such as BLPOP in Redis. A worker that uses one does not poll.
	Waits bool `json:"-"`
	// NotSaved is why a query's changes are not saved at its response: the SQLSTATE or other error that the server
	// answered, RolledBack or Uncommitted. It is empty if they are saved, or wait for the COMMIT of an open transaction.
	// It is also empty if the worker itself sent ROLLBACK.
	NotSaved string `json:"undone,omitempty"`
	// Asked is the whole request: SQL with its parameters, or a call's first line, headers and body. Got is the whole
	// answer: rows and the command's tag, or status, headers and body. WriteOut fills in both from Raw.
	// They are never part of evidence, or of the text that is printed.
	Asked string `json:"asked,omitempty"`
	Got   string `json:"got,omitempty"`
	// Raw is what WriteOut formats as Asked or Got after the run. Formatting during the run would slow the worker down.
	Raw fmt.Stringer `json:"-"`
}

// Effect is the most that an event can change for others, judged by its SQL, its command or its HTTP method.
type Effect uint8

// The effects of events. If the statements of a query have different effects, the query's is Anything if one of them
// is, and Changes otherwise.
const (
	Anything Effect = iota // unknown, so it may change anything
	Begins                 // begins a transaction that is not SERIALIZABLE
	Reads                  // reads, and locks nothing
	Changes                // changes or locks rows, and has no other effect
)

// Address identifies one event of a run. With Empty, it is the first event of its name that matched no row.
// Nth is 0 then.
type Address struct {
	Worker      string
	Incarnation int
	Event       string
	Nth         int
	Phase       Phase
	Empty       bool `json:",omitempty"`
}

// String writes an address as it appears in output: "a.1 push#2 response". An idle event has no number.
func (a Address) String() string {
	if a.Nth == 0 {
		why := "idle: not counted"
		if a.Empty {
			why = "empty: it matched no row"
		}
		return fmt.Sprintf("%s.%d %s %s (%s)", a.Worker, a.Incarnation, a.Event, a.Phase, why)
	}
	return fmt.Sprintf("%s.%d %s#%d %s", a.Worker, a.Incarnation, a.Event, a.Nth, a.Phase)
}

// Has reports whether name is one of the event's names.
func (e Event) Has(name string) bool { return slices.Contains(e.Names, name) }

// Addresses returns the event's addresses, one for each of its names.
func (e Event) Addresses() []Address {
	addresses := make([]Address, 0, len(e.Names))
	for _, name := range e.Names {
		addresses = append(addresses, Address{
			Worker: e.Worker, Incarnation: e.Incarnation, Event: name, Nth: e.Nth.Of(name), Phase: e.Phase,
			Empty: e.Empty,
		})
	}
	return addresses
}

// String writes the event as one line of text.
func (e Event) String() string {
	var line strings.Builder
	fmt.Fprintf(&line, "%s.%d %s %s", e.Worker, e.Incarnation, e.Kind, e.Phase)
	for _, name := range e.Names {
		if e.Idle {
			fmt.Fprintf(&line, " %s(idle)", name)
		} else {
			fmt.Fprintf(&line, " %s#%d", name, e.Nth.Of(name))
		}
	}
	if e.Label != "" {
		fmt.Fprintf(&line, " (%s)", e.Label)
	}
	if e.Detail != "" {
		fmt.Fprintf(&line, " %s", e.Detail)
	}
	return line.String()
}

// LastRequest returns the last request of one incarnation of a worker, without its Detail. It returns false if there is
// none.
func LastRequest(history []Event, worker string, incarnation int) (Event, bool) {
	for _, e := range slices.Backward(history) {
		if e.Worker == worker && e.Incarnation == incarnation && e.Phase == Request {
			e.Detail = ""
			return e, true
		}
	}
	return Event{}, false
}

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

// Nearest returns the index of the address that is most like the wanted one, for messages. The name of the event counts
// most, then the phase, then the number. It returns -1 if there are no addresses.
func Nearest(wanted Address, came []Address) int {
	best, bestDistance := -1, 0
	for i, address := range came {
		distance := distanceOf(wanted, address)
		if best < 0 || distance < bestDistance {
			best, bestDistance = i, distance
		}
	}
	return best
}

func distanceOf(wanted, other Address) int {
	distance := max(wanted.Nth-other.Nth, other.Nth-wanted.Nth)
	const otherPhase, otherEvent = 1_000, 1_000_000
	if wanted.Phase != other.Phase {
		distance += otherPhase
	}
	if wanted.Event != other.Event {
		distance += otherEvent
	}
	return distance
}
