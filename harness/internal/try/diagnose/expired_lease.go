package diagnose

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
)

var expiredLease = Mistake{
	Name: "expired-lease",
	Why:  "the lease from $subject expires, a second attempt takes over, and the first one continues",
	Fix: "renew the lease while the $job runs, and check that it is still held before each call. " +
		"Commit a result only if this attempt still owns the $job, checked in the same transaction",
	// An attempt stores a claim with an expiry and is held. A second one waits, and then makes the same claim.
	pattern: func(r *analysis) *Diagnosis {
		if r.duplicate == nil || !r.duplicate.overlaps || r.ofTwoJobs() {
			return nil
		}
		for _, claim := range items.Filter(r.changes, r.isMadeBeforeFault) {
			if takeover := r.takeoverOf(claim); takeover != nil && r.expires(claim) {
				return matched(append(r.pair(), takeover.firstWrite())...).about(claim.firstWrite())
			}
		}
		return nil
	},
	Page: Page{
		Summary: "A slow worker continues after another one has taken over its job",
		Text: `
Suppose that your worker claims a report with a 30-minute lease, and needs 40 minutes to build it. The lease
expires, and a second worker claims the report. The first one does not notice, so both post it to Slack.

Renew the lease while the job runs, and check that you still hold it before each call. Commit a result only if
you still own the job, and check that in the same transaction. Also send an idempotency key, if the service
supports one. A longer lease only makes the problem rarer, and delays recovery after a crash.`,
		Case: "incidents/lease-outlived",
		Broken: `
figures = requests.get("https://metrics.example/summary", timeout=7200)  # the slow part
…
requests.post("https://slack.com/api/chat.postMessage", timeout=20,
              …`,
		Fixed: `
RENEW = "update reports set leased_until = now() + interval '30 minutes' where id = %s and owner = %s"
…
figures = requests.get("https://metrics.example/summary", timeout=7200)  # the slow part
…
if not db.execute(RENEW, [report, me]).rowcount:
    continue  # another worker has taken over
requests.post("https://slack.com/api/chat.postMessage", timeout=20,
              …`,
		Incident: `
In OpenSRE, a slow job could outlast its lease, so that two workers posted its report.
https://github.com/Tracer-Cloud/opensre/issues/6082`,
	},
}

// takeoverOf returns the same write as claim that the concurrent attempt could make only much later, or nil.
func (r *analysis) takeoverOf(claim *change) *change {
	// A duplicate request may simply arrive late, so it must have tried in vain.
	isRefused := func(op *history.Operation) bool {
		return op.Command == claim.firstWrite().Command && (op.Reply.Idle || op.Reply.ErrorCode != "")
	}
	if r.duplicate.resent != nil && !slices.ContainsFunc(r.meanwhile(), isRefused) {
		return nil
	}
	return first(r.changes, func(c *change) bool {
		isMuchLater := c.Reply.Time-claim.Reply.Time > step.FirstQuiet
		return r.isDuringHold(c.Operation) && isMuchLater && countLike(claim, []*change{c}) > 0
	})
}

// expires reports whether a write is a lock with a TTL, or stores a time on which the concurrent attempt has a
// condition. SQLite's conditions are not visible.
func (r *analysis) expires(claim *change) bool {
	for _, e := range claim.effects {
		for _, column := range changedColumns(e) {
			comparesIt := func(op *history.Operation) bool {
				return op.Mentions(e.Object) && (op.HasConditionOn(column) || op.Observed)
			}
			if !history.DateOf(valueIn(e.After, column)).IsZero() && slices.ContainsFunc(r.meanwhile(), comparesIt) {
				return true
			}
		}
	}
	return claim.LocksFor > 0
}
