package try

import (
	"context"
	"errors"
	"fmt"

	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/saved"
	"lostreply/harness/realtime"
)

// DryRun runs each job once without faults and summarizes its behavior. It writes system.yaml if there is none. If a
// job fails, it writes nothing, and returns a NeedsInput error and the summaries of the others.
func DryRun(ctx context.Context, shared *prepare.Shared, options Options) ([]render.Preview, error) {
	s, jobs, err := dryRun(ctx, shared, options)
	if jobs == nil {
		return nil, err
	}
	return previewJobs(jobs, s.runner.Measured().EffectiveParallel()), err
}

// dryRun implements DryRun, and returns the jobs that have not failed.
func dryRun(ctx context.Context, shared *prepare.Shared, options Options) (*session, []baseline.Job, error) {
	if err := options.CheckKinds(); err != nil {
		return nil, nil, err
	}
	options.Began = realtime.Now
	s, end, err := openSession(ctx, shared, options)
	if err != nil {
		return nil, nil, err
	}
	defer end()
	defer logTiming(options, s.runner.Timing)
	jobs, err := skippingFailedJobs(s, func() ([]baseline.Job, error) {
		return baseline.Baselines(ctx, s.baselineInput())
	})
	if err != nil {
		return nil, nil, err
	}
	if len(s.skipped) > 0 {
		return s, jobs, s.skippedError()
	}
	if err := s.saveSystem(jobs); err != nil {
		return nil, nil, err
	}
	return s, jobs, s.saveDryRun(jobs)
}

// saveDryRun stores what the next `try` can reuse from a dry run: its runs, the services that it discovered, and the
// JVM class data archives that speed up startup.
func (s *session) saveDryRun(jobs []baseline.Job) error {
	system := s.setting.System
	dry := saved.DryRun{Stamp: s.stamp, Runs: baseline.DryRunOf(jobs), System: system.Description()}
	if dry.Runs == nil {
		return nil
	}
	dry.Answered, _ = system.Stubs()
	if err := dry.Save(s.setting.Options.Folder); err != nil {
		return fmt.Errorf("save the dry run: %w", err)
	}
	s.shared.SaveClassArchives(dry.Path)
	return nil
}

// adoptDryRun loads the last `try --dry-run` into the session, and returns its runs. It returns nil if there is none or
// the project has changed since. It always deletes the stored copy, so that a stale one is never used twice.
func (s *session) adoptDryRun(ctx context.Context) (*baseline.DryRun, error) {
	options := s.setting.Options
	dry := saved.LoadDryRun(options.Folder)
	if dry == nil || options.Fresh {
		return nil, saved.RemoveDryRun(options.Folder)
	}
	// Users assign roles and select faults after the dry run, whose runs depend on neither.
	dry.Stamp.SkipsStripe = s.stamp.SkipsStripe
	dry.Stamp.System.Roles = s.stamp.System.Roles
	if change := s.changeSince(ctx, dry.Stamp); change != "" {
		options.Log("not reusing the dry run, as " + change)
		return nil, saved.RemoveDryRun(options.Folder)
	}
	options.Log("reusing the dry run, as the project has not changed (--fresh starts over)")
	s.shared.LoadClassArchives(dry.Path)
	return dry.Runs, errors.Join(s.setting.System.Resume(dry.System, dry.Answered), saved.RemoveDryRun(options.Folder))
}
