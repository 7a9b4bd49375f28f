package postgres

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/postgres/cluster"
	"lostreply/harness/internal/store/postgres/dbclock"
	"lostreply/harness/internal/store/sample"
	"lostreply/harness/network"
)

// database implements store.Store for PostgreSQL during one run. It is also used while migrations and other setup
// programs prepare a template database.
type database struct {
	driver    *driver
	spec      store.Spec
	name      string           // its name in the server
	standby   *cluster.Standby // nil if there is none, or if it has taken over
	replica   *replica         // nil unless the standby serves reads
	isReplica bool
	// sessions are the connections of steps, by name. Each stays open until the end of the run, or of its server.
	sessions   map[string]*pgx.Conn
	inSnapshot bool         // the default session has a snapshot open
	polls      sample.Polls // they are noted only with Scenario.NotesPolls
	store.Valve

	mutex     sync.Mutex      // guards the fields below
	server    *cluster.Server // Promote changes it
	usedNames []string        // by which the programs and their setup have connected
	idle      []*pgx.Conn     // lostreply's own connections that are not in use
}

var _ interface {
	store.Store
	store.Standby
	store.Clock
	store.Sessions
	store.Locks
	store.Snapshots
} = (*database)(nil)

func (d *driver) newDatabase(spec store.Spec, server *cluster.Server, name string) *database {
	return &database{
		driver: d, spec: spec, name: name, server: server, sessions: map[string]*pgx.Conn{},
	}
}

func (d *database) currentServer() *cluster.Server {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	return d.server
}

// hasOwnClock reports whether package dbclock must replace the database's now(), because there is no virtual clock or
// the scenario freezes time.
func hasOwnClock(spec store.Spec) bool {
	return spec.Clock == nil || spec.Scenario.ClockOf().IsFrozen()
}

// Advance moves now() forward: see store.Clock.
func (d *database) Advance(ctx context.Context, by time.Duration) error {
	if !hasOwnClock(d.spec) {
		return nil
	}
	conn, err := d.session(ctx, defaultSession)
	if err != nil {
		return err
	}
	return dbclock.Advance(ctx, conn, by)
}

// Crash kills every process of the server. Before that, the standby gets everything that the server has acknowledged,
// unless it is detached.
func (d *database) Crash(ctx context.Context) error {
	d.disconnect(ctx)
	if d.standby != nil {
		if err := d.standby.CatchUp(ctx); err != nil {
			return fmt.Errorf("crash database %s: %w", d.spec.Name, err)
		}
	}
	return d.currentServer().Crash(ctx)
}

// Restart starts the server again. If it still runs, it is stopped first.
func (d *database) Restart(ctx context.Context) error {
	defer d.disconnect(ctx) // also ends connections that were opened for a worker in the meantime
	return d.currentServer().Restart(ctx)
}

// Health implements store.Process.
func (d *database) Health(ctx context.Context) error {
	return store.AsServerError(ctx, d.spec.Kind.Name, d.currentServer().Health(ctx))
}

// Detach stops replication to the standby.
func (d *database) Detach(ctx context.Context) error {
	d.disconnect(ctx)
	return d.standby.Detach(ctx)
}

// Promote crashes the server, if it still runs, and makes the standby the primary.
func (d *database) Promote(ctx context.Context) error {
	defer d.disconnect(ctx)
	if err := d.standby.Promote(ctx); err != nil {
		return err
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	primary := d.server
	d.server, d.standby = d.standby.Server, nil
	return primary.Close(ctx)
}

// Close drops the database. A server that was started only for this database ends.
func (d *database) Close(ctx context.Context) error {
	d.disconnect(ctx)
	server, keep := d.currentServer(), d.driver.host.Keep
	switch {
	case d.standby != nil:
		if d.replica != nil {
			d.replica.disconnect(ctx)
		}
		return errors.Join(d.standby.Close(ctx), server.Close(ctx))
	case d.spec.Scenario.Crashes(d.spec.Name):
		return server.Close(ctx)
	case keep != nil:
		keep(fmt.Sprintf("%s %s: psql '%s'", d.spec.Scenario.Name(), d.spec.Name, server.ConnString(d.name)))
		return d.unlist(ctx)
	}
	return errors.Join(server.Drop(ctx, d.name), d.unlist(ctx))
}

// connect returns a direct connection to the database: an idle one, or a new one.
func (d *database) connect(ctx context.Context) (*pgx.Conn, error) {
	d.mutex.Lock()
	if last := len(d.idle) - 1; last >= 0 {
		defer d.mutex.Unlock()
		conn := d.idle[last]
		d.idle = d.idle[:last]
		return conn, nil
	}
	d.mutex.Unlock()
	config, err := pgx.ParseConfig(d.currentServer().ConnString(d.name))
	if err != nil {
		return nil, err
	}
	dial := config.DialFunc
	config.DialFunc = func(ctx context.Context, kind, address string) (net.Conn, error) {
		socket, err := dial(ctx, kind, address)
		if err == nil {
			socket = network.Track(socket, d.spec.Work)
			network.SocketOf(socket).MarkIdle() // except in Exec
		}
		return socket, err
	}
	conn, err := pgx.ConnectConfig(ctx, config)
	if err != nil {
		return nil, fmt.Errorf("connect to database %s: %w", d.spec.Name, err)
	}
	return conn, nil
}

// borrow calls use with a pooled connection, on which use must leave no transaction or setting behind. It is safe for
// concurrent use.
func (d *database) borrow(ctx context.Context, use func(*pgx.Conn) error) error {
	conn, err := d.connect(ctx)
	if err != nil {
		return err
	}
	if err := use(conn); err != nil {
		_ = conn.Close(ctx) // it may be broken
		return err
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.idle = append(d.idle, conn)
	return nil
}

// defaultSession names the connection for a scenario's checks, and for `sql` steps that specify no session.
const defaultSession = ""

// session returns the connection with this name. If it was closed, session opens a new one.
func (d *database) session(ctx context.Context, name string) (*pgx.Conn, error) {
	if conn := d.sessions[name]; conn != nil && !conn.IsClosed() {
		return conn, nil
	}
	conn, err := d.connect(ctx)
	if err == nil {
		d.sessions[name] = conn
	}
	return conn, err
}

// disconnect closes lostreply's own connections. They lose their transactions and locks, as they would in a crash.
func (d *database) disconnect(ctx context.Context) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	for _, conn := range slices.AppendSeq(d.idle, maps.Values(d.sessions)) {
		_ = conn.Close(ctx) // if Close fails, the connection is already broken
	}
	d.idle = nil
	clear(d.sessions)
}

// Exec runs statements in a session: see store.Sessions.
func (d *database) Exec(ctx context.Context, session, statements string) (*store.Change, error) {
	conn, err := d.session(ctx, session)
	if err != nil {
		return nil, err
	}
	defer network.SocketOf(conn.PgConn().Conn()).TakeOverTask()()
	results, err := conn.PgConn().Exec(ctx, statements).ReadAll()
	if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok {
		return nil, store.Rejected(fmt.Sprintf("%s (SQLSTATE %s)", pgErr.Message, pgErr.Code))
	}
	for _, result := range slices.Backward(results) {
		if tag := result.CommandTag; tag.Insert() || tag.Update() || tag.Delete() {
			return &store.Change{Summary: tag.String(), Rows: int(tag.RowsAffected())}, err
		}
	}
	return nil, err
}

// blockingSQL returns each session in $1 that is waiting for a lock, with the sessions that block it. A session ID is a
// backend's PID plus the offset $2.
const blockingSQL = `select session, array_agg(holder + $2)
	from unnest($1::int[]) session, unnest(pg_blocking_pids(session - $2)) holder group by session`

// Blockers maps each session that is waiting for a lock to the sessions that block it: see store.Locks.
func (d *database) Blockers(ctx context.Context, sessions []uint32) (map[uint32][]uint32, error) {
	blockers := map[uint32][]uint32{}
	return blockers, d.borrow(ctx, func(conn *pgx.Conn) error {
		var waiting uint32
		var holders []uint32
		rows, _ := conn.Query(ctx, blockingSQL, sessions, d.sessionBase()) // the rows have the error
		_, err := pgx.ForEachRow(rows, []any{&waiting, &holders}, func() error {
			blockers[waiting] = slices.Clone(holders)
			return nil
		})
		if err != nil {
			return fmt.Errorf("ask which backends wait for locks: %w", err)
		}
		return nil
	})
}
