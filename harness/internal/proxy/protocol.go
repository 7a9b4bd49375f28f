// Package proxy is the fault-injecting TCP proxy between workers and servers other than PostgreSQL. A Protocol splits
// the traffic into requests and responses, and the proxy reports each to the fault.Gate, which may hold it or inject a
// fault. Read protocol.go first, then connection.go, which forwards the messages and applies the faults.
package proxy

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"lostreply/harness/history"
)

// Protocol parses the traffic of one connection. Its methods are never called concurrently.
type Protocol interface {
	// Server is the server's display name, such as Redis.
	Server() string
	// Request parses the next request in the worker's data, and returns its size. The size is 0 if the request is
	// incomplete: then Request is called again, with the same bytes and more. After an error, the connection goes on
	// without events.
	Request(data []byte) (Request, int, error)
	// Reply parses the next message in the server's data, with the same conventions as Request. req is the oldest
	// request that still awaits a response, or nil.
	Reply(data []byte, req *Request) (Reply, int, error)
	// Failure returns the messages that make a request fail. Code is the `code` or `sqlstate` of the step `fail`. The
	// worker gets errorReply. The server gets substitute instead of the request, and must reply with one message, which
	// marks the error's place among the replies. If both are nil, the protocol's errors are not known, and the scenario
	// ends as inconclusive.
	Failure(code string, req *Request) (errorReply, substitute []byte)
}

// Waiter is implemented by protocols whose server does not notice a client disconnect during a long poll.
type Waiter interface {
	// Waits reports whether the server may delay its next response until a timeout. If so, the proxy closes the
	// connection without waiting for that response.
	Waits() bool
}

// Request describes one parsed request from a worker.
type Request struct {
	// Command is the request's verb and object, such as "lpush". Scenarios can use its label as an event name.
	history.Command
	// Item is the first key or channel in the request.
	Item string
	// Edits is copied to the history.Operation.
	Edits []history.Command
	// Story describes the request in reports, such as "queues a job in Redis". It is empty if the label is enough.
	Story string
	// PushesTo, Pops and LocksFor are copied to the history.Operation.
	PushesTo string
	Pops     bool
	LocksFor time.Duration
	// Aliases lists additional event names, such as the commands inside a transaction.
	Aliases []string
	// Peer is true if the request goes to another program under test. Such a request may never get a response.
	Peer bool
	// Detail is extra text for reports. By default, they show the Item.
	Detail string
	// Access is history.Reads for a read-only request. The zero value means that the request may change anything.
	Access history.Access
	// NoEvent is true if the request bypasses the gate, because it only manages the connection or is part of another
	// request.
	NoEvent bool
	// Replacement is what the server gets in place of the request; nil for the request itself.
	Replacement []byte
	// Blocking is true if the server responds only once there is work for the worker, as with BLPOP.
	Blocking bool
	// Polls is true for a non-blocking attempt to take work or a lock, such as LPOP or SET NX.
	Polls bool
	// Handling and OneWay are copied to the history.Operation.
	Handling history.Handling
	OneWay   bool
	// IsBatch is copied to the history.Operation.
	IsBatch bool
	// Session overrides history.Operation.Session for protocols in which a transaction can span connections. Otherwise
	// it is 0.
	Session uint32
	// Key is the correlation ID that matches Reply.Key, if the server may respond out of order. Otherwise it is 0.
	Key uint64
	// Replies is how many messages the reply has. It is 0 if the server does not reply.
	Replies int
	// SQL is nil unless the request contains SQL statements.
	SQL *SQL
	// Raw formats the full request for history.Message. It may be nil.
	Raw fmt.Stringer
	// Values is copied to the history.Message.
	Values string
}

// SQL contains the SQL-specific details of a request, which are copied to its history.Operation.
type SQL struct {
	Then      []history.Command
	Names     []string
	Writes    []string
	RollsBack bool
	// Idle and EmptyWrite are for the end of a transaction that has changed nothing: see history.Message.
	Idle, EmptyWrite bool
}

// MaxDetail is the longest Request.Detail, in bytes.
const MaxDetail = 100

// Reply describes one parsed message from a server.
type Reply struct {
	// Pushed is true for a server-initiated message, such as one to a subscriber.
	Pushed bool
	// Event, if not nil, records a pushed message as an operation, as if the worker had sent this request.
	Event *Request
	// Key is the correlation ID: see Request.Key.
	Key uint64
	// Replacement, if not nil, is sent to the worker instead of the message. The parsed size may then be 0.
	Replacement []byte
	// Idle is true if the request had no effect, such as a poll that found no work. The gate does not number it.
	Idle bool
	// Error is the server's error code. It is empty on success.
	Error string
	// Detail is extra text for reports.
	Detail string
	// EmptyWrite, InTransaction, Raw, Values and Table are copied to the history.Message.
	EmptyWrite, InTransaction bool
	Raw                       fmt.Stringer
	Values                    string
	Table                     *history.Table
}

// peer is the Protocol for traffic other than HTTP/1 between two programs under test. It wraps another Protocol, and
// reports the called program as the server.
type peer struct {
	Protocol
	program  string
	hasBegun bool
}

// Peer returns the Protocol for a connection to another program under test. It detects and parses HTTP/2, and delegates
// any other traffic to speaks.
func Peer(program string, speaks Protocol) Protocol { return &peer{Protocol: speaks, program: program} }

// Server returns the program's name.
func (p *peer) Server() string { return p.program }

// Request parses the next request and sets Request.Peer. It switches to HTTP/2 if the connection begins with that
// protocol's preface.
func (p *peer) Request(data []byte) (Request, int, error) {
	if !p.hasBegun && bytes.HasPrefix(data, []byte("PRI * HTTP/2")) { // RFC 9113, section 3.4
		p.Protocol = newMultiplexed()
	}
	p.hasBegun = p.hasBegun || len(data) > 0
	req, size, err := p.Protocol.Request(data)
	req.Peer, req.Verb = true, cmp.Or(req.Verb, p.program)
	return req, size, err
}

// fallback reads any unknown protocol. Everything that the worker sends until the server replies is one request. Data
// that the server sends before a request, such as a greeting, is not a reply.
type fallback struct {
	commandOf   func(text string) history.Command // finds the verb and the object in a request's text
	awaitsReply bool
}

// Fallback returns a Protocol for unknown wire formats. It treats everything that the worker sends before the server
// responds as one request.
func Fallback(commandOf func(text string) history.Command) Protocol {
	return &fallback{commandOf: commandOf}
}

// Server returns "": the server is unknown.
func (f *fallback) Server() string { return "" }

// Request treats the first data after a reply as a new request. Further data counts as part of that request, and is
// marked NoEvent, until the server replies.
func (f *fallback) Request(data []byte) (Request, int, error) {
	switch {
	case len(data) == 0:
		return Request{}, 0, nil
	case bytes.HasPrefix(data, []byte{0x16, 3}): // a TLS handshake: RFC 8446, section 5.1
		return Request{}, 0, errors.New("it is encrypted")
	case f.awaitsReply:
		return Request{NoEvent: true}, len(data), nil
	}
	f.awaitsReply = true
	text := firstText(data)
	return Request{Command: f.commandOf(text), Detail: DetailOf(text), Replies: 1}, len(data), nil
}

// Reply treats the server's first bytes after a request as the whole reply.
func (f *fallback) Reply(data []byte, req *Request) (Reply, int, error) {
	if req != nil && len(data) > 0 {
		f.awaitsReply = false
	}
	return Reply{}, len(data), nil
}

// Failure returns nothing: the protocol's error format is unknown.
func (*fallback) Failure(string, *Request) (errorReply, substitute []byte) { return nil, nil }

// wordPattern matches a word in binary data. Numbers and keys hardly ever look like one.
var wordPattern = regexp.MustCompile(`[a-z]{4}|[A-Z]{4}|[A-Z][a-z]{3}|([a-z]{3}|[A-Z]{3})\s`)

// firstText returns the first run of printable characters that contains a word.
func firstText(data []byte) string {
	found := wordPattern.FindIndex(data)
	if found == nil {
		return ""
	}
	unreadable := func(r rune) bool { return (r < ' ' || r > '~') && !strings.ContainsRune("\t\r\n", r) }
	text := data[bytes.LastIndexFunc(data[:found[0]], unreadable)+1:]
	if end := bytes.IndexFunc(text, unreadable); end >= 0 {
		text = text[:end]
	}
	return string(text)
}

// DetailOf shortens text to a single line for Request.Detail.
func DetailOf(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	return text[:min(len(text), MaxDetail)]
}
