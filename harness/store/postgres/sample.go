package postgres

import (
	"cmp"
	"context"
	_ "embed" // sample.sql
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/store"
)

//go:embed sample.sql
var columnsSQL string

// Sample returns statements that add a row to a table: see store.Sampler.
func (d *Database) Sample(ctx context.Context, object string, nth int) (string, error) {
	rows, err := d.Query(ctx, columnsSQL)
	if err != nil {
		return "", err
	}
	s := sampler{columns: samplesOf(rows), nth: nth, begun: map[string]bool{}, hasRows: func(table string) bool {
		found, queryErr := d.Query(ctx, "select 1 from "+table+" limit 1")
		err = cmp.Or(err, queryErr)
		return len(found.Rows) > 0
	}}
	for _, each := range s.columns { // labels have no quotes, and ORMs put "public." before the name
		if strings.ReplaceAll(each.table, `"`, "") == strings.TrimPrefix(object, "public.") {
			if nth == store.Twin && !slices.ContainsFunc(s.columns, func(c sampled) bool {
				return c.table == each.table && c.needed && c.isAmount()
			}) {
				break
			}
			name := object[strings.LastIndex(object, ".")+1:]
			wanted := d.pollConditions(name, func(c Conditions) int { return s.defaultsIn(each.table, c) })
			statements := strings.Join(s.insert(each.table, wanted), "; ")
			return statements, err
		}
	}
	return "", nil
}

// sampled is a column, as sample.sql reads it. Names are quoted where SQL needs it.
type sampled struct {
	table, name          string
	category, typeName   string // pg_type.typcategory, and the type's name
	needed               bool   // an INSERT must give it a value
	allowed              string // a value that its type or its CHECK allows; empty if they name none
	byDefault            string // the SQL of its default
	parent, parentColumn string // the table and column that it refers to
}

func samplesOf(rows check.Table) []sampled {
	columns := make([]sampled, len(rows.Rows))
	for i, row := range rows.Rows {
		text := func(at int) string {
			value, _ := row[at].(string)
			return value
		}
		needed, _ := row[4].(bool)
		columns[i] = sampled{
			table: text(0), name: text(1), category: text(2), typeName: text(3), needed: needed,
			allowed: cmp.Or(text(5), text(6)), parent: text(7), parentColumn: text(8), byDefault: text(9),
		}
	}
	return columns
}

// sampler makes up the nth row of tables.
type sampler struct {
	columns []sampled
	nth     int
	hasRows func(table string) bool
	// begun has the tables that get a row. Each gets one, however many refer to it, and also if they form a cycle.
	begun map[string]bool
}

// defaultsIn counts the conditions that a row meets by default. A poll for new jobs has some, and one for abandoned
// jobs has none.
func (s sampler) defaultsIn(table string, conditions Conditions) (count int) {
	for _, each := range s.columns {
		value, has := conditions[strings.Trim(each.name, `"`)]
		if has && each.table == table && (each.byDefault == value || strings.HasPrefix(each.byDefault, literal(value))) {
			count++
		}
	}
	return count
}

// setByWorker matches columns that a poll looks at, and that the worker fills itself.
var setByWorker = regexp.MustCompile(`(?i)lock|lease|owner|worker|attempt|tries|retr(y|ies)`)

// insert returns the statements that add a row to a table. If the row must refer to a table that is empty, they first
// add a row there. wanted has the values that the poll looks for.
func (s sampler) insert(table string, wanted Conditions) []string {
	var statements, names, values []string
	s.begun[table] = true
	for _, each := range s.columns {
		value, isWanted := wanted[strings.Trim(each.name, `"`)]
		isWanted = isWanted && (each.needed || !setByWorker.MatchString(each.name)) &&
			!strings.HasPrefix(each.byDefault, "nextval(") // two jobs can't have one number
		switch {
		case each.table != table || !isWanted && !each.needed:
			continue
		case isWanted:
			value = literal(value)
		case each.parent != "":
			if !s.begun[each.parent] && !s.hasRows(each.parent) {
				statements = append(statements, s.insert(each.parent, nil)...)
			}
			newest := ""
			if s.begun[each.parent] {
				newest = " order by ctid desc"
			}
			value = fmt.Sprintf("(select %s from %s%s limit 1)", each.parentColumn, each.parent, newest)
		default:
			value = each.value(s.nth)
		}
		names, values = append(names, each.name), append(values, value)
	}
	if len(names) == 0 {
		return append(statements, fmt.Sprintf("insert into %s default values", table))
	}
	return append(statements, fmt.Sprintf("insert into %s (%s) values (%s)", table, strings.Join(names, ", "),
		strings.Join(values, ", ")))
}

// realistic has values for columns whose names end like this, because a program may validate what it reads.
var realistic = map[string][]string{
	"email": {"ann@example.com", "bob@example.com"}, "phone": {"+15550100", "+15550177"}, "currency": {"eur"},
	"country": {"DE"}, "url": {"https://example.com/"}, "locale": {"en"}, "language": {"en"}, "timezone": {"UTC"},
}

// amountName matches the numbers that two different jobs may share. Any other may be what tells them apart.
var amountName = regexp.MustCompile(`(?i)(amount|cents|price|total|sum|cost|fee|credits|quantity)"?$`)

func (c sampled) isAmount() bool { return c.category == "N" && amountName.MatchString(c.name) }

// value is SQL for a value that the column accepts.
func (c sampled) value(nth int) string {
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
		if nth == store.Twin && c.isAmount() {
			nth = 1
		}
		return strconv.Itoa(4500 + 400*nth)
	case "D":
		return "now()"
	case "T":
		return "'1 hour'"
	case "B":
		return "true"
	case "A":
		return "'{}'"
	}
	name := strings.Trim(c.name, `"`)
	for ending, values := range realistic {
		if strings.HasSuffix(strings.ToLower(name), ending) {
			return literal(values[min(nth, len(values))-1])
		}
	}
	return literal(fmt.Sprint(name, "-", nth))
}

func literal(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
