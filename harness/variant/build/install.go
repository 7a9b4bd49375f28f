package build

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"lostreply/harness/cache"
	"lostreply/harness/clock"
)

// Installer installs npm packages. Any number of Installers may share a CacheDir, even in several processes:
// nothing changes in a folder that Install has returned.
type Installer struct {
	// CacheDir is the folder for the packages. Installer makes it if it is missing.
	CacheDir string
	// Log gets a line for each installation. It may be nil.
	Log func(line string)
}

// Install returns a folder whose node_modules holds the packages. They are given by name and exact version; npm
// chooses the versions of their own dependencies. Install returns Unmet if there is no npm, or if npm can't
// reach its registry.
func (i *Installer) Install(ctx context.Context, packages map[string]string) (string, error) {
	cacheDir, err := filepath.Abs(i.CacheDir)
	if err != nil {
		return "", fmt.Errorf("locate the cache %s: %w", i.CacheDir, err)
	}
	key := installKey(packages)
	folder := filepath.Join(cacheDir, "npm", key)
	if cache.Touch(folder) {
		return folder, nil
	}
	for _, name := range []string{"npm", "locks", "scratch"} {
		if err := os.MkdirAll(filepath.Join(cacheDir, name), 0o755); err != nil {
			return "", fmt.Errorf("create the package cache: %w", err)
		}
	}
	unlock, err := cache.Lock(ctx, filepath.Join(cacheDir, "locks", key))
	if err != nil {
		return "", err
	}
	defer unlock()
	if cache.Touch(folder) { // another process may have installed them
		return folder, nil
	}
	return folder, i.installInto(ctx, filepath.Join(cacheDir, "scratch"), folder, packages)
}

// installInto installs the packages into a temporary folder, and then renames it.
func (i *Installer) installInto(ctx context.Context, scratch, folder string, packages map[string]string) (err error) {
	started := clock.Now()
	tempDir, err := os.MkdirTemp(scratch, "npm-")
	if err != nil {
		return fmt.Errorf("install packages: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tempDir)) }()
	manifest, err := json.MarshalIndent(map[string]any{
		"name": "installed", "private": true, "dependencies": packages,
	}, "", "  ")
	if err != nil {
		return fmt.Errorf("install packages: %w", err)
	}
	if err := os.WriteFile(filepath.Join(tempDir, "package.json"), manifest, 0o644); err != nil {
		return fmt.Errorf("install packages: %w", err)
	}
	if err := npmInstall(ctx, tempDir, packages); err != nil {
		return err
	}
	if err := os.Chmod(tempDir, 0o755); err != nil {
		return fmt.Errorf("install packages: %w", err)
	}
	if err := os.Rename(tempDir, folder); err != nil {
		return fmt.Errorf("install packages: %w", err)
	}
	if i.Log != nil {
		i.Log(fmt.Sprintf("installed %s in %s", packageList(packages), clock.Since(started).Round(time.Millisecond)))
	}
	return nil
}

// installKey is a hash of the packages' names and versions.
func installKey(packages map[string]string) string {
	parts := []string{"npm"}
	for _, name := range slices.Sorted(maps.Keys(packages)) {
		parts = append(parts, name, packages[name])
	}
	return digest(parts...)
}
