package scenario

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/fault"
	"lostreply/harness/yaml"
)

// PeerEventName returns the name of the events for calls from other programs to this one. That is the program's name.
// It returns an empty string if a named event already has that name.
func (s *System) PeerEventName(program string) string {
	if slices.Contains(s.Events.Names(), program) {
		return ""
	}
	return program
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

// The folders beside a system file that hold no scenarios.
const (
	mutationsFolder = "mutations"
	evidenceFolder  = "evidence"
)

// validate reports the mistakes of a system file that the decoder can't find.
func (s *System) validate(problems *problemList) {
	if len(s.Programs.Names()) == 0 && s.decoded {
		problems.addf(s.At, "the system has no program")
	}
	for _, entry := range s.Databases.Entries {
		s.validateDatabase(problems, entry)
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
		s.validateFact(problems, entry)
	}
	s.validateRedis(problems)
	s.validateBuilds(problems)
	s.validatePreFix(problems)
}

func (s *System) validateDatabase(problems *problemList, entry yaml.Entry[Database]) {
	database := entry.Value
	for _, file := range database.Schema {
		content, err := os.ReadFile(s.Path(file.Value))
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
			s.validateSetup(problems, entry.Name, name, program)
		}
	}
}

// validateSetup reports placeholders that have no value yet while a program sets up a database. There are no services
// and no other databases then.
func (s *System) validateSetup(problems *problemList, database string, name yaml.Text, program *Program) {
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
		s.validateReady(problems, program.Ready, known)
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

func (s *System) validateReady(problems *problemList, ready *Ready, known []string) {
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
	if event.Contains == "" && event.Label == "" && len(event.Params.Names()) == 0 {
		problems.addf(event.At,
			"event %s matches everything: give contains, label or params", entry.Name)
	}
	event.validateStatement(problems, entry.Name)
	for _, parameter := range event.Params.Entries {
		number, err := strconv.Atoi(parameter.Name)
		if err != nil || number < 1 {
			problems.addf(parameter.At, "a parameter is given by its number, from 1; got %q",
				parameter.Name)
		}
		switch parameter.Value.Data.(type) {
		case string, int64:
		default:
			problems.addf(parameter.Value.At, "a parameter is matched as text, integer or uuid; got %s",
				parameter.Value)
		}
	}
	if entry.Name == fault.CommitName || entry.Name == fault.ExitName {
		problems.addf(entry.At, "%s is built in; choose another name", entry.Name)
	}
}

// findProgram returns a program, and reports an unknown one.
func (s *System) findProgram(problems *problemList, name yaml.Text) (*Program, bool) {
	program, known := s.Programs.Get(name.Value)
	if !known {
		problems.addf(name.At, "%s", yaml.Unknown("program", name.Value, s.Programs.Names()))
	}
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
	case name.Value != "" && !slices.Contains(names, name.Value):
		problems.addf(name.At, "%s", yaml.Unknown("database", name.Value, names))
	}
}
