package inject

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/realtime"
)

// This file decides which run starts next. All jobs share one queue, in this order:
//
//  1. follow-ups to completed runs, such as the confirmation of a finding
//  2. the faults up to the first round, alternating between jobs
//  3. runs of up to 32 virtual days, one at a time while faults are waiting
//  4. the faults of later rounds, and calibration runs that would probably only confirm a pass
//
// Injection starts while calibration is still in progress. Each calibration run may add faults, so the jobs are then
// planned again. Runs are identified by key, so completed runs remain valid under the new plan.

const (
	// firstFaults is the number of faults that may compete for CPU with the remaining calibration runs. It is divided
	// among the jobs, so that one job's tenth fault does not delay another job's first.
	firstFaults = 10
	// longRunGrace is how long runs of 32 virtual days may continue after --time expires.
	longRunGrace = 2 * time.Minute
)

// queue schedules the runs that the jobs' verdicts request. It is not safe for concurrent use.
type queue struct {
	options  config.Options
	executor runs.Executor
	earlier  func(nth int, name string) Earlier

	jobs          []*jobState
	isCalibrating bool
	results       chan runResult
	running, long int // number of runs in progress, and how many of them may last 32 virtual days

	firstBegan     time.Time // when the first fault run started
	timeUp         time.Time // when the queue noticed that --time had expired; zero until then
	finished       int       // number of faults whose first run has completed
	longRunContext context.Context
	cancelLongRuns context.CancelFunc
	uncalibrated   error // a baseline.OutOfTimeError, or nil
	noLongRuns     bool  // the deadline for runs of 32 virtual days has passed
}

func newQueue(in Input) *queue {
	return &queue{options: in.Options, executor: in.Executor, earlier: in.Earlier}
}

// queuedRun is a run request with its job and its priority.
type queuedRun struct {
	verdict.RunRequest
	job *jobState
	// rank is the fault's zero-based position among its job's faults in the round. severity breaks ties between jobs.
	round    planner.Round
	rank     int
	severity classify.Severity
}

// isUrgent reports whether the evaluation of a completed run is waiting for w, as it does for the rerun that confirms a
// finding.
func (w queuedRun) isUrgent() bool { return !w.IsFirstRun() && !w.CanWait && !w.IsLong() }

// isInLaterRound reports whether w injects a fault that comes after the first round.
func (w queuedRun) isInLaterRound() bool { return w.round > planner.FirstRound }

// hasPriority reports whether a run should start as early as possible: it is urgent, targets changed code, or is one of
// its job's first faults.
func (q *queue) hasPriority(w queuedRun) bool {
	share := max(1, firstFaults/max(1, len(q.jobs)))
	isAmongFirst := w.round <= planner.FirstRound && w.rank < share
	return w.isUrgent() || w.round == planner.AtChange || isAmongFirst
}

// runResult is what an executor goroutine sends back to the queue.
type runResult struct {
	request queuedRun
	run     verdict.Observation
	err     error
}

// run is the queue's event loop. It returns when calibration has finished and no request is left, or after ctx is
// canceled and the runs in progress have stopped.
func (q *queue) run(ctx context.Context, learning BaselineFunc) (err error) {
	outer := ctx
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	fail := func(cause error) {
		if cause != nil && ctx.Err() == nil {
			err = cause
			stop()
		}
	}
	news, learned := make(chan []baseline.Job), make(chan error)
	q.results, q.isCalibrating = make(chan runResult), true
	go func() { learned <- learning(ctx, func(jobs []baseline.Job) { news <- slices.Clone(jobs) }) }()
	for q.advance(ctx); q.isCalibrating || q.running > 0; q.advance(ctx) {
		select {
		case jobs := <-news:
			fail(q.replan(outer, jobs))
		case cause := <-learned:
			q.isCalibrating = false
			if errors.As(cause, new(baseline.OutOfTimeError)) {
				q.uncalibrated, cause = cause, nil
			}
			fail(cause)
			if cause != nil && outer.Err() != nil {
				err = q.noteInterruption(cause)
			}
		case result := <-q.results:
			fail(q.record(result))
		}
	}
	if q.cancelLongRuns != nil {
		q.cancelLongRuns()
	}
	return err
}

// noteInterruption handles a cancellation during calibration. If the first job is fully calibrated, it marks that job's
// result as partial and returns nil. Otherwise it returns cause.
func (q *queue) noteInterruption(cause error) error {
	at := slices.IndexFunc(q.jobs, func(j *jobState) bool { return j.learned.Stage == baseline.Complete })
	if at != 0 {
		return cause
	}
	q.jobs[0].isCutShort, q.jobs[0].isDecided = true, false
	return nil
}

// replan rebuilds the plans of all jobs from the calibration runs so far.
func (q *queue) replan(ctx context.Context, jobs []baseline.Job) error {
	plans := baseline.Plans(jobs)
	for i, job := range jobs {
		if i == len(q.jobs) {
			j, err := newJobState(job, q.executor, q.earlier(i, job.Setting.Job.Name))
			if err != nil {
				return err
			}
			q.jobs = append(q.jobs, j)
		}
		q.jobs[i].adopt(job, plans[i])
	}
	for _, j := range q.jobs { // a second pass, because an interleaving depends on the changes in both jobs
		j.choose(ctx)
	}
	return nil
}

// record stores the result of a completed run. It returns the run's error, unless a 32-day run merely missed its
// deadline.
func (q *queue) record(result runResult) error {
	w, j := result.request, result.request.job
	q.running--
	j.isDecided = false
	if w.IsLong() {
		q.long--
	}
	switch {
	case result.err == nil:
		j.runs[w.Key] = result.run
		if w.IsFirstRun() {
			q.finished++
		}
	case w.IsLong() && errors.Is(result.err, realtime.ErrDeadline):
		q.noLongRuns = true
		for _, each := range q.jobs {
			each.isDecided = false
			each.cache.ClearRuns()
		}
	default:
		return result.err
	}
	return nil
}

// advance updates the verdicts and starts the highest-priority runs for which there is capacity.
func (q *queue) advance(ctx context.Context) {
	if len(q.jobs) == 0 {
		return
	}
	if q.timeUp.IsZero() && !q.options.HasTime() {
		q.timeUp = realtime.Now()
	}
	var waiting []queuedRun
	for _, j := range q.jobs {
		j.decide(!q.timeUp.IsZero(), q.noLongRuns)
		if !q.isCalibrating && j.learned.Stage == baseline.Complete && ctx.Err() == nil {
			j.announce()
		}
		waiting = append(waiting, j.waiting()...)
	}
	q.reportProgress(ctx)
	slices.SortStableFunc(waiting, byUrgency)
	hasFaults := slices.ContainsFunc(waiting, queuedRun.IsFirstRun)
	for _, w := range waiting {
		// Dispatch one run more than can execute at once, so that no core idles while a result is evaluated.
		if ctx.Err() != nil || q.running > q.executor.Measured().Parallel {
			break
		}
		if !q.mustWait(w, hasFaults) {
			q.begin(ctx, w)
		}
	}
}

// byUrgency orders runs by priority: see the top of this file.
func byUrgency(a, b queuedRun) int {
	return cmp.Or(
		plan.CompareBools(a.isInLaterRound(), b.isInLaterRound()),
		plan.CompareBools(a.IsLong(), b.IsLong()),
		plan.CompareBools(b.isUrgent(), a.isUrgent()),
		int(a.round-b.round),
		a.rank-b.rank,
		int(a.severity-b.severity),
	)
}

// mustWait reports whether a run should yield free capacity to more important work. hasFaults is true while any fault
// awaits its first run.
func (q *queue) mustWait(w queuedRun, hasFaults bool) bool {
	switch {
	case w.IsLong(): // these can take minutes, so they must not occupy every core
		return q.isCalibrating || hasFaults && q.long > 0
	case q.isCalibrating && q.options.Shards > 0: // this shard's faults are not known yet
		return true
	case q.hasPriority(w):
		return false
	}
	return q.isCalibrating && q.running > 0 // it would slow down the calibration
}

// positionsOf maps the key of each fault of a job to its one-based position in the schedule of all jobs.
func (q *queue) positionsOf(job *jobState) map[string]int {
	var all []queuedRun
	for _, j := range q.jobs {
		all = append(all, j.schedule()...)
	}
	slices.SortStableFunc(all, byUrgency)
	positions := map[string]int{}
	for i, w := range all {
		if w.job == job {
			positions[w.Key] = i + 1
		}
	}
	return positions
}

// begin starts a run in a new goroutine.
func (q *queue) begin(ctx context.Context, w queuedRun) {
	j := w.job
	if q.firstBegan.IsZero() {
		q.firstBegan = realtime.Now()
	}
	if w.IsLong() && q.options.Time > 0 {
		if q.longRunContext == nil {
			left := max(0, q.options.Time-realtime.Since(q.options.Began()))
			q.longRunContext, q.cancelLongRuns = realtime.WithDeadline(ctx, left+longRunGrace)
		}
		ctx = q.longRunContext
	}
	j.started[w.Key], q.running = true, q.running+1
	if w.IsLong() {
		q.long++
	}
	order := runs.Task{
		Setting: j.learned.Setting,
		Plan:    j.plan,
		Request: w.RunRequest,
		Cache:   j.learned.Cache,
		MayRun:  j.learned.MayRun,
	}
	go func() {
		run, err := q.executor.Execute(ctx, order)
		q.results <- runResult{w, run, err}
	}()
}

// complete returns the jobs whose calibration has finished.
func (q *queue) complete() []*jobState {
	isIncomplete := func(j *jobState) bool { return j.learned.Stage != baseline.Complete }
	return items.Without(q.jobs, isIncomplete)
}
