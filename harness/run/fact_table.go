package run

import (
	"bytes"
	"context"
	"database/sql/driver"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"

	"lostreply/harness/check"
)

// querier is a connection or a transaction.
type querier interface {
	Query(ctx context.Context, sql string, arguments ...any) (pgx.Rows, error)
}

// readTable returns the rows of a query. Its error wraps PostgreSQL's, and has the beginning of the query.
func readTable(ctx context.Context, reader querier, sql string) (check.Table, error) {
	rows, err := reader.Query(ctx, sql, pgx.QueryExecModeExec)
	if err != nil {
		return check.Table{}, fmt.Errorf("read %q: %w", shortSQL(sql), err)
	}
	defer rows.Close()
	table := check.Table{}
	for _, field := range rows.FieldDescriptions() {
		table.Columns = append(table.Columns, field.Name)
	}
	types := exactTypes()
	for rows.Next() {
		row := make([]any, len(table.Columns))
		for i, raw := range rows.RawValues() {
			value, err := decode(types, rows.FieldDescriptions()[i], raw)
			if err != nil {
				return check.Table{}, fmt.Errorf("read column %s of %q: %w", table.Columns[i], shortSQL(sql), err)
			}
			row[i] = toCheckValue(value)
		}
		table.Rows = append(table.Rows, row)
	}
	if err := rows.Err(); err != nil {
		return check.Table{}, fmt.Errorf("read %q: %w", shortSQL(sql), err)
	}
	return table, nil
}

// readOnly runs each query in a transaction that can't write: a fact must not change the database.
type readOnly struct{ connection *pgx.Conn }

// Query sends the query together with the statement that forbids writing, in one round trip. There is one exception: if
// a `sql` step has left a transaction open, writing stays allowed. A read-only transaction can't be made writable
// again, so the step's transaction could not go on writing.
func (r readOnly) Query(ctx context.Context, sql string, arguments ...any) (pgx.Rows, error) {
	connection := r.connection.PgConn()
	if connection.TxStatus() != 'I' {
		return r.connection.Query(ctx, sql, arguments...)
	}
	batch := &pgconn.Batch{}
	batch.ExecParams("SELECT set_config('transaction_read_only', 'on', true)", nil, nil, nil, nil)
	batch.ExecParams(sql, nil, nil, nil, nil)
	results := connection.ExecBatch(ctx, batch)
	if results.NextResult() {
		results.ResultReader().Read()
	}
	if !results.NextResult() {
		return nil, results.Close()
	}
	rows := pgx.RowsFromResultReader(r.connection.TypeMap(), results.ResultReader())
	return batchRows{Rows: rows, results: results}, nil
}

// batchRows has the rows of a batch's last query. Closing them ends the batch.
type batchRows struct {
	pgx.Rows
	results *pgconn.MultiResultReader
}

func (b batchRows) Close() {
	b.Rows.Close()
	_ = b.results.Close() // the rows have the same error
}

// shortSQL returns the beginning of a statement, in one line.
func shortSQL(sql string) string {
	const maxLength = 80
	folded := strings.Join(strings.Fields(sql), " ")
	if len(folded) > maxLength {
		return folded[:maxLength] + "…"
	}
	return folded
}

// exactTypes returns the driver's types with a custom JSON codec: numbers stay as they are written, and JSON null
// differs from SQL NULL.
func exactTypes() *pgtype.Map {
	types := pgtype.NewMap()
	for _, each := range []struct {
		name          string
		oid, arrayOID uint32
		codec         pgtype.Codec
	}{
		{"json", pgtype.JSONOID, pgtype.JSONArrayOID,
			&pgtype.JSONCodec{Marshal: json.Marshal, Unmarshal: readJSON}},
		{"jsonb", pgtype.JSONBOID, pgtype.JSONBArrayOID,
			&pgtype.JSONBCodec{Marshal: json.Marshal, Unmarshal: readJSON}},
	} {
		element := &pgtype.Type{Name: each.name, OID: each.oid, Codec: each.codec}
		types.RegisterType(element)
		types.RegisterType(&pgtype.Type{
			Name: "_" + each.name, OID: each.arrayOID, Codec: &pgtype.ArrayCodec{ElementType: element},
		})
	}
	return types
}

func readJSON(data []byte, into any) error {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	err := decoder.Decode(into)
	if value, isAny := into.(*any); isAny && err == nil && *value == nil {
		*value = check.JSONNull{}
	}
	return err
}

// decode reads a value of a row. Unlike the driver, it keeps all dimensions of an array. It returns the text of a type
// that the driver does not know.
func decode(types *pgtype.Map, field pgconn.FieldDescription, raw []byte) (any, error) {
	if raw == nil {
		return nil, nil
	}
	dataType, found := types.TypeForOID(field.DataTypeOID)
	if !found {
		return string(raw), nil
	}
	if _, isArray := dataType.Codec.(*pgtype.ArrayCodec); isArray {
		var array pgtype.Array[any]
		err := types.Scan(field.DataTypeOID, field.Format, raw, &array)
		return nested(array.Elements, array.Dims), err
	}
	return dataType.Codec.DecodeValue(types, field.DataTypeOID, field.Format, raw)
}

// nested returns an array's elements as nested lists, one level for each dimension.
func nested(elements []any, dimensions []pgtype.ArrayDimension) []any {
	if len(dimensions) < 2 {
		return elements
	}
	lists := make([]any, dimensions[0].Length)
	size := len(elements) / len(lists)
	for i := range lists {
		lists[i] = nested(elements[i*size:(i+1)*size], dimensions[1:])
	}
	return lists
}

// toCheckValue converts a value of the driver into one that checks can compare. A type that checks do not know becomes
// text, as PostgreSQL writes it.
func toCheckValue(value any) any {
	switch v := value.(type) {
	case uint32: // an oid or xid
		return int64(v)
	case json.Number:
		return check.Number(v)
	case check.JSONNull:
		return v
	case [16]byte:
		return uuid(v)
	case time.Time:
		return v.UTC().Format(time.RFC3339Nano)
	case pgtype.Numeric:
		return numeric(v)
	case []any:
		list := make([]any, len(v))
		for i, element := range v {
			list[i] = toCheckValue(element)
		}
		return list
	case driver.Valuer:
		return postgresText(v)
	case fmt.Stringer:
		return v.String()
	default:
		return v
	}
}

func uuid(v [16]byte) string {
	text := hex.EncodeToString(v[:])
	return strings.Join([]string{text[:8], text[8:12], text[12:16], text[16:20], text[20:]}, "-")
}

func numeric(v pgtype.Numeric) any {
	if text, ok := postgresText(v).(string); ok {
		return check.Number(text)
	}
	return nil
}

// postgresText returns a value as PostgreSQL writes it.
func postgresText(value driver.Valuer) any {
	text, err := value.Value()
	if err != nil {
		return fmt.Sprint(value)
	}
	return text
}
