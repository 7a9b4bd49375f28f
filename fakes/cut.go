package fakes

import (
	"lostreply/harness/fault"
	"lostreply/harness/sandbox/network"
)

// Connection returns the connection of the last call with the given event name, so that a fault can hit it between two
// calls. It returns nil if that connection has ended or is blackholed. The second result is true if no call is in
// progress on the connection.
func (s *Server) Connection(event string) (_ fault.Connection, unused bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	conn := s.lastConnection[event]
	if conn == nil || !s.open[conn] || conn.blackholed.Load() {
		return nil, false
	}
	return unusedConnection{conn}, !conn.replying.Load()
}

// unusedConnection is a connection that the worker keeps for its next call.
type unusedConnection struct{ *connection }

// Blackhole discards all further input.
func (c unusedConnection) Blackhole() { c.blackholed.Store(true) }

// Sever closes the connection, as a server does with a connection that has been unused for too long.
func (c unusedConnection) Sever() { _ = network.Underlying(c.Conn).Close() }

// recordConnection records a call's connection before the gate sees the call.
func (s *Server) recordConnection(conn *connection, names []string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, name := range names {
		s.lastConnection[name] = conn
	}
}
