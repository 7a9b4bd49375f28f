package selftest

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/selftest/recorded"
	"lostreply/harness/testinput"
	"lostreply/harness/try"
	"lostreply/harness/try/verdict"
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
	cases, err := recorded.Cases(benchmark)
	if err != nil || len(cases) == 0 {
		t.Fatalf("no case in %s: %v", benchmark, err)
	}
	for _, each := range cases {
		c := benchCase{each}
		if c.Keys["quick"] == "" && !testinput.Long() {
			continue
		}
		t.Run(c.Name(), func(t *testing.T) {
			if c.Keys["missed"] != "" {
				t.Skip("a known miss: " + c.Keys["missed"])
			}
			if !testinput.Long() { // a whole try keeps all cores busy
				t.Parallel()
			}
			testinput.Need(t, "curl", "psql", "python3-psycopg")
			c.expect(t, c.Keys["finds"], "FIXED=0")
			if c.Keys["fixed"] != "" {
				c.expect(t, "NOTHING", c.Keys["fixed"])
			}
		})
	}
}

var warm = flag.Bool("warm", false, "force warm runs in the benchmark, and compare each verdict with that of the cold recording")

type benchCase struct{ recorded.Case }

// headline matches the first line of a finding.
var headline = regexp.MustCompile(`(?m)^[A-Z][A-Z' ]*[A-Z]   `)

// otherOutcomes matches what --repeat prints if some runs fail otherwise than the first, or pass.
var otherOutcomes = regexp.MustCompile(`repeat=\d+ outcomes=([2-9]|10) `)

// expect runs try in a copy of the case, and compares its verdict.
func (c benchCase) expect(t *testing.T, finds, variable string) {
	t.Helper()
	project := filepath.Join(t.TempDir(), filepath.Base(c.Folder))
	if err := os.Chmod(filepath.Dir(filepath.Dir(project)), 0o755); err != nil { // a program may run as another user
		t.Fatal(err)
	}
	if err := os.CopyFS(project, os.DirFS(c.Folder)); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(project, "scenarios")); err != nil {
		t.Fatal(err)
	}
	lostreply := func(arguments string) (output string, status int) {
		command := exec.Command("bash", "-c", c.Keys["before"]+"\nexec lostreply "+arguments)
		command.Dir, command.Env = project, append(os.Environ(), "NO_COLOR=1", variable)
		text, _ := command.CombinedOutput() // the status says it all
		t.Logf("%s lostreply %s\n%s", variable, arguments, text)
		return string(text), command.ProcessState.ExitCode()
	}
	before, arguments := filesIn(t, project), "try "+c.Keys["try"]
	if !strings.HasPrefix(c.Name(), "together/") && !strings.Contains(arguments, "--skip") {
		arguments += " --skip refused" // see the benchmark's README
	}
	if !testinput.Long() {
		arguments += " " + c.Keys["quick"]
	}
	output, status := lostreply(arguments + map[bool]string{false: " --cold", true: " --warm"}[*warm])
	if *update && !*warm && testinput.Long() && c.Keys["asks"] == "" {
		file := filepath.Join("recorded", "testdata", c.File(variable != "FIXED=0"))
		if err := recorded.Write(file, filepath.Join(project, savedTests), c.Keys["job"]); err != nil {
			t.Fatal(err)
		}
	}
	if *warm && testinput.Long() && c.Keys["asks"] == "" {
		compareWithCold(t, filepath.Join("recorded", "testdata", c.File(variable != "FIXED=0")), filepath.Join(project, savedTests), c.Keys["job"])
	}
	headlines := headline.FindAllString(output, -1)
	findings := slices.DeleteFunc(slices.Clone(headlines), func(each string) bool { return strings.HasPrefix(each, "UNSURE") })
	least, most := 1, len(findings)
	_, _ = fmt.Sscanf(c.Keys["findings"], "%d-%d", &least, &most) // the key is optional
	switch {
	case status == 4 && len(headlines) > 0 && c.Keys["unsure"] != "":
		if finds != "NOTHING" && !strings.Contains(output, c.Keys["says"]) {
			t.Fatalf("no question says %q", c.Keys["says"])
		}
	case c.Keys["asks"] != "":
		if status != 2 || !strings.Contains(output, c.Keys["asks"]) {
			t.Fatalf("exit status %d, want 2 and %s", status, c.Keys["asks"])
		}
	case finds == "NOTHING":
		if status != 0 {
			t.Fatalf("exit status %d for a correct program", status)
		}
	case status != 1 || !slices.ContainsFunc(findings, regexp.MustCompile(finds).MatchString):
		t.Fatalf("exit status %d, want 1 and %s", status, finds)
	case !strings.Contains(output, c.Keys["says"]):
		t.Fatalf("no finding says %q", c.Keys["says"])
	case testinput.Long() && (len(findings) < least || len(findings) > most):
		t.Fatalf("%d findings, want %d to %d", len(findings), least, most)
	}
	after := filesIn(t, project)
	for name, content := range after {
		if !strings.HasPrefix(name, savedTests) {
			continue
		}
		if delete(after, name); c.Keys["secret"] != "" && bytes.Contains(content, []byte(c.Keys["secret"])) {
			t.Errorf("%s has a secret", name)
		}
	}
	if !maps.EqualFunc(before, after, bytes.Equal) {
		t.Error("try has changed the project's files")
	}
	if status != 1 || !testinput.Long() || *warm { // saved tests are cold anyway
		return
	}
	again := savedTests
	if strings.Contains(output, "others go on") { // a race must not show by chance
		again = "run --repeat 10 " + savedTests
	}
	if output, status := lostreply(again); status != 1 {
		t.Errorf("the saved scenarios end with exit status %d, want 1", status)
	} else if otherOutcomes.MatchString(output) {
		t.Error("a saved race does not end alike in ten runs")
	}
	if _, err := os.Stat(c.Folder + "-fixed"); err != nil || c.Keys["rewritten"] != "" {
		return
	}
	for name, content := range filesIn(t, c.Folder+"-fixed") {
		if err := os.WriteFile(filepath.Join(project, name), content, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if _, status := lostreply(savedTests); status != 0 {
		t.Errorf("with the twin's program, the saved scenarios end with exit status %d", status)
	}
}

// compareWithCold checks that the try in a folder has the status of a recording, and that no warm run has passed whose cold one has not.
func compareWithCold(t *testing.T, recording, folder, job string) {
	t.Helper()
	recordedFacts, err := recorded.Read(recording)
	last, lastErr := try.LastIn(folder)
	if err = errors.Join(err, lastErr); err != nil {
		t.Fatal(err)
	}
	facts, err := last.Facts(job)
	if err != nil {
		t.Fatal(err)
	}
	cold, warm := verdict.Decide(recordedFacts, nil), verdict.Decide(facts, nil)
	if cold.Status() != warm.Status() {
		t.Errorf("exit status %d, but %d with cold runs", warm.Status().Exit(), cold.Status().Exit())
	}
	for _, o := range warm.Outcomes() {
		for _, other := range cold.Outcomes() {
			if o.IsWarm() && o.Key == other.Key && len(o.Open()) == 0 && len(other.Open()) > 0 {
				t.Errorf("%s: the warm run passes, but in the cold one %s", o.Fault.Title, other.Open()[0].Text)
			}
		}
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
