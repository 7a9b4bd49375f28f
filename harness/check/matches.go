package check

import (
	"fmt"
	"regexp"
)

// Matches expects every value of one column to match a regular expression. A match in the middle of a value is enough.
// Null never matches. A number is matched as it is printed.
type Matches struct {
	// Field is the name of the column; empty if the table has only one.
	Field   string
	Pattern *regexp.Regexp
}

// Keyword is the comparison's key in a scenario.
func (Matches) Keyword() string { return "matches" }

func (m Matches) judge(subject string, table Table) []Line {
	title := joinTitle(subject, m.Field)
	expected := "/" + m.Pattern.String() + "/"
	values, problem := table.values(m.Field)
	if problem != "" {
		return []Line{inconclusiveLine(title, expected, "no such column", problem)}
	}
	if len(values) == 0 {
		return []Line{inconclusiveLine(title, expected, "no rows", "there was no value to check")}
	}
	var mismatches []string
	for i, value := range values {
		if !m.match(value) {
			mismatches = append(mismatches,
				fmt.Sprintf("at %d: %s does not match", i+1, Shorten(Text(value))))
		}
	}
	actual := listText(values)
	if len(values) == 1 {
		actual = Text(values[0])
	}
	line := newLine(title, len(mismatches) == 0, expected, actual)
	line.Difference = nil
	if len(values) > 1 {
		line.Difference = truncateLines(mismatches, "values")
	}
	return []Line{line}
}

func (m Matches) match(value any) bool {
	switch v := normalise(value).(type) {
	case nil:
		return false
	case string:
		return m.Pattern.MatchString(v)
	default:
		return m.Pattern.MatchString(Text(v))
	}
}
