package diagnose

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
)

var publishBeforeCommit = Mistake{
	Name: "publish-before-commit",
	Why:  "$subject reaches its receiver before $other is committed, so the receiver acts on stale data",
	Fix: "commit that write first, or in the same transaction. To cover a crash between the two, " +
		"also look for unfinished rows periodically. Or have the receiver fail and retry what comes too early",
	alsoFixes: []string{"orphaned-job", "dual-write", "early-ack"},
	// A program announces a job, the receiver looks for its data, and only then the program commits that data.
	pattern: (*analysis).earlyAnnouncement,
	Page: Page{
		Summary: "A job or webhook arrives before the row that it needs is committed",
		Text: `
Suppose that your server inserts letter 7, and enqueues a job for it before the commit. A fast worker finds no
such letter and drops the job, so the letter is never sent. In the same way, a payment's webhook can arrive
before its order is committed.

Enqueue the job after the commit. To cover a crash between the two, also look for unfinished rows
periodically. Commit everything that a webhook needs before the call, and don't overwrite its work afterwards.
Or respond with a 5xx to a webhook that is too early. Don't just delay the job by a second: a commit can take
longer.`,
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

// earlyAnnouncement returns the diagnosis if a program was held right after an announcement, and its receiver has
// looked for data that the program committed only later. Otherwise it returns nil.
func (r *analysis) earlyAnnouncement() *Diagnosis {
	if !r.wasHeld() || r.anomaly.Kind == oracle.Twice {
		return nil
	}
	announcement := last(r.changes, r.isMadeBeforeFault)
	if announcement == nil || announcement.TakesJob() {
		return nil
	}
	receiver, since := r.receiverOf(announcement)
	for _, commit := range r.changes {
		if commit.WorkerID != announcement.WorkerID || commit.Reply.Sequence <= r.holdEnd() {
			continue
		}
		decisive := last(r.changes, func(c *change) bool { return c.affects(r.anomaly) })
		if r.anomaly.Kind == oracle.Wrong && decisive != nil && decisive.ID > commit.ID {
			continue // the wrong value comes from later work, which could see this commit
		}
		for _, write := range commit.statements {
			lookup := first(r.History.Operations, func(op *history.Operation) bool {
				isBetween := op.Request.Sequence > since && op.Replied() && op.Reply.Sequence <= r.holdEnd()
				isByReceiver := op.Worker == receiver && op != r.target && op.ID != write.ID
				return isBetween && isByReceiver && slices.ContainsFunc(write.Writes, op.Mentions)
			})
			if lookup != nil {
				return matched(
					announcement.firstWrite(),
					lookup,
					commit.Operation,
				).between(announcement.firstWrite(), write)
			}
		}
	}
	return nil
}

// receiverOf returns the worker that has consumed what c announces, and the sequence number from which it knew of it.
// The announcement is a message, a call that triggers a webhook, or a new row that is changed during the hold.
func (r *analysis) receiverOf(c *change) (worker string, since int) {
	mayTriggerWebhook := c.Call != nil && r.RunKind == oracle.AnyOrder
	for _, op := range r.History.Operations {
		switch {
		case op.TakesJob() && op.To == c.To && !c.Transactional && op.Reply.Sequence > c.Request.Sequence:
			return op.Worker, op.Reply.Sequence
		case op.Kind == history.PeerCall && mayTriggerWebhook && r.isDuringHold(op) && succeeded(op):
			return op.To, op.Request.Sequence
		}
	}
	if slices.ContainsFunc(r.meanwhile(), func(op *history.Operation) bool { return op.Sending > 0 }) {
		return "", 0 // a concurrent request needs no announcement
	}
	for _, added := range items.Filter(c.effects, func(e history.Effect) bool { return e.Before == nil }) {
		consumer := first(r.changes, func(other *change) bool {
			changesIt := func(e history.Effect) bool { return isSameRow(e, added) }
			return r.isDuringHold(other.Operation) && slices.ContainsFunc(other.effects, changesIt)
		})
		if consumer != nil {
			return consumer.Worker, c.Reply.Sequence
		}
	}
	return "", 0
}
