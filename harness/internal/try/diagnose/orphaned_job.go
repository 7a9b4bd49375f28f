package diagnose

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
)

var orphanedJob = Mistake{
	Name:      "orphaned-job",
	Why:       "the $job is marked as in progress, and nothing resumes it after an interruption",
	Fix:       "look for ${job}s that stay in this state too long, and resume them. First make each step idempotent",
	alsoFixes: []string{"no-retry"},
	// A worker claims the job, the attempt ends, and nobody takes the job again.
	pattern: func(r *analysis) *Diagnosis {
		if claim := r.claim(); claim != nil {
			return matched(claim.statement(r.anomaly.Table), r.target)
		}
		return nil
	},
	Page: Page{
		Summary: "A job is marked as in progress, and nothing resumes it after a crash",
		Text: `
Suppose that your worker marks a payment of 49 EUR as assigned, and is killed before it books it. After the
restart, it looks only for pending payments. This one stays assigned forever, and no error is reported.

Record when each job was claimed. Look for jobs that stay in that state too long, and resume them. First make
each step idempotent, because part of the work may be done. Don't rely on a finally block, which a killed
process never runs. And don't reset all jobs at startup: other workers may still be processing theirs.`,
		Case: "applications/claim-among-many-writes",
		Broken: `
update messages set status = 'assigned', taken_at = now()
  where status = 'pending'
  returning *`,
		Fixed: `
update messages set status = 'assigned', taken_at = now()
  where status = 'pending'
    or status = 'assigned' and taken_at < now() - interval '1 minute'
  returning *
…
insert into ledger values ($1) on conflict do nothing`,
		Incident: `
In Redash, the query of a killed worker stayed started, and blocked each later refresh.
https://github.com/getredash/redash/issues/5801`,
	},
}

// claim returns the change that put an interrupted job into the state in which it is stuck, or nil. In the baseline,
// the same program moves the job out of that state.
func (r *analysis) claim() *change {
	if !r.isHalfDone() {
		return nil
	}
	own := items.Filter(r.changes, func(c *change) bool { return r.isMadeBeforeFault(c) && r.isOfAttempt(c) })
	for _, anomaly := range items.Filter(r.Anomalies, func(anomaly oracle.Anomaly) bool { return anomaly.Kind == oracle.Stuck }) {
		movesJob := func(c *change) bool { return c.affects(anomaly) || c.writes(anomaly.Table) }
		if claim := last(own, movesJob); claim != nil && slices.ContainsFunc(r.remaining(), movesJob) {
			return claim
		}
	}
	if r.isTakenAgain() { // so the queue has resumed it
		return nil
	}
	return last(own, func(c *change) bool { return c.TakesJob() })
}

// isTakenAgain reports whether a worker has taken a job from a queue after the fault.
func (r *analysis) isTakenAgain() bool {
	return r.History.Any(func(op *history.Operation) bool { return op.ID > r.target.ID && op.TakesJob() })
}

// leavesLock reports whether the anomaly is a leftover key that the faulted program only creates and deletes, such as a
// lock. Such a key is neither an orphaned job nor half-finished work.
func (r *analysis) leavesLock() bool {
	uses := r.affecting(r.expected)
	if r.anomaly.Kind != oracle.Stuck || len(uses) != 2 {
		return false
	}
	for _, c := range uses {
		changesOneKey := len(c.effects) == 1 && c.effects[0].Kind == history.KeyEffect
		if !changesOneKey || c.TakesJob() || c.Worker != r.target.Worker {
			return false
		}
	}
	return uses[0].effects[0].Before == nil && uses[1].effects[0].After == nil
}
