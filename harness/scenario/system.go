package scenario

import (
	"path/filepath"

	"lostreply/harness/sandbox/secret"
	"lostreply/harness/scenario/yaml"
)

// How the databases' clock can run.
const (
	ClockFrozen = "frozen" // only `advance` moves it
	ClockMoving = "moving" // runs, and `advance` moves it further
	ClockReal   = "real"   // PostgreSQL's own clock, which `advance` can't move
)

// NewestPostgres is the newest version of PostgreSQL that lostreply can start.
const NewestPostgres = 18

// System is the content of a system.yaml: the programs, databases and services that are tested together.
type System struct {
	At        yaml.Position        `key:"-"`
	Name      yaml.Text            `key:"system,required" pattern:"^[A-Za-z0-9][A-Za-z0-9_.-]*$" doc:"The system's name."`
	Title     string               `key:"title" doc:"One line about the system."`
	Postgres  int                  `key:"postgres" min:"14" max:"18" doc:"The version of PostgreSQL, 14 to 18. Default: 16."`
	Clock     string               `key:"clock" enum:"frozen,moving,real" doc:"How the databases' clock runs. Default: moving."`
	Databases yaml.Map[Database]   `key:"databases" keys:"names" doc:"The databases. Each scenario gets new ones."`
	Redis     *Redis               `key:"redis" doc:"An empty Redis server for each scenario. {} is enough."`
	Services  yaml.Map[Service]    `key:"services" keys:"names" doc:"The services that the programs call."`
	Programs  yaml.Map[Program]    `key:"programs,required" keys:"names" doc:"The commands that steps can start."`
	Events    yaml.Map[NamedEvent] `key:"events" keys:"names" doc:"Your own names for SQL statements."`
	Facts     yaml.Map[Fact]       `key:"facts" doc:"Named queries for checks."`
	Evidence  string               `key:"evidence" doc:"Folder of the evidence. Default: evidence."`
	PreFix    yaml.Map[yaml.Text]  `key:"pre_fix" doc:"Maps a scenario to the variant that brings back the bug that it tests. Evidence is kept with and without the bug."`
	Install   *Install             `key:"install" doc:"Packages that lostreply installs."`
	Needs     *Needs               `key:"needs" doc:"What must already be installed."`
	Ignore    Places               `key:"ignore" doc:"Hosts whose calls are refused without failing the scenario."`
	Variants  yaml.Map[Variant]    `key:"variants" doc:"The system with other versions or settings."`

	// File is the path of the system file, and Folder is its folder.
	File   string `key:"-"`
	Folder string `key:"-"`

	decoded   bool       // the whole file could be decoded; see Plan.Decoded
	document  *yaml.Node // with its placeholders
	variables *Variables
	secrets   *secret.Set
}

// Database is one database of a system. Each scenario gets a new one, made from the schema.
type Database struct {
	At        yaml.Position `key:"-"`
	Schema    Names         `key:"schema" doc:"SQL files or dumps that make the tables, in order."`
	Setup     []yaml.Text   `key:"setup" doc:"Programs that make the tables, such as migrations, in order."`
	Ignore    []string      `key:"ignore" doc:"Statements that give no events, such as select 1."`
	Places    Places        `key:"at" doc:"Its address. Needed if a program uses several databases."`
	Superuser bool          `key:"superuser" doc:"Log in as a superuser, not as the database's owner."`
}

// Program is a command of a system. A running program is called a worker.
type Program struct {
	At        yaml.Position       `key:"-"`
	Build     *Build              `key:"build" doc:"How the program is built."`
	Command   []yaml.Text         `key:"command" one:"start" doc:"The program and its arguments."`
	Compose   yaml.Text           `key:"compose" one:"start" min:"1" doc:"FILE:SERVICE. Take the command and variables from a Docker Compose file."`
	Args      yaml.Map[Argument]  `key:"args" doc:"Arguments that a step can give."`
	Env       yaml.Map[yaml.Text] `key:"env" doc:"More environment variables."`
	Databases *[]yaml.Text        `key:"databases" doc:"The databases that it uses. Default: all."`
	Folder    yaml.Text           `key:"folder" doc:"Where it runs. Default: this file's folder."`
	Install   *Install            `key:"install" doc:"More packages for this program."`
	Needs     *Needs              `key:"needs" doc:"What only this program needs."`
	Ready     *Ready              `key:"ready" doc:"What the start step waits for. Default: nothing; for a sidecar, an open port."`
	Container *bool               `key:"container" doc:"Whether signals reach only its first process, as in a container. Default: true."`
	Host      Places              `key:"host" doc:"Where other programs call it, such as billing for http://billing:3000."`
	Sidecar   bool                `key:"sidecar" doc:"A helper that is not tested. It runs for the whole scenario. Its own queries and calls are not events."`

	// ComposeEnv has the variables of the Compose service. Env wins over them.
	ComposeEnv map[string]string `key:"-"`
}

// Build says how a program is built.
type Build struct {
	At yaml.Position `key:"-"`
	Go yaml.Text     `key:"go,required" doc:"Package for go build, from the module's root."`
}

// Argument is an argument of a program. A file gives its type, or a mapping.
type Argument struct {
	At       yaml.Position `key:"-"`
	Type     string        `key:"type,required" enum:"boolean,duration,integer,string" doc:"The argument's type."`
	Optional bool          `key:"optional" doc:"It may be left out."`
	Default  *yaml.Value   `key:"default" doc:"Its value when it is left out."`
}

// Ready says when a started worker is ready. Exactly one field is set.
type Ready struct {
	At    yaml.Position `key:"-"`
	Line  string        `key:"line" one:"sign" min:"1" doc:"Part of a line that it prints."`
	Event string        `key:"event" one:"sign" min:"1" doc:"An event of the worker."`
	HTTP  yaml.Text     `key:"http" one:"sign" min:"1" doc:"A URL that replies with 2xx."`
	// Listens works only in a private network.
	Listens bool `key:"listens" one:"sign" doc:"It listens on a port."`
}

// NamedEvent gives a name to certain statements.
type NamedEvent struct {
	At       yaml.Position        `key:"-"`
	Database yaml.Text            `key:"database" doc:"The database. Default: the only one."`
	Contains string               `key:"contains" doc:"Part of the statement. White space and case don't matter."`
	Label    string               `key:"label" doc:"Its verb and table, such as update orders, or only the verb."`
	Params   yaml.Map[yaml.Value] `key:"params" doc:"Values of its parameters: {\"1\": paid} for $1."`
}

// Fact is a query that checks use to read a database or Redis.
type Fact struct {
	At       yaml.Position `key:"-"`
	Database yaml.Text     `key:"database" doc:"The database. Default: the only one."`
	SQL      string        `key:"sql" one:"query" min:"1" doc:"The query. Use order by: rows are compared in order."`
	Redis    Command       `key:"redis" one:"query" doc:"A Redis command that reads, such as LLEN jobs."`
}

// OnlyDatabase returns the name of the only database, or an empty string if there are several or none.
func (s *System) OnlyDatabase() string {
	if names := s.Databases.Names(); len(names) == 1 {
		return names[0]
	}
	return ""
}

// DatabaseOf returns the database that a step means: the named one, or the only one.
func (s *System) DatabaseOf(name yaml.Text) string {
	if name.Value != "" {
		return name.Value
	}
	return s.OnlyDatabase()
}

// Path resolves a path in the system file, which is relative to the file's folder.
func (s *System) Path(relative string) string {
	if filepath.IsAbs(relative) {
		return relative
	}
	return filepath.Join(s.Folder, relative)
}

// The folders beside a system file that hold no scenarios.
const (
	mutationsFolder = "mutations"
	evidenceFolder  = "evidence"
)

// MutationsFolder returns the path of the folder with the system's mutations.
func (s *System) MutationsFolder() string {
	return s.Path(mutationsFolder)
}

// EvidenceFolder returns the path of the folder with the system's evidence.
func (s *System) EvidenceFolder() string {
	if s.Evidence != "" {
		return s.Path(s.Evidence)
	}
	return s.Path(evidenceFolder)
}
