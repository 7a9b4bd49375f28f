package run

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"

	"github.com/jackc/pgx/v5"

	"lostreply/harness/scenario"
	"lostreply/harness/store/postgres/cluster"
	"lostreply/harness/store/postgres/wire"
)

// Database is one database of one scenario.
type Database struct {
	// Name is its name in system.yaml.
	Name string

	physicalName string           // its name in the server
	superuser    bool             // whether workers log in as a superuser
	dedicated    *cluster.Server  // nil if other scenarios use the server too
	standby      *cluster.Standby // nil if the server has none
	drop         func(ctx context.Context) error

	mutex  sync.Mutex // guards the fields below
	server *cluster.Server
	pool   []*pgx.Conn // lostreply's own connections that are not in use
}

// openDatabases creates the scenario's databases. If the scenario crashes or restarts the server of a database, that
// database gets a server of its own.
func (fx *Fixture) openDatabases(ctx context.Context) error {
	for _, name := range fx.system.Databases.Names() {
		create := fx.shared.sharedDatabase
		if fx.scenario.NeedsServerFor(name) {
			create = fx.shared.dedicatedDatabase
		}
		db, err := create(ctx, fx.scenario, name)
		if err != nil {
			return err
		}
		fx.databases[name] = db
	}
	return nil
}

func (shared *Shared) sharedDatabase(ctx context.Context, s *scenario.Scenario, name string) (*Database, error) {
	server, err := shared.serverFor(ctx, s.System)
	if err != nil {
		return nil, err
	}
	template, err := shared.template(s, name).get(ctx)
	if err != nil {
		return nil, err
	}
	physicalName, err := server.Clone(ctx, template)
	if err != nil {
		return nil, err
	}
	db := &Database{Name: name, physicalName: physicalName, server: server, superuser: wantsSuperuser(s, name)}
	db.drop = func(ctx context.Context) error {
		if shared.options.KeepDatabases {
			shared.addKept(fmt.Sprintf("%s %s: psql '%s'", s.Name(), name, db.connString()))
			return nil
		}
		// No need to wait: the whole server is deleted in the end.
		go func() { _ = server.Drop(context.WithoutCancel(ctx), physicalName) }()
		return server.ResetSettings(ctx)
	}
	return db, nil
}

func (shared *Shared) dedicatedDatabase(ctx context.Context, s *scenario.Scenario, name string) (*Database, error) {
	server, err := shared.postgres(s.System).start(ctx, 0)
	if err != nil {
		return nil, err
	}
	db := &Database{
		Name: name, physicalName: templateName(1, s.System.Name.Value, name), server: server, dedicated: server,
		drop: server.Close, superuser: wantsSuperuser(s, name),
	}
	err = shared.makeDatabase(ctx, server, db.physicalName, s, name)
	if err == nil && s.HasStandby(name) {
		err = db.addStandby(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, server.Close(ctx))
	}
	return db, nil
}

// currentServer returns the server that has the database now. Promote changes it.
func (d *Database) currentServer() *cluster.Server {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	return d.server
}

// dial opens a connection to the server for a worker. Nothing has been sent on it yet.
func (d *Database) dial(ctx context.Context) (net.Conn, error) { return d.currentServer().Dial(ctx) }

// login returns how lostreply logs in for a worker.
func (d *Database) login() wire.Login {
	return wire.Login{Database: d.physicalName, User: cluster.Role(d.superuser), AnyUser: d.superuser}
}

// terminate ends a session whose client has gone. PostgreSQL itself does not notice that while the session works or
// waits. If evenIfBusy is false, the session is ended only if it waits for a lock.
func (d *Database) terminate(ctx context.Context, backend uint32, evenIfBusy bool) error {
	connection, err := d.connect(ctx)
	if err != nil {
		return fmt.Errorf("end backend %d: %w", backend, err)
	}
	_, err = connection.Exec(ctx, wire.TerminateSQL, int32(backend), evenIfBusy)
	return errors.Join(err, d.release(ctx, connection))
}

// wrote reports whether the open transaction of a session has written: see wire.Config.Wrote for the arguments.
//
// It puts its connection back into the pool without the reset that release does. That saves time, as wrote is called
// often. It is safe, as the query changes nothing in the connection.
func (d *Database) wrote(ctx context.Context, backend uint32, found, emptyWrite bool) (wrote bool, err error) {
	connection, err := d.connect(ctx)
	if err != nil {
		return false, fmt.Errorf("ask whether backend %d has written: %w", backend, err)
	}
	err = connection.QueryRow(ctx, wire.WroteSQL, pgx.QueryExecModeSimpleProtocol,
		int32(backend), found, emptyWrite).Scan(&wrote)
	if err != nil {
		return wrote, errors.Join(err, connection.Close(ctx))
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.pool = append(d.pool, connection)
	return wrote, nil
}

// connString is how to connect to the database directly, not through lostreply.
func (d *Database) connString() string { return d.currentServer().ConnString(d.physicalName) }

// close drops the database. Call it once.
func (d *Database) close(ctx context.Context) error {
	d.closePool(ctx)
	return d.drop(ctx)
}
