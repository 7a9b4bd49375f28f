package try

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/report"
	"lostreply/harness/report/story"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// reporter turns outcomes into a Report.
type reporter struct {
	*trial
	folder     *folder
	cells      []report.TrialFault // of the faults that were tried
	cleanStory []story.Line        // see drawRun
	accepted   []string            // the names under `accept` that a run has shown
	harmed     map[string]bool     // the tables, keys and calls that a finding names
	harmless   *outcome            // the first fault that showed nothing
}

// add counts a run, and notes what it has shown beside a finding.
func (r *reporter) add(o *outcome) {
	isFault := o.name != noFault.name
	if isFault {
		r.Tried++
		r.noteCell(o)
	}
	if o.Doubt != "" {
		what := r.job.prefix(", ") + strings.Replace(o.planned.String(), ": ", ", ", 1) // the command splits at the first colon
		r.Inconclusive = append(r.Inconclusive, what+": "+o.Doubt)
		return
	}
	if o.isJudged {
		run := r.runOf(o.planned, &observation{lasted: o.lasted})
		r.saved.index.Judged = append(r.saved.index.Judged, savedVerdict{o.key, strings.TrimSpace(o.planned.key()), run})
	}
	if len(o.harms) > 0 {
		r.saved.index.Failed = append(r.saved.index.Failed, o.planned.key())
	}
	if len(o.Findings) == 0 { // beside a finding, they may only follow from it
		r.ask(o)
	}
	if isFault && o.NotTested != "" && len(o.harms) == 0 {
		r.Impossible++
	} else if isFault {
		r.Judged++
	}
	for _, name := range o.accepted {
		r.folder.remove(name)
	}
	r.NotTested, r.Notes, r.accepted = append(r.NotTested, o.NotTested), append(r.Notes, o.Notes...), append(r.accepted, o.accepted...)
	if r.harmless == nil && isFault && o.NotTested == "" && len(o.Findings)+len(o.Questions) == 0 {
		r.harmless = o
	}
}

// test returns the scenario that checks for a finding. With guards, it also fails after the usual wrong fixes:
//
//   - It has a second case, in which the worker is killed before its request arrives. That loses a job that is marked
//     as done too early.
//   - A second job follows. If all jobs have the same key, that is lost, or refused until the key expires.
//
// A key that contains the hour needs no guard: see startOfRuns.
func (r *reporter) test(o *outcome, d judge.Difference, name string, guards bool) *scenario.Scenario {
	guards = guards && d.Kind == judge.Twice && o.phase != "" && o.name != race
	phase, expected := string(o.phase), r.baseline.Expectations(r.runOf(o.planned, o.observation), d)
	call, isCall := r.system.loaded().Call(d.Subject)
	bothPhases := guards && o.name == killed && o.phase == history.Reply &&
		!(isCall && call.Key == nil && isReadyMade(serviceOf(d.Subject)) && o.event == d.Subject) // twice or never
	if bothPhases {
		phase = "${matrix.phase}"
	}
	checks := checksOf(expected)
	if d.Kind == judge.WontStart || d.Shape == judge.Hangs {
		checks = append([]scenario.Step{endingCheck(r.clean(), d.Subject)}, checks...)
	} else if len(checks) == 0 {
		checks = []scenario.Step{endingCheck(r.clean(), nameOf(r.job.workers[0]))}
	}
	if d.Shape == judge.Refused {
		checks = []scenario.Step{outcomesCheck(r.clean())}
	}
	if d.Shape == judge.Rival {
		checks = errorChecks(o.History)
	}
	var second []judge.Expectation
	if guards && r.ranTwoJobs() && r.job.isMarked() {
		second = r.baseline.SecondJob(expected)
	}
	s := r.scenarioOf(func(s *script) {
		if s.thorough = isUnfinished(d); o.name == slow && d.Kind != 0 {
			call, release := o.heldFor()
			s.slowFor = (release.Time - call.Reply.Time).Truncate(time.Second)
		}
		if o.write(s, phase); len(second) > 0 {
			s.settle()
			s.addAll(checks)
			s.open(r.job.follower())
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
	s.Title = strings.Replace(cmp.Or(promise, "1 JOB is done in the end"), "JOB", r.job.noun, 1) +
		", although the " + map[bool]string{true: "sender", false: "worker"}[o.place == atSender] + " " + o.words
	s.ID, s.SystemName, s.Expect = text(name), text(r.system.loaded().Name.Value), checks
	return s
}

// compareFindings puts the worst first.
func compareFindings(a, b Finding) int {
	return cmp.Or(judge.Compare(a.difference, b.difference), a.rank-b.rank)
}

// finish makes the findings and the questions of the runs.
func (r *reporter) finish(ctx context.Context, outcomes []*outcome) error {
	found, err := r.confirmAll(ctx, outcomes)
	for _, each := range found {
		err = cmp.Or(err, r.announce(each))
	}
	if err != nil {
		return err
	}
	slices.SortStableFunc(r.Findings, compareFindings)
	for _, o := range outcomes {
		r.add(o)
	}
	for _, op := range r.clean().Operations {
		if op.Call != nil && r.system.makesUp(op) {
			r.MadeUp = append(r.MadeUp, r.system.label(op)+" at "+op.Server)
		}
	}
	r.Findings, r.Compared, r.SetAside = append([]Finding{}, r.Findings...), r.baseline.Compared(), r.baseline.SetAside()
	if r.harmless != nil && r.folder.hasNone(r.job.prefix("-")) {
		_, err = r.folder.save(nameFrom(r.job.prefix("-")+r.job.noun, "-"),
			"# `try` found no problem here. Keep this test to catch one later.\n",
			func(name string) string { return r.system.print(r.test(r.harmless, judge.Difference{}, name, false)) })
	}
	return err
}

func (r *Report) lists() []*[]string {
	return []*[]string{&r.Compared, &r.SetAside, &r.MadeUp, &r.Notes, &r.NotTested, &r.Inconclusive, &r.Mistakes}
}

// tidy removes secrets and repeats from the lists.
func (r *Report) tidy(conceal func(string) string) {
	for _, list := range r.lists() {
		var unique []string
		for _, each := range *list {
			if each = conceal(each); each != "" && !slices.Contains(unique, each) {
				unique = append(unique, each)
			}
		}
		*list = unique
	}
}
