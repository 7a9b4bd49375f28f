package sqlite

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/store"
	"lostreply/harness/realtime"
)

// Effects returns the row changes found by comparing successive scans of the file. All commits between two scans appear
// as one transaction.
func (d *database) Effects(ctx context.Context, after int) ([]history.Effect, error) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	err := d.catchUp(ctx)
	isEarlier := func(e history.Effect) bool { return e.Transaction <= after }
	return items.Without(d.effects, isEarlier), err
}

// Writes scans the file, and returns the writes since the previous call: see store.Embedded.
func (d *database) Writes() (writes []history.Operation) {
	d.scanNow(true)
	d.mutex.Lock()
	defer d.mutex.Unlock()
	writes, d.writes = d.writes, nil
	return writes
}

// scanNow scans the file, and leaves errors to the next scan. byWorker is false if a scenario step made the changes.
func (d *database) scanNow(byWorker bool) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	known := len(d.writes)
	if _, _ = d.scan(context.Background()); !byWorker {
		d.writes = d.writes[:known]
	}
}

// catchUp repeats the scan until it gets a consistent read.
func (d *database) catchUp(ctx context.Context) error {
	if err := realtime.Until(ctx, d.scan); err != nil {
		return fmt.Errorf("read %s: %w", d.path, err)
	}
	return nil
}

// scan records the changes since the previous scan. It returns false if a program is writing concurrently.
func (d *database) scan(ctx context.Context) (done bool, _ error) {
	now, lasts := d.stamp()
	if d.seen != nil && *d.seen == now {
		return true, d.damage
	}
	files, err := d.read()
	if err != nil {
		return false, err
	}
	if files != d.files {
		if again, err := d.read(); err != nil || again != files {
			return false, err
		}
		var tables []table
		d.damage = d.inCopy(ctx, files, func(c *conn) (err error) {
			tables, err = readTables(c)
			return err
		})
		if ctx.Err() != nil {
			return false, context.Cause(ctx)
		}
		if d.files = files; d.damage == nil {
			d.compare(tables)
		}
	}
	if d.seen = nil; lasts {
		d.seen = &now
	}
	return true, d.damage
}

// table is a table with its rows.
type table struct {
	name string
	keys []string // of the rows, in order: the primary key, or else the rowid
	rows map[string]row
}

type row struct {
	id     string // see history.Effect.ID
	values map[string]any
}

// tablesSQL lists the user's tables. It omits virtual ones, and the indexes that these keep in tables.
const tablesSQL = `select name from sqlite_schema t where type = 'table' and rootpage > 0 and name not glob 'sqlite_*'
	and not exists (select 1 from sqlite_schema v where v.type = 'table' and v.rootpage = 0 and t.name in (
		select v.name || '_' || value from json_each('["data", "idx", "docsize", "config", "segments", "segdir", "stat"]')))`

func readTables(c *conn) (tables []table, _ error) {
	names, err := query(c.Conn, tablesSQL)
	if err != nil {
		return nil, err
	}
	for _, name := range names.Rows {
		t := table{name: name[0].(string), rows: map[string]row{}}
		if err := t.read(c); err != nil {
			return nil, fmt.Errorf("table %s: %w", t.name, err)
		}
		tables = append(tables, t)
	}
	return tables, nil
}

func (t *table) read(c *conn) error {
	// Generated columns are not in this list. They may need a function of the program.
	columns, err := query(
		c.Conn,
		"select name, pk from pragma_table_info("+literal(t.name)+") order by pk = 0, pk, cid",
	)
	if err != nil {
		return err
	}
	var selected []string
	keyLength := 0
	for _, column := range columns.Rows {
		selected, keyLength = append(selected, quoted(column[0].(string))), max(keyLength, int(column[1].(int64)))
	}
	if keyLength == 0 {
		selected = append(selected, "_rowid_")
	}
	found, err := query(c.Conn, "select "+strings.Join(selected, ", ")+" from "+quoted(t.name))
	for _, values := range found.Rows {
		r, parts := row{values: map[string]any{}}, []string{}
		for i, column := range columns.Rows {
			if r.values[column[0].(string)] = plain(values[i]); i < keyLength {
				parts = append(parts, fmt.Sprint(values[i]))
			}
		}
		r.id = store.RowID(parts)
		key := fmt.Sprintf("%q%v", parts, values[len(columns.Rows):])
		for t.rows[key].values != nil { // SQLite allows NULL in a primary key, any number of times
			key += "+"
		}
		t.keys, t.rows[key] = append(t.keys, key), r
	}
	return err
}

// plain converts an SQLite value to the JSON-compatible form that history.Effect uses.
func plain(value any) any {
	switch v := value.(type) {
	case int64:
		return json.Number(strconv.FormatInt(v, 10))
	case float64:
		if math.IsInf(v, 0) {
			return fmt.Sprint(v)
		}
		return json.Number(strconv.FormatFloat(v, 'f', -1, 64))
	}
	return value
}

// compare diffs tables against the previous scan, and appends the resulting effects and writes.
func (d *database) compare(tables []table) {
	e := history.Effect{Place: d.spec.Name, Kind: history.RowEffect, Transaction: 1}
	e.Committed, e.Roughly = d.spec.Time.Now().UTC(), true
	if len(d.effects) > 0 {
		e.Transaction += d.effects[len(d.effects)-1].Transaction
	}
	told := map[string]bool{} // like a statement, one write stands for all rows that change in the same way
	add := func(verb string, before, after row) {
		var columns, values []string
		for _, name := range slices.Sorted(maps.Keys(after.values)) {
			if after.values[name] != before.values[name] {
				columns, values = append(columns, name), append(values, fmt.Sprint(name, " = ", after.values[name]))
			}
		}
		if verb == "update" && len(columns) == 0 {
			return
		}
		e.ID, e.Before, e.After = max(before.id, after.id), before.value(), after.value()
		d.effects = append(d.effects, e)
		if way := fmt.Sprint(verb, e.Object, columns); !told[way] {
			told[way] = true
			d.writes = append(d.writes, history.Operation{
				Kind:          history.Query,
				To:            e.Place,
				Server:        Kind.Name,
				Command:       history.Command{Verb: verb, Object: e.Object},
				Access:        history.Changes,
				Transactional: true,
				Writes:        []string{e.Object},
				Observed:      true,
				Request: history.Message{Raw: history.RawText(history.Truncate(
					fmt.Sprintf("%s %s (%s) %s", verb, e.Object, e.ID, strings.Join(values, ", ")),
					history.MaxShownBytes,
				))},
			})
		}
	}
	for _, old := range d.tables {
		e.Object = old.name
		now := tableNamed(tables, old.name)
		for _, key := range old.keys {
			if after, stays := now.rows[key]; stays {
				add("update", old.rows[key], after)
			} else {
				add("delete", old.rows[key], row{})
			}
		}
	}
	for _, now := range tables {
		e.Object = now.name
		old := tableNamed(d.tables, now.name)
		for _, key := range now.keys {
			if _, known := old.rows[key]; !known {
				add("insert", row{}, now.rows[key])
			}
		}
	}
	d.tables = tables
}

func (r row) value() any {
	if r.values == nil {
		return nil
	}
	return r.values
}

// tableNamed returns an empty table if there is none of this name.
func tableNamed(tables []table, name string) table {
	if at := slices.IndexFunc(tables, func(t table) bool { return t.name == name }); at >= 0 {
		return tables[at]
	}
	return table{}
}
