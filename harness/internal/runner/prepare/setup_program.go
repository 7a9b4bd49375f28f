package prepare

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/runner/route"
	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/internal/sandbox"
	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/internal/sandbox/secret"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// systemForSetup returns the system as its setup programs see it. They also get Redis, if it is
// installed: Redis starts in milliseconds, whereas a migration may fail for lack of it after minutes.
func systemForSetup(system *scenario.System) *scenario.System {
	offered := *system
	if offered.AddServer(scenario.RedisName) && all.Named("Redis").Missing() == nil {
		return &offered
	}
	return system
}

// prepareStore creates the template from which each run's copy of a store starts, by loading its schema and running its
// setup programs.
//
// Those programs may need other stores to boot, so they get temporary ones: stores of other kinds, and databases that
// share the setup and are addressed by name. Writes to these are discarded, so a program that migrates several
// databases runs once for each.
func (shared *Shared) prepareStore(
	ctx context.Context, s *scenario.Scenario, definition scenario.Store, t *timeline.Timeline,
) (err error) {
	var siblings, otherKinds []scenario.Store
	hasName := func(place scenario.Place) bool { return place.Database != "" }
	for _, other := range systemForSetup(s.System).Stores() {
		hasSetup := len(other.Setup) > 0
		sharesSetup := hasSetup &&
			slices.Equal(scenario.Names(other.Setup).Values(), scenario.Names(definition.Setup).Values())
		other.Setup = nil
		switch {
		case other.Name == definition.Name || other.Kind.Embedded || hasSetup && !sharesSetup:
		case other.Kind != definition.Kind:
			otherKinds = append(otherKinds, other)
		case sharesSetup && slices.ContainsFunc(slices.Concat(other.Places, definition.Places), hasName):
			siblings = append(siblings, other)
		}
	}
	var own Started
	cleanUp := context.WithoutCancel(ctx)
	defer func() { err = errors.Join(err, own.Close(cleanUp)) }()
	spec := shared.storeSpec(ctx, s, definition, t)
	if spec.Saved == "" && shared.filesOfSetup(shared.setupKey(s, definition.Name)) == nil {
		// A driver can't start a store while it prepares one, so start these first.
		if own, err = StartStores(ctx, shared.storesFor(ctx, s, t, "setup:"+shared.nameRun(s), siblings)); err != nil {
			return err
		}
	}
	spec.RunSetup = func(ctx context.Context, program string, target store.Store) error {
		others, err := StartStores(ctx, shared.storesFor(ctx, s, t, "setup:"+shared.nameRun(s), otherKinds))
		if err == nil {
			stores := map[string]store.Store{definition.Name: target}
			maps.Copy(stores, own)
			maps.Copy(stores, others)
			err = shared.runSetupProgram(ctx, s, definition, program, stores, t)
		}
		return errors.Join(err, others.Close(cleanUp))
	}
	return shared.drivers.byKind[all.KindOf(definition)].Prepare(ctx, spec)
}

// runSetupProgram runs one of the system's programs, such as a migration, on a store that becomes a template.
func (shared *Shared) runSetupProgram(
	ctx context.Context, s *scenario.Scenario, definition scenario.Store, program string, stores map[string]store.Store,
	t *timeline.Timeline,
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
	config, err := shared.routesOf(ctx, s, box, t)
	if err != nil {
		return err
	}
	config.System, config.Program, config.Peers, config.Abort = systemForSetup(s.System), program, &route.Peers{}, stop
	routes, err := route.Connect(config)
	if err != nil {
		return err
	}
	defer routes.Disconnect()
	client := store.Client{Worker: program, Incarnation: 1, Gate: fault.New(setupPolicy{routes, stop})}
	defer routes.FakeAll(client.Gate, func(host string) {
		const format = "the setup calls %s, and gets a made-up response unless --answer has one"
		shared.options.Log(s.Secrets().Redact(fmt.Sprintf(format, host)))
	})()
	routes.Proxy = proxy.New(ctx, proxy.Config{Worker: program, Gate: client.Gate})
	defer func() { err = errors.Join(err, finishRequests(ctx, routes, t, err == nil)) }()
	if err := routes.Listen(ctx, stores, client, func(string) bool { return false }); err != nil {
		return err
	}
	spec, err := shared.program(ctx, s, program).
		Spec(Start{Values: NewPlaceholders(program), Routes: routes, Clock: t.Clock})
	if err != nil {
		return err
	}
	spec.Name = "setup program " + program
	spec.Marker = process.Marker(shared.runID, run+":"+program, 1)
	defer shared.showOutput(&spec, s.Secrets().WithPasswords(routes.Password))()
	began := realtime.Now()
	stopWatching := stopAtMissingDatabase(ctx, routes, stop)
	err = runToCompletion(ctx, spec, t)
	stopWatching()
	if missing, isMissing := errors.AsType[lacks](context.Cause(ctx)); isMissing {
		shared.wantedBySetup.Store(s.System, missing.call)
		return concealedError{missing, s.Secrets()}
	}
	for _, call := range route.OtherDatabase(ctx) {
		shared.wantedBySetup.Store(s.System, call)
		return context.Cause(ctx)
	}
	if err == nil { // then its refused calls did no harm
		shared.addSetupTime(s.ClockOf().Start, realtime.Since(began))
		written, err := box.Save()
		shared.setupFiles.Store(key, slices.Concat(earlier, written))
		return err
	}
	if full := WhyFull(box, err.Error()); full != nil {
		return full
	}
	if failed := Started(stores).Health(ctx, nil); failed != nil {
		return concealedError{failed, s.Secrets()}
	}
	for _, call := range routes.RefusedConnections() {
		if call.Store != nil {
			shared.wantedBySetup.Store(s.System, call)
		} else if call.MayBeStore() { // or it is the port of the program's own server, which it has polled
			shared.wantedBySetup.LoadOrStore(s.System, call)
		}
		err = errors.Join(err, fmt.Errorf("it %s: %s", call.Problem(), call.Remedy()))
	}
	for _, violation := range routes.Problems().Violations {
		err = errors.Join(err, errors.New("it "+violation))
	}
	return concealedError{err, s.Secrets().WithPasswords(routes.Password)}
}

// showOutput lets Options.Progress show the last line of a setup program, until hide is called.
func (shared *Shared) showOutput(spec *process.Spec, secrets *secret.Set) (hide func()) {
	const maxLength = 200
	if shared.options.Progress == nil {
		return func() {}
	}
	var mutex sync.Mutex
	isHidden := false // a child may print after the program's end
	spec.OnLine = func(line process.Line) {
		mutex.Lock()
		defer mutex.Unlock()
		text := secrets.Redact(line.Text)                 // first, while each secret is whole
		text = text[strings.LastIndexByte(text, '\r')+1:] // a progress bar overwrites itself
		if line.Text = strings.Join(strings.Fields(text), " "); line.Text != "" && !isHidden {
			plain := history.Colour.ReplaceAllString(line.Printable(), "")
			shared.options.Progress("running the setup: " + history.Truncate(plain, maxLength))
		}
	}
	return func() {
		mutex.Lock()
		defer mutex.Unlock()
		isHidden = true
		shared.options.Progress("")
	}
}

// WantedBySetup returns a connection of a setup program for which the system lacks an entry: one that was, or may
// have been, for a store, or a call that --answer stubs.
func (shared *Shared) WantedBySetup(system *scenario.System) (route.RefusedConnection, bool) {
	found, _ := shared.wantedBySetup.Load(system)
	call, ok := found.(route.RefusedConnection)
	return call, ok
}

// finishRequests closes the listeners of a program that has ended. If patient is true, its last requests may finish.
func finishRequests(ctx context.Context, routes *route.Router, t *timeline.Timeline, patient bool) error {
	var closeErr, waitErr error
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		closeErr = routes.CloseListeners(context.WithoutCancel(ctx))
	}()
	if patient {
		ctx, cancel := realtime.WithDeadline(ctx, t.Deadline)
		defer cancel()
		t.IsEnding = func() bool { return !realtime.IsClosed(closed) && !routes.Lingers() }
		if err := t.Await(ctx, closed); err != nil {
			waitErr = fmt.Errorf("it ended, but its requests have not finished: %w", err)
		}
	}
	routes.GiveUp()
	<-closed
	return errors.Join(waitErr, closeErr)
}

// setupTimeout bounds a setup program in real time. It may build and migrate a large application. One that only waits
// runs out of virtual time sooner.
const setupTimeout = time.Hour

// runToCompletion runs a program, and returns an error unless it exits with status 0.
func runToCompletion(ctx context.Context, spec process.Spec, t *timeline.Timeline) error {
	group, err := process.Start(ctx, spec)
	if err != nil {
		return err
	}
	ctx, cancel := realtime.WithDeadline(ctx, max(setupTimeout, t.Deadline))
	defer cancel()
	t.IsEnding = group.IsEnding
	if err := t.Await(ctx, group.Ended()); err != nil {
		return errors.Join(fmt.Errorf("it did not end: %w", err), group.KillIfAlive(context.WithoutCancel(ctx)))
	}
	ending := group.Ending()
	if ending.Signal == "" && ending.Exit == 0 {
		return nil
	}
	var printed history.Worker
	for _, line := range group.Lines() {
		printed.Output = append(printed.Output, line.Printable())
	}
	for _, line := range group.LastLines(20) {
		printed.LastLines = append(printed.LastLines, line.Printable())
	}
	heading, lines := "its last lines", printed.LastLines
	_, stated := printed.FailureLog()
	if len(printed.ErrorLines()) > 0 && !strings.Contains(strings.Join(lines, "\n"), stated[0]) {
		heading, lines = "it has logged", stated
	}
	return fmt.Errorf("it ended with %s; %s:\n  %s", ending, heading, strings.Join(lines, "\n  "))
}

// concealedError is an error with the secrets removed from its text.
type concealedError struct {
	error
	secrets *secret.Set
}

func (c concealedError) Error() string { return c.secrets.Redact(c.error.Error()) }
func (c concealedError) Unwrap() error { return c.error }
