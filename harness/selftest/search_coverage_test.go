package selftest

import (
	"encoding/json"
	"os"
	"slices"
	"testing"

	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This test only reads what the lines say that they cover. TestSearchBenchmark checks that, when it runs them.
func TestEachKindAndStoreHasARedAndAGreenSearch(t *testing.T) {
	t.Parallel()
	names := faultkind.All()
	for _, kind := range all.Kinds {
		names = append(names, kind.Name)
	}
	covered := map[int][]string{} // by exit status
	for _, c := range searchCases(t) {
		for _, line := range c.lines {
			for _, name := range line.covers {
				if !slices.Contains(names, name) {
					t.Errorf("%s: %s", c.name, yaml.Unknown("kind or store", name, names))
				}
			}
			if line.miss == "" && line.unsafe == "" {
				covered[line.statuses[0]] = append(covered[line.statuses[0]], line.covers...)
			}
		}
	}
	for _, name := range names {
		for _, status := range []int{1, 0} {
			if !slices.Contains(covered[status], name) {
				t.Errorf("no line with the status %d covers %s: see %s/README.md", status, name, searches)
			}
		}
	}
}

// checkCoverage fails unless the report of a line has a fault of each kind, and at each store, that the line covers.
// That fault must have failed in a red search, and passed in a green one.
func (l searchLine) checkCoverage(t *testing.T, project, reportFile string) {
	t.Helper()
	system, err := scenario.LoadSystem(project)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(reportFile)
	if err != nil {
		t.Fatal(err)
	}
	var document struct {
		Results []struct{ Search report.Search }
	}
	if err := json.Unmarshal(text, &document); err != nil || len(document.Results) != 1 {
		t.Fatalf("the report has %d results, want 1: %v", len(document.Results), err)
	}
	wanted := report.FaultFailed
	if l.statuses[0] == 0 {
		wanted = report.FaultPassed
	}
	shown := map[string]bool{}
	for _, fault := range document.Results[0].Search.Faults {
		if fault.Outcome != wanted {
			continue
		}
		shown[fault.Kind] = true
		for _, store := range system.Stores() {
			if store.Name == fault.Target {
				shown[store.Kind.Name] = true
			}
		}
	}
	for _, name := range l.covers {
		if !shown[name] {
			t.Errorf("the line does not cover %s: no such fault has %s", name, wanted)
		}
	}
}
