package project

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file writes system.yaml if the user has none. Otherwise it compares that file with what the runs have used.

const systemHeader = "# The system under test. This file is yours to edit: lostreply never changes it.\n"

// HasFile reports whether system.yaml existed at the start.
func (s *System) HasFile() bool { return s.source != nil }

// Save makes sure that system.yaml has all that the runs have used so far, and reports whether it has created that file. If
// the file is the user's and lacks something, Save returns a NeedsInput error with the lines to add.
func (s *System) Save() (isNew bool, _ error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	used := s.withoutUnusedServices()
	if s.HasFile() {
		return false, s.require(s.missingLines(s.declared()))
	}
	text := systemHeader + scenario.Print(used, s.secrets)
	isNew, err := s.Dir.Write(s.Dir.file, text)
	switch {
	case errors.Is(err, fs.ErrExist):
		return false, s.requireInEditedFile()
	case err != nil:
		return false, fmt.Errorf("write %s: %w", scenario.SystemFile, err)
	}
	s.saved = text
	return isNew, nil
}

// requireInEditedFile returns the error for a system.yaml that the user has created or edited while `init` was running.
func (s *System) requireInEditedFile() error {
	if s.saved == "" {
		return NeedsInputf("%s was created meanwhile: run the command again to use it", s.Dir.file)
	}
	saved, err := scenario.ReadDraft(s.Dir.home, []byte(s.saved))
	if err != nil {
		return err
	}
	return s.require(s.missingLines(*saved))
}

// require returns the error that system.yaml lacks some lines, or nil if there are none.
func (s *System) require(lines string) error {
	if lines == "" {
		return nil
	}
	const format = "the runs have used the lines below. Add or change them in %s, and run `init` again:\n\n    %s"
	return NeedsInputf(format, s.Dir.file, strings.ReplaceAll(strings.TrimSpace(lines), "\n", "\n    "))
}

// missingLines returns, as YAML, the entries that the runs have used and that a description lacks or defines otherwise.
// It returns "" if there are none.
func (s *System) missingLines(declared scenario.System) string {
	missing := differences(declared, s.withoutUnusedServices())
	if s.lacksName {
		missing.Name = s.described.Name
	}
	return strings.TrimPrefix(scenario.Print(missing, s.secrets), "{}\n")
}

// differences returns the entries of used that declared lacks or defines otherwise. It leaves out the addresses
// and the readiness of a declared program, which its user may have reasons to omit.
func differences(declared, used scenario.System) (d scenario.System) {
	d.Programs = changed(declared.Programs, used.Programs, func(program scenario.Program) any {
		program.Ready, program.Host = nil, nil
		return program
	})
	d.Jobs = changed(declared.Jobs, used.Jobs, func(job scenario.Job) any { return job })
	d.Databases = changed(declared.Databases, used.Databases, func(each scenario.Database) any { return each })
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
			service = scenario.Service{Calls: changed(own.Calls, service.Calls, func(c scenario.Call) any { return c })}
		}
		if !isDeclared || !isSame(service, scenario.Service{}) {
			yaml.Set(&d.Services, each.Name, service)
		}
	}
	d.Compose, d.Images = ifOther(declared.Compose, used.Compose), ifOther(declared.Images, used.Images)
	d.Webhooks, d.Ignore = ifOther(declared.Webhooks, used.Webhooks), ifOther(declared.Ignore, used.Ignore)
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
