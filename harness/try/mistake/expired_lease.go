package mistake

import (
	"slices"

	"lostreply/harness/step"
)

var expiredLease = Mistake{
	Name: "expired-lease",
	check: func(r *run) *Diagnosis {
		claim := r.lease()
		if claim == nil {
			return nil
		}
		fix := "save the result only if the JOB is still this worker's, and check that in the same transaction"
		if r.repeat.again.Call != nil {
			fix = "renew the lease while the JOB runs, and check that it is still held before each call and write"
		}
		return r.advise("the lease expired, a second worker took the JOB, and the first one went on", fix, append(r.pair(), claim.statement(""))...)
	},
	Page: Page{
		Summary: "A slow worker goes on after another one has taken over its job",
		Text: `
Suppose that your worker takes a report with a lease of 30 minutes, and needs 40 minutes to build it. The
lease expires, and a second worker takes the report. The first one does not notice, so both post it to Slack.

Renew the lease while the job runs, and check that you still hold it before each call. Save a result only if
the job is still yours, and check that in the same transaction. Send an idempotency key too, if the service
takes one. A longer lease only makes the problem rarer, and delays the recovery after a crash.`,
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

// lease returns the claim of a held worker that a second worker could make too, but only after a while; or nil.
func (r *run) lease() *change {
	if r.repeat == nil || !r.repeat.overlaps || r.needsKey() || r.ofTwoJobs() || r.repeat.resent != nil {
		return nil
	}
	return first(r.changes, func(claim *change) bool {
		return claim.WorkerID == r.hit.WorkerID && r.precedesFault(claim) && claim.Call == nil && !claim.makes(r.harm) &&
			slices.ContainsFunc(r.changes, func(c *change) bool {
				return c.Worker != claim.Worker && countLike(claim, []*change{c}) > 0 && c.Reply.Time-claim.Reply.Time > step.FirstStretch
			})
	})
}
