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
	name := named(subject, m.Field)
	expected := "/" + m.Pattern.String() + "/"
	values, trouble := table.values(m.Field)
	if trouble != "" {
		return []Line{undecided(name, expected, "no such column", trouble)}
	}
	if len(values) == 0 {
		return []Line{undecided(name, expected, "no rows", "there was no value to check")}
	}
	var others []string
	for i, value := range values {
		if !m.match(value) {
			others = append(others,
				fmt.Sprintf("at %d: %s does not match", i+1, Shorten(Text(value))))
		}
	}
	actual := listText(values)
	if len(values) == 1 {
		actual = Text(values[0])
	}
	line := judged(name, len(others) == 0, expected, actual)
	line.Difference = nil
	if len(values) > 1 {
		line.Difference = atMost(others, "values")
	}
	return []Line{line}
}

func (m Matches) match(value any) bool {
	switch v := plain(value).(type) {
	case nil:
		return false
	case string:
		return m.Pattern.MatchString(v)
	default:
		return m.Pattern.MatchString(Text(v))
	}
}
