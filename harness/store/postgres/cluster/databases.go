package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"lostreply/harness/clock"
)

// maintenanceDB is the database to connect to for CREATE DATABASE and DROP DATABASE.
const maintenanceDB = "postgres"

// maxIdleConnections is how many unused connections to that database stay open.
const maxIdleConnections = 4

// executeTimeout is how long it may take to make or drop a database.
const executeTimeout = 60 * time.Second

// Clock is the clock of a database.
type Clock int

const (
	// MovableClock is the clock of harness/clock. It is installed before the schema is loaded.
	MovableClock Clock = iota
	// RealClock is PostgreSQL's own clock.
	RealClock
)

// Loader fills a new database through conn. It may start programs that connect to the database themselves: its
// name is conn.Config().Database. All connections of these programs must have ended when Loader returns.
type Loader func(ctx context.Context, conn *pgx.Conn) error

// releaseConn keeps a connection for the next acquireConn, or closes it if there are enough.
func (s *Server) releaseConn(conn *pgx.Conn) {
	s.mutex.Lock()
	if len(s.idle) < maxIdleConnections && !conn.IsClosed() {
		s.idle = append(s.idle, conn)
		conn = nil
	}
	s.mutex.Unlock()
	if conn != nil {
		_ = conn.Close(context.Background())
	}
}

// acquireConn returns an unused connection to the maintenance database, or a new one. Call releaseConn afterwards.
func (s *Server) acquireConn(ctx context.Context) (*pgx.Conn, error) {
	s.mutex.Lock()
	if last := len(s.idle) - 1; last >= 0 {
		defer s.mutex.Unlock()
		conn := s.idle[last]
		s.idle = s.idle[:last]
		return conn, nil
	}
	s.mutex.Unlock()
	return s.connect(ctx, maintenanceDB)
}

// closeIdle closes the unused connections. It is for a server that has ended, or is about to.
func (s *Server) closeIdle() {
	s.mutex.Lock()
	idle := s.idle
	s.idle = nil
	s.mutex.Unlock()
	for _, conn := range idle {
		ctx, cancel := clock.WithDeadline(context.Background(), time.Second)
		_ = conn.Close(ctx)
		cancel()
	}
}

// execute runs statements, each in its own transaction. The end of ctx does not interrupt them: an interrupted CREATE
// DATABASE could leave a database that nobody drops.
func (s *Server) execute(ctx context.Context, statements ...string) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	ctx, cancel := clock.WithDeadline(context.WithoutCancel(ctx), executeTimeout)
	defer cancel()
	conn, err := s.acquireConn(ctx)
	if err != nil {
		return err
	}
	defer s.releaseConn(conn)
	for _, statement := range statements {
		if _, err := conn.Exec(ctx, statement, pgx.QueryExecModeSimpleProtocol); err != nil {
			return err
		}
	}
	return nil
}

// quoteIdentifier writes a name in SQL's double quotes.
func quoteIdentifier(name string) string { return pgx.Identifier{name}.Sanitize() }

// Create makes a database with the given clock, and calls load to fill it.
func (s *Server) Create(ctx context.Context, name string, kind Clock, load Loader) error {
	template := clockTemplate
	if kind == RealClock {
		template = plainTemplate
	}
	err := s.createFrom(ctx, template, name)
	if err == nil {
		if err = s.load(ctx, name, load); err != nil {
			err = errors.Join(err, s.Drop(context.WithoutCancel(ctx), name))
		}
	}
	if err == nil {
		err = s.execute(ctx, saveSettingsSQL)
	}
	if err != nil {
		return fmt.Errorf("create database %s: %w", name, err)
	}
	return nil
}

func (s *Server) load(ctx context.Context, name string, load Loader) error {
	conn, err := s.connect(ctx, name)
	if err != nil {
		return err
	}
	if _, err = conn.Exec(ctx, s.grantOwnerSQL(), pgx.QueryExecModeSimpleProtocol); err == nil {
		err = load(ctx, conn)
	}
	return errors.Join(err, conn.Close(context.WithoutCancel(ctx)))
}

// grantOwnerSQL is SQL that gives the owner role the rights that it does not get from CREATE DATABASE. These are all
// rights on the tables, sequences and schemas that lostreply creates later. Before PostgreSQL 15, the role must also be
// made the owner of the schema public.
func (s *Server) grantOwnerSQL() string {
	statements := "ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO " + owner +
		"; ALTER DEFAULT PRIVILEGES GRANT ALL ON SEQUENCES TO " + owner +
		"; ALTER DEFAULT PRIVILEGES GRANT ALL ON SCHEMAS TO " + owner
	if s.binaries.major < 15 {
		statements += "; ALTER SCHEMA public OWNER TO " + owner
	}
	return statements
}

// AsRole calls fn while the connection acts as another role, which then owns what fn creates. After an error, the
// connection stays in that role.
func AsRole(ctx context.Context, conn *pgx.Conn, role string, fn func() error) error {
	_, err := conn.Exec(ctx, "SET SESSION AUTHORIZATION "+quoteIdentifier(role))
	if err != nil {
		return err
	}
	if err := fn(); err != nil {
		return err
	}
	_, err = conn.Exec(ctx, "RESET SESSION AUTHORIZATION")
	return err
}

func (s *Server) createFrom(ctx context.Context, template, name string) error {
	statement := "CREATE DATABASE " + quoteIdentifier(name) + " TEMPLATE " + quoteIdentifier(template) + " OWNER " + owner
	if s.binaries.major >= 15 { // older versions always copy files
		statement += " STRATEGY file_copy"
	}
	return s.execute(ctx, statement)
}

// Clone makes a new database from another one, to which nobody may be connected. It returns the new one's name.
func (s *Server) Clone(ctx context.Context, template string) (string, error) {
	name := fmt.Sprintf("%s_%d", template, s.clones.Add(1))
	if err := s.createFrom(ctx, template, name); err != nil {
		return "", fmt.Errorf("clone database %s: %w", template, err)
	}
	return name, nil
}

// All databases share the settings of roles (ALTER ROLE … SET). Create saves them in a table, for ResetSettings.
const (
	saveSettingsSQL = `SELECT pg_advisory_xact_lock(1);
		DROP TABLE IF EXISTS saved_settings;
		CREATE TABLE saved_settings AS SELECT * FROM pg_db_role_setting WHERE setdatabase = 0`
	resetSettingsSQL = `SELECT pg_advisory_xact_lock(1);
		DELETE FROM pg_db_role_setting WHERE setdatabase = 0;
		INSERT INTO pg_db_role_setting SELECT * FROM saved_settings`
)

// ResetSettings gives all roles the settings that they had after the last Create.
func (s *Server) ResetSettings(ctx context.Context) error {
	if err := s.execute(ctx, resetSettingsSQL); err != nil {
		return fmt.Errorf("reset the settings of roles: %w", err)
	}
	return nil
}

// Drop removes a database and ends all connections to it. It returns no error if there is no such database.
func (s *Server) Drop(ctx context.Context, name string) error {
	if err := s.execute(ctx, "DROP DATABASE IF EXISTS "+quoteIdentifier(name)+" WITH (FORCE)"); err != nil {
		return fmt.Errorf("drop database %s: %w", name, err)
	}
	return nil
}
