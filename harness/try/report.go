package try

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/report"
	"lostreply/harness/report/story"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/step"
)

// reporter turns outcomes into a Report. One goroutine at a time adds them.
type reporter struct {
	*trial
	folder     *folder
	cells      []report.TrialFault // of the faults that were tried
	cleanStory []story.Line        // see drawRun
	accepted   []string            // the names under `accept` that a run has shown
	harmless   *outcome            // the first fault that showed nothing
}

// add reports what a fault has shown.
func (r *reporter) add(ctx context.Context, o *outcome) error {
	isFault := o.name != noFault.name
	causes := r.causes(o)
	for _, d := range causes {
		name := r.nameOf(o, d)
		if !slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Name == name }) {
			instead, err := r.confirm(ctx, o, d, name)
			if err != nil {
				return err
			}
			if instead != nil {
				return r.add(ctx, instead)
			}
		}
		if isFault {
			r.Findings[slices.IndexFunc(r.Findings, func(f Finding) bool { return f.Name == name })].Faults++
		}
	}
	if isFault {
		r.Tried++
		r.noteCell(o, len(causes) > 0)
	}
	if o.doubt != "" {
		what := strings.Replace(o.planned.String(), ": ", ", ", 1) // the command splits at the first colon
		r.Inconclusive = append(r.Inconclusive, what+": "+o.doubt)
		return nil
	}
	if isFault && o.notTested != "" && len(causes) == 0 {
		r.Impossible++
	} else if isFault {
		r.Judged++
	}
	r.NotTested = append(r.NotTested, o.notTested)
	for _, d := range o.differences {
		if d.Kind == judge.Note {
			r.Notes = append(r.Notes, d.Text)
		}
	}
	if r.harmless == nil && isFault && o.notTested == "" && o.remark == "" &&
		(len(o.differences) == 0 || o.differences[0].Kind == judge.Note) {
		r.harmless = o
	}
	return nil
}

// causes returns the differences of a run that are findings of their own: each call that went wrong, or else the worst
// of the others, which usually follow from one cause. It notes those that the user has accepted.
func (r *reporter) causes(o *outcome) (causes []judge.Difference) {
	for _, d := range o.differences {
		reason, accepted := r.system.loaded().Accept.Get(r.nameOf(o, d))
		switch {
		case d.Kind == judge.Note || o.doubt != "":
		case accepted:
			r.Notes = append(r.Notes, fmt.Sprintf("you accept %s (%s): %s", r.nameOf(o, d), d.Text, reason))
			r.folder.remove(r.nameOf(o, d))
			r.accepted = append(r.accepted, r.nameOf(o, d))
			if d.Call == nil {
				return causes
			}
		case d.Kind == judge.WontStart && len(causes) == 0:
			return []judge.Difference{d}
		case len(causes) == 0 || d.Call != nil && !slices.ContainsFunc(causes, func(c judge.Difference) bool {
			return c.Subject == d.Subject
		}):
			causes = append(causes, d)
		}
	}
	return causes
}

// noteUnusedAccepts says which names under `accept` no fault has shown. It can't know that if faults were left out.
func (r *reporter) noteUnusedAccepts() {
	if r.Shards > 0 || r.Tried < r.Planned || r.BeyondLimit > 0 {
		return
	}
	for _, name := range r.system.loaded().Accept.Names() {
		if !slices.Contains(r.accepted, name) {
			r.Notes = append(r.Notes, "you accept "+name+", but nothing of that name was found: it is fixed, or misspelt")
		}
	}
}

var notInNames = regexp.MustCompile(`[^A-Za-z0-9]+`)

// nameFrom makes a name for a file or for YAML from any text. The separator replaces all but letters and digits.
func nameFrom(text, separator string) string {
	return strings.Trim(notInNames.ReplaceAllString(text, separator), separator)
}

// nameOf is the name of a finding, and of its scenario. It is the same for all faults with one cause, and in the next
// try.
func (r *reporter) nameOf(o *outcome, d judge.Difference) string {
	subject := d.Subject
	if place, object, _ := strings.Cut(subject, "."); d.Call == nil && object != "" {
		if _, isStore := r.system.loaded().StoreOf(text(place)); isStore {
			subject = object + "-" + strings.TrimPrefix(d.Field, "value")
		}
	}
	return nameFrom(r.system.conceal(r.routeOf(o.point)+subject)+"-"+d.Kind.String()+r.explain(o, d).suffix, "-")
}

// confirm runs the scenario of a new finding as it will be saved. If that fails in the same way, it is reported at
// once. Otherwise it returns the outcome that counts instead.
func (r *reporter) confirm(ctx context.Context, o *outcome, d judge.Difference, name string) (*outcome, error) {
	again, err := r.run(ctx, func(system *scenario.System) (*scenario.Scenario, error) {
		printed := r.system.print(r.test(o, d, name, false))
		return scenario.LoadText(step.All(), r.folder.fileOf(name), []byte(printed), system)
	})
	if err != nil {
		return nil, err
	}
	second := r.judge(ctx, o.planned, again)
	if slices.ContainsFunc(second.differences, func(other judge.Difference) bool {
		return other.Kind == d.Kind && other.Subject == d.Subject
	}) {
		return nil, r.announce(o, d, name, again)
	}
	// Unfinished work is confirmed with more time, in which the worker may have finished it. A slow call is confirmed with
	// time in which the worker may renew its lease.
	if second.hadMoreTime = true; !isUnfinished(d) && o.name != slow || o.hadMoreTime {
		second.doubt = cmp.Or(second.doubt, fmt.Sprintf("one run ended with %s (%s), and the next did not. "+
			"It may depend on timing", d.Headline(), d.Text))
	}
	return second, nil
}

// announce saves the scenario of a finding, and reports the finding.
func (r *reporter) announce(o *outcome, d judge.Difference, name string, again *observation) (err error) {
	if !again.failsACheck() {
		r.NotTested = append(r.NotTested, name+" by its saved scenario, whose checks don't show it")
	}
	hide, advice, result := r.system.conceal, r.explain(o, d), r.forStory(o, d)
	finding := Finding{
		Name: name, Headline: d.Headline(), Summary: hide(d.Text), Why: hide(advice.why), Fix: hide(advice.fix),
		Story: story.Text(storyOf(result, d)), difference: d, rank: o.rank, run: r.drawRun(o, d, true),
	}
	comment := fmt.Sprintf("# %s: %s. This test fails whenever the worker has this bug.\n"+
		"# To accept it instead, add to system.yaml:  accept: {%s: YOUR REASON}\n", finding.Headline, finding.Summary, name)
	if finding.File, err = r.folder.save(name, comment, func(name string) string {
		return r.system.print(r.test(o, d, name, true))
	}); err != nil {
		return err
	}
	r.Findings = append(r.Findings, finding)
	r.Found(finding)
	return nil
}

// isUnfinished reports whether more time could still make a difference go away.
func isUnfinished(d judge.Difference) bool {
	return d.Kind == judge.Stuck || d.Kind == judge.Lost && d.Shape == judge.Plain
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
	phase, expected := string(o.phase), o.norm.Expectations(o.History, d)
	if o.name == noFault.name {
		expected = []judge.Expectation{d.Expectation}
	}
	call, isCall := r.system.loaded().Call(d.Subject)
	bothPhases := guards && o.name == killed && o.phase == history.Reply &&
		!(isCall && call.Key == nil && isReadyMade(serviceOf(d.Subject)) && o.event == d.Subject) // twice or never
	if bothPhases {
		phase = "${matrix.phase}"
	}
	checks := checksOf(r.norm, expected)
	if d.Kind == judge.WontStart || d.Shape == judge.Hangs || len(checks) == 0 {
		checks = append([]scenario.Step{endingCheck(r.clean(), cmp.Or(d.Subject, o.Worker))}, checks...)
	}
	if d.Shape == judge.Refused {
		checks = []scenario.Step{outcomesCheck(r.clean())}
	}
	var second []judge.Expectation
	if guards && r.twoJobs != nil && r.job.isMarked() {
		second = r.norm.SecondJob(r.twoJobs.History, expected)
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
			checks = checksOf(r.norm, second)
			if isCall && call.Key != nil {
				checks = append(checks, noConflictCheck(d.Subject))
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

// forStory returns a run without secrets, and without what would distract from a finding. Heartbeats are marked as idle,
// and not removed, because a step may refer to one. Of the exits of later starts, only one stays, if it is the finding.
func (r *reporter) forStory(o *outcome, d judge.Difference) report.Result {
	result, h := o.Result, o.History
	work, showsExit := map[int]bool{}, d.Kind == judge.WontStart
	for _, each := range changesOf(r.withoutSenders(h), r.heartbeats) {
		work[each.ID] = each.Incarnation <= 2 // later starts show only what is new
	}
	for _, op := range h.Operations {
		work[op.ID] = work[op.ID] || op.Worker == jobProgram && o.place == atSender
	}
	for _, each := range changesOf(r.withoutSenders(h), judge.Heartbeats(r.norm.Restart)) {
		work[each.ID] = true
	}
	result.History = h.Where(func(op *history.Operation) bool {
		if op.Kind != history.Exit || op.Incarnation == 1 {
			return true
		}
		stays := showsExit
		showsExit = false
		return stays
	}).Edit(func(op *history.Operation) {
		isPoll := op.Access == history.Reads && len(op.Writes) > 0 // see History.WithKnownReads
		if (isPoll || isChange(op) && !work[op.ID]) && op.Fault == "" && op.Kind != history.PeerCall {
			op.Request.Idle, op.Reply.Idle = true, true
		}
	})
	result.Conceal(r.system.conceal)
	return result
}

// storyOf tells a run. Its main lines are those that show the finding.
func storyOf(result report.Result, d judge.Difference) []story.Line {
	_, object, _ := strings.Cut(d.Subject, ".")
	isMain := map[int]bool{} // by the events' sequence
	for _, e := range result.History.Events() {
		isMain[e.Sequence] = e.Has(d.Subject) || e.Fault != "" || slices.Contains(e.Writes, object)
	}
	lines := result.Story()
	for i, each := range lines {
		lines[i].Main = each.Main || slices.ContainsFunc(each.Events, func(sequence int) bool { return isMain[sequence] })
	}
	return lines
}

// finish completes the report, and draws the findings.
func (r *reporter) finish() (Report, error) {
	slices.SortStableFunc(r.Findings, func(a, b Finding) int { return judge.Compare(a.difference, b.difference) })
	for _, op := range r.clean().Operations {
		if op.Call != nil && r.system.makesUp(op) {
			r.MadeUp = append(r.MadeUp, r.system.label(op)+" at "+op.Server)
		}
	}
	r.Findings, r.Compared, r.SetAside = append([]Finding{}, r.Findings...), r.norm.Compared(), r.norm.SetAside()
	r.noteUnusedAccepts()
	r.tidy(r.system.conceal)
	var err error
	if r.harmless != nil && r.folder.isEmpty() {
		_, err = r.folder.save(nameFrom(r.job.noun, "-"),
			"# `try` found no problem here. Keep this test to catch one later.\n",
			func(name string) string { return r.system.print(r.test(r.harmless, judge.Difference{}, name, false)) })
	}
	err = errors.Join(err, r.draw())
	return r.Report, err
}

func (r *Report) lists() []*[]string {
	return []*[]string{&r.Compared, &r.SetAside, &r.MadeUp, &r.Notes, &r.NotTested, &r.Inconclusive}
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
