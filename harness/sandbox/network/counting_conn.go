package network

import (
	"crypto/tls"
	"net"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"
)

// CountingConn is a connection that counts what is read from it. Its reader must handle everything that it has read
// before it reads again. So each Read confirms that the earlier bytes have been handled.
type CountingConn struct {
	net.Conn
	Total         *atomic.Uint64 // counts the bytes of several connections
	read, handled atomic.Uint64  // bytes of this one
}

// Read marks everything that was read before as handled, and reads more.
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

// AllHandled reports whether the reader has handled everything that has arrived. With TLS, the socket's count of bytes
// can't be compared with the decrypted bytes. Then AllHandled checks only what has been read.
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

// hasUnread reports whether a socket has received more bytes than were read. For TCP, it asks the kernel how many bytes
// have arrived in all. An empty buffer would prove nothing: the reader may have just taken the last bytes, and not
// counted them yet.
func hasUnread(conn net.Conn, read uint64) (more bool) {
	socket, ok := conn.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return false
	}
	_ = raw.Control(func(fd uintptr) {
		if _, ok := conn.(*net.TCPConn); ok {
			info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
			more = err == nil && info.Bytes_received != read
			return
		}
		waiting, err := unix.IoctlGetInt(int(fd), unix.SIOCINQ)
		more = err == nil && waiting > 0
	})
	return more
}
