package selftest

import (
	"bytes"
	"errors"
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

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/internal/testinput"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/saved"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/selftest/recorded"
)

const (
	benchmark  = "testdata/bench"
	recordings = "recorded/testdata"
	savedTests = "lostreply-tests"
)

// TestBenchmark runs try on small programs whose right verdict is known: see testdata/bench/README.md.
// With -short, it runs those in the file testdata/bench/short.
func TestBenchmark(t *testing.T) {
	if !testinput.CI() {
		t.Skip("it takes LOSTREPLY_TEST=ci, or long for all cases")
	}
	t.Parallel()
	if err := errors.Join(lookAtSources(), testinput.Track(benchmark)); err != nil {
		t.Fatal(err)
	}
	cases, err := recorded.Cases(benchmark)
	if err != nil || len(cases) == 0 {
		t.Fatalf("no case in %s: %v", benchmark, err)
	}
	covered, isWhole := coverage{}, testinput.Long()
	for _, each := range cases {
		c := benchCase{each, covered}
		if !c.isChosen() {
			continue
		}
		hasRun := false // -run may leave it out
		t.Run(c.Name(), func(t *testing.T) {
			hasRun = true
			if !testinput.Long() { // a whole try keeps all cores busy
				t.Parallel()
			}
			testinput.Need(t, "curl", "psql", "python3-psycopg")
			for _, fixed := range c.Programs() {
				t.Run(c.Program(fixed), func(t *testing.T) {
					recorded.Expect(t, c.Miss("TestBenchmark", fixed), func(t testing.TB) {
						c.copyFor(t, fixed).try(t)
					})
				})
			}
		})
		isWhole = isWhole && hasRun
	}
	if isWhole && len(covered.missing()) > 0 {
		t.Errorf("no case has had these faults or stores, so add one to %s/short: %q", benchmark, covered.missing())
	}
}

type benchCase struct {
	recorded.Case
	covered coverage
}

func (c benchCase) isChosen() bool {
	switch {
	case !testinput.Long():
		return c.Keys["quick"] != ""
	case testing.Short():
		return c.IsShort
	}
	return true
}

// benchCopy is a copy of a case, in which its broken or its fixed program is tried.
type benchCopy struct {
	benchCase
	project string
	fixed   bool
}

func (c benchCase) copyFor(t testing.TB, fixed bool) benchCopy {
	t.Helper()
	project := filepath.Join(t.TempDir(), filepath.Base(c.Folder))
	err := errors.Join(
		os.Chmod(filepath.Dir(filepath.Dir(project)), 0o755), // a program may run as another user
		os.CopyFS(project, os.DirFS(c.Folder)),
		os.RemoveAll(filepath.Join(project, "scenarios")),
	)
	if err != nil {
		t.Fatal(err)
	}
	return benchCopy{c, project, fixed}
}

// lostreply runs lostreply in the copy. The arguments are as in a shell.
func (c benchCopy) lostreply(t testing.TB, arguments string) (output string, status int) {
	t.Helper()
	variable := "FIXED=0"
	if c.fixed {
		variable = c.Keys["fixed"]
	}
	command := exec.Command("bash", "-c", c.Keys["before"]+"\nexec lostreply "+arguments)
	command.Dir, command.Env = c.project, append(os.Environ(), "NO_COLOR=1", variable)
	text, _ := command.CombinedOutput() // the status says it all
	t.Logf("%s lostreply %s\n%s", variable, arguments, text)
	return string(text), command.ProcessState.ExitCode()
}

func (c benchCopy) arguments() string {
	arguments := "try -v " + c.Keys["try"] // with the stories of questions
	selectsItself := strings.Contains(arguments, "--skip") || strings.Contains(arguments, "--only refused")
	if !strings.HasPrefix(c.Name(), "together/") && !selectsItself {
		arguments += " --skip refused" // see the benchmark's README
	}
	if !testinput.Long() {
		arguments += " " + c.Keys["quick"]
	} else if testing.Short() {
		arguments += " " + c.ShortArguments
	}
	return arguments
}

// try runs try, and checks its verdict and its files. With -update, it records the runs, whatever their verdict.
func (c benchCopy) try(t testing.TB) {
	before := filesIn(t, c.project)
	output, status := c.lostreply(t, c.arguments())
	if testinput.Long() && c.IsRecorded() {
		c.useRuns(t)
	}
	if err := c.checkVerdict(output, status); err != nil {
		t.Error(err)
		return
	}
	c.checkFiles(t, before)
	if status == 1 && testinput.Long() {
		c.checkSavedTests(t, strings.Contains(output, "while others run"))
	}
}

// hasAllFaults reports whether it gets all the faults of its recording.
func (c benchCopy) hasAllFaults() bool {
	return testinput.Long() && (!testing.Short() || c.ShortArguments == "")
}

// useRuns notes what the try has covered. With -update, it also records the runs.
func (c benchCopy) useRuns(t testing.TB) {
	recording, folder := filepath.Join(recordings, c.File(c.fixed)), filepath.Join(c.project, savedTests)
	last, err := saved.Load(folder)
	if err != nil {
		t.Fatal(err)
	}
	input, err := last.VerdictInput(c.Keys["job"])
	if err != nil {
		t.Fatal(err)
	}
	c.covered.add(input)
	if *update {
		if c.hasAllFaults() && recorded.NeedsRenewal(recording) {
			err = recorded.Write(recording, input)
		}
		baselines := filepath.Join(recordings, c.BaselinesFile())
		if _, missing := os.Stat(baselines); missing != nil && c.IsShort && !c.fixed {
			err = errors.Join(err, recorded.WriteBaselines(baselines, folder))
		}
	}
	if err != nil {
		t.Fatal(err)
	}
}

// coverage has the kinds of faults that were judged, and the kinds of stores that a job has used.
type coverage map[string]bool

func (c coverage) add(input verdict.Input) {
	for _, o := range verdict.Decide(input, nil).Outcomes() {
		c[o.Fault.Kind] = c[o.Fault.Kind] || o.IsJudged()
	}
	for _, op := range input.Calibration.Baseline.Operations {
		c[op.Server] = true
	}
}

// missing returns the kinds of faults and of stores that it lacks.
func (c coverage) missing() []string {
	kinds := plan.Kinds()
	for _, store := range all.Kinds {
		kinds = append(kinds, store.Name)
	}
	return slices.DeleteFunc(kinds, func(kind string) bool { return c[kind] })
}

// headline matches the first line of a finding or a question.
var headline = regexp.MustCompile(`(?m)^[A-Z][A-Z' ]*[A-Z]   `)

// checkVerdict compares what try has printed, and its exit status, with the file `case`.
func (c benchCopy) checkVerdict(output string, status int) error {
	finds, headlines := c.Finds(c.fixed), headline.FindAllString(output, -1)
	findings := items.Filter(headlines, func(each string) bool {
		return !strings.HasPrefix(each, "UNSURE")
	})
	least, most := 1, len(findings)
	_, _ = fmt.Sscanf(c.Keys["findings"], "%d-%d", &least, &most) // the key is optional
	switch {
	case status == 4 && len(headlines) > 0 && c.Keys["unsure"] != "":
		if finds != recorded.Nothing && !hasText(output, c.Keys["says"]) {
			return fmt.Errorf("no question says %q", c.Keys["says"])
		}
	case c.Keys["asks"] != "":
		if status != 2 || !strings.Contains(output, c.Keys["asks"]) {
			return fmt.Errorf("exit status %d, want 2 and %s", status, c.Keys["asks"])
		}
	case finds == recorded.Nothing:
		if status != c.ExitIfCorrect() {
			return fmt.Errorf("exit status %d for a correct program", status)
		}
	case status != 1 || !slices.ContainsFunc(findings, regexp.MustCompile(finds).MatchString):
		return fmt.Errorf("exit status %d, want 1 and %s", status, finds)
	case !hasText(output, c.Keys["says"]):
		return fmt.Errorf("no finding says %q", c.Keys["says"])
	case c.hasAllFaults() && (len(findings) < least || len(findings) > most):
		return fmt.Errorf("%d findings, want %d to %d", len(findings), least, most)
	}
	return nil
}

// checkFiles checks that try has written only into its own folder, and no secret.
func (c benchCopy) checkFiles(t testing.TB, before map[string][]byte) {
	after := filesIn(t, c.project)
	for name, content := range after {
		if !strings.HasPrefix(name, savedTests) {
			continue
		}
		delete(after, name)
		if c.Keys["secret"] != "" && bytes.Contains(content, []byte(c.Keys["secret"])) {
			t.Errorf("%s has a secret", name)
		}
	}
	if !maps.EqualFunc(before, after, bytes.Equal) {
		t.Error("try has changed the project's files")
	}
}

// otherOutcomes matches what --repeat prints if some runs fail otherwise than the first, or pass.
var otherOutcomes = regexp.MustCompile(`repeat=\d+ outcomes=[23] `)

// checkSavedTests checks that the tests of the findings fail, and that they pass with the fixed program or the twin.
func (c benchCopy) checkSavedTests(t testing.TB, hasRace bool) {
	again := savedTests
	if hasRace { // it must not show by chance
		again = "run --repeat 3 " + savedTests
	}
	if output, status := c.lostreply(t, again); status != 1 {
		t.Errorf("the saved scenarios end with exit status %d, want 1", status)
	} else if otherOutcomes.MatchString(output) {
		t.Error("a saved race does not end alike in three runs")
	}
	if c.fixed = c.Keys["fixed"] != ""; !c.fixed {
		if _, err := os.Stat(c.Folder + "-fixed"); err != nil {
			return
		}
		for name, content := range filesIn(t, c.Folder+"-fixed") {
			if err := os.WriteFile(filepath.Join(c.project, name), content, 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	output, status := c.lostreply(t, savedTests)
	asksAboutOwnSubject := status == 3 &&
		strings.Count(output, "  INCONCLUSIVE ") == strings.Count(output, "INCONCLUSIVE only you")
	mayStayOpen := c.Keys["unsure"]+c.Keys["correct exits"] != ""
	if status != 0 && !(asksAboutOwnSubject && mayStayOpen) {
		t.Errorf("with the correct program, the saved tests end with exit status %d", status)
	}
}

func filesIn(t testing.TB, folder string) map[string][]byte {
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
