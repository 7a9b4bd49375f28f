package mysql

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/go-sql-driver/mysql"

	"lostreply/harness/check"
	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/sample"
)

// Database implements store.Store for MySQL during one run. It is also used while migrations and other setup programs
// prepare the initial data.
type Database struct {
	store.Valve
	driver *driver
	spec   store.Spec
	slot   *slot
	polls  sample.Polls // they are noted only with Scenario.NotesPolls
	// sessions are the connections of steps, by name. Each stays open until the end of the run, or of its server.
	sessions map[string]*client
	threads  sync.Map // by a worker's session, the server's number for that connection
	writers  sync.Map // by the server ID of a connection, the worker's session

	mutex sync.Mutex // guards idle
	idle  []*client
}

var _ interface {
	store.Store
	store.Sessions
	store.Sampler
	store.Locks
	store.Snapshots
} = (*Database)(nil)

func (d *driver) newDatabase(spec store.Spec, on *slot) *Database {
	return &Database{driver: d, spec: spec, slot: on, sessions: map[string]*client{}}
}

// borrow calls use with a pooled connection, on which use must leave no transaction or setting behind. It is safe for
// concurrent use.
func (d *Database) borrow(ctx context.Context, use func(*client) error) (err error) {
	var c *client
	d.mutex.Lock()
	if last := len(d.idle) - 1; last >= 0 {
		c, d.idle = d.idle[last], d.idle[:last]
	}
	d.mutex.Unlock()
	if c == nil {
		if c, err = d.slot.connect(ctx, d.spec.Work); err != nil {
			return fmt.Errorf("connect to database %s: %w", d.spec.Name, err)
		}
	}
	if err := use(c); err != nil {
		c.close() // it may be broken
		return err
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.idle = append(d.idle, c)
	return nil
}

// texts runs a query on a pooled connection, and returns the rows as strings. NULL becomes "".
func (d *Database) texts(ctx context.Context, query string) (rows [][]string, err error) {
	err = d.borrow(ctx, func(c *client) (err error) {
		rows, err = c.texts(ctx, query)
		return err
	})
	return rows, err
}

// disconnect closes lostreply's own connections. They lose their transactions and locks, as they would in a crash.
func (d *Database) disconnect() {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	for _, c := range slices.AppendSeq(d.idle, maps.Values(d.sessions)) {
		c.close()
	}
	d.idle = nil
	clear(d.sessions)
}

// systemDatabases lists MariaDB's built-in databases, for use in a SQL IN clause.
const systemDatabases = "('mysql', 'information_schema', 'performance_schema')"

// givenName returns the default database name for loading schema files: the one in the store's `at` address in
// system.yaml, or else the store's own name.
func (d *Database) givenName() string {
	for _, place := range d.spec.Places {
		if place.Database != "" {
			return place.Database
		}
	}
	return d.spec.Name
}

// homeSQL finds the user database with the most tables, called the home database. A scenario's SQL runs there, and its
// tables are reported without a database prefix.
const homeSQL = "select table_schema from information_schema.tables where table_schema not in " + systemDatabases +
	" group by 1 order by count(*) desc, 1 limit 1"

// home returns the name of the user database with the most tables, or "" if there are no tables yet.
func (d *Database) home(ctx context.Context) (name string, err error) {
	if name = d.slot.original.home; name != "" {
		return name, nil
	}
	rows, err := d.texts(ctx, homeSQL)
	if len(rows) > 0 {
		name = rows[0][0]
	}
	return name, err
}

// resolve maps the database name that a program requests to a database on the server. An unknown name becomes an alias
// for the configured database (givenName) if that has the most tables. Otherwise resolve creates the requested
// database.
func (d *Database) resolve(ctx context.Context, name string) (string, error) {
	if slices.Contains(d.slot.original.databases, name) {
		return name, nil
	}
	home, err := d.home(ctx)
	if err != nil {
		return "", err
	}
	err = d.borrow(ctx, func(c *client) error {
		rows, err := c.texts(ctx, "select 1 from information_schema.schemata where schema_name = "+literal(name))
		switch {
		case err != nil || len(rows) > 0:
		case home == d.givenName():
			name = home
		default:
			_, err = c.exec(ctx, "create database if not exists "+quoted(name))
		}
		return err
	})
	return name, err
}

// connectHome opens a connection to the user database with the most tables. If there are no tables yet, it uses the
// configured database (givenName), creating it if necessary.
func (d *Database) connectHome(ctx context.Context) (*client, error) {
	home, err := d.home(ctx)
	if err == nil && home == "" {
		home, err = d.resolve(ctx, d.givenName())
	}
	if err != nil {
		return nil, err
	}
	c, err := d.slot.connect(ctx, d.spec.Work)
	if err != nil {
		return nil, fmt.Errorf("connect to database %s: %w", d.spec.Name, err)
	}
	if _, err := c.exec(ctx, "use "+quoted(home)); err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

// Exec runs statements in a session: see store.Sessions.
func (d *Database) Exec(ctx context.Context, session, statements string) (change *store.Change, err error) {
	c := d.sessions[session]
	if c == nil {
		if c, err = d.connectHome(ctx); err != nil {
			return nil, err
		}
		d.sessions[session] = c
	}
	defer c.socket.TakeOverTask()()
	for _, each := range splitScript(statements) {
		rows, err := c.exec(ctx, each.text)
		if refusal, ok := errors.AsType[*mysql.MySQLError](err); ok {
			return nil, store.Rejected(fmt.Sprintf("%s (error %d)", refusal.Message, refusal.Number))
		} else if err != nil {
			return nil, err
		}
		if parsed := parse(each.text); len(parsed) > 0 && parsed[0].Writes {
			change = &store.Change{Summary: fmt.Sprint(parsed[0].Command, " ", rows), Rows: int(rows)}
		}
	}
	return change, nil
}

// Query runs a read-only query against the committed state.
func (d *Database) Query(ctx context.Context, query ...string) (check.Table, error) {
	now, err := d.Snapshot(ctx)
	if err != nil {
		return check.Table{}, err
	}
	table, err := now.Query(ctx, query...)
	return table, errors.Join(err, now.Close(ctx))
}

// Snapshot implements store.Snapshots.
func (d *Database) Snapshot(ctx context.Context) (store.Snapshot, error) {
	c, err := d.connectHome(ctx)
	if err != nil {
		return nil, err
	}
	_, err = c.exec(ctx, "set session transaction isolation level repeatable read, read only",
		"start transaction with consistent snapshot")
	if err != nil {
		c.close()
		return nil, err
	}
	return snapshot{c}, nil
}

type snapshot struct{ *client }

func (s snapshot) Query(ctx context.Context, query ...string) (check.Table, error) {
	table, err := s.query(ctx, query[0])
	if err != nil {
		err = fmt.Errorf("read %q: %w", proxy.DetailOf(query[0]), err)
	}
	return table, err
}

func (s snapshot) Close(context.Context) error {
	s.close()
	return nil
}

var (
	threadLine = regexp.MustCompile(`(?m)^MariaDB thread id (\d+),`)
	lockLine   = regexp.MustCompile(`(?m)^RECORD LOCKS (space id \d+ page no \d+) .*?( waiting)?$`)
)

// Blockers implements store.Locks. It approximates a blocker as any session with a row lock on the same page, because
// the exact tables in information_schema are refreshed only when the clock advances.
func (d *Database) Blockers(ctx context.Context, sessions []uint32) (map[uint32][]uint32, error) {
	status, err := d.texts(ctx, "show engine innodb status")
	if err != nil {
		return nil, fmt.Errorf("ask which sessions wait for locks: %w", err)
	}
	sessionOf := map[string]uint32{} // 0 for those of steps
	for session, thread := range d.threads.Range {
		sessionOf[fmt.Sprint(thread)] = session.(uint32)
	}
	awaited, holders := map[uint32]string{}, map[string][]uint32{}
	for _, transaction := range strings.Split(status[0][2], "\n---TRANSACTION ")[1:] {
		thread := threadLine.FindStringSubmatch(transaction)
		for _, lock := range lockLine.FindAllStringSubmatch(transaction, -1) {
			switch {
			case thread == nil:
			case lock[2] != "":
				awaited[sessionOf[thread[1]]] = lock[1]
			default:
				holders[lock[1]] = append(holders[lock[1]], sessionOf[thread[1]])
			}
		}
	}
	blockers := map[uint32][]uint32{}
	for _, session := range sessions {
		for _, holder := range holders[awaited[session]] {
			if holder != session && !slices.Contains(blockers[session], holder) {
				blockers[session] = append(blockers[session], holder)
			}
		}
	}
	return blockers, nil
}

// Crash kills the server.
func (d *Database) Crash(ctx context.Context) error {
	defer d.disconnect()
	defer d.threads.Clear() // the next server gives the same numbers again
	return d.slot.crash(ctx)
}

// Restart starts the server again. If it still runs, it is killed first.
func (d *Database) Restart(ctx context.Context) error {
	if err := d.Crash(ctx); err != nil {
		return err
	}
	return d.slot.start(ctx)
}

// Close undoes the run's changes and keeps the server for the next run. If they can't be undone, the server is
// discarded.
func (d *Database) Close(ctx context.Context) error {
	d.disconnect()
	if keep := d.driver.host.Keep; keep != nil && d.slot.isUp() {
		keep(
			fmt.Sprintf("%s %s: mariadb --socket=%s --user=%s %s", d.spec.Scenario.Name(), d.spec.Name, d.slot.socket(),
				administrator, cmp.Or(d.slot.original.home, d.givenName())),
		)
		return nil
	}
	if err := d.slot.reset(ctx); err != nil {
		return d.slot.close(ctx)
	}
	d.driver.keep(d.spec, d.slot)
	return nil
}

// Health implements store.Process.
func (d *Database) Health(ctx context.Context) error {
	return store.HealthOf(ctx, d.spec.Kind.Name, d.slot.group.Load(), d.slot.dial)
}
