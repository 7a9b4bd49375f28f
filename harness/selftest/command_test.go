package selftest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"lostreply/harness/internal/testinput"
	"lostreply/harness/realtime"
)

// patience is the timeout for every wait. Only a failing test reaches it.
const patience = 2 * time.Minute

// outcome is the result of running lostreply once.
type outcome struct {
	arguments      []string
	stdout, stderr string
	status         int
}

// callersDatabase stands for the user's real database. It must not leak to a worker.
const callersDatabase = "DATABASE_URL=postgres://caller:secret@203.0.113.1:1/real"

// defaultOut is the directory in which init writes its files.
const defaultOut = "lostreply-tests"

// calledBy tells lostreply that run.sh started it.
const calledBy = "LOSTREPLY_COMMAND=./run.sh"

// lookAtSources makes Go's test cache depend on the sources of the programs. A test must track any other file that only
// a child process reads: see testinput.Track.
var lookAtSources = sync.OnceValue(func() error { return testinput.TrackBuild(programs...) })

// command prepares lostreply with the environment of a user who has a real database, and no optional program.
func command(ctx context.Context, arguments ...string) *exec.Cmd {
	if err := lookAtSources(); err != nil {
		panic(err)
	}
	cmd := exec.CommandContext(ctx, binary, arguments...)
	cmd.Env = append(os.Environ(), callersDatabase, "PGHOST=203.0.113.1", "CI=", calledBy)
	cmd.Env = append(cmd.Env, installed.Environment()...)
	return cmd
}

// call runs lostreply until it exits.
func call(t *testing.T, arguments ...string) outcome {
	t.Helper()
	return callWith(t, nil, arguments...)
}

// callWith is call for a test that needs optional programs: see testinput.Need.
func callWith(t *testing.T, needs []string, arguments ...string) outcome {
	t.Helper()
	testinput.Need(t, needs...)
	ctx, cancel := realtime.WithDeadline(t.Context(), patience)
	defer cancel()
	cmd := command(ctx, arguments...)
	cmd.Env = append(cmd.Env, installed.Environment(needs...)...)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	var exit *exec.ExitError
	if err := cmd.Run(); err != nil && !errors.As(err, &exit) {
		t.Fatalf("run %v: %v", cmd.Args, err)
	}
	return outcome{
		arguments: cmd.Args[1:], stdout: stdout.String(), stderr: stderr.String(),
		status: cmd.ProcessState.ExitCode(),
	}
}

// expectStatus fails the test with the full output if the exit status differs.
func (o outcome) expectStatus(t *testing.T, status int) outcome {
	t.Helper()
	if o.status != status {
		t.Fatalf("%v: exit status %d, want %d\n%s%s", o.arguments, o.status, status, o.stdout, o.stderr)
	}
	return o
}

// String formats the outcome for a test failure.
func (o outcome) String() string {
	text := fmt.Sprintf("$ lostreply %s\n%s", strings.Join(o.arguments, " "), o.stdout)
	if o.stderr != "" {
		text += "--- standard error\n" + o.stderr
	}
	return text + fmt.Sprintf("--- exit %d\n", o.status)
}

// unpack extracts a testdata archive, for tests that can't be written as scripts.
func unpack(t *testing.T, name string) (folder string) {
	t.Helper()
	archive, err := txtar.ParseFile(filepath.Join("testdata", name+".txtar"))
	if err != nil {
		t.Fatal(err)
	}
	folder = t.TempDir()
	if err := txtar.Write(archive, folder); err != nil {
		t.Fatal(err)
	}
	return folder
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
