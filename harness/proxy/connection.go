package proxy

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"

	"lostreply/harness/fault"
	"lostreply/harness/network"
)

// connection is a connection of a worker, with the connection to its server.
type connection struct {
	listener               *Listener
	protocol               Protocol
	session                uint32
	client, server         *network.Counted
	fromWorker, fromServer network.Stream
	silent                 atomic.Bool // nothing more is sent to either side
	// clientDone is closed when the worker's side has been read to its end, serverDone when the server's has.
	clientDone, serverDone chan struct{}

	// request and reply are what the gate holds now. There is at most one of each.
	request request
	reply   reply

	mutex       sync.Mutex // guards protocol and what follows
	queue       []pending  // unanswered requests, the oldest first
	room        []pending  // the memory of an empty queue, to use again
	undelivered int        // the number of requests whose reply the worker does not have yet
	pushes      bool       // the worker has subscribed: the server sends messages without a request
	// delivered is signalled when the worker has all replies, or will get no more.
	delivered *sync.Cond
}

// pending is a request that has no reply yet.
type pending struct {
	Request
	names    []string
	numbers  fault.Numbers
	failure  []byte         // what the worker gets instead of the reply, if the scenario wants that
	decision fault.Decision // done when the worker has got it
}

// enqueue notes that the server gets a request that it will answer.
func (c *connection) enqueue(asked *pending) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if len(c.queue) == 0 {
		c.queue = c.room
	}
	if c.queue = append(c.queue, *asked); cap(c.queue) > cap(c.room) {
		c.room = c.queue[:0]
	}
	c.undelivered++
}

func newConnection(l *Listener, client, server net.Conn, protocol Protocol) *connection {
	near, far := &network.Counted{Conn: client, Total: &l.traffic}, &network.Counted{Conn: server, Total: &l.traffic}
	c := &connection{
		listener: l, protocol: protocol, client: near, server: far,
		fromWorker: network.Stream{From: near, To: far}, fromServer: network.Stream{From: far, To: near},
		clientDone: make(chan struct{}), serverDone: make(chan struct{}),
	}
	c.delivered = sync.NewCond(&c.mutex)
	return c
}

// serve carries both directions until both sides have ended.
func (c *connection) serve() {
	defer context.AfterFunc(c.listener.ctx, func() {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		c.delivered.Broadcast()
	})()
	go c.pumpRequests()
	if err := c.forwardReplies(); !errors.Is(err, io.EOF) { // the worker has gone, or must hear nothing more
		_, _ = io.Copy(io.Discard, c.server)
	}
	c.dropQueue()
	close(c.serverDone)
	if !c.silent.Load() {
		_ = c.client.Close()
	}
	<-c.clientDone
	for _, late := range c.queue { // requests that the gate held until after the server closed
		late.decision.ReportTooLate(errEnded)
	}
	_, _ = c.client.Close(), c.server.Close()
}

// errSilent ends a direction of a silent connection.
var errSilent = errors.New("the connection has been silenced")

// pumpRequests carries what the worker sends, until the worker has gone.
func (c *connection) pumpRequests() {
	defer close(c.clientDone)
	if err := c.forwardRequests(); !errors.Is(err, io.EOF) {
		_, _ = io.Copy(io.Discard, c.client)
	}
	if c.silent.Load() { // the server must not notice when the worker gives up
		select {
		case <-c.listener.ctx.Done():
		case <-c.serverDone:
		}
	}
	_ = c.server.CloseWrite()
}

func (c *connection) forwardRequests() error {
	for {
		c.mutex.Lock()
		asked, size, err := c.protocol.Request(c.fromWorker.Waiting())
		c.mutex.Unlock()
		switch {
		case err != nil:
			return c.carryRaw(&c.fromWorker,
				fmt.Errorf("worker %s sent data that can't be parsed: %w", c.listener.config.Worker, err))
		case size > 0:
			err = c.askRequest(&asked, size)
		default:
			if err = c.fromWorker.Flush(); err == nil {
				err = c.fromWorker.Fill()
			}
		}
		if err == nil && c.silent.Load() {
			err = errSilent
		}
		if err != nil {
			return err
		}
	}
}

// askRequest asks the gate about a request. The server has seen nothing of it.
func (c *connection) askRequest(asked *Request, size int) error {
	c.request = request{connection: c, size: size, pending: pending{Request: *asked}}
	r := &c.request
	if asked.NoEvent {
		r.Release()
		return r.err
	}
	r.names = c.listener.namesOf(asked, c.protocol.Server())
	var err error
	r.numbers, r.decision, r.held, err = c.arrive(&c.fromWorker, c.event(fault.Request, &r.pending))
	if err != nil {
		return err
	}
	r.decision.ApplyTo(r)
	return r.err
}

// forwardReplies carries what the server sends, until its end.
func (c *connection) forwardReplies() error {
	for {
		c.mutex.Lock()
		var to *Request
		if len(c.queue) > 0 {
			to = &c.queue[0].Request
		}
		said, size, err := c.protocol.Reply(c.fromServer.Waiting(), to)
		c.mutex.Unlock()
		switch {
		case err != nil:
			return c.carryRaw(&c.fromServer, fmt.Errorf("a server sent worker %s data that can't be parsed: %w",
				c.listener.config.Worker, err))
		case size == 0:
			if err = c.deliver(); err == nil {
				err = c.fromServer.Fill()
			}
		case said.Pushed || to == nil:
			c.fromServer.Pass(size)
		default:
			err = c.askReply(&said, size)
		}
		if err == nil && c.silent.Load() {
			err = errSilent
		}
		if err != nil {
			return err
		}
	}
}

// askReply asks the gate about a reply, unless it belongs to no event. The worker does not have the reply yet.
func (c *connection) askReply(said *Reply, size int) error {
	c.mutex.Lock()
	c.queue[0].Replies--
	of := c.queue[0]
	if of.Replies == 0 {
		c.pushes = c.pushes || of.Subscribes && of.failure == nil && said.Error == ""
		c.queue = c.queue[1:]
	}
	c.mutex.Unlock()
	if of.Replies > 0 || of.NoEvent && of.failure == nil {
		c.fromServer.Pass(size)
		return nil
	}
	c.reply = reply{connection: c, size: size, of: of}
	r := &c.reply
	if of.failure != nil {
		r.replace(of.failure)
		of.decision.ReportApplied()
		return r.err
	}
	e := c.event(fault.Reply, &of)
	e.Idle, e.ErrorCode = said.Idle, said.Error
	if said.Detail != "" {
		e.Detail = said.Detail
	}
	var err error
	if _, r.decision, r.held, err = c.arrive(&c.fromServer, e); err != nil {
		return err
	}
	r.decision.ApplyTo(r)
	return r.err
}

// deliver sends the worker the replies that the gate has let go.
func (c *connection) deliver() error {
	err := c.fromServer.Flush()
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.undelivered = len(c.queue); c.undelivered == 0 || err != nil {
		c.delivered.Broadcast()
	}
	return err
}

// event is the event of a request or its reply.
func (c *connection) event(phase fault.Phase, of *pending) fault.Event {
	config, kind := &c.listener.config, fault.Query
	if of.Peer {
		kind = fault.PeerCall
	}
	return fault.Event{
		Worker: config.Worker, Incarnation: config.Incarnation, Kind: kind, Phase: phase,
		Server: c.protocol.Server(), Names: of.names,
		Nth: of.numbers, Label: of.Label, Story: of.Story, Detail: of.Detail, Access: of.Access,
		Session: c.session, Blocking: of.Blocking,
	}
}

// arrive asks the gate about an event, and waits while the gate holds it. It first sends what came before the event.
// The bool is true if the event was held.
func (c *connection) arrive(s *network.Stream, e fault.Event) (fault.Numbers, fault.Decision, bool, error) {
	gate := c.listener.config.Gate
	e, breakpoint, decision := gate.Admit(e)
	if breakpoint == nil {
		return e.Nth, decision, false, nil
	}
	if err := s.Flush(); err != nil {
		breakpoint.GiveUp(err)
		return nil, decision, true, err
	}
	e, decision, _ = gate.Await(c.listener.ctx, breakpoint) // if the wait fails, the decision says so
	return e.Nth, decision, true, nil
}

// carryRaw copies the rest of a direction without events, because it can't be read.
func (c *connection) carryRaw(s *network.Stream, why error) error {
	c.listener.addTrouble(why)
	s.Pass(len(s.Waiting()))
	if err := s.Flush(); err != nil {
		return err
	}
	if _, err := io.Copy(s.To, s.From); err != nil {
		return err
	}
	return io.EOF
}

// dropQueue tells the gate that the server will answer nothing more. Call it before the worker can notice: the worker's
// next request must not come first.
func (c *connection) dropQueue() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for _, each := range c.queue {
		c.unanswered(each.numbers)
		each.decision.ReportTooLate(errEnded)
	}
	c.queue, c.undelivered = nil, 0
	c.delivered.Broadcast()
}

// errEnded is why a fault had no effect.
var errEnded = errors.New("its connection ended first")

// unanswered tells the gate that no reply will come to a request.
func (c *connection) unanswered(asked fault.Numbers) {
	config := &c.listener.config
	config.Gate.CountMissingReply(config.Worker, config.Incarnation, asked)
}

// cut closes both sides at once.
func (c *connection) cut() { _, _ = c.client.Close(), c.server.Close() }

// waitingFor is the oldest request that the server has not answered, or "". If the worker only waits for new work, what
// is empty and waits is true.
func (c *connection) waitingFor() (what string, waits bool) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for i := range c.queue {
		if c.queue[i].Blocking {
			return "", !c.silent.Load()
		}
		if !c.queue[i].NoEvent && !c.queue[i].Peer {
			return c.queue[i].Label, false
		}
	}
	return "", c.pushes && !c.silent.Load()
}
