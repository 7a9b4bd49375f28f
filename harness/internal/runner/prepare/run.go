package prepare

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"lostreply/harness/internal/runner/route"
	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/internal/sandbox"
	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/scenario"
)

// Resources contains everything that one run of a scenario needs. Call Close at the end.
type Resources struct {
	Options
	// Programs contains the programs that the scenario starts, by name.
	Programs map[string]Program
	// Stores have not been started yet: see StartStores.
	Stores []Store
	// Sandbox is nil if the machine does not support sandboxing. It includes SetupFiles, the files that the setup
	// programs wrote.
	Sandbox    *sandbox.Sandbox
	SetupFiles []sandbox.Layer
	Time       *timeline.Timeline
	// Scratch is the directory for ${scratch}.
	Scratch string
	// Starts is nil if all programs start cold.
	Starts *Starts
	// Routes is the configuration for route.Connect. The caller fills in the per-worker fields Program and Abort.
	Routes route.Config

	id, name string // see Shared.runID and Shared.nameRun
	freeSlot func()
	keeper   *process.Keeper
}

// Begin prepares what is still missing for a scenario, and returns what a run of it needs. starts need a virtual
// clock.
func (shared *Shared) Begin(ctx context.Context, s *scenario.Scenario, starts SharedStarts) (_ *Resources, err error) {
	if err := shared.mayRun(ctx, s.System); err != nil {
		return nil, err
	}
	r := &Resources{
		Options:  shared.options,
		Programs: map[string]Program{},
		Starts:   starts.Starts,
		keeper:   shared.keeper,
		id:       shared.runID,
		name:     shared.nameRun(s),
	}
	for _, name := range s.ProgramsUsed() { // in advance, so that a build does not count against a step's deadline
		r.Programs[name] = shared.program(ctx, s, name)
	}
	if err := shared.prepareStores(ctx, s); err != nil {
		return nil, err
	}
	setup, _ := shared.resultOfSetup(s)
	r.SetupFiles = setup.files
	if r.Starts != nil {
		r.Scratch = r.Starts.scratch
	} else if r.Scratch, err = makeScratch(r.keeper); err != nil {
		return nil, fmt.Errorf("make the scenario's scratch folder: %w", err)
	}
	var slot int
	slot, r.freeSlot = shared.clocks.TakeSlot()
	// A sandbox may show only the directories that were there before it.
	r.Sandbox, err = shared.openSandbox(ctx, s.System,
		sandbox.Options{Below: r.SetupFiles, Starts: starts.use(), Scratch: r.Scratch})
	if err == nil {
		r.Time, err = shared.newTimeline(ctx, s, slot)
	}
	if err == nil && r.Starts != nil {
		err = r.Sandbox.FollowStarts(r.Time.Clock, r.Time.Start)
	}
	if err == nil {
		r.Routes, err = shared.routesOf(ctx, s, r.Sandbox, r.Time)
	}
	if err != nil {
		return nil, errors.Join(err, r.Close())
	}
	r.Routes.Peers, r.Stores = route.PeersOf(s.System), shared.storesFor(ctx, s, r.Time, r.name, s.System.Stores())
	for i := range r.Stores {
		r.Stores[i].Spec.Effects, r.Stores[i].Spec.Files = r.Effects || s.ReadsEffects(), r.Sandbox
	}
	return r, nil
}

// Marker returns the environment variable value that identifies the processes of one start of a worker: see
// process.Marker. For an image, it must be the same in each run. Its network then tells whose a process is.
func (r *Resources) Marker(program Program, worker string, incarnation int) string {
	if r.Starts != nil && program.container == nil {
		return process.Marker(r.id, worker, incarnation)
	}
	return process.Marker(r.id, r.name+":"+worker, incarnation)
}

// Close releases the run's clock, sandbox and scratch directory. Its workers and stores must have exited.
func (r *Resources) Close() error {
	if r.Time != nil {
		r.Time.Work.Close()
	}
	if r.Starts != nil && r.Time != nil {
		r.Time.Clock.EndStarts() // the tracer would keep the images in memory
	}
	r.freeSlot()
	if r.Starts != nil {
		return r.Sandbox.Close()
	}
	return errors.Join(r.Sandbox.Close(), removeScratch(r.keeper, r.Scratch))
}

// newTimeline returns the timeline for a run, with its virtual clock, if any, set to the scenario's start date. slot
// selects the clock; each concurrent run has its own. The caller must close Timeline.Work.
func (shared *Shared) newTimeline(ctx context.Context, s *scenario.Scenario, slot int) (*timeline.Timeline, error) {
	limits := timeline.Limits{MaxWait: s.WaitLimit(), Deadline: s.StepTimeout()}
	whyReal, err := shared.whyReal.get(ctx)
	if err != nil {
		return nil, err
	}
	if whyReal != "" {
		shared.options.warnOfMachine(
			"programs run in real time, and `advance` moves only the stores' clocks: " + whyReal,
		)
		return timeline.Real(slot, limits), nil
	}
	return shared.clocks.Begin(shared.sandboxes, slot, s.ClockOf().Start, limits)
}

func (shared *Shared) routesOf(
	ctx context.Context,
	s *scenario.Scenario,
	box *sandbox.Sandbox,
	t *timeline.Timeline,
) (route.Config, error) {
	authority, err := shared.authority.get(ctx)
	if err != nil {
		return route.Config{}, err
	}
	return route.Config{
		System: s.System, Authority: authority.Authority, AuthorityFile: authority.files.PEM, Sandbox: box,
		Work: t.Work, Sleep: t.Sleep,
	}, nil
}

// Store is a store that is ready to be started from its prepared template.
type Store struct {
	Driver store.Driver
	Spec   store.Spec
}

// storesFor returns some of a scenario's stores, for the run with this name and timeline.
func (shared *Shared) storesFor(
	ctx context.Context,
	s *scenario.Scenario,
	t *timeline.Timeline,
	run string,
	definitions []scenario.Store,
) (stores []Store) {
	for _, definition := range definitions {
		spec := shared.storeSpec(ctx, s, definition, t)
		spec.Run, spec.Marker = run, process.Marker(shared.runID, run+":"+definition.Name, 1)
		stores = append(stores, Store{shared.drivers.byKind[all.KindOf(definition)], spec})
	}
	return stores
}

// Started maps names to running stores.
type Started map[string]store.Store

// StartStores starts stores. Close the result at the end, also after an error.
func StartStores(ctx context.Context, stores []Store) (Started, error) {
	started := Started{}
	for _, each := range stores {
		running, err := each.Driver.Start(ctx, each.Spec)
		if !each.Spec.Kind.Embedded {
			err = store.AsServerError(ctx, each.Spec.Kind.Name, err)
		}
		if err != nil {
			return started, err
		}
		started[each.Spec.Name] = running
	}
	return started, nil
}

// Health returns a store.ServerError for the first failed server, skipping those that were stopped deliberately
// (isDown).
func (s Started) Health(ctx context.Context, isDown map[string]bool) error {
	for _, name := range slices.Sorted(maps.Keys(s)) {
		if server, ok := s[name].(store.Process); ok && !isDown[name] {
			// A cancelled context would look like a refused connection.
			if err := server.Health(context.WithoutCancel(ctx)); err != nil {
				return err
			}
		}
	}
	return nil
}

// Close closes each store.
func (s Started) Close(ctx context.Context) error {
	var failures []error
	for _, name := range slices.Sorted(maps.Keys(s)) {
		failures = append(failures, s[name].Close(ctx))
	}
	return errors.Join(failures...)
}

// noSpace matches the error ENOSPC, as the C library, Go and Node.js print it.
var noSpace = regexp.MustCompile(`[Nn]o space left on device`)

// WhyFull returns an error if a disk is full, or if the output in printed reports ENOSPC. The output matters because a
// program may already have removed the file that did not fit.
func WhyFull(box *sandbox.Sandbox, printed string) error {
	if err := box.Full(); err != nil || !noSpace.MatchString(printed) {
		return err
	}
	return box.LayerFull()
}
