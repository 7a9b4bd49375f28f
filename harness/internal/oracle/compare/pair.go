package compare

import "lostreply/harness/history"

// Solo contains the fault-free runs of one job of a pair, without the other job. The fields are as in Samples.
type Solo struct{ Baseline, Later, Renumbered history.History }

// Solo returns the runs that show which of the job's values are generated.
func (s Samples) Solo() Solo { return Solo{s.Baseline, s.Later, s.Renumbered} }

// soloStates returns the union of the two jobs' final states for each kind of sample.
func (m *Model) soloStates() (baseline, later, renumbered *FinalState) {
	union := func(a, b history.History) *FinalState { return m.FinalStateOf(a).with(m.FinalStateOf(b)) }
	a, b := m.Solos[0], m.Solos[1]
	return union(a.Baseline, b.Baseline), union(a.Later, b.Later), union(a.Renumbered, b.Renumbered)
}
