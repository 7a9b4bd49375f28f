package fakes

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/network"
	"lostreply/harness/scenario"
)

// connAction is what happens to the connection at the end of a call.
type connAction int

const (
	keepOpen connAction = iota // the reply was sent whole; the connection can carry another call
	hangUp                     // the connection is closed, unless it is already
)

// gatedCall is an HTTP call on its way through the fault.Gate, to a fake or to another program. It implements
// fault.Target.
type gatedCall struct {
	server     *Server
	conn       *connection
	writer     http.ResponseWriter
	callerCtx  context.Context   // ends when the caller disconnects
	op         history.Operation // as it is recorded so far
	request    *clientRequest    // nil unless it is a client's
	key        string            // in Service.acceptances; set only if errors are stored under the key
	stream     *reply            // the fake's reply if it is a stream, or nil
	streamed   int               // how many bytes of that stream have been sent
	hasLeft    bool              // the caller has closed its connection while the call was held
	isRelaying bool              // the caller has the headers of a program's stream

	decision  fault.Decision // the gate's, for the current phase
	forwarded bool           // the decision lets the call go on
	action    connAction     // if the call does not go on
}

// ServeHTTP handles one call of the worker, for net/http.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	conn := r.Context().Value(connectionKey{}).(*connection)
	defer s.beginCall(conn)()
	conn.replying.Store(true)
	gated := gatedCall{server: s, conn: conn, writer: w, callerCtx: r.Context()}
	var action connAction
	if conn.peer != nil {
		action = conn.peer.serve(gated, r)
	} else {
		action = s.service.serve(gated, r)
	}
	if action != keepOpen {
		panic(http.ErrAbortHandler) // so net/http closes the connection, and logs nothing
	}
}

// askGate reports the call to the gate, blocks while a breakpoint holds it, and applies the gate's decision. It reports
// whether to forward the call. It keeps waiting even if the worker disconnects, because the request was already sent.
func (g *gatedCall) askGate(phase history.Phase) (forward bool) {
	g.forwarded, g.action = false, hangUp
	g.server.recordConnection(g.conn, g.op.Names)
	recorded, breakpoint, decision := g.server.gate.Admit(g.op, phase)
	if breakpoint != nil {
		breakpoint.WatchWorker(g.isDisconnected)
		if breakpoint.InStream && g.stream != nil {
			g.sendEvents(g.stream.middle())
		}
		back := g.conn.away()
		recorded, decision, _ = g.server.gate.Await(g.server.ctx, breakpoint)
		back()
		g.hasLeft = g.isDisconnected()
	}
	g.op, g.decision = *recorded, decision
	if g.streamed > 0 {
		g.note(func(call *history.Call) { call.IsInterrupted = true })
	}
	g.decision.ApplyTo(g)
	return g.forwarded
}

func (g *gatedCall) isDisconnected() bool {
	return g.callerCtx.Err() != nil || g.conn.socket.IsDisconnected()
}

// note updates the call's journal record.
func (g *gatedCall) note(change func(*history.Call)) {
	call := *g.op.Call // readers may have the earlier version
	change(&call)
	g.op.Call = &call
	g.server.gate.Put(g.op)
}

// noteOutcome records how a call to a fake service ended. Call it before the worker can observe that outcome.
func (g *gatedCall) noteOutcome(outcome history.Outcome, status int) {
	if g.op.Call == nil {
		return
	}
	if g.streamed > 0 {
		status = g.stream.status
	}
	g.note(func(call *history.Call) {
		call.Outcome, call.Status, call.Refusal = outcome, status, scenario.Status(status).Refusal()
		call.IsComplete = outcome == history.Replied && g.op.Fault == "" && !g.hasLeft
	})
}

// Release lets the held call proceed. It does not call ReportApplied: the caller of askGate does, once the service has
// received the request or the response has been sent.
func (g *gatedCall) Release() { g.forwarded = true }

// Linger implements fault.Lingerer.
func (g *gatedCall) Linger(wait func(hasLeft func() bool)) {
	g.decision.ReportApplied()
	wait(g.isDisconnected)
	if g.forwarded = !g.isDisconnected(); !g.forwarded {
		g.noteOutcome(history.Blackholed, 0)
	}
}

// Fail sends an HTTP status in place of the real reply. For a query, code is an SQLSTATE.
func (g *gatedCall) Fail(code string) {
	if g.op.Kind == history.Query {
		g.countMissingReply()
		g.action = g.sendReply(failedQuery(code))
		return
	}
	g.stream = nil
	status, err := strconv.Atoi(code)
	if err != nil {
		status = http.StatusInternalServerError
	}
	reply := refusal(status, "this call fails, as the scenario says")
	if status == http.StatusOK {
		reply.headers, reply.body = map[string]string{"Content-Type": "text/html; charset=utf-8"}, []byte(maintenancePage)
	}
	if status == http.StatusTooManyRequests {
		reply.headers = map[string]string{"Retry-After": retryAfter}
	}
	if status == http.StatusInternalServerError &&
		g.key != "" { // a 502 or a 504 comes from a gateway, which keeps nothing
		g.server.service.keepError(g.key)
	}
	g.action = g.sendReply(reply)
}

// maintenancePage is the body of an injected 200. Like most pages, it is not well-formed XML.
const maintenancePage = "<!DOCTYPE html>\n<html><head><meta charset=utf-8></head><body>We will be back soon.</body></html>\n"

// retryAfter is the Retry-After header, in seconds, of an injected 429 response (RFC 6585, section 4).
const retryAfter = "10"

// Blackhole keeps the connection open until the worker disconnects, or the server is closed. It is also used for a
// worker that is about to be killed. If that worker saw its connection end, it could still react before it dies.
func (g *gatedCall) Blackhole() {
	g.countMissingReply()
	if g.decision.Abandoned {
		g.noteOutcome(history.Abandoned, 0)
	} else {
		g.noteOutcome(history.Blackholed, 0)
	}
	began := g.server.gate.Date()
	g.hang()
	if service := g.server.service; service != nil && !g.decision.Abandoned && g.callerCtx.Err() != nil {
		service.mutex.Lock()
		defer service.mutex.Unlock()
		service.waits = append(service.waits, g.server.gate.Date().Sub(began))
	}
}

// hang sends nothing more, and waits until the worker disconnects or the server is closed.
func (g *gatedCall) hang() {
	g.decision.ReportApplied()
	defer g.conn.away()()
	select {
	case <-g.callerCtx.Done():
	case <-g.server.ctx.Done():
	}
}

// Sever closes the connection without a reply.
func (g *gatedCall) Sever() {
	g.countMissingReply()
	g.noteOutcome(history.Severed, 0)
	_ = network.Underlying(g.conn.Conn).Close()
	g.decision.ReportApplied()
}

// sendReply sends the reply, or as much of it as the script says. The gate's decision counts as applied when the last
// byte is sent, even if sendReply then waits for the caller to go away.
func (g *gatedCall) sendReply(r reply) connAction {
	defer g.decision.ReportApplied()
	if r.message != nil {
		r.body = r.message
	}
	switch {
	case r.noReply == scenario.Hang:
		g.noteOutcome(history.Hung, 0)
		g.hang()
	case r.noReply == scenario.Reset:
		g.noteOutcome(history.Reset, 0)
		network.Reset(g.conn.Conn)
	case r.truncate != nil:
		g.noteOutcome(history.Truncated, r.status)
		g.sendPart(r, *r.truncate)
	case r.stall != nil:
		g.noteOutcome(history.Stalled, r.status)
		g.sendPart(r, *r.stall)
		g.hang()
	default:
		g.noteOutcome(history.Replied, r.status)
		switch {
		case r.isGRPC():
			g.sendGRPC(r)
		case g.stream != nil:
			g.sendEvents(len(r.body))
		default:
			g.send(r, len(r.body))
		}
		return keepOpen
	}
	return hangUp
}

// sendPart sends only the first size bytes of the body. Content-Length always promises more, so that the worker notices
// that the reply is incomplete.
func (g *gatedCall) sendPart(r reply, size int) {
	contentLength := len(r.body)
	if size >= contentLength {
		size, contentLength = contentLength, contentLength+1
	}
	r.body = r.body[:size]
	g.send(r, contentLength)
}

// setHeaders sets the headers of a reply. There is no Date, so that a reply has the same bytes in each run.
func (g *gatedCall) setHeaders(r reply) http.Header {
	header := g.writer.Header()
	header["Date"] = nil
	header.Set("Content-Type", "application/json")
	if r.isGRPC() {
		header.Set("Content-Type", "application/grpc")
	}
	for _, name := range slices.Sorted(maps.Keys(r.headers)) {
		header.Set(name, r.headers[name])
	}
	return header
}

// send writes a reply to the socket. It ignores errors: they mean that the caller has disconnected, and its request
// counts all the same.
func (g *gatedCall) send(r reply, contentLength int) {
	defer func() { _ = http.NewResponseController(g.writer).Flush() }()
	header := g.setHeaders(r)
	if scenario.HasNoBody(r.status) {
		g.writer.WriteHeader(r.status)
		return
	}
	header.Set("Content-Length", strconv.Itoa(contentLength))
	g.writer.WriteHeader(r.status)
	_, _ = g.writer.Write(r.body)
}

// secretHeaders are the headers with credentials. Their values are never shown.
var secretHeaders = map[string]bool{
	"Authorization": true, "Proxy-Authorization": true, "Cookie": true, "Set-Cookie": true, "Apikey": true,
}

// rawRequest formats an HTTP request for the run's history, truncated and with credential headers masked.
func rawRequest(r *http.Request, body []byte) history.RawText {
	return rawMessage(r.Method+" "+r.URL.RequestURI(), r.Header, body)
}

// rawReply formats an HTTP response for the run's history, truncated and with credential headers masked.
func rawReply(status int, header http.Header, body []byte) history.RawText {
	line := strings.TrimSpace(fmt.Sprint(scenario.Status(status).Value(), " ", http.StatusText(status)))
	return rawMessage(line, header, body)
}

func rawMessage(firstLine string, header http.Header, body []byte) history.RawText {
	var text strings.Builder
	fmt.Fprintln(&text, firstLine)
	for _, name := range slices.Sorted(maps.Keys(header)) {
		for _, value := range header[name] {
			if secretHeaders[name] {
				value = "…"
			}
			fmt.Fprintf(&text, "%s: %s\n", name, value)
		}
	}
	shown := history.Truncate(body, history.MaxShownBytes)
	if !utf8.ValidString(shown) {
		shown = fmt.Sprintf("(%d bytes of binary data)", len(body))
	}
	return history.RawText(history.Truncate(text.String()+"\n"+shown, history.MaxShownBytes))
}

// raw formats the response for the run's history, even if the scenario lets the worker receive only part of it.
func (r reply) raw() history.RawText {
	if r.noReply != "" {
		return history.RawText("(no reply: " + r.noReply + ")")
	}
	header := http.Header{"Content-Type": {"application/json"}}
	for name, value := range r.headers {
		header.Set(name, value)
	}
	return rawReply(r.status, header, r.body)
}
