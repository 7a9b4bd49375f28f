package search

import (
	"context"
	"fmt"
	"slices"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file injects one fault. That takes further runs if the first one has not had its effect.

// maxAttempts is how often a fault is tried before it counts as not injected, and how often a hold is shortened.
const maxAttempts = 3

// run injects one fault, and returns the run that decides its outcome. The caller must have acquired a slot.
func (x *search) run(ctx context.Context, fault plan.Planned) (faultRun, Run) {
	run, outcome := x.runWithoutTimeout(ctx, fault)
	switch outcome.Outcome {
	case report.FaultPassed, report.FaultImpossible:
		if second, isNeeded := run.WithSecondInstance(run.History); isNeeded {
			again, its := x.runWithoutTimeout(ctx, second)
			if its.Outcome != report.FaultNotInjected || !again.IsStandby(again.History) {
				return again, its
			}
		}
	case report.FaultFailed:
		if exact, isNeeded := run.WithExactTimers(run.History); isNeeded {
			if run, outcome = x.runOnceWith(ctx, exact); outcome.Outcome == report.FaultNotInjected {
				outcome.Outcome = report.FaultInconclusive // the failure is neither confirmed nor refuted
			}
		}
	}
	return run, outcome
}

// runWithoutTimeout shortens the hold of a fault until neither side times out.
func (x *search) runWithoutTimeout(ctx context.Context, fault plan.Planned) (faultRun, Run) {
	for range maxAttempts + 1 {
		run, outcome := x.runUntilInjected(ctx, fault)
		shorter, hasTimedOut := run.WithShorterHold(run.History)
		if !hasTimedOut && outcome.Outcome == report.FaultFailed {
			shorter, hasTimedOut = run.WithLeastHold(run.History)
		}
		if !hasTimedOut || outcome.Outcome == report.FaultNotRun {
			return run, outcome
		}
		fault = shorter
	}
	return faultRun{Planned: fault}, without(report.FaultNotInjected, "a side times out, however short the hold is")
}

// runUntilInjected repeats a run that has missed its point, which chance may decide. Such a run has judged nothing.
func (x *search) runUntilInjected(ctx context.Context, fault plan.Planned) (faultRun, Run) {
	run, outcome := x.runOnceWith(ctx, fault)
	for i := 1; i < maxAttempts && outcome.Outcome == report.FaultNotInjected; i++ {
		if plain, exists := fault.WithoutState(); exists && i == maxAttempts-1 {
			fault = plain
		}
		run, outcome = x.runOnceWith(ctx, fault)
	}
	isHeld := func(e report.Entry) bool { return e.Kind == report.Held }
	isUnreached := outcome.Outcome == report.FaultNotInjected && !slices.ContainsFunc(run.Entries, isHeld)
	if why := fault.WhyUnreachable(); why != "" && isUnreached {
		outcome = without(report.FaultImpossible, why)
	}
	return run, outcome
}

func (x *search) runOnceWith(ctx context.Context, fault plan.Planned) (faultRun, Run) {
	hooks := runner.Hooks{KeepSecrets: true, KeepOutput: true}
	run := faultRun{fault, runner.RunScenario(ctx, x.shared, x.scenarioOf(fault.Steps()), hooks)}
	if ctx.Err() != nil {
		return run, Run{Outcome: report.FaultNotRun}
	}
	outcome := x.outcomeOf(run.Result, x.state.FirstExpected)
	if outcome.Outcome == report.FaultPassed {
		if why, isImpossible := fault.WhyNoRival(run.History); isImpossible {
			outcome = without(report.FaultImpossible, why)
		} else if why != "" {
			outcome = without(report.FaultNotInjected, why)
		} else if fault.HasOnlyWaited(run.History) {
			outcome = without(report.FaultImpossible, "the other request waits inside the only instance")
		} else if why := fault.WhyNotOvertaken(run.History); why != "" {
			outcome = without(report.FaultImpossible, why)
		}
	}
	if worker := fault.SecondInstance(); worker != "" && outcome.Outcome != report.FaultPassed && fault.HasAdded(run.History) {
		outcome.AddedInstance = run.History.ProgramOf(worker)
	}
	outcome.SpareServices = items.Filter(scenario.BuiltInNames(), func(name string) bool {
		return len(run.History.Calls(name)) > 0 && !slices.Contains(yaml.Names(x.scenario.System.Services), name)
	})
	return run, outcome
}

// without returns the outcome of a fault that has had no effect.
func without(outcome report.FaultOutcome, why string) Run {
	return Run{Outcome: outcome, Problem: report.Entry{Kind: report.Note, Text: why}}
}

// oneInstanceAdvice prints the line that keeps a search from adding an instance of a program.
func oneInstanceAdvice(program string) string {
	return fmt.Sprintf("the fault added a second instance of %[1]s. If only one ever runs, even during a deployment, "+
		"add to programs.%[1]s in system.yaml: one_instance: true", program)
}
