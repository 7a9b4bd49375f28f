package check

import (
	"fmt"

	"lostreply/harness/scenario/yaml"
)

// Amount is how many are expected: from Min to Max.
type Amount struct {
	Min int64
	Max *int64 // nil for no limit
}

// String is "2", "2..3", ">= 2" or "<= 2".
func (a Amount) String() string {
	switch {
	case a.Max == nil:
		return fmt.Sprintf(">= %d", a.Min)
	case a.Min == *a.Max:
		return fmt.Sprint(a.Min)
	case a.Min == 0:
		return fmt.Sprintf("<= %d", *a.Max)
	}
	return fmt.Sprintf("%d..%d", a.Min, *a.Max)
}

// CompareAmount checks how many there were of something.
func CompareAmount(title string, expected Amount, actual int64) Line {
	passed := actual >= expected.Min && (expected.Max == nil || actual <= *expected.Max)
	return newLine(title, passed, expected.String(), fmt.Sprint(actual))
}

// RowCount expects this many rows.
type RowCount Amount

// Keyword is the comparison's key in a scenario.
func (RowCount) Keyword() string { return "count" }

func (c RowCount) judge(subject string, table Table) []Line {
	return []Line{table.compareCount(subject, Amount(c), int64(len(table.Rows)))}
}

// JournalCounts expects counts of a journal, such as {requests: 2, effects: 1}. Each count gives a line.
type JournalCounts []ExpectedCount

// ExpectedCount is what one of a journal's counts must be.
type ExpectedCount struct {
	Name   string
	Number Amount
}

// Keyword is the comparison's key in a scenario.
func (JournalCounts) Keyword() string { return "count" }

func (c JournalCounts) judge(subject string, table Table) []Line {
	var lines []Line
	for _, expected := range c {
		lines = append(lines, judgeCount(joinTitle(subject, expected.Name), expected, table))
	}
	return lines
}

func judgeCount(title string, expected ExpectedCount, table Table) Line {
	var known []string
	for _, actual := range table.Counts {
		if actual.Name == expected.Name {
			return table.compareCount(title, expected.Number, actual.Number)
		}
		known = append(known, actual.Name)
	}
	why := yaml.Unknown("count", expected.Name, known)
	return inconclusiveLine(title, expected.Number.String(), "no such count", why)
}

// compareCount is the result for a count, with the rows if it is wrong.
func (t Table) compareCount(title string, expected Amount, actual int64) Line {
	line := CompareAmount(title, expected, actual)
	if line.Verdict == Fail {
		line.Difference = t.compactListing()
	}
	return line
}
