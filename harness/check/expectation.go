package check

import (
	"fmt"
	"strings"
)

// Expectation is what a scenario expects of a table.
type Expectation struct {
	Comparison Comparison
	// Title is the title that the scenario gives the check; empty if the subject is the title.
	Title string
	// Requires is a table that must have rows, or else the check is inconclusive: "no send without an order" proves
	// nothing if there are no orders. Nil if the scenario names none.
	Requires *RequiredRows
	// Exposes is the damage that the check shows in a negative control; empty for any other check.
	Exposes string
}

// RequiredRows is a table that must not be empty.
type RequiredRows struct {
	Name  string
	Table Table
}

// Comparison is one way to check a table. The titles and the number of its lines never depend on the table, so that a
// variant can name the check that must fail.
type Comparison interface {
	// Keyword is the comparison's key in a scenario.
	Keyword() string
	judge(subject string, table Table) []Line
}

// Compare checks a table. The argument subject is the table's name in the scenario. The title of each line begins with
// the expectation's Title, or with subject if there is none.
func Compare(subject string, table Table, expectation Expectation) []Line {
	lines := compare(subject, table, expectation)
	if expectation.Title == "" {
		return lines
	}
	for i := range lines {
		part, isPart := strings.CutPrefix(lines[i].Title, subject+" ")
		if len(lines) == 1 || !isPart {
			part = ""
		}
		lines[i].Title = joinTitle(expectation.Title, part)
	}
	return lines
}

func compare(subject string, table Table, expectation Expectation) []Line {
	if expectation.Comparison == nil {
		return []Line{inconclusiveLine(subject, "", "", "the check has no comparison")}
	}
	if problem := table.problem(); problem != "" {
		line := inconclusiveLine(subject, expectation.Comparison.Keyword(), "unreadable", problem)
		line.Exposes = expectation.Exposes
		return []Line{line}
	}
	lines := expectation.Comparison.judge(subject, table)
	if len(lines) == 0 {
		why := fmt.Sprintf("`%s` names nothing to compare", expectation.Comparison.Keyword())
		lines = []Line{inconclusiveLine(subject, "", "", why)}
	}
	if expectation.Exposes != "" {
		lines = []Line{mergeLines(subject, lines, expectation.Exposes)}
	}
	if why := vacuousReason(table, expectation); why != "" {
		for i := range lines {
			if expectation.Requires != nil || lines[i].Verdict == Pass { // without Requires, a failure still counts
				lines[i].Verdict, lines[i].Why, lines[i].Difference = Inconclusive, why, nil
			}
		}
	}
	return lines
}

// vacuousReason says why a pass would prove nothing, or returns an empty string. The table in Requires may be empty.
// Without Requires, the table itself may be missing. Or it is a negative control's and is empty, as it would also be if
// nothing had run.
func vacuousReason(table Table, expectation Expectation) string {
	if required := expectation.Requires; required != nil {
		if required.Table.empty() {
			return fmt.Sprintf("%s is empty, so the check proves nothing", required.Name)
		}
		return ""
	}
	if expectation.Exposes == "" || !table.empty() {
		return table.Missing
	}
	return "an empty result proves nothing: use `of` to name the rows that must exist"
}

// mergeLines makes one line of all lines of a check, for a negative control.
func mergeLines(subject string, lines []Line, exposes string) Line {
	if len(lines) == 1 {
		lines[0].Exposes = exposes
		return lines[0]
	}
	merged := Line{Title: subject, Exposes: exposes}
	var verdicts []Verdict
	var expected, actual, reasons []string
	for _, line := range lines {
		part := strings.TrimPrefix(line.Title, subject+" ")
		verdicts = append(verdicts, line.Verdict)
		expected = append(expected, part+": "+line.Expected)
		actual = append(actual, part+": "+line.Actual)
		if line.Why != "" {
			reasons = append(reasons, part+": "+line.Why)
		}
		merged.Difference = append(merged.Difference, line.Difference...)
	}
	merged.Verdict = Worst(verdicts...)
	merged.Expected = "{" + strings.Join(expected, ", ") + "}"
	merged.Actual = "{" + strings.Join(actual, ", ") + "}"
	merged.Why = strings.Join(reasons, "; ")
	return merged
}
