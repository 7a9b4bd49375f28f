package recorded

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/aymanbagabas/go-udiff"

	"lostreply/harness/internal/testinput"
	"lostreply/harness/internal/try"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/saved"
	"lostreply/harness/scenario"
)

var (
	update = flag.Bool("update", false, "write the golden files")
	record = flag.String("record", "", "first save the last try of this application in examples/applications")
)

// replaysAll is false in a plain `go test`, which replays only a sample: see selectedCases.
var replaysAll bool

// requireAll skips a test that makes sense only with all recordings, or with the large ones.
func requireAll(t *testing.T) {
	t.Helper()
	if !replaysAll {
		t.Skip("it takes LOSTREPLY_TEST=ci")
	}
}

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // all recordings stay in memory, so each collection is slow and finds little
	flag.Parse()
	replaysAll = testinput.CI() || *update || flag.Lookup("test.run").Value.String() != ""
	status, err := runAlone(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		status = 1
	}
	os.Exit(status)
}

// runAlone runs the tests with a cache of their own, and without this machine's variables. A replay would take their
// values for secrets, and hide each word that looks like one.
func runAlone(m *testing.M) (status int, _ error) {
	if *record != "" {
		folder := filepath.Join("../../../examples/applications", *record, project.DefaultDir)
		if err := writeSession(applicationFile(*record, extension), folder); err != nil {
			return 0, err
		}
	}
	temporary, err := os.MkdirTemp("", "lostreply-recorded-")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(temporary)
	os.Clearenv()
	for _, name := range []string{"XDG_CACHE_HOME", "TMPDIR"} {
		if err := os.Setenv(name, temporary); err != nil {
			return 0, err
		}
	}
	return m.Run(), nil
}

// replayIn puts a recorded try into the folder of a project, and begins to replay it.
func replayIn(t *testing.T, dir, file string) *try.Replay {
	t.Helper()
	r, err := unpack(file)
	if err != nil {
		t.Fatalf("%v\nRecord it: see README.md", err)
	}
	replaceRuns(t, r, strings.TrimSuffix(file, extension)+".replaced.txt")
	if system, err := os.ReadFile(strings.TrimSuffix(file, extension) + ".system.yaml"); err == nil { // see README.md
		r[scenario.SystemFile] = system
	}
	last, err := r.Restore(filepath.Join(dir, project.DefaultDir))
	if err != nil {
		t.Fatal(err)
	}
	replay, err := try.NewReplay(last)
	if err != nil {
		t.Fatal(err)
	}
	return replay
}

// replaceRuns applies a list of runs that supersede others, if the list exists: see README.md. Each line has two file
// names in the recording: the superseded run, and its replacement.
func replaceRuns(t *testing.T, r saved.Recording, list string) {
	t.Helper()
	text, err := os.ReadFile(list)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		name, replacement, _ := strings.Cut(strings.TrimSpace(line), " ")
		if r[name] = r[replacement]; r[name] == nil {
			t.Fatalf("the recording has no file %s. If you have renewed it, delete %s", replacement, list)
		}
	}
}

// expectGolden compares a text with a file. With -update, it writes the file.
func expectGolden(t *testing.T, file, text string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	golden, _ := os.ReadFile(file) // if it is missing, all lines are new
	if diff := udiff.Unified(file, "today", string(golden), text); diff != "" {
		t.Errorf("%s\nIf that is better, run: go test ./harness/selftest/recorded -update", diff)
	}
}
