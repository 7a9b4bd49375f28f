package selftest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"lostreply/harness/internal/testinput"
)

const (
	searches = "testdata/searches"
	// searchLimit only guards against a hang. The slowest line takes about three minutes of CPU.
	searchLimit = 30 * time.Minute
)

// TestSearchBenchmark runs searches whose right verdict is known: see testdata/searches/README.md.
func TestSearchBenchmark(t *testing.T) {
	if !testinput.CI() {
		t.Skip("it takes LOSTREPLY_TEST=ci, or long for all lines")
	}
	t.Parallel()
	if err := lookAtSources(); err != nil {
		t.Fatal(err)
	}
	for _, c := range searchCases(t) {
		for _, line := range c.lines {
			if line.isQuick || testinput.Long() {
				// One at a time, since a search keeps all cores busy.
				t.Run(c.name+"/"+line.name(), func(t *testing.T) { c.run(t, line) })
			}
		}
	}
}

// searchCase is a directory with a file `right`.
type searchCase struct {
	name  string   // such as proof/race-answers-500
	needs []string // as for testinput.Need
	uses  []string // directories in common, whose files are copied beside its own
	lines []searchLine
}

// argument matches a word of a line, or several in single quotes.
var argument = regexp.MustCompile(`'[^']*'|\S+`)

// searchLine is one command of a case, with its right result.
type searchLine struct {
	statuses  []int
	arguments []string
	says      []*regexp.Regexp
	// covers has kinds of fault and names of stores: see checkCoverage.
	covers []string
	// isComplete runs it without --fail-fast.
	isComplete, isQuick bool
	// accepts first runs the scenario without flags, and accepts its failures.
	accepts bool
	// A known miss has a reason, and the exit status that it gets instead. A flaky one is sometimes right.
	miss       string
	missStatus int
	isFlaky    bool
	// unsafe is the reason why a known miss is not run at all.
	unsafe string
}

func (l searchLine) name() string {
	return strings.NewReplacer("--variant ", "", ".yaml", "", "/", "-").Replace(strings.Join(l.arguments, " "))
}

func searchCases(t *testing.T) (cases []searchCase) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(searches, "*", "*", "right"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no case in %s: %v", searches, err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		c, err := parseSearchCase(string(text))
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		c.name = strings.TrimPrefix(filepath.Dir(file), searches+"/")
		cases = append(cases, c)
	}
	return cases
}

func parseSearchCase(text string) (c searchCase, err error) {
	for i, line := range strings.Split(text, "\n") {
		word, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch {
		case word == "" || strings.HasPrefix(word, "#"):
		case strings.HasPrefix(line, " ") && len(c.lines) > 0:
			err = c.lines[len(c.lines)-1].set(word, rest)
		case word == "needs":
			c.needs = append(c.needs, strings.Fields(rest)...)
		case word == "uses":
			c.uses = append(c.uses, strings.Fields(rest)...)
		default:
			err = c.addLine(word, rest)
		}
		if err != nil {
			return c, fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	if len(c.lines) == 0 {
		return c, errors.New("it runs nothing")
	}
	return c, nil
}

func (c *searchCase) addLine(statuses, arguments string) error {
	line := searchLine{}
	for _, each := range argument.FindAllString(arguments, -1) {
		line.arguments = append(line.arguments, strings.Trim(each, "'"))
	}
	for each := range strings.SplitSeq(statuses, ",") {
		status, err := strconv.Atoi(each)
		if err != nil || len(line.arguments) == 0 {
			return errors.New("expected needs, uses, or exit statuses and arguments")
		}
		line.statuses = append(line.statuses, status)
	}
	c.lines = append(c.lines, line)
	return nil
}

// set applies an indented line.
func (l *searchLine) set(key, value string) error {
	switch {
	case key == "quick" && value == "":
		l.isQuick = true
	case key == "complete" && value == "":
		l.isComplete = true
	case key == "accepts" && value == "":
		l.accepts = true
	case key == "covers" && value != "":
		if !slices.Equal(l.statuses, []int{0}) && !slices.Equal(l.statuses, []int{1}) {
			return errors.New("covers needs the status 0 or 1")
		}
		l.covers = append(l.covers, strings.Fields(value)...)
	case key == "says" && value != "":
		pattern, err := regexp.Compile(value)
		l.says = append(l.says, pattern)
		return err
	case key == "miss", key == "flaky":
		text, reason, _ := strings.Cut(value, ": ")
		status, err := strconv.Atoi(text)
		if err != nil || reason == "" {
			return fmt.Errorf("expected %s STATUS: REASON", key)
		}
		l.miss, l.missStatus, l.isFlaky = reason, status, key == "flaky"
	case key == "unsafe" && value != "":
		l.unsafe = value
	default:
		return errors.New("expected quick, complete, accepts, covers NAMES, says REGEXP, miss, flaky, or unsafe REASON")
	}
	return nil
}

// compare returns how a result differs from the right one, or nil.
func (l searchLine) compare(status int, output string) error {
	if !slices.Contains(l.statuses, status) {
		return fmt.Errorf("exit status %d, want %v", status, l.statuses)
	}
	for _, pattern := range l.says {
		if !pattern.MatchString(output) {
			return fmt.Errorf("the output does not match %s", pattern)
		}
	}
	return nil
}

// judge returns an error if a result must fail the test. Otherwise it reports whether it is the known miss.
func (l searchLine) judge(status int, output string) (isKnownMiss bool, _ error) {
	wrong := l.compare(status, output)
	switch {
	case l.miss == "", wrong == nil && l.isFlaky:
		return false, wrong
	case wrong == nil:
		return false, fmt.Errorf("this known miss is now right, so remove the mark: %s", l.miss)
	case status != l.missStatus: // a mark must not hide a case that no longer starts
		return false, fmt.Errorf("%w, and the known miss has %d", wrong, l.missStatus)
	}
	return true, nil
}

// skippedScenario matches the summary of a run that has tested nothing, as on a machine without the virtual clock.
var skippedScenario = regexp.MustCompile(`(?m)^SUMMARY .* skipped=`)

func (c searchCase) run(t *testing.T, line searchLine) {
	if line.unsafe != "" {
		t.Skip("a known miss, which is not run: " + line.unsafe)
	}
	testinput.Need(t, c.needs...)
	arguments := []string{"run", "--fail-fast"}
	if line.isComplete {
		arguments = []string{"run"}
	}
	results := t.TempDir()
	if len(line.covers) > 0 {
		arguments = append(arguments, "--format", "json", "--out", results)
	}
	ctx, cancel := context.WithTimeout(t.Context(), searchLimit)
	defer cancel()
	project := c.copy(t)
	commandOf := func(arguments ...string) *exec.Cmd {
		command := exec.CommandContext(ctx, binary, arguments...)
		command.Dir = project
		command.Env = slices.Concat(os.Environ(), installed.Environment(c.needs...), []string{"NO_COLOR=1"})
		command.Cancel = func() error { return command.Process.Signal(os.Interrupt) } // so that it stops its servers
		command.WaitDelay = 20 * time.Second
		return command
	}
	if file := line.arguments[len(line.arguments)-1]; line.accepts {
		first, _ := commandOf("run", file).CombinedOutput() // it fails, or `accept` writes nothing
		output, err := commandOf("accept", file).CombinedOutput()
		if err != nil || !strings.Contains(string(output), "\nwrote") || strings.Contains(string(output), "not accepted") {
			t.Fatalf("%s\naccept: %v\n%s", first, err, output)
		}
	}
	command := commandOf(append(arguments, line.arguments...)...)
	output, err := command.CombinedOutput()
	t.Logf("lostreply %s\n%s", strings.Join(command.Args[1:], " "), output)
	if command.ProcessState == nil || ctx.Err() != nil {
		t.Fatalf("it did not start, or did not end within %s: %v", searchLimit, err)
	}
	t.Logf("CPU time: %.1f s", (command.ProcessState.UserTime() + command.ProcessState.SystemTime()).Seconds())
	if skippedScenario.Match(output) {
		testinput.Skip(t, "lostreply has skipped the scenario")
	}
	isKnownMiss, err := line.judge(command.ProcessState.ExitCode(), string(output))
	if err != nil {
		t.Fatal(err)
	}
	if isKnownMiss {
		t.Skip("a known miss: " + line.miss)
	}
	if len(line.covers) > 0 {
		line.checkCoverage(t, command.Dir, filepath.Join(results, "report.json"))
	}
}

// copy returns a new directory with the case's files, and those that it uses.
func (c searchCase) copy(t *testing.T) string {
	t.Helper()
	project := t.TempDir()
	err := errors.Join(
		os.Chmod(filepath.Dir(project), 0o755), // a program may run as another user
		os.CopyFS(project, os.DirFS(filepath.Join(searches, c.name))),
	)
	for _, name := range c.uses {
		err = errors.Join(err, os.CopyFS(project, os.DirFS(filepath.Join(searches, "common", name))))
	}
	if err != nil {
		t.Fatal(err)
	}
	return project
}

// Most lines run only before a release, so a change of the language must not break them unnoticed until then.
func TestSearchBenchmarkIsValid(t *testing.T) {
	t.Parallel()
	if err := lookAtSources(); err != nil {
		t.Fatal(err)
	}
	for _, c := range searchCases(t) {
		lint := exec.Command(binary, "lint")
		for _, line := range c.lines {
			if !slices.Contains(line.statuses, 2) {
				lint.Args = append(lint.Args, line.arguments[len(line.arguments)-1])
			}
		}
		if len(lint.Args) == 2+len(c.lines) { // no file is meant to be invalid
			lint.Args = append(lint.Args, ".")
		}
		lint.Dir = c.copy(t)
		if output, err := lint.CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", c.name, err, output)
		}
	}
}

func TestSearchBenchmarkMarks(t *testing.T) {
	for _, c := range []struct {
		right  string
		status int
		want   string // right, known, or a part of the error
	}{
		{"1,3 a.yaml", 3, "right"},
		{"1,3 a.yaml", 0, "exit status 0, want [1 3]"},
		{"1 a.yaml\n  says was \\[paid\\]", 1, "right"},
		{"1 a.yaml\n  says was\n  says failed", 1, "does not match failed"},
		{"1 a.yaml\n  miss 0: why", 0, "known"},
		{"1 a.yaml\n  miss 0: why", 1, "remove the mark"},
		{"1 a.yaml\n  miss 0: why", 2, "the known miss has 0"},
		{"1 a.yaml\n  says failed\n  miss 1: why", 1, "known"},
		{"1 a.yaml\n  flaky 0: why", 0, "known"},
		{"1 a.yaml\n  flaky 0: why", 1, "right"},
		{"1 a.yaml\n  flaky 0: why", 3, "the known miss has 0"},
		{"1 a.yaml\n  miss 0", 0, "line 2: expected miss STATUS: REASON"},
		{"1 a.yaml\n  sais paid", 1, "line 2: expected quick"},
		{"1,3 a.yaml\n  covers killed", 1, "line 2: covers needs the status 0 or 1"},
		{"1 a.yaml\nquick", 1, "line 2: expected needs"},
		{"# 1 a.yaml", 1, "it runs nothing"},
	} {
		parsed, err := parseSearchCase(c.right)
		isKnownMiss := false
		if err == nil {
			isKnownMiss, err = parsed.lines[0].judge(c.status, "expected [done], was [paid]")
		}
		switch {
		case err != nil && strings.Contains(err.Error(), c.want):
		case err == nil && isKnownMiss && c.want == "known":
		case err == nil && !isKnownMiss && c.want == "right":
		default:
			t.Errorf("%q, status %d: known miss %t, error %v; want %s", c.right, c.status, isKnownMiss, err, c.want)
		}
	}
}
