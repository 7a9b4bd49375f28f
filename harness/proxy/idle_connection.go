package proxy

import "lostreply/harness/fault"

// Connection returns the connection of a session, so that a fault can hit it between two requests. It is nil if that
// connection has ended or was cut. Quiet is false while something is in flight on it. A request that waits for new work
// does not count.
func (l *Listener) Connection(session uint32) (of fault.Connection, quiet bool) {
	for _, c := range l.connections() {
		if c.session == session && !c.silent.Load() {
			asked, _ := c.waitingFor()
			return idle{c}, asked == "" && c.client.AllHandled() && c.server.AllHandled()
		}
	}
	return nil, false
}

// idle is a connection between two requests.
type idle struct{ of *connection }

// Blackhole sends nothing more to either side until the worker has ended.
func (i idle) Blackhole() { i.of.silent.Store(true) }

// Sever ends the connection.
func (i idle) Sever() { i.of.sever() }
