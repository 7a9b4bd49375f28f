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

// The kinds of events. The kind depends on who replies, not on the protocol. MySQL runs as a program in system.yaml, so
// a MySQL statement is a PeerCall.
const (
	Query    Kind = "query"     // a round trip to PostgreSQL or Redis
	Call     Kind = "call"      // a round trip to a service
	PeerCall Kind = "peer call" // a round trip to another program in system.yaml
	Exit     Kind = "exit"      // the end of a worker's process group
)

// The built-in names of events.
const (
	// ExitName is the name of a worker's exit. The processes have ended by then, so no fault applies to this event.
	// Holding it only keeps steps such as `wait` from seeing the exit until it is released.
	ExitName = "exit"
	// CommitName is the name of an explicit COMMIT in PostgreSQL. A write in autocommit mode has no such event. What the
	// transaction did decides how its COMMIT is counted:
	//
	//   - It changed rows: the COMMIT has this name and a number.
	//   - It tried to write, but matched no row: the COMMIT has this name and no number (see Event.EmptyWrite).
	//   - It only read: the COMMIT has neither.
	CommitName = "commit"
)

// RolledBack is the Event.ErrorCode of a COMMIT whose transaction had already failed. PostgreSQL has no error code for
// that: it just replies "ROLLBACK".
const RolledBack = "ROLLBACK"

// Event is one phase of a query or call, or a worker's exit. So each query and each call gives two events, and an exit
// gives one.
type Event struct {
	// Sequence is the event's place in the run's history, from 1. The gate sets it.
	Sequence int `json:"sequence"`
	// Worker is the name of the worker. Incarnation counts its starts, from 1. It is 0 for a sidecar.
	Worker      string `json:"worker"`
	Incarnation int    `json:"incarnation"`
	Kind        Kind   `json:"kind"`
	Phase       Phase  `json:"phase"`
	// Server says which server replies, where Kind is not enough:
	//
	//   - Query: "Redis", or empty for PostgreSQL.
	//   - PeerCall: empty for HTTP, and otherwise the program's name.
	//   - Call: always empty. The service is part of Names, as in "stripe.pay".
	Server string `json:"server,omitempty"`
	// Session identifies the connection of a query.
	Session uint32 `json:"-"`

	// Names are the names under which the gate counts the event, and by which a breakpoint finds it: see "Names and
	// numbers" in docs/DESIGN.md. To keep the output short, protocols leave out a name such as "update orders" or
	// "rpush" unless the scenario uses it. So Names can be empty. The event is still recorded, with its Label.
	Names []string `json:"names,omitempty"`
	// Nth says for each name which occurrence this is: 2 for a worker's second "commit". The gate sets it: see
	// numbers.go.
	Nth Numbers `json:"nth,omitempty"`
	// RequestNth is, for a reply, the Nth that the gate gave its request. The protocol sets it.
	RequestNth Numbers `json:"-"`

	// Access says whether a request reads or writes.
	Access Access `json:"-"`
	// Blocking is true for a read that waits until there is work, such as BLPOP in Redis.
	Blocking bool `json:"-"`

	// Idle means that a Query found or changed nothing. An idle event has no number. It is true only:
	//
	//   - at a reply in which PostgreSQL reports 0 rows (a count(*) of 0 is one row, so it is not idle);
	//   - at the reply to a Redis command that takes work, such as LPOP, and got none;
	//   - at both phases of a COMMIT or ROLLBACK whose transaction changed no row.
	Idle bool `json:"idle,omitempty"`
	// EmptyWrite is true for an Idle event that tried to write: an UPDATE that matched no row, for example, or the COMMIT
	// of a transaction with only such writes.
	EmptyWrite bool `json:"empty_write,omitempty"`
	// InTransaction is true at a query's reply if a transaction is open after it.
	InTransaction bool `json:"in_transaction,omitempty"`
	// ErrorCode is set at the reply to a query that failed: "23505", for example, or RolledBack.
	ErrorCode string `json:"error_code,omitempty"`
	// AwaitsSync is true at the reply to an autocommit statement that is not committed yet. PostgreSQL commits when the
	// driver sends the message Sync, and a few drivers ask for the reply before that.
	AwaitsSync bool `json:"awaits_sync,omitempty"`

	// Label is a short description: "POST /send", "update delivery_task".
	Label string `json:"label,omitempty"`
	// Story replaces the label in stories and pictures, if it is set: "adds a job to Redis".
	Story string `json:"story,omitempty"`
	// Detail follows the label in the history: "key=order-1", "SELECT 1". It may differ between runs, so evidence files
	// leave it out.
	Detail string `json:"detail,omitempty"`
	// Text is the whole request or reply, such as SQL with its parameters, for the HTML and JSON reports. Formatting it
	// would slow the worker down. So a protocol sets Raw, and FormatRaw turns that into Text after the run.
	Text string       `json:"text,omitempty"`
	Raw  fmt.Stringer `json:"-"`
}

// FailedOrAwaitsSync is true if a reply must not be taken as proof of a commit, even if it answers a COMMIT or an
// autocommit write.
func (e Event) FailedOrAwaitsSync() bool { return e.ErrorCode != "" || e.AwaitsSync }

// Access is what a request may do, judged by its SQL, its command or its HTTP method, and not by its result. `try` uses
// it to choose where a fault can do harm.
type Access uint8

// The kinds of access.
const (
	Unknown Access = iota // not classified, so it may do anything: COMMIT, ALTER TABLE, SELECT add_job()
	Begins                // only begins a transaction
	Reads                 // only reads: an HTTP GET, or a SELECT with only well-known functions, such as count
	Changes               // changes or locks rows, such as UPDATE; or an HTTP POST
)

// JoinAccess returns the access of a request with several statements. The riskiest statement decides, and Unknown is
// the riskiest.
func JoinAccess(statements ...Access) Access {
	for _, access := range []Access{Unknown, Changes, Reads, Begins} {
		if slices.Contains(statements, access) {
			return access
		}
	}
	return Unknown
}

// Address describes the event that a breakpoint waits for. Its fields are the keys of the `breakpoint` step.
type Address struct {
	Worker      string
	Incarnation int
	Event       string // one of Event.Names
	Nth         int
	Phase       Phase
	// Empty selects the first empty write with that name (see Event.EmptyWrite). Nth is then 0. For a statement, Phase
	// must be Reply, because only the reply shows that no row matched. For a COMMIT, both phases work.
	Empty bool `json:",omitempty"`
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
			Empty: e.EmptyWrite,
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
