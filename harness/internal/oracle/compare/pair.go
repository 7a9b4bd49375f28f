package compare

import (
	"maps"
	"slices"

	"lostreply/harness/history"
)

// Calibrating a pair of jobs takes four runs besides its two serial orders. But most pairs write only the kinds of
// values that each job writes alone, and those are already calibrated. This file reuses that calibration, and detects
// when it is not enough.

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

// SolosSuffice reports whether Samples.Solos explain every value and every shared id in the serial orders of a pair.
// If not, the model must not be used: it might mistake the sum of two payments for a random number.
func (m *Model) SolosSuffice() bool {
	solos, _, _ := m.soloStates()
	known := groupsOf(comparedIn(solos))
	for _, order := range []history.History{m.Baseline, m.Other.Baseline} {
		entities := comparedIn(m.FinalStateOf(order))
		for _, f := range entities {
			if !every(keysOf(f.Final()), func(name string) bool { return m.isExplained(f, name, known[f.Group]) }) {
				return false
			}
		}
		if m.hasUnknownPosition(entities, comparedIn(solos)) || m.hasUnknownLink(entities) {
			return false
		}
	}
	return true
}

// comparedIn returns the entities of e whose fields are compared. The body of an error response is not.
func comparedIn(e *FinalState) []*Entity {
	succeeded := func(reply *Entity) bool { return isSuccess(effectiveAttempt(reply.Copies)) }
	return slices.Concat(e.Entities(), filter(e.Replies, succeeded))
}

// isExplained reports whether the known entities show how to compare the final value of a field of f.
func (m *Model) isExplained(f *Entity, name string, known []*Entity) bool {
	value, v := f.Final()[name], m.generated[field{f.Group, name}]
	if v == nil { // it is compared exactly, which is wrong only for an id: order 1 may be another order next time
		hasValue := func(other *Entity) bool { return other.Final()[name] == value }
		return !history.HasDigit(value) || slices.ContainsFunc(known, hasValue)
	}
	return slices.ContainsFunc(known, func(other *Entity) bool {
		hasSameTemplate := slices.Equal(v.templateOf(other.Final()[name]), v.templateOf(value))
		return hasSameTemplate && m.beginAlike(other, f) && m.EqualField(other, f, name)
	})
}

// templateOf returns the words of a text, with an empty string for each run of generated ones.
func (v *variation) templateOf(text string) []string {
	words := slices.Clone(wordsOf(text))
	for i, word := range words {
		if !v.fixed[word] {
			words[i] = ""
		}
	}
	return slices.CompactFunc(words, func(a, b string) bool { return a == "" && b == "" })
}

// beginAlike reports whether two entities have the same literals in their first state. That distinguishes the rows of a
// key-value table, in which one value may be a token and another a counter.
func (m *Model) beginAlike(a, b *Entity) bool {
	return a.Added == b.Added && every(keysOf(a.States[0], b.States[0]), func(name string) bool {
		return m.IsGenerated(a.Group, name) || a.States[0][name] == b.States[0][name]
	})
}

// hasUnknownPosition reports whether entities have a generated id where no known entity has one. The model would not
// know what it must refer to.
func (m *Model) hasUnknownPosition(entities, known []*Entity) bool {
	positions := map[position]string{}
	for _, f := range known {
		maps.Copy(positions, m.symbolsOf(f))
	}
	before := len(positions)
	for _, f := range entities {
		maps.Copy(positions, m.symbolsOf(f))
	}
	return len(positions) > before
}

// hasUnknownLink reports whether two entities share a generated id that the model would not check, as when both jobs
// send the same cached token. Numbers are skipped, since unrelated sequences coincide.
func (m *Model) hasUnknownLink(entities []*Entity) bool {
	holders := map[string][]position{}
	for _, f := range entities {
		for at, word := range m.symbolsOf(f) {
			if !isNumber(word) {
				holders[word] = append(holders[word], at)
			}
		}
	}
	for _, positions := range holders {
		for _, other := range positions[1:] {
			if !m.areLinked(positions[0], other, positions) {
				return true
			}
		}
	}
	return false
}

// areLinked reports whether the model requires the ids at two positions to agree, directly or through one of via.
func (m *Model) areLinked(a, b position, via []position) bool {
	direct := func(from, to position) bool {
		return slices.Contains(m.links[from], to) && (from != to || m.repeated[from])
	}
	return direct(a, b) || slices.ContainsFunc(via, func(c position) bool { return direct(a, c) && direct(c, b) })
}
