package fakes

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/fault"
	"lostreply/harness/network"
	"lostreply/harness/scenario"
)

// ending is what happens to the connection at the end of a call.
type ending int

const (
	keep   ending = iota // the reply was sent whole; the connection can carry another call
	hangUp               // the connection is closed, unless it is already
)

// gatedCall takes a call past the gate, whoever answers the call. It is the fault.Target of the call.
type gatedCall struct {
	server *Server
	conn   *connection
	writer http.ResponseWriter
	caller context.Context // ends when the caller goes away
	number int             // of the call's record in the journal; 0 while there is none

	decision  fault.Decision // of the gate, about the current phase
	forwarded bool           // the decision lets the call go on
	after     ending         // if the call does not go on
}

// ServeHTTP handles one call of the worker, for net/http.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	conn := r.Context().Value(connectionKey{}).(*connection)
	defer s.beginCall(conn)()
	conn.answering.Store(true)
	p := gatedCall{server: s, conn: conn, writer: w, caller: r.Context()}
	var after ending
	if conn.program != nil {
		after = conn.program.serve(p, r)
	} else {
		after = s.service.serve(p, r)
	}
	if after != keep {
		panic(http.ErrAbortHandler) // so net/http closes the connection, and logs nothing
	}
}

// requestEvent returns the event of a call at its request.
func (p *gatedCall) requestEvent(kind fault.Kind, method, path string) fault.Event {
	return fault.Event{
		Worker: p.server.id.worker, Incarnation: p.server.id.incarnation,
		Kind: kind, Phase: fault.Request, Label: strings.TrimSpace(method + " " + path),
	}
}

// askGate waits while the gate holds the call, and applies the gate's decision. It returns whether the call goes on. A
// caller that hangs up does not end the wait, because it has sent its request.
func (p *gatedCall) askGate(e *fault.Event) (goesOn bool) {
	p.forwarded, p.after = false, hangUp
	p.server.noteConnection(p.conn, e.Names)
	*e, p.decision, _ = p.server.gate.Arrive(p.server.ctx, *e)
	p.decision.ApplyTo(p)
	return p.forwarded
}

// noteOutcome writes an outcome into the call's record, if it has one. Call it before the worker can see the outcome.
func (p *gatedCall) noteOutcome(outcome string, status int) {
	if p.number > 0 {
		p.server.service.note(p.number, func(record *Record) { record.Outcome, record.Status = outcome, status })
	}
}

// Release lets the call go on. The caller of askGate reports the decision as applied: at the request when the service
// has the call, at the reply when the worker has its reply.
func (p *gatedCall) Release() { p.forwarded = true }

// Fail sends an HTTP status in place of the real reply.
func (p *gatedCall) Fail(code string) {
	status, err := strconv.Atoi(code)
	if err != nil {
		status = http.StatusInternalServerError
	}
	p.after = p.reply(refusal(status, "this call fails, as the scenario says"))
}

// Blackhole keeps the connection open until the caller goes away, or the server is closed. A worker that is about to be
// killed gets silence too. If it saw its connection end, it could still react.
func (p *gatedCall) Blackhole() {
	if p.decision.Abandoned {
		p.noteOutcome(OutcomeAbandoned, 0)
	} else {
		p.noteOutcome(OutcomeBlackHoled, 0)
	}
	p.decision.ReportApplied()
	select {
	case <-p.caller.Done():
	case <-p.server.ctx.Done():
	}
}

// Sever closes the connection without a reply.
func (p *gatedCall) Sever() {
	p.noteOutcome(OutcomeSevered, 0)
	_ = network.Beneath(p.conn.Conn).Close()
	p.decision.ReportApplied()
}

// reply sends the reply, or as much of it as the script says. The gate's decision counts as applied when the last byte
// is sent, even if reply then waits for the caller to go away.
func (p *gatedCall) reply(a answer) ending {
	defer p.decision.ReportApplied()
	if a.message != nil {
		a.body = a.message
	}
	switch {
	case a.silence == scenario.Hang:
		p.noteOutcome(OutcomeHung, 0)
		p.decision.ReportApplied()
		<-p.caller.Done()
	case a.silence == scenario.Reset:
		p.noteOutcome(OutcomeReset, 0)
		network.Reset(p.conn.Conn)
	case a.truncate != nil:
		p.noteOutcome(OutcomeTruncated, a.status)
		p.sendPart(a, *a.truncate)
	case a.stall != nil:
		p.noteOutcome(OutcomeStalled, a.status)
		p.sendPart(a, *a.stall)
		p.decision.ReportApplied()
		<-p.caller.Done()
	default:
		p.noteOutcome(OutcomeAnswered, a.status)
		if a.isGRPC() {
			p.sendGRPC(a)
		} else {
			p.send(a, len(a.body))
		}
		return keep
	}
	return hangUp
}

// sendPart sends the first bytes of the body. The headers always announce more than that, so that the caller notices.
func (p *gatedCall) sendPart(a answer, bytes int) {
	announced := len(a.body)
	if bytes >= announced {
		bytes, announced = announced, announced+1
	}
	a.body = a.body[:bytes]
	p.send(a, announced)
}

// setHeaders sets the headers of a reply. There is no Date, so that a reply has the same bytes in each run.
func (p *gatedCall) setHeaders(a answer) http.Header {
	header := p.writer.Header()
	header["Date"] = nil
	header.Set("Content-Type", "application/json")
	if a.isGRPC() {
		header.Set("Content-Type", "application/grpc")
	}
	for _, name := range slices.Sorted(maps.Keys(a.headers)) {
		header.Set(name, a.headers[name])
	}
	return header
}

// send writes a reply to the socket. It ignores errors: they mean that the caller has gone away, and its request
// counts all the same.
func (p *gatedCall) send(a answer, announced int) {
	defer func() { _ = http.NewResponseController(p.writer).Flush() }()
	header := p.setHeaders(a)
	if scenario.HasNoBody(a.status) {
		p.writer.WriteHeader(a.status)
		return
	}
	header.Set("Content-Length", strconv.Itoa(announced))
	p.writer.WriteHeader(a.status)
	_, _ = p.writer.Write(a.body)
}
