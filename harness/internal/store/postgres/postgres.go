// Package postgres is the store for PostgreSQL. Each database in system.yaml is one store.
//
//	driver.go      the servers, and the templates from which each run gets its databases
//	schema.go      loads SQL files into a template
//	database.go    a database during a run: crashes, the standby, lostreply's own sessions
//	query.go       reads facts
//	effects.go     reads the committed rows from the write-ahead log
//	sample.go      generates a sample job
//	listener.go    connects a worker, through package wire
//
// Package cluster finds PostgreSQL's programs and runs them. Package wire follows the protocol.
package postgres

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/postgres/cluster"
	"lostreply/harness/internal/store/postgres/wire"
	"lostreply/harness/scenario"
)

// Kind describes the PostgreSQL store.
var Kind = &store.Kind{
	StoreKind: &scenario.StoreKind{
		Name:        "PostgreSQL",
		Server:      "postgres",
		Noun:        "the database",
		SQL:         true,
		KeepsSetup:  true,
		Standby:     true,
		Superuser:   true,
		ReadOnly:    "25006",
		ReadFails:   "57014",
		Deadlock:    "40P01",
		HoldInsert:  holdInsert,
		InsertWaits: insertWaits,
		Fields:      []string{"host", "name", "password", "port", "url", "user"},
	},
	Ports:         []uint16{5432, 6432, 6543}, // the last two are those of poolers
	Images:        slices.Concat(plainImages, slices.Sorted(maps.Keys(extensions))),
	Helpers:       []string{"pgbouncer", "pgcat", "pgpool"},
	NameVariables: []string{"POSTGRES_DB", "POSTGRES_USER"},
	FromImage:     fromImage,
	ALPN:          []string{"postgresql"},
	Recognize:     func(peek func(int) []byte) bool { return wire.IsStartup(peek(wire.StartupHeaderSize)) },
	Requested:     wire.RequestedDatabase,
	Advice: func(place string) string {
		return fmt.Sprintf("add it to databases in system.yaml, or give one `at: %s`", place)
	},
	Environment: environment,
	Hides: func(given map[string]string, name string) bool {
		return given["PGHOST"] != "" && libpqVariable.MatchString(name)
	},
	Settings:  []string{cluster.DirectoryVariable},
	NewDriver: func(host store.Host) store.Driver { return &driver{host: host, versions: map[versionKey]*version{}} },
}

// holdInsert returns SQL that blocks the nth new row of table. prepare installs a trigger that waits for an advisory
// lock, and hold acquires that lock. It implements scenario.StoreKind.HoldInsert.
func holdInsert(table string, nth int) (prepare, hold string) {
	const trigger = `create sequence public.lostreply_inserts;
create function public.lostreply_hold() returns trigger language plpgsql security definer as $$ begin
  if nextval('public.lostreply_inserts') = %d then perform pg_advisory_xact_lock(7357, 1); end if;
  return null;
end $$;
do $$ declare target regclass; begin
  for target in select oid from pg_class where relname = '%s' and relkind in ('r', 'p') loop
    execute 'create trigger lostreply_hold after insert on ' || target ||
      ' for each row execute function public.lostreply_hold()';
  end loop;
end $$`
	name := strings.ReplaceAll(table[strings.LastIndex(table, ".")+1:], "'", "''")
	return fmt.Sprintf(trigger, nth, name), "begin; select pg_advisory_xact_lock(7357, 1)"
}

const insertWaits = `do $$ begin
  if not exists (select from pg_locks where locktype = 'advisory' and classid = 7357 and not granted
      and database = (select oid from pg_database where datname = current_database())) then
    raise 'no row waits';
  end if;
end $$`

var plainImages = []string{"pgautoupgrade", "postgres", "postgresql"}

// extensions contains the extension that an image adds, by the image's name.
var extensions = map[string]string{
	"paradedb":       "pg_search",
	"pgvecto-rs":     "vectors",
	"pgvector":       "pgvector",
	"postgis":        "PostGIS",
	"timescaledb":    "TimescaleDB",
	"timescaledb-ha": "TimescaleDB",
}

// majorVersion matches the version in tags such as 16.2-alpine, 16-3.4 and 2.14-pg16.
var majorVersion = regexp.MustCompile(`^(?:.*pg)?(9|1\d|2\d)\b`)

func fromImage(system *scenario.System, name, tag string) (version string, lacks []string) {
	const oldest = 14
	wanted := scenario.NewestPostgres
	if match := majorVersion.FindStringSubmatch(tag); match != nil {
		wanted, _ = strconv.Atoi(match[1])
	}
	system.Postgres = cmp.Or(system.Postgres, min(max(wanted, oldest), scenario.NewestPostgres))
	version = fmt.Sprint(" ", system.Postgres)
	if wanted != system.Postgres {
		version += fmt.Sprint(", in place of ", wanted)
	}
	if os.Getenv(cluster.DirectoryVariable) != "" {
		return ", from " + cluster.DirectoryVariable, nil
	}
	if !slices.Contains(plainImages, name) {
		lacks = []string{fmt.Sprintf("%s: install PostgreSQL with that, and name its bin folder in %s",
			cmp.Or(extensions[name], "what "+name+" adds"), cluster.DirectoryVariable)}
	}
	return version, lacks
}

// libpqVariable matches the variables of PostgreSQL's client library. It must not match a program's own, such as
// PG_URL.
var libpqVariable = regexp.MustCompile(`^PG[A-Z]+$`)

func environment(only *url.URL, authorityFile string) map[string]string {
	variables := map[string]string{"PGSSLMODE": "disable"} // a program that asks for TLS itself still gets it
	if authorityFile != "" {
		variables["PGSSLROOTCERT"] = authorityFile
	}
	if only == nil {
		return variables
	}
	variables["DATABASE_URL"], variables["PGHOST"], variables["PGPORT"] = only.String(), only.Hostname(), only.Port()
	variables["PGUSER"], variables["PGDATABASE"] = only.User.Username(), strings.TrimPrefix(only.Path, "/")
	if password, _ := only.User.Password(); password != "" {
		variables["PGPASSWORD"] = password
	}
	return variables
}
