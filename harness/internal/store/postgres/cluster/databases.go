package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"lostreply/harness/internal/items"
	"lostreply/harness/realtime"
)

// maintenanceDB is the database to connect to for CREATE DATABASE and DROP DATABASE.
const maintenanceDB = "postgres"

// executeTimeout is how long it may take to make or drop a database.
const executeTimeout = 60 * time.Second

// Clock selects the implementation of now() in a database.
type Clock int

const (
	// MovableClock replaces now() with a version that can be advanced: see package dbclock. It is installed before the
	// schema is loaded.
	MovableClock Clock = iota
	// RealClock is PostgreSQL's own clock.
	RealClock
)

// Loader fills a new database through conn. It may start programs that connect to the database themselves: its
// name is conn.Config().Database. All connections of these programs must have ended when Loader returns.
type Loader func(ctx context.Context, conn *pgx.Conn) error

// administer calls use with exclusive access to the connection to the maintenance database.
func (s *Server) administer(ctx context.Context, use func(*pgx.Conn) error) (err error) {
	s.adminMutex.Lock()
	defer s.adminMutex.Unlock()
	if s.admin == nil || s.admin.IsClosed() {
		if s.admin, err = s.connect(ctx, maintenanceDB); err != nil {
			return err
		}
	}
	return use(s.admin)
}

// closeIdle closes the maintenance connection of a server that has stopped or is about to.
func (s *Server) closeIdle() {
	s.adminMutex.Lock()
	defer s.adminMutex.Unlock()
	if s.admin != nil {
		_ = s.admin.Close(context.Background()) // if that fails, it is closed already
	}
}

// queryValue reads one value from the maintenance database.
func (s *Server) queryValue(ctx context.Context, query string, dest any, arguments ...any) error {
	return s.administer(ctx, func(conn *pgx.Conn) error { return conn.QueryRow(ctx, query, arguments...).Scan(dest) })
}

// execute runs statements, each in its own transaction. The end of ctx does not interrupt them: an interrupted CREATE
// DATABASE could leave a database that nobody drops.
func (s *Server) execute(ctx context.Context, statements ...string) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	ctx, cancel := realtime.WithDeadline(context.WithoutCancel(ctx), executeTimeout)
	defer cancel()
	return s.administer(ctx, func(conn *pgx.Conn) error {
		for _, statement := range statements {
			if _, err := conn.Exec(ctx, statement, pgx.QueryExecModeSimpleProtocol); err != nil {
				return err
			}
		}
		return nil
	})
}

// quoteIdentifier writes a name in SQL's double quotes.
func quoteIdentifier(name string) string { return pgx.Identifier{name}.Sanitize() }

// Create creates a database with the given clock, and calls load to fill it.
func (s *Server) Create(ctx context.Context, name string, kind Clock, load Loader) error {
	template := clockTemplate
	if kind == RealClock {
		template = plainTemplate
	}
	if err := s.createFrom(ctx, template, name); err != nil {
		return fmt.Errorf("create database %s: %w", name, err)
	}
	if err := s.load(ctx, name, load); err != nil {
		return errors.Join(err, s.Drop(context.WithoutCancel(ctx), name))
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

func (s *Server) createFrom(ctx context.Context, template, name string) error {
	statement := fmt.Sprintf("CREATE DATABASE %s TEMPLATE %s OWNER %s",
		quoteIdentifier(name), quoteIdentifier(template), owner)
	if s.binaries.major >= 15 { // older versions always copy files
		statement += " STRATEGY file_copy"
	}
	return s.execute(ctx, statement)
}

// List creates an empty database for each name that pg_database lacks.
func (s *Server) List(ctx context.Context, names ...string) error {
	s.listMutex.Lock()
	defer s.listMutex.Unlock()
	const duplicateDatabase = "42P04"
	for _, name := range names {
		if slices.Contains(s.listed, name) {
			continue
		}
		err := s.createFrom(ctx, plainTemplate, name)
		if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok && pgErr.Code == duplicateDatabase {
			continue
		}
		if err != nil {
			return fmt.Errorf("list database %s: %w", name, err)
		}
		s.listed = append(s.listed, name)
	}
	return nil
}

// Unlist drops the databases that List has created, and whose names match. It never drops another.
func (s *Server) Unlist(ctx context.Context, matches func(name string) bool) error {
	s.listMutex.Lock()
	defer s.listMutex.Unlock()
	for _, name := range items.Filter(s.listed, matches) {
		if err := s.Drop(ctx, name); err != nil {
			return err
		}
	}
	s.listed = items.Without(s.listed, matches)
	return nil
}

// sharedStateSQL lists what a program can change outside its database: roles, settings and replication slots.
const sharedStateSQL = `SELECT concat(
	ARRAY(SELECT r::text FROM pg_authid r ORDER BY 1), ARRAY(SELECT m::text FROM pg_auth_members m ORDER BY 1),
	ARRAY(SELECT s::text FROM pg_db_role_setting s WHERE setdatabase = 0 ORDER BY 1),
	ARRAY(SELECT slot_name FROM pg_replication_slots ORDER BY 1), pg_read_file('postgresql.auto.conf'))`

// SharedState returns a fingerprint of the cluster-wide state: roles, settings and replication slots.
func (s *Server) SharedState(ctx context.Context) (state string, err error) {
	err = s.queryValue(ctx, sharedStateSQL, &state)
	return state, err
}

// Drop removes a database and ends all connections to it. It returns no error if there is no such database.
func (s *Server) Drop(ctx context.Context, name string) error {
	err := s.endSessions(ctx, name)
	if err == nil {
		err = s.execute(ctx, "DROP DATABASE IF EXISTS "+quoteIdentifier(name)+" WITH (FORCE)")
	}
	if err != nil {
		return fmt.Errorf("drop database %s: %w", name, err)
	}
	s.clones.Delete(name)
	return nil
}

// endSessions waits until a database has no session. FORCE alone would sleep for 100 ms if one is still exiting, and does not
// end one that reads the database's log.
func (s *Server) endSessions(ctx context.Context, database string) error {
	const sql = `SELECT count(pg_terminate_backend(pid)) = 0 FROM pg_stat_get_activity(NULL)
		WHERE datid = (SELECT oid FROM pg_database WHERE datname = $1)`
	ctx, cancel := realtime.WithDeadline(ctx, executeTimeout)
	defer cancel()
	return realtime.Until(ctx, func(ctx context.Context) (areGone bool, err error) {
		err = s.queryValue(ctx, sql, &areGone, database)
		return areGone, err
	})
}
