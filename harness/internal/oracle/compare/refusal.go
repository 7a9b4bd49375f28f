package compare

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// This file checks that a permanently failed job neither counts as done nor affects the next job. Suppose that Stripe
// rejects the charge for order 1, and order 2 arrives some minutes later. Order 1 may fail or wait forever, but must
// not count as paid. Order 2 must get the same results and amounts as when it runs alone.

// CheckRefusal checks a run in which a second job follows a permanently failed one. The parameter alone is the final
// state of the second job by itself, and two that of both jobs when they succeed.
func (m *Model) CheckRefusal(run Run, alone, two *FinalState) *Comparison {
	c := Comparison{Model: m, Run: run, Expected: alone}
	return c.applyRules(slices.Concat(c.checkSecondJob(two), c.checkFirstJob()))
}

// checkSecondJob returns the second job's missing effects and wrong amounts.
func (c *Comparison) checkSecondJob(two *FinalState) (all []Difference) {
	start, next := history.Step{}, c.History.Marked(history.NextMark)
	alone, one, both := changesIn(c.Expected, start), changesIn(c.BaselineState, start), changesIn(two, start)
	early, late := changesIn(c.FinalState, start), changesIn(c.FinalState, next)
	isReported := map[field]bool{}
	for _, want := range slices.Backward(c.Expected.Own()) {
		if c.HasVaryingCount(want.Group) || !c.leavesTrace(want) {
			continue
		}
		for _, name := range append(want.Changed(), Whole) {
			at := changeTo(want, name, want.Final())
			if len(alone[at]) == 0 || isReported[at] || c.IsGenerated(want.Group, name) {
				continue
			}
			done := late[at]
			if len(both[at]) <= len(one[at]) { // needed only once, like an account that the first job opens
				done = slices.Concat(done, early[at])
			} else if countRecords(both[at]) > countRecords(one[at]) { // a late retry of the first job does not count
				done = items.Filter(done, func(f *Entity) bool { return !f.Added || !f.IsBefore(0, next) })
			}
			if len(done) == 0 || c.lacksCall(want, done) {
				isReported[at] = true
				all = append(all, Difference{Want: want, Got: want, Field: name, Incomplete: true, Check: Next})
			}
		}
		all = append(all, c.checkAmounts(want, two)...)
	}
	return all
}

// lacksCall reports whether calls contains fewer calls like want than the second job makes when it runs alone. An email
// about the first job's failure does not count as the second job's receipt.
func (c *Comparison) lacksCall(want *Entity, calls []*Entity) bool {
	isLike := func(f *Entity) bool { return f.Group == want.Group && c.which(f) == c.which(want) }
	return want.Call != nil && len(items.Filter(calls, isLike)) < len(items.Filter(c.Expected.Own(), isLike))
}

// countRecords counts the distinct entities in a list from changesIn, which repeats an entity for each change.
func countRecords(changes []*Entity) int { return len(slices.Compact(slices.Clone(changes))) }

// checkAmounts compares the amounts in want, an entity of the second job, with those that the run wrote. A running
// total may also have the value that it has when both jobs succeed.
func (c *Comparison) checkAmounts(want *Entity, two *FinalState) (all []Difference) {
	var late []*Entity
	for _, f := range c.Remaining(want.Group) {
		if rest := f.Since(c.History.Marked(history.NextMark)); rest != nil {
			late = append(late, rest)
		}
	}
	for _, name := range items.Keys(want.Final()) {
		if len(late) == 0 || !c.Results.HoldsAmounts(want.Group, name) || want.Delta(name) == 0 {
			continue
		}
		isRight := func(got *Entity) bool {
			isTotal := slices.ContainsFunc(two.Groups[want.Group], func(f *Entity) bool {
				return f.Call == nil && f.Final()[name] == got.Final()[name] && got.Final()[name] != ""
			})
			return got.Delta(name) == want.Delta(name) || got.HasStep(name, want.Delta(name)) || isTotal
		}
		if !slices.ContainsFunc(late, isRight) {
			all = append(all, Difference{Want: want, Got: late[len(late)-1], Field: name, Check: Next})
		}
	}
	return all
}

// changeTo returns the map key for a change to a field. For a state name, the key includes the new value, so that
// "failed" does not match "done".
func changeTo(f *Entity, name string, state State) field {
	if IsWord(state[name]) {
		name += "=" + state[name]
	}
	return field{f.Group, name}
}

// changesIn indexes the changes that the programs made after the step since. An entity is listed once per change.
// Inserts and deletes are listed under the field Whole.
func changesIn(e *FinalState, since history.Step) map[field][]*Entity {
	changes := map[field][]*Entity{}
	for _, f := range e.Entities() {
		add := func(at field) { changes[at] = append(changes[at], f) }
		for i, state := range f.States {
			isOfSQLStep := i == 0 && f.Kind == history.RowEffect && e.CommitOf(f, i).Operation == nil
			isFromBefore := i == 0 && !f.Added || f.IsBefore(i, since)
			if isOfSQLStep || isFromBefore {
				continue
			}
			if i == 0 || state == nil {
				add(field{f.Group, ""})
			}
			for name := range state {
				// If the first job did not insert a row, the second job inserts it instead of updating it.
				isAddedLate := i == 0 && since.After > 0
				isChanged := i > 0 && state[name] != f.States[i-1][name]
				if isAddedLate || isChanged {
					add(changeTo(f, name, state))
				}
			}
		}
	}
	return changes
}

// checkFirstJob returns a difference for each state that marks the rejected job as done.
//
// Suppose that after the charge, the baseline sets the order to `paid` and its queue row to `completed`. If the
// rejected job has both states, both are returned. If its order is `failed`, nothing is: `completed` then only means
// that the queue has finished processing it.
func (c *Comparison) checkFirstJob() (all []Difference) {
	at := slices.IndexFunc(c.History.Operations, func(op *history.Operation) bool {
		return op.Call != nil && op.Call.Rejected
	})
	if at < 0 {
		return nil
	}
	call := first(c.BaselineState.Own(), func(f *Entity) bool { return c.History.Operations[at].Has(f.Group) })
	if call == nil {
		return nil
	}
	for _, state := range c.statesFor(call) {
		// If each job sends 3 emails and marks each as `sent`, and one is rejected, 5 rows correctly have that state.
		// Only 6 would be wrong.
		if state.countIn(c.FinalState) < state.countIn(c.Expected)+state.countIn(c.BaselineState) {
			return nil
		}
		all = append(all, Difference{Want: state.entity, Got: state.entity, Field: state.name, Check: Rejected})
	}
	return all
}

// statesFor returns the writes with which the baseline records that call succeeded.
//
// Suppose that it charges, emails a receipt, and sets the order to `paid`. That state is returned for the charge but
// not for the email, because an order is paid even if its receipt is rejected.
func (c *Comparison) statesFor(call *Entity) []good {
	states := c.statesAfter(call)
	charges, isNotice := c.ChargesIn(c.BaselineState), slices.Contains(c.Known.Keyless, call.Group)
	if len(states) == 0 && !isNotice { // an insert, such as into payouts, also records success
		isInsertedResult := func(g good) bool { return g.name == Whole && c.Results.IsResult(g.entity, Whole) }
		return items.Filter(c.savedAfter(call), isInsertedResult)
	}
	if len(charges) == 0 || !isNotice {
		return states
	}
	paid := c.statesAfter(charges[0])
	return items.Filter(states, func(state good) bool { return len(paid) == 0 || state.savedBy != paid[0].savedBy })
}

// statesAfter returns the state changes that the baseline commits after call, in commit order. If no state column is
// known, every enum-like value and newly set timestamp counts.
func (c *Comparison) statesAfter(call *Entity) []good {
	saved := items.Filter(c.savedAfter(call), func(g good) bool {
		f := g.entity
		isWord := IsWord(f.Final()[g.name]) && !c.IsGenerated(f.Group, g.name)
		isStamp := f.States[0][g.name] == "" && f.IsWriteTime(g.name)
		isState := isWord || isStamp || c.Results.IsState(f.Group, g.name)
		isItsWebhook := func(op *history.Operation) bool {
			return op.Webhook != nil && history.IsServing(g.savedBy, op)
		}
		return isState && g.savedBy != nil && !c.Baseline.Any(isItsWebhook) // a rejected call triggers no webhook
	})
	for i, g := range saved {
		saved[i].isState = !c.IsGenerated(g.entity.Group, g.name)
	}
	slices.SortStableFunc(saved, func(a, b good) int { return a.savedBy.ID - b.savedBy.ID })
	isState := func(g good) bool { return c.Results.IsState(g.entity.Group, g.name) }
	if known := items.Filter(saved, isState); len(known) > 0 {
		return known
	}
	return saved
}
