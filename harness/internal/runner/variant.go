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

// InvertExpectedFailures swaps pass and fail for each check in s.MustFail, which is expected to fail against a
// deliberately buggy variant of the system. If such a check never ran, the result is inconclusive.
func InvertExpectedFailures(r *report.Result, s *scenario.Scenario) {
	judged := map[string]bool{}
	for i, entry := range r.Entries {
		line := &r.Entries[i].Line
		if entry.Kind != report.Check || !slices.Contains(s.MustFail, line.Title) {
			continue
		}
		judged[line.Title] = true
		line.Exposes = report.FailsAt(s.Variant.Value, line.Title)
		switch line.Verdict {
		case check.Fail:
			line.Verdict = check.Pass
		case check.Pass:
			line.Verdict = check.Fail
			line.Why = "the variant says that this check must fail, but it passed"
		}
	}
	for _, name := range s.MustFail {
		if !judged[name] && !isInconclusive(r) {
			r.Entries = append(r.Entries, report.Entry{
				Kind: report.Inconclusive, At: fileAndLine(s.Variant.At),
				Text: fmt.Sprintf("variant %s must fail at check %q, but the scenario has no such check",
					s.Variant.Value, name),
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
