package fakes

import (
	"lostreply/harness/fault"
	"lostreply/harness/network"
)

// Connection returns the connection of the last call with this name, so that a fault can hit it between two calls. It
// is nil if that connection has ended or was cut. Quiet is false while a call is being answered there.
func (s *Server) Connection(event string) (_ fault.Connection, quiet bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	conn := s.lastConn[event]
	if conn == nil || !s.open[conn] || conn.silent.Load() {
		return nil, false
	}
	return idleConnection{conn}, !conn.replying.Load()
}

// idleConnection is a connection that the worker keeps for its next call.
type idleConnection struct{ *connection }

// Blackhole discards all further input.
func (c idleConnection) Blackhole() { c.silent.Store(true) }

// Sever closes the connection, as a server does when the next call takes too long.
func (c idleConnection) Sever() { _ = network.Underlying(c.Conn).Close() }

// recordConnection records a call's connection before the gate sees the call.
func (s *Server) recordConnection(conn *connection, names []string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, name := range names {
		s.lastConn[name] = conn
	}
}
