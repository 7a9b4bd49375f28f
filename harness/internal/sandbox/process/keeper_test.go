package process_test

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/realtime"
)

// harnessRole makes a child test process act as lostreply. Its value is a directory: see playHarness.
const harnessRole = "TEST_HARNESS"

// playHarness starts a keeper and workers, prints the pids of their processes, and waits until it is killed.
func playHarness(directory string) {
	keeper, err := process.StartKeeper(filepath.Base(directory))
	defer runtime.KeepAlive(keeper) // a garbage collection would close its pipe, and it would kill the workers
	if err == nil {
		err = keeper.WatchDirectory(directory)
	}
	for number, script := range []string{
		`echo $$; sleep 1000 & echo $!; wait`,
		`echo $$; setsid sh -c 'echo $$; sleep 1000; :' & sleep 1000`,
		`sh -c 'echo $$; trap "" TERM HUP; while :; do sleep 0.01; done' & echo $$; exit 0`,
	} {
		var worker *process.Group
		if err == nil {
			worker, err = process.Start(context.Background(), process.Spec{Name: "worker", Path: "sh",
				Args: []string{"-c", script}, Env: process.Environment(nil),
				Marker: process.Marker(filepath.Base(directory), "w", number)})
		}
		for count := 0; count < 2 && err == nil; { // print pids as they arrive
			err = worker.WaitLine(context.Background(), realtime.Until, func(process.Line) bool {
				return len(worker.Lines()) > count
			})
			if err == nil {
				fmt.Println(worker.Lines()[count].Text)
			}
			count++
		}
	}
	if err != nil {
		fmt.Println(err)
		return
	}
	select {}
}

// lostreply is killed after printing 1, 3 or all 6 pids.
func TestWorkersDieWithLostreply(t *testing.T) {
	for _, count := range []int{1, 3, 6} {
		directory := filepath.Join(t.TempDir(), fmt.Sprintf("run-%d-%d", os.Getpid(), count))
		if err := os.MkdirAll(filepath.Join(directory, "data", "deep"), 0o755); err != nil {
			t.Fatal(err)
		}
		known := killHarness(t, directory, count)
		var left []int
		err := realtime.Until(limit(t), func(context.Context) (bool, error) {
			left = marked(t, filepath.Base(directory))
			for _, pid := range known {
				if state := stateOf(pid); state != "" && state != "Z" {
					left = append(left, pid)
				}
			}
			_, err := os.Stat(directory)
			return len(left) == 0 && os.IsNotExist(err), nil
		})
		if err != nil {
			t.Errorf("killed after %d pids: %v; %v are left", count, err, left)
		}
	}
}

// killHarness runs playHarness until it has printed count pids, kills it, and returns the pids.
func killHarness(t *testing.T, directory string, count int) (known []int) {
	t.Helper()
	harness := exec.Command("/proc/self/exe")
	harness.Env = append(os.Environ(), harnessRole+"="+directory)
	harness.Stderr = os.Stderr // for a panic
	output, err := harness.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := harness.Start(); err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(output); len(known) < count && lines.Scan(); {
		var pid int
		if _, err := fmt.Sscan(lines.Text(), &pid); err != nil {
			t.Errorf("the harness printed %q", lines.Text())
		}
		known = append(known, pid)
	}
	if err := harness.Process.Kill(); err != nil || len(known) != count {
		t.Errorf("the harness started %v; its kill: %v", known, err)
	}
	_ = harness.Wait()
	return known
}

// marked finds processes with the run's marker, without using the code under test.
func marked(t *testing.T, run string) (left []int) {
	t.Helper()
	files, err := filepath.Glob("/proc/[0-9]*/environ")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		text, _ := os.ReadFile(file)
		if strings.Contains(string(text), "LOSTREPLY_WORKER="+run+"/") {
			var pid int
			fmt.Sscanf(file, "/proc/%d/", &pid)
			left = append(left, pid)
		}
	}
	return left
}

func TestKeeperReportsLeftoversAtClose(t *testing.T) {
	spec := specOf("sh", "-c", `sleep 1004 & echo up; wait`)
	keeper, err := process.StartKeeper(runOf(spec))
	if err != nil {
		t.Fatal(err)
	}
	removed, kept := t.TempDir(), t.TempDir()
	for _, directory := range []string{removed, kept} {
		if err := keeper.WatchDirectory(directory); err != nil {
			t.Error(err)
		}
	}
	if err := keeper.ForgetDirectory(kept); err != nil {
		t.Error(err)
	}
	g := start(t, spec)
	waitLine(t, g, "up")
	left, err := keeper.Close()
	if err != nil || !strings.Contains(strings.Join(left, "|"), "sleep 1004") {
		t.Errorf("killed %q, error %v", left, err)
	}
	if got := waitEnded(t, g).String(); got != "signal KILL" {
		t.Errorf("ended with %s", got)
	}
	if _, err := os.Stat(removed); !os.IsNotExist(err) {
		t.Errorf("the run's directory is still there: %v", err)
	}
	if _, err := os.Stat(kept); err != nil {
		t.Errorf("the directory to be kept: %v", err)
	}
}
