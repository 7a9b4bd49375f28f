package scenario

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lostreply/harness/scenario/yaml"
)

// assignment matches the way in which a shell sets a variable for one command.
var assignment = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*=`)

// validateCommand reports a missing directory, and a command that can't be started.
func (s *System) validateCommand(problems *problemList, name string, program *Program) {
	if folder := program.Folder; folder.Value != "" {
		if info, err := os.Stat(s.Path(folder.Value)); err != nil || !info.IsDir() {
			problems.addf(folder.At, "program %s: no folder %s (relative to %s)", name, folder.Value, s.Folder)
		}
	}
	if program.Build != nil && strings.HasPrefix(program.Build.Go.Value, "./") {
		root, err := ModuleRoot(s.Folder)
		if err == nil {
			_, err = os.Stat(filepath.Join(root, program.Build.Go.Value))
		}
		if err != nil {
			problems.addf(program.Build.Go.At, "program %s can't be built: %v", name, err)
		}
	}
	if len(program.Command) == 0 {
		problems.addf(program.At, "program %s needs a command, or a service", name)
		return
	}
	first := program.Command[0]
	variable, value, _ := strings.Cut(first.Value, "=")
	words := strings.Fields(first.Value)
	switch {
	case len(words) == 0:
		problems.addf(first.At, "the command begins with an empty word: begin it with the program's name")
	case assignment.MatchString(first.Value):
		problems.addf(first.At, "the command begins with a variable, which only a shell would set: "+
			"take it out, and write env: {%s: %q}", variable, value)
	case len(words) != 1 && !s.commandMayExist(program):
		for _, word := range program.Command[1:] {
			words = append(words, word.Value)
		}
		problems.addf(first.At, "no program is called %q: the command is a list of words, such as [%s]",
			first.Value, strings.Join(words, ", "))
	}
}

// commandMayExist returns false only if the first word of the command is certainly not a program on this machine.
func (s *System) commandMayExist(program *Program) bool {
	word := program.Command[0].Value
	if _, ownPath := yaml.Get(program.Env, "PATH"); ownPath || program.Build != nil || len(Placeholders(word)) > 0 {
		return true
	}
	if strings.Contains(word, "/") && !filepath.IsAbs(word) {
		word = absolute(filepath.Join(s.Path(program.Folder.Value), word))
	}
	_, err := exec.LookPath(word)
	return err == nil
}

// ModuleRoot returns the absolute path of the Go module that a directory belongs to.
func ModuleRoot(folder string) (string, error) {
	absolute, err := filepath.Abs(folder)
	if err != nil {
		return "", err
	}
	for at := absolute; ; at = filepath.Dir(at) {
		if _, err := os.Stat(filepath.Join(at, "go.mod")); err == nil {
			return at, nil
		}
		if at == filepath.Dir(at) {
			return "", fmt.Errorf("no go.mod in %s or above", folder)
		}
	}
}

// argumentTypes returns the types that an argument of a program can have.
func argumentTypes() []string { return []string{"boolean", "duration", "integer", "string"} }

// argumentMapping is an Argument without its methods, so the decoder reads it as a mapping.
type argumentMapping Argument

// DecodeStrict decodes an argument: its type alone, or a mapping.
func (a *Argument) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	if node.Kind != yaml.ScalarNode {
		dec.Decode(node, (*argumentMapping)(a))
		return
	}
	a.At = dec.PositionOf(node)
	dec.Decode(node, &a.Type)
	if a.Type != "" && !slices.Contains(argumentTypes(), a.Type) {
		dec.Problem(node, "%s", yaml.Unknown("type of an argument", a.Type, argumentTypes()))
	}
}

// StrictSchema returns the JSON Schema for an argument.
func (Argument) StrictSchema(g *yaml.Generator) map[string]any {
	return map[string]any{"oneOf": []any{
		map[string]any{"type": "string", "enum": argumentTypes()}, g.SchemaOf(argumentMapping{}),
	}}
}

// text returns a value as a program gets it. The error says why the value does not fit the argument's type.
func (a Argument) text(value yaml.Value) (string, error) {
	switch a.Type {
	case "boolean":
		if b, ok := value.Data.(bool); ok {
			return strconv.FormatBool(b), nil
		}
	case "integer":
		if number, ok := value.Data.(int64); ok {
			return strconv.FormatInt(number, 10), nil
		}
	case "duration":
		if text, ok := value.Data.(string); ok {
			if _, err := time.ParseDuration(text); err == nil {
				return text, nil
			}
		}
		return "", fmt.Errorf("expected a duration such as 3s or 250ms, got %s", value.Source)
	default:
		if text, ok := value.Data.(string); ok {
			return text, nil
		}
		return "", fmt.Errorf("expected text, got %s: quote it", value.Source)
	}
	return "", fmt.Errorf("expected %s, got %s", a.Type, value.Source)
}

// Arguments returns the values of a program's arguments, and their names in the order in which the program lists them.
func (p *Program) Arguments(given yaml.Map[yaml.Value]) (names []string, values map[string]string) {
	values = map[string]string{}
	for _, argument := range p.Args.Entries {
		value, present := yaml.Get(given, argument.Name)
		if !present {
			if argument.Value.Default == nil {
				continue // validateArgs has reported it
			}
			value = *argument.Value.Default
		}
		text, err := argument.Value.text(value)
		if err != nil {
			continue // validateArgs has reported it
		}
		names = append(names, argument.Name)
		values[argument.Name] = text
	}
	return names, values
}

// validateArgs reports unknown and missing arguments, and values of the wrong type.
func (p *Program) validateArgs(problems *problemList, at yaml.Position, program string, given yaml.Map[yaml.Value]) {
	misspelt := map[string]bool{} // so that these aren't also reported as missing
	for _, entry := range given.Entries {
		argument, known := yaml.Get(p.Args, entry.Name)
		if !known {
			nearest, _ := yaml.Nearest(entry.Name, yaml.Names(p.Args))
			misspelt[nearest] = true
			problems.addf(entry.At, "%s", yaml.Unknown("argument of program "+program, entry.Name, yaml.Names(p.Args)))
			continue
		}
		if _, err := argument.text(entry.Value); err != nil {
			problems.addf(entry.At, "argument %s of program %s: %v", entry.Name, program, err)
		}
	}
	for _, entry := range p.Args.Entries {
		_, present := yaml.Get(given, entry.Name)
		if !present && entry.Value.Default == nil && !misspelt[entry.Name] {
			problems.addf(at, "missing argument %q of program %s (%s)", entry.Name, program, entry.Value.Type)
		}
	}
}

// Install names npm packages that lostreply installs for programs.
type Install struct {
	At  yaml.Position       `key:"-"`
	NPM yaml.Map[yaml.Text] `key:"npm,required" min:"1" doc:"npm packages, each at an exact version."`
}

// Needs is what must be on the machine for a program to run. If something is missing, the scenarios that use the
// program are skipped.
type Needs struct {
	At       yaml.Position `key:"-"`
	Commands []yaml.Text   `key:"commands" doc:"Commands in PATH, or paths from the program's folder, such as node_modules/.bin/tsx."`
	Python   []yaml.Text   `key:"python" doc:"Python modules."`
}

// Requirements is what a program needs: what must be on the machine, and what lostreply installs.
type Requirements struct {
	Commands []string
	// Interpreter is true if a Python interpreter is needed. Python lists the modules that it must have.
	Interpreter bool
	Python      []string
	// Packages maps npm packages to their versions.
	Packages map[string]string
}

// RequirementsOf returns what a program needs with a variant. If several name a package, the variant's version
// wins, then the program's, then the system's.
func (s *System) RequirementsOf(program *Program, variant string) Requirements {
	required := Requirements{Packages: map[string]string{}}
	for _, needs := range []*Needs{s.Needs, program.Needs} {
		if needs != nil {
			required.Commands = append(required.Commands, Names(needs.Commands).Values()...)
			required.Python = append(required.Python, Names(needs.Python).Values()...)
		}
	}
	required.Interpreter = len(required.Python) > 0 || program.UsesPlaceholder(PythonName)
	changed, _ := yaml.Get(s.Variants, variant)
	for _, install := range []*Install{s.Install, program.Install, changed.Install} {
		if install == nil {
			continue
		}
		for _, entry := range install.NPM.Entries {
			required.Packages[entry.Name] = entry.Value.Value
		}
	}
	return required
}

// installs reports whether lostreply installs packages for the program, at least with one variant.
func (s *System) installs(program *Program) bool {
	return s.Install != nil || program.Install != nil ||
		slices.ContainsFunc(s.Variants.Entries, func(entry yaml.Entry[Variant]) bool {
			return entry.Value.Install != nil
		})
}

// The names of npm packages are those that the documentation of package.json allows. Versions are exact ones of
// Semantic Versioning 2.0.0.
var (
	packageName  = regexp.MustCompile(`^(@[a-z0-9~-][a-z0-9._~-]*/)?[a-z0-9~-][a-z0-9._~-]*$`)
	exactVersion = regexp.MustCompile(`^\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?(\+[0-9A-Za-z.-]+)?$`)
	pythonModule = regexp.MustCompile(`^[A-Za-z_]\w*(\.[A-Za-z_]\w*)*$`)
)

func (i *Install) validate(problems *problemList) {
	if i == nil {
		return
	}
	for _, entry := range i.NPM.Entries {
		if !packageName.MatchString(entry.Name) {
			problems.addf(entry.At, "%q is not a valid npm package name", entry.Name)
		}
		if version := entry.Value; !exactVersion.MatchString(version.Value) {
			problems.addf(version.At, "npm package %s: expected one exact version such as 8.16.3, got %q: "+
				"a range can resolve to another version later", entry.Name, version.Value)
		}
	}
}

func (n *Needs) validate(problems *problemList) {
	if n == nil {
		return
	}
	if len(n.Commands)+len(n.Python) == 0 {
		problems.addf(n.At, "needs is empty: give commands or python")
	}
	for _, command := range n.Commands {
		if command.Value == "" {
			problems.addf(command.At, "a needed command has no name")
		}
	}
	for _, module := range n.Python {
		if !pythonModule.MatchString(module.Value) {
			problems.addf(module.At, "%q is not a valid Python module name", module.Value)
		}
	}
}

// validateRequirements reports the errors under needs, install and variants.
func (s *System) validateRequirements(problems *problemList) {
	s.Needs.validate(problems)
	s.Install.validate(problems)
	mutations := s.mutationNames()
	for _, entry := range s.Programs.Entries {
		entry.Value.Needs.validate(problems)
		entry.Value.Install.validate(problems)
	}
	for _, entry := range s.Variants.Entries {
		if strings.Contains(entry.Name, "/") {
			problems.addf(entry.At, "%q is not a valid variant name, because it is used in file names: remove the /",
				entry.Name)
		}
		if slices.Contains(mutations, entry.Name) {
			problems.addf(entry.At, "%s is already the name of a mutation: %s", entry.Name, s.MutationsFolder())
		}
		entry.Value.Install.validate(problems)
		validateEnvironment(problems, entry.Value.Env, s.programPlaceholders(&Program{}))
		if entry.Value.Install == nil && len(entry.Value.Env.Entries) == 0 {
			problems.addf(entry.At, "variant %s changes nothing: give install or env", entry.Name)
		}
	}
}
