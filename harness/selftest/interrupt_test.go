package selftest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"lostreply/harness/realtime"
)

// waiting is a lostreply process whose last scenario waits for a worker that never exits.
type waiting struct {
	*exec.Cmd
	mark   string // an argument of its worker, unique to the test
	folder string // its server's data directory
	stdout watched
	stderr watched
}

// watched is a buffer that is safe for concurrent use.
type watched struct {
	mutex sync.Mutex
	text  bytes.Buffer
}

func (w *watched) Write(bytes []byte) (int, error) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return w.text.Write(bytes)
}

func (w *watched) String() string {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return w.text.String()
}

// startWaiting runs lostreply, with extra arguments, on a system with a database and two scenarios. It returns once the
// first is reported and the second is blocked.
func startWaiting(t *testing.T, arguments ...string) *waiting {
	t.Helper()
	return startWaitingWith(t, nil, arguments...)
}

// startWaitingWith is startWaiting with extra environment variables.
func startWaitingWith(t *testing.T, environment []string, arguments ...string) *waiting {
	t.Helper()
	folder := t.TempDir()
	mark := strings.ReplaceAll(strings.TrimPrefix(folder, os.TempDir()), "/", "-")
	write(t, filepath.Join(folder, "schema.sql"), "create table letter (id int);")
	write(t, filepath.Join(folder, "system.yaml"), fmt.Sprintf(`system: waiting
safe_without_sandbox: true
databases: {main: {schema: schema.sql}}
programs:
  # A busy worker stops the clock. The wait for an idle one would use up its two hours within seconds.
  stay: {command: [sh, -c, "echo up; tail -f /dev/null & while :; do :; done", %q], databases: []}
facts:
  letters: {sql: "select id from letter"}
`, mark))
	write(t, filepath.Join(folder, "a.yaml"), `scenario: a
title: it is done
system: waiting
steps:
  - sql: {run: "insert into letter values (1)"}
  - check: {fact: letters, column: [1]}
`)
	write(t, filepath.Join(folder, "b.yaml"), `scenario: b
title: it waits for ever
system: waiting
deadline: 10m
steps:
  - start: {program: stay}
  - wait: {worker: stay, line: up}
  - wait: {worker: stay}
  - check: {fact: letters, count: 1}
`)
	w := &waiting{mark: mark, folder: folder}
	w.Cmd = command(context.WithoutCancel(t.Context()),
		append([]string{"run", "--parallel", "1", folder}, arguments...)...)
	w.Env = append(w.Env, environment...)
	w.Cmd.Stdout, w.Cmd.Stderr = &w.stdout, &w.stderr
	if err := w.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = w.Process.Kill() })
	until(t, "the second scenario waits", func() bool {
		return strings.Contains(w.stdout.String(), "CASE a") && len(processesWith(t, mark)) > 0
	})
	return w
}

// until polls a condition.
func until(t *testing.T, what string, condition func() bool) {
	t.Helper()
	ctx, cancel := realtime.WithDeadline(t.Context(), patience)
	defer cancel()
	err := realtime.Until(ctx, func(context.Context) (bool, error) { return condition(), nil })
	if err != nil {
		t.Fatalf("wait until %s: %v", what, err)
	}
}

// processesWith lists the processes whose command line contains text.
func processesWith(t *testing.T, text string) []string {
	t.Helper()
	files, err := filepath.Glob("/proc/[0-9]*/cmdline")
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	for _, file := range files {
		line, err := os.ReadFile(file)
		if err == nil && bytes.Contains(line, []byte(text)) {
			found = append(found, string(bytes.ReplaceAll(line, []byte{0}, []byte{' '})))
		}
	}
	return found
}

// runFolder finds the server's data directory from its command line.
func (w *waiting) runFolder(t *testing.T) string {
	t.Helper()
	for _, pid := range descendants(t, w.Process.Pid) {
		line, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
		words := strings.Split(string(line), "\x00")
		for i, word := range words {
			if word == "-D" && i+1 < len(words) {
				return filepath.Dir(words[i+1])
			}
		}
	}
	t.Fatalf("no postgres below process %d", w.Process.Pid)
	return ""
}

func descendants(t *testing.T, root int) []int {
	t.Helper()
	files, err := filepath.Glob("/proc/[0-9]*/stat")
	if err != nil {
		t.Fatal(err)
	}
	children := map[int][]int{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			continue
		}
		pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
		_, rest, _ := strings.Cut(string(text), ") ")
		if fields := strings.Fields(rest); len(fields) > 1 {
			parent, _ := strconv.Atoi(fields[1])
			children[parent] = append(children[parent], pid)
		}
	}
	found := []int{}
	for next := []int{root}; len(next) > 0; next = next[1:] {
		found = append(found, children[next[0]]...)
		next = append(next, children[next[0]]...)
	}
	return found
}

// expectGone checks that a run left no process or directory behind.
func (w *waiting) expectGone(t *testing.T, runFolder string) {
	t.Helper()
	until(t, "its worker is gone", func() bool { return len(processesWith(t, w.mark)) == 0 })
	until(t, "its server is gone", func() bool { return len(processesWith(t, runFolder)) == 0 })
	until(t, "its directory is gone", func() bool {
		_, err := os.Stat(runFolder)
		return errors.Is(err, os.ErrNotExist)
	})
}

// After Ctrl-C, lostreply reports the results so far, prints the summary last, and cleans up.
func TestInterrupt(t *testing.T) {
	t.Parallel()
	w := startWaiting(t)
	runFolder := w.runFolder(t)
	if err := w.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	_ = w.Wait()
	o := outcome{
		arguments: w.Args[1:], stdout: w.stdout.String(), stderr: w.stderr.String(),
		status: w.ProcessState.ExitCode(),
	}
	o.expectStatus(t, 130)
	for _, want := range []string{
		"CASE a :: it is done\n", "note 1 of 2 scenarios did not run\n",
		"SUMMARY passed=1 failed=0 not_run=1\n", "interrupted: interrupt signal received\n",
	} {
		if !strings.Contains(o.stdout+o.stderr, want) {
			t.Errorf("it does not say %q:\n%s", want, o)
		}
	}
	if processes := processesWith(t, w.mark); len(processes) > 0 {
		t.Errorf("its worker lives on: %v", processes)
	}
	if _, err := os.Stat(runFolder); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("%s is left behind (%v)", runFolder, err)
	}
	w.expectGone(t, runFolder)
}

// If lostreply itself is killed, the keeper must clean up.
func TestCleanupAfterLostreplyIsKilled(t *testing.T) {
	t.Parallel()
	w := startWaiting(t)
	runFolder := w.runFolder(t)
	if err := w.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = w.Wait()
	until(t, "its worker is gone", func() bool { return len(processesWith(t, w.mark)) == 0 })
	until(t, "its server is gone", func() bool { return len(processesWith(t, runFolder)) == 0 })
	call(t, "run", w.folder, "--run", "^a$").expectStatus(t, 0)
	w.expectGone(t, runFolder)
}

func TestBuildDiesWithLostreply(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	endless := filepath.Join(folder, "endless") // nobody ever writes to it
	script := []byte("#!/bin/sh\nexec cat " + endless + "\n")
	err := errors.Join(syscall.Mkfifo(endless, 0o600),
		os.WriteFile(filepath.Join(folder, "go"), script, 0o755))
	if err != nil {
		t.Fatal(err)
	}
	harness := command(t.Context(), "run", filepath.Join(unpack(t, "check-coverage"), "heavy.yaml"))
	harness.Env = append(harness.Env, "PATH="+folder+":"+os.Getenv("PATH"), "XDG_CACHE_HOME="+folder)
	if err := harness.Start(); err != nil {
		t.Fatal(err)
	}
	until(t, "it builds", func() bool { return len(processesWith(t, endless)) > 0 })
	_ = harness.Process.Kill()
	_ = harness.Wait()
	until(t, "the toolchain is gone", func() bool { return len(processesWith(t, endless)) == 0 })
}

// Two concurrent runs from one checkout must not interfere.
func TestTwoRunsSideBySide(t *testing.T) {
	t.Parallel()
	first, second := startWaiting(t), startWaiting(t)
	if a, b := first.runFolder(t), second.runFolder(t); a == b {
		t.Errorf("both keep their data in %s", a)
	}
	for _, w := range []*waiting{first, second} {
		runFolder := w.runFolder(t)
		if err := w.Process.Signal(syscall.SIGINT); err != nil {
			t.Fatal(err)
		}
		_ = w.Wait()
		if status := w.ProcessState.ExitCode(); status != 130 {
			t.Errorf("exit status %d, want 130\n%s%s", status, w.stdout.String(), w.stderr.String())
		}
		w.expectGone(t, runFolder)
	}
}

// An interrupted init leaves system.yaml and the scenarios as they were, although its flags differ from them.
func TestInterruptKeepsUsersFiles(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	files := map[string]string{
		"system.yaml": "system: mine # a comment\nprograms: {worker: {command: [sh]}}\n",
		"job-search.yaml": "scenario: job-search\ntitle: t\nsystem: mine\nsteps: [{run: {program: worker}}]\n" +
			"expect: [{check: {file: out, count: 0}}]\n",
	}
	if err := os.Mkdir(filepath.Join(folder, defaultOut), 0o755); err != nil {
		t.Fatal(err)
	}
	for file, text := range files {
		write(t, filepath.Join(folder, defaultOut, file), text)
	}
	busy := filepath.Join(folder, "busy.sh")
	write(t, busy, "while :; do :; done\n")
	cmd := command(context.WithoutCancel(t.Context()), "init", `sh "$PWD"/busy.sh`, "--job", "rush: true")
	cmd.Dir = folder
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill() })
	until(t, "the worker runs", func() bool { return len(processesWith(t, busy)) > 0 })
	if err := cmd.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	if _ = cmd.Wait(); cmd.ProcessState.ExitCode() != 130 {
		t.Errorf("exit status %d, want 130", cmd.ProcessState.ExitCode())
	}
	for file, text := range files {
		if after := readFile(t, filepath.Join(folder, defaultOut, file)); after != text {
			t.Errorf("%s has changed:\n%s", file, after)
		}
	}
}
