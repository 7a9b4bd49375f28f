// Package project generates system.yaml for the application under test, and manages the output directory of `try`.
// Whenever a run connects to an unknown database or API, it adds a store or a fake. Start reading at [NewSystem].
//
//   - spec.go, compose.go: the user's arguments and Compose files
//   - system.go, sidecars.go, names.go: the programs and their names
//   - services.go, stores.go: adding fakes and stores
//   - service_files.go: the user's service files, and stubs for unknown hosts
//   - knowledge.go, known.yaml: what service files and libraries mean to the oracle; roles.go: the user's roles
//   - paths.go: detecting IDs in URL paths
//   - user_text.go, edits.go: preserving hand-written parts of system.yaml
//   - files.go: writing saved tests without overwriting the user's files
//   - reopen.go, commands.go: loading the system for a saved test
//   - git.go: the files changed by a pull request
package project

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	plainyaml "go.yaml.in/yaml/v3"

	"lostreply/harness/history"
	"lostreply/harness/internal/sandbox/secret"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// System is the system.yaml that a `try` session generates. It grows as the workers call new stores and services, and
// is shared by concurrent runs.
//
// It holds real values in memory. Secrets are redacted whenever text is written or printed.
type System struct {
	Spec
	Dir *Dir

	isFixed    bool // read-only: the file is hand-written, or a saved session is being re-judged
	isInMemory bool // changes are not written to the file: see ForTest
	user       userText
	files      serviceFiles

	mutex     sync.Mutex
	described scenario.System  // the editable description; empty for a hand-written file
	text      string           // described as YAML, including all built-in services
	current   *scenario.System // the result of loading text
	secrets   *secret.Set

	isMainUsed bool            // the main database is in use, so its kind can't be replaced
	filesSeen  []string        // embedded databases opened by an earlier run
	called     []string        // the services and stores that a run has used
	usedStubs  map[string]bool // the keys of Answers that a call has matched

	probed       scenario.Places // the addresses that have ever been in unidentified
	unidentified scenario.Places // see scenario.System.Unidentified

	// LastAdvice is appended to error messages if a worker contacted a package registry or needs a sidecar.
	LastAdvice string
}

// NewSystem generates the initial system.yaml from a Spec. All built-in fakes are enabled, since it is not yet known
// which the programs call. If isRejudging is set or the job is a scenario, it uses the existing file unchanged.
func NewSystem(o Spec, f *Dir, isRejudging bool) (*System, error) {
	s := &System{Spec: o, Dir: f, isFixed: isRejudging || o.Scenario != nil, usedStubs: map[string]bool{}}
	if o.Scenario != nil {
		s.current, s.secrets = o.Scenario.System, o.Scenario.Secrets()
		var err error
		s.files, err = readServiceFiles(s.current.Folder)
		return s, err
	}
	if err := s.openServiceFiles(); err != nil {
		return nil, err
	}
	variables := scenario.NewVariables()
	if err := variables.AddFolder("."); err != nil {
		return nil, err
	}
	public, err := os.Getwd()
	workDir, relErr := relativeTo(f.path, ".")
	if err = cmp.Or(err, relErr); err != nil {
		return nil, fmt.Errorf("locate the worker's directory: %w", err)
	}
	name := text(plan.NameFrom(filepath.Base(public), "-"))
	if len(o.Compose.Files) > 0 {
		if err := variables.AddCompose(o.Compose.Files); err != nil {
			return nil, err
		}
	}
	if o.Application != nil {
		s.described = o.Application.describe(o.Compose, workDir)
		public += " " + strings.Join(slices.Concat(o.Compose.Files, o.Application.hosts()), " ")
	}
	s.described.Name, s.described.Webhooks = name, o.Webhooks
	s.describePrograms(workDir)
	s.describeMainDatabase(scenario.ServerAt(variables.Lookup("DATABASE_URL")))
	s.describeJobs(workDir)
	if err := s.describeSidecars(workDir); err != nil {
		return nil, err
	}
	public += " " + strings.Join(s.described.Programs.Names(), " ")
	s.described = withBuiltIn(s.described)
	committed, err := s.loadUserText()
	if err != nil {
		return nil, err
	}
	s.described.Try, s.described.Ignore = o.Given, slices.Clone(o.Ignore)
	s.secrets = variables.Secrets().Except(public + committed)
	if isRejudging {
		s.current, err = s.loadAsTried()
		return s, err
	}
	if err := s.user.checkEdits(); err != nil {
		return nil, err
	}
	if s.replacesPrevious() && !o.HasAllJobs() {
		s.keep(o.Previous)
	}
	for _, each := range o.OpenAPI {
		if err := s.addOpenAPIService(each); err != nil {
			return nil, err
		}
	}
	return s, s.change(func() error { return nil })
}

func programIn(dir, command string) scenario.Program {
	return scenario.Program{Command: commandList(command), Folder: text(dir)}
}

// describePrograms adds the setup and the workers.
func (s *System) describePrograms(workDir string) {
	if s.Setup != "" {
		s.described.Programs.Set(plan.SetupProgram, programIn(workDir, s.Setup))
	}
	for _, each := range s.Programs {
		program := programIn(workDir, each.Command)
		if each.Service != "" {
			program = scenario.Program{Service: text(each.Service)}
		}
		s.described.Programs.Set(each.Name, program)
	}
}

// describeMainDatabase adds the database that the setup populates. server selects its kind, unless a Compose file
// defines the stores.
func (s *System) describeMainDatabase(server scenario.DatabaseServer) {
	main, _ := s.described.Databases.Get(plan.MainDatabase)
	if s.Setup != "" {
		main.Setup = append(main.Setup, text(plan.SetupProgram))
	}
	isComposed := s.Application != nil && len(s.Application.stores) > 0
	if !isComposed {
		main.Server = server
	}
	main.Superuser = main.Superuser || s.Given != nil && s.Given.Superuser
	s.described.Databases.Set(plan.MainDatabase, main)
	s.isMainUsed = isComposed || main.Server != "" && !s.described.Stores()[0].Kind.Embedded
}

// describeJobs adds a program for each job that has a command.
func (s *System) describeJobs(workDir string) {
	for _, name := range s.Jobs.Names() {
		j, _ := s.JobNamed(name) // only a scenario can be invalid
		if j.Command == "" {
			continue
		}
		command := strings.ReplaceAll(j.Command, plan.JobNumber, "${args.n}")
		program := programIn(workDir, command)
		if match := inService.FindStringSubmatch(command); match != nil && s.Application != nil {
			program = scenario.Program{Service: text(match[1]), Command: commandList(match[2])}
		}
		if strings.Contains(j.Command, plan.JobNumber) {
			program.Args.Set("n", scenario.Argument{Type: "integer", Default: &yaml.Value{Data: int64(1)}})
		}
		s.described.Programs.Set(plan.ProgramOfJob(name), program)
	}
}

// loadUserText reads the system name and the hand-written blocks from the old system.yaml. It returns text that is
// already committed, whose words must not be redacted even if an environment variable, such as a branch name, has the
// same value.
func (s *System) loadUserText() (committed string, err error) {
	file, source := s.Dir.SystemFile(), s.Dir.oldSystem
	s.Dir.isEdited = s.SystemAtStart != "" && s.SystemAtStart != Checksum(string(source))
	if s.Previous != nil && source == nil { // the session writes to another directory, as a shard does
		file = s.Previous.File
		if source, err = os.ReadFile(file); err != nil {
			return "", err
		}
	}
	var old struct {
		System   string
		Services map[string]any
	}
	s.user, err = parseUserText(file, source)
	if err = cmp.Or(plainyaml.Unmarshal(source, &old), err); err != nil {
		return "", fmt.Errorf("%s: %w", file, err)
	}
	s.user.services = sortedKeys(old.Services)
	if old.System != "" { // saved tests refer to this name, whatever the checkout is called
		s.described.Name = text(old.System)
	}
	points, _ := os.ReadFile(s.Dir.PointsFile()) // missing in the first session
	return "\n" + s.user.text + string(points), nil
}

// keep adopts the stores, services and addresses that a previous session discovered. The saved tests of unselected jobs
// depend on them.
func (s *System) keep(earlier *scenario.System) {
	kept := *earlier
	kept.Try, kept.Programs, kept.Ignore = s.described.Try, s.described.Programs, s.described.Ignore
	kept.Compose, kept.Images, kept.Webhooks = s.described.Compose, s.described.Images, s.described.Webhooks
	for _, place := range earlier.Ignore {
		if !kept.Ignore.Match(place.Host, place.Port) {
			kept.Ignore = append(kept.Ignore, place)
		}
	}
	for i, each := range kept.Programs.Entries {
		old, _ := earlier.Programs.Get(each.Name)
		if program := &kept.Programs.Entries[i].Value; !program.Sidecar && !old.Sidecar {
			program.Ready, program.Host, program.Resends = old.Ready, old.Host, old.Resends
		}
	}
	main, _ := s.described.Databases.Get(plan.MainDatabase)
	for i, each := range kept.Databases.Entries {
		if each.Name == plan.MainDatabase {
			kept.Databases.Entries[i].Value.Superuser = main.Superuser
		}
		if own, isComposed := s.described.Databases.Get(each.Name); isComposed && s.Application != nil {
			kept.Databases.Entries[i].Value.Schema, kept.Databases.Entries[i].Value.Setup = own.Schema, own.Setup
		} else if each.Name == plan.MainDatabase || each.Value.File == "" {
			kept.Databases.Entries[i].Value.Setup = main.Setup
		}
	}
	s.described, s.isMainUsed = withBuiltIn(kept), true
}

func (s *System) replacesPrevious() bool {
	return s.Previous != nil && s.Previous.Folder == filepath.Clean(s.Dir.path)
}

// ForgetFailedJob prepares the system for a new calibration without a job that has failed. The addresses that runs have
// added to `ignore` are removed, as they would hide that job's refused connections from later sessions.
func (s *System) ForgetFailedJob() error {
	return s.change(func() error {
		s.described.Ignore, s.LastAdvice = slices.Clone(s.Ignore), ""
		if s.replacesPrevious() {
			s.keep(s.Previous)
		}
		return nil
	})
}

// KeepCallsOfFaults copies API calls that occur only after a fault, such as a pager alert, from the previous
// system.yaml into the new one, because saved tests still need their fakes. It does nothing if the commands have
// changed.
//
// wasPoint reports whether a call also occurred in the previous fault-free run. Such calls are not copied.
func (s *System) KeepCallsOfFaults(wasPoint func(call string) bool) error {
	if !s.hasSameCommands() {
		return nil
	}
	return s.change(func() error {
		for _, old := range s.Previous.Services.Entries {
			for _, call := range old.Value.Calls.Entries {
				service, isKnown := s.described.Services.Get(old.Name)
				if !isKnown {
					service.Host = old.Value.Host
				}
				method, paths := call.Value.Method()
				if len(paths) == 0 || wasPoint(old.Name+"."+call.Name) {
					continue
				}
				request := history.Command{Verb: method, Object: paths[0]}
				hasCall := slices.Contains(service.Calls.Names(), call.Name) || findCall(service, request) >= 0
				if hasCall || !isKnown && slices.ContainsFunc(service.Host, s.isTaken) {
					continue
				}
				service.Calls.Set(call.Name, call.Value)
				s.described.Services.Set(old.Name, service)
			}
		}
		return nil
	})
}

// hasSameCommands reports whether there is a previous session with the same arguments.
func (s *System) hasSameCommands() bool {
	if s.Previous == nil || s.Previous.Try == nil || s.Given == nil {
		return false
	}
	return yaml.Print(yaml.Encode(s.Previous.Try)) == yaml.Print(yaml.Encode(s.Given))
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

// inService matches a job command of the form `docker compose exec|run SERVICE COMMAND`.
var inService = regexp.MustCompile(
	`(?s)^(?:docker|podman)[ -]compose +(?:exec|run)(?: +(?:-[Tit]+|--rm))* +(\w\S*) +(.+)`,
)

// simpleCommand matches a command that needs no shell.
var simpleCommand = regexp.MustCompile(`^[\w@%+:,./-]+( +[\w@%+=:,./-]+)*$`)

// commandList converts a command line to an argv, using `sh -c` if it needs a shell.
func commandList(command string) (list []yaml.Text) {
	words := []string{"sh", "-c", command}
	if simpleCommand.MatchString(command) {
		words = strings.Fields(command)
	}
	for _, word := range words {
		list = append(list, text(word))
	}
	return list
}

// Loaded returns a snapshot of the current system. The pointer changes whenever the system does.
func (s *System) Loaded() *scenario.System {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.current
}

// change calls edit with the mutex held. If the description changed, it rewrites and reloads system.yaml. It does
// nothing for a read-only system.
func (s *System) change(edit func() error) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.isFixed {
		return nil
	}
	if err := edit(); err != nil {
		return err
	}
	s.described.DropSuperseded(s.files.services)
	if err := s.write(); err != nil {
		return err
	}
	text := s.render(s.described)
	s.unidentified = slices.DeleteFunc(slices.Clone(s.unidentified), func(place scenario.Place) bool {
		return s.isTaken(place) || s.hasStoreAt(place)
	})
	if text == s.text && slices.Equal(s.unidentified, s.current.Unidentified) {
		return nil
	}
	if err := s.requireSameServiceFiles(); err != nil {
		return err
	}
	loaded, err := scenario.LoadDraft(s.Dir.path, []byte(text))
	if err == nil {
		s.text, s.current, loaded.Unidentified = text, loaded, slices.Clone(s.unidentified)
	}
	return s.user.relocate(err, text)
}

// write writes system.yaml, if its text has changed.
func (s *System) write() error {
	if s.isInMemory {
		return nil
	}
	if err := s.Dir.writeSystem([]byte(s.render(s.withoutUnused()))); err != nil {
		return fmt.Errorf("write system.yaml: %w", err)
	}
	return nil
}

// render returns the text of a system.yaml, with the user's blocks at its end.
func (s *System) render(system scenario.System) string {
	const header = generatedHeader + "\n" + keepsHeader + "`try`, `invariants`, `roles` and other keys. " +
		"Don't edit the entries that have a checksum.\n"
	return header + withChecksums(scenario.Print(s.user.removeFrom(system), s.secrets)) + s.user.text
}

// Label returns a call's method and path pattern for display. Secrets are redacted first, because replacing IDs could
// split them.
func (s *System) Label(op *history.Operation) string {
	return op.Verb + " " + plan.PathPattern(s.Conceal(op.Object))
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

// TruncateIgnore keeps only the first count addresses under `ignore` in system.yaml. A removed address is discovered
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
			program, _ := s.described.Programs.Get(name)
			program.Ready = cmp.Or(program.Ready, &scenario.Ready{Listens: true})
			if len(program.Host) == 0 {
				program.Host = scenario.Places{{Host: name}}
			}
			s.described.Programs.Set(name, program)
		}
		client, _ := s.described.Programs.Get(plan.ProgramOfJob(job))
		client.Resends = new(plan.MaxResends)
		s.described.Programs.Set(plan.ProgramOfJob(job), client)
		return nil
	})
}

// AwaitPorts makes each program in ports count as ready only once that port is open, so that the job is not sent too
// early. It also removes the port from `ignore`, where a premature connection may have put it.
func (s *System) AwaitPorts(ports map[string]uint16) error {
	if len(ports) == 0 {
		return nil
	}
	return s.change(func() error {
		for name, port := range ports {
			program, _ := s.described.Programs.Get(name)
			program.Ready = &scenario.Ready{Port: int(port)}
			s.described.Programs.Set(name, program)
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

// Print serializes a scenario as YAML, with placeholders instead of secrets.
func (s *System) Print(value *scenario.Scenario) string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return scenario.Print(value, s.secrets)
}

// AddAddresses records the programs' listening ports in system.yaml, so that a connection waits for a program that is
// still starting. wasExternal is true if an earlier run mistook one of these addresses for an external service.
func (s *System) AddAddresses(ports map[string][]uint16) (wasExternal bool, _ error) {
	err := s.change(func() error {
		for _, name := range sortedKeys(ports) {
			program, _ := s.described.Programs.Get(name)
			program.Host = scenario.Places{{Host: name}}
			for _, port := range ports[name] {
				program.Host = append(program.Host, scenario.Place{Host: "localhost", Port: port})
			}
			s.described.Programs.Set(name, program)
			isOwn := func(place scenario.Place) bool { return program.Host.Match(place.Host, place.Port) }
			before := len(s.described.Ignore) + s.described.Services.Len()
			s.described.Ignore = append(scenario.Places(nil), slices.DeleteFunc(s.described.Ignore, isOwn)...)
			s.described.Services.Entries = slices.DeleteFunc(s.described.Services.Entries, func(e serviceEntry) bool {
				return slices.ContainsFunc(e.Value.Host, isOwn)
			})
			wasExternal = wasExternal || len(s.described.Ignore)+s.described.Services.Len() < before
		}
		return nil
	})
	return wasExternal, err
}

func text(value string) yaml.Text { return yaml.Text{Value: value} }

func sortedKeys[M ~map[string]V, V any](m M) []string { return slices.Sorted(maps.Keys(m)) }
