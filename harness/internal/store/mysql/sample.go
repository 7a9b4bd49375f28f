package mysql

import (
	"cmp"
	"context"
	"regexp"
	"strconv"
	"strings"

	"lostreply/harness/internal/store/sample"
)

const (
	columnsSQL = `select table_schema, table_name, column_name, data_type, column_type, column_default,
		is_nullable = 'NO' and column_default is null and extra not rlike 'auto_increment|generated',
		extra like '%auto_increment%', coalesce(character_maximum_length, numeric_precision - numeric_scale)
		from information_schema.columns where table_schema not in ` + systemDatabases + ` order by 1, 2, ordinal_position`
	parentsSQL = `select table_schema, table_name, column_name, referenced_table_schema, referenced_table_name,
		referenced_column_name from information_schema.key_column_usage where referenced_table_name is not null`
	checksSQL = `select constraint_schema, table_name, check_clause from information_schema.check_constraints
		where constraint_schema not in ` + systemDatabases
)

// Tables lists the tables: see store.Sampler.
func (d *Database) Tables(ctx context.Context) (names []string, _ error) {
	rows, err := d.texts(ctx, tablesSQL)
	for _, row := range rows {
		names = append(names, row[1])
	}
	return names, err
}

// Sample returns statements that add a row to a table: see store.Sampler.
func (d *Database) Sample(ctx context.Context, object string, nth int) (statements string, err error) {
	home, err := d.home(ctx)
	if err != nil {
		return "", err
	}
	nameOf := func(database, table string) string {
		return strings.TrimPrefix(quoted(database)+"."+quoted(table), quoted(home)+".")
	}
	read := func(query string) [][]string {
		rows, readErr := d.texts(ctx, query)
		err = cmp.Or(err, readErr)
		return rows
	}
	schema := sample.Schema{Literal: valueOf, Defaults: "values ()", Newest: "order by 1 desc"}
	schema.HasRows = func(table string) bool {
		found, queryErr := d.Query(ctx, "select 1 from "+table+" limit 1")
		err = cmp.Or(err, queryErr)
		return len(found.Rows) > 0
	}
	parents, checks, table := read(parentsSQL), read(checksSQL), ""
	for _, row := range read(columnsSQL) {
		c := columnOf(row[2:])
		c.Table = nameOf(row[0], row[1])
		for _, key := range parents {
			if nameOf(key[0], key[1]) == c.Table && key[2] == row[2] {
				c.Parent, c.ParentColumn = nameOf(key[3], key[4]), quoted(key[5])
			}
		}
		for _, check := range checks {
			if nameOf(check[0], check[1]) == c.Table {
				c.Value = cmp.Or(allowedBy(check[2], c.Name), c.Value)
			}
		}
		schema.Columns = append(schema.Columns, c)
		// A label has a name without quotes in lower case, and may lack the database.
		if strings.EqualFold(sample.Unquoted(c.Table), object) || table == "" && strings.EqualFold(row[1], object) {
			table = c.Table
		}
	}
	if table != "" {
		statements = schema.Row(table, nth, &d.polls)
	}
	return statements, err
}

// valueOf formats text as a MySQL literal for sample.Schema.Literal. "true" and "false" become 1 and 0.
func valueOf(text string) string {
	return cmp.Or(map[string]string{"true": "1", "false": "0"}[strings.ToLower(text)], literal(text))
}

var firstString = regexp.MustCompile(`'(''|[^'])*'`)

// allowedBy returns a value that a CHECK allows for a column, or "".
func allowedBy(check, column string) string {
	switch {
	case check == "json_valid("+column+")":
		return "'{}'"
	case strings.HasPrefix(check, column+" in ("), strings.HasPrefix(check, column+" = "):
		return firstString.FindString(check)
	}
	return ""
}

// columnOf reads a row of columnsSQL, from the column's name on.
func columnOf(row []string) sample.Column {
	c := sample.Column{Name: quoted(row[0]), Default: row[3], Needed: row[4] == "1", Serial: row[5] == "1"}
	c.Length, _ = strconv.Atoi(row[6])
	switch dataType, fullType := row[1], row[2]; {
	case dataType == "bit", fullType == "tinyint(1)":
		c.Value = "1"
	case dataType == "enum", dataType == "set":
		c.Value = firstString.FindString(fullType)
	case dataType == "uuid", fullType == "char(36)":
		c.Value = "uuid()"
	case fullType == "binary(16)":
		c.Value = "unhex(replace(uuid(), '-', ''))"
	case dataType == "year":
		c.Value = "year(now())"
	case strings.Contains(dataType, "date"), strings.Contains(dataType, "time"):
		c.Value = "now()"
	case dataType == "tinyint":
		c.Number, c.Length = true, 2
	default:
		c.Number = strings.HasSuffix(dataType, "int") || dataType == "decimal" || dataType == "float" ||
			dataType == "double"
	}
	return c
}
