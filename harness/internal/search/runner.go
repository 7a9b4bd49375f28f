// Package search runs scenarios, and among them those with the key `faults`. Such a scenario runs once without a fault,
// and then once for each fault that package plan finds in that run. Only the scenario's own checks judge the runs.
//
//   - runner.go runs any scenario, and search.go one search: planning.go makes its trials, running.go runs them, and
//     recovery.go adds the second faults. executor.go starts each run.
//   - trial.go makes the runs of one fault, and outcome.go judges each.
//   - timers.go decides which failing runs get exact timers, and repeat.go makes the runs that `accept` needs.
//   - starts.go decides which runs get restored programs, and spending.go says where the time of the runs goes.
//   - selection.go chooses among its faults, and saved.go keeps what the next search needs.
//   - state.go has the outcomes of its runs. result.go, known.go, moves.go and groups.go judge them, and run nothing.
//   - found.go acts on a new failure while other runs are in progress.
//   - unchecked.go tests the checks of a search that would pass.
//   - explain.go and story.go explain a failing run.
//   - ordinary.go runs a scenario that does not search, and later.go finds out whether that has only checked too early.
//
// A plan.Planned is a fault at a point. Its [Trial] is what the state keeps of it. Each of its runs is an attempt,
// and a [Judgment] is what those have shown.
package search

import (
	"context"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/scenario"
)

// Options configure a Runner.
type Options struct {
	// FailFast cancels all other runs of the Runner at the first failure that is neither known nor expected.
	FailFast bool
	// OnlyVerdicts leaves out the further runs that explain a failure.
	OnlyVerdicts bool
	// CanAccept adds to each result what `accept` needs.
	CanAccept bool
	// Quick injects only the faults that are Trial.IsQuick.
	Quick bool
	// Starts says whether programs are restored.
	Starts Starts
	// DryRun only plans the faults of a search.
	DryRun bool
	// Only and Skip select the faults of a search by kind, ID, point, program, table, key or service.
	Only, Skip []string
	// Fault is the ID of the only fault to inject. The result then shows its run, whatever the outcome is.
	Fault string
	// Shard is the part of each search to run.
	Shard Shard
	// Deadline is the real time at which a search ends, and cancels its runs. The zero value is no limit.
	Deadline time.Time
	// SavesCheckpoints keeps the outcomes of a search in the cache, for Continue.
	SavesCheckpoints bool
	// Build is the lostreply.Build of this binary. Continue refuses the checkpoint of another one.
	Build string
	// Continue leaves out the faults that the last search with these options has run. Call Runner.Resume first.
	Continue bool

	// Progress is called from any goroutine when a search begins, when it has planned its faults, and
	// after each of them. It may be nil.
	Progress func(*scenario.Scenario, Progress)
	// OnFailure is called from any goroutine when a fault causes failures that are neither known nor expected, and that
	// the search has not had before. The result has only their entries, without a story. It may be nil.
	OnFailure func(report.Result)
	// OnState is called from any goroutine with the final state of each search. It may be nil.
	OnState func(*State)
}

// Progress counts the faults of a search. Total is 0 while the runs without a fault are in progress.
type Progress struct {
	Done, Total, Failed int
	// Left estimates the real time until the end. It is 0 if that is unknown.
	Left time.Duration
	// IsFirstGuess is true until a run with a fault has ended. Left then assumes that each is as fast as the one without.
	IsFirstGuess bool
}

// Runner runs scenarios. It is safe for concurrent use.
type Runner struct {
	executor executor
	options  Options
	limiter  *runner.Limiter
	// stopped ends when Options.FailFast calls stop.
	stopped context.Context
	stop    context.CancelFunc
}

// NewRunner returns a runner whose runs use the given servers and builds.
func NewRunner(shared *prepare.Shared, limiter *runner.Limiter, options Options) *Runner {
	return newRunner(machine{shared}, limiter, options)
}

func newRunner(e executor, limiter *runner.Limiter, options Options) *Runner {
	if options.Fault != "" {
		options.Only = []string{options.Fault}
	}
	stopped, stop := context.WithCancel(context.Background())
	return &Runner{executor: e, limiter: limiter, options: options, stopped: stopped, stop: stop}
}

// Resume reports whether an earlier search of a scenario has left a checkpoint, and gives the scenario the day of that search.
// The error wraps ErrChanged if something that its outcomes depend on has changed since.
func (r *Runner) Resume(ctx context.Context, s *scenario.Scenario) (bool, error) {
	saved, err := r.newSearch(s).readCheckpoint(ctx)
	s.Day = saved.Day.Time()
	return saved.Trials != nil, err
}

// Run executes a scenario, and returns its result. If ctx ends, a search reports the failures that it
// has found so far, or is inconclusive.
func (r *Runner) Run(ctx context.Context, s *scenario.Scenario) (result report.Result) {
	switch {
	case r.hasStopped():
		result = r.stoppedResult(s)
	case s.Faults != nil:
		result = r.search(ctx, s)
	default:
		result = r.runOrdinary(ctx, s)
	}
	if r.options.FailFast && result.Verdict == check.Fail { // a failure may belong to no run, such as "this is fixed"
		r.stop()
	}
	return result
}

// runOnce executes one run as soon as the limiter allows it, and tells the limiter what the run has needed.
func (r *Runner) runOnce(ctx context.Context, s *scenario.Scenario, hooks runner.Hooks) report.Result {
	defer r.limiter.Acquire()()
	hooks.Needed = r.limiter.Note
	return r.executor.run(ctx, s, hooks)
}

func (r *Runner) newResult(s *scenario.Scenario) report.Result {
	return runner.NewResult(s, r.executor.VariantOf(s))
}
