package run

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"lostreply/harness/scenario/yaml"
)

// sessionKey identifies one of lostreply's own connections. The name is empty for the default one.
type sessionKey struct{ database, name string }

// DefaultSession returns the session that lostreply uses unless a step names another.
func (fx *Fixture) DefaultSession(ctx context.Context, database yaml.Text) (*pgx.Conn, error) {
	return fx.Session(ctx, database, "")
}

// Session returns lostreply's own connection with this name. The connection stays open until the end of the scenario.
// If it was closed, as in a crash of the server, Session opens a new one.
func (fx *Fixture) Session(ctx context.Context, database yaml.Text, name string) (*pgx.Conn, error) {
	key := sessionKey{fx.system.DatabaseOf(database), name}
	fx.mutex.Lock()
	defer fx.mutex.Unlock()
	if connection := fx.sessions[key]; connection != nil && !connection.IsClosed() {
		return connection, nil
	}
	connection, err := fx.databases[key.database].connect(ctx)
	if err != nil {
		return nil, fmt.Errorf("connect to database %s: %w", key.database, err)
	}
	fx.sessions[key] = connection
	return connection, nil
}

// CloseSessions closes lostreply's own connections to a database, before its server stops. They lose their
// transactions and locks, as they would in a crash.
func (fx *Fixture) CloseSessions(ctx context.Context, database yaml.Text) error {
	fx.mutex.Lock()
	defer fx.mutex.Unlock()
	var failures []error
	for key, connection := range fx.sessions {
		if key.database == fx.system.DatabaseOf(database) {
			failures = append(failures, connection.Close(ctx))
			delete(fx.sessions, key)
		}
	}
	return errors.Join(failures...)
}

func (fx *Fixture) releaseSessions(ctx context.Context) error {
	fx.mutex.Lock()
	defer fx.mutex.Unlock()
	var failures []error
	for key, connection := range fx.sessions {
		failures = append(failures, fx.databases[key.database].release(ctx, connection))
	}
	return errors.Join(failures...)
}

// connect returns a direct connection to the database, for lostreply itself. Give it back with release.
func (d *Database) connect(ctx context.Context) (*pgx.Conn, error) {
	d.mutex.Lock()
	if last := len(d.pool) - 1; last >= 0 {
		connection := d.pool[last]
		d.pool = d.pool[:last]
		d.mutex.Unlock()
		return connection, nil
	}
	d.mutex.Unlock()
	return pgx.Connect(ctx, d.connString())
}

// release takes back a connection from connect. It resets the session and keeps the connection for the next connect, or
// closes it.
func (d *Database) release(ctx context.Context, connection *pgx.Conn) error {
	if connection.IsClosed() || resetSession(ctx, connection) != nil {
		return connection.Close(ctx)
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.pool = append(d.pool, connection)
	return nil
}

// resetSession resets a session to its initial state, and makes the driver forget the statements that it has prepared.
func resetSession(ctx context.Context, connection *pgx.Conn) error {
	if connection.PgConn().TxStatus() != 'I' {
		if _, err := connection.Exec(ctx, "ROLLBACK", pgx.QueryExecModeSimpleProtocol); err != nil {
			return err
		}
	}
	if err := connection.DeallocateAll(ctx); err != nil {
		return err
	}
	_, err := connection.Exec(ctx, "DISCARD ALL", pgx.QueryExecModeSimpleProtocol)
	return err
}

// closePool closes the connections that release has kept.
func (d *Database) closePool(ctx context.Context) {
	d.mutex.Lock()
	pool := d.pool
	d.pool = nil
	d.mutex.Unlock()
	for _, connection := range pool {
		_ = connection.Close(ctx) // if Close fails, the connection is already broken
	}
}
