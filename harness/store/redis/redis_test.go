package redis_test

import (
	"fmt"
	"os"
	"testing"
	"time"

	"lostreply/harness/clock"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/store/redis"
)

func TestMain(m *testing.M) {
	process.KeeperMain()
	if err := process.BecomeSubreaper(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// Facts can read all kinds of values. Advance deletes the keys that expire, and the others survive a crash.
func TestServer(t *testing.T) {
	if _, err := redis.Find(); err != nil {
		t.Skip(err)
	}
	ctx, cancel := clock.WithDeadline(t.Context(), time.Minute)
	defer cancel()
	marker := process.Marker(t.Name(), fmt.Sprint(os.Getpid()), 1)
	server, err := redis.Start(ctx, redis.Options{Marker: marker, Durable: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := server.Close(ctx); err != nil {
			t.Error(err)
		}
	}()
	for _, command := range [][]any{
		{"RPUSH", "jobs", "a", "b"}, {"HSET", "job", "name", "charge", "tries", "1"}, {"ZADD", "due", "7", "a"},
		{"SET", "lease", "mine", "PX", "3600000"}, {"SET", "key", "mine", "PX", "7200000"},
	} {
		if _, err := server.Do(ctx, command...); err != nil {
			t.Fatal(command, err)
		}
	}
	reads := func(want string, command ...string) {
		t.Helper()
		table, err := server.Read(ctx, command...)
		if got := fmt.Sprint(table.Columns, table.Rows, err); got != want {
			t.Errorf("%v gives %s, want %s", command, got, want)
		}
	}
	reads("[llen] [[2]] <nil>", "LLEN", "jobs")
	reads("[lrange] [[a] [b]] <nil>", "lrange", "jobs", "0", "-1")
	reads("[name tries] [[charge 1]] <nil>", "HGETALL", "job")
	reads("[] [] <nil>", "HGETALL", "none")
	reads("[zrange zrange2] [[a 7]] <nil>", "ZRANGE", "due", "0", "-1", "WITHSCORES")
	reads("[get] [] <nil>", "GET", "none")
	if _, err := server.Do(ctx, "BLPOP", "none", "5.1"); err != nil { // by default, the client waits for 5 seconds
		t.Error("a reply that takes long:", err)
	}
	reads("[] [] LPOP is not a read-only command that returns data", "LPOP", "jobs")
	if err := server.Advance(ctx, time.Hour); err != nil {
		t.Fatal(err)
	}
	reads("[exists] [[1]] <nil>", "EXISTS", "lease", "key")
	if err := server.Crash(ctx); err != nil {
		t.Fatal(err)
	}
	if _, err := server.Do(ctx, "PING"); err == nil {
		t.Error("it answers after its crash")
	}
	if err := server.Restart(ctx); err != nil {
		t.Fatal(err)
	}
	reads("[llen] [[2]] <nil>", "LLEN", "jobs")
}
