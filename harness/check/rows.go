package check

import (
	"fmt"
	"slices"
	"strings"
)

// Rows expects these rows, in this order. A row is a list of the values of all columns ([]any), or it names some
// columns and their values (Map or map[string]any). An empty Rows expects an empty table.
type Rows []any

// Keyword is the comparison's key in a scenario.
func (Rows) Keyword() string { return "rows" }

func (r Rows) judge(subject string, table Table) []Line {
	expected := bracketed(rowTexts(r))
	matchers, problem := r.matchers(table)
	if problem != "" {
		return []Line{inconclusiveLine(subject, expected, "rows with different columns", problem)}
	}
	actual := r.reshape(table)
	line := newLine(subject, slices.EqualFunc(matchers, table.Rows, rowMatcher.matches), expected,
		bracketed(rowTexts(actual)))
	if line.Verdict == Pass {
		return []Line{line}
	}
	patch, same := diffElements(briefTexts(r), briefTexts(actual), func(i, j int) bool {
		return matchers[i].matches(table.Rows[j])
	})
	line.Difference = append(line.Difference, patch...)
	if same {
		line.Why = wrongOrderHint
		return []Line{line}
	}
	if len(r) == len(table.Rows) {
		for i, matcher := range matchers {
			for _, field := range matcher.mismatches(table.Rows[i]) {
				if len(r) > 1 {
					field = fmt.Sprintf("row %d %s", i+1, field)
				}
				line.Columns = append(line.Columns, field)
			}
		}
	}
	return []Line{line}
}

// namedRow returns a row that names its columns as a Map. It returns false for a list.
func namedRow(row any) (Map, bool) {
	switch v := row.(type) {
	case Map:
		return v, true
	case map[string]any:
		pairs, isMap := normalise(v).(Map)
		return pairs, isMap
	default:
		return nil, false
	}
}

// reshape gives the actual rows the form of the expected ones, so that both print alike. If any expected row is a list,
// all become lists. Otherwise they become mappings of the columns that the expected rows name, or of all columns if no
// row is expected.
func (r Rows) reshape(table Table) []any {
	var columns []string
	for _, row := range r {
		pairs, isMap := namedRow(row)
		if !isMap {
			lists := make([]any, len(table.Rows))
			for i, row := range table.Rows {
				lists[i] = row
			}
			return lists
		}
		for _, pair := range pairs {
			if !slices.Contains(columns, pair.Key) {
				columns = append(columns, pair.Key)
			}
		}
	}
	if columns == nil {
		return table.namedRows()
	}
	return table.selectColumns(columns...).namedRows()
}

// rowMatcher is an expected row. columns are the indexes of its values in an actual row.
type rowMatcher struct {
	pairs   Map
	columns []int
}

func (r Rows) matchers(table Table) ([]rowMatcher, string) {
	matchers := make([]rowMatcher, len(r))
	for i, row := range r {
		var problem string
		if pairs, isMap := namedRow(row); isMap {
			matchers[i], problem = matcherByName(pairs, table)
		} else if values, isList := row.([]any); isList {
			matchers[i], problem = matcherByPosition(values, table)
		} else {
			problem = fmt.Sprintf("%s is not a row: write a list of its values, or {column: value}",
				Text(row))
		}
		if problem != "" {
			return nil, fmt.Sprintf("row %d: %s", i+1, problem)
		}
	}
	return matchers, ""
}

func matcherByName(expected Map, table Table) (rowMatcher, string) {
	if len(expected) == 0 {
		return rowMatcher{}, "{} names no column, so any row would match"
	}
	matcher := rowMatcher{pairs: expected}
	for _, pair := range expected {
		index, problem := table.column(pair.Key)
		if problem != "" {
			return rowMatcher{}, problem
		}
		matcher.columns = append(matcher.columns, index)
	}
	return matcher, ""
}

func matcherByPosition(expected []any, table Table) (rowMatcher, string) {
	if len(expected) != len(table.Columns) {
		return rowMatcher{}, fmt.Sprintf("it lists %d values, but there are %d columns (%s)",
			len(expected), len(table.Columns), strings.Join(table.Columns, ", "))
	}
	var matcher rowMatcher
	for index, value := range expected {
		matcher.pairs = append(matcher.pairs, Pair{Key: table.Columns[index], Value: value})
		matcher.columns = append(matcher.columns, index)
	}
	return matcher, ""
}

func (m rowMatcher) matches(row []any) bool {
	for i, pair := range m.pairs {
		if !Equal(pair.Value, row[m.columns[i]]) {
			return false
		}
	}
	return true
}

// mismatches lists the columns that differ, with a hint at a wrong type.
func (m rowMatcher) mismatches(row []any) []string {
	var fields []string
	for i, pair := range m.pairs {
		if actual := row[m.columns[i]]; !Equal(pair.Value, actual) {
			text := fmt.Sprintf("%s: expected %s, was %s", pair.Key, Shorten(Text(pair.Value)), Shorten(Text(actual)))
			if why := typeHint(pair.Value, actual); why != "" {
				text += " (" + why + ")"
			}
			fields = append(fields, text)
		}
	}
	return fields
}
