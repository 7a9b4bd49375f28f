package route

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"slices"
	"strconv"
	"sync"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/sandbox/netns"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// Peers tracks the running workers of a scenario. Each has its own network namespace, but reaches the others' servers
// on localhost, as if all ran on one machine.
type Peers struct {
	mutex     sync.Mutex
	running   []*Router           // in the order of their starts, unless one is preferred
	addresses scenario.Places     // where any of them listens or has listened: hosts of programs, and localhost ports
	published map[uint16]endpoint // by the port on localhost
	hosts     map[string][]string // by store: see HostsOf
	problem   error               // why a worker may not find the others
}

// endpoint is a port of a program.
type endpoint struct {
	program string
	port    uint16
}

// PeersOf returns the Peers for a new run of a system, with no running workers.
func PeersOf(system *scenario.System) *Peers {
	p := &Peers{published: map[uint16]endpoint{}}
	for _, program := range system.Programs.Entries {
		p.addresses = append(p.addresses, program.Value.Host...)
		if service := program.Value.Composed; service != nil {
			for outside, inside := range service.Published {
				p.published[outside] = endpoint{program.Name, inside}
			}
		}
	}
	return p
}

// add registers a worker. It first calls connect, which must create the worker's network and redirect the given
// localhost ports to lostreply.
func (p *Peers) add(r *Router, connect func(ports []uint16) error) error {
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
func (p *Peers) remove(r *Router) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.running = slices.DeleteFunc(p.running, func(other *Router) bool { return other == r })
	if len(r.listensAt) > 0 {
		p.updateOthers(r)
	}
}

// Prefer makes a running worker the first choice among those that listen on the same address.
func (p *Peers) Prefer(r *Router) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if at := slices.Index(p.running, r); at > 0 {
		p.running = slices.Insert(slices.Delete(p.running, at, at+1), 0, r)
	}
}

// Order sorts workers that have started at the same time, so that chance does not decide which one is the oldest.
func (p *Peers) Order(routers []*Router) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	left := items.Filter(routers, func(r *Router) bool { return slices.Contains(p.running, r) })
	for i, r := range p.running {
		if slices.Contains(routers, r) {
			p.running[i], left = left[0], left[1:]
		}
	}
}

// noteListening records that a worker listens on port, which is 0 if unknown. When it returns, other workers reach this
// worker at that port on their own localhost.
func (p *Peers) noteListening(r *Router, port uint16) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if !realtime.IsClosed(r.Listening) {
		close(r.Listening)
	}
	r.hasUnseenPorts = r.hasUnseenPorts || port == 0
	if port != 0 && !r.listensAt.Match("localhost", port) {
		server := scenario.Place{Host: "localhost", Port: port}
		r.listensAt, p.addresses = append(r.listensAt, server), append(p.addresses, server)
		p.updateOthers(r)
	}
}

// updateOthers is called when a worker has begun to listen, or has ended. It updates which localhost ports lead to
// lostreply in the networks of all other workers. The caller holds the mutex.
func (p *Peers) updateOthers(changed *Router) {
	failures := make([]error, len(p.running))
	var updates sync.WaitGroup
	for i, other := range p.running {
		if other != changed {
			updates.Go(func() { failures[i] = other.Network.(*netns.Private).RedirectPorts(p.redirectedPorts(other)) })
		}
	}
	updates.Wait()
	p.problem = errors.Join(append(failures, p.problem)...)
}

// Problem returns an error if port forwarding between the workers could not be updated.
func (p *Peers) Problem() error {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.problem == nil {
		return nil
	}
	return fmt.Errorf("a program may not have reached another one: %w", p.problem)
}

// listeningPorts returns the known ports on which a worker listens.
func (p *Peers) listeningPorts(r *Router) []uint16 {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return r.listensAt.LocalPorts()
}

// mayListenOn implements Router.MayListenOn for a private network.
func (p *Peers) mayListenOn(r *Router, port uint16) bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return realtime.IsClosed(r.Listening) && (r.hasUnseenPorts || r.listensAt.Match("localhost", port))
}

// redirectedPorts returns the localhost ports that lostreply intercepts in a worker's network namespace, unless the
// worker listens there itself.
func (p *Peers) redirectedPorts(r *Router) []uint16 {
	ports := r.localPorts()
	if !r.inContainer {
		ports = slices.AppendSeq(ports, maps.Keys(p.published))
	}
	if r.Resends() != nil { // a client waits for a program that is down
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

// listeningAt returns the running workers that may listen on an address that a worker calls, and the port as they know
// it. The result inSystem is true if the address belongs to any program of the system, even one that is not running.
func (p *Peers) listeningAt(caller *Router, host string, port uint16) (found []*Router, theirs uint16, inSystem bool) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	to, isPublished := p.published[port]
	if !isPublished || caller.inContainer || !(scenario.Place{Host: host}).IsLocal() {
		to = endpoint{port: port}
	}
	for _, other := range p.running {
		if other.Program == to.program || to.program == "" && other.listensAt.Match(host, port) {
			found = append(found, other)
		}
	}
	if at := slices.IndexFunc(found, func(r *Router) bool { return r.Worker == caller.Callee }); at > 0 {
		found[0], found[at] = found[at], found[0]
	}
	return found, to.port, to.program != "" || p.addresses.Match(host, port)
}

// DialEndpoint connects to the program that serves a webhook URL, or returns nil. A public address, such as
// https://shop.example.com, is routed to the first listening program, as by a reverse proxy. It implements
// fakes.WebhookConfig.Dial.
func (p *Peers) DialEndpoint(endpoint *url.URL) (_ net.Conn, program string) {
	port, _ := strconv.ParseUint(cmp.Or(endpoint.Port(), "80"), 10, 16) // an invalid port leads nowhere
	caller, host := &Router{Config: Config{Peers: p}}, endpoint.Hostname()
	callees, theirs, inSystem := p.listeningAt(caller, host, uint16(port))
	if !inSystem && !(scenario.Place{Host: host}).IsLocal() {
		p.mutex.Lock()
		callees = slices.Clone(p.running)
		p.mutex.Unlock()
	}
	for _, callee := range callees {
		if ports := p.listeningPorts(callee); !inSystem && len(ports) > 0 && !slices.Contains(ports, theirs) {
			theirs = ports[0]
		} else if !inSystem && len(ports) == 0 {
			continue
		}
		if server, err := caller.dial(callee, host, theirs); err == nil {
			return server, callee.Program
		}
	}
	return nil, ""
}
