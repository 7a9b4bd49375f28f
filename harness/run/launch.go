package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"lostreply/fakes"
	"lostreply/harness/history"
	"lostreply/harness/proxy"
	"lostreply/harness/sandbox/network/trust"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store"
	"lostreply/harness/store/all"
)

// Launch starts a worker for each name, all at once: its first incarnation, or the next one. Unless early is true, it
// returns when they are ready, as `ready` in system.yaml defines it.
func (fx *Fixture) Launch(
	ctx context.Context, program string, names []string, arguments yaml.Map[yaml.Value], early bool,
) ([]*Worker, error) {
	fx.observer.look(nil)
	fx.Time.spend(callTime)
	started := make([]*Worker, len(names))
	var group errgroup.Group
	for i, name := range names {
		group.Go(func() (err error) {
			started[i], err = fx.start(ctx, program, name, arguments)
			return err
		})
	}
	if err := group.Wait(); err != nil || early {
		return started, err
	}
	return started, awaitReady(ctx, started)
}

// start starts one worker. Each incarnation gets its own listeners for databases and services. That is how lostreply
// knows which incarnation an event belongs to.
func (fx *Fixture) start(ctx context.Context, program, name string, arguments yaml.Map[yaml.Value]) (*Worker, error) {
	definition := fx.shared.programOf(fx.scenario, program)
	routes, err := fx.shared.connect(ctx, fx.sandbox, fx.Time, program, &fx.peers, fx.abort)
	if err != nil {
		return nil, fmt.Errorf("start worker %s: %w", name, err)
	}
	routes.onRefused = fx.refused
	worker := fx.newWorker(program, name, routes)
	spec, err := fx.prepare(ctx, worker, &definition, arguments)
	if err != nil {
		err = fmt.Errorf("start worker %s: %w", name, err)
	} else {
		worker.Command = append([]string{spec.Path}, spec.Args...)
		if fx.scenario.IsScheduled(worker.id()) {
			fx.Schedule.scheduler.Schedule(worker.id())
		}
		worker.group, err = process.Start(ctx, spec)
	}
	if err != nil {
		worker.disconnect()
		worker.closeServices()
		return nil, errors.Join(err, worker.closeListeners(ctx))
	}
	fx.addWorker(worker)
	fx.observer.wake(worker.originalID)
	go worker.watch(fx.context)
	return worker, nil
}

// prepare opens the worker's stores and services, and returns what to execute.
func (fx *Fixture) prepare(
	ctx context.Context, worker *Worker, program *scenario.Program, arguments yaml.Map[yaml.Value],
) (process.Spec, error) {
	client := store.Client{Worker: worker.Name, Incarnation: worker.Incarnation, Gate: fx.gate}
	refuses := func(name string) bool {
		return fx.refusals.refuses(worker.currentName(), name) ||
			worker.Incarnation > 0 && fx.Outages.refuses(name, func(o *Outage) bool { return o.Down })
	}
	if err := worker.listen(fx.context, fx.Stores.byName, client, refuses, worker.values); err != nil {
		return process.Spec{}, err
	}
	if err := fx.openServices(worker, program); err != nil {
		return process.Spec{}, err
	}
	worker.values[scenario.ScratchName] = fx.Files.scratch
	spec, err := worker.spec(ctx, fx.scenario, arguments, worker.values, fx.scenario.RunsInContainer(worker.id()))
	spec.Env = fx.withClassArchive(spec.Env, worker.Program)
	spec.Name = "worker " + worker.Name
	spec.Marker = process.Marker(fx.shared.runID, fx.name+":"+worker.Name, worker.Incarnation)
	return spec, err
}

func (fx *Fixture) newWorker(program, name string, routes *router) *Worker {
	fx.mutex.Lock()
	defer fx.mutex.Unlock()
	worker := &Worker{
		Name: name, Incarnation: 1, Program: program, router: routes, values: newPlaceholders(name), fixture: fx,
		after: fx.Recorded(), ended: make(chan struct{}), done: make(chan struct{}),
	}
	if definition, _ := fx.system.Programs.Get(program); definition.Sidecar {
		worker.Incarnation = 0
	} else if previous := fx.current[name]; previous != nil {
		worker.Incarnation = previous.Incarnation + 1
	}
	worker.originalID = worker.id()
	routes.isFirstStart.Store(worker.Incarnation == 1)
	worker.proxy = proxy.New(fx.context, proxy.Config{
		Worker: name, Incarnation: worker.Incarnation, Gate: fx.gate, Named: fx.scenario.Labels(),
	})
	if routes.isPrivate() {
		worker.services[otherPrograms] = fakes.NewPeerServer(name, worker.Incarnation, fx.gate)
		worker.services[otherPrograms].Labels = fx.scenario.Labels()
		if resends := routes.resends(); resends != nil {
			client := &fakes.Client{Resends: *resends, Time: fx.Time, Work: fx.Time.work}
			if turn := fx.Turn; turn != nil {
				client.Turn = func(nth int) fakes.Turn { return turn(name, nth) }
			}
			worker.services[otherPrograms].Client = client
		}
	}
	return worker
}

// addWorker registers a started worker as the latest incarnation with its name.
func (fx *Fixture) addWorker(worker *Worker) {
	fx.mutex.Lock()
	defer fx.mutex.Unlock()
	if worker.Incarnation == 0 {
		fx.sidecars = append(fx.sidecars, worker)
		return
	}
	fx.workers = append(fx.workers, worker)
	fx.current[worker.Name] = worker
}

// openServices opens a server for each service that the worker can reach: its program uses the service's ${NAME.url},
// or calls the service's host in a private network. It adds the addresses to the worker's values.
func (fx *Fixture) openServices(worker *Worker, program *scenario.Program) error {
	for _, service := range fx.system.Services.Entries {
		name := service.Name
		if !program.UsesPlaceholder(name+".url") && (len(service.Value.Host) == 0 || !worker.isPrivate()) {
			continue
		}
		server, err := fx.services[name].NewServer(worker.Name, worker.Incarnation)
		if err != nil {
			return err
		}
		worker.services[name] = server
		scheme, port := "http", uint16(80)
		if name == scenario.MailName {
			scheme, port = "smtp", 25
		}
		address, err := worker.network.Serve(name, port, server.Serve)
		if err != nil {
			return err
		}
		worker.values[name+".url"] = scheme + "://" + address
	}
	return nil
}

// placeholders has the value of each placeholder, such as ${main.url}, for one incarnation of a worker.
type placeholders map[string]string

// authorityFileKey is the key in placeholders for the path of the run's certificate authority.
const authorityFileKey = "lostreply.authority"

// newPlaceholders returns placeholders that have only the worker's name.
func newPlaceholders(worker string) placeholders { return placeholders{scenario.WorkerName: worker} }

// addStore adds ${NAME.url}, ${NAME.host} and so on for a store.
func (v placeholders) addStore(name string, address *url.URL) {
	password, _ := address.User.Password()
	maps.Copy(v, placeholders{
		name + ".url": address.String(), name + ".host": address.Hostname(), name + ".port": address.Port(),
		name + ".user": address.User.Username(), name + ".password": password,
		name + ".name": strings.TrimPrefix(address.Path, "/"),
	})
}

// addArguments adds ${args.NAME} for each argument of a program.
func (v placeholders) addArguments(arguments map[string]string) {
	for name, value := range arguments {
		v["args."+name] = value
	}
}

// choosePorts adds a free port of 127.0.0.1 for each ${port.NAME} that a program uses.
func (v placeholders) choosePorts(program *scenario.Program) error {
	var texts []string
	for _, word := range program.Command {
		texts = append(texts, word.Value)
	}
	for _, variable := range program.Env.Entries {
		texts = append(texts, variable.Value.Value)
	}
	if program.Ready != nil {
		texts = append(texts, program.Ready.HTTP.Value)
	}
	for _, name := range scenario.Placeholders(strings.Join(texts, "\n")) {
		if !strings.HasPrefix(name, "port.") || v[name] != "" {
			continue
		}
		port, err := freePort()
		if err != nil {
			return fmt.Errorf("find a free port for ${%s}: %w", name, err)
		}
		v[name] = port
	}
	return nil
}

// freePort returns an unused port, from below the range in which Linux picks ports by itself. Linux could give a port
// in that range to another program before the worker listens on it.
func freePort() (port string, err error) {
	const first, count, tries = 10000, 20000, 100
	for range tries {
		port = strconv.Itoa(first + rand.IntN(count))
		var listener net.Listener
		if listener, err = net.Listen("tcp", "127.0.0.1:"+port); err == nil {
			return port, listener.Close()
		}
	}
	return "", err
}

// commandSpec returns what to execute: the program's command with its arguments, its folder and its environment
// variables. The caller adds the other fields.
//
// The argument stores has the variables by which the program finds its stores. If private is true, the program runs in
// a private network and can't reach real services. So it may safely inherit lostreply's environment variables.
func commandSpec(
	system *scenario.System, program *scenario.Program, arguments []string, values placeholders,
	stores map[string]string, private bool,
) (process.Spec, error) {
	command, err := commandLine(program, arguments, values)
	if err != nil {
		return process.Spec{}, err
	}
	environment := standardEnvironment(values, private)
	maps.Copy(environment, stores)
	maps.Copy(environment, program.ComposeEnv)
	for _, variable := range program.Env.Entries {
		value, err := scenario.Expand(variable.Value.Value, values)
		if err != nil {
			return process.Spec{}, fmt.Errorf("environment %s: %w", variable.Name, err)
		}
		environment[variable.Name] = value
	}
	folder, err := filepath.Abs(system.Path(program.Folder.Value))
	if err != nil {
		return process.Spec{}, fmt.Errorf("working directory: %w", err)
	}
	if private {
		environment["PWD"] = folder // otherwise it would inherit the caller's folder
	}
	return process.Spec{
		Path: command[0], Args: command[1:], Dir: folder, Env: environmentOf(private, environment),
	}, nil
}

// environmentOf returns all environment variables of a program: the overrides, and those that it inherits.
func environmentOf(private bool, overrides map[string]string) []string {
	if private {
		return process.InheritedEnvironment(overrides, all.Hides)
	}
	return process.Environment(overrides)
}

// commandLine returns a program's command. Arguments for which the command has no ${args.NAME} are added at its end, as
// --NAME=VALUE.
func commandLine(program *scenario.Program, arguments []string, values placeholders) ([]string, error) {
	referenced := map[string]bool{}
	var command []string
	for _, word := range program.Command {
		for _, name := range scenario.Placeholders(word.Value) {
			referenced[name] = true
		}
		expanded, err := scenario.Expand(word.Value, values)
		if err != nil {
			return nil, fmt.Errorf("command: %w", err)
		}
		command = append(command, expanded)
	}
	for _, name := range arguments {
		if !referenced["args."+name] {
			command = append(command, "--"+name+"="+values["args."+name])
		}
	}
	return command, nil
}

// standardEnvironment returns the environment variables that every program gets.
func standardEnvironment(values placeholders, private bool) map[string]string {
	environment := map[string]string{"LOSTREPLY_WORKER_NAME": values[scenario.WorkerName]}
	if file := values[authorityFileKey]; private {
		maps.Copy(environment, trust.Files{PEM: file}.Variables())
		// An application starts once for each run. The sandbox keeps this cache between runs, which saves a quarter.
		environment["NODE_COMPILE_CACHE"] = filepath.Join(os.TempDir(), "node-compile-cache")
	} else if file != "" { // no SSL_CERT_FILE: the program may also call real services
		environment["NODE_EXTRA_CA_CERTS"] = file
	}
	if folder := values[scenario.InstallName]; folder != "" {
		environment["NODE_PATH"] = filepath.Join(folder, "node_modules")
	}
	return environment
}

func awaitReady(ctx context.Context, workers []*Worker) error {
	for _, worker := range workers {
		if err := awaitOneReady(ctx, worker); err != nil {
			return err
		}
	}
	return nil
}

// awaitOneReady waits until a started worker is ready, as `ready` of its program says. A sidecar without `ready` is ready
// when it listens on a port.
func awaitOneReady(ctx context.Context, worker *Worker) error {
	program := worker.shared.programOf(worker.fixture.scenario, worker.Program)
	ready := program.Ready
	if ready == nil && program.Sidecar {
		ready = &scenario.Ready{Listens: true}
	}
	if ready == nil {
		return nil
	}
	var err error
	if (ready.Listens || ready.HTTP.Value != "") && worker.isPrivate() {
		err = awaitServer(ctx, worker)
	}
	switch {
	case err != nil || ready.Listens:
	case ready.Line != "":
		if err = worker.AwaitLine(ctx, ready.Line); err != nil {
			err = fmt.Errorf("it printed no line with %q: %w", ready.Line, err)
		}
	case ready.Event != "":
		err = awaitEvent(ctx, worker, ready.Event)
	default:
		err = awaitHTTP(ctx, worker, ready.HTTP.Value)
	}
	if err != nil {
		return Inconclusive{
			Reason: fmt.Sprintf("worker %s did not become ready: %v", worker.Name, err),
			Hints:  worker.LastLines(),
		}
	}
	worker.MarkActive()
	return nil
}

// awaitServer waits until a worker listens on a port.
func awaitServer(ctx context.Context, worker *Worker) error {
	if err := worker.time.await(ctx, worker.listening, worker.ended); err != nil {
		return fmt.Errorf("it is not listening on any port: %w", err)
	}
	if !isClosed(worker.listening) {
		return fmt.Errorf("it ended (%s) before it listened on any port", worker.Ending())
	}
	return nil
}

func awaitEvent(ctx context.Context, worker *Worker, name string) error {
	id := worker.id()
	wanted := func(e history.Event) bool { return e.WorkerID == id && e.Has(name) }
	happened := func() bool { return slices.ContainsFunc(worker.History().Events(), wanted) }
	next := worker.fixture.gate.Watch(wanted)
	if happened() {
		return nil
	}
	if err := worker.time.await(ctx, next, worker.ended); err != nil {
		return fmt.Errorf("no event %s: %w", name, err)
	}
	if !happened() {
		return fmt.Errorf("it ended (%s) before event %s", worker.Ending(), name)
	}
	return nil
}

// awaitHTTP waits until a GET succeeds.
func awaitHTTP(ctx context.Context, worker *Worker, url string) error {
	url, err := scenario.Expand(url, worker.values)
	if err != nil {
		return err
	}
	const shortestPause, pauseDivisor = 10 * time.Millisecond, 10
	last, began := "no reply yet", worker.time.Elapsed()
	for err == nil {
		var reply Reply
		if reply, err = probe(ctx, worker, url); err != nil {
			break
		}
		if reply.Status/100 == 2 {
			return nil
		}
		if last = reply.Origin; reply.Status != 0 {
			last = fmt.Sprint(reply.Status, " ", http.StatusText(reply.Status))
		}
		waited := worker.time.Elapsed() - began
		if err = worker.time.errAfter(waited); worker.HasEnded() {
			err = fmt.Errorf("it ended: %s", worker.Ending())
		}
		if err == nil {
			err = worker.time.pass(ctx, max(waited/pauseDivisor, shortestPause), false)
		}
	}
	return fmt.Errorf("GET %s: %w (last: %s)", url, err, last)
}

// probe sends a GET to a worker, and waits for the reply.
func probe(ctx context.Context, worker *Worker, url string) (Reply, error) {
	request, err := http.NewRequest(http.MethodGet, url, nil)
	if err != nil {
		return Reply{}, err
	}
	conn, err := worker.network.Dial(ctx, net.JoinHostPort(request.URL.Hostname(), cmp.Or(request.URL.Port(), "80")))
	if err != nil {
		return Reply{Origin: err.Error()}, context.Cause(ctx)
	}
	sent, _ := sendOnce(worker, request, conn)
	if err := worker.time.await(ctx, sent.replied); err != nil {
		return Reply{}, err
	}
	return sent.reply, nil
}

// StartSidecars starts the sidecars, and returns when all are ready. The context that it returns ends if a sidecar
// ends.
func (fx *Fixture) StartSidecars(ctx context.Context) (context.Context, error) {
	starting, cancel := fx.Time.WithDeadline(ctx, fx.scenario.StepTimeout())
	defer cancel()
	var err error
	for _, program := range fx.system.Programs.Entries {
		if program.Value.Sidecar && err == nil {
			_, err = fx.start(starting, program.Name, program.Name, yaml.Map[yaml.Value]{})
		}
	}
	if err == nil {
		err = awaitReady(starting, fx.sidecars)
	}
	ctx, abort := context.WithCancelCause(ctx)
	context.AfterFunc(fx.context, func() { abort(nil) }) // frees the context's resources after TearDown
	for _, sidecar := range fx.sidecars {
		go func() {
			<-sidecar.group.LeaderEnded()
			abort(fx.SidecarError())
		}()
	}
	return ctx, err
}

// SidecarError returns an Inconclusive if a sidecar has ended: the rest of the run proves nothing. It returns nil while
// all run.
func (fx *Fixture) SidecarError() error {
	for _, sidecar := range fx.sidecars {
		if sidecar.group.LeaderHasEnded() {
			<-sidecar.group.LeaderEnded() // before that, its exit status is not known
			return Inconclusive{Hints: sidecar.LastLines(), Reason: fmt.Sprintf(
				"sidecar %s ended in the middle of the scenario (%s)", sidecar.Name, sidecar.Ending())}
		}
	}
	return nil
}
