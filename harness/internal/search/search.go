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

// search is the state of one execution of a searching scenario.
type search struct {
	*Runner
	scenario *scenario.Scenario
	start    time.Time // of the clock of every run
	secrets  *secret.Set
	baseline report.Result
	// canLocate is true if a program has a runtime whose source lines package source can find.
	canLocate atomic.Bool
	warmUp    runner.WarmUp

	mutex   sync.Mutex
	trials  []*trial // in the order of the plan
	omitted []string // see plan.Plan.Omitted
}

// trial is the run of one fault.
type trial struct {
	plan.Planned
	outcome report.FaultOutcome
	// problem says why the fault was not injected, or why its run is inconclusive.
	problem report.Entry
	// failures has the failed checks.
	failures map[checkID]report.Entry
	// isImpossible is true if the run has shown that the fault does not apply.
	isImpossible bool
	// result is kept only as long as the report may need it: see search.forget.
	result *report.Result
}

func (r *Runner) search(ctx context.Context, s *scenario.Scenario) report.Result {
	if reason, _ := r.shared.WhySkipped(ctx, s); reason != "" { // the first run reports an error
		result := runner.NewResult(r.shared, s)
		result.Skipped = reason
		result.Judge()
		return result
	}
	began := realtime.Now()
	x := &search{Runner: r, scenario: s, secrets: s.Secrets()}
	x.start = r.shared.StartOf(s)
	workload := plan.WorkloadOf(s)
	x.baseline = r.runOnce(ctx, x.scenarioOf(workload.Baseline()), x.warmUp.Watch(runner.Hooks{
		KeepSecrets: true, KeepOutput: true, Begin: x.watchLanguages,
		End: func(_ context.Context, fx *fixture.Fixture) error {
			x.secrets = x.secrets.WithPasswords(fx.Passwords()...)
			return nil
		},
	}))
	var result report.Result
	if x.baseline.Verdict == check.Pass {
		x.injectAll(ctx, workload)
		result = x.result(ctx)
	} else {
		result = x.resultOfBaseline()
	}
	result.Conceal(x.secrets.Redact)
	result.Duration = realtime.Since(began)
	runner.InvertExpectedFailures(&result, s)
	result.Judge()
	return result
}

// scenarioOf returns the ordinary scenario that executes one run of the search.
func (x *search) scenarioOf(steps []scenario.Step) *scenario.Scenario {
	s := x.scenario.WithSteps(steps, x.expectations())
	s.Clock.Start, s.Deadline = x.start, max(s.StepTimeout(), minDeadline)
	return s
}

// settleOf returns the last step of a run.
func settleOf(s *scenario.Scenario) *step.Settle {
	return s.Steps[len(s.Steps)-1].Action.(*step.Settle)
}

// expectations returns the steps under `expect`, and a check of each invariant that they leave out.
func (x *search) expectations() []scenario.Step {
	s := x.scenario
	expect := slices.Clone(s.Expect)
	for _, invariant := range s.System.Invariants.Entries {
		if !slices.ContainsFunc(s.Expect, func(each scenario.Step) bool { return isCheckOf(invariant.Name, each) }) {
			c := &step.Check{At: invariant.At, Invariants: yaml.Text{Value: invariant.Name}}
			expect = append(expect, scenario.Step{At: invariant.At, Kind: "check", Action: c})
		}
	}
	return expect
}

// isCheckOf reports whether a step checks the named invariant.
func isCheckOf(invariant string, s scenario.Step) bool {
	c, isCheck := s.Action.(*step.Check)
	return isCheck && (c.Invariants.Value == scenario.AllInvariants || c.Invariants.Value == invariant)
}

// injectAll plans the faults, and runs them.
func (x *search) injectAll(ctx context.Context, workload *plan.Workload) {
	pl := plan.New(workload, x.baseline.History)
	faults := pl.Faults()
	x.omitted = pl.Omitted()
	x.warmUp.Run(ctx, len(faults), func(ctx context.Context, hooks runner.Hooks) {
		x.runOnce(ctx, x.scenarioOf(workload.Baseline()), hooks)
	})
	for _, reversed := range workload.Reversals() {
		t := &trial{Planned: reversed.Reversal()}
		x.trials = append(x.trials, t)
		release := x.limiter.Acquire()
		x.run(ctx, t)
		release()
		if t.outcome == report.FaultPassed || t.outcome == report.FaultFailed {
			faults = append(faults, plan.New(reversed, reversed.WithoutInjection(t.result.History)).Faults()...)
		}
	}
	done := len(x.trials)
	for _, each := range plan.InOrder(faults) {
		x.trials = append(x.trials, &trial{Planned: each, outcome: report.FaultNotRun})
	}
	x.runFrom(ctx, done)
}

// runFrom runs the trials from the given index on. It begins them in order, so the first failing fault is the same
// however many run at once.
func (x *search) runFrom(ctx context.Context, first int) {
	var running sync.WaitGroup
	done := first
	progress := func() {
		if x.options.Progress != nil {
			x.options.Progress(x.scenario, done, len(x.trials))
		}
	}
	progress()
	for _, t := range x.trials[first:] {
		release := x.limiter.Acquire()
		if ctx.Err() != nil || x.options.FailFast && x.hasFailure() {
			release()
			break
		}
		running.Go(func() {
			defer release()
			x.run(ctx, t)
			x.mutex.Lock()
			defer x.mutex.Unlock()
			done++
			x.forget()
			progress()
		})
	}
	running.Wait()
}

func (x *search) hasFailure() bool {
	x.mutex.Lock()
	defer x.mutex.Unlock()
	return slices.ContainsFunc(x.trials, func(t *trial) bool { return t.outcome == report.FaultFailed })
}

// forget drops the results that the report won't show. It shows the first run that fails each check, and the first
// that is inconclusive.
func (x *search) forget() {
	seen, hasInconclusive := map[checkID]bool{}, false
	for _, t := range x.trials {
		isShown := t.outcome == report.FaultInconclusive && !hasInconclusive
		hasInconclusive = hasInconclusive || isShown
		for id := range t.failures {
			isShown, seen[id] = isShown || !seen[id], true
		}
		if !isShown {
			t.result = nil
		}
	}
}

// run injects one fault, and records the outcome in t. The caller must have acquired a slot.
func (x *search) run(ctx context.Context, t *trial) {
	judged := x.judge(ctx, t.Planned, t)
	if judged.outcome == report.FaultFailed {
		if exact, isNeeded := t.WithExactTimers(judged.result.History); isNeeded {
			if judged = x.judge(ctx, exact, t); judged.outcome == report.FaultNotInjected {
				judged.outcome = report.FaultInconclusive // the failure is neither confirmed nor refuted
			}
		}
	}
	x.mutex.Lock()
	defer x.mutex.Unlock()
	*t = judged
}

// hasFailedBefore reports whether a trial that precedes own in the plan has failed a line of a check. So the
// first run that fails a check always gets all the time of its horizon.
func (x *search) hasFailedBefore(own *trial, at yaml.Position, title string) bool {
	x.mutex.Lock()
	defer x.mutex.Unlock()
	for _, t := range x.trials[:slices.Index(x.trials, own)] {
		for id := range t.failures {
			if id.at == positionOf(at) && id.title == title {
				return true
			}
		}
	}
	return false
}

// judge executes the run of a fault, for the trial own.
func (x *search) judge(ctx context.Context, fault plan.Planned, own *trial) trial {
	s := x.scenarioOf(fault.Steps())
	settleOf(s).HasFailed = func(at yaml.Position, title string) bool { return x.hasFailedBefore(own, at, title) }
	result := runner.RunScenario(ctx, x.shared, s, runner.Hooks{KeepSecrets: true, KeepOutput: true})
	t := trial{Planned: fault, result: &result, outcome: report.FaultPassed}
	if ctx.Err() != nil {
		t.outcome = report.FaultNotRun
		return t
	}
	if result.Skipped != "" {
		t.outcome, t.problem = report.FaultNotInjected, report.Entry{Text: result.Skipped}
		return t
	}
	t.failures = map[checkID]report.Entry{}
	var problems []report.Entry
	ids := checkIDs(result.Entries)
	for i, entry := range result.Entries {
		switch {
		case entry.Kind == report.Check && entry.Line.Verdict == check.Pass:
		case entry.Kind == report.Check && entry.Line.Verdict == check.Fail && isOfAny(entry, s.Expect):
			t.outcome, t.failures[ids[i]] = report.FaultFailed, entry
		case entry.Kind == report.Check, entry.Kind == report.Inconclusive:
			problems = append(problems, entry)
		}
	}
	// For example, a call without a fake is refused, which may have caused every failure.
	if len(problems) > 0 {
		t.outcome, t.problem, t.failures = report.FaultInconclusive, problems[0], nil
	}
	for _, each := range problems {
		if errors.Is(each.Err, runner.ErrNotInjected) || errors.Is(each.Err, step.ErrPastHorizon) {
			t.outcome, t.problem = report.FaultNotInjected, each
			t.isImpossible = errors.Is(each.Err, step.ErrNoSuchMessages)
		}
	}
	return t
}

// checkID identifies the line of a check in all runs of a scenario.
type checkID struct {
	at, title string
	nth       int // among the lines with the same position and title
}

// checkIDs returns an ID for each entry. It is zero for an entry that is no check.
func checkIDs(entries []report.Entry) []checkID {
	ids, seen := make([]checkID, len(entries)), map[checkID]int{}
	for i, entry := range entries {
		if entry.Kind == report.Check {
			id := checkID{at: entry.At, title: entry.Line.Title}
			seen[id]++
			ids[i] = checkID{id.at, id.title, seen[id]}
		}
	}
	return ids
}

// isOfAny reports whether an entry is the line of one of the checks among the steps.
func isOfAny(entry report.Entry, steps []scenario.Step) bool {
	return slices.ContainsFunc(steps, func(each scenario.Step) bool {
		switch action := each.Action.(type) {
		case *step.Check:
			return entry.At == positionOf(action.At)
		case *step.Any:
			return entry.At == positionOf(action.At)
		}
		return false
	})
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
