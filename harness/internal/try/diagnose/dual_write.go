package diagnose

import (
	"cmp"

	"lostreply/harness/history"
)

var dualWrite = Mistake{
	Name: "dual-write",
	Why:  "$subject takes effect, and after an interruption nothing records what is left to do",
	Fix: "keep $missing pending in a status or an outbox, from the first step until it has succeeded. Finish " +
		"pending work from there, and make each step idempotent",
	alsoFixes:         []string{"check-then-act", "expired-lease"},
	LosesOrDuplicates: true,
	// A change takes effect, and the attempt ends before a change in another system.
	pattern: func(r *analysis) *Diagnosis {
		done, missing := r.halves()
		if done == nil || r.isOneStore(done, missing) || r.duplicate != nil && done.To == missing.To {
			return nil
		}
		if r.loss != nil {
			done = r.trigger()
		}
		return r.halfDone(done, missing)
	},
	Page: Page{
		Summary: "Two systems must both change, and an interruption leaves only one changed",
		Text: `
Suppose that your worker marks an order of 49 EUR as paid, and crashes before it emails the receipt. Nothing
records that the email is pending, so it is never sent. No transaction covers both systems.

Record the pending email in the same transaction as the order (a transactional outbox). Retry it from there,
and mark it as done only after the response. If the call comes first, record beforehand that the work has
started, and finish such work later. Make each step idempotent, for example by storing the order's id with
each change. Swapping the two steps only moves the gap.`,
		Case: "traps/mail-after-done",
		Broken: `
db.execute("update orders set status = 'paid' where id = %s", [id])
# the receipt waits in memory, so a crash loses it
threading.Timer(5, call, ["api.sendgrid.com", "/v3/mail/send", {"subject": "receipt"}]).start()`,
		Fixed: `
db.execute(
    "update orders set status = 'paid', mail_at = now() + interval '5 seconds' where id = %s and status = 'due'",
    [id])
…
with db.transaction():
    for (id,) in db.execute(
        "select id from orders where status = 'paid' and mail_at < now() for update skip locked"
    ).fetchall():
        call("api.sendgrid.com", "/v3/mail/send", {"subject": "receipt"})
        db.execute("update orders set status = 'mailed' where id = %s", [id])`,
		Incident: `
Archimedes took a payment and then queued the job, so a failure in between left the payer with nothing.
https://github.com/aprin-labs/archimedes/issues/1441`,
	},
}

// trigger returns the first half of a dual write: the change that should have led to the missing work, such as marking
// an order as paid before emailing its receipt. If a client has already received a successful response, it is the last
// transaction of that client's request.
func (r *analysis) trigger() *change {
	isEarlierRequest := func(op *history.Operation) bool { return op.Sending > 0 && op.ID < r.target.ID }
	request := last(r.History.Operations, isEarlierRequest)
	hadSuccess := request != nil && succeeded(request) && request.Reply.Sequence <= r.loss.done.Reply.Sequence
	if !hadSuccess || !r.loss.done.Transactional {
		return r.loss.done
	}
	return cmp.Or(last(r.changes, func(c *change) bool {
		return c.WorkerID == r.target.WorkerID && c.Transactional && history.IsServing(c.Operation, request)
	}), r.loss.done)
}

// halves returns the last change before an interruption, and the baseline change that it prevented, or two nils. The
// result is that the second is lost, or that the first is duplicated.
func (r *analysis) halves() (done, missing *change) {
	if marker := r.doneMarker(); marker != nil {
		return r.duplicate.first, marker
	}
	if r.isHalfDone() && !r.loss.done.TakesJob() { // taking a job from a queue is no part of its work
		return r.loss.done, r.loss.missing
	}
	return nil, nil
}

// halfDone returns the diagnosis of an attempt that ended between two changes.
func (r *analysis) halfDone(done, missing *change) *Diagnosis {
	d := matched(done.firstWrite(), r.target).about(done.firstWrite())
	if r.duplicate != nil {
		d = matched(r.pair()...).about(r.original())
	}
	d.Missing = missing.statement(r.anomaly.Table)
	return d
}
