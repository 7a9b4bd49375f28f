package core

import "slices"

var varyingCount = Rule{
	Name:    "varying-count",
	Text:    "If two runs without a fault leave a different number of rows, each number between the two may occur. A value that all their rows have must stay.",
	Example: "A table of samples gets 3 rows in one run and 5 in another. 4 rows pass, and 6 are a question.",
	Broken:  "rules/more-samples-than-ever",
	excuses: func(c *Comparison, d Difference) bool {
		f := d.Fact()
		size := func(e *End) int { return len(e.Lasting(f.Group)) }
		spread, excess := size(c.Again)-size(c.Usual), size(c.End)-size(c.Allowed)
		isIn := func(e *End) bool {
			return slices.ContainsFunc(e.Groups[f.Group], func(other *Fact) bool { return other.ID == f.ID })
		}
		if samples := slices.Concat(
			c.Usual.Lasting(f.Group),
			c.Again.Lasting(f.Group),
		); d.Got != nil && d.Got.Added &&
			slices.ContainsFunc(fieldsOf(samples), func(name string) bool {
				return len(samples) > 1 &&
					!slices.ContainsFunc(
						samples,
						func(other *Fact) bool { return other.Final()[name] != samples[0].Final()[name] },
					) &&
					!c.Alike(samples[0], d.Got, name) &&
					(d.Field == name || d.Field == "" && c.Allowed == c.Usual)
			}) {
			return false
		}
		return spread != 0 && c.Declared(f, d.Field) != Result &&
			(f.Added && excess >= min(spread, 0) && excess <= max(spread, 0) || !f.Added && isIn(c.Usual) != isIn(c.Again))
	},
}
