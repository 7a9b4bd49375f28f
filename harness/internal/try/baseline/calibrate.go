// Package baseline performs the fault-free runs of `try`: the idle run (no job), the baseline run (one job), and the
// calibration runs, which reveal the values that vary legitimately, such as dates and IDs. The result is one [Job] per
// job, from which the fault plan and the oracle's model are built.
//
// Start reading at [Calibrate]. The other files are:
//
//   - job.go: the result types
//   - calibrator.go: the sequence of runs for one job
//   - idle.go, baseline.go: the idle run and the baseline run
//   - polls.go, databases.go: inferring a job when there is no --job
//   - validate.go, payments.go, invariants.go: rejecting failed baselines and invalid invariants
//   - calibration_runs.go, later.go: runs with other dates and IDs, and with two jobs
//   - stripe.go: jobs initiated by Stripe, such as renewals
//   - resume.go: reusing the previous session's runs
//   - dry_run.go: the runs for --dry-run, and their reuse
//   - jobs_first.go: running the jobs before the idle run
package baseline

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/runs"
)

// Input holds the configuration and dependencies of the calibration runs.
type Input struct {
	// Setting is the configuration shared by all jobs. Its Job field is unset.
	Setting  config.Setting
	Executor runs.Executor
	// HadSlowSetup reports whether the setup has already run for a virtual date, and was slow.
	HadSlowSetup func(date time.Time) bool
	// KnowsIDs is true after a restart caused by ErrHasIDs, and prevents a second restart.
	KnowsIDs bool
	// JobsFirst runs the jobs before the idle run, so that a mistake in one is reported early. It costs one more start.
	JobsFirst bool
	// DryRun, if not nil, replaces the idle run. The system must include the services that the dry run discovered.
	DryRun *DryRun
}

// ErrHasIDs means that calibration found IDs in URL paths, and renamed the calls. The caller must
// restart calibration, because the histories still use the old names.
var ErrHasIDs = errors.New("found an id in the URL path of a call, so calibration restarts")

// OutOfTimeError means that --time expired before some jobs were calibrated. The others have been published, and
// always include the first.
type OutOfTimeError struct{ Jobs []string }

func (e OutOfTimeError) Error() string {
	return strings.Join(e.Jobs, ", ") + ": not tested, as --time ran out during calibration. Give it more --time"
}

// Calibrate performs the fault-free runs of all jobs. All baseline runs come first, so that a misconfigured job fails
// early. It calls publish with a snapshot of the jobs after each stage. It returns a NeedsInput error if a job fails
// without a fault, and an [OutOfTimeError] if --time expires.
func Calibrate(ctx context.Context, in Input, publish func([]Job)) error {
	if err := runs.RemoveCaches(in.Setting.Options.CacheKey()); err != nil {
		return err
	}
	jobs, calibrators, err := in.runBaselines(ctx)
	if err != nil {
		return err
	}
	for i := range jobs {
		if err := jobs[i].makeCache(i); err != nil {
			return err
		}
	}
	unaffected, err := in.checkInvariants(ctx, jobs)
	if err != nil {
		return err
	}
	calibrators[0].notTested(unaffected...)
	late, err := in.finishJobs(ctx, jobs, calibrators, publish)
	if err != nil {
		return err
	}
	if own := len(jobs); len(late) == 0 {
		if jobs, late, err = in.calibrateStripeJobs(ctx, jobs, publish); err != nil {
			return err
		}
		if err := in.learnIDs(jobs[own:]...); err != nil {
			return err
		}
	}
	publish(snapshot(jobs))
	if len(late) > 0 {
		return OutOfTimeError{late}
	}
	return nil
}

// finishJobs completes the calibration of one job after another. It returns the names of those that it skipped because
// --time expired.
func (in Input) finishJobs(
	ctx context.Context, jobs []Job, calibrators []*calibrator, publish func([]Job),
) (late []string, _ error) {
	hasIDs := false
	for i := range jobs {
		job := &jobs[i]
		if i > 0 && !in.Setting.Options.HasTime() { // a report needs one job
			late = append(late, job.Setting.Job.Name)
			continue
		}
		job.Stage = Calibrating
		known, finished := snapshot(jobs), make(chan error)
		go func() { finished <- calibrators[i].finish(ctx, job) }()
		if !hasIDs {
			publish(known)
		}
		if err := <-finished; err != nil {
			return nil, job.Setting.WrapError(err)
		}
		job.Stage = Complete
		if err := in.learnIDs(*job); errors.Is(err, ErrHasIDs) { // check all jobs before restarting
			hasIDs = true
		} else if err := cmp.Or(err, in.DryRun.check(*job)); err != nil {
			return nil, err
		}
	}
	if hasIDs {
		return nil, ErrHasIDs
	}
	return late, nil
}

// runBaselines performs the baseline runs of the selected jobs and their predecessors. It returns the selected jobs and
// their calibrators.
func (in Input) runBaselines(ctx context.Context) (jobs []Job, calibrators []*calibrator, _ error) {
	options := in.Setting.Options
	early, err := in.runJobsFirst(ctx)
	if err != nil {
		return nil, nil, err
	}
	idleRun := early.idle
	jobOf, calibratorOf := map[string]*Job{}, map[string]*calibrator{}
	for _, name := range options.InOrder() {
		c := in.calibratorFor(name, jobOf[options.Predecessor(name)])
		c.early = early.runs[name]
		learned, err := c.begin(ctx, idleRun)
		if err != nil {
			return nil, nil, c.setting().WrapError(err)
		}
		jobOf[name], calibratorOf[name], idleRun = &Job{Setting: c.setting(), Calibration: learned}, c, &learned.idle
	}
	for _, name := range options.JobNames() {
		job := jobOf[name]
		jobs, calibrators = append(jobs, *job), append(calibrators, calibratorOf[name])
	}
	return jobs, calibrators, nil
}

// learnIDs returns ErrHasIDs if the jobs' calibration runs reveal IDs in URL paths.
func (in Input) learnIDs(jobs ...Job) (result error) {
	if in.KnowsIDs {
		return nil
	}
	for _, job := range jobs {
		e := job.Calibration.Data
		found, err := in.Setting.System.LearnIDs(e.Baseline, e.Two, e.Later)
		if err != nil {
			return err
		}
		if found {
			result = ErrHasIDs
		}
	}
	return result
}
