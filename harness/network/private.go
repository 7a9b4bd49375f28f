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
	names   *names
	tls     *tls.Config
	covers  []Cover

	mutex sync.Mutex
	views map[string]*os.File // mount namespaces, by their own covers
	free  []*space
}

// OpenMaker starts a Maker. Covers are for all its networks, and as is the TLS configuration of the servers in them. If
// private networks are impossible here, the error says in one line why, and how to allow them.
func OpenMaker(covers []Cover, as *tls.Config) (*Maker, error) {
	spawner, err := startSpawner()
	if err != nil {
		return nil, explain(err)
	}
	m := &Maker{spawner: spawner, names: newNames(ownAddress), tls: as, covers: covers, views: map[string]*os.File{}}
	probe, err := m.Network(nil) // to find out now whether the kernel allows it
	if err == nil {
		err = probe.Cover()
		probe.Close()
	}
	if err != nil {
		return nil, explain(errors.Join(err, m.Close()))
	}
	return m, nil
}

// Close ends the Maker. Call it after all programs in its networks have ended.
func (m *Maker) Close() error {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	for _, view := range m.views {
		_ = view.Close()
	}
	for _, space := range m.free {
		space.close()
	}
	return m.spawner.close()
}

// viewWith is a mount namespace with these covers, and those of all networks. It is kept for the next program.
func (m *Maker) viewWith(covers []Cover) (*os.File, error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	key := fmt.Sprint(covers)
	if view := m.views[key]; view != nil {
		return view, nil
	}
	_, made, err := m.spawner.ask(order{Do: doView, Covers: slices.Concat(covers, m.covers)})
	if err != nil {
		return nil, fmt.Errorf("mount over the machine's files: %w", err)
	}
	m.views[key] = made[0]
	return made[0], nil
}

// space is a network namespace with its sockets. It is reused when its worker has ended.
type space struct {
	namespace       *os.File
	acceptor        *acceptor
	dnsSocket       net.PacketConn // to the name server
	redirectedPorts []uint16       // the localhost ports that lead to lostreply
	singleUse       bool           // it can't be reused
	owner           atomic.Pointer[Private]
}

// takeSpace takes a free space, or makes one.
func (m *Maker) takeSpace(localhost []uint16) (*space, error) {
	m.mutex.Lock()
	var free *space
	if last := len(m.free) - 1; last >= 0 {
		free = m.free[last]
		m.free = m.free[:last]
	}
	m.mutex.Unlock()
	if free == nil {
		return m.makeSpace(localhost)
	}
	if err := m.redirectPorts(free, localhost); err != nil {
		free.close()
		return nil, err
	}
	return free, nil
}

func (m *Maker) makeSpace(localhost []uint16) (*space, error) {
	given, made, err := m.spawner.ask(order{Do: doNetwork, Ports: localhost})
	if err != nil {
		return nil, fmt.Errorf("make a private network: %w", err)
	}
	s := &space{namespace: made[0], redirectedPorts: localhost, singleUse: given.SingleUse}
	s.dnsSocket, err = net.FilePacketConn(made[2])
	_ = made[2].Close()
	if err != nil {
		closeAll(made[:2])
		return nil, fmt.Errorf("make a private network: %w", err)
	}
	go m.names.answer(s.dnsSocket.(*net.UDPConn))
	s.acceptor = newAcceptor(made[1], func(conn net.Conn) {
		if owner := s.owner.Load(); owner != nil {
			owner.take(conn)
		} else {
			_ = conn.Close()
		}
	})
	return s, nil
}

// redirectPorts sets which localhost ports lead to lostreply.
func (m *Maker) redirectPorts(in *space, ports []uint16) error {
	if slices.Equal(in.redirectedPorts, ports) {
		return nil
	}
	_, _, err := m.spawner.ask(order{Do: doPorts, Ports: ports}, in.namespace)
	if err == nil {
		in.redirectedPorts = ports
	}
	return err
}

func (s *space) close() {
	s.acceptor.close()
	_ = s.dnsSocket.Close()
	_ = s.namespace.Close()
}

// Private is the private network of one incarnation of a worker.
type Private struct {
	*router
	maker     *Maker
	space     *space
	view      *os.File
	refused   []uint16 // see Refused
	onListen  func(port uint16)
	contained bool // see Contain
}

// Network makes a network. Localhost are localhost ports that lead to lostreply too, unless the program listens there
// itself. A connection that is not to a service goes to the first protocol that takes it. The last protocol must take
// every connection.
func (m *Maker) Network(localhost []uint16, protocols ...Protocol) (*Private, error) {
	space, err := m.takeSpace(localhost)
	if err != nil {
		return nil, err
	}
	own := &Private{router: newRouter(m.names, m.tls, protocols), maker: m, space: space}
	space.owner.Store(own)
	return own, nil
}

// Cover adds covers for the programs that start from now on.
func (p *Private) Cover(covers ...Cover) (err error) {
	p.view, err = p.maker.viewWith(covers)
	return err
}

// CatchUp waits until every connection that was opened before has been taken. Call it after the worker has ended: else
// it would wait for the worker's first bytes on each connection.
func (p *Private) CatchUp() error {
	err := p.space.acceptor.catchUp()
	if err != nil {
		p.space.singleUse = true // a connection that still waits would count as the next worker's
	}
	p.deciding.Wait()
	return err
}

// Has reports whether a process is in this network. So it finds every process that the worker has started, even a
// daemon. After Close, there is none.
func (p *Private) Has(pid int) bool {
	if p.space.owner.Load() != p {
		return false // the space is another worker's by now
	}
	theirs, err := os.Stat(fmt.Sprintf("/proc/%d/ns/net", pid))
	if err != nil || p.maker.spawner.isSpawner(pid) {
		return false
	}
	ours, err := p.space.namespace.Stat()
	return err == nil && os.SameFile(theirs, ours)
}

// Close ends the network. Call it after all its programs have ended. Connections that have been taken go on.
func (p *Private) Close() {
	p.mutex.Lock()
	p.noteRefused()
	p.cancel()
	p.mutex.Unlock()
	p.space.owner.Store(nil)
	if p.space.singleUse {
		p.space.close()
		return
	}
	p.maker.mutex.Lock()
	defer p.maker.mutex.Unlock()
	p.maker.free = append(p.maker.free, p.space)
}

// OnListen calls heard with each port on which a program listens, before the program goes on. The port is 0 if it can't
// be known: see seccomp(2) and pidfd_getfd(2). It is for programs that start from now on.
func (p *Private) OnListen(heard func(port uint16)) { p.onListen = heard }

// Contain makes each program that starts from now on the first process of a PID namespace. When the program ends, the
// kernel ends its child processes too. The program gets no signal for which it has no handler.
func (p *Private) Contain() { p.contained = true }

// RedirectPorts sets which localhost ports lead to lostreply, unless the program listens there itself.
func (p *Private) RedirectPorts(ports []uint16) error { return p.maker.redirectPorts(p.space, ports) }

// Dial connects to a server of the worker. Every host name in the address means localhost.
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
		hosts = []string{"127.0.0.1", "::1"} // it may listen on only one of them
	}
	var made []*os.File
	for _, host := range hosts {
		_, made, err = p.maker.spawner.ask(order{Do: doDial, Dial: net.JoinHostPort(host, port)}, p.space.namespace)
		if err == nil {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	defer closeAll(made)
	if p.ctx.Err() != nil { // the server may be the next worker's
		return nil, p.ctx.Err()
	}
	return net.FileConn(made[0])
}

// ForkExec is syscall.ForkExec, for a program in this network.
func (p *Private) ForkExec(path string, args []string, attributes *syscall.ProcAttr) (pid int, err error) {
	if p.view == nil {
		if err := p.Cover(); err != nil {
			return 0, err
		}
	}
	with := []*os.File{p.space.namespace, p.view}
	for _, descriptor := range attributes.Files {
		copied, err := unix.FcntlInt(descriptor, unix.F_DUPFD_CLOEXEC, 0)
		if err != nil {
			return 0, os.NewSyscallError("fcntl", err)
		}
		stream := os.NewFile(uintptr(copied), "stream")
		defer stream.Close()
		with = append(with, stream)
	}
	given, made, err := p.maker.spawner.ask(order{Do: doStart, Start: program{
		Path: path, Args: args, Dir: attributes.Dir, Env: attributes.Env, Listens: p.onListen != nil,
		Contained: p.contained}}, with...)
	if p.onListen != nil && len(made) == 0 && err == nil {
		p.onListen(0)
	}
	for _, asked := range made {
		context.AfterFunc(p.ctx, func() { _ = asked.Close() })
		go answerListens(asked, p.onListen)
	}
	return given.PID, err
}

// Refused returns the localhost ports to which the worker tried to connect, and at which nobody has listened so far.
func (p *Private) Refused() []uint16 {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.noteRefused()
	return slices.Clone(p.refused)
}

// noteRefused asks the kernel for refused ports. After Close, they would be another worker's. Lock the mutex before.
func (p *Private) noteRefused() {
	if p.ctx.Err() != nil {
		return
	}
	given, _, _ := p.maker.spawner.ask(order{Do: doRefused}, p.space.namespace)
	for _, port := range given.Ports {
		if !slices.Contains(p.refused, port) {
			p.refused = append(p.refused, port)
		}
	}
}

func closeAll(files []*os.File) {
	for _, each := range files {
		_ = each.Close()
	}
}
