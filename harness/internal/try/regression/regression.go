// Package regression saves the findings of `try` as regression tests, and defines what each test covers. Package retest
// runs them.
//
//   - save.go writes a test for each finding, or extends an existing one
//   - scope.go decides which faults a test injects, and what it is about
//   - baseline.go counts the fault-free results that a fix must preserve
//   - regression.go and checks.go express one failing run as an ordinary scenario
package regression

import (
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/scenario"
)

// Scenario expresses one run as an ordinary scenario, with its exact injection point and checks for its anomaly.
// Confirmation runs execute this scenario, and users can adapt it.
func Scenario(s config.Setting, pl *plan.Plan, repro verdict.Reproduction) *scenario.Scenario {
	fault := pl.WithKey(repro.Run.Fault.Key)
	fault.RunOptions = repro.Run.RunOptions
	if repro.Anomaly.Kind == oracle.Violated {
		return invariantScenario(s, fault, repro)
	}
	result := s.ScenarioOf(func(script *plan.Script) {
		setDuration(script, fault, repro)
		fault.Write(script, string(fault.Phase))
	})
	result.ID, result.Title = text(repro.Name), titleOf(s.Job, fault, repro.Anomaly)
	result.SystemName, result.Expect = text(s.System.Loaded().Name.Value), checksFor(s.Job, pl.Baseline(), repro)
	return result
}

// invariantScenario returns the scenario that checks for the violation of an invariant.
func invariantScenario(s config.Setting, fault plan.Planned, repro verdict.Reproduction) *scenario.Scenario {
	result := s.WithInvariant(repro.Anomaly.Name, repro.Until()).ScenarioOf(func(script *plan.Script) {
		setDuration(script, fault, repro)
		fault.Write(script, string(fault.Phase))
	})
	result.ID, result.Title = text(repro.Name), repro.Anomaly.Name
	result.SystemName = text(s.System.Loaded().Name.Value)
	return result
}

// checksFor returns checks that fail as long as the anomaly reproduces.
func checksFor(job plan.Job, baseline history.History, repro verdict.Reproduction) []scenario.Step {
	anomaly, checks := repro.Anomaly, checksOf(repro.Checks)
	switch {
	case anomaly.Response != nil:
		return []scenario.Step{responseCheck(*anomaly.Response)}
	case anomaly.Shape == oracle.Refused:
		checks = []scenario.Step{outcomesCheck(baseline)}
	case anomaly.Shape == oracle.ConcurrencyError:
		checks = errorChecks(repro.Run.History)
	case anomaly.Kind == oracle.WontStart || anomaly.Shape == oracle.Hangs:
		checks = append([]scenario.Step{endingCheck(baseline, anomaly.Subject)}, checks...)
	case len(checks) == 0:
		checks = []scenario.Step{endingCheck(baseline, planner.NameOf(job.Workers[0]))}
	}
	if len(repro.Run.Serial) > 0 {
		return []scenario.Step{anyOrder(repro.Run.Serial, checks)}
	}
	return checks
}

// setDuration gives a script enough virtual time for the anomaly to appear or to resolve.
func setDuration(script *plan.Script, fault plan.Planned, repro verdict.Reproduction) {
	run := repro.Run
	script.Thorough = verdict.IsUnfinished(repro.Anomaly)
	if !script.Thorough && run.HadMoreTime && !fault.OutlivesLease { // the anomaly appeared only in the longer run
		script.Thorough, script.Until = true, run.Lasted()
	}
	if fault.OutlivesLease && repro.Anomaly.Kind != 0 {
		call, release := run.HeldFor()
		script.SlowFor = (release.Time - call.Reply.Time).Truncate(time.Second)
	}
}

// titleOf states what a scenario asserts, such as "1 order is done once (crash before the reply arrives)".
func titleOf(job plan.Job, fault plan.Planned, anomaly oracle.Anomaly) string {
	promise := "1 " + job.Noun + " is eventually done"
	switch {
	case fault.RunKind.IsAboutSubscription():
		promise = "the data agrees with Stripe"
	case fault.RunKind == oracle.Interleaving:
		promise = "the outcome matches a serial order"
	case anomaly.Kind == oracle.Twice:
		promise = "1 " + job.Noun + " is done once"
	case anomaly.Kind == oracle.WontStart:
		promise = "the worker starts again"
	}
	return promise + " (" + fault.Description + ")"
}
