package network

import (
	"crypto/tls"
	"net"
	"sync/atomic"
)

// CountingConn is a connection that counts what is read from it. Its reader must handle everything that it has read
// before it reads again. So the connection knows whether everything has been handled.
type CountingConn struct {
	net.Conn
	Total         *atomic.Uint64 // counts the bytes of several connections
	read, handled atomic.Uint64  // bytes of this one
}

// Read reads from the connection. It means that the reader has handled all that came before.
func (c *CountingConn) Read(p []byte) (int, error) {
	c.handled.Store(c.read.Load())
	n, err := c.Conn.Read(p)
	c.read.Add(uint64(n))
	c.Total.Add(uint64(n))
	return n, err
}

// NetConn is the connection under this one.
func (c *CountingConn) NetConn() net.Conn { return c.Conn }

// CloseWrite tells the other side that nothing more will come.
func (c *CountingConn) CloseWrite() error { return CloseWrite(c.Conn) }

// AllHandled reports whether the reader has handled everything that has arrived. With TLS, the amount that has arrived
// is unknown, so only the bytes read count.
func (c *CountingConn) AllHandled() bool {
	if c.read.Load() != c.handled.Load() {
		return false
	}
	for conn := c.Conn; ; {
		if _, encrypted := conn.(*tls.Conn); encrypted {
			return true
		}
		layer, ok := conn.(interface{ NetConn() net.Conn })
		if !ok {
			return !hasUnread(conn, c.handled.Load())
		}
		conn = layer.NetConn()
	}
}
