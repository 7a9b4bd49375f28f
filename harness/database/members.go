package database

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"lostreply/harness/clock"
	"lostreply/harness/process"
)

// members returns the pids of the server on a data directory. A process belongs to the server if isMember finds it, or
// if it is the postmaster or one of its children. The latter matters for dying backends, which have no working
// directory any more, and for processes of another user. A postmaster of 0 means that it is unknown.
func members(dataDir string, postmaster int) ([]int, error) {
	pids, err := process.All()
	return slices.DeleteFunc(pids, func(pid int) bool {
		if pid == postmaster || isMember(pid, dataDir) {
			return false
		}
		info, _ := process.Inspect(pid)
		return postmaster == 0 || info.Parent != postmaster
	}), err
}

// isMember reports whether a process runs postgres in this data directory, as the postmaster and all backends do.
func isMember(pid int, dataDir string) bool {
	return process.Directory(pid) == dataDir && filepath.Base(process.Program(pid)) == "postgres"
}

// killMembers kills the server on a data directory, until no process of it is left, and returns the pids. The
// caller must have stopped the postmaster, which would start more backends; it is 0 if unknown, as in members.
func killMembers(ctx context.Context, dataDir string, postmaster int) ([]int, error) {
	var killed []int
	err := clock.Until(ctx, func(context.Context) (bool, error) {
		pids, err := members(dataDir, postmaster)
		if err != nil {
			return false, err
		}
		for _, pid := range pids {
			if !slices.Contains(killed, pid) {
				killed = append(killed, pid)
			}
			if err := syscall.Kill(pid, syscall.SIGKILL); err != nil && !errors.Is(err, syscall.ESRCH) {
				return false, fmt.Errorf("kill process %d of %s: %w", pid, dataDir, err)
			}
		}
		postmaster = 0 // it is dead, and its children have another parent now
		return len(pids) == 0, nil
	})
	return killed, err
}

// awaitGone waits until killed processes are gone, and reaps those that are children of this process (see Start). A
// zombie that is another process's child counts as gone.
func awaitGone(ctx context.Context, pids []int) error {
	return clock.Until(ctx, func(context.Context) (bool, error) {
		pids = slices.DeleteFunc(pids, func(pid int) bool {
			reaped, _ := syscall.Wait4(pid, nil, syscall.WNOHANG, nil)
			info, found := process.Inspect(pid)
			return reaped == pid || !found || info.State == 'Z' && info.Parent != os.Getpid()
		})
		return len(pids) == 0, nil
	})
}
