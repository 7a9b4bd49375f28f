package judge

import (
	"fmt"
	"regexp"
	"slices"
	"sync"

	"lostreply/harness/history"
)

// JudgeTwoJobs judges a run with two different jobs and no fault. Each job must have its own effects, unless one call
// carries both. The first job is that of the clean runs; marks are the words of its text that the second does not have.
//
// If an amount is in doubt, inTurn is asked for another experiment: the same jobs one after the other, with a restart
// between them. There no job can meet the other, in a statement or in memory. That history may be empty.
func (n *Norm) JudgeTwoJobs(run history.History, marks []string, inTurn func() history.History) []Difference {
	got, apart := n.results(run), sync.OnceValue(func() groups { return n.results(inTurn()) })
	found := slices.Concat(n.compareSums(got, apart), n.compareSecondCalls(got, apart))
	for _, group := range keysOf(n.clean) {
		one, two, once := lasting(n.clean[group]), lasting(got[group]), len(lasting(n.once[group]))
		if len(one) <= once || n.unstable[group] || one[0].kind == history.FileEffect || !one[0].added {
			continue
		}
		job, e := one[len(one)-1], n.twice(one[len(one)-1])
		d := Difference{
			Kind: Lost, Shape: Merged, Subject: group, Call: job.call, Money: n.carriesAmount(job), Expectation: e,
		}
		d.Text = fmt.Sprintf("2 %ss, %s", n.Noun, counted(len(two)-once, nounOfRecord(job)))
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

func nounOfRecord(r *Record) string {
	if r.call != nil {
		return nounOf(r.call)
	}
	if r.kind == history.MessageEffect {
		return "message in " + r.object
	}
	return "row in " + r.object
}

// compareSums finds a number to which two jobs add in turn, but only one of them if they come together.
func (n *Norm) compareSums(got groups, apart func() groups) (found []Difference) {
	for _, group := range keysOf(n.clean) {
		one := lasting(n.clean[group])
		for _, want := range one {
			together := want.in(got)
			if together == nil || want.added && len(lasting(got[group])) > len(one) || n.isLog(one) {
				continue
			}
			for _, name := range keysOf(want.Final()) {
				first, both := want.distance(name), together.distance(name)
				if !n.isAmountField(want, name) || together.moves(name) >= 2*want.moves(name) && both/first >= 1.5 {
					continue
				}
				right := want.in(apart())
				if right == nil {
					continue
				}
				// A number that is set, and not added to, moves little the second time. One that moves by the same step for
				// any job may be something that is given once a day.
				second := right.distance(name) - first
				if second/first < 0.5 || !near(both, first) && !near(both, second) || near(first, second) && !n.isCarried(first) {
					continue
				}
				found = append(found, Difference{
					Kind: Lost, Shape: Merged, Subject: group, Field: name, Money: true,
					Text: fmt.Sprintf("after 2 %ss, %s is %s, and not %s", n.Noun, describe(want, name),
						together.Final()[name], right.Final()[name]),
					Expectation: Expectation{Group: group, With: State{name: right.Final()[name]}, Count: 1, OrMore: true},
				})
			}
		}
	}
	return found
}

// compareSecondCalls finds a call for the second job that has the amount of the first, instead of its own or on top.
func (n *Norm) compareSecondCalls(got groups, apart func() groups) (found []Difference) {
	for _, want := range n.callsOf(n.clean) {
		one := n.clean[want.Group]
		for _, name := range keysOf(want.Final()) {
			first := want.distance(name)
			same := func(a, b *Record) bool { return a.Final()[name] == b.Final()[name] }
			changed, later := unmatched(one, got[want.Group], same, nil)
			if !n.isAmountField(want, name) || len(changed) > 0 || len(later) != len(one) ||
				!slices.ContainsFunc(later, func(r *Record) bool { return same(r, want) || r.distance(name)/first >= 2 }) {
				continue
			}
			right, wrong := unmatched(apart()[want.Group], got[want.Group], same, nil)
			if len(right) == 0 || len(right) != len(wrong) ||
				!same(wrong[0], want) && !near(wrong[0].distance(name)-right[0].distance(name), first) {
				continue
			}
			value := right[0].Final()[name]
			found = append(found, Difference{
				Kind: Wrong, Shape: Carried, Subject: want.Group, Field: name, Call: want.call, Money: true,
				Text: fmt.Sprintf("the %s for a second %s has %s %s, and not %s", nounOf(want.call), n.Noun, name,
					shown(wrong[0].Final()[name]), shown(value)),
				Expectation: Expectation{Group: want.Group, With: State{name: value}, Count: 1, OrMore: true},
			})
		}
	}
	return found
}

// JudgeTwins judges a run with two jobs that have equal amounts. It must leave as much as the run with two others.
func (n *Norm) JudgeTwins(run, others history.History) (found []Difference) {
	got, two := n.results(run), n.results(others)
	for _, group := range keysOf(n.clean) {
		one, count := lasting(n.clean[group]), len(lasting(got[group]))
		if len(one) == 0 || n.unstable[group] || !slices.ContainsFunc(one, n.carriesAmount) ||
			count >= len(lasting(two[group])) {
			continue
		}
		found = append(found, Difference{
			Kind: Lost, Shape: Merged, Subject: group, Call: one[0].call, Money: true,
			Text:        "2 " + n.Noun + "s with equal amounts, " + counted(count-len(lasting(n.once[group])), nounOfRecord(one[0])),
			Expectation: Expectation{Group: group, Count: len(Expectation{Group: group}.Matching(n.records(others))), OrMore: true},
		})
	}
	slices.SortStableFunc(found, Compare)
	return found
}

// twice expects the records like r that two jobs leave, if each has its own.
func (n *Norm) twice(r *Record) Expectation {
	e := Expectation{Group: r.Group}
	e.Count = 2*len(e.Matching(n.whole)) - len(e.Matching(n.records(n.Start)))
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
		if e.OrMore = each.OrMore; e.Count > 0 && len(e.Matching(n.records(run))) == e.Count &&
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
