package try

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/step"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/tell"
)

// add counts a run, and notes what it has shown beside a finding.
func (t *trial) add(o *tell.Outcome) {
	isFault := o.FaultName != plan.NoFault.FaultName
	if isFault {
		t.Tried++
		t.teller.NoteCell(o)
	}
	if o.Doubt != "" {
		what := t.Job.Prefix(", ") + strings.Replace(o.Planned.String(), ": ", ", ", 1) // the command splits at the first colon
		t.Inconclusive = append(t.Inconclusive, what+": "+o.Doubt)
		return
	}
	if o.IsJudged {
		run := o.Run
		run.History = history.History{}
		t.saved.index.Judged = append(t.saved.index.Judged, savedVerdict{o.Key, strings.TrimSpace(o.Planned.Key()), run})
	}
	if len(o.Harms) > 0 {
		t.saved.index.Failed = append(t.saved.index.Failed, o.Planned.Key())
	}
	if len(o.Findings) == 0 { // beside a finding, they may only follow from it
		t.teller.Ask(o)
	}
	if isFault && o.NotTested != "" && len(o.Harms) == 0 {
		t.Impossible++
	} else if isFault {
		t.Judged++
	}
	for _, name := range o.Accepted {
		t.system.Folder.Remove(name)
	}
	t.NotTested, t.Notes, t.accepted = append(t.NotTested, o.NotTested), append(t.Notes, o.Notes...), append(t.accepted, o.Accepted...)
	if t.harmless == nil && isFault && o.NotTested == "" && len(o.Findings)+len(o.Questions) == 0 {
		t.harmless = o
	}
}

// test returns the scenario that checks for a finding. With guards, it also fails after the usual wrong fixes:
//
//   - It has a second case, in which the worker is killed before its request arrives. That loses a job that is marked
//     as done too early.
//   - A second job follows. If all jobs have the same key, that is lost, or refused until the key expires.
//
// A key that contains the hour needs no guard: see startOfRuns.
func (t *trial) test(o *tell.Outcome, d judge.Difference, name string, guards bool) *scenario.Scenario {
	guards = guards && d.Kind == judge.Twice && o.Phase != "" && o.FaultName != plan.Race && !o.BeforeJob
	phase, expected := string(o.Phase), t.Model.Expectations(o.Run, d)
	call, isCall := t.system.Loaded().Call(d.Subject)
	bothPhases := guards && o.FaultName == plan.Killed && o.Phase == history.Reply &&
		!(isCall && call.Key == nil && plan.IsReadyMade(plan.ServiceOf(d.Subject)) && o.Event == d.Subject) // twice or never
	if bothPhases {
		phase = "${matrix.phase}"
	}
	checks := checksOf(expected)
	if d.Kind == judge.WontStart || d.Shape == judge.Hangs {
		checks = append([]scenario.Step{endingCheck(t.Baseline(), d.Subject)}, checks...)
	} else if len(checks) == 0 {
		checks = []scenario.Step{endingCheck(t.Baseline(), plan.NameOf(t.Job.Workers[0]))}
	}
	if d.Shape == judge.Refused {
		checks = []scenario.Step{outcomesCheck(t.Baseline())}
	}
	if d.Shape == judge.Rival {
		checks = errorChecks(o.History)
	}
	var second []judge.Expectation
	if guards && t.RanTwoJobs() && t.Job.IsMarked() {
		second = t.Model.SecondJob(expected)
	}
	s := t.scenarioOf(func(s *plan.Script) {
		s.Thorough = tell.IsUnfinished(d)
		if !s.Thorough && o.HadMoreTime && o.FaultName != plan.Slow { // the harm has come only with that time
			s.Thorough, s.Until = true, endOf(o.History).Truncate(time.Hour)
		}
		if o.FaultName == plan.Slow && d.Kind != 0 {
			call, release := o.HeldFor()
			s.SlowFor = (release.Time - call.Reply.Time).Truncate(time.Second)
		}
		o.Write(s, phase)
		if len(second) > 0 {
			s.Settle()
			s.AddAll(checks)
			s.Open(t.Job.Follower())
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
	s.Title = strings.Replace(cmp.Or(promise, "1 JOB is done in the end"), "JOB", t.Job.Noun, 1) +
		", although the " + map[bool]string{true: "sender", false: "worker"}[o.Place == plan.AtSender] + " " + o.Words
	s.ID, s.SystemName, s.Expect = text(name), text(t.system.Loaded().Name.Value), checks
	return s
}

// finish makes the findings and the questions of the runs.
func (t *trial) finish(ctx context.Context, outcomes []*tell.Outcome) error {
	found, err := t.confirmAll(ctx, outcomes)
	for _, each := range found {
		err = cmp.Or(err, t.teller.Announce(each, func(name, comment string) (string, error) {
			o := each.Runs[0]
			return t.system.Folder.Save(name, comment, func(name string) string { return t.system.Print(t.test(o, tell.Leading(o.Harms), name, true)) })
		}))
	}
	if err != nil {
		return err
	}
	slices.SortStableFunc(t.Findings, tell.CompareFindings)
	for _, o := range outcomes {
		t.add(o)
	}
	for _, op := range t.Baseline().Operations {
		if op.Call != nil && t.system.MakesUp(op) {
			t.MadeUp = append(t.MadeUp, t.system.Label(op)+" at "+op.Server)
		}
	}
	t.Findings, t.Compared, t.SetAside = append([]tell.Finding{}, t.Findings...), t.Model.Compared(), t.Model.SetAside()
	if t.harmless != nil && t.system.Folder.HasNone(t.Job.Prefix("-")) {
		_, err = t.system.Folder.Save(plan.NameFrom(t.Job.Prefix("-")+t.Job.Noun, "-"),
			"# `try` found no problem here. Keep this test to catch one later.\n",
			func(name string) string { return t.system.Print(t.test(t.harmless, judge.Difference{}, name, false)) })
	}
	return err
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
	if slices.ContainsFunc(baseline.Workers, func(w history.Worker) bool { return w.Worker == worker && w.Succeeded() }) {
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
