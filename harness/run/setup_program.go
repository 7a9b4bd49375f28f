package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"lostreply/fakes"
	"lostreply/harness/clock"
	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/proxy"
	"lostreply/harness/sandbox"
	"lostreply/harness/sandbox/network"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store"
)

// holdNothing is the gate's policy for setup programs: they run before the scenario.
type holdNothing struct{}

// Decide lets every event pass.
func (holdNothing) Decide(history.Event) *fault.Breakpoint { return nil }

// prepareStore lets the driver prepare a store. Its setup programs get the other kinds of stores too, which they may need
// to start at all, and the databases with the same setup that they can ask for by name. What they write there does not
// reach the scenario. So a program that makes the tables of several databases runs once for each.
func (shared *Shared) prepareStore(
	ctx context.Context, s *scenario.Scenario, definition scenario.Store, t *Timeline,
) (err error) {
	var siblings, strangers []scenario.Store
	hasName := func(place scenario.Place) bool { return place.Database != "" }
	for _, other := range s.System.Stores() {
		hasSetup := len(other.Setup) > 0
		sharesSetup := hasSetup && slices.Equal(scenario.Names(other.Setup).Values(), scenario.Names(definition.Setup).Values())
		switch other.Setup = nil; {
		case other.Name == definition.Name || other.Kind.Embedded || hasSetup && !sharesSetup:
		case other.Kind != definition.Kind:
			strangers = append(strangers, other)
		case sharesSetup && slices.ContainsFunc(slices.Concat(other.Places, definition.Places), hasName):
			siblings = append(siblings, other)
		}
	}
	var own Stores
	cleanUp := context.WithoutCancel(ctx)
	defer func() { err = errors.Join(err, own.close(cleanUp)) }()
	spec := shared.storeSpec(s, definition, t)
	if spec.Saved == "" && shared.filesOfSetup(shared.setupKey(s, definition.Name)) == nil {
		// A driver can start none while it prepares.
		if err := own.start(ctx, shared, t, "setup:"+shared.nameRun(s), false, siblings); err != nil {
			return err
		}
	}
	spec.RunSetup = func(ctx context.Context, program string, target store.Store) error {
		var others Stores
		err := others.start(ctx, shared, t, "setup:"+shared.nameRun(s), false, strangers)
		if err == nil {
			stores := map[string]store.Store{definition.Name: target}
			maps.Copy(stores, own.byName)
			maps.Copy(stores, others.byName)
			err = shared.runSetupProgram(ctx, s, definition, program, stores, t)
		}
		return errors.Join(err, others.close(cleanUp))
	}
	return shared.drivers.byKind[kindOf(definition)].Prepare(ctx, spec)
}

// runSetupProgram runs one of the system's programs, such as a migration, on a store that becomes a template.
func (shared *Shared) runSetupProgram(
	ctx context.Context, s *scenario.Scenario, definition scenario.Store, program string, stores map[string]store.Store,
	t *Timeline,
) (err error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	run := "setup:" + shared.nameRun(s)
	key := shared.setupKey(s, definition.Name)
	var earlier []sandbox.Layer
	if definition.Setup[0].Value != program {
		earlier = shared.filesOfSetup(key)
	}
	box, err := shared.openSandbox(ctx, s.System, earlier)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, box.Close()) }()
	routes, err := shared.connect(ctx, box, t, program, &peers{}, stop)
	if err != nil {
		return err
	}
	defer routes.disconnect()
	client := store.Client{Worker: program, Incarnation: 1, Gate: fault.New(holdNothing{})}
	defer routes.fakeAll(client.Gate)()
	routes.proxy = proxy.New(ctx, proxy.Config{Worker: program, Gate: client.Gate})
	defer func() { err = errors.Join(err, finishRequests(ctx, routes, err == nil)) }()
	values := newPlaceholders(program)
	if err := routes.listen(ctx, stores, client, func(string) bool { return false }, values); err != nil {
		return err
	}
	spec, err := routes.spec(ctx, s, yaml.Map[yaml.Value]{}, values, false)
	if err != nil {
		return err
	}
	spec.Name = "setup program " + program
	spec.Marker = process.Marker(shared.runID, run+":"+program, 1)
	err = runToCompletion(ctx, spec, t)
	for _, call := range otherDatabase(ctx) {
		shared.wantedBySetup.Store(s.System, call)
		return context.Cause(ctx)
	}
	if err == nil { // then its refused calls did no harm
		written, err := box.Save()
		shared.setupFiles.Store(key, slices.Concat(earlier, written))
		return err
	}
	if full := whyFull(box, err.Error()); full != nil {
		return full
	}
	for _, call := range routes.refusedConnections() {
		if call.Store != nil {
			shared.wantedBySetup.Store(s.System, call)
		}
		err = errors.Join(err, fmt.Errorf("it %s: %s", call.problem(), call.remedy()))
	}
	for _, violation := range routes.problems().Violations {
		err = errors.Join(err, errors.New("it "+violation))
	}
	return concealedError{err, s.Secrets().WithPasswords(routes.password)}
}

// anyHost is the key in router.services for the fake of all hosts that are in no service. No service has this name.
const anyHost = "any host"

// fakeAll gives a setup program fakes of its own, because a migration often starts the whole application. Its calls are
// not tested, so any HTTP call is accepted.
func (r *router) fakeAll(gate *fault.Gate) (closeAll func()) {
	var all []*fakes.Service
	add := func(name string, service scenario.Service) {
		service.Calls.Entries = slices.Clone(service.Calls.Entries)
		for _, method := range []string{http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete} {
			var call scenario.Call
			call.SetMethod(method, scenario.Strings{"/*"})
			service.Calls.Set("any "+method, call)
		}
		fake := fakes.New(name, service, nil, gate)
		all = append(all, fake)
		r.services[name], _ = fake.NewServer(r.program, 1) // the first server of a new service can't fail
	}
	add(anyHost, scenario.Service{})
	for _, service := range r.system.Services.Entries {
		add(service.Name, service.Value)
	}
	return func() {
		for _, fake := range all {
			fake.Close()
		}
	}
}

// toAnyHost handles a setup program's HTTP connections to unknown hosts. A package registry stays refused: its client
// explains that better than a made-up reply.
func (r *router) toAnyHost(conn *network.Connection) bool {
	fake := r.services[anyHost]
	if fake == nil || (RefusedConnection{Host: conn.Host}).Installs() != "" ||
		r.system.Ignore.Match(conn.Host, conn.Port) || !fakes.IsHTTP(conn.Peek) {
		return false
	}
	r.shared.options.Log(r.time.scenario.Secrets().Conceal(
		fmt.Sprintf("the setup calls %s, and gets a made-up reply", conn.Host)))
	fake.Serve(conn)
	return true
}

// StoreWantedBySetup returns a connection of a setup program to a kind of store that the system lacks, if any.
func (shared *Shared) StoreWantedBySetup(system *scenario.System) (RefusedConnection, bool) {
	found, _ := shared.wantedBySetup.Load(system)
	call, ok := found.(RefusedConnection)
	return call, ok
}

// finishRequests closes the listeners of a program that has ended. If patient is true, its last requests may finish.
func finishRequests(ctx context.Context, routes *router, patient bool) error {
	var closeErr, waitErr error
	closed, t := make(chan struct{}), routes.time
	go func() {
		defer close(closed)
		closeErr = routes.closeListeners(context.WithoutCancel(ctx))
	}()
	if patient {
		ctx, cancel := clock.WithDeadline(ctx, t.scenario.StepTimeout())
		defer cancel()
		t.isEnding = func() bool { return !isClosed(closed) && !routes.lingers() }
		if err := t.await(ctx, closed); err != nil {
			waitErr = fmt.Errorf("it ended, but its requests have not finished: %w", err)
		}
	}
	routes.giveUp()
	<-closed
	return errors.Join(waitErr, closeErr)
}

// setupTimeout bounds a setup program in real time. It may build and migrate a large application. One that only waits
// runs out of virtual time sooner.
const setupTimeout = time.Hour

// runToCompletion runs a program, and returns an error unless it exits with status 0.
func runToCompletion(ctx context.Context, spec process.Spec, t *Timeline) error {
	group, err := process.Start(ctx, spec)
	if err != nil {
		return err
	}
	ctx, cancel := clock.WithDeadline(ctx, max(setupTimeout, t.scenario.StepTimeout()))
	defer cancel()
	t.isEnding = group.IsEnding
	if err := t.await(ctx, group.Ended()); err != nil {
		return errors.Join(fmt.Errorf("it did not end: %w", err), group.KillIfAlive(context.WithoutCancel(ctx)))
	}
	ending := group.Ending()
	if ending.Signal == "" && ending.Exit == 0 {
		return nil
	}
	var last []string
	for _, line := range group.LastLines(20) {
		last = append(last, "  "+line.Printable())
	}
	return fmt.Errorf("it ended with %s; its last lines:\n%s", ending, strings.Join(last, "\n"))
}
