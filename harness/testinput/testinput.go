// Package testinput tells Go's test cache what a test depends on that runs programs: the cache
// notes the files that the test's own process opens, and knows nothing of those of its children.
// It also tells how much a test is to try.
package testinput

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Look opens every file below a folder, but for those of hidden folders and of installed packages,
// so that a change of one is a reason to run the test again. The cache takes note from
// testing.M.Run on, and of files in the test's own module: others would be looked at in vain.
func Look(folder string) error {
	err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist) && path != folder: // a worker's, and gone by now
			return nil
		case errors.Is(err, fs.ErrPermission) && path != folder: // nor can its programs read it
			return fs.SkipDir
		case err != nil:
			return err
		case entry.IsDir():
			if path != folder && passedOver(entry.Name()) {
				return fs.SkipDir
			}
			return nil
		case !entry.Type().IsRegular(): // opening a pipe would wait for who writes to it
			_, _ = os.Stat(path) // that it was looked at is all that matters
			return nil
		}
		if file, err := os.Open(path); err == nil {
			return file.Close()
		}
		return nil // that it can't be opened is noted too
	})
	if err != nil {
		return fmt.Errorf("inspect the files of %s: %w", folder, err)
	}
	return nil
}

func passedOver(folder string) bool {
	return strings.HasPrefix(folder, ".") || folder == "node_modules"
}

// Long tells whether long campaigns were asked for: LOSTREPLY_TEST=long go test ./...
func Long() bool { return os.Getenv("LOSTREPLY_TEST") == "long" }

// Rounds is how often a test tries something: as usual, or in a long campaign.
func Rounds(usual, long int) int {
	if Long() {
		return long
	}
	return usual
}
