package scenario

import (
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// Install names npm packages that lostreply installs for programs.
type Install struct {
	At  yaml.Position       `key:"-"`
	NPM yaml.Map[yaml.Text] `key:"npm,required" min:"1" doc:"npm packages, each at an exact version."`
}

// Needs is what must be on the machine for a program to run. If something is missing, the scenarios that use the
// program are skipped.
type Needs struct {
	At       yaml.Position `key:"-"`
	Commands []yaml.Text   `key:"commands" doc:"Commands in PATH, or paths such as node_modules/.bin/tsx."`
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
	changed, _ := s.Variants.Get(variant)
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

// installs returns true if lostreply installs packages for the program, at least with one variant.
func (s *System) installs(program *Program) bool {
	found := s.Install != nil || program.Install != nil
	for _, entry := range s.Variants.Entries {
		found = found || entry.Value.Install != nil
	}
	return found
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

// validateRequirements reports the mistakes under needs, install and variants.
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
		if entry.Value.Install == nil && entry.Value.Env.Len() == 0 {
			problems.addf(entry.At, "variant %s changes nothing: give install or env", entry.Name)
		}
	}
}
