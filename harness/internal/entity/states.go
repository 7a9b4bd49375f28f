package entity

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// Names returns the role keys that can apply to a field of f, most specific first, such as orders.meta.tag and
// orders.meta.
func (f *Entity) Names(field string) []string {
	names := []string{f.Name(field)}
	if table, _, _ := strings.Cut(names[0], "["); names[0] == f.Name(Whole) {
		return append(names, table)
	}
	for at := strings.LastIndex(field, "."); at > 0; at = strings.LastIndex(field[:at], ".") {
		names = append(names, f.Name(field[:at]))
	}
	return names
}

// CommitSlack is how long before its commit a program may have read the clock. Some stores know that time only roughly.
const CommitSlack = time.Minute

// IsWriteTime reports whether a field's final value is the time of one of the writes to f, as with updated_at.
func (f *Entity) IsWriteTime(name string) bool {
	value := history.DateOf(f.Final()[name])
	isNear := func(date time.Time) bool { return value.Sub(date).Abs() < CommitSlack }
	return !value.IsZero() && slices.ContainsFunc(f.Dates, isNear)
}

// StateAt returns the state of f at the step mark, or nil if f did not exist then.
func (f *Entity) StateAt(mark history.Step) (state State) {
	for i := range f.States {
		if f.IsBefore(i, mark) {
			state = f.States[i]
		}
	}
	return state
}

// HasStep reports whether a single update changed the numeric field by distance.
func (f *Entity) HasStep(name string, distance float64) bool {
	for i := range f.States {
		if f.StepTo(i, name) == distance {
			return true
		}
	}
	return false
}

// ShortestLife is how long a row must be left unchanged before its deletion counts as an expiry. It is longer than a
// job's own cleanup takes, and shorter than any retention period.
const ShortestLife = time.Minute

// HasExpired reports whether f is a row that the run inserted, and deleted at least a minute after its last write.
func (f *Entity) HasExpired() bool {
	if f.Kind != history.RowEffect || !f.IsTransient() || len(f.Dates) < 2 {
		return false
	}
	written, removed := f.Dates[len(f.Dates)-2], f.Dates[len(f.Dates)-1]
	return !written.IsZero() && removed.Sub(written) >= ShortestLife
}

// HasNetChange reports whether the final state of f differs from its initial one, ignoring changed timestamps.
func (f *Entity) HasNetChange() bool {
	first, last := f.States[0], f.Final()
	if f.Added || last == nil {
		return !f.IsTransient()
	}
	return slices.ContainsFunc(items.Keys(first, last), func(name string) bool {
		return first[name] != last[name] && (history.DateOf(first[name]).IsZero() || history.DateOf(last[name]).IsZero())
	})
}

// HasSameLifecycle reports whether two entities agree on whether the run created them, and whether it deleted them.
func (f *Entity) HasSameLifecycle(other *Entity) bool {
	isRemoved, isAlsoRemoved := f.Final() == nil, other.Final() == nil
	return f.Added == other.Added && isRemoved == isAlsoRemoved
}

// StepTo returns the change of a numeric field from state i-1 to state i, or 0 if either value is not a number.
func (f *Entity) StepTo(i int, name string) float64 {
	from, was := history.Number(f.States[max(0, i-1)][name])
	if to, is := history.Number(f.States[i][name]); was && is {
		return Rounded(to - from)
	}
	return 0
}

// Shift returns a field's final value minus its initial one, or 0 if either is not a number.
func (f *Entity) Shift(name string) float64 { return f.With(f.States[0], f.Final()).StepTo(1, name) }

// Delta returns the net change of a numeric field. For an entity that the run added, that is its final value.
func (f *Entity) Delta(name string) float64 {
	first, _ := history.Number(f.States[0][name])
	last, _ := history.Number(f.Final()[name])
	if f.Added {
		return last
	}
	return Rounded(last - first)
}

// NumberText formats value, Rounded to six decimal places to hide floating-point error.
func NumberText(value float64) string { return strconv.FormatFloat(Rounded(value), 'f', -1, 64) }

// Rounded rounds value to six decimal places, to hide floating-point error.
func Rounded(value float64) float64 { return math.Round(value*1e6) / 1e6 }

// Mentions reports whether the final value of any field of f contains word.
func (f *Entity) Mentions(word string) bool {
	hasWord := func(name string) bool { return slices.Contains(history.WordsOf(f.Final()[name]), word) }
	return slices.ContainsFunc(items.Keys(f.Final()), hasWord)
}
