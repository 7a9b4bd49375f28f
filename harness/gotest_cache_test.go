//go:build long

package harness_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestTheCacheNoticesChangedWorkers changes a file that a shell worker reads. The next go test must run the
// scenarios again, and not answer from its cache.
func TestTheCacheNoticesChangedWorkers(t *testing.T) {
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	script := `. "$(dirname "$0")/status.sh"; exit "$status"`
	for name, text := range map[string]string{
		"scenarios_test.go": elsewhere["scenarios_test.go"],
		"scenarios/system.yaml": `system: ends
programs:
  inside: {folder: .., command: [sh, app/worker.sh]}
  beside: {command: [sh, ../tools/worker.sh]}
`,
		"scenarios/T1.yaml": strings.NewReplacer("program: work, args: {status: }", "program: inside",
			"worker: work", "worker: inside").Replace(ending("T1", "", "")),
		"scenarios/T2.yaml": strings.NewReplacer("program: work, args: {status: }", "program: beside",
			"worker: work", "worker: beside").Replace(ending("T2", "", "")),
		"app/worker.sh": script, "tools/worker.sh": script,
		"app/status.sh": "status=0", "tools/status.sh": "status=0",
	} {
		write(t, filepath.Join(dir, name), text)
		age(t, filepath.Join(dir, name))
	}
	module(t, root, dir)
	test := func() string {
		cmd := exec.CommandContext(t.Context(), "go", "test", "-mod=mod", ".")
		cmd.Dir = dir
		out, _ := cmd.CombinedOutput() // the output shows the result
		return string(out)
	}
	if out := test(); !strings.HasPrefix(out, "ok") {
		t.Fatalf("it does not pass:\n%s", out)
	}
	for _, name := range []string{"go.mod", "go.sum"} { // go test may have written them
		age(t, filepath.Join(dir, name))
	}
	test()
	if out := test(); !strings.Contains(out, "(cached)") {
		t.Fatalf("nothing changed, and the cache does not answer:\n%s", out)
	}
	for _, name := range []string{"app/status.sh", "tools/status.sh"} {
		path := filepath.Join(dir, name)
		write(t, path, "status=7")
		if out := test(); !strings.Contains(out, "was exit 7") {
			t.Errorf("%s has changed, so that its worker fails; go test says:\n%s", name, out)
		}
		write(t, path, "status=0")
		age(t, path)
	}
}

// age makes a file old: go test does not cache a result if it depends on a file that was just written.
func age(t *testing.T, path string) {
	t.Helper()
	past := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	if err := os.Chtimes(path, past, past); err != nil {
		t.Fatal(err)
	}
}
