package run

import (
	"context"
	"errors"
	"fmt"

	"lostreply/fakes"
	"lostreply/harness/proxy"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store"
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
	go worker.watch(fx.context)
	return worker, awaitReady(ctx, worker, &definition)
}

// prepare opens the worker's stores and services, and returns what to execute.
func (fx *Fixture) prepare(
	ctx context.Context, worker *Worker, program *scenario.Program, arguments yaml.Map[yaml.Value],
) (process.Spec, error) {
	client := store.Client{Worker: worker.Name, Incarnation: worker.Incarnation, Gate: fx.gate}
	refuses := func(database string) bool { return fx.refusals.refuses(worker.currentName(), database) }
	if err := worker.listen(fx.context, fx.Stores.byName, client, refuses, worker.values); err != nil {
		return process.Spec{}, err
	}
	if err := fx.openServices(worker, program); err != nil {
		return process.Spec{}, err
	}
	worker.values[scenario.ScratchName] = fx.scratch
	spec, err := worker.spec(ctx, fx.scenario, arguments, worker.values, fx.scenario.RunsInContainer(worker.id()))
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
	worker.proxy = proxy.New(fx.context, proxy.Config{
		Worker: name, Incarnation: worker.Incarnation, Gate: fx.gate, Named: fx.scenario.Labels(),
	})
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
