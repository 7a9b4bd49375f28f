package postgres

import (
	"bytes"
	"cmp"
	"context"
	_ "embed" // effects.sql
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"lostreply/harness/history"
	"lostreply/harness/internal/store"
)

//go:embed effects.sql
var recordSQL string

// recordEffects makes the server keep its write-ahead log from now on, in a replication slot with the database's
// name. Making a slot waits for every open transaction of the server: no worker runs there yet. A standby that is added
// later has the slot too. The database's template must have run recordSQL.
func (d *database) recordEffects(ctx context.Context) error {
	return d.borrow(ctx, func(conn *pgx.Conn) error {
		_, err := conn.Exec(ctx, createSlotSQL)
		return err
	})
}

const (
	createSlotSQL = "SELECT pg_create_logical_replication_slot(current_database(), 'pgoutput')"
	// flushSQL forces a WAL flush with a synchronous commit, and returns an LSN up to which the WAL is then complete.
	// Otherwise a worker's latest asynchronous commits could be missing.
	flushSQL = `SELECT set_config('synchronous_commit', 'on', true), pg_logical_emit_message(true, 'lostreply', '')::text`
	// changesSQL reads the replication slot up to the LSN $1 without consuming it, so a failed read, crash or failover
	// can't lose or repeat changes. Beyond that LSN, the server could block on a partly written record until the
	// virtual clock advances.
	changesSQL = `SELECT data FROM pg_logical_slot_peek_binary_changes(current_database(), $1::text::pg_lsn, NULL,
		'proto_version', '1', 'publication_names', 'lostreply')`
	// tablesSQL lists each user table with its partition root and its primary key columns.
	tablesSQL = `SELECT c.oid, n.nspname, root.relname, ARRAY(
			SELECT attname::text FROM pg_index, unnest(indkey::int2[]) WITH ORDINALITY k (attnum, position)
			JOIN pg_attribute a USING (attnum)
			WHERE indrelid = c.oid AND indisprimary AND attrelid = c.oid AND position <= indnkeyatts ORDER BY position)
		FROM pg_class c JOIN pg_class root ON root.oid = coalesce(pg_partition_root(c.oid), c.oid)
		JOIN pg_namespace n ON n.oid = root.relnamespace WHERE c.relkind = 'r' AND c.oid >= 16384`
	// gapsSQL describes the changes that logical decoding can't see.
	gapsSQL = `SELECT concat_ws('; ',
		(SELECT 'PostgreSQL keeps no log of the unlogged table ' || string_agg(oid::regclass::text, ', ' ORDER BY relname)
			FROM pg_class WHERE relkind = 'r' AND relpersistence = 'u'),
		(SELECT 'a table has a virtual column, so the log has no UPDATE or DELETE' FROM pg_publication
			WHERE pubname = 'lostreply' AND NOT pubupdate))`
)

// Effects returns the committed row changes, with old and new values. After a failover, it returns only the changes
// that reached the new primary. It flushes the WAL, so asynchronous commits become durable.
func (d *database) Effects(ctx context.Context, after int) ([]history.Effect, error) {
	if !d.currentServer().IsUp() {
		return nil, errors.New("its server is down")
	}
	log, gaps := decoder{place: d.spec.Name, tables: map[uint32]*table{}}, ""
	err := d.borrow(ctx, func(conn *pgx.Conn) error {
		var oid uint32
		var schema, name, end string
		var key []string
		var message []byte
		if err := conn.QueryRow(ctx, flushSQL).Scan(nil, &end); err != nil {
			return err
		}
		batch := &pgx.Batch{}
		batch.Queue(gapsSQL).QueryRow(func(row pgx.Row) error { return row.Scan(&gaps) })
		batch.Queue(tablesSQL).Query(func(rows pgx.Rows) error {
			_, err := pgx.ForEachRow(rows, []any{&oid, &schema, &name, &key}, func() error {
				log.tables[oid] = &table{root: qualified(schema, name), key: slices.Clone(key)}
				return nil
			})
			return err
		})
		batch.Queue(changesSQL, end).Query(func(rows pgx.Rows) error {
			_, err := pgx.ForEachRow(rows, []any{&message}, func() error { log.read(message); return nil })
			return err
		})
		return conn.SendBatch(ctx, batch).Close()
	})
	if err != nil {
		err = fmt.Errorf("read its write-ahead log: %w", err)
	} else if gaps != "" {
		err = errors.New(gaps)
	}
	log.addOtherSpellings()
	return slices.DeleteFunc(log.effects, func(e history.Effect) bool { return e.Transaction <= after }), err
}

// qualified returns a table's name, with its schema unless that is public.
func qualified(schema, name string) string { return history.WithoutDefaultSchema(schema + "." + name) }

// table contains the metadata needed to decode a table's changes from the WAL. root and key are empty if the table has
// since been dropped.
type table struct {
	name    string
	root    string   // the table of which it is a partition, or itself
	key     []string // the columns of its primary key
	columns []column
	rows    store.Rows
}

type column struct {
	name string
	oid  uint32 // its type
}

// decoder turns the messages of pgoutput into effects. See "Logical Replication Message Formats" in PostgreSQL's
// documentation. Only committed transactions arrive, whole and in the order of their commits.
type decoder struct {
	place       string
	tables      map[uint32]*table
	effects     []history.Effect
	transaction int       // the number of the last one with an effect
	counted     bool      // that is the current one
	committed   time.Time // of the current one
}

// epoch is the date from which PostgreSQL counts.
var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

func (d *decoder) read(message []byte) {
	m := &fields{message[1:]}
	switch message[0] {
	case 'B': // begin
		m.next(8)
		d.counted, d.committed = false, time.UnixMicro(epoch.UnixMicro()+int64(binary.BigEndian.Uint64(m.next(8))))
	case 'R': // a table's columns, before its first change and after they have changed
		oid := m.uint32()
		if d.tables[oid] == nil {
			d.tables[oid] = &table{}
		}
		t := d.tables[oid]
		t.name, t.columns = qualified(m.text(), m.text()), nil
		for m.next(1 + 2); len(m.rest) > 0; m.next(4) { // skips what is not needed: flags, and the type's modifier
			m.next(1)
			t.columns = append(t.columns, column{m.text(), m.uint32()})
		}
	case 'I', 'U', 'D':
		d.readRow(d.tables[m.uint32()], m)
	case 'T': // truncate
		for m.next(4 + 1); len(m.rest) > 0; {
			t := d.tables[m.uint32()]
			for _, each := range t.rows.Truncated(history.Effect{Object: cmp.Or(t.root, t.name)}) {
				d.add(each)
			}
		}
	}
}

// readRow reads an insert, an update or a delete.
func (d *decoder) readRow(t *table, m *fields) {
	effect := history.Effect{Object: cmp.Or(t.root, t.name)}
	var row map[string]any
	for len(m.rest) > 0 {
		isNew := m.next(1 + 2)[0] == 'N'
		old := row
		row = map[string]any{}
		for _, c := range t.columns {
			switch m.next(1)[0] {
			case 't':
				row[c.name] = plainValue(c.oid, m.next(int(m.uint32())))
			case 'u': // a large value that has not changed
				row[c.name] = old[c.name]
			default:
				row[c.name] = nil
			}
		}
		if isNew {
			effect.After = row
		} else {
			effect.Before = row
		}
	}
	for _, each := range t.rows.Changed(effect, t.key) {
		d.add(each)
	}
}

func (d *decoder) add(effect history.Effect) {
	if strings.HasPrefix(effect.Object, "lostreply.") { // the schema of the movable clock
		return
	}
	if !d.counted {
		d.transaction, d.counted = d.transaction+1, true
	}
	effect.Place, effect.Kind, effect.Transaction = d.place, history.RowEffect, d.transaction
	effect.Committed = d.committed.UTC()
	d.effects = append(d.effects, effect)
}

// addOtherSpellings sets Effect.OtherSpelling. It counts the unchanged tables too, so that a name means the same in each run.
func (d *decoder) addOtherSpellings() {
	namesakes := map[string][]string{}
	for _, t := range d.tables {
		name := cmp.Or(t.root, t.name)
		if bare := history.WithoutSchema(name); !slices.Contains(namesakes[bare], name) {
			namesakes[bare] = append(namesakes[bare], name)
		}
	}
	for i, e := range d.effects {
		switch bare := history.WithoutSchema(e.Object); {
		case bare == e.Object:
			d.effects[i].OtherSpelling = history.DefaultSchema + "." + bare
		case len(namesakes[bare]) == 1:
			d.effects[i].OtherSpelling = bare
		default:
			d.effects[i].OtherSpelling = e.Object
		}
	}
}

// plainValue returns a value for history.Effect. Numbers, booleans and JSON keep their type. All else is text, as
// PostgreSQL writes it.
func plainValue(oid uint32, text []byte) any {
	switch oid {
	case pgtype.BoolOID:
		return string(text) == "t"
	case pgtype.Int2OID, pgtype.Int4OID, pgtype.Int8OID, pgtype.Float4OID, pgtype.Float8OID, pgtype.NumericOID,
		pgtype.JSONOID, pgtype.JSONBOID:
		if value, err := history.Plain(json.RawMessage(text)); err == nil { // NaN is not JSON
			return value
		}
	}
	return string(text)
}

// fields reads the fields of a message.
type fields struct{ rest []byte }

func (f *fields) next(size int) (field []byte) {
	field, f.rest = f.rest[:size], f.rest[size:]
	return field
}

func (f *fields) uint32() uint32 { return binary.BigEndian.Uint32(f.next(4)) }

func (f *fields) text() string {
	text, rest, _ := bytes.Cut(f.rest, []byte{0})
	f.rest = rest
	return string(text)
}
