package diagnose

import "lostreply/harness/history"

var noCheckpoint = Mistake{
	Name: "no-checkpoint",
	Why:  "the worker does not record that $subject succeeded, so after an error or a restart it starts over",
	Fix: "mark each call as done right after it, and skip those that are done. " +
		"Keep its row locked from that check until the commit",
	alsoFixes: []string{"blind-retry", "check-then-act", "no-deduplication"},
	// A call succeeds, the attempt ends at a later step, and the next one repeats the call.
	pattern: func(r *analysis) *Diagnosis {
		if !r.startsOver() {
			return nil
		}
		return matched(r.pair()...).about(r.original())
	},
	Page: Page{
		Summary: "A batch does not record its progress, and starts over",
		Text: `
Suppose that your worker emails a newsletter to 1,000 subscribers, and the mail server fails after 900. The
worker has not recorded its progress, so it starts over, and 900 people get the email twice. A restart has the
same effect.

Mark each email as sent right after sending it, and skip those already sent. Hold a lock from that check until
the commit, so that a second worker can't send it too. Then only the one email in flight can be duplicated.
Don't keep the progress in memory, or in one transaction around the whole batch: a crash loses both.`,
		Case: "incidents/batch-starts-over",
		Broken: `
for person, address in people:
    smtp.sendmail("news@example.com", address, f"To: {address}\r\nSubject: {subject}\r\n\r\nHello!")
db.execute("update campaigns set status = 'finished' where id = %s", [campaign])`,
		Fixed: `
db.execute("select pg_advisory_lock(1)")  # one sender at a time
…
people = db.execute("select id, address from subscribers where id > %s order by id", [reached]).fetchall()
…
for person, address in people:
    smtp.sendmail("news@example.com", address, f"To: {address}\r\nSubject: {subject}\r\n\r\nHello!")
    db.execute("update campaigns set reached = %s where id = %s", [person, campaign])
db.execute("update campaigns set status = 'finished' where id = %s", [campaign])`,
		Incident: `
A listmonk campaign started over after an error, and mailed earlier subscribers again.
https://github.com/knadh/listmonk/issues/2313`,
	},
}

// startsOver reports whether an interrupted program repeated a call that it had seen succeed.
//
// After a redelivered request or message, that counts only if the first attempt was interrupted at a call, since
// deduplicating whole requests would not help then. It does not count if the redelivery created a second order, because
// the calls then belong to that order.
func (r *analysis) startsOver() bool {
	if !r.isSequential() || r.duplicate.second.Call == nil || r.target == nil {
		return false
	}
	if r.duplicate.extra == 0 { // the call took the place of another, as when a retry goes to the wrong recipient
		return false
	}
	isInterruptedAtCall := r.target.WorkerID == r.duplicate.first.WorkerID && r.target.Kind == history.ServiceCall
	return r.duplicate.resent == nil || isInterruptedAtCall && !r.followsExtraWrite()
}
