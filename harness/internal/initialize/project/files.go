package project

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"lostreply/harness/internal/input"
	"lostreply/harness/scenario"
)

// Dir is the directory of a project's system.yaml and scenarios. Only a file that this process has written, and
// that nobody has edited since, is ever replaced.
type Dir struct {
	path string
	// file is the path of system.yaml without symlinks, and home is its directory.
	file, home string

	mutex sync.Mutex
	// written has the content that this process has last given each of its files, by the path.
	written map[string]string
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
	return &Dir{path: path, file: file, home: filepath.Dir(file), written: map[string]string{}}, nil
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

// HasUsers reports whether the named scenario's file exists, and this process has not written it as it is.
func (f *Dir) HasUsers(name string) bool {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return exists(f.FileOf(name)) && !f.isOwn(f.FileOf(name))
}

// isOwn reports whether a file is as this process has written it. The caller holds the mutex.
func (f *Dir) isOwn(path string) bool {
	written, isWritten := f.written[path]
	info, err := os.Lstat(path)
	if !isWritten || err != nil || !info.Mode().IsRegular() {
		return false
	}
	content, err := input.ReadFile(path)
	return err == nil && string(content) == written
}

// Write creates a file, or updates one that this process has written. It reports whether the file is new, and returns
// fs.ErrExist for anyone else's file, and for one that was edited or deleted meanwhile.
func (f *Dir) Write(path, content string) (isNew bool, err error) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	earlier, isWritten := f.written[path]
	switch {
	case !isWritten:
		err = createFile(path, content)
	case earlier == content:
	case f.isOwn(path):
		err = replaceFile(path, content)
	default:
		err = fs.ErrExist
	}
	if err != nil {
		return false, err
	}
	f.written[path] = content
	return !isWritten, nil
}

// replaceFile changes a file atomically, as a search may be reading it.
func replaceFile(path, content string) error {
	temporary, err := os.CreateTemp(filepath.Dir(path), ".init-*")
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(temporary.Name()) }() // it is gone, unless there was an error
	_, err = temporary.WriteString(content)
	if err := errors.Join(err, temporary.Chmod(0o644), temporary.Close()); err != nil {
		return err
	}
	return os.Rename(temporary.Name(), path)
}

// Checksum returns the first 8 bytes of the SHA-256 of text, in hex.
func Checksum(text string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(text))) }
