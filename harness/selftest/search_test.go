package selftest

import (
	"strings"
	"testing"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
)

// `show --scenario` may print the run of any fault, so each must be a valid file.
func TestEachRunOfASearchIsAValidScenario(t *testing.T) {
	for _, file := range []string{"hooks/all.yaml", "all.yaml"} {
		shared, s := private(t, "search", file)
		workload := plan.WorkloadOf(s)
		baseline := runner.RunScenario(t.Context(), shared, s.WithSteps(workload.Baseline(), s.Expect), runner.Hooks{})
		if baseline.Verdict != check.Pass {
			t.Fatalf("%s: %s%s", file, baseline.Skipped, strings.Join(report.ShortReport(baseline), "\n"))
		}
		pl := plan.New(workload, baseline.History)
		faults := pl.Faults()
		for _, reversed := range pl.Reversals() {
			faults = append(faults, reversed.Reversal())
		}
		for _, fault := range faults {
			text := scenario.Print(s.WithSteps(fault.Steps(), s.Expect), s.Secrets())
			if _, err := scenario.LoadText(step.All(), s.File, []byte(text), s.System); err != nil {
				t.Errorf("%s, %s: %v\n%s", file, fault, err, text)
			}
		}
		if len(faults) < 50 {
			t.Errorf("%s has only %d faults", file, len(faults))
		}
	}
}
