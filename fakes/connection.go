package fakes

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"net"
	"net/http"
	"os"
	"sync/atomic"

	"lostreply/harness/scenario"
)

// connection is one connection of a worker. If the worker sends something that is not HTTP, net/http replies by itself.
// The connection notices that reply, and writes the worker's mistake into the journal.
type connection struct {
	net.Conn
	// reader takes everything that has arrived from the socket, even if net/http wants only a few bytes. If unread
	// bytes were left there when net/http closes the connection, the kernel would reset it. The worker would then lose
	// the reply.
	reader  *bufio.Reader
	started bool           // a read has begun
	streams *streamCounter // nil for HTTP/1.1
	server  *Server
	peer    *peer // nil unless the connection carries peer calls
	// replying is true from the beginning of a call until net/http has flushed its reply.
	replying   atomic.Bool
	ended      atomic.Bool // the worker's side has ended, or was reset
	refused    atomic.Bool // the journal records that net/http refused a request
	blackholed atomic.Bool // all input is discarded
}

// connectionKey finds the connection in a request's context.
type connectionKey struct{}

// Serve handles the calls on a worker's connection to the service. It returns at once.
func (s *Server) Serve(raw net.Conn) {
	if s.service.name == scenario.MailName {
		s.serveMail(raw)
		return
	}
	s.serveHTTP(s.newConnection(raw))
}

func (s *Server) newConnection(raw net.Conn) *connection {
	return &connection{Conn: raw, reader: bufio.NewReader(raw), server: s}
}

// add notes an open connection. If the server is closed, it closes the connection instead, and returns false.
func (s *Server) add(conn *connection) bool {
	s.mutex.Lock()
	closed := s.closed
	if !closed {
		s.open[conn] = true
	}
	s.mutex.Unlock()
	if closed {
		_ = conn.Close()
		s.remove(conn)
	}
	return !closed
}

func (s *Server) serveHTTP(conn *connection) {
	if !s.add(conn) {
		return
	}
	go func() {
		select {
		case s.incoming <- conn:
		case <-s.ctx.Done():
			s.remove(conn)
		}
	}()
}

// remove forgets a connection that has ended, and closes its peer.
func (s *Server) remove(conn *connection) {
	if conn.peer != nil {
		_ = conn.peer.Conn.Close()
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	delete(s.open, conn)
	s.notify()
}

// beginCall counts a call as open. Call the returned function when the call has ended.
func (s *Server) beginCall(conn *connection) (end func()) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.calls++
	if conn.streams != nil {
		conn.streams.served++
		s.notify()
	}
	return func() {
		s.mutex.Lock()
		defer s.mutex.Unlock()
		s.calls--
		s.notify()
	}
}

// notify wakes everything that waits on the channel s.changed. The caller holds the mutex.
func (s *Server) notify() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// listener is a net.Listener that gives net/http the connections of a server.
type listener struct{ *Server }

// Accept returns the worker's next connection.
func (l listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.incoming:
		return conn, nil
	case <-l.ctx.Done():
		return nil, context.Cause(l.ctx)
	}
}

// Close does nothing: Accept ends with the server's context.
func (l listener) Close() error { return nil }

// Addr returns an empty address, as there is no socket.
func (l listener) Addr() net.Addr { return &net.TCPAddr{} }

// connState is called by net/http. StateIdle means that a reply is flushed, and the next call has not begun.
func (s *Server) connState(conn net.Conn, state http.ConnState) {
	c := conn.(*connection)
	switch state {
	case http.StateIdle:
		c.replying.Store(false)
		if c.peer != nil && c.peer.closed.Load() {
			_ = c.Close()
		}
	case http.StateClosed:
		s.remove(c)
	}
}

// Read reads what the worker sent. If the worker's side has ended, it sets c.ended.
func (c *connection) Read(data []byte) (int, error) {
	if !c.started {
		c.started = true
		if first, _ := c.reader.Peek(3); string(first) == "PRI" { // the HTTP/2 preface
			c.streams = newStreamCounter()
		}
	}
	n, err := c.reader.Read(data)
	for err == nil && c.blackholed.Load() {
		n, err = c.reader.Read(data)
	}
	if c.streams != nil {
		c.countCalls(data[:n], err)
	}
	if err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
		c.ended.Store(true)
	}
	return n, err
}

// RemoteAddr returns an empty address, never nil. A connection that was reset early has no address, but the HTTP/2
// server of net/http needs one.
func (c *connection) RemoteAddr() net.Addr { return &net.TCPAddr{} }

// Write sends what net/http writes. If no call is in progress, an HTTP/1 reply is net/http's own: it could not read
// what the worker sent.
func (c *connection) Write(data []byte) (int, error) {
	isRefusal := bytes.HasPrefix(data, []byte("HTTP/1.")) && !c.replying.Load() && c.peer == nil
	if isRefusal && !c.refused.Swap(true) {
		line, _, _ := bytes.Cut(data, []byte("\r\n"))
		c.server.recordRefusal(string(line), c.ended.Load())
	}
	n, err := c.Conn.Write(data)
	if c.streams != nil {
		// Hide write errors. The HTTP/2 server would end at once, and forget calls that it has already read.
		return len(data), nil
	}
	return n, err
}
