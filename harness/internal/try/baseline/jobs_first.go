package baseline

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/scenario"
)

// The idle run takes two starts and two virtual days, and a mistyped job should not wait for it. So this file executes
// the baseline runs ahead of time. Each calibrator later takes its run if the idle run confirms the assumptions behind
// it, and validates it as usual.

// earlyRuns holds the baseline runs that are executed ahead of calibration, so that a mistyped job fails quickly.
type earlyRuns struct {
	runs map[string]*earlyRun // by job name
	idle *idleBehavior        // nil if the idle run remains to be done
}

// earlyRun is a baseline run executed ahead of calibration, with the configuration that it used. It can be reused only
// if that configuration still applies.
type earlyRun struct {
	*runs.Observation
	job     plan.Job
	ignored scenario.Places // the addresses to which connections were refused
}

// takeEarlyRun returns the baseline run that runJobsFirst executed for this job, at most once. It returns nil if there
// is none, or if the job's configuration has changed since.
func (c *calibrator) takeEarlyRun() *runs.Observation {
	early := c.early
	isNew := func(place scenario.Place) bool { return !c.system.Loaded().Ignore.Match(place.Host, place.Port) }
	if early == nil || !reflect.DeepEqual(early.job, c.job) || slices.ContainsFunc(early.ignored, isNew) {
		return nil
	}
	c.early = nil
	return early.Observation
}

// runJobsFirst executes the baseline runs, and the idle run too if a core is free for it. It returns a NeedsInput error
// as soon as a job's command fails.
func (in Input) runJobsFirst(ctx context.Context) (earlyRuns, error) {
	early := earlyRuns{idle: in.DryRun.idle(), runs: map[string]*earlyRun{}}
	startup, err := in.learnStartup(ctx)
	if startup == nil || err != nil {
		return early, err
	}
	calibrators, err := in.earlyCalibrators(startup.listening)
	if err != nil {
		return early, err
	}
	system := in.Setting.System
	ignored := len(system.Loaded().Ignore)
	group, during := errgroup.WithContext(ctx)
	if early.idle == nil && in.Executor.Measured().EffectiveParallel() > 1 {
		group.Go(func() (err error) {
			early.idle, err = in.runEarlyIdle(during, *startup)
			return err
		})
	}
	group.Go(func() error { return in.runEarlyJobs(during, calibrators, *startup) })
	if err := group.Wait(); err != nil {
		return early, err
	}
	for _, c := range calibrators {
		early.runs[c.job.Name] = c.early
	}
	if len(system.Loaded().Ignore) > ignored {
		// A refused connection is an error only if a job causes it. To tell, the idle run must be the first to make it.
		early.idle, err = nil, system.TruncateIgnore(ignored)
	}
	return early, err
}

// learnStartup finds out which programs listen on a port. It returns nil if the programs must first be observed without
// a job: to infer a job, to find the database for a job's SQL, or to find out why a program does not start.
func (in Input) learnStartup(ctx context.Context) (*idleBehavior, error) {
	options := in.Setting.Options
	needsIdleRun := func(name string) bool {
		job := in.Setting.System.JobNamed(name)
		return job.Command == "" || job.HasSQL()
	}
	if !in.JobsFirst || slices.ContainsFunc(options.InOrder(), needsIdleRun) {
		return nil, nil
	}
	if in.DryRun != nil {
		return in.DryRun.idle(), nil
	}
	c := in.calibratorFor(options.InOrder()[0], nil)
	startup, err := c.runStartup(ctx)
	if startup == nil || err != nil {
		return nil, in.Setting.WrapError(err)
	}
	if wasExternal, err := c.system.AddAddresses(startup.addresses); wasExternal || err != nil {
		return nil, err
	}
	return startup, nil
}

// earlyCalibrators returns a temporary calibrator for each job, in dependency order.
func (in Input) earlyCalibrators(listening []string) (all []*calibrator, _ error) {
	options, jobOf := in.Setting.Options, map[string]*Job{}
	for _, name := range options.InOrder() {
		c := in.calibratorFor(name, jobOf[options.Predecessor(name)])
		if err := c.useServers(listening); err != nil {
			return nil, err
		}
		all, jobOf[name] = append(all, c), &Job{Setting: c.setting()}
	}
	return all, nil
}

// runEarlyIdle runs the programs without a job. If a program fails or its ports differ from those in startup, it
// returns nil and no error, so that learnIdle can retry with another configuration.
func (in Input) runEarlyIdle(ctx context.Context, startup idleBehavior) (*idleBehavior, error) {
	c := in.calibratorFor(in.Setting.Options.InOrder()[0], nil)
	c.orderWorkers(startup.listening)
	idleRun, err := c.runIdle(ctx)
	if errors.As(err, new(project.NeedsInput)) || !reflect.DeepEqual(idleRun.addresses, startup.addresses) {
		return nil, nil
	}
	return &idleRun, err
}

// runEarlyJobs executes each job's baseline run ahead of calibration, and stores it in the job's calibrator.
func (in Input) runEarlyJobs(ctx context.Context, calibrators []*calibrator, startup idleBehavior) error {
	group, during := errgroup.WithContext(ctx)
	if in.DryRun == nil { // a run that discovers a call would make the others start over
		group.SetLimit(1)
	}
	for _, c := range calibrators {
		group.Go(func() error {
			if during.Err() != nil {
				return context.Cause(during)
			}
			return c.setting().WrapError(c.runEarly(during, startup))
		})
	}
	return group.Wait()
}

// runEarly executes the job's baseline run ahead of calibration, and returns an error if the job's command fails. All
// other validation waits until the programs have also run without a job.
func (c *calibrator) runEarly(ctx context.Context, startup idleBehavior) error {
	startup.ignored = len(c.system.Loaded().Ignore)
	r, err := c.runJob(ctx)
	if err != nil {
		return err
	}
	if c.checkRun(r) != nil {
		return nil // not the job's fault if the idle run fails too
	}
	if c.hasFailedJob(r.History) && c.job.HasPredecessor() { // see plan.Job.IsSlow
		c.logf("its command fails; checking whether %s only needs more time", c.job.Predecessor())
	} else if c.hasFailedJob(r.History) {
		return cmp.Or(c.checkBaseline(r, startup), c.checkRequests(r, startup))
	}
	c.early = &earlyRun{Observation: r, job: c.job, ignored: c.system.Loaded().Ignore}
	return nil
}
