package redis_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"lostreply/harness/internal/store/redis"
	"lostreply/harness/internal/store/storetest"
)

type bench struct {
	*storetest.Bench
	server *redis.Store
}

func open(t *testing.T) bench {
	b := storetest.New(t, redis.Kind, "redis: {}", "")
	stores, _ := b.Start(0, storetest.Plan{})
	return bench{b, stores["redis"].(*redis.Store)}
}

// do runs commands, whose words are separated by spaces.
func (b bench) do(commands ...string) {
	b.Helper()
	for _, command := range commands {
		_, err := b.server.Do(b.Context(), strings.Split(command, " ")...)
		b.Must(err)
	}
}

// Facts can read all kinds of values. Advance deletes the keys that expire.
func TestServer(t *testing.T) {
	b := open(t)
	b.do("RPUSH jobs a b", "HSET job name charge tries 1", "ZADD due 7 a",
		"SET lease mine PX 3600000", "SET key mine PX 7200000")
	reads := func(want string, command ...string) {
		t.Helper()
		table, err := b.server.Query(t.Context(), command...)
		b.Expect(fmt.Sprint(table.Columns, table.Rows, err), want)
	}
	reads("[llen] [[2]] <nil>", "LLEN", "jobs")
	reads("[lrange] [[a] [b]] <nil>", "lrange", "jobs", "0", "-1")
	reads("[name tries] [[charge 1]] <nil>", "HGETALL", "job")
	reads("[] [] <nil>", "HGETALL", "none")
	reads("[zrange zrange2] [[a 7]] <nil>", "ZRANGE", "due", "0", "-1", "WITHSCORES")
	reads("[get] [] <nil>", "GET", "none")
	b.do("BLPOP none 5.1") // by default, the client waits only 5 seconds for a reply
	reads("[] [] LPOP is not a read-only command that returns data", "LPOP", "jobs")
	b.Must(b.server.Advance(t.Context(), time.Hour))
	reads("[exists] [[1]] <nil>", "EXISTS", "lease", "key")
}

func TestAnEvictionIsNoWorkersDel(t *testing.T) {
	b := open(t)
	b.do("SET lock a")
	_, err := b.server.Evict(t.Context(), []string{"lo*"})
	b.Must(err)
	b.do("SET lock b", "DEL lock")
	effects, err := b.server.Effects(t.Context(), 0)
	var verbs []string
	for _, e := range effects {
		verbs = append(verbs, e.Verb)
	}
	b.Expect(fmt.Sprint(verbs, err), "[set evict set del] <nil>")
}

func TestEffects(t *testing.T) {
	b := open(t)
	b.do(
		"HSET job state new",
		"HSET job state new",
		"RPUSH list b a",
		"SADD set b a",
		"ZADD due 1.5 a",
		"XADD stream 1-1 k v",
		"SET bytes \xff",
		"EXPIRE job 100",
		"GET bytes",
		"EVAL redis.call('LMOVE','list','done','LEFT','LEFT');redis.call('HSET','job','state','done') 0",
		"EVAL redis.call('SELECT',1);redis.call('SET','hidden','1') 0",
		"SET lease mine PX 20",
		"BLPOP none 0.05",
		"GET lease",
	)
	b.Expect(b.Effects(b.server, 0), `
		1 job() [null,{"state":"new"}]
		2 list() [null,["b","a"]]
		3 set() [null,["a","b"]]
		4 due() [null,{"a":"1.5"}]
		5 stream() [null,{"1-1":{"k":"v"}}]
		6 bytes() [null,"\\xff"]
		7 done() [null,["b"]]
		7 job() [{"state":"new"},{"state":"done"}]
		7 list() [["b","a"],["a"]]
		8 lease() [null,"mine"]
		9 lease() ["mine",null]`)
	b.do("DEL list set due stream bytes done", "FLUSHDB")
	b.Expect(b.Effects(b.server, 10), `11 job() [{"state":"done"},null]`)
}

func TestEffectsAreIncompleteAfterARewrite(t *testing.T) {
	b := open(t)
	b.do("SET a 1", "BGREWRITEAOF", "SET b 1")
	if got := b.Effects(b.server, 0); !strings.Contains(got, "incomplete: ") {
		t.Errorf("the effects are %s", got)
	}
}
