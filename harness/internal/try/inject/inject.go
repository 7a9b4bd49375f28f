// Package inject schedules the fault-injection runs of `lostreply try`. It receives jobs from package baseline as they
// become ready, executes the runs that verdict.Decide requests until none is left, and returns one [Result] per job.
//
// Start reading at [Run].
//
//   - queue.go decides which run starts next, and job.go holds the state of each job
//   - choose.go applies the flags that select faults, and time.go applies --time
//   - progress.go reports progress to the user
package inject

import (
	"cmp"
	"context"
	"slices"
	"time"

	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/scenario/yaml"
)

// Input contains the options and dependencies of [Run] and [Replay].
type Input struct {
	Options  config.Options
	Executor runs.Executor
	// Earlier returns the previous try session's data for a job, given the job's zero-based index and its name.
	Earlier func(nth int, name string) Earlier
}

// Earlier contains what the previous try session recorded about a job. It is the zero value if there was no such
// session.
type Earlier struct {
	// Failed lists the keys of the faults that exposed a bug. They are injected first.
	Failed []string
	// These fields are set only when a saved session is evaluated again, as by `lostreply judge`. They restore the
	// fields of the same name in Result and verdict.Input.
	OutOfTime  []string
	Pace       time.Duration
	Changes    baseline.PointChanges
	NoLongRuns bool
	Faults     []verdict.Fault
	// WasInterrupted is true if Faults omits some that the saved session had selected.
	WasInterrupted bool
}

// indexOf returns the index of p in e.Faults, or -1.
func (e Earlier) indexOf(p plan.Planned) int {
	key := p.Key()
	return slices.IndexFunc(e.Faults, func(f verdict.Fault) bool { return f.Key == key })
}

// selected reports whether the saved session selected p, even if --time then expired.
func (e Earlier) selected(p plan.Planned) bool {
	return e.indexOf(p) >= 0 || slices.Contains(e.OutOfTime, p.Key())
}

// BaselineFunc executes the baseline and calibration runs. It calls publish with all jobs so far whenever one of them
// has progressed.
type BaselineFunc func(ctx context.Context, publish func([]baseline.Job)) error

// Result contains the final verdict for one job, and the data needed to report and save it.
type Result struct {
	Job          baseline.Job
	Plan         *plan.Plan
	Changes      baseline.PointChanges
	VerdictInput verdict.Input
	Verdict      verdict.Verdict
	// Remarks contains the notes from the calibration runs, and the faults that were not injected.
	Remarks render.Remarks
	// Lines maps operations to source lines for the report. Calling it may execute additional runs.
	Lines render.Locate
	// OutOfTime lists the keys of the faults skipped because --time expired. LacksChanges is true if any of them
	// targets new or changed code.
	OutOfTime    []string
	LacksChanges bool
	// FailedBefore lists the keys of the faults that exposed a bug in the previous session.
	FailedBefore []string
	// Pace is the average wall-clock time per fault until --time expired, or 0 if unknown.
	Pace time.Duration
	// IsCutShort is set on the first job if an interruption or --time left other jobs uncalibrated.
	IsCutShort bool
}

// Run calls learning to calibrate the jobs, and concurrently executes the runs that their verdicts request. It returns
// when no request is left or ctx is canceled, with one result for each fully calibrated job.
func Run(ctx context.Context, in Input, learning BaselineFunc) ([]Result, error) {
	q := newQueue(in)
	if err := q.run(ctx, learning); err != nil {
		return nil, err
	}
	return q.conclude(), nil
}

// Replay is like [Run] for fully calibrated jobs, but uses only their cached runs and executes nothing.
func Replay(ctx context.Context, in Input, jobs []baseline.Job) ([]Result, error) {
	canceled, cancel := context.WithCancel(ctx) // keeps Result.Lines from executing runs
	cancel()
	q := newQueue(in)
	if err := q.replan(canceled, jobs); err != nil {
		return nil, err
	}
	for _, j := range q.jobs {
		j.input.NoLongRuns = j.earlier.NoLongRuns
	}
	return q.conclude(), nil
}

// conclude computes the final verdict of each fully calibrated job.
func (q *queue) conclude() (results []Result) {
	advice, lacksJobs := "Give it more --time", q.uncalibrated != nil
	if lacksJobs { // a partial calibration is not reused, so the next session can't continue
		first := &q.jobs[0].input
		first.Doubts = append(slices.Clip(first.Doubts), q.uncalibrated.Error())
	} else {
		advice = "Give it --time " + yaml.DurationText(q.enoughTime()) + ", or run it again to continue"
	}
	for _, j := range q.complete() {
		if !j.learned.Setting.IsRejudging { // a saved session already contains these messages
			j.input.Doubts = slices.Concat(j.input.Doubts, j.untestedChanges(advice))
		}
		if j.isCutShort {
			const doubt = "the other jobs: try was interrupted before their baseline runs finished"
			j.input.Doubts = append(j.input.Doubts, doubt)
		}
		j.remarks.Positions = q.positionsOf(j)
		pace := cmp.Or(j.earlier.Pace, q.pace())
		results = append(results, Result{
			Job: j.learned, Plan: j.plan, Changes: j.changes, FailedBefore: j.earlier.Failed,
			VerdictInput: j.input, Verdict: verdict.Decide(j.input, j.cache).Final(),
			Remarks: j.withTimeLimit(pace), Pace: pace, Lines: j.lines,
			OutOfTime: j.outOfTime, IsCutShort: j.isCutShort || lacksJobs,
			LacksChanges: len(j.leftAtChanges()) > 0 || lacksJobs, // races with the missing jobs were never planned
		})
	}
	return results
}
