package scenario

import (
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/yaml"
)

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

// validateBuilds reports the mistakes under needs, install and variants.
func (s *System) validateBuilds(problems *problemList) {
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
			problems.addf(entry.At, "%s is already the name of a mutation: %s",
				entry.Name, s.MutationsFolder())
		}
		entry.Value.Install.validate(problems)
		validateEnvironment(problems, entry.Value.Env, s.programPlaceholders(&Program{}))
		if entry.Value.Install == nil && entry.Value.Env.Len() == 0 {
			problems.addf(entry.At, "variant %s changes nothing: give install or env", entry.Name)
		}
	}
}

// validateVariant reports an unknown variant.
func (s *System) validateVariant(problems *problemList, name yaml.Text) {
	if name.Value != "" && !slices.Contains(s.VariantNames(), name.Value) {
		problems.addf(name.At, "%s", yaml.Unknown("variant", name.Value, s.VariantNames()))
	}
}
