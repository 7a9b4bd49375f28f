package regression

import (
	"cmp"
	"slices"

	"lostreply/harness/judge/core"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
	"lostreply/harness/try/config"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/tell"
	"lostreply/harness/try/verdict"
)

// Job is what the tests of one job are made from.
type Job struct {
	Setting config.Setting
	Plan    *plan.Plan
	Facts   verdict.Facts
	Verdict verdict.Verdict
	// HasChanged is true if its points differ from the saved ones. The old tests may then be stale.
	HasChanged bool
}

// Save writes the test of each finding, and returns their files. It also renews the job's other tests.
func Save(j Job) (files []string, err error) {
	for _, each := range j.Verdict.Findings() {
		file, err := j.saveFinding(each, each.Name)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	system := j.Setting.System
	for _, old := range system.Folder.Findings(system.Loaded()) {
		if err := j.renewAccepted(old); err != nil {
			return nil, err
		}
	}
	return files, j.savePassing()
}

func (j Job) save(test verdict.Test, comment string, finding *scenario.Finding) (string, error) {
	system := j.Setting.System
	return system.Folder.Save(test.Name, comment, func(name string) string {
		test.Name = name
		s := Scenario(j.Setting, j.Plan, test, true)
		s.Finding = finding
		return system.Print(s)
	})
}

func (j Job) saveFinding(f verdict.Finding, name string) (string, error) {
	focus, test := tell.Focus(f, j.Verdict, j.Plan, j.Setting.System), f.Test
	test.Name = name
	return j.save(test, j.Setting.System.Conceal(tell.Comment(f)), &scenario.Finding{
		Name: f.Name, Harms: harmedAt(j.Verdict, f.Run.Fault), Operations: focus.Operations, Values: focus.Values,
	})
}

// renewAccepted rewrites or removes the test of an accepted bug that a refactoring may have moved.
func (j Job) renewAccepted(old *scenario.Scenario) error {
	_, isAccepted := j.Facts.Known[old.Finding.Name]
	at := lastBreakpoint(old)
	hasPoint := at.Event.Value == "" || j.Plan.Reaches(at.Event.Value, at.Nth)
	isCurrent := hasPoint && !j.HasChanged
	if !isAccepted || j.Setting.Options.Shards > 0 || isCurrent {
		return nil
	}
	folder := j.Setting.System.Folder
	test, isShown := verdict.TestOfAccepted(j.Facts, j.Verdict, old.Finding.Name, at.Event.Value)
	if !isShown {
		if !hasPoint && folder.Remove(old.ID.Value) {
			j.Setting.Say("removed %s, whose point the job no longer has", old.File)
		}
		return nil
	}
	finding := verdict.Finding{Test: test, Confirmation: verdict.Confirmation{Shown: 1, Tries: 1}}
	isNew, err := folder.Rewrite(old.ID.Value, func() (string, error) { return j.saveFinding(finding, old.ID.Value) })
	if err == nil && isNew {
		j.Setting.Say("the job has changed, so %s is written again", old.File)
	}
	return err
}

// savePassing gives a job without a finding one test, unless it has some.
func (j Job) savePassing() error {
	test, exists := j.Verdict.PassingTest()
	if !exists {
		return nil
	}
	job, folder := j.Setting.Job, j.Setting.System.Folder
	test.Name = plan.NameFrom(job.Prefix("-")+job.Noun, "-")
	// The old test counts the calls and rows of the job as it was.
	wasStale := j.HasChanged && folder.Remove(test.Name)
	if wasStale {
		j.Setting.Say("the job has changed, so %s is written again", folder.FileOf(test.Name))
	} else if !folder.HasNone(job.Prefix("-")) {
		return nil
	}
	_, err := j.save(test, "# `try` found no problem here. Keep this test to catch one later.\n", nil)
	return err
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

// harmedAt returns the calls and tables that are harmed by a fault, or by a kill up to its point. A test may have that
// too.
func harmedAt(v verdict.Verdict, fault verdict.Fault) (subjects []string) {
	for _, o := range v.Outcomes() {
		bothKill := fault.Family == plan.Crash && o.Fault.Family == plan.Crash
		isLike := o.Fault.Key == fault.Key || bothKill && o.Fault.Operation <= fault.Operation
		for _, d := range o.Harms {
			if isLike && (d.Rule == "" || d.Rule == core.Accepted) {
				subjects = append(subjects, d.Subject, cmp.Or(d.Expectation.Group, d.Subject))
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(subjects)))
}
