package try

import (
	"context"
	"fmt"
	"os"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/draft"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/scenario"
)

// Initialized lists the paths of the files that [Init] has written, and of those that existed. Unchecked lists the
// written scenarios that have no check yet, and Notes what the user may want to add to system.yaml.
type Initialized struct{ Written, Kept, Unchecked, Notes []string }

// Init runs each job without faults, and writes system.yaml, a searching scenario for each job, and their races. It
// keeps every file that exists. It returns a NeedsInput error if a job fails, or if system.yaml lacks what the
// scenarios need.
func Init(ctx context.Context, shared *prepare.Shared, options Options) (files Initialized, _ error) {
	s, jobs, err := dryRun(ctx, shared, options)
	if err != nil {
		return files, err
	}
	system := s.setting.System
	if s.hasCreatedSystem {
		files.Written = append(files.Written, system.Dir.SystemFile())
	} else {
		files.Kept = append(files.Kept, system.Dir.SystemFile())
	}
	if system.MissingLines() != "" {
		return files, project.NeedsInputf(
			"a scenario needs those lines in %s. Add them, and run `init` without arguments",
			scenario.SystemFile,
		)
	}
	d := drafter{session: s, files: files, uses: map[string]int{}}
	err = d.write(ctx, jobs)
	return d.files, err
}

// drafter writes the scenarios of [Init].
type drafter struct {
	*session
	files Initialized
	uses  map[string]int // how many scenarios have wanted each name
}

func (d *drafter) write(ctx context.Context, jobs []baseline.Job) error {
	var drafts []draft.Job
	for _, job := range jobs {
		system, runs := d.setting.System, job.Calibration.Data
		drafts = append(drafts, draft.Job{
			Job: job.Setting.Job, System: system.Loaded(), Parameterize: system.Parameterize,
			Run: runs.Baseline, Submitted: runs.Added, Start: runs.Start, Restart: runs.Restart,
			Observe: func(steps []scenario.Step) (history.History, bool) { return d.observe(ctx, job.Setting, steps) },
		})
	}
	for _, each := range drafts {
		err := d.create(ctx, each.ScenarioName(), func(name string) (string, bool) {
			text, hasCheck := draft.Scenario(each, name)
			if !hasCheck {
				d.files.Unchecked = append(d.files.Unchecked, d.setting.System.Dir.FileOf(name))
			}
			return text, true
		})
		if err != nil {
			return err
		}
	}
	for _, race := range draft.RacesOf(drafts) {
		err := d.create(ctx, race.Name(), func(name string) (string, bool) {
			text, whyNot := race.Scenario(name)
			if whyNot != "" && !race.IsRepeat { // most jobs may be repeated, so that would be noise
				d.files.Notes = append(d.files.Notes, name+" is not drafted: "+whyNot)
			}
			return text, whyNot == ""
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// create writes a scenario, unless its file exists or build returns false.
func (d *drafter) create(ctx context.Context, name string, build func(name string) (string, bool)) error {
	dir := d.setting.System.Dir
	if d.uses[name]++; d.uses[name] > 1 { // as for pay_a and pay-a
		name = fmt.Sprint(name, "-", d.uses[name])
	}
	if _, err := os.Lstat(dir.FileOf(name)); err == nil {
		d.files.Kept = append(d.files.Kept, dir.FileOf(name))
		return nil
	}
	d.setting.Options.Stage("observing the runs for " + name)
	text, isWanted := build(name)
	if !isWanted || ctx.Err() != nil {
		return context.Cause(ctx)
	}
	d.files.Written = append(d.files.Written, dir.FileOf(name))
	return dir.CreateScenario(name, text)
}

// observe implements draft.Observer.
func (d *drafter) observe(ctx context.Context, setting config.Setting, steps []scenario.Step) (history.History, bool) {
	run, err := d.runner.Run(ctx, setting, func(s *plan.Script) { s.Open(1) }, func(s *scenario.Scenario) {
		s.Steps, s.Expect = nil, nil
		for _, each := range steps {
			s.Steps = append(s.Steps, each.Clone())
		}
	})
	if err != nil {
		return history.History{}, false
	}
	for _, note := range run.SecondHosts {
		if !slices.Contains(d.files.Notes, note) {
			d.files.Notes = append(d.files.Notes, note)
		}
	}
	return run.History, run.Problem == ""
}
