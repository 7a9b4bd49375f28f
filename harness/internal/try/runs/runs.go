// Package runs executes individual runs for `lostreply try` and records what happened. It does not evaluate them.
//
// Start reading at [Executor].
//
//   - execute.go executes a run; observe.go and probe.go collect its results
//   - calibration.go writes the steps of the fault-free calibration runs that the oracle requests
//   - locate.go executes instrumented runs that find source lines
//   - cache.go stores runs on disk, so that they can be evaluated again
//   - limits.go limits their duration, and waits.go reports what runs are waiting for
//   - timing.go records where the time goes
package runs

import (
	"context"
	"sync"
	"time"

	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/runner/route"
	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/internal/source"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/scenario"
)

// Executor executes runs. [Runner] is the real implementation. Implementations must be safe for concurrent use.
type Executor interface {
	// Run executes the steps that write adds, without caching. If change is not nil, it may modify the scenario
	// first. Run returns a project.NeedsInput error if a worker calls a service that cannot be faked.
	Run(
		ctx context.Context,
		s config.Setting,
		write func(*plan.Script),
		change func(*scenario.Scenario),
	) (*Observation, error)
	// Execute performs the requested run and caches it, or returns it from the cache.
	Execute(ctx context.Context, o Task) (verdict.Observation, error)
	// Locate performs an instrumented run that maps operations to source lines, or returns it from the cache.
	Locate(ctx context.Context, s config.Setting, cached *Cache, l LocateRequest) source.Run
	// Measured returns the programs' resource usage so far, and the limits derived from it.
	Measured() Measurements
}

// Task is a run request together with the job configuration needed to execute it.
type Task struct {
	Setting config.Setting
	Plan    *plan.Plan
	Request verdict.RunRequest
	// Cache stores the job's runs. If it is nil, the run is always executed and is not stored.
	Cache *Cache
	// MayRun, if not nil, is called on a cache miss. If it returns an error, Execute returns that error instead of
	// running.
	MayRun func() error
}

// Measurements contains the programs' measured resource usage and the limits derived from it.
type Measurements struct {
	Needs timeline.Needs
	// Deadline is a real-time limit per step that is sufficient for these programs.
	Deadline time.Duration
	// Parallel is the maximum number of concurrent runs.
	Parallel int
	Cores    int
	// Locatable lists the programs whose runtime package source can instrument.
	Locatable []string
}

// EffectiveParallel returns how many runs can use a CPU at the same time.
func (m Measurements) EffectiveParallel() int { return min(m.Parallel, m.Cores) }

// Observation extends verdict.Observation with the data that calibration needs. It may contain secrets.
type Observation struct {
	verdict.Observation
	// The fields in this group are set only for a job's baseline and first calibration runs.
	Took        time.Duration       // wall-clock time, excluding the setup
	NeverCalled []string            // hosts that the programs resolved but never connected to
	Tables      []string            // tables of the main database, if it can list them
	Views       map[string][]string // identifiers in each view and function, by its name
	Files       []fixture.StoreFile // embedded databases, such as SQLite files, that system.yaml does not list
	SecondHosts []string            // see fixture.Fixture.SecondHosts
	// Added maps each store to its last transaction at the time the job was submitted. The caller sets it.
	Added map[string]int

	setupTime, totalTime time.Duration // real time until the first step, and until the end

	hasTables    bool // false only if the main database is known to be empty
	refused      []route.RefusedConnection
	latePorts    map[string]uint16 // see fixture.Fixture.LatePorts
	storeFailure error             // set if a store's server failed during the run
}

// Runner is the [Executor] that runs real programs in sandboxes. All jobs of a session share one.
type Runner struct {
	// Timing receives the duration of every run. It may be replaced before the first run.
	Timing *Timing

	shared    *prepare.Shared
	meter     *meter
	waits     waits
	locating  sync.Map // one mutex per source-location run, by cache file
	preloaded sync.Map // the set of programs in Measurements.Locatable
}

// NewRunner returns a runner whose runs use the given servers and builds.
func NewRunner(shared *prepare.Shared, limiter *runner.Limiter) *Runner {
	return &Runner{Timing: &Timing{}, shared: shared, meter: &meter{limiter: limiter}}
}

// Measured implements [Executor].
func (t *Runner) Measured() Measurements {
	m := t.meter
	return Measurements{
		Needs:     m.measured(),
		Deadline:  m.deadline(),
		Parallel:  m.limiter.Parallel(),
		Cores:     m.limiter.Cores(),
		Locatable: t.locatable(),
	}
}

// Restore merges the measurements of an earlier session into the runner's.
func (t *Runner) Restore(needs timeline.Needs, locatable []string) {
	t.meter.note(needs)
	for _, name := range locatable {
		t.preloaded.Store(name, true)
	}
}

// Execute implements [Executor].
func (t *Runner) Execute(ctx context.Context, o Task) (verdict.Observation, error) {
	o.Setting.Purpose = purposeOf(o.Request)
	if o.Cache != nil && o.Cache.Has(o.Request.Key) {
		return o.Cache.load(o.Request.Key)
	}
	if o.MayRun != nil {
		if err := o.MayRun(); err != nil {
			return verdict.Observation{}, err
		}
	}
	r, err := t.runRequested(ctx, o)
	if err == nil && o.Cache != nil {
		o.Cache.Add(o.Request.Key, r)
	}
	return r, err
}
