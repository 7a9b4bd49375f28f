// Package trytest provides a calibrated job and a fake executor, so that unit tests can exercise the stages of `try`
// without starting any process. The job's worker charges for an order and then marks it as paid.
package trytest

import (
	"context"
	"slices"
	"sync"
	"testing"

	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// Charging returns a run in which the worker charges the given number of times, and crashes between the charges.
// Only 1 is correct; with 0, the order is never processed. The worker also inserts a row into each extra table.
func Charging(times int, extraTables ...string) verdict.Observation {
	b := historytest.New()
	b.Insert("orders", 1, historytest.Fields{"status": "new"})
	w := b.Start("worker")
	w.Select("orders")
	for n := 1; n <= times; n++ {
		call := w.Call("stripe.pay", "", historytest.Fields{"order": 1, "amount": 4900})
		if n < times {
			w.Kill(call)
			w = b.Start("worker")
		} else {
			w.Update("orders", 1, historytest.Fields{"status": "paid"})
		}
	}
	for _, table := range extraTables {
		w.Insert(table, 1, historytest.Fields{"note": "retry"})
	}
	return verdict.Observation{History: b.History(), Complete: true}
}

// Job returns a fully calibrated job in a temporary project. Its options select only crashes and lost replies, and
// discard all output.
func Job(t *testing.T) baseline.Job {
	t.Helper()
	discard := func(render.Finding) {}
	options := config.Options{
		Only:       []string{"killed", "lost-reply"},
		Began:      realtime.Now,
		Log:        func(string) {},
		Progress:   func(config.Progress) {},
		Found:      discard,
		Unfinished: discard,
	}
	options.Folder, options.Flags.Programs = t.TempDir(), []project.Program{{Name: "worker", Command: "true"}}
	system, err := config.Open(&options)
	if err != nil {
		t.Fatal(err)
	}
	job := baseline.Job{Setting: config.NewSetting(options, system), Stage: baseline.Complete, Cache: &runs.Cache{}}
	job.Setting.Date = historytest.Epoch
	job.Setting.Job = plan.NewJob(plan.Unnamed, scenario.Job{SQL: "insert into orders values (1)"}, []string{"worker"})
	job.Setting.Job.Database = plan.MainDatabase

	idle := historytest.New()
	idle.Start("worker").SelectNone("orders")
	e, usual := &job.Calibration.Data, Charging(1).History
	e.Start, e.Restart, e.Baseline, e.Later = idle.History(), idle.History(), usual, usual
	e.Noun, e.Added = "order", map[string]int{historytest.Database: 1}
	return job
}

// FakeExecutor serves run requests from prepared observations. Its zero value simulates a correct program.
type FakeExecutor struct {
	runs.Executor // nil: the methods that start processes must not be called

	// After maps a kind of fault, such as "killed", to the result of its runs and of their confirmation runs.
	After map[string]verdict.Observation
	// Before, if not nil, is called before each run, possibly concurrently. The run fails with its error.
	Before func(verdict.RunRequest) error

	mutex    sync.Mutex
	executed []verdict.RunRequest
}

// Execute records the request and returns the prepared observation.
func (e *FakeExecutor) Execute(_ context.Context, task runs.Task) (verdict.Observation, error) {
	request := task.Request
	e.mutex.Lock()
	e.executed = append(e.executed, request)
	e.mutex.Unlock()
	if e.Before != nil {
		if err := e.Before(request); err != nil {
			return verdict.Observation{}, err
		}
	}
	key := request.Fault
	if request.Confirm != nil {
		key = request.Confirm.Run.Fault.Key
	}
	if run, isPrepared := e.After[task.Plan.WithKey(key).Name]; isPrepared {
		return run, nil
	}
	return Charging(1), nil
}

// Measured describes a machine that executes one run at a time.
func (*FakeExecutor) Measured() runs.Measurements {
	return runs.Measurements{Parallel: 1, Cores: 1}
}

// Executed returns the requests received so far, in order.
func (e *FakeExecutor) Executed() []verdict.RunRequest {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return slices.Clone(e.executed)
}
