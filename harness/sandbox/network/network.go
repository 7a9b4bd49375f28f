// Package network routes the connections of workers to lostreply's proxies and fakes.
//
// A worker gets one of three kinds of Network:
//   - Private (private.go) is the usual one: a network namespace of its own. Read private.go first, and then router.go,
//     which decides who serves each connection.
//   - Guest (container.go) is for a container that allows no namespaces, and has no connection to the outside.
//   - Shared (below) is the machine's own network, if neither is possible.
//
// A separate process, the spawner, makes the private networks. spawner.go is its client, and spawner_process.go its
// main loop. It uses net_namespace.go, nftables.go, cover.go, pid_namespace.go and intercept_listen.go.
//
// stream.go, counting_conn.go and peer_connection.go have helpers for proxies.
package network

import (
	"context"
	"errors"
	"net"
	"syscall"
)

// Network is the network of one incarnation of a worker.
type Network interface {
	// Serve makes a service reachable for the worker, and returns its address (host:port). Each connection goes to the
	// function handle, which must serve it in a new goroutine and return at once. In a private network, the worker
	// finds the service at the given name and port.
	Serve(name string, port uint16, handle func(net.Conn)) (address string, err error)
	// CatchUp waits until every connection so far has reached its handler. It fails if one could not be accepted. Call
	// it after the worker has ended.
	CatchUp() error
	// Dial connects to a server of the worker, at the address that the worker itself would use.
	Dial(ctx context.Context, address string) (net.Conn, error)
	// ForkExec is syscall.ForkExec, for a program in this network.
	ForkExec(path string, args []string, attributes *syscall.ProcAttr) (pid int, err error)
	// Close refuses all further connections. Those that have reached their handler stay open.
	Close()
}

// Shared is the machine's own network. Each service has a free port of 127.0.0.1, which every user of the machine can
// reach.
type Shared struct{ acceptors []*acceptor }

// Serve makes a service reachable at a free port.
func (s *Shared) Serve(_ string, _ uint16, handle func(net.Conn)) (address string, err error) {
	socket, address, err := listenLocally()
	if err != nil {
		return "", err
	}
	s.acceptors = append(s.acceptors, newAcceptor(socket, handle))
	return address, nil
}

// CatchUp waits until every connection so far has reached its handler.
func (s *Shared) CatchUp() (err error) {
	for _, acceptor := range s.acceptors {
		err = errors.Join(err, acceptor.catchUp())
	}
	return err
}

// Close closes the ports.
func (s *Shared) Close() {
	for _, acceptor := range s.acceptors {
		acceptor.close()
	}
}

// Dial connects to an address of the machine.
func (s *Shared) Dial(ctx context.Context, address string) (net.Conn, error) {
	var dialer net.Dialer
	return dialer.DialContext(ctx, "tcp", address)
}

// ForkExec is syscall.ForkExec.
func (s *Shared) ForkExec(path string, args []string, attributes *syscall.ProcAttr) (int, error) {
	return syscall.ForkExec(path, args, attributes)
}
