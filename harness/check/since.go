package check

import (
	"fmt"
	"slices"
	"strings"
)

// Since expects the same rows as at an earlier step, in the same order.
type Since struct {
	// Field is the only column to compare; empty for all columns.
	Field string
	// Step is the name of the earlier step, and Before is the table at that time.
	Step   string
	Before Table
	// Changed expects other rows instead. The same rows in another order are not a change.
	Changed bool
}

// Keyword is the comparison's key in a scenario.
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
		line.Difference = patch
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

// selectField is the table with just one column; with all, if no field is given.
func (t Table) selectField(field string) (Table, string) {
	if field == "" {
		return t, ""
	}
	_, problem := t.column(field)
	return t.selectColumns(field), problem
}
