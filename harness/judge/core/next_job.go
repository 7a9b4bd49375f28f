package core

import (
	"slices"

	"lostreply/harness/history"
)

// CheckNext judges a run in which a second job has come after a fault. The first one may have ended in many ways, so no run can show
// the end. But whatever a second job adds or changes without a fault must be added or changed after that moment.
func (m *Model) CheckNext(run Run, two *End) *Comparison {
	c := Comparison{Model: m, Run: run, Allowed: two}
	mark := run.History.Marked(history.NextMark)
	one, both, late := changesIn(m.Usual, history.Step{}), changesIn(two, history.Step{}), changesIn(run.End, mark)
	for at, facts := range late { // if each job does this to a row of its own, a late retry of the first one does not count
		if len(one[at]) > 0 &&
			len(slices.Compact(slices.Clone(both[at]))) > len(slices.Compact(slices.Clone(one[at]))) {
			late[at] = slices.DeleteFunc(facts, func(f *Fact) bool { return f.Added && f.isBefore(0, mark) })
		}
	}
	var all []Difference
	for _, f := range slices.Backward(two.Facts()) {
		for _, name := range append(f.Changed(), "") {
			if at := changeTo(
				f,
				name,
				f.Final(),
			); len(both[at]) > len(one[at]) && len(late[at]) == 0 && !m.IsUneven(f.Group) && !m.IsGenerated(f.Group, name) &&
				m.LeavesTrace(f) {
				all, late[at] = append(
					all,
					Difference{Want: f, Got: f, Field: name, Lacks: true, Check: Next},
				), []*Fact{
					f,
				}
			}
		}
	}
	return c.judged(append(all, c.checkRejected()...))
}

// changeTo names the change of a field. A state must also get the same word: a job that ends as failed is not done.
func changeTo(f *Fact, name string, state State) field {
	if IsWord(state[name]) {
		name += "=" + state[name]
	}
	return field{f.Group, name}
}

// changesIn lists a fact for each change that the programs make to it after a mark. The empty name has additions and removals.
func changesIn(e *End, since history.Step) map[field][]*Fact {
	changes, commits := map[field][]*Fact{}, e.History.Commits()
	for _, f := range e.Facts() {
		add := func(at field) { changes[at] = append(changes[at], f) }
		for i, state := range f.States {
			isOfSQLStep := i == 0 && f.Kind == history.RowEffect &&
				commits.Of(f.Place, f.Transactions[i]).Operation == nil
			if isOfSQLStep || f.isBefore(i, since) || i == 0 && !f.Added {
				continue
			}
			if i == 0 || state == nil {
				add(field{f.Group, ""})
			}
			for name := range state {
				// If the first job has not added a row, the second adds it where it would have changed it.
				if i == 0 && since.After > 0 || i > 0 && state[name] != f.States[i-1][name] {
					add(changeTo(f, name, state))
				}
			}
		}
	}
	return changes
}

// isBefore reports whether a fact has got its ith state before a mark.
func (f *Fact) isBefore(i int, mark history.Step) bool {
	if f.Call != nil {
		return f.Call.Reply.Sequence <= mark.After
	}
	return f.Transactions[i] <= mark.Transactions[f.Place]
}

// checkRejected finds a job that counts as done although a service has refused its call for good. Nothing but the call is missing
// then, and the word or the time stamp that the baseline saves after the call is there.
func (c *Comparison) checkRejected() (all []Difference) {
	at := slices.IndexFunc(
		c.History.Operations,
		func(op *history.Operation) bool { return op.Call != nil && op.Call.Rejected },
	)
	if at < 0 {
		return nil
	}
	group, commits := c.History.Operations[at].Names[0], c.Baseline.Commits()
	calls := filter(c.OfJob(c.Usual), func(f *Fact) bool { return f.Group == group })
	if len(calls) == 0 ||
		slices.ContainsFunc(c.Compare(Run{End: c.End}, c.Allowed).Differences, func(d Difference) bool {
			return d.Fact().Group != group && !d.OnlyLacksReplyOf(calls[0])
		}) {
		return nil
	}
	for _, f := range filter(c.OfJob(c.Usual), func(f *Fact) bool { return len(f.States) > 1 && f.Final() != nil }) {
		for _, name := range filter(f.Changed(), func(name string) bool {
			return IsWord(f.Final()[name]) && !c.IsGenerated(f.Group, name) || f.States[0][name] == "" && f.IsStamp(name)
		}) {
			at := slices.IndexFunc(f.States, func(s State) bool { return s[name] == f.Final()[name] })
			if saved := commits.Of(f.Place, f.Transactions[at]).Operation; saved != nil && saved.ID > calls[0].Call.ID {
				all = append(all, Difference{Want: f, Got: f, Field: name, Check: Rejected})
			}
		}
	}
	return all
}
