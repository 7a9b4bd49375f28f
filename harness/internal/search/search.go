package search

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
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
	"lostreply/harness/scenario/yaml"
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
	// planningRuns has the runs of compensationFaults that have not passed, by the ID of their fault.
	planningRuns map[string]judgedRun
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
	runs       map[*Trial]faultRun
	checkpoint checkpoint
	savedAt    time.Time
	sharing    sharing
	spending   spending // of the runs with a fault
	// announced has the shapes of the values that Options.OnFailure has got.
	announced map[LineID][]string
}

// judgedRun is the run of a fault, with its outcome.
type judgedRun struct {
	faultRun
	outcome Run
}

// faultRun is the run of a fault.
type faultRun struct {
	plan.Planned
	report.Result
	measures fixture.Measures
}

func (r *Runner) newSearch(s *scenario.Scenario) *search {
	x := &search{
		Runner: r, scenario: s, secrets: s.Secrets(), planned: map[*Trial]plan.Planned{}, runs: map[*Trial]faultRun{},
		planningRuns: map[string]judgedRun{},
		announced:    map[LineID][]string{},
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
		x.state.Races = append(x.state.Races, positionOf(race))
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

// positionsOfChecks returns the different lines in which the checks among some steps begin.
func positionsOfChecks(steps []scenario.Step) (all []string) {
	for _, c := range step.ChecksIn(steps) {
		if at := positionOf(c.At); !slices.Contains(all, at) {
			all = append(all, at)
		}
	}
	return all
}

// positionsOfPrograms returns the lines of the programs that check a scenario.
func positionsOfPrograms(s *scenario.Scenario) (all []string) {
	for _, each := range s.Expect {
		if run, isRun := each.Action.(*step.Run); isRun {
			all = append(all, positionOf(run.At))
		}
	}
	return all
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
		x.failFast(x.state, t, t.Run)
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
	x.runFaults(ctx, pending)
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
	x.state.Baseline.Run = x.outcomeOf(x.baseline, 0, plan.Review{})
	x.failFast(x.state, &x.state.Baseline, x.state.Baseline.Run)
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

// expectations returns the steps under `expect`, and the checks that they leave out: one for each invariant, and those
// of the responses in a race.
func (x *search) expectations() []scenario.Step {
	s := x.scenario
	expect := slices.Clone(s.Expect)
	for _, invariant := range s.System.Invariants.Entries {
		if !slices.ContainsFunc(s.Expect, func(each scenario.Step) bool { return isCheckOf(invariant.Name, each) }) {
			c := &step.Check{At: invariant.At, Invariants: yaml.Text{Value: invariant.Name}}
			expect = append(expect, scenario.Step{At: invariant.At, Kind: "check", Action: c})
		}
	}
	for _, c := range plan.WorkloadOf(s).ResponseChecks() {
		if !slices.ContainsFunc(step.ChecksIn(s.Expect), func(own *step.Check) bool { return own.Title == c.Title }) {
			expect = append(expect, scenario.Step{At: c.At, Kind: "check", Action: c})
		}
	}
	return expect
}

// isCheckOf reports whether a step checks the named invariant.
func isCheckOf(invariant string, s scenario.Step) bool {
	c, isCheck := s.Action.(*step.Check)
	return isCheck && (c.Invariants.Value == scenario.AllInvariants || c.Invariants.Value == invariant)
}

// plan adds the selected faults to the state, and returns those that have yet to run, in their order.
func (x *search) plan(ctx context.Context, workload *plan.Workload) (pending []*Trial) {
	pl := plan.New(workload, x.baseline.History)
	pl.MeasureWork()
	faults := pl.Faults()
	if lines := linesWithChecks(x.scenario.Steps); len(lines) > 0 {
		x.state.Notes = append(x.state.Notes,
			"what the steps check (line "+strings.Join(lines, ", ")+") judges only the run without a fault")
	}
	for _, line := range pl.Omitted() {
		x.state.Omitted = append(x.state.Omitted, x.secrets.Redact(line))
		x.state.Notes = append(x.state.Notes, "omitted: "+x.secrets.Redact(line))
	}
	x.state.Notes = append(x.state.Notes, pl.NotesOnRaces()...)
	for _, name := range pl.UnknownLoops() {
		x.state.Problems = append(x.state.Problems, report.Entry{
			Kind: report.Inconclusive, At: x.state.At, Text: "every: the run has no statement, table, key, service or call " + name,
		})
	}
	for _, pattern := range pl.UnknownKeys() {
		x.state.Problems = append(x.state.Problems, report.Entry{
			Kind: report.Inconclusive, At: x.state.At, Text: "keys: the run writes no key " + pattern,
		})
	}
	if len(x.state.Problems) > 0 {
		return nil
	}
	looking, stopLooking := x.untilStopped(ctx)
	defer stopLooking()
	faults = append(faults, x.compensationFaults(looking, pl, faults)...)
	reversals, runs := x.runReversals(looking, pl)
	if x.lacksPlan = x.hasStopped(); x.lacksPlan {
		return nil
	}
	if ctx.Err() != nil { // the faults that follow a cancelled run are missing, while --continue has that run's pass
		x.state.Problems = append(x.state.Problems, report.Entry{
			Kind: report.Inconclusive, At: x.state.At, Text: "the search was cut short before all its faults were planned",
		})
	}
	for _, each := range reversals {
		faults = append(faults, runs[each.ID()].further...)
	}
	all := append(reversals, plan.InTableOrder(faults)...)
	trials := x.trialsOf(all)
	selected := x.selectFrom(all, trials)
	for _, f := range selected {
		t := trials[f.ID()]
		// What planning has shown counts at once, or --time and --continue could lose it.
		run, isReversal := runs[t.ID]
		if _, hasPlanningRun := x.planningRuns[t.ID]; (isReversal || hasPlanningRun) && !x.options.DryRun {
			release := x.limiter.Acquire()
			if !isReversal {
				run.faultRun, run.outcome = x.run(ctx, f)
			}
			t.Run, x.runs[t] = run.outcome, run.faultRun
			x.failFast(x.state, t, t.Run)
			x.announce(t)
			release()
		}
		x.state.Trials, x.planned[t] = append(x.state.Trials, t), f
	}
	if kept := x.state.resume(x.checkpoint.Trials); kept > 0 {
		x.state.Notes = append(x.state.Notes, fmt.Sprintf("--continue has kept %d of these results, from a search that began at %s",
			kept, x.checkpoint.Began.Local().Format("2006-01-02 15:04 MST")))
	}
	for turn, i := range plan.RunOrder(selected) {
		t := x.state.Trials[i]
		if t.Turn = turn; t.Outcome == report.FaultNotRun {
			pending = append(pending, t)
		}
	}
	return pending
}

// trialsOf returns the trials of a whole plan by their IDs. Their names differ, since known failures refer to them.
func (x *search) trialsOf(all []plan.Planned) map[string]*Trial {
	var trials []*Trial
	byID, texts := map[string]*Trial{}, map[string]int{}
	for i, f := range all {
		t := x.trialOf(f)
		t.Order, t.IsQuick = i, f.IsQuick()
		text := t.Kind + ": " + t.Text
		if texts[text]++; texts[text] > 1 {
			t.Text += fmt.Sprintf(" (%d)", texts[text])
		}
		byID[t.ID], trials = t, append(trials, t)
	}
	numberNames(trials)
	x.state.followKnown(trials)
	x.state.markKnownAsQuick(trials)
	return byID
}

// numberNames appends a number to each name that an earlier trial has in the same spelling.
func numberNames(trials []*Trial) {
	type key struct {
		spelling int
		name     known.Fault
	}
	seen := map[key]int{}
	number := func(spelling int, name *known.Fault) {
		own := key{spelling, *name}
		if seen[own]++; seen[own] > 1 {
			name.Variation += fmt.Sprint("; ", seen[own])
		}
	}
	for _, t := range trials {
		number(-1, &t.Name)
		for i := range t.OtherNames {
			number(i, &t.OtherNames[i])
		}
	}
}

// trialOf returns the trial of a fault that has not run.
func (x *search) trialOf(f plan.Planned) *Trial {
	redacted := func(name known.Fault) known.Fault {
		for _, part := range []*string{&name.Program, &name.Place, &name.Variation} {
			*part = x.secrets.Redact(*part)
		}
		return name
	}
	t := &Trial{
		ID: f.ID(), Group: f.Group(), Kind: f.Kind, Target: f.To, Run: Run{Outcome: report.FaultNotRun},
		Text: x.secrets.Redact(f.String()), Site: x.secrets.Redact(f.Site()), Name: redacted(f.Name()),
	}
	for _, name := range f.OtherNames() {
		t.OtherNames = append(t.OtherNames, redacted(name))
	}
	for _, name := range f.Place.Names {
		t.Names = append(t.Names, x.secrets.Redact(name))
	}
	for _, name := range f.Place.Data {
		t.Data = append(t.Data, x.secrets.Redact(name))
	}
	for _, name := range f.Place.AllData() {
		t.AllData = append(t.AllData, x.secrets.Redact(name))
	}
	if race := f.Race(); race != (yaml.Position{}) {
		t.Race = positionOf(race)
	}
	return t
}

// compensationFaults runs each named fault that has a plan.Planned.Compensation, and returns the faults in that work.
func (x *search) compensationFaults(ctx context.Context, pl *plan.Plan, all []plan.Planned) (further []plan.Planned) {
	excluded := filter{skip: patternsOf(x.scenario.Faults.NotAt.Values())}
	for _, first := range items.Without(all, excluded.skips) {
		workload, exists := first.Compensation()
		if !exists {
			continue
		}
		run := x.runOnce(ctx, x.scenarioOf(workload.Baseline()), runner.Hooks{KeepSecrets: true})
		if ctx.Err() != nil {
			return further
		}
		outcome := x.outcomeOf(run, x.state.FirstExpected, plan.Review{})
		if x.state.holdsUnderFault(outcome) {
			further = append(further, plan.New(workload, workload.WithoutInjection(run.History)).FaultsBeyond(pl)...)
		} else { // each further fault would repeat that failure
			x.planningRuns[first.ID()] = judgedRun{faultRun{Planned: first, Result: run}, outcome}
			x.state.Notes = append(x.state.Notes,
				"no second fault follows this one, as its own run does not pass: "+x.secrets.Redact(first.String()))
		}
	}
	return further
}

// reversalRun is the run in which the sides of a race are in the opposite order, and the faults that it shows.
type reversalRun struct {
	judgedRun
	further []plan.Planned
}

// runReversals runs each of plan.Plan.Reversals. It returns their faults, and their runs by the fault's ID.
func (x *search) runReversals(
	ctx context.Context, pl *plan.Plan,
) (faults []plan.Planned, _ map[string]reversalRun) {
	runs := map[string]reversalRun{}
	if !x.options.flags().maySelect(faultkind.Race) {
		return nil, runs
	}
	for _, reversed := range pl.Reversals() {
		var run reversalRun
		release := x.limiter.Acquire()
		run.faultRun, run.outcome = x.run(ctx, reversed.Reversal())
		release()
		if run.outcome.Outcome == report.FaultPassed || run.outcome.Outcome == report.FaultFailed {
			run.further = plan.New(reversed, reversed.WithoutInjection(run.History)).Faults()
		} else {
			x.state.Notes = append(x.state.Notes, "a race is not held with its sides swapped, as that order has no verdict")
		}
		faults, runs[run.ID()] = append(faults, run.Planned), run
	}
	return faults, runs
}

// runAll begins the trials in the given order, until the search is cut short.
func (x *search) runAll(ctx context.Context, pending []*Trial) {
	var running sync.WaitGroup
	began, done := realtime.Now(), 0
	progress := func() Progress {
		total, left := len(x.state.Trials), len(pending)-done
		now := Progress{Done: total - left, Total: total, Left: x.timeFor(left), IsFirstGuess: done == 0}
		now.Failed = len(x.state.with(report.FaultFailed))
		if done > 0 {
			begun := float64(min(left, x.limiter.Parallel()-1)) / 2 // the runs in progress are half done, on average
			now.Left = time.Duration(float64(realtime.Since(began)) / (float64(done) + begun) * (float64(left) - begun))
		}
		return now
	}
	x.report(progress())
	for i, t := range pending {
		release := x.limiter.Acquire()
		if ctx.Err() != nil || x.hasStopped() {
			release()
			break
		}
		running.Go(func() {
			defer release()
			started := realtime.Now()
			run, outcome := x.runInTurn(ctx, t, i)
			x.failFast(x.state, t, outcome)
			outcome.Took = realtime.Since(started)
			x.mutex.Lock()
			defer x.mutex.Unlock()
			if outcome.IsRestored && !x.sharing.isOn { // see runFaults
				outcome = Run{Outcome: report.FaultNotRun}
			}
			if outcome.Outcome != report.FaultNotRun {
				done++
			}
			x.record(t, run, outcome)
			x.report(progress())
		})
	}
	running.Wait()
}

// timeFor estimates how long some runs with a fault take. Runs beyond the number of cores slow the others down.
func (x *search) timeFor(runs int) time.Duration {
	atOnce := min(x.limiter.Parallel(), x.limiter.Cores())
	return x.baseline.Duration * time.Duration(runs) / time.Duration(atOnce)
}

func (x *search) report(progress Progress) {
	if x.options.Progress != nil {
		x.options.Progress(x.scenario, progress)
	}
}

// record notes the outcome of a trial, and drops the runs that the result won't show. It needs x.mutex.
func (x *search) record(t *Trial, run faultRun, outcome Run) {
	t.Run, x.runs[t] = outcome, run
	x.announce(t)
	shown := x.shown()
	for each := range x.runs {
		if !slices.Contains(shown, each) {
			delete(x.runs, each)
		}
	}
	if realtime.Since(x.savedAt) > checkpointInterval {
		x.saveCheckpoint()
	}
}

// isOfAny reports whether an entry is the line of one of the checks among the steps.
func isOfAny(entry report.Entry, steps []scenario.Step) bool {
	return slices.ContainsFunc(step.ChecksIn(steps), func(c *step.Check) bool { return entry.At == positionOf(c.At) })
}

// positionOf returns a position in the form of report.Entry.At.
func positionOf(at yaml.Position) string { return fmt.Sprintf("%s:%d", at.File, at.Line) }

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

// withoutStatuses returns the sides of a race without their `status`, which also judges the runs of the kind race.
func withoutStatuses(sides []scenario.Step) (plain []scenario.Step) {
	for _, side := range sides {
		side = side.Clone()
		if send, isSend := side.Action.(*step.Send); isSend {
			send.Status = nil
		}
		plain = append(plain, side)
	}
	return plain
}

// linesWithChecks returns the line numbers of the steps that state an expectation.
func linesWithChecks(steps []scenario.Step) (lines []string) {
	for _, each := range steps {
		expects := false
		switch action := each.Action.(type) {
		case *step.Check, *step.Any:
			expects = true
		case *step.Run:
			expects = len(action.Prints) > 0 || action.Exit.AllowsError()
		case *step.Wait:
			expects = action.Exit.AllowsError()
		case *step.Send:
			expects = len(action.Replies)+len(action.Status) > 0
		case *step.Concurrently:
			lines = append(lines, linesWithChecks(withoutStatuses(action.Sides))...)
		}
		if expects {
			lines = append(lines, fmt.Sprint(each.At.Line))
		}
	}
	return slices.Compact(lines)
}
