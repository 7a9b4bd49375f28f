package run

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/agnivade/levenshtein"

	"lostreply/fakes"
	"lostreply/harness/clock"
	"lostreply/harness/history"
	"lostreply/harness/proxy"
	"lostreply/harness/sandbox"
	"lostreply/harness/sandbox/network"
	"lostreply/harness/sandbox/network/trust"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store"
	"lostreply/harness/store/all"
)

// router has the network of one incarnation of a worker, and decides where its connections lead: to stores, fakes
// or other programs. In a private network, the worker can call any address. The first of the handlers that
// recognises a connection takes it.
type router struct {
	shared    *Shared
	time      *Timeline
	system    *scenario.System
	program   string
	authority savedAuthority
	abort     context.CancelCauseFunc // ends the run as inconclusive, with a reason
	sandbox   *sandbox.Sandbox        // the run's; nil if the machine allows none
	network   network.Network
	password  string // for the databases; empty in a private network, where nobody else reaches them
	peers     *peers
	listensAt scenario.Places           // where the worker itself listens; the peers' mutex guards it
	listening chan struct{}             // closed when the worker listens, or if that can't be known
	gone      chan struct{}             // closed when the worker's processes have ended
	listeners map[string]store.Listener // by store
	storeURLs map[string]*url.URL       // where the worker finds these listeners
	proxy     *proxy.Listener           // for peer calls that are not HTTP
	services  map[string]*fakes.Server  // by service, otherPrograms or anyHost
	onRefused chan<- struct{}           // gets a value after a refusal, unless it is full or nil

	isFirstStart atomic.Bool // of the worker: see dialProgram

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
		r.toProgram, r.toMail, r.toGreetingStore, r.refuseUnknownPort, r.decrypt, r.toService, r.toStore, r.toAnyHost,
		r.refuseUnknown,
	}
}

// connect makes the network and the router for one incarnation of a worker. Call disconnect at the end. The router
// calls abort, with the reason, if it finds that the run is inconclusive.
func (shared *Shared) connect(
	ctx context.Context, box *sandbox.Sandbox, t *Timeline, program string, others *peers,
	abort context.CancelCauseFunc,
) (*router, error) {
	authority, err := shared.authority.get(ctx)
	if err != nil {
		return nil, err
	}
	system := t.scenario.System
	definition, _ := system.Programs.Get(program)
	r := &router{time: t, shared: shared, system: system, program: program, authority: authority,
		abort: abort, sandbox: box, network: &network.Shared{},
		peers: others, listensAt: slices.Clone(definition.Host), listening: make(chan struct{}), gone: make(chan struct{}),
		listeners: map[string]store.Listener{}, storeURLs: map[string]*url.URL{},
		services: map[string]*fakes.Server{}}
	if box == nil {
		r.password = rand.Text()
		return r, nil
	}
	watcher := network.Watcher{
		OnListen: func(port uint16) { others.noteListening(r, port) }, OnConnect: box.NoteConnection, Work: t.work,
	}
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
	host := sandbox.Program{Sandbox: r.sandbox, Network: private, Contained: contained, Clock: r.time.clock}
	// A Go program trusts the machine's certificate bundles, and isolate replaces those for all programs.
	if definition, _ := r.system.Programs.Get(r.program); definition.Build == nil {
		program := trust.Program{Command: spec.Path, Folder: spec.Dir, Environment: spec.Env}
		covers, cached := r.shared.bundles.Load(program.Key())
		if !cached {
			covers, _ = r.shared.bundles.LoadOrStore(program.Key(), coversOf(r.authority.files.Bundles(program)))
		}
		host.Covers = covers.([]sandbox.Cover)
	}
	spec.Host, spec.Owns, spec.Contained, spec.Work = host, private.Has, contained, r.time.work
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

// webPorts are the usual ports of HTTP and gRPC.
var webPorts = []uint16{80, 443, 3000, 8000, 8080, 8443, 50051}

// refuseUnknownPort refuses a connection if its address is not in system.yaml, and its port is not a usual one of the
// web or of a store. Such a client may wait for the server to speak first. The later handlers would then wait forever
// for its first bytes.
func (r *router) refuseUnknownPort(conn *network.Connection) bool {
	known := slices.Contains(webPorts, conn.Port) || kindAt(conn.Port) != nil ||
		storePlaces(r.system).Match(conn.Host, conn.Port)
	for _, service := range r.system.Services.Entries {
		known = known || service.Value.Host.Match(conn.Host, conn.Port)
	}
	if !known {
		r.refuse(RefusedConnection{Host: conn.Host, Port: conn.Port})
		network.Reset(conn)
	}
	return !known
}

// decrypt removes TLS, so that the next handlers can read the connection. It refuses the connection if that fails.
func (r *router) decrypt(conn *network.Connection) bool {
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
func (r *router) refuseUnknown(conn *network.Connection) bool {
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
// it listens. Each request over HTTP or gRPC is an event. In other protocols, everything sent before a reply is one request.
func (r *router) toProgram(conn *network.Connection) bool {
	_, inSystem := r.peers.listeningAt(conn.Host, conn.Port)
	if !inSystem {
		return false
	}
	server, program := r.dialProgram(conn.Host, conn.Port, r.gone)
	if server == nil {
		network.Reset(conn)
		return true
	}
	callerSide, calleeSide, callerFirst := network.AwaitFirst(conn, server)
	httpProxy := r.services[otherPrograms] // nil for a setup program
	switch name := r.system.PeerEventName(program); {
	case httpProxy != nil && callerFirst && fakes.IsHTTP(callerSide.Peek):
		httpProxy.ServePeer(callerSide, calleeSide, r.routeTo(program, conn.Host, conn.Port))
	case httpProxy == nil || name == "":
		network.Join(callerSide, calleeSide)
	default:
		r.proxy.Serve(callerSide, calleeSide, all.ProtocolOf(name))
	}
	return true
}

func (r *router) routeTo(program, host string, port uint16) fakes.Route {
	return fakes.Route{Name: r.system.PeerEventName(program), Dial: func(abort <-chan struct{}) net.Conn {
		server, _ := r.dialProgram(host, port, abort)
		return server
	}}
}

// resends is that of the worker's program: see scenario.Program.
func (r *router) resends() *int {
	program, _ := r.system.Programs.Get(r.program)
	return program.Resends
}

// redialDelay is the pause of a client whose connection was refused.
const redialDelay = time.Second

// dialProgram connects to the program that listens on an address. It returns nil if none does. A client that resends
// tries until abort is closed: the program may be restarting. Any caller waits for a program that starts for the first
// time. Otherwise it would depend on the machine whether the first call is refused.
func (r *router) dialProgram(host string, port uint16, abort <-chan struct{}) (_ net.Conn, program string) {
	for pause := time.Millisecond; ; pause = min(2*pause, redialDelay) {
		callees, _ := r.peers.listeningAt(host, port)
		isStarting := false
		for _, callee := range callees {
			// A worker says that it listens just before it does. The clock moves only after that.
			isStarting = isStarting || callee != r && callee.isFirstStart.Load() && (pause == time.Millisecond || !isClosed(callee.listening))
			if server, err := r.dial(callee, host, port); err == nil { // otherwise this program doesn't listen there
				return server, callee.program
			}
		}
		switch resends := r.resends(); {
		case isClosed(abort):
			return nil, ""
		case resends != nil && *resends > 0:
			r.time.Sleep(redialDelay, abort)
		case isStarting:
			r.time.Sleep(pause, abort)
		default:
			return nil, ""
		}
	}
}

// dial connects to another program. As with a Kubernetes Service, port 80 leads to the program's only port, if it
// listens on just one.
func (r *router) dial(callee *router, host string, port uint16) (net.Conn, error) {
	const httpPort = 80
	server, err := callee.network.Dial(context.Background(), net.JoinHostPort(host, strconv.Itoa(int(port))))
	if ports := r.peers.listeningPorts(callee); err != nil && port == httpPort && len(ports) == 1 {
		return callee.network.Dial(context.Background(), net.JoinHostPort("localhost", strconv.Itoa(int(ports[0]))))
	}
	return server, err
}

// toService handles connections to the host of a service.
func (r *router) toService(conn *network.Connection) bool {
	if kind := kindAt(conn.Port); len(r.storesOf(kind)) > 0 && kind.Recognize != nil && kind.Recognize(conn.Peek) {
		return false // an emulator such as LocalStack has a store and services at one address
	}
	for _, service := range r.system.Services.Entries {
		if fake := r.services[service.Name]; fake != nil && service.Value.Host.Match(conn.Host, conn.Port) {
			fake.Serve(conn)
			return true
		}
	}
	return false
}

// smtpsPort is the port for mail with TLS from the first byte (RFC 8314, section 3.3).
const smtpsPort = 465

// toMail handles connections to mail servers. Only the address identifies them: in SMTP, the server speaks first.
func (r *router) toMail(conn *network.Connection) bool {
	service, _ := r.system.Services.Get(scenario.MailName)
	fake := r.services[scenario.MailName]
	if fake == nil || !service.Host.Match(conn.Host, conn.Port) {
		return false
	}
	if conn.Port != smtpsPort || !r.decrypt(conn) {
		fake.Serve(conn)
	}
	return true
}

// listen opens a listener for each of the stores, and adds its address to values. The function refuses gets the name of
// a store, and is its store.Client.Refuses.
func (r *router) listen(
	ctx context.Context, stores map[string]store.Store, client store.Client, refuses func(store string) bool,
	values placeholders,
) error {
	client.Password, client.Authority, client.Abort = r.password, r.authority.Authority, r.abort
	for _, definition := range r.system.Stores() {
		name, kind := definition.Name, kindOf(definition)
		if stores[name] == nil {
			continue
		}
		client.Refuses = func() bool { return refuses(name) }
		listener, err := stores[name].Listen(ctx, client)
		if err != nil {
			return err
		}
		if r.listeners[name] = listener; definition.Kind.Embedded {
			continue
		}
		serve := listener.Serve
		if r.isPrivate() && kind.Requested != nil && len(r.storesOf(kind)) > 1 && r.system.Stores().DefaultOf(kind.Name) == name {
			// Programs get its host in a variable, and may ask for another database there.
			serve = func(conn net.Conn) { go r.toStoreOf(kind, conn, name, kind.Ports[0]) }
		}
		address, err := r.network.Serve(name, kind.Ports[0], serve)
		if err != nil {
			return err
		}
		values.addStore(name, listener.URL(address))
		r.storeURLs[name] = listener.URL(address)
	}
	return nil
}

// storeEnvironment returns the variables by which programs find their stores, such as DATABASE_URL.
func (r *router) storeEnvironment() map[string]string {
	variables, authorityFile := map[string]string{}, r.authority.files.PEM
	if r.isPrivate() {
		authorityFile = ""
	}
	for _, kind := range all.Kinds {
		only := r.storeURLs[r.system.Stores().DefaultOf(kind.Name)]
		open := slices.DeleteFunc(r.storesOf(kind), func(each scenario.Store) bool { return r.storeURLs[each.Name] == nil })
		if len(open) == 1 { // a setup program may have only the one that it prepares
			only = r.storeURLs[open[0].Name]
		}
		if kind.Environment != nil {
			maps.Copy(variables, kind.Environment(only, authorityFile))
		}
	}
	if r.isPrivate() && r.system.HasOwnURL() {
		delete(variables, "DATABASE_URL")
	}
	return variables
}

// storePlaces returns where programs look for a system's stores: the usual ports of any host, and what system.yaml
// says.
func storePlaces(system *scenario.System) (places scenario.Places) {
	for _, definition := range system.Stores() {
		places = append(places, definition.Places...)
		for _, port := range kindOf(definition).Ports {
			places = append(places, scenario.Place{Port: port})
		}
	}
	return places
}

// kindAt returns the kind of store that usually listens on a port, or nil.
func kindAt(port uint16) *store.Kind {
	for _, kind := range all.Kinds {
		if slices.Contains(kind.Ports, port) {
			return kind
		}
	}
	return nil
}

// toStore handles connections that speak the protocol of a store, whatever their address.
func (r *router) toStore(conn *network.Connection) bool {
	if len(conn.Peek(1)) == 0 && len(r.storesOf(kindAt(conn.Port))) > 0 {
		_ = conn.Close() // the worker exited before it sent anything, such as a cancel request
		return true
	}
	for _, kind := range all.Kinds {
		if kind.Recognize != nil && kind.Recognize(conn.Peek) {
			r.toStoreOf(kind, conn, conn.Host, conn.Port)
			return true
		}
	}
	return false
}

// toGreetingStore handles connections to a kind of store whose server speaks first. Only the address identifies them.
func (r *router) toGreetingStore(conn *network.Connection) bool {
	kind := kindAt(conn.Port)
	for _, each := range r.system.Stores() {
		if slices.ContainsFunc(each.Places, func(place scenario.Place) bool {
			return place.Port != 0 && place.Matches(conn.Host, conn.Port)
		}) {
			kind = kindOf(each)
		}
	}
	if kind == nil || kind.Recognize != nil {
		return false
	}
	r.toStoreOf(kind, conn, conn.Host, conn.Port)
	return true
}

func (r *router) storesOf(kind *store.Kind) []scenario.Store {
	return slices.DeleteFunc(r.system.Stores(), func(each scenario.Store) bool { return kindOf(each) != kind })
}

// toStoreOf leads a connection to the store of its kind. If the system has several, the address and the name that the
// client asks for decide which one is meant.
func (r *router) toStoreOf(kind *store.Kind, conn net.Conn, host string, port uint16) {
	client, meant := conn, r.system.Stores().DefaultOf(kind.Name)
	refused := RefusedConnection{Host: host, Port: port, Store: kind}
	if len(r.storesOf(kind)) > 1 && kind.Requested != nil {
		var err error
		if client, refused.Database, err = kind.Requested(context.Background(), conn, r.authority.Authority); err != nil {
			_ = conn.Close()
			return
		}
	}
	for _, each := range slices.Backward(r.storesOf(kind)) {
		if each.Places.MatchDatabase(host, port, refused.Database) || kind.Requested == nil && each.Places.Match(host, port) {
			meant = each.Name
		}
	}
	if listener := r.listeners[meant]; listener != nil {
		listener.Serve(client)
		return
	}
	r.refuse(refused)
	network.Reset(conn)
}

// usesStores reports whether the worker has connected to a store, or may have to a sidecar.
func (r *router) usesStores() bool {
	for _, listener := range r.listeners {
		if listener.Activity().Connections > 0 {
			return true
		}
	}
	return slices.ContainsFunc(r.system.Programs.Entries, func(p yaml.Entry[scenario.Program]) bool { return p.Value.Sidecar })
}

// problems returns what has gone wrong on the worker's connections to stores and, without HTTP, to other programs.
func (r *router) problems() store.Problems {
	total := store.Problems{Unparsed: r.proxy.Errors()}
	for _, name := range slices.Sorted(maps.Keys(r.listeners)) {
		each := r.listeners[name].Problems()
		total.Violations = append(total.Violations, each.Violations...)
		total.Doubts = append(total.Doubts, each.Doubts...)
		total.Unparsed = append(total.Unparsed, each.Unparsed...)
	}
	return total
}

// lingers reports whether closeListeners waits for a request that a server is busy with, or sleeps in.
func (r *router) lingers() bool {
	for _, listener := range r.listeners {
		if listener.Activity().Lingers {
			return true
		}
	}
	return false
}

// giveUp makes closeListeners end requests that still run.
func (r *router) giveUp() {
	for _, listener := range r.listeners {
		if patient, ok := listener.(store.Patient); ok {
			patient.GiveUp()
		}
	}
}

// closeListeners waits until the servers have finished the requests of a worker that has ended.
func (r *router) closeListeners(ctx context.Context) error {
	var failures []error
	for _, name := range slices.Sorted(maps.Keys(r.listeners)) {
		failures = append(failures, r.listeners[name].Close(ctx))
	}
	return errors.Join(append(failures, r.proxy.Close(ctx))...)
}

// RefusedConnection is a connection that lostreply has refused: system.yaml has nothing for its address, or the worker
// does not trust the fake there.
type RefusedConnection struct {
	Host    string
	Port    uint16
	Request history.Command // the method and the path of its first call; empty unless the worker spoke HTTP
	Key     string          // the name of the header with an idempotency key; empty if there was none
	GRPC    bool
	Near    string // a host in system.yaml that is spelled almost like this one; empty if there is none
	// Store is the kind of store that the worker wanted, or nil. Database is the name that it asked for, if that mattered.
	Store    *store.Kind
	Database string
	// Distrust is why the worker refused the fake's certificate; empty if it did not.
	Distrust string
}

// String formats the connection for messages: hooks.slack.com:443 (POST /services/T1).
func (c RefusedConnection) String() string {
	text := net.JoinHostPort(c.Host, strconv.Itoa(int(c.Port)))
	switch {
	case c.Request.Verb != "":
		text += " (" + c.Request.Label() + ")"
	case c.Database != "":
		text += " (database " + c.Database + ")"
	case c.Store != nil:
		text += " (" + c.Store.Name + ")"
	}
	return text
}

// yamlAddress formats the address as system.yaml does.
func (c RefusedConnection) yamlAddress() string {
	if strings.Contains(c.Host, ":") {
		return c.Host // system.yaml writes an IPv6 address without a port
	}
	return net.JoinHostPort(c.Host, strconv.Itoa(int(c.Port)))
}

// problem says what went wrong. The text follows the worker's name.
func (c RefusedConnection) problem() string {
	if c.Distrust != "" {
		return fmt.Sprintf("did not trust %s (%s)", c, c.Distrust)
	}
	return fmt.Sprintf("called %s, which has no fake", c)
}

// installCommands has the command that downloads packages from each domain.
var installCommands = map[string]string{
	"npmjs.org": "npm install", "yarnpkg.com": "yarn install", "golang.org": "go build", "pypi.org": "pip install",
	"rubygems.org": "bundle install", "crates.io": "cargo build", "maven.apache.org": "mvn package",
}

// Installs returns a command such as "npm install" if the connection was to a package registry; otherwise "".
func (c RefusedConnection) Installs() string {
	for domain, command := range installCommands {
		if strings.HasSuffix(c.Host, "."+domain) || c.Host == domain {
			return command
		}
	}
	return ""
}

// sidecarServers lists queues and databases that are no stores, by their usual port or the first part of their host.
var sidecarServers = map[string]string{
	"9092": "Kafka", "9093": "Kafka", "9094": "Kafka", "9096": "Kafka", "9098": "Kafka", "29092": "Kafka", "kafka": "Kafka",
	"27017": "MongoDB", "27018": "MongoDB", "27019": "MongoDB", "mongo": "MongoDB", "mongodb": "MongoDB",
	"4222": "NATS", "1883": "MQTT", "7233": "Temporal", "pubsub": "Google Pub/Sub",
}

// SidecarAdvice is the remedy for RefusedConnection.NeedsSidecar.
const SidecarAdvice = "run the server as a sidecar, as lostreply's examples/sidecar/system.yaml does"

// NeedsSidecar returns a name such as "Kafka" if the connection was to a well-known server that is no store; otherwise "".
func (c RefusedConnection) NeedsSidecar() string {
	first, _, _ := strings.Cut(c.Host, ".")
	return cmp.Or(sidecarServers[strconv.Itoa(int(c.Port))], sidecarServers[first])
}

// remedy says what the user can do about the refused connection.
func (c RefusedConnection) remedy() string {
	method, path := c.Request.Verb, c.Request.Object
	switch {
	case c.Distrust != "":
		return "it has its own CA bundle, or pins a certificate: have it trust the file that SSL_CERT_FILE names"
	case c.Near != "":
		return fmt.Sprintf("system.yaml has `host: %s`: did you mean %s?", c.Near, c.Host)
	case c.Installs() != "":
		return fmt.Sprintf("it wants to download a package: run `%s` first, and start what that installs", c.Installs())
	case c.Store != nil:
		return c.Store.Advice(strings.TrimSuffix(c.yamlAddress()+"/"+c.Database, "/"))
	case c.NeedsSidecar() != "" && method == "":
		return fmt.Sprintf("that is %s: %s, or put `ignore: [%s]` in system.yaml", c.NeedsSidecar(), SidecarAdvice,
			c.yamlAddress())
	case c.GRPC:
		return fmt.Sprintf("add to services `NAME: {host: %s, proto: FILE}`, with the .proto file of that service, or put "+
			"`ignore: [%s]` in system.yaml", c.Host, c.yamlAddress())
	case method != "":
		if service := scenario.ReadyMadeAt(c.Host, c.Port); service != "" {
			return fmt.Sprintf("put `services: {%s: {}}` in system.yaml: it is a ready-made service", service)
		}
		return fmt.Sprintf("add to services `NAME: {host: %s, calls: {%s}}`, or put `ignore: [%s]` in system.yaml",
			c.Host, fakes.SuggestCallLine(method, path, c.Key), c.yamlAddress())
	case scenario.ReadyMadeAt(c.Host, c.Port) == scenario.MailName:
		return fmt.Sprintf("put `services: {%s: {}}` in system.yaml: it is a ready-made mail server", scenario.MailName)
	}
	if c.Host == "localhost" {
		return fmt.Sprintf("put `ignore: [%s]` in system.yaml, or add the program that listens there, with "+
			"`sidecar: true`", c.yamlAddress())
	}
	return fmt.Sprintf("put `ignore: [%s]` in system.yaml, or, if it speaks HTTP, add a service with "+
		"`host: %s`", c.yamlAddress(), c.yamlAddress())
}

// refuse records a refused connection, unless system.yaml ignores its address. A client is not under test, so its calls
// to the world don't count either: a browser looks for updates at a dozen hosts, and at others in the next run.
func (r *router) refuse(refused RefusedConnection) {
	if r.resends() != nil && refused.Store == nil && !(scenario.Place{Host: refused.Host}).IsLocal() {
		return
	}
	for _, service := range r.system.Services.Entries {
		for _, place := range service.Value.Host {
			if edits := levenshtein.ComputeDistance(refused.Host, place.Host); edits == 1 || edits == 2 {
				refused.Near = place.Host
			}
		}
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if !r.system.Ignore.Match(refused.Host, refused.Port) && !slices.Contains(r.refused, refused) {
		r.refused = append(r.refused, refused)
		select {
		case r.onRefused <- struct{}{}:
		default:
		}
	}
}

// refusedConnections returns the worker's refused connections. These include connections to localhost ports on which
// nobody listened.
func (r *router) refusedConnections() []RefusedConnection {
	if private, ok := r.network.(*network.Private); ok {
		for _, port := range private.Refused() {
			if _, inSystem := r.peers.listeningAt("localhost", port); !inSystem {
				// No bytes were sent, so go by the port.
				r.refuse(RefusedConnection{Host: "localhost", Port: port, Store: kindAt(port)})
			}
		}
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return slices.Clone(r.refused)
}

// RefusedConnections returns the connections of all workers that lostreply has refused, each once.
func (fx *Fixture) RefusedConnections() []RefusedConnection {
	var all []RefusedConnection
	for _, worker := range fx.Workers() {
		for _, refused := range worker.refusedConnections() {
			if !slices.Contains(all, refused) {
				all = append(all, refused)
			}
		}
	}
	return append(all, otherDatabase(fx.aborted)...)
}

// otherDatabase returns the connection for which a context has ended, if its cause is a store.OtherDatabase.
func otherDatabase(ctx context.Context) []RefusedConnection {
	other, ok := errors.AsType[store.OtherDatabase](context.Cause(ctx))
	if !ok {
		return nil
	}
	return []RefusedConnection{{Store: kindNamed(other.Kind), Database: other.Second}}
}

// UntilUnknownCall returns a context that also ends when a worker makes a call for which there is no fake, or which the
// fake does not know.
func (fx *Fixture) UntilUnknownCall(ctx context.Context) (context.Context, context.CancelFunc) {
	// The kernel does not say when it refuses a connection to localhost, and to ask it costs a millisecond.
	const askEvery = 500 * time.Millisecond
	ctx, stop := context.WithCancel(ctx)
	stray := fx.gate.Watch(func(e history.Event) bool { return e.Call != nil && e.Call.Kind == history.StrayCall })
	go func() {
		defer stop()
		for ctx.Err() == nil && !isClosed(stray) && len(fx.RefusedConnections()) == 0 {
			pause, cancel := clock.WithDeadline(ctx, askEvery)
			select {
			case <-pause.Done():
			case <-stray:
			case <-fx.refused:
			}
			cancel()
		}
	}()
	return ctx, stop
}
