package check

import (
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// Table is the input of a check: the result of a query, the call log of a fake, or the lines of a file.
type Table struct {
	// Columns are the names of the columns. They are given even if there are no rows.
	Columns []string
	// EmptyColumns are null or empty in some row, and are missing from Columns if they are so in all. Only effects have any.
	EmptyColumns []string
	// Rows have one value for each column.
	Rows [][]any
	// Counts are the counters of a fake's call log, such as "requests" and "effects". Other tables have none.
	Counts []NamedCount
	// Missing explains why the data could not be read, such as a missing file. If it is set, a check can fail but can't
	// pass.
	Missing string
}

// NamedCount is one counter of a fake's call log, such as "requests".
type NamedCount struct {
	Name   string
	Number int64
}

// column returns the index of a column. If no column has the name, or several do, problem is a message that says so.
func (t Table) column(name string) (index int, problem string) {
	index = slices.Index(t.Columns, name)
	switch {
	case index < 0:
		return -1, yaml.Unknown("column", name, t.Columns)
	case slices.Contains(t.Columns[index+1:], name):
		return -1, fmt.Sprintf("two columns are named %s: give them different names", name)
	}
	return index, ""
}

// values returns the values of one column: of the only one, if field is empty.
func (t Table) values(field string) ([]any, string) {
	index := 0
	if field != "" {
		var problem string
		if index, problem = t.column(field); problem != "" {
			return nil, problem
		}
	} else if len(t.Columns) != 1 {
		return nil, fmt.Sprintf("there are %d columns (%s): name one with `field`",
			len(t.Columns), strings.Join(t.Columns, ", "))
	}
	values := make([]any, len(t.Rows))
	for i, row := range t.Rows {
		values[i] = row[index]
	}
	return values, ""
}

// empty reports whether there are no rows, and all counts are 0.
func (t Table) empty() bool {
	return len(t.Rows) == 0 && !slices.ContainsFunc(t.Counts, func(count NamedCount) bool { return count.Number != 0 })
}

// namedRows returns the rows, with the names of their columns.
func (t Table) namedRows() []any {
	rows := make([]any, len(t.Rows))
	for i, row := range t.Rows {
		pairs := make(Map, len(t.Columns))
		for k, column := range t.Columns {
			pairs[k] = Pair{Key: column, Value: row[k]}
		}
		rows[i] = pairs
	}
	return rows
}

// compactListing lists the rows for a failed check. If the rows differ, it shows only the columns that vary.
func (t Table) compactListing() []string {
	if t.Counts != nil { // a journal
		t = t.selectColumns("worker", "call", "key", "ref", "outcome")
	}
	var varying []string
	for i, column := range t.Columns {
		if slices.ContainsFunc(t.Rows, func(row []any) bool { return !Equal(t.Rows[0][i], row[i]) }) {
			varying = append(varying, column)
		}
	}
	if varying != nil {
		t = t.selectColumns(varying...)
	}
	var lines []string
	for i, text := range briefTexts(t.namedRows()) {
		lines = append(lines, fmt.Sprintf("row %d: %s", i+1, text))
	}
	return truncateLines(lines, "rows")
}

// selectColumns projects the table onto the named columns, in that order. It skips unknown names.
func (t Table) selectColumns(names ...string) Table {
	projected := Table{Rows: make([][]any, len(t.Rows))}
	for _, name := range names {
		index := slices.Index(t.Columns, name)
		if index < 0 {
			continue
		}
		projected.Columns = append(projected.Columns, name)
		for n, row := range t.Rows {
			projected.Rows[n] = append(projected.Rows[n], row[index])
		}
	}
	return projected
}

// Listing formats up to limit rows with their column names, one per line, followed by the number of omitted rows.
func (t Table) Listing(limit int) []string {
	lines := briefTexts(t.namedRows())
	if len(lines) > limit {
		lines = append(lines[:limit], fmt.Sprintf("… and %d more", len(lines)-limit))
	}
	return lines
}

// problem says why the table can't be checked: a row has the wrong length, or a value has an unknown Go type. Both are
// bugs in the code that read the table.
func (t Table) problem() string {
	for _, row := range t.Rows {
		if len(row) != len(t.Columns) {
			return fmt.Sprintf("a row holds %d values in %d columns", len(row), len(t.Columns))
		}
		for i, value := range row {
			if v, bad := normalise(value).(unsupported); bad {
				return fmt.Sprintf("column %s holds a value of Go type %s, which can't be compared: "+
					"cast it to text in the query", t.Columns[i], v.goType)
			}
		}
	}
	return ""
}
