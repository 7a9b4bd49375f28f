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
	matchers, trouble := r.matchers(table)
	if trouble != "" {
		return []Line{undecided(subject, expected, "rows with different columns", trouble)}
	}
	actual := r.formOf(table)
	line := judged(subject, slices.EqualFunc(matchers, table.Rows, rowMatcher.matches), expected,
		bracketed(rowTexts(actual)))
	if line.Verdict == Pass {
		return []Line{line}
	}
	patch, same := differences(briefTexts(r), briefTexts(actual), func(i, j int) bool {
		return matchers[i].matches(table.Rows[j])
	})
	line.Difference = append(line.Difference, patch...)
	if same {
		line.Why = anotherOrder
		return []Line{line}
	}
	if len(r) == len(table.Rows) {
		for i, matcher := range matchers {
			for _, field := range matcher.fields(table.Rows[i]) {
				if len(r) > 1 {
					field = fmt.Sprintf("row %d %s", i+1, field)
				}
				line.Fields = append(line.Fields, field)
			}
		}
	}
	return []Line{line}
}

// namedRow is an expected row that names its columns. It is false for a list.
func namedRow(row any) (Map, bool) {
	switch v := row.(type) {
	case Map:
		return v, true
	case map[string]any:
		pairs, isMap := plain(v).(Map)
		return pairs, isMap
	default:
		return nil, false
	}
}

// formOf gives the actual rows the form of the expected ones: lists, or with the columns that an expected row names. If
// no row is expected, it names all columns.
func (r Rows) formOf(table Table) []any {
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
		return table.named()
	}
	return table.with(columns...).named()
}

// rowMatcher is an expected row. columns are the indexes of its values in an actual row.
type rowMatcher struct {
	pairs   Map
	columns []int
}

func (r Rows) matchers(table Table) ([]rowMatcher, string) {
	matchers := make([]rowMatcher, len(r))
	for i, row := range r {
		var trouble string
		if pairs, isMap := namedRow(row); isMap {
			matchers[i], trouble = matchNames(pairs, table)
		} else if values, isList := row.([]any); isList {
			matchers[i], trouble = matchPlaces(values, table)
		} else {
			trouble = fmt.Sprintf("%s is not a row: write a list of its values, or {column: value}",
				Text(row))
		}
		if trouble != "" {
			return nil, fmt.Sprintf("row %d: %s", i+1, trouble)
		}
	}
	return matchers, ""
}

func matchNames(expected Map, table Table) (rowMatcher, string) {
	if len(expected) == 0 {
		return rowMatcher{}, "{} names no column, so any row would match"
	}
	matcher := rowMatcher{pairs: expected}
	for _, pair := range expected {
		index, trouble := table.column(pair.Key)
		if trouble != "" {
			return rowMatcher{}, trouble
		}
		matcher.columns = append(matcher.columns, index)
	}
	return matcher, ""
}

func matchPlaces(expected []any, table Table) (rowMatcher, string) {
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

// fields lists the columns that differ, with a hint at a wrong type.
func (m rowMatcher) fields(row []any) []string {
	var fields []string
	for i, pair := range m.pairs {
		if actual := row[m.columns[i]]; !Equal(pair.Value, actual) {
			text := fmt.Sprintf("%s: expected %s, was %s", pair.Key, Shorten(Text(pair.Value)), Shorten(Text(actual)))
			if why := mistaken(pair.Value, actual); why != "" {
				text += " (" + why + ")"
			}
			fields = append(fields, text)
		}
	}
	return fields
}
