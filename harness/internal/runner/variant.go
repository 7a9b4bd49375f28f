package runner

import (
	"fmt"
	"slices"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/variant/build"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// ExpectedFailures has the checks that must fail against a deliberately buggy variant of the system.
type ExpectedFailures struct {
	// Titles are those of the checks. At is where the scenario names the Variant, as file:line.
	Titles      []string
	Variant, At string
}

// ExpectedFailuresOf returns those of s.MustFail.
func ExpectedFailuresOf(s *scenario.Scenario) ExpectedFailures {
	return ExpectedFailures{Titles: s.MustFail, Variant: s.Variant.Value, At: fileAndLine(s.Variant.At)}
}

// Invert swaps pass and fail for each of the checks. A known failure does not count as the expected one. If such a
// check never ran, the result is inconclusive.
func (f ExpectedFailures) Invert(r *report.Result) {
	judged, hasFailed := map[string]bool{}, map[string]bool{}
	for _, line := range r.Lines() {
		hasFailed[line.Title] = hasFailed[line.Title] || line.Verdict == check.Fail
	}
	for i, entry := range r.Entries {
		line := &r.Entries[i].Line
		staysKnown := line.Known != "" && hasFailed[line.Title]
		if entry.Kind != report.Check || !slices.Contains(f.Titles, line.Title) || staysKnown {
			continue
		}
		judged[line.Title] = true
		line.Exposes, r.Entries[i].Failure = report.FailsAt(f.Variant, line.Title), 0
		switch line.Verdict {
		case check.Fail:
			line.Verdict = check.Pass
		case check.Pass:
			line.Verdict, line.Known = check.Fail, ""
			line.Why = "the variant says that this check must fail, but it passed"
		}
	}
	for _, name := range f.Titles {
		if !judged[name] && !isInconclusive(r) {
			r.Entries = append(r.Entries, report.Entry{
				Kind: report.Inconclusive, At: f.At,
				Text: fmt.Sprintf("variant %s must fail at check %q, but the scenario has no such check", f.Variant, name),
			})
		}
	}
}

// CheckPreFixResult returns an error unless r demonstrates the bug that the scenario was written for. r comes from a
// build with that bug reintroduced (the pre-fix variant), so the scenario must fail, and so must each check that the
// variant names.
func CheckPreFixResult(r report.Result, s *scenario.Scenario) error {
	if r.Verdict != check.Fail {
		return fmt.Errorf("%s against %s does not fail (%s): its evidence from before the fix would "+
			"show no bug", r.Scenario, r.Variant, r.Verdict)
	}
	expected, err := expectedFailures(s)
	if err != nil {
		return err
	}
	var failed []string
	for _, line := range r.Lines() {
		if line.Verdict == check.Fail {
			failed = append(failed, line.Title)
		}
	}
	for _, failure := range expected {
		isNamed := failure.Scenario.Value == s.ID.Value || failure.Scenario.Value == s.Name()
		if isNamed && !slices.Contains(failed, failure.Check.Value) {
			return fmt.Errorf("%s against %s fails, but not at %q, as the variant expects (%s): it "+
				"failed at %q", r.Scenario, r.Variant, failure.Check.Value, failure.At, failed)
		}
	}
	return nil
}

// expectedFailures returns the checks that must fail against the scenario's variant, according to system.yaml or the
// mutation.
func expectedFailures(s *scenario.Scenario) ([]scenario.Failure, error) {
	if variant, ok := yaml.Get(s.System.Variants, s.Variant.Value); ok {
		return variant.Fails, nil
	}
	mutation, err := build.LoadMutation(s.System.MutationsFolder(), s.Variant.Value)
	if err != nil {
		return nil, err
	}
	return mutation.Fails, nil
}
