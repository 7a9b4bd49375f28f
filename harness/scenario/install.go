package scenario

import "lostreply/harness/yaml"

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
	// Interpreter is true if a Python interpreter is needed. Python are the modules that it must have.
	Interpreter bool
	Python      []string
	// Packages maps npm packages to their versions.
	Packages map[string]string
}

// RequirementsOf returns what a program needs with a variant. If several name a package, the variant's version
// counts, then the program's, then the system's.
func (s *System) RequirementsOf(program *Program, variant string) Requirements {
	required := Requirements{Packages: map[string]string{}}
	for _, needs := range []*Needs{s.Needs, program.Needs} {
		if needs != nil {
			required.Commands = append(required.Commands, Names(needs.Commands).Values()...)
			required.Python = append(required.Python, Names(needs.Python).Values()...)
		}
	}
	required.Interpreter = len(required.Python) > 0 || program.UsesPlaceholder(PythonName)
	build, _ := s.Variants.Get(variant)
	for _, install := range []*Install{s.Install, program.Install, build.Install} {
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
