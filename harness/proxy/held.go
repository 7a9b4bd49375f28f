package proxy

import (
	"errors"
	"io"

	"lostreply/harness/fault"
)

// errNoFailure is the error of Fail for a protocol whose errors are not known.
var errNoFailure = errors.New("lostreply doesn't know this server's error format: use sever")

// request is a request that the server has not seen. It implements fault.Target.
type request struct {
	pending
	*connection
	size int
	held bool  // the gate has held it
	err  error // ends the worker's direction
}

// Release sends the request to the server. If it was not held, that happens with the next ones, in one write.
func (r *request) Release() {
	if r.Replies > 0 {
		r.enqueue(&r.pending)
	}
	if r.Instead == nil {
		r.fromWorker.Pass(r.size)
	} else {
		r.fromWorker.Replace(r.size, r.Instead)
	}
	if r.held {
		r.err = r.fromWorker.Flush()
		r.decision.ReportApplied()
	}
}

// Fail makes the request fail with a code. The server gets a harmless request instead, and its reply is replaced by
// the error: so the error comes in the right place among the replies.
func (r *request) Fail(code string) {
	told, instead := r.protocol.Failure(code, &r.Request)
	if told == nil {
		r.decision.ReportUnsupported(errNoFailure)
		r.Sever()
		return
	}
	r.fromWorker.Replace(r.size, instead)
	r.unanswered(r.numbers)
	r.numbers, r.failure, r.Replies = nil, told, 1
	r.enqueue(&r.pending)
	r.err = r.fromWorker.Flush()
}

// Blackhole sends nothing more to either side until the worker has ended.
func (r *request) Blackhole() {
	defer r.decision.ReportApplied()
	r.awaitReplies()
	r.silent.Store(true)
}

// Sever ends the connection. The server has not seen the request.
func (r *request) Sever() {
	defer r.decision.ReportApplied()
	r.awaitReplies()
	r.sever()
}

// sever ends the connection. The worker notices once the server has finished.
func (c *connection) sever() {
	c.silent.Store(true)
	_ = c.server.CloseWrite()
	select {
	case <-c.serverDone:
	case <-c.listener.ctx.Done():
	}
	_ = c.client.CloseWrite()
}

// awaitReplies waits until the worker has the replies to all earlier requests. This keeps runs deterministic.
func (r *request) awaitReplies() {
	r.err = r.fromWorker.Flush()
	r.unanswered(r.numbers)
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for r.undelivered > 0 && r.err == nil && r.listener.ctx.Err() == nil {
		r.delivered.Wait()
	}
}

// reply is a held reply: the server has done the request, and the worker does not know. It implements fault.Target.
type reply struct {
	*connection
	of       pending
	decision fault.Decision
	size     int
	held     bool  // the gate has held it
	err      error // ends the server's direction
}

// Release sends the reply to the worker. If it was not held, that happens with the next ones, in one write.
func (r *reply) Release() {
	r.fromServer.Pass(r.size)
	if r.held {
		r.err = r.deliver()
		r.decision.ReportApplied()
	}
}

// Fail tells the worker that the request has failed, although it has not.
func (r *reply) Fail(code string) {
	told, _ := r.protocol.Failure(code, &r.of.Request)
	if told == nil {
		r.decision.ReportUnsupported(errNoFailure)
		r.Sever()
		return
	}
	defer r.decision.ReportApplied()
	r.replace(told)
}

// replace sends the worker something else instead of the reply.
func (r *reply) replace(told []byte) {
	r.fromServer.Replace(r.size, told)
	r.err = r.fromServer.Flush()
}

// Blackhole sends nothing more to either side until the worker has ended.
func (r *reply) Blackhole() {
	defer r.decision.ReportApplied()
	r.silent.Store(true)
}

// Sever ends the connection. It first waits until the server has handled all requests.
func (r *reply) Sever() {
	defer r.decision.ReportApplied()
	r.err = r.fromServer.Flush()
	r.silent.Store(true)
	_ = r.server.CloseWrite()
	_, _ = io.Copy(io.Discard, r.server)
	r.dropQueue()
	_ = r.client.CloseWrite()
}
