package run

import (
	"context"
	"fmt"
	"os"
	"strings"

	"lostreply/harness/scenario"
	"lostreply/harness/store/postgres/cluster"
)

// connectionsPerScenario is how many connections one scenario may need: for a dozen workers or a pool, and for
// lostreply.
const connectionsPerScenario = 24

// sharedPostgres has the shared server of one PostgreSQL version, and what it needs.
type sharedPostgres struct {
	binaries *once[cluster.Binaries]
	server   *once[*cluster.Server]
}

// postgres returns the PostgreSQL for a system's databases. That is the version in system.yaml, unless the user has
// named a folder with PostgreSQL's programs.
func (shared *Shared) postgres(system *scenario.System) *sharedPostgres {
	major := system.Postgres
	if os.Getenv(cluster.DirectoryVariable) != "" {
		major = 0
	}
	shared.mutex.Lock()
	defer shared.mutex.Unlock()
	if shared.servers[major] == nil {
		shared.servers[major] = shared.newPostgres(major)
	}
	return shared.servers[major]
}

func (shared *Shared) newPostgres(major int) *sharedPostgres {
	pg := &sharedPostgres{}
	pg.binaries = newOnce(func(ctx context.Context) (cluster.Binaries, error) {
		return shared.findPostgres(ctx, major)
	})
	pg.server = newOnce(func(ctx context.Context) (*cluster.Server, error) {
		server, err := pg.start(ctx, connectionsPerScenario*shared.options.Parallel)
		if err == nil {
			shared.onClose(server.Close)
		}
		return server, err
	})
	return pg
}

// serverFor returns the server that a system's scenarios share. It logs a line if the server has another version than
// system.yaml says.
func (shared *Shared) serverFor(ctx context.Context, system *scenario.System) (*cluster.Server, error) {
	server, err := shared.postgres(system).server.get(ctx)
	if err == nil && system.Postgres != 0 &&
		!strings.HasPrefix(server.Describe(), fmt.Sprintf("PostgreSQL %d", system.Postgres)) {
		shared.options.Log(fmt.Sprintf("%s asks for PostgreSQL %d, but this run uses %s",
			system.File, system.Postgres, server.Describe()))
	}
	return server, err
}

// findPostgres finds the programs of PostgreSQL. It also ends servers that killed runs have left behind.
func (shared *Shared) findPostgres(ctx context.Context, major int) (cluster.Binaries, error) {
	binaries, err := cluster.Provision(ctx, cluster.Options{
		Major: major, Directory: os.Getenv(cluster.DirectoryVariable), CacheDir: shared.cache,
		Log: shared.options.Log,
	})
	if err != nil {
		return cluster.Binaries{}, err
	}
	shared.onClose(func(context.Context) error { binaries.MarkUsed(); return nil })
	return binaries, cluster.SweepStale(ctx)
}

// start starts a new server that allows at least this many connections.
func (pg *sharedPostgres) start(ctx context.Context, connections int) (*cluster.Server, error) {
	binaries, err := pg.binaries.get(ctx)
	if err != nil {
		return nil, err
	}
	return cluster.Start(ctx, binaries, connections)
}
