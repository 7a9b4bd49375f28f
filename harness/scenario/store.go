package scenario

import (
	"slices"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// Store is a real server that keeps a system's state, whichever key of system.yaml asks for it. Only this file knows
// these keys. Steps call every store a database.
type Store struct {
	Name string
	Kind *StoreKind
	// Database has the settings. Those that a kind has no keys for are empty.
	Database
}

// StoreKind is what must be known about a kind of store to find mistakes in files.
type StoreKind struct {
	Name string
	// Noun is how a story calls it.
	Noun string
	// Fields are its placeholders: url stands for ${NAME.url}.
	Fields []string
	// SQL is true if its requests are SQL statements. Standby is true if a second server can take over.
	SQL, Standby bool
}

// The kinds of stores.
var (
	PostgresKind = &StoreKind{Name: "PostgreSQL", Noun: "the database", SQL: true, Standby: true,
		Fields: []string{"host", "name", "password", "port", "url", "user"}}
	RedisKind = &StoreKind{Name: "Redis", Noun: "Redis", Fields: []string{"host", "port", "url"}}
)

// redisName is the name of the system's Redis.
const redisName = "redis"

// Stores returns the system's stores.
func (s *System) Stores() []Store {
	var stores []Store
	for _, database := range s.Databases.Entries {
		stores = append(stores, Store{database.Name, PostgresKind, database.Value})
	}
	if s.Redis != nil {
		stores = append(stores, Store{redisName, RedisKind, Database{At: s.Redis.At, Places: s.Redis.Places}})
	}
	return stores
}

// StoreOf returns the store that a step means: the named one, or else the only database, or else the only store.
func (s *System) StoreOf(name yaml.Text) (store Store, found bool) {
	wanted, stores := s.DatabaseOf(name), s.Stores()
	for _, each := range stores {
		if each.Name == wanted || wanted == "" && len(stores) == 1 {
			return each, true
		}
	}
	return Store{}, false
}

// Store returns the store that a step means. It reports an unknown name, and a missing one if there is a choice.
func (p *Plan) Store(at yaml.Position, name yaml.Text) (store Store, found bool) {
	if store, found = p.System.StoreOf(name); !found {
		p.System.validateDatabaseName(p.problems, at, name)
	}
	return store, found
}

// HasStoreWithoutSQL reports whether the system has a store whose requests are not SQL statements.
func (s *System) HasStoreWithoutSQL() bool {
	return slices.ContainsFunc(s.Stores(), func(store Store) bool { return !store.Kind.SQL })
}

// QueryOf returns the store that a fact reads, and its query.
func (s *System) QueryOf(fact Fact) (store string, query []string) {
	if len(fact.Redis) > 0 {
		return redisName, fact.Redis
	}
	return s.DatabaseOf(fact.Database), []string{fact.SQL}
}

// Redis is the Redis server of a system.
type Redis struct {
	At     yaml.Position `key:"-"`
	Places Places        `key:"at" doc:"Its address. Needed unless its port is 6379 or 6380."`
}

// Command is a Redis command. A file gives one text, or a list of words if one of them has a space.
type Command []string

// DecodeStrict reads a text or a list of texts.
func (c *Command) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	words := decodeOneOrMany[string](dec, node)
	if len(words) == 1 {
		words = strings.Fields(words[0])
	}
	if len(words) == 0 {
		dec.Problem(node, "expected a Redis command, such as LLEN jobs")
	}
	*c = words
}

// StrictSchema describes a text or a list of texts.
func (Command) StrictSchema(*yaml.Generator) map[string]any { return oneOrMany() }

// validateStores reports a database with the name of another store.
func (s *System) validateStores(problems *problemList) {
	for _, store := range s.Stores()[s.Databases.Len():] {
		if _, taken := s.Databases.Get(store.Name); taken {
			problems.addf(store.At, "a database is called %s, too: give it another name", store.Name)
		}
	}
}
