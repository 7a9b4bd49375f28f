package baseline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/scenario"
)

// This file determines how to submit the job, and performs the baseline run.

// learnBaseline determines whether the job is a client of the programs, and returns its validated baseline run.
func (c *calibrator) learnBaseline(ctx context.Context, idleRun *idleBehavior) (_ *runs.Observation, err error) {
	if err := c.useServers(idleRun.listening); err != nil {
		return nil, err
	}
	if !c.job.Requests && len(idleRun.listening) > 0 && len(c.options.Workers) == 1 {
		c.notTested(fmt.Sprintf("requests to port %s (--job 'curl http://localhost:%s/…' sends one)",
			strings.Join(idleRun.ports, " and "), idleRun.ports[0]))
	}
	baseline, err := c.findJob(ctx, idleRun)
	if err != nil {
		return nil, err
	}
	if err := c.checkRequests(baseline, *idleRun); err != nil {
		return nil, err
	}
	unused := idleRun.unusedServers(baseline.History)
	if len(unused) > 0 && len(c.options.Workers) > 1 && len(c.options.Jobs.Entries) < 2 {
		servers := strings.Join(unused, " and ")
		c.notTested("requests to " + servers + " (--job 'curl http://localhost:PORT/…' sends one)")
	}
	return baseline, nil
}

// useServers makes the job's command, if any, a client of the programs that listen on a port.
func (c *calibrator) useServers(listening []string) error {
	c.job.Requests = c.job.Command != "" && len(listening) > 0
	c.orderWorkers(listening)
	if !c.job.Requests {
		return nil
	}
	return c.system.AddServers(listening, c.job.Name)
}

// findJob returns the baseline run. Without --job, it first infers the job: a new row in a polled table, or else the
// work that the programs do on startup.
func (c *calibrator) findJob(ctx context.Context, idleRun *idleBehavior) (*runs.Observation, error) {
	if c.job.IsAdded() {
		return c.runBaseline(ctx, *idleRun)
	}
	exits := idleRun.exits()
	hasWork := len(planner.ChangesOf(idleRun.start, planner.Heartbeats{Shapes: idleRun.restart.Heartbeats()})) > 0
	var problem, noRow error
	if len(idleRun.embeddedGuesses) > 0 {
		polled, err := c.findPolled(ctx, idleRun.embeddedGuesses)
		if err != nil {
			return nil, err
		}
		idleRun.guesses = append(polled, idleRun.guesses...)
		if len(polled) == 0 {
			noRow = askForRow(idleRun.embeddedGuesses)
		}
	}
	for _, guess := range idleRun.guesses {
		if exits && hasWork {
			c.notTested("new rows in table " + guess.Guessed + " (--job 'insert …' adds one)")
			break
		}
		if flag := libraryJob(guess.Guessed); flag != "" {
			return nil, project.NeedsInputf("your worker looks for work in %s. Give it something to do:\n  --job %s",
				guess.Guessed, flag)
		}
		given := c.job
		c.job = guess
		c.logf("your worker looks for work in table %s, so lostreply adds a row", guess.Guessed)
		baseline, err := c.runBaseline(ctx, *idleRun)
		if !errors.As(err, new(ignoredJob)) {
			return baseline, err
		}
		c.job, problem = given, cmp.Or(problem, err)
	}
	onlyPolls := problem != nil && !idleRun.start.Any(planner.IsServiceChange)
	if exits {
		if err := checkBacklog(*idleRun); err != nil {
			return nil, err
		}
		c.job.Noun = "run"
		isCall := func(f *compare.Entity) bool { return f.Call != nil }
		calls := slices.ContainsFunc(entity.AllIn(idleRun.restart), isCall)
		c.job.Once = calls || !hasWork
		if c.job.Once { // the work done on each start is the job itself, not background activity
			*idleRun = idleBehavior{ignored: idleRun.ignored}
		}
	} else if !hasWork || onlyPolls {
		return nil, cmp.Or(problem, c.askForJob(*idleRun))
	}
	baseline, err := c.runBaseline(ctx, *idleRun)
	if errors.As(err, new(ignoredJob)) { // there is no startup work either, so the earlier error is more useful
		err = cmp.Or(problem, noRow, err)
	}
	if noRow != nil {
		c.notTested("new rows in an embedded database (--job 'insert …' adds one)")
	}
	return baseline, err
}

// checkBacklog rejects a cron program that does not finish the jobs seeded by the setup within one virtual day. The
// extra start after a crash would process one more job, which would look like duplicate work.
func checkBacklog(idleRun idleBehavior) error {
	isUpdate := func(e history.Effect) bool { return e.Kind == history.RowEffect && e.Before != nil && e.ID != "" }
	for _, later := range idleRun.restart.Effects {
		same := func(e history.Effect) bool { return e.Object == later.Object && e.ID == later.ID }
		other := func(e history.Effect) bool { return isUpdate(e) && e.Object == later.Object }
		first := idleRun.start.Effects
		if isUpdate(later) && !slices.ContainsFunc(first, same) && slices.ContainsFunc(first, other) {
			return project.NeedsInputf(
				"your worker leaves jobs in table %s for its next run, so its runs can't be compared.\n"+
					"Give a --setup that adds no jobs: lostreply then adds one",
				later.Object,
			)
		}
	}
	return nil
}

// askForJob returns a NeedsInput error that suggests a --job or --answer flag, based on where the idle workers look for
// work.
func (c *calibrator) askForJob(idleRun idleBehavior) error {
	requests := idleRun.requestAdvice()
	for _, op := range idleRun.restart.Operations {
		switch {
		case op.Kind == history.ServiceCall && op.Access == history.Reads && len(op.Names) > 0:
			return project.NeedsInputf("your worker looks for work with %s at %s, but the fake has none. "+
				"Stub a response that contains a job:\n  --answer '%[1]s={\"…\": […]}'%[3]s",
				op.Label(), op.Server, requests)
		case op.Kind == history.Query && !op.Transactional:
			return project.NeedsInputf(
				"your worker looks for work in %s. Give a command that adds a job:  --job 'COMMAND'%s",
				op.Server,
				requests,
			)
		}
	}
	if len(idleRun.embeddedGuesses) > 0 && requests == "" {
		return askForRow(idleRun.embeddedGuesses)
	}
	if requests != "" {
		return project.NeedsInputf("your worker does nothing without a job.%s", requests)
	}
	return project.NeedsInputf("lostreply saw no query that looks for work. Say how to add a job:\n" +
		"  --job \"insert into …\"    or a command:  --job 'curl -X POST http://worker/orders -d …'")
}

// ignoredJob is the error for a job that no worker processes, or that can't be submitted.
type ignoredJob struct{ project.NeedsInput }

func (i ignoredJob) Unwrap() error { return i.NeedsInput }

// runBaseline runs the job without faults. If the job fails or is ignored, it tries other modes: the job's command as a
// client, the command as the program under test, or a clock that does not skip the first minutes.
func (c *calibrator) runBaseline(ctx context.Context, idleRun idleBehavior) (*runs.Observation, error) {
	r, err := c.runJob(ctx)
	if err != nil {
		return nil, err
	}
	err = c.checkBaseline(r, idleRun)
	isIgnored := errors.As(err, new(ignoredJob))
	mayWorkItself := isIgnored || err == nil && len(c.options.Jobs.Entries) > 1
	isGiven := c.job.IsAdded() && c.job.Guessed == ""
	mayWaitForTimer := !c.date.IsZero() && !idleRun.exits()
	mayBeSlow := !c.job.IsSlow && isGiven && mayWaitForTimer
	switch {
	case mayWorkItself && c.commandDoesWork(r.History):
		c.job.Works, c.job.Requests, c.job.Senders = true, true, nil
		c.logf("its command does the work itself, so faults are injected into that command")
		c.orderWorkers(c.job.Servers)
		if err := c.system.AddServers(nil, c.job.Name); err != nil {
			return nil, err
		}
		return c.runBaseline(ctx, idleRun)
	case isIgnored && mayBeSlow:
		c.job.IsSlow = true // a timer may need many ticks, or a cron entry its exact minute
		if r, slowErr := c.runBaseline(ctx, idleRun); slowErr == nil {
			c.logf("your programs miss the job if the clock skips the first minutes, so each run takes longer")
			return r, nil
		}
		c.job.IsSlow = false
	}
	if err != nil {
		return nil, err
	}
	return r, nil
}

// runJob runs the job without faults. If its command fails before the workers start, it tries it as their client.
func (c *calibrator) runJob(ctx context.Context) (*runs.Observation, error) {
	r, err := c.runJobOnce(ctx)
	if err != nil {
		return nil, err
	}
	if c.hasFailedJob(r.History) && !c.job.Requests { // the command may be a test that needs running workers
		c.job.Requests = true
		c.orderWorkers(c.job.Servers)
		if err := c.system.AddServers(nil, c.job.Name); err != nil {
			return nil, err
		}
		return c.runJob(ctx)
	}
	return r, nil
}

// runJobOnce runs the job once without faults. It reuses the run that runJobsFirst made, if that run had the same
// configuration.
func (c *calibrator) runJobOnce(ctx context.Context) (*runs.Observation, error) {
	if r := c.takeEarlyRun(); r != nil {
		return r, nil
	}
	c.options.Stage("running the job without a fault")
	var added runs.Cut
	r, err := c.executor.Run(ctx, c.setting().For(config.ForBaseline), func(s *plan.Script) {
		s.AfterJob = []scenario.Step{added.Probe()}
		s.Open(1)
		if c.job.Requests {
			s.Steps = append(s.Steps, runs.Probe(func(ctx context.Context, fx *fixture.Fixture) error {
				return cmp.Or(fx.AwaitQuiescence(ctx, nil, planner.BriefWait), c.endIfJobFailed(ctx, fx))
			}).Step())
		}
	}, nil)
	if err != nil {
		return nil, err
	}
	r.Added = added.Transactions
	return r, nil
}

// commandDoesWork reports whether the job's command does the work itself instead of submitting it: it sends no request
// to the programs, and makes a mutating call to a service. With several jobs, a read-modify-write of a table also
// counts.
func (c *calibrator) commandDoesWork(h history.History) bool {
	own := h.Of(history.WorkerID{Worker: plan.JobProgram, Incarnation: 1})
	isRequest := func(op *history.Operation) bool { return op.Kind == history.PeerCall }
	if c.job.Works || own.Any(isRequest) {
		return false
	}
	return own.Any(planner.IsServiceChange) || len(c.options.Jobs.Entries) > 1 && changesAfterRead(own)
}

// changesAfterRead reports whether h contains a read of a table followed by an UPDATE or DELETE on that table.
func changesAfterRead(h history.History) bool {
	return h.Any(func(write *history.Operation) bool {
		changesRow := planner.IsChange(write) && (write.Verb == "update" || write.Verb == "delete")
		return changesRow && h.Any(func(read *history.Operation) bool {
			return read.ID < write.ID && !read.MayChange() && read.Mentions(write.Object)
		})
	})
}

// heartbeatsIn identifies the periodic background operations in h, a candidate baseline run.
func (c *calibrator) heartbeatsIn(h history.History, idleRun idleBehavior) planner.Heartbeats {
	return c.job.HeartbeatsIn(oracle.CalibrationData{Samples: compare.Samples{
		Start: idleRun.start, Restart: idleRun.restart, Baseline: h, Job: c.job.TextIn(h),
	}})
}

// processedJob reports whether the workers performed some write more often in h than in the idle run.
func (c *calibrator) processedJob(h history.History, idleRun idleBehavior) bool {
	heartbeats, background, withoutJob := c.heartbeatsIn(h, idleRun), map[string]int{}, idleRun.start
	if c.job.HasPredecessor() { // startup work is already done when this job arrives
		withoutJob = idleRun.restart
	}
	for _, each := range planner.ChangesOf(withoutJob, heartbeats) {
		background[each.Shape]++
	}
	changes := planner.ChangesOf(planner.AfterPreparation(c.job.UnderTest(h)), heartbeats)
	return slices.ContainsFunc(changes, func(each planner.Change) bool {
		background[each.Shape]--
		return background[each.Shape] < 0 || !c.job.IsAdded()
	})
}
