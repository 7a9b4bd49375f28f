// Package saved persists a finished `try` session in the cache. Later commands load the [Session] to re-evaluate it, to
// record answers and accepted findings, or to reuse its calibration runs.
//
// Start reading at [Load]. The other files are:
//
//   - job.go: the index saved for each job, next to its runs
//   - dry_run.go: what a dry run leaves for the next session
//   - stamp.go: the fingerprint that detects changed inputs
//   - answers.go, accept.go: saving the user's decisions in the state file
//   - recording.go: exporting a session for replay on another machine
package saved

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"lostreply/harness/internal/cache"
	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// Session is the most recent finished `try` session for an output directory.
type Session struct {
	// Options are the session's original options. The callbacks and Rerun are not saved, so set them before calling
	// try.Judge.
	Options config.Options
	jobs    []*Job // the jobs that were tested
}

// Load returns the last session that wrote to an output directory. It returns a NeedsInput error if there is none, or
// if it can't be read.
func Load(dir string) (*Session, error) {
	last := &Session{}
	for i := 0; i == 0 || i < last.jobs[0].Index.Count; i++ {
		s, err := readJob(dir, i)
		_, statErr := os.Stat(filepath.Join(dir, scenario.SystemFile))
		if errors.Is(err, fs.ErrNotExist) || statErr != nil {
			return nil, project.NeedsInputf(
				"this machine has no finished try session for %s: run `try` first, or name its directory with --out",
				dir,
			)
		}
		if err != nil {
			return nil, project.NeedsInputf("the last try session for %s can't be read (%v): run `try` again", dir, err)
		}
		cache.Touch(filepath.Dir(s.Cache.Path()))
		last.Options, last.jobs = s.Index.Options, append(last.jobs, s)
	}
	last.Options.Folder = dir
	return last, nil
}

// Job returns the nth job (zero-based). The first job's index also holds the session-wide fields.
func (l *Session) Job(nth int) *Job { return l.jobs[nth] }

// VerdictInput loads the input of verdict.Decide for the named job, or for the first job if there is no such name. The
// result may contain secrets.
func (l *Session) VerdictInput(job string) (verdict.Input, error) {
	at := slices.IndexFunc(l.jobs, func(s *Job) bool { return s.Index.Job.Name == job })
	return l.jobs[max(0, at)].verdictInput()
}

// IsUnfinished reports whether --time or an interruption ended the session before all its runs were done.
func (l *Session) IsUnfinished() bool {
	return slices.ContainsFunc(l.jobs, func(s *Job) bool { return s.Index.IsUnfinished })
}

// CheckRuns returns an error if a cached run of the session can't be read.
func (l *Session) CheckRuns() error {
	for _, s := range l.jobs {
		if _, err := s.Cache.All(); err != nil {
			return err
		}
	}
	return nil
}

// Failed returns the keys of the faults that caused anomalies in the named job.
func (l *Session) Failed(job string) (keys []string) {
	for _, s := range l.jobs {
		if s.Index.Job.Name == job {
			keys = s.Index.Failed
		}
	}
	return keys
}

// Open returns the session's options, and its system with the current roles, accepted bugs and invariants. It returns a
// NeedsInput error if a file is invalid.
func (l *Session) Open() (config.Options, *project.System, error) {
	options := l.Options
	options.Time, options.Began = 0, realtime.Now
	dir, err := project.OpenDir(options.Folder, false)
	if err != nil {
		return options, nil, project.NeedsInput{Reason: err}
	}
	system, err := project.Reopen(dir, l.jobs[0].Index.System, options.Selected)
	if err != nil {
		return options, nil, project.NeedsInput{Reason: err}
	}
	options.Subject = system.Subject
	return options, system, nil
}

// RestoreJobs rebuilds the calibrated jobs on top of base, the setting that they share. It also restores the session's
// resource measurements in runner.
func (l *Session) RestoreJobs(base config.Setting, runner *runs.Runner) (jobs []baseline.Job, err error) {
	for _, each := range l.jobs {
		s, index := base, each.Index
		if err := s.System.RequireSameInvariants(index.Input.Calibration.Baseline); err != nil {
			return nil, err
		}
		if s.Job, err = index.Job.restore(s.System); err != nil {
			return nil, err
		}
		s.Date, s.Deadline, s.StartCost = index.Date, index.Deadline, index.StartCost
		s.OrderWorkers(index.Job.Servers)
		s.System.ExemptSchemaNames(index.Input.Calibration.Baseline)
		runner.Restore(index.Needs, index.Locatable)
		calibration := baseline.Calibration{
			Data:     index.Input.Calibration,
			Remarks:  index.Remarks,
			Doubts:   index.Doubts,
			FirstRun: index.FirstRun,
		}
		if s.IsRejudging { // faults skipped by --time still make the verdict inconclusive
			calibration.Doubts = index.Input.Doubts
		}
		jobs = append(jobs,
			baseline.Job{Setting: s, Calibration: calibration, Stage: baseline.Complete, Cache: each.Cache})
	}
	return jobs, nil
}
