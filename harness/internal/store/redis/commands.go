package redis

import (
	"cmp"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// commandKind is what a command does. Commands without a kind count as writes.
type commandKind int

const (
	_          commandKind = iota
	noEvent                // it is about the connection or the server
	reads                  // it changes no data, so it doesn't count as work
	writes                 // it changes something
	pops                   // it takes work if there is any
	blocks                 // it waits for work, and takes it
	runsScript             // it runs a script or a function
)

// commandKinds classifies Redis commands (https://redis.io/docs/latest/commands). PUBLISH counts as a read on purpose:
// Celery sends its heartbeats with it, and would otherwise never seem to be quiescent.
var commandKinds = indexByCommand(map[commandKind]string{
	noEvent: `acl asking auth client cluster command config debug discard echo function hello info latency memory module
		monitor multi ping psync quit readonly readwrite replconf reset role script select sentinel slowlog time unwatch
		wait waitaof watch`,
	reads: `bitcount bitpos dbsize dump exists expiretime geodist geohash geopos geosearch get getbit getrange hexists hget
		hgetall hkeys hlen hmget hrandfield hscan hstrlen hvals keys lastsave lcs lindex llen lpos lrange mget object
		pexpiretime pfcount pttl publish pubsub randomkey scan scard sdiff sinter sintercard sismember smembers smismember
		srandmember sscan strlen substr sunion ttl type xinfo xlen xpending xrange xread xrevrange zcard zcount zdiff zinter
		zintercard zlexcount zmscore zrandmember zrange zrangebylex zrangebyscore zrank zrevrange zrevrangebylex
		zrevrangebyscore zrevrank zscan zscore zunion`,
	writes: `append bitop copy decr decrby del expire expireat getdel getex getset hdel hincrby hincrbyfloat hmset hset
		hsetnx incr incrby incrbyfloat linsert lpush lpushx lrem lset ltrim mset msetnx persist pexpire pexpireat pfadd
		rename renamenx rpush rpushx sadd set setbit setex setnx setrange smove spublish srem unlink xack xadd xdel
		xtrim zadd zincrby zrem zremrangebylex zremrangebyrank zremrangebyscore`,
	pops:       `lmove lmpop lpop rpop rpoplpush spop xclaim xreadgroup zmpop zpopmax zpopmin`,
	blocks:     `blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin`,
	runsScript: `eval eval_ro evalsha evalsha_ro fcall fcall_ro`,
})

func indexByCommand(lists map[commandKind]string) map[string]commandKind {
	all := map[string]commandKind{}
	for kind, list := range lists {
		for name := range strings.FieldsSeq(list) {
			all[name] = kind
		}
	}
	return all
}

// loggedAs maps a command to the one with the same effect that Redis may write to its append-only file instead.
var loggedAs = map[string]string{
	"setex": "set", "psetex": "set", "setnx": "set", "getset": "set", "incrbyfloat": "set", "hincrbyfloat": "hset",
	"getdel": "del", "unlink": "del", "spop": "srem", "blpop": "lpop", "brpop": "rpop", "bzpopmin": "zpopmin",
	"bzpopmax": "zpopmax", "blmove": "lmove", "brpoplpush": "lmove", "rpoplpush": "lmove",
}

// loggedVerb returns the same name for a command and for its entry in the append-only file.
func loggedVerb(name string) string { return cmp.Or(loggedAs[name], name) }

// editsOf returns history.Operation.Edits for a command. rest has the arguments after the first.
func editsOf(name string, first []byte, rest wordReader) (edits []history.Command) {
	takesAnyKey := slices.Contains([]string{"del", "unlink", "blpop", "brpop", "bzpopmin", "bzpopmax"}, name)
	for key := first; key != nil && (edits == nil || takesAnyKey); key = rest.next() {
		edits = append(edits, history.Command{Verb: loggedVerb(name), Object: printable(string(key))})
	}
	return edits
}
