package selftest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/search"
	"lostreply/harness/internal/testinput"
)

const benchmark = "testdata/bench"

// The right results of a case.
const (
	isBroken  = "broken"
	isCorrect = "correct"
	isDrafted = "drafted"
	isRefused = "refused"
)

// TestBenchmark runs init and its unedited drafts on programs whose right result is known: see
// testdata/bench/README.md.
func TestBenchmark(t *testing.T) {
	if !testinput.CI() {
		t.Skip("it takes LOSTREPLY_TEST=ci, or long for all cases")
	}
	t.Parallel()
	if err := lookAtSources(); err != nil {
		t.Fatal(err)
	}
	for _, c := range benchCases(t) {
		if c.isQuick || testinput.Long() {
			t.Run(c.name, c.run) // one at a time, since a search keeps all cores busy
		}
	}
}

// benchCase is a directory with a file `case`. The fields are its keys.
type benchCase struct {
	name               string // such as reports/commit-retried
	needs, uses        string
	before, init, only string
	is, fixed, also    string
	says, secret       string
	miss, missFixed    string
	isQuick            bool
}

func benchCases(t *testing.T) (cases []benchCase) {
	t.Helper()
	folders, err := filepath.Glob(filepath.Join(benchmark, "*", "*"))
	if err != nil || len(folders) == 0 {
		t.Fatalf("no case in %s: %v", benchmark, err)
	}
	for _, folder := range folders {
		name := strings.TrimPrefix(folder, benchmark+"/")
		if strings.HasPrefix(name, "common/") {
			continue
		}
		c, err := parseBenchCase(readFile(t, filepath.Join(folder, "case")))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		c.name = name
		cases = append(cases, c)
	}
	return cases
}

func parseBenchCase(text string) (c benchCase, _ error) {
	values := map[string]*string{
		"needs": &c.needs, "uses": &c.uses, "before": &c.before, "init": &c.init, "only": &c.only, "is": &c.is,
		"fixed": &c.fixed, "also": &c.also, "says": &c.says, "secret": &c.secret, "miss": &c.miss,
		"miss fixed": &c.missFixed,
	}
	for i, line := range strings.Split(text, "\n") {
		key, value, _ := strings.Cut(line, ": ")
		switch field := values[key]; {
		case line == "" || strings.HasPrefix(line, "#"):
		case line == "quick":
			c.isQuick = true
		case field == nil || *field != "" || value == "":
			return c, fmt.Errorf("line %d: an unknown, repeated or empty key", i+1)
		default:
			*field = value
		}
	}
	return c, c.validate()
}

func (c benchCase) validate() error {
	switch {
	case c.init == "" || !slices.Contains([]string{isBroken, isCorrect, isDrafted, isRefused}, c.is):
		return errors.New("expected `init`, and `is` with broken, correct, drafted or refused")
	case c.is == isRefused && c.says == "":
		return errors.New("a refused case needs `says`")
	case c.fixed != "" && c.is != isBroken:
		return errors.New("only a broken case has `fixed`")
	case c.fixed == "" && c.also+c.missFixed != "":
		return errors.New("`also` and `miss fixed` need `fixed`")
	}
	_, err := regexp.Compile(c.says)
	return err
}

func (c benchCase) run(t *testing.T) {
	testinput.Need(t, strings.Fields(c.needs)...)
	project := c.copy(t)
	first, wrong := c.runFirst(t, project)
	miss := c.miss
	if wrong == nil && miss == "" && c.fixed != "" {
		wrong, miss = c.compareFixed(first, c.lostreply(t, project, c.fixed, c.search("-v"))), c.missFixed
	}
	skip, err := judgeBenchCase(wrong, miss)
	if err != nil {
		t.Fatal(err)
	}
	if skip != "" {
		t.Skip(skip)
	}
}

// runFirst runs init and the drafts without the fix. It returns the last result, and how that is wrong.
func (c benchCase) runFirst(t *testing.T, project string) (benchResult, error) {
	const unfixed = "FIXED=0"
	drafted := c.lostreply(t, project, unfixed, "init "+c.init)
	if c.is == isRefused {
		return drafted, drafted.compare(2, c.says)
	}
	if err := drafted.compare(0, ""); err != nil {
		return drafted, err
	}
	switch {
	case c.is == isDrafted:
		planned := c.lostreply(t, project, unfixed, c.search("--dry-run"))
		return planned, errors.Join(drafted.compare(0, c.says), planned.compare(0, ""))
	case c.is == isCorrect:
		searched := c.lostreply(t, project, unfixed, c.search("--fail-fast"))
		return searched, searched.compare(0, c.says)
	case c.also != "": // its first failure may be the other bug
		searched := c.lostreply(t, project, unfixed, c.search("-v"))
		return searched, searched.compare(1, c.says)
	}
	searched := c.lostreply(t, project, unfixed, c.search("--fail-fast"))
	return searched, searched.compare(1, c.says)
}

// search returns the arguments that run all drafts.
func (c benchCase) search(flag string) string {
	if c.only != "" {
		flag += " --only " + c.only
	}
	return "run " + flag + " " + defaultOut
}

// compareFixed returns how the fixed program's result is wrong, or nil.
func (c benchCase) compareFixed(broken, fixed benchResult) error {
	if c.also == "" {
		return fixed.compare(0, "")
	}
	if err := fixed.compare(1, ""); err != nil {
		return err
	}
	passed := fixed.faults("passed")
	for _, fault := range broken.faults("failed") {
		if slices.Contains(passed, fault) {
			return nil
		}
	}
	return errors.New("the fixed program passes no fault under which the broken one fails")
}

// judgeBenchCase returns an error if a result must fail the test, or else the reason to skip it, if there is one.
func judgeBenchCase(wrong error, miss string) (skip string, _ error) {
	switch {
	case miss == "":
		return "", wrong
	case wrong == nil:
		return "", fmt.Errorf("this known miss is now right, so remove the mark: %s", miss)
	}
	return fmt.Sprintf("a known miss: %s (%v)", miss, wrong), nil
}

// benchResult is the result of one command.
type benchResult struct {
	command, output string
	status          int
}

// compare returns how a result differs from the right one, or nil.
func (r benchResult) compare(status int, says string) error {
	if r.status != status {
		return fmt.Errorf("%s has exit status %d, want %d", r.command, r.status, status)
	}
	if !regexp.MustCompile(says).MatchString(r.output) {
		return fmt.Errorf("the output of %s does not match %s", r.command, says)
	}
	return nil
}

// faults returns the scenario and the ID of each fault with this outcome, as `run -v` lists them.
func (r benchResult) faults(outcome string) (faults []string) {
	draft := ""
	for line := range strings.Lines(r.output) {
		switch words := strings.Fields(line); {
		case len(words) < 4:
		case words[0] == "CASE":
			draft = words[1]
		case words[0] == "fault" && words[3] == outcome: // after the ID and the duration
			faults = append(faults, draft+" "+words[1])
		}
	}
	return faults
}

// lostreply runs a command in the project, with a variable that selects the program. The arguments are as in a shell.
// A changed file or a leaked secret fails the test, whatever the case's marks are.
func (c benchCase) lostreply(t *testing.T, project, variable, arguments string) benchResult {
	t.Helper()
	before, _ := filesAndDrafts(t, project)
	ctx, cancel := context.WithTimeout(t.Context(), searchLimit)
	defer cancel()
	command := exec.CommandContext(ctx, "bash", "-c", c.before+"\nexec lostreply "+arguments)
	command.Dir = project
	visible := installed.Environment(strings.Fields(c.needs)...)
	command.Env = slices.Concat(os.Environ(), visible, []string{"NO_COLOR=1", variable})
	command.Cancel = func() error { return command.Process.Signal(os.Interrupt) } // so that it stops its servers
	command.WaitDelay = 20 * time.Second
	output, err := command.CombinedOutput()
	t.Logf("%s lostreply %s\n%s", variable, arguments, output)
	if command.ProcessState == nil {
		t.Fatal(err)
	}
	after, drafts := filesAndDrafts(t, project)
	if !maps.Equal(before, after) {
		t.Error("it has changed the project's files")
	}
	for path, text := range drafts {
		if c.secret != "" && strings.Contains(text, c.secret) {
			t.Errorf("%s has a secret", path)
		}
	}
	unselected := strings.Count(string(output), "skip "+search.NothingSelected) // drafts that `only` leaves out
	if strings.Count(string(output), "\n  skip ") > unselected {
		testinput.Skip(t, "lostreply has skipped a scenario")
	}
	verb, _, _ := strings.Cut(arguments, " ")
	status := command.ProcessState.ExitCode()
	result := benchResult{command: variable + " " + verb, output: string(output), status: status}
	if ctx.Err() != nil { // an interrupted search may still report a failure
		result.command, result.status = fmt.Sprintf("%s, stopped after %s,", result.command, searchLimit), -1
	}
	return result
}

// filesAndDrafts returns the contents of the project's own files, and of those in lostreply's directory.
func filesAndDrafts(t *testing.T, project string) (files, drafts map[string]string) {
	t.Helper()
	files, drafts = map[string]string{}, map[string]string{}
	for path, text := range contentOf(t, project) {
		if strings.HasPrefix(path, filepath.Join(project, defaultOut)+"/") {
			drafts[path] = text
		} else {
			files[path] = text
		}
	}
	return files, drafts
}

// copy returns a new directory with the case's files, and those that it uses. `before` may write into its parent.
func (c benchCase) copy(t *testing.T) string {
	t.Helper()
	parent := t.TempDir()
	project := filepath.Join(parent, filepath.Base(c.name))
	err := errors.Join(
		os.Chmod(filepath.Dir(parent), 0o755), // a program may run as another user
		os.CopyFS(project, os.DirFS(filepath.Join(benchmark, c.name))),
	)
	for name := range strings.FieldsSeq(c.uses) {
		err = errors.Join(err, os.CopyFS(project, os.DirFS(filepath.Join(benchmark, "common", name))))
	}
	if err != nil {
		t.Fatal(err)
	}
	return project
}

var (
	// scriptName matches a file of the case in init's arguments.
	scriptName = regexp.MustCompile(`[\w-]+\.(py|js|rb|php|sh|sql|conf)\b`)
	flagName   = regexp.MustCompile(`--[a-z-]+`)
	quoted     = regexp.MustCompile(`'[^']*'|"(\\.|[^"\\])*"`)
)

// Most cases run only before a release, so a renamed file, flag or kind must not break them unnoticed until then.
func TestBenchmarkIsValid(t *testing.T) {
	t.Parallel()
	help := call(t, "init", "--help").expectStatus(t, 0).String()
	flags, kinds := flagName.FindAllString(help, -1), faultkind.All()
	for _, c := range benchCases(t) {
		project := c.copy(t)
		for _, name := range scriptName.FindAllString(c.init, -1) {
			if _, err := os.Stat(filepath.Join(project, name)); err != nil {
				t.Errorf("%s has no file %s", c.name, name)
			}
		}
		for _, flag := range flagName.FindAllString(quoted.ReplaceAllString(c.init, ""), -1) {
			if !slices.Contains(flags, flag) {
				t.Errorf("%s: init has no flag %s", c.name, flag)
			}
		}
		for kind := range strings.SplitSeq(c.only, ",") {
			if c.only != "" && !slices.Contains(kinds, kind) {
				t.Errorf("%s: there is no fault kind %s", c.name, kind)
			}
		}
	}
}

func TestBenchmarkMarks(t *testing.T) {
	const (
		pair   = "init: a\nis: broken\nfixed: FIXED=1\n"
		broken = "CASE job :: title\n  fault 1a 0.1s failed killed\n  fault 2b 0.1s passed hold\n"
	)
	for _, c := range []struct {
		keys   string
		status int    // of the fixed program
		output string // of the fixed program
		want   string // right, or a part of the reason to skip or of the error
	}{
		{"", 0, "", "right"},
		{"", 1, "", "fail: run has exit status 1, want 0"},
		{"miss fixed: why", 1, "", "skip: a known miss: why"},
		{"miss fixed: why", 0, "", "fail: this known miss is now right"},
		{"also: other", 1, "CASE job :: title\n  fault 1a 0.1s passed killed", "right"},
		{"also: other", 1, broken, "fail: the fixed program passes no fault"},
		{"also: other", 1, "CASE race :: title\n  fault 1a 0.1s passed killed", "fail: the fixed program passes"},
		{"also: other", 0, "", "fail: run has exit status 0, want 1"},
		{"is: correct", 0, "", "line 4: an unknown, repeated or empty key"},
	} {
		parsed, err := parseBenchCase(pair + c.keys)
		skip := ""
		if err == nil {
			fixed := benchResult{command: "run", output: c.output, status: c.status}
			skip, err = judgeBenchCase(parsed.compareFixed(benchResult{output: broken}, fixed), parsed.missFixed)
		}
		got := "right"
		if err != nil {
			got = "fail: " + err.Error()
		} else if skip != "" {
			got = "skip: " + skip
		}
		if got != c.want && (c.want == "right" || !strings.Contains(got, c.want)) {
			t.Errorf("%q, status %d: %s; want %s", c.keys, c.status, got, c.want)
		}
	}
}
