package verdict

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/plan"
)

// Outcome is a run together with its fault and the oracle's evaluation.
type Outcome struct {
	Fault Fault
	// Key is the run's key in Input.Runs.
	Key string
	Observation
	oracle.Judgement
	// Attributions groups the run's anomalies by cause. Within a Finding or a Question, the embedded Attribution is the
	// one being reported.
	Attributions []Attribution
	Attribution
	// Accepted lists the run's anomalies that `accept` entries cover.
	Accepted []Accepted
	// Violations lists the invariants that any run with this fault violated. They are separate from the oracle's
	// anomalies.
	Violations []oracle.Anomaly
	planner.RunOptions
	// IsImpossible is true if the run shows that the program rules out its fault. NotTested then says how.
	IsImpossible bool
	// HadMoreTime is true if this is a longer rerun that replaces the original run.
	HadMoreTime bool
	// Note tells the user that the run passed only with more time. It is empty otherwise.
	Note string
}

// Proven returns the run's definite anomalies and invariant violations, or nil if the run is inconclusive.
func (o Outcome) Proven() []oracle.Anomaly {
	if o.Inconclusive != "" {
		return nil
	}
	return append(o.Findings(), o.Violations...)
}

// Counts reports whether the outcome counts toward the number of injected faults. Fault-free runs do not, nor does the
// extra run of a crash with an immediate restart.
func (o Outcome) Counts() bool { return o.Fault.Kind != "" && !o.Prompt }

// IsJudged reports whether the outcome's fault was actually injected and has a conclusive result.
func (o Outcome) IsJudged() bool {
	isTested := o.NotTested == "" || o.HasExpiredRetry || len(o.Open()) > 0
	return o.Counts() && o.Inconclusive == "" && isTested
}

// OracleRun returns the run in the form that the oracle evaluates.
func (o Outcome) OracleRun() oracle.JudgedRun {
	run := o.Fault.Judged
	run.History = o.History
	return run
}

// judgeAll returns the outcomes of the faults whose runs are available, and requests the missing runs.
func (d *decider) judgeAll() (outcomes []Outcome) {
	nextJobsLast := func(a, b Fault) int { return plan.CompareBools(a.Follows != "", b.Follows != "") }
	for _, f := range slices.SortedStableFunc(slices.Values(d.Faults), nextJobsLast) {
		before := slices.IndexFunc(outcomes, func(o Outcome) bool { return o.Fault.Key == f.Follows })
		switch {
		case before >= 0 && (!outcomes[before].Passes || len(outcomes[before].Accepted) > 0):
			skipped := oracle.Judgement{NotTested: "a new job after a fault that does not pass by itself"}
			outcomes = append(outcomes, Outcome{Fault: f, Key: f.Key, Judgement: skipped})
		case before < 0 && slices.ContainsFunc(d.Faults, func(other Fault) bool { return other.Key == f.Follows }):
			// Wait for the outcome of the fault that f follows.
		default:
			outcomes = append(outcomes, d.outcomesOf(f)...)
		}
	}
	return outcomes
}

// outcomesOf returns the outcome of a fault, or nil while a run is missing. It returns a second outcome if a crash must
// also be tested with an immediate restart.
func (d *decider) outcomesOf(f Fault) []Outcome {
	o, isFinal := d.finalOutcome(f, RunRequest{Key: f.Key, Fault: f.Key})
	if !isFinal {
		return nil
	}
	if !o.HasExpiredRetry {
		return []Outcome{o}
	}
	again := RunRequest{Key: "prompt " + f.Key, Fault: f.Key, RunOptions: planner.RunOptions{Prompt: true}}
	prompt, isFinal := d.finalOutcome(f, again)
	if !isFinal {
		return []Outcome{o}
	}
	return []Outcome{o, prompt}
}

// finalOutcome evaluates the run of a fault. If the run may have passed by luck, it requests and evaluates further
// runs. isFinal is false while one is missing.
func (d *decider) finalOutcome(f Fault, w RunRequest) (_ Outcome, isFinal bool) {
	before := len(d.requests)
	o, isFinal := d.outcomeOf(f, w)
	for i := before; i < len(d.requests); i++ {
		d.requests[i].CanWait = f.Kind == ""
	}
	if isFinal && o.Passes && o.timedOutDuringHold() {
		return d.withBriefHold(o)
	}
	if isFinal && o.Passes && o.isHoldAmbiguous(d.Job.Heartbeats) {
		o, isFinal = d.firstThatFails(o)
	}
	showsNothing := isFinal && o.Inconclusive == "" && len(o.Open()) == 0
	if showsNothing && f.AllowsSecondServer && o.mayBeDecidedInProcess() {
		return d.withSecondServer(o)
	}
	if isFinal && o.Passes && d.hasTakenBoth(o) {
		o, isFinal = d.withPause(o)
	}
	return o, isFinal
}

// outcomeOf evaluates the single run that w identifies. isFinal is false while a required run is missing.
func (d *decider) outcomeOf(f Fault, w RunRequest) (_ Outcome, isFinal bool) {
	return cached(d, w.Key, func() Outcome {
		o, before := Outcome{Fault: f, Key: w.Key, RunOptions: w.RunOptions}, len(d.used)
		switch f.Judged.RunKind {
		case oracle.BaselineOnly:
			o.History = d.Calibration.Baseline
		case oracle.TwoJobs:
			o.History = d.Calibration.Two
		default:
			o.Observation, _ = d.run(w)
		}
		o = d.judged(o, 0)
		if o.IsLikelyValid && d.missing != nil && !slices.ContainsFunc(d.used[before:], d.breaksInvariant) {
			d.missing.Verifies = []string{f.Key}
		}
		return o
	})
}

// judged returns o with the oracle's evaluation and the causes of its anomalies. A non-zero lasted compares the run
// with fault-free runs of that duration.
func (d *decider) judged(o Outcome, lasted time.Duration) Outcome {
	o.Judgement, o.Attributions, o.Attribution, o.Accepted = oracle.Judgement{}, nil, Attribution{}, nil
	if d.missing != nil {
		return o
	}
	o.NotTested = d.whyImpossible(o)
	if o.IsImpossible = o.NotTested != ""; o.IsImpossible {
		return o
	}
	if o.Inconclusive, _, _ = strings.Cut(o.Problem, "\n"); o.Inconclusive != "" {
		return o
	}
	run := o.OracleRun()
	run.Lasted, run.Accepted = lasted, d.acceptedAfter(o)
	o.Judgement = d.model.Judge(run)
	for _, h := range o.Tolerated() {
		if h.Rule == compare.Accepted {
			o.Accepted = append(o.Accepted, Accepted{h.AcceptedAs, h})
		}
	}
	if open := o.Open(); len(open) > 0 && (!open[0].IsQuestion() || open[0].Topic == oracle.AboutInFlight) {
		o.Inconclusive = inventedReadAdvice(o.Guesses, open[0])
	} else if d.secondFailed(o) {
		o.NotTested, o.IsImpossible = cannotStartSecond, true
	} else if o.Passes && d.hasHeldBackground(o) {
		o.NotTested = "some faults at " + o.Fault.Event + ", which hit a poll or a timer of the same name instead"
	}
	if anomalies := o.Proven(); len(anomalies) > 0 {
		o.Attributions = d.attribute(o, anomalies)
	}
	return o
}

// id identifies a run and one of its causes in the Cache. It includes the number of findings, because a confirmation
// can downgrade some of them to questions. The rest must not get that cached confirmation again, or confirmAll never
// ends.
func (o Outcome) id() string {
	return fmt.Sprint(o.Key, o.Cause.Mistake, o.Cause.Program, " ", len(o.Findings()))
}

// hasInterleaved reports whether other work reached a store or a service while one operation was held at the
// breakpoint.
func (o Outcome) hasInterleaved() bool {
	var release history.Step // the last release step
	for _, s := range o.History.Steps {
		if s.Kind == "release" {
			release = s
		}
	}
	isHeld := func(op *history.Operation) bool { return op.Request.Sequence == release.Event }
	held := o.History.Where(isHeld).Operations[0]
	waitsForHeld := func(call *history.Operation) bool {
		isLaterRequest := call.Sending > 0 && call.To == held.Worker && call.ID > held.ID
		isOpenAtRelease := !call.Replied() || call.Reply.Sequence > release.After
		return isLaterRequest && call.Request.Sequence <= release.After && isOpenAtRelease
	}
	return o.History.Any(func(op *history.Operation) bool {
		lastEvent := max(op.Request.Sequence, op.Reply.Sequence)
		isDuringHold := op != held && lastEvent > release.Event && op.Request.Sequence <= release.After
		usesStoreOrService := op.Kind == history.Query || op.Kind == history.ServiceCall
		if !isDuringHold || !usesStoreOrService {
			return false
		}
		return op.Worker == held.Worker || op.Worker == plan.SecondOf(held.Worker) || !o.History.Any(waitsForHeld)
	})
}

const cannotStartSecond = "a second worker, which can't start while the first is running"

// secondFailed reports whether the second instance of the worker crashed before it changed anything.
func (d *decider) secondFailed(o Outcome) bool {
	second := history.WorkerID{Worker: plan.SecondOf(o.Fault.Origin), Incarnation: 1}
	hasCrashed := func(w history.Worker) bool { return w.WorkerID == second && w.Crashed() }
	isWork := func(op *history.Operation) bool {
		writes := op.Access == history.Changes || len(op.Writes) > 0
		return planner.IsChange(op) && writes && !d.Job.Heartbeats.Has(op)
	}
	return slices.ContainsFunc(o.History.Workers, hasCrashed) && !o.History.Of(second).Any(isWork) || o.LacksRival()
}

// LacksRival reports whether a second instance of the worker has exited without using a store. Whatever has stopped it,
// such as a lock on a local file, may not stop an instance on another host. With SQLite, there is no other host.
func (o Outcome) LacksRival() bool {
	own := o.History.Of(history.WorkerID{Worker: plan.SecondOf(o.Fault.Origin), Incarnation: 1}).Operations
	usesSQLite := o.History.Any(func(op *history.Operation) bool { return op.Observed && op.Kind == history.Query })
	hasExited := len(own) == 1 && own[0].Kind == history.Exit && strings.HasPrefix(own[0].Verb, "exit ")
	return hasExited && !usesSQLite
}

// inventedReadAdvice tells the user how to stub a read with which the worker may check whether its work is already
// done. The fake's made-up response may have caused the anomaly. It returns "" if there is no such read.
func inventedReadAdvice(guesses []InventedRead, anomaly oracle.Anomaly) string {
	for _, read := range guesses {
		if read.IsNew || slices.Contains(read.About, anomaly.Subject) {
			return fmt.Sprintf("your worker asks %s (%s) whether the work is already done. To let the fake "+
				"reply, add --answer '%[2]s={\"FIELD\": ${count}}': FIELD is the field your worker reads, "+
				"and ${count} is how often it was done", read.Server, read.Label)
		}
	}
	return ""
}

// HeldFor returns the operation that the run held at a breakpoint, and the step that released it. The run must contain
// a release step.
func (o Outcome) HeldFor() (*history.Operation, history.Step) {
	step := o.History.Steps[slices.IndexFunc(o.History.Steps, func(s history.Step) bool { return s.Kind == "release" })]
	events := o.History.Events()
	at := slices.IndexFunc(events, func(e history.Event) bool { return e.Sequence == step.Event })
	return events[at].Operation, step
}
