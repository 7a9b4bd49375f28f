package try

import (
	"context"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/store"
)

// twins is the run with two jobs that have equal amounts. Like noFault, it may have a finding by itself.
var twins = planned{fault: fault{
	at: atJob, test: judge.Twins, words: "gets two jobs with equal amounts",
	steps: func(s *script, _ point) { s.open(1, store.Twin) },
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

// tryWithoutFault judges what one job and two jobs show without any fault.
func (r *reporter) tryWithoutFault(ctx context.Context) (outcomes []*outcome, _ error) {
	hasKey := func(op *history.Operation) bool { return op.Call != nil && op.Call.Key != "" }
	all := []planned{oneJob}
	if r.ranTwoJobs() && r.job.isMarked() {
		all = append(all, noFault)
	}
	if len(all) > 1 && r.job.hasTwin() && r.clean().Any(hasKey) {
		all = append(all, twins)
	}
	for _, p := range all {
		run, err := r.saved.remember(p.key(), func() (*observation, error) {
			if p.test == judge.Twins {
				return r.runValue(ctx, func(s *script) { p.write(s, "") }, nil)
			}
			return observed(map[judge.Test]history.History{judge.Alone: r.clean(), judge.TwoJobs: r.baseline.Two}[p.test]), nil
		})
		if err != nil {
			return outcomes, err
		}
		if len(run.History.Workers) > 0 { // the table may not allow equal amounts
			o := r.judge(p, p.key(), run)
			r.findHarms(o)
			outcomes = append(outcomes, o)
		}
	}
	return outcomes, nil
}
