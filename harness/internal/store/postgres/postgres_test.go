package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/postgres"
	"lostreply/harness/internal/store/storetest"
	"lostreply/harness/internal/testinput"
	"lostreply/harness/realtime"
)

type bench struct{ *storetest.Bench }

func open(t *testing.T, keys, schema string) bench {
	return bench{storetest.New(t, postgres.Kind, keys, schema)}
}

const oneDatabase = "databases: {main: {schema: schema.sql}}"

// work runs statements as a worker does, one after the other.
func (b bench) work(in store.Store, statements ...string) {
	b.Helper()
	worker := b.Listen(in)
	conn, err := pgx.Connect(b.Context(), worker.URL)
	b.Must(err)
	for _, statement := range statements {
		if _, err := conn.Exec(b.Context(), statement); err != nil {
			b.Errorf("%s: %v", statement, err)
		}
	}
	b.Must(conn.Close(b.Context()))
	b.Must(worker.Close(b.Context()))
}

func (b bench) value(in store.Store, sql string) string {
	b.Helper()
	table, err := in.Query(b.Context(), sql)
	b.Must(err)
	return fmt.Sprint(table.Rows[0][0])
}

func TestEachRunHasTheSameDatabaseNames(t *testing.T) {
	b := open(t, "databases: {main: {schema: schema.sql}, twin: {schema: schema.sql}}", "create table note (n int)")
	var first [2]string
	for run, slot := range []int{0, 0, 1} {
		stores, end := b.Start(slot, storetest.Plan{})
		const sql = "select current_database()"
		names := [2]string{b.value(stores["main"], sql), b.value(stores["twin"], sql)}
		if run == 0 {
			first = names
		}
		if names != first || names[0] == names[1] {
			t.Errorf("run %d has the databases %v, and the first had %v", run, names, first)
		}
		end()
	}
}

func TestEffects(t *testing.T) {
	b := open(t, oneDatabase, `
		create table bare (n int);
		insert into bare select generate_series(1, 5000);
		create table typed (b int, a text, paid bool, amount numeric, doc jsonb, at timestamptz, list int[],
			primary key (a, b) include (paid));
		create schema shop;
		create table shop.job (id int primary key, state text) partition by range (id);
		create table shop.low partition of shop.job for values from (0) to (10);`)
	for _, each := range []struct{ name, statements, want string }{
		{"a table without a key", "update bare set n = 0 where n = 4000 | delete from bare where n = 2", `
			1 bare() [{"n":4000},{"n":0}]
			2 bare() [{"n":2},null]`},
		{"types", `insert into typed values (1, 'x', true, 9007199254740993.10, '{"k": [1]}', '2030-01-02', '{1,2}'),
			(2, 'x', null, 'NaN', null, null, null)`, `
			1 typed(x, 1) [null,{"a":"x","amount":9007199254740993.10,"at":"2030-01-02 00:00:00+00","b":1,"doc":{"k":[1]},` +
			`"list":"{1,2}","paid":true}]
			1 typed(x, 2) [null,{"a":"x","amount":"NaN","at":null,"b":2,"doc":null,"list":null,"paid":null}]`},
		{"only what is committed", "begin | insert into bare values (-1) | rollback | begin | insert into bare values (-2) | " +
			"savepoint s | insert into bare values (-3) | rollback to s | commit | begin | insert into bare values (-4)",
			`1 bare() [null,{"n":-2}]`},
		{"a write inside a function", "do 'begin insert into bare values (-1); end'", `1 bare() [null,{"n":-1}]`},
		{"a commit that does not wait", "set synchronous_commit = off | insert into bare values (-1)",
			`1 bare() [null,{"n":-1}]`},
		{"partitions, and truncate", "insert into shop.job values (1, 'new') | truncate shop.low, bare", `
			1 shop.job(1) [null,{"id":1,"state":"new"}]
			2 shop.job(1) [{"id":1,"state":"new"},null]
			2 shop.job() ["all rows",null]
			2 bare() ["all rows",null]`},
		{"truncate after changes", "insert into bare values (-1), (-1), (-2); update bare set n = -3 where n = -2 | truncate bare", `
			1 bare() [null,{"n":-1}]
			1 bare() [null,{"n":-1}]
			1 bare() [null,{"n":-2}]
			1 bare() [{"n":-2},{"n":-3}]
			2 bare() [{"n":-1},null]
			2 bare() [{"n":-1},null]
			2 bare() [{"n":-3},null]
			2 bare() ["all rows",null]`},
		{"odd keys", "create table pair (a text, b text, primary key (a, b)); insert into pair values ('a, b', 'c') | " +
			"update pair set a = 'a', b = 'b, c'", `
			1 pair("a, b", c) [null,{"a":"a, b","b":"c"}]
			2 pair("a, b", c) [{"a":"a, b","b":"c"},null]
			2 pair(a, "b, c") [null,{"a":"a","b":"b, c"}]`},
		{"tables that the worker makes", "create table own (n int); insert into own values (1); update own set n = 2 | " +
			"alter table own replica identity nothing, add m int | delete from own | drop table own | " +
			"create table copied as select 1 as n | create index concurrently on copied (n) | update copied set n = 2 | " +
			"create temporary table scratch as select 1 as n | update scratch set n = 2", `
			1 own() [null,{"n":1}]
			1 own() [{"n":1},{"n":2}]
			2 own() [{"m":null,"n":2},null]
			3 copied() [null,{"n":1}]
			4 copied() [{"n":1},{"n":2}]`},
		{"an unlogged table", "alter table bare set unlogged | delete from bare",
			"incomplete: PostgreSQL keeps no log of the unlogged table bare"},
	} {
		stores, end := b.Start(0, storetest.Plan{})
		b.work(stores["main"], strings.Split(each.statements, " | ")...)
		t.Log(each.name)
		b.Expect(b.Effects(stores["main"], 0), each.want)
		end()
	}
}

func TestEffectsHaveLargeValuesThatDidNotChange(t *testing.T) {
	b := open(t, oneDatabase, `create table doc (n int, body text); alter table doc alter body set storage external;
		insert into doc values (1, repeat('x', 100000))`)
	stores, _ := b.Start(0, storetest.Plan{})
	b.work(stores["main"], "update doc set n = 2")
	got := strings.ReplaceAll(b.Effects(stores["main"], 0), strings.Repeat("x", 100000), "LARGE")
	b.Expect(got, `1 doc() [{"body":"LARGE","n":1},{"body":"LARGE","n":2}]`)
}

// PostgreSQL 18 is strict about generated columns in tables that are published.
func TestGeneratedColumnsDoNotBreakAWorker(t *testing.T) {
	b := open(t, oneDatabase+"\npostgres: 18",
		"create table stored (n int, m int generated always as (n * 2) stored); insert into stored values (1)")
	stores, _ := b.Start(0, storetest.Plan{})
	if !strings.HasPrefix(b.value(stores["main"], "show server_version"), "18") {
		testinput.Skip(t, "the environment names another version")
	}
	b.work(stores["main"], "update stored set n = 2",
		"create table virtual (n int, m int generated always as (n * 2)); insert into virtual values (1)",
		"update virtual set n = 2")
	b.Expect(b.Effects(stores["main"], 0), `
		1 stored() [{"m":2,"n":1},{"m":4,"n":2}]
		2 virtual() [null,{"n":1}]
		incomplete: a table has a virtual column, so the log has no UPDATE or DELETE`)
}

// A scenario may end while a step's session still holds a lock.
func TestEffectsWaitForNoLock(t *testing.T) {
	b := open(t, oneDatabase, "create table note (id int primary key)")
	stores, _ := b.Start(0, storetest.Plan{})
	_, err := stores["main"].(store.Sessions).Exec(t.Context(), "held",
		"begin; insert into note values (1); commit; begin; lock table note")
	b.Must(err)
	b.Expect(b.Effects(stores["main"], 0), `1 note(1) [null,{"id":1}]`)
}

func TestPassingTimeIsNoEffect(t *testing.T) {
	b := open(t, oneDatabase, "create table lease as select now() as until")
	stores, _ := b.Start(0, storetest.Plan{})
	b.Must(stores["main"].(store.Clock).Advance(t.Context(), time.Hour))
	b.Expect(b.Effects(stores["main"], 0), "")
}

func TestAfterAFailoverTheEffectsAreThoseOfTheStandby(t *testing.T) {
	b := open(t, oneDatabase, "create table note (text text)")
	stores, _ := b.Start(0, storetest.Plan{Crashes: "main", Standby: true})
	main := stores["main"]
	b.work(main, "insert into note values ('kept')")
	b.Must(main.(store.Standby).Detach(t.Context()))
	b.work(main, "insert into note values ('lost')")
	b.Must(main.(store.Standby).Promote(t.Context()))
	b.work(main, "insert into note values ('new')")
	b.Expect(b.Effects(main, 0), `
		1 note() [null,{"text":"kept"}]
		2 note() [null,{"text":"new"}]`)
}

func TestEachSlotHasAServerThatIsUsedAgain(t *testing.T) {
	b, setups := open(t, "databases: {main: {setup: [migrate], superuser: true}, other: {}}", ""), 0
	b.Setup = func(target store.Store) error {
		setups++
		b.work(target, "create role reader", "create table letter (id int)")
		return nil
	}
	const (
		server = "select current_setting('data_directory')"
		roles  = "select string_agg(rolname, ' ' order by rolname) from pg_roles where oid >= 16384"
	)
	first, end := b.Start(0, storetest.Plan{})
	beside, _ := b.Start(1, storetest.Plan{})
	used := b.value(first["main"], server)
	if b.value(first["other"], server) != used || b.value(beside["main"], server) == used {
		t.Error("the databases of a run must share a server, and those of two slots must not")
	}
	b.Expect(b.value(beside["main"], roles), "postgres reader")
	b.work(first["main"], "insert into letter values (1)")
	end()

	second, end := b.Start(0, storetest.Plan{})
	b.Expect(b.value(second["main"], server), used)
	b.Expect(b.value(second["main"], "select count(*) from letter"), "0")
	b.work(second["main"], "create role intruder")
	end()

	third, _ := b.Start(0, storetest.Plan{Crashes: "other"})
	b.Must(third["other"].Crash(t.Context()))
	b.Expect(b.value(third["main"], roles), "postgres reader")
	if setups != 1 {
		t.Errorf("the setup program ran %d times", setups)
	}
}

// Two servers may give their backends the same process ids.
func TestSessionsDifferBetweenDatabases(t *testing.T) {
	b := open(t, "databases: {first: {}, second: {}}", "")
	stores, _ := b.Start(0, storetest.Plan{Crashes: "second"})
	worker := b.Listen(stores["second"])
	defer worker.Close(t.Context())
	var conns [2]*pgx.Conn
	for i := range conns {
		conn, err := pgx.Connect(t.Context(), worker.URL)
		b.Must(err)
		defer conn.Close(t.Context())
		conns[i] = conn
	}
	const lock = "select pg_advisory_lock(1)"
	_, err := conns[0].Exec(t.Context(), lock)
	b.Must(err)
	waiting := conns[1].PgConn().Exec(t.Context(), lock)
	var blockers map[uint32][]uint32
	ctx, cancel := realtime.WithDeadline(t.Context(), time.Minute)
	defer cancel()
	b.Must(realtime.Until(ctx, func(ctx context.Context) (_ bool, err error) {
		blockers, err = stores["second"].(store.Locks).Blockers(ctx, worker.Activity().Sessions)
		return len(blockers) > 0, err
	}))
	operations := worker.Gate.History().Operations
	holder, waiter := operations[0].Session, operations[1].Session
	b.Expect(fmt.Sprint(blockers), fmt.Sprintf("map[%d:[%d]]", waiter, holder))
	if conn, _ := worker.Connection(holder); conn == nil || holder == conns[0].PgConn().PID() {
		t.Errorf("session %d has no connection, or is only a process id", holder)
	}
	b.Must(errors.Join(conns[0].Close(t.Context()), waiting.Close()))
}

// A worker counts up in one database, and then in the other. At no moment is the second ahead, or two behind.
func TestSnapshotsAreOfOneMoment(t *testing.T) {
	b := open(t, "databases: {first: {schema: schema.sql}, second: {schema: schema.sql}}",
		"create table counter as select 0 as n")
	stores, _ := b.Start(0, storetest.Plan{})
	var conns []*pgx.Conn
	for _, name := range []string{"first", "second"} {
		worker := b.Listen(stores[name])
		conn, err := pgx.Connect(t.Context(), worker.URL)
		b.Must(err)
		conns = append(conns, conn)
		defer func() { _, _ = conn.Close(t.Context()), worker.Close(t.Context()) }()
	}
	ctx, stop := context.WithCancel(t.Context())
	var working sync.WaitGroup
	defer working.Wait()
	defer stop()
	working.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			if _, err := conns[i%2].Exec(t.Context(), "update counter set n = n + 1"); err != nil {
				t.Error(err)
				return
			}
		}
	})
	for count := int32(0); count < 1000 && !t.Failed(); {
		moment, err := store.SnapshotAll(t.Context(), stores)
		b.Must(err)
		read := func(name string) int32 {
			table, err := moment[name].Query(t.Context(), "select n from counter")
			b.Must(err)
			return table.Rows[0][0].(int32)
		}
		count = read("first")
		if _, err := moment["second"].Query(t.Context(), "select 1/0"); err == nil {
			t.Error("a query did not fail")
		}
		if second := read("second"); second != count && second != count-1 {
			t.Errorf("the first database is at %d, and the second at %d", count, second)
		}
		b.Must(moment.Close(t.Context()))
	}
}
