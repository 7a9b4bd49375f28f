package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/clock"
	"lostreply/harness/history"
	"lostreply/harness/sandbox"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store"
	"lostreply/harness/store/all"
)

// drivers has the driver of each kind of store, for all runs of a command.
type drivers struct {
	byKind map[*store.Kind]store.Driver

	mutex sync.Mutex
	kept  []string // see KeptDatabases
}

func (shared *Shared) openDrivers() {
	d := &shared.drivers
	host := store.Host{CacheDir: shared.cache, Keeper: shared.keeper, Log: shared.options.Log}
	host.Sandboxes = func(ctx context.Context) (*sandbox.Maker, error) {
		isolation, err := shared.isolation.get(ctx)
		return isolation.maker, err
	}
	if shared.options.KeepDatabases {
		host.Keep = func(line string) {
			d.mutex.Lock()
			defer d.mutex.Unlock()
			d.kept = append(d.kept, line)
		}
	}
	d.byKind = map[*store.Kind]store.Driver{}
	for _, kind := range all.Kinds {
		d.byKind[kind] = kind.NewDriver(host)
	}
}

// KeptDatabases returns a line for each database that Options.KeepDatabases has kept: how to connect to it.
func (shared *Shared) KeptDatabases() []string {
	shared.drivers.mutex.Lock()
	defer shared.drivers.mutex.Unlock()
	return slices.Clone(shared.drivers.kept)
}

// kindOf returns the implementation of a store in system.yaml.
func kindOf(definition scenario.Store) *store.Kind { return kindNamed(definition.Kind.Name) }

func kindNamed(name string) *store.Kind {
	return all.Kinds[slices.IndexFunc(all.Kinds, func(kind *store.Kind) bool { return kind.Name == name })]
}

// storeSpec returns what a driver must know to prepare a store.
func (shared *Shared) storeSpec(s *scenario.Scenario, definition scenario.Store, t *Timeline) store.Spec {
	return store.Spec{
		Store: definition, Scenario: s, Variant: shared.VariantOf(s), Slot: t.slot, Clock: t.clock, Work: t.work,
		Saved: shared.savedStore(s, definition), Time: storeTime{t},
	}
}

// prepareStores loads the schemas and runs the setup programs, unless that has been done.
func (shared *Shared) prepareStores(ctx context.Context, scenarios ...*scenario.Scenario) error {
	shared.clocks.setup.Lock()
	defer shared.clocks.setup.Unlock()
	for _, s := range scenarios {
		t, err := shared.newTimeline(ctx, s, setupSlot)
		if err != nil {
			return err
		}
		entry, err := shared.setupEntry(ctx, s)
		for _, definition := range s.System.Stores() {
			if err == nil {
				err = shared.prepareStore(ctx, s, definition, t)
			}
		}
		if err == nil {
			shared.saveSetup(ctx, entry, t)
		}
		if t.work.Close(); err != nil {
			return err
		}
		shared.clocks.noteSetupEnd(s, t.Now())
	}
	return nil
}

// Stores are the stores of one run.
type Stores struct {
	// Incomplete is history.History.Incomplete. TearDown sets it.
	Incomplete map[string]string

	effects bool             // they are recorded
	files   *sandbox.Sandbox // see store.Spec.Files
	system  *scenario.System
	byName  map[string]store.Store

	moment      store.Moment           // nil outside of InSnapshot
	momentFacts map[string]check.Table // the facts that were read from it
}

// start starts some of a system's stores in the slot of a timeline. Call close at the end, also after an error.
func (st *Stores) start(
	ctx context.Context, shared *Shared, t *Timeline, run string, effects bool, definitions []scenario.Store,
) error {
	s := t.scenario
	st.system, st.byName, st.effects = s.System, map[string]store.Store{}, effects
	for _, definition := range definitions {
		spec := shared.storeSpec(s, definition, t)
		spec.Run, spec.Effects, spec.Files = run, effects, st.files
		spec.Marker = process.Marker(shared.runID, run+":"+definition.Name, 1)
		started, err := shared.drivers.byKind[kindOf(definition)].Start(ctx, spec)
		if err != nil {
			return err
		}
		st.byName[definition.Name] = started
	}
	return nil
}

// effectsTimeout is how long the stores may take to read their logs.
const effectsTimeout = time.Minute

// readEffects returns the effects in all stores, and sets Incomplete.
func (st *Stores) readEffects(ctx context.Context) (found []history.Effect) {
	ctx, cancel := clock.WithDeadline(ctx, effectsTimeout)
	defer cancel()
	st.Incomplete = map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(st.byName)) {
		if !st.effects {
			st.Incomplete[name] = "its effects are recorded only for saved results and for try"
			continue
		}
		effects, err := st.byName[name].Effects(ctx, 0)
		if found = append(found, effects...); err != nil {
			st.Incomplete[name] = err.Error()
		}
	}
	return found
}

// Effects returns the effects in a store so far. It returns none if there is no such store. After an error, there may
// be more.
func (st *Stores) Effects(ctx context.Context, name string) ([]history.Effect, error) {
	if st.byName[name] == nil {
		return nil, nil
	}
	return st.byName[name].Effects(ctx, 0)
}

// AllEffects returns the effects that are known in all stores so far.
func (st *Stores) AllEffects(ctx context.Context) (all []history.Effect) {
	for _, name := range slices.Sorted(maps.Keys(st.byName)) {
		known, _ := st.Effects(ctx, name) // the history will say what is missing
		all = append(all, known...)
	}
	return all
}

func (st *Stores) close(ctx context.Context) error {
	var failures []error
	for _, name := range slices.Sorted(maps.Keys(st.byName)) {
		failures = append(failures, st.byName[name].Close(ctx))
	}
	return errors.Join(failures...)
}

// Get returns the store that a step means: see scenario.System.StoreOf. It is nil if there is none.
func (st *Stores) Get(name yaml.Text) store.Store {
	definition, _ := st.system.StoreOf(name)
	return st.byName[definition.Name]
}

// Fact reads the fact with this name.
//
// Inside InSnapshot, Fact reads from the snapshot, and repeats its first result. A second query could give another
// result, because a snapshot does not cover everything, such as locks. If fresh is true, or if the store has no
// snapshots, Fact reads the current state instead.
func (st *Stores) Fact(ctx context.Context, name string, fresh bool) (check.Table, error) {
	definition, _ := st.system.Facts.Get(name)
	source, query := st.system.QueryOf(definition)
	if fresh || st.moment[source] == nil {
		return st.byName[source].Query(ctx, query...)
	}
	if table, found := st.momentFacts[name]; found {
		return table, nil
	}
	table, err := st.moment[source].Query(ctx, query...)
	if err == nil {
		st.momentFacts[name] = table
	}
	return table, err
}

// InSnapshot calls judge. Until judge returns, all facts are from the same moment, even if workers go on.
func (st *Stores) InSnapshot(ctx context.Context, judge func() error) error {
	moment, err := store.TakeMoment(ctx, st.byName)
	if err == nil {
		st.moment, st.momentFacts = moment, map[string]check.Table{}
		err = judge()
		st.moment, st.momentFacts = nil, nil
	}
	return errors.Join(err, moment.Close(context.WithoutCancel(ctx)))
}

// advance moves the clocks of those stores that have their own.
func (st *Stores) advance(ctx context.Context, by time.Duration) error {
	for _, name := range slices.Sorted(maps.Keys(st.byName)) {
		if timed, ok := st.byName[name].(store.Clock); ok {
			if err := timed.Advance(ctx, by); err != nil {
				return err
			}
		}
	}
	return nil
}

// lockHolders returns the running workers that wait for a lock, each with the lock's holders: worker names, or "" for
// any other session.
func (st *Stores) lockHolders(
	ctx context.Context, workers []*Worker, running map[string]bool,
) (map[string][]string, error) {
	holders := map[string][]string{}
	for name, each := range st.byName {
		owners := map[uint32]string{}
		var sessions []uint32
		for _, worker := range workers {
			for _, session := range worker.listeners[name].Activity().Sessions {
				if owners[session] = worker.Name; running[worker.Name] {
					sessions = append(sessions, session)
				}
			}
		}
		locks, ok := each.(store.Locks)
		if !ok || len(sessions) == 0 {
			continue
		}
		blockers, err := locks.Blockers(ctx, sessions)
		if err != nil {
			return nil, err
		}
		for waiting, blocking := range blockers {
			for _, holder := range blocking {
				holders[owners[waiting]] = append(holders[owners[waiting]], owners[holder])
			}
		}
	}
	return holders, nil
}

// Fact reads a fact: see Stores.Fact. Its error is Inconclusive.
func (fx *Fixture) Fact(ctx context.Context, name string, fresh bool) (check.Table, error) {
	table, err := fx.Stores.Fact(ctx, name, fresh)
	if err != nil && ctx.Err() != nil {
		// Say why the context ended. For example, the query waited for a lock until the deadline.
		err = context.Cause(ctx)
	}
	if err != nil {
		err = Inconclusive{Reason: fmt.Sprintf("fact %s could not be read: %v", name, err)}
	}
	return table, err
}

// ShowsFacts reports whether a failed check should list all facts.
func (fx *Fixture) ShowsFacts() bool { return !fx.shared.options.HideFacts }
