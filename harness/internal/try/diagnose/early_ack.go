package diagnose

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

var earlyAck = Mistake{
	Name: "early-ack",
	Why:  "the $job counts as delivered before it is done or stored, so nobody sends it again",
	Fix: "keep the $job in a durable store until it is done: respond or acknowledge only after the commit, and " +
		"requeue it if its worker dies. Make the work idempotent",
	alsoFixes: []string{"no-retry"},
	// The job is acknowledged, popped or answered with a success, and the attempt ends before the work is done.
	pattern: func(r *analysis) *Diagnosis {
		if ack := r.acknowledgement(); ack != nil {
			return matched(ack, r.target)
		}
		return nil
	},
	Page: Page{
		Summary: "Work is acknowledged before it is done or durably stored",
		Text: `
Suppose that your worker receives an order of 49 EUR from SQS, deletes the message, and crashes before the
charge. The order is never redelivered. The same happens if you pop a job from a Redis list, or respond with
200 before you commit it.

Acknowledge only after the work is done or committed, and make the work idempotent. Until then, keep the job
in its store, and requeue it if its worker dies. With RabbitMQ, use durable queues, persistent messages,
publisher confirms and manual acknowledgements. Don't rely on an error handler to requeue the job: a killed
process runs no handler.`,
		Case: "frameworks/aws-sdk-deletes-first",
		Broken: `
await sqs.deleteMessage({ QueueUrl, ReceiptHandle })
await charge(JSON.parse(Body))`,
		Fixed: `
await charge(JSON.parse(Body))
await sqs.deleteMessage({ QueueUrl, ReceiptHandle })`,
		Incident: `
Celery acknowledged tasks that still waited for its pool, so a killed worker lost them all.
https://github.com/celery/celery/issues/14`,
	},
}

// acknowledgement returns the operation after which an interrupted job existed only in memory although its sender
// considered it delivered, such as an ack, a pop or a 200 response. It returns nil if there is none.
func (r *analysis) acknowledgement() *history.Operation {
	if !r.reacts(stops) {
		return nil
	}
	own := items.Filter(r.History.Operations, func(op *history.Operation) bool {
		isFinished := op.Replied() && op.Reply.Sequence <= r.step.After
		return op.WorkerID == r.target.WorkerID && (op == r.target || isFinished)
	})
	takesJob := func(op *history.Operation) bool {
		return op.TakesJob() || op == r.target && op.Handling == history.Receives
	}
	taken := last(own, takesJob)
	if taken == nil {
		return r.earlySuccess()
	}
	acknowledges := func(op *history.Operation) bool {
		return op.Handling == history.Acknowledges && op.ID > taken.ID && op.Replied()
	}
	if ack := last(own, acknowledges); ack != nil {
		return ack
	}
	mayBeForgotten := !r.isKeptBy(taken.To) || taken == r.target && taken.Handling != ""
	if mayBeForgotten && !r.isTakenAgain() {
		return taken
	}
	return nil
}

// isKeptBy reports whether a store still had the job at the fault, as the baseline later removes or updates it there. A
// key that is only created after the fault, such as a reservation after a pop, has kept nothing.
func (r *analysis) isKeptBy(store string) bool {
	isCreated := map[string]bool{}
	for _, c := range items.Filter(r.remaining(), func(c *change) bool { return c.To == store }) {
		if len(c.effects) == 0 || c.Handling != "" {
			return true
		}
		for _, e := range c.effects {
			if e.Before == nil {
				isCreated[e.Object] = true
			} else if !isCreated[e.Object] {
				return true
			}
		}
	}
	return false
}

// earlySuccess returns the last request to the faulted program, provided that it got a successful response before the
// fault and nothing was committed between the request and the fault. Otherwise it returns nil.
func (r *analysis) earlySuccess() *history.Operation {
	request := last(r.History.Operations, func(op *history.Operation) bool {
		return r.isRequestToTarget(op) && op.MayChange() && op.ID < r.target.ID
	})
	if request == nil || !succeeded(request) || request.Reply.Sequence > r.step.After {
		return nil
	}
	savesJob := func(c *change) bool { return c.ID > request.ID && r.precedesFault(c) && c.Call == nil }
	if slices.ContainsFunc(r.changes, savesJob) {
		return nil
	}
	return request
}
