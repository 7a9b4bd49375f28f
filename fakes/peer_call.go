package fakes

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync"
	"sync/atomic"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/network"
	"lostreply/harness/scenario"
)

// NewPeerServer returns a reverse proxy for the HTTP calls that one incarnation of a worker makes to other programs
// under test. It reports each call to the gate, so that faults can be injected. The caller must close it.
func NewPeerServer(worker string, incarnation int, gate *fault.Gate) *Server {
	return newServer("other programs", nil, gate, history.WorkerID{Worker: worker, Incarnation: incarnation})
}

// peer is lostreply's connection to a program that a worker calls. It is paired with the worker's connection to
// lostreply. When one of the two ends, the other is closed too.
type peer struct {
	net.Conn
	route  Route
	caller *connection    // the worker's own
	client http.Transport // uses this connection only
	closed atomic.Bool
	// afterWrite is called after the next Write: see forward.
	afterWrite atomic.Pointer[func()]

	session uint32 // of the queries on this connection: see describeQuery

	// While the program handles a call, the caller's socket is marked idle. net/http reads the response in another
	// goroutine, so the program's socket counts as busy from the first byte until the connection is idle or closed.
	// Then the caller's socket is busy again.
	mutex    sync.Mutex
	back     func() // ends network.Socket.MarkIdle; nil if the caller's socket counts
	finished bool   // net/http has read the whole reply to the current call
}

// lend marks the caller's socket as idle once the program has received the request.
func (p *peer) lend() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if !p.finished {
		p.back = p.caller.socket.MarkIdle()
	}
}

// reclaim marks the caller's socket as busy again, undoing lend. If finished is true, a later lend for the same call
// does nothing.
func (p *peer) reclaim(finished bool) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.back != nil {
		p.back()
	}
	p.back, p.finished = nil, finished
}

// ServePeer starts proxying HTTP calls from client, the worker's connection, to upstream, the connection to another
// program. It does not block. route.Dial is used only for the retries and duplicates of a Client.
func (s *Server) ServePeer(client, upstream net.Conn, route Route) {
	conn := s.newConnection(client)
	conn.peer = &peer{Conn: upstream, route: route, caller: conn, session: newDataAPISession()}
	// The program's socket is idle until the first request is sent. If it counted as busy, a program that shuts down
	// while the request sleeps in awaitTurn would stop the virtual clock forever.
	back := network.SocketOf(upstream).MarkIdle()
	conns := make(chan net.Conn, 1)
	conns <- conn.peer
	conn.peer.client = http.Transport{
		DisableCompression: true, MaxConnsPerHost: 1,
		DialContext: func(context.Context, string, string) (net.Conn, error) {
			select {
			case first := <-conns:
				back() // net/http reads it from now on. The caller's socket still counts, so there is no gap
				return first, nil
			default:
				return nil, net.ErrClosed // so net/http does not repeat a request on a second connection
			}
		},
	}
	s.serveHTTP(conn)
}

// Close closes the connection to the program. net/http calls it, also when the program has closed its end. The worker's
// connection is closed too, but only after the worker has its reply: see connState.
func (p *peer) Close() error {
	p.closed.Store(true)
	p.reclaim(true)
	if !p.caller.replying.Load() && !p.caller.blackholed.Load() {
		_ = p.caller.Conn.Close()
	}
	return p.Conn.Close()
}

// serve handles one call, from its request to its reply.
func (p *peer) serve(gated gatedCall, r *http.Request) connAction {
	var body []byte
	var err error
	if r.ContentLength != 0 {
		if r.Body, body, err = readAhead(r.Body); err != nil {
			return hangUp
		}
	}
	if query, isQuery := p.describeQuery(r, body); isQuery {
		gated.op = query
		return p.serveQuery(&gated, r)
	}
	server := gated.server
	gated.op = server.describePeerCall(p.route.Name, r, body)
	var request *clientRequest // nil if it is never sent again
	if server.Client != nil && len(body) < MaxBodyBytes && r.Header.Get("Upgrade") == "" {
		gated.op.Sent = sentOf(r, body)
		request = server.Client.add(gated.op, p.route, nil)
		if reply := server.Client.awaitEarly(gated.callerCtx, request); reply != nil {
			return gated.relayCopy(reply)
		}
		gated.op.Sending = request.op.Sending
		server.Client.awaitTurn(gated.callerCtx, gated.op.Sending)
		if overtaken := server.Client.takePostponed(request); overtaken != nil {
			_ = p.Conn.Close() // a program with one thread would wait for a request on it
			reply := server.sendCopy(gated.callerCtx, request)
			server.retryUntilFinal(gated.callerCtx, overtaken, server.sendCopy(gated.callerCtx, overtaken))
			return gated.relayCopy(server.retryUntilFinal(gated.callerCtx, request, reply))
		}
		gated.request = request
	}
	if p.route.Name != "" {
		gated.op.Names = append(
			[]string{p.route.Name},
			scenario.RouteEvents(server.Labels, p.route.Name, gated.op.Command)...)
	}
	if !gated.askGate(history.Request) {
		return gated.action
	}
	return p.exchange(&gated, r)
}

// exchange forwards a request and relays the response. For a client, that is the response of the last retry.
func (p *peer) exchange(gated *gatedCall, r *http.Request) connAction {
	action, first, isRetried := p.attempt(gated, r)
	if isRetried {
		return gated.relayCopy(gated.server.retryUntilFinal(gated.callerCtx, gated.request, first))
	}
	return action
}

// attempt forwards a request. It relays the response, or returns it if it calls for a retry. That is nil if none has come,
// or only a part.
func (p *peer) attempt(gated *gatedCall, r *http.Request) (_ connAction, _ *ClientReply, isRetried bool) {
	client := gated.server.Client
	mayRetry := gated.request != nil && client.MaxRetries > 0
	ctx, cancel := context.WithCancel(gated.server.ctx)
	defer cancel()
	attempt := Attempt{Gate: gated.server.gate, Operation: &gated.op}
	var hasBegun atomic.Bool
	if gated.request != nil {
		attempt.Timeout = client.watch(&hasBegun, func() {
			p.reclaim(true)
			cancel()
		})
		defer attempt.Timeout.Stop()
	}
	requestDecision, mayHaveWritten := gated.decision, p.watchFunction(&gated.op)
	p.reclaim(false)
	defer p.reclaim(true)
	reply, err := p.forward(ctx, r, func() {
		requestDecision.ReportApplied()
		// Only from now on does a worker that disconnects cancel the call. The program must get the whole request
		// first.
		context.AfterFunc(gated.callerCtx, cancel)
		p.lend()
	})
	requestDecision.ReportApplied()
	if err != nil {
		gated.countMissingReply()
		return hangUp, nil, mayRetry
	}
	defer reply.Body.Close()
	hasBegun.Store(true)
	if gated.op.Kind == history.PeerCall && reply.StatusCode != http.StatusSwitchingProtocols {
		attempt.recordBody(reply)
	}
	var body []byte
	if !isStreaming(reply) {
		reply.Body, body, err = readAhead(reply.Body)
	}
	if err != nil {
		attempt.markCut()
		if mayRetry {
			return hangUp, nil, true
		}
	}
	// The events of a GET are a subscription, which may rightly be silent for long, and which its client renews itself.
	awaitsEvents := isStreaming(reply) && r.Method != http.MethodGet
	if !awaitsEvents {
		attempt.Timeout.Stop()
	}
	if gated.op.Kind == history.Query {
		gated.op.Reply = describeResult(&gated.op, reply.StatusCode, body)
		gated.op.Reply.Idle = gated.op.Reply.Idle && !mayHaveWritten()
	} else {
		gated.op.Status, gated.op.Reply.Raw = reply.StatusCode, rawReply(reply.StatusCode, reply.Header, body)
	}
	read := newClientReply(reply, body, gated.op.Sent)
	gated.op.StandsFor = read.StandsFor
	if !gated.askGate(history.Reply) {
		return gated.action, nil, false
	}
	if mayRetry {
		if _, isRetried := client.retryDelay(gated.request, read, 0); isRetried {
			gated.decision.ReportApplied()
			return hangUp, read, true
		}
	}
	client.noteReply(reply.Header, body)
	action := gated.relayReply(reply)
	if action == keepOpen || !gated.isRelaying || gated.isDisconnected() { // a caller that leaves by itself has what it wants
		return action, nil, false
	}
	attempt.markCut()
	return hangUp, nil, mayRetry && awaitsEvents
}

// forward sends the request to the program unchanged, and returns when the headers of the reply have arrived. It calls
// onSent when the whole request is sent.
func (p *peer) forward(ctx context.Context, r *http.Request, onSent func()) (*http.Response, error) {
	r.URL.Scheme, r.URL.Host = "http", r.Host
	if r.Header["User-Agent"] == nil {
		r.Header["User-Agent"] = []string{""} // or net/http would add its own
	}
	return p.client.RoundTrip(r.WithContext(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		WroteRequest: func(wrote httptrace.WroteRequestInfo) {
			// net/http calls this before it flushes its buffer. Only a body of known length bypasses that buffer.
			if wrote.Err == nil && r.ContentLength <= 0 {
				p.afterWrite.Store(&onSent)
			} else {
				onSent()
			}
		},
		PutIdleConn: func(error) { p.reclaim(true) },
	})))
}

// Write sends data to the program.
func (p *peer) Write(data []byte) (int, error) {
	if after := p.afterWrite.Swap(nil); after != nil {
		defer (*after)()
	}
	return p.Conn.Write(data)
}

// readAhead buffers the first MaxBodyBytes of a body, so that they remain available if the sender disconnects. It
// returns a replacement for the whole body, and the buffered bytes.
func readAhead(body io.ReadCloser) (whole io.ReadCloser, start []byte, err error) {
	start, err = io.ReadAll(io.LimitReader(body, MaxBodyBytes))
	return struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(start), body), body}, start, err
}

// isStreaming reports whether the end of a reply may never come: it is a stream of events, or another protocol follows.
func isStreaming(reply *http.Response) bool {
	return reply.StatusCode == http.StatusSwitchingProtocols || mediaTypeOf(reply.Header.Get("Content-Type")) == eventStream
}

// relayReply sends the program's reply to the worker.
func (g *gatedCall) relayReply(reply *http.Response) connAction {
	defer g.decision.ReportApplied()
	header := g.writer.Header()
	header["Date"], header["Content-Type"] = nil, nil // or net/http would add them
	maps.Copy(header, reply.Header)
	if reply.Close {
		header.Set("Connection", "close")
	}
	if program, upgraded := reply.Body.(io.ReadWriteCloser); upgraded {
		return g.switchProtocol(reply, program)
	}
	g.writer.WriteHeader(reply.StatusCode)
	if isStreaming(reply) {
		_ = http.NewResponseController(g.writer).Flush()
		g.isRelaying = true
		g.decision.ReportApplied()
	}
	_, err := io.Copy(flushWriter{g.writer}, reply.Body)
	for name, values := range reply.Trailer {
		header[http.TrailerPrefix+name] = values
	}
	if err != nil {
		return hangUp
	}
	return keepOpen
}

// flushWriter sends each part of a reply at once.
type flushWriter struct{ writer http.ResponseWriter }

func (f flushWriter) Write(p []byte) (int, error) {
	n, err := f.writer.Write(p)
	return n, errors.Join(err, http.NewResponseController(f.writer).Flush())
}

// switchProtocol copies bytes both ways until one side ends. That is for other protocols that begin with an HTTP call,
// such as WebSocket.
func (g *gatedCall) switchProtocol(reply *http.Response, program io.ReadWriteCloser) connAction {
	worker, fromWorker, err := http.NewResponseController(g.writer).Hijack()
	if err != nil {
		return hangUp
	}
	defer g.server.remove(g.conn)
	defer worker.Close()
	g.conn.peer.reclaim(true)
	reply.Body = nil
	_ = reply.Write(worker)
	g.decision.ReportApplied()
	go func() {
		defer program.Close()
		_, _ = io.Copy(program, fromWorker)
	}()
	_, _ = io.Copy(worker, program)
	return keepOpen
}
