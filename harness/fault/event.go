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

// The kinds of events. All but Exit belong to a round trip, and differ in who replies.
const (
	Query    Kind = "query"     // a server that lostreply provides: PostgreSQL or Redis
	Call     Kind = "call"      // the fake of a service, such as Stripe
	PeerCall Kind = "peer call" // another of the user's programs, such as their API or their own MySQL server
	Exit     Kind = "exit"      // the end of a worker's process group
)

// The built-in names of events.
const (
	// ExitName is the name of a worker's exit. A breakpoint can hold it: the worker's processes are gone, but steps such
	// as `wait` don't see its end until it is released.
	ExitName = "exit"
	// CommitName is the name of a COMMIT statement in PostgreSQL. `commit#1` should be the first COMMIT that saves
	// something, so there are three cases:
	//
	//   - The transaction changed rows: its COMMIT has this name, and a number.
	//   - It tried to write, but matched no row: its COMMIT has this name, but no number (see Event.EmptyWrite).
	//   - It only read: its COMMIT has neither.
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
	// Worker is the name of the worker. Incarnation counts its starts, from 1. It is 0 for a sidecar: a helper program
	// that is not under test.
	Worker      string `json:"worker"`
	Incarnation int    `json:"incarnation"`
	Kind        Kind   `json:"kind"`
	Phase       Phase  `json:"phase"`
	// Server names the other side, such as "Redis" or "mysql". It is empty for PostgreSQL, for the fake of a service,
	// and for a peer call by HTTP.
	Server string `json:"server,omitempty"`
	// Session identifies the connection of a query.
	Session uint32 `json:"-"`

	// Names are the names by which steps can refer to the event, such as "stripe.pay", "commit" or "update orders". There
	// can be several, because users may define additional names for SQL statements. There can also be none: to keep the
	// output short, a query gets a name like "update orders" only if the scenario uses that name.
	Names []string `json:"names,omitempty"`
	// Nth says for each name which occurrence this is: 2 for a worker's second "commit". The gate sets it: see
	// numbers.go.
	Nth Numbers `json:"nth,omitempty"`
	// RequestNth is set in a reply. The protocol copies it from the Nth of the request.
	RequestNth Numbers `json:"-"`

	// Access says whether a request reads or writes.
	Access Access `json:"-"`
	// Blocking is true for a read that waits until there is work, such as BLPOP in Redis.
	Blocking bool `json:"-"`

	// Idle means that a Query found or changed nothing, like a poll that finds no job. An idle event may have
	// Names, but has no number. Usually only the reply is idle, as the request can't show it. These events are idle:
	//
	//   - a reply in which PostgreSQL reports 0 rows;
	//   - the reply to a Redis command that takes a job, such as LPOP, if it got none;
	//   - the request and the reply of a COMMIT or ROLLBACK whose transaction changed no row.
	Idle bool `json:"idle,omitempty"`
	// EmptyWrite is true for an Idle event that tried to write: an UPDATE that matched no row, for example, or the COMMIT
	// of a transaction with only such writes. It is the only kind of idle event that a breakpoint can hold.
	EmptyWrite bool `json:"empty_write,omitempty"`
	// InTransaction is true at a query's reply if a transaction is open after it.
	InTransaction bool `json:"in_transaction,omitempty"`
	// ErrorCode is set at the reply to a query that failed: "23505", for example, or RolledBack.
	ErrorCode string `json:"error_code,omitempty"`
	// AwaitsSync is true at a reply that comes before its statement is committed. Outside a transaction, PostgreSQL
	// commits when the driver sends the message Sync. A few drivers ask for the reply first, and send Sync later.
	AwaitsSync bool `json:"awaits_sync,omitempty"`

	// Label describes the event to a reader, whether or not it has Names: "POST /send", "update orders".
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

// FailedOrAwaitsSync reports whether the reply's query has saved nothing so far: it failed, or is not committed yet.
func (e Event) FailedOrAwaitsSync() bool { return e.ErrorCode != "" || e.AwaitsSync }

// Has reports whether name is one of the event's names.
func (e Event) Has(name string) bool { return slices.Contains(e.Names, name) }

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
