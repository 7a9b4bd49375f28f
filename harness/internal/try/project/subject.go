package project

import (
	"slices"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Subject lists what a session tests, as system.yaml and the flags define it. A saved session stores only Selected.
type Subject struct {
	// Workers names the programs under test, in the order in which they are started.
	Workers []string `json:"-"`
	// Jobs lists all defined jobs. If there is none, `try` infers one.
	Jobs yaml.Map[scenario.Job] `json:"-"`
	// Selected names the jobs to test. Empty means all.
	Selected []string
	// Ignore lists the addresses under `ignore` with which the session began. Its runs may add others.
	Ignore scenario.Places `json:"-"`
	// ExactlyOnce makes every duplicate call a finding, unless a built-in service is known to deduplicate it.
	ExactlyOnce bool `json:"-"`
	// HasSetup is true if a program prepares a database. HasCompose is true if the system has Compose files.
	HasSetup, HasCompose bool `json:"-"`
}

func subjectOf(system *scenario.System, selected []string) Subject {
	return Subject{
		Workers: workersOf(system), Jobs: yaml.Map[scenario.Job]{Entries: slices.Clone(system.Jobs.Entries)},
		Selected: selected, Ignore: slices.Clone(system.Ignore), ExactlyOnce: system.Try.ExactlyOnce,
		HasSetup: len(setupsOf(system)) > 0, HasCompose: len(system.Compose) > 0,
	}
}

// workersOf returns the names of the programs that `try` starts.
func workersOf(system *scenario.System) (names []string) {
	if len(system.Try.Programs) > 0 {
		return system.Try.Programs.Values()
	}
	isRequired := func(each yaml.Entry[scenario.Argument]) bool {
		return each.Value.Default == nil && !each.Value.Optional
	}
	for _, each := range system.Programs.Entries {
		isHelper := each.Value.Sidecar || each.Value.Resends != nil || slices.Contains(setupsOf(system), each.Name)
		if !isHelper && !slices.ContainsFunc(each.Value.Args.Entries, isRequired) {
			names = append(names, each.Name)
		}
	}
	return names
}

func setupsOf(system *scenario.System) (names []string) {
	for _, each := range system.Databases.Entries {
		names = append(names, scenario.Names(each.Value.Setup).Values()...)
	}
	return names
}

// JobNamed builds the named job. For an undefined name, that is a job that submits nothing yet.
func (s *System) JobNamed(name string) plan.Job {
	definition, _ := yaml.Get(s.Jobs, name)
	job := plan.NewJob(name, definition, s.Workers)
	if databases := yaml.Names(s.Loaded().Databases); job.Database == "" && len(databases) > 0 {
		job.Database = databases[0]
	}
	follows := func(other yaml.Entry[scenario.Job]) bool { return other.Value.After.Value == name }
	job.IsInChain = definition.After.Value != "" || slices.ContainsFunc(s.Jobs.Entries, follows)
	return job
}

// Predecessor returns the name of the job that must run before the named one, or "".
func (o Subject) Predecessor(name string) string {
	job, _ := yaml.Get(o.Jobs, name)
	return job.After.Value
}

// InOrder returns the names of the selected jobs and their predecessors, in dependency order.
func (o Subject) InOrder() (names []string) {
	var add func(name string)
	add = func(name string) {
		if name != "" && !slices.Contains(names, name) {
			add(o.Predecessor(name))
			names = append(names, name)
		}
	}
	for _, name := range o.JobNames() {
		add(name)
	}
	return names
}

// JobNames returns the names of the selected jobs. If no job is defined, the only name is plan.Unnamed.
func (o Subject) JobNames() []string {
	switch {
	case len(o.Selected) > 0:
		return o.Selected
	case len(o.Jobs.Entries) > 0:
		return yaml.Names(o.Jobs)
	}
	return []string{plan.Unnamed}
}

// HasAllJobs reports whether every defined job is selected.
func (o Subject) HasAllJobs() bool { return len(o.JobNames()) >= len(o.Jobs.Entries) }

// JobsWithout returns the selected jobs that neither are the named job nor depend on it.
func (o Subject) JobsWithout(job string) []string {
	return items.Filter(o.JobNames(), func(name string) bool {
		for name != "" && name != job {
			name = o.Predecessor(name)
		}
		return name == ""
	})
}
