package run

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"lostreply/harness/sandbox/process"
)

// Java starts faster from an archive of its classes (https://openjdk.org/jeps/350). The sandbox keeps that between runs,
// like the caches of compilers. But Java writes it only when it exits by itself, and runs end with SIGKILL. So it takes a
// run of its own: see Fixture.WritesClassArchives.

// withClassArchive returns a program's environment with the options that write or read its archive.
func (fx *Fixture) withClassArchive(environment []string, program string) []string {
	archive := filepath.Join(os.TempDir(), "lostreply-"+program+".jsa")
	option := "-XX:ArchiveClassesAtExit="
	if !fx.WritesClassArchives {
		if _, err := fx.sandbox.Stat(archive); fx.sandbox == nil || err != nil {
			return environment
		}
		option = "-XX:SharedArchiveFile="
	}
	// The user's options come last, and so they win. A Java that can't use the archive starts without it.
	const variable = "JDK_JAVA_OPTIONS="
	options := variable + "-XX:+IgnoreUnrecognizedVMOptions -Xshare:auto -Xlog:cds*=off " + option + archive + " "
	for i, each := range environment {
		if own, found := strings.CutPrefix(each, variable); found {
			return slices.Replace(environment, i, i+1, options+own)
		}
	}
	return append(environment, options)
}

// JavaProcesses returns the ids of the workers' processes that are a Java virtual machine.
func (fx *Fixture) JavaProcesses() (pids []int) {
	for _, worker := range fx.Running() {
		pids = append(pids, worker.group.Members()...)
	}
	return slices.DeleteFunc(pids, func(pid int) bool { return filepath.Base(process.Program(pid)) != "java" })
}

// EndJava asks each of the JavaProcesses to exit, and waits for that.
func (fx *Fixture) EndJava(ctx context.Context) error {
	for _, pid := range fx.JavaProcesses() {
		_ = unix.Kill(pid, unix.SIGTERM) // it may have ended
	}
	return fx.Time.Poll(ctx, 0, func(context.Context) (bool, error) { return len(fx.JavaProcesses()) == 0, nil })
}
