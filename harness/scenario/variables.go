package scenario

import (
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/internal/compose"
	"lostreply/harness/internal/input"
	"lostreply/harness/internal/sandbox/secret"
	"lostreply/harness/scenario/yaml"
)

// Variables contains the environment variables that a project's programs may see: from the environment, .env files and
// Compose files.
type Variables struct {
	all     []secret.Variable
	folders []string         // of the programs
	project *compose.Project // nil without Compose files

	files        []*dotenvFile
	repositories []string // whose .env* files are all among them
}

// Variable sources other than secret.Env. ${env.NAME} falls back to .env if the environment lacks NAME.
const (
	dotenvSource  = "dotenv"
	composeSource = "compose"
)

// NewVariables returns the variables of the environment.
func NewVariables() *Variables {
	return &Variables{all: secret.Environment()}
}

// Lookup returns a variable of the environment or of a .env file, or else of the first Compose service that has it.
func (v *Variables) Lookup(name string) string {
	for _, each := range v.all {
		if each.Name == name {
			return each.Value
		}
	}
	return ""
}

// Secrets returns the values that must be redacted from all output. Strings that occur in the definitions of built-in
// services are exempt.
func (v *Variables) Secrets() *secret.Set {
	files, _ := fs.Glob(builtInFiles, "services/*") // the pattern is valid, and the files are embedded
	var public []byte
	for _, file := range files {
		text, _ := builtInFiles.ReadFile(file)
		public = append(public, text...)
	}
	whole, tokens := v.fromFiles()
	return secret.Of(slices.Concat(v.all, whole), v.folders...).WithTokens(tokens).Except(string(public))
}

// AddCompose adds the variables of all services in Compose files.
func (v *Variables) AddCompose(files []string) (err error) {
	if v.project, err = compose.Load(files); err != nil {
		return err
	}
	for _, service := range v.project.Services {
		source := composeSource + "." + service.Name
		for _, key := range slices.Sorted(maps.Keys(service.Env)) {
			v.all = append(v.all, secret.Variable{Source: source, Name: key, Value: service.Env[key]})
		}
		command := strings.Join(slices.Concat(service.Entrypoint, service.Command), "\n") // it may have tokens, too
		v.all = append(v.all, secret.Variable{Source: source, Name: "command", Value: command + "\n"})
		for _, mount := range service.Mounts {
			content := []byte(mount.Content)
			if name, isSecret := strings.CutPrefix(mount.Target, "/run/secrets/"); isSecret {
				if mount.Bind != "" {
					content, _ = input.ReadFile(mount.Bind)
				}
				v.all = append(v.all,
					secret.Variable{Source: source, Name: name, Value: strings.TrimSpace(string(content))})
			}
		}
	}
	return v.AddFolder(v.project.Folder)
}

// readVariables reads the files that the programs name. It runs before the system is decoded, which needs the values.
func (s *System) readVariables(document *yaml.Document, problems *problemList) {
	s.variables = NewVariables()
	if node := child(document.Root(), "compose"); node != nil {
		var files []string
		for _, file := range append([]*yaml.Node{node}, node.Content...) {
			if file.Kind == yaml.ScalarNode {
				files = append(files, s.Path(file.Value))
			}
		}
		if len(files) > 0 { // otherwise the decoder says what is wrong
			if err := s.variables.AddCompose(files); err != nil {
				problems.addf(document.PositionOf(node), "%v", err)
			}
		}
	}
	for _, kind := range []string{"program", "job"} {
		entries := child(document.Root(), kind+"s")
		for i := 1; entries != nil && i < len(entries.Content); i += 2 {
			entry, folder := entries.Content[i], s.Folder
			if node := child(entry, "folder"); node != nil {
				folder = s.Path(node.Value)
			}
			if err := s.variables.AddFolder(folder); err != nil {
				problems.addf(document.PositionOf(entry), "%s %s: %v", kind, entries.Content[i-1].Value, err)
			}
		}
	}
	s.secrets = s.variables.Secrets()
}

// Variables returns the variables that the programs of a decoded system may see.
func (s *System) Variables() *Variables { return s.variables }

// completePrograms links each program that has a `service` key to its Compose service, and adopts that service's
// directory and host names.
func (s *System) completePrograms(problems *problemList) {
	project := s.variables.project
	for i := range s.Programs.Entries {
		program := &s.Programs.Entries[i].Value
		switch name := program.Service; {
		case name.Value == "":
		case project == nil:
			problems.addf(name.At, "which file has the service %s? add compose: FILE to the system", name.Value)
		case project.Service(name.Value) == nil:
			problems.mustBeOneOf("service", name, project.Names())
		case project.Service(name.Value).Err != nil:
			problems.addf(name.At, "service %s: %v", name.Value, project.Service(name.Value).Err)
		default:
			program.Composed, program.Folder.Value = project.Service(name.Value), project.Folder
			if len(program.Command) > 0 { // as with `docker compose run`, others don't reach it
				own := *program.Composed
				own.Hosts, own.Published, own.DependsOn, program.Composed = nil, nil, nil, &own
			}
			for _, host := range program.Composed.Hosts {
				program.Host = append(program.Host, Place{Host: host})
			}
		}
	}
}

// variablePlaceholder matches ${env.NAME}, ${dotenv.NAME}, ${dotenv:FILE.NAME} and ${compose.SERVICE.NAME}.
var variablePlaceholder = regexp.MustCompile(`\$\{((?:env|dotenv|dotenv:\w+|compose\.[^.}]+)\.([^.}[]+)[^}]*)\}`)

// fill returns a copy of document with placeholders such as ${env.NAME} expanded. The title, tags and limits are left
// unexpanded, because reports show them.
func (v *Variables) fill(document *yaml.Document, problems *problemList) *yaml.Document {
	var fill func(node *yaml.Node) *yaml.Node
	fill = func(node *yaml.Node) *yaml.Node {
		copied := *node
		copied.Value = variablePlaceholder.ReplaceAllStringFunc(node.Value, func(text string) string {
			match := variablePlaceholder.FindStringSubmatch(text)
			value, found := v.valueOf(match[1])
			if !found {
				problems.addf(
					document.PositionOf(node),
					"%s has no value: set %s, with a value of the same form as when "+
						"this file was written",
					text,
					match[2],
				)
			}
			return value
		})
		_, err := strconv.ParseInt(copied.Value, 10, 64)
		isExpanded, isUnquoted := copied.Value != node.Value, node.Style == 0
		if err == nil && isExpanded && isUnquoted {
			copied.Tag = "!!int"
		}
		copied.Content = slices.Clone(node.Content)
		for i, inner := range node.Content {
			if node != document.Root() || i%2 == 0 || !proseKeys[node.Content[i-1].Value] {
				copied.Content[i] = fill(inner)
			}
		}
		return &copied
	}
	return document.WithRoot(fill(document.Root()))
}

// Texts returns the values of all variables that the programs may see, and the words of their commands. A store
// searches them for credentials that a client never sends in clear text, such as its password.
func (s *System) Texts() (texts []string) {
	for _, program := range s.Programs.Entries {
		texts = append(texts, Names(program.Value.Command).Values()...)
		for _, variable := range program.Value.Env.Entries {
			texts = append(texts, variable.Value.Value)
		}
	}
	for _, variable := range slices.Backward(s.variables.all) { // the project's files first
		texts = append(texts, variable.Value)
	}
	return texts
}

// Secrets returns the values that must be redacted from the scenario's output. Strings that occur in the scenario file
// or in system.yaml are exempt.
func (s *Scenario) Secrets() *secret.Set {
	public := slices.Clone(s.Source)
	for _, e := range s.Known { // otherwise a value in one developer's .env.local would turn a known failure into a new one
		public = append(public, e.Was)
	}
	return s.System.secrets.Except(strings.Join(public, "\n"))
}

// placeholder matches ${NAME}. In ${PORT:-${port.web}}, it matches the inner one.
var placeholder = regexp.MustCompile(`\$\{([^{}]*)\}`)

// ownName matches what looks like a placeholder of lostreply: a lowercase word, or a name with a dot. An unknown one is
// probably a typo. In a shell script, anything else, such as ${PORT:-3000}, is left to the shell.
var ownName = regexp.MustCompile(`^([a-z]+$|[\w-]+\.)`)

// Placeholders returns the names in a string's placeholders, in order.
func Placeholders(text string) []string {
	var names []string
	for _, match := range placeholder.FindAllStringSubmatch(text, -1) {
		names = append(names, match[1])
	}
	return names
}

// Expand replaces each placeholder of a string by its value. It leaves shell variables as they are. Any other unknown
// name is an error, which the loader has already reported for a string from a file.
func Expand(text string, values map[string]string) (string, error) {
	var err error
	expanded := placeholder.ReplaceAllStringFunc(text, func(match string) string {
		name := match[2 : len(match)-1]
		value, known := values[name]
		if !known && !ownName.MatchString(name) {
			return match
		}
		if !known && err == nil {
			err = fmt.Errorf("${%s} is not defined here", name)
		}
		return value
	})
	return expanded, err
}

// Placeholders that every program can use.
const (
	WorkerName  = "worker"  // the worker's name
	InstallName = "install" // the directory of the installed packages
	PythonName  = "python"  // a Python interpreter with the modules that are needed
	ScratchName = "scratch" // a directory that all workers share during one run of the scenario
)

// programPlaceholders returns the placeholders that a program's command and environment can use. They can also use
// ${port.NAME} with any name, for a free port.
func (s *System) programPlaceholders(program *Program) []string {
	names := []string{WorkerName, PythonName, ScratchName}
	if s.installs(program) {
		names = append(names, InstallName)
	}
	for _, store := range s.Stores() {
		for _, field := range store.Kind.Fields {
			names = append(names, store.Name+"."+field)
		}
	}
	for _, service := range yaml.Names(s.Services) {
		names = append(names, service+".url")
	}
	for _, argument := range yaml.Names(program.Args) {
		names = append(names, "args."+argument)
	}
	slices.Sort(names)
	return names
}

// UsesPlaceholder reports whether the program's command or environment uses the placeholder.
func (p *Program) UsesPlaceholder(name string) bool {
	texts := Names(p.Command).Values()
	for _, variable := range p.Env.Entries {
		texts = append(texts, variable.Value.Value)
	}
	return slices.ContainsFunc(texts, func(text string) bool { return slices.Contains(Placeholders(text), name) })
}

var portName = regexp.MustCompile(`^port\.[A-Za-z][A-Za-z0-9_]*$`)

// validatePlaceholders reports the unknown placeholders of a string.
func validatePlaceholders(problems *problemList, at yaml.Position, text string, known []string) {
	for _, name := range Placeholders(text) {
		if portName.MatchString(name) {
			continue
		}
		if !slices.Contains(known, name) {
			problems.addf(at, "%s", yaml.Unknown("name", name, known))
		}
	}
}

// withoutShellVariables removes the ${…} from a shell script that the shell itself expands.
func withoutShellVariables(script string) string {
	return placeholder.ReplaceAllStringFunc(script, func(match string) string {
		if name := match[2 : len(match)-1]; ownName.MatchString(name) {
			return match
		}
		return "{}" // keeps an enclosing ${…} from matching
	})
}
