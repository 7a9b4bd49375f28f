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
	Page: Page{},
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
