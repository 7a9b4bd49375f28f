package postgres

import (
	"cmp"
	"context"
	_ "embed" // sample.sql
	"slices"
	"strings"

	"lostreply/harness/internal/store/sample"
)

//go:embed sample.sql
var columnsSQL string

// Tables lists the tables: see store.Sampler.
func (d *database) Tables(ctx context.Context) (names []string, _ error) {
	columns, err := d.Query(ctx, columnsSQL)
	for _, row := range columns.Rows {
		names = append(names, sample.Unquoted(columnOf(row).Table))
	}
	return slices.Compact(names), err
}

// Sample returns statements that add a row to a table: see store.Sampler.
func (d *database) Sample(ctx context.Context, object string, nth int) (string, error) {
	rows, err := d.Query(ctx, columnsSQL)
	if err != nil {
		return "", err
	}
	schema := sample.Schema{Literal: literal, Defaults: "default values", Newest: "order by ctid desc"}
	schema.HasRows = func(table string) bool {
		found, queryErr := d.Query(ctx, "select 1 from "+table+" limit 1")
		err = cmp.Or(err, queryErr)
		return len(found.Rows) > 0
	}
	for _, row := range rows.Rows {
		schema.Columns = append(schema.Columns, columnOf(row))
	}
	for _, each := range schema.Columns { // ORMs put "public." before the name
		if sample.Unquoted(each.Table) == strings.TrimPrefix(object, "public.") {
			statements := schema.Row(each.Table, nth, &d.polls)
			return statements, err
		}
	}
	return "", nil
}

// valuesByCategory has a value for each pg_type.typcategory but numbers and texts:
// https://www.postgresql.org/docs/current/catalog-pg-type.html
var valuesByCategory = map[string]string{"D": "now()", "T": "'1 hour'", "B": "true", "A": "'{}'"}

// columnOf reads a row of sample.sql.
func columnOf(row []any) sample.Column {
	text := func(at int) string {
		value, _ := row[at].(string)
		return value
	}
	needed, _ := row[4].(bool)
	c := sample.Column{
		Table: text(0), Name: text(1), Needed: needed, Number: text(2) == "N", Value: valuesByCategory[text(2)],
		Parent: text(7), ParentColumn: text(8), Default: text(9), Serial: strings.HasPrefix(text(9), "nextval("),
	}
	switch typeName, allowed := text(3), cmp.Or(text(5), text(6)); {
	case allowed != "":
		c.Value = literal(allowed)
	case typeName == "uuid":
		c.Value = "gen_random_uuid()"
	case strings.HasPrefix(typeName, "json"):
		c.Value = "'{}'"
	}
	return c
}

func literal(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
