package mutation

import (
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/scenario"
)

// Excused is an excuse in unfailed.yaml, with the checks that it excuses.
type Excused struct {
	System string
	Excuse scenario.Excuse
	Checks []Check
}

// excusedBy finds the checks that an excuse names, and that have not failed.
func (c *Coverage) excusedBy(system string, excuse scenario.Excuse) Excused {
	entry := Excused{System: system, Excuse: excuse}
	for _, key := range c.sorted() {
		if key.System == system && !c.hasFailed(key) && matchesAny(excuse.Scenario, key.Scenario) &&
			matchesAny(excuse.Check, key.Name) {
			entry.Checks = append(entry.Checks, key)
		}
	}
	return entry
}

// matchesScenario reports whether the excuse names one of these scenarios.
func (e Excused) matchesScenario(scenarios []*scenario.Scenario) bool {
	return slices.ContainsFunc(scenarios, func(s *scenario.Scenario) bool {
		return s.System.Name.Value == e.System && matchesAny(e.Excuse.Scenario, s.ID.Value)
	})
}

// matchesAny reports whether a pattern matches the name.
func matchesAny(patterns scenario.Names, name string) bool {
	return slices.ContainsFunc(patterns.Values(), func(pattern string) bool { return matches(pattern, name) })
}

// matches compares a name with a pattern, in which * stands for any text.
func matches(pattern, name string) bool {
	quoted := strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*")
	matched, _ := regexp.MatchString("^(?s:"+quoted+")$", name)
	return matched
}

// String names the excuse in a report, by its system and patterns.
func (e Excused) String() string {
	return e.System + "/" + strings.Join(e.Excuse.Scenario.Values(), " ") + ": " +
		strings.Join(e.Excuse.Check.Values(), ", ")
}
