package redis

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store"
)

// Wire is the protocol state shared by all connections to one Redis server: the Lua scripts loaded so far.
type Wire struct {
	scripts scripts
	time    store.Time // nil without a run
	ticker  *ticker    // nil without a virtual clock
}

// Connection returns the parser for a new connection to the server.
func (r *Wire) Connection() proxy.Protocol {
	return &protocol{scripts: &r.scripts, time: r.time, ticker: r.ticker, subscribed: map[string]map[string]bool{}}
}

// protocol reads the protocol of Redis and Valkey.
type protocol struct {
	scripts           *scripts
	requests, replies respScanner
	time              store.Time
	ticker            *ticker
	stopAlarm         func() bool // see beginWait
	// transaction collects the commands since MULTI. It is nil outside of a transaction.
	transaction *proxy.Request
	// subscribed are the channels to which the worker has subscribed, by the command: subscribe, psubscribe,
	// ssubscribe.
	subscribed map[string]map[string]bool
}

// Server returns Redis, even if the server is Valkey.
func (r *protocol) Server() string { return "Redis" }

// Request parses the next Redis command. The commands between MULTI and EXEC are reported together, as one request at
// the EXEC.
func (r *protocol) Request(data []byte) (proxy.Request, int, error) {
	size, err := r.requests.next(data)
	if size == 0 || err != nil {
		return proxy.Request{}, 0, err
	}
	_, command, _ := bytes.Cut(data[:size], crlf) // the first line is the number of words
	arguments := wordReader{command}
	name := strings.ToLower(string(arguments.next()))
	req := r.parseCommand(name, arguments)
	r.ticker.noteCommand()
	if name == "client" && strings.EqualFold(string(arguments.next()), "tracking") { // an expired key invalidates its cache
		r.ticker.hurry(true)
	}
	if r.transaction != nil {
		r.transaction.Values += string(command)
	} else {
		req.Values = valuesOf(req.Values + string(command))
	}
	return req, size, nil
}

// lengths matches RESP length prefixes such as "$13". They are stripped from recorded values, so that two heartbeats
// don't differ merely because one timestamp has fewer digits.
var lengths = regexp.MustCompile(`(?m)^\$\d+\r\n`)

// valuesOf returns a RESP message without its string length prefixes, for history.Message.Values. It returns "" for a
// very long message.
func valuesOf[T string | []byte](message T) string {
	if len(message) > history.MaxShownBytes {
		return ""
	}
	return lengths.ReplaceAllString(string(message), "")
}

// parseCommand returns the Request for a command, and updates the connection's state.
func (r *protocol) parseCommand(name string, arguments wordReader) proxy.Request {
	req := proxy.Request{Command: history.Command{Verb: name}, Access: history.Changes, Replies: 1}
	kind := commandKinds[name]
	switch {
	case strings.HasSuffix(name, "subscribe"):
		return r.subscribe(name, arguments)
	case name == "multi":
		r.transaction = &proxy.Request{Access: history.Reads}
	case name == "discard":
		r.transaction = nil
	case name == "exec" && r.transaction != nil:
		return r.endTransaction()
	case name == "script":
		r.scripts.load(arguments)
	case name == "auth":
		req.Replacement = encodeCommand("AUTH", defaultUser, "any")
	case name == "hello":
		req.Replacement = helloAsDefaultUser(arguments)
	case name == "select": // all share database 0, the only one that checks and steps look at
		req.Replacement = encodeCommand("SELECT", "0")
	case kind == runsScript:
		script := r.scripts.resolve(name, &arguments)
		req.Verb, req.Story, req.Access, req.Polls = script.label, script.story, script.access, script.polls
	}
	first := arguments.next()
	if strings.HasPrefix(name, "xread") {
		var timeout []byte
		timeout, first = arguments.parseXRead(first)
		req.Blocking = timeout != nil && r.beginWait(timeout, time.Millisecond)
		req.Polls = !req.Blocking
	}
	req.Item = history.Truncate(first, proxy.MaxDetail) // the ellipsis lets reports mask a part of a secret
	afterFirst := arguments
	switch {
	case kind == noEvent:
		req.NoEvent = true
	case kind == reads:
		req.Access = history.Reads
	case kind == pops:
		req.Story, req.Polls = takesJob, true
	case name == "setnx":
		req.Polls = true // it takes a lock if that is free
	case name == "set":
		req.Polls, req.LocksFor = arguments.parseSet()
	case name == "lpush" || name == "rpush" || name == "xadd":
		req.PushesTo = req.Item
	case kind == blocks:
		req.Story = "asks Redis for work"
		timeout := first // the timeout is the last argument, except in BLMPOP and BZMPOP, where it is the first
		for word := first; word != nil && !strings.HasSuffix(name, "mpop"); word = arguments.next() {
			timeout = word
		}
		req.Blocking = r.beginWait(timeout, time.Second)
		req.Polls = !req.Blocking
	}
	req.Pops = req.Story == takesJob || kind == blocks || name == "xreadgroup"
	if kind == noEvent {
		return req
	}
	if req.Access != history.Reads && kind != runsScript && first != nil {
		req.Edits = editsOf(name, first, afterFirst)
	}
	return r.inTransaction(req)
}

// inTransaction adds a command to the open transaction, if there is one. Its EXEC is then the event.
func (r *protocol) inTransaction(req proxy.Request) proxy.Request {
	if r.transaction != nil {
		r.transaction.Edits = append(r.transaction.Edits, req.Edits...)
		r.transaction.PushesTo = cmp.Or(r.transaction.PushesTo, req.PushesTo)
		r.transaction.Aliases = append(r.transaction.Aliases, req.Verb)
		r.transaction.Access = min(r.transaction.Access, req.Access)
		req.NoEvent, req.Blocking = true, false
	}
	return req
}

// endTransaction returns the Request for an EXEC, which stands for all commands since MULTI.
func (r *protocol) endTransaction() proxy.Request {
	req := *r.transaction
	r.transaction = nil
	req.Verb, req.Replies = "exec", 1
	if len(req.Aliases) > 0 {
		req.Verb += " " + strings.Join(slices.Compact(slices.Clone(req.Aliases)), " ")
	}
	req.Aliases = append(req.Aliases, "exec")
	return req
}

// defaultUser can log in with any password if the server has none. It replaces the worker's user, which exists only in
// production.
const defaultUser = "default"

// helloAsDefaultUser returns a HELLO with the same arguments, except for the user's name.
func helloAsDefaultUser(arguments wordReader) []byte {
	all := []string{"HELLO"}
	for word := arguments.next(); word != nil; word = arguments.next() {
		all = append(all, string(word))
		if strings.EqualFold(string(word), "auth") && arguments.next() != nil {
			all = append(all, defaultUser, string(arguments.next()))
		}
	}
	return encodeCommand(all...)
}

// encodeCommand encodes a command as clients do.
func encodeCommand(words ...string) []byte {
	text := fmt.Appendf(nil, "*%d\r\n", len(words))
	for _, word := range words {
		text = fmt.Appendf(text, "$%d\r\n%s\r\n", len(word), word)
	}
	return text
}

// longWait is the shortest timeout at which a blocking command means that the worker has no other work. A shorter wait
// proves nothing: Celery, for one, waits a second for Redis while it is still starting up.
const longWait = 3 * time.Second

// beginWait reports whether a blocking command's timeout is at least longWait, or 0 (forever).
//
// For a long, finite timeout, it sets an alarm so that the virtual clock stops just after it expires. Redis checks
// timeouts only on its periodic tick, which the clock may delay while the server is idle. A 55 s wait could otherwise
// outlast a 60 s lock. A short timeout needs the alarm only until the ticks are fast again.
func (r *protocol) beginWait(timeout []byte, unit time.Duration) (isLong bool) {
	count, err := strconv.ParseFloat(string(timeout), 64)
	length := count * float64(unit)
	if length > 0 && length < math.MaxInt64/2 && r.time != nil && r.transaction == nil {
		isShort := length < float64(longWait)
		if isShort {
			r.ticker.hurry(false)
		}
		if !isShort || r.ticker.mayBeLate() {
			r.endWait()
			r.stopAlarm = r.time.After(time.Duration(length)+tick, r.ticker.wake)
		}
	}
	return err != nil || count == 0 || length >= float64(longWait)
}

func (r *protocol) endWait() {
	if r.stopAlarm != nil {
		r.stopAlarm()
	}
}

// parseXRead returns the timeout of an XREAD or XREADGROUP, or nil, and its first stream. Word is its first
// argument.
func (w *wordReader) parseXRead(word []byte) (timeout, first []byte) {
	for ; word != nil && !strings.EqualFold(string(word), "streams"); word = w.next() {
		if strings.EqualFold(string(word), "block") {
			timeout = w.next()
		}
	}
	return timeout, w.next()
}

// subscribe returns the Request for a command that ends in "subscribe". Its reply has a message for each channel.
func (r *protocol) subscribe(name string, channels wordReader) proxy.Request {
	kind := strings.Replace(name, "un", "", 1) // subscribe, psubscribe or ssubscribe
	if r.subscribed[kind] == nil {
		r.subscribed[kind] = map[string]bool{}
	}
	current, req := r.subscribed[kind], proxy.Request{Command: history.Command{Verb: name}, Access: history.Reads}
	for channel := channels.next(); channel != nil; channel = channels.next() {
		if req.Replies++; req.Replies == 1 {
			req.Item = history.Truncate(channel, proxy.MaxDetail)
		}
		if name == kind {
			current[string(channel)] = true
			if mayAnnounceExpiry(channel) {
				r.ticker.hurry(true)
			}
		} else {
			delete(current, string(channel))
		}
	}
	if req.Replies == 0 { // without a channel, it unsubscribes from all
		req.Replies = max(1, len(current))
		clear(current)
	}
	req.NoEvent = name != kind
	return req
}

// mayAnnounceExpiry reports whether a channel or pattern may match those of keyspace notifications, which begin with __key.
func mayAnnounceExpiry(channel []byte) bool {
	return len(channel) > 0 && strings.IndexByte(`_*?[\`, channel[0]) >= 0
}

// isSubscribed reports whether the server may send messages without a request.
func (r *protocol) isSubscribed() bool {
	for _, channels := range r.subscribed {
		if len(channels) > 0 {
			return true
		}
	}
	return false
}

// Reply parses one RESP value from the server.
func (r *protocol) Reply(data []byte, req *proxy.Request) (proxy.Reply, int, error) {
	size, err := r.replies.next(data)
	if size == 0 || err != nil {
		return proxy.Reply{}, 0, err
	}
	data = data[:size]
	reply := proxy.Reply{Values: valuesOf(data)}
	switch first := data[0]; {
	case first == '>' || first == '*' && r.isSubscribed():
		array := wordReader{data[bytes.Index(data, crlf)+len(crlf):]}
		kind := string(array.next())
		// The confirmation of a SUBSCRIBE looks like a pushed message, but it is the reply to that request.
		reply.Pushed = strings.HasSuffix(kind, "message") || first == '>' && (req == nil || kind != req.Verb)
	case first == '-':
		reply.Error, _, _ = strings.Cut(string(data[1:size-len(crlf)]), " ")
		if reply.Error == "NOSCRIPT" { // the client will send the script itself
			reply.Error, reply.Idle = "", true
		}
	}
	if req == nil || reply.Pushed {
		return reply, size, nil
	}
	if req.Blocking {
		r.endWait()
	}
	if len(req.Edits) == 0 { // a read or a script
		reply.Table = scalarOf(data)
	}
	empty := isEmpty(data)
	switch {
	case req.Blocking || req.Polls:
		reply.Idle = reply.Idle || empty || req.Polls && beginsWithEmpty(data) ||
			req.Verb == "setnx" && string(data) == ":0\r\n"
		reply.EmptyWrite = reply.Idle && (req.Verb == "set" || req.Verb == "setnx")
	case empty && isExec(req):
		reply.Error = "EXEC" // nothing was done, as a watched key had changed
	}
	return reply, size, nil
}

// scalarOf returns a reply that is null, a number or a short string. It returns nil for any other.
func scalarOf(data []byte) *history.Table {
	const longestScalar = 300 // bytes
	head, rest, _ := bytes.Cut(data, crlf)
	var value string
	switch {
	case isEmpty(data):
		value = "null"
	case head[0] == ':':
		value = string(head[1:])
	case head[0] == '$' && len(rest) <= longestScalar:
		value = string(bytes.TrimSuffix(rest, crlf))
	default:
		return nil
	}
	return &history.Table{Columns: []string{""}, Rows: [][]string{{value}}}
}

// isExec reports whether a request is the EXEC of a transaction. A script's label can begin with "exec", too.
func isExec(req *proxy.Request) bool { return slices.Contains(req.Aliases, "exec") }

// isEmpty reports whether a value is null or an empty list.
func isEmpty(data []byte) bool {
	return slices.Contains([]string{"$-1\r\n", "*-1\r\n", "_\r\n", "*0\r\n"}, string(data[:min(len(data), 6)]))
}

// parseSet parses the arguments of a SET after the key. takesLock is true for NX without GET, the usual locking idiom.
// locksFor is then the EX or PX expiry, or 0.
func (w *wordReader) parseSet() (takesLock bool, locksFor time.Duration) {
	units := map[string]time.Duration{"ex": time.Second, "px": time.Millisecond}
	w.next() // the value
	for word := w.next(); word != nil; word = w.next() {
		switch option := strings.ToLower(string(word)); option {
		case "get": // the reply is the old value
			return false, 0
		case "nx":
			takesLock = true
		case "ex", "px":
			count, _ := strconv.Atoi(string(w.next())) // Redis refuses anything else
			locksFor = time.Duration(count) * units[option]
		}
	}
	if !takesLock {
		return false, 0
	}
	return true, locksFor
}

// beginsWithEmpty reports whether a value is a list whose first value is 0, null or an empty list.
func beginsWithEmpty(data []byte) bool {
	_, first, _ := bytes.Cut(data, crlf)
	return data[0] == '*' && (bytes.HasPrefix(first, []byte(":0\r\n")) || isEmpty(first))
}

// Failure returns an error with a code such as READONLY. The server gets a PING or, for a transaction, a DISCARD.
func (r *protocol) Failure(code string, req *proxy.Request) (errorReply, substitute []byte) {
	substitute = []byte("PING\r\n")
	if isExec(req) {
		substitute = []byte("DISCARD\r\n")
	}
	return fmt.Appendf(nil, "-%s lostreply: this command fails, as the scenario says\r\n", code), substitute
}
