package compare

import (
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
	solos, later, _ := m.soloStates()
	hasSteadyCount := func(group string) bool { return len(solos.Remaining(group)) == len(later.Remaining(group)) }
	if !every(keysOf(solos.Groups, later.Groups), hasSteadyCount) { // HasVaryingCount needs the pair's Later sample
		return false
	}
	symbols := m.symbolsIn(comparedIn(solos))
	known := groupsOf(comparedIn(solos))
	for _, order := range []history.History{m.Baseline, m.Other.Baseline} {
		entities := comparedIn(m.FinalStateOf(order))
		for _, f := range entities {
			if !every(keysOf(f.Final()), func(name string) bool { return m.isExplained(f, name, known[f.Group]) }) {
				return false
			}
		}
		if m.hasUnknownPosition(entities, symbols) || m.hasUnknownLink(entities, symbols) {
			return false
		}
	}
	return true
}

// comparedIn returns the entities of e whose fields are compared. For error responses, see ErrorsReferAlike.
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
		if f.advances(name) && !other.advances(name) { // e.g. each job sets an expiry, but the second one extends it
			return false
		}
		return v.haveSameTemplate(other.Final()[name], value) && m.beginAlike(other, f) && m.EqualField(other, f, name)
	})
}

// advances reports whether a date or number moved from its initial value, other than to the time of the write.
func (f *Entity) advances(name string) bool { return haveSameStep(name, f, f) }

// haveSameTemplate reports whether two texts have the same fixed words, and generated words of the same form between
// them. A token in Base64 splits into any number of words of any form, but then the lengths are equal.
func (v *variation) haveSameTemplate(a, b string) bool {
	if clockTime.MatchString(a) != clockTime.MatchString(b) { // wordsOf would hide the difference
		return false
	}
	one, other := wordsOf(a), wordsOf(b)
	areGenerated := func(x, y string) bool { return !v.fixed[x] && !v.fixed[y] }
	if len(a) == len(b) {
		one, other = slices.CompactFunc(one, areGenerated), slices.CompactFunc(other, areGenerated)
	}
	return slices.EqualFunc(one, other, func(x, y string) bool {
		hasSameForm := isNumber(x) == isNumber(y) && history.HasDigit(x) == history.HasDigit(y)
		return x == y || areGenerated(x, y) && (hasSameForm || len(a) == len(b))
	})
}

// beginAlike reports whether two entities have the same literals in their first state. That distinguishes the rows of a
// key-value table, in which one value may be a token and another a counter.
func (m *Model) beginAlike(a, b *Entity) bool {
	return a.Added == b.Added && every(keysOf(a.States[0], b.States[0]), func(name string) bool {
		return m.IsGenerated(a.Group, name) || a.States[0][name] == b.States[0][name]
	})
}

// symbolsIn returns the generated ids of entities, by position.
func (m *Model) symbolsIn(entities []*Entity) map[position][]string {
	symbols := map[position][]string{}
	for _, f := range entities {
		for at, word := range m.symbolsOf(f) {
			symbols[at] = append(symbols[at], word)
		}
	}
	return symbols
}

// hasUnknownPosition reports whether entities have a generated id where neither job alone has one. The model would not
// know what it must refer to.
func (m *Model) hasUnknownPosition(entities []*Entity, known map[position][]string) bool {
	for at := range m.symbolsIn(entities) {
		if known[at] == nil {
			return true
		}
	}
	return false
}

// hasUnknownLink reports whether two entities share a generated id that the model would not check, as when both jobs
// send the same cached token.
//
// Unrelated sequences coincide, so a number is skipped if its origin is known: it is a primary key, it is linked with
// one, or the jobs alone write it there as often.
func (m *Model) hasUnknownLink(entities []*Entity, known map[position][]string) bool {
	holders, keys := map[string][]position{}, map[string][]position{}
	for _, f := range entities {
		for at, word := range m.symbolsOf(f) {
			if holders[word] = append(holders[word], at); m.isID(f, at.name) {
				keys[word] = append(keys[word], at)
			}
		}
	}
	for word, positions := range holders {
		for i, at := range positions {
			isItsKey := func(key position) bool { return key == at || slices.Contains(m.links[at], key) }
			isUsual := occurrences(positions, at) <= occurrences(known[at], word)
			if isNumber(word) && (isUsual || slices.ContainsFunc(keys[word], isItsKey)) {
				continue
			}
			others := slices.Concat(positions[:i], positions[i+1:])
			if !every(others, func(other position) bool { return m.areLinked(at, other, positions) }) {
				return true
			}
		}
	}
	return false
}

func occurrences[T comparable](all []T, value T) int {
	return len(filter(all, func(each T) bool { return each == value }))
}

// areLinked reports whether the model requires the ids at two positions to agree, directly or through one of via.
func (m *Model) areLinked(a, b position, via []position) bool {
	direct := func(from, to position) bool {
		return slices.Contains(m.links[from], to) && (from != to || m.repeated[from])
	}
	return direct(a, b) || slices.ContainsFunc(via, func(c position) bool { return direct(a, c) && direct(c, b) })
}

// ErrorsReferAlike reports whether the error responses of a run mention the same generated ids as those of the serial
// orders, as in "already paid by payment 7". Samples.Solos can't show such a link: alone, neither job is rejected.
func (m *Model) ErrorsReferAlike(h history.History) bool {
	got := m.errorReferences(h)
	for _, order := range []history.History{m.Baseline, m.Other.Baseline} {
		for request, wanted := range m.errorReferences(order) {
			references, hasFailed := got[request]
			if hasFailed && !every(wanted, func(at field) bool { return slices.Contains(references, at) }) {
				return false
			}
		}
	}
	return true
}

// errorReferences maps the route and client of each failed request to the fields whose ids its response mentions.
func (m *Model) errorReferences(h history.History) map[target][]field {
	e, references := m.FinalStateOf(h), map[target][]field{}
	for _, reply := range filter(e.Replies, func(f *Entity) bool { return !isSuccess(effectiveAttempt(f.Copies)) }) {
		request := target{reply.Group, reply.ID}
		fields := references[request]
		for at, words := range m.symbolsIn(e.Entities()) {
			if slices.ContainsFunc(words, reply.Mentions) {
				fields = append(fields, at.field)
			}
		}
		references[request] = fields
	}
	return references
}
