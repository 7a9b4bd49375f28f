package network

import (
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// acceptor accepts the connections to a socket. catchUp makes sure that it has accepted all that were opened before.
type acceptor struct {
	socket *os.File // it does not block
	take   func(net.Conn)

	mutex  sync.Mutex // locked from an accept until take has returned
	closed bool
	// trouble is why a connection could not be accepted. The next catchUp returns it.
	trouble error
	served  chan struct{} // closed when serve has ended
}

// newAcceptor calls take with each connection to a socket, in their order. Take must not wait. The acceptor closes the
// socket.
func newAcceptor(socket *os.File, take func(net.Conn)) *acceptor {
	a := &acceptor{socket: socket, take: take, served: make(chan struct{})}
	go a.serve()
	return a
}

func (a *acceptor) serve() {
	defer close(a.served)
	raw, err := a.socket.SyscallConn()
	if err != nil {
		return
	}
	_ = raw.Read(func(descriptor uintptr) bool {
		return !a.takeAll(int(descriptor))
	})
}

// catchUp waits until take has got every connection that was opened before. It fails if one could not be accepted.
func (a *acceptor) catchUp() error {
	raw, err := a.socket.SyscallConn()
	if err != nil {
		return err
	}
	_ = raw.Control(func(descriptor uintptr) { a.takeAll(int(descriptor)) })
	a.mutex.Lock()
	defer a.mutex.Unlock()
	trouble := a.trouble
	a.trouble = nil
	return trouble
}

// takeAll accepts the connections that wait. It returns false if the acceptor is closed.
func (a *acceptor) takeAll(descriptor int) bool {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	for !a.closed {
		connection, err := accept(descriptor)
		switch {
		case err == nil:
			a.take(connection)
		case errors.Is(err, unix.EINTR), errors.Is(err, unix.ECONNABORTED):
		case errors.Is(err, unix.EAGAIN):
			return true
		default: // such as running out of descriptors: the next accept may work
			a.trouble = fmt.Errorf("accept a connection: %w", err)
			return true
		}
	}
	return false
}

// accept accepts the next connection. If none waits, it fails with EAGAIN.
func accept(descriptor int) (net.Conn, error) {
	syscall.ForkLock.RLock() // a program that starts now must not inherit it
	accepted, _, err := unix.Accept(descriptor)
	if err == nil {
		unix.CloseOnExec(accepted)
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, err
	}
	file := os.NewFile(uintptr(accepted), "connection")
	defer file.Close()
	return net.FileConn(file)
}

// close closes the socket. The kernel refuses the connections that have not been accepted.
func (a *acceptor) close() {
	a.mutex.Lock()
	a.closed = true
	a.mutex.Unlock()
	_ = a.socket.Close()
	<-a.served
}

// listenLocally listens on a free port of 127.0.0.1.
func listenLocally() (socket *os.File, address string, err error) {
	listener, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return nil, "", fmt.Errorf("open a port of 127.0.0.1: %w", err)
	}
	defer listener.Close()
	socket, err = listener.File()
	return socket, listener.Addr().String(), err
}
