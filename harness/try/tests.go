package try

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/judge/core"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/step"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/tell"
	"lostreply/harness/try/verdict"
)

// test returns the scenario that checks for a finding. With guards, it also fails after the usual wrong fixes:
//
//   - It has a second case, in which the worker is killed before its request arrives. That loses a job that is marked
//     as done too early.
//   - A second job follows. If all jobs have the same key, that is lost, or refused until the key expires.
//
// A key that contains the hour needs no guard: see startOfRuns.
//
//nolint:gocyclo // split it when you change it
func (t *runner) test(pl *plan.Plan, test verdict.Test, guards bool) *scenario.Scenario {
	o, d, run := pl.WithKey(test.Run.Fault.Key), test.Harm, test.Run
	o.Variant = run.Variant
	guards = guards && d.Kind == judge.Twice && o.Phase != "" && o.Family != plan.Race && !o.BeforeJob
	phase := string(o.Phase)
	call, isCall := t.system.Loaded().Call(d.Subject)
	bothPhases := guards && o.Family == plan.Crash && o.Phase == history.Reply &&
		!(isCall && call.Key == nil && plan.IsReadyMade(plan.ServiceOf(d.Subject)) && o.Event == d.Subject) // twice or never
	if bothPhases {
		phase = "${matrix.phase}"
	}
	checks := checksOf(test.Checks)
	if d.Kind == judge.WontStart || d.Shape == judge.Hangs {
		checks = append([]scenario.Step{endingCheck(pl.Baseline(), d.Subject)}, checks...)
	} else if len(checks) == 0 {
		checks = []scenario.Step{endingCheck(pl.Baseline(), plan.NameOf(t.job.Workers[0]))}
	}
	if d.Shape == judge.Refused {
		checks = []scenario.Step{outcomesCheck(pl.Baseline())}
	}
	if d.Shape == judge.Rival {
		checks = errorChecks(run.History)
	}
	if len(run.Serial) > 0 {
		checks = []scenario.Step{anyOrder(run.Serial, checks)}
	}
	var second []judge.Expectation
	if guards && pl.RanTwoJobs() && t.job.IsMarked() {
		second = test.AfterSecondJob
	}
	s := t.scenarioOf(func(s *plan.Script) {
		s.Thorough = verdict.IsUnfinished(d)
		if !s.Thorough && run.HadMoreTime && !o.OutlivesLease { // the harm has come only with that time
			s.Thorough, s.Until = true, run.Lasted()
		}
		if o.OutlivesLease && d.Kind != 0 {
			call, release := run.HeldFor()
			s.SlowFor = (release.Time - call.Reply.Time).Truncate(time.Second)
		}
		o.Write(s, phase)
		if len(second) > 0 {
			s.Settle()
			s.AddAll(checks)
			s.Open(t.job.Follower())
			checks = checksOf(second)
			if isCall && call.Key != nil {
				checks = append(checks, journalCheck(d.Subject, "conflicts", 0))
			}
		}
	})
	if bothPhases {
		s.Matrix.Set("phase", []yaml.Value{{Data: string(history.Reply)}, {Data: string(history.Request)}})
	}
	promise := map[judge.Kind]string{judge.Twice: "1 JOB is done once", judge.WontStart: "the worker starts again"}[d.Kind]
	s.Title = strings.Replace(cmp.Or(promise, "1 JOB is done in the end"), "JOB", t.job.Noun, 1) +
		", although the " + map[bool]string{true: "sender", false: "worker"}[o.Place == plan.AtSender] + " " + o.Words
	if o.Test.IsAboutSubscription() {
		s.Title = "the data agrees with Stripe when the worker " + o.Words
	} else if o.Test == judge.Meeting {
		s.Title = "it ends as one after the other, although the worker " + o.Words
	}
	s.ID, s.SystemName, s.Expect = text(test.Name), text(t.system.Loaded().Name.Value), checks
	return s
}

// anyOrder returns the check that a meeting ends like one of the runs in which nothing overlaps. A fix may lead to any of them.
func anyOrder(all []judge.Serial, otherwise []scenario.Step) scenario.Step {
	group := &step.Any{}
	for _, each := range all {
		check := &step.Check{}
		if each.Expectation.Group != "" {
			check = checksOf([]judge.Expectation{each.Expectation})[0].Action.(*step.Check)
		} else if each.Client != "" {
			check.Requests, check.Field, check.Column = text(each.Client), "outcome", &[]yaml.Value{}
			for _, outcome := range each.Outcomes {
				*check.Column = append(*check.Column, yaml.Value{Data: outcome})
			}
		} else {
			continue
		}
		if !slices.ContainsFunc(group.Of, func(other step.Check) bool { return reflect.DeepEqual(other, *check) }) {
			group.Of = append(group.Of, *check)
		}
	}
	switch len(group.Of) {
	case 0:
		return otherwise[0]
	case 1:
		return scenario.Step{Kind: "check", Action: &group.Of[0]}
	}
	return scenario.Step{Kind: "any", Action: group}
}

// saveTests writes the test of each finding, and returns their files.
func (t *trial) saveTests() (files []string, err error) {
	pl, v := t.plan, t.verdict
	save := func(test verdict.Test, comment string, finding *scenario.Finding) (string, error) {
		return t.system.Folder.Save(test.Name, comment, func(name string) string {
			test.Name = name
			s := t.test(pl, test, true)
			s.Finding = finding
			return t.system.Print(s)
		})
	}
	saveFinding := func(f verdict.Finding, name string) (string, error) {
		focus, test := tell.Focus(f, v, pl, t.system), f.Test
		test.Name = name
		return save(test, t.system.Conceal(tell.Comment(f)), &scenario.Finding{
			Name: f.Name, Harms: harmedAt(v, f.Run.Fault), Operations: focus.Operations, Values: focus.Values,
		})
	}
	for _, each := range v.Findings() {
		file, err := saveFinding(each, each.Name)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	for _, old := range t.system.Folder.Findings(t.system.Loaded()) { // a refactoring may have moved an accepted bug
		_, isAccepted := t.facts.Known[old.Finding.Name]
		at := lastBreakpoint(old)
		hasPoint := at.Event.Value == "" || pl.Reaches(at.Event.Value, at.Nth)
		if !isAccepted || t.options.Shards > 0 || hasPoint && len(t.changes.Unsaved) == 0 {
			continue
		}
		if test, isShown := verdict.TestOfAccepted(t.facts, v, old.Finding.Name, at.Event.Value); isShown {
			isNew, err := t.system.Folder.Rewrite(old.ID.Value, func() (string, error) {
				return saveFinding(
					verdict.Finding{Test: test, Confirmation: verdict.Confirmation{Shown: 1, Tries: 1}},
					old.ID.Value,
				)
			})
			if err != nil {
				return nil, err
			} else if isNew {
				t.say("the job has changed, so %s is written again", old.File)
			}
		} else if !hasPoint && t.system.Folder.Remove(old.ID.Value) {
			t.say("removed %s, whose point the job no longer has", old.File)
		}
	}
	if test, exists := v.PassingTest(); exists {
		test.Name = plan.NameFrom(t.job.Prefix("-")+t.job.Noun, "-")
		// The old test counts the calls and rows of the job as it was.
		wasStale := len(t.changes.Unsaved) > 0 && t.system.Folder.Remove(test.Name)
		if wasStale {
			t.say("the job has changed, so %s is written again", t.system.Folder.FileOf(test.Name))
		}
		if wasStale || t.system.Folder.HasNone(t.job.Prefix("-")) {
			_, err = save(test, "# `try` found no problem here. Keep this test to catch one later.\n", nil)
		}
	}
	return files, err
}

// lastBreakpoint returns the zero value for a test that has none.
func lastBreakpoint(test *scenario.Scenario) step.Breakpoint {
	for _, each := range slices.Backward(test.Steps) {
		if at, ok := each.Action.(*step.Breakpoint); ok {
			return *at
		}
	}
	return step.Breakpoint{}
}

// harmedAt returns the calls and tables that are harmed by a fault, or by a kill up to its point. A test may have that too.
func harmedAt(v verdict.Verdict, fault verdict.Fault) (subjects []string) {
	for _, o := range v.Outcomes() {
		isLike := o.Fault.Key == fault.Key ||
			fault.Family == plan.Crash && o.Fault.Family == plan.Crash && o.Fault.Operation <= fault.Operation
		for _, d := range o.Harms {
			if isLike && (d.Rule == "" || d.Rule == core.Accepted) {
				subjects = append(subjects, d.Subject, cmp.Or(d.Expectation.Group, d.Subject))
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(subjects)))
}

// checksOf returns a check for each expectation.
func checksOf(all []judge.Expectation) (checks []scenario.Step) {
	for _, each := range all {
		check := &step.Check{}
		if each.Replays {
			checks = append(checks, journalCheck(each.Group, "acceptances", each.Count))
			continue
		}
		check.Expired = each.Expired
		check.Effects, check.Count = text(each.Group), &scenario.Count{Amount: scenario.Amount{Min: int64(each.Count)}}
		if !each.OrMore {
			check.Count.Max = &check.Count.Min
		}
		if each.Summed != "" {
			check.Title, check.Sum, check.Count, check.Column = "sum of "+each.Summed+" in "+each.Group, each.Summed, nil, &[]yaml.Value{
				{Data: each.Sum},
			}
		}
		for _, name := range sortedKeys(each.With) {
			check.With.Set(name, each.With[name])
		}
		checks = append(checks, scenario.Step{Kind: "check", Action: check})
	}
	return checks
}

// journalCheck checks one of the counts of a call's journal.
func journalCheck(call, counted string, count int) scenario.Step {
	check := &step.Check{}
	check.Journal, check.Count = text(call), &scenario.Count{ByName: &yaml.Map[scenario.Amount]{}}
	check.Count.ByName.Set(counted, scenario.Amount{Min: int64(count), Max: new(int64(count))})
	return scenario.Step{Kind: "check", Action: check}
}

// endingCheck checks that a worker's last start ends as in the baseline.
func endingCheck(baseline history.History, worker string) scenario.Step {
	check := &step.Check{Title: worker + " runs until the test ends it"}
	check.Worker, check.Ended = scenario.Names{text(worker)}, &scenario.Ended{Signal: "KILL"}
	if slices.ContainsFunc(
		baseline.Workers,
		func(w history.Worker) bool { return w.Worker == worker && w.Succeeded() },
	) {
		check.Title, check.Ended = "", &scenario.Ended{Exit: new(0)}
	}
	return scenario.Step{Kind: "check", Action: check}
}

// outcomesCheck checks that the job's requests end as in the baseline.
func outcomesCheck(baseline history.History) scenario.Step {
	var outcomes []yaml.Value
	for _, each := range baseline.Sendings(func(id history.WorkerID) bool { return id.Worker == plan.JobProgram }) {
		outcomes = append(outcomes, yaml.Value{Data: each.Outcome()})
	}
	check := &step.Check{}
	check.Requests, check.Field, check.Column = text(plan.JobProgram), "outcome", &outcomes
	return scenario.Step{Kind: "check", Action: check}
}

// errorChecks checks that no request of a run's clients gets a 5xx.
func errorChecks(h history.History) (checks []scenario.Step) {
	for _, client := range []string{plan.JobProgram, plan.SecondOf(plan.JobProgram)} {
		var errors []yaml.Value
		for range h.Sendings(func(id history.WorkerID) bool { return id.Worker == client }) {
			errors = append(errors, yaml.Value{Data: int64(0)})
		}
		check := &step.Check{}
		check.Requests, check.Field, check.Column = text(client), "errors", &errors
		if len(errors) > 0 {
			checks = append(checks, scenario.Step{Kind: "check", Action: check})
		}
	}
	return checks
}
