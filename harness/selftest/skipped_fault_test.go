//go:build long

package selftest

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/testinput"
	"lostreply/harness/scenario"
)

// faults are the steps that inject a fault.
var faults = []string{
	"blackhole", "database", "fail", "kill", "refuse", "sever", "signal", "stop", "terminate",
}

// TestEveryScenarioSeesItsFault runs the scenarios with builds in which a fault is a no-op. None may pass.
func TestEveryScenarioSeesItsFault(t *testing.T) {
	if err := testinput.Track("../.."); err != nil { // it builds lostreply, and the programs of all scenarios
		t.Fatal(err)
	}
	suite, err := scenario.Load(step.All(), "../../scenarios")
	if err != nil {
		t.Fatal(err)
	}
	for _, fault := range faults {
		files := usedBy(suite, fault)
		if len(files) == 0 {
			continue
		}
		t.Run(fault, func(t *testing.T) {
			for _, result := range runWithoutFault(t, fault, files) {
				if result.Verdict == check.Pass {
					t.Errorf("%s passes although %s does nothing: add a check that sees it", result.Scenario, fault)
				}
			}
		})
	}
}

// usedBy returns the scenario files that use a kind of step, except those that run only on request.
func usedBy(suite *scenario.Suite, kind string) []string {
	var files []string
	for _, s := range suite.Scenarios {
		uses := slices.ContainsFunc(s.Steps, func(each scenario.Step) bool { return each.Kind == kind })
		if uses && !s.IsSlow() {
			files = append(files, s.File)
		}
	}
	return slices.Compact(files)
}

func runWithoutFault(t *testing.T, fault string, files []string) []report.Result {
	folder := t.TempDir()
	binary := filepath.Join(folder, "lostreply")
	build := exec.Command(
		"go",
		"build",
		"-ldflags",
		"-w -X lostreply/harness/internal/runner/step.skippedFault="+fault,
		"-o",
		binary,
		"lostreply/cmd/lostreply",
	)
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build: %v\n%s", err, output)
	}
	run := exec.Command(binary, append([]string{"run", "--format", "json", "--out", folder}, files...)...)
	output, _ := run.CombinedOutput() // expected to fail
	text, err := os.ReadFile(filepath.Join(folder, "report.json"))
	if err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	var written struct{ Results []report.Result }
	if err := json.Unmarshal(text, &written); err != nil {
		t.Fatal(err)
	}
	if len(written.Results) == 0 {
		t.Fatalf("nothing ran:\n%s", output)
	}
	return written.Results
}
