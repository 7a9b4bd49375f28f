// Package selftest tests lostreply end to end. It builds the binary once, runs it on the small systems in testdata, and
// compares output and exit status with golden text. Each guard is tested both ways: the bad case is caught, and a
// similar good case passes.
package selftest

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"testing"

	"lostreply/harness/internal/sandbox"
	"lostreply/harness/internal/testinput"
)

var update = flag.Bool("update", false, "write the golden files")

// binary is the path of lostreply, set by TestMain.
var binary string

// programs are the packages that TestMain builds: lostreply, and the workers of the scripts.
var programs = []string{
	"lostreply/cmd/lostreply",
	"./testdata/programs/probe",
	"./testdata/programs/poller",
	"./testdata/programs/hooks",
	"./testdata/programs/listener",
	"./testdata/programs/vandal",
	"./testdata/programs/timers",
	"./testdata/programs/rounds",
}

// installed hides the optional programs that a test has not declared. TestMain sets it.
var installed *testinput.Machine

func TestMain(m *testing.M) {
	sandbox.Main()
	machineMain()
	flag.Parse()
	// A test waits while it starts and ends. More at once would only starve them, until a deadline in real time passes.
	err := flag.Set("test.parallel", strconv.Itoa(2*runtime.GOMAXPROCS(0)))
	if err != nil {
		panic(err)
	}
	status, err := buildAndRun(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		status = 1
	}
	os.Exit(status)
}

// hasRaceDetector reports whether this is `go test -race`, which does not reach the programs that a test builds.
func hasRaceDetector() bool {
	info, _ := debug.ReadBuildInfo()
	return slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

func buildAndRun(m *testing.M) (status int, err error) {
	folder, err := os.MkdirTemp("", "lostreply-selftest-")
	if err != nil {
		return 0, fmt.Errorf("make a folder for the command: %w", err)
	}
	defer os.RemoveAll(folder)
	binary = filepath.Join(folder, "lostreply")
	build := exec.Command("go", append([]string{"build", "-ldflags=-w", "-o", folder + "/"}, programs...)...)
	output, err := build.CombinedOutput()
	if err == nil && hasRaceDetector() { // the workers don't need it
		output, err = exec.Command("go", "build", "-race", "-o", binary, programs[0]).CombinedOutput()
		err = errors.Join(err, os.Setenv("GORACE", "halt_on_error=1")) // or a script that expects status 1 would still get it
	}
	if err != nil {
		return 0, fmt.Errorf("build the command: %w\n%s", err, output)
	}
	// The scenarios' workers are in the same folder.
	path := folder + string(os.PathListSeparator) + os.Getenv("PATH")
	if err := os.Setenv("PATH", path); err != nil {
		return 0, err
	}
	links, err := os.MkdirTemp("", "lostreply-selftest-")
	if err != nil {
		return 0, fmt.Errorf("make a folder for the machine's programs: %w", err)
	}
	defer os.RemoveAll(links)
	if installed, err = testinput.NewMachine(links); err != nil {
		return 0, fmt.Errorf("hide the optional programs: %w", err)
	}
	return m.Run(), nil
}
