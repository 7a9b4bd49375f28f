package judge

import (
	"regexp"
	"slices"
	"strings"
)

// Aged is for a Later that began with the data of Baseline, which was old by then. It names a record or a field that may
// differ because something has expired, or returns "". Such a Later must not be used: what differs would not be compared.
func (b *Model) Aged() string {
	renumbered := b.end(b.Renumbered)
	for _, group := range keysOf(b.baseline, b.later) {
		both := slices.Concat(b.baseline[group], b.later[group])
		if b.uneven[group] {
			return both[0].Name()
		}
		for _, name := range fieldsOf(lasting(both)...) {
			f := field{group, name}
			if b.views[f] == whole || b.numbered[f] {
				continue
			}
			isRandom := !b.dated[f] && len(renumbered[group]) > 0
			if b.views[f] == nothing || b.hasOtherStep(f) || !isRandom && b.hasOtherPlainValue(f) {
				return both[0].nameOf(name)
			}
		}
	}
	return ""
}

// unlikeWords matches a digit, or a capital inside a word.
var unlikeWords = regexp.MustCompile(`\d|[a-z][A-Z]`)

// isRepeatable reports whether a saved scenario can expect the last value of a field. It runs the setup again, which may
// then make up other ids. With only one setup, no experiment tells which those are.
func (b *Model) isRepeatable(r *Record, name string) bool {
	const shortestID = 8
	value := r.Final()[name]
	_, isNumber := number(value)
	mayBeID := len(value) >= shortestID && !isNumber && unlikeWords.MatchString(value) && !strings.Contains(b.Job, value)
	return b.isWhole(r, name) && (!b.OneSetup || !mayBeID)
}

// hasOtherStep reports whether the job moves a date of the future by another step later. A subscription that has ended is
// renewed from now, and no longer from its end.
func (b *Model) hasOtherStep(f field) bool {
	return b.motions[f] == irregular && slices.ContainsFunc(b.baseline[f.group], func(r *Record) bool {
		step := r.courseOf(f.name).whole
		return !r.added && !r.isStamp(f.name) && step.isKnown() && step.length() != 0 && step.from.After(b.Baseline.Start)
	})
}

// hasOtherPlainValue reports whether only one of the dates has a number or a word, such as a price or a status. Other
// values may have the date in them.
func (b *Model) hasOtherPlainValue(f field) bool {
	one, other := valuesOf(b.baseline[f.group], f.name), valuesOf(b.later[f.group], f.name)
	return slices.ContainsFunc(keysOf(one, other), func(value string) bool {
		_, isNumber := number(value)
		return one[value] != other[value] && dateOf(value).IsZero() && (isNumber || !hasDigit(value))
	})
}
