package network

import (
	"cmp"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"

	"lostreply/harness/realtime"
)

// Socket is a connection that keeps the virtual clock from advancing while lostreply processes its data (see
// realtime.Work). It counts as busy except while a Read is blocked, so its reader must finish handling data before
// reading again. A reader that works differently must call MarkIdle or Pin. Forgetting MarkIdle stops the clock, which
// the waiting step reports; it never advances the clock wrongly.
//
// The methods that are not part of net.Conn do nothing on a nil *Socket.
type Socket struct {
	net.Conn
	raw  syscall.RawConn
	work *realtime.Work

	closing sync.Mutex // held during Close, so that a concurrent Close does not return early

	mutex            sync.Mutex
	reading, writing bool // blocked in Read or in Write
	pinned, closed   bool
	away             int
	counted          bool
}

// Track wraps conn in a Socket that reports to work. It returns conn unchanged if work is nil, or if conn is not a raw
// socket (a TLS connection, for example).
func Track(conn net.Conn, work *realtime.Work) net.Conn {
	socket, ok := conn.(syscall.Conn)
	if !ok || work == nil {
		return conn
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return conn
	}
	s := &Socket{Conn: conn, raw: raw, work: work}
	s.update(func() {})
	work.Watch(socket, s.awaited)
	return s
}

// Pair returns a connected socket pair for an in-process server. The server's end is wrapped by Track, which would not
// work with net.Pipe.
func Pair(work *realtime.Work) (server, client net.Conn, err error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, nil, os.NewSyscallError("socketpair", err)
	}
	var ends [2]net.Conn
	for i, fd := range pair {
		file := os.NewFile(uintptr(fd), "pair")
		defer file.Close()
		if ends[i], err = net.FileConn(file); err != nil {
			return nil, nil, err
		}
	}
	return Track(ends[0], work), ends[1], nil
}

// SocketOf returns the Socket under all layers of a connection, or nil.
func SocketOf(conn net.Conn) *Socket {
	socket, _ := Underlying(conn).(*Socket)
	return socket
}

// update applies change under the mutex, and then recomputes whether the socket counts as busy.
func (s *Socket) update(change func()) {
	if s == nil {
		return
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.work.Begin() // so that every change has a new stamp
	if change(); s.counted {
		s.work.End()
	}
	if s.counted = !s.closed && s.away == 0 && (s.pinned || !s.reading); !s.counted {
		s.work.End()
	}
}

func (s *Socket) awaited() (events int16) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.reading {
		events |= unix.POLLIN
	}
	if s.writing {
		events |= unix.POLLOUT
	}
	return events
}

// MarkIdle lets the virtual clock advance although no Read is blocked on the socket, until back is called. Use it when
// the reader waits for something else, such as a breakpoint, or has finished.
func (s *Socket) MarkIdle() (back func()) {
	s.update(func() { s.away++ })
	return sync.OnceFunc(func() { s.update(func() { s.away-- }) })
}

// TakeOverTask lets the virtual clock advance while the caller waits for a response on this socket, which must have
// been marked with MarkIdle. Until done is called, the caller's realtime.Work task is suspended, and the socket holds
// up the clock only while no Read is blocked.
func (s *Socket) TakeOverTask() (done func()) {
	if s == nil {
		return func() {}
	}
	s.update(func() { s.away-- })
	s.work.End()
	return func() {
		s.work.Begin()
		s.MarkIdle()
	}
}

// IsDisconnected reports whether either side has closed the socket. It consumes no data.
func (s *Socket) IsDisconnected() bool {
	if s == nil {
		return false
	}
	polled := []unix.PollFd{{Events: unix.POLLRDHUP}}
	err := s.raw.Control(func(fd uintptr) {
		polled[0].Fd = int32(fd)
		_, _ = unix.Poll(polled, 0) // it does not wait, so no signal can interrupt it
	})
	return err != nil || polled[0].Revents != 0
}

// Pin sets whether the socket counts as busy even while a Read is blocked. Use it when another goroutine processes the
// data.
func (s *Socket) Pin(pinned bool) { s.update(func() { s.pinned = pinned }) }

// Read implements net.Conn. The socket counts as idle while Read is blocked.
func (s *Socket) Read(p []byte) (count int, err error) {
	if len(p) == 0 {
		return 0, nil
	}
	waited := false
	stopWaiting := func() {
		if waited {
			waited = false
			s.update(func() { s.reading = false })
		}
	}
	rawErr := s.raw.Read(func(fd uintptr) bool {
		stopWaiting()
		for count, err = unix.Read(int(fd), p); err == unix.EINTR; {
			count, err = unix.Read(int(fd), p)
		}
		if waited = err == unix.EAGAIN; waited {
			s.update(func() { s.reading = true })
		}
		return !waited
	})
	stopWaiting()
	if rawErr == nil && err == nil && count == 0 {
		return 0, io.EOF
	}
	return max(count, 0), s.describe("read", cmp.Or(rawErr, err))
}

// Write implements net.Conn. While the send buffer is full, the writer does not hold up the virtual clock.
func (s *Socket) Write(p []byte) (written int, err error) {
	waited := false
	stopWaiting := func() {
		if waited {
			waited = false
			s.work.Begin()
			s.update(func() { s.writing = false })
		}
	}
	rawErr := s.raw.Write(func(fd uintptr) bool {
		stopWaiting()
		for err = nil; written < len(p) && (err == nil || err == unix.EINTR); {
			var count int
			count, err = unix.Write(int(fd), p[written:])
			written += max(count, 0)
		}
		if waited = err == unix.EAGAIN; waited {
			s.update(func() { s.writing = true })
			s.work.End()
		}
		return !waited
	})
	stopWaiting()
	return written, s.describe("write", cmp.Or(rawErr, err))
}

// describe wraps an error the way package net does.
func (s *Socket) describe(operation string, err error) error {
	if err == nil {
		return nil
	}
	if raw, ok := errors.AsType[*net.OpError](err); ok {
		err = raw.Err
	} else {
		err = os.NewSyscallError(operation, err)
	}
	return &net.OpError{
		Op:     operation,
		Net:    s.LocalAddr().Network(),
		Source: s.LocalAddr(),
		Addr:   s.RemoteAddr(),
		Err:    err,
	}
}

// Close implements net.Conn. Before it returns, the peer has been sent the end of the connection.
//
// close(2) alone does not ensure that. The kernel waits for the last descriptor of the socket, and a child process has
// copies of all descriptors between its fork and its exec. The run would look idle in the meantime.
func (s *Socket) Close() error {
	s.closing.Lock()
	defer s.closing.Unlock()
	s.work.Begin()
	defer s.work.End()
	defer s.update(func() { s.closed = true })
	// Disconnect last, through a descriptor of our own, so that a blocked Read gets net.ErrClosed instead of EOF.
	if fd, err := s.duplicate(); err == nil {
		defer unix.Close(fd)
		defer disconnect(fd)
	}
	return s.Conn.Close()
}

// duplicate returns a new descriptor of the socket. It fails if the socket is closed.
func (s *Socket) duplicate() (fd int, err error) {
	rawErr := s.raw.Control(func(original uintptr) {
		fd, err = unix.FcntlInt(original, unix.F_DUPFD_CLOEXEC, 0)
	})
	return fd, cmp.Or(rawErr, err)
}

// disconnect ends a connection as closing the last descriptor of its socket would. One thing differs: if a Unix socket
// has unread data, its peer may get EOF instead of ECONNRESET.
func disconnect(fd int) {
	if !resetsOnClose(fd) {
		_ = unix.Shutdown(fd, unix.SHUT_RDWR)
		return
	}
	// Connecting to AF_UNSPEC sends RST and no FIN: see connect(2). Package unix has no Sockaddr for it.
	address := unix.RawSockaddr{Family: unix.AF_UNSPEC}
	_, _, _ = unix.Syscall(unix.SYS_CONNECT, uintptr(fd), uintptr(unsafe.Pointer(&address)), unsafe.Sizeof(address))
}

// resetsOnClose reports whether closing a socket would send a TCP reset. That happens after Reset has set its linger
// time to zero, or if data is unread (RFC 2525, section 2.17).
func resetsOnClose(fd int) bool {
	domain, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_DOMAIN)
	if err != nil || domain == unix.AF_UNIX {
		return false
	}
	linger, err := unix.GetsockoptLinger(fd, unix.SOL_SOCKET, unix.SO_LINGER)
	if err == nil && *linger == (unix.Linger{Onoff: 1}) {
		return true
	}
	unread, err := unix.IoctlGetInt(fd, unix.SIOCINQ)
	return err == nil && unread > 0
}

// CloseWrite shuts down the writing side of the connection.
func (s *Socket) CloseWrite() error { return CloseWrite(s.Conn) }

// kernelSocket unwraps all layers of conn, including TLS and Socket, and returns the innermost connection, such as a
// *net.TCPConn.
func kernelSocket(conn net.Conn) net.Conn {
	if socket := SocketOf(conn); socket != nil {
		return socket.Conn
	}
	return Underlying(conn)
}
