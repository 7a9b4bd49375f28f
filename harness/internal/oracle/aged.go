package oracle

import (
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/compare"
)

// Aged returns the name of an entity or field, such as orders.total, that may differ between the baseline and its rerun
// at a later date (Samples.Later) only because the setup's data had expired. It returns "" if there is none.
//
// If the setup is slow, the rerun reuses the baseline's data and only advances the clock. Suppose that a voucher has
// expired by then, so the total is 49 instead of 44. The total would be treated as nondeterministic, and a wrong total
// could pass. The caller must not use such a rerun.
func (b *Model) Aged() string {
	for _, group := range keysOf(b.BaselineState.Groups, b.LaterState.Groups) {
		both := slices.Concat(b.BaselineState.Remaining(group), b.LaterState.Remaining(group))
		if b.HasVaryingCount(group) {
			return both[0].Name(compare.Whole)
		}
		for _, name := range items.Filter(fieldsIn(both), func(name string) bool { return b.DependsOnDate(group, name) }) {
			// An expired subscription is renewed from the current date instead of from its expiry date.
			movesFutureDate := func(f *compare.Entity) bool {
				isMoved := !f.Added && !f.IsWriteTime(name) && f.ChangeCount(name) > 0
				return isMoved && history.DateOf(f.States[0][name]).After(b.Baseline.Start)
			}
			hasOtherStep := !b.MovesByStep(group, name) &&
				slices.ContainsFunc(b.BaselineState.Groups[group], movesFutureDate)
			if hasOtherStep ||
				!slices.Equal(plainValues(b.BaselineState, group, name), plainValues(b.LaterState, group, name)) {
				return both[0].Name(name)
			}
		}
	}
	return ""
}

// plainValues returns the sorted final values of a field that are numbers or single words, such as a price or a status.
// Longer texts are skipped because they may contain the date.
func plainValues(e *compare.FinalState, group, name string) (plain []string) {
	for _, f := range e.Remaining(group) {
		value := f.Final()[name]
		_, isNumber := history.Number(value)
		isOneWord := !history.HasDigit(value) && !strings.Contains(value, " ")
		if history.DateOf(value).IsZero() && (isNumber || isOneWord) {
			plain = append(plain, value)
		}
	}
	return slices.Sorted(slices.Values(plain))
}
