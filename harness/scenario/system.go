package scenario

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/compose"
	"lostreply/harness/internal/input"
	"lostreply/harness/internal/sandbox/secret"
	"lostreply/harness/scenario/yaml"
)

// NewestPostgres is the newest version of PostgreSQL that lostreply can start.
const NewestPostgres = 18

// System is the content of a system.yaml: the programs, databases and services that are tested together.
type System struct {
	At        yaml.Position      `key:"-"`
	Name      yaml.Text          `key:"system,required" pattern:"^[A-Za-z0-9][A-Za-z0-9_.-]*$" doc:"The system's name."`
	Title     string             `key:"title" doc:"One line about the system."`
	Postgres  int                `key:"postgres" min:"14" max:"18" doc:"The version of PostgreSQL, 14 to 18. Default: 16."`
	Clock     Clock              `key:"clock" doc:"How the clock of each run is set."`
	Compose   Strings            `key:"compose" doc:"The Compose files of the programs that are services. Each overrides those before it."`
	Images    Strings            `key:"images" doc:"Files from docker save, in which the images of these services are looked for first."`
	Databases yaml.Map[Database] `key:"databases" keys:"names" doc:"The databases. Each scenario gets new ones."`
	Servers   Servers
	Services  yaml.Map[Service]    `key:"services" keys:"names" doc:"The services that the programs call."`
	Webhooks  Strings              `key:"webhooks" doc:"Your programs' webhook endpoints, such as localhost:3000/webhooks/stripe. If the path does not name the sender, write SERVICE=ADDRESS."`
	Programs  yaml.Map[Program]    `key:"programs,required" keys:"names" doc:"The commands that steps can start."`
	Jobs      yaml.Map[Job]        `key:"jobs" keys:"names" doc:"The units of work that the step submit can submit."`
	Events    yaml.Map[NamedEvent] `key:"events" keys:"names" doc:"Your own names for SQL statements."`
	Facts     yaml.Map[Fact]       `key:"facts" doc:"Named queries for checks."`
	Evidence  string               `key:"evidence" doc:"The directory of the evidence files. Default: evidence."`
	PreFix    yaml.Map[yaml.Text]  `key:"pre_fix" doc:"Maps a scenario to the variant that brings back the bug that it tests. Evidence is kept with and without the bug."`
	Install   *Install             `key:"install" doc:"Packages that lostreply installs."`
	Needs     *Needs               `key:"needs" doc:"What must already be installed."`
	Ignore    Places               `key:"ignore" doc:"Hosts whose calls are refused without failing the scenario."`
	Variants  yaml.Map[Variant]    `key:"variants" doc:"The system with other versions or settings."`

	SafeWithoutSandbox bool `key:"safe_without_sandbox" doc:"The programs touch only what lostreply gives them, such as its addresses and its scratch directory. They may therefore run on a machine that allows no sandbox."`

	Invariants yaml.Map[Invariant] `key:"invariants" doc:"Properties that must hold in the final state of every run, by name."`

	// File is the path of the system file, and Folder is its directory.
	File   string `key:"-"`
	Folder string `key:"-"`
	// Unidentified lists the addresses at which `init` wants to learn the client's protocol. Connections to them are
	// accepted, and refused after their first bytes.
	Unidentified Places `key:"-"`
	// IsDraft is true if `init` adds the stores and services that a run lacks, and then repeats the run.
	IsDraft bool `key:"-"`
	// Answers has the values of `init --answer` by method and path. The system may still lack their calls.
	Answers yaml.Map[string] `key:"-"`

	decoded   bool       // the whole file could be decoded; see Plan.Decoded
	document  *yaml.Node // with its placeholders
	variables *Variables
	secrets   *secret.Set
}

// Database is one database of a system. Each scenario gets a new one, made from the schema.
type Database struct {
	At        yaml.Position  `key:"-"`
	Server    DatabaseServer `key:"server" doc:"Its kind. For mysql, MariaDB must be installed, and for mongodb, mongod. Default: postgres."`
	File      string         `key:"file" doc:"For sqlite, the file that your programs open. Default: NAME.sqlite3."`
	Schema    Names          `key:"schema" doc:"SQL files or dumps that create the tables, in order."`
	Setup     []yaml.Text    `key:"setup" doc:"Programs that create the tables, such as migrations, in order."`
	Ignore    []string       `key:"ignore" doc:"Statements that are not recorded as events, such as select 1."`
	Places    Places         `key:"at" doc:"Its address. Of several databases of one kind, all but one need it."`
	Replica   Places         `key:"replica" doc:"For PostgreSQL, the address of a read replica. It leads to the primary, except in a run that lets it lag."`
	Alias     string         `key:"alias" doc:"For PostgreSQL, a name that the schema may use, as in GRANT CONNECT ON DATABASE shop. Programs can connect by any name."`
	Superuser bool           `key:"superuser" doc:"Log in as a superuser, not as the database's owner."`
}

// Program is a command of a system. A running program is called a worker.
type Program struct {
	At          yaml.Position       `key:"-"`
	Build       *Build              `key:"build" doc:"How the program is built."`
	Command     []yaml.Text         `key:"command" doc:"The program and its arguments. A service needs none."`
	Service     yaml.Text           `key:"service" min:"1" doc:"A service of the Compose files. It runs with its image as its root, and gets none of your variables."`
	Args        yaml.Map[Argument]  `key:"args" doc:"Arguments that a step can give."`
	Env         yaml.Map[yaml.Text] `key:"env" doc:"More environment variables."`
	Databases   *[]yaml.Text        `key:"databases" doc:"The databases that it uses. Default: all."`
	Folder      yaml.Text           `key:"folder" doc:"The working directory. Default: this file's directory."`
	Install     *Install            `key:"install" doc:"More packages for this program."`
	Needs       *Needs              `key:"needs" doc:"What only this program needs."`
	Ready       *Ready              `key:"ready" doc:"What the start step waits for. Default: nothing; for a sidecar, an open port."`
	Container   *bool               `key:"container" doc:"Whether signals reach only its first process, as in a container. Default: true."`
	Host        Places              `key:"host" doc:"Where other programs call it, such as billing for http://billing:3000."`
	Resends     *int                `key:"resends" min:"0" doc:"Makes the program a client: after no response or a 5xx, lostreply retries its HTTP requests to other programs, at most this many times."`
	Grace       time.Duration       `key:"grace" min:"1" doc:"The time between SIGTERM and SIGKILL in a deployment. Default: 30s."`
	OneInstance bool                `key:"one_instance" doc:"It never runs twice at once, even during a deployment. No fault then starts a second instance."`
	Lease       time.Duration       `key:"lease" min:"1" doc:"After how long another worker may take over a job of this program. A hold for a rival then lasts at most half of that. The faults that expire a lease still outlast it."`
	Sidecar     bool                `key:"sidecar" doc:"A helper that is not tested. It runs for the whole scenario. Its own queries and calls are not events."`

	// Composed is what the Compose files say about Service; nil for a command.
	Composed *compose.Service `key:"-"`
}

// GracePeriod returns the time between SIGTERM and SIGKILL. The default is that of Kubernetes and Heroku.
func (p Program) GracePeriod() time.Duration { return cmp.Or(p.Grace, 30*time.Second) }

// Build says how a program is built.
type Build struct {
	At yaml.Position `key:"-"`
	Go yaml.Text     `key:"go,required" doc:"Package for go build, from the module's root."`
}

// Argument is an argument of a program. A file gives its type, or a mapping.
type Argument struct {
	At      yaml.Position `key:"-"`
	Type    string        `key:"type,required" enum:"boolean,duration,integer,string" doc:"The argument's type."`
	Default *yaml.Value   `key:"default" doc:"Its value when it is left out."`
}

// Ready says when a started worker is ready. Exactly one field is set.
type Ready struct {
	At    yaml.Position `key:"-"`
	Line  string        `key:"line" one:"sign" min:"1" doc:"Part of a line that it prints."`
	Event string        `key:"event" one:"sign" min:"1" doc:"An event of the worker."`
	HTTP  yaml.Text     `key:"http" one:"sign" min:"1" doc:"A URL that replies with 2xx."`
	// Listens works only in a private network.
	Listens bool `key:"listens" one:"sign" doc:"It listens on a port."`
	Port    int  `key:"port" one:"sign" min:"1" max:"65535" doc:"It accepts a connection on this port."`
}

// NamedEvent gives a name to certain statements.
type NamedEvent struct {
	At       yaml.Position        `key:"-"`
	Database yaml.Text            `key:"database" doc:"The database. Default: the only one."`
	Contains string               `key:"contains" doc:"Part of the statement. White space and case don't matter."`
	Label    string               `key:"label" doc:"Its verb and table, such as update orders, or only the verb."`
	Params   yaml.Map[yaml.Value] `key:"params" doc:"Values of its parameters: {\"1\": paid} for $1."`
}

// Fact is a query that checks use to read a store.
type Fact struct {
	At       yaml.Position `key:"-"`
	Database yaml.Text     `key:"database" doc:"The store. Default: the only one."`
	SQL      string        `key:"sql" one:"query" min:"1" doc:"The query. Use order by: rows are compared in order."`
	Redis    Command       `key:"redis" one:"query" doc:"A Redis command that reads, such as LLEN jobs. Its column is named after it: llen."`
	Query    string        `key:"query" one:"query" min:"1" doc:"For MongoDB, a command that reads, in JSON: {\"find\": \"orders\", \"$db\": \"shop\"}. For S3, BUCKET or BUCKET/PREFIX: each object is a row, with the columns key and text."`
	Queue    string        `key:"queue" one:"query" min:"1" doc:"A queue of the broker. Each message that is left there is a row, with the column body."`
}

// OnlyDatabase returns the name of the only database, or an empty string if there are several or none.
func (s *System) OnlyDatabase() string {
	if names := yaml.Names(s.Databases); len(names) == 1 {
		return names[0]
	}
	return ""
}

// DatabaseOf returns the database that a step refers to: the named one, or the only one.
func (s *System) DatabaseOf(name yaml.Text) string {
	if name.Value != "" {
		return name.Value
	}
	return s.OnlyDatabase()
}

// Path resolves a path in the system file, which is relative to the file's directory.
func (s *System) Path(relative string) string {
	if filepath.IsAbs(relative) {
		return relative
	}
	return filepath.Join(s.Folder, relative)
}

// Subdirectories next to system.yaml that contain no scenarios.
const (
	mutationsFolder = "mutations"
	evidenceFolder  = "evidence"
)

// MutationsFolder returns the path of the directory with the system's mutations.
func (s *System) MutationsFolder() string {
	return s.Path(mutationsFolder)
}

// EvidenceFolder returns the path of the directory with the system's evidence.
func (s *System) EvidenceFolder() string {
	if s.Evidence != "" {
		return s.Path(s.Evidence)
	}
	return s.Path(evidenceFolder)
}

// validate reports the errors of a system file that the decoder can't find.
func (s *System) validate(problems *problemList) {
	s.Clock.validate(problems)
	if len(s.Programs.Entries) == 0 && s.decoded {
		problems.addf(s.At, "the system has no program")
	}
	for _, entry := range s.Databases.Entries {
		validateDatabase(s, problems, entry)
	}
	for _, entry := range s.Services.Entries {
		problems.add(ValidateService(entry.Value))
	}
	for _, entry := range s.Programs.Entries {
		validateProgram(s, problems, entry)
	}
	for _, entry := range s.Events.Entries {
		validateEvent(s, problems, entry)
	}
	for _, entry := range s.Invariants.Entries {
		validateInvariant(s, problems, entry)
	}
	for _, entry := range s.Jobs.Entries {
		validateJob(s, problems, entry)
	}
	s.validateWebhooks(problems)
	validateStores(s, problems)
	s.validateRequirements(problems)
	for _, entry := range s.PreFix.Entries {
		problems.mustBeOneOf("variant", entry.Value, s.VariantNames())
	}
}

func validateDatabase(s *System, problems *problemList, entry yaml.Entry[Database]) {
	database := entry.Value
	switch kind := database.kind(); {
	case !kind.Embedded && database.File != "":
		problems.addf(database.At, "%s has no file: add server: sqlite, or leave file out", kind.Name)
	case kind.Embedded && (database.Superuser || len(database.Places)+len(database.Ignore) > 0):
		problems.addf(database.At, "%s has no connections: leave at, ignore and superuser out", kind.Name)
	case kind.Embedded && len(database.Schema) > 0 && len(database.Setup) > 0:
		problems.addf(database.At, "a schema replaces the file that a setup has made: give only one of them")
	case !kind.SQL && len(database.Schema) > 0:
		problems.addf(database.At, "%s takes no SQL: give a program under setup in place of schema", kind.Name)
	case database.Superuser && !kind.Superuser:
		problems.addf(database.At, "in %s, every login has all rights: leave superuser out", kind.Name)
	}
	for _, file := range database.Schema {
		content, err := input.ReadFile(s.Path(file.Value))
		if errors.Is(err, fs.ErrNotExist) {
			err = fmt.Errorf("no file %s (relative to %s)", file.Value, s.Folder)
		} else if err == nil {
			err = validateSQLFile(content)
		}
		if err != nil {
			problems.addf(file.At, "schema of database %s: %v", entry.Name, err)
		}
	}
	validateSetup(s, problems, database.Setup)
}

// validateSetup reports the errors of a store's setup programs. They have no placeholders of services, or of the stores that
// don't name them.
func validateSetup(s *System, problems *problemList, names []yaml.Text) {
	for _, name := range names {
		program, isKnown := s.findProgram(problems, name)
		if !isKnown {
			continue
		}
		program.validateArgs(problems, name.At, name.Value, yaml.Map[yaml.Value]{})
		for _, placeholder := range s.programPlaceholders(program) {
			source, _, isDotted := strings.Cut(placeholder, ".")
			store, _ := s.StoreOf(yaml.Text{Value: source})
			isGeneral := source == "args" || !isDotted && placeholder != ScratchName
			if !isGeneral && !store.HasSetup(name.Value) && program.UsesPlaceholder(placeholder) {
				problems.addf(name.At, "program %s refers to ${%s}, which is not available during the setup: "+
					"give the setup a program of its own", name.Value, placeholder)
			}
		}
	}
}

func validateProgram(s *System, problems *problemList, entry yaml.Entry[Program]) {
	program := entry.Value
	if program.Service.Value == "" {
		s.validateCommand(problems, entry.Name, &program)
	} else if program.Build != nil {
		problems.addf(program.At, "program %s is a service, so its image has the program: leave build out", entry.Name)
	}
	if program.Build != nil && len(program.Command) > 0 {
		if built := path.Base(program.Build.Go.Value); program.Command[0].Value != built {
			problems.addf(program.Command[0].At, "the command must begin with the built program: "+
				"expected %s, got %s", built, program.Command[0].Value)
		}
	}
	known := s.programPlaceholders(&program)
	for i, word := range program.Command {
		if i > 1 && program.Command[i-1].Value == "-c" && strings.HasSuffix(program.Command[0].Value, "sh") {
			word.Value = withoutShellVariables(word.Value)
		}
		validatePlaceholders(problems, word.At, word.Value, known)
	}
	validateEnvironment(problems, program.Env, known)
	for _, argument := range program.Args.Entries {
		if value := argument.Value.Default; value != nil {
			if _, err := argument.Value.text(*value); err != nil {
				problems.addf(argument.At, "default of argument %s: %v", argument.Name, err)
			}
		}
	}
	if program.Databases != nil {
		for _, database := range *program.Databases {
			s.validateDatabaseName(problems, database.At, database)
		}
	}
	if program.Ready != nil {
		validateReady(s, problems, program.Ready, known)
		if program.Sidecar && program.Ready.Event != "" {
			problems.addf(program.Ready.At, "a sidecar has no events: give line or http")
		}
	}
	if len(program.Host) > 0 && s.PeerEventName(entry.Name) == "" {
		problems.addf(entry.At, "program %s is called by others, but an event already has its name: "+
			"rename one of them", entry.Name)
	}
}

func validateEnvironment(problems *problemList, env yaml.Map[yaml.Text], known []string) {
	for _, variable := range env.Entries {
		validatePlaceholders(problems, variable.Value.At, variable.Value.Value, known)
		if variable.Name == "" || strings.Contains(variable.Name, "=") {
			problems.addf(variable.At, "%q is not a valid variable name", variable.Name)
		}
		if strings.HasPrefix(variable.Name, "LOSTREPLY_") {
			problems.addf(variable.At, "names that begin with LOSTREPLY_ are reserved")
		}
	}
}

func validateReady(s *System, problems *problemList, ready *Ready, known []string) {
	if ready.Event != "" && !slices.Contains(s.eventNames(), ready.Event) {
		problems.addf(ready.At, "%v", s.unknownEvent(ready.Event))
	}
	validatePlaceholders(problems, ready.HTTP.At, ready.HTTP.Value, known)
	if url := ready.HTTP.Value; url != "" && !strings.HasPrefix(url, "${") && !strings.HasPrefix(url, "http") {
		problems.addf(ready.HTTP.At, "%q is not a URL: write http://%s", url, url)
	}
}

func validateEvent(s *System, problems *problemList, entry yaml.Entry[NamedEvent]) {
	event := entry.Value
	s.validateDatabaseName(problems, event.At, event.Database)
	if event.Contains == "" && event.Label == "" && len(event.Params.Entries) == 0 {
		problems.addf(event.At, "event %s matches everything: give contains, label or params", entry.Name)
	}
	if err := ValidateLabel(event.Label); event.Label != "" && err != nil {
		problems.addf(event.At, "event %s can never happen: %v", entry.Name, err)
	}
	for _, parameter := range event.Params.Entries {
		number, err := strconv.Atoi(parameter.Name)
		if err != nil || number < 1 {
			problems.addf(parameter.At, "a parameter is given by its number, from 1; got %q", parameter.Name)
		}
		switch parameter.Value.Data.(type) {
		case string, int64:
		default:
			problems.addf(parameter.Value.At, "a parameter is matched as text, integer or uuid; got %s",
				parameter.Value)
		}
	}
	if entry.Name == history.CommitName || entry.Name == history.ExitName {
		problems.addf(entry.At, "%s is built in; choose another name", entry.Name)
	}
}

// findProgram returns a program, and reports an unknown one.
func (s *System) findProgram(problems *problemList, name yaml.Text) (*Program, bool) {
	program, known := yaml.Get(s.Programs, name.Value)
	problems.mustBeOneOf("program", name, yaml.Names(s.Programs))
	return &program, known
}

// validateDatabaseName reports an unknown database, and a missing name if the system does not have exactly one.
func (s *System) validateDatabaseName(problems *problemList, at yaml.Position, name yaml.Text) {
	names := yaml.Names(s.Databases)
	switch {
	case name.Value == "" && len(names) == 0:
		problems.addf(at, "system %s has no database", s.Name.Value)
	case name.Value == "" && len(names) > 1:
		problems.addf(at, "which database? name one of: %s", strings.Join(names, ", "))
	case name.Value != "":
		problems.mustBeOneOf("database", name, names)
	}
}

// quotedOrComment matches the parts of a query in which a semicolon does not end a statement: strings, quoted names and
// comments.
var quotedOrComment = regexp.MustCompile(`(?is)\be'(\\.|[^'\\])*'|'[^']*'|"[^"]*"|--[^\n]*|/\*.*?\*/|\$\w*\$.*?\$\w*\$`)

// validateFact reports a fact that can't be read, or that does not have exactly one query. Messages call it noun.
func validateFact(s *System, problems *problemList, noun string, entry yaml.Entry[Fact]) {
	fact := entry.Value
	if fact.Queue != "" {
		s.Stores().broker(problems, fact.At, fact.Database)
		return
	}
	if _, found := s.StoreOf(fact.Database); found && fact.Query != "" {
		return
	}
	if len(fact.Redis) > 0 {
		if fact.Database.Value != "" {
			problems.addf(fact.At, "%s %s is read from Redis: leave database out", noun, entry.Name)
		}
		if s.Servers[RedisName] == nil {
			problems.addf(fact.At,
				"%s %s is read from Redis, but the system has none: add redis: {} to it", noun, entry.Name)
		}
		return
	}
	s.validateDatabaseName(problems, fact.At, fact.Database)
	if fact.SQL == "" {
		return // the decoder has reported it
	}
	code := quotedOrComment.ReplaceAllStringFunc(fact.SQL, func(part string) string {
		if strings.HasPrefix(part, "--") || strings.HasPrefix(part, "/*") {
			return " "
		}
		return "text"
	})
	statements := 0
	for statement := range strings.SplitSeq(code, ";") {
		if strings.TrimSpace(statement) != "" {
			statements++
		}
	}
	switch {
	case statements == 0:
		problems.addf(fact.At, "%s %s has no query: add one, such as select …", noun, entry.Name)
	case statements > 1:
		problems.addf(fact.At, "%s %s has %d statements: write one %[1]s for each", noun, entry.Name, statements)
	}
}

// nonSQLFormats lists file formats that users mistake for SQL text.
var nonSQLFormats = []struct{ magic, name, remedy string }{
	{"PGDMP", "a dump in PostgreSQL's own format",
		"write it as text: pg_restore --file=schema.sql FILE, or pg_dump --schema-only > schema.sql"},
	{"\x1f\x8b", "compressed", "unpack it with gunzip, or write it as text: pg_dump --schema-only > schema.sql"},
	{"\xff\xfe", "UTF-16, as PowerShell writes it", "write it again: pg_dump --file=schema.sql"},
}

// validateSQLFile returns an error if a file is not SQL text.
func validateSQLFile(content []byte) error {
	for _, format := range nonSQLFormats {
		if bytes.HasPrefix(content, []byte(format.magic)) {
			return fmt.Errorf("it is %s: %s", format.name, format.remedy)
		}
	}
	return nil
}
