package compare

import (
	"cmp"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
)

// Compensated is the name of the rule that tolerates an extra call which the program has undone.
const Compensated = "compensated"

var compensated = Rule{
	Name:    Compensated,
	Text:    "An extra call is tolerated if a later call is known to undo it completely.",
	Example: "Stripe receives two charges of 49.00 and one refund of 49.00. That counts as one charge.",
	Broken:  "contract/second-charge-refunded-in-part",
	tolerates: func(c *Comparison, d Difference) bool {
		return d.Want == nil && d.Got.Final()[UndoneField] != ""
	},
}

// flagUndone sets UndoneField on each call that fully compensates another, and on the compensated call.
func (m *Model) flagUndone(e *FinalState) {
	calls := items.Filter(e.Entities(), func(f *Entity) bool { return f.Call != nil })
	for _, undo := range calls {
		if !m.mayUndo(undo) {
			continue
		}
		targets, isRestricted := m.Known.Undoes[undo.Group]
		earlier := items.Filter(calls, func(f *Entity) bool {
			isOtherCallThere := f.Place == undo.Place && f.Group != undo.Group
			isTarget := isOtherCallThere && (!isRestricted || slices.Contains(targets, f.Group))
			return isTarget && f.Final()[UndoneField] == "" && coversAmount(undo, f)
		})
		if target := targetOf(undo, earlier); target != nil {
			undo.Final()[UndoneField], target.Final()[UndoneField] = "true", "true"
		}
	}
}

// coversAmount reports whether undo is for the whole amount of call. If no service file locates the amount, every
// number that both calls have must be equal.
func coversAmount(undo, call *Entity) bool {
	if sum := undo.Call.Call.Sum; sum != (history.Money{}) {
		return sum.Amount == call.Call.Call.Money().Amount
	}
	return !slices.ContainsFunc(items.Keys(undo.Final()), func(name string) bool {
		return history.IsNumber(call.Final()[name]) && call.Final()[name] != undo.Final()[name]
	})
}

// mayUndo reports whether call is a compensation, such as a refund, and not part of the job's regular work.
func (m *Model) mayUndo(call *Entity) bool {
	if !slices.Contains(m.Known.Undoing, call.Group) {
		return false
	}
	isOwnWork := len(m.Baseline.Calls(call.Group)) > 0 || m.Declared(call, Whole) == Result
	return !isOwnWork
}

// targetOf returns the element of calls that undo compensates. It returns nil if there is none, as for the refund of a
// charge made before the run.
func targetOf(undo *Entity, calls []*Entity) *Entity {
	if len(undo.Call.Call.Parents) > 0 {
		return relativeOf(undo.Call.Call, calls)
	}
	reply := undo.With(entity.StateOf(undo.Call.Call.Reply)) // the response to a refund of ch_1 names its intent pi_1
	isNamed := func(f *Entity) bool { return undo.Mentions(f.ID) }
	isNamedInReply := func(f *Entity) bool { return reply.Mentions(f.ID) }
	hasSameAmount := func(f *Entity) bool {
		paid := f.Call.Call.PaidIndirectly()
		return paid != 0 && paid == undo.Call.Call.Money().Amount
	}
	return cmp.Or(first(calls, isNamed), first(calls, isNamedInReply), first(calls, hasSameAmount))
}

// relativeOf returns the call that undo compensates, given the objects to which they belong, or nil. That is the last
// call about undo's own object, or else about a sibling, or else about its nearest parent. At Adyen, a capture and its
// refund both belong to the payment, and the refund returns what the capture has taken.
func relativeOf(undo *history.Call, calls []*Entity) *Entity {
	slices.SortFunc(calls, func(a, b *Entity) int { return b.Call.ID - a.Call.ID })
	about := func(id string) *Entity { return first(calls, func(f *Entity) bool { return f.ID == id }) }
	isSibling := func(f *Entity) bool { return slices.Index(f.Call.Call.Parents, undo.Parents[0]) == 0 }
	target := cmp.Or(about(undo.ID), first(calls, isSibling))
	for _, id := range undo.Parents {
		target = cmp.Or(target, about(id))
	}
	return target
}
