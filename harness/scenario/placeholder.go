package scenario

import (
	"fmt"
	"regexp"
	"slices"

	"lostreply/harness/scenario/yaml"
)

// placeholder matches ${NAME}.
var placeholder = regexp.MustCompile(`\$\{([^}]*)\}`)

// Placeholders returns the names in a text's placeholders, in order.
func Placeholders(text string) []string {
	var names []string
	for _, match := range placeholder.FindAllStringSubmatch(text, -1) {
		names = append(names, match[1])
	}
	return names
}

// Expand replaces each placeholder of a text by its value. An unknown name is an error. That should not happen for a
// text from a loaded file, because the loader rejects unknown names.
func Expand(text string, values map[string]string) (string, error) {
	var err error
	expanded := placeholder.ReplaceAllStringFunc(text, func(match string) string {
		name := match[2 : len(match)-1]
		value, known := values[name]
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
	InstallName = "install" // the folder of the installed packages
	PythonName  = "python"  // a Python interpreter with the modules that are needed
	ScratchName = "scratch" // a folder that all workers share during one run of the scenario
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
	for _, service := range s.Services.Names() {
		names = append(names, service+".url")
	}
	for _, argument := range program.Args.Names() {
		names = append(names, "args."+argument)
	}
	slices.Sort(names)
	return names
}

// UsesPlaceholder returns true if the program's command or environment uses the placeholder.
func (p *Program) UsesPlaceholder(name string) bool {
	texts := Names(p.Command).Values()
	for _, variable := range p.Env.Entries {
		texts = append(texts, variable.Value.Value)
	}
	return slices.ContainsFunc(texts, func(text string) bool { return slices.Contains(Placeholders(text), name) })
}

var portName = regexp.MustCompile(`^port\.[A-Za-z][A-Za-z0-9_]*$`)

// validatePlaceholders reports the unknown placeholders of a text.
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
