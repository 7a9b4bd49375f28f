package compare

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// This file checks the referential consistency of generated values. Suppose that a worker generates a code, stores it
// and emails it. The code differs in each run, but within a run the row and the email must agree. Such a value is
// called a symbol. The samples reveal where symbols occur and which positions share them, so order id 1 and payment id
// 1 are distinct symbols.

// position locates a symbol (a generated id or code) within the entities of a group.
type position struct {
	field
	// sort concatenates the row's constant enum values. If comments.target_type says whether target_id refers to a post
	// or a photo, the two kinds of rows get different positions.
	//
	// fixed counts the constant words without digits before the symbol, and skipped the words since the last of them.
	// In "Order 7 has code 4711", they are 1 and 1 for 7, and 3 and 1 for 4711.
	sort           string
	fixed, skipped int
}

// symbolsOf returns the generated ids and codes in f, by position.
func (m *Model) symbolsOf(f *Entity) map[position]string {
	symbols, sort := map[position]string{}, ""
	for _, name := range items.Keys(f.States[0]) {
		value := f.States[0][name]
		isConstant := f.ChangeCount(name) == 0 && !m.IsGenerated(f.Group, name)
		if f.Kind == history.RowEffect && IsWord(value) && isConstant {
			sort += value + " "
		}
	}
	for name, value := range f.Final() {
		v, at := m.generated[field{f.Group, name}], position{field: field{f.Group, name}, sort: sort}
		if v == nil || m.Ignores(f, name) || v.followsTimeOrStep(value) {
			continue
		}
		for _, word := range wordsOf(value) {
			at.skipped++
			switch {
			case v.fixed[word] && !history.HasDigit(word):
				at.fixed, at.skipped = at.fixed+1, 0
			case v.fixed[word] || isMeasurement(word):
			case f.Kind != ReplyKind || history.HasDigit(word): // the response to a retry may be worded differently
				symbols[at] = word
			}
		}
	}
	return symbols
}

// followsTimeOrStep reports whether a generated value derives from the clock or from its previous value, and so is not
// an id.
func (v *variation) followsTimeOrStep(value string) bool {
	return v.isDated || v.byStep || v.isNearClock && isDate(value)
}

// isMeasurement reports whether a word is a number with a fraction, such as the duration 0.25.
func isMeasurement(word string) bool {
	_, err := strconv.ParseFloat(word, 64)
	return err == nil && strings.Contains(word, ".")
}

// learnLinks finds the fields that contain the same generated id, such as a primary key and its foreign keys. The last
// of the samples must be the run with shifted id sequences.
//
// Suppose that orders.id, payments.order_id and payments.id are all 1 in the baseline, and are 4, 4 and 9 in the last
// sample. Then only the first two are linked. Each position is also linked with itself: if two new rows have different
// codes in the expected state, they must not share a code in the run under test.
func (m *Model) learnLinks(samples ...*FinalState) {
	words := make([]map[position][]string, len(samples))
	for i, e := range samples {
		words[i] = map[position][]string{}
		for _, f := range slices.Concat(e.Entities(), e.Replies) {
			for at, word := range m.symbolsOf(f) {
				words[i][at] = append(words[i][at], word)
			}
		}
	}
	last := words[len(words)-1]
	isRenumbered := func(at position) bool { return len(last[at]) > 0 && !slices.Equal(words[0][at], last[at]) }
	positions := items.Filter(slices.SortedFunc(maps.Keys(words[0]), comparePositions), isRenumbered)
	for _, one := range positions {
		m.repeated[one] = len(slices.Compact(slices.Sorted(slices.Values(words[0][one])))) < len(words[0][one])
		m.links[one] = items.Filter(positions, func(other position) bool {
			return every(words, func(in map[position][]string) bool {
				return slices.ContainsFunc(in[one], func(word string) bool { return slices.Contains(in[other], word) })
			})
		})
	}
}

// IsReferredTo reports whether, in every sample, the id of the inserted row f also appears in a response, a call or
// another table.
func (m *Model) IsReferredTo(f *Entity) bool {
	for at := range m.symbolsOf(f) {
		isElsewhere := func(other position) bool { return other.group != at.group }
		if m.isID(f, at.name) && slices.ContainsFunc(m.links[at], isElsewhere) {
			return true
		}
	}
	return false
}

// HasDanglingKey reports whether the run sent out the key of a missing row, as in an email with a dead link. A row that
// is normally written after the call does not count, because it may only log the call.
func (c *Comparison) HasDanglingKey(missing *Entity) bool {
	saved := c.Expected.CommitOf(missing, 0).Operation
	passesItOn := func(there position) bool {
		calls := c.Expected.Groups[there.group]
		comesLater := func(f *Entity) bool { return f.Call != nil && f.Call.ID > saved.ID && f.Mentions(missing.ID) }
		hasAllCalls := len(c.Groups[there.group]) >= len(calls)
		return there.name != IDField && hasAllCalls && slices.ContainsFunc(calls, comesLater)
	}
	for at := range c.symbolsOf(missing) {
		if saved != nil && c.isID(missing, at.name) && slices.ContainsFunc(c.links[at], passesItOn) {
			return true
		}
	}
	return false
}

// pairing matches the expected entities with their counterparts (partners) in the run under test.
type pairing struct {
	*Model
	wanted   []*Entity
	partners map[*Entity]*Entity
	taken    map[*Entity]bool
	symbols  map[*Entity]map[position]string // for expected and actual entities
	holders  map[position][]*Entity          // the expected entities with a symbol at each position
}

// pair matches each entity of the expected state (allowed) with an equal one in run. Among several equal candidates,
// such as two payment pages, it prefers the one whose generated ids agree with the entities already matched.
func (m *Model) pair(allowed, run *FinalState) *pairing {
	p := &pairing{
		Model:    m,
		wanted:   slices.Concat(allowed.Entities(), allowed.Replies),
		partners: map[*Entity]*Entity{},
		taken:    map[*Entity]bool{},
		symbols:  map[*Entity]map[position]string{},
		holders:  map[position][]*Entity{},
	}
	for i, f := range slices.Concat(p.wanted, run.Entities(), run.Replies) {
		p.symbols[f] = m.symbolsOf(f)
		maps.DeleteFunc(p.symbols[f], func(at position, _ string) bool { return m.links[at] == nil })
		for at := range p.symbols[f] {
			if i < len(p.wanted) {
				p.holders[at] = append(p.holders[at], f)
			}
		}
	}
	p.pairReplies(allowed, run)
	equals, left := map[*Entity][]*Entity{}, items.Filter(allowed.Entities(), func(f *Entity) bool {
		return !f.IsTransient()
	})
	for _, want := range left {
		equals[want] = m.equalsOf(want, run)
	}
	slices.SortStableFunc(left, func(a, b *Entity) int { return len(equals[a]) - len(equals[b]) })
	for i := 0; i < len(left); i++ {
		want, free := left[i], items.Filter(equals[left[i]], func(got *Entity) bool { return !p.taken[got] })
		if p.partners[want] != nil || len(free) == 0 {
			continue
		}
		p.partners[want] = slices.MinFunc(free, func(a, b *Entity) int { return p.cost(want, a) - p.cost(want, b) })
		p.taken[p.partners[want]] = true
		p.forLinks(want, func(_, _ position, other *Entity, isShared bool) { // pair linked entities next
			if isShared && p.partners[other] == nil {
				left = slices.Insert(left, i+1, other)
			}
		})
	}
	return p
}

// equalsOf returns the entities of run that equal want. If want is a pre-existing row that the run also changed, that
// row is the only candidate.
func (m *Model) equalsOf(want *Entity, run *FinalState) []*Entity {
	candidates := run.Groups[want.Group]
	isSameRow := func(got *Entity) bool { return !want.Added && want.ID != "" && got.ID == want.ID }
	if same := first(candidates, isSameRow); same != nil {
		candidates = []*Entity{same}
	}
	return items.Filter(candidates, func(got *Entity) bool { return m.isEqualRow(want, got) })
}

// cost rates how well got matches the expected entity want; lower is better. Each inconsistent reference, such as a
// foreign key to the wrong row, costs 2. A different primary key costs 1.
func (p *pairing) cost(want, got *Entity) int {
	cost := 2 * len(p.symbolMismatches(want, got))
	if got.ID != want.ID {
		cost++
	}
	return cost
}

// isEqualRow is like Equal, but pre-existing rows must also have the same id, unless the setup generates it.
func (m *Model) isEqualRow(want, got *Entity) bool {
	if !m.Equal(want, got) {
		return false
	}
	isOtherRow := !want.Added && want.ID != "" && want.ID != got.ID
	return !isOtherRow || m.IsGenerated(want.Group, keyOf(want))
}

// keyOf returns the column that contains the id of the row f, or "".
func keyOf(f *Entity) string {
	return first(items.Keys(f.States[0]), func(name string) bool { return f.States[0][name] == f.ID })
}

// forLinks calls do for each generated id in want, once per expected entity that has an id in a related field: for
// example, for payments.order_id and each orders.id. The argument isShared reports whether the two ids are equal.
func (p *pairing) forLinks(want *Entity, do func(at, there position, other *Entity, isShared bool)) {
	for _, at := range slices.SortedFunc(maps.Keys(p.symbols[want]), comparePositions) {
		word := p.symbols[want][at]
		for _, there := range p.links[at] {
			for _, other := range items.Filter(p.holders[there], func(f *Entity) bool { return f != want || there != at }) {
				do(at, there, other, p.symbols[other][there] == word)
			}
		}
	}
}

// symbolMismatches returns a difference for each generated id in got that would be inconsistent if got were matched
// with want. An example is a payment whose order_id is not the id of the order already matched.
func (p *pairing) symbolMismatches(want, got *Entity) (all []Difference) {
	p.forLinks(want, func(at, there position, other *Entity, isShared bool) {
		mine, theirs := p.symbols[got][at], p.symbols[p.partners[other]][there]
		mayLackIt := got.Final()[at.name] == "" || got.Kind == ReplyKind
		if theirs == "" || mine == "" && mayLackIt {
			return // a missing value is reported separately, and the response to a retry may omit it
		}
		hasIt := func() bool { // lazy, because it is slow and most symbols are not shared
			myValue, theirValue := got.Final()[at.name], p.partners[other].Final()[there.name]
			return slices.Contains(wordsOf(myValue), theirs) || slices.Contains(wordsOf(theirValue), mine)
		}
		mustShare := isShared && (at != there || p.repeated[at])
		mustDiffer := !isShared && at == there && want.Added
		lacksLink := mustShare && mine != theirs && !hasIt()
		collides := mustDiffer && mine == theirs
		if lacksLink || collides {
			all = append(all, Difference{Want: want, Got: got, Field: at.name, Link: p.partners[other]})
		}
	})
	return all
}

// conflicts returns a difference for each field whose generated id refers to the wrong entity, except for the fields
// already in known. If a foreign key and a primary key disagree, only the foreign key is reported.
func (p *pairing) conflicts(known []Difference) (all []Difference) {
	for _, want := range items.Filter(p.wanted, func(f *Entity) bool { return p.partners[f] != nil }) {
		for _, d := range p.symbolMismatches(want, p.partners[want]) {
			isSameField := func(other Difference) bool { return other.Got == d.Got && other.Field == d.Field }
			if !slices.ContainsFunc(slices.Concat(known, all), isSameField) {
				all = append(all, d)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Difference) int {
		return cmp.Compare(a.Entity().Group+a.Field, b.Entity().Group+b.Field)
	})
	return items.Filter(all, func(d Difference) bool {
		refersToIt := func(other Difference) bool { return other.Got == d.Link && authorityOf(other) < authorityOf(d) }
		return !slices.ContainsFunc(all, refersToIt)
	})
}

// authorityOf ranks how likely the field of d is to be the origin of an id rather than a copy: 0 for a response, 1 for
// a foreign key, and 2 for a primary key.
func authorityOf(d Difference) int {
	switch {
	case d.Got.Kind == ReplyKind:
		return 0
	case d.Got.Final()[d.Field] != d.Got.ID:
		return 1
	}
	return 2
}

// DanglingSymbol finds a generated value in f that refers to nothing, such as an emailed code that was never stored. It
// returns the field and an entity that should contain the value, or "" and nil.
func (c *Comparison) DanglingSymbol(f *Entity) (name string, lacking *Entity) {
	for at, word := range c.symbolsOf(f) {
		for _, there := range c.links[at] {
			refersThere := at.name != IDField && there.group != at.group
			isFirst := lacking == nil || at.name < name // deterministic despite the map order
			if refersThere && isFirst && c.lacksSymbol(there, word, f) {
				name, lacking = at.name, c.Groups[there.group][0]
			}
		}
	}
	return name, lacking
}

// lacksSymbol reports whether word, a generated id or code in referrer, is a dangling reference. The position there
// names the table or call that should contain the id. It returns false if the run has no entities of that table or
// call.
func (c *Comparison) lacksSymbol(there position, word string, referrer *Entity) bool {
	entities := c.Groups[there.group]
	if entities == nil {
		return false
	}
	isSource := there.name == IDField || entities[0].Call == nil // a call's arguments are only references
	if !isSource || slices.ContainsFunc(entities, func(f *Entity) bool { return f.Mentions(word) }) {
		return false
	}
	if referrer.Kind != ReplyKind {
		return true
	}
	hasIt := func(f *Entity) bool { return f.Mentions(word) || f.ID == word }
	return c.Role(entities[0], Whole) != AtLeastOnce && !slices.ContainsFunc(c.All, hasIt)
}

// comparePositions defines an arbitrary order, so that the reported mismatch does not depend on map iteration.
func comparePositions(a, b position) int {
	return cmp.Or(cmp.Compare(a.group, b.group), cmp.Compare(a.name, b.name), cmp.Compare(a.sort, b.sort),
		cmp.Compare(a.fixed, b.fixed), cmp.Compare(a.skipped, b.skipped))
}
