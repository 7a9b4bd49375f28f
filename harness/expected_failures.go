package harness

import (
	"fmt"
	"slices"

	"lostreply/harness/check"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
)

// expectFailures inverts the verdicts of the checks that must fail against the scenario's variant: such a check passes
// if it fails. All other checks must pass as usual. If a check that must fail was not judged, and nothing else explains
// that, the result gets an entry that says so.
func expectFailures(r *report.Result, s *scenario.Scenario) {
	seen := map[string]bool{}
	for i, entry := range r.Entries {
		line := &r.Entries[i].Line
		if entry.Kind != report.Check || !slices.Contains(s.MustFail, line.Title) {
			continue
		}
		seen[line.Title] = true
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
		if !seen[name] && !isInconclusive(r) {
			r.Entries = append(r.Entries, report.Entry{
				Kind: report.Inconclusive, At: fileAndLine(s.Variant.At),
				Text: fmt.Sprintf("variant %s must fail at check %q, but the scenario has no such check",
					s.Variant.Value, name),
			})
		}
	}
}
