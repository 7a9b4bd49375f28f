package network

import (
	"bufio"
	"io"
	"net"
	"sync/atomic"
)

// Side is one end of a conversation. Either side may speak first.
type Side struct {
	net.Conn
	early *bufio.Reader
	spoke chan struct{} // closed when the side has sent something, or has ended
}

// AwaitFirst waits until a client or its server sends something, or ends. It tells whether that was the client. Use the
// two sides that it returns instead of the connections from then on.
func AwaitFirst(client, server net.Conn) (near, far *Side, clientFirst bool) {
	near, far = newSide(client), newSide(server)
	select {
	case <-near.spoke:
		return near, far, true
	case <-far.spoke:
		return near, far, false
	}
}

func newSide(conn net.Conn) *Side {
	s := &Side{Conn: conn, early: bufio.NewReader(conn), spoke: make(chan struct{})}
	go func() {
		defer close(s.spoke)
		_, _ = s.early.Peek(1)
	}()
	return s
}

// Peek returns the first bytes that the side sends, without reading them. They are fewer than count if the side sends
// no more.
func (s *Side) Peek(count int) []byte {
	<-s.spoke
	first, _ := s.early.Peek(count)
	return first
}

// First waits for the side's first bytes, and returns them without reading them. It returns nothing if the side has
// ended.
func (s *Side) First() []byte {
	<-s.spoke
	first, _ := s.early.Peek(s.early.Buffered())
	return first
}

// Read reads what the side sends.
func (s *Side) Read(into []byte) (int, error) {
	<-s.spoke
	return s.early.Read(into)
}

// NetConn is the connection under this one.
func (s *Side) NetConn() net.Conn { return s.Conn }

// CloseWrite tells the side that nothing more will come.
func (s *Side) CloseWrite() error { return CloseWrite(s.Conn) }

// Join copies what each side sends to the other, and ends both in the same way. It returns when near has ended and
// everything that it sent has been copied.
func Join(near, far net.Conn) {
	var ended atomic.Int32
	pass := func(to, from net.Conn) {
		if _, err := io.Copy(to, from); err != nil {
			Reset(to)
			Reset(from)
		} else if tcp, is := Beneath(to).(*net.TCPConn); is {
			_ = tcp.CloseWrite()
		}
		if ended.Add(1) == 2 {
			_, _ = to.Close(), from.Close()
		}
	}
	go pass(near, far)
	pass(far, near)
}
