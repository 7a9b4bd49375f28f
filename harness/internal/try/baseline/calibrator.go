package baseline

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/report/story"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// calibrator performs the fault-free runs of one job, and updates the job's setting and the system with what it
// discovers.
type calibrator struct {
	executor     runs.Executor
	hadSlowSetup func(date time.Time) bool

	// These fields mirror config.Setting.
	options             config.Options
	system              *project.System
	git                 project.Changes
	date                time.Time
	job                 plan.Job
	isDiscovering       bool
	startCost, deadline time.Duration

	remarks render.Remarks
	doubts  []string
	before  history.History // the baseline run of the job's predecessor, if any
	idleRun idleBehavior    // findJob resets this if the startup work is the job
	// early is the baseline run that was executed before the idle run, or nil.
	early *earlyRun
}

func (in Input) newCalibrator(s config.Setting) *calibrator {
	return &calibrator{
		executor: in.Executor, hadSlowSetup: in.HadSlowSetup,
		options: s.Options, system: s.System, git: s.Git, date: s.Date,
		job: s.Job, isDiscovering: s.IsDiscovering, startCost: s.StartCost, deadline: s.Deadline,
	}
}

// setting returns the job's current configuration.
func (c *calibrator) setting() config.Setting {
	return config.Setting{
		Options: c.options, System: c.system, Git: c.git, Date: c.date,
		Job: c.job, IsDiscovering: c.isDiscovering, StartCost: c.startCost, Deadline: c.deadline,
	}
}

// calibratorFor returns a calibrator for the named job. before is the job's predecessor, or nil.
func (in Input) calibratorFor(name string, before *Job) *calibrator {
	c := in.newCalibrator(in.Setting)
	c.isDiscovering, c.job = true, c.system.JobNamed(name)
	if before != nil {
		c.job.After = append(slices.Clone(before.Setting.Job.After), before.Setting.Job.Named())
		c.before = before.Calibration.Data.Baseline
	}
	return c
}

// begin runs the programs without a job (the idle run) and then with one (the baseline run), and returns an error if
// either run is unusable. earlier is an idle run that can be reused, or nil.
func (c *calibrator) begin(ctx context.Context, earlier *idleBehavior) (_ Calibration, err error) {
	if c.idleRun, err = c.learnIdle(ctx, earlier); err != nil {
		return Calibration{}, err
	}
	c.startCost = c.idleRun.startCost
	withoutJob := c.idleRun // a copy, because findJob may reset the field
	baseline, err := c.learnBaseline(ctx, &c.idleRun)
	if err != nil {
		return Calibration{}, err
	}
	e := c.dataOf(c.idleRun, baseline)
	pl := plan.New(c.job, c.system.Loaded, e)
	err = cmp.Or(c.checkPayments(baseline.History, pl.Heartbeats), c.checkOutcome(e.Baseline, c.idleRun))
	if err != nil {
		return Calibration{}, err
	}
	first := c.firstRunOf(baseline)
	c.notTested(pl.Unreachable...)
	c.notTested(c.embeddedStoreGaps(baseline)...)
	c.logf("it %s", describeWork(pl.Points))
	c.deadline = c.executor.Measured().Deadline
	return Calibration{Data: e, FirstRun: first, idle: withoutJob}, nil
}

// finish performs the calibration runs that remain after begin, and stores them in job.
func (c *calibrator) finish(ctx context.Context, job *Job) error {
	l, s := &job.Calibration, c.setting()
	var touching sync.WaitGroup
	defer touching.Wait()
	e := l.Data
	pl := plan.New(c.job, c.system.Loaded, e)
	touching.Go(func() { l.Touched = touchedPoints(ctx, c.executor, s, job.Cache, pl) })
	err := c.runCalibration(ctx, &e)
	if err == nil && !c.job.IsStripeJob() {
		e.Known = c.system.Knowledge()
		err = c.checkComparable(e, pl.Points, c.idleRun)
	}
	if err == nil {
		err = c.runDeclinedPayment(ctx, pl, &e)
	}
	c.doubtUnknownObjects(e.Baseline)
	l.Data, l.Remarks, l.Doubts = e, c.remarks, c.doubts
	return err
}

func (c *calibrator) dataOf(idleRun idleBehavior, baseline *runs.Observation) oracle.CalibrationData {
	e := oracle.CalibrationData{Noun: c.job.Noun, Views: baseline.Views, Samples: compare.Samples{
		Start:    idleRun.start,
		Restart:  idleRun.restart,
		Before:   c.before,
		Baseline: baseline.History,
		Added:    baseline.Added,
		Job:      c.job.TextIn(baseline.History),
		Senders:  c.job.Senders,
		Seeded:   !c.job.IsAdded(),
	}}
	e.Known = c.system.Knowledge()
	if c.job.DiffersEachTime() {
		e.OwnWords = c.job.OwnWords()
	}
	return e
}

func (c *calibrator) firstRunOf(baseline *runs.Observation) FirstRun {
	return FirstRun{
		Took: baseline.Took, Tables: baseline.Tables, NeverCalled: baseline.NeverCalled,
		NotTested: slices.Concat(c.remarks.NotTested, c.embeddedStoreGaps(baseline)),
	}
}

// describeTables names a few tables, and counts many: "accounts and transfers", or "14 tables".
func describeTables(tables []string) string {
	const mostNamed = 3
	if len(tables) > mostNamed {
		return fmt.Sprint(len(tables), " tables")
	}
	return strings.Join(slices.Sorted(slices.Values(tables)), " and ")
}

// describeWork summarizes a job's calls and writes in order, such as "calls POST /v1/charges at Stripe, then changes
// orders".
func describeWork(points []plan.Point) string {
	var parts, tables []string
	described := map[string]bool{}
	flush := func() {
		if len(tables) > 0 {
			parts, tables = append(parts, "changes "+describeTables(tables)), nil
		}
	}
	for _, p := range points {
		part := story.QueryText(p.Operation)
		switch {
		case p.PointKind == planner.AtRead:
			continue
		case p.Transactional:
			for _, table := range p.Writes {
				if !described[table] {
					tables, described[table] = append(tables, table), true
				}
			}
			continue
		case p.To == scenario.MailName:
			part = p.Call.Does
		case p.Kind != history.Query:
			part = fmt.Sprintf("calls %s at %s", p.Label(), p.Server)
		}
		if !described[part] {
			flush()
			parts, described[part] = append(parts, part), true
		}
	}
	flush()
	return cmp.Or(strings.Join(parts, ", then "), "saves its work")
}

// run executes a script with the job's current setting. change, if not nil, modifies the scenario first.
func (c *calibrator) run(
	ctx context.Context,
	write func(*plan.Script),
	change func(*scenario.Scenario),
) (*runs.Observation, error) {
	return c.executor.Run(ctx, c.setting(), write, change)
}

// orderWorkers records which of the job's programs are servers, and makes those start first.
func (c *calibrator) orderWorkers(servers []string) {
	s := c.setting()
	s.OrderWorkers(servers)
	c.job = s.Job
}

func (c *calibrator) logf(format string, arguments ...any) { c.setting().Logf(format, arguments...) }

func (c *calibrator) notTested(lines ...string) {
	c.remarks.NotTested = append(c.remarks.NotTested, lines...)
}

// oneJob writes the script of a baseline run: start the workers and submit one job.
func oneJob(s *plan.Script) { s.Open(1) }

func text(value string) yaml.Text { return yaml.Text{Value: value} }
