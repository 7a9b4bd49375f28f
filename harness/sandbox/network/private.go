package network

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"
)

// Maker makes private networks, in which every address leads to lostreply. A run needs only one Maker.
type Maker struct {
	spawner *spawner
	names   *nameServer
	tls     *tls.Config
	covers  []Cover

	mutex           sync.Mutex
	mountNamespaces map[string]*os.File // by their covers
	free            []*netNamespace     // no worker uses them now
}

// OpenMaker starts a Maker. All its networks get the TLS configuration and the covers: files that replace those of the
// machine (see cover.go). If private networks are impossible here, the error says in one line why, and how to allow
// them.
func OpenMaker(covers []Cover, tlsConfig *tls.Config) (*Maker, error) {
	spawner, err := startSpawner()
	if err != nil {
		return nil, explainForbidden(err)
	}
	m := &Maker{spawner: spawner, names: newNameServer(hostAddress), tls: tlsConfig, covers: covers,
		mountNamespaces: map[string]*os.File{}}
	probe, err := m.Network(nil) // to find out now whether the kernel allows it
	if err == nil {
		err = probe.Cover()
		probe.Close()
	}
	if err != nil {
		return nil, explainForbidden(errors.Join(err, m.Close()))
	}
	return m, nil
}

// Close ends the Maker. Call it after all programs in its networks have ended.
func (m *Maker) Close() error {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	for _, mounts := range m.mountNamespaces {
		_ = mounts.Close()
	}
	for _, ns := range m.free {
		ns.close()
	}
	return m.spawner.close()
}

// mountNamespace returns a mount namespace with these covers and the Maker's. Programs with the same covers share one.
func (m *Maker) mountNamespace(covers []Cover) (*os.File, error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	key := fmt.Sprint(covers)
	if mounts := m.mountNamespaces[key]; mounts != nil {
		return mounts, nil
	}
	_, files, err := m.spawner.call(spawnerRequest{Op: opMounts, Covers: slices.Concat(covers, m.covers)})
	if err != nil {
		return nil, fmt.Errorf("mount over the machine's files: %w", err)
	}
	m.mountNamespaces[key] = files[0]
	return files[0], nil
}

// netNamespace is a network namespace with its sockets. It is reused when its worker has ended.
type netNamespace struct {
	file            *os.File
	acceptor        *acceptor
	dnsSocket       net.PacketConn // the name server's
	redirectedPorts []uint16       // the localhost ports that lead to lostreply
	singleUse       bool           // it can't be reused
	owner           atomic.Pointer[Private]
}

// acquireNamespace takes a free namespace, or makes one.
func (m *Maker) acquireNamespace(redirectedPorts []uint16) (*netNamespace, error) {
	m.mutex.Lock()
	var free *netNamespace
	if last := len(m.free) - 1; last >= 0 {
		free = m.free[last]
		m.free = m.free[:last]
	}
	m.mutex.Unlock()
	if free == nil {
		return m.newNamespace(redirectedPorts)
	}
	if err := m.redirectPorts(free, redirectedPorts); err != nil {
		free.close()
		return nil, err
	}
	return free, nil
}

func (m *Maker) newNamespace(redirectedPorts []uint16) (*netNamespace, error) {
	response, files, err := m.spawner.call(spawnerRequest{Op: opNetwork, Ports: redirectedPorts})
	if err != nil {
		return nil, fmt.Errorf("make a private network: %w", err)
	}
	namespace, tcpSocket, dnsSocket := files[0], files[1], files[2]
	ns := &netNamespace{file: namespace, redirectedPorts: redirectedPorts, singleUse: response.SingleUse}
	ns.dnsSocket, err = net.FilePacketConn(dnsSocket)
	_ = dnsSocket.Close()
	if err != nil {
		closeAll(files[:2])
		return nil, fmt.Errorf("make a private network: %w", err)
	}
	go m.names.serve(ns.dnsSocket.(*net.UDPConn))
	ns.acceptor = newAcceptor(tcpSocket, func(conn net.Conn) {
		if owner := ns.owner.Load(); owner != nil {
			owner.route(conn)
		} else {
			_ = conn.Close()
		}
	})
	return ns, nil
}

// redirectPorts sets which localhost ports lead to lostreply.
func (m *Maker) redirectPorts(ns *netNamespace, ports []uint16) error {
	if slices.Equal(ns.redirectedPorts, ports) {
		return nil
	}
	_, _, err := m.spawner.call(spawnerRequest{Op: opPorts, Ports: ports}, ns.file)
	if err == nil {
		ns.redirectedPorts = ports
	}
	return err
}

func (ns *netNamespace) close() {
	ns.acceptor.close()
	_ = ns.dnsSocket.Close()
	_ = ns.file.Close()
}

// Private is the private network of one incarnation of a worker.
type Private struct {
	*router
	maker     *Maker
	namespace *netNamespace
	mounts    *os.File
	refused   []uint16 // see Refused
	onListen  func(port uint16)
	contained bool // see Contain
}

// Network makes a private network. For redirectedPorts, see RedirectPorts. A connection to an address that Serve
// returned goes to that service. Any other goes to the first handler that recognises it. The last handler must
// recognise every connection.
func (m *Maker) Network(redirectedPorts []uint16, handlers ...Handler) (*Private, error) {
	ns, err := m.acquireNamespace(redirectedPorts)
	if err != nil {
		return nil, err
	}
	p := &Private{router: newRouter(m.names, m.tls, handlers), maker: m, namespace: ns}
	ns.owner.Store(p)
	return p, nil
}

// Cover sets the covers for the programs that ForkExec starts from now on. They also get the Maker's covers.
func (p *Private) Cover(covers ...Cover) (err error) {
	p.mounts, err = p.maker.mountNamespace(covers)
	return err
}

// CatchUp waits until every connection so far has reached its handler. Call it only after the worker has ended. While
// the worker runs, a handler may wait for the first bytes of a connection, and CatchUp would wait as long.
func (p *Private) CatchUp() error {
	err := p.namespace.acceptor.catchUp()
	if err != nil {
		p.namespace.singleUse = true // a connection that still waits would count as the next worker's
	}
	p.routing.Wait()
	return err
}

// Has reports whether a process is in this network. That is true for every process that the worker has started, even a
// daemon. After Close, Has is always false.
func (p *Private) Has(pid int) bool {
	if p.namespace.owner.Load() != p {
		return false // the namespace is another worker's by now
	}
	processNS, err := os.Stat(fmt.Sprintf("/proc/%d/ns/net", pid))
	if err != nil || p.maker.spawner.isSpawner(pid) {
		return false
	}
	workerNS, err := p.namespace.file.Stat()
	return err == nil && os.SameFile(processNS, workerNS)
}

// Close ends the network. Call it after all its programs have ended. Connections that have a handler stay open.
func (p *Private) Close() {
	p.mutex.Lock()
	p.collectRefused()
	p.cancel()
	p.mutex.Unlock()
	p.namespace.owner.Store(nil)
	if p.namespace.singleUse {
		p.namespace.close()
		return
	}
	p.maker.mutex.Lock()
	defer p.maker.mutex.Unlock()
	p.maker.free = append(p.maker.free, p.namespace)
}

// OnListen sets a callback for the programs that ForkExec starts from now on. When one of them listens on a port, the
// callback gets the port, and the program waits until it returns. The port is 0 if the kernel does not let lostreply
// find it out.
func (p *Private) OnListen(callback func(port uint16)) { p.onListen = callback }

// Contain makes ForkExec start each program as process 1 of a PID namespace, as a container does. When the program
// ends, the kernel ends its child processes too. The program ignores every signal for which it has no handler, except
// SIGKILL and SIGSTOP.
func (p *Private) Contain() { p.contained = true }

// RedirectPorts sets which localhost ports lead to lostreply, unless the program listens there itself.
func (p *Private) RedirectPorts(ports []uint16) error {
	return p.maker.redirectPorts(p.namespace, ports)
}

// Dial connects to a server of the worker. If the host in the address is not a loopback address, Dial tries 127.0.0.1
// and ::1 instead.
func (p *Private) Dial(ctx context.Context, address string) (net.Conn, error) {
	if err := cmp.Or(ctx.Err(), p.ctx.Err()); err != nil {
		return nil, err
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	hosts := []string{host}
	if !net.ParseIP(host).IsLoopback() {
		hosts = []string{"127.0.0.1", "::1"} // the server may listen on only one of them
	}
	var files []*os.File
	for _, host := range hosts {
		_, files, err = p.maker.spawner.call(spawnerRequest{Op: opDial, Dial: net.JoinHostPort(host, port)}, p.namespace.file)
		if err == nil {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	defer closeAll(files)
	if p.ctx.Err() != nil { // closed meanwhile, so the server may be the next worker's
		return nil, p.ctx.Err()
	}
	return net.FileConn(files[0])
}

// ForkExec is syscall.ForkExec, for a program in this network.
func (p *Private) ForkExec(path string, args []string, attributes *syscall.ProcAttr) (pid int, err error) {
	if p.mounts == nil {
		if err := p.Cover(); err != nil {
			return 0, err
		}
	}
	attached := []*os.File{p.namespace.file, p.mounts}
	for _, fd := range attributes.Files {
		copied, err := unix.FcntlInt(fd, unix.F_DUPFD_CLOEXEC, 0)
		if err != nil {
			return 0, os.NewSyscallError("fcntl", err)
		}
		stream := os.NewFile(uintptr(copied), "stream")
		defer stream.Close()
		attached = append(attached, stream)
	}
	start := program{Path: path, Args: args, Dir: attributes.Dir, Env: attributes.Env,
		InterceptListen: p.onListen != nil, Contained: p.contained}
	response, files, err := p.maker.spawner.call(spawnerRequest{Op: opStart, Start: start}, attached...)
	if p.onListen != nil && len(files) == 0 && err == nil { // no file to watch listen(2) with: interceptListen has failed
		p.onListen(0)
	}
	for _, requests := range files {
		context.AfterFunc(p.ctx, func() { _ = requests.Close() })
		go serveListens(requests, p.onListen)
	}
	return response.PID, err
}

// Refused returns the localhost ports at which the worker's last attempt to connect found nobody listening. A port that
// it has returned once stays in the result.
func (p *Private) Refused() []uint16 {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.collectRefused()
	return slices.Clone(p.refused)
}

// collectRefused adds the kernel's list of refused ports to p.refused. After Close it does nothing, because another
// worker may have the namespace by then. The caller holds the mutex.
func (p *Private) collectRefused() {
	if p.ctx.Err() != nil {
		return
	}
	response, _, _ := p.maker.spawner.call(spawnerRequest{Op: opRefused}, p.namespace.file)
	for _, port := range response.Ports {
		if !slices.Contains(p.refused, port) {
			p.refused = append(p.refused, port)
		}
	}
}

func closeAll(files []*os.File) {
	for _, file := range files {
		_ = file.Close()
	}
}
