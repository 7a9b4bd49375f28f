package proxy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/network"
)

// connection pairs a worker's connection with the proxy's connection to the server.
type connection struct {
	listener               *Listener
	protocol               Protocol
	session                uint32
	client, server         *network.CountingConn
	fromWorker, fromServer network.Stream
	blackholed             atomic.Bool // nothing more is forwarded; Sever sets it, too, before it closes the sockets
	// clientDone is closed when the worker's side has been read to its end, serverDone when the server's has.
	clientDone, serverDone chan struct{}

	// request and reply are the messages now at the gate: at most one in each direction.
	request heldRequest
	reply   heldReply

	mutex       sync.Mutex // guards protocol and the fields below
	queue       []pending  // the oldest first
	queueBuffer []pending  // queue's backing array, reused when queue is empty
	undelivered int        // the requests in queue, plus those whose reply is buffered but not sent yet
	// delivered is signalled when the worker has all replies, or will get no more.
	delivered *sync.Cond
}

// pending is a request that has no reply yet.
type pending struct {
	Request
	op       *history.Operation // as the gate has recorded it; nil if the request is not an event, or gets no reply event
	failure  []byte             // after Fail: the error that replaces the reply
	decision fault.Decision     // after Fail: where to report that the worker has got the error
}

func newConnection(l *Listener, client, server net.Conn, protocol Protocol) *connection {
	workerSide := &network.CountingConn{Conn: client}
	serverSide := &network.CountingConn{Conn: server}
	c := &connection{
		listener: l, protocol: protocol, client: workerSide, server: serverSide,
		fromWorker: network.Stream{From: workerSide, To: serverSide},
		fromServer: network.Stream{From: serverSide, To: workerSide},
		clientDone: make(chan struct{}), serverDone: make(chan struct{}),
	}
	c.delivered = sync.NewCond(&c.mutex)
	return c
}

// serve forwards both directions until both sides have ended.
func (c *connection) serve() {
	defer context.AfterFunc(c.listener.ctx, func() {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		c.delivered.Broadcast()
	})()
	go c.serveRequests()
	if err := c.forwardReplies(); !errors.Is(err, io.EOF) {
		// The server is still there, but its replies can't be forwarded: the worker has disconnected, or is blackholed.
		_, _ = io.Copy(io.Discard, c.server)
	}
	c.dropQueue()
	close(c.serverDone)
	if !c.blackholed.Load() {
		_ = c.client.Close()
	}
	network.SocketOf(c.server).MarkIdle()
	<-c.clientDone
	for _, late := range c.queue { // added after dropQueue: the gate held them until the server had closed
		late.decision.ReportTooLate(errConnectionEnded)
	}
	_, _ = c.client.Close(), c.server.Close()
}

// errBlackholed stops the forwarding on a blackholed connection.
var errBlackholed = errors.New("the connection is blackholed")

// serveRequests forwards the worker's requests. After the worker has disconnected, it signals EOF to the server.
func (c *connection) serveRequests() {
	defer close(c.clientDone)
	defer func() { network.SocketOf(c.client).MarkIdle() }()
	if err := c.forwardRequests(); !errors.Is(err, io.EOF) {
		_, _ = io.Copy(io.Discard, c.client)
	}
	if c.blackholed.Load() { // the server must not notice when the worker gives up
		network.SocketOf(c.client).MarkIdle()
		select {
		case <-c.listener.ctx.Done():
		case <-c.serverDone:
		}
	}
	c.leaveServer()
}

// leaveServer signals EOF to the server, which then closes the connection.
func (c *connection) leaveServer() {
	_ = c.server.CloseWrite()
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if waiter, ok := c.protocol.(Waiter); ok && waiter.Waits() {
		_ = c.server.Close()
	}
}

func (c *connection) forwardRequests() error {
	for {
		c.mutex.Lock()
		req, size, err := c.protocol.Request(c.fromWorker.Waiting())
		c.mutex.Unlock()
		switch {
		case err != nil:
			return c.forwardRaw(&c.fromWorker,
				fmt.Errorf("worker %s sent data that can't be parsed: %w", c.listener.config.Worker, err))
		case size > 0:
			err = c.handleRequest(&req, size)
		default:
			if err = c.fromWorker.Flush(); err == nil {
				err = c.fromWorker.Fill()
			}
		}
		if err == nil && c.blackholed.Load() {
			err = errBlackholed
		}
		if err != nil {
			return err
		}
	}
}

// enqueue records a request to which the server will reply.
func (c *connection) enqueue(req *pending) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if len(c.queue) == 0 {
		c.queue = c.queueBuffer
	}
	if c.queue = append(c.queue, *req); cap(c.queue) > cap(c.queueBuffer) {
		c.queueBuffer = c.queue[:0]
	}
	c.undelivered++
}

// handleRequest reports a request to the fault.Gate before the server sees it, and then forwards the request or injects
// the fault that the gate chose.
func (c *connection) handleRequest(req *Request, size int) error {
	c.request = heldRequest{connection: c, size: size, pending: pending{Request: *req}}
	r := &c.request
	if req.NoEvent {
		r.Release()
		return r.err
	}
	var err error
	r.op, r.decision, r.held, err = c.arrive(&c.fromWorker, c.operation(req), history.Request)
	if err != nil {
		return err
	}
	r.decision.ApplyTo(r)
	return r.err
}

// forwardReplies forwards the server's messages until it closes the connection.
func (c *connection) forwardReplies() error {
	for {
		c.mutex.Lock()
		var oldest *Request
		if len(c.queue) > 0 {
			oldest = &c.queue[0].Request
		}
		parsed, size, err := c.protocol.Reply(c.fromServer.Waiting(), oldest)
		c.mutex.Unlock()
		switch {
		case err != nil:
			return c.forwardRaw(&c.fromServer, fmt.Errorf("a server sent worker %s data that can't be parsed: %w",
				c.listener.config.Worker, err))
		case size == 0 && parsed.Replacement == nil:
			if err = c.deliver(); err == nil {
				err = c.fromServer.Fill()
			}
		case parsed.Event != nil:
			err = c.handlePushed(&parsed, size)
		case parsed.Pushed || oldest == nil:
			pass(&c.fromServer, size, parsed.Replacement)
		default:
			err = c.handleReply(&parsed, size)
		}
		if err == nil && c.blackholed.Load() {
			err = errBlackholed
		}
		if err != nil {
			return err
		}
	}
}

// handleReply matches a server's reply to its pending request. It reports the reply to the fault.Gate, which may hold
// it or inject a fault, before the worker receives it. Replies to NoEvent requests bypass the gate.
func (c *connection) handleReply(parsed *Reply, size int) error {
	c.mutex.Lock()
	req := pending{Request: Request{NoEvent: true}}
	if at := slices.IndexFunc(c.queue, func(each pending) bool { return each.Key == parsed.Key }); at >= 0 {
		c.queue[at].Replies--
		if req = c.queue[at]; req.Replies == 0 {
			copy(c.queue[1:at+1], c.queue[:at])
			c.queue = c.queue[1:]
		}
	}
	c.mutex.Unlock()
	if req.Replies > 0 || req.NoEvent && req.failure == nil {
		pass(&c.fromServer, size, parsed.Replacement)
		return nil
	}
	if req.failure != nil {
		defer req.decision.ReportApplied()
		c.fromServer.Replace(size, req.failure)
		return c.fromServer.Flush()
	}
	return c.reportReply(*req.op, parsed, size)
}

// handlePushed reports a server-initiated message to the gate, as both a request and a reply event, before the worker
// receives it.
func (c *connection) handlePushed(parsed *Reply, size int) error {
	op, decision, held, err := c.arrive(&c.fromServer, c.operation(parsed.Event), history.Request)
	if err != nil {
		return err
	}
	c.reply = heldReply{connection: c, decision: decision, held: held}
	if decision.ApplyTo(&c.reply); c.reply.err != nil || c.blackholed.Load() {
		c.listener.config.Gate.CountMissingReplies(op)
		return c.reply.err
	}
	return c.reportReply(*op, parsed, size)
}

// pass forwards a message, or its replacement if there is one.
func pass(s *network.Stream, size int, replacement []byte) {
	if replacement == nil {
		s.Pass(size)
	} else {
		s.Replace(size, replacement)
	}
}

func (c *connection) reportReply(op history.Operation, parsed *Reply, size int) error {
	c.reply = heldReply{connection: c, size: size, replacement: parsed.Replacement}
	r := &c.reply
	op.Reply = history.Message{
		Idle: parsed.Idle, EmptyWrite: parsed.EmptyWrite, InTransaction: parsed.InTransaction, ErrorCode: parsed.Error,
		Raw: parsed.Raw, Values: parsed.Values, Table: parsed.Table,
	}
	op.Reply.Detail = cmp.Or(parsed.Detail, op.Request.Detail)
	var err error
	if _, r.decision, r.held, err = c.arrive(&c.fromServer, op, history.Reply); err != nil {
		return err
	}
	r.decision.ApplyTo(r)
	return r.err
}

// deliver flushes the buffered replies to the worker, and signals c.delivered if no more are outstanding.
func (c *connection) deliver() error {
	err := c.fromServer.Flush()
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.undelivered = len(c.queue); c.undelivered == 0 || err != nil {
		c.delivered.Broadcast()
	}
	return err
}

// operation describes a request for the history.
func (c *connection) operation(req *Request) history.Operation {
	config, server := &c.listener.config, c.protocol.Server()
	op := history.Operation{
		WorkerID:   history.WorkerID{Worker: config.Worker, Incarnation: config.Incarnation},
		Kind:       history.Query,
		To:         cmp.Or(config.To, strings.ToLower(server)),
		Server:     server,
		Session:    cmp.Or(req.Session, c.session),
		Connection: c.session,
		Command:    req.Command,
		Item:       req.Item,
		Edits:      req.Edits,
		PushesTo:   req.PushesTo,
		Pops:       req.Pops,
		LocksFor:   req.LocksFor,
		Story:      req.Story,
		Names:      c.listener.namesOf(req, server),
		Access:     req.Access,
		Blocking:   req.Blocking,
		Handling:   req.Handling,
		OneWay:     req.OneWay,
		IsBatch:    req.IsBatch,
		Request:    history.Message{Detail: cmp.Or(req.Detail, req.Item), Raw: req.Raw, Values: req.Values},
	}
	if sql := req.SQL; sql != nil {
		op.Transactional, op.Then, op.Writes, op.RollsBack = true, sql.Then, sql.Writes, sql.RollsBack
		op.Names = slices.Concat(
			sql.Names,
			slices.DeleteFunc(op.Names, func(name string) bool { return slices.Contains(sql.Names, name) }),
		)
		op.Request.Idle, op.Request.EmptyWrite = sql.Idle, sql.EmptyWrite
	}
	if req.Peer {
		op.Kind, op.To, op.Opaque = history.PeerCall, server, true
	}
	return op
}

// arrive reports a request or reply to the fault.Gate, and returns the recorded operation and the gate's decision. If a
// breakpoint matches, it flushes the earlier messages in s, blocks until the breakpoint is resolved, and returns true.
func (c *connection) arrive(
	s *network.Stream, op history.Operation, phase history.Phase,
) (*history.Operation, fault.Decision, bool, error) {
	gate := c.listener.config.Gate
	recorded, breakpoint, decision := gate.Admit(op, phase)
	if breakpoint == nil {
		return recorded, decision, false, nil
	}
	if err := s.Flush(); err != nil {
		breakpoint.GiveUp(err)
		return nil, decision, true, err
	}
	breakpoint.WatchWorker(network.SocketOf(c.client).IsDisconnected)
	defer network.SocketOf(s.From.(net.Conn)).MarkIdle()()
	recorded, decision, _ = gate.Await(c.listener.ctx, breakpoint) // if the wait fails, the decision says so
	return recorded, decision, true, nil
}

// forwardRaw copies the rest of a stream that can't be parsed. It reports no events.
func (c *connection) forwardRaw(s *network.Stream, cause error) error {
	c.listener.addError(cause)
	s.Pass(len(s.Waiting()))
	if err := s.Flush(); err != nil {
		return err
	}
	if _, err := io.Copy(s.To, s.From); err != nil {
		return err
	}
	return io.EOF
}

// dropQueue discards the pending requests when the server will send no more replies. The fault.Gate numbers requests
// and replies separately, so it must count the lost replies for a retry and its reply to get the same number. Call
// dropQueue before the worker can retry.
func (c *connection) dropQueue() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for _, each := range c.queue {
		c.listener.config.Gate.CountMissingReplies(each.op)
		each.decision.ReportTooLate(errConnectionEnded)
	}
	c.queue, c.undelivered = nil, 0
	c.delivered.Broadcast()
}

// errConnectionEnded means that a fault could not be injected because the connection had already closed.
var errConnectionEnded = errors.New("its connection ended first")

func (c *connection) forceClose() { _, _ = c.client.Close(), c.server.Close() }

// awaitsReply reports whether a query is in flight. It ignores blocking reads such as BLPOP, and calls to other
// programs under test, some of which never get a response.
func (c *connection) awaitsReply() bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for _, each := range c.queue {
		if each.Blocking || !each.NoEvent && !each.Peer {
			return !each.Blocking
		}
	}
	return false
}

// heldRequest is a request that the proxy has intercepted but not yet forwarded to the server. It implements
// fault.Target, whose methods forward the request or inject a fault.
type heldRequest struct {
	pending
	*connection
	size int
	held bool  // a breakpoint has delayed it
	err  error // stops forwardRequests
}

// Release sends the request to the server. If it was not held, it is buffered until the next flush.
func (r *heldRequest) Release() {
	if r.Replies > 0 {
		r.enqueue(&r.pending)
	}
	pass(&r.fromWorker, r.size, r.Replacement)
	if r.held {
		r.err = r.fromWorker.Flush()
		r.decision.ReportApplied()
	}
}

// Fail makes the request fail with an error code. The server gets a no-op instead, whose response is replaced by the
// error, so that pipelined responses stay in order.
func (r *heldRequest) Fail(code string) {
	errorReply, substitute := r.protocol.Failure(code, &r.Request)
	if errorReply == nil {
		r.decision.ReportUnsupported(errors.New("lostreply doesn't know this server's error format: use sever"))
		r.Sever()
		return
	}
	r.fromWorker.Replace(r.size, substitute)
	r.listener.config.Gate.CountMissingReplies(r.op)
	r.op, r.failure, r.Replies = nil, errorReply, 1
	r.enqueue(&r.pending)
	r.err = r.fromWorker.Flush()
}

// Blackhole sends nothing more to either side until the worker has ended.
func (r *heldRequest) Blackhole() {
	defer r.decision.ReportApplied()
	r.drop()
	r.blackholed.Store(true)
}

// Sever ends the connection. The server has not seen the request.
func (r *heldRequest) Sever() {
	defer r.decision.ReportApplied()
	r.drop()
	r.sever()
}

// sever ends the connection. It closes the worker's side only after the server has closed its own. By then, the server
// has carried out all earlier requests, so the worker's retry can't overtake them.
func (c *connection) sever() {
	c.blackholed.Store(true)
	c.leaveServer()
	select {
	case <-c.serverDone:
	case <-c.listener.ctx.Done():
	}
	_ = c.client.CloseWrite()
}

// drop records that this request will get no reply. It then waits until the worker has received the replies to all
// earlier requests, so that the fault loses the same messages in every run. It does not wait if the server is another
// program under test, which may never reply.
func (r *heldRequest) drop() {
	r.err = r.fromWorker.Flush()
	r.listener.config.Gate.CountMissingReplies(r.op)
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for !r.Peer && r.undelivered > 0 && r.err == nil && r.listener.ctx.Err() == nil {
		back := network.SocketOf(r.client).MarkIdle() // the server may wait for time to pass
		r.delivered.Wait()
		back()
	}
}

// heldReply is a reply that the proxy has intercepted but not yet forwarded to the worker. It implements fault.Target,
// whose methods forward the reply or inject a fault.
type heldReply struct {
	*connection
	decision    fault.Decision
	size        int
	replacement []byte
	held        bool  // a breakpoint has delayed it
	err         error // stops forwardReplies
}

// Release sends the reply to the worker. If it was not held, it is buffered until the next flush.
func (r *heldReply) Release() {
	pass(&r.fromServer, r.size, r.replacement)
	if r.held {
		r.err = r.deliver()
		r.decision.ReportApplied()
	}
}

// Fail reports an unsupported fault and closes the connection: an error can be injected only before the server executes
// the request.
func (r *heldReply) Fail(string) {
	r.decision.ReportUnsupported(errors.New("fail works only on a request that the worker has sent"))
	r.Sever()
}

// Blackhole sends nothing more to either side until the worker has ended.
func (r *heldReply) Blackhole() {
	defer r.decision.ReportApplied()
	r.blackholed.Store(true)
}

// Sever drops the reply and closes the connection, the server's side first. It can't call connection.sever, which would
// deadlock by waiting for the calling goroutine.
func (r *heldReply) Sever() {
	defer r.decision.ReportApplied()
	r.err = r.fromServer.Flush()
	r.blackholed.Store(true)
	r.leaveServer()
	_, _ = io.Copy(io.Discard, r.server)
	r.dropQueue()
	_ = r.client.CloseWrite()
}

// Connection returns the connection with the given history.Operation.Connection number, for injecting a fault between
// two requests. It returns nil if that connection is closed or was cut by a fault. unused reports whether nothing is in
// flight on it, apart from a blocking read such as BLPOP.
func (l *Listener) Connection(session uint32) (conn fault.Connection, unused bool) {
	for _, c := range l.connections() {
		if c.session == session && !c.blackholed.Load() {
			return unusedConnection{c}, !c.awaitsReply() && c.client.AllHandled() && c.server.AllHandled()
		}
	}
	return nil, false
}

// IdleConnections returns the connections for which Connection reports unused.
func (l *Listener) IdleConnections() (idle []fault.Connection) {
	for _, c := range l.connections() {
		if conn, unused := l.Connection(c.session); unused {
			idle = append(idle, conn)
		}
	}
	return idle
}

// unusedConnection implements fault.Connection, to inject a fault into a connection that is idle between two requests.
type unusedConnection struct{ conn *connection }

// Blackhole sends nothing more to either side until the worker has ended.
func (u unusedConnection) Blackhole() { u.conn.blackholed.Store(true) }

// Sever ends the connection.
func (u unusedConnection) Sever() { u.conn.sever() }
