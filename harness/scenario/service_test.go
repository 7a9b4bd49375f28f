package scenario_test

import (
	"strings"
	"testing"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// expectProblems checks that each problem's message contains the wanted text.
func expectProblems(t *testing.T, found yaml.Problems, want ...string) {
	t.Helper()
	if len(found) != len(want) {
		t.Errorf("%d problems, want %d:\n%v", len(found), len(want), found)
		return
	}
	for i, problem := range found {
		if !strings.Contains(problem.Message, want[i]) {
			t.Errorf("problem %q, want %q", problem.Message, want[i])
		}
	}
}

func TestBuiltInServicesAreValid(t *testing.T) {
	for _, name := range scenario.BuiltInNames() {
		t.Run(name, func(t *testing.T) {
			service := scenario.BuiltIn(name)
			expectProblems(t, scenario.ValidateService(service))
			if len(service.Host) == 0 || len(service.Calls.Entries) == 0 && service.Key == nil {
				t.Error("a service has a host, and calls or an idempotency key")
			}
		})
	}
}
