package dbclock_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"lostreply/harness/store/postgres/dbclock"
	"lostreply/harness/store/postgres/postgrestest"
)

func TestMain(m *testing.M) { postgrestest.Main(m) }

func schemaFile(t *testing.T, schema string) string {
	t.Helper()
	path := t.TempDir() + "/schema.sql"
	if err := os.WriteFile(path, []byte(schema), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func instant(t *testing.T, conn *pgx.Conn, expression string) time.Time {
	t.Helper()
	var at time.Time
	if err := conn.QueryRow(t.Context(), "SELECT "+expression).Scan(&at); err != nil {
		t.Fatal(err)
	}
	return at
}

var functions = []string{"now()", "transaction_timestamp()", "statement_timestamp()",
	"clock_timestamp()", "pg_catalog.now()"}

func TestFrozenClockMovesOnlyOnAdvance(t *testing.T) {
	conn := postgrestest.Connect(t, postgrestest.Database(t, ""))
	if err := dbclock.Start(t.Context(), conn, dbclock.Frozen); err != nil {
		t.Fatal(err)
	}
	base := instant(t, conn, "now()")
	if off := time.Since(base).Abs(); off > time.Minute {
		t.Fatalf("the frozen instant is %s off the present", off)
	}
	for _, by := range []time.Duration{0, 3001 * time.Millisecond, time.Hour} {
		if err := dbclock.Advance(t.Context(), conn, by); err != nil {
			t.Fatal(err)
		}
		base = base.Add(by)
		for _, function := range functions {
			if got := instant(t, conn, function); !got.Equal(base) {
				t.Errorf("%s is %s, not %s", function, got, base)
			}
		}
	}
	if err := dbclock.Start(t.Context(), conn, dbclock.Moving); err != nil {
		t.Fatal(err)
	}
	if off := time.Since(instant(t, conn, "now()")).Abs(); off > time.Minute {
		t.Errorf("after a reset the clock is %s off", off)
	}
}

func TestAdvanceKeepsAnOpenTransactionsNow(t *testing.T) {
	url := postgrestest.Database(t, "")
	conn, mover := postgrestest.Connect(t, url), postgrestest.Connect(t, url)
	if err := dbclock.Start(t.Context(), conn, dbclock.Frozen); err != nil {
		t.Fatal(err)
	}
	tx, err := conn.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	begun := instant(t, conn, "now()")
	for range 3 {
		if err := dbclock.Advance(t.Context(), mover, time.Minute); err != nil {
			t.Fatal(err)
		}
	}
	if got := instant(t, conn, "now()"); !got.Equal(begun) {
		t.Errorf("now() moved by %s within a transaction", got.Sub(begun))
	}
	if got := instant(t, conn, "clock_timestamp()"); got.Sub(begun) != 3*time.Minute {
		t.Errorf("clock_timestamp() moved by %s, not three minutes", got.Sub(begun))
	}
	if err := tx.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := instant(t, conn, "now()"); got.Sub(begun) != 3*time.Minute {
		t.Errorf("the next transaction's now() is %s on, not three minutes", got.Sub(begun))
	}
}

func TestAnIndexIsStillUsed(t *testing.T) {
	conn := postgrestest.Connect(t, postgrestest.Database(t, schemaFile(t, `
		CREATE TABLE task (id int, due timestamptz);
		INSERT INTO task SELECT n, now() + n * interval '1 minute' FROM generate_series(-10, 10000) n;
		CREATE INDEX task_due ON task (due); ANALYZE task;`)))
	rows, err := conn.Query(t.Context(), "EXPLAIN SELECT id FROM task WHERE due <= now()")
	if err != nil {
		t.Fatal(err)
	}
	lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	plan := strings.Join(lines, "\n")
	if !strings.Contains(plan, "task_due") || !strings.Contains(plan, "Index Cond: (due <= now())") {
		t.Errorf("the plan does not use the index:\n%s", plan)
	}
}

func TestAgeMakesAllTimesInRowsOlder(t *testing.T) {
	conn := postgrestest.Connect(t, postgrestest.Database(t, schemaFile(t, `
		CREATE TABLE job (id int, taken_at timestamptz, due date, noted timestamp);
		INSERT INTO job VALUES (1, '2026-01-02 00:00Z', '2026-01-02', 'infinity'), (2, null, null, null);
		CREATE TABLE hour (at timestamptz PRIMARY KEY, seen timestamptz);
		INSERT INTO hour SELECT n * interval '1 hour' + timestamptz '2026-01-01 00:00Z', '2026-01-01 01:00Z'
		FROM generate_series(1, 9) n;
		CREATE TABLE log (at timestamptz, read timestamptz) PARTITION BY RANGE (at);
		CREATE TABLE log_january PARTITION OF log FOR VALUES FROM ('2026-01-01') TO ('2026-02-01');
		INSERT INTO log VALUES ('2026-01-01 12:00Z', '2026-01-01 12:00Z');
		CREATE TABLE own (id bigint PRIMARY KEY, ms bigint, seconds float8, iso text, python text, amount int, name text);
		INSERT INTO own SELECT floor(s * 1000), floor(s * 1000), s, '2026-01-02T03:04:05.678Z',
			'2026-01-02 03:04:05.678901+00:00', 4900, 'on 2026-01-02' FROM extract(epoch FROM now()) s;
		CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'the trigger ran'; END $$;
		CREATE TRIGGER refuse BEFORE UPDATE ON job FOR EACH ROW EXECUTE FUNCTION refuse();`)))
	if err := dbclock.Age(t.Context(), conn, 24*time.Hour); err != nil {
		t.Fatal(err)
	}
	for _, holds := range []string{
		"(SELECT (taken_at, due, noted) = ('2026-01-01 00:00Z', '2026-01-01', 'infinity') FROM job WHERE id = 1)",
		"(SELECT taken_at IS NULL FROM job WHERE id = 2)",
		"(SELECT min(at) = '2026-01-01 01:00Z' AND max(seen) = '2025-12-31 01:00Z' FROM hour)",
		"(SELECT (at, read) = ('2026-01-01 12:00Z', '2025-12-31 12:00Z') FROM log)",
		"(SELECT id - ms = 86400000 AND abs(ms - seconds * 1000) < 2 AND (amount, name) = (4900, 'on 2026-01-02') FROM own)",
		"(SELECT iso = '2026-01-01T03:04:05.678Z' AND python = '2026-01-01 03:04:05.678901+00:00' FROM own)",
		"current_setting('session_replication_role') = 'origin'",
	} {
		var does bool
		if err := conn.QueryRow(t.Context(), "SELECT "+holds).Scan(&does); err != nil || !does {
			t.Errorf("after a day this does not hold: %s (error %v)", holds, err)
		}
	}
}
