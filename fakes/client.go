package fakes

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/realtime"
)

// Client sends a worker's peer calls again, as client libraries, browsers and senders of webhooks do. The worker sees
// only the last reply. Each copy is an operation of the worker, but only the first has a name.
type Client struct {
	// Resends is how often a request is sent again after no reply or a 5xx.
	Resends int
	Time    Timer
	Work    *realtime.Work
	// Turn says what happens to the nth request, from 1. It is nil if all are sent at once.
	Turn func(nth int) Turn
	// AnyDown reports whether a program of the run is down or starting again.
	AnyDown func() bool
	// Webhooks are the endpoints at which each POST is an event.
	Webhooks []*url.URL

	lastReply atomic.Value // see LastReply
	mutex     sync.Mutex
	requests  []*clientRequest // see history.Operation.Sending
	last      *clientRequest   // that the worker has made
	// postponed waits for the next request like it; nil if none does.
	postponed *clientRequest
	// stopTimeout ends the timeout of the last request. It is nil before the first.
	stopTimeout func() bool
}

// Turn says whether a client's request may go out.
type Turn int

// The turns of a request.
const (
	Send     Turn = iota
	Wait          // ask again a little later
	Withhold      // it never goes out, and the worker gets no reply
)

// awaitTurn reports whether a request may go out. The caller is a task of Work.
//
// The clock moves on only when all programs are idle. So after a short sleep, the background work of the earlier requests is
// done. Otherwise chance would decide which comes first.
func (c *Client) awaitTurn(ctx context.Context, nth int) bool {
	if nth > 1 {
		c.Time.Sleep(time.Millisecond, ctx.Done())
	}
	for c.Turn != nil && ctx.Err() == nil {
		if turn := c.Turn(nth); turn != Wait {
			return turn == Send
		}
		c.Time.Sleep(firstResendDelay, ctx.Done())
	}
	return true
}

// Timer is the time of a run.
type Timer interface {
	// After calls ring when a length of time has passed, unless stop is called first.
	After(length time.Duration, ring func()) (stop func() bool)
	// Sleep keeps a task of realtime.Work waiting, or until abort is closed.
	Sleep(length time.Duration, abort <-chan struct{})
}

// Route leads to another program.
type Route struct {
	// Name is the name of the events of calls to it; empty for none.
	Name string
	// Dial connects to it. While the program is down, Dial waits as Timer.Sleep does. It returns nil if abort is closed
	// first.
	Dial func(abort <-chan struct{}) net.Conn
}

const (
	// clientTimeout is how long a client waits for a reply.
	clientTimeout = history.ClientTimeout
	// firstResendDelay is doubled for each further copy.
	firstResendDelay = time.Second
)

// clientRequest is a request that may be sent several times.
type clientRequest struct {
	op    history.Operation // without its outcome
	route Route
	early *earlyReply // nil unless it was sent before the worker made it
}

// earlyReply is the outcome of a request that was sent early.
type earlyReply struct {
	claimed bool          // the worker has made the request. The Client's mutex guards it
	known   chan struct{} // closed when success is valid
	success *clientReply  // nil after an error
}

// awaitEarly returns the reply to a request that was sent early and has succeeded, or nil.
func (c *Client) awaitEarly(ctx context.Context, request *clientRequest) *clientReply {
	for request.early != nil && ctx.Err() == nil {
		select {
		case <-request.early.known:
			return request.early.success
		default: // a channel could not hand the task over
			c.Time.Sleep(firstResendDelay, ctx.Done())
		}
	}
	return nil
}

// clientReply is a whole reply.
type clientReply struct {
	*http.Response
	body      []byte
	standsFor int // see history.Operation
}

func (r *clientReply) meaning() int { return cmp.Or(r.standsFor, r.StatusCode) }

// isAnswer reports whether a client need not ask again. The reply may be nil.
func (r *clientReply) isAnswer() bool {
	return r != nil && r.meaning() < http.StatusInternalServerError
}

// describePeerCall returns the operation of a peer call.
func (s *Server) describePeerCall(name string, r *http.Request, body []byte) history.Operation {
	return history.Operation{
		WorkerID: s.id,
		Kind:     history.PeerCall,
		To:       name,
		Server:   name,
		Command: history.Command{
			Verb:   r.Method,
			Object: r.URL.Path,
		},
		Request: history.Message{Raw: rawRequest(r, body)},
	}
}

// These match the names under which senders of webhooks put an event's id.
var (
	eventHeader = regexp.MustCompile(
		`(?i)(webhook|svix|event|message|transmission|\bce)-id$|-delivery(-id)?$|-event-uuid$`,
	)
	eventField = regexp.MustCompile(`(?i)^(event|webhook|notification|delivery|message)_?(s?id|uuid)$`)
	// Any document may have a field "id". It is an event's if it looks like one, if the event's type is beside it, or if
	// it is sent to a hook.
	eventID   = regexp.MustCompile(`(?i)^(evt?|event|wh)[_-]`)
	eventType = regexp.MustCompile(`(?i)^(type|topic|event(_?(type|name))?)$`)
)

func sentOf(r *http.Request, body []byte) *history.Sent {
	sent := &history.Sent{URL: "http://" + r.Host + r.URL.RequestURI(), Header: r.Header.Clone(), Body: string(body)}
	var fields map[string]any
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	if decoder.Decode(&fields) != nil {
		form, _ := url.ParseQuery(sent.Body) // any other body has no fields that matter
		fields = map[string]any{}
		for name := range form {
			fields[name] = form.Get(name)
		}
	}
	id, hasID := fields["id"]
	sent.IsEvent = r.Method == http.MethodPost && hasID && strings.Contains(r.URL.Path, "hook")
	for name := range fields {
		sent.IsEvent = sent.IsEvent || r.Method == http.MethodPost &&
			(eventField.MatchString(name) || hasID && (eventID.MatchString(fmt.Sprint(id)) || eventType.MatchString(name)))
	}
	for name := range r.Header {
		sent.IsEvent = sent.IsEvent || eventHeader.MatchString(name)
	}
	sent.Document = graphQLDocument(fields)
	sent.HasKey = anyKey(r, fields) != ""
	return sent
}

// add numbers a request. If the same one was sent early, it returns that.
func (c *Client) add(op history.Operation, route Route, early *earlyReply) *clientRequest {
	op.Sent.IsEvent = op.Sent.IsEvent ||
		op.Verb == http.MethodPost &&
			slices.ContainsFunc(c.Webhooks, func(endpoint *url.URL) bool { return endpoint.Path == op.Object })
	c.mutex.Lock()
	defer c.mutex.Unlock()
	at := slices.IndexFunc(c.requests, func(r *clientRequest) bool {
		return r.early != nil && !r.early.claimed &&
			r.op.Verb == op.Verb && r.op.Object == op.Object && r.op.Sent.Body == op.Sent.Body
	})
	if op.Sending = len(c.requests) + 1; at >= 0 && early == nil {
		op.Sending, c.requests[at].early.claimed = at+1, true
		c.last = &clientRequest{op, route, c.requests[at].early}
		return c.last
	}
	request := &clientRequest{op, route, early}
	if c.requests = append(c.requests, request); early == nil {
		c.last = request
	}
	return request
}

// Postpone tells a client that its held request has succeeded. The request goes out only after the client's next one
// with the same method. Postpone returns false, and does nothing, if anything else is held.
func Postpone(held fault.Target) bool {
	g, isCall := held.(*gatedCall)
	if !isCall || g.request == nil {
		return false
	}
	client := g.server.Client
	client.mutex.Lock()
	client.postponed = g.request
	client.mutex.Unlock()
	g.action = g.relayCopy(&clientReply{Response: &http.Response{StatusCode: http.StatusOK}, body: []byte("{}")})
	return true
}

// takePostponed returns the request that waits for this one, or nil.
func (c *Client) takePostponed(next *clientRequest) (first *clientRequest) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.postponed != nil && c.postponed.op.Verb == next.op.Verb {
		first, c.postponed = c.postponed, nil
	}
	return first
}

// startTimeout calls giveUp when a request has waited for too long, unless stop or KeepWaiting is called first.
func (c *Client) startTimeout(giveUp func()) (stop func() bool) {
	stop = c.Time.After(clientTimeout, giveUp)
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.stopTimeout = stop
	return stop
}

// KeepWaiting lets the last request wait for its reply, however long that takes. Its copies still give up.
func (c *Client) KeepWaiting() {
	c.mutex.Lock()
	stop := c.stopTimeout
	c.mutex.Unlock()
	if stop != nil {
		stop()
	}
}

// ErrNothingSent is the error of Server.Resend if there is no request.
var ErrNothingSent = errors.New("it has sent no HTTP request to another program")

// Resend sends a copy of the worker's last request, and returns at once. The server must have a Client.
func (s *Server) Resend() error {
	s.Client.mutex.Lock()
	defer s.Client.mutex.Unlock()
	if s.Client.last == nil {
		return ErrNothingSent
	}
	request := new(*s.Client.last)
	request.op.Injected = true
	beside(s.Client.Work, func() { s.resendUntilAnswered(s.ctx, request, s.sendCopy(s.ctx, request)) })
	return nil
}

// SendEarly sends a request for the worker, and returns at once. If it succeeds, and the worker later makes the same
// request, the worker gets that reply. The server must have a Client.
func (s *Server) SendEarly(r *http.Request, route Route) {
	body, _ := io.ReadAll(r.Body) // it is in memory
	op := s.describePeerCall(route.Name, r, body)
	op.Sent = sentOf(r, body)
	request := s.Client.add(op, route, &earlyReply{known: make(chan struct{})})
	beside(s.Client.Work, func() {
		defer close(request.early.known)
		if reply := s.sendCopy(s.ctx, request); reply != nil && reply.meaning() < http.StatusBadRequest {
			request.early.success = reply
		}
	})
}

// beside runs a task while the worker goes on.
func beside(work *realtime.Work, task func()) {
	work.Begin()
	go func() {
		defer work.End()
		task()
	}()
}

// resendUntilAnswered takes the reply to a request, or nil, and returns the last one. The caller is a task of Work.
//
// If the context ends, the worker has stopped waiting, and the copies go on without it. A test that gives up after a
// few seconds still stands for a client that tries again.
func (s *Server) resendUntilAnswered(ctx context.Context, request *clientRequest, reply *clientReply) *clientReply {
	for i := 0; i < s.Client.Resends && !reply.isAnswer(); i++ {
		if s.Client.awaitCopy(ctx, i); ctx.Err() == nil {
			reply = s.sendCopy(ctx, request)
		}
		if ctx.Err() != nil && !reply.isAnswer() && s.ctx.Err() == nil {
			beside(s.Client.Work, func() { s.resendUntilAnswered(s.ctx, request, nil) })
		}
		if ctx.Err() != nil {
			break
		}
	}
	return reply
}

// awaitCopy waits until a copy is due, after a number of earlier ones. The caller is a task of Work.
//
// A proxy answers for a program that is down, so Route.Dial does not wait for that. The client must not use up its copies
// meanwhile. Only the first of several goes out anyway: it shows what a caller does while its callee is down.
func (c *Client) awaitCopy(ctx context.Context, earlier int) {
	c.Time.Sleep(firstResendDelay<<earlier, ctx.Done())
	for (earlier > 0 || c.Resends == 1) && ctx.Err() == nil && c.AnyDown() {
		c.Time.Sleep(firstResendDelay, ctx.Done())
	}
}

// sendCopy sends a request over a new connection, and returns nil if no reply comes.
func (s *Server) sendCopy(ctx context.Context, request *clientRequest) *clientReply {
	conn := request.route.Dial(ctx.Done())
	if conn == nil {
		return nil
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	return exchange(s.gate, s.Client.Time, s.Client.Work, conn, request.op, request.op.Sent)
}

// exchange sends a request of lostreply itself, and records it. It returns nil if no reply comes. The caller is a task of work.
func exchange(
	gate *fault.Gate,
	timer Timer,
	work *realtime.Work,
	conn net.Conn,
	request history.Operation,
	sent *history.Sent,
) *clientReply {
	op, _, decision := gate.Admit(request, history.Request) // without a name, it is never held
	r, err := http.NewRequest(op.Verb, sent.URL, bytes.NewReader([]byte(sent.Body)))
	if decision.Abandoned || err != nil {
		return nil
	}
	r.Header = http.Header(sent.Header).Clone() // no header may differ: a program may save them all with its job
	r.Header.Del("Expect")
	if r.Header["User-Agent"] == nil {
		r.Header["User-Agent"] = []string{""} // or net/http would add its own
	}
	stop := timer.After(clientTimeout, func() {
		work.Begin()
		_ = conn.Close()
	})
	_ = r.Write(conn) // the program may reply without reading all
	work.End()        // the connection counts instead
	reply := &clientReply{}
	if reply.Response, err = http.ReadResponse(bufio.NewReader(conn), r); err == nil {
		reply.body, err = io.ReadAll(io.LimitReader(reply.Body, MaxBodyBytes))
	}
	if stop() {
		work.Begin()
	}
	if err != nil {
		return nil
	}
	reply.standsFor = graphQLStatus(sent, reply.Response, reply.body)
	replied := *op
	replied.StandsFor = reply.standsFor
	replied.Status, replied.Reply.Raw = reply.StatusCode, rawReply(reply.StatusCode, reply.Header, reply.body)
	gate.Admit(replied, history.Reply)
	return reply
}

// LastReply returns the Location and the body of the last reply that the worker has got from another program.
func (c *Client) LastReply() string { return textOf(c.lastReply.Load()) }

// noteReply does nothing for a nil client.
func (c *Client) noteReply(header http.Header, body []byte) {
	if c != nil {
		c.lastReply.Store(header.Get("Location") + "\n" + string(body))
	}
}

// relayCopy gives the worker the reply to a copy of its request, and closes its connection.
func (g *gatedCall) relayCopy(reply *clientReply) connAction {
	if reply == nil {
		return hangUp
	}
	g.server.Client.noteReply(reply.Header, reply.body)
	whole := *reply.Response
	whole.Body, whole.Close = io.NopCloser(bytes.NewReader(reply.body)), true
	return g.relayReply(&whole)
}
