package compare

import (
	"cmp"
	"strings"
)

var atLeastOnce = Rule{
	Name: string(AtLeastOnce),
	Text: "An effect with the role `at-least-once` may be duplicated, but must not be lost.",
	Example: "With `crm.contacts: at-least-once`, two calls pass where one is expected. A missing call is reported " +
		"as LOST.",
	Broken: "rules/repeat-allowed-and-lost",
	tolerates: func(c *Comparison, d Difference) bool {
		f := d.Entity()
		if d.Field != Whole {
			return c.Role(f, d.Field) == AtLeastOnce && d.Overshoots()
		}
		if d.Want != nil || d.Incomplete {
			return false
		}
		role := c.Known.Of(f.Place, f.Name(Whole), strings.TrimSuffix(f.Name(Whole), ":key"))
		// If the request failed, the effect is absent from the expected state, but present in the baseline.
		isOfJob := len(c.Expected.Groups[f.Group]) > 0 || len(c.BaselineState.Groups[f.Group]) > 0
		return role == AtLeastOnce && (isOfJob || f.Final()[ReplayField] != "")
	},
}

// Overshoots reports whether a number or date was updated more often than expected, and went past the expected value.
// An example is a balance that is credited twice.
func (d Difference) Overshoots() bool {
	if d.Link != nil || d.Got.ChangeCount(d.Field) <= d.Want.ChangeCount(d.Field) {
		return false
	}
	excess := d.Got.Delta(d.Field) - d.Want.Delta(d.Field)
	// If an order takes the stock from 10 to 9 and its cancellation restores 10, the net change is 0. The last update
	// then gives the direction, so 11 overshoots.
	way := cmp.Or(d.Want.Delta(d.Field), d.Want.StepTo(d.Want.LastChange(d.Field), d.Field))
	return way*excess > 0 || isDate(d.Want.Final()[d.Field]) && d.IsHigher()
}
