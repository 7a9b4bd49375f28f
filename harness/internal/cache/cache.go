// Package cache manages the on-disk cache of expensive artifacts: PostgreSQL binaries, initialized data directories,
// built programs and installed packages. Each is an entry at the path KIND/NAME. Other packages create and use the
// entries. This package enforces the cache's permissions and size limits.
package cache

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/gofrs/flock"
	"golang.org/x/sys/unix"

	"lostreply/harness/realtime"
)

// Images is the cache subdirectory for unpacked container images.
const Images = "images"

// The size limits for images and for all other entries. They are enforced when the last process releases the cache.
const maxImageBytes, maxBytes = 20 << 30, 2 << 30

// DefaultDir returns the path of the cache: in the user's cache directory or, if there is none (no HOME), in the
// temporary directory.
func DefaultDir() string {
	if dir, err := os.UserCacheDir(); err == nil {
		return filepath.Join(dir, "lostreply")
	}
	return filepath.Join(os.TempDir(), fmt.Sprintf("lostreply-cache-%d", os.Geteuid()))
}

// Use creates the cache if it is missing. Nothing is removed from the cache until release is called, or this process
// ends. When the last process releases the cache, it removes old entries down to 2 GiB, and images down to 20 GiB.
func Use(folder string) (release func() error, err error) {
	err = os.MkdirAll(filepath.Dir(folder), 0o700)
	if err == nil {
		err = MakePrivateDir(folder, 0o700) // lostreply executes files from it, so no other user may write there
	}
	if err == nil {
		err = checkWritable(folder)
	}
	if err != nil {
		return nil, fmt.Errorf("create the cache: %w; set XDG_CACHE_HOME to another folder", err)
	}
	lock := flock.New(folder, flock.SetFlag(os.O_RDONLY))
	if err := lock.RLock(); err != nil { // it waits while another process removes entries
		return nil, fmt.Errorf("lock the cache %s: %w", folder, err)
	}
	return func() error {
		err := lock.Unlock()
		isLast, lockErr := lock.TryLock()
		if isLast {
			err = errors.Join(err, prune(folder), lock.Unlock())
		}
		if err = errors.Join(err, lockErr); err != nil {
			return fmt.Errorf("prune the cache %s: %w", folder, err)
		}
		return nil
	}, nil
}

// checkWritable returns an error if the cache or one of its sections is read-only, as after a run with sudo.
func checkWritable(folder string) error {
	sections, err := os.ReadDir(folder)
	paths := []string{folder}
	for _, each := range sections {
		paths = append(paths, filepath.Join(folder, each.Name()))
	}
	for _, path := range paths {
		if err := unix.Access(path, unix.W_OK); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return &fs.PathError{Op: "write to", Path: path, Err: err}
		}
	}
	return err
}

// MakePrivateDir creates a directory. If the directory exists, MakePrivateDir checks that only this user can write to
// it: in a place like /tmp, somebody else may have created it first.
func MakePrivateDir(path string, mode os.FileMode) error {
	if err := os.Mkdir(path, mode); err != nil && !errors.Is(err, os.ErrExist) {
		return err
	}
	info, err := os.Lstat(path)
	if err != nil {
		return err
	}
	owner := info.Sys().(*syscall.Stat_t).Uid
	if !info.IsDir() || int(owner) != os.Geteuid() || info.Mode().Perm()&0o022 != 0 {
		return fmt.Errorf("%s exists, but is not a folder that only uid %d can write", path, os.Geteuid())
	}
	return nil
}

// Touch marks an entry as used now. It returns false if the entry does not exist.
func Touch(entry string) bool {
	now := realtime.Now()
	return os.Chtimes(entry, now, now) == nil
}

// prune removes the least recently used cache entries until the images fit into maxImageBytes and the rest into
// maxBytes.
func prune(folder string) error {
	// Each entry is moved here before it is deleted, so that no process sees a partial entry.
	trash := filepath.Join(folder, "removed")
	if err := os.RemoveAll(trash); err != nil {
		return err
	}
	entries, err := filepath.Glob(filepath.Join(folder, "*", "*"))
	if err != nil {
		return err
	}
	lastUsed := map[string]time.Time{}
	for _, entry := range entries {
		info, err := os.Lstat(entry)
		if err != nil {
			return err
		}
		lastUsed[entry] = info.ModTime()
	}
	slices.SortFunc(entries, func(a, b string) int {
		return cmp.Or(lastUsed[b].Compare(lastUsed[a]), cmp.Compare(a, b))
	})
	var leftForImages, leftForOthers int64 = maxImageBytes, maxBytes
	for _, entry := range entries {
		bytes, err := size(entry)
		if err != nil {
			return err
		}
		left := &leftForOthers
		if filepath.Base(filepath.Dir(entry)) == Images {
			left = &leftForImages
		}
		*left -= bytes
		if *left >= 0 {
			continue
		}
		if err := errors.Join(os.Rename(entry, trash), os.RemoveAll(trash)); err != nil {
			return err
		}
	}
	return nil
}

// sizeFile is the name of the file in a cache entry that stores the entry's size in bytes: see RecordSize.
const sizeFile = "size"

// RecordSize stores the size of an immutable entry, so that pruning does not have to walk its files.
func RecordSize(entry string) error {
	bytes, err := size(entry)
	return errors.Join(err, os.WriteFile(filepath.Join(entry, sizeFile), fmt.Append(nil, bytes), 0o600))
}

// size is the size of a file, or of all files in a directory, in bytes.
func size(path string) (total int64, err error) {
	if noted, err := os.ReadFile(filepath.Join(path, sizeFile)); err == nil {
		if total, err := strconv.ParseInt(string(noted), 10, 64); err == nil {
			return total, nil
		}
	}
	err = filepath.WalkDir(path, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		info, err := entry.Info()
		if err == nil {
			total += info.Size()
		}
		return err
	})
	return total, err
}

// Lock waits until no other process holds the lock file at path, and takes it. The lock ends with unlock, or
// with this process.
func Lock(ctx context.Context, path string) (unlock func(), err error) {
	lock := flock.New(path)
	err = realtime.Until(ctx, func(context.Context) (bool, error) { return lock.TryLock() })
	if err != nil {
		return nil, fmt.Errorf("lock %s: %w", path, err)
	}
	return func() { _ = lock.Unlock() }, nil
}
