// Package sample generates a row that matches a worker's polling query, for any SQL store: see store.Sampler.
package sample

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Schema describes a store's tables and its SQL dialect.
type Schema struct {
	Columns []Column
	HasRows func(table string) bool
	// Literal formats a value as an SQL literal.
	Literal func(text string) string
	// Defaults is the clause that inserts a row of defaults. Newest is the ORDER BY clause that puts the last inserted
	// row first.
	Defaults, Newest string
}

// Column is a column of a table. Names are quoted where SQL needs it.
type Column struct {
	Table, Name string
	// Needed is true if an INSERT must supply a value. Serial is true for an auto-increment column.
	Needed, Serial bool
	// Default is the column's default expression.
	Default string
	// Parent and ParentColumn are the target of the column's foreign key.
	Parent, ParentColumn string
	// Value is an SQL expression that is valid for the column. If it is empty, the column accepts any number or any
	// string, depending on its type.
	Value  string
	Number bool
	// Length is the most digits or characters that fit; 0 if there is no limit.
	Length int
}

// Row returns the statements that insert the nth sample row into a table, or "" if there is no such sample: see
// store.Sampler.
func (s Schema) Row(table string, nth int, polls *Polls) string {
	name := Unquoted(table[strings.LastIndex(table, ".")+1:])
	wanted := polls.conditions(name, func(c Conditions) int { return s.defaultsIn(table, c) })
	rows := sampler{Schema: s, nth: nth, begun: map[string]bool{}, filters: map[string]string{}}
	return strings.Join(rows.insert(table, wanted), "; ")
}

// Unquoted removes the quotes from an SQL identifier.
func Unquoted(name string) string { return strings.NewReplacer(`"`, "", "`", "").Replace(name) }

// sampler generates the nth sample row of tables.
type sampler struct {
	Schema
	nth int
	// begun contains the tables already visited, so that each gets only one row even if foreign keys form a cycle.
	begun map[string]bool
	// filters has, for each table that has got its row, the WHERE clause that selects that row. It may be empty.
	filters map[string]string
}

// defaultsIn counts the conditions that the table's column defaults satisfy. This distinguishes a poll for new jobs
// (status = 'pending', the default) from one for abandoned jobs (status = 'running').
func (s Schema) defaultsIn(table string, conditions Conditions) (count int) {
	for _, each := range s.Columns {
		value, has := conditions[Unquoted(each.Name)]
		if has && each.Table == table && (each.Default == value || strings.HasPrefix(each.Default, s.Literal(value))) {
			count++
		}
	}
	return count
}

// setByWorker matches the names of bookkeeping columns, such as locked_by, that a worker sets itself. A sample row
// omits them if it can, even if the polling query filters by them.
var setByWorker = regexp.MustCompile(`(?i)lock|lease|owner|worker|attempt|tries|retr(y|ies)`)

// insert returns the statements that add a row to a table. If the row must refer to a table that is empty, they first
// add a row there. wanted has the values that the poll looks for.
func (s sampler) insert(table string, wanted Conditions) []string {
	var statements, names, values []string
	filter := ""
	s.begun[table] = true
	for _, each := range s.Columns {
		value, isWanted := wanted[Unquoted(each.Name)]
		isWanted = isWanted && (each.Needed || !setByWorker.MatchString(each.Name)) &&
			!each.Serial // two jobs can't have one number
		switch {
		case each.Table != table || !isWanted && !each.Needed:
			continue
		case isWanted:
			value = s.Literal(value)
		case each.Parent != "":
			if !s.begun[each.Parent] && !s.HasRows(each.Parent) {
				statements = append(statements, s.insert(each.Parent, nil)...)
			}
			value = s.parentOf(each)
		default:
			value = s.value(each)
			if filter == "" && s.isDistinct(each) {
				filter = fmt.Sprintf(" where %s = %s", each.Name, value)
			}
		}
		names, values = append(names, each.Name), append(values, value)
	}
	s.filters[table] = filter
	if len(names) == 0 {
		return append(statements, fmt.Sprintf("insert into %s %s", table, s.Defaults))
	}
	return append(statements, fmt.Sprintf("insert into %s (%s) values (%s)", table, strings.Join(names, ", "),
		strings.Join(values, ", ")))
}

// parentOf is a subquery for the value of a foreign key. If the sample has added the parent, it finds that row by a value
// of its own where it can, because in a race the newest row may be the other side's.
func (s sampler) parentOf(key Column) string {
	if !s.begun[key.Parent] {
		return fmt.Sprintf("(select %s from %s limit 1)", key.ParentColumn, key.Parent)
	}
	return fmt.Sprintf("(select %s from %s%s %s limit 1)", key.ParentColumn, key.Parent, s.filters[key.Parent], s.Newest)
}

// isDistinct reports whether the first two samples give a column different values.
func (s Schema) isDistinct(c Column) bool {
	return sampler{Schema: s, nth: 1}.value(c) != sampler{Schema: s, nth: 2}.value(c)
}

// realistic maps column name suffixes to plausible sample values, because a program may validate what it reads.
var realistic = map[string][]string{
	"email": {"ann@example.com", "bob@example.com"}, "phone": {"+15550100", "+15550177"}, "currency": {"eur"},
	"country": {"DE"}, "url": {"https://example.com/"}, "locale": {"en"}, "language": {"en"}, "timezone": {"UTC"},
}

// value is SQL for a value that a column accepts.
func (s sampler) value(c Column) string {
	switch {
	case c.Value != "":
		return c.Value
	case c.Number:
		number := strconv.Itoa(4500 + 400*s.nth)
		if c.Length > 0 {
			number = number[:min(len(number), c.Length)]
		}
		return number
	}
	name := Unquoted(c.Name)
	text := fmt.Sprint(name, "-", s.nth)
	for ending, values := range realistic {
		if strings.HasSuffix(strings.ToLower(name), ending) {
			text = values[min(s.nth, len(values))-1]
		}
	}
	if c.Length > 0 {
		text = text[max(0, len(text)-c.Length):]
	}
	return s.Literal(text)
}
