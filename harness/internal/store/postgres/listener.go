package postgres

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"syscall"

	"github.com/jackc/pgx/v5"

	"lostreply/harness/check"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/postgres/cluster"
	"lostreply/harness/internal/store/postgres/wire"
	"lostreply/harness/internal/store/sqltext"
	"lostreply/harness/network"
	"lostreply/harness/scenario/yaml"
)

// Listen creates the proxy through which a worker reaches the database.
func (d *database) Listen(ctx context.Context, client store.Client) (store.Listener, error) {
	primary, err := d.listen(ctx, client, func() {})
	if err != nil || d.replica == nil {
		return primary, err
	}
	replica, err := d.replica.listen(ctx, client, func() {
		if err := d.replica.catchUp(ctx); err != nil && ctx.Err() == nil {
			client.Abort(err)
		}
	})
	return replicated{primary, replica}, err
}

// listen creates a proxy that calls beforeQuery before it forwards a statement.
func (d *database) listen(ctx context.Context, client store.Client, beforeQuery func()) (listener, error) {
	proxy, err := wire.New(ctx, wire.Config{
		Worker: client.Worker, Incarnation: client.Incarnation, Database: d.spec.Name, Gate: client.Gate,
		SessionBase: d.sessionBase(), Password: client.Password, Authority: client.Authority, Refuses: client.Refuses,
		Login:          wire.Login{Database: d.name, User: cluster.Role(d.spec.Superuser), AnyUser: d.spec.Superuser},
		OnDatabaseName: func(name string) { d.checkName(name, client.Abort) },
		OnFull:         func() { client.Abort(store.TooManyConnections("PostgreSQL")) },
		Events:         sqltext.NamedEvents(d.spec.Scenario, d.spec.Name), Ignore: d.spec.Ignore,
		Observe: func(statement wire.Statement) {
			beforeQuery()
			if client.Password == "" { // see wire.Config.Password
				if err := d.followDatabaseDDL(ctx, statement); err != nil && ctx.Err() == nil {
					client.Abort(err)
				}
			}
			if d.spec.Scenario.NotesPolls {
				d.polls.Note(statement.Text)
			}
		},
		OnParams: func(bound []wire.BoundParam) {
			for _, each := range bound {
				d.polls.NoteParameter(each.Statement.Text, each.Param, each.Text)
			}
		},
		WantsParams: func() bool { return d.spec.Scenario.NotesPolls },
		Dial:        d.dial, Terminate: d.terminate, Wrote: d.wrote,
	})
	return listener{proxy, d}, err
}

// sessionBase returns the offset that turns a backend's PID into a session ID. It differs per database, because servers
// in separate PID namespaces may use the same PIDs.
func (d *database) sessionBase() uint32 {
	const pidLimit = 1 << 22 // proc(5), pid_max
	names := yaml.Names(d.spec.Scenario.System.Databases)
	index := slices.Index(names, d.spec.Name)
	if d.isReplica {
		index += len(names)
	}
	return pidLimit * uint32(index)
}

// checkName aborts the run if the programs connect to the default database by two different names. They
// then expect two databases. A name that system.yaml lists for the database is always allowed.
func (d *database) checkName(name string, abort func(error)) {
	d.noteName(name)
	system := d.spec.Scenario.System
	if system.Stores().DefaultOf(d.spec.Kind.Name) != d.spec.Name || d.spec.Places.HasDatabase(name) {
		return
	}
	if first, known := d.driver.names.LoadOrStore(system.File, name); known && first != name {
		abort(store.OtherDatabase{Kind: d.spec.Kind.Name, First: first.(string), Second: name})
	}
}

// dial opens a connection to the server for a worker.
func (d *database) dial(ctx context.Context) (net.Conn, error) {
	conn, err := d.currentServer().Dial(ctx)
	if err != nil {
		return nil, err
	}
	return d.Through(network.Track(conn, d.spec.Work)), nil
}

// terminate kills a PostgreSQL backend if it is waiting for a lock, or unconditionally if evenIfBusy is true. It
// implements wire.Config.Terminate.
func (d *database) terminate(ctx context.Context, backend uint32, evenIfBusy bool) error {
	return d.borrow(ctx, func(conn *pgx.Conn) error {
		_, err := conn.Exec(ctx, wire.TerminateSQL, int32(backend), evenIfBusy)
		return err
	})
}

// wrote asks the server whether a backend's open transaction has written anything. It implements wire.Config.Wrote.
func (d *database) wrote(ctx context.Context, backend uint32, found, emptyWrite bool) (wrote bool, err error) {
	err = d.borrow(ctx, func(conn *pgx.Conn) error {
		return conn.QueryRow(ctx, wire.WroteSQL, pgx.QueryExecModeSimpleProtocol, int32(backend), found, emptyWrite).
			Scan(&wrote)
	})
	return wrote, err
}

// listener proxies one worker's PostgreSQL connections. It implements store.Listener and store.ForceCloser.
type listener struct {
	*wire.Listener
	database *database
}

func (l listener) Activity() store.Activity {
	activity := store.Activity{Connections: l.Connections(), Lingers: l.Lingers()}
	for _, pid := range l.Backends() {
		activity.Sessions = append(activity.Sessions, l.database.sessionBase()+pid)
	}
	return activity
}

// WatchWrites implements store.WriteWatcher. A transaction gets its ID at its first write or row lock, and a snapshot's
// xmax is one past the highest ID that has ended. See "Transaction ID and Snapshot Information Functions" in
// PostgreSQL's documentation.
func (l listener) WatchWrites(ctx context.Context) func() bool {
	read := func() (xmax string, err error) {
		err = l.database.borrow(ctx, func(conn *pgx.Conn) error {
			return conn.QueryRow(ctx, "SELECT pg_snapshot_xmax(pg_current_snapshot())::text").Scan(&xmax)
		})
		return xmax, err
	}
	before, firstErr := read()
	return func() bool {
		after, err := read()
		return firstErr != nil || err != nil || after != before
	}
}

// serverDown are the errors that mean that the server is down.
var serverDown = []error{syscall.ECONNREFUSED, syscall.ENOENT, syscall.ECONNRESET, syscall.EPIPE}

func (l listener) Problems() (problems store.Problems) {
	for _, requested := range l.WrongDatabases() {
		problems.Violations = append(problems.Violations,
			fmt.Sprintf("asked for the database %s, which isn't the one it was given", check.Text(requested)))
	}
	crashes := l.database.spec.Scenario.Crashes(l.database.spec.Name)
	for _, err := range l.Errors() {
		if !crashes || !slices.ContainsFunc(serverDown, func(down error) bool { return errors.Is(err, down) }) {
			problems.EventGaps = append(problems.EventGaps, store.EventGap{Reason: err.Error()})
		}
	}
	problems.EventGaps = append(problems.EventGaps, l.InconclusiveEvents()...)
	return problems
}
