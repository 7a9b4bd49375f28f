package fault

import (
	"fmt"
	"slices"
	"strings"
)

// Phase says whether an event comes before or after the other side has done the work.
type Phase string

// The two phases of a query or call. At Request, the other side has done nothing yet. At Reply, it has done the
// work, but the worker does not know that yet. An exit has the phase Reply.
const (
	Request Phase = "request"
	Reply   Phase = "reply"
)

// Phases lists the valid phases in the order in which they happen.
func Phases() []Phase { return []Phase{Request, Reply} }

// Kind is the kind of an event.
type Kind string

// The kinds of events.
const (
	Query    Kind = "query"     // a round trip to PostgreSQL or Redis
	Call     Kind = "call"      // a round trip to a service
	PeerCall Kind = "peer call" // a round trip to another program of the system
	Exit     Kind = "exit"      // the end of a worker's process group
)

// The built-in names of events.
const (
	// ExitName names the event of a worker's exit. The worker's processes have ended by then, so holding the event only
	// delays when steps such as `wait` see the exit. No fault applies to it: only a `release` or `schedule` step lets it
	// go.
	ExitName = "exit"
	// CommitName is the name of an explicit COMMIT. Whether a COMMIT gets it depends on the transaction (see also
	// Event.Idle and Event.Empty):
	//
	//   - The transaction changed a row, directly or through a stored function: the COMMIT has this name and a number.
	//   - All its writes matched no row: the COMMIT has this name, and is Idle and Empty.
	//   - It only read: the COMMIT does not have this name, and is Idle.
	//
	// A write in autocommit mode sends no COMMIT, so it never has this name.
	CommitName = "commit"
)

// Values of Event.NotSaved for a query that looks committed to the worker, but isn't.
const (
	// RolledBack: never saved. The transaction had failed before, so the server answered COMMIT with ROLLBACK.
	RolledBack = "ROLLBACK"
	// AwaitsSync: not saved yet. In autocommit mode, PostgreSQL commits when the driver sends Sync. A few drivers ask for
	// the reply before that, with Flush.
	AwaitsSync = "UNCOMMITTED"
)

// Event is one phase of a query or call, or a worker's exit. So each query and each call gives two events, and an exit
// gives one.
//
// The JSON keys are part of the published report format, so they stay when a field is renamed.
type Event struct {
	// Sequence is the event's place in the run's history, from 1. The gate assigns it.
	Sequence int `json:"sequence"`
	// Worker is the name of the worker. Incarnation counts its starts, from 1. It is 0 for a sidecar.
	Worker      string `json:"worker"`
	Incarnation int    `json:"incarnation"`
	Kind        Kind   `json:"kind"`
	Phase       Phase  `json:"phase"`
	// Server is the name of the server, such as "Redis". It is empty for PostgreSQL, and for a service.
	Server string `json:"server,omitempty"`
	// Names are what a breakpoint can call the event: see "Names and numbers" in docs/DESIGN.md. A query with several
	// statements can have several. To keep the list short, a name that consists of verb and table, such as "update
	// orders", is listed only if a step uses it.
	Names []string `json:"names,omitempty"`
	// Nth says for each name which occurrence this is: 2 for a worker's second "commit" since its start. The gate sets
	// it. Idle queries are not counted, so the numbers don't depend on how often a worker polls.
	//
	// Usually only the reply shows that a query is idle. So each request takes the next number, and gives it back if
	// its reply is idle. A breakpoint at a request can therefore hold a poll that will find nothing.
	Nth Numbers `json:"nth,omitempty"`
	// Label describes the event for a reader: "POST /send", "update delivery_task".
	Label string `json:"label,omitempty"`
	// Story is the event's text in the terminal and in pictures, such as "adds a job to Redis". If it is empty, the story
	// uses the label.
	Story string `json:"says,omitempty"`
	// Detail is extra text for the history: "key=ntf-task-1", "SELECT 1", "23505". It is never part of evidence, the
	// committed output with which later runs are compared.
	Detail string `json:"detail,omitempty"`
	// Idle is true at the reply to a query that found nothing, such as a poll of an empty queue.
	//
	//   - A PostgreSQL query is idle if one of its statements reports 0 rows, and none of the others finds or changes
	//     anything, or fails. BEGIN alone reports no row count, so it is not idle.
	//   - A COMMIT is idle if its transaction changed no row. The proxy finds that out before the COMMIT, if need be by
	//     asking the server. So the request is Idle, too.
	//   - A Redis command is idle if it tries to take work, as LPOP does, and gets none.
	Idle bool `json:"idle,omitempty"`
	// Empty is true for an Idle query that tried to write, such as an UPDATE that matched no row. A SELECT that finds
	// nothing is Idle, but not Empty. A breakpoint normally skips idle events. With `empty: true`, it holds the first
	// Empty one. Like Idle, Empty is set only at a reply, except for a COMMIT, which has it at both phases.
	Empty bool `json:"empty,omitempty"`
	// Access says whether the request reads or writes. Not every protocol sets it again at the reply, where it may be
	// Unknown.
	Access Access `json:"-"`
	// Session identifies the connection of a query.
	Session uint32 `json:"-"`
	// Open is true at a query's reply if a transaction is open after it.
	Open bool `json:"open,omitempty"`
	// Waits is true for a blocking read, such as BLPOP in Redis. A worker that uses one does not poll.
	Waits bool `json:"-"`
	// NotSaved is set at a reply in two cases. A query that failed has its error code here, such as "23505". A query that
	// looks committed but isn't has RolledBack or AwaitsSync. For changes that just wait for their COMMIT, see Open.
	NotSaved string `json:"undone,omitempty"`
	// Asked is the text of the request, such as SQL with its parameters. Got is the text of the reply. FormatRaw fills
	// in both from Raw. Only the HTML and JSON reports show them.
	Asked string `json:"asked,omitempty"`
	Got   string `json:"got,omitempty"`
	// Raw is what FormatRaw formats as Asked or Got after the run. Formatting during the run would slow the worker down.
	Raw fmt.Stringer `json:"-"`
}

// Access is what a request may do, judged by its SQL, its command or its HTTP method. `try` uses it to choose where a
// fault can do harm. Event.Idle says what really happened: an UPDATE always has the access Changes, but it is idle if
// it matched no row.
type Access uint8

// The kinds of access.
const (
	Unknown Access = iota // all other statements: COMMIT, ROLLBACK, ALTER TABLE, SELECT add_job()
	Begins                // only begins a transaction
	Reads                 // only reads: an HTTP GET, or a SELECT with only well-known functions, such as count
	Changes               // changes or locks data, such as UPDATE or an HTTP POST
)

// JoinAccess returns the access of a request with several statements: that of the statement that may do the most.
func JoinAccess(statements ...Access) Access {
	for _, access := range []Access{Unknown, Changes, Reads, Begins} {
		if slices.Contains(statements, access) {
			return access
		}
	}
	return Unknown
}

// Address identifies one event of a run, as a `breakpoint` step does. If Empty is set, Nth is 0, and the address
// means the first event of that name for which Event.Empty is true.
type Address struct {
	Worker      string
	Incarnation int
	Event       string
	Nth         int
	Phase       Phase
	Empty       bool `json:",omitempty"`
}

// String writes an address as it appears in output: "a.1 push#2 reply". An idle event has no number.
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
