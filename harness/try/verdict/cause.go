package verdict

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/try/plan"
)

// Cause is what a developer would change. The runs with one cause are one finding, whatever they harm: see IsShared.
type Cause struct {
	// Route is the name of the job, and the request at which it happens if the job has several.
	Route   string
	Mistake Mistake
}

// IsShared reports whether runs with these causes and harmed subjects have the same mistake. Work that is repeated
// together has one mistake. But if one fault repeats only a charge, and another only a debit, each needs its own fix.
func IsShared(a, b Cause, subjects, others []string) bool {
	return a == b && (a.Mistake != Repeats || slices.ContainsFunc(subjects, func(each string) bool { return slices.Contains(others, each) }))
}

// Mistake is what a program does wrong after a fault.
type Mistake string

// The mistakes. Each is also the end of a finding's name: see suffix.
const (
	// Work is done again, and is not safe to repeat. One key or one transaction mends that, whether the repeat comes from
	// a restart, a retry, a client or a second worker.
	Repeats Mistake = "repeats"
	// Two workers make a call that no key can protect. Only a claim mends that.
	TwoWorkers Mistake = "two-workers"
	Elsewhere  Mistake = "elsewhere" // it turns to another service

	Forgets      Mistake = "forgets"     // the work is interrupted when the job already counts as done
	Abandons     Mistake = "abandoned"   // the work is interrupted, and nothing takes the job up again
	IgnoresError Mistake = "after-error" // it is told of an error, and goes on as after a success
	GivesUp      Mistake = "as-failed"
	Undoes       Mistake = "undone" // it gives the money back, and ends as after a success
	WaitsForever Mistake = "no-timeout"
	Refuses      Mistake = "refused" // it tells the client that nothing was done
	Miscomputes  Mistake = "miscomputes"
	FailsToStart Mistake = "fails-to-start"

	SkipsPayment Mistake = "unpaid"
	NeedsReturn  Mistake = "no-return"
	Races        Mistake = "race"
	MissesHook   Mistake = "missed"
	IsNotDurable Mistake = "not-durable"
	NeedsOrder   Mistake = "order"
	NeedsItsTurn Mistake = "early"
	SkipsIDs     Mistake = "late-commit"
	QueuesEarly  Mistake = "before-commit"
	AddsInSteps  Mistake = "sender"
	MixesJobs    Mistake = "two-jobs"
	CallsTwice   Mistake = "without-fault"
)

// suffix ends the name of a finding. The usual mistake for each kind of harm has none.
func (m Mistake) suffix(harm judge.Kind) string {
	usual := map[judge.Kind]Mistake{
		judge.Twice: Repeats, judge.Lost: Forgets, judge.Stuck: Abandons, judge.Wrong: Miscomputes, judge.WontStart: FailsToStart,
	}
	if m == usual[harm] {
		return ""
	}
	return "-" + string(m)
}

// byFault has the faults in which nothing fails. Each can show only one mistake.
var byFault = map[string]Mistake{
	plan.Race: Races, plan.Reordered: NeedsOrder, plan.OutOfOrder: NeedsOrder, plan.EarlyWebhook: NeedsItsTurn, plan.LateCommit: SkipsIDs,
	plan.Declined: SkipsPayment, plan.UnpaidReturn: SkipsPayment, plan.NoReturn: NeedsReturn, plan.LateWebhook: NeedsOrder,
	plan.SenderSlow: QueuesEarly, plan.SenderKilled: AddsInSteps, plan.Missed: MissesHook, plan.BrokerRestart: IsNotDurable,
}

// Leading returns the harm that shows best what has gone wrong. A wrong value beside a repeat or a loss follows from that.
func Leading(harms []judge.Difference) judge.Difference {
	return harms[max(0, slices.IndexFunc(harms, func(harm judge.Difference) bool { return harm.Kind != judge.Wrong }))]
}

// causeOf returns the cause of a run's harms.
func (d *decider) causeOf(o Outcome, harms []judge.Difference) Cause {
	return Cause{o.Fault.Route, d.mistakeOf(o, harms)}
}

func (d *decider) mistakeOf(o Outcome, harms []judge.Difference) Mistake {
	harm := Leading(harms)
	// A worker that stops waiting for a slow reply has no rival yet.
	isRival := o.Fault.IsRival && (o.Fault.Kind != plan.Slow || !o.GaveUpWaiting())
	// In a race, the second worker may simply take the first job too.
	takesBoth := o.Fault.Kind == plan.Race && harm.Kind == judge.Twice && !d.Job.IsClient &&
		(len(o.History.Calls(harm.Subject)) > len(d.Experiments.Two.Calls(harm.Subject)) || writesOf(o.History, harm.Table) > 2*writesOf(d.Experiments.Baseline, harm.Table))
	switch {
	case o.Fault.Judged.Test == judge.Alone:
		return CallsTwice
	case o.Fault.Kind == plan.NoFault.FaultName:
		return MixesJobs
	case byFault[o.Fault.Kind] != "" && !takesBoth:
		return byFault[o.Fault.Kind]
	case harm.Shape == judge.Rival:
		return Races
	case harm.Kind == judge.WontStart:
		return FailsToStart
	case harm.Shape == judge.Refused:
		return Refuses
	case harm.Shape == judge.Elsewhere:
		return Elsewhere
	case harm.Shape == judge.Undone:
		return Undoes
	case harm.Shape == judge.Failed || harm.Shape == judge.Discarded:
		return GivesUp
	case harm.Kind == judge.Twice && (isRival || takesBoth) && d.Job.MayClaim && slices.Contains(d.Experiments.Known.Keyless, harm.Subject):
		return TwoWorkers
	case harm.Kind == judge.Twice:
		return Repeats
	case harm.Kind == judge.Wrong && isRival:
		return Races
	case harm.Kind == judge.Wrong:
		return Miscomputes
	case o.Fault.Kind == plan.Silence && !o.TimedOut:
		return WaitsForever
	case d.wentOn(o):
		return IgnoresError
	case slices.ContainsFunc(harms, func(harm judge.Difference) bool { return harm.Kind == judge.Stuck }):
		return Abandons
	}
	return Forgets
}

// writesOf counts the statements that have changed a table.
func writesOf(h history.History, table string) int {
	return len(h.Where(func(op *history.Operation) bool { return plan.IsChange(op) && slices.Contains(op.Writes, table) }).Operations)
}

// Hit returns the operation that got the fault; nil if none did.
func (o Outcome) Hit() *history.Operation {
	at := slices.IndexFunc(o.History.Operations, func(op *history.Operation) bool { return op.Fault != "" })
	if at < 0 {
		return nil
	}
	return o.History.Operations[at]
}

// wentOn reports whether the worker got an error, and then did what it does after a success: it has acknowledged the
// request, or has made a change that the baseline makes after that point.
func (d *decider) wentOn(o Outcome) bool {
	hit := o.Hit()
	if hit == nil || slices.Contains([]string{plan.Killed, plan.KilledAfterReply, plan.Deployment, plan.SlowConnect}, o.Fault.Kind) {
		return false
	}
	if o.Fault.Request > 0 {
		return o.History.Any(func(op *history.Operation) bool {
			return op.Sending == o.Fault.Request && len(op.Names) > 0 && op.Status > 0 && op.Meaning() < 400
		})
	}
	later := map[string]bool{}
	for _, each := range plan.ChangesOf(d.Experiments.Baseline.Of(o.Fault.Worker), d.Job.Heartbeats) {
		later[each.Shape] = each.ID > o.Fault.Operation && (later[each.Shape] || judge.ShapeOf(each.Operation) != judge.ShapeOf(hit))
	}
	return slices.ContainsFunc(plan.ChangesOf(o.History.Of(hit.WorkerID), d.Job.Heartbeats), func(each plan.Change) bool {
		return each.ID > hit.ID && later[each.Shape] && each.Fault == "" && each.Handling != history.Receives
	})
}
