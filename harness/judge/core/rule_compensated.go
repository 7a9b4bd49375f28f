package core

import (
	"cmp"
	"slices"
)

var compensated = Rule{
	Name:    "compensated",
	Text:    "A call does not count if a later one is known to undo all of it.",
	Example: "Stripe gets 2 charges of 49.00 and a refund of 49.00. That counts as 1 charge.",
	Broken:  "contract/second-charge-refunded-in-part",
	excuses: func(c *Comparison, d Difference) bool {
		return d.Want == nil && d.Got.Final()[UndoneField] != ""
	},
}

// markUndone marks each call that undoes all of another one, and that one. A call that the baseline makes too undoes nothing.
func (m *Model) markUndone(e *End) {
	calls := filter(e.Facts(), func(f *Fact) bool { return f.Call != nil })
	for _, undo := range calls {
		if !slices.Contains(m.Known.Undoing, undo.Group) || len(m.Baseline.Calls(undo.Group)) > 0 ||
			m.Declared(undo, "") == Result {
			continue
		}
		earlier := filter(calls, func(f *Fact) bool {
			isPart := slices.ContainsFunc(keysOf(undo.Final()), func(name string) bool {
				return isNumber(f.Final()[name]) && f.Final()[name] != undo.Final()[name]
			})
			return f.Place == undo.Place && f.Group != undo.Group && f.Final()[UndoneField] == "" && !isPart
		})
		// A refund names the intent, and not the session that the buyer has paid.
		if target := cmp.Or(
			first(earlier, func(f *Fact) bool { return undo.Mentions(f.ID) }),
			first(earlier, func(f *Fact) bool { return f.Call.Call.ByBuyer }),
			first(earlier, func(f *Fact) bool { return slices.Contains(m.Known.Charging, f.Group) }),
		); target != nil {
			undo.Final()[UndoneField], target.Final()[UndoneField] = "true", "true"
		}
	}
}
