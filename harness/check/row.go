package check

import "fmt"

// Row expects exactly one row, with these values in these columns. Other columns may have any value. Each column gives
// a line.
type Row Map

// Keyword is the comparison's key in a scenario.
func (Row) Keyword() string { return "row" }

func (r Row) judge(subject string, table Table) []Line {
	var lines []Line
	for _, pair := range r {
		lines = append(lines, judgeRowColumn(joinTitle(subject, pair.Key), pair, table))
	}
	return lines
}

func judgeRowColumn(title string, expected Pair, table Table) Line {
	index, problem := table.column(expected.Key)
	if problem != "" {
		return inconclusiveLine(title, Text(expected.Value), "no such column", problem)
	}
	switch len(table.Rows) {
	case 0:
		line := newLine(title, false, Text(expected.Value), "no rows")
		line.Why = "exactly 1 row was expected"
		return line
	case 1:
		return judgeValue(title, expected.Value, table.Rows[0][index])
	}
	values := make([]any, len(table.Rows))
	for i, row := range table.Rows {
		values[i] = row[index]
	}
	actual := fmt.Sprintf("%d rows: %s", len(values), listText(values))
	line := newLine(title, false, Text(expected.Value), actual)
	line.Why = "exactly 1 row was expected"
	line.Difference = table.compactListing()
	return line
}

func judgeValue(title string, expected, actual any) Line {
	line := newLine(title, Equal(expected, actual), Text(expected), Text(actual))
	line.Why = typeHint(expected, actual)
	return line
}
