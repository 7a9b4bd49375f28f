package run

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/proxy"
	"lostreply/harness/sandbox/network"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/scenario"
	"lostreply/harness/store/redis"
)

// redisServer is the Redis server of one run of a scenario.
type redisServer struct {
	*redis.Server
	state redis.Wire // state that its connections share
}

// openRedis starts a Redis server for a run. It returns nil if the system has none.
func (shared *Shared) openRedis(ctx context.Context, s *scenario.Scenario, run string) (*redisServer, error) {
	if s.System.Redis == nil {
		return nil, nil
	}
	server, err := redis.Start(ctx, redis.Options{
		Marker: process.Marker(shared.runID, run+":"+scenario.RedisName, 1), Keeper: shared.keeper,
		Durable: s.NeedsServerFor(scenario.RedisName),
	})
	if err != nil {
		return nil, err
	}
	return &redisServer{Server: server}, nil
}

// serve connects a client to the server. If the server is down, serve refuses the client.
func (r *redisServer) serve(listener *proxy.Listener, client net.Conn) {
	server, err := r.Dial(context.Background())
	if err != nil {
		network.Reset(client)
		return
	}
	listener.Serve(client, server, r.state.Connection())
}

// openProxy connects the worker to Redis, and to other programs that don't speak HTTP.
func (w *Worker) openProxy() error {
	fx := w.fixture
	w.redis = fx.redis
	return w.startProxy(fx.context, proxy.Config{
		Worker: w.Name, Incarnation: w.Incarnation, Gate: fx.gate, Named: fx.scenario.Labels(),
	}, w.values)
}

// startProxy creates r.proxy, and adds the address of Redis to values.
func (r *router) startProxy(ctx context.Context, config proxy.Config, values placeholders) error {
	r.proxy = proxy.New(ctx, config)
	if r.redis == nil {
		return nil
	}
	address, err := r.network.Serve(scenario.RedisName, redis.Port, func(client net.Conn) {
		go r.redis.serve(r.proxy, client) // Serve must not block: it would delay the next connection
	})
	if err != nil {
		return err
	}
	values[scenario.RedisName+".url"] = "redis://" + address
	values[scenario.RedisName+".host"], values[scenario.RedisName+".port"], err = net.SplitHostPort(address)
	return err
}

// Redis returns the system's Redis server. The loader has checked that there is one.
func (fx *Fixture) Redis() *redis.Server { return fx.redis.Server }

// AdvanceRedis makes all keys of Redis expire earlier by this time. Without Redis, it does nothing.
func (fx *Fixture) AdvanceRedis(ctx context.Context, by time.Duration) error {
	if fx.redis == nil {
		return nil
	}
	if err := fx.redis.Advance(ctx, by); err != nil {
		return fmt.Errorf("expire Redis keys: %w", err)
	}
	return nil
}

// catchUpRedis waits until Redis has replied to all requests so far, if it is up.
func (fx *Fixture) catchUpRedis(ctx context.Context) error {
	if fx.redis == nil || !fx.redis.IsUp() {
		return nil
	}
	return fx.redis.CatchUp(ctx)
}

// Key is one key of Redis, with its value.
type Key struct {
	Name         string
	CountCommand string // the command that counts its items; empty for a string
	Value        check.Table
}

// commandsByType has the commands that read and count the values of each type.
var commandsByType = map[string]struct{ read, count string }{
	"string": {"GET", ""}, "list": {"LRANGE", "LLEN"}, "set": {"SMEMBERS", "SCARD"}, "zset": {"ZRANGE", "ZCARD"},
	"stream": {"XRANGE", "XLEN"},
}

// RedisKeys returns Redis keys with their values, sorted by name. The argument limit is the maximum number of keys, and
// also of items in each list, sorted set or stream. Hashes are left out: they usually hold the details of a job, and
// the other keys refer to them.
func (fx *Fixture) RedisKeys(ctx context.Context, limit int) ([]Key, error) {
	if fx.redis == nil {
		return nil, nil
	}
	names, err := fx.redis.Read(ctx, "KEYS", "*")
	if err != nil {
		return nil, err
	}
	var keys []Key
	for _, row := range names.Rows {
		name := fmt.Sprint(row[0])
		kind, err := fx.redis.Do(ctx, "TYPE", name)
		if err != nil {
			return nil, err
		}
		commands, known := commandsByType[fmt.Sprint(kind)]
		if !known || len(keys) == limit {
			continue
		}
		command := []string{commands.read, name}
		switch commands.read {
		case "LRANGE", "ZRANGE":
			command = append(command, "0", fmt.Sprint(limit-1))
		case "XRANGE":
			command = append(command, "-", "+", "COUNT", fmt.Sprint(limit))
		}
		value, err := fx.redis.Read(ctx, command...)
		if err != nil {
			return nil, err
		}
		keys = append(keys, Key{Name: name, CountCommand: commands.count, Value: value})
	}
	slices.SortFunc(keys, func(a, b Key) int { return strings.Compare(a.Name, b.Name) })
	return keys, nil
}
