package judge

import (
	"fmt"
	"slices"

	"lostreply/harness/history"
)

// judgeTwoJobs judges what needs no fault. One job must not make the same call twice. Two jobs must have their calls
// and results each, and the same amounts as if the workers were started again between them.
func (b *Model) judgeTwoJobs(run TestRun) Judgement {
	c := b.comparisonOf(run, b.Two)
	if run.Test == Alone {
		c.findEqualCalls()
		return c.judgement()
	}
	if slices.ContainsFunc(b.requestsOf(run.History), func(s sending) bool { return s.told() != history.Acknowledged }) &&
		len(b.choices(b.requestsOf(run.History))[0]) > 0 {
		v := c.judgement()
		v.NotTested = "whether two jobs get an effect each, as the second is refused"
		return v
	}
	own := grouped(b.ofJob(b.baseline))
	for _, group := range keysOf(own) {
		if one := filter(lasting(own[group]), func(r *Record) bool { return r.added }); len(one) > 0 && !b.uneven[group] {
			c.compareCounts(one)
		}
	}
	if run.Test == TwoJobs && len(c.found) == 0 && len(b.amounts) > 0 {
		c.compareAmounts()
	}
	return c.judgement()
}

// findEqualCalls asks about two calls of the baseline that say the same, and that their service takes for two.
func (c *comparison) findEqualCalls() {
	calls := filter(c.ofJob(c.baseline), (*Record).IsCall)
	for _, r := range calls {
		if slices.ContainsFunc(calls, func(other *Record) bool { return isSameContent(c.Baseline, r, other) }) &&
			c.given(r, "") != AtLeastOnce {
			d := about(Twice, r, "", "without any fault, 1 %s makes the same %s to %s twice", c.Noun, nounOf(r), r.call.Server)
			d.Name, d.Money = d.Name+":twice", c.hasAmount(r)
			d.Expectation = Expectation{Group: r.Group, With: c.wholeFields(r), Count: 1}
			c.add(entry{Difference: d}, c.Known.of("", d.Name), AboutEquals)
		}
	}
}

// compareCounts judges how many records two jobs leave in a group, in which one job adds these.
func (c *comparison) compareCounts(one []*Record) {
	r := one[len(one)-1]
	once := len(lasting(c.baseline[r.Group])) - len(one)
	two := lasting(c.got[r.Group])
	jobs, wanted := counted(2, c.Noun), 2*len(one)
	if c.Test == Twins {
		jobs, wanted = jobs+" with equal amounts", len(lasting(c.want[r.Group]))-once
	}
	d := about(Lost, r, "", "%s, %s", jobs, tally(len(two)-once, r))
	d.Shape, d.Money, d.Expectation = Merged, c.hasAmount(r), c.twice(r)
	d.Expectation.OrMore = true
	role := c.roleOfCall
	if r.call == nil {
		role = c.roleOfRecord
	}
	missing, _ := unmatched(one, two, c.equal, nil)
	isMarked := slices.ContainsFunc(one, func(r *Record) bool { return mentionsAny(r, c.Marks...) })
	sameKey := slices.ContainsFunc(c.History.Calls(r.Group), func(op *history.Operation) bool {
		return op.Call.Replayed || op.Call.Conflict
	})
	switch count := len(two) - once; {
	case count > wanted && r.call != nil:
		d.Kind, d.Shape, d.Expectation.OrMore = Twice, General, false
		c.add(entry{Difference: d}, role(r), AboutRepeat)
	case count >= wanted || count > len(one) && c.Test == TwoJobs && r.call == nil:
	case !sameKey && !isMarked && c.Known.of("", d.Name+":batch") == Ignore:
		c.excuse(entry{Difference: d}, Ignored, "")
	case sameKey || c.Test == Twins && d.Money || count <= len(one) && len(missing) == 0 && (isMarked || r.call != nil && d.Money):
		c.add(entry{Difference: d}, role(r), AboutValue) // nothing shows the second job
	case r.call != nil:
		d.Name += ":batch"
		c.add(entry{Difference: d}, c.Known.of("", d.Name), AboutBatch)
	}
}

// compareAmounts compares the amounts of two jobs with those that they have if the workers are started again between
// them, in either order. There no job can meet the other, in a statement or in memory.
func (c *comparison) compareAmounts() {
	var first []Difference
	for i, jobs := range [][]int{{1, 2}, {2, 1}} {
		apart := c.lab(Experiment{Jobs: jobs, Apart: true})
		if len(apart.Workers) == 0 {
			c.notTested = "the amounts of two jobs, as they could not be run one after the other"
			return
		}
		wrong := filter(c.compare(TestRun{History: c.History, Test: Race}, apart).Findings(), func(d Difference) bool {
			return d.Money && (d.Field != "" || d.Call != nil && len(c.got[d.Subject]) == len(c.end(apart)[d.Subject]))
		})
		if len(wrong) == 0 {
			return
		}
		if i == 0 {
			first = wrong
		}
	}
	for _, d := range first {
		d.Kind, d.Shape, d.Text = Wrong, Carried, fmt.Sprintf("with %s, %s", counted(2, c.Noun), d.Text)
		c.add(entry{Difference: d}, Result, 0)
	}
}
