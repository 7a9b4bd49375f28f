package regression

import (
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Job contains the configuration, plan and verdict from which [Save] writes one job's regression tests.
type Job struct {
	Setting config.Setting
	Plan    *plan.Plan
	Input   verdict.Input
	Verdict verdict.Verdict
	// AllJobs lists the names of all jobs in the session, including those that a service initiates, such as a renewal.
	AllJobs []string
}

// Save ensures that each finding has a regression test, and returns the tests' paths. A job with neither findings nor
// tests gets one passing test. Save never deletes a file, changes a file that the user edited, or weakens a test.
// It saves nothing, and returns empty paths, if the session has overridden system.yaml.
func Save(j Job) (files []string, err error) {
	if !j.Setting.System.CanSaveTests() {
		return make([]string, len(j.Verdict.Findings())), nil
	}
	alone := &verdict.Cache{}
	for _, f := range j.Verdict.Findings() {
		body := j.describe(f)
		body.Needs = j.neededJobs(f, alone)
		title := "guards against " + f.Anomaly.Headline() + " (" + f.Anomaly.Text() + ")"
		file, err := j.save(f.Name, j.Setting.System.Conceal(title), body)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	job := j.Setting.Job
	if test, exists := j.Verdict.PassingRun(); exists && j.Setting.System.Dir.HasNone(job.Prefix("-")) {
		passing := verdict.Finding{Reproduction: test, Runs: []verdict.Outcome{test.Run}}
		body := j.describe(passing)
		body.First, body.Needs = "", j.neededJobs(passing, alone)
		name := plan.NameFrom(job.Prefix("-")+job.Noun, "-")
		_, err = j.save(name, "the job tolerates this kind of fault", body)
	}
	return files, err
}

// describe returns the `finding` section of the regression test for f.
func (j Job) describe(f verdict.Finding) scenario.Finding {
	hide := j.Setting.System.Conceal
	body := scenario.Finding{
		Job: j.Plan.Job.Prefix(""), Pair: f.Run.Fault.Pair, Request: j.requestOf(f.Run),
		ExactlyOnce: j.Setting.Options.ExactlyOnce,
		OneInstance: slices.Contains(j.Setting.Options.Skip, planner.SecondWorker),
		Inferred:    len(j.Setting.Options.Jobs.Entries) == 0,
		Baseline:    requiredResults(j.Verdict.Model(), f.Anomalies(), hide),
	}
	if f.Run.Fault.Key != plan.OneJob.Key() {
		body.First = hide(strings.TrimSpace(f.Run.Fault.Key))
	}
	runs := f.Exposing()
	// a calibration run happens only on behalf of a fault, so list those faults
	if e := f.Run.Fault.Calibration; e != nil {
		for _, o := range j.Verdict.Outcomes() {
			if concurrentJobOf(o) == e.With {
				body.Pair, runs = o.Fault.Pair, append(slices.Clip(runs), verdict.Outcome{Fault: o.Fault})
			}
		}
	}
	for _, o := range runs {
		if o.Fault.Kind != "" && o.Fault.Pair == body.Pair {
			body.Faults = append(body.Faults, o.Fault.Kind)
		}
		if j.requestOf(o) != body.Request {
			body.Request = ""
		}
		for _, anomaly := range o.Caused {
			body.Anomalies = append(body.Anomalies, anomaly.Class.String())
		}
	}
	body.Faults, body.Anomalies = sortedSet(body.Faults), sortedSet(body.Anomalies)
	return body
}

// requestOf returns the label of the client request during which the fault was injected, such as "POST /pay". It
// returns "" unless the job sends several requests.
func (j Job) requestOf(o verdict.Outcome) string {
	p := j.Plan.WithKey(o.Fault.Key)
	if p.Pair != "" || j.Plan.RouteOf(p.Point) == "" {
		return ""
	}
	return j.Setting.System.Label(p.ClientRequest.Operation)
}

// concurrentJobOf returns the name of the other job in an interleaving, or "" for any other run.
func concurrentJobOf(o verdict.Outcome) string {
	switch {
	case o.Fault.Calibration != nil:
		return o.Fault.Calibration.With
	case o.Fault.Pair != "" && len(o.Fault.Judged.Orders) > 0:
		return o.Fault.Judged.Orders[0].With
	}
	return ""
}

// neededJobs returns the other jobs whose baseline runs the regression test for f needs. Baselines can take minutes per
// job, so all jobs are listed only if the finding depends on them. For example, only the job `cancel` may reveal that
// the stock level which `order` changes is significant.
func (j Job) neededJobs(f verdict.Finding, alone *verdict.Cache) (names []string) {
	if rival := concurrentJobOf(f.Run); rival != "" {
		names = append(names, rival)
	}
	if f.Anomaly.Kind == 0 || f.Anomaly.Kind == oracle.Violated || len(j.Input.Calibration.OtherRatings) == 0 {
		return names
	}
	input := j.Input
	input.Calibration.OtherRatings = nil
	if verdict.Reproduces(input, alone, f) {
		return names
	}
	names = sortedSet(names, j.AllJobs)
	return slices.DeleteFunc(names, func(name string) bool { return name == j.Plan.Job.Name })
}

// save writes a test named base, or extends the existing one, and returns its path. If the user has edited the existing
// test and it does not cover body, save writes a new test with a numeric suffix.
func (j Job) save(base, title string, body scenario.Finding) (string, error) {
	system := j.Setting.System
	existing := system.Dir.Scenarios(system.Loaded())
	for number, name := 2, base; ; number, name = number+1, fmt.Sprint(base, "-", number) {
		file := system.Dir.FileOf(name)
		if at := slices.IndexFunc(existing, func(s *scenario.Scenario) bool { return s.ID.Value == name }); at >= 0 {
			old := existing[at]
			switch {
			case old.Finding == nil || !hasSameJob(*old.Finding, body):
				continue
			case includes(*old.Finding, body):
				return old.File, nil
			case old.File != file || !project.IsUnedited(file):
				continue
			}
			title, body = old.Title, extended(*old.Finding, body)
		} else if system.Dir.Has(name) {
			continue
		}
		test := &scenario.Scenario{ID: text(name), Title: title, SystemName: system.Loaded().Name, Finding: &body}
		const comment = "# A saved test. It injects these kinds of fault into today's code, and judges as `try` does.\n"
		return file, system.Dir.Save(name, comment, system.Print(test))
	}
}

func hasSameJob(a, b scenario.Finding) bool {
	return a.Job == b.Job && a.Inferred == b.Inferred && a.Pair == b.Pair
}

// includes reports whether the old test already detects everything that the fresh one would.
func includes(old, fresh scenario.Finding) bool {
	hasAll := func(have, want []string) bool { return len(sortedSet(have, want)) == len(sortedSet(have)) }
	isLaxer := fresh.ExactlyOnce && !old.ExactlyOnce || old.OneInstance && !fresh.OneInstance
	hasScope := (old.Request == "" || old.Request == fresh.Request) && !isLaxer
	return hasScope && hasAll(old.Faults, fresh.Faults) && hasAll(old.Anomalies, fresh.Anomalies) &&
		hasAll(old.Needs, fresh.Needs)
}

// extended returns the union of two tests, which detects everything that either does.
func extended(old, fresh scenario.Finding) scenario.Finding {
	fresh.Faults = sortedSet(old.Faults, fresh.Faults)
	fresh.Anomalies = sortedSet(old.Anomalies, fresh.Anomalies)
	fresh.Needs = sortedSet(old.Needs, fresh.Needs)
	fresh.ExactlyOnce = fresh.ExactlyOnce || old.ExactlyOnce
	fresh.OneInstance = fresh.OneInstance && old.OneInstance
	if old.Request != fresh.Request {
		fresh.Request = ""
	}
	for _, each := range old.Baseline.Entries {
		yaml.Set(&fresh.Baseline, each.Name, each.Value)
	}
	return fresh
}
