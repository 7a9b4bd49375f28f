// Package project describes the system for which `init` writes its drafts. The description begins with system.yaml and
// the flags. Whenever a run connects to an unknown database or API, it gains a store or a fake in memory. Start reading
// at [Open].
//
//   - open.go, flags.go, compose.go, names.go, subject.go: the first description, and the programs and jobs to run
//   - system.go, services.go, stores.go: adding addresses, fakes and stores
//   - service_files.go: the user's service files, and stubs for unknown hosts
//   - paths.go: detecting IDs in URL paths
//   - files.go, save.go: writing system.yaml if the user has none, and otherwise listing what it lacks
package project

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/sandbox/secret"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// System is the description of the system under test. It grows as the workers call new stores and services, and is
// shared by concurrent runs.
//
// It holds real values in memory. Secrets are redacted whenever text is written or printed.
type System struct {
	Dir *Dir
	// Programs names the programs under test.
	Programs []string
	// Jobs has the jobs to run, each after its predecessor. If there is none, `init` infers one.
	Jobs yaml.Map[scenario.Job]

	// These fields hold the files and flags as they were at the start.
	source    []byte // of system.yaml; nil if there was none
	lacksName bool   // validateSource has added the name to source
	files     serviceFiles
	variables *scenario.Variables
	answers   yaml.Map[string] // see scenario.System.Answers

	mutex     sync.Mutex
	described scenario.System  // the editable description
	text      string           // all that current depends on
	current   *scenario.System // the result of loading described
	secrets   *secret.Set

	clients    map[string]bool // the jobs whose command is known to be a client
	isMainUsed bool            // the main database is in use, so its kind can't be replaced
	filesSeen  []string        // embedded databases opened by an earlier run
	called     []string        // the services and stores that a run has used
	usedStubs  map[string]bool // the keys of answers that a call has matched
	restubbed  []string        // the calls whose response an --answer has set
	advice     string          // see Advice
	saved      string          // the text that Save has last written

	probed       scenario.Places // the addresses that have ever been in unidentified
	unidentified scenario.Places // see scenario.System.Unidentified
}

// Advice returns lines to append to an error message, if a worker has contacted a package registry or needs a sidecar.
func (s *System) Advice() string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.advice
}

// isTaken reports whether an address belongs to a service or a program, or is ignored.
func (s *System) isTaken(place scenario.Place) bool {
	taken := slices.Clone(s.described.Ignore)
	for _, each := range s.described.Services.Entries {
		taken = append(taken, each.Value.Host...)
	}
	for _, each := range s.described.Programs.Entries {
		taken = append(taken, each.Value.Host...)
	}
	return taken.Match(place.Host, place.Port)
}

type serviceEntry = yaml.Entry[scenario.Service]

// Loaded returns a snapshot of the current system. The pointer changes whenever the system does.
func (s *System) Loaded() *scenario.System {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.current
}

// change calls edit with the mutex held, and reloads the system if the description has changed.
func (s *System) change(edit func() error) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if err := edit(); err != nil {
		return err
	}
	return s.reload()
}

// reload updates current, if the description has changed. The caller holds the mutex.
func (s *System) reload() error {
	s.described.DropSuperseded(s.files.services)
	s.unidentified = items.Filter(s.unidentified, func(place scenario.Place) bool {
		return !s.isTaken(place) && !s.hasStoreAt(place)
	})
	bare := s.described
	bare.Invariants, bare.Facts = yaml.Map[scenario.Invariant]{}, yaml.Map[scenario.Fact]{}
	source := scenario.Print(bare, s.secrets)
	text := fmt.Sprint(source, s.clients, s.unidentified)
	if text == s.text {
		return nil
	}
	if err := s.requireSameServiceFiles(); err != nil {
		return err
	}
	loaded, err := scenario.LoadDraft(s.Dir.home, []byte(source))
	if problems, isInvalid := errors.AsType[yaml.Problems](err); isInvalid {
		return withoutDraftPositions(problems)
	} else if err != nil {
		return err
	}
	// The queries keep their positions in the user's file, which error messages name.
	loaded.Invariants, loaded.Facts, loaded.Answers = s.described.Invariants, s.described.Facts, s.answers
	// Until a job is known to be a client, runs must report its refused calls: it may do the work itself.
	for _, job := range yaml.Names(s.described.Jobs) {
		if program, hasCommand := yaml.Get(loaded.Programs, scenario.ProgramOfJob(job)); hasCommand && !s.clients[job] {
			program.Resends = nil
			yaml.Set(&loaded.Programs, scenario.ProgramOfJob(job), program)
		}
	}
	s.text, s.current, loaded.Unidentified = text, loaded, slices.Clone(s.unidentified)
	return nil
}

// withoutDraftPositions returns the problems of a description as an error. They come from a flag, as system.yaml was
// valid, so their lines would refer to a text that the user can't see.
func withoutDraftPositions(problems yaml.Problems) error {
	var all []error
	for _, each := range problems {
		if filepath.Base(each.At.File) == scenario.SystemFile {
			all = append(all, errors.New(each.Message))
		} else {
			all = append(all, yaml.Problems{each})
		}
	}
	return errors.Join(all...)
}

// Label returns a call's method and path pattern for display. Secrets are redacted first, because replacing IDs could
// split them.
func (s *System) Label(op *history.Operation) string {
	return op.Verb + " " + history.PathPattern(s.Conceal(op.Object))
}

// AddRedis speculatively adds a Redis store, and reports whether the system changed. It does nothing if the user would
// have to install Redis.
func (s *System) AddRedis() (added bool) {
	if all.Named("Redis").Missing() != nil {
		return false
	}
	err := s.change(func() error {
		added = s.described.AddServer(scenario.RedisName)
		return nil
	})
	return added && err == nil
}

// AddServers makes programs reachable by name and ready once they listen.
func (s *System) AddServers(programs []string) error {
	return s.change(func() error {
		for _, name := range programs {
			program, _ := yaml.Get(s.described.Programs, name)
			program.Ready = cmp.Or(program.Ready, &scenario.Ready{Listens: true})
			if len(program.Host) == 0 {
				program.Host = scenario.Places{{Host: name}}
			}
			yaml.Set(&s.described.Programs, name, program)
		}
		return nil
	})
}

// AddClient lets the command of the named job retry its requests, as it does in a scenario.
func (s *System) AddClient(job string) error {
	return s.change(func() error {
		s.clients[job] = true
		return nil
	})
}

// NoteJob records whether a job's command does the work itself, and which database gets its SQL.
func (s *System) NoteJob(name string, works bool, database string) error {
	return s.change(func() error {
		if job, isDefined := yaml.Get(s.described.Jobs, name); isDefined {
			if job.Works = works; job.SQL != "" && len(s.described.Databases.Entries) > 1 {
				job.Database = text(database)
			}
			yaml.Set(&s.described.Jobs, name, job)
		}
		return nil
	})
}

// AddIgnored adds addresses to `ignore`.
func (s *System) AddIgnored(addresses scenario.Places) error {
	return s.change(func() error {
		s.described.Ignore = union(s.described.Ignore, addresses)
		return nil
	})
}

// HasOneSQLDatabase reports whether it is certain which database gets a job's SQL.
func (s *System) HasOneSQLDatabase() bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	main, _ := s.current.StoreOf(yaml.Text{})
	return s.isMainUsed && len(s.current.Databases.Entries) == 1 && main.Kind != nil && main.Kind.SQL
}

// AwaitPorts makes each program in ports count as ready only once that port is open, so that the job is not sent too
// early. It also removes the port from `ignore`, where a premature connection may have put it.
func (s *System) AwaitPorts(ports map[string]uint16) error {
	if len(ports) == 0 {
		return nil
	}
	return s.change(func() error {
		for name, port := range ports {
			program, isDeclared := yaml.Get(s.described.Programs, name)
			if !isDeclared { // the command of a job
				continue
			}
			program.Ready = &scenario.Ready{Port: int(port)}
			yaml.Set(&s.described.Programs, name, program)
			isOwn := func(place scenario.Place) bool { return place.IsLocal() && place.Port == port }
			s.described.Ignore = append(scenario.Places(nil), slices.DeleteFunc(s.described.Ignore, isOwn)...)
		}
		return nil
	})
}

// ExemptSchemaNames exempts the table, column and queue names in h from secret redaction, even if an environment
// variable has the same value.
func (s *System) ExemptSchemaNames(h history.History) {
	names := map[string]bool{}
	for _, op := range h.Operations {
		if op.Transactional || op.Handling != "" {
			names[op.Object] = true
		}
	}
	for _, e := range h.Effects {
		if row, ok := e.After.(map[string]any); ok && e.Kind == history.RowEffect {
			names[e.Object+" "+strings.Join(sortedKeys(row), " ")] = true
		}
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.secrets = s.secrets.Except(strings.Join(sortedKeys(names), " "))
}

// Conceal replaces the secrets in a text by the names of their variables.
func (s *System) Conceal(text string) string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.secrets.Redact(text)
}

// Parameterize replaces the secrets in a text by placeholders such as ${env.NAME}.
func (s *System) Parameterize(text string) string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.secrets.Parameterize(text)
}

// AddAddresses records the programs' listening ports, so that a connection waits for a program that is
// still starting. wasExternal is true if an earlier run mistook one of these addresses for an external service.
func (s *System) AddAddresses(ports map[string][]uint16) (wasExternal bool, _ error) {
	err := s.change(func() error {
		for _, name := range sortedKeys(ports) {
			program, _ := yaml.Get(s.described.Programs, name)
			program.Host = union(program.Host, scenario.Places{{Host: name}})
			for _, port := range ports[name] {
				program.Host = union(program.Host, scenario.Places{{Host: "localhost", Port: port}})
			}
			yaml.Set(&s.described.Programs, name, program)
			isOwn := func(place scenario.Place) bool { return program.Host.Match(place.Host, place.Port) }
			before := len(s.described.Ignore) + len(s.described.Services.Entries)
			s.described.Ignore = append(scenario.Places(nil), slices.DeleteFunc(s.described.Ignore, isOwn)...)
			s.described.Services.Entries = slices.DeleteFunc(s.described.Services.Entries, func(e serviceEntry) bool {
				return slices.ContainsFunc(e.Value.Host, isOwn)
			})
			wasExternal = wasExternal || len(s.described.Ignore)+len(s.described.Services.Entries) < before
		}
		return nil
	})
	return wasExternal, err
}

// RemovePort undoes [System.AddAddresses] for a port that the program has chosen at random.
func (s *System) RemovePort(name string, port uint16) error {
	return s.change(func() error {
		program, _ := yaml.Get(s.described.Programs, name)
		program.Host = items.Without(program.Host, func(place scenario.Place) bool {
			return place == scenario.Place{Host: "localhost", Port: port}
		})
		yaml.Set(&s.described.Programs, name, program)
		return nil
	})
}

func text(value string) yaml.Text { return yaml.Text{Value: value} }

func sortedKeys[M ~map[string]V, V any](m M) []string { return slices.Sorted(maps.Keys(m)) }

func commandOf(method, path string) history.Command {
	return history.Command{Verb: method, Object: path}
}
