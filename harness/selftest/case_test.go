package selftest

// This file reads the cases: small programs whose right verdict is known. testdata/searches/README.md has their format.

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/scenario/yaml"
)

// testCase is a directory with a file `right`.
type testCase struct {
	name   string   // such as searches/proof/race-answers-500
	needs  []string // as for testinput.Need
	uses   []string // directories in common, whose files are copied beside its own
	before string   // a shell command
	secret string
	lines  []caseLine
}

// caseLine is one command of a case, with its right result. Its words are in shell syntax.
type caseLine struct {
	statuses             []int
	variables, arguments []string
	says                 []*regexp.Regexp
	// covers has kinds of fault and names of stores: see checkCoverage.
	covers []string
	// isComplete runs it without --fail-fast.
	isComplete bool
	// accepts first runs the scenario without flags, and accepts its failures.
	accepts bool
	// A pinned line runs before a release. If it has a fault, it injects only that.
	isPinned bool
	fault    string
	// miss is the reason why the result is still wrong.
	miss string
}

var (
	shellWord     = regexp.MustCompile(`(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s'"\\])+`)
	shellVariable = regexp.MustCompile(`^[A-Z_]+=`)
)

func (l caseLine) isInit() bool { return l.arguments[0] == "init" }

// scenario returns the file or the directory that the line runs.
func (l caseLine) scenario() string { return l.arguments[len(l.arguments)-1] }

func (l caseLine) name() string {
	if l.isInit() {
		return "init"
	}
	name := strings.Join(slices.Concat(l.variables, l.arguments), " ")
	return strings.NewReplacer("--variant ", "", ".yaml", "", "/", "-", "'", "").Replace(name)
}

// narrowed returns the line with its fault in place of its own --only.
func (l caseLine) narrowed() caseLine {
	if l.fault == "" {
		return l
	}
	l.arguments = slices.Clone(l.arguments)
	if at := slices.Index(l.arguments, "--only"); at >= 0 {
		l.arguments = slices.Delete(l.arguments, at, at+2)
	}
	escaped := strings.NewReplacer(",", `\,`, "'", `'\''`).Replace(l.fault)
	l.arguments = slices.Insert(l.arguments, 0, "--only", "'"+escaped+"'")
	return l
}

// pinned returns the case as a release runs it. It has no lines if none is pinned.
func (c testCase) pinned() testCase {
	var lines []caseLine
	if slices.ContainsFunc(c.lines, func(l caseLine) bool { return l.isPinned }) {
		for _, line := range c.lines {
			if line.isPinned || line.isInit() {
				lines = append(lines, line.narrowed())
			}
		}
	}
	c.lines = lines
	return c
}

func allCases(t *testing.T) (cases []testCase) {
	t.Helper()
	for _, file := range must(filepath.Glob("testdata/*/*/*/right")) {
		c, err := parseCase(readFile(t, file))
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		c.name = strings.TrimPrefix(filepath.Dir(file), "testdata/")
		cases = append(cases, c)
	}
	if len(cases) == 0 {
		t.Fatal("there is no case")
	}
	return cases
}

func parseCase(text string) (c testCase, err error) {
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
		case word == "before":
			c.before = rest
		case word == "secret":
			c.secret = rest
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
	for _, line := range c.lines { // a server that does not start has the status 3 too, and a panic 2
		if slices.Max(line.statuses) > 1 && len(line.says) == 0 {
			return c, fmt.Errorf("%s needs says", line.name())
		}
	}
	return c, nil
}

func (c *testCase) addLine(statuses, command string) error {
	line := caseLine{arguments: shellWord.FindAllString(command, -1)}
	for len(line.arguments) > 0 && shellVariable.MatchString(line.arguments[0]) {
		line.variables, line.arguments = append(line.variables, line.arguments[0]), line.arguments[1:]
	}
	for each := range strings.SplitSeq(statuses, ",") {
		status, err := strconv.Atoi(each)
		if err != nil || len(line.arguments) == 0 {
			return errors.New("expected needs, uses, before, secret, or exit statuses and arguments")
		}
		line.statuses = append(line.statuses, status)
	}
	c.lines = append(c.lines, line)
	return nil
}

// set applies an indented line.
func (l *caseLine) set(key, value string) (err error) {
	switch {
	case key == "complete" && value == "":
		l.isComplete = true
	case key == "accepts" && value == "":
		l.accepts = true
	case key == "covers" && value != "":
		l.covers = append(l.covers, strings.Fields(value)...)
	case key == "says" && value != "":
		var pattern *regexp.Regexp
		pattern, err = regexp.Compile(value)
		l.says = append(l.says, pattern)
	case key == "pin" && !l.isPinned:
		l.isPinned, l.fault = true, value
	case key == "miss" && value != "":
		l.miss = value
	default:
		return errors.New("expected complete, accepts, covers NAMES, says REGEXP, pin [FAULT], or miss REASON")
	}
	switch {
	case len(l.covers) > 0 && (len(l.statuses) > 1 || l.statuses[0] > 1):
		return errors.New("covers needs the status 0 or 1")
	case l.isPinned && l.miss != "":
		return errors.New("a known miss can't be pinned")
	}
	return err
}

// compare returns how a result differs from the right one, or nil.
func (l caseLine) compare(status int, output string) error {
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

// copy returns a new directory with the case's files, and those that it uses. `before` may write into its parent.
func (c testCase) copy(t *testing.T) string {
	t.Helper()
	parent, folder := t.TempDir(), filepath.Join("testdata", c.name)
	project := filepath.Join(parent, filepath.Base(folder))
	err := errors.Join(
		os.Chmod(filepath.Dir(parent), 0o755), // a program may run as another user
		os.CopyFS(project, os.DirFS(folder)),
	)
	for _, name := range c.uses {
		err = errors.Join(err, os.CopyFS(project, os.DirFS(filepath.Join(folder, "../../common", name))))
	}
	if err != nil {
		t.Fatal(err)
	}
	return project
}

func TestTheFormatOfCases(t *testing.T) {
	for _, row := range []struct {
		right  string
		status int
		want   string // the pinned commands if the last line is right, or else a part of the error
	}{
		{"1,3 a.yaml\n  says was\n  pin", 3, "a.yaml;"},
		{"1,3 a.yaml", 3, "a needs says"},
		{"1,3 a.yaml\n  says was", 0, "exit status 0, want [1 3]"},
		{"1 a.yaml\n  says was \\[paid\\]\n  pin", 1, "a.yaml;"},
		{"1 a.yaml\n  says was\n  says failed", 1, "does not match failed"},
		{"0 b.yaml\n1 --quick --only 'a: *,b' a.yaml\n  pin c: w, at x", 1, `--only 'c: w\, at x' --quick a.yaml;`},
		{"0 init 'w  ${n}'\n1 FIXED=1 out\n  pin", 1, "init 'w  ${n}';out;"},
		{"1 a.yaml\n  miss why\n  pin", 1, "line 3: a known miss can't be pinned"},
		{"1 a.yaml\n  sais paid", 1, "line 2: expected complete"},
		{"1,3 a.yaml\n  covers crash", 1, "line 2: covers needs the status 0 or 1"},
		{"1 a.yaml\npin", 1, "line 2: expected needs"},
		{"# 1 a.yaml", 1, "it runs nothing"},
	} {
		c, err := parseCase(row.right)
		if err == nil {
			err = c.lines[len(c.lines)-1].compare(row.status, "expected [done], was [paid]")
		}
		got := ""
		for _, line := range c.pinned().lines {
			got += strings.Join(line.arguments, " ") + ";"
		}
		if err == nil && got != row.want || err != nil && !strings.Contains(err.Error(), row.want) {
			t.Errorf("%q, status %d: pinned %q, error %v; want %s", row.right, row.status, got, err, row.want)
		}
	}
}

// This test only reads what the lines say that they cover. TestPinned checks that, when it runs them.
func TestEachKindAndStoreHasARedAndAGreenPin(t *testing.T) {
	names := faultkind.All()
	for _, kind := range all.Kinds {
		names = append(names, kind.Name)
	}
	covered := map[int][]string{} // by exit status
	for _, c := range allCases(t) {
		for _, line := range c.lines {
			for _, name := range line.covers {
				if !slices.Contains(names, name) {
					t.Errorf("%s: %s", c.name, yaml.Unknown("kind or store", name, names))
				}
			}
			if line.isPinned {
				covered[line.statuses[0]] = append(covered[line.statuses[0]], line.covers...)
			}
		}
	}
	for _, name := range names {
		for _, status := range []int{1, 0} {
			if !slices.Contains(covered[status], name) {
				t.Errorf("no pinned line with the status %d covers %s: see testdata/searches/README.md", status, name)
			}
		}
	}
}
