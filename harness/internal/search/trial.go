package search

import (
	"context"
	"slices"

	"lostreply/harness/check"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file injects one fault, which may take several runs.

// run injects one fault until State.decide has its outcome, and returns the attempt that explains it. The caller must
// have acquired a slot.
func (x *search) run(ctx context.Context, fault plan.Planned) (shown attempt, outcome Judgment) {
	trial := x.trialOf(fault)
	for last := (Judgment{}); ; {
		var run attempt
		if last.Outcome == report.FaultNotInjected && last.ShorterHold == 0 { // the restore may be why its point did not come
			run, last = x.runOnceWith(ctx, fault, nil)
		} else {
			run, last = x.runRestored(ctx, fault, trial)
		}
		next, mayRepeat := fault.Again(last.ShorterHold)
		d := x.state.decide(trial, outcome, last, mayRepeat)
		outcome = d.outcome
		if d.showsLast {
			shown = run
		}
		if !d.repeats {
			return shown, outcome
		}
		fault = next
	}
}

// decision is what follows from one run of a fault.
type decision struct {
	outcome   Judgment // of the fault so far; zero while no run has counted
	showsLast bool     // the last run is the one that explains it
	repeats   bool     // the fault needs another run
}

// decide returns what follows from the last run of a trial, given the outcome of its earlier runs. mayRepeat is false if the
// attempts are used up.
//
// A run that has missed its point, or in which a side has timed out without any damage, does not count. A failure always
// does. If a side has timed out in that run, a shorter hold is added, as only that judges the responses. Otherwise a known
// failure would hide them.
func (s *State) decide(t *Trial, earlier, last Judgment, mayRepeat bool) decision {
	if last.Outcome == report.FaultNotInjected && mayRepeat {
		return decision{outcome: earlier, repeats: true}
	}
	d := decision{outcome: last, showsLast: true}
	if earlier.Outcome != "" {
		d.outcome, d.showsLast = s.combine(t, earlier, last)
	}
	d.repeats = mayRepeat && last.ShorterHold > 0 && s.failsThroughFault(d.outcome)
	return d
}

// combine returns the outcome of a trial that has failed, given that of a further run, which can only add failures.
// showsFurther is true if only that run has a new one.
func (s *State) combine(t *Trial, first, further Judgment) (_ Judgment, showsFurther bool) {
	switch {
	case s.hasNewFailure(t, first):
	case first.Outcome == report.FaultNotRun || further.Outcome == report.FaultNotRun: // so that --continue makes that run
		return Judgment{Outcome: report.FaultNotRun}, false
	case s.hasNewFailure(t, further):
		first, further, showsFurther = further, first, true
	}
	first.Failures = slices.Concat(first.Failures, items.Without(further.Failures, first.hasFailure))
	first.IsRestored = first.IsRestored || further.IsRestored
	first.LacksTimers = first.LacksTimers || further.LacksTimers
	return first, showsFurther
}

// runOnceWith makes one run of a fault. If starts is nil, its programs start cold.
func (x *search) runOnceWith(ctx context.Context, fault plan.Planned, starts *prepare.Starts) (attempt, Judgment) {
	run := attempt{Planned: fault}
	hooks := runner.Hooks{KeepSecrets: true, KeepOutput: true, Measured: &run.measures}
	hooks.Starts.Starts = starts
	s := x.scenarioOf(fault.Steps())
	settleOf(s).NeedOf = func(line check.Line) step.Need { return x.needOf(fault, line) }
	run.Result = x.executor.run(ctx, s, hooks)
	if ctx.Err() != nil {
		return run, Judgment{Outcome: report.FaultNotRun}
	}
	x.mutex.Lock()
	x.spending.add(run.Duration, run.measures)
	x.mutex.Unlock()
	outcome := x.outcomeOf(run.Result, x.state.FirstExpected, fault.Review(run.History))
	outcome.LacksTimers, outcome.IsRestored = settleOf(s).LacksTimers, len(run.measures.Images.Workers) > 0
	if x.state.holdsUnderFault(outcome) { // also under --quick, as --continue may follow it
		outcome.NewWork = x.repertoire.NewWork(fault, run.History)
	}
	if outcome.Outcome != report.FaultPassed {
		outcome.AddedInstance = fault.AddedInstance(run.History)
		outcome.LongHold = fault.LongHold(run.History)
	}
	outcome.SpareServices = items.Filter(scenario.BuiltInNames(), func(name string) bool {
		return len(run.History.Calls(name)) > 0 && !slices.Contains(yaml.Names(x.scenario.System.Services), name)
	})
	for _, w := range run.History.Workers {
		if fixture.HasGivenUp(w) && !slices.Contains(outcome.FailingCommands, w.Worker) {
			outcome.FailingCommands = append(outcome.FailingCommands, w.Worker)
		}
	}
	return run, outcome
}
