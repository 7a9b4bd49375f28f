package search

import (
	"context"
	"fmt"
	"slices"

	"lostreply/harness/check"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file injects one fault, which may take several runs.

// run injects one fault, and returns the run that decides its outcome. The caller must have acquired a slot.
func (x *search) run(ctx context.Context, fault plan.Planned) (faultRun, Run) {
	run, outcome := x.runWithFurtherRuns(ctx, fault)
	planning, exists := x.planningRuns[fault.ID()]
	if !exists {
		return run, outcome
	}
	outcome, showsPlanning := x.state.withPlanningRun(x.trialOf(fault), outcome, planning.outcome)
	if showsPlanning {
		run = planning.faultRun
	}
	return run, outcome
}

// withPlanningRun returns the outcome of a trial whose earlier run, which was to plan its second faults, has not passed.
// Those faults are missing, so a program that fails only at times must not pass by its second chance.
func (s *State) withPlanningRun(t *Trial, own, planning Run) (_ Run, showsPlanning bool) {
	lacksSecondFaults := s.holdsUnderFault(own) && planning.Outcome != report.FaultImpossible
	if lacksSecondFaults || !s.hasNewFailure(t, own) && s.hasNewFailure(t, planning) {
		return planning, true
	}
	return own, false
}

// runWithFurtherRuns spares a failure none of the further runs that a pass would get, or it would hide their failures
// once it is known.
func (x *search) runWithFurtherRuns(ctx context.Context, fault plan.Planned) (faultRun, Run) {
	run, outcome := x.runWithShorterHolds(ctx, fault)
	if !outcome.isFinal() {
		return run, outcome
	}
	second, needsSecond := run.WithSecondInstance(run.History)
	if !x.state.failsThroughFault(outcome) {
		if needsSecond {
			if again, its := x.runWithShorterHolds(ctx, second); its.Outcome != report.FaultImpossible {
				return again, its
			}
		}
		return run, outcome
	}

	all := judgedRun{run, outcome}
	if needsSecond {
		again, its := x.runWithShorterHolds(ctx, second)
		x.add(&all, again, its)
	}
	return all.faultRun, all.outcome
}

// runWithShorterHolds adds shorter holds to a run that has failed after a timeout, as only they judge the responses.
func (x *search) runWithShorterHolds(ctx context.Context, fault plan.Planned) (faultRun, Run) {
	last, outcome := x.runUntilInjected(ctx, fault)
	all := judgedRun{last, outcome}
	for x.state.failsThroughFault(all.outcome) && outcome.ShorterHold > 0 {
		shorter, exists := last.Again(outcome.ShorterHold)
		if !exists {
			break
		}
		last, outcome = x.runUntilInjected(ctx, shorter)
		x.add(&all, last, outcome)
	}
	return all.faultRun, all.outcome
}

// add adds the failures of a further run to those of a fault: see combine.
func (x *search) add(all *judgedRun, further faultRun, outcome Run) {
	var isShown bool
	if all.outcome, isShown = x.state.combine(x.trialOf(all.Planned), all.outcome, outcome); isShown {
		all.faultRun = further
	}
}

// combine returns the outcome of a trial that has failed, given that of a further run, which can only add failures.
// showsFurther is true if only that run has a new one.
func (s *State) combine(t *Trial, first, further Run) (_ Run, showsFurther bool) {
	switch {
	case s.hasNewFailure(t, first):
	case first.Outcome == report.FaultNotRun || further.Outcome == report.FaultNotRun: // so that --continue makes that run
		return Run{Outcome: report.FaultNotRun}, false
	case s.hasNewFailure(t, further):
		first, further, showsFurther = further, first, true
	}
	first.Failures = slices.Concat(first.Failures, items.Without(further.Failures, first.hasFailure))
	first.LacksTimers = first.LacksTimers || further.LacksTimers
	return first, showsFurther
}

// runUntilInjected repeats a run that has missed its point, or in which a side has timed out without any damage.
func (x *search) runUntilInjected(ctx context.Context, fault plan.Planned) (faultRun, Run) {
	for {
		run, outcome := x.runOnceWith(ctx, fault)
		next, exists := fault.Again(outcome.ShorterHold)
		if outcome.Outcome != report.FaultNotInjected || !exists {
			return run, outcome
		}
		fault = next
	}
}

func (x *search) runOnceWith(ctx context.Context, fault plan.Planned) (faultRun, Run) {
	hooks := runner.Hooks{KeepSecrets: true, KeepOutput: true}
	s := x.scenarioOf(fault.Steps())
	settleOf(s).NeedOf = func(line check.Line) step.Need { return x.needOf(fault, line) }
	run := faultRun{fault, runner.RunScenario(ctx, x.shared, s, hooks)}
	if ctx.Err() != nil {
		return run, Run{Outcome: report.FaultNotRun}
	}
	outcome := x.outcomeOf(run.Result, x.state.FirstExpected, fault.Review(run.History))
	outcome.LacksTimers = settleOf(s).LacksTimers
	if outcome.Outcome != report.FaultPassed {
		outcome.AddedInstance = fault.AddedInstance(run.History)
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

// oneInstanceAdvice prints the line that keeps a search from adding an instance of a program.
func oneInstanceAdvice(program string) string {
	return fmt.Sprintf("the fault added a second instance of %[1]s. If only one ever runs, even during a deployment, "+
		"add to programs.%[1]s in system.yaml: one_instance: true", program)
}
