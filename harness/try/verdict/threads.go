package verdict

import (
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/try/plan"
)

// Suppose that a transfer books its two sides in two threads, each with "update accounts". A race holds the first of these that arrives, and
// only the program's threads decide which one that is. So one run that passes is not enough.

// hasTwin reports whether a race could as well have held another request: its worker has sent one like the held one, before
// any further step.
func (o Outcome) hasTwin(heartbeats map[string]bool) bool {
	ops, steps := o.History.Operations, o.History.Steps
	at := slices.IndexFunc(ops, func(op *history.Operation) bool { return op.ID == o.Held })
	if o.Fault.Kind != plan.Race || at < 0 {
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
		return op.Request.Sequence <= steps[next].After && op.WorkerID == held.WorkerID && op.To == held.To && plan.LabelOf(op) == plan.LabelOf(held) &&
			!op.Reply.Idle && !heartbeats[op.Shape()]
	})
}

// firstThatFails runs a race again that has passed, up to maxTries in all. If none of those fails, it returns the given outcome.
func (d *decider) firstThatFails(o Outcome) (_ Outcome, isFinal bool) {
	for n := 2; n <= maxTries; n++ {
		again, isFinal := d.outcomeOf(o.Fault, Wish{Key: fmt.Sprint("run ", n, " of ", o.Fault.Key), Fault: o.Fault.Key})
		if !isFinal || again.Doubt == "" && len(again.Open()) > 0 {
			return again, isFinal
		}
	}
	return o, true
}
