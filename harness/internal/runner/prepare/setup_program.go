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
	"lostreply/harness/internal/items"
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

// runSetupOnce runs the setup programs of a scenario, unless there is a result. A failure is remembered until the system has
// other stores or stubs, with which it may succeed.
func (shared *Shared) runSetupOnce(ctx context.Context, s *scenario.Scenario, t *timeline.Timeline) error {
	if _, hasResult := shared.resultOfSetup(s); hasResult || len(storesWithSetup(s)) == 0 {
		return nil
	}
	attempt := shared.setupKey(s) + s.System.Routing()
	if err, hasFailed := shared.setupErrors.Load(attempt); hasFailed {
		return err.(error)
	}
	err := shared.runSetup(ctx, s, t)
	if err != nil && ctx.Err() == nil {
		shared.setupErrors.Store(attempt, err)
	}
	return err
}

// setupRun is one execution of a system's setup programs.
type setupRun struct {
	scenario *scenario.Scenario
	time     *timeline.Timeline
	stores   Started
	// used names the stores to which a program has sent a request.
	used map[string]bool
	setupResult
}

// runSetup runs each setup program once. The stores that have `setup` become the templates from which each run starts.
//
// A program may need other stores to boot, so it also gets temporary ones.
func (shared *Shared) runSetup(ctx context.Context, s *scenario.Scenario, t *timeline.Timeline) (err error) {
	name, seeded := "setup:"+shared.nameRun(s), scenario.Stores(storesWithSetup(s))
	others := items.Without(systemForSetup(s.System).Stores(), func(each scenario.Store) bool {
		return each.Kind.Embedded || seeded.Have(each.Kind.Name)
	})
	temporary := shared.storesFor(ctx, s, t, name, others)
	for _, each := range temporary {
		if err := each.Driver.Prepare(ctx, each.Spec); err != nil {
			return err
		}
	}
	started, err := StartStores(ctx, temporary)
	defer func() { err = errors.Join(err, started.Close(context.WithoutCancel(ctx))) }()
	if err != nil {
		return err
	}
	run := &setupRun{scenario: s, time: t, stores: maps.Clone(started), used: map[string]bool{}}
	err = seed(ctx, shared.storesFor(ctx, s, t, name, seeded), run.stores, func() error {
		for _, program := range s.System.SetupPrograms() {
			if err := shared.runSetupProgram(ctx, run, program); err != nil {
				return fmt.Errorf("setup of system %s: program %s: %w", s.System.Name.Value, program, err)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	shared.keepResultOfSetup(s, run.setupResult)
	for _, each := range seeded {
		if routingOf(s, each) != "" && !run.used[each.Name] && !each.Kind.Embedded {
			shared.options.Log(fmt.Sprintf("note: the setup has not used %s. A program runs once, even if several databases name it: "+
				"give each its own program, or let it connect to all", each.Name))
		}
	}
	return nil
}

// seed adds a store to open for each template, and calls fill while all are there.
func seed(ctx context.Context, templates []Store, open Started, fill func() error) error {
	if len(templates) == 0 {
		return fill()
	}
	first := templates[0]
	return first.Driver.(store.Seeder).Seed(ctx, first.Spec, func(target store.Store) error {
		open[first.Spec.Name] = target
		return seed(ctx, templates[1:], open, fill)
	})
}

// storesOf returns the stores that a program may use: those that name it, and those of other kinds, unless they are SQL
// databases with another setup. A migration then finds its own database in DATABASE_URL.
func (r *setupRun) storesOf(program string) Started {
	all := systemForSetup(r.scenario.System).Stores()
	own := scenario.Stores(items.Filter(all, func(each scenario.Store) bool { return each.HasSetup(program) }))
	stores := maps.Clone(r.stores)
	for _, each := range all {
		isOfOtherSetup := each.Kind.SQL && len(each.Setup) > 0
		if !each.HasSetup(program) && (own.Have(each.Kind.Name) || isOfOtherSetup) {
			delete(stores, each.Name)
		}
	}
	return stores
}

// noteStores notes the stores that a program has used, and the temporary ones to which it has written.
func (r *setupRun) noteStores(h history.History) {
	for _, op := range h.Operations {
		r.used[op.To] = true
	}
	for _, each := range systemForSetup(r.scenario.System).Stores() {
		isWritten := h.Any(func(op *history.Operation) bool { return op.To == each.Name && op.HasChanged() })
		if isWritten && len(each.Setup) == 0 && !slices.Contains(r.Dropped, each.Name) {
			r.Dropped = append(r.Dropped, each.Name)
		}
	}
}

// runSetupProgram runs one of the system's programs, such as a migration.
func (shared *Shared) runSetupProgram(ctx context.Context, setup *setupRun, program string) (err error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	s, t, stores := setup.scenario, setup.time, setup.storesOf(program)
	run := "setup:" + shared.nameRun(s)
	box, err := shared.openSandbox(ctx, s.System, sandbox.Options{Below: setup.files})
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
		setup.files = append(setup.files, written...)
		setup.noteStores(client.Gate.History())
		return err
	}
	if full := WhyFull(box, err.Error()); full != nil {
		return full
	}
	if failed := stores.Health(ctx, nil); failed != nil {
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
