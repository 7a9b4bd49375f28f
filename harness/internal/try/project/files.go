package project

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/internal/input"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// Dir is the directory of a project's system.yaml, scenarios and saved tests. Files that the user created or edited
// there are never overwritten.
type Dir struct {
	path string
	// file is the path of system.yaml without symlinks, and home is its directory. That differs from path for a session
	// that writes its results elsewhere, as a shard does.
	file, home   string
	hasSavedTest bool // by this session
}

// DefaultDir is the directory that lostreply creates in a project that has none.
const DefaultDir = "lostreply-tests"

// FindDir returns the project's directory: lostreply-tests or scenarios, if it directly holds a system.yaml of
// lostreply, and otherwise DefaultDir.
func FindDir() string {
	for _, dir := range []string{DefaultDir, "scenarios"} {
		if text, _ := input.ReadFile(filepath.Join(dir, scenario.SystemFile)); topLevelKey("programs").Match(text) {
			return dir
		}
	}
	return DefaultDir
}

// OpenDir returns the directory at a path, which need not exist yet. If it has no system.yaml and mayBorrow is set, it
// uses that of FindDir. It fails if the directory contains a special file such as a FIFO or a dangling link, or if
// CheckOutputs does.
func OpenDir(path string, mayBorrow bool) (*Dir, error) {
	entries, _ := os.ReadDir(path) // it may not exist yet
	if err := input.CheckLink(path); err != nil {
		return nil, err
	}
	for _, entry := range entries {
		file := filepath.Join(path, entry.Name())
		if err := cmp.Or(input.Check(file), input.CheckLink(file)); err != nil {
			return nil, err
		}
	}
	if err := CheckOutputs(path); err != nil {
		return nil, err
	}
	f := &Dir{path: path, file: filepath.Join(path, scenario.SystemFile)}
	if other := filepath.Join(FindDir(), scenario.SystemFile); mayBorrow && !exists(f.file) && exists(other) {
		f.file = other
	}
	f.file = scenario.ResolveLink(f.file)
	f.home = filepath.Dir(f.file)
	return f, nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// HasSystem reports whether system.yaml exists.
func (f *Dir) HasSystem() bool { return exists(f.file) }

// Create creates the directory, and returns a function that removes it again if it is new and still empty.
func (f *Dir) Create() (removeIfEmpty func(), _ error) {
	if exists(f.path) {
		return func() {}, nil
	}
	return func() { _ = os.Remove(f.path) }, os.MkdirAll(f.path, 0o755)
}

// linkSystem gives a directory that borrows its system.yaml a symlink to it, so that its saved tests can run.
func (f *Dir) linkSystem() error {
	link := filepath.Join(f.path, scenario.SystemFile)
	if f.home == filepath.Clean(f.path) || exists(link) {
		return nil
	}
	target, err := relativeTo(f.path, f.file)
	if err != nil {
		return err
	}
	return os.Symlink(target, link)
}

// relativeTo returns the path of file relative to dir.
func relativeTo(dir, file string) (string, error) {
	from, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	to, err := filepath.Abs(file)
	if err != nil {
		return "", err
	}
	return filepath.Rel(from, to)
}

// SystemFile returns the path of system.yaml.
func (f *Dir) SystemFile() string { return f.file }

// StateFile returns the path of the file in which `try` keeps what it must remember.
func (f *Dir) StateFile() string { return filepath.Join(f.home, scenario.StateFile) }

// PointsFile returns the path of points.txt, which lists each job's injection points.
func (f *Dir) PointsFile() string { return filepath.Join(f.path, pointsFile) }

const pointsFile = "points.txt"

// PageFile is the name of the HTML report in the directory.
const PageFile = "report.html"

// PointsMarker begins points.txt.
const PointsMarker = "# Written by `lostreply try`"

// CheckOutputs returns an error if the user has a file in dir with the name of one that each session replaces.
func CheckOutputs(dir string) error {
	outputs := []struct{ name, marker string }{{PageFile, "<title>lostreply: "}, {pointsFile, PointsMarker}}
	for _, each := range outputs {
		file := filepath.Join(dir, each.name)
		text, _ := input.ReadFile(file) // it need not exist
		if len(text) > 0 && !strings.Contains(string(text), each.marker) {
			return fmt.Errorf("%s is not from lostreply, and would be overwritten: rename it, or name another "+
				"directory with --out", file)
		}
	}
	return nil
}

// FileOf returns the path of the named saved test.
func (f *Dir) FileOf(name string) string { return filepath.Join(f.path, name+".yaml") }

// HasNone reports whether the directory contains no scenario or saved test whose name starts with prefix.
func (f *Dir) HasNone(prefix string) bool {
	files, _ := filepath.Glob(f.FileOf(prefix + "*")) // the pattern is valid
	return !slices.ContainsFunc(files, func(file string) bool {
		return filepath.Base(file) != scenario.SystemFile && filepath.Base(file) != scenario.StateFile
	})
}

// signature matches the checksum line of a saved test, which reveals edits by the user.
var signature = regexp.MustCompile("(?m)^# `lostreply try` may add to this file, unless you change it: ([0-9a-f]{8})\n")

// signed returns the content of a saved test's file: comment, a checksum line, and text.
func signed(comment, text string) string {
	return fmt.Sprintf("%s# `lostreply try` may add to this file, unless you change it: %08x\n%s", comment,
		crc32.ChecksumIEEE([]byte(comment+text)), text)
}

// hasValidSignature reports whether a saved test's checksum line matches its content.
func hasValidSignature(text []byte) bool {
	found := signature.FindIndex(text)
	return found != nil && signed(string(text[:found[0]]), string(text[found[1]:])) == string(text)
}

// IsUnedited reports whether file is a test that `try` generated and that the user has not edited.
func IsUnedited(file string) bool {
	text, err := os.ReadFile(file)
	return err == nil && hasValidSignature(text)
}

// Save writes the named test. It fails instead of overwriting a file that the user created or edited.
func (f *Dir) Save(name, comment, text string) error {
	file := f.FileOf(name)
	if f.Has(name) && !IsUnedited(file) {
		return fmt.Errorf("%s has your edits, so it is not replaced", file)
	}
	f.hasSavedTest = true
	if err := os.WriteFile(file, []byte(signed(comment, text)), 0o644); err != nil {
		return fmt.Errorf("save a test: %w", err)
	}
	return nil
}

// Has reports whether the named test's file exists.
func (f *Dir) Has(name string) bool { return exists(f.FileOf(name)) }

// CreateScenario writes the named scenario. It returns fs.ErrExist if its file exists.
func (f *Dir) CreateScenario(name, text string) error { return createFile(f.FileOf(name), text) }

// SavedTests returns the valid saved tests in the directory tree, including edited ones.
func (f *Dir) SavedTests(system *scenario.System) []*scenario.Scenario {
	return slices.DeleteFunc(f.Scenarios(system), func(s *scenario.Scenario) bool { return s.Finding == nil })
}

// Scenarios returns the valid scenarios and saved tests in the directory tree. The two kinds share one namespace.
func (f *Dir) Scenarios(system *scenario.System) (all []*scenario.Scenario) {
	// The directory may not exist yet. The trailing slash follows a symlink.
	files, _ := scenario.FilesBelow(f.path + "/")
	for _, file := range slices.DeleteFunc(files, f.hasOtherSystem) {
		text, _ := input.ReadFile(file) // `lostreply run` reports invalid files
		if s, err := scenario.LoadText(step.All(), file, text, system); err == nil {
			all = append(all, s)
		}
	}
	return all
}

// hasOtherSystem reports whether a file is in a subdirectory with a system.yaml of its own.
func (f *Dir) hasOtherSystem(file string) bool {
	inner, _ := filepath.Rel(f.path, file) // file is inside the directory
	for dir := filepath.Dir(inner); dir != "."; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(f.path, dir, scenario.SystemFile)); err == nil {
			return true
		}
	}
	return false
}

// Checksum returns the first 8 bytes of the SHA-256 of text, in hex.
func Checksum(text string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(text))) }
