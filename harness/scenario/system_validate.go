package scenario

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/input"
	"lostreply/harness/scenario/yaml"
)

// validate reports the mistakes of a system file that the decoder can't find.
func (s *System) validate(problems *problemList) {
	if s.Programs.Len() == 0 && s.decoded {
		problems.addf(s.At, "the system has no program")
	}
	for _, entry := range s.Databases.Entries {
		validateDatabase(s, problems, entry)
	}
	for _, entry := range s.Services.Entries {
		problems.add(ValidateService(entry.Value))
	}
	for _, entry := range s.Programs.Entries {
		s.validateProgram(problems, entry)
	}
	for _, entry := range s.Events.Entries {
		s.validateEvent(problems, entry)
	}
	for _, entry := range s.Facts.Entries {
		validateFact(s, problems, entry)
	}
	s.validateStores(problems)
	s.validateRequirements(problems)
	for _, entry := range s.PreFix.Entries {
		problems.mustBeOneOf("variant", entry.Value, s.VariantNames())
	}
}

func validateDatabase(s *System, problems *problemList, entry yaml.Entry[Database]) {
	database := entry.Value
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
	for _, name := range database.Setup {
		if program, known := s.findProgram(problems, name); known {
			program.validateArgs(problems, name.At, name.Value, yaml.Map[yaml.Value]{})
			validateSetup(s, problems, entry.Name, name, program)
		}
	}
}

// validateSetup reports placeholders that have no value yet while a program sets up a database. There are no services
// and no other databases then.
func validateSetup(s *System, problems *problemList, database string, name yaml.Text, program *Program) {
	for _, known := range s.programPlaceholders(program) {
		source, _, dotted := strings.Cut(known, ".")
		hasValue := source == database || source == "args" || !dotted && known != ScratchName
		if !hasValue && program.UsesPlaceholder(known) {
			problems.addf(name.At, "program %s refers to ${%s}, which is not available while it sets up database %s: "+
				"give the setup a program of its own", name.Value, known, database)
		}
	}
}

func (s *System) validateProgram(problems *problemList, entry yaml.Entry[Program]) {
	program := entry.Value
	s.validateCommand(problems, entry.Name, &program)
	if program.Build != nil && len(program.Command) > 0 {
		if built := path.Base(program.Build.Go.Value); program.Command[0].Value != built {
			problems.addf(program.Command[0].At, "the command must begin with the built program: "+
				"expected %s, got %s", built, program.Command[0].Value)
		}
	}
	known := s.programPlaceholders(&program)
	for _, word := range program.Command {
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

func (s *System) validateEvent(problems *problemList, entry yaml.Entry[NamedEvent]) {
	event := entry.Value
	s.validateDatabaseName(problems, event.At, event.Database)
	if event.Contains == "" && event.Label == "" && event.Params.Len() == 0 {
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
	program, known := s.Programs.Get(name.Value)
	problems.mustBeOneOf("program", name, s.Programs.Names())
	return &program, known
}

// validateDatabaseName reports an unknown database, and a missing name if the system does not have exactly one.
func (s *System) validateDatabaseName(problems *problemList, at yaml.Position, name yaml.Text) {
	names := s.Databases.Names()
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
var quotedOrComment = regexp.MustCompile(
	`(?is)\be'(\\.|[^'\\])*'|'[^']*'|"[^"]*"|--[^\n]*|/\*.*?\*/|\$\w*\$.*?\$\w*\$`)

// validateFact reports a fact that can't be read, or that does not have exactly one query.
func validateFact(s *System, problems *problemList, entry yaml.Entry[Fact]) {
	fact := entry.Value
	if len(fact.Redis) > 0 {
		if fact.Database.Value != "" {
			problems.addf(fact.At, "fact %s is read from Redis: leave database out", entry.Name)
		}
		if s.Redis == nil {
			problems.addf(fact.At, "fact %s is read from Redis, but the system has none: add redis: {} to it", entry.Name)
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
	for _, statement := range strings.Split(code, ";") {
		if strings.TrimSpace(statement) != "" {
			statements++
		}
	}
	switch {
	case statements == 0:
		problems.addf(fact.At, "fact %s has no query: add one, such as select …", entry.Name)
	case statements > 1:
		problems.addf(fact.At, "fact %s has %d statements: write one fact for each", entry.Name, statements)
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
