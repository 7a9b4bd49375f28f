// Package run provides what a running scenario uses. Each run has its own Fixture: stores, fakes, workers and
// their events. Shared has what all runs share: the drivers of the stores, and built programs.
//
// Read these files first, in this order:
//
//   - fixture.go sets up a run, and tears it down.
//   - launch.go starts a worker, and worker.go ends it.
//   - router.go decides where a worker's connections lead.
//   - breakpoint.go waits for a held event, and applies a fault to it.
//   - time.go lets time pass while a step waits, and rest.go decides when the workers have nothing more to do.
//   - inconclusive.go finds the problems that no check of the scenario asks about.
package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"lostreply/fakes"
	"lostreply/harness/check"
	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/sandbox"
	"lostreply/harness/scenario"
)

// Fixture holds the resources of one run of a scenario. Steps use it one at a time, but workers can exit at any time.
type Fixture struct {
	Faults   Faults
	Files    Files
	Schedule Schedule
	Outages  Outages
	Time     *Timeline
	// Turn is fakes.Client.Turn for the workers that start from now on. It may be nil.
	Turn func(worker string, nth int) fakes.Turn
	// WritesClassArchives makes each Java that starts from now on save its classes when it exits: see java.go.
	WritesClassArchives bool

	scenario *scenario.Scenario
	system   *scenario.System
	shared   *Shared
	name     string           // the unique name of this run: see nameRun
	sandbox  *sandbox.Sandbox // nil if the machine allows none

	gate     *fault.Gate
	news     news
	observer observer
	freeSlot func()

	// Stores are the run's databases and other servers that keep state.
	Stores   Stores
	services map[string]*fakes.Service
	peers    peers
	refusals refusals
	refused  chan struct{} // see router.onRefused

	mutex    sync.Mutex         // guards this group of fields
	workers  []*Worker          // every incarnation of every worker
	current  map[string]*Worker // the last incarnation of each worker, by name
	sidecars []*Worker

	remembered   map[string]check.Table  // see Remember
	sentRequests map[string]*SentRequest // see RememberRequest

	context context.Context // ends in TearDown
	cancel  context.CancelFunc
	aborted context.Context // ends early, with the reason, if the run becomes inconclusive
	abort   context.CancelCauseFunc
}

// New creates the scenario's databases and services, and sets its breakpoints. It starts no worker. Call TearDown at
// the end, also if a step fails. If New itself fails, it has cleaned up.
func New(ctx context.Context, shared *Shared, s *scenario.Scenario) (*Fixture, error) {
	fx := &Fixture{
		scenario: s, system: s.System, shared: shared, name: shared.nameRun(s),
		services: map[string]*fakes.Service{}, current: map[string]*Worker{},
		remembered: map[string]check.Table{}, sentRequests: map[string]*SentRequest{}, refused: make(chan struct{}, 1),
	}
	for _, program := range s.System.Programs.Entries {
		fx.peers.addresses = append(fx.peers.addresses, program.Value.Host...)
	}
	fx.context, fx.cancel = context.WithCancel(context.WithoutCancel(ctx))
	fx.aborted, fx.abort = context.WithCancelCause(fx.context)
	fx.Files.fx = fx
	fx.Faults = Faults{fx: fx, breakpoints: map[*scenario.Breakpoint]*fault.Breakpoint{}}
	breakpoints := fault.NewBreakpointSet()
	for _, breakpoint := range s.Breakpoints() {
		armed, err := breakpoints.Set(breakpoint.Address, breakpoint.Rivals...)
		if err != nil {
			return nil, fmt.Errorf("arm %s: %w", breakpoint.At, err)
		}
		fx.Faults.breakpoints[breakpoint] = armed
	}
	fx.Schedule = Schedule{fx, fault.NewScheduler(breakpoints)}
	fx.gate = fault.New(fx.Schedule.scheduler)
	fx.Outages.fx, fx.gate.Standing = fx, fx.Outages.actionFor
	for _, service := range s.System.Services.Entries {
		script := fakes.Script{}
		for _, call := range service.Value.Calls.Names() {
			script[call], _ = s.Services.Get(scenario.CallName(service.Name, call))
		}
		fx.services[service.Name] = fakes.New(service.Name, service.Value, script, fx.gate)
	}
	shared.buildFor(ctx, s)
	err := shared.prepareStores(ctx, s)
	if err == nil { // now the setup programs have run
		err = fx.Files.open(ctx)
	}
	if err == nil {
		var slot int
		slot, fx.freeSlot = shared.clocks.takeSlot()
		fx.Time, err = shared.newTimeline(ctx, s, slot)
	}
	if err == nil {
		fx.watchTime()
		fx.observer.watch(fx)
		err = fx.Stores.start(ctx, shared, fx.Time, fx.name, shared.options.Effects || s.ReadsEffects(), s.System.Stores())
	}
	if err != nil {
		return nil, errors.Join(err, fx.TearDown(ctx))
	}
	return fx, nil
}

// System returns the system that the scenario tests.
func (fx *Fixture) System() *scenario.System { return fx.system }

// Scenario returns the scenario that runs.
func (fx *Fixture) Scenario() *scenario.Scenario { return fx.scenario }

// History returns the operations and effects so far. Secrets are not concealed in it.
func (fx *Fixture) History() history.History { return fx.gate.History() }

// Recorded returns the number of events so far.
func (fx *Fixture) Recorded() int { return fx.gate.Recorded() }

// Workers returns every incarnation of every worker, in the order in which they started.
func (fx *Fixture) Workers() []*Worker {
	fx.mutex.Lock()
	defer fx.mutex.Unlock()
	return slices.Clone(fx.workers)
}

// Worker returns the last incarnation of a worker. Its error is Inconclusive if the worker was never started.
func (fx *Fixture) Worker(name string) (*Worker, error) {
	fx.mutex.Lock()
	defer fx.mutex.Unlock()
	worker := fx.current[name]
	if worker == nil {
		return nil, Inconclusive{Reason: fmt.Sprintf("worker %s was never started", name)}
	}
	return worker, nil
}

// Remember stores the value of a named check, for unchanged_since.
func (fx *Fixture) Remember(name string, value check.Table) { fx.remembered[name] = value }

// Recall returns a value that Remember has stored. Its error is Inconclusive if there is none.
func (fx *Fixture) Recall(name string) (check.Table, error) {
	value, known := fx.remembered[name]
	if !known {
		return check.Table{}, Inconclusive{Reason: fmt.Sprintf("check %s read nothing", name)}
	}
	return value, nil
}

// TearDown ends the workers, adds the effects in stores and files to the history, and frees the run's resources. Call
// it once.
func (fx *Fixture) TearDown(ctx context.Context) error {
	fx.gate.Close()
	failures := []error{fx.endWorkers(ctx)}
	for _, service := range fx.services {
		service.Close()
	}
	fx.gate.AddEffects(fx.Stores.readEffects(ctx)...)
	fx.gate.AddEffects(fx.Files.effects()...)
	failures = append(failures, fx.Stores.close(ctx))
	fx.cancel()
	if fx.Time != nil {
		fx.Time.work.Close()
	}
	if fx.freeSlot != nil {
		fx.freeSlot()
	}
	failures = append(failures, fx.Files.close())
	return errors.Join(failures...)
}

// endWorkers ends all workers at the same time: a worker may be unable to end while another one waits for its reply.
func (fx *Fixture) endWorkers(ctx context.Context) error {
	workers := append(fx.Workers(), fx.sidecars...)
	failures := make([]error, len(workers))
	var ended sync.WaitGroup
	for i, worker := range workers {
		ended.Go(func() { failures[i] = worker.tearDown(ctx) })
	}
	ended.Wait()
	return errors.Join(failures...)
}
