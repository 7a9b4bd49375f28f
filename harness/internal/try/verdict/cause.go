package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/diagnose"
	"lostreply/harness/internal/try/plan"
)

// Cause identifies the root cause of an anomaly. Runs with the same cause are grouped into one finding.
type Cause struct {
	// Route is the name of the job, followed by the affected request if the job sends several. See Fault.Route.
	Route string
	// IsInterleaving is true for a race between two different jobs. Route then names both.
	IsInterleaving bool `json:",omitempty"`
	// Mistake names the bug pattern that package diagnose recognized, such as "dual-write". It is empty if none
	// matched.
	Mistake string
	// Program is the program that contains the bug. It is empty if unknown, and for a race between two different jobs.
	Program string `json:",omitempty"`
	// Kind is the kind of anomaly. It is set only where it separates findings: for a duplicate, a wrong value after a
	// failed read, a violated invariant, or an anomaly without a Mistake.
	Kind oracle.Kind `json:",omitempty"`
	// IsRace is true if concurrent work caused the anomaly. It is set only if there is no Mistake to tell bugs apart.
	IsRace bool `json:",omitempty"`
	// Invariant is the name of the violated invariant, if any.
	Invariant string `json:",omitempty"`
}

// IsInOtherProgram reports whether two causes are known to be in different programs. Such causes are never merged.
func (c Cause) IsInOtherProgram(other Cause) bool {
	return c.Program != other.Program && c.Program != "" && other.Program != ""
}

// programOf returns the program to blame for an anomaly: the one that performed the first operation of the diagnosis,
// or else the one that received the fault. A client request is attributed to the program that served it.
func (d *decider) programOf(o Outcome, anomaly oracle.Anomaly, diagnosis diagnose.Diagnosis) string {
	programs := map[string]string{} // maps a worker to its program, for programs under test
	for _, w := range o.History.Workers {
		if d.isUnderTest(w.Program) {
			programs[w.Worker] = w.Program
		}
	}
	// the error may originate anywhere, so blame the program that marked the job as failed
	if anomaly.Shape == oracle.Failed {
		for _, op := range slices.Backward(o.History.Operations) {
			if slices.Contains(op.Writes, anomaly.Table) && !op.Reply.Idle && programs[op.Worker] != "" {
				return programs[op.Worker]
			}
		}
	}
	// If an API enqueues a job for both a request and its duplicate, the bug is in the API and not in the worker that
	// processes both jobs.
	for _, id := range diagnosis.Operations {
		op := operationIn(o.History, id)
		if anomaly.Kind == oracle.Twice && op != nil && programs[op.To] != "" && isResent(o.History, op) {
			return programs[op.To]
		}
	}
	for _, id := range append(slices.Clone(diagnosis.Operations), o.Held) {
		if op := operationIn(o.History, id); op != nil && programs[op.Worker]+programs[op.To] != "" {
			return cmp.Or(programs[op.Worker], programs[op.To])
		}
	}
	return cmp.Or(programs[o.Fault.Origin], programs[o.Fault.To])
}

// isResent reports whether op is a retry or a duplicate of an earlier client request.
func isResent(h history.History, op *history.Operation) bool {
	return op.Sending > 0 && h.Any(func(other *history.Operation) bool {
		return other.ID < op.ID && other.Sending == op.Sending && other.WorkerID == op.WorkerID
	})
}

// isUnderTest reports whether a program is part of the application, as opposed to the client that submits the job.
func (d *decider) isUnderTest(program string) bool {
	return slices.ContainsFunc(d.Calibration.Start.Workers, func(w history.Worker) bool { return w.Program == program })
}

// IsSameFinding reports whether two runs belong to one finding, given their causes and the calls or tables that each
// affects. Duplicates must share a subject: a duplicate charge and a duplicate debit each need their own fix. So must
// runs without a diagnosis.
func IsSameFinding(a, b Cause, subjects, others []string) bool {
	hasSameKind := a.Kind == b.Kind || diagnose.NeedsLock(a.Mistake)
	isAlike := a.Route == b.Route && a.Mistake == b.Mistake && hasSameKind && a.Invariant == b.Invariant
	if !isAlike || a.IsRace != b.IsRace || a.IsInOtherProgram(b) {
		return false
	}
	m, _ := diagnose.Named(a.Mistake)
	isPerSubject := a.Kind == oracle.Twice || b.Kind == oracle.Twice || m.IsPerSubject ||
		a.Mistake == "" && a.Invariant == ""
	shareSubject := slices.ContainsFunc(subjects, func(each string) bool { return slices.Contains(others, each) })
	return a.IsInterleaving || !isPerSubject || shareSubject
}

// Attribution assigns some anomalies of a run to one cause. Most failing runs have a single attribution.
type Attribution struct {
	Cause     Cause
	Diagnosis diagnose.Diagnosis
	// Caused lists the anomalies that result from Cause. The first one provides the finding's headline.
	Caused []oracle.Anomaly
}

// Leading returns the anomaly that best describes a failure. It prefers a duplicate or a loss to a wrong value, which
// is usually their consequence. The list must not be empty.
func Leading(anomalies []oracle.Anomaly) oracle.Anomaly {
	isPrimary := func(anomaly oracle.Anomaly) bool { return anomaly.Kind != oracle.Wrong && !anomaly.IsInternal }
	return anomalies[max(0, slices.IndexFunc(anomalies, isPrimary))]
}

// attribute groups anomalies of a run by cause. Each duplicate is diagnosed separately, because its operations may
// reveal a different bug. All other anomalies are attributed to the cause of the leading one.
func (d *decider) attribute(o Outcome, anomalies []oracle.Anomaly) (attributions []Attribution) {
	run := diagnose.Run{
		JudgedRun:       o.OracleRun(),
		CalibrationData: &d.Calibration,
		Point:           o.Fault.Operation,
		Heartbeats:      d.Job.Heartbeats,
		IsResult:        d.isResult,
		TimedOut:        o.TimedOut,
		Keyless:         slices.Concat(d.Job.Keyless, d.Calibration.Known.Keyless),
		WithoutKey:      d.Job.WithoutKey,
		// Accepted anomalies stay in the input, so that accepting one does not rename the remaining findings.
		Anomalies: items.Filter(o.Anomalies, func(each oracle.Anomaly) bool {
			return each.Rule == "" || each.Rule == compare.Accepted
		}),
	}
	leading := Leading(anomalies)
	for i, anomaly := range slices.Insert(slices.Clone(anomalies), 0, leading) {
		if i > 0 && anomaly.Class == leading.Class && anomaly.SameDetail(leading) {
			continue
		}
		b := Attribution{Cause: Cause{Route: o.Fault.Route}}
		if i == 0 || anomaly.Kind == oracle.Twice {
			b.Diagnosis = diagnose.Diagnose(run, anomaly)
		}
		// A program that catches a failed read and writes a default, such as the price 0, needs a separate fix. Setting
		// Kind separates that case from runs in which the same bug pattern loses work.
		isDefault := anomaly.Kind == oracle.Wrong && o.Fault.FailsRead
		if b.Cause.Mistake = b.Diagnosis.Mistake; o.Fault.Pair != "" {
			b.Cause.Route, b.Cause.IsInterleaving = o.Fault.Pair+"-", true
		} else if b.Cause.Mistake == "" || anomaly.Kind == oracle.Twice || isDefault {
			b.Cause.Kind = anomaly.Kind
		}
		if o.Fault.Pair == "" {
			b.Cause.Program = d.programOf(o, anomaly, b.Diagnosis)
			b.Cause.IsRace = b.Cause.Mistake == "" && o.Fault.Family.Overlaps()
		}
		coversIt := func(other Attribution) bool {
			isSameMistake := other.Cause.Mistake == b.Cause.Mistake && !other.Cause.IsInOtherProgram(b.Cause)
			return isSameMistake || b.Cause.Mistake == ""
		}
		at := slices.IndexFunc(attributions, coversIt)
		if at < 0 {
			at, attributions = len(attributions), append(attributions, b)
		}
		attributions[at].Caused = append(attributions[at].Caused, anomaly)
	}
	return attributions
}

// isResult implements diagnose.Run.IsResult.
func (d *decider) isResult(group, column string) bool {
	if column == compare.Whole {
		return d.model.OfGroup(group) < classify.Unknown
	}
	return d.model.IsResult(&compare.Entity{Group: group}, column)
}

// hasCause reports whether any anomaly of the run is attributed to c.
func (o Outcome) hasCause(c Cause) bool {
	return slices.ContainsFunc(o.Attributions, func(b Attribution) bool { return b.Cause == c })
}

// nameOf returns the stable name of a finding and of its saved test, such as "stripe-pay-new-key-per-attempt". Without
// a diagnosis, the name ends with the kind of anomaly: "stripe-pay-twice".
func (d *decider) nameOf(c Cause, anomaly oracle.Anomaly) string {
	subject := anomaly.Subject
	if c.IsInterleaving { // omit the subject, which depends on which of the two jobs was paused
		return d.unacceptedName(plan.NameFrom(c.Route+cmp.Or(c.Mistake, string(planner.Race)), "-"))
	}
	if _, object, _ := strings.Cut(subject, "."); anomaly.Call == nil && anomaly.Table != "" {
		column, _, _ := strings.Cut(anomaly.Field, ".")
		subject = object + "-" + strings.TrimPrefix(column, "value")
	}
	if subject = c.Route + subject; d.Conceal != nil {
		subject = d.Conceal(subject)
	}
	if anomaly.Kind == oracle.Twice && c.Kind != oracle.Twice { // accepting a lost email must not accept a duplicate
		c.Mistake = ""
	} else if m, _ := diagnose.Named(c.Mistake); m.LosesOrDuplicates && c.Kind == oracle.Twice {
		subject += "-twice"
	}
	return d.unacceptedName(plan.NameFrom(subject+"-"+cmp.Or(c.Mistake, anomaly.Kind.String()), "-"))
}

// unacceptedName appends a number to name if an `accept` entry already uses it for other differences. Otherwise the new
// finding's test would count as a known failure.
func (d *decider) unacceptedName(name string) string {
	free := name
	for number := 2; len(d.Known[free].After) > 0; number++ {
		free = fmt.Sprint(name, "-", number)
	}
	return free
}

// hit returns the first operation into which a fault was injected, or nil.
func (o Outcome) hit() *history.Operation {
	at := slices.IndexFunc(o.History.Operations, func(op *history.Operation) bool { return op.Fault != "" })
	if at < 0 {
		return nil
	}
	return o.History.Operations[at]
}

// operationIn returns the operation of h with the given ID, or nil.
func operationIn(h history.History, id int) *history.Operation {
	for _, op := range h.Operations {
		if op.ID == id {
			return op
		}
	}
	return nil
}
