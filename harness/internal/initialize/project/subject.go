package project

import (
	"slices"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// workersOf returns the names of the programs to start: all that need no argument, except setups, sidecars and
// clients.
func workersOf(system *scenario.System) (names []string) {
	isRequired := func(each yaml.Entry[scenario.Argument]) bool { return each.Value.Default == nil }
	for _, each := range system.Programs.Entries {
		isHelper := each.Value.Sidecar || each.Value.Resends != nil || slices.Contains(system.SetupPrograms(), each.Name)
		if !isHelper && !slices.ContainsFunc(each.Value.Args.Entries, isRequired) {
			names = append(names, each.Name)
		}
	}
	return names
}

// HasSetup reports whether a program prepares a store.
func (s *System) HasSetup() bool { return len(s.Loaded().SetupPrograms()) > 0 }

// selectJobs sets Jobs to the named jobs and their predecessors, or to all if none is named.
func (s *System) selectJobs(names []string) {
	var add func(name string)
	add = func(name string) {
		if name != "" && !slices.Contains(yaml.Names(s.Jobs), name) {
			job, _ := yaml.Get(s.described.Jobs, name)
			add(job.After.Value)
			yaml.Set(&s.Jobs, name, job)
		}
	}
	for _, name := range yaml.Names(s.described.Jobs) {
		if len(names) == 0 || slices.Contains(names, name) {
			add(name)
		}
	}
}
