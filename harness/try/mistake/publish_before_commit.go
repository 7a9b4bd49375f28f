package mistake

import (
	"lostreply/harness/history"
	"lostreply/harness/judge"
)

var publishBeforeCommit = Mistake{
	Name:  "publish-before-commit",
	mends: []string{"orphaned-job", "dual-write", "early-ack"},
	check: func(r *run) *Diagnosis {
		if r.harm.Kind == judge.Twice {
			return nil
		}
		if shown := r.overtaking(); shown != nil {
			return r.advise(
				"the job is queued before its transaction commits, so a quick worker finds nothing",
				"queue it after the commit. For a crash between the two, also queue unfinished rows again from time to time",
				shown...)
		}
		isReplyHeld := r.wasHeld() && r.wasDone() && r.hit.Call != nil
		if !isReplyHeld || r.Test != judge.AnyOrder {
			return nil
		}
		if len(r.remaining()) == 0 || r.overwrite() != nil {
			return nil
		}
		isAcknowledged := func(op *history.Operation) bool { return op.Kind == history.PeerCall && succeeded(op) }
		webhook := first(r.meanwhile(), isAcknowledged)
		if webhook == nil {
			return nil
		}
		return r.advise(
			"the webhook comes before the worker has saved what it is about, and is acknowledged all the same",
			"commit all that the webhook needs before the call, and don't overwrite its work afterwards. Or reply with a 5xx to one that is too early",
			r.hit,
			webhook,
		)
	},
	Page: Page{
		Summary: "A job or webhook arrives before the row that it needs is committed",
		Text: `
Suppose that your server inserts letter 7, and queues a job for it before the commit. A quick worker finds no
such letter, and drops the job. The letter is never sent. In the same way, a payment's webhook can arrive
before its order is saved.

Queue the job after the commit. For a crash between the two, also look for unfinished rows from time to time.
Commit all that a webhook needs before the call, and don't overwrite its work afterwards. Or reply with a 5xx
to one that is too early. Don't just delay the job by a second. A commit can take longer.`,
		Case: "incidents/enqueue-before-commit",
		Broken: `
with db.transaction():
    (letter,) = db.execute("insert into letters (address) values (%s) returning id", [address]).fetchone()
    queue.lpush("letters", letter)`,
		Fixed: `
with db.transaction():
    (letter,) = db.execute("insert into letters (address) values (%s) returning id", [address]).fetchone()
queue.lpush("letters", letter)
…
def work():
    …
    # letters whose sender died between the commit and the push
    for (letter,) in db.execute("select id from letters where status = 'new'").fetchall():
        post(letter)`,
		Incident: `
AWX queued a task inside a transaction, so the worker found no row and the notification stayed pending.
https://github.com/ansible/awx/issues/2336`,
	},
}

// overtaking returns a message that was sent inside a transaction, a query with which its receiver has looked for the
// transaction's rows before the COMMIT, and that COMMIT; or nil.
func (r *run) overtaking() []*history.Operation {
	for _, commit := range filter(r.changes, func(c *change) bool { return len(c.statements) > 1 }) {
		message := last(r.changes, func(c *change) bool {
			isToOtherStore := c.WorkerID == commit.WorkerID && c.Kind == history.Query && c.To != commit.To
			isInside := c.ID > commit.statements[0].ID && c.ID < commit.ID
			return isToOtherStore && isInside
		})
		if message == nil {
			continue
		}
		taken := first(r.History.Operations, func(op *history.Operation) bool {
			return op.TakesJob() && op.To == message.To && op.Reply.Sequence > message.Request.Sequence
		})
		if taken == nil {
			continue
		}
		looksTooEarly := func(op *history.Operation) bool {
			isByReceiver := op.WorkerID == taken.WorkerID && op.Request.Sequence > taken.Reply.Sequence
			isBeforeCommit := op.To == commit.To && op.Replied() && op.Reply.Sequence < commit.Reply.Sequence
			if !isByReceiver || !isBeforeCommit {
				return false
			}
			return sessionOf(op) != sessionOf(commit.Operation) && commit.writes(op.Object)
		}
		if lookup := first(r.History.Operations, looksTooEarly); lookup != nil {
			return []*history.Operation{message.Operation, lookup, commit.Operation}
		}
	}
	return nil
}
