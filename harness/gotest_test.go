package harness_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"lostreply/harness"
)

func TestMain(m *testing.M) { harness.Main(m) }

// TestScenarios is what a user's own test looks like.
func TestScenarios(t *testing.T) {
	harness.Run(t, "../scenarios/dispatcher/T1.yaml")
}

// elsewhere holds the files of another module that uses this package. T1 passes, T2 fails and T3 is skipped.
var elsewhere = map[string]string{
	"scenarios_test.go": `package shop

import (
	"testing"

	"lostreply/harness"
)

func TestMain(m *testing.M) { harness.Main(m) }

func TestScenarios(t *testing.T) { harness.Run(t, "scenarios") }
`,
	"scenarios/system.yaml": `system: ends
programs: {work: {command: [sh, -c, "echo says; exit ${args.status}"], args: {status: integer}}}
`,
	"scenarios/T1.yaml": ending("T1", "0", ""), "scenarios/T2.yaml": ending("T2", "7", ""),
	"scenarios/T3.yaml": ending("T3", "7", "tags: [slow]\n"),
}

func ending(name, status, more string) string {
	return "scenario: " + name + "\ntitle: it ends well\nsystem: ends\n" + more + `steps:
  - start: {program: work, args: {status: ` + status + `}}
  - wait: {worker: work}
expect:
  - check: {worker: work, ended: {exit: 0}}
`
}

// TestAnotherModule runs scenarios as the Go tests of another module: all of them, and one by name.
func TestAnotherModule(t *testing.T) {
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	guide, err := os.ReadFile("../docs/guides/SCENARIOS.md")
	if err != nil || !strings.Contains(string(guide), "```go\n"+elsewhere["scenarios_test.go"]+"```\n") {
		t.Errorf("docs/guides/SCENARIOS.md shows another test than this one: %v", err)
	}
	dir := t.TempDir()
	for name, text := range elsewhere {
		write(t, filepath.Join(dir, name), text)
	}
	module(t, root, dir)
	test := func(arguments ...string) (string, bool) {
		cmd := exec.CommandContext(t.Context(), "go",
			append([]string{"test", "-mod=mod", "-count=1", "-v"}, arguments...)...)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		return string(out), err == nil
	}
	out, passed := test()
	for _, want := range []string{
		"--- PASS: TestScenarios/T1", "--- FAIL: TestScenarios/T2", "--- SKIP: TestScenarios/T3",
		"FAIL work ended: expected exit 0, was exit 7",
		"run it again: go test -run '^TestScenarios$/^T2$'",
	} {
		if passed || !strings.Contains(out, want) {
			t.Fatalf("want a failure that says %q; passed: %t\n%s", want, passed, out)
		}
	}
	out, passed = test("-run", "Scenarios/T1")
	if !passed || !strings.Contains(out, "--- PASS: TestScenarios/T1") ||
		strings.Contains(out, "TestScenarios/T2") {
		t.Errorf("T1 alone; passed: %t\n%s", passed, out)
	}
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// module writes a go.mod and go.sum to directory, for a module that uses the lostreply in root.
func module(t *testing.T, root, dir string) {
	t.Helper()
	own, err := os.ReadFile(filepath.Join(root, "go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Replace(string(own), "module lostreply", "module elsewhere", 1)
	text += "\nrequire lostreply v0.0.0\n\nreplace lostreply => " + root + "\n"
	sums, err := os.ReadFile(filepath.Join(root, "go.sum"))
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string][]byte{"go.mod": []byte(text), "go.sum": sums} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
