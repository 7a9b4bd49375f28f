package wire_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/store/postgres/wire"
	"lostreply/harness/network"
	"lostreply/harness/postgrestest"
	"lostreply/harness/realtime"
)

func TestMain(m *testing.M) {
	postgrestest.Main(m)
}

// patience is the timeout for every wait. Only a failing test reaches it.
const patience = time.Minute

// breakpoints is a policy that holds the events at these addresses.
type breakpoints map[fault.Address]*fault.Breakpoint

func addressOf(name string, nth int, phase history.Phase) fault.Address {
	return fault.Address{WorkerID: history.WorkerID{Worker: "a", Incarnation: 1}, Event: name, Nth: nth, Phase: phase}
}

func (h breakpoints) Decide(e history.Event) *fault.Breakpoint {
	if len(h) == 0 {
		return nil
	}
	for _, address := range fault.AddressesOf(e) {
		if breakpoint := h[address]; breakpoint != nil {
			return breakpoint
		}
	}
	return nil
}

// bench is a listener under test, with its gate and a new database.
type bench struct {
	*wire.Listener
	gate     *fault.Gate
	ctx      context.Context
	database string
	address  string    // the listener's, as host:port
	harness  *pgx.Conn // a connection that does not go through the proxy
}

// open creates a bench. Cleanup closes the listener as if the worker had died.
func open(t testing.TB, policy fault.Policy, change ...func(*wire.Config)) *bench {
	t.Helper()
	ctx, cancel := realtime.WithDeadline(context.Background(), patience)
	t.Cleanup(cancel)
	if policy == nil {
		policy = breakpoints{}
	}
	server := postgrestest.Start(t)
	url := postgrestest.Database(t, "")
	harness := postgrestest.Connect(t, url)
	terminator := postgrestest.Connect(t, url)
	asker, asks := postgrestest.Connect(t, url), sync.Mutex{}
	b := &bench{gate: fault.New(policy), ctx: ctx, harness: harness,
		database: harness.Config().Database}
	config := wire.Config{
		Worker: "a", Incarnation: 1, Dial: server.Dial, Gate: b.gate,
		Login:    wire.Login{Database: b.database, User: harness.Config().User, AnyUser: true},
		Password: "the worker's own",
		Terminate: func(ctx context.Context, pid uint32, force bool) error {
			_, err := terminator.Exec(ctx, wire.TerminateSQL, pid, force)
			return err
		},
		Wrote: func(ctx context.Context, pid uint32, found, missed bool) (wrote bool, err error) {
			asks.Lock()
			defer asks.Unlock()
			err = asker.QueryRow(ctx, wire.WroteSQL, int32(pid), found, missed).Scan(&wrote)
			return wrote, err
		},
	}
	for _, edit := range change {
		edit(&config)
	}
	listener, err := wire.New(ctx, config)
	if err != nil {
		t.Fatal(err)
	}
	b.Listener = listener
	ports := &network.Shared{}
	t.Cleanup(ports.Close)
	if b.address, err = ports.Serve("", 0, listener.Serve); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		b.gate.MarkDead(history.WorkerID{Worker: "a", Incarnation: 1})
		if err := b.Close(ctx); err != nil {
			t.Error(err)
		}
	})
	return b
}

// url is the database's URL for the worker.
func (b *bench) url() string { return b.URL(b.address).String() + "?sslmode=disable" }

// connect opens a connection of the worker. It is closed when the test ends.
func (b *bench) connect(t testing.TB, options ...func(*pgx.ConnConfig)) *pgx.Conn {
	t.Helper()
	config, err := pgx.ParseConfig(b.url())
	if err != nil {
		t.Fatal(err)
	}
	for _, option := range options {
		option(config)
	}
	connection, err := pgx.ConnectConfig(b.ctx, config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = connection.Close(context.Background()) })
	return connection
}

func (b *bench) exec(t testing.TB, connection *pgx.Conn, sql string, arguments ...any) {
	t.Helper()
	if _, err := connection.Exec(b.ctx, sql, arguments...); err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
}

// value queries a number, bypassing the proxy.
func (b *bench) value(t testing.TB, sql string, arguments ...any) (number int) {
	t.Helper()
	if err := b.harness.QueryRow(b.ctx, sql, arguments...).Scan(&number); err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	return number
}

// until polls until a query returns true, bypassing the proxy.
func (b *bench) until(t testing.TB, sql string, arguments ...any) {
	t.Helper()
	err := realtime.Until(b.ctx, func(ctx context.Context) (held bool, err error) {
		err = b.harness.QueryRow(ctx, sql, arguments...).Scan(&held)
		return held, err
	})
	if err != nil {
		t.Fatalf("waiting for %s: %v", sql, err)
	}
}

// reached waits until an event is held, and returns it.
func (b *bench) reached(t testing.TB, breakpoint *fault.Breakpoint) history.Event {
	t.Helper()
	select {
	case <-breakpoint.Reached():
		return breakpoint.Event()
	case <-b.ctx.Done():
		t.Fatalf("the breakpoint was not reached; the events were\n%s", b.events())
	}
	panic("unreachable")
}

var (
	severing    = fault.Action{Name: "sever", Do: fault.Target.Sever}
	blackholing = fault.Action{Name: "blackhole", Do: fault.Target.Blackhole}
)

func failing(sqlState string) fault.Action {
	return fault.Action{Name: "fail", Do: func(held fault.Target) { held.Fail(sqlState) }}
}

func (b *bench) resolve(t testing.TB, breakpoint *fault.Breakpoint, does fault.Action) {
	t.Helper()
	if err := b.gate.Resolve(breakpoint, does); err != nil {
		t.Fatal(err)
	}
}

// events is the history, with a line for each event.
func (b *bench) events() string {
	text := ""
	for _, e := range b.gate.History().Events() {
		text += e.Detailed()
		if e.Idle {
			text += " idle"
		}
		text += "\n"
	}
	return text
}

// result waits for a value from another goroutine.
func result[T any](t testing.TB, b *bench, from <-chan T) T {
	t.Helper()
	select {
	case value := <-from:
		return value
	case <-b.ctx.Done():
		t.Fatalf("nothing came; the events were\n%s", b.events())
	}
	panic("unreachable")
}

// sqlState is the SQLSTATE of an error, or "" if it has none.
func sqlState(err error) string {
	if failure, ok := errors.AsType[*pgconn.PgError](err); ok {
		return failure.Code
	}
	return ""
}

// naming gives statements with this label the event name `change`.
func naming(label string) func(*wire.Config) {
	return func(c *wire.Config) { c.Events = []wire.NamedEvent{{Name: "change", Label: label}} }
}
