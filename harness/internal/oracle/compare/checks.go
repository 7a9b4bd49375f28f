package compare

import (
	"cmp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// The names of the checks. A check judges a run that has no fault-free equivalent, such as one with a declined card.
// Its name is the suffix of the `roles` key that stores the user's answer, as in tickets.status:unpaid.
const (
	Unpaid   = "unpaid"
	Twice    = "twice"
	batch    = "batch"
	Next     = "next"
	Rejected = "rejected"
	Unearned = "unearned"

	Deleted      = "deleted"
	Equal        = "equal"
	Ended        = "ended"
	Resubscribed = "resubscribed"
	Recovered    = "recovered"
)

// Checks lists the names of all checks.
var Checks = []string{Unpaid, Twice, batch, Next, Rejected, Unearned, Deleted, Equal, Ended, Resubscribed, Recovered}

// CheckUnpaid checks a run in which the card for payment was declined. There is no expected final state, but the job
// must not end as if it were paid. So each Difference is either something that matches the paid baseline, or a
// duplicate charge.
func (m *Model) CheckUnpaid(run Run, payment *Entity) *Comparison {
	c := Comparison{Model: m, Run: run, Expected: m.BaselineState}
	isCharge := func(f *Entity) bool { return f.Group == payment.Group || slices.Contains(m.Known.Charging, f.Group) }
	charges, usual := items.Filter(run.Entities(), isCharge), items.Filter(m.BaselineState.Entities(), isCharge)
	if len(charges) >= len(usual) { // another card or provider was charged instead
		return c.applyRules(items.Filter(m.Compare(run, m.BaselineState).Differences, func(d Difference) bool {
			return len(charges) > len(usual) && d.Want == nil && slices.Contains(charges, d.Got)
		}))
	}
	same := m.sameAsPaid(run.FinalState, payment)
	if len(same) == 0 && m.hidesDecline(run, payment) {
		same = []Difference{{Want: payment, Got: payment, Check: Unpaid}}
	}
	return c.applyRules(same)
}

// hidesDecline reports whether the missing payment is the only trace of the decline, as when the job is silently
// removed from its queue.
func (m *Model) hidesDecline(run Run, payment *Entity) bool {
	mayHaveTold := len(run.Replies) > 0 || slices.ContainsFunc(run.History.Workers, history.Worker.Crashed)
	onlyPays := len(m.OfJob(m.BaselineState)) <= 1
	if mayHaveTold || onlyPays {
		return false
	}
	isPayment := func(d Difference) bool { return d.Entity().Group == payment.Group }
	return every(m.Compare(run, m.BaselineState).Differences, isPayment)
}

// leavesTrace reports whether f was permanently added or removed, or changed in more than a timestamp.
func (m *Model) leavesTrace(f *Entity) bool {
	movesByStep := func(name string) bool { return m.MovesByStep(f.Group, name) }
	return f.HasNetChange() || f.Final() != nil && slices.ContainsFunc(f.Changed(), movesByStep)
}

// CheckTwice checks the baseline itself. It reports identical calls that one job makes twice, and that the service does
// not deduplicate.
func (m *Model) CheckTwice(run Run) *Comparison {
	c := Comparison{Model: m, Run: run, Expected: m.BaselineState}
	var twice []Difference
	for _, f := range m.OfJob(run.FinalState) {
		if f.Call != nil && !isPut(f) && c.isRepeat(f) {
			twice = append(twice, Difference{Got: f, Check: Twice})
		}
	}
	return c.applyRules(twice)
}

// CheckBatch checks that each job of a fault-free two-job run has its own effects.
//
// If one job makes one charge, two jobs must make two. A single row may serve both, as a daily total does. But if that
// row contains the first job's order number and is unaffected by the second job, a row is missing.
//
// If like is not nil, it is the final state of another two-job run. This run must then make as many calls as that one,
// and insert at least as many rows.
func (m *Model) CheckBatch(run Run, like *FinalState) *Comparison {
	c := Comparison{Model: m, Run: run, Expected: cmp.Or(like, m.BaselineState)}
	var all []Difference
	isCountable := func(f *Entity) bool { return f.Added && !f.IsTransient() && !m.HasVaryingCount(f.Group) }
	own := groupsOf(items.Filter(m.beyond(m.BaselineState, m.StartState), isCountable))
	for _, group := range items.Keys(own) {
		one, got := own[group], run.Remaining(group)
		f, count, wanted := one[len(one)-1], len(got), len(m.BaselineState.Remaining(group))+len(one)
		if like != nil {
			wanted = len(like.Remaining(group))
		}
		missing, _ := items.Unmatched(one, got, m.Equal)
		isFirstOnly := count <= wanted-len(one) && len(missing) == 0
		namesFirstJob := slices.ContainsFunc(one, m.NamesFirstJob)
		comesAnyway := len(m.StartState.Remaining(group)) >= count && !m.Seeded && !namesFirstJob // e.g. telemetry
		eachJobNeedsOne := f.Call != nil || like != nil || isFirstOnly && namesFirstJob
		switch {
		case isFirstOnly && comesAnyway:
		case count > wanted && f.Call != nil:
			all = append(all, Difference{Got: got[count-1]})
		case count < wanted && eachJobNeedsOne:
			all = append(all, Difference{Want: f, Incomplete: true, Check: batch})
		}
	}
	return c.applyRules(all)
}

// NamesFirstJob reports whether f contains a word that is unique to the first job's input, such as its order number.
func (m *Model) NamesFirstJob(f *Entity) bool {
	return slices.ContainsFunc(m.OwnWords, f.Mentions)
}

// CheckAmounts compares the amounts of a fault-free two-job run with apart, the final state of the same jobs with a
// restart between them.
//
// It catches a worker that never resets an in-memory total, and so charges 49 and 102 instead of 49 and 53. A restart
// changes much else, so only the fields that holdsAmounts selects are compared, and the calls that have such a field.
func (m *Model) CheckAmounts(run Run, apart *FinalState, holdsAmounts func(group, name string) bool) *Comparison {
	c := m.Compare(run, apart)
	c.Differences = items.Filter(c.Differences, func(d Difference) bool {
		f := d.Entity()
		isCall := f.Call != nil && d.Field == Whole && len(run.Groups[f.Group]) == len(apart.Groups[f.Group])
		isAmount := func(name string) bool { return holdsAmounts(f.Group, name) }
		return isAmount(d.Field) || isCall && slices.ContainsFunc(f.Fields(), isAmount)
	})
	return c
}

// sameAsPaid returns the effects that a run with a declined card shares with the baseline, in which the payment
// succeeded, such as an order marked `paid`. Effects that only prepare the payment are omitted.
func (m *Model) sameAsPaid(run *FinalState, payment *Entity) []Difference {
	var same []Difference
	for _, want := range m.OfJob(m.BaselineState) {
		if m.leadsUpTo(payment, want) || !m.leavesTrace(want) {
			continue
		}
		isWrittenOnce := len(want.States) == 1
		hasAsMany := len(run.Groups[want.Group]) >= len(m.BaselineState.Groups[want.Group])
		for _, got := range items.Filter(run.Groups[want.Group], want.HasSameLifecycle) {
			differing := items.Filter(m.Differing(want, got), func(name string) bool {
				return !Difference{Want: want, Got: got, Field: name}.OnlyLacksReplyOf(payment)
			})
			reached := items.Filter(want.Changed(), func(name string) bool {
				write := m.BaselineState.CommitOf(want, want.LastChange(name)).Operation
				followsPayment := write == nil || write.ID > payment.Call.ID
				return !slices.Contains(differing, name) && m.showsProgress(got, name, followsPayment)
			})
			saysMore := slices.ContainsFunc(differing, func(name string) bool { return got.Final()[name] != "" })
			mayStandFor := isWrittenOnce && hasAsMany && (payment.Call.Call.ByBuyer || !saysMore)
			if len(reached) == 0 && (len(differing) == 0 || mayStandFor) {
				reached = []string{Whole}
			}
			for _, name := range reached { // each on its own, or an answer about is_tracked would excuse status too
				same = append(same, Difference{Want: want, Got: got, Field: name, Check: Unpaid})
			}
		}
	}
	return same
}

// leadsUpTo reports whether f was written when the job was submitted, or is a call to the payment provider up to and
// including payment.
func (m *Model) leadsUpTo(payment, f *Entity) bool {
	if f.Call == nil {
		return m.Added != nil && slices.Max(f.Transactions) <= m.Added[f.Place]
	}
	return f.Place == payment.Place && f.Call.ID <= payment.Call.ID
}

// showsProgress reports whether a field was updated to a state name such as "paid", or to a number, such as a
// balance or the value of an enum. A number that a new record gets before the payment, such as a total, only prepares
// it.
func (m *Model) showsProgress(f *Entity, name string, followsPayment bool) bool {
	if f.ChangeCount(name) == 0 || m.IsGenerated(f.Group, name) {
		return false
	}
	_, isNumber := history.Number(f.Final()[name])
	return IsWord(f.Final()[name]) || isNumber && (!f.Added || followsPayment)
}

// OnlyLacksReplyOf reports whether d is merely an empty field that should contain a value from the response to call,
// such as a charge id. That is no evidence that the program noticed a decline.
func (d Difference) OnlyLacksReplyOf(call *Entity) bool {
	if d.Field == Whole || d.Got.Final()[d.Field] != "" {
		return false
	}
	wanted := d.Want.Final()[d.Field]
	return history.HasDigit(wanted) && strings.Contains(call.Call.Call.Reply, `"`+wanted+`"`)
}
