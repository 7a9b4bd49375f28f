package property

import (
	"cmp"
	"slices"
	"strings"
)

// This file lets a query select a table in `changes` by either spelling. Otherwise name = 'public.orders' would find no row, and
// its check would pass. Replacing that literal in the query won't do, as 'job' may also be a value in another column.

const tableNameCollation = "table_name"

// collationOf returns the COLLATE clause of a column, or "".
func (t table) collationOf(c column) string {
	if t.name == changes.name && c.name == "name" {
		return " collate " + tableNameCollation
	}
	return ""
}

// compareTableNames returns a collation in which a table equals its other spelling. That is only so if a query has that
// spelling, so that 'a.job' in one database does not equal 'b.job' in another.
func (r Run) compareTableNames(queries []Query) func(a, b []byte) int {
	spellings := map[string]string{}
	for _, e := range r.History.Effects {
		hasSpelling := func(q Query) bool { return strings.Contains(string(q), "'"+e.OtherSpelling+"'") }
		if e.OtherSpelling != "" && slices.ContainsFunc(queries, hasSpelling) {
			spellings[e.Object] = e.OtherSpelling
		}
	}
	spelled := func(name []byte) string { return cmp.Or(spellings[string(name)], string(name)) }
	return func(a, b []byte) int { return strings.Compare(spelled(a), spelled(b)) }
}
