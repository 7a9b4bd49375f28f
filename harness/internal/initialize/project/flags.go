package project

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Flags holds what the command line says about the system. Without a system.yaml, they become its content. Otherwise
// they override it, and `init` prints the difference. Paths are relative to the working directory.
type Flags struct {
	// Programs are the workers, in the order in which they are started. Empty means those of system.yaml.
	Programs []Program
	// Application is the result of Compose.Read, or nil.
	Application *Application
	// Setup is the command that creates the schema, such as 'npm run migrate'.
	Setup     string
	Superuser bool
	// Jobs is the result of ParseJobs. Selected names further jobs, from system.yaml. If either is not empty, no other
	// job gets a draft.
	Jobs     yaml.Map[scenario.Job]
	Selected []string
	// Failures lists the values of --expect-failure.
	Failures []string
	// Answers maps a method and path, such as "POST /v1/x", to a stubbed response body, or to @FILE.
	Answers map[string]string
	// OpenAPI lists the OpenAPI documents to generate fakes from, each as FILE or HOST=FILE.
	OpenAPI []string
	// Sidecars maps an address to the command that serves it.
	Sidecars map[string]string
	Ignore   scenario.Places
	// Webhooks lists the URLs at which the programs receive webhooks: see scenario.ParseEndpoint.
	Webhooks []string
}

// Program is a named process of the application under test.
type Program struct {
	Name, Command string
	// Service is set in place of Command for a service of a Compose file.
	Service string
}

var (
	// namedJob matches a value that starts with "NAME: " or "NAME after NAME: ". No shell command or SQL starts that
	// way.
	namedJob = regexp.MustCompile(`(?s)^([a-z][a-z0-9_-]*)(?: +after +([a-z][a-z0-9_-]*))?:\s+(.*)`)
	// jobSQL matches a --job value that is SQL rather than a shell command.
	jobSQL = regexp.MustCompile(`(?is)^\s*(insert|replace|select|update|with|call|copy|do|notify)\s`)
	// inService matches a job command of the form `docker compose exec|run SERVICE COMMAND`.
	inService = regexp.MustCompile(
		`(?s)^(?:docker|podman)[ -]compose +(?:exec|run)(?: +(?:-[Tit]+|--rm))* +(\w\S*) +(.+)`,
	)
)

// ParseJobs parses --job values, such as 'refund after pay: curl …'. Values with the same name, or with no name, form
// one job. It returns a NeedsInput error if they contradict each other.
func ParseJobs(arguments []string) (jobs yaml.Map[scenario.Job], _ error) {
	for _, each := range arguments {
		name, before, part := scenario.UnnamedJob, "", each
		if match := namedJob.FindStringSubmatch(each); match != nil {
			name, before, part = match[1], match[2], match[3]
		}
		job, _ := yaml.Get(jobs, name)
		if job.After.Value = cmp.Or(job.After.Value, before); before != "" && before != job.After.Value {
			const format = "job %s can follow only one job: keep %s or %s, and let that follow the other"
			return jobs, NeedsInputf(format, name, job.After.Value, before)
		}
		if jobSQL.MatchString(part) {
			job.SQL = strings.TrimPrefix(job.SQL+"; "+strings.TrimRight(strings.TrimSpace(part), ";"), "; ")
		} else {
			job.Command.Value = strings.TrimPrefix(job.Command.Value+"; "+part, "; ")
		}
		yaml.Set(&jobs, name, job)
	}
	if job, found := yaml.Get(jobs, scenario.UnnamedJob); found && len(jobs.Entries) > 1 {
		const format = "with several jobs, each needs a name: --job 'NAME: %s'"
		return jobs, NeedsInputf(format, cmp.Or(job.SQL, job.Command.Value))
	}
	return jobs, nil
}

// apply overrides the description with the flags. A flag that repeats what system.yaml says changes nothing.
func (s *System) apply(f Flags) error {
	workDir, err := relativeTo(s.Dir.home, ".")
	if err != nil {
		return fmt.Errorf("locate the working directory: %w", err)
	}
	d := &s.described
	s.Programs = workersOf(d)
	if f.Application != nil {
		f.Application.addTo(d, workDir)
	}
	if len(f.Programs) > 0 {
		s.Programs = s.applyPrograms(f.Programs, s.Programs, workDir)
	}
	s.applySetup(f, workDir)
	if err := cmp.Or(s.applyJobs(f, workDir), s.applySidecars(f.Sidecars, workDir)); err != nil {
		return err
	}
	if len(f.Webhooks) > 0 {
		d.Webhooks = f.Webhooks
	}
	d.Ignore = union(d.Ignore, f.Ignore)
	for _, each := range f.OpenAPI {
		if err := s.addOpenAPIService(each); err != nil {
			return err
		}
	}
	return s.applyAnswers(f.Answers)
}

// applyPrograms adds the given programs, and returns their names. Each takes the place of the declared worker with the
// same command, or else with the same name, and keeps its other settings.
func (s *System) applyPrograms(given []Program, declared []string, workDir string) []string {
	names := make([]string, len(given))
	for i, each := range given {
		for _, name := range declared {
			program, _ := yaml.Get(s.described.Programs, name)
			if runs(program, each) && !slices.Contains(names, name) {
				names[i] = name
				break
			}
		}
	}
	for i, each := range given {
		switch {
		case names[i] != "":
		case len(given) == 1 && len(declared) == 1:
			names[i] = declared[0]
		case slices.Contains(declared, each.Name) && !slices.Contains(names, each.Name):
			names[i] = each.Name
		default:
			names[i] = s.unusedName(each.Name)
		}
		s.setCommand(names[i], each, workDir)
	}
	return names
}

// runs reports whether a declared program has the given command or Compose service.
func runs(declared scenario.Program, given Program) bool {
	if given.Service != "" {
		return declared.Service.Value == given.Service
	}
	return slices.Equal(
		scenario.Names(declared.Command).Values(),
		scenario.Names(scenario.CommandOf(given.Command)).Values(),
	)
}

// setCommand adds a program, or changes the command of a declared one.
func (s *System) setCommand(name string, given Program, workDir string) {
	program, _ := yaml.Get(s.described.Programs, name)
	if runs(program, given) && (given.Service != "" || isSameDir(program.Folder, workDir)) {
		return
	}
	program.Build, program.Service = nil, text(given.Service)
	program.Command, program.Folder = scenario.CommandOf(given.Command), text(workDir)
	if given.Service != "" {
		program.Command, program.Folder = nil, yaml.Text{}
	}
	yaml.Set(&s.described.Programs, name, program)
}

func isSameDir(declared yaml.Text, dir string) bool {
	return filepath.Clean(declared.Value) == filepath.Clean(dir)
}

// unusedName returns a name for a new program: base, with a number if that is taken or reserved.
func (s *System) unusedName(base string) string {
	taken := append(yaml.Names(s.described.Programs), setupProgram, scenario.UnnamedJob)
	name := base
	for number := 2; slices.Contains(taken, name); number++ {
		name = fmt.Sprint(base, "_", number)
	}
	return name
}

// applySetup gives the first database its setup and its rights. A new system gets that database even without a setup,
// since programs expect DATABASE_URL before they first connect.
func (s *System) applySetup(f Flags, workDir string) {
	d, isNew := &s.described, !s.isMainUsed
	s.isMainUsed = s.isMainUsed ||
		len(d.Databases.Entries) > 0 && (f.Application == nil || len(f.Application.stores) > 0)
	if programs := d.SetupPrograms(); len(d.Databases.Entries) == 0 && len(programs) > 0 { // Redis has the setup
		if f.Setup != "" {
			s.setCommand(programs[len(programs)-1], Program{Command: f.Setup}, workDir)
		}
		return
	}
	if len(d.Databases.Entries) == 0 && (isNew || f.Setup != "") {
		yaml.Set(&d.Databases, mainDatabase, scenario.Database{})
		s.isMainUsed = s.isMainUsed || f.Application != nil && len(f.Application.stores) > 0
	}
	if !s.isMainUsed {
		server := scenario.ServerAt(s.variables.Lookup("DATABASE_URL"))
		d.Databases.Entries[0].Value.Server = server
		s.isMainUsed = server != "" && !d.Stores()[0].Kind.Embedded
	}
	if len(d.Databases.Entries) == 0 {
		return
	}
	main := &d.Databases.Entries[0].Value
	main.Superuser = main.Superuser || f.Superuser
	if f.Setup == "" {
		return
	}
	name := setupProgram
	if len(main.Setup) > 0 && !isNew {
		name = main.Setup[len(main.Setup)-1].Value
	} else {
		main.Setup = append(main.Setup, text(name))
	}
	s.setCommand(name, Program{Command: f.Setup}, workDir)
}

// applyJobs adds the given jobs. One with the name of a declared job keeps that job's other settings.
func (s *System) applyJobs(f Flags, workDir string) error {
	jobs := &s.described.Jobs
	for _, each := range f.Jobs.Entries {
		given := each.Value
		if match := inService.FindStringSubmatch(given.Command.Value); match != nil && len(s.described.Compose) > 0 {
			given.Service, given.Command = text(match[1]), text(match[2])
		} else if given.Command.Value != "" {
			given.Folder = text(workDir)
		}
		job, _ := yaml.Get(*jobs, each.Name)
		isSameCommand := job.Command.Value == given.Command.Value && job.Service.Value == given.Service.Value
		if !isSameCommand || !isSameDir(job.Folder, given.Folder.Value) {
			job.Command, job.Service, job.Folder = given.Command, given.Service, given.Folder
		}
		job.SQL, job.After = given.SQL, cmp.Or(given.After, job.After)
		yaml.Set(jobs, each.Name, job)
	}
	for _, each := range f.Jobs.Entries {
		if before := each.Value.After.Value; before != "" && !slices.Contains(yaml.Names(*jobs), before) {
			return NeedsInputf("--job '%s after %s: …': %s",
				each.Name, before, yaml.Unknown("job", before, yaml.Names(*jobs)))
		}
		if cycle := scenario.CycleOf(*jobs, each.Name); cycle != "" {
			return NeedsInputf("%s", cycle)
		}
	}
	for _, each := range f.Failures {
		name, state := scenario.UnnamedJob, each
		if match := namedJob.FindStringSubmatch(each); match != nil {
			name, state = match[1], match[3]
		}
		job, isDefined := yaml.Get(*jobs, name)
		if !isDefined {
			return NeedsInputf("--expect-failure '%s': %s. Define it with --job",
				each, yaml.Unknown("job", name, yaml.Names(*jobs)))
		}
		job.ExpectFailure = union(job.ExpectFailure, []string{state})
		yaml.Set(jobs, name, job)
	}
	return nil
}

// applySidecars adds a program for each --sidecar, or changes the command of the one at that address.
func (s *System) applySidecars(sidecars map[string]string, workDir string) error {
	for _, address := range sortedKeys(sidecars) {
		command := sidecars[address]
		place, err := scenario.ParsePlace(address)
		if err != nil {
			return NeedsInputf("--sidecar: %v", err)
		}
		isAddress := place.Host != "" && place.Database == ""
		lacksPort := place.IsLocal() && place.Port == 0
		if !isAddress || lacksPort || command == "" {
			return NeedsInputf("--sidecar '%s=%s': expected an address and a command, such as "+
				"'localhost:9000=node api.js'", address, command)
		}
		at := slices.IndexFunc(s.described.Programs.Entries, func(each yaml.Entry[scenario.Program]) bool {
			return each.Value.Sidecar && slices.Contains(each.Value.Host, place)
		})
		if at < 0 {
			name := ProgramName(command)
			if IsBuiltIn(name) || slices.Contains(yaml.Names(s.described.Databases), name) {
				name += "_sidecar"
			}
			at = len(s.described.Programs.Entries)
			yaml.Set(
				&s.described.Programs,
				s.unusedName(name),
				scenario.Program{Sidecar: true, Host: scenario.Places{place}},
			)
		}
		s.setCommand(s.described.Programs.Entries[at].Name, Program{Command: command}, workDir)
	}
	return nil
}

// applyAnswers gives each declared call that an --answer matches its response. The others get theirs once a run has
// made them.
func (s *System) applyAnswers(answers map[string]string) (err error) {
	for _, key := range sortedKeys(answers) {
		body := answers[key]
		if file, isFile := strings.CutPrefix(body, "@"); isFile && !filepath.IsAbs(file) {
			if file, err = relativeTo(s.Dir.home, file); err != nil {
				return err
			}
			body = "@" + file
		}
		yaml.Set(&s.answers, key, body)
	}
	for _, service := range s.described.Services.Entries {
		for i, call := range service.Value.Calls.Entries {
			if method, paths := call.Value.Method(); method != "" {
				s.restub(service.Name, i, commandOf(method, paths[0]))
			}
		}
	}
	return nil
}

// union returns list, followed by the items of more that it lacks.
func union[S ~[]T, T comparable](list S, more []T) S {
	for _, each := range more {
		if !slices.Contains(list, each) {
			list = append(slices.Clip(list), each)
		}
	}
	return list
}

func sortedSet(texts []string) []string { return slices.Compact(slices.Sorted(slices.Values(texts))) }
