// Package plan says which faults a job gets, and writes the steps for each. It is a pure function of the runs without a
// fault. Start reading at [Plan.Applicable].
//
//   - job.go says how the workers get a job, and script.go collects the steps of a scenario
//   - points.go, requests.go and peers.go find the points at which a fault can hurt
//   - faults.go lists the faults, fault_steps.go has their steps, and budget.go says which come first
package plan

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/scenario"
)

// Plan is what is known about one job: how it is added, and where its runs without a fault can get one.
type Plan struct {
	Job Job
	// Loaded returns the system as it is known now.
	Loaded func() *scenario.System
	// Model is set when the experiments are over.
	Model         *judge.Model
	Heartbeats    map[string]bool // the shapes of the requests that get no fault: see judge.Heartbeats
	baselineSteps []history.Step
	Requests      []*JobRequest
	Points        []Point
	Unreached     []string // where no scenario can put a fault
}

// Study finds the points of the baseline.
func (pl *Plan) Study(e judge.Experiments) {
	pl.Heartbeats = pl.HeartbeatsIn(e.Start, e.Restart)
	pl.findPoints(e.Baseline, e)
}

// HeartbeatsIn returns the shapes of the requests that get no fault, from the halves of a run without a job.
func (pl *Plan) HeartbeatsIn(start, restart history.History) map[string]bool {
	if !pl.Job.IsAdded() && AllExit(start) { // a start is the job, with all that it does
		return nil
	}
	return judge.Heartbeats(restart)
}

// AllExit reports whether all workers of a run end by themselves, as cron jobs do.
func AllExit(h history.History) bool {
	return !slices.ContainsFunc(h.Workers, func(w history.Worker) bool { return w.Incarnation == 1 && !w.Succeeded() })
}

// Baseline returns the first run with one job and no fault.
func (pl *Plan) Baseline() history.History { return pl.Model.Baseline }

// RanTwoJobs reports whether there is a run with two jobs and no fault.
func (pl *Plan) RanTwoJobs() bool { return len(pl.Model.Two.Workers) > 0 }

// WithoutSenders returns a run without the programs that add the job.
func (pl *Plan) WithoutSenders(h history.History) history.History {
	return h.Where(func(op *history.Operation) bool {
		return !slices.ContainsFunc(h.Workers, func(w history.Worker) bool {
			return w.WorkerID == op.WorkerID && slices.Contains(pl.Job.Senders, w.Program)
		})
	})
}

// TakesOneAtATime reports whether a worker that finds two jobs makes its first change once for each. It then leaves the
// second job to another worker.
func (pl *Plan) TakesOneAtATime() bool {
	at := slices.IndexFunc(pl.Points, func(p Point) bool { return !p.Routine })
	if at < 0 || !pl.RanTwoJobs() || pl.Job.Requests {
		return false
	}
	count := func(h history.History) int {
		return len(h.Where(func(op *history.Operation) bool {
			return !op.Reply.Idle && judge.ShapeOf(op) == judge.ShapeOf(pl.Points[at].Operation)
		}).Operations)
	}
	return count(pl.Model.Two) > count(pl.Baseline())
}

// RunOf returns what the judge must know about a run with a fault.
func (pl *Plan) RunOf(p Planned, h history.History) judge.TestRun {
	run := judge.TestRun{History: h, Test: p.Test, Told: p.told}
	if p.FaultName == SecondWorker && pl.Job.Once {
		run.Test = judge.Race
	}
	if p.BeforeJob {
		run.Test = judge.NoJob
	}
	if p.Test == judge.Overlap {
		run.Request = p.JobRequest.Sending
	}
	return run
}
