package wire

import (
	"errors"
	"io"

	"github.com/jackc/pgx/v5/pgproto3"

	"lostreply/harness/fault"
	"lostreply/harness/network"
)

// failureText is the message of an injected error.
const failureText = "lostreply: this query fails, as the scenario says"

// heldRequest is a query that the proxy has intercepted but not yet forwarded to PostgreSQL. It implements
// fault.Target, whose methods forward the query or inject a fault.
type heldRequest struct {
	*connection
	decision fault.Decision
	stream   *messageStream
	err      error // ends the worker's direction
}

// Release forwards the intercepted request to the server.
func (r *heldRequest) Release() {
	defer r.decision.ReportApplied()
	r.mutex.Lock()
	lost := r.repliesEnded
	request := r.roundTrips.part.request
	r.roundTrips.markForwarded()
	r.mutex.Unlock()
	if lost {
		r.listener.config.Gate.CountMissingReplies(request)
	}
	r.stream.pass()
	r.err = r.stream.Flush()
}

// Fail makes the request fail with the given SQLSTATE. The server receives a substitute that aborts the transaction, as
// the worker would expect after such an error. replaceReply then sends the worker the injected error.
func (r *heldRequest) Fail(sqlState string) {
	r.listener.config.Gate.CountMissingReplies(r.roundTrips.part.request)
	r.stream.drop()
	r.mutex.Lock()
	r.pendingFails = append(r.pendingFails, r.decision)
	substitute := r.roundTrips.failPart(sqlState)
	r.mutex.Unlock()
	_, r.err = r.server.Write(substitute)
}

// Blackhole sends nothing more to either side until the listener's Close. If the worker gives up, the server does not
// notice, as if the network were down: the backend stays, with its locks.
func (r *heldRequest) Blackhole() {
	defer r.decision.ReportApplied()
	r.listener.config.Gate.CountMissingReplies(r.roundTrips.part.request)
	r.blackhole()
}

// Sever drops the request and closes the connection.
func (r *heldRequest) Sever() {
	defer r.decision.ReportApplied()
	r.listener.config.Gate.CountMissingReplies(r.roundTrips.part.request)
	r.sever(r.awaitServer)
}

// awaitServer waits until the server has closed its side.
func (c *connection) awaitServer() {
	select {
	case <-c.serverDone:
	case <-c.ctx.Done():
	}
}

// heldReply is a response that the proxy has intercepted but not yet forwarded to the worker. It implements
// fault.Target, whose methods forward the response or inject a fault.
type heldReply struct {
	*connection
	decision fault.Decision
	stream   *messageStream
	err      error // ends the server's direction
}

// Release sends the reply to the worker.
func (r *heldReply) Release() {
	defer r.decision.ReportApplied()
	r.stream.pass()
	r.err = r.stream.Flush()
}

// Fail reports an unsupported fault and closes the connection: an error can be injected only before the server executes
// the request.
func (r *heldReply) Fail(string) {
	r.decision.ReportUnsupported(errors.New("fail works only on a request"))
	r.Sever()
}

// Blackhole drops the response and all further traffic, but keeps the connection open. The server has already executed
// the request.
func (r *heldReply) Blackhole() {
	defer r.decision.ReportApplied()
	r.blackhole()
}

// Sever drops the response and closes the connection. The server has already executed the request.
func (r *heldReply) Sever() {
	defer r.decision.ReportApplied()
	r.sever(func() { _, _ = io.Copy(io.Discard, r.server) })
}

func (c *connection) blackhole() {
	c.blackholed.Store(true)
	if c.ctx.Err() != nil {
		c.closeBlackholed()
	}
}

// sever ends the connection. If the server has no reply left to send, its backend ends first: a worker that connects
// again finds its locks released. The worker always sees an end of file, and never a reset.
func (c *connection) sever(waitForBackend func()) {
	c.blackholed.Store(true)
	_ = c.server.CloseWrite()
	if c.drained() {
		waitForBackend()
	}
	_ = network.CloseWrite(c.client)
	if c.ctx.Err() != nil {
		c.closeBlackholed()
	}
}

// drained reports whether the server has no reply left to send.
func (c *connection) drained() bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.roundTrips.drained()
}

// replaceReply sends the worker the injected error instead of the server's error for the substitute request. If the
// substitute was a ROLLBACK, which succeeds, the error is inserted before ReadyForQuery.
func (c *connection) replaceReply(replies *messageStream, reply frame) error {
	message := encode(errorResponse("ERROR", c.roundTrips.finished.failsWith, failureText))
	if reply.kind == msgReadyForQuery {
		message = append(message, encode(&pgproto3.ReadyForQuery{TxStatus: reply.body[0]})...)
	}
	replies.drop()
	if err := replies.Flush(); err != nil {
		return err
	}
	_, err := c.client.Write(message)
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if len(c.pendingFails) > 0 { // replies come in the order of their round trips
		c.pendingFails[0].ReportApplied()
		c.pendingFails = c.pendingFails[1:]
	}
	return err
}

// errConnectionEnded means that a fault could not be injected because the connection had already closed.
var errConnectionEnded = errors.New("its connection ended first")

// dropPendingFails notifies the fault.Gate of the injected errors that never reached the worker because the connection
// closed.
func (c *connection) dropPendingFails() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for _, decision := range c.pendingFails {
		decision.ReportTooLate(errConnectionEnded)
	}
	c.pendingFails = nil
}

// Connection returns a session's connection, for injecting a fault between two round trips. It returns nil if the
// connection is closed or was cut by a fault. unused reports whether nothing is in flight on it.
func (l *Listener) Connection(session uint32) (conn fault.Connection, unused bool) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for c := range l.connections {
		if l.config.SessionBase+c.backend.Load() == session && !c.blackholed.Load() {
			return unusedConnection{c}, c.allHandled() && c.drained()
		}
	}
	return nil, false
}

// IdleConnections returns the connections for which Connection reports unused.
func (l *Listener) IdleConnections() (idle []fault.Connection) {
	for _, backend := range l.Backends() {
		if conn, unused := l.Connection(l.config.SessionBase + backend); unused {
			idle = append(idle, conn)
		}
	}
	return idle
}

// unusedConnection implements fault.Connection, to inject a fault into a connection that is idle between two queries.
type unusedConnection struct{ conn *connection }

// Blackhole sends nothing more to either side until the listener's Close.
func (u unusedConnection) Blackhole() { u.conn.blackhole() }

// Sever ends the connection. The backend ends before the worker notices.
func (u unusedConnection) Sever() { u.conn.sever(u.conn.awaitServer) }
