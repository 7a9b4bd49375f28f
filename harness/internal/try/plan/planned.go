package plan

import (
	"slices"

	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/store"
)

// Planned is a fault combined with the injection point at which one run injects it.
type Planned struct {
	planner.Fault
	policy
	Point
	planner.RunOptions
	// Round is the fault's priority among the faults of all jobs. Rank is its position within its own job, from 0.
	Round planner.Round
	Rank  int
	// IsRare is true if the fault is in the Extra round only because other rows find the same bugs. --only may leave
	// those out, so naming its kind selects it.
	IsRare bool
	// Pair names the two jobs of an interleaving, such as "pay-beside-cancel". It is empty for other faults.
	Pair string
	// Follows is set for a next-job fault. It is the key of the fault that is injected before the second job.
	Follows string

	row    int                     // index into Faults
	covers coverage                // what the fault tests: see coverageOf
	orders []oracle.CalibrationRun // serial executions that define an interleaving's valid outcomes
	// participants distinguishes the interleavings of one table row. It contains the two job names in order, as in
	// "pay,cancel", or the route of the request that overlaps a background task.
	participants string
	// pairsWithStripe is true for an interleaving with a job that Stripe initiates.
	pairsWithStripe bool
	// of is the plan that contains the injection point. If holdsOtherJob is true, that is the plan of the other job in
	// an interleaving.
	of            *Plan
	holdsOtherJob bool
}

// Write appends the steps that submit the job and inject the fault. The breakpoint is set at the given phase, "request"
// or "reply".
func (p Planned) Write(s *Script, phase string) {
	// If workers take one job at a time, submit both jobs before they start, so that each worker takes one.
	bothLookForWork := p.HasTwoWorkers && !p.Paused
	sharesJobs := p.RunKind == oracle.Race && bothLookForWork && s.Job.TakesOneAtATime
	s.twoAtOnce = p.twoAtOnce || sharesJobs
	s.Options, s.ForTwo = p.RunOptions, p.RunKind == oracle.Race
	if p.HoldsPoint() && p.RunKind != oracle.Interleaving { // an interleaving sets its own breakpoints
		s.holdAt(p.Point, phase)
		startSecondServer(s, p.Point)
	}
	switch {
	case p.inject != nil:
		p.inject(s, p.Point)
	case p.onEvents != "" && s.Job.IsStripeJob():
		s.onEvents = p.onEvents
		s.Open(1)
	default:
		p.WriteActions(&s.Script, p.Point.Point)
	}
	if p.RunKind == oracle.NextJob {
		addNextJob(s)
	}
	s.AwaitRedelivery(p.Fault)
}

// AllowsSecondServer reports whether the fault holds a request handler while another request arrives, which a second
// instance of that server could handle instead. A program that uses SQLite is assumed to run only once.
func (p Planned) AllowsSecondServer() bool {
	if !p.Family.Overlaps() || p.of == nil || !p.of.AllowsSecondServer(p.Point.Point) {
		return false
	}
	sendsRequest := slices.Contains([]planner.FaultID{
		planner.ConcurrentRequest, "concurrent-webhook", "overlapping-webhook", "race-two-workers", jobDuringJob,
	}, p.FaultID)
	return sendsRequest
}

// Row returns the index of the fault's row in Faults.
func (p Planned) Row() int { return p.row }

// HasFault reports whether the run injects a fault. It is false for the fault-free runs with one job or two.
func (p Planned) HasFault() bool { return p.Name != "" }

// Severity returns the severity of the data that the fault puts at risk. A fault that requires --all is unlikely to
// reveal a bug, and gets the lowest severity.
func (p Planned) Severity() classify.Severity {
	if p.Round == planner.Extra {
		return classify.Unknown
	}
	return max(p.priority.severity, classify.Money)
}

// OperationID returns the ID of the baseline operation at which the fault is injected, or 0 if the injection point is
// not an operation in this job's baseline.
func (p Planned) OperationID() int {
	if p.Operation == nil || p.holdsOtherJob {
		return 0
	}
	return p.ID
}

// String describes the fault for users, such as "worker, at POST /charges: crash before the reply arrives".
func (p Planned) String() string { return p.Where() + ": " + p.Description }

// HasTwoJobs reports whether the run submits a second job.
func (p Planned) HasTwoJobs() bool {
	return p.RunKind == oracle.Race || p.RunKind == oracle.NextJob || p.RunKind == oracle.Interleaving
}

// Key identifies the fault and its injection point within a job, and is stable across try sessions. It is one line,
// such as "crash-after-commit worker update orders#2\n", and does not depend on any display text.
func (p Planned) Key() string {
	key := string(p.FaultID)
	if p.participants != "" {
		key += "(" + p.participants + ")"
	}
	if p.IsAtWholeJob() {
		return key + "\n"
	}
	key += " " + p.Point.Key()
	if p.BeforeJob {
		key += " startup"
	}
	return key + "\n"
}

// Where describes the injection point for users, such as "worker, at POST /charges".
func (p Planned) Where() string {
	if p.IsAtWholeJob() {
		return "the whole job"
	}
	return p.Program() + ", at " + p.Site()
}

// Site describes the injection point without its worker, such as "POST /charges". It is empty if the fault does not
// target a single operation.
func (p Planned) Site() string {
	switch {
	case p.Operation == nil || p.IsAtWholeJob():
		return ""
	case p.BeforeJob:
		return p.Point.Site() + " during startup"
	}
	return p.Point.Site()
}

// Fault-free runs. They are judged too, because a program can misbehave without any fault.
var (
	// OneJob is the baseline run: one job and no fault.
	OneJob = withoutFault("one-job", oracle.BaselineOnly, "one job and no fault", func(s *Script) { s.Open(1) })
	// TwoJobs is the fault-free run with two different jobs.
	TwoJobs = withoutFault("two-jobs", oracle.TwoJobs, "two jobs and no fault", (*Script).OpenTwo)
	// Twins is the fault-free run with two jobs that have equal amounts.
	Twins = withoutFault("twins", oracle.EqualAmounts, "two jobs with equal amounts and no fault", openTwins)
)

func withoutFault(id planner.FaultID, test oracle.RunKind, description string, write func(*Script)) Planned {
	return Planned{
		Fault:  planner.Fault{FaultID: id, At: planner.AtJob, Description: description},
		policy: policy{RunKind: test, inject: func(s *Script, _ Point) { write(s) }},
	}
}

func openTwins(s *Script) { s.Open(1, store.SameAmountSample) }
