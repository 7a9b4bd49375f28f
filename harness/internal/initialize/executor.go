package initialize

import (
	"context"
	"errors"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/search"
	"lostreply/harness/scenario"
)

// executor is all that `init` needs of servers and processes, so a test can script what each run shows.
type executor interface {
	// observe executes the steps once. It ends at the first call that has no fake.
	observe(ctx context.Context, base *scenario.Scenario, steps []scenario.Step) *run
	// runWithoutFault is search.Runner.RunWithoutFault.
	runWithoutFault(ctx context.Context, s *scenario.Scenario) report.Result

	// These are methods of prepare.Shared.
	GetImages(context.Context, *scenario.System) error
	WhyRealClock(context.Context) string
	CacheDir() string
}

// machine is the executor that runs the real programs.
type machine struct {
	*prepare.Shared
	limiter *runner.Limiter
}

func (m machine) runWithoutFault(ctx context.Context, s *scenario.Scenario) report.Result {
	return search.NewRunner(m.Shared, m.limiter, search.Options{}).RunWithoutFault(ctx, s)
}

// errUnknownCall ends a run in which a worker has made a call that has no fake.
var errUnknownCall = errors.New("a worker made a call for which there is no fake")

func (m machine) observe(ctx context.Context, base *scenario.Scenario, steps []scenario.Step) *run {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	r := &run{}
	var running *fixture.Fixture
	finish := func(_ context.Context, fx *fixture.Fixture) (err error) {
		r.isInspected, r.secondHosts, r.neverCalled = true, fx.SecondHosts(), fx.NeverCalled()
		r.files, err = fx.Files.UnknownStores()
		r.isComplete = err == nil
		return err
	}
	all := []scenario.Step{probeStep(func(during context.Context, fx *fixture.Fixture) error {
		running, r.hasTables = fx, hasTables(during, fx)
		unknown, release := fx.UntilUnknownCall(ctx)
		context.AfterFunc(unknown, func() { stop(errUnknownCall); release() })
		return nil
	})}
	for _, each := range steps {
		if inspect, isProbe := each.Action.(*probe); isProbe {
			each = probeStep(inspect.before(finish))
		}
		all = append(all, each)
	}
	result := runner.RunScenario(ctx, m.Shared, base.WithSteps(all, nil), runner.Hooks{
		KeepSecrets: true, KeepOutput: true, Needed: m.limiter.Note, End: finish,
		StoreFailed: func(err error) { r.storeFailure = err },
	})
	if running != nil {
		r.refused, r.latePorts = running.RefusedConnections(), running.LatePorts()
	} else if call, found := m.WantedBySetup(base.System); found {
		r.refused = append(r.refused, call)
	}
	r.droppedBySetup = m.DroppedBySetup(base)
	r.History = result.History.WithKnownReads()
	r.Steps = slices.DeleteFunc(r.Steps, func(each history.Step) bool { return each.Kind == probeKind })
	r.problem = r.problemOf(result)
	return r
}
