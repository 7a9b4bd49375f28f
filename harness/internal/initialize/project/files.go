package project

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"

	"lostreply/harness/internal/input"
	"lostreply/harness/scenario"
)

// Dir is the directory of a project's system.yaml and scenarios. No file in it is ever overwritten.
type Dir struct {
	path string
	// file is the path of system.yaml without symlinks, and home is its directory.
	file, home string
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

// OpenDir returns the directory at a path, which need not exist yet. It fails if the directory contains a special file,
// such as a FIFO or a dangling link.
func OpenDir(path string) (*Dir, error) {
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
	file := scenario.ResolveLink(filepath.Join(path, scenario.SystemFile))
	return &Dir{path: path, file: file, home: filepath.Dir(file)}, nil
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

// FileOf returns the path of the named scenario.
func (f *Dir) FileOf(name string) string { return filepath.Join(f.path, name+".yaml") }

// Has reports whether the named scenario's file exists.
func (f *Dir) Has(name string) bool { return exists(f.FileOf(name)) }

// CreateScenario writes the named scenario. It returns fs.ErrExist if its file exists.
func (f *Dir) CreateScenario(name, text string) error { return createFile(f.FileOf(name), text) }

// Checksum returns the first 8 bytes of the SHA-256 of text, in hex.
func Checksum(text string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(text))) }
