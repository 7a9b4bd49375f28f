package try

import (
	"context"
	"slices"
	"sync"

	"lostreply/harness/history"
	"lostreply/harness/internal/initialize/draft"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/config"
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
	d := drafter{session: s, files: files}
	err = d.write(ctx, jobs)
	return d.files, err
}

// drafter writes the scenarios of [Init].
type drafter struct {
	*session
	files Initialized
	mutex sync.Mutex
}

func (d *drafter) write(ctx context.Context, jobs []baseline.Job) error {
	system, idle := d.setting.System, jobs[0].Calibration.Data
	app := draft.Application{
		System: system.Loaded(), Parameterize: system.Parameterize, Start: idle.Start, Restart: idle.Restart,
		Observe: func(steps []scenario.Step) (history.History, bool) { return d.observe(ctx, jobs[0].Setting, steps) },
		Exists:  system.Dir.Has,
	}
	var all []draft.Job
	for _, job := range jobs {
		each := jobOf(job.Setting.Job)
		each.Run, _ = app.Observe(each.Steps(app.System))
		all = append(all, each)
	}
	drafts, notes := draft.All(app, all)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	d.files.Notes = append(d.files.Notes, notes...)
	for _, each := range drafts {
		file := system.Dir.FileOf(each.Name)
		if each.IsKept {
			d.files.Kept = append(d.files.Kept, file)
			continue
		}
		if d.files.Written = append(d.files.Written, file); !each.HasCheck {
			d.files.Unchecked = append(d.files.Unchecked, file)
		}
		if err := system.Dir.CreateScenario(each.Name, each.Text); err != nil {
			return err
		}
	}
	return nil
}

func jobOf(j plan.Job) draft.Job {
	job := draft.Job{
		Name: j.Name, Noun: j.Noun, SQL: [2]string{j.SQL[0], j.SQL[1]}, Database: j.Database, Guessed: j.Guessed,
		Command: j.Command, Requests: j.Requests, Works: j.Works, Once: j.Once, IsSlow: j.IsSlow, Servers: j.Servers,
	}
	for _, each := range j.Workers {
		job.Programs = append(job.Programs, each.Program.Value)
	}
	for _, each := range j.After {
		job.After = append(job.After, jobOf(each))
	}
	return job
}

// observe implements draft.Observer.
func (d *drafter) observe(ctx context.Context, setting config.Setting, steps []scenario.Step) (history.History, bool) {
	run, err := d.runner.Run(ctx, setting, func(s *plan.Script) { s.Open(1) }, func(s *scenario.Scenario) {
		s.Steps, s.Expect, s.Clock.Start = nil, nil, scenario.StartOfSearches
		for _, each := range steps {
			s.Steps = append(s.Steps, each.Clone())
		}
	})
	if err != nil {
		return history.History{}, false
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	for _, note := range run.SecondHosts {
		if !slices.Contains(d.files.Notes, note) {
			d.files.Notes = append(d.files.Notes, note)
		}
	}
	return run.History, run.Problem == ""
}
