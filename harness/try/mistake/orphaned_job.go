package mistake

import (
	"slices"

	"lostreply/harness/judge"
)

var orphanedJob = Mistake{
	Name:  "orphaned-job",
	mends: []string{"no-retry"},
	check: func(r *run) *Diagnosis {
		claim := r.claim()
		if claim == nil {
			return nil
		}
		return r.advise("the JOB is marked as begun, and nothing picks it up if its work is interrupted",
			"look for JOBs that stay in this state too long, and take them up again. First make each step safe to repeat", claim.statement(r.harm.Table), r.hit)
	},
	Page: Page{},
}

// claim returns the change with which a program has put an interrupted job into the state in which it stays; or nil. Without
// the fault, the same program moves it on.
func (r *run) claim() *change {
	if !r.isHalfDone() {
		return nil
	}
	own := filter(r.changes, func(c *change) bool { return c.WorkerID == r.hit.WorkerID && r.precedesFault(c) && r.isOfAttempt(c) })
	for _, harm := range filter(r.Harms, func(harm judge.Difference) bool { return harm.Kind == judge.Stuck }) {
		movesOn := slices.ContainsFunc(r.remaining(), func(c *change) bool {
			return c.makes(harm) || slices.Contains(c.statement(harm.Table).Writes, harm.Table)
		})
		if claim := last(own, func(c *change) bool {
			return c.makes(harm) || slices.Contains(c.statement(harm.Table).Writes, harm.Table)
		}); claim != nil && movesOn {
			return claim
		}
	}
	return last(own, func(c *change) bool { return c.TakesJob() })
}
