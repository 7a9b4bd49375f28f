package main

import (
	"context"
	"errors"
	"os"
	"sync"
	"time"

	"github.com/gomodule/redigo/redis"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// statementTimeout is longer than each lease, so that it does not stop a worker whose lease has expired.
const statementTimeout = 10 * time.Minute

// database executes SQL statements, either in autocommit mode or in one transaction.
type database struct {
	via interface {
		Exec(context.Context, string, ...any) (pgconn.CommandTag, error)
		QueryRow(context.Context, string, ...any) pgx.Row
	}
	hooks *[]func() // see afterCommit
}

// db executes statements in autocommit mode.
var db database

func openDatabase() error {
	config, err := pgxpool.ParseConfig(os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	config.MaxConns = 16 // whoever holds a lock needs a second connection for the log, while others wait for that lock
	config.MinConns = idleConnections()
	db.via, err = pgxpool.NewWithConfig(context.Background(), config)
	return err
}

func migrate() error {
	schema, err := os.ReadFile("schema.sql")
	if err != nil {
		return err
	}
	_, err = db.via.Exec(context.Background(), string(schema))
	return err
}

func withTimeout(do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), statementTimeout)
	defer cancel()
	return do(ctx)
}

// change runs a statement, and reports whether it has changed a row.
func (d database) change(sql string, arguments ...any) (hasChanged bool, err error) {
	err = withTimeout(func(ctx context.Context) error {
		tag, err := d.via.Exec(ctx, spell(sql), arguments...)
		hasChanged = tag.RowsAffected() > 0
		return err
	})
	return hasChanged, err
}

func (d database) exec(sql string, arguments ...any) error {
	_, err := d.change(sql, arguments...)
	return err
}

// query is a statement that returns at most one row.
type query struct {
	database
	sql       string
	arguments []any
}

func (d database) query(sql string, arguments ...any) query { return query{d, sql, arguments} }

// find runs the query, and reports whether it has found a row.
func (q query) find(into ...any) (found bool, err error) {
	if err = q.get(into...); errors.Is(err, pgx.ErrNoRows) {
		return false, nil
	}
	return err == nil, err
}

// get is like find, but returns an error if there is no row.
func (q query) get(into ...any) error {
	return withTimeout(func(ctx context.Context) error {
		return q.via.QueryRow(ctx, spell(q.sql), q.arguments...).Scan(into...)
	})
}

// lookUp is like get, for a caller that drops its work if there is no row.
func (q query) lookUp(into ...any) error {
	err := q.get(into...)
	if err != nil && (bug("failed-lookup-drops-message") || bug("failed-lookup-drops-event")) {
		return pgx.ErrNoRows
	}
	return err
}

// atomically calls do in a transaction. If d is already a transaction, it is reused.
func (d database) atomically(do func(tx database) error) error {
	pool, isPool := d.via.(*pgxpool.Pool)
	if !isPool {
		return do(d)
	}
	var tx pgx.Tx
	err := withTimeout(func(ctx context.Context) (err error) {
		tx, err = pool.Begin(ctx)
		return err
	})
	if err != nil {
		return err
	}
	var hooks []func()
	if err := do(database{tx, &hooks}); err != nil {
		return errors.Join(err, withTimeout(tx.Rollback))
	}
	if err := withTimeout(tx.Commit); err != nil {
		return err
	}
	for _, hook := range hooks {
		hook()
	}
	return nil
}

var instanceMutex sync.Mutex

// contested runs a transaction that competes with those of other requests. Two deliberate bugs guard it only with a
// mutex, which a second instance does not see.
func contested(do func(tx database) error) error {
	if bug("key-behind-mutex") || bug("status-behind-mutex") {
		instanceMutex.Lock()
		defer instanceMutex.Unlock()
	}
	return db.atomically(do)
}

// afterCommit registers a hook that runs after the transaction has committed successfully.
func (d database) afterCommit(hook func()) { *d.hooks = append(*d.hooks, hook) }

var redisPool = &redis.Pool{
	MaxIdle: 4,
	Dial: func() (redis.Conn, error) {
		return redis.Dial("tcp", "redis:6379", redis.DialReadTimeout(time.Minute))
	},
}

// command sends a command to Redis, and retries once on a new connection because a pooled one may be broken. Commands
// must therefore be safe to repeat.
func command(name string, arguments ...any) (any, error) {
	conn := redisPool.Get()
	reply, err := conn.Do(name, arguments...)
	isBroken := conn.Err() != nil
	_ = conn.Close() // this only returns it to the pool
	if !isBroken {
		return reply, err
	}
	if conn, err = redisPool.Dial(); err != nil {
		return nil, err
	}
	defer conn.Close()
	return conn.Do(name, arguments...)
}
