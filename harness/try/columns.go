package try

import (
	"cmp"
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/check"
)

//go:embed columns.sql
var columnsSQL string

// column is a column of the database, as columns.sql reads it. Names are quoted where SQL needs it.
type column struct {
	table, name          string
	category, typeName   string // pg_type.typcategory, and the type's name
	needed               bool   // an INSERT must give it a value
	key                  bool   // it is part of the primary key
	allowed              string // a value that its type or its CHECK allows; empty if they name none
	parent, parentColumn string // the table and column that it refers to
}

func columnsOf(rows check.Table) []column {
	columns := make([]column, len(rows.Rows))
	for i, row := range rows.Rows {
		text := func(at int) string {
			value, _ := row[at].(string)
			return value
		}
		needed, _ := row[4].(bool)
		key, _ := row[5].(bool)
		columns[i] = column{
			table: text(0), name: text(1), category: text(2), typeName: text(3), needed: needed, key: key,
			allowed: cmp.Or(text(6), text(7)), parent: text(8), parentColumn: text(9),
		}
	}
	return columns
}

func tablesOf(columns []column) []string {
	var tables []string
	for _, each := range columns {
		if !slices.Contains(tables, each.table) {
			tables = append(tables, each.table)
		}
	}
	return tables
}

// namesTable reports whether `inLabel`, a name from an event's label, means this table. The two can be spelled
// differently: labels have no quotes, and ORMs put "public." before the name.
func namesTable(table, inLabel string) bool {
	return strings.ReplaceAll(table, `"`, "") == strings.TrimPrefix(inLabel, "public.")
}

// samples are realistic values, because a program may validate what it reads. A column gets a sample if the column's
// name ends with the sample's name.
var samples = []struct{ name, value string }{
	{"email", "ann@example.com"}, {"currency", "eur"}, {"country", "DE"}, {"phone", "+15550100"},
	{"url", "https://example.com/"}, {"locale", "en"}, {"language", "en"}, {"timezone", "UTC"},
}

// insertStatements returns the statements that add a row to a table. If the row must refer to a table that is empty,
// they first add a row there. `wanted` maps column names to the values that the worker's poll looks for.
func insertStatements(columns []column, table string, hasRows func(string) bool, wanted map[string]string) []string {
	var statements, names, values []string
	for _, each := range columns {
		value, isWanted := wanted[strings.Trim(each.name, `"`)]
		isWanted = isWanted && (each.needed || !bookkeepingColumn(each.name)) // the worker sets its lock itself
		switch {
		case each.table != table || !isWanted && !each.needed:
			continue
		case isWanted:
			value = literal(value)
		case each.parent != "" && each.parent != table:
			if !hasRows(each.parent) {
				statements = append(statements, insertStatements(columns, each.parent, hasRows, nil)...)
			}
			value = fmt.Sprintf("(select %s from %s limit 1)", each.parentColumn, each.parent)
		default:
			value = each.sample()
		}
		names, values = append(names, each.name), append(values, value)
	}
	if len(names) == 0 {
		return append(statements, fmt.Sprintf("insert into %s default values", table))
	}
	return append(statements, fmt.Sprintf("insert into %s (%s) values (%s)", table, strings.Join(names, ", "),
		strings.Join(values, ", ")))
}

// sample is SQL for a value that the column accepts.
func (c column) sample() string {
	switch {
	case c.allowed != "":
		return literal(c.allowed)
	case c.typeName == "uuid":
		return "gen_random_uuid()"
	case strings.HasPrefix(c.typeName, "json"):
		return "'{}'"
	}
	switch c.category { // https://www.postgresql.org/docs/current/catalog-pg-type.html
	case "N":
		return "4900"
	case "D":
		return "now()"
	case "T":
		return "'1 hour'"
	case "B":
		return "true"
	case "A":
		return "'{}'"
	}
	for _, known := range samples {
		if strings.HasSuffix(strings.Trim(c.name, `"`), known.name) {
			return literal(known.value)
		}
	}
	return literal(strings.Trim(c.name, `"`) + "-1")
}

func literal(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

// hasSimpleType reports whether a column holds a string, an enum, a boolean or a number.
func (c column) hasSimpleType() bool { return strings.Contains("SEBN", c.category) }

// statusColumn matches the names of status columns.
var statusColumn = regexp.MustCompile(`(?i)stat(e|us)$|phase$|stage$`)

// isStatus reports whether a column may hold a job's status: it is an enum or a boolean, or is named like a status.
// If the workers add rows to a table or remove some, only its status columns become facts.
func (c column) isStatus() bool {
	return c.category == "E" || c.category == "B" || statusColumn.MatchString(strings.Trim(c.name, `"`))
}
