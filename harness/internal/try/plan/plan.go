// Package plan decides which faults to inject into a job of `try`, and generates the scenario steps for each. A plan is
// a pure function of the job's fault-free runs. The faults are those of package planner, and this package adds what
// depends on jobs, calibration runs and the oracle. Start reading at [New] and [Plan.Applicable].
//
//   - job.go describes how a job is submitted; script.go builds its steps.
//   - points.go, requests.go and peers.go select the injection points in the baseline; heartbeats.go separates them
//     from background activity.
//   - policy.go adapts the fault table to jobs. actions.go has its steps, and predicates.go its conditions.
//   - interleavings.go runs two jobs concurrently, and tasks.go a request and a background task. footprint.go finds the
//     data on which they conflict.
//   - next_job.go submits a second job after a fault; late_commit.go commits rows out of ID order.
//   - stripe.go defines the jobs that Stripe initiates.
//   - severity.go estimates what each point puts at risk; order.go selects the faults, and rounds.go orders them.
//   - outline.go detects changed points; left_out.go explains why an operation gets no fault.
package plan

import (
	"slices"
	"sync"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/scenario"
)

// Plan contains the injection points of one job and the faults that apply to them. Create one with [New].
type Plan struct {
	planner.Plan
	Job           Job
	Calibration   oracle.CalibrationData
	Heartbeats    planner.Heartbeats // periodic background work, which gets no faults
	baselineSteps []history.Step
	Points        []Point
	Unreachable   []string       // descriptions of faults that no scenario can inject
	UntestedPairs []string       // descriptions of conflicting jobs that are not interleaved
	reads         []Point        // reads of stores, which are not in Points
	later         []Point        // points in later executions of a cron-like program, only for interleavings
	concurrent    []*Plan        // jobs that are interleaved with this one: see Interleave
	earlier       []*Plan        // see SetEarlierJobs
	independent   []string       // names of jobs that could run concurrently, but share no data
	reasons       map[int]string // why an operation is not an injection point, by operation ID
	// Changed lists the operation IDs of the points that differ from the saved outline. Touched lists the points with a
	// modified source file on their call stack.
	Changed, Touched []int

	// Lazily computed and cached values.
	applicable func() []Planned
	byKey      func() map[string]Planned
	weighed    func() []Point
	works      func() map[*planner.ClientRequest]string
	written    func() map[int][]fieldWrite
	commits    func() history.Commits
	model      func() *oracle.Model
}

// New returns the plan for a job, given its fault-free runs. A caller that only needs Points may pass just the baseline
// and the runs without a job.
func New(job Job, loaded func() *scenario.System, e oracle.CalibrationData) *Plan {
	pl := &Plan{
		Job:         job,
		Plan:        planner.Plan{History: e.Baseline, Loaded: loaded},
		Calibration: e,
		reasons:     map[int]string{},
		Heartbeats:  job.HeartbeatsIn(e),
		commits:     sync.OnceValue(e.Baseline.Commits),
	}
	pl.findPoints(e.Baseline, e)
	pl.Job.TakesOneAtATime, pl.Job.exiting, pl.Job.events = pl.takesOneAtATime(), nil, pl.eventsByAct()
	for _, worker := range job.Workers {
		if !job.Once && pl.ExitsByItself(history.WorkerID{Worker: planner.NameOf(worker), Incarnation: 1}) {
			pl.Job.exiting = append(pl.Job.exiting, planner.NameOf(worker))
		}
	}
	pl.applicable, pl.byKey = sync.OnceValue(pl.placeFaults), sync.OnceValue(pl.indexByKey)
	pl.weighed, pl.works = sync.OnceValue(pl.allPoints), sync.OnceValue(pl.describeWorks)
	pl.written = sync.OnceValue(pl.indexWrites)
	pl.model = sync.OnceValue(func() *oracle.Model {
		e.Known.Declared = nil // an answer must not remove faults from the plan
		return oracle.Learn(e)
	})
	return pl
}

// AllExit reports whether every worker in h exited successfully on its own, like a cron job.
func AllExit(h history.History) bool {
	return !slices.ContainsFunc(h.Workers, func(w history.Worker) bool { return w.Incarnation == 1 && !w.Succeeded() })
}

// Baseline returns the history of the first fault-free run of the job.
func (pl *Plan) Baseline() history.History { return pl.Calibration.Baseline }

// ranTwoJobs reports whether a fault-free run with two jobs is available.
func (pl *Plan) ranTwoJobs() bool { return len(pl.Calibration.Two.Workers) > 0 }

// UnderTest returns h restricted to the programs under test. It drops the operations of Senders, and operations that
// services initiate, such as webhook deliveries.
func (j Job) UnderTest(h history.History) history.History {
	return h.Where(func(op *history.Operation) bool {
		isOfService := op.Webhook != nil || op.Call != nil && op.Call.ByService
		isItsSender := func(w history.Worker) bool {
			return w.WorkerID == op.WorkerID && slices.Contains(j.Senders, w.Program)
		}
		return !isOfService && !slices.ContainsFunc(h.Workers, isItsSender)
	})
}

// takesOneAtATime reports whether a worker claims pending jobs individually rather than in a batch, leaving the second
// job for another worker. The evidence is that its first operation occurs more often with two jobs.
func (pl *Plan) takesOneAtATime() bool {
	at := slices.IndexFunc(pl.Points, func(p Point) bool { return !p.Routine })
	comesAfterStart := pl.Job.Requests || pl.Job.HasPredecessor()
	if at < 0 || !pl.ranTwoJobs() || comesAfterStart {
		return false
	}
	count := func(h history.History) int {
		return len(h.Where(func(op *history.Operation) bool {
			return !op.Reply.Idle && op.Shape() == pl.Points[at].Operation.Shape()
		}).Operations)
	}
	return count(pl.Calibration.Two) > count(pl.Baseline())
}

// RunOf returns the parameters with which the oracle judges a run of p. The caller adds the run's history.
func (pl *Plan) RunOf(p Planned) oracle.JudgedRun {
	run := oracle.JudgedRun{RunKind: p.RunKind, DefiniteError: p.IsDefiniteFailure, Orders: p.orders}
	if p.RunKind == oracle.OneJob && pl.precedesRequest(p.Point) { // the client may overtake the delayed task
		run.Orders = pl.deferrals(p.Point, oracle.CalibrationRun{}, false)
	}
	if p.HasTwoWorkers && pl.Job.Once { // the second worker's execution counts as a second job
		run.RunKind = oracle.Race
	}
	if p.BeforeJob {
		run.RunKind = oracle.NoJob
	}
	if p.RunKind == oracle.Overlap || p.RunKind == oracle.ClientStops {
		run.Request = p.ClientRequest.Sending
	}
	return run
}
