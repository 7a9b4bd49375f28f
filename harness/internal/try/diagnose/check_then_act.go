package diagnose

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
)

var checkThenAct = Mistake{
	Name: "check-then-act",
	Why:  "one side acts on $subject, and misses a concurrent write by the other side",
	Fix: "on both sides, hold one exclusive lock from before that read until the commit (in SQL: for update, on a row " +
		"that exists). Or let one atomic write decide, such as a unique insert, and expect its conflict",
	scope: faultedJob | interleavedJobs,
	// One side reads, the other commits a write to the same data, and the first one then writes.
	pattern: func(r *analysis) *Diagnosis {
		stale := r.staleRead()
		if stale == nil || !r.mayFollowFromStaleRead() {
			return nil
		}
		shown := []*history.Operation{stale.read, stale.sameRead, stale.act}
		if r.duplicate != nil {
			shown = append(shown, r.pair()...)
		}
		return matched(append(shown, stale.write)...).about(stale.read)
	},
	Page: Page{
		Summary: "Two workers pass the same check before either has committed its change",
		Text: `
Suppose that two workers receive the same payment of 49 EUR concurrently. Each checks that it is not booked
yet, and then books it, so the account gets 98 EUR. In the same way, two buyers get the last seat.

Lock a shared row with select … for update before the check, and hold the lock until the commit. To claim jobs
from a table, add skip locked. If there is no row yet, insert it first under a unique index, and treat a
conflict as a normal result. A transaction alone does not help: at the default isolation levels, both still
pass the check.`,
		Case: "frameworks/sqs-inbox-without-lock",
		Broken: `
is_new = not run("select 1 from inbox where event = %s", event["event"])
if is_new:
    run("update accounts set balance = balance + %s where name = 'ann'", event["cents"])
    run("insert ignore into inbox values (%s)", event["event"])
…
db.commit()`,
		Fixed: `
create table inbox (event varchar(20) primary key);
…
is_new = run("insert ignore into inbox values (%s)", event["event"])
if is_new:
    run("update accounts set balance = balance + %s where name = 'ann'", event["cents"])
…
db.commit()`,
		Incident: `
AutoGPT checked a top-up before it took the lock, so two requests at once could both credit it.
https://github.com/Significant-Gravitas/AutoGPT/pull/10672`,
	},
}

func violatesUniqueness(op *history.Operation) bool {
	return slices.Contains(
		[]string{"23505", "23000", "1062", "11000"},
		op.Reply.ErrorCode,
	) // PostgreSQL, MySQL, MongoDB
}

// mayFollowFromStaleRead reports whether the anomaly is of a kind that a race causes: duplicated work, a violation of a
// unique index (as opposed to a deadlock), or any result of two jobs.
func (r *analysis) mayFollowFromStaleRead() bool {
	if r.anomaly.Shape == oracle.ConcurrencyError {
		return r.History.Any(violatesUniqueness)
	}
	return r.duplicate != nil || r.RunKind != oracle.OneJob
}
