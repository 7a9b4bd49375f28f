package project

import (
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// The runs of `init` include all built-in fakes, and system.yaml lists only those in use.

// IsBuiltIn reports whether lostreply includes a fake of the named service.
func IsBuiltIn(service string) bool { return slices.Contains(scenario.BuiltInNames(), service) }

// withBuiltIn returns a copy of system that lists all built-in services, followed by its other services.
func withBuiltIn(system scenario.System) scenario.System {
	var services yaml.Map[scenario.Service]
	for _, name := range slices.Concat(scenario.BuiltInNames(), yaml.Names(system.Services)) {
		service, _ := yaml.Get(system.Services, name)
		yaml.Set(&services, name, service)
	}
	system.Services = services
	return system
}

var nameInYAML = regexp.MustCompile(`\w+`)

// withoutUnusedServices returns the description without the built-in services that are never called, configured or
// mentioned, nor listed in system.yaml.
func (s *System) withoutUnusedServices() scenario.System {
	system := s.described
	mentions := yaml.Print(yaml.Encode([]any{system.Programs, system.Jobs})) // a command may use ${stripe.url}
	needed := slices.Concat(s.called, yaml.Names(s.declared().Services), nameInYAML.FindAllString(mentions, -1))
	endpoints := strings.ToLower(strings.Join(system.Webhooks, " ")) // see scenario.System.SendersTo
	system.Services = yaml.Map[scenario.Service]{}
	for _, each := range s.described.Services.Entries {
		isDefault := len(yaml.Encode(each.Value).Content) == 0
		isInFile := slices.Contains(yaml.Names(s.files.services), each.Name) // system.yaml need not list it
		isNeeded := slices.Contains(needed, each.Name) || strings.Contains(endpoints, each.Name)
		if !isDefault || isNeeded && !isInFile {
			yaml.Set(&system.Services, each.Name, each.Value)
		}
	}
	return system
}
