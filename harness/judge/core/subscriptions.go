package core

import (
	"maps"
	"slices"

	"lostreply/harness/history"
)

// These checks judge runs without a fault in which a subscription lives on, or ends. No other run shows how they should end. So they
// compare the programs' data with what the service does.

// CheckBills finds each charge that a service has made by itself, although the job has deleted a record of its customer or its
// subscription. It also finds a customer who pays the same amount for two subscriptions.
func (m *Model) CheckBills(run Run) *Comparison {
	var all []Difference
	bills := filter(run.All, func(f *Fact) bool { return f.Call != nil && f.Call.Call.ByService })
	for i, bill := range bills {
		for _, id := range []string{bill.Final()["customer"], bill.Final()["subscription"]} {
			if gone, _ := Unmatched(
				Holding(m.Idle, id),
				Holding(m.Usual, id),
				func(a, b *Fact) bool { return a.Group == b.Group },
			); len(
				gone,
			) > 0 {
				all = append(all, Difference{Want: gone[0], Got: bill, Check: Deleted})
			}
		}
		if slices.ContainsFunc(bills[:i], func(other *Fact) bool { return IsBilledTwice(bill, other) }) {
			all = append(all, Difference{Got: bill, Check: Equal})
		}
	}
	return Comparison{Model: m, Run: run, Allowed: m.Usual}.judged(all)
}

// Holding returns the records that have an id at an end.
func Holding(e *End, id string) []*Fact {
	return filter(e.Facts(), func(f *Fact) bool {
		return f.Call == nil && id != "" && slices.Contains(slices.Collect(maps.Values(f.Final())), id)
	})
}

// IsBilledTwice reports whether two charges take the same amount from one customer, for two subscriptions.
func IsBilledTwice(one, other *Fact) bool {
	same := func(name string) bool { return one.Final()[name] != "" && one.Final()[name] == other.Final()[name] }
	return same("amount") && !same("subscription") && (same("customer") || same("email"))
}

// stateAt returns the state of a fact at a mark; nil if it had none.
func (f *Fact) stateAt(mark history.Step) (state State) {
	for i := range f.States {
		if f.isBefore(i, mark) {
			state = f.States[i]
		}
	}
	return state
}

// plans returns each value that the subscribing job has saved, and that may say that the customer has a plan. It has no time stamps.
func (m *Model) plans() (all []Difference) {
	for _, f := range filter(m.OfJob(m.Usual), func(f *Fact) bool { return f.Call == nil && f.Final() != nil && f.Kind != history.MessageEffect }) {
		for _, name := range filter(keysOf(f.Final()), func(name string) bool { return (f.Added || f.Final()[name] != f.States[0][name]) && !f.IsStamp(name) }) {
			all = append(all, Difference{Want: f, Got: f, Field: name})
		}
	}
	return all
}

// CheckEnded finds programs that have changed none of their records when a subscription has ended. A new record may only log the event.
// A time stamp that moves, an id that is replaced, or a number that goes up by one, may only count it.
func (m *Model) CheckEnded(run Run) *Comparison {
	mark, all := run.History.Marked(history.EndingMark), m.plans()
	for i := range all {
		all[i].Check = Ended
	}
	if slices.ContainsFunc(run.Facts(), func(f *Fact) bool {
		before := f.stateAt(mark)
		return f.Call == nil && before != nil &&
			(f.Final() == nil && !m.Expires(f.Group) && len(m.Usual.Lasting(f.Group)) > 0 || slices.ContainsFunc(keysOf(before, f.Final()), func(name string) bool {
				old, now := before[name], f.Final()[name]
				isStamp := f.IsStamp(name) && DateOf(old).Before(run.History.Start.Add(mark.Time)) // paid_until = now() is none
				isID := m.IsGenerated(f.Group, name) && now != "" && DateOf(now).IsZero()
				return f.Final() != nil && old != now && (old == "" || !isStamp && !isID) && f.With(before, f.Final()).shift(name) != 1
			}))
	}) {
		all = nil
	}
	return Comparison{Model: m, Run: run, Allowed: m.Usual}.judged(all)
}

// CheckResubscribed judges a run in which an old subscription has ended beside a new one. Whatever the job saves for a subscription, and
// some record has had just before that end, some record must still have. A date must not have moved back.
func (m *Model) CheckResubscribed(run Run) *Comparison {
	var all []Difference
	mark := run.History.Marked(history.EndingMark)
	for _, d := range m.plans() {
		has := func(s State) bool {
			return s[d.Field] == d.Want.Final()[d.Field] || s[d.Field] != "" && m.IsGenerated(d.Want.Group, d.Field)
		}
		had := first(run.Groups[d.Want.Group], func(f *Fact) bool { return has(f.stateAt(mark)) })
		keeps := func(f *Fact) bool {
			return has(f.Final()) && !DateOf(f.Final()[d.Field]).Before(DateOf(had.stateAt(mark)[d.Field]))
		}
		if had != nil && !slices.ContainsFunc(run.Groups[d.Want.Group], keeps) &&
			had.With(had.stateAt(mark), had.Final()).shift(d.Field) <= 0 {
			all = append(all, Difference{Want: d.Want, Got: had, Field: d.Field, Check: Resubscribed})
		}
	}
	return Comparison{Model: m, Run: run, Allowed: m.Usual}.judged(all)
}

// CheckRecovered judges a run in which a renewal has failed, and its retry is paid. It finds a word that was different before that, and
// is now as without a subscription, or is Stripe's status for an unpaid one.
func (m *Model) CheckRecovered(run Run) *Comparison {
	var all []Difference
	mark := run.History.Marked(history.EndingMark)
	for _, f := range filter(run.Facts(), func(f *Fact) bool { return f.Call == nil && f.Final() != nil }) {
		before := f.stateAt(mark)
		for _, name := range keysOf(before) {
			if now := f.Final()[name]; IsWord(before[name]) && now != before[name] &&
				(now == "past_due" || !f.Added && now == f.States[0][name]) {
				all = append(all, Difference{Want: f.With(f.States[0], before), Got: f, Field: name, Check: Recovered})
			}
		}
	}
	return Comparison{Model: m, Run: run, Allowed: m.Usual}.judged(all)
}
