package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"lostreply/fakes"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store/postgres/wire"
)

// Launch starts a worker: its first incarnation, or the next one. It returns when the worker is ready, as `ready` in
// system.yaml defines it. Each incarnation gets its own listeners for databases and services. That is how lostreply
// knows which incarnation an event belongs to.
func (fx *Fixture) Launch(ctx context.Context, program, name string, arguments yaml.Map[yaml.Value]) (*Worker, error) {
	definition := fx.shared.programOf(fx.scenario, program)
	routes, err := fx.shared.connect(ctx, fx.sandbox, fx.system, program, &fx.peers, fx.abort)
	if err != nil {
		return nil, fmt.Errorf("start worker %s: %w", name, err)
	}
	worker := fx.newWorker(program, name, routes)
	spec, err := fx.prepare(ctx, worker, &definition, arguments)
	if err != nil {
		err = fmt.Errorf("start worker %s: %w", name, err)
	} else {
		worker.Command = append([]string{spec.Path}, spec.Args...)
		if fx.scenario.IsScheduled(worker.id()) {
			fx.scheduler.Schedule(worker.id())
		}
		worker.group, err = process.Start(ctx, spec)
	}
	if err != nil {
		worker.disconnect()
		worker.closeServices()
		return nil, errors.Join(err, worker.closeListeners(ctx))
	}
	fx.addWorker(worker)
	go worker.watch(fx.context)
	return worker, fx.awaitReady(ctx, worker, &definition)
}

// prepare opens the worker's databases, Redis and services, and returns what to execute.
func (fx *Fixture) prepare(
	ctx context.Context, worker *Worker, program *scenario.Program, arguments yaml.Map[yaml.Value],
) (process.Spec, error) {
	if err := fx.openListeners(worker); err != nil {
		return process.Spec{}, err
	}
	if err := worker.openProxy(); err != nil {
		return process.Spec{}, err
	}
	if err := fx.openServices(worker, program); err != nil {
		return process.Spec{}, err
	}
	worker.values[scenario.ScratchName] = fx.scratch
	spec, err := worker.spec(ctx, fx.scenario, fx.system.OnlyDatabase(), arguments, worker.values,
		fx.scenario.RunsInContainer(worker.id()))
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
	if routes.isPrivate() {
		worker.services[otherPrograms] = fakes.NewPeerServer(name, worker.Incarnation, fx.gate)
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

// openListeners opens a listener for each database, and adds its address to the worker's values.
func (fx *Fixture) openListeners(worker *Worker) error {
	for _, name := range slices.Sorted(maps.Keys(fx.databases)) {
		database := fx.databases[name]
		definition, _ := fx.system.Databases.Get(name)
		listener, err := wire.New(fx.context, wire.Config{
			Worker: worker.Name, Incarnation: worker.Incarnation, Database: name,
			Password: worker.password, Login: database.login(), OnDatabaseName: worker.checkDatabaseName,
			Dial: database.dial,
			Gate: fx.gate, Authority: worker.authority.Authority,
			Events: fx.namedEvents(name), Ignore: definition.Ignore,
			Terminate: database.terminate, Wrote: database.wrote,
			Observe:  func(statement wire.Statement) { fx.statements.noteStatement(name, statement) },
			OnParams: func(bound []wire.BoundParam) { fx.statements.noteBound(name, bound) },
		})
		if err != nil {
			return err
		}
		worker.dbListeners[name] = listener
		fx.refuseAtStart(worker.Name, name, listener)
		if fx.statements.wasAdvanced(name) || fx.scenario.DiscoveryOnly {
			listener.WatchParams()
		}
		address, err := worker.network.Serve(name, wire.Port, listener.Serve)
		if err != nil {
			return err
		}
		worker.values.addDatabase(name, listener.URL(address))
	}
	return nil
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

// namedEvents returns the named events of a database: those in system.yaml, and the labels that the scenario uses as
// names.
func (fx *Fixture) namedEvents(database string) []wire.NamedEvent {
	var names []wire.NamedEvent
	for _, entry := range fx.system.Events.Entries {
		if fx.system.DatabaseOf(entry.Value.Database) != database {
			continue
		}
		names = append(names, wire.NamedEvent{
			Name: entry.Name, Contains: entry.Value.Contains, Label: entry.Value.Label,
			Params: parameters(entry.Value.Params),
		})
	}
	for _, label := range fx.scenario.Labels() {
		names = append(names, wire.NamedEvent{Name: label, Label: label})
	}
	return names
}

// parameters returns the values that bound parameters must have, by number. The loader has checked the numbers.
func parameters(given yaml.Map[yaml.Value]) map[int]string {
	if given.Len() == 0 {
		return nil
	}
	values := make(map[int]string, given.Len())
	for _, entry := range given.Entries {
		if number, err := strconv.Atoi(entry.Name); err == nil {
			values[number] = entry.Value.Source
		}
	}
	return values
}
