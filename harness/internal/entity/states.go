package entity

import (
	"math"
	"slices"
	"strconv"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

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

// NumberText formats value, Rounded to six decimal places to hide floating-point error.
func NumberText(value float64) string { return strconv.FormatFloat(Rounded(value), 'f', -1, 64) }

// Rounded rounds value to six decimal places, to hide floating-point error.
func Rounded(value float64) float64 { return math.Round(value*1e6) / 1e6 }
