package scenario

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/internal/input"
	"lostreply/harness/scenario/yaml"
)

// Variant is the system with other versions of packages, or with other environment variables. For changed source
// code, see Mutation.
type Variant struct {
	At      yaml.Position       `key:"-"`
	Title   string              `key:"title" doc:"One line: what is different."`
	Install *Install            `key:"install" doc:"Versions that replace the system's."`
	Env     yaml.Map[yaml.Text] `key:"env" doc:"More environment variables for each program."`
	Fails   []Failure           `key:"fails" doc:"Checks that must fail with this variant."`
}

// ProgramWithVariant returns a program with the environment variables that a variant adds.
func (s *System) ProgramWithVariant(name, variant string) Program {
	program, _ := yaml.Get(s.Programs, name)
	changed, _ := yaml.Get(s.Variants, variant)
	program.Env.Entries = slices.Concat(program.Env.Entries, changed.Env.Entries)
	return program
}

// buildSettings are the environment variables that go build also needs.
var buildSettings = []string{"CGO_ENABLED", "GOFLAGS", "GOTOOLCHAIN"}

// BuildSettings returns the program's environment variables that go build also needs, as NAME=VALUE.
func (p *Program) BuildSettings() []string {
	var settings []string
	for _, variable := range p.Env.Entries {
		if slices.Contains(buildSettings, variable.Name) {
			settings = append(settings, variable.Name+"="+variable.Value.Value)
		}
	}
	return settings
}

// VariantNames returns the names of the variants in the system file, then those of the mutations.
func (s *System) VariantNames() []string {
	return append(yaml.Names(s.Variants), s.mutationNames()...)
}

// IsMutation reports whether the variant is not in the system file, so it must be a mutation.
func (s *System) IsMutation(variant string) bool {
	_, declared := yaml.Get(s.Variants, variant)
	return variant != "" && !declared
}

// mutationNames returns the sorted names of the system's mutations.
func (s *System) mutationNames() []string {
	entries, err := os.ReadDir(s.MutationsFolder())
	if err != nil {
		return nil // a missing directory has no mutations; other errors show when a mutation is used
	}
	var names []string
	for _, entry := range entries {
		if !entry.IsDir() && IsYAML(entry.Name()) && entry.Name() != UnfailedFile {
			names = append(names, strings.TrimSuffix(entry.Name(), filepath.Ext(entry.Name())))
		}
	}
	slices.Sort(names)
	return names
}

// variantCases returns a copy of the scenario for each variant in system.yaml that names it under fails. The copy
// runs against the variant, and the named checks must fail.
func (s *Scenario) variantCases() []*Scenario {
	var variantCases []*Scenario
	for _, entry := range s.System.Variants.Entries {
		var failing []string
		for _, failure := range entry.Value.Fails {
			if failure.Scenario.Value == s.ID.Value || failure.Scenario.Value == s.Name() {
				failing = append(failing, failure.Check.Value)
			}
		}
		if len(failing) == 0 {
			continue
		}
		variantCase := *s
		variantCase.Variant = yaml.Text{Value: entry.Name, At: entry.At}
		variantCase.MustFail = failing
		variantCase.Case = strings.TrimPrefix(s.Case+","+entry.Name, ",")
		variantCases = append(variantCases, &variantCase)
	}
	return variantCases
}

// validateScenarioNames reports unknown scenarios under pre_fix and under a variant's fails. It skips a system unless
// its whole directory was loaded.
func (l *loader) validateScenarioNames() {
	for _, system := range l.suite.Systems {
		if !slices.ContainsFunc(l.folders, func(folder string) bool {
			relative, err := filepath.Rel(folder, system.Folder)
			return err == nil && filepath.IsLocal(relative)
		}) {
			continue
		}
		l.validatePreFixScenarios(system)
		var names []string
		for _, s := range l.suite.Scenarios {
			if s.System == system && len(s.MustFail) == 0 {
				names = append(names, s.ID.Value, s.Name())
			}
		}
		for _, entry := range system.Variants.Entries {
			for _, failure := range entry.Value.Fails {
				l.problems.mustBeOneOf("scenario", failure.Scenario, names)
			}
		}
	}
}

// PreFix returns a copy of the scenario that runs against the bug it was written for (pre_fix in
// system.yaml). It returns nil if the system file names none.
func (s *Scenario) PreFix() *Scenario {
	variant, ok := yaml.Get(s.System.PreFix, s.ID.Value)
	if !ok || len(s.MustFail) > 0 {
		return nil
	}
	preFix := *s
	preFix.Variant = variant
	return &preFix
}

// validatePreFixScenarios reports unknown scenarios under pre_fix, and those that already run against a variant. All
// scenarios of the system must be loaded.
func (l *loader) validatePreFixScenarios(system *System) {
	var names []string
	for _, s := range l.suite.Scenarios {
		if s.System == system && s.Variant.Value == "" {
			names = append(names, s.ID.Value)
		}
	}
	for _, entry := range system.PreFix.Entries {
		if !slices.Contains(names, entry.Name) {
			l.problems.addf(entry.At, "pre_fix: %s (only scenarios without a variant count)",
				yaml.Unknown("scenario", entry.Name, names))
		}
	}
}

// Mutation is an edit of a system's source code that brings a bug back, and the checks that must fail because of it.
// Each mutation is a file in the system's directory of mutations. lostreply builds the program with the edit, so the
// program itself needs no switch for it.
type Mutation struct {
	At     yaml.Position `key:"-"`
	Name   yaml.Text     `key:"mutation,required" doc:"Its name. It must match the file name."`
	System yaml.Text     `key:"system,required" doc:"The system's name."`
	Title  string        `key:"title,required" doc:"One line: what is wrong."`
	Edit   *Edit         `key:"edit" one:"change" doc:"The change to the source."`
	Edits  []Edit        `key:"edits" one:"change" min:"1" doc:"Several changes, in this order."`
	Fails  []Failure     `key:"fails,required" min:"1" doc:"Checks that must fail with it."`
	Also   []yaml.Text   `key:"also" doc:"More scenarios for the command variants. * stands for any text."`
}

// Edit replaces one place in the source code. The old text must be there exactly once.
type Edit struct {
	At       yaml.Position `key:"-"`
	Package  yaml.Text     `key:"package,required" doc:"The package, from the module's root: ./dispatcher."`
	Function yaml.Text     `key:"function,required" doc:"The function, such as (*Store).finish, or a const, var or type."`
	Code     Replacement   `key:"code,required" doc:"The change to its code. White space doesn't matter."`
}

// Replacement is a search-and-replace pair in a source mutation.
type Replacement struct {
	At  yaml.Position `key:"-"`
	Old yaml.Text     `key:"old,required" min:"1" doc:"The text to replace. It must occur exactly once."`
	New yaml.Text     `key:"new,required" doc:"The replacement."`
}

// Failure names a check that must fail. This proves that the scenarios notice the mutation.
type Failure struct {
	At       yaml.Position `key:"-"`
	Scenario yaml.Text     `key:"scenario,required" doc:"The scenario."`
	Check    yaml.Text     `key:"check,required" doc:"The check's title, as it is printed."`
}

// Changes returns the edits in the order in which they are made.
func (m *Mutation) Changes() []Edit {
	if m.Edit != nil {
		return append([]Edit{*m.Edit}, m.Edits...)
	}
	return m.Edits
}

// UnfailedFile is the file in the mutations directory that lists the checks that no deliberately introduced bug makes
// fail, with the reasons.
const UnfailedFile = "unfailed.yaml"

// Unfailed is the content of unfailed.yaml: the checks that no deliberately introduced bug makes fail.
type Unfailed struct {
	At      yaml.Position `key:"-"`
	Excuses []Excuse      `key:"unfailed,required" min:"1" doc:"Checks that no variant makes fail."`
}

// Excuse documents why no variant or mutation makes certain checks fail.
type Excuse struct {
	At       yaml.Position `key:"-"`
	Scenario Names         `key:"scenario,required" doc:"The scenarios. * stands for any text."`
	Check    Names         `key:"check,required" doc:"The checks' titles. * stands for any text."`
	Why      yaml.Text     `key:"why,required" min:"1" doc:"Why no variant makes them fail."`
}

// LoadUnfailed reads the UnfailedFile of a system. A missing file gives an empty list. If the file is invalid, the
// error is yaml.Problems.
func LoadUnfailed(system *System) ([]Excuse, error) {
	file := filepath.Join(system.MutationsFolder(), UnfailedFile)
	content, err := input.ReadConfig(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var list Unfailed
	problems := yaml.Load(file, content, &list)
	return list.Excuses, problems.Err()
}
