package baseline

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/internal/try/verdict"
)

// This file reuses the previous session's calibration runs if the project is unchanged.

// ErrDiffers means that the saved calibration runs can't be reused, usually because the job now behaves differently.
var ErrDiffers = errors.New("the job behaves differently than in the last session, so calibration runs again")

// Reuse prepares the previous session's jobs for a new session. It replaces each job's cache with one that contains
// only the valid calibration runs.
func Reuse(jobs []Job) (_ []Job, err error) {
	old := make([]map[string]verdict.Observation, len(jobs))
	for i, job := range jobs {
		if old[i], err = job.Cache.All(); err != nil {
			return nil, err
		}
	}
	if err := runs.RemoveCaches(jobs[0].Setting.Options.CacheKey()); err != nil {
		return nil, err
	}
	jobs = slices.Clone(jobs)
	for i := range jobs {
		if err := jobs[i].makeCache(i); err != nil {
			return nil, err
		}
		for key, run := range old[i] {
			isSound := run.Complete && run.Problem == ""
			if isSound && strings.HasPrefix(key, verdict.CalibrationPrefix) {
				jobs[i].Cache.Add(key, run)
			}
		}
	}
	return jobs, nil
}

// Resume replaces Calibrate for the jobs of the previous session. An installed library may have changed even if the
// project has not, so it repeats each baseline run and each two-job run. It returns ErrDiffers if one reaches a
// different final state, and otherwise logs the announcement.
func Resume(ctx context.Context, executor runs.Executor, jobs []Job, announcement string, publish func([]Job)) error {
	options := jobs[0].Setting.Options
	options.Stage("running the job without a fault")
	own := len(options.JobNames())
	if err := checkAll(ctx, executor, jobs[:own]); err != nil {
		return err
	}
	options.Log(announcement)
	publish(snapshot(jobs[:own])) // start injecting before the Stripe-initiated jobs are checked
	if own == len(jobs) {
		return nil
	}
	if err := checkAll(ctx, executor, jobs[own:]); err != nil {
		return err
	}
	publish(snapshot(jobs))
	return nil
}

// checkAll verifies concurrently that the jobs behave as in the previous session, and sets their Calibration.Touched.
func checkAll(ctx context.Context, executor runs.Executor, jobs []Job) error {
	group, during := errgroup.WithContext(ctx)
	for i, job := range jobs {
		job.Setting.IsDiscovering = true
		group.Go(func() error {
			pl, err := job.checkPoints(during, executor)
			if err != nil {
				return err
			}
			job.Setting.Logf("it %s", describeWork(pl.Points))
			jobs[i].Calibration.Touched = touchedPoints(during, executor, job.Setting, job.Cache, pl)
			return nil
		})
		group.Go(func() error { return job.checkTwoJobs(during, executor) })
	}
	return group.Wait()
}

// checkPoints repeats the baseline run, and returns the plan for the saved one. It returns ErrDiffers if the injection
// points or the final state have changed.
func (j Job) checkPoints(ctx context.Context, executor runs.Executor) (*plan.Plan, error) {
	s, e := j.Setting, j.Calibration.Data
	again, err := j.repeatBaseline(ctx, executor)
	if err != nil {
		return nil, err
	}
	e.Known = s.System.Knowledge()
	old := plan.New(s.Job, s.System.Loaded, e)
	e.Baseline = again
	outline := func(pl *plan.Plan) []string { return slices.Sorted(slices.Values(pl.Outline())) }
	if !slices.Equal(outline(old), outline(plan.New(s.Job, s.System.Loaded, e))) {
		return nil, ErrDiffers
	}
	return old, nil
}

// repeatBaseline performs a new baseline run. It returns ErrDiffers if the final state differs from the saved one.
func (j Job) repeatBaseline(ctx context.Context, executor runs.Executor) (history.History, error) {
	s, before := j.Setting, j.Setting.System.Loaded()
	r, err := executor.Run(ctx, s.For(config.ForBaseline), oneJob, nil)
	if err := j.checkFinalState(r, err, false); err != nil {
		return history.History{}, err
	}
	if s.IsDiscovering && !s.Job.IsStripeJob() && s.System.Loaded() != before { // the run added a fake or store
		return history.History{}, ErrDiffers
	}
	return r.History, nil
}

// checkTwoJobs repeats the two-job run, if there is one. It returns ErrDiffers if the final state has changed.
func (j Job) checkTwoJobs(ctx context.Context, executor runs.Executor) error {
	if len(j.Calibration.Data.Two.Workers) == 0 {
		return nil
	}
	r, err := executor.Run(ctx, j.Setting, (*plan.Script).OpenTwo, nil)
	return j.checkFinalState(r, err, true)
}

// checkFinalState takes the result of a repeated fault-free run. It returns ErrDiffers if the job failed, or if its
// final state differs from the saved run's.
func (j Job) checkFinalState(r *runs.Observation, err error, hasTwoJobs bool) error {
	if errors.As(err, new(project.NeedsInput)) {
		return ErrDiffers
	}
	if err != nil {
		return err
	}
	e := j.Calibration.Data
	e.Known = j.Setting.System.Knowledge()
	if r.Problem != "" || !oracle.Learn(e).EndsLikeBaseline(r.History, hasTwoJobs) {
		return ErrDiffers
	}
	return nil
}

// Guard returns a check to call before `lostreply judge` adds a run to a saved session. On its first call, the check
// reruns the job, and fails if the result differs from the saved baseline. That happens if the code has changed, or if
// the setup generated different IDs.
func Guard(ctx context.Context, executor runs.Executor, job Job) func() error {
	return sync.OnceValue(func() error {
		_, err := job.repeatBaseline(ctx, executor)
		if errors.Is(err, ErrDiffers) {
			return project.NeedsInputf(
				"the verdict needs more runs, but the job no longer matches its saved baseline: " +
					"run `try` again. Your answers are saved",
			)
		}
		return err
	})
}
