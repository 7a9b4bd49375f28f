package network

import (
	"bufio"
	"context"
	"crypto/tls"
	"net"
	"net/netip"
	"sync"
)

// router hands each connection of one incarnation of a worker to a service or a handler, by its address.
type router struct {
	names    *nameServer
	tls      *tls.Config
	handlers []Handler
	cancel   func()
	ctx      context.Context // its end closes the connections whose handler has not returned yet

	mutex    sync.Mutex
	services map[netip.AddrPort]func(net.Conn)
	// routing counts the connections whose handler has not returned yet.
	routing sync.WaitGroup
}

func newRouter(names *nameServer, tlsConfig *tls.Config, handlers []Handler) *router {
	r := &router{names: names, tls: tlsConfig, handlers: handlers, services: map[netip.AddrPort]func(net.Conn){}}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	return r
}

// Serve gives a service an address of its own. Each connection to that address goes to the function handle.
func (r *router) Serve(name string, port uint16, handle func(net.Conn)) (address string, err error) {
	endpoint := netip.AddrPortFrom(r.names.addressOf(name), port)
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.services[endpoint] = handle
	return endpoint.String(), nil
}

// route hands a connection to the service at its address, or else to the first handler that recognises it.
func (r *router) route(conn net.Conn) {
	endpoint := conn.LocalAddr().(*net.TCPAddr).AddrPort()
	endpoint = netip.AddrPortFrom(endpoint.Addr().Unmap(), endpoint.Port())
	r.mutex.Lock()
	service := r.services[endpoint]
	r.mutex.Unlock()
	if service != nil {
		service(conn)
		return
	}
	r.routing.Go(func() {
		routed := &Connection{Conn: conn, Host: r.names.nameOf(endpoint.Addr()), Port: endpoint.Port(),
			reader: bufio.NewReader(conn), tls: r.tls}
		stop := context.AfterFunc(r.ctx, func() { _ = conn.Close() })
		defer stop()
		for _, handler := range r.handlers {
			if handler(routed) {
				return
			}
		}
	})
}
