package scenario

import (
	"cmp"
	"maps"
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
	// ReadOnly and Deadlock are its codes for these errors. Deadlock is empty if it has no transactions that wait.
	ReadOnly, Deadlock string
	// ReadFails is the code with which it gives up on a read, as after a timeout; empty if it has nothing to read.
	ReadFails string
	// LockTimeout is the code of an error that undoes only its statement, and leaves the transaction open; empty for none.
	LockTimeout string
	// HoldInsert returns statements that make an insert into a table wait when it has its id: the nth from then on, from
	// 1. Prepare commits by itself. Hold begins a transaction, and the insert goes on when that ends. It is nil if the
	// store can't do this.
	HoldInsert func(table string, nth int) (prepare, hold string)
	// Codes is true if its errors have codes other than an SQLSTATE.
	Codes bool
	// Broker is true if it has queues. Rebalances is true if it may take a consumer's messages away at any time, and Forgets if
	// its restart loses what is not marked as durable.
	Broker, Rebalances, Forgets bool
	// Embedded is true if it is a file that programs open themselves: see System.FileOf.
	Embedded bool
	// Superuser is true if it has Database.Superuser.
	Superuser bool
	// A kind has either Server, its value for Database.Server, or a Key of its own in system.yaml, which Doc describes. The
	// Key is also the store's name. Schemes begin the URLs of a database that is not of the default kind.
	Server, Key, Doc string
	Schemes          []string
}

// StoreKinds are all kinds of stores. Package store/all sets them when it is imported, as a driver of database/sql does.
var StoreKinds []*StoreKind

// DatabaseServer is a StoreKind.Server, or empty for the default.
type DatabaseServer string

const defaultServer = "postgres"

// Valid returns the values that a file may have.
func (DatabaseServer) Valid() (servers []string) {
	for _, kind := range StoreKinds {
		if kind.Server != "" {
			servers = append(servers, kind.Server)
		}
	}
	return servers
}

// kind is that of the default for an invalid server, which the decoder has reported.
func (d Database) kind() *StoreKind {
	index := func(server string) int {
		return slices.IndexFunc(StoreKinds, func(kind *StoreKind) bool { return server != "" && kind.Server == server })
	}
	if i := index(string(d.Server)); i >= 0 {
		return StoreKinds[i]
	}
	return StoreKinds[index(defaultServer)]
}

// NewDatabase returns a database of this kind.
func (k *StoreKind) NewDatabase() Database {
	if k.Server == defaultServer {
		return Database{}
	}
	return Database{Server: DatabaseServer(k.Server)}
}

// ServerAt returns the Database.Server for a URL, such as mysql+pymysql://db/shop.
func ServerAt(url string) DatabaseServer {
	for _, kind := range StoreKinds {
		if slices.ContainsFunc(kind.Schemes, func(scheme string) bool { return strings.HasPrefix(url, scheme) }) {
			return DatabaseServer(kind.Server)
		}
	}
	return ""
}

// RedisName is the name of the system's Redis.
const RedisName = "redis"

// Servers has the stores of which a system has at most one, by StoreKind.Key.
type Servers map[string]*Server

// Keys returns these keys of system.yaml.
func (Servers) Keys() (keys []yaml.Entry[string]) {
	for _, kind := range StoreKinds {
		if kind.Key != "" {
			keys = append(keys, yaml.Entry[string]{Name: kind.Key, Value: kind.Doc + " {} is enough."})
		}
	}
	return keys
}

// Stores are the stores of a system, its databases first.
type Stores []Store

// Stores returns the system's stores, in a new slice.
func (s *System) Stores() Stores {
	var stores Stores
	for _, database := range s.Databases.Entries {
		stores = append(stores, Store{database.Name, database.Value.kind(), database.Value})
	}
	for _, kind := range StoreKinds {
		if server := s.Servers[kind.Key]; server != nil {
			stores = append(stores, Store{kind.Key, kind, Database{At: server.At, Places: server.Places}})
		}
	}
	return stores
}

// AddServer gives a system the store with a StoreKind.Key. It returns false if the system has it already.
func (s *System) AddServer(key string) bool {
	if s.Servers[key] != nil {
		return false
	}
	servers := Servers{key: {}}
	maps.Copy(servers, s.Servers) // a copy of the system may share that map
	s.Servers = servers
	return true
}

// DefaultOf returns the name of the store that programs get if they don't say which of a kind they mean: the only one, or
// else the only one without an address. It is empty if there is none.
func (all Stores) DefaultOf(kind string) string {
	stores := slices.DeleteFunc(slices.Clone(all), func(store Store) bool { return store.Kind.Name != kind })
	if len(stores) > 1 {
		stores = slices.DeleteFunc(stores, func(store Store) bool { return len(store.Places) > 0 })
	}
	if len(stores) != 1 {
		return ""
	}
	return stores[0].Name
}

// HasOwnURL reports whether the user's DATABASE_URL leads to one of the databases that are not of the default kind.
func (s *System) HasOwnURL() bool {
	server := ServerAt(s.variables.Lookup("DATABASE_URL"))
	return server != "" && slices.ContainsFunc(s.Stores(), func(store Store) bool { return store.Server == server })
}

// Have reports whether there is a store of a kind, by the kind's name.
func (all Stores) Have(kind string) bool {
	return slices.ContainsFunc(all, func(store Store) bool { return store.Kind.Name == kind })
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

// Broker returns the broker that a step means: the named one, or else the only one. It reports it if there is none.
func (p *Plan) Broker(at yaml.Position, name yaml.Text) Store {
	return p.System.Stores().broker(p.problems, at, name)
}

func (all Stores) broker(problems *problemList, at yaml.Position, name yaml.Text) Store {
	brokers := slices.DeleteFunc(slices.Clone(all), func(each Store) bool {
		return !each.Kind.Broker || name.Value != "" && each.Name != name.Value
	})
	switch len(brokers) {
	case 0:
		problems.addf(
			at,
			"the system has no %s: add sqs: {}, kafka: {} or rabbitmq: {} to it",
			strings.TrimSpace("broker "+name.Value),
		)
		return Store{}
	case 1:
	default:
		problems.addf(at, "which broker? name %s or %s", brokers[0].Name, brokers[1].Name)
	}
	return brokers[0]
}

// NeedsServer reports a step that can't apply to a store, because that is only a file.
func (p *Plan) NeedsServer(at yaml.Position, name yaml.Text) {
	if store, found := p.System.StoreOf(name); found && store.Kind.Embedded {
		p.Problemf(at, "database %s is a file of %s, so it has no server that could fail: leave this step out",
			store.Name, store.Kind.Name)
	}
}

// FileOf returns the path of an embedded store.
func (s *System) FileOf(store Store) string { return s.Path(cmp.Or(store.File, store.Name+".sqlite3")) }

// HaveCodes reports whether there is a store whose errors have codes other than an SQLSTATE.
func (all Stores) HaveCodes() bool {
	return slices.ContainsFunc(all, func(store Store) bool { return store.Kind.Codes })
}

// takeOnlySQL reports whether the requests to all stores are SQL statements.
func (all Stores) takeOnlySQL() bool {
	return !slices.ContainsFunc(all, func(store Store) bool { return !store.Kind.SQL })
}

// QueryOf returns the store that a fact reads, and its query.
func (s *System) QueryOf(fact Fact) (store string, query []string) {
	if len(fact.Redis) > 0 {
		return RedisName, fact.Redis
	}
	if fact.Queue != "" {
		return s.Stores().broker(&problemList{}, fact.At, fact.Database).Name, []string{fact.Queue}
	}
	if fact.Query != "" {
		store, _ := s.StoreOf(fact.Database)
		return store.Name, []string{fact.Query}
	}
	return s.DatabaseOf(fact.Database), []string{fact.SQL}
}

// Server is a store of which a system has at most one, such as Redis.
type Server struct {
	At     yaml.Position `key:"-"`
	Places Places        `key:"at" doc:"Its address. Needed unless it has the usual port."`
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
func validateStores(s *System, problems *problemList) {
	for _, store := range s.Stores()[s.Databases.Len():] {
		if _, taken := s.Databases.Get(store.Name); taken {
			problems.addf(store.At, "a database is called %s, too: give it another name", store.Name)
		}
	}
}
