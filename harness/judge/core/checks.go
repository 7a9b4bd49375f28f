package core

import (
	"cmp"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// The names of the checks. A question about what one has found ends with its name, as in tickets.status:unpaid.
const (
	Unpaid   = "unpaid"
	Twice    = "twice"
	Batch    = "batch"
	Next     = "next"
	Rejected = "rejected"
	Unearned = "unearned"

	Deleted      = "deleted"
	Equal        = "equal"
	Ended        = "ended"
	Resubscribed = "resubscribed"
	Recovered    = "recovered"
)

// CheckUnpaid judges a run in which the card of a payment was declined. No run shows how that should end. But it must not end
// as it does with the money. So here a difference is something that is the same as in the baseline, or a second charge.
func (m *Model) CheckUnpaid(run Run, payment *Fact) *Comparison {
	c, charges := Comparison{Model: m, Run: run, Allowed: m.Usual}, func(e *End) (calls []*Fact) {
		return filter(
			e.Facts(),
			func(f *Fact) bool { return f.Group == payment.Group || slices.Contains(m.Known.Charging, f.Group) },
		)
	}
	if len(charges(run.End)) >= len(charges(m.Usual)) { // another card or service has paid
		return c.judged(filter(m.Compare(run, m.Usual).Differences, func(d Difference) bool {
			return d.Want == nil && slices.Contains(charges(run.End), d.Got) &&
				len(charges(run.End)) > len(charges(m.Usual))
		}))
	}
	same := m.SameAsPaid(run.End, payment)
	if len(same) == 0 && len(run.Replies) == 0 && !slices.ContainsFunc(run.History.Workers, history.Worker.Crashed) &&
		len(m.OfJob(m.Usual)) > 1 &&
		!slices.ContainsFunc(
			m.Compare(run, m.Usual).Differences,
			func(d Difference) bool { return d.Fact().Group != payment.Group },
		) {
		same = []Difference{
			{Want: payment, Got: payment, Check: Unpaid},
		} // nothing shows the decline, as when the job just leaves its queue
	}
	return c.judged(same)
}

// LeavesTrace reports whether a fact is added or removed for good, or changed in more than a time stamp.
func (m *Model) LeavesTrace(f *Fact) bool {
	return f.Lasts() ||
		f.Final() != nil &&
			slices.ContainsFunc(f.Changed(), func(name string) bool { return m.MovesByStep(f.Group, name) })
}

// CheckTwice judges the baseline itself: a job must not make two calls that say the same, and that their service takes for two.
func (m *Model) CheckTwice(run Run) *Comparison {
	c := Comparison{Model: m, Run: run, Allowed: m.Usual}
	var twice []Difference
	for _, f := range filter(m.OfJob(run.End), func(f *Fact) bool { return f.Call != nil && !isPut(f) && c.isRepeat(f) }) {
		twice = append(twice, Difference{Got: f, Check: Twice})
	}
	return c.judged(twice)
}

// CheckBatch judges a run with twice the work and no fault. It must make each of the job's calls twice as often, or as often as
// another such run does, if one is given. A row may serve both jobs, unless it has the first one's marks and is unchanged.
func (m *Model) CheckBatch(run Run, like *End) *Comparison {
	c := Comparison{Model: m, Run: run, Allowed: cmp.Or(like, m.Usual)}
	var all []Difference
	own := groupsOf(
		filter(
			m.beyond(m.Usual, m.Empty),
			func(f *Fact) bool { return f.Added && !f.IsTransient() && !m.IsUneven(f.Group) },
		),
	)
	for _, group := range keysOf(own) {
		one, got := own[group], run.Lasting(group)
		f, count, wanted := one[len(one)-1], len(got), len(m.Usual.Lasting(group))+len(one)
		if like != nil {
			wanted = len(like.Lasting(group))
		}
		missing, _ := Unmatched(one, got, m.Equal)
		switch isFirstOnly := count <= wanted-len(one) && len(missing) == 0; {
		case isFirstOnly && len(m.Empty.Lasting(group)) >= count && !m.Seeded && !slices.ContainsFunc(one, m.IsMarked): // it comes anyway, as telemetry does
		case count > wanted && f.Call != nil:
			all = append(all, Difference{Got: got[count-1]})
		case count < wanted && (f.Call != nil || like != nil || isFirstOnly && slices.ContainsFunc(one, m.IsMarked)):
			all = append(all, Difference{Want: f, Lacks: true, Check: Batch})
		}
	}
	return c.judged(all)
}

// IsMarked reports whether a fact has a word that only the first job has.
func (m *Model) IsMarked(f *Fact) bool {
	return slices.ContainsFunc(m.Marks, f.Mentions)
}

// Mentions reports whether a field of the fact has a word.
func (f *Fact) Mentions(word string) bool {
	return slices.ContainsFunc(
		keysOf(f.Final()),
		func(name string) bool { return slices.Contains(history.WordsOf(f.Final()[name]), word) },
	)
}

// CheckAmounts compares a run with twice the work and no fault with one whose programs were started again between the jobs. There
// no job can meet the other, in a statement or in memory. Much else differs then, so it looks only at some fields.
func (m *Model) CheckAmounts(run Run, apart *End, holdsAmounts func(group, name string) bool) *Comparison {
	c := m.Compare(run, apart)
	c.Differences = filter(c.Differences, func(d Difference) bool {
		f := d.Fact()
		isCall := f.Call != nil && d.Field == "" && len(run.Groups[f.Group]) == len(apart.Groups[f.Group])
		return holdsAmounts(f.Group, d.Field) ||
			isCall && slices.ContainsFunc(f.Fields(), func(name string) bool { return holdsAmounts(f.Group, name) })
	})
	return c
}

// SameAsPaid returns what a run has in common with the baseline, apart from what leads up to a payment.
func (m *Model) SameAsPaid(run *End, payment *Fact) []Difference {
	var same []Difference
	for _, want := range m.OfJob(m.Usual) {
		cameWithJob := want.Call == nil && m.Added != nil && slices.Max(want.Transactions) <= m.Added[want.Place]
		preparesPayment := want.Place == payment.Place && want.Call != nil && want.Call.ID <= payment.Call.ID
		for _, got := range filter(run.Groups[want.Group], func(f *Fact) bool { return f.Added == want.Added && (f.Final() == nil) == (want.Final() == nil) }) {
			others := filter(m.Differing(want, got), func(name string) bool {
				return !Difference{Want: want, Got: got, Field: name}.OnlyLacksReplyOf(payment)
			})
			reached := filter(want.Changed(), func(name string) bool {
				_, isNumber := Number(got.Final()[name])
				return !slices.Contains(others, name) && got.Moves(name) > 0 && !m.IsGenerated(want.Group, name) &&
					(IsWord(got.Final()[name]) || isNumber && !want.Added)
			})
			saysMore := slices.ContainsFunc(others, func(name string) bool { return got.Final()[name] != "" })
			mayStandFor := len(want.States) == 1 && len(run.Groups[want.Group]) >= len(m.Usual.Groups[want.Group]) &&
				(payment.Call.Call.ByBuyer || !saysMore)
			if !cameWithJob && !preparesPayment && m.LeavesTrace(want) &&
				(len(reached) > 0 || len(others) == 0 || mayStandFor) {
				same = append(same, Difference{Want: want, Got: got, Field: append(reached, "")[0], Check: Unpaid})
			}
		}
	}
	return same
}

// OnlyLacksReplyOf reports whether a field only lacks a part of a call's reply, such as the id of a charge. That does not show that
// the program knows of a decline.
func (d Difference) OnlyLacksReplyOf(call *Fact) bool {
	return d.Field != "" && d.Got.Final()[d.Field] == "" && history.HasDigit(d.Want.Final()[d.Field]) &&
		strings.Contains(call.Call.Call.Reply, `"`+d.Want.Final()[d.Field]+`"`)
}
