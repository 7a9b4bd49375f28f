package selftest

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"lostreply/harness/internal/testinput"
)

// TestScripts runs each archive in testdata: a script, followed by its input files and expected output. Scripts can use
// these commands in addition to testscript's:
//
//	lostreply ARGUMENTS          must exit with status 0
//	exits N lostreply ARGUMENTS  must exit with status N
//	says TEXT                    the last command must have printed TEXT
//	writes PATHS                 from now on, lostreply may change these. Otherwise it may change only the folder of --out
//	reads PATHS                  declares files or directories below $REPOSITORY that it reads, for Go's test cache
//	registry, hostile            see images_test.go
//	needs PACKAGES               skips the script unless they are installed. Until then they are hidden: see testinput.Machine
//	long                         only -tags long runs this script
//
// The condition [long] is testinput.Long. -update rewrites the expected output of each
// `cmp`.
func TestScripts(t *testing.T) {
	t.Parallel()
	if err := lookAtSources(); err != nil {
		t.Fatal(err)
	}
	repository, err := filepath.Abs(filepath.Join("..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Files:              scripts(t),
		UpdateScripts:      *update,
		RequireUniqueNames: true,
		ContinueOnError:    *update, // a change of wording concerns many lines, and each attempt takes minutes
		Setup: func(env *testscript.Env) error {
			env.Values[testKey{}] = &scriptTest{T: env.T()}
			env.Vars = append(env.Vars, os.Environ()...)
			env.Vars = append(env.Vars, installed.Environment()...)
			env.Vars = append(env.Vars, callersDatabase, "PGHOST=203.0.113.1", "CI=", "GITHUB_ACTIONS=",
				calledBy, "TMPDIR="+os.TempDir(), "REPOSITORY="+repository)
			return nil
		},
		Condition: func(name string) (bool, error) {
			if name != "long" {
				return false, fmt.Errorf("unknown condition %s", name)
			}
			return testinput.Long, nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"lostreply": func(ts *testscript.TestScript, _ bool, arguments []string) {
				runCommand(ts, 0, arguments)
			},
			"exits": func(ts *testscript.TestScript, _ bool, arguments []string) {
				status, err := strconv.Atoi(arguments[0])
				if err != nil || len(arguments) < 2 || arguments[1] != "lostreply" {
					ts.Fatalf("usage: exits N lostreply ARGUMENTS")
				}
				runCommand(ts, status, arguments[2:])
			},
			"long":     func(*testscript.TestScript, bool, []string) {},
			"says":     says,
			"registry": startRegistry,
			"hostile":  addHostileLayer,
			"needs":    needs,
			"reads": func(ts *testscript.TestScript, _ bool, paths []string) {
				for _, each := range paths {
					ts.Check(testinput.Track(filepath.Join(repository, each)))
				}
			},
			"writes": func(ts *testscript.TestScript, _ bool, paths []string) {
				for _, each := range paths {
					test := ts.Value(testKey{}).(*scriptTest)
					test.writes = append(test.writes, ts.MkAbs(each))
				}
			},
		},
	})
}

// scripts returns the archives of this tier.
func scripts(t *testing.T) []string {
	t.Helper()
	return slices.DeleteFunc(must(filepath.Glob("testdata/*.txtar")), func(file string) bool {
		script, _, _ := strings.Cut(readFile(t, file), "\n-- ")
		return !testinput.Long && strings.Contains("\n"+script, "\nlong\n")
	})
}

// testKey is the key of a script's test among its values.
type testKey struct{}

// scriptTest is a script's test, with what it has declared so far.
type scriptTest struct {
	testscript.T
	needs, writes []string
}

func needs(ts *testscript.TestScript, _ bool, packages []string) {
	test := ts.Value(testKey{}).(*scriptTest)
	testinput.Need(test, packages...)
	test.needs = append(test.needs, packages...)
	for _, variable := range installed.Environment(test.needs...) {
		name, value, _ := strings.Cut(variable, "=")
		ts.Setenv(name, value)
	}
}

// runCommand runs lostreply and records its normalized output.
func runCommand(ts *testscript.TestScript, want int, arguments []string) {
	status, before, inputs := 0, usersFiles(ts, arguments), inputFiles(ts)
	var exit *exec.ExitError
	if err := ts.Exec(binary, arguments...); errors.As(err, &exit) {
		status = exit.ExitCode()
	} else if err != nil {
		ts.Fatalf("%v", err)
	}
	stdout, stderr := normal(ts, ts.ReadFile("stdout")), normal(ts, ts.ReadFile("stderr"))
	fmt.Fprint(ts.Stdout(), stdout)
	fmt.Fprint(ts.Stderr(), stderr)
	if status != want {
		ts.Fatalf("exit status %d, want %d", status, want)
	}
	for path, text := range inputs {
		if now, _ := os.ReadFile(path); string(now) != text {
			ts.Fatalf("lostreply has changed %s, which belongs to the user", path)
		}
	}
	after := usersFiles(ts, arguments)
	for _, name := range slices.Concat(slices.Collect(maps.Keys(before)), slices.Collect(maps.Keys(after))) {
		if before[name] != after[name] {
			ts.Fatalf("lostreply has changed %s, which is not in --out. If that is meant, declare it with `writes`",
				name)
		}
	}
}

// inputFiles returns the content of each system.yaml and scenario of a script. No command may change one, whatever
// the script declares.
func inputFiles(ts *testscript.TestScript) map[string]string {
	files := map[string]string{}
	ts.Check(filepath.WalkDir(ts.Getenv("WORK"), func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() && filepath.Ext(path) == ".yaml" {
			if text, err := os.ReadFile(path); err == nil {
				files[path] = string(text)
			}
		}
		return nil
	}))
	return files
}

// usersFiles returns the size and the time of each file of a script that a command must leave alone.
func usersFiles(ts *testscript.TestScript, arguments []string) map[string]string {
	own := slices.Clone(ts.Value(testKey{}).(*scriptTest).writes)
	if at := slices.Index(arguments, "--out"); at >= 0 && at+1 < len(arguments) {
		own = append(own, arguments[at+1])
	} else if len(arguments) > 0 && arguments[0] == "init" {
		own = append(own, defaultOut)
	}
	files := map[string]string{}
	ts.Check(filepath.WalkDir(ts.Getenv("WORK"), func(path string, entry fs.DirEntry, err error) error {
		if err != nil ||
			slices.ContainsFunc(
				own,
				func(each string) bool { return strings.HasPrefix(path+"/", ts.MkAbs(each)+"/") },
			) {
			return nil // a script may have made a folder unreadable
		}
		if info, err := entry.Info(); err == nil && !entry.IsDir() {
			files[path] = fmt.Sprint(info.Size(), info.ModTime())
		}
		return nil
	}))
	return files
}

func says(ts *testscript.TestScript, not bool, texts []string) {
	printed := ts.ReadFile("stdout") + ts.ReadFile("stderr")
	for _, text := range texts {
		if strings.Contains(printed, text) == not {
			ts.Fatalf("is it printed: %t\n%s", !not, text)
		}
	}
}

// varying has replacements for output that differs between runs or machines. Notes about the environment, such as which
// PostgreSQL was found, are dropped.
var varying = []struct {
	pattern *regexp.Regexp
	instead string
}{
	{regexp.MustCompile(`/\S*/pg-\d+/`), "RUN/"},
	{regexp.MustCompile(`127\.0\.0\.1:\d+`), "127.0.0.1:PORT"},
	{regexp.MustCompile(`\b(t\d+_\w+)_\d+\b`), "${1}_NUMBER"},
	{regexp.MustCompile(`took [0-9.]+[mµ]?s`), "took DURATION"},
	{regexp.MustCompile(`(?m)^ *\d+ s  `), "NOW  "},
	{regexp.MustCompile(`Tuesday, \d{4}-\d\d-\d\d`), "Tuesday, DAY"},
	{regexp.MustCompile(`key …\w{4}`), "key …KEY"},
	{regexp.MustCompile(`"duration_ns": \d+`), `"duration_ns": 0`},
	{regexp.MustCompile(`\([0-9a-f]{12}\)`), "(COMMIT)"},
	{regexp.MustCompile(`\bpid \d+`), "pid PID"},
	{regexp.MustCompile(`not found in PATH \([^)]*\)`), "not found in PATH (…)"},
	{regexp.MustCompile(`\S*/builds/[^ "]*/probe\b`), "BUILT/probe"},
}

// normal replaces the parts of text that vary.
func normal(ts *testscript.TestScript, text string) string {
	work := ts.Getenv("WORK")
	text = strings.NewReplacer(work+"/", "", work, "$WORK", ts.Getenv("REPOSITORY"), "$REPOSITORY").
		Replace(text)
	for _, each := range varying {
		text = each.pattern.ReplaceAllString(text, each.instead)
	}
	return text
}
