package prepare

import (
	"context"
	"slices"
	"sync"
	"time"

	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/internal/sandbox"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/scenario"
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
		Store: definition, Scenario: s, Variant: shared.VariantOf(s), Slot: t.Slot, Clock: t.Clock, Work: t.Work,
		Saved: shared.savedStore(ctx, s, definition), Time: timeline.ForStore{Timeline: t},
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
		entry, err := shared.setupEntry(ctx, s)
		for _, definition := range s.System.Stores() {
			if err == nil {
				err = shared.prepareStore(ctx, s, definition, t)
			}
		}
		if err == nil {
			shared.saveSetup(ctx, s, entry, t)
		}
		t.Work.Close()
		if err != nil {
			return err
		}
		shared.clocks.NoteSetupEnd(s.ClockOf().Start, t.Now())
	}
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

// setupKey identifies the run of a database's setup programs.
type setupKey struct{ system, database, variant, start string }

func (shared *Shared) setupKey(s *scenario.Scenario, database string) setupKey {
	return setupKey{s.System.File, database, shared.VariantOf(s), s.ClockOf().Start.UTC().String()}
}

// filesOfSetup returns what the setup programs of a database have written.
func (shared *Shared) filesOfSetup(key setupKey) []sandbox.Layer {
	stored, _ := shared.setupFiles.Load(key)
	layers, _ := stored.([]sandbox.Layer)
	return layers
}
