package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"github.com/gofrs/flock"
	"golang.org/x/sys/unix"

	"lostreply/harness/internal/cache"
)

const (
	// socketPathLimit is the longest path of a Unix socket, in bytes: sun_path, less its final NUL.
	socketPathLimit = len(syscall.RawSockaddrUnix{}.Path) - 1
	serverDirPrefix = "pg-"
)

// serverDir is the directory of one server. This process holds its lock until remove.
type serverDir struct {
	path string
	lock *flock.Flock
}

// serverDirAt returns the serverDir for path. Its flock is on the directory itself: a lock file inside could be deleted
// first during removal, which would make SweepStale treat the directory as abandoned.
func serverDirAt(path string) serverDir {
	return serverDir{path: path, lock: flock.New(path, flock.SetFlag(os.O_RDONLY))}
}

func (dir serverDir) data() string    { return filepath.Join(dir.path, "data") }
func (dir serverDir) sockets() string { return filepath.Join(dir.path, "s") }
func (dir serverDir) log() string     { return filepath.Join(dir.path, "server.log") }

// baseFolder is the directory in which servers get their directories. It is in memory if /dev/shm has room, and
// otherwise with the temporary files. baseFolder creates it if it is missing. Only this user can write to it.
func baseFolder() (string, error) {
	var errs []error
	for _, parent := range []string{"/dev/shm", os.TempDir(), "/tmp"} {
		if parent == "/dev/shm" && !isTmpfsWithSpace(parent) {
			continue
		}
		if resolved, err := filepath.EvalSymlinks(parent); err == nil {
			parent = resolved // runsIn compares with the path that the kernel reports
		}
		base := filepath.Join(parent, fmt.Sprintf("lostreply-%d", os.Geteuid()))
		longest := filepath.Join(base, serverDirPrefix+"4294967295", "s", socketName)
		if len(longest) > socketPathLimit {
			errs = append(errs,
				fmt.Errorf("%s: a socket's path there would have more than %d bytes", base, socketPathLimit))
			continue
		}
		// Other users may enter the directory, but not list it: PostgreSQL may run as one of them (see identity).
		err := cache.MakePrivateDir(base, 0o711)
		if err == nil {
			return base, nil
		}
		errs = append(errs, err)
	}
	return "", fmt.Errorf("no folder for the run's data: %w; make /dev/shm or /tmp writable", errors.Join(errs...))
}

// newServerDir creates a directory in the base directory, and locks it. Meanwhile it holds the base directory's lock,
// so that SweepStale can't remove the directory while it is still unlocked.
func newServerDir(ctx context.Context, base string) (serverDir, error) {
	unlock, err := lockBase(ctx, base)
	if err != nil {
		return serverDir{}, err
	}
	defer unlock()
	path, err := os.MkdirTemp(base, serverDirPrefix)
	if err != nil {
		return serverDir{}, fmt.Errorf("make the server's directory: %w", err)
	}
	dir := serverDirAt(path)
	held, err := dir.lock.TryLock()
	if err == nil && !held {
		err = errors.New("it is locked")
	}
	if err == nil {
		err = errors.Join(os.Chmod(path, 0o711), os.Mkdir(dir.sockets(), 0o700))
	}
	if err != nil {
		return serverDir{}, fmt.Errorf("lock the server's directory %s: %w", path, err)
	}
	return dir, nil
}

// remove deletes the directory, and then frees its lock. The order matters: SweepStale treats an unlocked
// directory as that of a dead run.
func (dir serverDir) remove() error {
	err := errors.Join(removeSharedMemory(dir.data()), os.RemoveAll(dir.path))
	return errors.Join(err, dir.lock.Unlock())
}

func lockBase(ctx context.Context, base string) (unlock func(), err error) {
	return cache.Lock(ctx, filepath.Join(base, "lock"))
}

// SweepStale cleans up after runs that were killed: it ends their servers, and removes the servers' directories.
func SweepStale(ctx context.Context) error {
	base, err := baseFolder()
	if err == nil {
		_, err = sweep(ctx, base)
	}
	return err
}

// sweep kills the abandoned servers under base and removes their directories. It returns the removed paths.
func sweep(ctx context.Context, base string) (swept []string, err error) {
	unlock, err := lockBase(ctx, base)
	if err != nil {
		return nil, err
	}
	defer unlock()
	paths, err := filepath.Glob(filepath.Join(base, serverDirPrefix+"*"))
	for _, path := range paths {
		if removed, sweepErr := sweepDir(ctx, path); sweepErr != nil {
			err = errors.Join(err, fmt.Errorf("clean up %s, which a killed run has left: %w", path, sweepErr))
		} else if removed {
			swept = append(swept, path)
		}
	}
	return swept, err
}

// sweepDir ends a server and removes its directory, unless a living run holds the directory's lock.
func sweepDir(ctx context.Context, path string) (removed bool, err error) {
	dir := serverDirAt(path)
	locked, err := dir.lock.TryLock()
	if _, statErr := os.Stat(path); errors.Is(statErr, os.ErrNotExist) {
		return false, dir.lock.Unlock() // the run has just removed its directory
	}
	if err != nil || !locked {
		return false, err
	}
	killed, err := killServer(ctx, dir.data(), 0)
	if err == nil {
		err = awaitGone(ctx, killed)
	}
	if err != nil {
		return false, errors.Join(err, dir.lock.Unlock())
	}
	return true, dir.remove()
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
