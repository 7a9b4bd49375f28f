package tell

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/try/plan"
)

// Cause is what a developer would change. The runs with one cause are one finding, whatever they harm: see isShared.
type Cause struct {
	// Route is the name of the job, and the request at which it happens if the job has several.
	Route   string
	Mistake mistake
}

// isShared reports whether runs with these causes and harmed subjects have the same mistake. Work that is repeated
// together has one mistake. But if one fault repeats only a charge, and another only a debit, each needs its own fix.
func isShared(a, b Cause, subjects, others []string) bool {
	return a == b && (a.Mistake != repeats || slices.ContainsFunc(subjects, func(each string) bool { return slices.Contains(others, each) }))
}

// mistake is what a program does wrong after a fault.
type mistake string

// The mistakes. Each is also the end of a finding's name: see suffix.
const (
	// Work is done again, and is not safe to repeat. One key or one transaction mends that, whether the repeat comes from
	// a restart, a retry, a client or a second worker.
	repeats mistake = "repeats"
	// Two workers make a call that no key can protect. Only a claim mends that.
	twoWorkers mistake = "two-workers"
	elsewhere  mistake = "elsewhere" // it turns to another service

	forgets      mistake = "forgets"     // the work is interrupted when the job already counts as done
	abandons     mistake = "abandoned"   // the work is interrupted, and nothing takes the job up again
	ignoresError mistake = "after-error" // it is told of an error, and goes on as after a success
	givesUp      mistake = "as-failed"
	undoes       mistake = "undone" // it gives the money back, and ends as after a success
	waitsForever mistake = "no-timeout"
	refuses      mistake = "refused" // it tells the client that nothing was done
	miscomputes  mistake = "miscomputes"
	failsToStart mistake = "fails-to-start"

	races        mistake = "race"
	missesHook   mistake = "missed"
	isNotDurable mistake = "not-durable"
	needsOrder   mistake = "order"
	needsItsTurn mistake = "early"
	skipsIDs     mistake = "late-commit"
	queuesEarly  mistake = "before-commit"
	addsInSteps  mistake = "sender"
	mixesJobs    mistake = "two-jobs"
	callsTwice   mistake = "without-fault"
)

// suffix ends the name of a finding. The usual mistake for each kind of harm has none.
func (m mistake) suffix(harm judge.Kind) string {
	usual := map[judge.Kind]mistake{
		judge.Twice: repeats, judge.Lost: forgets, judge.Stuck: abandons, judge.Wrong: miscomputes, judge.WontStart: failsToStart,
	}
	if m == usual[harm] {
		return ""
	}
	return "-" + string(m)
}

// byFault has the faults in which nothing fails. Each can show only one mistake.
var byFault = map[string]mistake{
	plan.Race: races, plan.Reordered: needsOrder, plan.OutOfOrder: needsOrder, plan.EarlyWebhook: needsItsTurn, plan.LateCommit: skipsIDs,
	plan.SenderSlow: queuesEarly, plan.SenderKilled: addsInSteps, plan.Missed: missesHook, plan.BrokerRestart: isNotDurable,
}

// Leading returns the harm that shows best what has gone wrong. A wrong value beside a repeat or a loss follows from that.
func Leading(harms []judge.Difference) judge.Difference {
	return harms[max(0, slices.IndexFunc(harms, func(d judge.Difference) bool { return d.Kind != judge.Wrong }))]
}

// CauseOf returns the cause of a run's harms.
func (r *Teller) causeOf(o *Outcome, harms []judge.Difference) Cause {
	return Cause{r.Job.Prefix("-") + r.RouteOf(o.Point), r.mistakeOf(o, harms)}
}

func (r *Teller) mistakeOf(o *Outcome, harms []judge.Difference) mistake {
	d := Leading(harms)
	// A worker that stops waiting for a slow reply has no rival yet.
	isRival := o.IsRival() && (o.FaultName != plan.Slow || !o.gaveUpWaiting())
	// In a race, the second worker may simply take the first job too.
	takesBoth := o.FaultName == plan.Race && d.Kind == judge.Twice && !r.Job.Requests &&
		(len(o.History.Calls(d.Subject)) > len(r.Model.Two.Calls(d.Subject)) || writesOf(o.History, d.Table) > 2*writesOf(r.Baseline(), d.Table))
	// A claim is a mistake of its own only if the worker keeps its jobs in a store. A client or a broker just repeats.
	mayClaim := !r.Job.Requests && slices.ContainsFunc(r.Points, func(p plan.Point) bool { return p.Place == plan.AtWrite }) &&
		!r.Baseline().Any(func(op *history.Operation) bool { return op.Handling == history.Receives })
	switch {
	case o.Test == judge.Alone:
		return callsTwice
	case o.FaultName == plan.NoFault.FaultName:
		return mixesJobs
	case byFault[o.FaultName] != "" && !takesBoth:
		return byFault[o.FaultName]
	case d.Shape == judge.Rival:
		return races
	case d.Kind == judge.WontStart:
		return failsToStart
	case d.Shape == judge.Refused:
		return refuses
	case d.Shape == judge.Elsewhere:
		return elsewhere
	case d.Shape == judge.Undone:
		return undoes
	case d.Shape == judge.Failed || d.Shape == judge.Discarded:
		return givesUp
	case d.Kind == judge.Twice && (isRival || takesBoth) && mayClaim && slices.Contains(r.Model.Known.Keyless, d.Subject):
		return twoWorkers
	case d.Kind == judge.Twice:
		return repeats
	case d.Kind == judge.Wrong && isRival:
		return races
	case d.Kind == judge.Wrong:
		return miscomputes
	case o.FaultName == plan.Silence && !o.TimedOut:
		return waitsForever
	case r.wentOn(o):
		return ignoresError
	case slices.ContainsFunc(harms, func(d judge.Difference) bool { return d.Kind == judge.Stuck }):
		return abandons
	}
	return forgets
}

// writesOf counts the statements that have changed a table.
func writesOf(h history.History, table string) int {
	return len(h.Where(func(op *history.Operation) bool { return plan.IsChange(op) && slices.Contains(op.Writes, table) }).Operations)
}

// hit returns the operation that got the fault; nil if none did.
func (o *Outcome) hit() *history.Operation {
	at := slices.IndexFunc(o.History.Operations, func(op *history.Operation) bool { return op.Fault != "" })
	if at < 0 {
		return nil
	}
	return o.History.Operations[at]
}

// wentOn reports whether the worker got an error, and then did what it does after a success: it has acknowledged the
// request, or has made a change that the baseline makes after that point.
func (r *Teller) wentOn(o *Outcome) bool {
	hit := o.hit()
	if hit == nil || slices.Contains([]string{plan.Killed, plan.KilledAfterReply, plan.Deployment, plan.SlowConnect}, o.FaultName) {
		return false
	}
	if o.InRequest {
		return o.History.Any(func(op *history.Operation) bool {
			return op.Sending == o.JobRequest.Sending && len(op.Names) > 0 && op.Status > 0 && op.Meaning() < 400
		})
	}
	later := map[string]bool{}
	for _, each := range plan.ChangesOf(r.Baseline().Of(o.WorkerID), r.Heartbeats) {
		later[each.Shape] = each.ID > o.ID && (later[each.Shape] || judge.ShapeOf(each.Operation) != judge.ShapeOf(hit))
	}
	return slices.ContainsFunc(plan.ChangesOf(o.History.Of(hit.WorkerID), r.Heartbeats), func(each plan.Change) bool {
		return each.ID > hit.ID && later[each.Shape] && each.Fault == "" && each.Handling != history.Receives
	})
}
