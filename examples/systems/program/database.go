// Package program holds code shared by the example systems: the PostgreSQL connection, command line and worker loop.
package program

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
)

// Database is where transactions begin: a connection, a pool or a Session.
type Database interface {
	BeginTx(ctx context.Context, options pgx.TxOptions) (pgx.Tx, error)
}

// Session is a single connection that opens on first use and reopens after it is lost. It is not safe for concurrent
// use.
type Session struct {
	url        string
	connection *pgx.Conn
}

// NewSession returns a Session without connecting.
func NewSession(url string) *Session { return &Session{url: url} }

// SessionOf returns a Session for the URL in an environment variable.
func SessionOf(variable string) (*Session, error) {
	url := os.Getenv(variable)
	if url == "" {
		return nil, fmt.Errorf("%w: %s is not set", ErrUsage, variable)
	}
	return NewSession(url), nil
}

// BeginTx begins a transaction, connecting if needed.
func (s *Session) BeginTx(ctx context.Context, options pgx.TxOptions) (pgx.Tx, error) {
	if s.connection == nil || s.connection.IsClosed() {
		connection, err := connect(ctx, s.url)
		if err != nil {
			return nil, err
		}
		s.connection = connection
	}
	return s.connection.BeginTx(ctx, options)
}

// connect disables prepared statements. So each statement takes one round trip, and no plan is cached while the tables
// are small.
func connect(ctx context.Context, url string) (*pgx.Conn, error) {
	config, err := pgx.ParseConfig(url)
	if err != nil {
		return nil, fmt.Errorf("read the database's URL: %w", err)
	}
	config.DefaultQueryExecMode = pgx.QueryExecModeExec
	connection, err := pgx.ConnectConfig(ctx, config)
	if err != nil {
		return nil, fmt.Errorf("connect to the database: %w", err)
	}
	return connection, nil
}

// Close closes the connection, if there is one.
func (s *Session) Close(ctx context.Context) error {
	if s.connection == nil || s.connection.IsClosed() {
		return nil
	}
	if err := s.connection.Close(ctx); err != nil {
		return fmt.Errorf("close the database connection: %w", err)
	}
	return nil
}

// ReadCommitted overrides the database's default isolation level. The systems rely on it: a statement sees all earlier
// commits, and an UPDATE rechecks its condition after it waits for a lock.
func ReadCommitted() pgx.TxOptions { return pgx.TxOptions{IsoLevel: pgx.ReadCommitted} }

// Milliseconds converts a duration for use as an SQL parameter.
func Milliseconds(duration time.Duration) float64 {
	return float64(duration) / float64(time.Millisecond)
}
