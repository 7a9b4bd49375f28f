package selftest

import (
	"bytes"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/testinput"
)

const (
	benchmark  = "testdata/bench"
	savedTests = "lostreply-tests"
)

// TestBenchmark runs try on small programs whose right verdict is known: see testdata/bench/README.md.
func TestBenchmark(t *testing.T) {
	if !testinput.CI() {
		t.Skip("it takes LOSTREPLY_TEST=ci, or long for all cases")
	}
	t.Parallel()
	if err := lookAtSources(); err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(benchmark + "/*/*/case")
	if err != nil || len(files) == 0 {
		t.Fatalf("no case in %s: %v", benchmark, err)
	}
	for _, file := range files {
		c := readCase(t, file)
		if c.keys["quick"] == "" && !testinput.Long() {
			continue
		}
		t.Run(strings.TrimPrefix(c.folder, benchmark+"/"), func(t *testing.T) {
			if c.keys["missed"] != "" {
				t.Skip("a known miss: " + c.keys["missed"])
			}
			if !testinput.Long() { // a whole try keeps all cores busy
				t.Parallel()
			}
			testinput.Need(t, "curl", "psql", "python3-psycopg")
			c.expect(t, c.keys["finds"], "FIXED=0")
			if c.keys["fixed"] != "" {
				c.expect(t, "NOTHING", c.keys["fixed"])
			}
		})
	}
}

type benchCase struct {
	folder string
	keys   map[string]string
}

func readCase(t *testing.T, file string) benchCase {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	c := benchCase{filepath.Dir(file), map[string]string{}}
	for line := range strings.Lines(string(text)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		c.keys[key] = value
	}
	return c
}

// headline matches the first line of a finding.
var headline = regexp.MustCompile(`(?m)^[A-Z][A-Z' ]*[A-Z]   `)

// expect runs try in a copy of the case, and compares its verdict.
func (c benchCase) expect(t *testing.T, finds, variable string) {
	t.Helper()
	project := filepath.Join(t.TempDir(), filepath.Base(c.folder))
	if err := os.CopyFS(project, os.DirFS(c.folder)); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(project, "scenarios")); err != nil {
		t.Fatal(err)
	}
	lostreply := func(arguments string) (output string, status int) {
		command := exec.Command("bash", "-c", c.keys["before"]+"\nexec lostreply "+arguments)
		command.Dir, command.Env = project, append(os.Environ(), "NO_COLOR=1", variable)
		text, _ := command.CombinedOutput() // the status says it all
		t.Logf("%s lostreply %s\n%s", variable, arguments, text)
		return string(text), command.ProcessState.ExitCode()
	}
	before, arguments := filesIn(t, project), "try "+c.keys["try"]
	if !testinput.Long() {
		arguments += " " + c.keys["quick"]
	}
	output, status := lostreply(arguments)
	switch {
	case c.keys["asks"] != "":
		if status != 2 || !strings.Contains(output, c.keys["asks"]) {
			t.Fatalf("exit status %d, want 2 and %s", status, c.keys["asks"])
		}
	case finds == "NOTHING":
		if status != 0 {
			t.Fatalf("exit status %d for a correct program", status)
		}
	case status != 1 || !slices.ContainsFunc(headline.FindAllString(output, -1), regexp.MustCompile(finds).MatchString):
		t.Fatalf("exit status %d, want 1 and %s", status, finds)
	case !strings.Contains(output, c.keys["says"]):
		t.Fatalf("no finding says %q", c.keys["says"])
	}
	after := filesIn(t, project)
	for name, content := range after {
		if !strings.HasPrefix(name, savedTests) {
			continue
		}
		if delete(after, name); c.keys["secret"] != "" && bytes.Contains(content, []byte(c.keys["secret"])) {
			t.Errorf("%s has a secret", name)
		}
	}
	if !maps.EqualFunc(before, after, bytes.Equal) {
		t.Error("try has changed the project's files")
	}
	if status != 1 || !testinput.Long() {
		return
	}
	if _, status := lostreply(savedTests); status != 1 {
		t.Errorf("the saved scenarios end with exit status %d, want 1", status)
	}
	if _, err := os.Stat(c.folder + "-fixed"); err != nil || c.keys["rewritten"] != "" {
		return
	}
	for name, content := range filesIn(t, c.folder+"-fixed") {
		if err := os.WriteFile(filepath.Join(project, name), content, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if _, status := lostreply(savedTests); status != 0 {
		t.Errorf("with the twin's program, the saved scenarios end with exit status %d", status)
	}
}

func filesIn(t *testing.T, folder string) map[string][]byte {
	t.Helper()
	files, root := map[string][]byte{}, os.DirFS(folder)
	if err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			files[name], err = fs.ReadFile(root, name)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return files
}
