package scenario

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"lostreply/harness/internal/items"
	"lostreply/harness/scenario/yaml"
)

// Store is a real stateful server of a system: a database, Redis, S3 or a broker. Only this file knows which keys of
// system.yaml declare stores. Steps call every store a database.
type Store struct {
	Name string
	Kind *StoreKind
	// Database contains the store's settings. Those that its kind does not support are empty.
	Database
}

// StoreKind describes the capabilities of a kind of store, such as PostgreSQL or Redis.
type StoreKind struct {
	Name string
	// Noun is the store's display name in reports.
	Noun string
	// Fields lists the store's placeholders, such as "url" for ${NAME.url}.
	Fields []string
	// SQL is true if the store's requests are SQL statements. Standby is true if it supports failover to a replica.
	SQL, Standby bool
	// ReadOnly and Deadlock are the store's error codes for these conditions. Deadlock is empty if its transactions
	// never block.
	ReadOnly, Deadlock string
	// ReadFails is the error code of an aborted read, as after a timeout. It is empty if the store has no reads.
	ReadFails string
	// LockTimeout is the code of an error that undoes only its statement, and leaves the transaction open; empty for
	// none.
	LockTimeout string
	// HoldInsert returns SQL that blocks the nth subsequent row of table (from 1) after its ID is allocated. The
	// statement prepare autocommits. The statement hold opens a transaction, and the insert resumes when that ends.
	// HoldInsert is nil if the store does not support this.
	HoldInsert func(table string, nth int) (prepare, hold string)
	// InsertWaits is a statement that fails unless such a row is blocked.
	InsertWaits string
	// Columns returns the names of the columns that the query of a fact has. It is nil, or returns nil, if only a run shows them.
	Columns func(query []string) []string
	// Codes is true if the store has error codes other than an SQLSTATE.
	Codes bool
	// Broker is true for a message broker. Rebalances is true if it may reassign a consumer's partitions at any time.
	// LosesTransient is true if a restart drops whatever is not marked as durable.
	Broker, Rebalances, LosesTransient bool
	// Embedded is true if the store is a file that programs open directly, like SQLite: see System.FileOf.
	Embedded bool
	// KeepsSetup is true if the store supports the setting Database.Setup.
	KeepsSetup bool
	// Superuser is true if the store supports the setting Database.Superuser.
	Superuser bool
	// A kind is declared in system.yaml either as a database whose Database.Server is Server, or by a top-level Key.
	// Key is then also the store's name, and Doc its description. Schemes lists the URL schemes of a database other
	// than PostgreSQL.
	Server, Key, Doc string
	Schemes          []string
}

// StoreKinds lists all kinds of stores. Importing package store/all registers them, as with database/sql drivers.
var StoreKinds []*StoreKind

// DatabaseServer is a StoreKind.Server, or empty for the default.
type DatabaseServer string

const defaultServer = "postgres"

// Valid returns the allowed values of a database's `server` key.
func (DatabaseServer) Valid() (servers []string) {
	for _, kind := range StoreKinds {
		if kind.Server != "" {
			servers = append(servers, kind.Server)
		}
	}
	return servers
}

// kind returns the database's StoreKind. For an invalid server, which the decoder has reported, it returns the default.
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

// Servers contains a system's singleton stores, such as Redis, by StoreKind.Key.
type Servers map[string]*Server

// Keys returns the keys of system.yaml that declare a singleton store, with their descriptions.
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
			stores = append(stores, Store{kind.Key, kind, Database{At: server.At, Places: server.Places, Setup: server.Setup}})
		}
	}
	return stores
}

// AddServer adds a singleton store by its StoreKind.Key, such as "redis". It returns false if the system already has
// it.
func (s *System) AddServer(key string) bool {
	if s.Servers[key] != nil {
		return false
	}
	servers := Servers{key: {}}
	maps.Copy(servers, s.Servers) // a copy of the system may share that map
	s.Servers = servers
	return true
}

// Routing returns a non-empty fingerprint of the stores, addresses and stubs that programs can reach. If it changes, a
// failed setup is worth retrying.
func (s *System) Routing() string {
	text := fmt.Sprint(s.Unidentified)
	for _, store := range s.Stores() {
		text += fmt.Sprint(store.Name, store.Places)
	}
	if s.IsDraft && len(s.Answers.Entries) > 0 { // a setup ends at a stubbed call that has no definition yet
		text += fmt.Sprint(s.CallNames())
	}
	return text
}

// DefaultOf returns the name of the default store of a kind: the only one without an address, or else the only one
// whose addresses name no database, or else the only one. It returns "" if there is none.
func (all Stores) DefaultOf(kind string) string {
	for _, isCandidate := range []func(Places) bool{
		func(places Places) bool { return len(places) == 0 },
		func(places Places) bool { return len(places) == 0 || places.HasDatabase("") },
		func(Places) bool { return true },
	} {
		isOther := func(store Store) bool { return store.Kind.Name != kind || !isCandidate(store.Places) }
		if stores := items.Without(all, isOther); len(stores) == 1 {
			return stores[0].Name
		}
	}
	return ""
}

// HasOwnURL reports whether the user's DATABASE_URL refers to one of the system's non-PostgreSQL databases.
func (s *System) HasOwnURL() bool {
	server := ServerAt(s.variables.Lookup("DATABASE_URL"))
	return server != "" && slices.ContainsFunc(s.Stores(), func(store Store) bool { return store.Server == server })
}

// Have reports whether there is a store of a kind, by the kind's name.
func (all Stores) Have(kind string) bool {
	return slices.ContainsFunc(all, func(store Store) bool { return store.Kind.Name == kind })
}

// StoreOf returns the store that a step refers to: the named one, or else the only database, or else the only store.
func (s *System) StoreOf(name yaml.Text) (store Store, found bool) {
	wanted, stores := s.DatabaseOf(name), s.Stores()
	for _, each := range stores {
		if each.Name == wanted || wanted == "" && len(stores) == 1 {
			return each, true
		}
	}
	return Store{}, false
}

// Store returns the store that a step refers to. It reports an unknown name, and a missing one if there is a choice.
func (p *Plan) Store(at yaml.Position, name yaml.Text) (store Store, found bool) {
	if store, found = p.System.StoreOf(name); !found {
		p.System.validateDatabaseName(p.problems, at, name)
	}
	return store, found
}

// Broker returns the named broker, or the only one if name is empty. It reports a problem if there is none, or if the
// choice is ambiguous.
func (p *Plan) Broker(at yaml.Position, name yaml.Text) Store {
	return p.System.Stores().broker(p.problems, at, name)
}

func (all Stores) broker(problems *problemList, at yaml.Position, name yaml.Text) Store {
	brokers := items.Filter(all, func(each Store) bool {
		return each.Kind.Broker && (name.Value == "" || each.Name == name.Value)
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

// NeedsServer reports a problem if the named store is embedded, and so has no server that the step could act on.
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

// QueryOf returns the name of the store that a query definition (fact) reads, and the SQL, command or queue name to
// pass to that store.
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
	Setup  []yaml.Text   `key:"setup" doc:"For Redis, programs that write its first keys, in order. Their time to live counts from the start of each run."`
}

// Command is a Redis command. A file gives one text, or a list of words if one of them has a space.
type Command []string

// DecodeStrict decodes a string or a list of strings.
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

// StrictSchema returns the JSON Schema for a string or a list of strings.
func (Command) StrictSchema(*yaml.Generator) map[string]any { return oneOrMany() }

// SetupPrograms returns the programs that the stores name under `setup`. Each comes once, and after those that precede it in
// any store's list.
func (s *System) SetupPrograms() (programs []string) {
	for _, store := range s.Stores() {
		end := len(programs)
		for _, name := range slices.Backward(store.Setup) {
			if known := slices.Index(programs, name.Value); known >= 0 {
				end = known
			} else {
				programs = slices.Insert(programs, end, name.Value)
			}
		}
	}
	return programs
}

// HasSetup reports whether the store names a program under `setup`.
func (s Store) HasSetup(program string) bool {
	return slices.Contains(Names(s.Setup).Values(), program)
}

// validateStores reports a database with the name of another store, and the errors of a singleton store's setup.
func validateStores(s *System, problems *problemList) {
	for _, store := range s.Stores()[len(s.Databases.Entries):] {
		if _, taken := yaml.Get(s.Databases, store.Name); taken {
			problems.addf(store.At, "a database is called %s, too: give it another name", store.Name)
		}
		if len(store.Setup) > 0 && !store.Kind.KeepsSetup {
			problems.addf(store.At, "%s keeps nothing of a setup: run that program in a `run` step", store.Kind.Name)
		}
		validateSetup(s, problems, store.Setup)
	}
}
