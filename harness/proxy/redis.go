package proxy

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"lostreply/harness/fault"
)

// RedisPort is the port on which Redis listens by default.
const RedisPort = 6379

// RedisServer is the fault.Event.Server of events with Redis.
const RedisServer = "Redis"

// Redis knows the scripts of one Redis server. All connections to the server share it.
type Redis struct{ scripts scripts }

// RedisBegins reports whether a client's first bytes are Redis's protocol.
func RedisBegins(first []byte) bool {
	return len(first) > 1 && first[0] == '*' && '1' <= first[1] && first[1] <= '9'
}

// Connection is the protocol of a new connection to the server.
func (r *Redis) Connection() Protocol {
	return &redis{scripts: &r.scripts, subscribed: map[string]map[string]bool{}}
}

// redis reads the protocol of Redis and Valkey.
type redis struct {
	scripts    *scripts
	sent, said resp
	// transaction collects the commands since MULTI. It is nil outside of a transaction.
	transaction *Request
	// subscribed are the channels to which the worker has subscribed, by the command: subscribe, psubscribe, ssubscribe.
	subscribed map[string]map[string]bool
}

// Server returns Redis, even if the server is Valkey.
func (r *redis) Server() string { return RedisServer }

// Request reads a command. A transaction is one event, at its EXEC, with the names of all its commands.
func (r *redis) Request(sent []byte) (Request, int, error) {
	size, err := r.sent.next(sent)
	if size == 0 || err != nil {
		return Request{}, 0, err
	}
	_, command, _ := bytes.Cut(sent[:size], crlf) // the first line is the number of words
	arguments := words{command}
	name := strings.ToLower(string(arguments.next()))
	return r.read(name, arguments), size, nil
}

// read is the request of a command. It also follows what the command changes for the connection.
func (r *redis) read(name string, arguments words) Request {
	asked := Request{Label: name, Access: fault.Changes, Replies: 1}
	known := commands[name]
	switch {
	case strings.HasSuffix(name, "subscribe"):
		return r.subscribe(name, arguments)
	case name == "multi":
		r.transaction = &Request{Access: fault.Reads}
		known = noEvent
	case name == "discard":
		r.transaction = nil
		known = noEvent
	case name == "exec" && r.transaction != nil:
		asked, r.transaction = *r.transaction, nil
		asked.Label, asked.Replies = "exec", 1
		if len(asked.Aliases) > 0 {
			asked.Label += " " + strings.Join(slices.Compact(slices.Clone(asked.Aliases)), " ")
		}
		asked.Aliases = append(asked.Aliases, "exec")
		return asked
	case name == "script":
		r.scripts.load(arguments)
		known = noEvent
	case name == "auth":
		asked.Instead = commandOf("AUTH", defaultUser, "any")
	case name == "hello":
		asked.Instead = greeting(arguments)
	case name == "select": // facts and the clock know one database, whichever the worker uses
		asked.Instead = commandOf("SELECT", "0")
	case known == runs:
		script := r.scripts.run(name, &arguments)
		asked.Label, asked.Story, asked.Access, asked.Polls = script.label, script.says, script.effect, script.polls
	}
	first := arguments.next()
	if strings.HasPrefix(name, "xread") {
		asked.Blocking, first = arguments.streams(first)
		asked.Polls = !asked.Blocking
	}
	asked.Detail = string(first[:min(len(first), longestDetail)])
	switch {
	case known == noEvent:
		asked.NoEvent = true
	case known == reads:
		asked.Access = fault.Reads
	case known == pops:
		asked.Story, asked.Polls = "takes work from Redis", true
	case known == blocks:
		asked.Story = "asks Redis for work"
		timeout := first // of BLMPOP and BZMPOP, it is the first word; of all others, the last
		for word := first; word != nil && !strings.HasSuffix(name, "mpop"); word = arguments.next() {
			timeout = word
		}
		asked.Blocking = isLong(timeout, time.Second)
		asked.Polls = !asked.Blocking
	}
	if r.transaction != nil && known != noEvent {
		r.transaction.Aliases = append(r.transaction.Aliases, asked.Label)
		r.transaction.Access = fault.JoinAccess(r.transaction.Access, asked.Access)
		asked.NoEvent, asked.Blocking = true, false
	}
	return asked
}

// defaultUser is the user whom a Redis server without passwords lets in with any password. Workers log in as on their real
// server, which has users and passwords.
const defaultUser = "default"

// greeting is a HELLO with the same arguments, except for the user's name.
func greeting(arguments words) []byte {
	all := []string{"HELLO"}
	for word := arguments.next(); word != nil; word = arguments.next() {
		all = append(all, string(word))
		if strings.EqualFold(string(word), "auth") && arguments.next() != nil {
			all = append(all, defaultUser, string(arguments.next()))
		}
	}
	return commandOf(all...)
}

// commandOf writes a command as clients do.
func commandOf(words ...string) []byte {
	text := fmt.Appendf(nil, "*%d\r\n", len(words))
	for _, word := range words {
		text = fmt.Appendf(text, "$%d\r\n%s\r\n", len(word), word)
	}
	return text
}

// longestDetail is the longest Request.Detail, in bytes.
const longestDetail = 100

// longWait is the timeout from which a blocking command means that the worker has no other work. Celery blocks for a
// second now and then while it starts.
const longWait = 3 * time.Second

// isLong reports whether a command's timeout is long. 0 means that there is none.
func isLong(timeout []byte, unit time.Duration) bool {
	count, err := strconv.ParseFloat(string(timeout), 64)
	return err != nil || count == 0 || count*float64(unit) >= float64(longWait)
}

// streams reports whether an XREAD or XREADGROUP waits for long, and returns its first stream. Word is its first
// argument.
func (w *words) streams(word []byte) (waits bool, first []byte) {
	for ; word != nil && !strings.EqualFold(string(word), "streams"); word = w.next() {
		if strings.EqualFold(string(word), "block") {
			waits = isLong(w.next(), time.Millisecond)
		}
	}
	return waits, w.next()
}

// subscribe is the request of a command that ends in "subscribe". The server answers with a message for each channel.
func (r *redis) subscribe(name string, channels words) Request {
	kind := strings.Replace(name, "un", "", 1)
	if r.subscribed[kind] == nil {
		r.subscribed[kind] = map[string]bool{}
	}
	own, asked := r.subscribed[kind], Request{Label: name, Access: fault.Reads}
	for channel := channels.next(); channel != nil; channel = channels.next() {
		if asked.Replies++; asked.Replies == 1 {
			asked.Detail = string(channel[:min(len(channel), longestDetail)])
		}
		if name == kind {
			own[string(channel)] = true
		} else {
			delete(own, string(channel))
		}
	}
	if asked.Replies == 0 {
		asked.Replies = max(1, len(own))
		clear(own)
	}
	asked.Subscribes, asked.NoEvent = name == kind, name != kind
	return asked
}

// isSubscribed reports whether the server may send messages without a request.
func (r *redis) isSubscribed() bool {
	for _, channels := range r.subscribed {
		if len(channels) > 0 {
			return true
		}
	}
	return false
}

// Reply reads a value.
func (r *redis) Reply(said []byte, to *Request) (Reply, int, error) {
	if len(said) == 0 {
		return Reply{}, 0, nil
	}
	size, err := r.said.next(said)
	if size == 0 || err != nil {
		return Reply{}, 0, err
	}
	said = said[:size]
	reply := Reply{}
	switch first := said[0]; {
	case first == '>' || first == '*' && r.isSubscribed():
		array := words{said[bytes.Index(said, crlf)+len(crlf):]}
		kind := string(array.next())
		reply.Pushed = strings.HasSuffix(kind, "message") || first == '>' && (to == nil || kind != to.Label)
	case first == '-':
		reply.Error, _, _ = strings.Cut(string(said[1:size-len(crlf)]), " ")
		if reply.Error == "NOSCRIPT" { // the client will send the script itself
			reply.Error, reply.Idle = "", true
		}
	}
	if to == nil || reply.Pushed {
		return reply, size, nil
	}
	nothing := isNothing(said)
	switch {
	case to.Blocking || to.Polls:
		reply.Idle = reply.Idle || nothing || to.Polls && beginsWithNothing(said)
	case nothing && strings.HasPrefix(to.Label, "exec"):
		reply.Error = "EXEC" // nothing was done, as a watched key had changed
	}
	return reply, size, nil
}

// isNothing reports whether a value is null or an empty list.
func isNothing(said []byte) bool {
	return slices.Contains([]string{"$-1\r\n", "*-1\r\n", "_\r\n", "*0\r\n"}, string(said[:min(len(said), 6)]))
}

// beginsWithNothing reports whether a value is a list whose first value is 0, null or an empty list.
func beginsWithNothing(said []byte) bool {
	_, first, _ := bytes.Cut(said, crlf)
	return said[0] == '*' && (bytes.HasPrefix(first, []byte(":0\r\n")) || isNothing(first))
}

// Failure is an error with a code such as READONLY. The server gets a PING or, for a transaction, a DISCARD.
func (r *redis) Failure(code string, of *Request) (told, instead []byte) {
	instead = []byte("PING\r\n")
	if strings.HasPrefix(of.Label, "exec") {
		instead = []byte("DISCARD\r\n")
	}
	return fmt.Appendf(nil, "-%s lostreply: this command fails, as the scenario says\r\n", code), instead
}
