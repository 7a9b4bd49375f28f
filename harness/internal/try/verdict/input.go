package verdict

import (
	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/scenario/yaml"
)

// Input contains everything that [Decide] needs for one job. Recordings store it as JSON.
type Input struct {
	// Calibration contains the job's fault-free baseline and calibration runs, and the roles declared in system.yaml.
	Calibration oracle.CalibrationData `json:"Experiments"` // the key that recordings use
	// Known contains the job's `accept` entries, by finding name.
	Known map[string]Acceptance
	Job   Job
	// Faults lists the faults to evaluate. Untried counts those omitted because the session was interrupted.
	Faults  []Fault
	Untried int
	// Runs contains the runs executed so far, by RunRequest.Key.
	Runs map[string]Observation
	// Doubts lists reasons, known in advance, why the verdict cannot be a pass. Each has the form "WHAT: REASON".
	Doubts []string
	// Guesses lists the reads in the baseline run whose responses a fake service made up.
	Guesses []InventedRead `json:",omitempty"`
	// NoLongRuns is true if no time is left for runs of 32 virtual days. Unfinished work is then reported as a question
	// instead of a finding.
	NoLongRuns bool `json:",omitempty"`
	// Conceal removes secrets from the name of a finding. It may be nil.
	Conceal func(string) string `json:"-"`
}

// Job contains the properties of the job under test that the verdict needs, copied from its plan.
type Job struct {
	Requests   int // number of client requests in the baseline run
	Heartbeats planner.Heartbeats
	// calls without an idempotency key, to services with and without a service file
	Keyless, WithoutKey []string `json:",omitempty"`
	Name                string   `json:",omitempty"` // empty for an unnamed job
}

// JobOf extracts the [Job] from a plan.
func JobOf(pl *plan.Plan) Job {
	job := Job{Requests: len(pl.Requests), Heartbeats: pl.Heartbeats, Name: pl.Job.Prefix("")}
	for _, name := range pl.Loaded().CallNames() {
		service, _ := yaml.Get(pl.Loaded().Services, plan.ServiceOf(name))
		if call, _ := pl.Loaded().Call(name); call.Key == nil && service.IsDescribed {
			job.Keyless = append(job.Keyless, name)
		} else if call.Key == nil {
			job.WithoutKey = append(job.WithoutKey, name)
		}
	}
	return job
}

// Fault is the serializable description of one planned fault at one injection point. See plan.Planned.
type Fault struct {
	Key  string
	Kind string // such as "killed"; empty for a fault-free run that is evaluated too
	planner.Traits
	Title string // for the user: where the fault is injected, and what happens
	// Route is the prefix of the names of the fault's findings: the job's name, and the request if the job sends
	// several.
	Route string
	// Order is lower for faults that are simpler to explain. Reports prefer those as examples.
	Order int
	// Judged tells the oracle which outcomes are valid after this fault. Its History is empty.
	Judged oracle.JudgedRun

	// These fields describe the injection point. Operation is the ID of an operation in the baseline run.
	Operation         int
	Event, To, Origin string
	Routine           bool
	NextRequest       string // label of the job's next client request, such as "POST /pay"

	// AllowsSecondServer is as in plan.Planned.
	AllowsSecondServer bool `json:",omitempty"`
	// Pair names the two jobs of an interleaving. Follows is the key of the fault that this one repeats before a second
	// job is submitted.
	Pair, Follows string `json:",omitempty"`

	// Calibration is set if this value represents a calibration run instead of a fault. Only invariants are checked in
	// such a run.
	Calibration *oracle.CalibrationRun `json:"-"`
}

// FaultOf converts a planned fault to its serializable description.
func FaultOf(pl *plan.Plan, p plan.Planned) Fault {
	f := Fault{
		Key:     p.Key(),
		Kind:    p.Name,
		Traits:  p.Traits,
		Route:   pl.Job.Prefix("-") + pl.RouteOf(p.Point),
		Order:   p.Rank,
		Title:   pl.Job.Prefix(", ") + p.String(),
		Judged:  pl.RunOf(p),
		Event:   p.Event,
		Origin:  p.Origin,
		Routine: p.Routine,
		Pair:    p.Pair,
		Follows: p.Follows,

		AllowsSecondServer: p.AllowsSecondServer(),
	}
	const last = 1 << 20
	if p.Family.Overlaps() {
		f.Order += last
	}
	if p.Family == planner.DuplicateWork && p.NeedsClock || p.Family == planner.Race {
		f.Order += last
	}
	if p.Operation != nil {
		f.Operation, f.To = p.OperationID(), p.To
	}
	if p.ClientRequest != nil && p.ClientRequest.Next != nil {
		f.NextRequest = planner.LabelOf(p.ClientRequest.Next.Operation)
	}
	return f
}

// Observation is the raw result of one run, before the oracle evaluates it.
type Observation struct {
	History history.History
	// Problem explains why the run is inconclusive. It is empty for a usable run.
	Problem string
	// LackedMessages is true if the Problem is that a broker had no messages to redeliver or reorder.
	LackedMessages bool `json:",omitempty"`
	// Complete is true if all steps ran. WasHeld is true if the run reached a breakpoint.
	Complete, WasHeld bool
	// TimedOut is true if a worker gave up waiting for a response that was withheld.
	TimedOut bool
	Guesses  []InventedRead
	// Held is the ID of the operation at which the breakpoint stopped the worker, or 0.
	Held int `json:",omitempty"`
}

// InventedRead is a read from a service whose response the fake made up, because the user stubbed none.
type InventedRead struct {
	Server, Label string
	// IsNew is true if the baseline run does not make this read. About lists the calls whose effect the read looks up,
	// such as "partner.pay". Both are set only for reads that --answer can stub.
	IsNew bool
	About []string
}

// RunRequest describes a run that [Decide] needs before it can reach a final verdict.
type RunRequest struct {
	// Key is the key under which the caller must add the result to Input.Runs.
	Key string
	// Calibration is set to request a fault-free calibration run, and Confirm to request a rerun of a failing run.
	Calibration *oracle.CalibrationRun
	Confirm     *Reproduction
	// Fault is the key of the fault to inject, if neither of the two fields above is set.
	Fault string
	planner.RunOptions
	// CanWait is true for a low-priority run, which is needed only to evaluate another fault-free run.
	CanWait bool
	// Verifies lists the keys of the faults that await this calibration run, if all of them are likely to pass. They
	// have no outcome without it. It is empty if the run may be needed for a finding.
	Verifies []string
}

// IsFirstRun reports whether the request is for the first injection of a fault.
func (w RunRequest) IsFirstRun() bool { return w.Key == w.Fault }

// IsLong reports whether the requested run may last up to 32 virtual days instead of one.
func (w RunRequest) IsLong() bool {
	if w.Confirm != nil {
		return IsUnfinished(w.Confirm.Anomaly)
	}
	return w.Calibration != nil && w.Calibration.Lasts > 0
}

// OnlyConfirms reports whether the request reruns a failure only to measure how often it reproduces. Unlike a rerun
// with more time, it cannot turn the failure into a pass.
func (w RunRequest) OnlyConfirms() bool {
	if w.Confirm == nil || w.IsLong() {
		return false
	}
	anomaly := w.Confirm.Anomaly
	return !w.Confirm.Run.Fault.OutlivesLease && !anomaly.IsWording() && anomaly.Kind != oracle.Violated
}
