package redis_test

import (
	"fmt"
	"strings"
	"testing"

	"lostreply/harness/internal/proxy/proxytest"
	"lostreply/harness/internal/store/redis"
)

// command encodes a command in RESP.
func command(words ...string) string {
	text := fmt.Sprintf("*%d\r\n", len(words))
	for _, word := range words {
		text += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
	}
	return text
}

// dialogue has commands, Redis's replies, and the expected output of follow.
var dialogue = []struct{ name, sent, said, want string }{
	{"a list that has work", command("BLPOP", "jobs", "5"), "*2\r\n$4\r\njobs\r\n$1\r\n7\r\n", "blpop jobs waits"},
	{"a long key, which may hold a secret", command("GET", strings.Repeat("k", 101)), "$-1\r\n",
		"get " + strings.Repeat("k", 100) + "…"},
	{"a list that has none", command("BLPOP", "jobs", "5"), "*-1\r\n", "blpop jobs waits, empty"},
	{"a short poll, as Celery's", command("BRPOP", "a", "b", "1"), "*-1\r\n", "brpop a, empty"},
	{"a short poll at several lists", command("BLMPOP", "0.5", "1", "a", "LEFT"), "*-1\r\n", "blmpop 0.5, empty"},
	{"a short poll at a stream", command("XREAD", "BLOCK", "900", "STREAMS", "s", "$"), "*-1\r\n", "xread s, empty"},
	{
		"a stream without work, in RESP 3",
		command("XREADGROUP", "GROUP", "g", "c", "BLOCK", "0", "STREAMS", "s", ">"),
		"_\r\n",
		"xreadgroup s waits, empty",
	},
	{
		"a stream that is listened to",
		command("XREAD", "BLOCK", "0", "STREAMS", "s", "$"),
		"*-1\r\n",
		"xread s waits, empty",
	},
	{"a list that is polled", command("LPOP", "jobs"), "$-1\r\n", "lpop jobs, empty"},
	{"a key that is not there", command("GET", "a"), "$-1\r\n", "get a"},
	{"a lock that is free", command("SET", "l", "me", "NX", "PX", "9"), "+OK\r\n", "set l"},
	{"a lock that is taken", command("SET", "l", "me", "PX", "9", "nx"), "$-1\r\n", "set l, empty"},
	{"a lock that is taken, in the old way", command("SETNX", "l", "me"), ":0\r\n", "setnx l, empty"},
	{"a new key, whose old value is asked for", command("SET", "l", "me", "NX", "GET"), "$-1\r\n", "set l"},
	{"an error", command("INCR", "a"), "-WRONGTYPE no\r\n", "incr a, failed with WRONGTYPE"},
	{"a greeting", command("HELLO", "3"), "%1\r\n+a\r\n|1\r\n+t\r\n+x\r\n*1\r\n:1\r\n", "hello no-event"},
	{
		"a transaction",
		command("MULTI") + command("SET", "a", "1") + command("RPUSH", "b", "1") + command("EXEC"),
		"+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n+OK\r\n:1\r\n",
		"multi no-event; set no-event; rpush no-event; exec set rpush (set rpush exec)",
	},
	{"a transaction that came too late", command("MULTI") + command("SET", "a", "1") + command("EXEC"),
		"+OK\r\n+QUEUED\r\n*-1\r\n", "multi no-event; set no-event; exec set (set exec), failed with EXEC"},
	{
		"a subscriber",
		command("SUBSCRIBE", "a", "b") + command("PING"),
		"*3\r\n$9\r\nsubscribe\r\n$1\r\na\r\n:1\r\n*3\r\n$7\r\nmessage\r\n$1\r\na\r\n$1\r\nx\r\n*3\r\n$9\r\nsubscribe\r\n$1\r\nb\r\n:2\r\n" +
			"*2\r\n$4\r\npong\r\n$0\r\n\r\n",
		"pushed; subscribe a; ping no-event",
	},
	{
		"a subscriber whose next subscription the scenario lets fail",
		command("SUBSCRIBE", "a") + command("SUBSCRIBE", "b"),
		"*3\r\n$9\r\nsubscribe\r\n$1\r\na\r\n:1\r\n*2\r\n$4\r\npong\r\n$0\r\n\r\n",
		"subscribe a; subscribe b",
	},
	{
		"who has left all channels",
		command("SUBSCRIBE", "a", "b") + command("UNSUBSCRIBE") + command("LRANGE", "l", "0", "-1"),
		strings.Repeat(">3\r\n$9\r\nsubscribe\r\n$1\r\na\r\n:1\r\n", 2) +
			strings.Repeat(">3\r\n$11\r\nunsubscribe\r\n$1\r\na\r\n:1\r\n", 2) +
			"*1\r\n$7\r\nmessage\r\n",
		"subscribe a; unsubscribe no-event; lrange l",
	},
	{
		"BullMQ's scripts, by their hash too",
		command("EVAL", "--[[\n  Move next job to be processed to active, lock it", "1", "k") +
			command("EVALSHA", "8faccb8fa2abd46c8be2c8a37a5c2fe7a7f4f6d2", "1", "k"),
		"*4\r\n:0\r\n:0\r\n:0\r\n:0\r\n-NOSCRIPT no\r\n",
		"moveToActive k, empty; evalsha k, empty",
	},
	{
		"a script without a name",
		command("EVAL", `redis.call("HSET", KEYS[1]); redis.call('LPUSH', KEYS[2])`, "2", "k", "l"),
		":0\r\n",
		"script hset lpush k",
	},
	{
		"a script that says what it does",
		command("EVAL", "-- Reserves a seat for a guest.\nreturn 1", "0"),
		":0\r\n",
		"reserves a seat for",
	},
	{
		"a script with a license header",
		command("EVAL", "-- This file is a part of X.\n-- Copyright 2020\nredis.call('HSET', KEYS[1])", "1", "k"),
		":0\r\n",
		"script hset k",
	},
	{
		"a script whose first argument selects an operation",
		command("EVAL", `if ARGV[1] == "ack" then redis.call("SREM", KEYS[1]) end`, "1", "k", "ack"),
		":0\r\n",
		"script ack k",
	},
	{"a script that is no EXEC", command("EVAL", "-- Executes a job.\nreturn nil", "0"), "$-1\r\n", "executes a job"},
}

func TestRedisParsing(t *testing.T) {
	for _, each := range dialogue {
		for _, pieces := range []bool{false, true} { // all at once, or byte by byte
			got := proxytest.Follow(t, new(redis.Wire).Connection(), each.sent, each.said, pieces)
			if got != each.want {
				t.Errorf("%s: %s, want %s", each.name, got, each.want)
			}
		}
	}
}
