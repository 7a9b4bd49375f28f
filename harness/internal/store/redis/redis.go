// Package redis is the store for Redis and Valkey. Each run gets a new server.
//
//	server.go     starts and crashes it
//	setup.go      keeps the keys of setup programs
//	read.go       reads facts
//	effects.go    reads the changed keys from the append-only file
//	protocol.go   follows a worker's connection; resp.go, commands.go and scripts.go help it
//	ticks.go      slows down the server's periodic tick
package redis

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"sync"
	"time"

	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store"
	"lostreply/harness/scenario"
)

// Kind describes the Redis store.
var Kind = &store.Kind{
	StoreKind: &scenario.StoreKind{
		Name: "Redis", Key: scenario.RedisName, Doc: "A new Redis server for each scenario.", Noun: "Redis",
		Codes: true, ReadOnly: "READONLY", ReadFails: "BUSY", Fields: []string{"host", "port", "url"},
		Columns: columnsOf, KeepsSetup: true,
	},
	Images: []string{"dragonfly", "keydb", "redis", "redis-stack", "redis-stack-server", "valkey"},
	Ports:  []uint16{6379, 6380}, // without TLS, and with it
	Recognize: func(peek func(int) []byte) bool {
		first := peek(2) // a command is an array of at least one word
		return len(first) == 2 && first[0] == '*' && '1' <= first[1] && first[1] <= '9'
	},
	Environment: func(only *url.URL, _ string) map[string]string {
		if only == nil {
			return nil
		}
		return map[string]string{"REDIS_URL": only.String()}
	},
	Missing: func() error {
		_, err := find()
		return err
	},
	NewDriver: func(host store.Host) store.Driver { return &driver{host: host} },
}

// driver starts a new server for each run: that takes milliseconds. All are in one directory, and in one sandbox.
type driver struct {
	host store.Host

	mutex  sync.Mutex
	folder string // empty until a server is needed
	// dumps has the result of dumpScript after each setup, by store.Spec.SetupKey.
	dumps sync.Map
}

func (*driver) Prepare(context.Context, store.Spec) error { return nil }

func (d *driver) Start(ctx context.Context, spec store.Spec) (store.Store, error) {
	s, err := d.startEmpty(ctx, spec)
	if err != nil {
		return nil, err
	}
	if err := d.restore(ctx, s); err != nil {
		return nil, errors.Join(fmt.Errorf("restore the keys of the setup: %w", err), s.Close(ctx))
	}
	return s, nil
}

func (d *driver) startEmpty(ctx context.Context, spec store.Spec) (*Store, error) {
	options := Options{Marker: spec.Marker, Durable: spec.Effects || spec.Scenario.Crashes(spec.Name)}
	sandboxes, err := d.host.Sandboxes(ctx)
	if err == nil {
		options.Folder, err = d.makeFolder()
	}
	if err == nil {
		options.Host, err = sandboxes.Server(options.Folder, spec.Clock)
	}
	if err != nil {
		return nil, fmt.Errorf("prepare the sandbox for Redis: %w", err)
	}
	server, err := start(ctx, options)
	if err != nil {
		return nil, err
	}
	s := &Store{Server: server, spec: spec, wire: Wire{time: spec.Time}}
	if spec.Clock != nil {
		s.wire.ticker = &ticker{time: spec.Time, do: server.Do}
	}
	return s, nil
}

func (d *driver) makeFolder() (_ string, err error) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if d.folder == "" {
		if d.folder, err = os.MkdirTemp("", "lostreply-redis-"); err == nil {
			err = d.host.Keeper.WatchDirectory(d.folder)
		}
	}
	return d.folder, err
}

func (d *driver) Close(context.Context) error { return os.RemoveAll(d.folder) }

// Store is the Redis store of one run.
type Store struct {
	*Server
	spec   store.Spec
	wire   Wire
	replay replay
}

var _ interface {
	store.Store
	store.Clock
} = (*Store)(nil)

// Listen creates the proxy through which a worker reaches Redis.
func (s *Store) Listen(ctx context.Context, client store.Client) (store.Listener, error) {
	server := store.Upstream{
		Scheme:   "redis",
		Dial:     s.Dial,
		Protocol: func(string) proxy.Protocol { return s.wire.Connection() },
	}
	return store.Forward(ctx, s.spec, client, server), nil
}

// advanceScript reduces the time to live of every key. A key with no time left is deleted at once.
const advanceScript = `
for _, key in ipairs(redis.call('KEYS', '*')) do
	local left = redis.call('PTTL', key)
	if left >= 0 then redis.call('PEXPIRE', key, left - tonumber(ARGV[1])) end
end`

// Advance shortens the time to live of each key that has one, as if the time had passed.
func (s *Store) Advance(ctx context.Context, by time.Duration) error {
	if s.spec.Clock != nil {
		return nil
	}
	if _, err := s.Do(ctx, "EVAL", advanceScript, "0", fmt.Sprint(by.Milliseconds())); err != nil {
		return fmt.Errorf("expire Redis keys: %w", err)
	}
	return nil
}

// Close kills the server, and deletes its data.
func (s *Store) Close(ctx context.Context) error {
	return errors.Join(s.replay.close(ctx), s.Server.Close(ctx))
}

// Health implements store.Process.
func (s *Store) Health(ctx context.Context) error {
	return store.HealthOf(ctx, s.spec.Kind.Name, s.group, s.Dial)
}
