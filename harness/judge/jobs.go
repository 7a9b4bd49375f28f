package judge

import (
	"fmt"
	"regexp"
	"slices"

	"lostreply/harness/history"
)

// JudgeTwoJobs judges a run with two different jobs and no fault. Each job must have its own effects, unless one call
// carries both. The first job is that of the clean runs; marks are the words of its text that the second does not have.
func (n *Norm) JudgeTwoJobs(run history.History, marks []string) []Difference {
	var found []Difference
	got := n.results(run)
	for _, group := range keysOf(n.clean) {
		one, two, once := lasting(n.clean[group]), lasting(got[group]), len(lasting(n.once[group]))
		if len(one) <= once || n.unstable[group] || one[0].kind == history.FileEffect || !one[0].added {
			continue
		}
		job, e := one[len(one)-1], n.twice(one[len(one)-1])
		d := Difference{
			Kind: Lost, Shape: Merged, Subject: group, Call: job.call, Money: n.carriesAmount(job), Expectation: e,
		}
		noun := "row in " + job.object
		if job.call != nil {
			noun = nounOf(job.call)
		}
		d.Text = fmt.Sprintf("2 %ss, %s", n.Noun, counted(len(two)-once, noun))
		if d.Expectation.OrMore = true; job.call != nil && len(two) > 2*len(one)-once {
			d.Kind, d.Shape, d.Expectation.OrMore = Twice, Plain, false
			found = append(found, d)
		}
		if len(two) > len(one) {
			continue
		}
		marked := func(r *Record) bool { return mentionsAny(r, marks) }
		left, _ := unmatched(one, two, n.equal, nil)
		unchanged := len(left) == 0 // a batch of two would differ from a batch of one
		ignored := job.call != nil && slices.ContainsFunc(run.Calls(group), func(op *history.Operation) bool {
			return op.Call.Key != "" && (op.Call.Replayed || !op.Call.Accepted)
		})
		switch hasMark := slices.ContainsFunc(one, marked); {
		case ignored || unchanged && (hasMark || job.call != nil && d.Money) || job.call != nil && len(two) < len(one),
			job.call != nil && hasMark && !slices.ContainsFunc(two, marked) && !n.hasLargerAmount(two):
			found = append(found, d)
		case job.call != nil:
			found = append(found, Difference{Kind: Note, Subject: group, Text: d.Text + ", which is taken for a batch"})
		}
	}
	slices.SortStableFunc(found, Compare)
	return found
}

// twice expects the records like r that two jobs leave, if each has its own.
func (n *Norm) twice(r *Record) Expectation {
	e := Expectation{Group: r.Group}
	e.Count = 2*len(e.Matching(Records(n.reference))) - len(e.Matching(Records(n.Start)))
	return e
}

// SecondJob returns what a second job adds to the expectations about calls and rows, as far as a run with two jobs
// bears that out.
func (n *Norm) SecondJob(run history.History, first []Expectation) (second []Expectation) {
	for _, each := range first {
		records := n.clean[each.Group]
		if len(records) == 0 || !records[0].added || n.background.added[each.Group] != nil {
			continue
		}
		e := n.twice(records[0])
		if e.OrMore = each.OrMore; e.Count > 0 && len(e.Matching(Records(run))) == e.Count &&
			(records[0].call != nil || len(records[0].states) == 1) {
			second = append(second, e)
		}
	}
	return second
}

// hasLargerAmount reports whether a call may carry the sum of two jobs: more than twice an amount of the first one. The
// second job's amounts are higher than the first one's, but less than twice as high.
func (n *Norm) hasLargerAmount(calls []*Record) bool {
	for _, r := range calls {
		for _, amount := range n.amountsOf(r) {
			for first := range n.amounts {
				if amount > 2*first && !n.amounts[amount] {
					return true
				}
			}
		}
	}
	return false
}

// mentionsAny reports whether a field of a record has one of the words. A single character may be there by chance.
func mentionsAny(r *Record, words []string) bool {
	return slices.ContainsFunc(words, func(word string) bool {
		pattern := regexp.MustCompile(`(^|\W)` + regexp.QuoteMeta(word) + `($|\W)`)
		return len(word) > 1 && slices.ContainsFunc(keysOf(r.Final()), func(name string) bool {
			return pattern.MatchString(r.Final()[name])
		})
	})
}
