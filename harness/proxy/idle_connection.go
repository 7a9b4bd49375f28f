package proxy

import "lostreply/harness/fault"

// Connection returns the connection of a session, so that a fault can hit it between two requests. It is nil if that
// connection has ended or was cut. Quiet is false while something is in flight on it. A request that waits for new work
// does not count.
func (l *Listener) Connection(session uint32) (conn fault.Connection, quiet bool) {
	for _, c := range l.connections() {
		if c.session == session && !c.silenced.Load() {
			unanswered, _ := c.waitingFor()
			return idleConnection{c}, unanswered == "" && c.client.AllHandled() && c.server.AllHandled()
		}
	}
	return nil, false
}

// idleConnection is a connection between two requests.
type idleConnection struct{ conn *connection }

// Blackhole sends nothing more to either side until the worker has ended.
func (i idleConnection) Blackhole() { i.conn.silenced.Store(true) }

// Sever ends the connection.
func (i idleConnection) Sever() { i.conn.sever() }
