// Package postgrestest starts PostgreSQL for tests.
package postgrestest

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"lostreply/harness/internal/store/postgres/cluster"
	"lostreply/harness/internal/store/postgres/dbclock"
)

// shared is the server that all tests of a package use, because starting a server is slower than creating a database.
var shared struct {
	mutex     sync.Mutex
	server    *cluster.Server
	users     int               // how many tests use the server now; Main counts as one
	templates map[string]string // by schema file
}

// Main makes all tests of a package use one server: `func TestMain(m *testing.M) { postgrestest.Main(m) }`.
// Without Main, the server ends when no test uses it, and the next test starts another.
func Main(m *testing.M) {
	shared.mutex.Lock()
	shared.users++
	shared.mutex.Unlock()
	code := m.Run()
	if err := release(); err != nil {
		fmt.Fprintln(os.Stderr, "postgrestest:", err)
		code = 1
	}
	os.Exit(code)
}

// Binaries finds PostgreSQL's binaries, as a run does.
func Binaries(t testing.TB) cluster.Binaries {
	t.Helper()
	binaries, err := cluster.Provision(t.Context(), cluster.Options{
		Directory: os.Getenv(cluster.DirectoryVariable),
		Log:       func(line string) { t.Log(line) },
	})
	if err != nil {
		t.Fatal(err)
	}
	return binaries
}

// StartDedicated starts a server for this test alone, which may stop or crash it. The server ends with the test.
func StartDedicated(t testing.TB) *cluster.Server {
	t.Helper()
	server, err := cluster.Start(t.Context(), Binaries(t), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	return server
}

// Start returns the server that all tests of the package share, and starts it if necessary. A test that stops
// or crashes its server must use StartDedicated instead.
func Start(t testing.TB) *cluster.Server {
	t.Helper()
	shared.mutex.Lock()
	defer shared.mutex.Unlock()
	if shared.server == nil {
		if err := cluster.SweepStale(t.Context()); err != nil {
			t.Fatal(err)
		}
		server, err := cluster.Start(t.Context(), Binaries(t), nil)
		if err != nil {
			t.Fatal(err)
		}
		shared.server, shared.templates = server, map[string]string{}
	}
	shared.users++
	t.Cleanup(func() {
		if err := release(); err != nil {
			t.Error(err)
		}
	})
	return shared.server
}

// release ends the shared server if no other test uses it.
func release() error {
	shared.mutex.Lock()
	defer shared.mutex.Unlock()
	if shared.users--; shared.users > 0 || shared.server == nil {
		return nil
	}
	server := shared.server
	shared.server = nil
	return server.Close(context.Background())
}

// Database creates a database, loads schemaFile unless it is "", and returns the URL. AdvanceClock can advance its
// now(). The database is dropped when the test ends.
func Database(t testing.TB, schemaFile string) string {
	t.Helper()
	server := Start(t)
	source := template(t, server, schemaFile)
	database, err := server.Clone(t.Context(), source, source)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Drop(context.Background(), database); err != nil {
			t.Error(err)
		}
	})
	return server.ConnString(database)
}

// template is the name of the template with this schema. The first call for a schema makes it.
func template(t testing.TB, server *cluster.Server, schemaFile string) string {
	t.Helper()
	shared.mutex.Lock()
	defer shared.mutex.Unlock()
	if name, ok := shared.templates[schemaFile]; ok {
		return name
	}
	name := fmt.Sprintf("schema_%d", len(shared.templates))
	err := server.Create(t.Context(), name, cluster.MovableClock, func(ctx context.Context, conn *pgx.Conn) error {
		if schemaFile == "" {
			return nil
		}
		schema, err := os.ReadFile(schemaFile)
		if err != nil {
			return err
		}
		_, err = conn.Exec(ctx, string(schema), pgx.QueryExecModeSimpleProtocol)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	shared.templates[schemaFile] = name
	return name
}

// Connect opens a connection that is closed when the test ends.
func Connect(t testing.TB, url string) *pgx.Conn {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

// AdvanceClock moves the clock of conn's database forward, truncated to microseconds. An open transaction keeps its
// value of now().
func AdvanceClock(ctx context.Context, conn *pgx.Conn, by time.Duration) error {
	return dbclock.Advance(ctx, conn, by)
}
