package database

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/gofrs/flock"
	"golang.org/x/sys/unix"

	"lostreply/harness/cache"
)

const (
	// socketPathLimit is the longest path of a Unix socket, in bytes: sun_path, less its final NUL.
	socketPathLimit = len(syscall.RawSockaddrUnix{}.Path) - 1
	runPrefix       = "pg-"
	socketName      = ".s.PGSQL.5432"
)

// runDir is the directory of one server. Its lock is held while this process runs.
type runDir struct {
	path string
	lock *flock.Flock
}

// runDirAt uses the directory itself as the lock. A lock file in it could be removed before the rest, and then
// SweepStale would treat the directory as that of a dead run.
func runDirAt(path string) runDir {
	return runDir{path: path, lock: flock.New(path, flock.SetFlag(os.O_RDONLY))}
}

func (dir runDir) data() string    { return filepath.Join(dir.path, "data") }
func (dir runDir) sockets() string { return filepath.Join(dir.path, "s") }
func (dir runDir) log() string     { return filepath.Join(dir.path, "server.log") }

// runsName is the name of this user's folder for runs.
func runsName() string { return fmt.Sprintf("lostreply-%d", os.Geteuid()) }

// RunBase is the folder in which servers get their directories. It is in memory if /dev/shm has room, and otherwise
// with the temporary files. RunBase creates the folder if it is missing. Only this user can write to it.
func RunBase() (string, error) {
	var errs []error
	for _, parent := range []string{"/dev/shm", os.TempDir(), "/tmp"} {
		if parent == "/dev/shm" && !isTmpfsWithSpace(parent) {
			continue
		}
		if resolved, err := filepath.EvalSymlinks(parent); err == nil {
			parent = resolved // isMember compares with the path that the kernel reports
		}
		base := filepath.Join(parent, runsName())
		longest := filepath.Join(base, runPrefix+"4294967295", "s", socketName)
		if len(longest) > socketPathLimit {
			errs = append(errs, fmt.Errorf("%s: a socket's path there would have more than"+
				" %d bytes", base, socketPathLimit))
			continue
		}
		// Other users may enter the folder, but not list it: PostgreSQL may run as one of them (see identity).
		err := cache.PrivateFolder(base, 0o711)
		if err == nil {
			return base, nil
		}
		errs = append(errs, err)
	}
	return "", fmt.Errorf("no folder for the run's data: %w; make /dev/shm or /tmp writable",
		errors.Join(errs...))
}

// newRunDir makes and locks a directory. The lock of the base keeps SweepStale away until the directory is locked.
func newRunDir(ctx context.Context, base string) (runDir, error) {
	unlock, err := lockBase(ctx, base)
	if err != nil {
		return runDir{}, err
	}
	defer unlock()
	path, err := os.MkdirTemp(base, runPrefix)
	if err != nil {
		return runDir{}, fmt.Errorf("make a run directory: %w", err)
	}
	dir := runDirAt(path)
	held, err := dir.lock.TryLock()
	if err == nil && !held {
		err = errors.New("it is locked")
	}
	if err == nil {
		err = errors.Join(os.Chmod(path, 0o711), os.Mkdir(dir.sockets(), 0o700))
	}
	if err != nil {
		return runDir{}, fmt.Errorf("lock the run directory %s: %w", path, err)
	}
	return dir, nil
}

// remove deletes the directory, and then frees its lock. The order matters: SweepStale treats an unlocked
// directory as that of a dead run.
func (dir runDir) remove() error {
	err := errors.Join(removeSharedMemory(dir.data()), os.RemoveAll(dir.path))
	return errors.Join(err, dir.lock.Unlock())
}

func lockBase(ctx context.Context, base string) (unlock func(), err error) {
	return cache.Lock(ctx, filepath.Join(base, "lock"))
}

// SweepStale cleans up after runs that were killed: it ends their servers and removes the directories. It
// returns a line about each directory. A directory belongs to a dead run if nobody holds its lock.
func SweepStale(ctx context.Context, base string) ([]string, error) {
	unlock, err := lockBase(ctx, base)
	if err != nil {
		return nil, err
	}
	defer unlock()
	paths, err := filepath.Glob(filepath.Join(base, runPrefix+"*"))
	var swept []string
	for _, path := range paths {
		line, sweepErr := sweepRun(ctx, path)
		if line != "" {
			swept = append(swept, line)
		}
		err = errors.Join(err, sweepErr)
	}
	return swept, err
}

// sweepRun returns a line about what it did. The line is empty if the run is alive, or has just ended.
func sweepRun(ctx context.Context, path string) (string, error) {
	dir := runDirAt(path)
	locked, err := dir.lock.TryLock()
	if _, statErr := os.Stat(path); errors.Is(statErr, os.ErrNotExist) {
		return "", dir.lock.Unlock() // the run has just removed its directory
	}
	if err != nil {
		return "", fmt.Errorf("inspect the left-over run %s: %w", path, err)
	}
	if !locked {
		return "", nil
	}
	killed, err := killMembers(ctx, dir.data(), 0)
	if err == nil {
		err = awaitGone(ctx, slices.Clone(killed))
	}
	if err != nil {
		return "", errors.Join(fmt.Errorf("end the left-over server of %s: %w", path, err),
			dir.lock.Unlock())
	}
	if err := dir.remove(); err != nil {
		return "", fmt.Errorf("remove the left-over run %s: %w", path, err)
	}
	return fmt.Sprintf("swept %s (%d processes killed)", path, len(killed)), nil
}

// minFreeBytes is how many bytes must be free in memory for a run. A server takes 30 MB, and each database 8 MB.
const minFreeBytes = 1 << 30

// isTmpfsWithSpace reports whether a path is in a memory file system that has enough room for a run.
func isTmpfsWithSpace(path string) bool {
	var stat unix.Statfs_t
	if err := unix.Statfs(path, &stat); err != nil {
		return false
	}
	return stat.Type == unix.TMPFS_MAGIC && int64(stat.Bavail)*stat.Bsize >= minFreeBytes
}
