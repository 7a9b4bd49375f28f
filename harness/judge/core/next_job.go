package core

import (
	"slices"

	"lostreply/harness/history"
)

// CheckNext judges a run in which a second job has come after a fault. The first one may have ended in many ways, so no run can show
// the end. But whatever a second job adds or changes without a fault must be added or changed after that moment.
func (m *Model) CheckNext(run Run, two *End) *Comparison {
	c := Comparison{Model: m, Run: run, Allowed: two}
	one, both, late := m.changesIn(m.Usual, 0), m.changesIn(two, 0), m.changesIn(run.End, run.History.Marked(history.NextMark).After)
	var all []Difference
	for _, f := range slices.Backward(two.Facts()) {
		for _, name := range append(f.Changed(), "") {
			if at := changeTo(f, name, f.Final()); both[at] > one[at] && late[at] == 0 && !m.IsUneven(f.Group) && !m.IsGenerated(f.Group, name) && m.LeavesTrace(f) {
				all, late[at] = append(all, Difference{Want: f, Got: f, Field: name, Lacks: true, Check: Next}), 1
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

// changesIn counts the changes of each field that the programs make after an event. The empty name counts additions and removals.
func (m *Model) changesIn(e *End, since int) map[field]int {
	counts, commits := map[field]int{}, e.History.Commits()
	for _, f := range e.Facts() {
		for i, state := range f.States {
			op := f.Call
			if op == nil {
				op = commits.Of(f.Place, f.Transactions[i]).Operation
			}
			if op == nil || op.Reply.Sequence <= since || i == 0 && !f.Added {
				continue
			}
			if i == 0 || state == nil {
				counts[field{f.Group, ""}]++
			}
			for name := range state {
				// If the first job has not added a row, the second adds it where it would have changed it.
				if i == 0 && since > 0 || i > 0 && state[name] != f.States[i-1][name] {
					counts[changeTo(f, name, state)]++
				}
			}
		}
	}
	return counts
}

// checkRejected finds a job that counts as done although a service has refused its call for good. Nothing but the call is missing
// then, and the word or the time stamp that the baseline saves after the call is there.
func (c *Comparison) checkRejected() (all []Difference) {
	at := slices.IndexFunc(c.History.Operations, func(op *history.Operation) bool { return op.Call != nil && op.Call.Rejected })
	if at < 0 {
		return nil
	}
	group, commits := c.History.Operations[at].Names[0], c.Baseline.Commits()
	calls := filter(c.OfJob(c.Usual), func(f *Fact) bool { return f.Group == group })
	if len(calls) == 0 || slices.ContainsFunc(c.Compare(Run{End: c.End}, c.Allowed).Differences, func(d Difference) bool {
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
