package postgres

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/network"
)

// pump carries both directions until the server's side has ended.
func (c *connection) pump() {
	defer context.AfterFunc(c.ctx, func() { // a silent connection has no other end
		if c.silent.Load() {
			c.leave()
		}
	})()
	go c.pumpRequests()
	c.pumpReplies()
	if trouble := c.trouble.Load(); trouble != nil {
		c.sayFatal(refuse(connectionFailure, (*trouble).Error()))
	}
	if !c.silent.Load() {
		_ = c.client.Close()
	}
	<-c.clientDone
}

// pumpRaw copies both directions of a replication connection.
func (c *connection) pumpRaw() {
	go func() {
		defer close(c.clientDone)
		_, _ = io.Copy(c.server, c.client)
		_ = c.server.CloseWrite()
	}()
	_, _ = io.Copy(c.client, c.server)
	close(c.serverDone)
	_ = c.client.Close()
	<-c.clientDone
}

// errSilent ends a direction of a silent connection.
var errSilent = errors.New("the connection has been silenced")

// pumpRequests carries what the worker sends, until the worker has gone.
func (c *connection) pumpRequests() {
	defer close(c.clientDone)
	c.reportTrouble("from the worker", c.forwardRequests(&intake{Stream: network.Stream{From: c.client, To: c.server}}))
	c.replyAtGate.Lock()
	silent := c.silent.Load()
	c.replyAtGate.Unlock()
	if !silent {
		_ = c.server.CloseWrite()
	}
	_, _ = io.Copy(io.Discard, c.client)
}

func (c *connection) forwardRequests(requests *intake) error {
	return c.forward(requests, func(request frame) error {
		c.mutex.Lock()
		judged := c.roundTrips.request(request)
		c.mutex.Unlock()
		switch judged {
		case pass:
			requests.pass()
		case ask:
			return c.askRequest(requests)
		}
		return nil
	})
}

// pumpReplies carries what the server sends, until the backend has ended.
func (c *connection) pumpReplies() {
	defer close(c.serverDone)
	replies := &intake{Stream: network.Stream{From: c.server, To: c.client}}
	err := c.forwardReplies(replies)
	c.endReplies()
	switch {
	case c.silent.Load():
	case err == io.EOF:
		replies.pass() // let the worker read a dying server's last messages
		_ = replies.Flush()
		return
	case isTrouble(err):
		c.reportTrouble("from the server", err)
		_ = c.server.CloseWrite()
	default: // the worker has gone
		_ = c.client.SetReadDeadline(past)
	}
	_, _ = io.Copy(io.Discard, c.server)
}

func (c *connection) forwardReplies(replies *intake) error {
	return c.forward(replies, func(reply frame) error {
		c.mutex.Lock()
		judged := c.roundTrips.reply(reply)
		if judged == withhold && len(replies.withheld()) > c.listener.config.WithheldBound {
			c.roundTrips.stream()
			judged = pass
		}
		if c.roundTrips.atRest() {
			c.repliesDone.Broadcast()
		}
		c.mutex.Unlock()
		switch judged {
		case pass:
			replies.pass()
		case ask:
			return c.askReply(replies)
		case drop:
			replies.drop()
		case replace:
			return c.replaceReply(replies, reply)
		}
		return nil
	})
}

// forward carries one direction until it ends. Carry handles each message.
func (c *connection) forward(from *intake, carry func(frame) error) error {
	for {
		next, ok, err := from.next()
		switch {
		case err != nil:
			_ = from.Flush()
			return err
		case ok:
			err = carry(next)
		default:
			if err = from.Flush(); err == nil && from.Fill() != nil {
				err = io.EOF // a killed process may reset its connections instead of closing them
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

// askRequest asks the gate about a round trip that has arrived. The server has seen nothing of it.
func (c *connection) askRequest(requests *intake) error {
	if c.database != "" {
		c.reportDatabase()
	}
	if err := requests.Flush(); err != nil {
		return err
	}
	wrote := c.wrote()
	c.mutex.Lock()
	c.roundTrips.part.transcript.requests = beginning(requests.withheld())
	event := c.roundTrips.requestEvent(wrote)
	scripts, undecided, bound := c.roundTrips.part.scripts, c.roundTrips.undecided, c.roundTrips.bound
	c.roundTrips.undecided, c.roundTrips.bound = nil, nil
	c.mutex.Unlock()
	c.listener.addUndecided(undecided)
	if observe := c.listener.config.Observe; observe != nil {
		for _, script := range scripts {
			for _, own := range script.statements {
				observe(own.Statement)
			}
		}
	}
	if len(bound) > 0 && c.listener.config.Bound != nil {
		c.listener.config.Bound(bound)
	}
	numbers, decision, err := c.arrive(event)
	if err != nil && c.ctx.Err() == nil {
		return err
	}
	c.mutex.Lock()
	c.roundTrips.part.numbers = numbers
	c.mutex.Unlock()
	c.request = request{connection: c, decision: decision, intake: requests, err: errSilent}
	decision.ApplyTo(&c.request)
	return c.request.err
}

// askReply asks the gate about a round trip that the server has finished. The worker has no reply yet.
func (c *connection) askReply(replies *intake) error {
	if err := replies.Flush(); err != nil {
		return err
	}
	c.mutex.Lock()
	done := c.roundTrips.answered
	done.transcript.replies, done.transcript.outcome = beginning(replies.withheld()), done.outcome.text
	event := c.roundTrips.replyEvent()
	c.mutex.Unlock()
	c.replyAtGate.Lock()
	defer c.replyAtGate.Unlock()
	_, decision, err := c.arrive(event)
	if err != nil && c.ctx.Err() == nil {
		return err
	}
	c.reply = reply{connection: c, decision: decision, intake: replies, err: errSilent}
	decision.ApplyTo(&c.reply)
	return c.reply.err
}

// arrive asks the gate about a round trip, and waits while the gate holds it. It returns the numbers that the gate gave
// it.
func (c *connection) arrive(e fault.Event) (fault.Numbers, fault.Decision, error) {
	config := &c.listener.config
	e.Worker, e.Incarnation, e.Kind, e.Session = config.Worker, config.Incarnation, fault.Query, c.backend.Load()
	if config.Database != "" {
		e.Detail = strings.TrimSpace(config.Database + " " + e.Detail)
	}
	e, decision, err := config.Gate.Arrive(c.ctx, e)
	return e.Nth, decision, err
}

// endReplies tells the gate which round trips will have no reply. It is called when the proxy has stopped reading
// replies, and before the worker notices: the worker's next query must not come first.
func (c *connection) endReplies() {
	c.mutex.Lock()
	c.repliesEnded = true
	c.repliesDone.Broadcast()
	var numbers fault.Numbers
	for _, g := range c.roundTrips.queue {
		for _, flushed := range g.flushed {
			numbers = append(numbers, flushed.numbers...)
		}
		if g.executes {
			numbers = append(numbers, g.numbers...)
		}
	}
	c.mutex.Unlock()
	c.unanswered(numbers)
}

// unanswered tells the gate that the round trips with these numbers will have no reply.
func (c *connection) unanswered(numbers fault.Numbers) {
	config := &c.listener.config
	config.Gate.CountMissingReply(config.Worker, config.Incarnation, numbers)
}

// past is a deadline that makes a waiting read return at once.
var past = time.Unix(1, 0)

// leave ends a silent connection, and so its backend.
func (c *connection) leave() {
	_ = c.client.SetReadDeadline(past)
	_ = c.server.CloseWrite()
}

// isOrphaned reports whether the backend still runs although the worker has gone.
func (c *connection) isOrphaned() bool {
	return !isClosed(c.serverDone) && (isClosed(c.clientDone) || c.silent.Load())
}

func isClosed(channel <-chan struct{}) bool {
	select {
	case <-channel:
		return true
	default:
		return false
	}
}

// isTrouble reports whether an error is more than the end of a connection: somebody broke the protocol.
func isTrouble(err error) bool {
	_, broken := errors.AsType[errNotProtocol](err)
	return broken
}

// reportTrouble keeps an error for the listener's Troubles, and for the worker, if isTrouble.
func (c *connection) reportTrouble(whose string, err error) {
	if !isTrouble(err) {
		return
	}
	c.listener.addTrouble(fmt.Errorf("%s, worker %s, database %s: %w", whose,
		c.listener.config.Worker, c.listener.config.Database, err))
	c.trouble.Store(&err)
}
