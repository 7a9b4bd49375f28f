package try

import (
	"context"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/store"
)

// twins is the run with two jobs that have equal amounts. Like noFault, it may have a finding by itself.
var twins = planned{fault: fault{
	at: atJob, words: "gets two jobs with equal amounts", steps: func(s *script, _ point) { s.open(1, store.Twin) },
}}

// hasTwin reports whether there is a job with the amounts of the first one, beside the second job.
func (j job) hasTwin() bool { return j.sql[store.Twin-1] != "" }

// follower returns the number of the job that is most easily taken for the first one.
func (j job) follower() int {
	if j.hasTwin() {
		return store.Twin
	}
	return 2
}

// tryPairs reports what two jobs show without any fault.
func (r *reporter) tryPairs(ctx context.Context) error {
	if r.twoJobs == nil || !r.job.isMarked() || r.Shard > 1 {
		return nil
	}
	if err := r.add(ctx, r.judge(ctx, noFault, r.twoJobs)); err != nil {
		return err
	}
	hasKey := func(op *history.Operation) bool { return op.Call != nil && op.Call.Key != "" }
	if !r.job.hasTwin() || !slices.ContainsFunc(r.clean().Operations, hasKey) {
		return nil
	}
	run, err := r.runValue(ctx, func(s *script) { twins.write(s, "") }, nil)
	if err != nil || len(run.History.Workers) == 0 { // the table may not allow equal amounts
		return err
	}
	return r.add(ctx, r.judge(ctx, twins, run))
}

// judgePair judges a run of noFault or twins.
func (t *trial) judgePair(ctx context.Context, o *outcome) []judge.Difference {
	if o.words == twins.words {
		return t.norm.JudgeTwins(o.History, t.twoJobs.History)
	}
	return t.norm.JudgeTwoJobs(o.History, t.job.marks(), func() history.History {
		r, err := t.runValue(ctx, func(s *script) {
			s.open(1)
			s.settle()
			s.open(2)
		}, nil)
		if err != nil || r.problem() != "" {
			o.notTested = "the amounts of two jobs, which could not be run one after the other"
			return history.History{}
		}
		return r.History
	})
}
