package check

import (
	"slices"
	"strings"
)

// Column expects the values of one column.
type Column struct {
	// Field is the name of the column; empty if the table has only one.
	Field  string
	Values []any
	// AnyOrder is true for a set. A value that is listed twice must be there twice.
	AnyOrder bool
}

// Keyword is the comparison's key in a scenario.
func (c Column) Keyword() string {
	if c.AnyOrder {
		return "set"
	}
	return "column"
}

func (c Column) judge(subject string, table Table) []Line {
	title, expected := joinTitle(subject, c.Field), listText(c.Values)
	values, problem := table.values(c.Field)
	if problem != "" {
		return []Line{inconclusiveLine(title, expected, "no such column", problem)}
	}
	if c.AnyOrder { // equal sets then look equal
		values = c.inExpectedOrder(values)
	}
	line := newLine(title, slices.EqualFunc(c.Values, values, Equal), expected, listText(values))
	if line.Verdict == Pass {
		return []Line{line}
	}
	for i := range min(len(values), len(c.Values)) {
		if line.Why == "" {
			line.Why = typeHint(c.Values[i], values[i])
		}
	}
	patch, same := diffElements(briefTexts(c.Values), briefTexts(values), func(i, j int) bool {
		return Equal(c.Values[i], values[j])
	})
	if same {
		line.Why = "the same values in another order; `set` compares without order"
	}
	if len(c.Values) > 1 || len(values) > 1 {
		line.Difference = append(line.Difference, patch...)
	}
	return []Line{line}
}

// inExpectedOrder puts the values in the order in which they are expected. Unexpected ones come last.
func (c Column) inExpectedOrder(values []any) []any {
	var ordered []any
	unmatched := slices.Clone(values)
	for _, expected := range c.Values {
		at := slices.IndexFunc(unmatched, func(value any) bool { return Equal(expected, value) })
		if at >= 0 {
			ordered = append(ordered, unmatched[at])
			unmatched = slices.Delete(unmatched, at, at+1)
		}
	}
	slices.SortStableFunc(unmatched, func(a, b any) int { return strings.Compare(Text(a), Text(b)) })
	return append(ordered, unmatched...)
}
