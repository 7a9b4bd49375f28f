package run

import (
	"context"
	"crypto/rand"
	"net/url"
	"slices"
	"sync"

	"lostreply/fakes"
	"lostreply/harness/proxy"
	"lostreply/harness/sandbox"
	"lostreply/harness/sandbox/network"
	"lostreply/harness/sandbox/network/trust"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store"
)

// router has the network of one incarnation of a worker, and decides where its connections lead: to stores, fakes
// or other programs. In a private network, the worker can call any address. The first of the handlers that
// recognises a connection takes it.
type router struct {
	shared    *Shared
	system    *scenario.System
	program   string
	authority savedAuthority
	abort     context.CancelCauseFunc // ends the run as inconclusive, with a reason
	sandbox   *sandbox.Sandbox        // the run's; nil if the machine allows none
	network   network.Network
	password  string // for the databases; empty in a private network, where nobody else reaches them
	peers     *peers
	listensAt scenario.Places            // where the worker itself listens; the peers' mutex guards it
	listening chan struct{}              // closed when the worker listens, or if that can't be known
	listeners map[string]store.Listener  // by store
	storeURLs map[*store.Kind][]*url.URL // where the worker finds these listeners
	proxy     *proxy.Listener            // for peer calls that are not HTTP
	services  map[string]*fakes.Server   // by service, or otherPrograms

	mutex   sync.Mutex // guards refused
	refused []RefusedConnection
}

// otherPrograms is the key in router.services for calls to the system's other programs.
const otherPrograms = ""

// handlers returns the functions that route a connection. Each function returns false to leave the connection to the
// next one. The order matters: decrypt waits for the client's first bytes. So it must come after the functions for
// protocols in which the server speaks first, such as SMTP.
func (r *router) handlers() []network.Handler {
	return []network.Handler{
		r.toProgram, r.toMail, r.refuseUnknownPort, r.decrypt, r.toService, r.toStore, r.refuseUnknown,
	}
}

// connect makes the network and the router for one incarnation of a worker. Call disconnect at the end. The router
// calls abort, with the reason, if it finds that the run is inconclusive.
func (shared *Shared) connect(
	ctx context.Context, box *sandbox.Sandbox, system *scenario.System, program string, others *peers,
	abort context.CancelCauseFunc,
) (*router, error) {
	authority, err := shared.authority.get(ctx)
	if err != nil {
		return nil, err
	}
	definition, _ := system.Programs.Get(program)
	r := &router{shared: shared, system: system, program: program, authority: authority,
		abort: abort, sandbox: box, network: &network.Shared{},
		peers: others, listensAt: slices.Clone(definition.Host), listening: make(chan struct{}),
		listeners: map[string]store.Listener{}, storeURLs: map[*store.Kind][]*url.URL{},
		services: map[string]*fakes.Server{}}
	if box == nil {
		r.password = rand.Text()
		return r, nil
	}
	watcher := network.Watcher{OnListen: func(port uint16) { others.noteListening(r, port) }, OnConnect: box.NoteConnection}
	return r, others.add(r, func(ports []uint16) error {
		private, err := box.Networks().Network(ports, watcher, r.handlers()...)
		if err == nil {
			r.network = private
		}
		return err
	})
}

// disconnect removes the network. The worker must have ended.
func (r *router) disconnect() {
	if r.isPrivate() {
		r.peers.remove(r)
	}
	r.network.Close()
	r.sandbox.NoteExit()
}

// spec returns what to execute for the worker, and adds the missing placeholders to values. The caller sets Name and
// Marker in the result. For contained, see sandbox.Program.
func (r *router) spec(
	ctx context.Context, s *scenario.Scenario, arguments yaml.Map[yaml.Value], values placeholders, contained bool,
) (process.Spec, error) {
	program := r.shared.programOf(s, r.program)
	names, given := program.Arguments(arguments)
	values.addArguments(given)
	values[authorityFileKey] = r.authority.files.PEM
	if err := r.shared.provideRequirements(ctx, s, &program, values); err != nil {
		return process.Spec{}, err
	}
	if err := values.choosePorts(&program); err != nil {
		return process.Spec{}, err
	}
	spec, err := commandSpec(r.system, &program, names, values, r.storeEnvironment(), r.isPrivate())
	if err != nil {
		return process.Spec{}, err
	}
	if spec.Path, err = r.shared.executable(ctx, s, &program, spec.Path); err != nil {
		return process.Spec{}, err
	}
	r.useSandbox(&spec, contained)
	return spec, nil
}

// useSandbox makes a program start in the sandbox and its network, and trust the certificates of the fakes.
func (r *router) useSandbox(spec *process.Spec, contained bool) {
	private, ok := r.network.(*network.Private)
	if !ok {
		return
	}
	host := sandbox.Program{Sandbox: r.sandbox, Network: private, Contained: contained}
	// A Go program trusts the machine's certificate bundles, and isolate replaces those for all programs.
	if definition, _ := r.system.Programs.Get(r.program); definition.Build == nil {
		program := trust.Program{Command: spec.Path, Folder: spec.Dir, Environment: spec.Env}
		covers, cached := r.shared.bundles.Load(program.Key())
		if !cached {
			covers, _ = r.shared.bundles.LoadOrStore(program.Key(), coversOf(r.authority.files.Bundles(program)))
		}
		host.Covers = covers.([]sandbox.Cover)
	}
	spec.Host, spec.Owns, spec.Contained = host, private.Has, contained
}

// coversOf returns covers that replace the machine's certificate bundles with copies that include the run's authority.
func coversOf(bundles []trust.Bundle) []sandbox.Cover {
	covers := make([]sandbox.Cover, 0, len(bundles))
	for _, bundle := range bundles {
		covers = append(covers, sandbox.Cover{Target: bundle.Target, With: bundle.Source})
	}
	return covers
}

// localPorts returns the ports of the worker's localhost that lead to stores and fakes.
func (r *router) localPorts() []uint16 {
	ports := storePlaces(r.system).LocalPorts()
	for _, service := range r.system.Services.Entries {
		ports = append(ports, service.Value.Host.LocalPorts()...)
	}
	return ports
}

// isPrivate reports whether every host name and address leads to lostreply.
func (r *router) isPrivate() bool { return r.sandbox != nil }
