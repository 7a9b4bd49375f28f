package network

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
)

// Container is the network of a container without connections to the outside (docker run --network none). It is private
// already, so lostreply needs no further rights. But all programs share it, with each other and with lostreply.
type Container struct {
	tls           *tls.Config
	dnsSocket     *net.UDPConn
	savedResolver []byte // the original content of resolverFile

	acceptorsMutex sync.Mutex
	acceptors      map[uint16]*acceptor // by port; closed when the last guest has gone

	mutex     sync.Mutex
	guests    map[uint16]*Guest // by number
	lastGuest uint16            // the latest guest's number
}

// resolverFile tells programs which name server to use.
const resolverFile = "/etc/resolv.conf"

// OpenContainer returns the network of the container in which this process runs. It returns nil if the process is not
// in a container, or if that has a connection to the outside.
func OpenContainer(tlsConfig *tls.Config) (*Container, error) {
	links, err := net.Interfaces()
	isExternal := func(link net.Interface) bool { return link.Flags&(net.FlagUp|net.FlagLoopback) == net.FlagUp }
	if err != nil || slices.ContainsFunc(links, isExternal) {
		return nil, err
	}
	// In a container, the file is a mount. Otherwise it is the machine's own, and must not be changed.
	mounts, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil || !bytes.Contains(mounts, []byte(" "+resolverFile+" ")) {
		return nil, err
	}
	c := &Container{tls: tlsConfig, acceptors: map[uint16]*acceptor{}, guests: map[uint16]*Guest{}}
	c.dnsSocket, err = net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 53})
	if err == nil {
		c.savedResolver, err = os.ReadFile(resolverFile)
	}
	if err == nil {
		err = os.WriteFile(resolverFile, []byte("nameserver 127.0.0.1\n"), 0o644)
	}
	if err != nil {
		return nil, fmt.Errorf("lostreply must be root to redirect connections in this container: start it with "+
			"`--user root` (%w)", err)
	}
	go c.serveDNS()
	return c, nil
}

// Close restores the container's name server. Call it after all programs have ended.
func (c *Container) Close() error {
	return errors.Join(c.dnsSocket.Close(), os.WriteFile(resolverFile, c.savedResolver, 0o644))
}

// serveDNS is the name server. It gives each guest its own addresses. So the address of a connection shows its guest,
// even if the guest's process has ended meanwhile.
func (c *Container) serveDNS() {
	query := make([]byte, 4096)
	for {
		length, from, err := c.dnsSocket.ReadFromUDPAddrPort(query)
		if err != nil {
			return
		}
		guest := c.guestOf("udp", from.Port(), 53)
		if guest == nil {
			continue
		}
		if reply, err := guest.names.reply(query[:length]); err == nil {
			_, _ = c.dnsSocket.WriteToUDPAddrPort(reply, from)
		}
	}
}

// Guest is one incarnation of a worker in a Container.
type Guest struct {
	*router
	container *Container
	number    uint16 // the second and third byte of its addresses, 127.x.y.z
}

// Network makes a guest. lostreply listens on the given ports, so no program can listen there. The names in peerHosts
// are the host names of the system's own programs. They resolve to localhost.
func (c *Container) Network(ports []uint16, peerHosts []string, handlers ...Handler) (*Guest, error) {
	c.acceptorsMutex.Lock()
	defer c.acceptorsMutex.Unlock()
	for _, port := range ports {
		if c.acceptors[port] != nil {
			continue
		}
		listener, err := net.ListenTCP("tcp", &net.TCPAddr{Port: int(port)})
		if err != nil {
			return nil, err
		}
		socket, err := listener.File()
		_ = listener.Close()
		if err != nil {
			return nil, err
		}
		c.acceptors[port] = newAcceptor(socket, c.route)
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.lastGuest = max(c.lastGuest+1, 1<<8) // 127.0.0.1 is the container itself
	base := [4]byte{127, byte(c.lastGuest >> 8), byte(c.lastGuest)}
	guest := &Guest{router: newRouter(newNameServer(base), c.tls, handlers), container: c, number: c.lastGuest}
	for _, name := range peerHosts {
		guest.names.byName[name] = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	}
	c.guests[guest.number] = guest
	return guest, nil
}

func (c *Container) route(conn net.Conn) {
	to := conn.LocalAddr().(*net.TCPAddr).AddrPort()
	address := to.Addr().As16() // IPv4 is at its end
	c.mutex.Lock()
	guest := c.guests[uint16(address[13])<<8|uint16(address[14])]
	c.mutex.Unlock()
	if guest == nil { // localhost
		guest = c.guestOf("tcp", conn.RemoteAddr().(*net.TCPAddr).AddrPort().Port(), to.Port())
	}
	if guest == nil {
		_ = conn.Close()
		return
	}
	guest.route(conn)
}

// guestOf finds the guest that owns a socket. The socket is given by two ports: from is its own, and to is the one that
// it connects to. The result is nil if there are several guests and the socket is closed already.
func (c *Container) guestOf(protocol string, from, to uint16) *Guest {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if len(c.guests) == 1 {
		for _, guest := range c.guests {
			return guest
		}
	}
	socket := fmt.Sprintf("socket:[%s]", inodeOf(protocol, from, to))
	fds, _ := filepath.Glob("/proc/[0-9]*/fd/*")
	for _, path := range fds {
		if target, _ := os.Readlink(path); target != socket {
			continue
		}
		environment, _ := os.ReadFile(filepath.Join(filepath.Dir(path), "..", "environ"))
		for _, guest := range c.guests {
			if bytes.Contains(environment, []byte(guest.marker()+"\x00")) {
				return guest
			}
		}
	}
	return nil
}

// inodeOf finds the inode of a socket in the kernel's tables: see proc_net(5).
func inodeOf(protocol string, from, to uint16) string {
	for _, table := range []string{protocol, protocol + "6"} {
		sockets, _ := os.ReadFile("/proc/net/" + table)
		for line := range strings.Lines(string(sockets)) {
			const local, remote, inode = 1, 2, 9
			fields := strings.Fields(line)
			if strings.HasSuffix(fields[local], fmt.Sprintf(":%04X", from)) &&
				(strings.HasSuffix(fields[remote], fmt.Sprintf(":%04X", to)) || strings.HasSuffix(fields[remote], ":0000")) {
				return fields[inode]
			}
		}
	}
	return ""
}

// marker is an environment variable of the guest's processes. By it, guestOf knows to which guest a process belongs.
func (g *Guest) marker() string { return fmt.Sprintf("LOSTREPLY_GUEST=%d", g.number) }

// ForkExec is syscall.ForkExec, for a program of this guest.
func (g *Guest) ForkExec(path string, args []string, attributes *syscall.ProcAttr) (pid int, err error) {
	marked := *attributes
	marked.Env = append(slices.Clone(attributes.Env), g.marker())
	return syscall.ForkExec(path, args, &marked)
}

// Dial connects to a server of the worker.
func (g *Guest) Dial(ctx context.Context, address string) (net.Conn, error) {
	return (&Shared{}).Dial(ctx, address)
}

// CatchUp waits until every connection so far has reached its handler. Call it after the worker has ended.
func (g *Guest) CatchUp() (err error) {
	g.container.acceptorsMutex.Lock()
	for _, acceptor := range g.container.acceptors {
		err = errors.Join(err, acceptor.catchUp())
	}
	g.container.acceptorsMutex.Unlock()
	g.routing.Wait()
	return err
}

// Close ends the guest's network. Connections that have reached their handler stay open.
func (g *Guest) Close() {
	g.cancel()
	c := g.container
	c.acceptorsMutex.Lock()
	defer c.acceptorsMutex.Unlock()
	c.mutex.Lock()
	delete(c.guests, g.number)
	remaining := len(c.guests)
	c.mutex.Unlock()
	if remaining > 0 {
		return
	}
	for port, acceptor := range c.acceptors {
		acceptor.close()
		delete(c.acceptors, port)
	}
}
