package run

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"lostreply/harness/sandbox/network"
	"lostreply/harness/scenario"
)

// peers are the workers of a scenario that run now. Each has its own private network, but finds the servers of the
// others on its localhost, as if all ran on one machine.
type peers struct {
	mutex     sync.Mutex
	running   []*router       // in the order of their starts
	addresses scenario.Places // where any of them listens or has listened: hosts of programs, and localhost ports
	problem   error           // why a worker may not find the others
}

// add registers a worker. First it calls connect, which must make the worker's network. That function gets the
// localhost ports that must lead to lostreply.
func (p *peers) add(r *router, connect func(ports []uint16) error) error {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if err := connect(p.redirectedPorts(r)); err != nil {
		return err
	}
	p.running = append(p.running, r)
	if len(r.listensAt.LocalPorts()) > 0 { // system.yaml says so
		p.updateOthers(r)
	}
	return nil
}

// remove unregisters a worker that has ended.
func (p *peers) remove(r *router) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.running = slices.DeleteFunc(p.running, func(other *router) bool { return other == r })
	if len(r.listensAt) > 0 {
		p.updateOthers(r)
	}
}

// noteListening notes that a worker listens on a port; 0 if the port is not known. When it returns, that port of the
// others' localhost leads to this worker.
func (p *peers) noteListening(r *router, port uint16) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if !isClosed(r.listening) {
		close(r.listening)
	}
	if port != 0 && !r.listensAt.Match("localhost", port) {
		server := scenario.Place{Host: "localhost", Port: port}
		r.listensAt, p.addresses = append(r.listensAt, server), append(p.addresses, server)
		p.updateOthers(r)
	}
}

// updateOthers is called when a worker has begun to listen, or has ended. It updates which localhost ports lead to
// lostreply in the networks of all other workers. The caller holds the mutex.
func (p *peers) updateOthers(changed *router) {
	failures := make([]error, len(p.running))
	var updates sync.WaitGroup
	for i, other := range p.running {
		if other != changed {
			updates.Go(func() { failures[i] = other.network.(*network.Private).RedirectPorts(p.redirectedPorts(other)) })
		}
	}
	updates.Wait()
	p.problem = errors.Join(append(failures, p.problem)...)
}

// unreachable returns a reason if a worker may not have found another one.
func (p *peers) unreachable() []Inconclusive {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.problem == nil {
		return nil
	}
	return []Inconclusive{{Reason: fmt.Sprintf("a program may not have reached another one: %v", p.problem)}}
}

// listeningPorts returns the known ports on which a worker listens.
func (p *peers) listeningPorts(r *router) []uint16 {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return r.listensAt.LocalPorts()
}

// redirectedPorts returns the ports of a worker's localhost that lead to lostreply, unless the worker listens there
// itself.
func (p *peers) redirectedPorts(r *router) []uint16 {
	ports := r.localPorts()
	if r.resends() != nil { // a client waits for a program that is down
		ports = append(ports, p.addresses.LocalPorts()...)
	}
	for _, other := range p.running {
		if other != r {
			ports = append(ports, other.listensAt.LocalPorts()...)
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

// listeningAt returns the running workers that may listen on an address. The result inSystem is true if the address
// belongs to any program of the system, even one that is not running.
func (p *peers) listeningAt(host string, port uint16) (found []*router, inSystem bool) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, other := range p.running {
		if other.listensAt.Match(host, port) {
			found = append(found, other)
		}
	}
	return found, p.addresses.Match(host, port)
}

// Ports returns the known ports on which the worker listens now. Some libraries listen only for a moment, to get a pair
// of sockets.
func (w *Worker) Ports() []uint16 {
	return slices.DeleteFunc(w.fixture.peers.listeningPorts(w.router), w.group.HasClosedPort)
}
