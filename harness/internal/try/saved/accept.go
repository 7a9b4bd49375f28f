package saved

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/try/inject"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Acceptance describes what Session.Accept saved.
type Acceptance struct {
	// File is the path of the state file.
	File string
	// Findings and Questions list the names of the accepted findings and questions.
	Findings, Questions []string
	// Covers maps each accepted name to the anomalies that are tolerated from now on, such as "after error at smtp:
	// smtp.send: fewer".
	Covers map[string][]string
	// Untried is the number of faults that the session did not inject.
	Untried int
	// Invented lists the open questions about responses that a fake had to invent. They are not bugs, so they can't be
	// accepted.
	Invented []string
}

// Accept records the named findings and questions as known bugs, under `accept` in the state file. With no names it
// accepts all of them, and first calls warn if that includes questions. If a name is unknown, it saves nothing and
// returns a NeedsInput error.
func (l *Session) Accept(names []string, reason string, warn func([]render.Question)) (result Acceptance, _ error) {
	_, system, err := l.Open()
	if err != nil {
		return result, err
	}
	for _, name := range slices.Clone(names) {
		names = slices.Concat(names, l.jobs[0].Index.Includes[name])
	}
	var acceptable []render.Question
	for _, q := range l.jobs[0].Index.Questions {
		if q.Subjects[0].Topic != oracle.AboutInvented {
			acceptable = append(acceptable, q)
		} else if len(names) == 0 || slices.Contains(names, q.Name) {
			result.Invented = append(result.Invented, q.Name)
		}
	}
	var existing []string
	isChosen := func(name string) bool {
		existing = append(existing, name)
		return len(names) == 0 || slices.Contains(names, name)
	}
	result.File, result.Covers = system.Dir.StateFile(), map[string][]string{}
	entries := map[string]scenario.Acceptance{}
	for _, s := range l.jobs {
		input, err := s.verdictInput()
		if err != nil {
			return result, err
		}
		job := plan.Job{Name: s.Index.Job.Name}
		system.ExemptSchemaNames(input.Calibration.Baseline)
		input.Known, input.Conceal = inject.Acceptances(system, job), system.Conceal
		result.Untried += s.Index.Untried
		v := verdict.Decide(input, nil).Final()
		for name, known := range v.Accepting(isChosen, len(names) == 0) {
			entry, isOld := yaml.Get(system.Loaded().Accept, name) // it may already be accepted for other faults
			entry.Job, entry.After.Entries = job.Prefix(""), slices.Clone(entry.After.Entries)
			if !isOld || reason != "" {
				entry.Reason = cmp.Or(reason, "known since "+realtime.Now().Format(time.DateOnly))
			}
			result.Covers[name] = append(result.Covers[name], extend(&entry, known, system.Conceal)...)
			entries[name] = entry
			if slices.ContainsFunc(v.Findings(), func(f verdict.Finding) bool { return f.Name == name }) {
				result.Findings = append(result.Findings, name)
			} else {
				result.Questions = append(result.Questions, name)
			}
		}
	}
	for _, name := range names {
		_, isKnown := yaml.Get(system.Loaded().Accept, name)
		if !isKnown && entries[name].Reason == "" && !slices.Contains(result.Invented, name) {
			return Acceptance{}, project.NeedsInputf("%s", yaml.Unknown("finding", name, sortedSet(existing)))
		}
	}
	slices.Sort(result.Findings)
	slices.Sort(result.Questions)
	if len(entries) == 0 {
		return result, nil
	}
	if len(names) == 0 && len(result.Questions) > 0 {
		warn(acceptable)
	}
	return result, system.SaveAccepted(entries)
}

// extend merges newly observed anomalies into an `accept` entry. It returns the descriptions for Acceptance.Covers.
func extend(entry *scenario.Acceptance, known verdict.Acceptance, conceal func(string) string) (covers []string) {
	for _, trigger := range slices.Sorted(maps.Keys(known.After)) {
		summaries, _ := yaml.Get(entry.After, trigger)
		for _, each := range known.After[trigger] {
			summaries = append(summaries, conceal(each))
		}
		summaries = sortedSet(summaries)
		yaml.Set(&entry.After, trigger, summaries)
		covers = append(covers, "after "+trigger+": "+strings.Join(summaries, "; "))
	}
	return covers
}

func sortedSet(texts []string) []string { return slices.Compact(slices.Sorted(slices.Values(texts))) }
