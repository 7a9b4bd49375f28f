package retest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"lostreply/harness/check"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/regression"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// testRun is one execution of a saved test.
type testRun struct {
	test    *scenario.Scenario
	session *session
	job     *job
	result  report.Result
	// progress reports how many of the test's runs are done. While the baselines are recorded, both numbers are 0.
	progress func(done, total int)

	injected   map[string]int // number of faults with a conclusive result, by kind
	showsKnown bool           // a run reproduced the test's own bug, which the user has accepted
}

func (t *testRun) run(ctx context.Context) {
	err := t.prepare(ctx)
	if err == nil && t.result.Skipped == "" {
		err = t.evaluate(ctx)
	}
	if err == nil {
		return
	}
	lines := strings.Split(err.Error(), "\n")
	if errors.As(err, new(project.NeedsInput)) {
		t.check(check.Line{Verdict: check.Fail, Title: "the test no longer fits: " + lines[0]}, lines[1:]...)
	} else {
		t.add(report.Entry{Kind: report.Inconclusive, Text: lines[0], Context: lines[1:]})
	}
}

// prepare waits for the baselines, and finds the test's job.
func (t *testRun) prepare(ctx context.Context) (err error) {
	if err := regression.Validate(t.test); err != nil {
		return project.NeedsInput{Reason: err}
	}
	if why := t.session.shared.RequireSandbox(ctx); why != nil && ctx.Err() == nil {
		t.result.Skipped = "a saved test needs a sandbox: " + why.Error()
		return nil
	}
	if t.result.Skipped, err = t.session.shared.WhySkipped(ctx, t.test); err != nil || t.result.Skipped != "" {
		return err
	}
	t.progress(0, 0)
	if err := t.session.prepare(); err != nil {
		return err
	}
	var names []string
	for _, each := range t.session.jobs {
		names = append(names, cmp.Or(each.plan.Job.Name, plan.Unnamed))
		if each.plan.Job.Prefix("") == t.test.Finding.Job {
			t.job = each
		}
	}
	for _, name := range append([]string{cmp.Or(t.test.Finding.Job, plan.Unnamed)}, t.test.Finding.Needs...) {
		if !slices.Contains(names, name) || t.job == nil {
			return project.NeedsInputf("%s\nIf the job was renamed, write its new name under `job` or `needs` in this "+
				"test. If it is gone, delete the test", yaml.Unknown("job", name, names))
		}
	}
	return nil
}

// evaluate injects the test's faults in order, and stops at the first one that fails the test.
func (t *testRun) evaluate(ctx context.Context) error {
	if !t.checkBaseline() {
		return nil
	}
	faults := t.faults()
	verdicts := make([]func() (verdict.Verdict, error), len(faults))
	for i, p := range faults {
		verdicts[i] = sync.OnceValues(func() (verdict.Verdict, error) { return t.job.evaluate(ctx, t.test.Finding, p) })
	}
	t.injected = map[string]int{}
	defer t.progress(len(faults), len(faults))
	for i := range faults {
		if i > 0 { // the first fault is the most likely to fail, so it runs alone
			end := min(len(faults), i+t.job.executor.Measured().Parallel+1)
			for _, ahead := range verdicts[i:end] {
				t.session.background.Go(func() { _, _ = ahead() }) // prefetch; a later iteration reads the result
			}
		}
		t.progress(i, len(faults))
		v, err := verdicts[i]()
		if err != nil || !t.addVerdict(ctx, v) {
			return err
		}
	}
	t.conclude(faults)
	return nil
}

// checkBaseline adds a check for each entry under `baseline` in the test, and reports whether the fault-free job still
// produces all of those results.
func (t *testRun) checkBaseline() (ok bool) {
	counts := map[string]int{}
	for name, count := range regression.Results(oracle.Learn(t.job.plan.Calibration)) {
		// the set of secrets may have changed since the test was saved
		counts[name], counts[t.conceal(name)] = count, count
	}
	ok = true
	for _, each := range t.test.Finding.Baseline.Entries {
		line := check.Line{
			Verdict: check.Pass, Title: each.Name + " without a fault",
			Expected: fmt.Sprint("at least ", each.Value), Actual: strconv.Itoa(counts[each.Name]),
		}
		if counts[each.Name] >= each.Value {
			t.check(line)
			continue
		}
		line.Verdict, ok = check.Fail, false
		t.check(line, "The job no longer does this, or it has the role ignore.",
			"If that is intended, change `baseline` in this test")
	}
	return ok
}

// faults returns the test's runs in order: the fault that originally failed, the fault-free runs, and the remaining
// faults.
func (t *testRun) faults() []plan.Planned {
	pl := t.job.plan
	all := slices.DeleteFunc(slices.Concat(pl.FaultFreeRuns(), pl.Applicable()), func(p plan.Planned) bool {
		if !regression.Selects(t.test.Finding, pl, p) {
			return true
		}
		lacksClock := p.NeedsClock && t.job.setting.Date.IsZero()
		if lacksClock {
			t.inconclusive("the fault " + p.Name + " needs the virtual clock: see `lostreply doctor`")
		}
		return lacksClock
	})
	plan.FailedFirst(all, []string{t.test.Finding.First + "\n"})
	return all
}

// addVerdict adds the verdict for one fault to the test's result. It returns false if the test has failed.
func (t *testRun) addVerdict(ctx context.Context, v verdict.Verdict) (continues bool) {
	for _, f := range v.Findings() {
		for _, o := range f.Exposing() {
			if failing := t.failing(ctx, o); len(failing) > 0 {
				t.fail(v, f, o, failing)
				return false
			}
		}
	}
	for _, o := range v.Outcomes() {
		t.addQuestions(o)
	}
	for _, q := range v.Questions() {
		if anomaly := q.Subjects[0]; anomaly.Topic == oracle.AboutInvented {
			t.noteQuestion(anomaly)
		}
	}
	for _, doubt := range v.InconclusiveReasons() {
		t.inconclusive(doubt)
	}
	if v.Status() == verdict.Inconclusive && len(v.InconclusiveReasons()) == 0 {
		t.inconclusive("a run differs from its baseline, but has no verdict: run `try`")
	}
	for _, o := range v.Outcomes() {
		if o.IsJudged() {
			t.injected[o.Fault.Kind]++
		} else if !o.Prompt && o.NotTested != "" {
			t.addUntested(o)
		}
		for _, each := range o.Accepted {
			if t.isOwn(each.Anomaly) && !t.showsKnown {
				t.showsKnown, t.result.Known, t.result.History = true, each.Name, o.History
			}
		}
	}
	return true
}

// addUntested reports a run that proves nothing. The test can't pass without the run that exposed its bug, unless the
// program now rules that out.
func (t *testRun) addUntested(o verdict.Outcome) {
	key := strings.TrimSpace(o.Fault.Key)
	isFirst := t.test.Finding.First == key || t.test.Finding.First == t.conceal(key)
	isRuledOut := o.IsImpossible && !o.LacksRival()
	if o.Fault.Kind == "" {
		// Refusing the second of two jobs fixes an oversold seat, but not a charge that this job has lost.
		isLoss := func(c compare.Class) bool { return c.Direction == compare.Fewer }
		isRuledOut = !slices.ContainsFunc(regression.ClassesOf(t.test.Finding), isLoss)
	}
	if isFirst && !isRuledOut {
		t.add(report.Entry{
			Kind: report.Inconclusive, Text: "the run that exposed this bug is not tested: " + o.NotTested,
			Context: []string{"If that is intended, and the other runs are enough, remove `first` from this test"},
		})
	} else if isFirst || o.Counts() {
		t.note("not tested: " + o.NotTested)
	}
}

// isOwn reports whether an anomaly is about one of the test's subjects, in any direction. A test of a passing run lists
// none, and is about all of them.
func (t *testRun) isOwn(anomaly oracle.Anomaly) bool {
	own := regression.ClassesOf(t.test.Finding)
	return len(own) == 0 || slices.ContainsFunc(own, anomaly.Class.SharesSubject)
}

// failing returns the anomalies of a finding's run that fail the test: those of its own subjects, and those that
// nothing else lists. It adds a note for each of the others.
func (t *testRun) failing(ctx context.Context, o verdict.Outcome) (anomalies []oracle.Anomaly) {
	hasOwnConsequence := slices.ContainsFunc(o.Anomalies, func(h oracle.Anomaly) bool {
		return h.Rule == "" && h.IsConsequence && !h.IsQuestion() && t.isOwn(h)
	})
	for _, h := range o.Caused {
		if t.isOwn(h) || hasOwnConsequence {
			anomalies = append(anomalies, h)
		} else if listing := t.listingOf(ctx, h, o); listing == "" {
			anomalies = append(anomalies, h)
		} else {
			t.note(fmt.Sprintf("%q remains, and is left to %s", h.Class, listing))
		}
	}
	return anomalies
}

// listingOf names an accepted bug or a failing saved test of the same job that lists an anomaly of the run o, under any
// fault. It returns "" if there is none. A test that passes does not count, or no test would report the anomaly.
func (t *testRun) listingOf(ctx context.Context, anomaly oracle.Anomaly, o verdict.Outcome) string {
	class := anomaly.Class
	for _, known := range t.job.accepted {
		if known.Covers(class, anomaly.Times) {
			return "the accepted bug " + known.Entry
		}
	}
	for _, other := range t.session.saved {
		listsIt := other.Finding.Job == t.test.Finding.Job &&
			slices.Contains(regression.ClassesOf(other.Finding), class)
		if listsIt && t.job.reproduces(ctx, other.Finding, class, o.Fault.Key) {
			return "the test " + other.ID.Value
		}
	}
	return ""
}

// addQuestions reports the questions that a run raises. They make the test inconclusive if the run differs in one of
// its own subjects, even as a consequence: a job that is parked without its charge may be no fix.
func (t *testRun) addQuestions(o verdict.Outcome) {
	if o.Inconclusive != "" {
		return
	}
	hasOwnConsequence := slices.ContainsFunc(o.Anomalies, func(h oracle.Anomaly) bool {
		return h.Rule == "" && h.IsConsequence && t.isOwn(h)
	})
	for _, anomaly := range o.Questions() {
		if t.isOwn(anomaly) || hasOwnConsequence {
			t.ask(o, anomaly)
		} else {
			t.noteQuestion(anomaly)
		}
	}
}

func (t *testRun) noteQuestion(anomaly oracle.Anomaly) {
	t.note(fmt.Sprintf("%q is an open question of `lostreply try`, but not about this bug", anomaly.AnswerKey()))
}

func (t *testRun) fail(v verdict.Verdict, f verdict.Finding, o verdict.Outcome, anomalies []oracle.Anomaly) {
	anomaly := anomalies[0]
	details := []string{describe(anomaly, o)}
	for _, row := range o.History.Invariant(anomaly.Name).Rows {
		details = append(details, "| "+row)
	}
	if !slices.ContainsFunc(o.Anomalies, t.isOwn) {
		details = append(
			details,
			"No other saved test fails for this anomaly. It may be new, or an older bug: `lostreply try` saves "+
				"a test for it, and this test then leaves it to that one",
		)
	}
	if fix := render.Fix(o.Diagnosis, v.Model().Noun); fix != "" {
		details = append(details, "Fix ("+o.Diagnosis.Mistake+"): "+fix)
	}
	// The class has no generated value, so the evidence is the same in each run.
	actual := anomaly.Headline() + ", " + anomaly.Class.String()
	t.check(check.Line{Verdict: check.Fail, Title: t.title(), Expected: "none", Actual: actual}, details...)
	t.result.History, t.result.Known = o.History, ""
	t.result.Entries[len(t.result.Entries)-1].After = len(o.History.Events())
	t.result.Reproduction.Story = render.Story(o, anomalies, v, t.job.plan, t.session.system)
	if f.Run.Fault.Calibration == nil { // a calibration run cannot be written as a scenario
		f.Name = t.test.ID.Value + "-exact"
		t.result.Reproduction.Scenario = t.session.system.Print(
			regression.Scenario(t.job.setting, t.job.plan, f.Reproduction),
		)
	}
}

// ask reports an open question, which makes the test inconclusive until the user answers it.
func (t *testRun) ask(o verdict.Outcome, anomaly oracle.Anomaly) {
	command := "lostreply try"
	if o.Fault.Kind != "" {
		command += " --only " + strings.Join(t.test.Finding.Faults, ",")
	}
	if t.job.plan.WithKey(o.Fault.Key).Round == planner.Extra {
		command += " --all"
	}
	t.add(report.Entry{
		Kind:    report.Inconclusive,
		Text:    fmt.Sprintf("only you can tell whether %q is a bug", anomaly.AnswerKey()),
		Context: []string{describe(anomaly, o), "Run `" + command + "`, and answer its question"},
	})
}

// conclude adds the final entries of a test in which no run failed. The test passes only if its faults could be
// injected.
func (t *testRun) conclude(faults []plan.Planned) {
	kinds, isTested := t.test.Finding.Faults, false
	var counts []string
	for _, kind := range kinds {
		isPlanned := slices.ContainsFunc(faults, func(p plan.Planned) bool { return p.Name == kind })
		if !isPlanned && plan.EndsWithFix(kind) {
			t.note("the job no longer has the window that the fault " + kind + " needs")
			isTested = true
		}
		isTested = isTested || t.injected[kind] > 0
		counts = append(counts, fmt.Sprint(t.injected[kind], " ", kind))
	}
	if len(kinds) > 0 && !isTested {
		t.add(report.Entry{
			Kind: report.Inconclusive,
			Text: "none of its faults can be injected: " + strings.Join(kinds, ", "),
			Context: []string{
				"If the job has changed on purpose, list other kinds under `faults`, or delete this test",
			},
		})
	}
	if t.lacksSecondJob(faults) {
		t.add(report.Entry{
			Kind: report.Inconclusive, Text: "its bug needs two different jobs, and there is no run with those",
			Context: []string{"Put ${n} into the job. If the job has changed on purpose, delete this test"},
		})
	}
	if report.Count(t.result).Inconclusive > 0 {
		return
	}
	line := check.Line{Verdict: check.Pass, Title: t.title(), Expected: "none", Actual: "none"}
	name := cmp.Or(t.result.Known, t.test.ID.Value)
	switch known, isAccepted := yaml.Get(t.session.system.Loaded().Accept, name); {
	case t.showsKnown:
		line.Title, line.Expected, line.Actual = "known to fail: "+line.Title, "known", "known"
		t.note(fmt.Sprintf("%s is accepted (%s)", name, known.Reason))
	case isAccepted:
		t.result.Known, t.result.IsGone = name, true
		t.note(scenario.HowToForget(name))
	}
	t.check(line)
	if len(counts) > 0 {
		t.note("faults injected: " + strings.Join(counts, ", "))
	}
}

// lacksSecondJob reports whether the bug was found with two jobs and no fault, and only one job can run now.
func (t *testRun) lacksSecondJob(faults []plan.Planned) bool {
	hasTwoJobs := func(key string) bool {
		key = strings.TrimSpace(key)
		return key == strings.TrimSpace(plan.TwoJobs.Key()) || key == strings.TrimSpace(plan.Twins.Key())
	}
	return hasTwoJobs(t.test.Finding.First) &&
		!slices.ContainsFunc(faults, func(p plan.Planned) bool { return hasTwoJobs(p.Key()) })
}

func (t *testRun) title() string {
	if len(t.test.Finding.Faults) == 0 {
		return "anomalies without a fault"
	}
	return "anomalies after " + strings.Join(t.test.Finding.Faults, ", ")
}

func (t *testRun) check(line check.Line, details ...string) {
	line.Title = t.conceal(line.Title)
	t.add(report.Entry{Kind: report.Check, Line: line, Context: details})
}

func (t *testRun) note(text string) { t.add(report.Entry{Kind: report.Note, Text: text}) }

func (t *testRun) inconclusive(text string) {
	t.add(report.Entry{Kind: report.Inconclusive, Text: text})
}

// add appends an entry to the result, unless one with the same text is already there.
func (t *testRun) add(e report.Entry) {
	e.At = fmt.Sprintf("%s:%d", t.test.File, t.test.Finding.At.Line)
	isSame := func(other report.Entry) bool { return e.Text != "" && other.Text == e.Text }
	if !slices.ContainsFunc(t.result.Entries, isSame) {
		t.result.Entries = append(t.result.Entries, e)
	}
}

func (t *testRun) conceal(text string) string {
	if t.job == nil {
		return t.test.Secrets().Redact(text)
	}
	return t.session.system.Conceal(text)
}

func describe(anomaly oracle.Anomaly, o verdict.Outcome) string {
	if o.Fault.Kind == "" {
		return anomaly.Text() + ", without any fault"
	}
	return anomaly.Text() + "; the fault: " + o.Fault.Title
}
