// Package retest runs the regression tests that `try` saved. It records new baseline runs, plans a test's fault kinds
// against the current code, and evaluates each run with verdict.Decide. Saved tests and `try` therefore use the same
// oracle.
//
//   - suite.go groups the tests that can share runs
//   - session.go executes those runs, each at most once
//   - test.go turns the verdicts for a test's faults into ok and FAIL lines
package retest

import (
	"context"
	"path/filepath"
	"slices"
	"sync"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/search"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// HasSavedTests reports whether any scenario is a regression test saved by `try`. Running one requires
// prepare.Options.Effects.
func HasSavedTests(scenarios []*scenario.Scenario) bool {
	return slices.ContainsFunc(scenarios, func(s *scenario.Scenario) bool { return s.Finding != nil })
}

// Suite runs saved tests and ordinary scenarios. It is safe for concurrent use.
type Suite struct {
	ctx      context.Context // used for all runs, since a shared run can outlive the test that started it
	cancel   context.CancelFunc
	shared   *prepare.Shared
	selected []*scenario.Scenario
	options  search.Options
	// scenarios runs those that are not saved tests.
	scenarios *search.Runner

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

// NewSuite returns a suite for the scenarios that are going to run. options.Parallel also limits the concurrent runs of one
// system's saved tests; 0 chooses that from the machine. Call Close before closing shared.
func NewSuite(
	ctx context.Context,
	shared *prepare.Shared,
	selected []*scenario.Scenario,
	options search.Options,
) *Suite {
	s := &Suite{
		shared: shared, selected: selected, options: options, scenarios: search.NewRunner(shared, options),
		repeats: map[*scenario.Scenario]int{}, sessions: map[sessionKey]*session{},
	}
	s.ctx, s.cancel = context.WithCancel(ctx)
	return s
}

// Run executes one of the selected scenarios and returns its result. It does not modify the project's files.
func (s *Suite) Run(test *scenario.Scenario) report.Result {
	if test.Finding == nil {
		return s.scenarios.Run(s.ctx, test)
	}
	started := realtime.Now()
	t := &testRun{test: test, session: s.sessionOf(test), result: runner.NewResult(s.shared, test)}
	t.result.Reproduction = &report.Reproduction{}
	t.progress = func(done, total int) { s.progress(test, done, total) }
	t.run(s.ctx)
	t.result.Conceal(t.conceal)
	t.result.Duration = realtime.Since(started)
	t.result.Judge()
	return t.result
}

func (s *Suite) progress(test *scenario.Scenario, done, total int) {
	if s.options.Progress != nil {
		s.options.Progress(test, done, total)
	}
}

func (s *Suite) sessionOf(test *scenario.Scenario) *session {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	key := keyOf(test)
	key.repeat = s.repeats[test]
	s.repeats[test]++
	if s.sessions[key] == nil {
		s.sessions[key] = newSession(s.ctx, s.shared, sharingWith(test, s.selected), s.options.Parallel)
		s.sessions[key].onBaseline = func() { s.progress(test, 0, 0) }
	}
	return s.sessions[key]
}

// sharingWith returns the saved tests in all that use the same system, jobs and oracle options as test.
func sharingWith(test *scenario.Scenario, all []*scenario.Scenario) []*scenario.Scenario {
	return slices.DeleteFunc(slices.Clone(all), func(other *scenario.Scenario) bool {
		return other.Finding == nil || keyOf(other) != keyOf(test)
	})
}

// Close cancels any runs still in progress, waits for them, and removes their cached data.
func (s *Suite) Close() {
	s.cancel()
	for _, each := range s.sessions {
		each.close()
	}
}
