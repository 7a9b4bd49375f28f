// Package search runs scenarios, and among them those with the key `faults`. Such a scenario runs once without a fault,
// and then once for each fault that package plan finds in that run. Only the scenario's own checks judge the runs.
//
//   - runner.go runs any scenario, and search.go executes the runs of one search.
//   - result.go merges their results into one, and story.go explains a failing run.
//   - later.go finds out whether an ordinary scenario has only checked too early.
package search

import (
	"context"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/scenario"
)

// Options configure a Runner.
type Options struct {
	// FailFast ends a search at its first failing fault.
	FailFast bool
	// OnlyVerdicts leaves out the further runs that explain a failure.
	OnlyVerdicts bool
	// Progress is called from any goroutine when a search or a saved test has planned its faults, and after each of
	// them. A total of 0 means that the runs without a fault are in progress. It may be nil.
	Progress func(s *scenario.Scenario, done, total int)
}

// Runner runs scenarios. It is safe for concurrent use.
type Runner struct {
	shared  *prepare.Shared
	options Options
	limiter *runner.Limiter
}

// NewRunner returns a runner whose runs use the given servers and builds.
func NewRunner(shared *prepare.Shared, limiter *runner.Limiter, options Options) *Runner {
	return &Runner{shared: shared, limiter: limiter, options: options}
}

// Run executes a scenario that has steps, and returns its result. If ctx ends, a search reports the failures that it
// has found so far, or is inconclusive.
func (r *Runner) Run(ctx context.Context, s *scenario.Scenario) report.Result {
	if s.Faults != nil {
		return r.search(ctx, s)
	}
	result := r.runOnce(ctx, s, runner.Hooks{})
	if !r.options.OnlyVerdicts {
		r.hintAtLaterPass(ctx, s, &result)
	}
	return result
}

// runOnce executes one run as soon as the limiter allows it, and tells the limiter what the run has needed.
func (r *Runner) runOnce(ctx context.Context, s *scenario.Scenario, hooks runner.Hooks) report.Result {
	defer r.limiter.Acquire()()
	hooks.Needed = r.limiter.Note
	return runner.RunScenario(ctx, r.shared, s, hooks)
}
