package dispatcher

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"lostreply/examples/systems/program"
	"lostreply/harness/postgrestest"
)

func TestMain(m *testing.M) { postgrestest.Main(m) }

// fill inserts one due task and a given number of others.
const fill = `
	TRUNCATE notification, delivery_task, delivery_attempt RESTART IDENTITY;
	INSERT INTO notification (user_id, event_key, body, ttl_millis, max_attempts, expires_at)
	SELECT 'u1', 'e' || n, 'body', 86400000, 5, now() + interval '1 day'
	  FROM generate_series(0, %d) AS n;
	INSERT INTO delivery_task
	       (notification_id, channel, max_attempts, state, next_attempt_at, needs_review)
	SELECT id, 'push', 5, %s FROM notification WHERE event_key <> 'e0';
	INSERT INTO delivery_task (notification_id, channel, max_attempts)
	SELECT id, 'push', 5 FROM notification WHERE event_key = 'e0'`

// pagesSoFar counts the table and index pages that a transaction has touched. Unlike time, this is the same on every
// machine.
const pagesSoFar = `
	SELECT sum(coalesce(pg_stat_get_xact_blocks_fetched(oid), 0))::bigint
	  FROM pg_class WHERE relnamespace = 'public'::regnamespace`

func TestAClaimCostsTheSameBesideManyTasks(t *testing.T) {
	const few, many = 100, 10_000
	sql := postgrestest.Connect(t, postgrestest.Database(t, "schema.sql"))
	worker := workerOn(t, sql)
	pagesBeside := func(size int, columns string) (pages int64) {
		execute(t, sql, fmt.Sprintf(fill, size, columns))
		err := pgx.BeginTxFunc(t.Context(), sql, program.ReadCommitted(), func(tx pgx.Tx) error {
			var before, after int64
			err := tx.QueryRow(t.Context(), pagesSoFar).Scan(&before)
			taken, claiming := worker.claimIn(t.Context(), tx)
			if claiming == nil && taken == nil {
				claiming = errors.New("nothing was due")
			}
			counting := tx.QueryRow(t.Context(), pagesSoFar).Scan(&after)
			pages = after - before
			return errors.Join(err, claiming, counting)
		})
		if err != nil {
			t.Fatal(err)
		}
		return pages
	}
	for beside, columns := range map[string]string{
		"settled": "'SENT', NULL::timestamptz, false",
		"parked":  "'UNKNOWN', NULL::timestamptz, true",
		"not due": "'PENDING', now() + interval '1 hour', false",
	} {
		least, most := pagesBeside(few, columns), pagesBeside(many, columns)
		if least == 0 || 2*most > 3*least {
			t.Errorf("beside %d %s tasks a claim touches %d pages, beside %d %d: want at most half more",
				few, beside, least, many, most)
		}
	}
}

func TestTheLongestDueOfOnesChannelsGoesFirst(t *testing.T) {
	sql := postgrestest.Connect(t, postgrestest.Database(t, "schema.sql"))
	execute(t, sql, fmt.Sprintf(fill, 2, "'PENDING', now() - interval '1 hour' * id, false"))
	execute(t, sql, "UPDATE delivery_task SET channel = 'pigeon' WHERE id = 2")
	worker := workerOn(t, sql)
	for _, want := range []int64{1, 3} {
		taken, err := worker.claim(t.Context())
		if err != nil || taken == nil || taken.TaskID != want {
			t.Errorf("claimed %+v, %v; want task %d", taken, err, want)
		}
	}
	if taken, err := worker.claim(t.Context()); taken != nil || err != nil {
		t.Errorf("claimed %+v, %v; want nothing", taken, err)
	}
}

func workerOn(t *testing.T, database program.Database) *Dispatcher {
	t.Helper()
	worker, err := New(database, []Contract{Push("http://channel.invalid")},
		Settings{Name: "w", Lease: time.Minute, Timeout: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	return worker
}

func execute(t *testing.T, sql *pgx.Conn, statements string) {
	t.Helper()
	_, err := sql.Exec(context.Background(), statements, pgx.QueryExecModeSimpleProtocol)
	if err != nil {
		t.Fatal(err)
	}
}
