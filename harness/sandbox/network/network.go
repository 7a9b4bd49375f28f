// Package network routes the connections of workers to lostreply's proxies and fakes.
//
// A worker gets one of two kinds of Network:
//   - Private (private.go) is the usual one: a network namespace of its own. Read private.go first, and then router.go,
//     which decides who serves each connection. net_namespace.go and nftables.go set the namespace up.
//   - Shared (below) is the machine's own network, if namespaces are not allowed.
//
// stream.go, counting_conn.go and peer_connection.go have helpers for proxies.
package network

import (
	"context"
	"errors"
	"net"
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
