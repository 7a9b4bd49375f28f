package history

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Operation is one thing that a worker did: a request joined with its reply, or the worker's exit.
type Operation struct {
	// ID is its place among the operations of the run, from 1.
	ID int `json:"id"`
	// WorkerID says who did it.
	WorkerID
	Kind Kind `json:"kind"`
	// To is the name that system.yaml gives the other side: a database, a service or a program. Server is what people
	// call it: "PostgreSQL", "Stripe".
	To     string `json:"to,omitempty"`
	Server string `json:"server,omitempty"`
	// Session identifies what a transaction belongs to. That is the connection of a query, except in MongoDB.
	Session uint32 `json:"session,omitempty"`
	// Connection identifies the connection at a proxy, while the run goes on. It is 0 for PostgreSQL, which has its own proxy.
	Connection uint32 `json:"-"`

	// Command is what the request asks for. If it has several statements, Then has the others.
	Command
	Then []Command `json:"then,omitzero"`
	// Item is the key or the channel that it names first. It may differ between runs, so the label leaves it out.
	Item string `json:"item,omitempty"`
	// Story replaces the label in stories and pictures, if it is set: "queues a job in Redis".
	Story string `json:"story,omitempty"`
	// Names are the names by which steps can refer to it, such as "stripe.pay", "commit" or "update orders". There can
	// be several, because users may define additional names for SQL statements. There can also be none: to keep the
	// output short, a query gets a name like "update orders" only if the scenario uses that name.
	Names []string `json:"names,omitzero"`

	Access Access `json:"access"`
	// Transactional means that what it changes lasts only once its session commits. Otherwise a change lasts at once.
	Transactional bool `json:"transactional,omitempty"`
	// Writes are the tables into which it writes, as far as its text shows.
	Writes []string `json:"writes,omitzero"`
	// RollsBack means that its last statement undoes the transaction.
	RollsBack bool `json:"rolls_back,omitempty"`
	// Blocking is true for a read that waits until there is work, such as BLPOP in Redis.
	Blocking bool `json:"blocking,omitempty"`
	// PushesTo is the list or the stream to which it adds an item. Pops is true if it asks for an item of the one named Item.
	PushesTo string `json:"pushes_to,omitempty"`
	Pops     bool   `json:"pops,omitempty"`
	// LocksFor is set if it takes a lock that expires after this time, as SET with NX and PX does in Redis.
	LocksFor time.Duration `json:"locks_for_ns,omitempty"`
	// Handling says what it does with a message of a broker. It is empty for any other operation.
	Handling Handling `json:"handling,omitempty"`
	// IsBatch is true if it publishes several messages, and one of them can fail by itself: see OneOfBatch.
	IsBatch bool `json:"is_batch,omitempty"`
	// OneWay is true if the worker goes on without waiting for the reply. That only marks when the server has done it.
	OneWay bool `json:"one_way,omitempty"`
	// Opaque is true for a peer call in a protocol other than HTTP/1. How many there are may vary from run to run.
	Opaque bool `json:"opaque,omitempty"`
	// Observed is true for a write that lostreply has seen only by its result, as in a file of SQLite. No fault can hit
	// it, and its worker is the one that was active last. It is also true for a payment that no program has requested.
	Observed bool `json:"observed,omitempty"`

	// Request is what was sent. An exit has none.
	Request Message `json:"request,omitzero"`
	// Reply is the outcome, even if a fault kept it from the worker. See Replied.
	Reply Message `json:"reply,omitzero"`
	// Call is what a fake knows about a call. It is nil unless the call arrived there.
	Call *Call `json:"call,omitempty"`
	// Status is the HTTP status with which another program has replied to a peer call.
	Status int `json:"status,omitempty"`
	// StandsFor is set if a client gets errors from GraphQL, which sends them with a 200. It is 500 for errors in place of the
	// data, after which the outcome is unknown, and 409 for errors in the data, with which a mutation is refused.
	StandsFor int `json:"stands_for,omitempty"`
	// Sending numbers the requests of a client, from 1: a program whose peer calls lostreply may send again. All copies of
	// a request have the same number. It is 0 for any other operation.
	Sending int `json:"sending,omitempty"`
	// Injected is true for a copy that the step resend has set off. The client never gets its reply.
	Injected bool `json:"injected,omitempty"`
	// Webhook is set if a service delivers an event to a program. Its Worker is then the service, as people call it.
	Webhook *Webhook `json:"webhook,omitempty"`
	// Sent is the exact request of a client. It may have secrets, so it is never saved.
	Sent *Sent `json:"-"`
	// Fault is the step that hit it, such as "kill", "sever" or "fail". If there is a reply, the fault hit that, and
	// the other side has done the work. Otherwise it hit the request.
	Fault string `json:"fault,omitempty"`
	// Source is the line that has sent it. Only a located run has it, and saves it apart: see package source.
	Source *Source `json:"-"`
	// Callers are the project's lines above Source on the stack, the innermost first.
	Callers []*Source `json:"-"`
	// Library is the line of the library to which Source has handed the work. It may be nil.
	Library *Source `json:"-"`
	// Stack has the project's files that have led to it. The same holds for it.
	Stack []string `json:"-"`

	// Shown makes a story tell a query that has only read, or has failed. It is never saved.
	Shown bool `json:"-"`
	// Rewinds is how often its record had been rewound when it got its ID. Only Record uses it.
	Rewinds int `json:"-"`
}

// Webhook is an event of a service.
type Webhook struct {
	ID   string `json:"event_id"` // evt_1
	Type string `json:"type"`     // charge.succeeded
	// Cause is the ID of the call that has led to it; 0 if time has.
	Cause int `json:"cause,omitempty"`
}

// Handling is what an operation does with a message.
type Handling string

// The ways to handle a message.
const (
	Publishes    Handling = "publishes"
	Receives     Handling = "receives"     // the worker may have asked for it, or the broker pushes it
	Acknowledges Handling = "acknowledges" // the broker may forget it
	Returns      Handling = "returns"      // the worker gives it back, or asks for more time
)

// Story is the Operation.Story for a queue.
func (h Handling) Story(queue string) string {
	return map[Handling]string{
		Publishes: "sends a message to ", Receives: "gets a message from ", Acknowledges: "acknowledges its message from ",
		Returns: "puts off its message from ",
	}[h] + queue
}

// OneOfBatch is the code with which a step lets only the last message of a request fail.
const OneOfBatch = "OneOfBatch"

// OutageFault is the Operation.Fault of a request that an outage has refused.
const OutageFault = "outage"

// PostponedFault is the Operation.Fault of a client's request that only goes out later, as a copy.
const PostponedFault = "postpone"

// Sent is an HTTP request.
type Sent struct {
	URL, Body string
	Header    map[string][]string
	// Document is the text of its GraphQL operation without the arguments; empty for any other request.
	Document string
	// HasKey is true if it has an idempotency key, and IsEvent if it has an event's id, as webhooks do.
	HasKey, IsEvent bool
}

// Kind is the kind of an operation.
type Kind string

// The kinds of operations. All but Exit differ in who replies.
const (
	Query       Kind = "query"     // a store that lostreply provides, such as PostgreSQL
	ServiceCall Kind = "call"      // the fake of a service, such as Stripe
	PeerCall    Kind = "peer call" // another of the user's programs, such as their API or their own NATS server
	Exit        Kind = "exit"      // the end of a worker's process group; its verb says how: "exit 0"
)

// The built-in names of operations.
const (
	// ExitName is the name of a worker's exit. A breakpoint can hold it: the worker's processes are gone, but steps such
	// as `wait` don't see its end until it is released.
	ExitName = "exit"
	// CommitName is the name of a COMMIT statement. `commit#1` should be the first COMMIT that saves something, so there
	// are three cases:
	//
	//   - The transaction changed rows: its COMMIT has this name, and a number.
	//   - It tried to write, but matched no row: its COMMIT has this name, but no number (see Message.EmptyWrite).
	//   - It only read: its COMMIT has neither.
	CommitName = "commit"
)

// Has reports whether name is one of the operation's names.
func (op *Operation) Has(name string) bool { return slices.Contains(op.Names, name) }

// IsRouted reports whether it is a call to another program that has a method and a path: by HTTP or gRPC.
func (op *Operation) IsRouted() bool {
	return op.Kind == PeerCall && op.Object != "" && (!op.Opaque || op.Verb == http.MethodPost)
}

// Contains reports whether its request has a text. Any white space counts as one space.
func (op *Operation) Contains(text string) bool {
	own, _ := op.Request.Content()
	return strings.Contains(strings.Join(strings.Fields(own), " "), strings.Join(strings.Fields(text), " "))
}

// Mentions reports whether a query has the name of a table or a column anywhere, such as in a join.
func (op *Operation) Mentions(name string) bool {
	return op.Object == name || op.Transactional && slices.Contains(op.names(), name)
}

// HasConditionOn reports whether a query has the name of a column after a WHERE, and before any RETURNING.
func (op *Operation) HasConditionOn(column string) bool {
	isInCondition := false
	for _, word := range op.names() {
		switch {
		case strings.EqualFold(word, "where"):
			isInCondition = true
		case strings.EqualFold(word, "returning"):
			isInCondition = false
		case isInCondition && word == column:
			return true
		}
	}
	return false
}

// names returns the names and keywords in the text of a request.
func (op *Operation) names() []string {
	text, _ := op.Request.Content()
	return NamesIn(text)
}

// NamesIn returns the names and keywords in a text of SQL.
func NamesIn(sql string) []string {
	return strings.FieldsFunc(sql, func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// TakesJob reports whether a program gets a job or a message from a queue with it.
func (op *Operation) TakesJob() bool {
	return (op.Handling == Receives || op.Blocking || op.Pops) && op.Replied() && !op.Reply.Idle &&
		op.Reply.ErrorCode == ""
}

// Replied reports whether the other side has replied.
func (op *Operation) Replied() bool { return op.Reply.Sequence > 0 }

// HasKeyConflict reports whether it is a call that was refused because another request had used its idempotency key.
func (op *Operation) HasKeyConflict() bool { return op.Call != nil && op.Call.Conflict }

// MayChange reports whether the request may change data. To lock rows is no change.
func (op *Operation) MayChange() bool { return op.Access <= Changes }

// Commands returns all that the request asks for.
func (op *Operation) Commands() []Command { return append([]Command{op.Command}, op.Then...) }

// maxCommandsShown is how many statements of a request its label shows.
const maxCommandsShown = 4

// Label describes the operation to a reader, whether or not it has Names: "POST /send", "begin; update orders".
func (op *Operation) Label() string {
	label := op.Command.Label()
	for i, command := range op.Then {
		if i+1 == maxCommandsShown {
			return label + "; ..."
		}
		label += "; " + command.Label()
	}
	return label
}

// String says who did what: "a.1 POST /send".
func (op *Operation) String() string { return op.WorkerID.String() + " " + op.Label() }

// Command is a verb and its object.
type Command struct {
	// Verb is the method of HTTP, or the command or statement: "POST", "lpush", "update", "create table".
	Verb string `json:"verb,omitempty"`
	// Object is the path, the table, or the address of a mail. It is empty if there is none.
	Object string `json:"object,omitempty"`
}

// Label is the command in words: "update orders".
func (c Command) Label() string {
	if c.Object == "" {
		return c.Verb
	}
	return c.Verb + " " + c.Object
}

// Access is what a request may do to the other side's data. A protocol guesses it from the SQL, the command or the HTTP
// method. A request with several statements has the access of the riskiest, which is the lowest.
type Access uint8

// The kinds of access, from the most to the least risky.
const (
	Unknown    Access = iota // may do anything: COMMIT, ALTER TABLE, SELECT add_job()
	Changes                  // changes data: UPDATE, or an HTTP POST
	Locks                    // reads and locks rows: SELECT … FOR UPDATE
	Configures               // changes only its own connection: SET, LISTEN, or the commands of SMTP before DATA
	Reads                    // only reads: an HTTP GET, or a SELECT whose functions are known to be harmless
	Begins                   // only begins a transaction
)

var accessNames = []string{"unknown", "changes", "locks", "configures", "reads", "begins"}

// MarshalText returns the access's name.
func (a Access) MarshalText() ([]byte, error) { return []byte(accessNames[a]), nil }

// UnmarshalText reads what MarshalText wrote.
func (a *Access) UnmarshalText(name []byte) error {
	at := slices.Index(accessNames, string(name))
	if at < 0 {
		return fmt.Errorf("unknown access %q", name)
	}
	*a = Access(at)
	return nil
}

// Message is the request or the reply of an operation.
type Message struct {
	// Sequence is its place among the events of the run, from 1. It is 0 if the message is no event: it was a sidecar's,
	// was incomplete, or came after its worker was killed.
	Sequence int `json:"sequence,omitempty"`
	// Time is when it came, counted from History.Start.
	Time time.Duration `json:"time_ns,omitempty"`
	// Numbers says for each of the operation's Names which occurrence this is: 2 for a worker's second "commit". An idle
	// message has none.
	Numbers []int `json:"numbers,omitzero"`

	// Idle means that a query found or changed nothing, like a poll that finds no job. Usually only the reply is idle, as
	// the request can't show it. These are idle:
	//
	//   - a reply in which a database reports 0 rows;
	//   - the reply to a command that takes a job, such as LPOP, if it got none;
	//   - the request and the reply of a COMMIT or ROLLBACK whose transaction changed no row.
	Idle bool `json:"idle,omitempty"`
	// EmptyWrite is true for an Idle message that tried to write: an UPDATE that matched no row, for example, or the
	// COMMIT of a transaction with only such writes. It is the only kind of idle message that a breakpoint can hold.
	EmptyWrite bool `json:"empty_write,omitempty"`
	// InTransaction is true for a reply if a transaction is open after it.
	InTransaction bool `json:"in_transaction,omitempty"`
	// AwaitsSync is true for a reply that comes before its statement is committed. Outside a transaction, PostgreSQL
	// commits when the driver sends the message Sync. A few drivers ask for the reply first, and send Sync later.
	AwaitsSync bool `json:"awaits_sync,omitempty"`
	// ErrorCode is set in the reply to a query that failed: "23505", for example, or RolledBack.
	ErrorCode string `json:"error_code,omitempty"`

	// Detail follows the label in a list of events: "key=order-1", "SELECT 1". It may differ between runs, so evidence
	// leaves it out.
	Detail string `json:"detail,omitempty"`
	// Text is the whole message, such as SQL with its parameters. Formatting it would slow the worker down. So a
	// protocol sets Raw, and History.Final turns that into Text after the run.
	Text string       `json:"text,omitempty"`
	Raw  fmt.Stringer `json:"-"`
	// Values is for a protocol that keeps no text. It has the message's values while the run goes on, so that a repeat can
	// be told from new work. It is empty if they are too long.
	Values string `json:"-"`
}

// RolledBack is the Message.ErrorCode of a COMMIT whose transaction had already failed. PostgreSQL has no error code
// for that: it just replies "ROLLBACK".
const RolledBack = "ROLLBACK"

// FailedOrAwaitsSync reports whether the reply's query has saved nothing so far: it failed, or is not committed yet.
func (m *Message) FailedOrAwaitsSync() bool { return m.ErrorCode != "" || m.AwaitsSync }

// Content returns the whole message, also while the run goes on. It is not known if the protocol keeps none, or if the
// message is very old: see keptTexts.
func (m *Message) Content() (text string, known bool) {
	raw := m.Raw
	if kept, ok := raw.(*perishable); ok {
		raw = kept.load()
	}
	if raw == nil {
		return m.Text, m.Text != ""
	}
	return raw.String(), true
}

// RawText is a Message.Raw that is text already.
type RawText string

// String returns the text.
func (t RawText) String() string { return string(t) }

// MaxShownBytes is the length to which protocols Truncate a Message.Text.
const MaxShownBytes = 4 << 10

// Truncate shortens text to limit bytes and adds "…".
func Truncate[T string | []byte](text T, limit int) string {
	if len(text) <= limit {
		return string(text)
	}
	return strings.ToValidUTF8(string(text[:limit]), "") + "…"
}

// Phase says whether an event comes before or after the other side has done the work.
type Phase string

// The two phases of an operation. At Request, the other side has done nothing yet. At Reply, it has done the work, but
// the worker does not know that yet. An exit has the phase Reply.
const (
	Request Phase = "request"
	Reply   Phase = "reply"
)

// Event is an operation at one of its phases: a point in the run's order, at which a fault can come. It is only a view.
// In a history, the event of a request already shows the reply that the request will get.
type Event struct {
	*Operation
	*Message // the operation's Request or Reply
	Phase    Phase
}

// At returns the operation's event at a phase.
func (op *Operation) At(phase Phase) Event {
	if phase == Request {
		return Event{op, &op.Request, phase}
	}
	return Event{op, &op.Reply, phase}
}

// Nth returns the event's number for a name. It returns 0 if the event has no such name, or was not counted.
func (e Event) Nth(name string) int {
	if at := slices.Index(e.Names, name); at >= 0 && at < len(e.Numbers) {
		return e.Numbers[at]
	}
	return 0
}

// String writes the event as one line of text, without its Detail.
func (e Event) String() string {
	line := fmt.Sprintf("%s %s %s", e.WorkerID, e.Kind, e.Phase)
	for _, name := range e.Names {
		if e.Idle {
			line += fmt.Sprintf(" %s(idle)", name)
		} else {
			line += fmt.Sprintf(" %s#%d", name, e.Nth(name))
		}
	}
	if label := e.Label(); label != "" {
		line += " (" + label + ")"
	}
	return line
}

// Detailed is String with the event's Detail.
func (e Event) Detailed() string { return strings.TrimSuffix(e.String()+" "+e.Detail, " ") }

// Call is what the fake of a service knows about a call that has arrived.
type Call struct {
	// Number is its place in the order of arrival at the service, and Nth that among the calls of its Kind; from 1.
	Number int      `json:"number"`
	Nth    int      `json:"nth"`
	Kind   CallKind `json:"kind"`
	// Name is its name in system.yaml; empty if it is not listed there.
	Name string `json:"name,omitempty"`

	// Key is its idempotency key. KeyHeader is set for a stray: the header that seems to have the key, if any.
	Key       string `json:"key,omitempty"`
	KeyHeader string `json:"key_header,omitempty"`
	// Ref says what the call is about; empty if that is not known.
	Ref string `json:"ref,omitempty"`
	// Body is as it was sent. Fields are plain JSON values, from the URL and the body.
	Body   string         `json:"body,omitempty"`
	Fields map[string]any `json:"fields,omitzero"`

	// Accepted is true if the service did what the call asked for. Replayed is true if it had done so before, for a call
	// with the same key, and did nothing new.
	Accepted bool `json:"accepted,omitempty"`
	Replayed bool `json:"replayed,omitempty"`
	// SetsSame is true if it is Replayed without a key: it only sets values that the same request has set before.
	SetsSame bool `json:"sets_same,omitempty"`
	// Conflict is true if it was refused because another request had used its key.
	Conflict bool `json:"conflict,omitempty"`
	// ByBuyer is true for a payment on the service's own page. Declined is true if the card was refused.
	ByBuyer  bool `json:"by_buyer,omitempty"`
	Declined bool `json:"declined,omitempty"`
	// ByService is true for a charge that the service has made by itself, as for a renewal.
	ByService bool `json:"by_service,omitempty"`
	// Subscription is set if the call has started one.
	Subscription *Subscription `json:"subscription,omitempty"`
	// Rejected is true if a step has made the service refuse it for good.
	Rejected bool `json:"rejected,omitempty"`
	// Recalled is true for a read whose reply shows what earlier calls have made: an object, or a list, even an empty
	// one. The reply to any other read comes from system.yaml, or is a guess.
	Recalled bool `json:"recalled,omitempty"`
	// Does and Done are words for the call and its success: "charges", "charged". Both are empty if system.yaml has none.
	Does string `json:"does,omitempty"`
	Done string `json:"done,omitempty"`
	// ID identifies what the call has made, such as a charge. A replay has the ID of the first call.
	ID string `json:"id,omitempty"`
	// Violation says what was wrong with the call, or with the answer that system.yaml or the script gives it. It is empty
	// if nothing was wrong. A violation fails the scenario.
	Violation string `json:"violation,omitempty"`

	// Reply is the body of the reply, even if the worker never got it. It is empty if the fake made none.
	Reply string `json:"reply,omitempty"`
	// Status is that of the reply, by HTTP or gRPC; 0 if none was sent. If it refuses the call, Refusal has it as users
	// write it: "503", "UNAVAILABLE".
	Status  int     `json:"status,omitempty"`
	Refusal string  `json:"refusal,omitempty"`
	Outcome Outcome `json:"outcome"`
}

// Subscription is an agreement by which a service bills a customer again and again.
type Subscription struct {
	ID       string `json:"subscription_id"` // sub_1
	Customer string `json:"customer"`        // cus_1
	HasTrial bool   `json:"has_trial,omitempty"`
}

// CallKind is the kind of a call.
type CallKind string

// The kinds of calls.
const (
	RequestCall CallKind = "request" // it changes something
	ReadCall    CallKind = "read"    // it changes nothing; system.yaml need not list it
	StrayCall   CallKind = "stray"   // a write that system.yaml does not list, an incomplete call, or no HTTP at all
)

// Outcome is how a service ended a call. It can't know what the worker got. An outcome is recorded before it happens.
type Outcome string

// The outcomes of calls.
const (
	Pending    Outcome = "pending"    // the call arrived, and has no reply yet
	Replied    Outcome = "replied"    // a whole reply was sent
	Truncated  Outcome = "truncated"  // the script said to send part of a reply, and to close the connection
	Stalled    Outcome = "stalled"    // the script said to send part of a reply, and then nothing
	Hung       Outcome = "hung"       // the script said to send no reply
	Reset      Outcome = "reset"      // the script said to reset the connection
	Severed    Outcome = "severed"    // a fault closed the connection
	Blackholed Outcome = "blackholed" // a fault left the call without a reply
	Abandoned  Outcome = "abandoned"  // the worker was killed before its reply was sent
	Incomplete Outcome = "incomplete" // the connection ended in the middle of the call
)

// LostByScript reports whether the service's script kept the reply from the worker.
func (o Outcome) LostByScript() bool {
	return o == Truncated || o == Stalled || o == Hung || o == Reset
}
