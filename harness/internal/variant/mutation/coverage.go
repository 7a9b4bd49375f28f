package mutation

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/items"
	"lostreply/harness/scenario"
)

// Check identifies a check of a scenario. If the check is about a worker's output, Text is the expected output. Without
// Text, two such checks of one worker could not be told apart.
type Check struct{ System, Scenario, Name, Text string }

// String names the check in a report.
func (c Check) String() string {
	return strings.TrimSpace(c.System + "/" + c.Scenario + ": " + c.Name + " " + c.Text)
}

// Coverage collects the checks of scenarios, and which of them have failed. If a scenario has a matrix, a check
// must fail in each case. The zero value is ready to use.
type Coverage struct{ checks map[Check]*outcomes }

// outcomes records in which cases, and against which builds, one check failed. A case is one parameter combination of
// the scenario's matrix, or "" if there is no matrix.
type outcomes struct {
	cases        []string // the cases that have the check; none if it appears only with a variant
	failed       []string // the cases in which it has failed
	failedBuilds []string // the builds against which it has failed
}

// Clean is the name that reports use for the unmutated build.
const Clean = "the unchanged system"

// Add records the check results of a run against a build. Set intended if the scenario was written for this build: only
// such a run defines the scenario's set of checks. Against other builds, lostreply may add checks of its own, such as
// one for a leaked process.
func (c *Coverage) Add(run VariantRun, build string, intended bool) {
	if c.checks == nil {
		c.checks = map[Check]*outcomes{}
	}
	matrixCase := run.Scenario.Case
	for _, line := range run.Result.Lines() {
		key := Check{run.Scenario.System.Name.Value, run.Scenario.ID.Value, line.Title, ""}
		if line.AboutOutput {
			key.Text = line.Expected
		}
		if c.checks[key] == nil {
			c.checks[key] = &outcomes{}
		}
		outcome := c.checks[key]
		if intended {
			outcome.cases = appendUnique(outcome.cases, matrixCase)
		}
		// In a negative control, the check with `exposes` detects the bug by passing. So its failure does not count.
		exposesOwnVariant := run.IsControl && line.Exposes != ""
		if line.Verdict == check.Fail && !exposesOwnVariant {
			outcome.failed = appendUnique(outcome.failed, matrixCase)
			outcome.failedBuilds = appendUnique(outcome.failedBuilds, build)
		}
	}
}

// appendUnique adds a text to a list that does not have it.
func appendUnique(list []string, text string) []string {
	if slices.Contains(list, text) {
		return list
	}
	return append(list, text)
}

// neverFailed returns the scenario's parameter combinations (matrix cases) in which the check never failed.
func (o *outcomes) neverFailed() []string {
	return items.Filter(o.cases, func(matrixCase string) bool {
		return !slices.Contains(o.failed, matrixCase)
	})
}

// hasFailed reports whether a check has failed at least once in every parameter combination (matrix case) of its
// scenario.
func (c *Coverage) hasFailed(key Check) bool { return len(c.checks[key].neverFailed()) == 0 }

// checksOf returns the names of a scenario's checks, sorted.
func (c *Coverage) checksOf(s *scenario.Scenario) []string {
	var names []string
	for _, key := range c.sorted() {
		if key.System == s.System.Name.Value && key.Scenario == s.ID.Value {
			names = appendUnique(names, key.Name)
		}
	}
	return names
}

// Failed is a check with the builds against which it has failed.
type Failed struct {
	Check Check
	By    []string
}

// Unfailed is a check together with the scenario's parameter combinations (matrix cases) in which no mutated build made
// it fail.
type Unfailed struct {
	Check Check
	Cases []string
}

// Where returns a report suffix that names the first of u.Cases and counts the others. It is empty if the scenario has
// no parameter matrix.
func (u Unfailed) Where() string {
	switch first := u.Cases[0]; {
	case first == "":
		return ""
	case len(u.Cases) == 1:
		return " with " + first
	default:
		return fmt.Sprintf(" with %s, nor in %d more of its matrix", first, len(u.Cases)-1)
	}
}

// CoverageReport groups checks by whether any variant made them fail and, if none did, whether unfailed.yaml exempts
// them.
type CoverageReport struct {
	Failed      []Failed
	Excused     []Excused
	Unexplained []Unfailed
	// Stale lists the unnecessary entries of unfailed.yaml: the check does not exist, or it did fail.
	Stale []Excused
}

func (r CoverageReport) totalChecks() int {
	return len(r.Failed) + r.excusedChecks() + len(r.Unexplained)
}

// HasGaps reports whether a check never failed and is not exempted in unfailed.yaml, or whether an exemption is stale.
func (r CoverageReport) HasGaps() bool { return len(r.Stale) > 0 || len(r.Unexplained) > 0 }

// excusedChecks returns the number of distinct checks that unfailed.yaml exempts from having to fail.
func (r CoverageReport) excusedChecks() int {
	excused := map[Check]bool{}
	for _, entry := range r.Excused {
		for _, key := range entry.Checks {
			excused[key] = true
		}
	}
	return len(excused)
}

// Report groups the checks into failed, exempted and unexplained ones. excuses contains the entries of unfailed.yaml,
// keyed by system name. An unused entry is reported as stale only if complete is true (all variants ran) and it matches
// no scenario in notRun.
func (c *Coverage) Report(
	excuses map[string][]scenario.Excuse, notRun []*scenario.Scenario, complete bool,
) CoverageReport {
	var r CoverageReport
	excused := map[Check]bool{}
	for _, system := range slices.Sorted(maps.Keys(excuses)) {
		for _, excuse := range excuses[system] {
			entry := c.excusedBy(system, excuse)
			for _, key := range entry.Checks {
				excused[key] = true
			}
			if len(entry.Checks) > 0 {
				r.Excused = append(r.Excused, entry)
			} else if complete && !entry.matchesScenario(notRun) {
				r.Stale = append(r.Stale, entry)
			}
		}
	}
	for _, key := range c.sorted() {
		switch {
		case c.hasFailed(key):
			r.Failed = append(r.Failed, Failed{key, c.checks[key].failedBuilds})
		case !excused[key]:
			r.Unexplained = append(r.Unexplained, Unfailed{key, c.checks[key].neverFailed()})
		}
	}
	return r
}

// sorted returns the checks of the scenarios. It omits checks that appear only with a variant: see Add.
func (c *Coverage) sorted() []Check {
	var keys []Check
	for key, outcome := range c.checks {
		if len(outcome.cases) > 0 {
			keys = append(keys, key)
		}
	}
	slices.SortFunc(keys, func(a, b Check) int {
		return cmp.Or(cmp.Compare(a.System, b.System), cmp.Compare(a.Scenario, b.Scenario),
			cmp.Compare(a.Name, b.Name), cmp.Compare(a.Text, b.Text))
	})
	return keys
}

// Excused is an entry of unfailed.yaml, with the checks that it exempts from having to fail.
type Excused struct {
	System string
	Excuse scenario.Excuse
	Checks []Check
}

// excusedBy collects the checks that match an entry of unfailed.yaml and have not failed in all their cases.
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

// matchesScenario reports whether this entry of unfailed.yaml applies to any of the scenarios.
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

// String identifies the entry in a report, by its system and patterns.
func (e Excused) String() string {
	return e.System + "/" + strings.Join(e.Excuse.Scenario.Values(), " ") + ": " +
		strings.Join(e.Excuse.Check.Values(), ", ")
}
