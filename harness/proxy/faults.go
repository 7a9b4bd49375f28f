package proxy

import (
	"errors"
	"io"

	"lostreply/harness/fault"
)

// heldRequest is a request at the gate: the server has not seen it. It implements fault.Target.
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
	if r.Replacement == nil {
		r.fromWorker.Pass(r.size)
	} else {
		r.fromWorker.Replace(r.size, r.Replacement)
	}
	if r.held {
		r.err = r.fromWorker.Flush()
		r.decision.ReportApplied()
	}
}

// Fail makes the request fail with a code. The server gets a harmless request instead, and its reply is replaced by
// the error: so the error comes in the right place among the replies.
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
	_ = c.server.CloseWrite()
	select {
	case <-c.serverDone:
	case <-c.listener.ctx.Done():
	}
	_ = c.client.CloseWrite()
}

// drop tells the gate that this request gets no reply. Then it waits until the worker has the replies to all earlier
// requests, so that the fault loses the same messages in every run.
func (r *heldRequest) drop() {
	r.err = r.fromWorker.Flush()
	r.listener.config.Gate.CountMissingReplies(r.op)
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for r.undelivered > 0 && r.err == nil && r.listener.ctx.Err() == nil {
		r.delivered.Wait()
	}
}

// heldReply is a reply at the gate: the server has executed the request, and the worker does not know. It implements
// fault.Target.
type heldReply struct {
	*connection
	decision fault.Decision
	size     int
	held     bool  // a breakpoint has delayed it
	err      error // stops forwardReplies
}

// Release sends the reply to the worker. If it was not held, it is buffered until the next flush.
func (r *heldReply) Release() {
	r.fromServer.Pass(r.size)
	if r.held {
		r.err = r.deliver()
		r.decision.ReportApplied()
	}
}

// Fail is not supported: the step `fail` takes only requests.
func (r *heldReply) Fail(string) {
	r.decision.ReportUnsupported(errors.New("fail works only on a request"))
	r.Sever()
}

// Blackhole sends nothing more to either side until the worker has ended.
func (r *heldReply) Blackhole() {
	defer r.decision.ReportApplied()
	r.blackholed.Store(true)
}

// Sever ends the connection, in the same order as sever. It can't call sever, which waits for the goroutine that reads
// the server: that is this goroutine.
func (r *heldReply) Sever() {
	defer r.decision.ReportApplied()
	r.err = r.fromServer.Flush()
	r.blackholed.Store(true)
	_ = r.server.CloseWrite()
	_, _ = io.Copy(io.Discard, r.server)
	r.dropQueue()
	_ = r.client.CloseWrite()
}

// Connection returns the connection of a session, so that a fault can hit it between two requests. It is nil if that
// connection has ended or was cut. The result `unused` is true if nothing is in flight on it, except for a request that
// waits for new work.
func (l *Listener) Connection(session uint32) (conn fault.Connection, unused bool) {
	for _, c := range l.connections() {
		if c.session == session && !c.blackholed.Load() {
			label, _ := c.waitingFor()
			return unusedConnection{c}, label == "" && c.client.AllHandled() && c.server.AllHandled()
		}
	}
	return nil, false
}

// unusedConnection is a connection between two requests.
type unusedConnection struct{ conn *connection }

// Blackhole sends nothing more to either side until the worker has ended.
func (u unusedConnection) Blackhole() { u.conn.blackholed.Store(true) }

// Sever ends the connection.
func (u unusedConnection) Sever() { u.conn.sever() }
