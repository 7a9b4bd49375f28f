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
	// ID numbers the operations of a run in the order in which they began, from 1.
	ID int `json:"id"`
	// WorkerID identifies the worker that performed the operation.
	WorkerID
	Kind Kind `json:"kind"`
	// To is the name of the destination in system.yaml: a database, a service or a program. Server is its display name,
	// such as "PostgreSQL" or "Stripe".
	To     string `json:"to,omitempty"`
	Server string `json:"server,omitempty"`
	// Session identifies the database session, which scopes transactions. It is the connection, except in MongoDB.
	Session uint32 `json:"session,omitempty"`
	// Connection identifies the proxied connection during the run. It is 0 for PostgreSQL, which has its own proxy.
	Connection uint32 `json:"-"`

	// Command is the request's first statement or command. Then lists any further statements in the same request.
	Command
	Then []Command `json:"then,omitzero"`
	// HTTP is the method and the path of a query that was sent through a database's HTTP API, such as Supabase's.
	HTTP Command `json:"http,omitzero"`
	// Item is the first key or channel in the request. It may differ between runs, so Label omits it.
	Item string `json:"item,omitempty"`
	// Edits lists the commands of a request to Redis that may write, each with its first key. Their verbs are as in
	// Effect.Verb. It is empty if they are unknown, as for a script.
	Edits []Command `json:"edits,omitzero"`
	// Story is an optional description that replaces Label in reports, such as "queues a job in Redis".
	Story string `json:"story,omitempty"`
	// Names lists the event names by which steps can refer to the operation, such as "stripe.pay", "commit" or "update
	// orders". There can be several, because users may define their own names for SQL statements. There can also be
	// none: a query gets a name like "update orders" only if the scenario uses that name.
	Names []string `json:"names,omitzero"`

	Access Access `json:"access"`
	// Transactional means that the operation's changes take effect only when its session commits, rather than
	// immediately.
	Transactional bool `json:"transactional,omitempty"`
	// Writes lists the tables that the request writes to, as far as its SQL shows.
	Writes []string `json:"writes,omitzero"`
	// RollsBack is true if the request's last statement is a rollback.
	RollsBack bool `json:"rolls_back,omitempty"`
	// Blocking is true for a read that waits until there is work, such as BLPOP in Redis.
	Blocking bool `json:"blocking,omitempty"`
	// PushesTo is the list or stream that the command appends to. Pops is true if the command takes an entry from the
	// list or stream named by Item.
	PushesTo string `json:"pushes_to,omitempty"`
	Pops     bool   `json:"pops,omitempty"`
	// LocksFor is the TTL of the lock that the command acquires, as with SET NX PX in Redis. It is 0 for other
	// commands.
	LocksFor time.Duration `json:"locks_for_ns,omitempty"`
	// Handling classifies a broker operation, for example as a publish or an acknowledgement. It is empty for other
	// operations.
	Handling Handling `json:"handling,omitempty"`
	// IsBatch is true if the request publishes several messages that can fail individually: see OneOfBatch.
	IsBatch bool `json:"is_batch,omitempty"`
	// OneWay is true if the worker does not wait for a reply. Reply then only marks when the server processed the
	// request.
	OneWay bool `json:"one_way,omitempty"`
	// Opaque is true for a PeerCall in a protocol other than HTTP/1. The number of such operations may vary between
	// runs.
	Opaque bool `json:"opaque,omitempty"`
	// Observed is true for an operation that no proxy has intercepted: a write that was inferred from an SQLite file,
	// its commit, or a payment that no program requested. See BypassesBreakpoints.
	Observed bool `json:"observed,omitempty"`
	// BlocksReads is true for a commit during which nobody can read the database, as in SQLite without WAL.
	BlocksReads bool `json:"blocks_reads,omitempty"`

	// Request is the message that the worker sent. It is zero for an exit.
	Request Message `json:"request,omitzero"`
	// Reply is the server's response, even if a fault kept it from reaching the worker. See Replied.
	Reply Message `json:"reply,omitzero"`
	// Call contains the details that a fake service recorded. It is nil unless the request reached a fake.
	Call *Call `json:"call,omitempty"`
	// Parameters is Call.Fields, but is set before the request reaches the fake. It is never serialized.
	Parameters map[string]any `json:"-"`
	// Status is the HTTP status of the response to a PeerCall.
	Status int `json:"status,omitempty"`
	// StandsFor is the equivalent HTTP status of a GraphQL error, which is sent with status 200. It is 500 if errors
	// replace the data (the outcome is unknown), 409 if the data contains errors (the mutation was rejected), and
	// otherwise 0.
	StandsFor int `json:"stands_for,omitempty"`
	// Sending numbers the logical requests of a client (a program whose HTTP requests lostreply retries), from 1.
	// Retries and duplicates share the number of the original. It is 0 for any other operation.
	Sending int `json:"sending,omitempty"`
	// Injected is true for a duplicate request that the `resend` step sent. The client never sees its response.
	Injected bool `json:"injected,omitempty"`
	// Webhook is set if the operation is a webhook delivery. Worker is then the display name of the sending service.
	Webhook *Webhook `json:"webhook,omitempty"`
	// Sent is a client's verbatim HTTP request. It may contain secrets, so it is never serialized.
	Sent *Sent `json:"-"`
	// Received is what the sender of a PeerCall has read of the response so far, or nil. It is never serialized either.
	Received *Received `json:"-"`
	// IsCut is true if the body of that response has broken off or stalled, or if a fault has made its sender leave.
	IsCut bool `json:"cut,omitempty"`
	// Fault names the fault that was injected into the operation, such as "kill", "sever" or "fail". If there is a
	// Reply, the fault came after the server had processed the request; otherwise it came before.
	Fault string `json:"fault,omitempty"`
	// Source is the line of application code that sent the request. It is set only in an instrumented run, and is
	// serialized separately: see package source.
	Source *Source `json:"-"`
	// Callers lists the application's stack frames above Source, innermost first.
	Callers []*Source `json:"-"`
	// Library is the stack frame of the library that Source called, or nil.
	Library *Source `json:"-"`
}

// Webhook identifies the event that a service delivers in a webhook.
type Webhook struct {
	ID   string `json:"event_id"` // evt_1
	Type string `json:"type"`     // charge.succeeded
	// Cause is the ID of the operation that triggered the event, or 0 if a timer did.
	Cause int `json:"cause,omitempty"`
}

// Handling is what a broker operation does with a message.
type Handling string

// The kinds of broker operations.
const (
	Publishes    Handling = "publishes"
	Receives     Handling = "receives"     // pulled by the worker, or pushed by the broker
	Acknowledges Handling = "acknowledges" // the broker may delete the message
	Returns      Handling = "returns"      // the worker requeues the message, or extends its timeout
)

// Story describes the operation for a report, such as "sends a message to orders". See Operation.Story.
func (h Handling) Story(queue string) string {
	return map[Handling]string{
		Publishes: "sends a message to ", Receives: "gets a message from ", Acknowledges: "acknowledges its message from ",
		Returns: "puts off its message from ",
	}[h] + queue
}

// OneOfBatch is the error code that makes the `fail` step reject only the last message of a batch.
const OneOfBatch = "OneOfBatch"

// OutageFault is the Operation.Fault of a request that was rejected during an injected outage.
const OutageFault = "outage"

// PostponedFault is the Operation.Fault of a client request that the `postpone` step delays. The later delivery is a
// separate operation.
const PostponedFault = "postpone"

// Sent is an HTTP request exactly as a client sent it.
type Sent struct {
	URL, Body string
	Header    map[string][]string
	// Label is the `label` of the step that sent it, if any.
	Label string
	// Document is the GraphQL operation without its arguments. It is empty for other requests.
	Document string
	// IsEvent is true if the request carries an event ID, as webhooks do.
	IsEvent bool
}

// Received is the part of an HTTP response that has reached its client.
type Received struct {
	Status int
	// Body is compressed as the header Content-Encoding says, which Encoding has. If IsTooLong is true, the client has
	// received more than that.
	Body, Encoding string
	IsTooLong      bool
	// IsComplete is true once the body has ended in good order.
	IsComplete bool
	// Lasted is the time since the first byte of the body.
	Lasted time.Duration
}

// Kind classifies an operation by its destination.
type Kind string

// The kinds of operations.
const (
	Query       Kind = "query"     // a store that lostreply provides, such as PostgreSQL
	ServiceCall Kind = "call"      // the fake of a service, such as Stripe
	PeerCall    Kind = "peer call" // another of the user's programs, such as their API or their own NATS server
	Exit        Kind = "exit"      // the end of a worker's process group; its verb says how: "exit 0"
)

// The built-in names of operations.
const (
	// ExitName is the name of a worker's exit. A breakpoint can hold it: the worker's processes are gone, but steps
	// such as `wait` don't see its end until it is released.
	ExitName = "exit"
	// CommitName is the name of a COMMIT statement. `commit#1` should be the first COMMIT that writes something, so
	// there are three cases:
	//
	//   - The transaction changed rows: its COMMIT has this name, and a number.
	//   - It tried to write, but matched no row: its COMMIT has this name, but no number (see Message.EmptyWrite).
	//   - It only read: its COMMIT has neither.
	CommitName = "commit"
)

// Has reports whether name is one of the operation's names.
func (op *Operation) Has(name string) bool { return slices.Contains(op.Names, name) }

// BypassesBreakpoints reports whether op is Observed, and no breakpoint can hold it or its commit. Such a write may
// stand for several commits, and is attributed to the most recently active worker.
func (op *Operation) BypassesBreakpoints() bool {
	return op.Observed && !op.Reply.InTransaction && !op.Has(CommitName)
}

// IsRouted reports whether op is an HTTP or gRPC call to another program, and so has a method and a path.
func (op *Operation) IsRouted() bool {
	return op.Kind == PeerCall && op.Object != "" && (!op.Opaque || op.Verb == http.MethodPost)
}

// IsHTTPQuery reports whether op is a query through a database's HTTP API, where no transaction spans two requests.
func (op *Operation) IsHTTPQuery() bool { return op.HTTP.Verb != "" }

// Contains reports whether the request contains text. Any run of white space matches a single space.
func (op *Operation) Contains(text string) bool {
	own, _ := op.Request.Content()
	return strings.Contains(strings.Join(strings.Fields(own), " "), strings.Join(strings.Fields(text), " "))
}

// Mentions reports whether the query refers to the named table or column anywhere, for example in a join.
func (op *Operation) Mentions(name string) bool {
	text, _ := op.Request.Content()
	mayMention := op.Transactional && strings.Contains(text, name) // much faster than splitting the text
	return op.Object == name || mayMention && slices.Contains(op.names(), name)
}

// Keys returns Item and the keys in Edits. Redis's EXEC has only the latter.
func (op *Operation) Keys() (keys []string) {
	if op.Item != "" {
		keys = append(keys, op.Item)
	}
	for _, edit := range op.Edits {
		keys = append(keys, edit.Object)
	}
	return keys
}

// names returns the names and keywords in the text of a request.
func (op *Operation) names() []string {
	text, _ := op.Request.Content()
	return NamesIn(text)
}

// NamesIn splits SQL into its identifiers and keywords.
func NamesIn(sql string) []string {
	return strings.FieldsFunc(sql, func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// TakesJob reports whether op successfully took a job or a message from a queue.
func (op *Operation) TakesJob() bool {
	return (op.Handling == Receives || op.Blocking || op.Pops) && op.Replied() && !op.Reply.Idle &&
		op.Reply.ErrorCode == ""
}

// Replied reports whether the server responded, even if the response never reached the worker.
func (op *Operation) Replied() bool { return op.Reply.Sequence > 0 }

// Generates reports whether op is a call that has reached a language model. It changes nothing there, but is billed.
func (op *Operation) Generates() bool { return op.Call != nil && op.Call.Generates }

// MayChange reports whether the request may change data. Locking rows does not count.
func (op *Operation) MayChange() bool { return op.Access <= Changes }

// HasChanged reports whether a store or a service has carried out a request that may change data. A write that has matched
// no row is no change.
func (op *Operation) HasChanged() bool {
	if !op.UsesServer() || !op.Replied() || op.RollsBack {
		return false
	}
	return op.MayChange() && !op.Reply.Idle && !op.Reply.FailedOrAwaitsSync()
}

// HasChangedService is HasChanged for a call to a service.
func (op *Operation) HasChangedService() bool { return op.Kind == ServiceCall && op.HasChanged() }

// Commands returns all statements or commands in the request, in order.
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

// String returns the worker and the label, such as "a.1 POST /send".
func (op *Operation) String() string { return op.WorkerID.String() + " " + op.Label() }

// Command summarizes a statement or request as a verb and an object, such as "update" and "orders".
type Command struct {
	// Verb is the HTTP method, command name or statement type: "POST", "lpush", "update", "create table".
	Verb string `json:"verb,omitempty"`
	// Object is the URL path, the table or the email address, if any.
	Object string `json:"object,omitempty"`
}

// Label joins the verb and the object, such as "update orders".
func (c Command) Label() string {
	if c.Object == "" {
		return c.Verb
	}
	return c.Verb + " " + c.Object
}

// Access classifies how a request may affect the server's data. It is inferred from the SQL, the command or the HTTP
// method. A request with several statements gets the lowest value, which is the riskiest.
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
	// Sequence is the message's position among the events of the run, from 1. It is 0 if the message was not recorded
	// as an event: it was a sidecar's, was incomplete, or came after its worker was killed.
	Sequence int `json:"sequence,omitempty"`
	// Time is when the message arrived, relative to History.Start.
	Time time.Duration `json:"time_ns,omitempty"`
	// Numbers gives the occurrence count for each of Operation.Names, such as 2 for a worker's second "commit". An Idle
	// message is not counted.
	Numbers []int `json:"numbers,omitzero"`

	// Idle means that a query found or changed nothing, like a poll that finds no job. Usually only the reply is idle,
	// as the request can't show it. These are idle:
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

	// Detail is extra text for event listings, such as "key=order-1" or "SELECT 1". It may differ between runs, so
	// evidence files omit it.
	Detail string `json:"detail,omitempty"`
	// Text is the whole message, such as SQL with its parameters. Formatting it would slow the worker down. So a
	// protocol sets Raw, and History.Final turns that into Text after the run.
	Text string       `json:"text,omitempty"`
	Raw  fmt.Stringer `json:"-"`
	// Values contains the message's arguments if the protocol keeps no Text, so that a repeated request can be
	// distinguished from new work during the run. It is empty if the arguments are too long.
	Values string `json:"-"`
	// Table has the first rows of a reply, for the story of a race. It is nil if they are unknown: see Tabular.
	Table *Table `json:"-"`
}

// RolledBack is the Message.ErrorCode of a COMMIT whose transaction had already failed. PostgreSQL has no error code
// for that: it just replies "ROLLBACK".
const RolledBack = "ROLLBACK"

// FailedOrAwaitsSync reports whether the query failed, or is not committed yet (see AwaitsSync).
func (m *Message) FailedOrAwaitsSync() bool { return m.ErrorCode != "" || m.AwaitsSync }

// Content returns the full text of the message, and also works during the run. The result known is false if the
// protocol keeps no text, or if the text was evicted: see keptTexts.
func (m *Message) Content() (text string, known bool) {
	raw := m.raw()
	if raw == nil {
		return m.Text, m.Text != ""
	}
	return raw.String(), true
}

// raw returns what the protocol has set as Raw, or nil.
func (m *Message) raw() fmt.Stringer {
	if kept, ok := m.Raw.(*evictableText); ok {
		return kept.load()
	}
	return m.Raw
}

// RawText adapts a string for use as Message.Raw.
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

// Phase says whether an event comes before or after the server has processed the request.
type Phase string

// The two phases of an operation. At Request, the server has not received the request yet. At Reply, it has processed
// the request, but the worker has not received the response. An exit has the phase Reply.
const (
	Request Phase = "request"
	Reply   Phase = "reply"
)

// Event is the request or the reply of an operation, and so a point at which a fault can be injected. It is a view of
// the Operation: in a finished history, a request event also exposes the later reply.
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

// Nth returns which occurrence of name the event is, such as 2 for "commit#2". It returns 0 if the event has no such
// name, or was not counted.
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

// Call is a fake service's record of a request that it received.
type Call struct {
	// Number is the call's position among all calls to the service, and Nth among the calls of the same Kind. Both
	// start at 1.
	Number int      `json:"number"`
	Nth    int      `json:"nth"`
	Kind   CallKind `json:"kind"`
	// Name is the endpoint's name in system.yaml, such as "pay". It is empty for an undeclared endpoint.
	Name string `json:"name,omitempty"`

	// Key is the call's idempotency key. KeyHeader is set only for a StrayCall, and names the header that appears to
	// carry a key.
	Key       string `json:"key,omitempty"`
	KeyHeader string `json:"key_header,omitempty"`
	// Ref identifies the business object of the call, such as an order ID. It is empty if unknown.
	Ref string `json:"ref,omitempty"`
	// Body is the raw request body. Fields contains the parameters from the URL and the body, as generic JSON values.
	Body   string         `json:"body,omitempty"`
	Fields map[string]any `json:"fields,omitzero"`

	// Accepted is true if the service carried out the request. Replayed is true if the service deduplicated it by its
	// idempotency key, so that it had no new effect.
	Accepted bool `json:"accepted,omitempty"`
	Replayed bool `json:"replayed,omitempty"`
	// Conflict is true if the call was rejected because another request had used its idempotency key.
	Conflict bool `json:"conflict,omitempty"`
	// ByBuyer is true for a payment on the service's hosted checkout page. Declined is true if the card was declined.
	ByBuyer  bool `json:"by_buyer,omitempty"`
	Declined bool `json:"declined,omitempty"`
	// ByService is true for a charge that the service initiated, such as a subscription renewal.
	ByService bool `json:"by_service,omitempty"`
	// Subscription is the subscription that the call created, or nil.
	Subscription *Subscription `json:"subscription,omitempty"`
	// Rejected is true if the `reject` step made the call fail with a permanent error.
	Rejected bool `json:"rejected,omitempty"`
	// Recalled is true for a read that the fake served from state created by earlier calls: an object, or a possibly
	// empty list. Any other read gets a stubbed or default response.
	Recalled bool `json:"recalled,omitempty"`
	// Does and Done are the verbs that reports use for the call, such as "charges" and "charged". Both are empty if
	// system.yaml defines none.
	Does string `json:"does,omitempty"`
	Done string `json:"done,omitempty"`
	// ID identifies the object that the call created, such as a charge. A replayed call has the ID of the original.
	ID string `json:"id,omitempty"`
	// Parents lists the IDs of the objects to which that object belongs, nearest first: for a refund, its capture and
	// the order. Sum is the amount of a payment call, and Recipient that of a message. All three are set only if a
	// service file describes them. Use Money to read the amount of any call.
	Parents   []string `json:"parents,omitzero"`
	Sum       Money    `json:"sum,omitzero"`
	Recipient string   `json:"recipient,omitempty"`
	// ExpiresIn is how much longer the buyer could have waited before paying. It is 0 if that is unknown or unlimited.
	ExpiresIn time.Duration `json:"expires_in_ns,omitempty"`
	// Violation explains why the request or its stubbed response was invalid, such as a missing required header. If it
	// is not empty, the scenario fails.
	Violation string `json:"violation,omitempty"`

	// Reply is the response body, even if the worker never received it. It is empty if the fake produced none.
	Reply string `json:"reply,omitempty"`
	// Status is the HTTP or gRPC status of the response, or 0 if none was sent. For an error status, Refusal is its
	// text form, such as "503" or "UNAVAILABLE".
	Status  int     `json:"status,omitempty"`
	Refusal string  `json:"refusal,omitempty"`
	Outcome Outcome `json:"outcome"`
	// IsComplete is true if the whole response was sent, and the worker had not closed its connection before.
	IsComplete bool `json:"complete,omitempty"`
	// Stream is set if the response consists of several events. IsInterrupted is true if a breakpoint has held it after half
	// of them.
	Stream        Stream `json:"stream,omitempty"`
	IsInterrupted bool   `json:"interrupted,omitempty"`

	// Generates is true for a call to a language model. Tokens is what it costs, even if its response is lost. That is nil
	// for any other call, for a refused one, and if a stubbed response does not tell.
	Generates bool    `json:"generates,omitempty"`
	Tokens    *Tokens `json:"tokens,omitempty"`
}

// Stream is the format of a streamed response.
type Stream string

// The formats of streams.
const (
	EventStream Stream = "events" // server-sent events
	LineStream  Stream = "lines"  // one JSON value in each line
)

// Tokens counts what a model has read and written in one call.
type Tokens struct {
	Input  int `json:"input"`
	Output int `json:"output"`
}

// Subscription identifies a recurring billing agreement at a payment service.
type Subscription struct {
	ID       string `json:"subscription_id"` // sub_1
	Customer string `json:"customer"`        // cus_1
}

// CallKind classifies a call to a fake service as a write, a read or an unexpected request.
type CallKind string

// The kinds of calls.
const (
	RequestCall CallKind = "request" // a write
	ReadCall    CallKind = "read"    // a read; system.yaml need not list it
	StrayCall   CallKind = "stray"   // a write that system.yaml does not list, an incomplete call, or no HTTP at all
)

// Outcome is how a call ended from the fake service's point of view; the worker may have seen less. It is recorded just
// before it takes effect.
type Outcome string

// The outcomes of calls.
const (
	Pending    Outcome = "pending"    // the call arrived, and has no reply yet
	Replied    Outcome = "replied"    // a whole reply was sent
	Truncated  Outcome = "truncated"  // only a part of a reply was sent, and then its end
	Stalled    Outcome = "stalled"    // the script said to send part of a reply, and then nothing
	Hung       Outcome = "hung"       // the script said to send no reply
	Reset      Outcome = "reset"      // the script said to reset the connection
	Severed    Outcome = "severed"    // a fault closed the connection
	Blackholed Outcome = "blackholed" // a fault left the call without a reply
	Abandoned  Outcome = "abandoned"  // the worker was killed before its reply was sent
	Incomplete Outcome = "incomplete" // the connection ended in the middle of the call
)

// LostByScript reports whether a scripted response (truncate, stall, hang or reset) kept the worker from getting a
// complete reply.
func (o Outcome) LostByScript() bool {
	return o == Truncated || o == Stalled || o == Hung || o == Reset
}

// CallValues returns the fields of a call to a fake by their flattened names, its path as "(path)", and its idempotency
// key with its ref as "(key)". It needs the history of a run in this process.
func (op *Operation) CallValues() map[string]string {
	values := map[string]string{"(path)": op.Object, "(key)": op.Request.Detail}
	Flatten(values, "", op.Parameters)
	return values
}

// StatementField is the name under which RequestValues has the Fingerprint of a query.
const StatementField = "(statement)"

// RequestValues returns what tells a request from others of its name. For a call to a fake, those are its CallValues.
// For any other, they are its StatementField and its words by their position, such as "(word 7)".
func (op *Operation) RequestValues() map[string]string {
	if op.Kind == ServiceCall {
		return op.CallValues()
	}
	values := map[string]string{StatementField: Fingerprint([]*Operation{op})}
	text, _ := op.Request.Content()
	for i, word := range WordsOf(text + " " + op.Request.Values) {
		values[fmt.Sprintf("(word %d)", i+1)] = word
	}
	return values
}
