// Package regression writes the tests of a try. A job's verdict goes in. A scenario for each finding comes out, which
// fails until the worker is fixed.
//
// Start reading at [Scenario]. checks.go has the checks of such a test, and save.go keeps the files up to date.
package regression

import (
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/try/config"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/verdict"
)

// Scenario returns the scenario that checks for a finding. With guards, it also fails after the usual wrong fixes:
//
//   - It has a second case, in which the worker is killed before its request arrives. That loses a job that is marked
//     as done too early.
//   - A second job follows. If all jobs have the same key, that is lost, or refused until the key expires.
//
// A key that contains the hour needs no guard: see config.DateFor.
func Scenario(s config.Setting, pl *plan.Plan, test verdict.Test, guards bool) *scenario.Scenario {
	fault, harm := pl.WithKey(test.Run.Fault.Key), test.Harm
	fault.Variant = test.Run.Variant
	if harm.Kind == judge.Violated {
		return invariantScenario(s, fault, test)
	}
	holdsOneJob := fault.HoldsPoint() && fault.Family != plan.Race && !fault.BeforeJob
	guards = guards && harm.Kind == judge.Twice && holdsOneJob

	call, isCall := s.System.Loaded().Call(harm.Subject)
	hasKey := isCall && call.Key != nil
	isReadyMade := isCall && plan.IsReadyMade(plan.ServiceOf(harm.Subject))
	isTwiceOrNever := isReadyMade && !hasKey && fault.Event == harm.Subject
	killsAtReply := fault.Family == plan.Crash && fault.Phase == history.Reply
	bothPhases := guards && killsAtReply && !isTwiceOrNever
	phase := string(fault.Phase)
	if bothPhases {
		phase = "${matrix.phase}"
	}
	ranOtherJob := pl.RanTwoJobs() && s.Job.DiffersEachTime()
	hasSecondJob := guards && ranOtherJob && len(test.AfterSecondJob) > 0

	checks := checksFor(s.Job, pl.Baseline(), test)
	result := s.ScenarioOf(func(script *plan.Script) {
		giveTime(script, fault, test)
		fault.Write(script, phase)
		if hasSecondJob {
			script.Settle()
			script.AddAll(checks)
			script.Open(s.Job.Follower())
			checks = checksOf(test.AfterSecondJob)
			if hasKey {
				checks = append(checks, journalCheck(harm.Subject, "conflicts", 0))
			}
		}
	})
	if bothPhases {
		result.Matrix.Set("phase", []yaml.Value{{Data: string(history.Reply)}, {Data: string(history.Request)}})
	}
	result.ID, result.Title = text(test.Name), titleOf(s.Job, fault, harm)
	result.SystemName, result.Expect = text(s.System.Loaded().Name.Value), checks
	return result
}

// invariantScenario returns the scenario that checks for the violation of an invariant.
func invariantScenario(s config.Setting, fault plan.Planned, test verdict.Test) *scenario.Scenario {
	result := s.Awaiting(test.Harm.Name, test.Until()).ScenarioOf(func(script *plan.Script) {
		giveTime(script, fault, test)
		fault.Write(script, string(fault.Phase))
	})
	result.ID, result.Title = text(test.Name), test.Harm.Name
	result.SystemName = text(s.System.Loaded().Name.Value)
	return result
}

// checksFor returns the checks that fail as long as a run shows the harm.
func checksFor(job plan.Job, baseline history.History, test verdict.Test) []scenario.Step {
	harm, checks := test.Harm, checksOf(test.Checks)
	switch {
	case harm.Response != nil:
		return []scenario.Step{responseCheck(*harm.Response)}
	case harm.Shape == judge.Refused:
		checks = []scenario.Step{outcomesCheck(baseline)}
	case harm.Shape == judge.Rival:
		checks = errorChecks(test.Run.History)
	case harm.Kind == judge.WontStart || harm.Shape == judge.Hangs:
		checks = append([]scenario.Step{endingCheck(baseline, harm.Subject)}, checks...)
	case len(checks) == 0:
		checks = []scenario.Step{endingCheck(baseline, plan.NameOf(job.Workers[0]))}
	}
	if len(test.Run.Serial) > 0 {
		return []scenario.Step{anyOrder(test.Run.Serial, checks)}
	}
	return checks
}

// giveTime gives a test the virtual time that its harm needs.
func giveTime(script *plan.Script, fault plan.Planned, test verdict.Test) {
	run := test.Run
	script.Thorough = verdict.IsUnfinished(test.Harm)
	if !script.Thorough && run.HadMoreTime && !fault.OutlivesLease { // the harm has come only with that time
		script.Thorough, script.Until = true, run.Lasted()
	}
	if fault.OutlivesLease && test.Harm.Kind != 0 {
		call, release := run.HeldFor()
		script.SlowFor = (release.Time - call.Reply.Time).Truncate(time.Second)
	}
}

// titleOf says what a test promises, such as "1 order is done once, although the worker is killed".
func titleOf(job plan.Job, fault plan.Planned, harm judge.Harm) string {
	if fault.Test.IsAboutSubscription() {
		return "the data agrees with Stripe when the worker " + fault.Words
	}
	if fault.Test == judge.Meeting {
		return "it ends as one after the other, although the worker " + fault.Words
	}
	promise := "1 " + job.Noun + " is done in the end"
	switch harm.Kind {
	case judge.Twice:
		promise = "1 " + job.Noun + " is done once"
	case judge.WontStart:
		promise = "the worker starts again"
	}
	if fault.PointKind == plan.AtSender {
		return promise + ", although the sender " + fault.Words
	}
	return promise + ", although the worker " + fault.Words
}
