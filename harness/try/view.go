package try

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/check"
)

// view is a value that shows after a run whether the work was done. It becomes a fact in system.yaml.
type view struct {
	name    string
	table   string // or the key in Redis; empty for the number of tables
	column  string // empty for the number of rows or items
	isSet   bool   // only whether the column has a value: the value itself differs from run to run
	command string // the command that reads it from Redis; empty for PostgreSQL
}

// source is the query or command of the fact, as written in system.yaml.
func (v view) source() string {
	if v.command != "" {
		return "redis: [" + v.command + ", " + quoted(v.table) + "]"
	}
	return "sql: " + scalar(v.sql())
}

func (v view) sql() string {
	switch {
	case v.table == "":
		return "select count(*) from information_schema.tables where table_schema !~ '^(pg_|information_schema|lostreply)'"
	case v.column == "":
		return "select count(*) from " + v.table
	case v.isSet:
		return fmt.Sprintf("select %s is not null from %s", v.column, v.table)
	}
	return fmt.Sprintf("select %s from %s", v.column, v.table)
}

// values are what the view shows after a run, sorted as text.
func (v view) values(r *run) []any {
	table := r.tables[v.table]
	if v.table == "" {
		return []any{int64(len(tablesOf(r.columns)))}
	}
	if v.column == "" {
		return []any{int64(len(table.Rows))}
	}
	values := valuesOf(table, v.column)
	if v.isSet {
		for i, value := range values {
			values[i] = value != nil
		}
	}
	return values
}

// changes reports whether the workers change what the view shows, and in the same way in two runs.
func (v view) changes(before, after, repeat *run) bool {
	return !same(v.values(before), v.values(after)) && same(v.values(after), v.values(repeat))
}

// onlyRecordsStarts reports whether a view only records worker starts: its table gains rows even without work. Each
// start adds more, so only new values in these rows matter, not their number.
func (v view) onlyRecordsStarts(beforeQuiet, quiet, busy *run) bool {
	added := len(quiet.tables[v.table].Rows) > len(beforeQuiet.tables[v.table].Rows)
	return added && (v.column == "" || same(distinct(v.values(quiet)), distinct(v.values(busy))))
}

// distinct removes duplicates from sorted values.
func distinct(values []any) []any {
	return slices.CompactFunc(slices.Clone(values), func(a, b any) bool { return check.Text(a) == check.Text(b) })
}

// without returns the multiset difference of values and others.
func without(values, others []any) []any {
	left := slices.Clone(values)
	for _, other := range others {
		if at := slices.IndexFunc(left, func(value any) bool { return check.Text(value) == check.Text(other) }); at >= 0 {
			left = slices.Delete(left, at, at+1)
		}
	}
	return left
}

// countOf is the value of a view that counts something.
func countOf(values []any) int {
	if len(values) == 0 {
		return 0
	}
	count, _ := values[0].(int64)
	return int(count)
}

// valuesOf returns the values of a column, sorted as text.
func valuesOf(table check.Table, column string) []any {
	at := slices.Index(table.Columns, strings.Trim(column, `"`))
	values := make([]any, 0, len(table.Rows))
	for _, row := range table.Rows {
		if at >= 0 {
			values = append(values, row[at])
		}
	}
	slices.SortFunc(values, func(a, b any) int { return strings.Compare(check.Text(a), check.Text(b)) })
	return values
}

func same(a, b []any) bool {
	return slices.EqualFunc(a, b, func(x, y any) bool { return check.Text(x) == check.Text(y) })
}

// These match columns and tables that count or log attempts. They are expected to differ after a fault.
var (
	bookkeepingColumn = regexp.MustCompile(`(?i)attempt|tries|retry|retri|version|fail|error|lock|lease|heartbeat|worker`)
	bookkeepingTable  = regexp.MustCompile(`(?i)attempt|log|audit|error|histor|heartbeat|lock|lease|worker`)
)

// viewsOf returns the views that tell whether the work was done: each column that the workers change in the same way in
// two runs, and the number of rows of each table in which they add or remove some.
func viewsOf(before, after, repeat *run) []view {
	var views []view
	if len(tablesOf(before.columns)) < len(tablesOf(after.columns)) {
		views = append(views, view{name: "tables"})
	}
	for _, table := range tablesOf(after.columns) {
		oldTable, newTable := before.tables[table], after.tables[table]
		if bookkeepingTable.MatchString(table[strings.LastIndex(table, ".")+1:]) {
			continue
		}
		name := nameFrom(table, "_")
		countChanged := len(oldTable.Rows) != len(newTable.Rows)
		if countChanged {
			views = append(views, view{name: name, table: table})
		}
		var byValue, byPresence []view
		for _, each := range after.columns {
			if each.table != table || each.key || bookkeepingColumn.MatchString(each.name) || countChanged && !each.isStatus() {
				continue
			}
			v := view{name: name + "_" + nameFrom(each.name, "_"), table: table, column: each.name}
			presence := v
			presence.isSet = true
			switch {
			case strings.Contains("SEBN", each.category) && v.changes(before, after, repeat) &&
				!containIDs(after, v.values(after)):
				byValue = append(byValue, v)
			case presence.changes(before, after, repeat):
				byPresence = append(byPresence, presence)
			}
		}
		// The only sign may be the time at which the work was done.
		if len(byValue) == 0 && len(byPresence) > 0 && !countChanged {
			byValue = byPresence[:1]
		}
		views = append(views, byValue...)
	}
	views = append(views, redisViews(before, after, repeat)...)
	slices.SortStableFunc(views, func(a, b view) int { // a migration's effects say more than the list of migrations
		return cmp.Compare(strings.Count(a.table, "migration"), strings.Count(b.table, "migration"))
	})
	return views
}

// statusColumn matches the names of status columns.
var statusColumn = regexp.MustCompile(`(?i)stat(e|us)$|phase$|stage$`)

// isStatus reports whether a column holds a job's status. In added rows, only such columns count.
func (c column) isStatus() bool {
	return c.category == "E" || c.category == "B" || statusColumn.MatchString(strings.Trim(c.name, `"`))
}

var notInNames = regexp.MustCompile(`[^A-Za-z0-9]+`)

// nameFrom makes a name for a file or for YAML from any text. The separator replaces all but letters and digits.
func nameFrom(text, separator string) string {
	return strings.Trim(notInNames.ReplaceAllString(text, separator), separator)
}

// containIDs reports whether values hold ids that a service gave. After a retry, the ids may differ.
func containIDs(r *run, values []any) bool {
	for _, calls := range r.calls {
		for _, record := range calls {
			for _, value := range values {
				if text, ok := value.(string); ok && record.ID != "" && strings.Contains(text, record.ID) {
					return true
				}
			}
		}
	}
	return false
}
