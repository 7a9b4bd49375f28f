package fakes

import (
	"context"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"slices"
	"sync"

	"lostreply/harness/fault"
	"lostreply/harness/history"
)

// maxHeaderBytes bounds a request line and its headers; net/http refuses more with 431.
const maxHeaderBytes = 64 << 10

// Server handles the calls of one incarnation of a worker: those to one service, or its peer calls. It listens nowhere:
// Serve or ServePeer gives it the worker's connections.
type Server struct {
	service     *Service // nil for peer calls
	description string   // the service or the programs, for messages
	gate        *fault.Gate
	id          history.WorkerID
	http        *http.Server
	incoming    chan *connection // for net/http, which takes them by Accept
	stopped     chan struct{}    // closed when net/http takes no further connections
	ctx         context.Context  // ends when the server is closed
	cancel      context.CancelCauseFunc

	mutex          sync.Mutex // guards the fields below
	closed         bool
	open           map[*connection]bool
	lastConnection map[string]*connection // the connection of the last call, by name
	calls          int                    // in progress. Over HTTP/2, they can outlive their connection.
	// changed is closed, and replaced, when a connection or a call ends. Over HTTP/2, also when a call begins.
	changed chan struct{}
}

// NewServer makes the service's server for one incarnation of a worker. The caller must close the server. NewServer
// fails if the incarnation has a server already. If the service is closed, the error is ErrClosed.
func (s *Service) NewServer(worker string, incarnation int) (*Server, error) {
	id := history.WorkerID{Worker: worker, Incarnation: incarnation}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.closed {
		return nil, fmt.Errorf("service %s: connect %s: %w", s.name, id, ErrClosed)
	}
	if s.servers[id] != nil {
		return nil, fmt.Errorf("service %s: %s is already connected", s.name, id)
	}
	s.servers[id] = newServer("service "+s.name, s, s.gate, id)
	return s.servers[id], nil
}

func newServer(description string, service *Service, gate *fault.Gate, id history.WorkerID) *Server {
	ctx, cancel := context.WithCancelCause(context.Background())
	s := &Server{
		description: description, service: service, gate: gate, id: id, ctx: ctx, cancel: cancel,
		incoming: make(chan *connection), stopped: make(chan struct{}),
		open: map[*connection]bool{}, lastConnection: map[string]*connection{}, changed: make(chan struct{}),
	}
	var protocols http.Protocols
	protocols.SetHTTP1(true)
	protocols.SetUnencryptedHTTP2(true)
	s.http = &http.Server{
		Protocols:      &protocols,
		Handler:        s,
		MaxHeaderBytes: maxHeaderBytes,
		BaseContext:    func(net.Listener) context.Context { return ctx },
		ConnContext: func(ctx context.Context, conn net.Conn) context.Context {
			return context.WithValue(ctx, connectionKey{}, conn)
		},
		ConnState: s.connState,
		ErrorLog:  log.New(io.Discard, "", 0),
		// OPTIONS * is a call like any other, and the journal must have it.
		DisableGeneralOptionsHandler: true,
	}
	go func() {
		defer close(s.stopped)
		_ = s.http.Serve(listener{s}) // until it is closed
	}()
	return s
}

// Close ends all calls, drops held requests, and returns when all handlers have ended. To keep the worker's last calls,
// call Settle first. A second Close waits too.
func (s *Server) Close() {
	s.mutex.Lock()
	s.closed = true
	open := slices.Collect(maps.Keys(s.open))
	s.mutex.Unlock()
	s.cancel(fmt.Errorf("calls of %s: %w", s.id, ErrClosed))
	_ = s.http.Close()
	// net/http does not close a connection that it accepts at this moment.
	for _, conn := range open {
		_ = conn.Close()
	}
	<-s.stopped
	_ = s.waitUntilEmpty(context.Background())
}

// Settle waits until every connection has been read to its end, and every call on it has ended. Call it after the
// worker has ended, and before you read the journal: a request that the worker sent just before its end could still
// be missing there. Held calls must be released first, or Settle waits until ctx ends and returns an error.
func (s *Server) Settle(ctx context.Context) error {
	if err := s.waitUntilEmpty(ctx); err != nil {
		return fmt.Errorf("%s: settle the calls of %s: %w", s.description, s.id, err)
	}
	return nil
}

func (s *Server) waitUntilEmpty(ctx context.Context) error {
	for {
		s.mutex.Lock()
		open, changed := len(s.open)+s.calls, s.changed
		s.mutex.Unlock()
		if open == 0 {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("%d of its connections and calls are still open (one of its processes is still running, "+
				"or a call is held): %w", open, context.Cause(ctx))
		}
	}
}
