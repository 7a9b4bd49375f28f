package compare

import (
	"slices"

	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
)

var sameSum = Rule{
	Name: "sum",
	Text: "If a ledger's amount column has the role `sum`, its rows may differ as long as each account has the " +
		"expected sum. The rule does not apply to an account whose sum is also 0 in the baseline.",
	Example: "With `ledger.credits: sum`, the rows -50, +50 and -50 are equivalent to one row of -50. Rows belong " +
		"to the same account if their other columns are equal, except for generated columns and those with " +
		"the role `ignore`.",
	Broken: "rules/ledger-debited-twice",
	tolerates: func(c *Comparison, d Difference) bool {
		isBalanced := func(f *Entity) bool { return f == nil || c.hasRightSum(f) }
		return d.Link == nil && isBalanced(d.Want) && isBalanced(d.Got)
	},
}

// hasRightSum reports whether row is a ledger entry whose account has the expected sum.
func (c *Comparison) hasRightSum(row *Entity) bool {
	column := c.SummedIn(row)
	if column == "" {
		return false
	}
	sum := c.SumOf(c.Expected, row, column)
	isAlwaysZero := sum == 0 && c.SumOf(c.BaselineState, row, column) == 0
	return sum == c.SumOf(c.FinalState, row, column) && !isAlwaysZero
}

// SummedIn returns the column of the inserted row f that has the role Sum, or "".
func (m *Model) SummedIn(f *Entity) string {
	return first(items.Keys(f.Final()), func(name string) bool { return f.Added && m.Role(f, name) == Sum })
}

// SumOf sums a column over the inserted rows of e that belong to the same account as like, meaning that all their other
// columns are equal.
func (m *Model) SumOf(e *FinalState, like *Entity, column string) (sum float64) {
	for _, f := range e.Remaining(like.Group) {
		if f.Added && !slices.ContainsFunc(m.Differing(like, f), func(name string) bool { return name != column }) {
			sum += f.Delta(column)
		}
	}
	return entity.Rounded(sum)
}
