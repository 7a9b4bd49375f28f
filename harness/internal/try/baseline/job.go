package baseline

import (
	"slices"
	"time"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/runs"
)

// Job is a job together with the results of its calibration runs so far.
type Job struct {
	Setting     config.Setting
	Calibration Calibration
	Stage       Stage
	// Cache stores the job's later runs. It is nil in a dry run.
	Cache *runs.Cache
	// MayRun, if set, is called before a new run is executed, and prevents the run by returning an error: see Guard.
	MayRun func() error
}

// Stage is the progress of a job's calibration.
type Stage int

// The calibration stages, in order.
const (
	HasBaseline Stage = iota
	Calibrating
	Complete
)

// Calibration holds a job's fault-free runs, and the warnings and measurements derived from them.
type Calibration struct {
	Data     oracle.CalibrationData
	Remarks  render.Remarks
	Doubts   []string // problems that make the verdict inconclusive
	FirstRun FirstRun
	Touched  []int // IDs of the injection points with changed code on their call stack

	idle idleBehavior // reused by the next job: see learnIdle
}

// FirstRun holds the observations from a job's baseline run that are not part of its history.
type FirstRun struct {
	Took        time.Duration // real time, excluding the setup
	Tables      []string      // all tables of the main database
	NeverCalled []string      // hosts that a program resolved but never connected to
	NotTested   []string
}

// makeCache creates the run cache for j, the session's nth job (zero-based).
func (j *Job) makeCache(nth int) (err error) {
	j.Cache, err = runs.NewCache(j.Setting.Options.CacheKey(), nth)
	return err
}

// snapshot copies jobs so that the fault scheduler can use them while calibration continues.
func snapshot(jobs []Job) (copies []Job) {
	for _, job := range jobs {
		job.Setting.IsDiscovering = false
		l := &job.Calibration
		l.Remarks.Notes, l.Remarks.NotTested = slices.Clip(l.Remarks.Notes), slices.Clip(l.Remarks.NotTested)
		l.Doubts = slices.Clip(l.Doubts)
		copies = append(copies, job)
	}
	return copies
}

// Plans returns the fault plan of each job. Interleavings are planned only between fully calibrated jobs.
func Plans(jobs []Job) (plans []*plan.Plan) {
	var calibrated []*plan.Plan
	guesses := severitiesOf(jobs)
	for i, job := range jobs {
		e, system := job.Calibration.Data, job.Setting.System
		e.Known, e.Rivals = system.Knowledge(), nil
		if job.Stage != Complete {
			e.Later = e.Baseline // a stand-in that affects only the order of the faults
		}
		e.OtherRatings = classify.Join(slices.Concat(guesses[:i], guesses[i+1:])...)
		pl := plan.New(job.Setting.Job, system.Loaded, e)
		plans = append(plans, pl)
		if job.Stage == Complete {
			calibrated = append(calibrated, pl)
		}
	}
	for i, pl := range calibrated {
		pl.SetEarlierJobs(calibrated[:i])
		pl.Interleave(items.Filter(calibrated, func(other *plan.Plan) bool {
			return slices.Index(calibrated, other) > i || other.Job.Predecessor() == pl.Job.Name
		}))
	}
	return plans
}

// severitiesOf applies the severity heuristic to each fully calibrated job, for use in the other jobs' plans.
func severitiesOf(jobs []Job) []classify.Ratings {
	all := make([]classify.Ratings, len(jobs))
	for i, job := range jobs {
		if job.Stage == Complete && len(jobs) > 1 {
			samples := job.Calibration.Data.Samples
			samples.Known = job.Setting.System.Knowledge()
			all[i] = classify.Rate(compare.Learn(samples))
		}
	}
	return all
}

// EstimateDuration estimates the real time needed to inject faults with the given number of concurrent runs.
func (j Job) EstimateDuration(faults []plan.Planned, parallel int) (total time.Duration) {
	if len(faults) == 0 {
		return 0
	}
	run, start := j.Calibration.FirstRun.Took, j.Setting.StartCost
	for _, each := range faults {
		total += run
		if each.HasTwoJobs() {
			total += run
		}
		if each.Family == planner.Crash {
			total += start / time.Duration(len(j.Setting.Job.Workers))
		}
	}
	return total / time.Duration(parallel)
}
