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
	"strings"
	"sync/atomic"

	"lostreply/harness/fault"
)

// NewProgramServer makes the server for the calls of one incarnation of a worker to the other programs of its system.
// It passes each call on to the program, past the gate. It must be closed.
func NewProgramServer(worker string, incarnation int, gate *fault.Gate) *Server {
	return newServer("other programs", nil, gate, workerID{worker, incarnation})
}

// Begins reports whether the first bytes of a connection begin an HTTP/1 request: a method, and a path. Peek returns
// the first count bytes, or fewer if the client sends no more. Begins asks for as few bytes as it can, because a client
// of another protocol may send a few bytes and then wait for a reply.
func Begins(peek func(count int) []byte) bool {
	for count := 1; ; count++ {
		first := peek(count)
		if len(first) < count {
			return false
		}
		if last := first[count-1]; last < 'A' || last > 'Z' {
			first = peek(count + 1)
			return last == ' ' && count > 1 && len(first) > count && first[count] == '/'
		}
	}
}

// program is the connection to a program that a worker calls. The worker's own connection is the caller. If one of the
// two ends, so does the other.
type program struct {
	net.Conn
	name   string // of the calls' events; empty for none
	caller *connection
	client http.Transport // uses this connection only
	gone   atomic.Bool    // the connection is closed
}

// ServeProgram passes the HTTP calls on a connection of the worker on to another program. Near is the worker's end, and
// far the program's. The events of the calls get the name, if there is one. ServeProgram returns at once.
func (s *Server) ServeProgram(near, far net.Conn, name string) {
	conn := s.newConnection(near)
	conn.program = &program{Conn: far, name: name, caller: conn}
	only := make(chan net.Conn, 1)
	only <- conn.program
	conn.program.client = http.Transport{
		DisableCompression: true, MaxConnsPerHost: 1,
		DialContext: func(context.Context, string, string) (net.Conn, error) {
			select {
			case first := <-only:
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
func (to *program) Close() error {
	to.gone.Store(true)
	if !to.caller.answering.Load() && !to.caller.silent.Load() {
		_ = to.caller.Conn.Close()
	}
	return to.Conn.Close()
}

// serve handles one call, from its request to its reply.
func (to *program) serve(p gatedCall, r *http.Request) ending {
	var body []byte
	var err error
	if r.ContentLength != 0 {
		if r.Body, body, err = readAhead(r.Body); err != nil {
			return hangUp
		}
	}
	e := p.requestEvent(fault.PeerCall, r.Method, r.URL.Path)
	e.Raw = rawRequest(r, body)
	if to.name != "" {
		e.Names = []string{to.name}
	}
	if !p.askGate(&e) {
		return p.after
	}
	ctx, cancel := context.WithCancel(p.server.ctx)
	defer cancel()
	sent := p.decision
	reply, err := to.forward(ctx, r, func() {
		sent.ReportApplied()
		// Not earlier: the program must get the whole request, even if the caller hangs up first.
		context.AfterFunc(p.caller, cancel)
	})
	sent.ReportApplied()
	if err != nil {
		return hangUp
	}
	defer reply.Body.Close()
	body = nil
	if !isEndless(reply) {
		reply.Body, body, _ = readAhead(reply.Body)
	}
	e.Phase, e.Raw = fault.Reply, rawReply(reply.StatusCode, reply.Header, body)
	if !p.askGate(&e) {
		return p.after
	}
	return p.sendBack(reply)
}

// forward sends the request to the program unchanged, and returns when the headers of the reply have arrived. It calls
// sent when the whole request is sent.
func (to *program) forward(ctx context.Context, r *http.Request, sent func()) (*http.Response, error) {
	r.URL.Scheme, r.URL.Host = "http", r.Host
	if r.Header["User-Agent"] == nil {
		r.Header["User-Agent"] = []string{""} // or net/http would add its own
	}
	return to.client.RoundTrip(r.WithContext(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		WroteRequest: func(httptrace.WroteRequestInfo) { sent() },
	})))
}

// readAhead reads the first MaxBodyBytes of a body, so that they are there even if their sender goes away. It returns
// them, and a body that still has everything.
func readAhead(body io.ReadCloser) (whole io.ReadCloser, start []byte, err error) {
	start, err = io.ReadAll(io.LimitReader(body, MaxBodyBytes))
	return struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(start), body), body}, start, err
}

// isEndless reports whether the end of a reply may never come: it is a stream of events, or another protocol follows.
func isEndless(reply *http.Response) bool {
	return reply.StatusCode == http.StatusSwitchingProtocols ||
		strings.HasPrefix(reply.Header.Get("Content-Type"), "text/event-stream")
}

// sendBack sends the program's reply to the worker.
func (p *gatedCall) sendBack(reply *http.Response) ending {
	defer p.decision.ReportApplied()
	header := p.writer.Header()
	header["Date"], header["Content-Type"] = nil, nil // or net/http would add them
	maps.Copy(header, reply.Header)
	if reply.Close {
		header.Set("Connection", "close")
	}
	if program, switches := reply.Body.(io.ReadWriteCloser); switches {
		return p.switchProtocol(reply, program)
	}
	p.writer.WriteHeader(reply.StatusCode)
	if isEndless(reply) {
		_ = http.NewResponseController(p.writer).Flush()
		p.decision.ReportApplied()
	}
	_, err := io.Copy(flushing{p.writer}, reply.Body)
	for name, values := range reply.Trailer {
		header[http.TrailerPrefix+name] = values
	}
	if err != nil {
		return hangUp
	}
	return keep
}

// flushing sends each part of a reply at once.
type flushing struct{ to http.ResponseWriter }

func (f flushing) Write(part []byte) (int, error) {
	n, err := f.to.Write(part)
	return n, errors.Join(err, http.NewResponseController(f.to).Flush())
}

// switchProtocol copies bytes both ways until one side ends. That is for other protocols that begin with an HTTP call,
// such as WebSocket.
func (p *gatedCall) switchProtocol(reply *http.Response, program io.ReadWriteCloser) ending {
	worker, fromWorker, err := http.NewResponseController(p.writer).Hijack()
	if err != nil {
		return hangUp
	}
	defer p.server.remove(p.conn)
	defer worker.Close()
	reply.Body = nil
	_ = reply.Write(worker)
	p.decision.ReportApplied()
	go func() {
		defer program.Close()
		_, _ = io.Copy(program, fromWorker)
	}()
	_, _ = io.Copy(worker, program)
	return keep
}
