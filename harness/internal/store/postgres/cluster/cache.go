package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"lostreply/harness/internal/cache"
)

// partialPrefix begins the name of a directory in the cache that is not complete. Such a directory is used only under
// the cache's lock. So a process that has just got the lock may remove all of them.
const partialPrefix = "partial-"

func cacheFolder(cacheDir string) string { return filepath.Join(cacheDir, "postgres") }

func cachedBinaries(options Options, src source) string {
	return filepath.Join(cacheFolder(options.CacheDir), options.release()+"-"+src.key)
}

// lockCache waits until no other process fills the cache, and removes the partial directories of killed processes.
func lockCache(ctx context.Context, cacheDir string) (unlock func(), err error) {
	folder := cacheFolder(cacheDir)
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return nil, fmt.Errorf("create the PostgreSQL cache: %w", err)
	}
	unlock, err = cache.Lock(ctx, filepath.Join(folder, "lock"))
	if err != nil {
		return nil, err
	}
	partial, err := filepath.Glob(filepath.Join(folder, partialPrefix+"*"))
	for _, path := range partial {
		err = errors.Join(err, os.RemoveAll(path))
	}
	if err != nil {
		unlock()
		return nil, fmt.Errorf("clear what an interrupted run left in the cache: %w", err)
	}
	return unlock, nil
}

// fromCache returns the cached PostgreSQL binaries of the first source that has a working copy in the cache.
func fromCache(ctx context.Context, options Options, sources []source) (Binaries, bool) {
	for _, candidate := range sources {
		if candidate.key == "" {
			continue
		}
		folder := cachedBinaries(options, candidate)
		if !cache.IsIntact(folder) {
			continue
		}
		if binaries, err := probe(ctx, filepath.Join(folder, "bin")); err == nil {
			binaries.source = candidate.name + ", cached"
			binaries.options, binaries.entry = options, folder
			options.Log("postgres: " + describe(binaries))
			return binaries, true
		}
	}
	return Binaries{}, false
}

// obtain fetches PostgreSQL binaries from src, checks that they run, and then moves them into the cache unless src.key
// is empty. The caller must hold the cache lock.
func obtain(ctx context.Context, options Options, src source) (Binaries, error) {
	partial, err := os.MkdirTemp(cacheFolder(options.CacheDir), partialPrefix)
	if err != nil {
		return Binaries{}, fmt.Errorf("create a directory in the cache: %w", err)
	}
	dir, err := src.find(ctx, partial)
	if err != nil {
		_ = os.RemoveAll(partial) // if that fails, the next lockCache does it
		return Binaries{}, err
	}
	binaries, err := probe(ctx, dir)
	if err == nil && src.key != "" {
		final := cachedBinaries(options, src)
		err = replace(filepath.Dir(dir), final)
		binaries.dir, binaries.entry = filepath.Join(final, "bin"), final
	}
	binaries.source, binaries.options = src.name, options
	return binaries, cmp.Or(err, os.RemoveAll(partial))
}

// replace moves a finished directory to its final name, and removes what was there.
func replace(finished, final string) error {
	if err := os.Chmod(finished, 0o755); err != nil {
		return err
	}
	if err := os.RemoveAll(final); err != nil {
		return err
	}
	return cache.Publish(finished, final)
}
