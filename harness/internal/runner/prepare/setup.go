package prepare

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/internal/sandbox"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// drivers holds one driver per kind of store, shared by all runs of a command.
type drivers struct {
	byKind map[*store.Kind]store.Driver

	mutex sync.Mutex
	kept  []string // see KeptDatabases
}

func (shared *Shared) openDrivers() {
	d := &shared.drivers
	host := store.Host{CacheDir: shared.cache, Keeper: shared.keeper, Log: shared.options.Log}
	host.Sandboxes = func(ctx context.Context) (*sandbox.Factory, error) {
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

// storeSpec returns what a driver must know to prepare a store.
func (shared *Shared) storeSpec(
	ctx context.Context,
	s *scenario.Scenario,
	definition scenario.Store,
	t *timeline.Timeline,
) store.Spec {
	return store.Spec{
		Store: definition, Scenario: s, SetupKey: shared.setupKey(s), Slot: t.Slot, Clock: t.Clock, Work: t.Work,
		Saved: shared.savedStore(s, definition), Time: timeline.ForStore{Timeline: t},
	}
}

// prepareStores loads the schemas and runs the setup programs, unless that has been done.
func (shared *Shared) prepareStores(ctx context.Context, scenarios ...*scenario.Scenario) error {
	shared.setup.Lock()
	defer shared.setup.Unlock()
	for _, s := range scenarios {
		t, err := shared.newTimeline(ctx, s, timeline.SetupSlot)
		if err != nil {
			return err
		}
		err = shared.prepareStoresOf(ctx, s, t)
		t.Work.Close()
		if err != nil {
			return err
		}
		shared.clocks.NoteSetupEnd(s.ClockOf().Start, t.Now())
	}
	return nil
}

func (shared *Shared) prepareStoresOf(ctx context.Context, s *scenario.Scenario, t *timeline.Timeline) error {
	entry, err := shared.setupEntry(ctx, s)
	if err != nil {
		return err
	}
	if err := shared.runSetupOnce(ctx, s, t); err != nil {
		return err
	}
	for _, each := range shared.storesFor(ctx, s, t, "", s.System.Stores()) {
		if err := each.Driver.Prepare(ctx, each.Spec); err != nil {
			return err
		}
	}
	shared.saveSetup(ctx, s, entry, t)
	return nil
}

// setupTime returns the real time that the setup programs took for the given virtual start date, excluding server
// startup.
func (shared *Shared) setupTime(date time.Time) time.Duration {
	stored, _ := shared.setupTimes.Load(date.UTC())
	took, _ := stored.(time.Duration)
	return took
}

// addSetupTime adds to setupTime. Call it only while Shared.setup is held.
func (shared *Shared) addSetupTime(date time.Time, took time.Duration) {
	shared.setupTimes.Store(date.UTC(), shared.setupTime(date)+took)
}

// setupKey implements store.Spec.SetupKey. It changes if `init` gives the setup another store.
func (shared *Shared) setupKey(s *scenario.Scenario) (key string) {
	for _, each := range storesWithSetup(s) {
		key += fmt.Sprintln(each.Name, each.Kind.Name, scenario.Names(each.Setup).Values(), routingOf(s, each))
	}
	if key == "" {
		return ""
	}
	return key + fmt.Sprintln(s.System.File, shared.VariantOf(s), s.ClockOf().Start.UTC(), s.ClockOf().IsFrozen())
}

// routingOf returns the addresses of a store if they decide where a setup's writes go. With one store of a kind they don't, so
// a slow setup need not run again when `init` finds a further address.
func routingOf(s *scenario.Scenario, store scenario.Store) string {
	isSibling := func(other scenario.Store) bool { return other.Kind.Name == store.Kind.Name && other.Name != store.Name }
	if !slices.ContainsFunc(s.System.Stores(), isSibling) {
		return ""
	}
	return fmt.Sprint(store.Places)
}

// setupResult is what the setup programs of a system leave behind, apart from the data in their stores.
type setupResult struct {
	// Dropped names the stores without `setup` to which they have written.
	Dropped []string

	files []sandbox.Layer
	// saved is the directory of the cache that has the data of the stores, or "" if the programs have run.
	saved string
}

// resultOfSetup returns the result of a scenario's setup programs, or false if they have not succeeded yet.
func (shared *Shared) resultOfSetup(s *scenario.Scenario) (setupResult, bool) {
	stored, found := shared.setupResults.Load(shared.setupKey(s))
	result, _ := stored.(setupResult)
	return result, found
}

// keepResultOfSetup remembers a result, and tells the user which of its writes no run will see. `init` does that itself.
func (shared *Shared) keepResultOfSetup(s *scenario.Scenario, result setupResult) {
	shared.setupResults.Store(shared.setupKey(s), result)
	if s.System.IsDraft {
		return
	}
	for _, name := range result.Dropped {
		shared.options.Log("note: " + DroppedNote(s.System, name))
	}
}

// DroppedBySetup returns the stores to which a scenario's setup programs have written, and which start each run empty.
func (shared *Shared) DroppedBySetup(s *scenario.Scenario) []string {
	result, _ := shared.resultOfSetup(s)
	return result.Dropped
}

// DroppedNote says that what the setup has written to a store is dropped, and what the user can do.
func DroppedNote(system *scenario.System, name string) string {
	dropped := fmt.Sprintf("what the setup writes to %s is dropped. If your programs need it, ", name)
	if store, _ := systemForSetup(system).StoreOf(yaml.Text{Value: name}); !store.Kind.KeepsSetup {
		return dropped + "write it in a job or a `run` step"
	}
	advice := fmt.Sprintf("write `%s: {setup: [%s]}` in %s", name, strings.Join(system.SetupPrograms(), ", "), scenario.SystemFile)
	if system.IsDraft {
		advice += ". If there is none yet, create one with only that line, and `init` prints the others"
	}
	return dropped + advice
}
