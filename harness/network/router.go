package network

import (
	"bufio"
	"context"
	"crypto/tls"
	"net"
	"net/netip"
	"sync"
)

// router hands each connection of one incarnation of a worker to a service or a protocol, by its address.
type router struct {
	names     *names
	tls       *tls.Config
	protocols []Protocol
	cancel    func()
	ctx       context.Context // ends the connections that no protocol has taken yet

	mutex    sync.Mutex
	services map[netip.AddrPort]func(net.Conn)
	// deciding waits until a protocol has taken each connection.
	deciding sync.WaitGroup
}

func newRouter(names *names, as *tls.Config, protocols []Protocol) *router {
	r := &router{names: names, tls: as, protocols: protocols, services: map[netip.AddrPort]func(net.Conn){}}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	return r
}

// Serve gives a service an address of its own. Take is called with each connection to it.
func (r *router) Serve(name string, port uint16, take func(net.Conn)) (address string, err error) {
	at := netip.AddrPortFrom(r.names.addressOf(name), port)
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.services[at] = take
	return at.String(), nil
}

// take hands a connection to the service at its address, or else to the first protocol that takes it.
func (r *router) take(conn net.Conn) {
	at := conn.LocalAddr().(*net.TCPAddr).AddrPort()
	at = netip.AddrPortFrom(at.Addr().Unmap(), at.Port())
	r.mutex.Lock()
	service := r.services[at]
	r.mutex.Unlock()
	if service != nil {
		service(conn)
		return
	}
	r.deciding.Go(func() {
		opened := &Connection{Conn: conn, Host: r.names.nameOf(at.Addr()), Port: at.Port(),
			early: bufio.NewReader(conn), tls: r.tls}
		stop := context.AfterFunc(r.ctx, func() { _ = conn.Close() })
		defer stop()
		for _, takes := range r.protocols {
			if takes(opened) {
				return
			}
		}
	})
}
