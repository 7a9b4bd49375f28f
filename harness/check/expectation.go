package check

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// Expectation describes what a check expects a Table to contain.
type Expectation struct {
	Comparison Comparison
	// Title is the title that the scenario gives the check; empty if the subject is the title.
	Title string
	// Requires is a table that must have rows, or else the check is inconclusive: "no send without an order" proves
	// nothing if there are no orders. Nil if the scenario names none.
	Requires *RequiredRows
	// Exposes describes the bug that the check demonstrates in a negative control (a scenario that runs a known-buggy
	// program), such as "the customer has paid twice". It is empty for any other check.
	Exposes string
}

// RequiredRows is a table that must not be empty.
type RequiredRows struct {
	Name  string
	Table Table
}

// Comparison is one way to check a table, such as by row count. The number and titles of its result lines never depend
// on the data, so that a deliberately buggy build (a variant) can name the check that must fail.
type Comparison interface {
	// Keyword returns the comparison's YAML key.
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

// vacuousReason explains why passing the check would prove nothing, or returns "". If Requires is set, that table must
// have rows. Otherwise the checked table must exist and, if the check is meant to demonstrate a bug, must have rows.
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

// mergeLines combines the result lines of a check that is meant to demonstrate a bug (`exposes`) into one line.
func mergeLines(subject string, lines []Line, exposes string) Line {
	if len(lines) == 1 {
		lines[0].Exposes = exposes
		return lines[0]
	}
	merged := Line{Title: subject, Exposes: exposes}
	var verdicts []Verdict
	var expected, actual, values, reasons []string
	for _, line := range lines {
		part := strings.TrimPrefix(line.Title, subject+" ")
		verdicts = append(verdicts, line.Verdict)
		expected = append(expected, part+": "+line.Expected)
		actual = append(actual, part+": "+line.Actual)
		values = append(values, part+": "+cmp.Or(line.Value, line.Actual))
		if line.Why != "" {
			reasons = append(reasons, part+": "+line.Why)
		}
		merged.Difference = append(merged.Difference, line.Difference...)
	}
	merged.Verdict = Worst(verdicts...)
	merged.Expected = "{" + strings.Join(expected, ", ") + "}"
	merged.Actual = "{" + strings.Join(actual, ", ") + "}"
	merged.Value = "{" + strings.Join(values, ", ") + "}"
	merged.Why = strings.Join(reasons, "; ")
	return merged
}

// Amount is an inclusive range for an expected count.
type Amount struct {
	Min int64
	Max *int64 // nil for no limit
}

// String returns "2", "2..3", ">= 2" or "<= 2".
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

// CompareAmount checks that a count is within the expected range.
func CompareAmount(title string, expected Amount, actual int64) Line {
	passed := actual >= expected.Min && (expected.Max == nil || actual <= *expected.Max)
	return newLine(title, passed, expected.String(), fmt.Sprint(actual))
}

// RowCount expects this many rows.
type RowCount Amount

// Keyword returns the comparison's YAML key.
func (RowCount) Keyword() string { return "count" }

func (c RowCount) judge(subject string, table Table) []Line {
	return []Line{table.compareCount(subject, Amount(c), int64(len(table.Rows)))}
}

// JournalCounts expects values for the counters of a fake's call log (its journal), such as {requests: 2, effects: 1}.
// Each counter produces one Line.
type JournalCounts []ExpectedCount

// ExpectedCount is the expected range of one named counter, such as "requests".
type ExpectedCount struct {
	Name   string
	Number Amount
}

// Keyword returns the comparison's YAML key.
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
			line := table.compareCount(title, expected.Number, actual.Number)
			line.IsFinal = line.Verdict == Fail && actual.Number > expected.Number.Min
			return line
		}
		known = append(known, actual.Name)
	}
	why := yaml.Unknown("count", expected.Name, known)
	return inconclusiveLine(title, expected.Number.String(), "no such count", why)
}

// compareCount checks a count, and attaches the table's rows if the check fails.
func (t Table) compareCount(title string, expected Amount, actual int64) Line {
	line := CompareAmount(title, expected, actual)
	if line.Verdict == Fail {
		line.Difference = t.compactListing()
	}
	return line
}

// Matches expects every value of one column to match a regular expression. A match in the middle of a value is enough.
// Null never matches. A number is matched as it is printed.
type Matches struct {
	// Field is the name of the column; empty if the table has only one.
	Field   string
	Pattern *regexp.Regexp
}

// Keyword returns the comparison's YAML key.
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

// Since expects the same rows as at an earlier step, in the same order.
type Since struct {
	// Field is the only column to compare; empty for all columns.
	Field string
	// Step is the name of the earlier step, and Before is the table at that time.
	Step   string
	Before Table
	// Changed inverts the check: the rows must differ from Before. Reordering does not count as a change.
	Changed bool
}

// Keyword returns the comparison's YAML key.
func (s Since) Keyword() string {
	if s.Changed {
		return "changed_since"
	}
	return "unchanged_since"
}

func (s Since) judge(subject string, now Table) []Line {
	title, expected := joinTitle(subject, s.Field), strings.Replace(s.Keyword(), "_", " ", 1)+" "+s.Step
	before, problem := s.Before.selectField(s.Field)
	if !slices.Equal(s.Before.Columns, now.Columns) {
		problem = fmt.Sprintf("the columns were %s and are now %s",
			strings.Join(s.Before.Columns, ", "), strings.Join(now.Columns, ", "))
	}
	if problem != "" {
		return []Line{inconclusiveLine(title, expected, "not comparable", problem)}
	}
	now, _ = now.selectField(s.Field)
	if !s.Changed && before.empty() && now.empty() {
		return []Line{inconclusiveLine(title, expected, "no rows",
			"there were no rows then and there are none now; to expect no rows, use `rows: []`")}
	}
	equal := func(a, b []any) bool { return slices.EqualFunc(a, b, Equal) }
	patch, same := diffElements(briefTexts(before.namedRows()), briefTexts(now.namedRows()), func(i, j int) bool {
		return equal(before.Rows[i], now.Rows[j])
	})
	if s.Changed {
		// The changed values are not printed: tokens and times vary, and evidence must be the same in each run.
		line := newLine(title, !same, expected, changeText(!same))
		if same {
			line.Difference = now.compactListing()
		}
		return []Line{line}
	}
	unchanged := slices.EqualFunc(before.Rows, now.Rows, equal)
	line := newLine(title, unchanged, expected, changeText(!unchanged))
	if !unchanged {
		line.Difference, line.Value = patch, bracketed(rowTexts(now.namedRows()))
		if same {
			line.Why = wrongOrderHint
		}
	}
	return []Line{line}
}

func changeText(changed bool) string {
	if changed {
		return "changed"
	}
	return "unchanged"
}

// selectField returns the table with just one column; with all, if no field is given.
func (t Table) selectField(field string) (Table, string) {
	if field == "" {
		return t, ""
	}
	_, problem := t.column(field)
	return t.selectColumns(field), problem
}

// CompareViolations checks that a query for the violations of a property has returned no rows. The rows are only in
// the line's Difference, because they may contain times and IDs, which evidence must not.
func CompareViolations(title string, violations Table) Line {
	const shown = 3
	if len(violations.Rows) == 0 {
		return Line{Verdict: Pass, Title: title, Expected: "holds", Actual: "holds"}
	}
	return Line{
		Verdict:    Fail,
		Title:      title,
		Expected:   "holds",
		Actual:     "violated",
		Difference: violations.Listing(shown),
		Value:      bracketed(rowTexts(violations.namedRows())), HasViolations: true,
	}
}
