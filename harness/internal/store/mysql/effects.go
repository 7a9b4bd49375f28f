package mysql

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/store"
	"lostreply/harness/realtime"
)

// Effects returns the rows that were committed, with their values before and after. The server writes its binary log
// before it replies. So this works while it is down, too.
func (d *Database) Effects(_ context.Context, after int) (effects []history.Effect, err error) {
	log := &d.slot.log
	log.catchUp(d.slot.folder)
	home, tables := d.slot.original.home, map[string]*store.Rows{}
	for _, each := range log.changes {
		home = cmp.Or(home, each.table.database)
		writer, _ := d.writers.Load(each.serverID)
		for _, e := range each.effects(d.spec.Name, home, tables) {
			e.Session, _ = writer.(uint32)
			if e.Transaction > after {
				effects = append(effects, e)
			}
		}
	}
	if err = log.gap; err == nil && len(d.slot.original.cascades) > 0 {
		err = fmt.Errorf("MySQL keeps no log of the rows that a foreign key changes in %s",
			strings.Join(d.slot.original.cascades, ", "))
		if !slices.ContainsFunc(log.changes, d.slot.original.mayCascade) {
			err = nil
		}
	}
	return effects, err
}

// effects converts a row change to history.Effect values for the store named place. Tables outside the database home
// get a prefix. tables tracks rows across calls, so pass the same map for every change, in log order.
func (c change) effects(place, home string, tables map[string]*store.Rows) []history.Effect {
	e := history.Effect{Place: place, Kind: history.RowEffect, Transaction: c.transaction, Object: c.table.name}
	e.Committed, e.Roughly = c.date, true
	if c.table.database != home {
		e.Object = c.table.database + "." + e.Object
	}
	if tables[e.Object] == nil {
		tables[e.Object] = &store.Rows{}
	}
	if c.before.values != nil {
		e.Before = c.before.values
	}
	if c.after.values != nil {
		e.After = c.after.values
	} else if e.Before == nil {
		return tables[e.Object].Truncated(e)
	}
	var key []string
	for _, index := range c.table.key {
		key = append(key, c.table.columns[index].name)
	}
	return tables[e.Object].Changed(e, key)
}

// state is a snapshot of a server's databases, table checksums, definitions, counters and settings. It is used to check
// that no changes leak from one run to the next.
type state struct {
	databases []string
	home      string
	counters  map[string]string // AUTO_INCREMENT, by the quoted name of each table
	// contents and definitions have the results of queries that describe these, by query.
	contents, definitions map[string][][]string
	// cascades are the tables in which a foreign key changes rows. They depend on the tables in parents.
	cascades, parents []string
}

const (
	tablesSQL = "select table_schema, table_name, auto_increment from information_schema.tables where table_schema " +
		"not in " + systemDatabases + " and table_type <> 'VIEW' order by 1, 2"
	settingsSQL = "show global variables where variable_name not like 'gtid%'"
	triggersSQL = "select trigger_schema, trigger_name from information_schema.triggers order by 1, 2"
	cascadesSQL = "select table_name, referenced_table_name from information_schema.referential_constraints " +
		"where constraint_schema not in " + systemDatabases + " and delete_rule not in ('RESTRICT', 'NO ACTION') order by 1"
)

// stateOf reads the state of a server.
func stateOf(ctx context.Context, c *client) (s state, err error) {
	read := func(statement string) [][]string {
		rows, readErr := c.texts(ctx, statement)
		err = cmp.Or(err, readErr)
		return rows
	}
	s.databases, s.home = slices.Concat(read("show databases")...), strings.Join(slices.Concat(read(homeSQL)...), "")
	s.counters = countersOf(read(tablesSQL))
	s.contents, s.definitions = map[string][][]string{settingsSQL: nil}, map[string][][]string{triggersSQL: nil}
	if tables := slices.Collect(maps.Keys(s.counters)); len(tables) > 0 {
		s.contents["checksum table "+strings.Join(tables, ", ")] = nil
	}
	for table := range s.counters {
		s.definitions["show create table "+table] = nil
	}
	for _, results := range []map[string][][]string{s.contents, s.definitions} {
		for query := range results {
			results[query] = read(query)
		}
	}
	for _, key := range read(cascadesSQL) {
		s.cascades, s.parents = slices.Compact(append(s.cascades, key[0])), append(s.parents, key[1])
	}
	return s, err
}

func countersOf(tables [][]string) map[string]string {
	counters := map[string]string{}
	for _, row := range tables {
		counters[quoted(row[0])+"."+quoted(row[1])] = row[2]
	}
	return counters
}

func (s state) mayCascade(c change) bool {
	return c.after.values == nil && slices.Contains(s.parents, c.table.name)
}

// errChanged means that a server can't be used again.
var errChanged = errors.New("the server has changes that can't be undone")

// reset undoes what a run has done. After an error, the server must not be used again.
func (s *slot) reset(ctx context.Context) error {
	ctx, cancel := realtime.WithDeadline(ctx, serverTimeout)
	defer cancel()
	c, err := s.connect(ctx, nil)
	if err != nil {
		return err
	}
	defer c.close()
	if err := c.endSessions(ctx, "id <> connection_id() and command <> 'Daemon'"); err != nil {
		return err
	}
	if s.log.catchUp(s.folder); s.log.irreversible || s.log.gap != nil {
		return errChanged
	}
	err = s.original.restore(ctx, c, s.log.undo(s.original), s.log.redefined)
	s.log.changes, s.log.redefined = nil, false
	return err
}

// restore executes the statements in undo, and returns errChanged if the server then differs from s. It compares table
// definitions only if redefined is true.
func (s state) restore(ctx context.Context, c *client, undo []string, redefined bool) error {
	if _, err := c.exec(ctx, undo...); err != nil {
		return err
	}
	if err := s.restoreTables(ctx, c); err != nil {
		return err
	}
	wanted := maps.Clone(s.contents)
	if redefined {
		maps.Copy(wanted, s.definitions)
	}
	for query, original := range wanted {
		if rows, err := c.texts(ctx, query); !reflect.DeepEqual(rows, original) {
			return cmp.Or(err, errChanged)
		}
	}
	return nil
}

// restoreTables drops the tables and databases created since s was captured, and resets the AUTO_INCREMENT counters.
func (s state) restoreTables(ctx context.Context, c *client) error {
	tables, tablesErr := c.texts(ctx, tablesSQL)
	databases, err := c.texts(ctx, "show databases")
	if err = cmp.Or(tablesErr, err); err != nil {
		return err
	}
	var statements []string
	for table, counter := range countersOf(tables) {
		if original, stays := s.counters[table]; !stays {
			statements = append(statements, "drop table "+table)
		} else if counter != original {
			statements = append(statements, "alter table "+table+" auto_increment = "+original)
		}
	}
	for _, name := range slices.Concat(databases...) {
		if !slices.Contains(s.databases, name) {
			statements = append(statements, "drop database "+quoted(name))
		}
	}
	_, err = c.exec(ctx, statements...)
	return err
}

// endSessions ends the sessions that meet a condition, and waits until the server has freed their locks.
func (c *client) endSessions(ctx context.Context, condition string) error {
	return realtime.Until(ctx, func(ctx context.Context) (bool, error) {
		rows, err := c.texts(ctx, "select id from information_schema.processlist where "+condition)
		for _, row := range rows {
			_, _ = c.exec(ctx, "kill "+row[0]) // it may have ended meanwhile
		}
		return len(rows) == 0, err
	})
}

// undo returns statements that revert the row changes, by replaying the binlog events in reverse. As on a replica, they
// fire no triggers.
func (b *binlog) undo(original state) []string {
	replay := func(events ...[]byte) string {
		return "binlog '" + base64.StdEncoding.EncodeToString(slices.Concat(events...)) + "'"
	}
	statements := []string{"set sql_log_bin = 0, foreign_key_checks = 0", replay(b.format), "begin"}
	for _, each := range slices.Backward(b.changes) {
		_, stays := original.counters[quoted(each.table.database)+"."+quoted(each.table.name)]
		if stays && each.table.event != nil { // a TRUNCATE has none
			statements = append(statements, replay(each.table.event, each.inverse()))
		}
	}
	return append(statements, "commit")
}
