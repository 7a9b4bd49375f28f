package saved

import (
	"path/filepath"

	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/runs"
)

// DryRun is what `try --dry-run` leaves for the next session. It has its own cache, so that `judge` and `accept` still
// work on the last real session.
type DryRun struct {
	Stamp    Stamp
	Runs     *baseline.DryRun
	Answered []string // keys of the --answer stubs that matched a call
	System   string   // see project.System.Description
	Path     string   `json:"-"` // the directory of the cache
}

func dryRunKey(dir string) string { return filepath.Join(dir, "dry run") }

// Save replaces the saved dry run of an output directory, and sets d.Path.
func (d *DryRun) Save(dir string) error {
	if err := RemoveDryRun(dir); err != nil {
		return err
	}
	cached, err := runs.NewCache(dryRunKey(dir), 0)
	if err != nil {
		return err
	}
	d.Path = cached.Path()
	return cached.Write(indexFile, d)
}

// LoadDryRun returns the saved dry run of an output directory, or nil if there is none or it is damaged.
func LoadDryRun(dir string) *DryRun {
	cached, err := runs.CacheAt(dryRunKey(dir), 0)
	d := &DryRun{Path: cached.Path()}
	if err != nil || cached.Read(indexFile, d) != nil {
		return nil
	}
	return d
}

// RemoveDryRun deletes the saved dry run of an output directory, if there is one.
func RemoveDryRun(dir string) error { return runs.RemoveCaches(dryRunKey(dir)) }
