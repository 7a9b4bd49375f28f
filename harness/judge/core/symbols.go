package core

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/history"
)

// Suppose that a worker makes up a code, saves it and mails it. The code is another one in each run, so it can't be compared.
// But in each run, the row and the mail must have the same. Such a word is a symbol. The samples show where symbols are, and
// which of those places share them. So the id 1 of an order and the id 1 of a payment are two symbols.

// place is where a fact has a symbol.
type place struct {
	field
	// sort has the fact's plain words, as a table may refer to several others. fixed and skipped count the words before the symbol.
	sort           string
	fixed, skipped int
}

// symbolsOf returns the generated words of a fact.
func (m *Model) symbolsOf(f *Fact) map[place]string {
	symbols, sort := map[place]string{}, ""
	for _, name := range keysOf(f.States[0]) {
		if value := f.States[0][name]; f.Kind == history.RowEffect && IsWord(value) && f.Moves(name) == 0 &&
			!m.IsGenerated(f.Group, name) {
			sort += value + " "
		}
	}
	for name, value := range f.Final() {
		v, at := m.generated[field{f.Group, name}], place{field: field{f.Group, name}, sort: sort}
		if v == nil || m.Ignores(f, name) || v.isDated || v.byStep || !DateOf(value).IsZero() && v.isNearClock {
			continue
		}
		for _, word := range wordsOf(value) {
			if at.skipped++; v.fixed[word] && !history.HasDigit(word) {
				at.fixed, at.skipped = at.fixed+1, 0
			} else if _, err := strconv.ParseFloat(word, 64); err == nil && strings.Contains(word, ".") { // a measurement, such as a duration
				continue
			} else if !v.fixed[word] && (f.Kind != ReplyKind || history.HasDigit(word)) { // a repeat may get other words
				symbols[at] = word
			}
		}
	}
	return symbols
}

// learnLinks finds the places that share a word in each sample, and another one in the renumbered run. A place counts as linked
// with itself: two of its facts with two words must not get the same one.
func (m *Model) learnLinks(samples ...*End) {
	words := make([]map[place][]string, len(samples))
	for i, e := range samples {
		words[i] = map[place][]string{}
		for _, f := range slices.Concat(e.Facts(), e.Replies) {
			for at, word := range m.symbolsOf(f) {
				words[i][at] = append(words[i][at], word)
			}
		}
	}
	last := words[len(words)-1]
	places := filter(
		slices.Collect(maps.Keys(words[0])),
		func(at place) bool { return len(last[at]) > 0 && !slices.Equal(words[0][at], last[at]) },
	)
	for _, one := range places {
		m.repeated[one] = len(slices.Compact(slices.Sorted(slices.Values(words[0][one])))) < len(words[0][one])
		m.links[one] = filter(places, func(other place) bool {
			return !slices.ContainsFunc(words, func(in map[place][]string) bool {
				return !slices.ContainsFunc(in[one], func(word string) bool { return slices.Contains(in[other], word) })
			})
		})
	}
}

// IsReferredTo reports whether the id of a new row is in a reply, a call or another table, in each sample.
func (m *Model) IsReferredTo(f *Fact) bool {
	for at := range m.symbolsOf(f) {
		isElsewhere := func(other place) bool { return other.group != at.group }
		if m.isID(f, at.name) && slices.ContainsFunc(m.links[at], isElsewhere) {
			return true
		}
	}
	return false
}

// pairing gives the facts of an allowed end their partners in a run.
type pairing struct {
	*Model
	wanted   []*Fact
	partners map[*Fact]*Fact
	taken    map[*Fact]bool
	symbols  map[*Fact]map[place]string // of both ends
	holders  map[place][]*Fact          // of the allowed end
}

// pair finds the facts that are equal. Of several equal ones, such as two payment pages, it takes the one whose symbols fit.
func (m *Model) pair(allowed, run *End) *pairing {
	p := &pairing{
		m,
		slices.Concat(allowed.Facts(), allowed.Replies),
		map[*Fact]*Fact{},
		map[*Fact]bool{},
		map[*Fact]map[place]string{},
		map[place][]*Fact{},
	}
	for i, f := range slices.Concat(p.wanted, run.Facts(), run.Replies) {
		p.symbols[f] = m.symbolsOf(f)
		maps.DeleteFunc(p.symbols[f], func(at place, _ string) bool { return m.links[at] == nil })
		for at := range p.symbols[f] {
			if i < len(p.wanted) {
				p.holders[at] = append(p.holders[at], f)
			}
		}
	}
	p.pairReplies(allowed, run)
	equals, left := map[*Fact][]*Fact{}, filter(allowed.Facts(), func(f *Fact) bool { return !f.IsTransient() })
	for _, want := range left {
		same := first(
			run.Groups[want.Group],
			func(got *Fact) bool { return !want.Added && want.ID != "" && got.ID == want.ID },
		)
		equals[want] = filter(
			run.Groups[want.Group],
			func(got *Fact) bool { return (same == nil || got == same) && m.isEqualRow(want, got) },
		)
	}
	slices.SortStableFunc(left, func(a, b *Fact) int { return len(equals[a]) - len(equals[b]) })
	for i := 0; i < len(left); i++ {
		want, free := left[i], filter(equals[left[i]], func(got *Fact) bool { return !p.taken[got] })
		if p.partners[want] != nil || len(free) == 0 {
			continue
		}
		cost := func(got *Fact) int { return 2*len(p.misfits(want, got)) + map[bool]int{false: 1}[got.ID == want.ID] }
		p.partners[want] = slices.MinFunc(free, func(a, b *Fact) int { return cost(a) - cost(b) })
		p.taken[p.partners[want]] = true
		p.forLinks(want, func(_, _ place, other *Fact, isShared bool) { // what shares a symbol with it comes next
			if isShared && p.partners[other] == nil {
				left = slices.Insert(left, i+1, other)
			}
		})
	}
	return p
}

// isEqualRow is Equal, but a row that existed before must be the same row, unless the setup may have given it a random id.
func (m *Model) isEqualRow(want, got *Fact) bool {
	return m.Equal(want, got) &&
		(want.Added || want.ID == got.ID || want.ID == "" || m.IsGenerated(want.Group, keyOf(want)))
}

func keyOf(f *Fact) string {
	return append(filter(keysOf(f.States[0]), func(name string) bool { return f.States[0][name] == f.ID }), "")[0]
}

// forLinks calls do for each symbol of a fact of the allowed end, and each that is at a linked place there.
func (p *pairing) forLinks(want *Fact, do func(at, there place, other *Fact, isShared bool)) {
	for at, word := range p.symbols[want] {
		for _, there := range p.links[at] {
			for _, other := range filter(p.holders[there], func(f *Fact) bool { return f != want || there != at }) {
				do(at, there, other, p.symbols[other][there] == word)
			}
		}
	}
}

// misfits returns the symbols of a fact that would not fit those of the facts which have partners.
func (p *pairing) misfits(want, got *Fact) (all []Difference) {
	p.forLinks(want, func(at, there place, other *Fact, isShared bool) {
		mine, theirs := p.symbols[got][at], p.symbols[p.partners[other]][there]
		if theirs == "" || mine == "" && (got.Final()[at.name] == "" || got.Kind == ReplyKind) {
			return // a missing value is a difference by itself, and the reply to a repeat may say less
		}
		hasIt := func() bool { // this is slow, and most symbols are not shared
			return slices.Contains(wordsOf(got.Final()[at.name]), theirs) ||
				slices.Contains(wordsOf(p.partners[other].Final()[there.name]), mine)
		}
		if isShared && (at != there || p.repeated[at]) && !hasIt() ||
			!isShared && at == there && mine == theirs && want.Added {
			all = append(all, Difference{Want: want, Got: got, Field: at.name, Link: p.partners[other]})
		}
	})
	return all
}

// conflicts returns a difference for each field whose symbol does not fit, unless that field differs anyway. Of two such
// fields, it takes the one that refers to the other: a reply rather than a row, and anything rather than a key.
func (p *pairing) conflicts(known []Difference) (all []Difference) {
	for _, want := range filter(p.wanted, func(f *Fact) bool { return p.partners[f] != nil }) {
		for _, d := range p.misfits(want, p.partners[want]) {
			if !slices.ContainsFunc(
				slices.Concat(known, all),
				func(other Difference) bool { return other.Got == d.Got && other.Field == d.Field },
			) {
				all = append(all, d)
			}
		}
	}
	slices.SortStableFunc(
		all,
		func(a, b Difference) int { return cmp.Compare(a.Fact().Group+a.Field, b.Fact().Group+b.Field) },
	)
	blame := func(d Difference) int {
		return slices.Index([]bool{d.Got.Kind == ReplyKind, d.Got.Final()[d.Field] != d.Got.ID, true}, true)
	}
	return filter(all, func(d Difference) bool {
		return !slices.ContainsFunc(
			all,
			func(other Difference) bool { return other.Got == d.Link && blame(other) < blame(d) },
		)
	})
}

// Unshared returns a field of a fact whose symbol no other fact of the run has, and a fact that should; or else nil.
// The code in a mail may never have been saved, for example.
func (c *Comparison) Unshared(f *Fact) (name string, _ *Fact) {
	for at, word := range c.symbolsOf(f) {
		for _, there := range filter(c.links[at], func(there place) bool {
			return at.name != IDField && there.group != at.group && c.Groups[there.group] != nil
		}) {
			if (there.name == IDField || c.Groups[there.group][0].Call == nil) &&
				!slices.ContainsFunc(c.Groups[there.group], func(other *Fact) bool { return other.Mentions(word) }) &&
				(f.Kind != ReplyKind || c.Role(c.Groups[there.group][0], "") != AtLeastOnce && !slices.ContainsFunc(c.All, func(other *Fact) bool { return other.Mentions(word) || other.ID == word })) {
				return at.name, c.Groups[there.group][0]
			}
		}
	}
	return "", nil
}
