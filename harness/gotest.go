package harness

import (
	"context"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/sandbox"
	"lostreply/harness/internal/search"
	"lostreply/harness/scenario"
)

// Main must be called from TestMain in any package that uses Run:
//
//	func TestMain(m *testing.M) { harness.Main(m) }
//
// Run re-executes the test binary as helper processes, which create namespaces and clean up if the tests are killed. In
// a helper, Main does that work; otherwise it runs the tests. It never returns.
func Main(m *testing.M) {
	sandbox.Main()
	os.Exit(m.Run())
}

// Run runs the scenarios in the given files and directories, which are relative to the package's
// directory. Each becomes a parallel subtest with its name: go test -run 'Scenarios/T1'.
//
// An invalid file fails the test before anything starts. A failed or inconclusive scenario fails its subtest. A
// scenario is skipped if this machine can't run it, or if it is tagged slow and its file is not listed in paths.
// LOSTREPLY_POSTGRES_BIN selects the PostgreSQL installation, as it does for the command.
//
// Go's test cache notices changes to a program's files within this module. For programs outside the module, run go test
// with -count=1.
func Run(t *testing.T, paths ...string) {
	t.Helper()
	loaded, err := scenario.Load(step.All(), paths...)
	if err != nil {
		t.Fatal(err)
	}
	if len(loaded.Scenarios) == 0 {
		t.Fatalf("%v in %s", scenario.ErrNothingSelected, strings.Join(paths, ", "))
	}
	if err := openProgramFiles(loaded.Systems); err != nil {
		t.Fatal(err)
	}
	shared, err := prepare.Open(prepare.Options{Log: func(line string) { t.Log(line) }})
	if err != nil {
		t.Fatalf("%v\nDoes the package have func TestMain(m *testing.M) { harness.Main(m) }?", err)
	}
	t.Cleanup(func() {
		if err := shared.Close(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	tests := search.NewRunner(shared, runner.NewLimiter(0, runtime.GOMAXPROCS(0)), search.Options{})
	ambiguous := ambiguousNames(loaded.Scenarios)
	for _, s := range loaded.Scenarios {
		name := s.Name()
		if ambiguous[name] {
			name = s.System.Name.Value + "." + name
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if s.IsSlow() && !slices.Contains(paths, s.File) {
				t.Skip("tagged slow: name its path to run it")
			}
			reportToTest(t, tests.Run(t.Context(), s))
		})
	}
}

// ambiguousNames returns the scenario names that occur in more than one system.
func ambiguousNames(scenarios []*scenario.Scenario) map[string]bool {
	systems, ambiguous := map[string]*scenario.System{}, map[string]bool{}
	for _, s := range scenarios {
		if known := systems[s.Name()]; known != nil && known != s.System {
			ambiguous[s.Name()] = true
		}
		systems[s.Name()] = s.System
	}
	return ambiguous
}

// reportToTest passes, fails or skips the test of a scenario, and logs the scenario's result.
func reportToTest(t *testing.T, r report.Result) {
	t.Helper()
	var output strings.Builder
	text := report.NewText(&output, report.Options{Verbose: testing.Verbose(), Rerun: report.Rerun{GoTest: t.Name()}})
	text.Result(r)
	switch {
	case r.Skipped != "":
		t.Skip(r.Skipped)
	case r.Verdict != check.Pass:
		t.Errorf("%s\n%s", r.Verdict, output.String())
	default:
		t.Log("\n" + output.String())
	}
}
