package runner

import (
	"context"

	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// WarmUp decides whether the many runs of one workload should follow an extra run, in which the programs write their
// startup caches: see fixture.Fixture.WritesStartupCaches. The workload must end with a `settle` step.
type WarmUp struct{ lacksCache bool }

// minRunsAfterWarmUp is how many runs it takes to win back the extra one: a cache saves about a tenth of each.
const minRunsAfterWarmUp = 10

// Watch returns hooks that also find out whether a program lacks its cache. They don't affect the run.
func (w *WarmUp) Watch(hooks Hooks) Hooks {
	return beforeSettling(hooks, func(fx *fixture.Fixture) { w.lacksCache = fx.LacksStartupCache() })
}

// Run performs the extra run if the watched run has lacked a cache, and the given number of further runs makes it
// worthwhile. It calls run, which must execute the workload with the given hooks, and discard the result.
func (w *WarmUp) Run(ctx context.Context, furtherRuns int, run func(context.Context, Hooks)) {
	if !w.lacksCache || furtherRuns < minRunsAfterWarmUp {
		return
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	hooks := Hooks{Begin: func(fx *fixture.Fixture) { fx.WritesStartupCaches = true }}
	run(ctx, beforeSettling(hooks, func(fx *fixture.Fixture) {
		defer stop()
		bounded, cancel := fx.Time.WithDeadline(ctx, fx.Time.Deadline)
		defer cancel()
		fx.SaveStartupCaches(bounded)
	}))
}

// UntilSettling calls run, which must execute a workload with the given context and hooks. It cancels that before the horizon.
func UntilSettling(ctx context.Context, hooks Hooks, run func(context.Context, Hooks)) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	run(ctx, beforeSettling(hooks, func(fx *fixture.Fixture) {
		_ = fx.Pass(ctx, 0) // a program may still be starting
		stop()
	}))
}

// beforeSettling returns hooks that also call do before the `settle` step that kills the workers.
func beforeSettling(hooks Hooks, do func(*fixture.Fixture)) Hooks {
	var running *fixture.Fixture
	both := hooks
	both.Begin = func(fx *fixture.Fixture) {
		running = fx
		if hooks.Begin != nil {
			hooks.Begin(fx)
		}
	}
	both.Step = func(s scenario.Step) {
		if settle, isSettle := s.Action.(*step.Settle); isSettle && !settle.Briefly {
			do(running)
		}
		if hooks.Step != nil {
			hooks.Step(s)
		}
	}
	return both
}
