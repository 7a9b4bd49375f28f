package runs

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/regression"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/scenario"
)

// Run implements [Executor].
func (t *Runner) Run(
	ctx context.Context, s config.Setting, write func(*plan.Script), change func(*scenario.Scenario),
) (*Observation, error) {
	return t.run(ctx, s, func(system *scenario.System) (*scenario.Scenario, error) {
		built := s.ScenarioOf(write)
		built.System, built.File = system, system.File
		if change != nil {
			change(built)
		}
		built.Prepare()
		return built, nil
	})
}

// runRequested executes the run that a task requests.
func (t *Runner) runRequested(ctx context.Context, o Task) (_ verdict.Observation, err error) {
	s, pl, w := o.Setting, o.Plan, o.Request
	var r *Observation
	switch {
	case w.Calibration != nil:
		r, err = t.runCalibration(ctx, s, pl, *w.Calibration)
	case w.Confirm != nil && w.Confirm.Run.Fault.Calibration != nil:
		r, err = t.runCalibration(
			ctx,
			s.WithInvariant(w.Confirm.Anomaly.Name, w.Confirm.Until()),
			pl,
			*w.Confirm.Run.Fault.Calibration,
		)
	case w.Confirm != nil:
		s.Options.Stage("running each finding again")
		printed := s.System.Print(regression.Scenario(s, pl, *w.Confirm))
		r, err = t.run(ctx, s, func(system *scenario.System) (*scenario.Scenario, error) {
			return scenario.LoadText(step.All(), s.System.Dir.FileOf(w.Confirm.Name), []byte(printed), system)
		})
	default:
		p := pl.WithKey(w.Fault)
		p.RunOptions = w.RunOptions
		r, err = t.Run(ctx, s, func(script *plan.Script) { p.Write(script, string(p.Phase)) }, nil)
	}
	if errors.As(err, new(project.NeedsInput)) { // a worker called a service that cannot be faked
		return verdict.Observation{Problem: err.Error()}, nil
	} else if err != nil {
		return verdict.Observation{}, err
	}
	r.Guesses = InventedReads(s, r.History, pl, rivalIn(pl, w))
	return r.Observation, nil
}

// rivalIn returns the name of the job that a fault run or its confirmation interleaves with the plan's job, or "".
func rivalIn(pl *plan.Plan, w verdict.RunRequest) string {
	var run oracle.JudgedRun
	if w.Confirm != nil {
		run = w.Confirm.Run.Fault.Judged
	} else if w.Fault != "" {
		run = pl.RunOf(pl.WithKey(w.Fault))
	}
	if len(run.Orders) == 0 {
		return ""
	}
	return run.Orders[0].With
}

// maxNewCalls limits how often a run restarts because a program made a call that had no fake yet.
const maxNewCalls = 40

// run executes the scenario that build returns. A call without a fake is refused, which no real service would do, so
// run then adds a fake and starts over with a newly built scenario.
func (t *Runner) run(
	ctx context.Context, s config.Setting, build func(*scenario.System) (*scenario.Scenario, error),
) (*Observation, error) {
	hasRepeated := false
	for range maxNewCalls {
		system := s.System.Loaded()
		built, err := build(system)
		if err != nil {
			return nil, fmt.Errorf("a generated scenario is invalid, which is a bug in lostreply: %w", err)
		}
		r := t.runOnce(ctx, s, built)
		if ctx.Err() != nil {
			t.Timing.add(config.Discarded, r)
			return nil, context.Cause(ctx)
		}
		if r.storeFailure != nil {
			return nil, errors.New(s.System.Conceal(r.storeFailure.Error())) // a log may quote a query
		}
		if err := s.System.AddCalls(r.History, r.refused, r.hasTables, s.IsDiscovering, s.Logf); err != nil {
			return nil, err
		}
		if err := s.System.AwaitPorts(r.latePorts); err != nil {
			return nil, err
		}
		inDoubt, err := s.System.AddFiles(r.Files)
		// The idle run is concurrent with the baseline runs, and does not need the fakes that those add.
		isCurrent := s.System.Loaded() == system || built.DiscoveryOnly && r.usesOnlyKnownStores()
		isFinal := isCurrent && (!inDoubt || hasRepeated)
		if err != nil || isFinal {
			t.Timing.add(s.Purpose, r)
			return r, err
		}
		t.Timing.add(config.Discarded, r)
		hasRepeated = hasRepeated || inDoubt
	}
	const format = "your worker makes more than %d different calls, which is too many for `try`"
	return nil, project.NeedsInputf(format, maxNewCalls)
}

// usesOnlyKnownStores reports whether the run called no service, and found no store that system.yaml lacks.
func (r *Observation) usesOnlyKnownStores() bool {
	isCall := func(op *history.Operation) bool { return op.Call != nil }
	return len(r.refused)+len(r.Files) == 0 && !r.History.Any(isCall)
}

func (t *Runner) runOnce(ctx context.Context, s config.Setting, built *scenario.Scenario) *Observation {
	defer t.meter.limiter.Acquire()()
	return t.observe(ctx, s, built)
}

// InventedReads returns the reads in h whose responses a fake service made up because none was stubbed. rival
// names the other job in the run, or is empty.
func InventedReads(s config.Setting, h history.History, pl *plan.Plan, rival string) (guesses []verdict.InventedRead) {
	baseline := pl.Baseline()
	usual := slices.Concat(baseline.Operations, pl.Calibration.Rivals[rival].Solo.Baseline.Operations)
	calls := slices.Concat(h.Where(planner.IsServiceChange).Operations, baseline.Where(planner.IsServiceChange).Operations)
	for _, read := range s.Job.UnderTest(h).Where(s.System.IsInventedRead).Operations {
		guess := verdict.InventedRead{Server: read.Server, Label: s.System.Label(read)}
		if read.Call.Kind != history.ReadCall {
			guesses = append(guesses, guess)
			continue
		}
		guess.IsNew = !slices.ContainsFunc(usual, func(op *history.Operation) bool {
			return op.To == read.To && planner.LabelOf(op) == planner.LabelOf(read)
		})
		for _, call := range calls {
			if call.Call != nil && call.To == read.To && project.IsAbout(read, call) {
				guess.About = append(guess.About, call.Names...)
			}
		}
		guesses = append(guesses, guess)
	}
	return guesses
}
