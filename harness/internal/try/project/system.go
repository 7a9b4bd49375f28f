// Package project provides the description of the system that `try` tests, and manages the project's directory. A
// session begins with system.yaml and the flags. Whenever a run connects to an unknown database or API, it adds a store
// or a fake in memory. It writes system.yaml only if there is none. Start reading at [Open].
//
//   - open.go, flags.go, compose.go, names.go: the description with which a session begins
//   - subject.go: the programs and jobs to test
//   - system.go, services.go, stores.go: adding addresses, fakes and stores
//   - service_files.go: the user's service files, and stubs for unknown hosts
//   - knowledge.go, known.yaml: what service files and libraries mean to the oracle
//   - paths.go: detecting IDs in URL paths
//   - save.go: writing system.yaml once, and listing what it lacks later
//   - state.go: the file with answers, accepted bugs and what saved tests need
//   - files.go: writing saved tests without overwriting the user's files
//   - git.go: the files changed by a pull request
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
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/sandbox/secret"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// System is the description of the system under test in one session. It grows as the workers call new stores and
// services, and is shared by concurrent runs.
//
// It holds real values in memory. Secrets are redacted whenever text is written or printed.
type System struct {
	Subject
	Dir *Dir

	// These fields hold the files as they were when the session began.
	source    []byte // of system.yaml; nil if there was none
	lacksName bool   // validateSource has added the name to source
	state     scenario.TryState
	files     serviceFiles
	variables *scenario.Variables
	sum       Sum

	isFixed    bool     // a saved session is being re-judged, so the description must stay as it was
	givenStubs []string // the keys of --answer, which override the responses in system.yaml

	mutex     sync.Mutex
	described scenario.System  // the editable description
	text      string           // described as YAML, and clients
	current   *scenario.System // the result of loading described
	secrets   *secret.Set

	clients    map[string]bool // the jobs whose requests lostreply retries
	isMainUsed bool            // the main database is in use, so its kind can't be replaced
	filesSeen  []string        // embedded databases opened by an earlier run
	called     []string        // the services and stores that a run has used
	usedStubs  map[string]bool // the keys of Try.Answers that a call has matched
	restubbed  []string        // the calls whose response an --answer has set

	probed       scenario.Places // the addresses that have ever been in unidentified
	unidentified scenario.Places // see scenario.System.Unidentified

	// LastAdvice is appended to error messages if a worker contacted a package registry or needs a sidecar.
	LastAdvice string
}

// ForgetFailedJob prepares the system for a new calibration without a job that has failed. The addresses that runs have
// added to `ignore` are removed, as they would hide that job's refused connections from later sessions.
func (s *System) ForgetFailedJob() error {
	return s.change(func() error {
		s.described.Ignore, s.LastAdvice = slices.Clone(s.Ignore), ""
		return nil
	})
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

// change calls edit with the mutex held, and reloads the system if the description has changed. It does nothing for a
// read-only system.
func (s *System) change(edit func() error) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.isFixed {
		return nil
	}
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
	copyOracleKeys(&bare, &scenario.System{})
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
	copyOracleKeys(loaded, &s.described)
	if s.ExactlyOnce {
		ignoreUnknownKeys(loaded)
	}
	// Until a job is known to be a client, runs must report its refused calls: it may do the work itself.
	for _, job := range yaml.Names(s.described.Jobs) {
		if program, hasCommand := yaml.Get(loaded.Programs, scenario.ProgramOfJob(job)); hasCommand {
			if program.Resends = nil; s.clients[job] {
				program.Resends = new(clientResends)
			}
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

// ignoreUnknownKeys makes the fakes of unknown providers ignore idempotency keys, for --exactly-once.
func ignoreUnknownKeys(system *scenario.System) {
	for _, service := range system.Services.Entries {
		for i, call := range service.Value.Calls.Entries {
			if key := call.Value.Key; key != nil && key.Header == scenario.AnyKey {
				service.Value.Calls.Entries[i].Value.Key = &scenario.Key{Header: scenario.AnyKey, Replays: new(false)}
			}
		}
	}
}

// Label returns a call's method and path pattern for display. Secrets are redacted first, because replacing IDs could
// split them.
func (s *System) Label(op *history.Operation) string {
	return op.Verb + " " + planner.PathPattern(s.Conceal(op.Object))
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

// TruncateIgnore keeps only the first count addresses under `ignore`. A removed address is discovered
// again by the next run that connects to it.
func (s *System) TruncateIgnore(count int) error {
	return s.change(func() error {
		s.described.Ignore = append(scenario.Places(nil), s.described.Ignore[:count]...)
		return nil
	})
}

// AddServers makes programs reachable by name and ready once they listen. It also lets the command of the named job
// retry its requests.
func (s *System) AddServers(programs []string, job string) error {
	return s.change(func() error {
		for _, name := range programs {
			program, _ := yaml.Get(s.described.Programs, name)
			program.Ready = cmp.Or(program.Ready, &scenario.Ready{Listens: true})
			if len(program.Host) == 0 {
				program.Host = scenario.Places{{Host: name}}
			}
			yaml.Set(&s.described.Programs, name, program)
		}
		s.clients[job] = true
		return nil
	})
}

// RestoreClient lets the command of a job of a saved session retry its requests again.
func (s *System) RestoreClient(job string) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.clients[job] = true
	return s.reload()
}

// NoteJob records what the baseline run has shown about a job, and scenarios need to know. Runs of `try` don't read
// it, so call it once they have ended.
func (s *System) NoteJob(job plan.Job) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if definition, isDefined := yaml.Get(s.described.Jobs, job.Name); isDefined {
		if definition.Works = job.Works; job.HasSQL() && len(s.described.Databases.Entries) > 1 {
			definition.Database = text(job.Database)
		}
		yaml.Set(&s.described.Jobs, job.Name, definition)
	}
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

// Print serializes a scenario as YAML, with placeholders instead of secrets.
func (s *System) Print(value *scenario.Scenario) string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return scenario.Print(value, s.secrets)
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

func text(value string) yaml.Text { return yaml.Text{Value: value} }

func sortedKeys[M ~map[string]V, V any](m M) []string { return slices.Sorted(maps.Keys(m)) }

func commandOf(method, path string) history.Command {
	return history.Command{Verb: method, Object: path}
}

// clientResends is how often a job's client retries under `try`. The oracle knows when a client has given up, so a few
// retries are enough.
const clientResends = 3
