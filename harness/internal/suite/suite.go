// Package suite runs a selection of scenarios of any kind: ordinary ones, searches, and the tests that `try` has saved.
// All their runs share one limit.
package suite

import (
	"context"
	"runtime"
	"slices"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/search"
	"lostreply/harness/internal/try/retest"
	"lostreply/harness/scenario"
)

// HasSavedTests reports whether any scenario is a regression test saved by `try`. Running one requires
// prepare.Options.Effects.
func HasSavedTests(scenarios []*scenario.Scenario) bool {
	return slices.ContainsFunc(scenarios, func(s *scenario.Scenario) bool { return s.Finding != nil })
}

// Options configure a Suite.
type Options struct {
	// Parallel limits the concurrent runs of all scenarios together. 0 derives the limit from the cores and the memory.
	Parallel int
	search.Options
}

// Suite runs scenarios. It is safe for concurrent use.
type Suite struct {
	ctx       context.Context
	scenarios *search.Runner
	saved     *retest.Runner
}

// New returns a suite for the scenarios that are going to run. Call Close before closing shared.
func New(ctx context.Context, shared *prepare.Shared, selected []*scenario.Scenario, options Options) *Suite {
	if options.Progress == nil {
		options.Progress = func(*scenario.Scenario, search.Progress) {}
	}
	limiter := runner.NewLimiter(options.Parallel, runtime.GOMAXPROCS(0))
	return &Suite{
		ctx:       ctx,
		scenarios: search.NewRunner(shared, limiter, options.Options),
		saved: retest.NewRunner(ctx, shared, limiter, selected, func(s *scenario.Scenario, done, total int) {
			options.Progress(s, search.Progress{Done: done, Total: total})
		}),
	}
}

// CanContinue is search.Runner.CanContinue.
func (s *Suite) CanContinue(test *scenario.Scenario) (bool, error) {
	return s.scenarios.CanContinue(s.ctx, test)
}

// Run executes one of the selected scenarios and returns its result. It does not modify the project's files.
func (s *Suite) Run(test *scenario.Scenario) report.Result {
	if test.Finding != nil {
		return s.saved.Run(test)
	}
	return s.scenarios.Run(s.ctx, test)
}

// Close cancels the runs of saved tests that are still in progress, waits for them, and removes their cached data.
func (s *Suite) Close() { s.saved.Close() }
