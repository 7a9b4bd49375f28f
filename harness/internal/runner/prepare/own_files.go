package prepare

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/internal/input"
	"lostreply/harness/internal/known"
	"lostreply/harness/scenario"
)

// ownPaths tells lostreply's own files from those of a project. Its paths are absolute, and without symlinks.
type ownPaths struct {
	tests   string   // the directory of system.yaml
	outputs []string // the cache and the output directory, which need not exist yet
	sources []string // see sourcesOf
}

func (shared *Shared) ownPathsOf(system *scenario.System) ownPaths {
	own := ownPaths{tests: resolvedOnceCreated(filepath.Dir(system.File))}
	for _, dir := range []string{shared.cache, shared.options.Out} {
		if dir != "" {
			own.outputs = append(own.outputs, resolvedOnceCreated(dir))
		}
	}
	for _, source := range sourcesOf(system) {
		own.sources = append(own.sources, resolvedOnceCreated(source))
	}
	return own
}

// resolvedOnceCreated is like resolved, but also accepts a path that does not exist yet.
func resolvedOnceCreated(path string) string {
	path, _ = filepath.Abs(path)
	if existing := resolved(path); existing != "" {
		return existing
	}
	return filepath.Join(resolvedOnceCreated(filepath.Dir(path)), filepath.Base(path))
}

// isWithin reports whether path is dir, or below it.
func isWithin(path, dir string) bool { return strings.HasPrefix(path+"/", dir+"/") }

// isReserved reports whether all of a directory is lostreply's. That is not so if the output goes to the project
// itself.
func (own ownPaths) isReserved(dir string) bool {
	return slices.Contains(own.outputs, dir) &&
		!slices.ContainsFunc(own.sources, func(source string) bool { return isWithin(source, dir) })
}

// ownFiles matches the names of lostreply's files, apart from scenarios and results.
var ownFiles = regexp.MustCompile(
	`^(system\.yaml|report\.(html|json|txt)|junit\.xml|\.gitignore|run-shard-\d+-of-\d+\.json)$`)

// scenarioKey matches the key that every scenario has.
var scenarioKey = regexp.MustCompile(`(?m)^scenario:`)

// has reports whether only lostreply reads or writes a file, or all that a directory contains. A user may keep other
// files next to them, such as a seed file for the setup.
func (own ownPaths) has(path string, entry fs.DirEntry) bool {
	dir := filepath.Dir(path)
	switch {
	case entry.IsDir():
		return own.isReserved(path) || own.hasAllIn(path)
	case !entry.Type().IsRegular():
		return false
	case ownFiles.MatchString(entry.Name()):
		return dir == own.tests || slices.Contains(own.outputs, dir)
	case filepath.Ext(path) == known.Extension && isWithin(dir, own.tests):
		return true
	case filepath.Ext(path) == ".yaml" && dir == own.tests:
		text, _ := input.ReadFile(path) // an unreadable file counts as the user's
		return scenarioKey.Match(text)
	}
	return filepath.Ext(path) == ".json" && isResult(path)
}

// hasAllIn reports whether a directory exists only for lostreply's output.
func (own ownPaths) hasAllIn(dir string) bool {
	entries, _ := os.ReadDir(dir)
	if len(entries) == 0 {
		return slices.ContainsFunc(own.outputs, func(output string) bool { return isWithin(output, dir) })
	}
	isUsers := func(each fs.DirEntry) bool { return !own.has(filepath.Join(dir, each.Name()), each) }
	isSource := func(source string) bool { return isWithin(source, dir) }
	return !slices.ContainsFunc(own.sources, isSource) && !slices.ContainsFunc(entries, isUsers)
}

// resultStart matches the beginning of a report.Result as --out saves it.
var resultStart = regexp.MustCompile(`^\{\n  "scenario": ".*",\n  "title": ".*",\n  "system": "`)

// isResult recognizes a saved result by its content, as an earlier command may have had another output directory.
func isResult(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	start, _ := io.ReadAll(io.LimitReader(file, 4<<10))
	return resultStart.Match(start)
}

// listings returns the listing of each directory of the project in which lostreply may add or remove entries, so that
// its timestamp says nothing. `init` even removes its directory after a failure, and later recreates it.
func (own ownPaths) listings() map[string]string {
	listings := map[string]string{}
	for _, dir := range append([]string{own.tests}, own.outputs...) {
		isWatched := func(source string) bool { return isWithin(dir, source) }
		for ; listings[dir] == "" && slices.ContainsFunc(own.sources, isWatched); dir = filepath.Dir(dir) {
			listings[dir] = own.listing(dir)
		}
	}
	return listings
}

// listing returns a hash of the names in a directory, without lostreply's own.
func (own ownPaths) listing(dir string) string {
	entries, _ := os.ReadDir(dir) // a missing or unreadable directory counts as empty
	hash := sha256.New()
	for _, each := range entries {
		if !own.has(filepath.Join(dir, each.Name()), each) {
			fmt.Fprint(hash, each.Name(), "/")
		}
	}
	return fmt.Sprintf("%x", hash.Sum(nil))
}
