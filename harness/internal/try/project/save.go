package project

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file writes system.yaml if there is none. Otherwise it compares that file with what the session has used.

const systemHeader = "# The system under test, for scenarios, saved tests and `lostreply try`.\n" +
	"# This file is yours to edit. lostreply never changes it.\n"

// HasFile reports whether system.yaml existed when the session began, or the session has created it.
func (s *System) HasFile() bool { return s.source != nil }

// CreateFile writes system.yaml, unless the session began with one. Call it only while no run is in progress.
func (s *System) CreateFile() error {
	if s.HasFile() {
		return s.Dir.linkSystem()
	}
	system := s.inUse()
	system.Roles, system.Accept = yaml.Map[yaml.Text]{}, yaml.Map[scenario.Acceptance]{} // from the state file
	if system.Try.ExactlyOnce {
		ignoreUnknownKeys(&system)
	}
	source := systemHeader + scenario.Print(system, s.secrets)
	if err := createFile(s.Dir.file, source); errors.Is(err, fs.ErrExist) {
		return NeedsInputf("%s was created meanwhile: run the command again to use it", s.Dir.file)
	} else if err != nil {
		return fmt.Errorf("write %s: %w", scenario.SystemFile, err)
	}
	s.source = []byte(source)
	s.sum = s.sumOf(s.declared())
	return nil
}

// inUse returns the description without what no run has needed.
func (s *System) inUse() scenario.System { return s.withoutUsedStubs(s.withoutUnusedServices()) }

// withoutUsedStubs returns d without the --answer stubs that are by now the response of a call.
func (s *System) withoutUsedStubs(d scenario.System) scenario.System {
	all := d.Try.Answers
	d.Try.Answers = yaml.Map[string]{}
	for _, each := range all.Entries {
		if !s.usedStubs[each.Name] {
			yaml.Set(&d.Try.Answers, each.Name, each.Value)
		}
	}
	return d
}

// MissingLines returns, as YAML, the entries that the session has used and that system.yaml lacks or defines
// otherwise. It returns "" if there are none.
func (s *System) MissingLines() string {
	missing := differences(s.declared(), s.inUse())
	for _, each := range s.inUse().Jobs.Entries { // `try` finds these out in each session, but a scenario can't
		own, _ := yaml.Get(s.declared().Jobs, each.Name)
		if each.Value.Works && !own.Works || each.Value.Database.Value != "" && own.Database.Value == "" {
			yaml.Set(&missing.Jobs, each.Name, each.Value)
		}
	}
	if s.lacksName {
		missing.Name = s.described.Name
	}
	return strings.TrimPrefix(scenario.Print(missing, s.secrets), "{}\n")
}

// CanSaveTests reports whether a saved test would run what this session has run. That is not so if a flag overrides
// system.yaml, which takes precedence in a test. Such a test could pass although the bug is still there.
func (s *System) CanSaveTests() bool {
	used, tested := s.inUse(), s.ofSavedTests()
	addMissing(&tested, stateOf(used))
	d := differences(tested, used)
	definitions := len(d.Programs.Entries) + len(d.Jobs.Entries) + len(d.Compose) + len(d.Webhooks)
	if definitions+len(d.Try.Answers.Entries)+len(d.Try.Programs) > 0 {
		return false
	}
	// A test discovers stores and calls by itself, but not their setups and responses.
	for _, each := range d.Databases.Entries {
		own, isDeclared := yaml.Get(tested.Databases, each.Name)
		if isDeclared && (!isSame(own.Setup, each.Value.Setup) || own.Superuser != each.Value.Superuser) {
			return false
		}
	}
	for _, each := range d.Services.Entries {
		own, _ := yaml.Get(tested.Services, each.Name)
		hasOtherResponse := func(call yaml.Entry[scenario.Call]) bool {
			other, _ := yaml.Get(own.Calls, call.Name)
			return !isSame(call.Value.Answer, other.Answer) || call.Value.File.Value != other.File.Value
		}
		if each.Value.OpenAPI.Value != "" || slices.ContainsFunc(each.Value.Calls.Entries, hasOtherResponse) {
			return false
		}
	}
	return true
}

// SaveNeedsOfTests adds the jobs and services that system.yaml lacks to the state file, if the session has saved a
// test.
func (s *System) SaveNeedsOfTests() error {
	if !s.Dir.hasSavedTest {
		return nil
	}
	state := stateOf(differences(s.ofSavedTests(), s.inUse()))
	return s.Dir.addToState(scenario.Print(state, s.secrets))
}

// stateOf returns the parts of a system that the state file can hold for saved tests.
func stateOf(d scenario.System) scenario.TryState {
	return scenario.TryState{
		Jobs:     d.Jobs,
		Services: d.Services,
		Webhooks: d.Webhooks,
		Ignore:   d.Ignore,
		Answers:  d.Try.Answers,
	}
}

// addMissing adds to d the jobs, services, calls and addresses of state that it lacks.
func addMissing(d *scenario.System, state scenario.TryState) {
	d.Jobs, d.Try.Answers = withMissing(d.Jobs, state.Jobs), withMissing(d.Try.Answers, state.Answers)
	d.Ignore, d.Webhooks = union(d.Ignore, state.Ignore), union(d.Webhooks, state.Webhooks)
	for _, each := range state.Services.Entries {
		service, isDeclared := yaml.Get(d.Services, each.Name)
		if !isDeclared {
			service = each.Value
		}
		if service.OpenAPI.Value == "" {
			service.OpenAPI = each.Value.OpenAPI
		}
		service.Calls = withMissing(service.Calls, each.Value.Calls)
		yaml.Set(&d.Services, each.Name, service)
	}
}

// withMissing returns a copy of own with the entries of more whose names it lacks.
func withMissing[T any](own, more yaml.Map[T]) yaml.Map[T] {
	own.Entries = slices.Clone(own.Entries)
	for _, each := range more.Entries {
		if _, has := yaml.Get(own, each.Name); !has {
			own.Entries = append(own.Entries, each)
		}
	}
	return own
}

// differences returns the entries of used that declared lacks or defines otherwise. It leaves out what `try` finds out
// about a declared program or job in each session, such as its port.
func differences(declared, used scenario.System) (d scenario.System) {
	d.Programs = changed(declared.Programs, used.Programs, func(program scenario.Program) any {
		program.Ready, program.Host = nil, nil
		return program
	})
	d.Jobs = changed(declared.Jobs, used.Jobs, func(job scenario.Job) any {
		job.Database, job.Works = yaml.Text{}, false
		return job
	})
	d.Databases = changed(declared.Databases, used.Databases, func(each scenario.Database) any { return each })
	d.Try.Answers = changed(declared.Try.Answers, used.Try.Answers, func(body string) any { return body })
	for key, server := range used.Servers {
		if !isSame(declared.Servers[key], server) {
			d.AddServer(key)
			d.Servers[key] = server
		}
	}
	for _, each := range used.Services.Entries {
		own, isDeclared := yaml.Get(declared.Services, each.Name)
		service := each.Value
		if isDeclared && own.OpenAPI.Value == service.OpenAPI.Value {
			service = scenario.Service{Calls: changed(own.Calls, service.Calls, func(call scenario.Call) any {
				call.Key = nil // see ignoreUnknownKeys
				return call
			})}
		}
		if !isDeclared || !isSame(service, scenario.Service{}) {
			yaml.Set(&d.Services, each.Name, service)
		}
	}
	d.Compose, d.Images = ifOther(declared.Compose, used.Compose), ifOther(declared.Images, used.Images)
	d.Webhooks, d.Ignore = ifOther(declared.Webhooks, used.Webhooks), ifOther(declared.Ignore, used.Ignore)
	d.Try.Programs = ifOther(declared.Try.Programs, used.Try.Programs)
	return d
}

// changed returns the entries of used that declared lacks, or for which essence returns something else.
func changed[T any](declared, used yaml.Map[T], essence func(T) any) (entries yaml.Map[T]) {
	for _, each := range used.Entries {
		if own, has := yaml.Get(declared, each.Name); !has || !isSame(essence(own), essence(each.Value)) {
			yaml.Set(&entries, each.Name, each.Value)
		}
	}
	return entries
}

// ifOther returns used, or nil if that is empty or the same as declared.
func ifOther[S ~[]T, T any](declared, used S) S {
	if len(used) == 0 || isSame(declared, used) {
		return nil
	}
	return used
}

// isSame reports whether two values read the same in a file.
func isSame(a, b any) bool { return yaml.Print(yaml.Encode(a)) == yaml.Print(yaml.Encode(b)) }
