// Package route routes a program's outgoing connections to a store, a fake or another program. Each start of a program
// has its own [Router]. Start reading at its method handlers.
//
//   - to_stores.go routes to stores, and peers.go tracks where the other programs listen
//   - refused.go explains connections that have no destination, and identify.go detects stores on unusual ports
package route

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"lostreply/fakes"
	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/sandbox"
	"lostreply/harness/internal/sandbox/netns"
	"lostreply/harness/internal/sandbox/trust"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/network"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Config configures a Router.
type Config struct {
	System *scenario.System
	// Program is the name of the worker's program in System.
	Program string
	// Worker is the worker's name. Callee and NeverRetries are as in fixture.Client.
	Worker, Callee string
	NeverRetries   bool
	// Authority signs the stores' TLS certificates. AuthorityFile is the path of its CA certificate.
	Authority     *trust.Authority
	AuthorityFile string
	// Sandbox is the run's sandbox, or nil if the machine does not support one.
	Sandbox *sandbox.Sandbox
	// Peers are the run's other programs.
	Peers *Peers
	// Work tracks lostreply's in-flight tasks for the run. Sleep waits on the run's clock, and returns early if abort
	// is closed.
	Work  *realtime.Work
	Sleep func(length time.Duration, abort <-chan struct{})
	// Abort ends the run as inconclusive, with a reason.
	Abort context.CancelCauseFunc
}

// Router owns the network of one worker process, and routes its connections to stores, fakes or other programs. In a
// private network, the worker can dial any address. The first handler that recognises a connection serves it.
type Router struct {
	Config

	Network   network.Network
	Password  string                    // for the databases; empty in a private network, where nobody else reaches them
	listensAt scenario.Places           // where the worker itself listens; the peers' mutex guards it
	Listening chan struct{}             // closed when the worker listens, or if that can't be known
	Gone      chan struct{}             // closed when the worker's processes have ended
	Listeners map[string]store.Listener // by store
	StoreURLs map[string]*url.URL       // where the worker finds these listeners
	Proxy     *proxy.Listener           // for peer calls that are not HTTP
	Services  map[string]*fakes.Server  // by service, OtherPrograms or anyHost
	OnRefused chan<- struct{}           // gets a value after a refusal, unless it is full or nil

	hasUnseenPorts bool // the worker may listen on ports that are not in listensAt; the peers' mutex guards it

	inContainer bool                               // its localhost is not that of the machine, so it has no published ports
	fakeAt      func(scenario.Place) *fakes.Server // see FakeAll

	IsFirstStart atomic.Bool // of the worker: see dialProgram

	mutex   sync.Mutex // guards refused
	refused []RefusedConnection
}

// OtherPrograms is the key in Router.Services for calls to the system's other programs.
const OtherPrograms = ""

// handlers returns the functions that route a connection. Each function returns false to leave the connection to the
// next one. The order matters: decrypt waits for the client's first bytes. So it must come after the functions for
// protocols in which the server speaks first, such as SMTP.
func (r *Router) handlers() []network.Handler {
	return []network.Handler{
		r.toProgram, r.identify, r.toMail, r.toGreetingStore, r.refuseUnknownPort, r.decrypt, r.toService, r.toStore,
		r.toAnyHost, r.refuseUnknown,
	}
}

// Connect makes the network and the router for one incarnation of a worker. Call Disconnect at the end.
func Connect(config Config) (*Router, error) {
	definition, _ := yaml.Get(config.System.Programs, config.Program)
	r := &Router{
		Config:      config,
		Network:     &network.Shared{},
		listensAt:   slices.Clone(definition.Host),
		inContainer: definition.Composed != nil,
		Listening:   make(chan struct{}),
		Gone:        make(chan struct{}),
		Listeners:   map[string]store.Listener{},
		StoreURLs:   map[string]*url.URL{},
		Services:    map[string]*fakes.Server{},
	}
	if r.Sandbox == nil {
		r.Password = rand.Text()
		return r, nil
	}
	watcher := netns.Watcher{
		OnListen:  func(port uint16) { r.Peers.noteListening(r, port) },
		OnConnect: r.Sandbox.NoteConnection,
		Work:      r.Work,
	}
	return r, r.Peers.add(r, func(ports []uint16) error {
		private, err := r.Sandbox.Networks().Network(ports, watcher, r.handlers()...)
		if err == nil {
			r.Network = private
		}
		return err
	})
}

// Ports returns the known ports on which the worker listens, or has listened.
func (r *Router) Ports() []uint16 { return r.Peers.listeningPorts(r) }

// MayListenOn reports whether a connection to a port of the worker can succeed. It is false only if lostreply sees
// each of the worker's calls to listen(2), and none was for that port.
func (r *Router) MayListenOn(port string) bool {
	number, err := strconv.ParseUint(port, 10, 16)
	return err != nil || !r.IsPrivate() || r.Peers.mayListenOn(r, uint16(number))
}

// Disconnect removes the network. The worker must have ended.
func (r *Router) Disconnect() {
	if r.IsPrivate() {
		r.Peers.remove(r)
	}
	r.Network.Close()
	r.Sandbox.NoteExit()
}

// localPorts returns the ports of the worker's localhost that lead to stores and fakes.
func (r *Router) localPorts() []uint16 {
	ports := append(storePlaces(r.System), r.System.Unidentified...).LocalPorts()
	for _, service := range r.System.Services.Entries {
		ports = append(ports, service.Value.Host.LocalPorts()...)
	}
	return ports
}

// IsPrivate reports whether the worker has its own network namespace, in which lostreply intercepts every address.
func (r *Router) IsPrivate() bool { return r.Sandbox != nil }

// webPorts are the usual ports of HTTP and gRPC.
var webPorts = []uint16{80, 443, 3000, 8000, 8080, 8443, 50051}

// refuseUnknownPort refuses a connection if its address is not in system.yaml, and its port is not a usual one of the
// web or of a store. Such a client may wait for the server to speak first. The later handlers would then wait forever
// for its first bytes.
func (r *Router) refuseUnknownPort(conn *network.Connection) bool {
	known := slices.Contains(webPorts, conn.Port) || kindAt(conn.Port) != nil ||
		storePlaces(r.System).Match(conn.Host, conn.Port)
	for _, service := range r.System.Services.Entries {
		known = known || r.isFor(service.Value, conn)
	}
	if !known {
		r.refuse(RefusedConnection{Host: conn.Host, Port: conn.Port, IsUnread: true})
		network.Reset(conn)
	}
	return !known
}

// decrypt removes TLS, so that the next handlers can read the connection. It refuses the connection if that fails.
func (r *Router) decrypt(conn *network.Connection) bool {
	err := conn.Decrypt()
	if err == nil {
		return false
	}
	var errno syscall.Errno
	hungUp := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, net.ErrClosed) ||
		errors.As(err, &errno) // for example, the worker was killed
	if !hungUp {
		why := strings.TrimPrefix(err.Error(), "remote error: ")
		r.refuse(RefusedConnection{Host: conn.Host, Port: conn.Port, Distrust: why})
	}
	_ = conn.Close()
	return true
}

// refuseUnknown refuses every connection. It first reads one request, to tell the user what the worker wanted.
func (r *Router) refuseUnknown(conn *network.Connection) bool {
	refused := RefusedConnection{Host: conn.Host, Port: conn.Port}
	if request := fakes.ReadFirstCall(conn); request != nil {
		refused.Request = history.Command{Verb: request.Method, Object: request.URL.Path}
		refused.Key, refused.GRPC = fakes.KeyHeader(request), fakes.IsGRPC(request)
	}
	r.refuse(refused)
	network.Reset(conn)
	return true
}

// toProgram handles connections to another program of the system: to its host name, or to the localhost port on which
// it listens. Each request over HTTP or gRPC is an event. In other protocols, everything sent before a reply is one
// request.
func (r *Router) toProgram(conn *network.Connection) bool {
	callees, _, inSystem := r.Peers.listeningAt(r, conn.Host, conn.Port)
	if !inSystem {
		return false
	}
	if conn.Port == httpsPort && slices.ContainsFunc(callees, (*Router).needsTLSTermination) && r.decrypt(conn) {
		return true
	}
	server, program := r.dialProgram(conn.Host, conn.Port, r.Gone)
	if server == nil {
		network.Reset(conn)
		return true
	}
	callerSide, calleeSide, callerFirst := network.AwaitFirst(conn, server)
	httpProxy := r.Services[OtherPrograms] // nil for a setup program
	switch name := r.System.PeerEventName(program); {
	case httpProxy != nil && callerFirst && fakes.IsHTTP(callerSide.Peek):
		httpProxy.ServePeer(callerSide, calleeSide, r.RouteTo(program, conn.Host, conn.Port))
	case httpProxy == nil || name == "":
		network.Join(callerSide, calleeSide)
	default:
		r.Proxy.Serve(callerSide, calleeSide, all.ProtocolOf(name))
	}
	return true
}

const httpPort, httpsPort = 80, 443

// needsTLSTermination reports whether the program is a sidecar that does not serve HTTPS itself. lostreply then acts as
// its load balancer, so that callers can keep the address of the hosted service that the sidecar replaces.
func (r *Router) needsTLSTermination() bool {
	program, _ := yaml.Get(r.System.Programs, r.Program)
	ports := r.Ports()
	return program.Sidecar && len(ports) == 1 && ports[0] != httpsPort
}

// RouteTo returns a route that dials another program at host and port.
func (r *Router) RouteTo(program, host string, port uint16) fakes.Route {
	route := fakes.Route{Name: r.System.PeerEventName(program), Dial: func(abort <-chan struct{}) net.Conn {
		server, _ := r.dialProgram(host, port, abort)
		return server
	}}
	// The queries of any other program are events themselves.
	if callee, _ := yaml.Get(r.System.Programs, program); callee.Sidecar {
		route.Database = r.System.Stores().DefaultOf("PostgreSQL")
		if watcher, canWatch := r.Listeners[route.Database].(store.WriteWatcher); canWatch {
			route.WatchWrites = watcher.WatchWrites
		}
	}
	return route
}

// Resends returns the maximum number of retries for the worker's HTTP requests, or nil if the worker is not a client.
func (r *Router) Resends() *int {
	program, _ := yaml.Get(r.System.Programs, r.Program)
	if program.Resends != nil && r.NeverRetries {
		return new(0)
	}
	return program.Resends
}

// redialDelay is the pause of a client whose connection was refused.
const redialDelay = time.Second

// dialProgram connects to the program that listens on an address, or returns nil if none does. A client with retries
// keeps dialing until abort is closed, since the program may be restarting. Every caller waits for a program's first
// startup, so that the result does not depend on the machine's speed.
func (r *Router) dialProgram(host string, port uint16, abort <-chan struct{}) (_ net.Conn, program string) {
	for pause := time.Millisecond; ; pause = min(2*pause, redialDelay) {
		callees, theirs, _ := r.Peers.listeningAt(r, host, port)
		isStarting := false
		for _, callee := range callees {
			// A worker says that it listens just before it does. The clock moves only after that.
			isStarting = isStarting ||
				callee != r && callee.IsFirstStart.Load() &&
					(pause == time.Millisecond || !realtime.IsClosed(callee.Listening))
			if server, err := r.dial(callee, host, theirs); err == nil { // otherwise this program doesn't listen there
				return server, callee.Program
			}
		}
		switch resends := r.Resends(); {
		case realtime.IsClosed(abort):
			return nil, ""
		case resends != nil && *resends > 0:
			r.Sleep(redialDelay, abort)
		case isStarting:
			r.Sleep(pause, abort)
		default:
			return nil, ""
		}
	}
}

// dial connects to another program. As with a Kubernetes Service, port 80 leads to the program's only port, if it
// listens on just one. So does port 443 after TLS termination.
func (r *Router) dial(callee *Router, host string, port uint16) (net.Conn, error) {
	isDefaultPort := port == httpPort || port == httpsPort && callee.needsTLSTermination()
	server, err := callee.Network.Dial(context.Background(), net.JoinHostPort(host, strconv.Itoa(int(port))))
	if ports := r.Peers.listeningPorts(callee); err != nil && isDefaultPort && len(ports) == 1 {
		return callee.Network.Dial(context.Background(), net.JoinHostPort("localhost", strconv.Itoa(int(ports[0]))))
	}
	return server, err
}

// toService handles connections to the host of a service.
func (r *Router) toService(conn *network.Connection) bool {
	if kind := kindAt(conn.Port); len(r.storesOf(kind)) > 0 && kind.Recognize != nil && kind.Recognize(conn.Peek) {
		return false // an emulator such as LocalStack has a store and services at one address
	}
	for _, service := range r.System.Services.Entries {
		if fake := r.Services[service.Name]; fake != nil && r.isFor(service.Value, conn) {
			fake.Serve(conn)
			return true
		}
	}
	return false
}

// isFor reports whether a connection goes to a service. An ignored address stays refused in every run, also if a spare
// service has it.
func (r *Router) isFor(service scenario.Service, conn *network.Connection) bool {
	return service.Host.Match(conn.Host, conn.Port) && !(service.IsSpare && r.System.Ignore.Match(conn.Host, conn.Port))
}

// smtpsPort is the port for email with TLS from the first byte (RFC 8314, section 3.3).
const smtpsPort = 465

// toMail handles connections to mail servers. Only the address identifies them: in SMTP, the server speaks first.
func (r *Router) toMail(conn *network.Connection) bool {
	service, _ := yaml.Get(r.System.Services, scenario.MailName)
	fake := r.Services[scenario.MailName]
	if fake == nil || !r.isFor(service, conn) {
		return false
	}
	if conn.Port != smtpsPort || !r.decrypt(conn) {
		fake.Serve(conn)
	}
	return true
}

// CatchAllPrefix begins the names of the calls that FakeAll adds to each service.
const CatchAllPrefix = "any "

// FakeAll gives a setup program its own fakes, because a migration often boots the whole application. Its calls are not
// under test, so any HTTP request succeeds. The callback is called for each connection to a host that belongs to no
// declared service. The fake of such a host has its address as its name, such as example.com:443.
func (r *Router) FakeAll(gate *fault.Gate, onMadeUp func(host string)) (closeAll func()) {
	var mutex sync.Mutex
	var all []*fakes.Service
	newServer := func(name string, service scenario.Service) *fakes.Server {
		service.Calls.Entries = slices.Clone(service.Calls.Entries)
		for _, method := range []string{http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete} {
			var call scenario.Call
			call.SetMethod(method, scenario.Strings{"/*"})
			yaml.Set(&service.Calls, CatchAllPrefix+method, call)
		}
		fake := fakes.New(name, service, nil, gate)
		all = append(all, fake)
		server, _ := fake.NewServer(r.Program, 1) // the first server of a new service can't fail
		return server
	}
	for _, service := range r.System.Services.Entries {
		r.Services[service.Name] = newServer(service.Name, service.Value)
	}
	byAddress := map[string]*fakes.Server{}
	r.fakeAt = func(place scenario.Place) *fakes.Server {
		onMadeUp(place.Host)
		mutex.Lock()
		defer mutex.Unlock()
		if byAddress[place.String()] == nil {
			byAddress[place.String()] = newServer(place.String(), scenario.Service{})
		}
		return byAddress[place.String()]
	}
	return func() {
		mutex.Lock()
		defer mutex.Unlock()
		for _, fake := range all {
			fake.Close()
		}
	}
}

// toAnyHost handles a setup program's HTTP connections to unknown hosts. A package registry stays refused: its client
// explains that better than a stubbed response.
func (r *Router) toAnyHost(conn *network.Connection) bool {
	if r.fakeAt == nil || (RefusedConnection{Host: conn.Host}).Installs() != "" ||
		r.System.Ignore.Match(conn.Host, conn.Port) || !fakes.IsHTTP(conn.Peek) {
		return false
	}
	r.fakeAt(scenario.Place{Host: conn.Host, Port: conn.Port}).Serve(conn)
	return true
}
