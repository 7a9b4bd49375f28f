// Package retest runs the regression tests that `try` saved. It records new baseline runs, plans a test's fault kinds
// against the current code, and evaluates each run with verdict.Decide. Saved tests and `try` therefore use the same
// oracle.
//
//   - runner.go groups the tests that can share runs
//   - session.go executes those runs, each at most once
//   - test.go turns the verdicts for a test's faults into ok and FAIL lines
package retest

import (
	"context"
	"path/filepath"
	"sync"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// Runner runs saved tests. It is safe for concurrent use.
type Runner struct {
	ctx      context.Context // used for all runs, since a shared run can outlive the test that started it
	cancel   context.CancelFunc
	shared   *prepare.Shared
	selected []*scenario.Scenario
	limiter  *runner.Limiter
	progress Progress

	mutex    sync.Mutex
	repeats  map[*scenario.Scenario]int
	sessions map[sessionKey]*session
}

// sessionKey is equal for tests that can share their runs.
type sessionKey struct {
	system                 string
	exactlyOnce, infersJob bool
	repeat                 int // a test that is run again gets new runs
}

func keyOf(test *scenario.Scenario) sessionKey {
	key := sessionKey{exactlyOnce: test.Finding.ExactlyOnce || test.System.Try.ExactlyOnce}
	key.system, _ = filepath.Abs(test.System.File) // it was loaded, so there is a working directory
	key.infersJob = project.InfersJob(test)
	return key
}

// Progress is called from any goroutine when a test has planned its faults, and after each of them. A total of 0 means
// that the runs without a fault are in progress.
type Progress func(test *scenario.Scenario, done, total int)

// NewRunner returns a runner for the scenarios that are going to run. Call Close before closing shared.
func NewRunner(
	ctx context.Context, shared *prepare.Shared, limiter *runner.Limiter, selected []*scenario.Scenario, progress Progress,
) *Runner {
	r := &Runner{
		shared: shared, selected: selected, limiter: limiter, progress: progress,
		repeats: map[*scenario.Scenario]int{}, sessions: map[sessionKey]*session{},
	}
	r.ctx, r.cancel = context.WithCancel(ctx)
	return r
}

// Run executes one of the selected saved tests and returns its result. It does not modify the project's files.
func (r *Runner) Run(test *scenario.Scenario) report.Result {
	started := realtime.Now()
	t := &testRun{test: test, session: r.sessionOf(test), result: runner.NewResult(r.shared, test)}
	t.result.Reproduction = &report.Reproduction{}
	t.progress = func(done, total int) { r.progress(test, done, total) }
	t.run(r.ctx)
	t.result.Conceal(t.conceal)
	t.result.Duration = realtime.Since(started)
	t.result.Judge()
	return t.result
}

func (r *Runner) sessionOf(test *scenario.Scenario) *session {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	key := keyOf(test)
	key.repeat = r.repeats[test]
	r.repeats[test]++
	if r.sessions[key] == nil {
		r.sessions[key] = newSession(r.ctx, r.shared, sharingWith(test, r.selected), r.limiter)
		r.sessions[key].onBaseline = func() { r.progress(test, 0, 0) }
	}
	return r.sessions[key]
}

// sharingWith returns the saved tests in all that use the same system, jobs and oracle options as test.
func sharingWith(test *scenario.Scenario, all []*scenario.Scenario) []*scenario.Scenario {
	return items.Filter(all, func(other *scenario.Scenario) bool {
		return other.Finding != nil && keyOf(other) == keyOf(test)
	})
}

// Close cancels any runs still in progress, waits for them, and removes their cached data.
func (r *Runner) Close() {
	r.cancel()
	for _, each := range r.sessions {
		each.close()
	}
}
