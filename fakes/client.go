package fakes

import (
	"bytes"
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

	"lostreply/fakes/provider"
	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/realtime"
)

// Client retries the HTTP requests that a worker sends to other programs under test, as client libraries, browsers and
// webhook senders do. The worker sees only the final response. Every attempt is recorded as an operation of the worker,
// but only the first has an event name that a breakpoint can match.
type Client struct {
	// MaxRetries is how many times a request is retried: see RetryPolicy.
	MaxRetries int
	Time       Timer
	Work       *realtime.Work
	// AnyDown reports whether a program of the run is down or starting again.
	AnyDown func() bool
	// HasFault reports whether a fault has been injected, and Now returns the time of the run.
	HasFault func() bool
	Now      func() time.Time
	// Webhooks lists the application's webhook endpoints. A POST to one of them counts as an event delivery.
	Webhooks []*url.URL

	lastReply  atomic.Value // see LastReply
	hasGivenUp atomic.Bool
	retryAt    atomic.Pointer[time.Time] // see NextRetry
	mutex      sync.Mutex
	requests   []*clientRequest // see history.Operation.Sending
	last       *clientRequest   // that the worker has made
	// postponed is the spawner request that Postpone has deferred, or nil.
	postponed *clientRequest
	// timeout is that of the last request's first attempt, and giveUp ends that attempt at once. Both may be nil.
	timeout *Timeout
	giveUp  func()
}

// awaitTurn lets the background work of earlier requests finish before the nth is sent. Otherwise the order would be
// nondeterministic. A short sleep does that, because the virtual clock advances only when all programs are idle. The
// caller must have called Work.Begin.
func (c *Client) awaitTurn(ctx context.Context, nth int) {
	if nth > 1 {
		c.Time.Sleep(time.Millisecond, ctx.Done())
	}
}

// Timer schedules callbacks and sleeps on the clock of a run, which is usually virtual.
type Timer interface {
	// After calls ring once the duration has elapsed, unless stop is called first.
	After(length time.Duration, ring func()) (stop func() bool)
	// Sleep blocks for the duration, or until abort is closed. The caller must have called realtime.Work.Begin; its
	// task does not hold up the clock while it sleeps.
	Sleep(length time.Duration, abort <-chan struct{})
}

// Route describes how to connect to another program under test.
type Route struct {
	// Name is the event name of calls to the program. It may be empty.
	Name string
	// Database names the database that the program's Data API serves, if it may have one: see postgrest.go.
	Database string
	// WatchWrites returns a function that reports whether Database may have changed since. It may be nil.
	WatchWrites func(context.Context) (mayHaveWritten func() bool)
	// Dial connects to the program. While the program is down, Dial blocks like Timer.Sleep. It returns nil if abort is
	// closed first.
	Dial func(abort <-chan struct{}) net.Conn
}

// pollInterval is how often a client looks for something that it can't block on without holding up the clock.
const pollInterval = time.Second

// clientRequest is a request that may be sent several times.
type clientRequest struct {
	op    history.Operation // without its outcome
	route Route
	early *earlyReply // nil unless it was sent before the worker made it
}

// earlyReply is the outcome of a request that was sent with SendEarly.
type earlyReply struct {
	claimed bool          // the worker has made the request. The Client's mutex guards it
	known   chan struct{} // closed when success is valid
	success *ClientReply  // nil after an error
}

// awaitEarly waits for the response to a request that SendEarly has already sent on the worker's behalf. It returns nil
// if the request was not sent early or failed, or if ctx ends.
func (c *Client) awaitEarly(ctx context.Context, request *clientRequest) *ClientReply {
	for request.early != nil && ctx.Err() == nil {
		select {
		case <-request.early.known:
			return request.early.success
		default:
			c.Time.Sleep(pollInterval, ctx.Done())
		}
	}
	return nil
}

// retryDelay applies the RetryPolicy to a response of a request.
func (c *Client) retryDelay(request *clientRequest, reply *ClientReply, earlier int) (time.Duration, bool) {
	policy := RetryPolicy{
		MaxRetries: c.MaxRetries, IsWebhook: request.op.Sent.IsEvent, IsAfterFault: c.HasFault(), Now: c.Now(),
	}
	return policy.Delay(reply, earlier)
}

// describePeerCall returns the history operation for an HTTP request to another program under test.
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

// DescribeSent returns the history operation for the request that a `send` step sends to a worker. A POST to one of the
// webhooks counts as an event delivery.
func DescribeSent(worker string, r *http.Request, body []byte, webhooks []*url.URL) history.Operation {
	op := (&Server{id: history.TestClient}).describePeerCall(worker, r, body)
	op.Sent = sentOf(r, body)
	op.Sent.IsEvent = op.Sent.IsEvent || isDelivery(op, webhooks)
	return op
}

func isDelivery(op history.Operation, webhooks []*url.URL) bool {
	isItsPath := func(endpoint *url.URL) bool { return endpoint.Path == op.Object }
	return op.Verb == http.MethodPost && slices.ContainsFunc(webhooks, isItsPath)
}

// These patterns recognize a webhook request by the header or body field that carries its event ID.
var (
	eventHeader = regexp.MustCompile(
		`(?i)(webhook|svix|event|message|transmission|\bce)-id$|-delivery(-id)?$|-event-uuid$`,
	)
	eventField = regexp.MustCompile(`(?i)^(event|webhook|notification|delivery|message)_?(s?id|uuid)$`)
	// A plain "id" field counts as an event ID only if it looks like one, if the body also contains an event type, or
	// if the path contains "hook".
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
	return sent
}

// add registers a request and assigns its sequence number. A request that SendEarly has already sent takes over that
// request's number and response.
func (c *Client) add(op history.Operation, route Route, early *earlyReply) *clientRequest {
	op.Sent.IsEvent = op.Sent.IsEvent || isDelivery(op, c.Webhooks)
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

// Postpone reorders two requests of a client. It responds to the held request with a stubbed 200, and really sends it
// only after the client's next request with the same method. It returns false, and does nothing, if held is not a
// request of a Client.
func Postpone(held fault.Target) bool {
	g, isCall := held.(*gatedCall)
	if !isCall || g.request == nil {
		return false
	}
	client := g.server.Client
	client.mutex.Lock()
	client.postponed = g.request
	client.mutex.Unlock()
	g.action = g.relayCopy(&ClientReply{Response: &http.Response{StatusCode: http.StatusOK}, Content: []byte("{}")})
	return true
}

// takePostponed removes and returns the postponed request if it is due after next. Otherwise it returns nil.
func (c *Client) takePostponed(next *clientRequest) (first *clientRequest) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.postponed != nil && c.postponed.op.Verb == next.op.Verb {
		first, c.postponed = c.postponed, nil
	}
	return first
}

// watch calls giveUp when the first attempt of a request has waited for too long, or at Disconnect. Until a fault has come,
// a response that has begun may pause for any time. watch returns nil for a client that does not retry, and so has no timeout.
func (c *Client) watch(hasBegun *atomic.Bool, giveUp func()) (timeout *Timeout) {
	if c.MaxRetries > 0 {
		timeout = StartTimeout(c.Time, func() {
			if !hasBegun.Load() || c.HasFault() {
				giveUp()
			}
		})
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.timeout, c.giveUp = timeout, giveUp
	return timeout
}

// KeepWaiting cancels the timeout of the most recent request. Retries and duplicates of that request still time out.
func (c *Client) KeepWaiting() {
	c.mutex.Lock()
	timeout := c.timeout
	c.mutex.Unlock()
	timeout.Stop()
}

// Disconnect closes the connection of the most recent request, unless that has its whole response. The request is then
// retried.
func (c *Client) Disconnect() {
	c.mutex.Lock()
	giveUp := c.giveUp
	c.mutex.Unlock()
	if giveUp != nil {
		giveUp()
	}
}

// errNothingSent is returned by Server.Resend if the worker has not sent a request yet.
var errNothingSent = errors.New("it has sent no HTTP request to another program")

// Resend sends a duplicate of the worker's last request in the background. Server.Client must be set.
func (s *Server) Resend() error {
	s.Client.mutex.Lock()
	defer s.Client.mutex.Unlock()
	if s.Client.last == nil {
		return errNothingSent
	}
	request := new(*s.Client.last)
	request.op.Injected = true
	goTracked(s.Client.Work, func() { s.retryUntilFinal(s.ctx, request, s.sendCopy(s.ctx, request)) })
	return nil
}

// SendEarly sends a request on the worker's behalf, in the background. If it succeeds and the worker later makes the
// same request, the worker gets the stored response. Server.Client must be set.
func (s *Server) SendEarly(r *http.Request, route Route) {
	body, _ := io.ReadAll(r.Body) // it is in memory
	op := s.describePeerCall(route.Name, r, body)
	op.Sent = sentOf(r, body)
	request := s.Client.add(op, route, &earlyReply{known: make(chan struct{})})
	goTracked(s.Client.Work, func() {
		defer close(request.early.known)
		if reply := s.sendCopy(s.ctx, request); reply != nil && reply.EffectiveStatus() < http.StatusBadRequest {
			request.early.success = reply
		}
	})
}

// goTracked runs task in a goroutine that counts as pending work, so that the virtual clock waits for it.
func goTracked(work *realtime.Work, task func()) {
	work.Begin()
	go func() {
		defer work.End()
		task()
	}()
}

// retryUntilFinal retries a request until it gets a final response or runs out of retries, and returns the
// last response. reply is the first attempt's response, or nil. The caller must have called Work.Begin.
//
// If ctx is cancelled, the worker has stopped waiting, and the retries continue in the background: a test command with
// a short timeout still represents a client that retries.
func (s *Server) retryUntilFinal(ctx context.Context, request *clientRequest, reply *ClientReply) *ClientReply {
	for earlier := 0; ctx.Err() == nil; earlier++ {
		delay, isRetried := s.Client.retryDelay(request, reply, earlier)
		if !isRetried {
			if _, wouldRetry := s.Client.retryDelay(request, reply, 0); wouldRetry && !request.op.Injected {
				s.Client.hasGivenUp.Store(true)
			}
			return reply
		}
		s.Client.awaitRetry(ctx, earlier, delay)
		if ctx.Err() == nil {
			reply = s.sendCopy(ctx, request)
		}
	}
	if s.ctx.Err() == nil {
		goTracked(s.Client.Work, func() { s.retryUntilFinal(s.ctx, request, reply) })
	}
	return reply
}

// HasGivenUp reports whether one of the worker's requests has failed at all its retries. c may be nil.
func (c *Client) HasGivenUp() bool { return c != nil && c.hasGivenUp.Load() }

// NextRetry returns the time until the retry that was scheduled last, or 0 if none is pending. c may be nil.
func (c *Client) NextRetry() time.Duration {
	if c == nil || c.retryAt.Load() == nil {
		return 0
	}
	return max(0, c.retryAt.Load().Sub(c.Now()))
}

// awaitRetry sleeps for the delay of a retry, given the number of earlier ones. The caller must have called Work.Begin.
//
// A reverse proxy responds for a program that is down, so Route.Dial would not block, and the client would use up its
// retries. awaitRetry therefore also waits until all programs are up. The first of several retries does not wait: it
// shows what a caller does while its callee is down.
func (c *Client) awaitRetry(ctx context.Context, earlier int, delay time.Duration) {
	c.retryAt.Store(new(c.Now().Add(delay)))
	c.Time.Sleep(delay, ctx.Done())
	for (earlier > 0 || c.MaxRetries == 1) && ctx.Err() == nil && c.AnyDown() {
		c.Time.Sleep(pollInterval, ctx.Done())
	}
}

// sendCopy sends a request over a new connection, and returns nil if no reply comes.
func (s *Server) sendCopy(ctx context.Context, request *clientRequest) *ClientReply {
	conn := request.route.Dial(ctx.Done())
	if conn == nil {
		return nil
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	return exchange(s.gate, s.Client.Time, s.Client.Work, conn, request.op, request.op.Sent)
}

// exchange sends a request that originates in lostreply, and records it in the history. It returns nil if there is no
// response. The caller must have called work.Begin.
func exchange(
	gate *fault.Gate,
	timer Timer,
	work *realtime.Work,
	conn net.Conn,
	request history.Operation,
	sent *history.Sent,
) *ClientReply {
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
	timeout := StartTimeout(timer, func() {
		work.Begin()
		_ = conn.Close()
	})
	_ = r.Write(conn)                                               // the program may reply without reading all
	work.End()                                                      // the connection counts instead
	reply, _ := Attempt{gate, new(*op), timeout}.ReadReply(conn, r) // the history shows why none has come
	if timeout.Stop() {
		work.Begin()
	}
	return reply
}

// LastReply returns the Location header and the body, separated by a newline, of the last response that the worker
// received from another program.
func (c *Client) LastReply() string { return provider.Text(c.lastReply.Load()) }

// noteReply stores a response for LastReply. It does nothing if c is nil.
func (c *Client) noteReply(header http.Header, body []byte) {
	if c != nil {
		c.lastReply.Store(header.Get("Location") + "\n" + string(body))
	}
}

// relayCopy sends the worker the response to a retry of its request, and closes the connection.
func (g *gatedCall) relayCopy(reply *ClientReply) connAction {
	if reply == nil {
		return hangUp
	}
	g.server.Client.noteReply(reply.Header, reply.Content)
	if g.isRelaying {
		return g.resumeEvents(reply)
	}
	whole := *reply.Response
	whole.Body, whole.Close = io.NopCloser(bytes.NewReader(reply.Content)), true
	return g.relayReply(&whole)
}

// resumeEvents continues the stream of a worker whose first attempt was cut. As after a reconnection with Last-Event-ID, it
// leaves out as many events of the retry's response as the worker already has.
func (g *gatedCall) resumeEvents(reply *ClientReply) connAction {
	if !isStreaming(reply.Response) || g.op.Received.Encoding != "" {
		return hangUp
	}
	relayed := endOfEvent.Split(g.op.Received.Body, -1)
	count := len(relayed) - 1
	events := endOfEvent.Split(string(reply.Content), count+1)
	rest := events[len(events)-1]
	if relayed[count] != "" {
		rest = "\n\n" + rest // ends the event that was cut
	}
	_, _ = io.WriteString(g.writer, rest) // it fails if the worker has left
	return keepOpen
}
