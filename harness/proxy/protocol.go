// Package proxy is the proxy between workers and servers other than PostgreSQL. It splits their traffic into requests
// and replies, and reports each to the gate. Read protocol.go first, then connection.go, which forwards the messages,
// and faults.go. The protocols are in mysql.go and fallback.go.
package proxy

import "lostreply/harness/history"

// Protocol reads one connection. Its methods are called one at a time.
type Protocol interface {
	// Server is the server's display name, such as Redis.
	Server() string
	// Request parses the next request in the worker's data, and returns its size. The size is 0 if the request is
	// incomplete: then Request is called again, with the same bytes and more. After an error, the connection goes on
	// without events.
	Request(data []byte) (Request, int, error)
	// Reply does the same for the server's data. Req is the request that the server must reply to next, or nil.
	Reply(data []byte, req *Request) (Reply, int, error)
	// Failure returns the messages that make a request fail. Code is the `code` or `sqlstate` of the step `fail`. The
	// worker gets errorReply. The server gets substitute instead of the request, and must reply with one message, which
	// marks the error's place among the replies. If both are nil, the protocol's errors are not known, and the scenario
	// ends as inconclusive.
	Failure(code string, req *Request) (errorReply, substitute []byte)
}

// Request is a request of a worker.
type Request struct {
	// Command is what it asks for, such as "lpush". Scenarios can use its label as the event's name.
	history.Command
	// Item is the key or the channel that it names first.
	Item string
	// Story is its text in a story, such as "adds a job to Redis". It is empty if the label is enough.
	Story string
	// Aliases are further names, such as the commands of a transaction.
	Aliases []string
	// Peer says that it goes to another of the user's programs. Some such requests never get a reply.
	Peer bool
	// Detail is extra text for reports. By default, they show the Item.
	Detail string
	// Access is history.Reads if it changes nothing. By default, it may change anything.
	Access history.Access
	// NoEvent says that it only manages the connection, or is part of another request.
	NoEvent bool
	// Replacement is what the server gets in place of the request; nil for the request itself.
	Replacement []byte
	// Blocking says that the server replies only when it has a job for the worker, as with BLPOP.
	Blocking bool
	// Subscribes says that the server sends work without a request from now on.
	Subscribes bool
	// Polls says that it takes work if there is any. The server replies at once.
	Polls bool
	// Replies is how many messages the reply has. It is 0 if the server does not reply.
	Replies int

	prepares bool // it prepares a statement of MySQL
}

// MaxDetail is the longest Request.Detail, in bytes.
const MaxDetail = 100

// Reply is a message of a server.
type Reply struct {
	// Pushed says that it belongs to no request, such as a message to a subscriber.
	Pushed bool
	// Idle says that the request did nothing, such as a poll that found no work. The gate doesn't count it.
	Idle bool
	// Error is the server's error code. It is empty on success.
	Error string
	// Detail is extra text for reports.
	Detail string
}
