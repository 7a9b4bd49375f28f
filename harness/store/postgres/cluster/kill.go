package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"lostreply/harness/clock"
	"lostreply/harness/sandbox/process"
)

// serverProcesses returns the pids of the server on a data directory. It takes each process that runsIn finds. But
// runsIn misses dying backends, and the processes of another user. So it also takes the postmaster and the postmaster's
// children. Pass 0 if the postmaster's pid is unknown.
func serverProcesses(dataDir string, postmaster int) ([]int, error) {
	pids, err := process.All()
	return slices.DeleteFunc(pids, func(pid int) bool {
		if pid == postmaster || runsIn(pid, dataDir) {
			return false
		}
		info, _ := process.Inspect(pid)
		return postmaster == 0 || info.Parent != postmaster
	}), err
}

// runsIn reports whether a process runs postgres in this data directory, as the postmaster and all backends do.
func runsIn(pid int, dataDir string) bool {
	return process.Directory(pid) == dataDir && filepath.Base(process.Program(pid)) == "postgres"
}

// killServer kills serverProcesses until none is left, and returns their pids. A caller that passes the postmaster's
// pid must first pause the postmaster with SIGSTOP, so that it starts no more backends.
func killServer(ctx context.Context, dataDir string, postmaster int) ([]int, error) {
	var killed []int
	err := clock.Until(ctx, func(context.Context) (bool, error) {
		pids, err := serverProcesses(dataDir, postmaster)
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

// awaitGone waits until killed processes are gone, and reaps those that are children of this process (see startIn). A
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
