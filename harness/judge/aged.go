package judge

import (
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/judge/core"
)

// Aged is for a Later that began with the data of Baseline, which was old by then. It names a fact or a field that may
// differ because something has expired, or returns "". Such a Later must not be used: what differs would not be compared.
func (b *Model) Aged() string {
	for _, group := range keysOf(b.Usual.Groups, b.Again.Groups) {
		both := slices.Concat(b.Usual.Lasting(group), b.Again.Lasting(group))
		if b.IsUneven(group) {
			return both[0].Name("")
		}
		for _, name := range filter(fieldsIn(both), func(name string) bool { return b.IsDated(group, name) }) {
			values := func(e *core.End) (plain []string) { // such as a price or a status. Other values may have the date in them
				for _, f := range e.Lasting(group) {
					if _, isNumber := core.Number(
						f.Final()[name],
					); core.DateOf(f.Final()[name]).IsZero() &&
						(isNumber || !history.HasDigit(f.Final()[name]) && !strings.Contains(f.Final()[name], " ")) {
						plain = append(plain, f.Final()[name])
					}
				}
				return slices.Sorted(slices.Values(plain))
			}
			// A subscription that has ended is renewed from now, and no longer from its end.
			hasOtherStep := !b.MovesByStep(group, name) &&
				slices.ContainsFunc(b.Usual.Groups[group], func(f *core.Fact) bool {
					return !f.Added && !f.IsStamp(name) && f.Moves(name) > 0 &&
						core.DateOf(f.States[0][name]).After(b.Baseline.Start)
				})
			if hasOtherStep || !slices.Equal(values(b.Usual), values(b.Again)) {
				return both[0].Name(name)
			}
		}
	}
	return ""
}
