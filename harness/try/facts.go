package try

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/check"
)

// fact is a value in PostgreSQL or Redis that shows after a run whether the work was done.
type fact struct {
	name    string
	table   string // or the key in Redis; empty for the number of tables
	column  string // empty for the number of rows or items
	isSet   bool   // only whether the column has a value: the value itself differs from run to run
	command string // the command that reads it from Redis; empty for PostgreSQL
}

// source is the query or command of the fact, as written in system.yaml.
func (f fact) source() string {
	if f.command != "" {
		return "redis: [" + f.command + ", " + quoted(f.table) + "]"
	}
	return "sql: " + scalar(f.sql())
}

func (f fact) sql() string {
	switch {
	case f.table == "":
		return "select count(*) from information_schema.tables where table_schema !~ '^(pg_|information_schema|lostreply)'"
	case f.column == "":
		return "select count(*) from " + f.table
	case f.isSet:
		return fmt.Sprintf("select %s is not null from %s", f.column, f.table)
	}
	return fmt.Sprintf("select %s from %s", f.column, f.table)
}

// values are what the fact shows after a run, sorted as text.
func (f fact) values(r *observation) []any {
	table := r.tables[f.table]
	if f.table == "" {
		return []any{int64(len(tablesOf(r.columns)))}
	}
	if f.column == "" {
		return []any{int64(len(table.Rows))}
	}
	values := valuesOf(table, f.column)
	if f.isSet {
		for i, value := range values {
			values[i] = value != nil
		}
	}
	return values
}

// changes reports whether the workers change what the fact shows, and in the same way in two runs.
func (f fact) changes(before, after, repeat *observation) bool {
	return !same(f.values(before), f.values(after)) && same(f.values(after), f.values(repeat))
}

// onlyRecordsStarts reports whether a fact shows only that workers have started. Its table gains rows even without a
// job, so the number of rows says nothing about the job. A column says something only if the job changes which values
// occur in it.
func (f fact) onlyRecordsStarts(before, noJobRun, jobRun *observation) bool {
	added := len(noJobRun.tables[f.table].Rows) > len(before.tables[f.table].Rows)
	return added && (f.column == "" || same(distinct(f.values(noJobRun)), distinct(f.values(jobRun))))
}

// distinct removes duplicates from sorted values.
func distinct(values []any) []any {
	return slices.CompactFunc(slices.Clone(values), func(a, b any) bool { return check.Text(a) == check.Text(b) })
}

// without returns `values` minus `others`. Each of `others` removes only one value: [a a b] without [a] is [a b].
func without(values, others []any) []any {
	left := slices.Clone(values)
	for _, other := range others {
		if at := slices.IndexFunc(left, func(value any) bool { return check.Text(value) == check.Text(other) }); at >= 0 {
			left = slices.Delete(left, at, at+1)
		}
	}
	return left
}

// countOf is the value of a fact that counts something.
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
	bookkeepingColumn = startsWord(`attempt|tries|retry|retrie[sd]|version|fail|error|lock|lease|heartbeat|worker`)
	bookkeepingTable  = startsWord(`attempt|logs?([^a-z]|$)|audit|error|histor|heartbeat|lock|lease|worker`)
)

// startsWord returns a test for names in which a word starts with the pattern: "lock" matches job_locks and jobLock,
// but not blocks.
func startsWord(pattern string) func(name string) bool {
	expression := regexp.MustCompile(`(^|[^a-z])(` + pattern + `)`)
	return func(name string) bool {
		return expression.MatchString(strings.ToLower(camelHump.ReplaceAllString(name, "${1}_$2")))
	}
}

var camelHump = regexp.MustCompile(`([a-z])([A-Z])`)

// factsOf returns the facts that tell whether the work was done: each column that the workers change in the same way in
// two runs, and the number of rows of each table in which they add or remove some.
func factsOf(before, after, repeat *observation) []fact {
	var facts []fact
	if len(tablesOf(before.columns)) < len(tablesOf(after.columns)) {
		facts = append(facts, fact{name: "tables"})
	}
	for _, table := range tablesOf(after.columns) {
		oldTable, newTable := before.tables[table], after.tables[table]
		if bookkeepingTable(table[strings.LastIndex(table, ".")+1:]) {
			continue
		}
		name := nameFrom(table, "_")
		countChanged := len(oldTable.Rows) != len(newTable.Rows)
		if countChanged {
			facts = append(facts, fact{name: name, table: table})
		}
		var byValue, byPresence []fact
		for _, each := range after.columns {
			if each.table != table || each.key || bookkeepingColumn(each.name) ||
				countChanged && !each.isStatus() {
				continue
			}
			f := fact{name: name + "_" + nameFrom(each.name, "_"), table: table, column: each.name}
			presence := f
			presence.isSet = true
			switch {
			case each.hasSimpleType() && f.changes(before, after, repeat) && !containIDs(after, f.values(after)):
				byValue = append(byValue, f)
			case presence.changes(before, after, repeat):
				byPresence = append(byPresence, presence)
			}
		}
		// If nothing else in the table shows the work, use a column such as sent_at: is it set or not?
		if len(byValue) == 0 && len(byPresence) > 0 && !countChanged {
			byValue = byPresence[:1]
		}
		facts = append(facts, byValue...)
	}
	facts = append(facts, redisFacts(before, after, repeat)...)
	slices.SortStableFunc(facts, func(a, b fact) int { // tables that list migrations go last: other facts say more
		return cmp.Compare(strings.Count(a.table, "migration"), strings.Count(b.table, "migration"))
	})
	return facts
}

var notInNames = regexp.MustCompile(`[^A-Za-z0-9]+`)

// nameFrom makes a name for a file or for YAML from any text. The separator replaces all but letters and digits.
func nameFrom(text, separator string) string {
	return strings.Trim(notInNames.ReplaceAllString(text, separator), separator)
}

// containIDs reports whether values hold ids that a service gave. After a retry, the ids may differ.
func containIDs(r *observation, values []any) bool {
	for _, calls := range r.calls {
		for _, record := range calls {
			for _, value := range values {
				if text, ok := value.(string); ok && record.Call.ID != "" && strings.Contains(text, record.Call.ID) {
					return true
				}
			}
		}
	}
	return false
}
