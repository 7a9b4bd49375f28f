// Package try implements `lostreply try`: it observes how an application handles a job, injects faults such as crashes
// and lost replies, and reports the anomalies. For each finding, it saves a regression test that fails until the bug is
// fixed. One invocation is called a session.
//
// Start reading at [Run]. A session has five stages, implemented by subpackages:
//
//  1. baseline performs the fault-free runs that calibrate the oracle
//  2. plan lists the injection points and the faults for each
//  3. verdict evaluates the runs so far, and requests further runs
//  4. inject executes the requested runs in priority order
//  5. render formats the report, and regression writes the tests (see report.go)
//
// The stages are supported by runs (executes and caches a run), saved (persists the session), config (options) and
// project (describes the system).
//
// [Judge] and [Replay] re-evaluate a saved session. [DryRun] summarizes the jobs without injecting faults, and
// [Init] also drafts a scenario for each.
package try

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"

	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/inject"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/regression"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/internal/try/saved"
	"lostreply/harness/realtime"
)

// Options configures a session.
type Options = config.Options

// Run calibrates each job, injects the planned faults, and returns the report. It returns a NeedsInput error if the
// user must add or correct an option.
func Run(ctx context.Context, shared *prepare.Shared, options Options) (render.Report, error) {
	if err := options.CheckKinds(); err != nil {
		return render.Report{}, err
	}
	options.Began = sync.OnceValue(realtime.Now)
	last, _ := saved.Load(options.Folder) // nil if there is no previous session
	timing := &runs.Timing{}
	defer logTiming(options, timing)
	result, err := run(ctx, shared, options, last, timing)
	if errors.Is(err, baseline.ErrDiffers) {
		options.Log(baseline.ErrDiffers.Error())
		options.Fresh = true
		return run(ctx, shared, options, last, timing)
	}
	return result, err
}

// logTiming prints where the time went, if the output is verbose.
func logTiming(options Options, timing *runs.Timing) {
	if options.ListFaults {
		for _, line := range timing.Lines() {
			options.Log(line)
		}
	}
}

// run implements Run. last is the previous session, or nil.
func run(
	ctx context.Context,
	shared *prepare.Shared,
	options Options,
	last *saved.Session,
	timing *runs.Timing,
) (render.Report, error) {
	s, end, err := openSession(ctx, shared, options)
	if err != nil {
		return render.Report{}, err
	}
	defer end()
	s.last, s.runner.Timing = last, timing
	if s.setting.Git, err = s.setting.System.Dir.ChangesSince(ctx, options.Base); err != nil {
		return render.Report{}, err
	}
	s.logChangedFiles()
	if !options.Fresh && last != nil {
		change := s.changeSince(ctx, last.Stamp())
		if change == "" {
			return s.resume(ctx)
		}
		if last.IsUnfinished() {
			options.Log("not continuing the last session, as " + change)
		}
	}
	return skippingFailedJobs(s, func() (render.Report, error) { return s.calibrateAndInject(ctx) })
}

// openSession reads the files and the flags of a new session. The caller must call end, also if the session fails.
func openSession(ctx context.Context, shared *prepare.Shared, options Options) (_ *session, end func(), _ error) {
	system, err := config.Open(&options)
	if err == nil {
		err = shared.GetImages(ctx, system.Loaded())
	}
	if err != nil {
		return nil, nil, err
	}
	removeIfEmpty, err := system.Dir.Create()
	if err != nil {
		return nil, nil, project.NeedsInput{Reason: err}
	}
	s := newSession(ctx, shared, system, options)
	s.stamp = s.currentStamp(ctx)
	return s, func() {
		system.WriteServiceStubs(options.Log) // the job may have failed for lack of a real response
		removeIfEmpty()
	}, nil
}

// session holds the state of one invocation of `try` or `judge`.
type session struct {
	setting config.Setting // shared by all jobs
	shared  *prepare.Shared
	runner  *runs.Runner
	last    *saved.Session // the previous session, or the one being re-judged; may be nil
	stamp   saved.Stamp
	// hasCreatedSystem is true once the session has written system.yaml.
	hasCreatedSystem bool
	skipped          []string // one message for each job that skippingFailedJobs has deselected
}

func newSession(ctx context.Context, shared *prepare.Shared, system *project.System, o Options) *session {
	s := &session{
		setting: config.NewSetting(o, system),
		shared:  shared,
		runner:  runs.NewRunner(shared, runner.NewLimiter(o.Parallel, runtime.GOMAXPROCS(0))),
	}
	if shared.WhyRealClock(ctx) == "" {
		s.setting.UseVirtualClock()
	}
	return s
}

func (s *session) logChangedFiles() {
	git := s.setting.Git
	if len(git.Files) == 0 || !baseline.HasTriedBefore(s.setting) {
		return
	}
	noun := "files"
	if len(git.Files) == 1 {
		noun = "file"
	}
	s.setting.Options.Log(fmt.Sprintf("git shows a change in %d %s since %s", len(git.Files), noun, git.Base))
}

// currentStamp returns the fingerprint of the session's inputs.
func (s *session) currentStamp(ctx context.Context) saved.Stamp {
	return saved.Stamp{
		Project:      s.shared.StampOf(ctx, s.setting.System.Loaded()),
		Commands:     saved.CommandsOf(s.setting.System, realtime.Now()),
		System:       s.setting.System.Checksum(),
		ServiceFiles: s.setting.System.ServiceFilesChecksum(),
		SkipsStripe:  s.setting.Options.Skips(planner.Stripe),
	}
}

// changeSince explains why the runs of an earlier session can't be reused, such as "system.yaml has changed". The
// parameter then is the fingerprint of that session's inputs. It returns "" if they can be reused.
func (s *session) changeSince(ctx context.Context, then saved.Stamp) string {
	if then.Commands == "" {
		return "its calibration was not saved"
	}
	switch changed := s.shared.WhatChanged(ctx, then.Project, s.setting.System.Loaded()); {
	case changed != "":
		return changed + " has changed"
	case then.Commands != s.stamp.Commands:
		return "the commands, the selected jobs or the date have changed"
	case then.ServiceFiles != s.stamp.ServiceFiles:
		return "a service file has changed"
	case then.SkipsStripe != s.stamp.SkipsStripe:
		return "--only or --skip has changed"
	case then.System != s.stamp.System:
		return "system.yaml or a flag has changed"
	}
	return ""
}

// calibrateAndInject performs all calibration runs and injects the faults. It restarts once if calibration finds IDs in
// URL paths.
func (s *session) calibrateAndInject(ctx context.Context) (_ render.Report, err error) {
	in := s.baselineInput()
	if in.DryRun, err = s.adoptDryRun(ctx); err != nil {
		return render.Report{}, err
	}
	calibrate := func(ctx context.Context, publish func([]baseline.Job)) error {
		return baseline.Calibrate(ctx, in, publish)
	}
	result, err := s.injectAll(ctx, calibrate)
	if errors.Is(err, baseline.ErrHasIDs) {
		s.setting.Options.Log(baseline.ErrHasIDs.Error())
		in.KnowsIDs, in.JobsFirst, in.DryRun = true, false, nil
		return s.injectAll(ctx, calibrate)
	}
	return result, err
}

// resume injects the faults, reusing the previous session's calibration runs. If that session is unfinished, its fault
// runs count too.
func (s *session) resume(ctx context.Context) (render.Report, error) {
	if err := s.setting.System.Resume(s.last.Job(0).Index.System, s.last.Job(0).Index.Answered); err != nil {
		return render.Report{}, err
	}
	jobs, err := s.last.RestoreJobs(s.setting, s.runner)
	s.shared.LoadClassArchives(s.last.Job(0).Cache.Path())
	announcement := "continuing the last session, as the project has not changed. " +
		"Its results are included (--fresh starts over)"
	if err == nil && s.last.IsUnfinished() {
		err = s.last.CheckRuns()
	} else if err == nil {
		announcement = "reusing the calibration runs of the last session, as the project has not changed " +
			"(--fresh repeats them)"
		jobs, err = baseline.Reuse(jobs)
	}
	if err != nil {
		return render.Report{}, baseline.ErrDiffers // the cache is damaged
	}
	return s.injectAll(ctx, func(ctx context.Context, publish func([]baseline.Job)) error {
		return baseline.Resume(ctx, s.runner, jobs, announcement, publish)
	})
}

// injectAll injects the faults of all jobs, and saves the runs for Judge.
func (s *session) injectAll(ctx context.Context, calibrate inject.BaselineFunc) (render.Report, error) {
	results, err := inject.Run(ctx, s.injectInput(), s.withSkippedJobs(calibrate))
	if err != nil {
		return render.Report{}, err
	}
	return s.report(results)
}

func (s *session) baselineInput() baseline.Input {
	return baseline.Input{Setting: s.setting, Executor: s.runner, JobsFirst: true, HadSlowSetup: s.shared.HadSlowSetup}
}

func (s *session) injectInput() inject.Input {
	return inject.Input{Options: s.setting.Options, Executor: s.runner, Earlier: s.earlier}
}

// earlier returns what the previous session recorded about the nth job, such as which faults caused anomalies.
func (s *session) earlier(nth int, name string) inject.Earlier {
	if !s.setting.IsRejudging {
		failed := regression.FirstFaults(s.setting.System, name) // in CI, the saved tests are the only record
		if s.last != nil {
			failed = append(failed, s.last.Failed(name)...)
		}
		return inject.Earlier{Failed: failed}
	}
	index := s.last.Job(nth).Index
	return inject.Earlier{
		Failed:         index.FailedBefore,
		OutOfTime:      index.OutOfTime,
		Pace:           index.Pace,
		Changes:        index.Changes,
		Faults:         index.Input.Faults,
		WasInterrupted: index.Input.Untried > 0,
		NoLongRuns:     index.Input.NoLongRuns,
	}
}
