package prepare

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// changedFile names a file that was changed or added below one of the system's sourcesOf, such as "the file
// app/tasks.py", or else the directory from which one was removed. It returns "" if there is none. It follows symlinks,
// as `npm link` creates them, and omits lostreply's own files.
func (shared *Shared) changedFile(system *scenario.System, since files) string {
	w := &changeWalk{
		since: since, pending: sourcesOf(system), own: shared.ownPathsOf(system), visited: map[string]bool{},
	}
	for ; len(w.pending) > 0 && w.file == ""; w.pending = w.pending[1:] {
		// An unpacked image links /dev/fd to /proc, which always changes.
		if root := resolved(w.pending[0]); root != "" && !strings.HasPrefix(root, "/proc/") {
			_ = filepath.WalkDir(root, w.visit) // visit treats an error as a change
		}
	}
	switch {
	case w.file != "":
		return "the file " + displayed(w.file)
	case w.dir != "":
		return "the directory " + displayed(w.dir)
	}
	return ""
}

// displayed shortens an absolute path that is below the current directory.
func displayed(path string) string {
	if relative, err := filepath.Rel(resolved("."), path); err == nil && filepath.IsLocal(relative) && relative != "." {
		return relative
	}
	return path
}

// resolved returns the absolute path without symlinks, or "" if there is no such file.
func resolved(path string) string {
	path, _ = filepath.Abs(path)
	path, _ = filepath.EvalSymlinks(path)
	return path
}

// changeWalk is the state of changedFile. Its paths are resolved, except for those in pending.
type changeWalk struct {
	since   files
	pending []string
	own     ownPaths
	visited map[string]bool
	// file and dir are the first changes. The walk goes on after a directory, as a new file in it says more.
	file, dir string
}

// visit is a fs.WalkDirFunc that ends the walk at the first changed file.
func (w *changeWalk) visit(path string, entry fs.DirEntry, err error) error {
	switch {
	case errors.Is(err, fs.ErrPermission):
		return fs.SkipDir
	case err != nil:
		w.file = path
		return fs.SkipAll
	case entry.IsDir() && (w.visited[path] || w.own.isReserved(path) || entry.Name() == ".git"):
		return fs.SkipDir
	case entry.IsDir():
		w.visited[path] = true
	case entry.Type() == fs.ModeSymlink:
		w.pending = append(w.pending, path)
	case !entry.Type().IsRegular(): // such as a log that links to /dev/stdout
		return nil
	}
	// Unlike the time of modification, that of the last change can't be set, as tar and rsync do.
	info, err := entry.Info()
	if err == nil && !time.Unix(info.Sys().(*syscall.Stat_t).Ctim.Unix()).After(w.since.Began) {
		return nil
	}
	then, isHashed := w.since.Contents[path]
	if w.own.has(path, entry) || isHashed && then == w.own.contentOf(path, entry) {
		return nil
	}
	if !entry.IsDir() {
		w.file = path
		return fs.SkipAll
	}
	if w.dir == "" && (isHashed || w.since.Listings[path] != w.own.listing(path)) {
		w.dir = path
	}
	return nil
}

// The limits of ownPaths.contents, which keep it under a second.
const (
	maxHashedFiles = 20_000
	maxHashedSize  = 1 << 20 // bytes
)

// contents returns the hash of each file and directory that an editor or Git may write again without a change. It leaves
// out installed packages, large files and symlinks, for which any write counts.
func (own ownPaths) contents() map[string]string {
	contents := map[string]string{}
	visit := func(path string, entry fs.DirEntry, err error) error {
		if err != nil || len(contents) >= maxHashedFiles {
			return fs.SkipAll
		}
		isInstalled := slices.Contains([]string{".git", ".cache", "node_modules", "site-packages", "vendor"}, entry.Name())
		if entry.IsDir() && (isInstalled || contents[path] != "" || own.isReserved(path)) {
			return fs.SkipDir
		}
		if hash := own.contentOf(path, entry); hash != "" {
			contents[path] = hash
		}
		return nil
	}
	for _, source := range own.sources {
		_ = filepath.WalkDir(source, visit) // what is left out counts as changed if it is written
	}
	return contents
}

// contentOf returns a hash of a directory's inode and listing, or of a file's mode and content. It returns "" for anything else.
func (own ownPaths) contentOf(path string, entry fs.DirEntry) string {
	info, err := entry.Info()
	if err == nil && entry.IsDir() { // the files in a directory that was moved here look unchanged
		return fmt.Sprint(info.Sys().(*syscall.Stat_t).Ino, own.listing(path))
	}
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxHashedSize {
		return ""
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return ""
	}
	sum := sha256.Sum256(text)
	return fmt.Sprintf("%o %x", info.Mode(), sum[:12])
}

var pathInCommand = regexp.MustCompile(`[\pL\d_./+-]+`)

// sourcesOf returns the files and directories from which the programs may load code: each program's directory or the
// Git repository around it, its bind mounts, its library paths, and the paths in its command. It adds the schema
// files, and the directory of system.yaml.
func sourcesOf(system *scenario.System) []string {
	sources := []string{filepath.Dir(system.File)}
	for _, each := range system.Stores() {
		for _, file := range each.Schema {
			sources = append(sources, system.Path(file.Value))
		}
	}
	for _, each := range system.Programs.Entries {
		dir, _ := filepath.Abs(system.Path(each.Value.Folder.Value))
		if service := each.Value.Composed; service != nil {
			for _, mount := range service.Mounts {
				sources = append(sources, mount.Bind)
			}
		}
		sources = append(sources, repositoryAround(dir))
		sources = append(sources, librariesOf(each.Value, dir)...)
		for _, word := range each.Value.Command {
			for _, path := range pathInCommand.FindAllString(expanded(word.Value), -1) {
				sources = append(sources, sourceAt(dir, path), virtualEnvOf(pathFrom(dir, path)))
			}
		}
	}
	return slices.DeleteFunc(sources, func(source string) bool { return source == "" })
}

// libraryVariables are the environment variables that list where a runtime looks for code.
var libraryVariables = []string{
	"PYTHONPATH", "VIRTUAL_ENV", "NODE_PATH", "CLASSPATH", "RUBYLIB", "GEM_HOME", "GEM_PATH", "BUNDLE_PATH", "PERL5LIB",
	"ERL_LIBS", "LD_LIBRARY_PATH",
}

// librariesOf returns the paths in the libraryVariables of a program that runs in dir.
func librariesOf(program scenario.Program, dir string) (paths []string) {
	for _, name := range libraryVariables {
		list := os.Getenv(name)
		if own, isSet := yaml.Get(program.Env, name); isSet {
			list = expanded(own.Value)
		}
		for _, entry := range filepath.SplitList(list) {
			paths = append(paths, pathFrom(dir, strings.TrimSuffix(entry, "*"))) // as in Java's lib/*
		}
	}
	return paths
}

// expanded replaces ~/, $NAME and ${env.NAME} in text. It keeps the name of an unknown variable, so that $OUT/usr/lib
// does not become an absolute path.
func expanded(text string) string {
	return os.Expand(strings.ReplaceAll(text, "~/", "$HOME/"), func(name string) string {
		return cmp.Or(os.Getenv(strings.TrimPrefix(name, "env.")), name)
	})
}

func pathFrom(dir, path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(dir, path)
}

// virtualEnvOf returns the Python virtual environment (PEP 405) that contains an executable, or "".
func virtualEnvOf(executable string) string {
	root := filepath.Dir(filepath.Dir(executable))
	if _, err := os.Stat(filepath.Join(root, "pyvenv.cfg")); err != nil {
		return ""
	}
	return root
}

// sourceAt returns what to watch for a word in a command that runs in dir, or "". For ../api/main.py, that is all of
// ../api, because the file may import its neighbors.
func sourceAt(dir, word string) string {
	path := pathFrom(dir, word)
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return ""
	case info.IsDir() && (strings.HasPrefix(word, "../") || isSeparate(path, dir)):
		return path
	case !info.Mode().IsRegular():
		return ""
	case isSeparate(filepath.Dir(path), dir):
		return filepath.Dir(path)
	}
	return path
}

// isSeparate reports whether other may be the directory of another code base than the one in dir. Those above dir, and
// top-level ones such as /tmp, are not: they contain unrelated files that change all the time.
func isSeparate(other, dir string) bool {
	isNested := strings.HasPrefix(dir+"/", other+"/") || strings.HasPrefix(other, dir+"/")
	return !isNested && filepath.Dir(other) != "/"
}

// repositoryAround returns the root of the Git repository that contains dir, or else dir.
func repositoryAround(dir string) string {
	for above := dir; above != "/"; above = filepath.Dir(above) {
		if _, err := os.Lstat(filepath.Join(above, ".git")); err == nil {
			return above
		}
	}
	return dir
}
