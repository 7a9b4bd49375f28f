package compare

import (
	"cmp"
	"maps"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// This file checks fault-free runs in which a subscription renews or ends. There is no expected final state for them,
// so the checks compare the programs' data with what the billing service does.

// CheckBills finds recurring charges for a customer or subscription whose record the job deleted. It also finds a
// customer who is billed the same amount for two subscriptions.
func (m *Model) CheckBills(run Run) *Comparison {
	var all []Difference
	bills := items.Filter(run.All, func(f *Entity) bool { return f.Call != nil && f.Call.Call.ByService })
	for i, bill := range bills {
		content := bill.Call.Call.Bill()
		for _, id := range []string{content.Customer, content.Subscription} {
			if gone := cmp.Or(m.forgotten(id), m.removedOwner(id)); gone != nil {
				all = append(all, Difference{Want: gone, Got: bill, Check: Deleted})
			}
		}
		isSameBill := func(other *Entity) bool { return content.Duplicates(other.Call.Call.Bill()) }
		if slices.ContainsFunc(bills[:i], isSameBill) {
			all = append(all, Difference{Got: bill, Check: Equal})
		}
	}
	return Comparison{Model: m, Run: run, Expected: m.BaselineState}.applyRules(all)
}

// forgotten returns a record that contained id before the job and no longer does, or nil.
func (m *Model) forgotten(id string) *Entity {
	isLike := func(a, b *Entity) bool { return a.Group == b.Group }
	if gone, _ := items.Unmatched(Holding(m.IdleState, id), Holding(m.BaselineState, id), isLike); len(gone) > 0 {
		return gone[0]
	}
	return nil
}

// removedOwner returns a pre-existing row that the job deleted and that represents the owner of an id such as cus_1, or
// nil.
//
// If the job deletes the user ann while the table customers still contains (cus_1, ann), her row is returned, because
// that record mentions its key. A numeric key proves nothing. So a row also qualifies if it predates the subscription
// and was updated afterwards, as when its plan became pro.
func (m *Model) removedOwner(id string) *Entity {
	holders := Holding(m.BaselineState, id)
	start := slices.IndexFunc(m.Baseline.Operations, func(op *history.Operation) bool {
		return op.Call != nil && op.Call.Subscription != nil
	})
	if len(holders) == 0 || start < 0 {
		return nil
	}
	isAfterStart := func(f *Entity, state int) bool {
		saved := m.BaselineState.CommitOf(f, state).Operation
		return saved != nil && saved.ID > m.Baseline.Operations[start].ID
	}
	prepared := m.Baseline.Marked(history.PreparedMark)
	return first(m.BaselineState.Entities(), func(f *Entity) bool {
		own := f.Since(prepared)
		isRemovedRow := f.Kind == history.RowEffect && f.Final() == nil
		isFromBefore := own != nil && !own.Added
		if !isRemovedRow || !isFromBefore {
			return false
		}
		isNamed := !history.IsNumber(f.ID) && slices.ContainsFunc(holders, func(h *Entity) bool {
			return h.Mentions(f.ID)
		})
		lastChange := len(f.States) - 2
		return isNamed || !isAfterStart(f, 0) && isAfterStart(f, lastChange)
	})
}

// Holding returns the stored entities in e that have a field whose final value is id.
func Holding(e *FinalState, id string) []*Entity {
	return items.Filter(e.Entities(), func(f *Entity) bool {
		return f.Call == nil && id != "" && slices.Contains(slices.Collect(maps.Values(f.Final())), id)
	})
}

// plans returns the values that the subscribing job wrote, except timestamps. Any of them may be what grants the
// customer the plan.
func (m *Model) plans() (all []Difference) {
	for _, f := range m.OfJob(m.BaselineState) {
		if f.Call != nil || f.Kind == history.MessageEffect {
			continue
		}
		for _, name := range items.Keys(f.Final()) {
			isNew := f.Added || f.Final()[name] != f.States[0][name]
			if isNew && !f.IsWriteTime(name) {
				all = append(all, Difference{Want: f, Got: f, Field: name})
			}
		}
	}
	return all
}

// CheckEnded reports programs that update none of their records when a subscription ends. Inserts, timestamps, replaced
// ids and increments by one do not count, because they may only log the event.
func (m *Model) CheckEnded(run Run) *Comparison {
	var all []Difference
	if !slices.ContainsFunc(run.Entities(), func(f *Entity) bool { return m.notesEnding(run.History, f) }) {
		all = m.plans()
	}
	for i := range all {
		all[i].Check = Ended
	}
	return Comparison{Model: m, Run: run, Expected: m.BaselineState}.applyRules(all)
}

// notesEnding reports whether f existed before the subscription ended, and was then deleted or meaningfully updated.
func (m *Model) notesEnding(h history.History, f *Entity) bool {
	ending := h.Marked(history.EndingMark)
	before := f.StateAt(ending)
	if before == nil {
		return false
	}
	if f.Final() == nil {
		return !m.Expires(f.Group) && len(m.BaselineState.Remaining(f.Group)) > 0
	}
	return slices.ContainsFunc(items.Keys(before, f.Final()), func(name string) bool {
		old, now := before[name], f.Final()[name]
		// A new updated_at is not meaningful, but cutting paid_until from next month to now is. Both end as the current
		// time, so a mere timestamp is recognized by an old value in the past.
		isStamp := f.IsWriteTime(name) && history.DateOf(old).Before(h.Start.Add(ending.Time))
		isID := m.IsGenerated(f.Group, name) && now != "" && !isDate(now)
		isReplaced := old != "" && (isStamp || isID)
		isCounter := f.With(before, f.Final()).Shift(name) == 1
		return old != now && !isReplaced && !isCounter
	})
}

// CheckResubscribed checks a run in which a customer subscribes again, and then the old subscription ends.
//
// It catches a webhook handler that resets users.plan to free although the new subscription is paid. Each value that
// the job writes for a subscription, and that existed just before the old one ended, must still exist in some record.
func (m *Model) CheckResubscribed(run Run) *Comparison {
	var all []Difference
	mark := run.History.Marked(history.EndingMark)
	for _, d := range m.plans() {
		group, name := d.Want.Group, d.Field
		has := func(s State) bool {
			return s[name] == d.Want.Final()[name] || s[name] != "" && m.IsGenerated(group, name)
		}
		// A number may accumulate, as credits do with each subscription.
		hasMoved := func(f *Entity) bool {
			return !f.Added && history.IsNumber(f.StateAt(mark)[name]) && f.ChangeCount(name) > 0
		}
		had := cmp.Or(
			first(run.Groups[group], func(f *Entity) bool { return has(f.StateAt(mark)) }),
			first(run.Groups[group], hasMoved),
		)
		if had == nil {
			continue
		}
		before := had.With(had.States[0], had.StateAt(mark))
		keeps := func(f *Entity) bool {
			// Each subscription may add its seats to a sum, and take them away when it ends.
			hasOnePlan := hasMoved(f) && !m.IsGenerated(group, name) && !m.hasLess(d.Want, f, name)
			isHolder := f == had || has(f.Final())
			return isHolder && (hasOnePlan || !m.hasLess(before, f, name))
		}
		if !slices.ContainsFunc(run.Groups[group], keeps) {
			all = append(all, Difference{Want: d.Want, Got: had, Field: name, Check: Resubscribed})
		}
	}
	return Comparison{Model: m, Run: run, Expected: m.BaselineState}.applyRules(all)
}

// CheckRecovered checks a run in which a renewal payment fails and its retry succeeds. The parameter punctual is the
// final state when the first attempt succeeds. Only differences that leave the customer worse off are reported, and no
// extra rows or calls.
func (m *Model) CheckRecovered(run Run, punctual *FinalState) *Comparison {
	var all []Difference
	mark := run.History.Marked(history.EndingMark)
	for _, d := range m.Compare(Run{FinalState: run.FinalState}, punctual).Differences {
		if d.Want == nil || d.Link != nil || !d.Want.IsRecord() {
			continue
		}
		count := func(e *FinalState) int {
			return len(items.Filter(e.Groups[d.Want.Group], func(f *Entity) bool { return f.Final() != nil }))
		}
		keepsOldRecord := !d.Want.Added && d.Want.Final() != nil
		isMissing := d.Field == Whole && (count(run.FinalState) < count(punctual) || keepsOldRecord)
		hasLess := d.Field != Whole && m.hasLess(d.Want, d.Got, d.Field)
		// A row inserted after the failure may only log another event.
		isLess := hasLess && (d.Got.StateAt(mark) != nil || run.Results.IsResult(d.Want, d.Field))
		if isMissing || isLess {
			all = append(all, Difference{Want: d.Want, Got: d.Got, Field: d.Field, Check: Recovered})
		}
	}
	return Comparison{Model: m, Run: run, Expected: punctual}.applyRules(all)
}

// hasLess reports whether a field of got may leave a customer worse off than that of want: a lower number, an earlier
// date, or a missing or different value.
func (m *Model) hasLess(want, got *Entity, name string) bool {
	wanted, value := want.Final()[name], got.Final()[name]
	isLower := Difference{Want: got, Got: want, Field: name}.IsHigher()
	switch {
	case wanted == value:
		return false
	case wanted == "" || value == "":
		return true
	case isDate(wanted):
		return isLower && !want.IsWriteTime(name)
	case history.IsNumber(wanted):
		return isLower
	}
	return !m.IsGenerated(want.Group, name)
}
