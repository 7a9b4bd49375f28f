package search

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/sandbox/secret"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// minDeadline is the least real time that a step of a search may take. A fault can make a program much busier than the
// scenario's author has ever seen it.
const minDeadline = 2 * time.Minute

// search is one execution of a searching scenario.
type search struct {
	*Runner
	scenario         *scenario.Scenario
	start            time.Time // of the clock of every run
	secrets          *secret.Set
	workload         *plan.Workload
	baseline         report.Result
	baselineMeasures fixture.Measures
	// canLocate is true if a program has a runtime whose source lines package source can find.
	canLocate atomic.Bool
	warmUp    runner.WarmUp
	planned   map[*Trial]plan.Planned
	// repertoire is that of the baseline, and covered has the keys of the new work that has got second faults. wanted
	// names the faults that must be planned, although the search would not have got to them.
	repertoire *plan.Repertoire
	covered    map[string]bool
	wanted     []string
	// factColumns and serverPorts are from the run without a fault: see those fields of scenario.Scenario.
	factColumns map[string][]string
	serverPorts []uint16
	// failedTurn is the place, in the order of runs, of a fault that has failed: see runInTurn.
	failedTurn atomic.Int64
	// lacksPlan is true if a run that the plan depends on was cancelled.
	lacksPlan bool
	// sparesTimers is true while runAll is looking for failures: see needOf.
	sparesTimers bool

	mutex sync.Mutex
	state *State
	// runs has the runs of the trials that the result may show, with their secrets.
	runs       map[*Trial]attempt
	checkpoint checkpoint
	savedAt    time.Time
	sharing    sharing
	spending   spending // of the runs with a fault
	// announced has the shapes of the values that Options.OnFailure has got.
	announced map[LineID][]string
}

// judged is an attempt with its judgment.
type judged struct {
	attempt
	Judgment
}

// attempt is one run of a fault, with its history and its secrets.
type attempt struct {
	plan.Planned
	report.Result
	measures fixture.Measures
}

func (r *Runner) newSearch(s *scenario.Scenario) *search {
	x := &search{
		Runner: r, scenario: s, secrets: s.Secrets(), planned: map[*Trial]plan.Planned{}, runs: map[*Trial]attempt{},
		covered:   map[string]bool{},
		announced: map[LineID][]string{},
	}
	x.state = r.newState(s, slices.Concat(s.Steps, x.expectations()))
	x.state.At, x.state.Selection, x.state.Shard = positionOf(s.Faults.At), selectionOf(s.Faults), r.options.Shard
	x.state.Horizon, x.state.SkipsTime = s.HorizonOf(), slices.ContainsFunc(s.Steps, movesClock)
	x.state.FirstExpected, x.state.IsQuick = len(positionsOfChecks(s.Steps)), r.options.Quick
	x.state.UnselectedKinds = items.Without(faultkind.All(), s.Faults.Selects)
	x.state.Header.Conceal(x.secrets.Redact)
	for _, each := range s.System.Programs.Entries {
		if each.Value.OneInstance {
			x.state.SinglePrograms = append(x.state.SinglePrograms, each.Name)
		}
	}
	for _, race := range plan.WorkloadOf(s).Races() {
		if s.Faults.Selects(faultkind.Race) {
			x.state.Races = append(x.state.Races, positionOf(race))
		}
	}
	return x
}

// newState returns the state of a scenario that has not run, whose checks are among the given steps.
func (r *Runner) newState(s *scenario.Scenario, steps []scenario.Step) *State {
	isVariant := len(s.MustFail) > 0 || r.executor.VariantOf(s) != s.Variant.Value
	return &State{
		Header: r.newResult(s), MustFail: runner.ExpectedFailuresOf(s),
		Checks: append(positionsOfChecks(steps), positionsOfPrograms(s)...),
		Known:  s.Known, KnownFile: known.FileOf(s.File), Case: s.MatrixCase(),
		IsVariant: isVariant, CanAccept: r.options.CanAccept && !isVariant,
	}
}

func movesClock(s scenario.Step) bool {
	if both, isRace := s.Action.(*step.Concurrently); isRace {
		return slices.ContainsFunc(both.Sides, movesClock)
	}
	return s.Kind == "advance" || s.Kind == history.StripeStep
}

func (r *Runner) search(ctx context.Context, s *scenario.Scenario) report.Result {
	x, began := r.newSearch(s), realtime.Now()
	if !r.options.Deadline.IsZero() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadlineCause(ctx, r.options.Deadline, errTimeIsOver)
		defer cancel()
	}
	if x.state.Header.Skipped, _ = r.executor.WhySkipped(ctx, s); x.state.Header.Skipped == "" { // a run reports an error
		x.execute(ctx)
	}
	if x.lacksPlan && !r.hasStopped() && errors.Is(context.Cause(ctx), errTimeIsOver) {
		return x.resultWithoutTime()
	}
	if x.lacksPlan {
		return r.stoppedResult(s)
	}
	var first report.Result
	x.state.matchMoves()
	isStopped := r.hasStopped() && x.state.isOnlyCutShort()
	if !isStopped {
		x.confirmShown(ctx)
		x.state.matchMoves()
		if x.needsProbe() {
			x.probe(ctx)
		}
		first = x.explainShown(ctx)
	}
	x.state.Header.Duration = realtime.Since(began)
	x.noteSpending(x.state.Header.Duration)
	if len(x.state.Trials) > 0 && !r.options.DryRun {
		x.saveCheckpoint()
		x.rememberFailures()
	}
	if r.options.OnState != nil {
		r.options.OnState(x.state)
	}
	if isStopped {
		return r.stoppedResult(s)
	}
	result := x.state.Result()
	result.History, result.Reproduction = first.History.Final(x.secrets.Redact), first.Reproduction
	if result.Search != nil {
		result.Search.Estimate = x.timeFor(1)
	}
	return result
}

// errTimeIsOver cancels the runs of a search at Options.Deadline.
var errTimeIsOver = errors.New("--time is over")

// resultWithoutTime returns the result of a search that Options.Deadline has ended during its run without a fault.
func (x *search) resultWithoutTime() report.Result {
	result := x.newResult(x.scenario)
	result.Entries = []report.Entry{{
		Kind: report.Inconclusive, At: x.state.At, Text: "--time was over before the run without a fault had ended",
		Context: []string{"raise --time, or select fewer searches"},
	}}
	result.Judge()
	return result
}

// execute runs the steps without a fault, and then with each fault.
func (x *search) execute(ctx context.Context) {
	x.report(Progress{})
	if x.options.Continue {
		x.checkpoint, _ = x.readCheckpoint(ctx) // see Runner.Resume
	}
	if x.checkpoint.Trials == nil && x.options.SavesCheckpoints && !x.options.DryRun {
		x.checkpoint = x.newCheckpoint()
		x.checkpoint.Stamp = x.executor.StampOf(ctx, x.scenario.System)
	}
	x.runWithoutFault(ctx)
	if x.lacksPlan || !x.state.passesWithoutFault() {
		return
	}
	pending := x.plan(ctx, x.workload)
	if x.lacksPlan || x.options.DryRun {
		return
	}
	for _, t := range x.state.Trials { // a reversed race has run, and so have the faults before --continue
		x.announce(t)
		x.failFast(x.state, t, t.Judgment)
	}
	if x.hasStopped() {
		return
	}
	looking, release := x.untilStopped(ctx)
	defer release()
	x.warmUp.Run(looking, len(pending), func(ctx context.Context, hooks runner.Hooks) {
		x.runOnce(ctx, x.scenarioOf(x.workload.Baseline()), hooks)
	})
	x.shareStarts(looking, len(pending))
	x.sparesTimers = true
	defer x.endSharing()
	x.runFaults(ctx, func() []*Trial { return pending })
	if x.followsRecovery() && len(x.state.with(report.FaultNotRun)) == 0 && !x.hasStopped() {
		x.runFaults(ctx, func() []*Trial { return x.planRecovery(ctx) })
	}
	hasRun := func(t *Trial) bool { return t.Outcome != report.FaultNotRun }
	if errors.Is(context.Cause(ctx), errTimeIsOver) && len(pending) > 0 && !slices.ContainsFunc(pending, hasRun) {
		x.state.Notes = append(x.state.Notes, "--time was over before a fault had ended, so --continue needs a longer one")
	}
}

// RunWithoutFault runs a searching scenario as its search would begin, and plans nothing.
func (r *Runner) RunWithoutFault(ctx context.Context, s *scenario.Scenario) report.Result {
	x := r.newSearch(s)
	x.runWithoutFault(ctx)
	return x.baseline
}

// runWithoutFault makes the baseline. If the work of a race comes late, it makes another that waits for that.
func (x *search) runWithoutFault(ctx context.Context) {
	x.runBaseline(ctx, plan.WorkloadOf(x.scenario))
	if len(x.state.Races) > 0 && x.state.passesWithoutFault() {
		if longer, isNeeded := plan.New(x.workload, x.baseline.History).WithLateWork(); isNeeded {
			x.runBaseline(ctx, longer)
		}
	}
}

func (x *search) runBaseline(ctx context.Context, workload *plan.Workload) {
	x.start, x.workload = x.scenario.ClockOf().Start, workload
	x.state.Start = x.start
	looking, release := x.untilStopped(ctx)
	defer release()
	x.baseline = x.runOnce(looking, x.scenarioOf(workload.Baseline()), x.warmUp.Watch(runner.Hooks{
		KeepSecrets: true, KeepOutput: true, Begin: x.watchLanguages, Measured: &x.baselineMeasures,
		End: func(_ context.Context, fx *fixture.Fixture) error {
			x.secrets = x.secrets.WithPasswords(fx.Passwords()...)
			x.factColumns, x.serverPorts = fx.FactColumns, fx.ServerPorts()
			return nil
		},
	}))
	x.lacksPlan = x.hasStopped() || ctx.Err() != nil
	if x.lacksPlan {
		return
	}
	x.state.Header.Entries, x.state.Header.Skipped = x.concealed(x.baseline.Entries), x.baseline.Skipped
	x.state.Baseline.Judgment = x.outcomeOf(x.baseline, 0, plan.Review{})
	x.failFast(x.state, &x.state.Baseline, x.state.Baseline.Judgment)
	if x.state.Baseline.Outcome == report.FaultPassed && x.baseline.Verdict != check.Pass { // nothing was checked
		x.state.Baseline.Outcome = report.FaultInconclusive
	}
	x.state.Notes = crashesIn(x.baseline.History)
}

// concealed returns a copy of some entries without secrets.
func (x *search) concealed(entries []report.Entry) []report.Entry {
	result := report.Result{Entries: slices.Clone(entries)}
	result.Conceal(x.secrets.Redact)
	return result.Entries
}

// scenarioOf returns the ordinary scenario that executes one run of the search.
func (x *search) scenarioOf(steps []scenario.Step) *scenario.Scenario {
	s := x.scenario.WithSteps(steps, x.expectations())
	s.Clock.Start, s.Deadline = x.start, max(s.StepTimeout(), minDeadline)
	s.IsRunOfSearch = true
	s.FactColumns, s.ServerPorts = x.factColumns, x.serverPorts
	return s
}

// settleOf returns the last step of a run.
func settleOf(s *scenario.Scenario) *step.Settle {
	return s.Steps[len(s.Steps)-1].Action.(*step.Settle)
}

// crashesIn describes the workers that have ended with an error by themselves, and were restarted.
func crashesIn(h history.History) (notes []string) {
	for _, w := range h.Workers {
		isRestarted := slices.ContainsFunc(h.Workers, func(other history.Worker) bool {
			return other.Worker == w.Worker && other.Incarnation == w.Incarnation+1
		})
		note := fmt.Sprintf("without a fault, worker %s failed (%s), and was restarted", w.Worker, w.Ending)
		if w.Crashed() && isRestarted && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	return notes
}
