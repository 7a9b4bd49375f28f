package verdict

import (
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/plan"
)

// This file reruns races that may have passed by luck. For example, a transfer runs "update accounts" in two threads.
// The breakpoint holds whichever arrives first, which depends on scheduling, so one passing run is not enough.

// isHoldAmbiguous reports whether thread scheduling may have decided which operation a race test blocked. That happens
// if one worker sent two similar operations at once, such as "update accounts" from two threads.
func (o Outcome) isHoldAmbiguous(heartbeats planner.Heartbeats) bool {
	ops, steps := o.History.Operations, o.History.Steps
	at := slices.IndexFunc(ops, func(op *history.Operation) bool { return op.ID == o.Held })
	if o.Fault.Family != planner.Race || at < 0 {
		return false
	}
	for i, s := range slices.Backward(steps) {
		if s.Kind == "breakpoint" {
			steps = steps[i+1:]
			break
		}
	}
	held, next := ops[at], slices.IndexFunc(steps, func(s history.Step) bool { return s.Kind != "wait" })
	return next >= 0 && slices.ContainsFunc(ops[at+1:], func(op *history.Operation) bool {
		isBeforeNextStep := op.Request.Sequence <= steps[next].After
		hasSameEnds := op.WorkerID == held.WorkerID && op.To == held.To
		if !isBeforeNextStep || !hasSameEnds {
			return false
		}
		return planner.LabelOf(op) == planner.LabelOf(held) && !op.Reply.Idle && !heartbeats.Has(op)
	})
}

// firstThatFails reruns a race that passed, up to maxTries runs in total. It returns the first failing run, or o if all
// pass.
func (d *decider) firstThatFails(o Outcome) (_ Outcome, isFinal bool) {
	for n := 2; n <= maxTries; n++ {
		w := RunRequest{Key: fmt.Sprint("run ", n, " of ", o.Fault.Key), Fault: o.Fault.Key}
		again, isFinal := d.outcomeOf(o.Fault, w)
		if !isFinal || again.Inconclusive == "" && len(again.Open()) > 0 {
			return again, isFinal
		}
	}
	return o, true
}

// hasTakenBoth reports whether the first worker in a race also took the second job, on a spare thread or by
// prefetching. The second worker then stayed idle, and an in-process mutex may have hidden the race. It returns false
// for a worker that serves requests, since that worker cannot be paused.
func (d *decider) hasTakenBoth(o Outcome) bool {
	if o.Fault.Family != planner.Race || o.NotTested != "" {
		return false
	}
	h := o.History
	first := history.WorkerID{Worker: o.Fault.Origin, Incarnation: 1}
	second := history.WorkerID{Worker: plan.SecondOf(o.Fault.Origin), Incarnation: 1}
	hasSecond := slices.ContainsFunc(h.Workers, func(w history.Worker) bool { return w.WorkerID == second })
	isRequestToFirst := func(op *history.Operation) bool { return op.Kind == history.PeerCall && op.To == first.Worker }
	if !hasSecond || h.Any(isRequestToFirst) {
		return false
	}
	inBackground, seen := map[string]bool{}, map[string]bool{}
	for _, op := range d.Calibration.Restart.Operations {
		inBackground[op.Shape()] = inBackground[op.Shape()] || !op.Reply.Idle
	}
	held, release := o.HeldFor()
	work := h.Where(func(op *history.Operation) bool {
		isEarlyChange := op.Request.Sequence <= release.After && planner.IsChange(op)
		return isEarlyChange && !op.Has(history.CommitName) && !inBackground[op.Shape()]
	})
	return len(work.Of(second).Operations) == 0 && work.Of(first).Any(func(op *history.Operation) bool {
		isAgain := seen[op.Shape()]
		seen[op.Shape()] = true
		isForOtherJob := isAgain || op.Reply.Sequence > release.Event
		return op.ID != held.ID && op.Reply.Sequence <= release.After && isForOtherJob
	})
}

// withPause reruns a race with the first worker paused, so that the second worker must take the other job. It returns o
// if that run passes too.
func (d *decider) withPause(o Outcome) (_ Outcome, isFinal bool) {
	w := RunRequest{Key: "paused " + o.Fault.Key, Fault: o.Fault.Key, RunOptions: planner.RunOptions{Paused: true}}
	again, isFinal := d.outcomeOf(o.Fault, w)
	if !isFinal || !again.Passes {
		return again, isFinal
	}
	return o, true
}

// mayBeDecidedInProcess reports whether the run has a hold for which history.Hold.MayBeDecidedInProcess is true.
func (o Outcome) mayBeDecidedInProcess() bool {
	_, hold, exists := o.History.Release()
	return o.Problem == "" && exists && hold.MayBeDecidedInProcess()
}

// withSecondServer reruns a race with the concurrent request routed to a second instance of the server.
func (d *decider) withSecondServer(o Outcome) (_ Outcome, isFinal bool) {
	options := planner.RunOptions{SecondServer: true}
	w := RunRequest{Key: "second server " + o.Fault.Key, Fault: o.Fault.Key, RunOptions: options}
	again, isFinal := d.outcomeOf(o.Fault, w)
	if isFinal && again.Inconclusive != "" && again.WasHeld && again.stoppedAt() == "start" {
		again.Inconclusive, again.NotTested, again.IsImpossible = "", cannotStartSecond, true
	}
	return again, isFinal
}

// timedOutDuringHold reports whether the held worker timed out before the concurrent work finished. If its Redis client
// waits 3 s and the other job takes 5 s, the run tested a lost reply instead of a race. Faults that deliberately let
// time pass are excluded.
func (o Outcome) timedOutDuringHold() bool {
	hasGivenUp := slices.ContainsFunc(o.History.Steps, func(s history.Step) bool { return s.GivenUp })
	return o.Fault.Family.Overlaps() && !o.Fault.NeedsClock && hasGivenUp
}

// withBriefHold reruns a race in which the blocked worker timed out, and blocks it for less time. If the worker still
// times out, the race is marked as not tested.
func (d *decider) withBriefHold(o Outcome) (_ Outcome, isFinal bool) {
	w := RunRequest{Key: "brief " + o.Fault.Key, Fault: o.Fault.Key, RunOptions: planner.RunOptions{Brief: true}}
	again, isFinal := d.outcomeOf(o.Fault, w)
	if isFinal && again.Passes && again.timedOutDuringHold() {
		const why = "your program times out before the concurrent work is done"
		again.NotTested = "a race at " + o.Fault.Event + ", as " + why
	}
	return again, isFinal
}
