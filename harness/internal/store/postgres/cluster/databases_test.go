package cluster_test

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"lostreply/harness/internal/store/postgres/cluster"
	"lostreply/harness/internal/store/postgres/dbclock"
	"lostreply/harness/postgrestest"
)

// loadNote creates a table with one row.
func loadNote(ctx context.Context, conn *pgx.Conn) error {
	_, err := conn.Exec(ctx, "CREATE TABLE note (text text); INSERT INTO note VALUES ('as loaded')")
	return err
}

func databasesOf(t *testing.T, server *cluster.Server) []string {
	t.Helper()
	conn := postgrestest.Connect(t, server.ConnString("postgres"))
	rows, err := conn.Query(t.Context(), "SELECT datname FROM pg_database ORDER BY datname")
	if err != nil {
		t.Fatal(err)
	}
	names, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	return names
}

func notes(t *testing.T, conn *pgx.Conn) []string {
	t.Helper()
	rows, err := conn.Query(t.Context(), "SELECT text FROM note ORDER BY text")
	if err != nil {
		t.Fatal(err)
	}
	texts, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	return texts
}

// templateOn creates a template, and drops it when the test ends.
func templateOn(t *testing.T, server *cluster.Server, kind cluster.Clock) string {
	t.Helper()
	const template = "note"
	if err := server.Create(t.Context(), template, kind, loadNote); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Drop(context.Background(), template); err != nil {
			t.Error(err)
		}
	})
	return template
}

func TestClonesAreFreshAndIsolated(t *testing.T) {
	server := postgrestest.Start(t)
	template := templateOn(t, server, cluster.MovableClock)
	var making sync.WaitGroup
	for range 5 {
		making.Go(func() {
			name, err := server.Clone(t.Context(), template, template)
			if err != nil {
				t.Error(err)
				return
			}
			conn, err := pgx.Connect(t.Context(), server.ConnString(name))
			if err != nil {
				t.Error(err)
				return
			}
			var notes string
			err = conn.QueryRow(t.Context(),
				"INSERT INTO note VALUES ('mine') RETURNING (SELECT string_agg(text, ' ') FROM note)").Scan(&notes)
			if err != nil || notes != "as loaded" {
				t.Errorf("%s holds %q (%v)", name, notes, err)
			}
			if err := server.Drop(t.Context(), name); err != nil { // with the connection still open
				t.Error(err)
			}
			_ = conn.Close(t.Context())
		})
	}
	making.Wait()
	for _, name := range databasesOf(t, server) {
		if strings.HasPrefix(name, template+"_") {
			t.Errorf("%s is left", name)
		}
	}
}

func TestACloneOfADerivedTemplate(t *testing.T) {
	server := postgrestest.Start(t)
	template := templateOn(t, server, cluster.RealClock)
	if err := server.Derive(t.Context(), template, "derived", "UPDATE note SET text = 'derived'"); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ template, want string }{{"derived", "derived"}, {template, "as loaded"}} {
		name, err := server.Clone(t.Context(), c.template, "run")
		if err != nil {
			t.Fatal(err)
		}
		got := notes(t, postgrestest.Connect(t, server.ConnString(name)))
		if name != "run_1" || !slices.Equal(got, []string{c.want}) {
			t.Errorf("the clone %s of %s has %q", name, c.template, got)
		}
		if err := server.Drop(t.Context(), name); err != nil {
			t.Fatal(err)
		}
	}
	if err := server.Drop(t.Context(), "derived"); err != nil {
		t.Error(err)
	}
}

func TestAFailedLoadLeavesNoDatabase(t *testing.T) {
	server := postgrestest.Start(t)
	err := server.Create(t.Context(), "broken", cluster.MovableClock,
		func(ctx context.Context, conn *pgx.Conn) error {
			_, err := conn.Exec(ctx, "CREATE TABLE")
			return err
		})
	if err == nil || !strings.Contains(err.Error(), "syntax error") {
		t.Errorf("got %v", err)
	}
	if slices.Contains(databasesOf(t, server), "broken") {
		t.Error("the database is left")
	}
}

func TestRealClockInstallsNoMovableClock(t *testing.T) {
	server := postgrestest.Start(t)
	template := templateOn(t, server, cluster.RealClock)
	database, err := server.Clone(t.Context(), template, template)
	if err != nil {
		t.Fatal(err)
	}
	conn := postgrestest.Connect(t, server.ConnString(database))
	if err := dbclock.Advance(t.Context(), conn, time.Second); err == nil {
		t.Error("a clock was advanced where there is none")
	}
	if err := server.Drop(t.Context(), database); err != nil {
		t.Error(err)
	}
}
