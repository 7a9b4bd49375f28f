// Package all is the registry of store implementations. Its conformance test checks each against the contracts in
// package store.
package all

import (
	"os"
	"slices"

	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/kafka"
	"lostreply/harness/internal/store/mongodb"
	"lostreply/harness/internal/store/mysql"
	"lostreply/harness/internal/store/postgres"
	"lostreply/harness/internal/store/rabbitmq"
	"lostreply/harness/internal/store/redis"
	"lostreply/harness/internal/store/s3"
	"lostreply/harness/internal/store/sqlite"
	"lostreply/harness/internal/store/sqltext"
	"lostreply/harness/internal/store/sqs"
	"lostreply/harness/scenario"
)

// Kinds lists all store implementations, in the order in which protocol detection tries them.
var Kinds = register(
	postgres.Kind,
	mysql.Kind,
	sqlite.Kind,
	mongodb.Kind,
	redis.Kind,
	rabbitmq.Kind,
	kafka.Kind,
	sqs.Kind,
	s3.Kind,
)

func register(kinds ...*store.Kind) []*store.Kind {
	for _, kind := range kinds {
		scenario.StoreKinds = append(scenario.StoreKinds, kind.StoreKind)
	}
	return kinds
}

// KindOf returns the implementation of a store in system.yaml.
func KindOf(definition scenario.Store) *store.Kind { return Named(definition.Kind.Name) }

// Named returns the store implementation with this name, which must be in Kinds.
func Named(name string) *store.Kind {
	return Kinds[slices.IndexFunc(Kinds, func(kind *store.Kind) bool { return kind.Name == name })]
}

// ProtocolOf returns the protocol for a connection to another program of the system that does not speak HTTP.
func ProtocolOf(program string) proxy.Protocol {
	return proxy.Peer(program, proxy.Fallback(sqltext.CommandOf))
}

// Hides reports whether a program must not inherit the user's environment variable name, because it could conflict with
// the variables in given. For example, setting PGHOST hides PGSERVICE. See store.Kind.Hides.
func Hides(given map[string]string, name string) bool {
	return slices.ContainsFunc(Kinds, func(kind *store.Kind) bool {
		return kind.Hides != nil && kind.Hides(given, name)
	})
}

// ALPN returns the names by which clients ask for the stores' protocols in a TLS handshake.
func ALPN() (names []string) {
	for _, kind := range Kinds {
		names = append(names, kind.ALPN...)
	}
	return names
}

// Settings returns the names and values of the environment variables in store.Kind.Settings that are set.
func Settings() map[string]string {
	values := map[string]string{}
	for _, kind := range Kinds {
		for _, name := range kind.Settings {
			if value := os.Getenv(name); value != "" {
				values[name] = value
			}
		}
	}
	return values
}
