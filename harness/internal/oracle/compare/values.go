package compare

import (
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// A value on which all samples agree is a literal, and must be identical in every run. Any other value is "generated":
// a time, a number that the job changes by a fixed step, or a text that contains ids (see symbols.go).

// variation describes how a generated field varies between the fault-free samples.
type variation struct {
	fixed      map[string]bool // the words that occur in every sample
	items      int             // the maximum number of space- or comma-separated parts
	isOptional bool            // the field is empty in some sample
	isDated    bool            // the field varies only with the date
	isNumbered bool            // the field varies only with id sequences
	// byStep is true if the job always adds the same delta to the old value, as in expires_at + 30 days. isNearClock is
	// true for a date at a constant offset from its write, within a day, as in now() + 30 days. If the setup stored
	// now() as the old value, the two are indistinguishable, and both are true.
	byStep, isNearClock bool
	// anyWord is true if a generated word may lack a digit, as the name of a month does.
	anyWord bool
	// mayBeBare is true if some sample has no generated word.
	mayBeBare bool
}

// IsGenerated reports whether a field varies between fault-free runs, as ids and timestamps do.
func (m *Model) IsGenerated(group, name string) bool { return m.generated[field{group, name}] != nil }

// LastValue returns the final value of a field, with any nonempty generated value normalized to "set".
func (m *Model) LastValue(f *Entity, name string) string {
	if value := f.Final()[name]; value == "" || !m.IsGenerated(f.Group, name) {
		return value
	}
	return "set"
}

// MovesByStep reports whether the job always changes a generated number or date by the same delta, such as a month.
func (m *Model) MovesByStep(group, name string) bool {
	return m.IsGenerated(group, name) && m.generated[field{group, name}].byStep
}

// DependsOnDate reports whether a field varies with the date of the run, but not with id sequences.
func (m *Model) DependsOnDate(group, name string) bool {
	return m.IsGenerated(group, name) && m.generated[field{group, name}].isDated
}

// HasVaryingCount reports whether two fault-free runs (Baseline and Later) leave different numbers of entities in a
// group, such as 3 and 5 rows in main.metrics.
func (m *Model) HasVaryingCount(group string) bool {
	return len(m.BaselineState.Remaining(group)) != len(m.LaterState.Remaining(group))
}

// statesIn returns a rough size of e: the number of states and final fields of its entities. If a run with shifted id
// sequences differs in size from the baseline, its job took a different code path.
func (m *Model) statesIn(e *FinalState) (count int) {
	for _, f := range items.Filter(e.Entities(), func(f *Entity) bool { return !m.HasVaryingCount(f.Group) }) {
		count += len(f.States) + len(f.Final())
	}
	return count
}

func beginnings(entities []*Entity) (first []*Entity) {
	for _, f := range items.Filter(entities, func(f *Entity) bool { return f.Added }) {
		first = append(first, f.With(f.States[0]))
	}
	return first
}

func (m *Model) learnValues(usual, again, renumbered *FinalState) {
	isIntact := m.statesIn(renumbered) == m.statesIn(usual)
	for _, group := range items.Keys(groupsOf(slices.Concat(usual.Entities(), usual.Replies))) {
		in := func(e *FinalState) []*Entity {
			return append(slices.Clone(e.Groups[group]), groupsOf(e.Replies)[group]...)
		}
		entities, laters, same, other := in(usual), in(again), in(usual), in(renumbered)
		if !isIntact {
			// If the job's input names order 1, which has id 4 in the Renumbered sample, the job fails halfway there.
			// Final values then differ for that reason alone, so only the initial states of new entities are used.
			same, other = beginnings(same), beginnings(other)
		}
		if len(same) != len(other) {
			same, other = nil, nil
		}
		for _, name := range fieldsOf(slices.Concat(entities, laters)) {
			byDate, byID := differ(name, entities, laters), differ(name, same, other)
			if !byDate && !byID {
				continue
			}
			v := &variation{isDated: !byID, isNumbered: !byDate}
			v.learnWords(name, entities, laters, other)
			for _, f := range entities {
				for _, later := range laters {
					v.isNearClock = v.isNearClock ||
						dateChangeOf(f, name).lead.isLike(dateChangeOf(later, name).lead, day)
					v.byStep = v.byStep || byDate && haveSameStep(name, f, later)
				}
			}
			m.generated[field{group, name}] = v
		}
	}
}

// haveSameStep reports whether a date or number changed by the same nonzero delta in both entities.
func haveSameStep(name string, f, later *Entity) bool {
	if f.States[0][name] == "" || f.IsWriteTime(name) {
		return false
	}
	if dates := dateChangeOf(f, name).whole; dates.isKnown() {
		return dates.length() != 0 && dates.isLike(dateChangeOf(later, name).whole, 0)
	}
	return f.Shift(name) != 0 && f.Shift(name) == later.Shift(name)
}

// differ reports whether a field took different values in two runs. Skipping an intermediate value does not count.
func differ(name string, first, second []*Entity) bool {
	last := func(entities []*Entity) map[string]bool {
		values := map[string]bool{}
		for _, f := range entities {
			values[f.Final()[name]] = true
		}
		return values
	}
	one, other := valuesOf(name, first...), valuesOf(name, second...)
	return len(items.Keys(one, other)) > max(len(one), len(other)) || !maps.Equal(last(first), last(second))
}

func (v *variation) learnWords(name string, samples ...[]*Entity) {
	counts := map[string]int{}
	samples = items.Filter(samples, func(entities []*Entity) bool { return slices.Contains(fieldsOf(entities), name) })
	for _, entities := range samples {
		values := items.Keys(valuesOf(name, entities...))
		for _, word := range slices.Compact(slices.Sorted(slices.Values(wordsOf(strings.Join(values, " "))))) {
			counts[word]++
		}
		for _, value := range values {
			v.items = max(v.items, itemsIn(value))
		}
	}
	v.fixed, v.isOptional = map[string]bool{}, len(samples) < 2
	for word, count := range counts {
		v.fixed[word] = count == len(samples) && !v.isOptional
		v.anyWord = v.anyWord || !v.fixed[word] && !history.HasDigit(word)
	}
	v.mayBeBare = slices.ContainsFunc(samples, func(entities []*Entity) bool {
		return !slices.ContainsFunc(items.Keys(valuesOf(name, entities...)), v.hasGenerated)
	})
}

func (v *variation) hasGenerated(text string) bool {
	return slices.ContainsFunc(wordsOf(text), func(word string) bool { return !v.fixed[word] })
}

// clockTime matches a date or a time of day in a text. Its numbers would otherwise pass for ids and amounts.
var clockTime = regexp.MustCompile(`\d{4}-\d\d-\d\d(T|\b)|\d?\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d(:?\d\d)?)?`)

func wordsOf(text string) []string {
	if mayHaveClockTime(text) {
		text = clockTime.ReplaceAllString(text, " ")
	}
	return history.WordsOf(text)
}

// mayHaveClockTime reports whether a text has a part like 6-12 or 9:30, as each match of clockTime does. That pattern
// is slow on long texts, such as a signed session.
func mayHaveClockTime(text string) bool {
	isDigit := func(at int) bool { return '0' <= text[at] && text[at] <= '9' }
	for i := 1; i+2 < len(text); i++ {
		isSeparator := text[i] == '-' || text[i] == ':'
		if isSeparator && isDigit(i-1) && isDigit(i+1) && isDigit(i+2) {
			return true
		}
	}
	return false
}

func itemsIn(text string) int { return len(strings.Fields(strings.ReplaceAll(text, ",", " "))) }

// EqualField reports whether a field's final values in want and got differ no more than they can between two fault-free
// runs.
func (m *Model) EqualField(want, got *Entity, name string) bool {
	a, b, v := want.Final()[name], got.Final()[name], m.generated[field{want.Group, name}]
	// A natural key, such as a user name, is compared like any other value.
	mayBeOtherKey := v != nil || history.IsNumber(a) || want.Kind != history.RowEffect
	switch {
	case m.isID(want, name) && got.ID != "" && mayBeOtherKey:
		// If every sample has note 1 for order 1, order_id looks like the primary key. When a rollback makes it note 2,
		// the run shows that order_id is not the key. It is then a literal, and must stay 1.
		if v == nil && got.NotID[name] {
			return a == b
		}
		return m.isID(got, name)
	case canonical(a) == canonical(b):
		return true
	case !want.Added && want.ChangeCount(name)+got.ChangeCount(name) == 0: // neither run changed the setup's value
		return true
	case v == nil:
		return false
	case a == "" || b == "":
		return v.isOptional
	case m.areWriteTimes(want, got, name):
		return true
	}
	return v.equalValues(want, got, name)
}

// areWriteTimes reports whether a field only records when each entity was written, as updated_at does.
func (m *Model) areWriteTimes(want, got *Entity, name string) bool {
	if !want.IsWriteTime(name) || m.Declared(want, name) == Result || !isDate(got.Final()[name]) {
		return false
	}
	isSetOnce := got.Added && want.ChangeCount(name) == 0
	return isSetOnce || got.ChangeCount(name) > 0 || got.IsWriteTime(name)
}

// equalValues reports whether a generated field, which must be nonempty in both entities, has equivalent values.
func (v *variation) equalValues(want, got *Entity, name string) bool {
	a, b := want.Final()[name], got.Final()[name]
	more := got.ChangeCount(name) - want.ChangeCount(name)
	switch {
	case !want.Added && got.ChangeCount(name) == 0:
		return want.States[0][name] == a
	case isDate(a) && isDate(b):
		return v.equalDates(dateChangeOf(want, name), dateChangeOf(got, name), more)
	case history.IsNumber(a) && v.byStep:
		return want.Shift(name) == got.Shift(name)
	case history.IsNumber(a) && v.isDated:
		// The number depends on the date, like a prorated amount or a measured duration. Only a fault-free run on the
		// same day can show the right value.
		return false
	case history.IsNumber(a) && !v.isNumbered: // a random number
		further := math.Abs(got.Delta(name)) - math.Abs(want.Delta(name))
		hasOtherMoves := float64(more)*further > 0
		return history.HasDigit(b) && !hasOtherMoves
	}
	return v.equalTexts(a, b)
}

// equalTexts reports whether two texts differ only in generated words, like "Your code is 4711" and "Your code is 815".
func (v *variation) equalTexts(want, got string) bool {
	if !v.mayBeBare && v.hasGenerated(want) && !v.hasGenerated(got) { // e.g. a link without its code
		return false
	}
	words := wordsOf(got)
	isKept := func(word string) bool { return !v.fixed[word] || slices.Contains(words, word) }
	hasFixedWords := every(wordsOf(want), isKept)
	hasGrown := itemsIn(got) > max(v.items, itemsIn(want))
	// A random id may have no digit by chance, but then it has the usual length.
	hasLostDigits := history.HasDigit(want) && !history.HasDigit(got) && len(want) != len(got)
	return hasFixedWords && !hasGrown && (v.anyWord || !hasLostDigits)
}

// isID reports whether a field is the primary key of the inserted row f. The key need not be generated: a program may
// number its rows itself, so that the baseline always has row 1.
//
// A quantity of 1 in row 1 equals the key by coincidence. So a field is ruled out if it differs from the key in any row
// of the Baseline, Renumbered or Two samples.
func (m *Model) isID(f *Entity, name string) bool {
	return f.Added && f.Final()[name] == f.ID && !m.notID[field{f.Group, name}]
}

// flagNotID finds the columns that can't be a table's primary key, because they differ from the key in some inserted
// row. It stores them in the notID of each inserted row.
func flagNotID(group []*Entity) {
	notID := map[string]bool{}
	for _, f := range items.Filter(group, func(f *Entity) bool { return f.Added && f.Kind == history.RowEffect }) {
		f.NotID = notID
		for name, value := range f.Final() {
			notID[name] = notID[name] || value != f.ID
		}
	}
}

// Differing returns the sorted names of the fields for which EqualField is false.
func (m *Model) Differing(want, got *Entity) []string {
	return items.Filter(items.Keys(want.Final(), got.Final()), func(name string) bool {
		return !m.EqualField(want, got, name)
	})
}

// Equal reports whether two entities have equivalent final states, allowing for generated values.
func (m *Model) Equal(want, got *Entity) bool {
	if want.Group != got.Group || !want.HasSameLifecycle(got) {
		return false
	}
	return m.equalFields(want, got, want.Final()) && m.equalFields(want, got, got.Final())
}

// equalFields reports whether EqualField is true for every field name in fields.
func (m *Model) equalFields(want, got *Entity, fields State) bool {
	for name := range fields {
		if !m.EqualField(want, got, name) {
			return false
		}
	}
	return true
}

// canonical strips trailing fractional zeros from a number, so that 49.00 equals 49.
func canonical(text string) string {
	if strings.Contains(text, ".") && history.IsNumber(text) {
		return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	return text
}

// IsWord reports whether value could be an enum value such as "paid": a nonempty line without digits.
func IsWord(value string) bool {
	return value != "" && !history.HasDigit(value) && !strings.Contains(value, "\n")
}
