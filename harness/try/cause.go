package try

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/judge"
)

// cause is what a developer would change. The runs with one cause are one finding, whatever they harm: see isShared.
type cause struct {
	// Route is the name of the job, and the request at which it happens if the job has several.
	Route   string
	Mistake mistake
}

// isShared reports whether runs with these causes and harmed subjects have the same mistake. Work that is repeated
// together has one mistake. But if one fault repeats only a charge, and another only a debit, each needs its own fix.
func isShared(a, b cause, subjects, others []string) bool {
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
	race: races, reordered: needsOrder, outOfOrder: needsOrder, earlyWebhook: needsItsTurn, lateCommit: skipsIDs,
	senderSlow: queuesEarly, senderKilled: addsInSteps, missed: missesHook,
}

// isRival reports whether a fault lets a second worker or request do the same work at the same time.
func (f fault) isRival() bool {
	return slices.Contains([]string{secondWorker, frozen, slow, slowCallee, doubleClick, overlap, race}, f.name) ||
		f.name == redelivered && f.phase == history.Request
}

// leading returns the harm that shows best what has gone wrong. A wrong value beside a repeat or a loss follows from that.
func leading(harms []judge.Difference) judge.Difference {
	return harms[max(0, slices.IndexFunc(harms, func(d judge.Difference) bool { return d.Kind != judge.Wrong }))]
}

// causeOf returns the cause of a run's harms.
func (t *trial) causeOf(o *outcome, harms []judge.Difference) cause {
	return cause{t.job.prefix("-") + t.routeOf(o.point), t.mistakeOf(o, harms)}
}

func (t *trial) mistakeOf(o *outcome, harms []judge.Difference) mistake {
	d := leading(harms)
	// A worker that stops waiting for a slow reply has no rival yet.
	isRival := o.isRival() && (o.name != slow || !o.gaveUpWaiting())
	// In a race, the second worker may simply take the first job too.
	takesBoth := o.name == race && d.Kind == judge.Twice && !t.job.requests &&
		(len(o.History.Calls(d.Subject)) > len(t.baseline.Two.Calls(d.Subject)) || writesOf(o.History, d.Table) > 2*writesOf(t.clean(), d.Table))
	// A claim is a mistake of its own only if the worker keeps its jobs in a store. A client or a broker just repeats.
	mayClaim := !t.job.requests && slices.ContainsFunc(t.points, func(p point) bool { return p.place == atWrite }) &&
		!t.clean().Any(func(op *history.Operation) bool { return op.Handling == history.Receives })
	switch {
	case o.test == judge.Alone:
		return callsTwice
	case o.name == noFault.name:
		return mixesJobs
	case byFault[o.name] != "" && !takesBoth:
		return byFault[o.name]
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
	case d.Shape == judge.Failed:
		return givesUp
	case d.Kind == judge.Twice && (isRival || takesBoth) && mayClaim && slices.Contains(t.baseline.Known.Keyless, d.Subject):
		return twoWorkers
	case d.Kind == judge.Twice:
		return repeats
	case d.Kind == judge.Wrong && isRival:
		return races
	case d.Kind == judge.Wrong:
		return miscomputes
	case o.name == silence && !o.timedOut:
		return waitsForever
	case t.wentOn(o):
		return ignoresError
	case slices.ContainsFunc(harms, func(d judge.Difference) bool { return d.Kind == judge.Stuck }):
		return abandons
	}
	return forgets
}

// writesOf counts the statements that have changed a table.
func writesOf(h history.History, table string) int {
	return len(h.Where(func(op *history.Operation) bool { return isChange(op) && slices.Contains(op.Writes, table) }).Operations)
}

// hit returns the operation that got the fault; nil if none did.
func (o *outcome) hit() *history.Operation {
	at := slices.IndexFunc(o.History.Operations, func(op *history.Operation) bool { return op.Fault != "" })
	if at < 0 {
		return nil
	}
	return o.History.Operations[at]
}

// wentOn reports whether the worker got an error, and then did what it does after a success: it has acknowledged the
// request, or has made a change that the baseline makes after that point.
func (t *trial) wentOn(o *outcome) bool {
	hit := o.hit()
	if hit == nil || slices.Contains([]string{killed, killedAfterReply, deployment, slowConnect}, o.name) {
		return false
	}
	if o.inRequest {
		return o.History.Any(func(op *history.Operation) bool {
			return op.Sending == o.request.Sending && len(op.Names) > 0 && op.Status > 0 && op.Status < 400
		})
	}
	later := map[string]bool{}
	for _, each := range changesOf(t.clean().Of(o.WorkerID), t.heartbeats) {
		later[each.shape] = each.ID > o.ID && (later[each.shape] || judge.ShapeOf(each.Operation) != judge.ShapeOf(hit))
	}
	return slices.ContainsFunc(changesOf(o.History.Of(hit.WorkerID), t.heartbeats), func(each change) bool {
		return each.ID > hit.ID && later[each.shape] && each.Fault == "" && each.Handling != history.Receives
	})
}
