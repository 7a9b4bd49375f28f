package prepare

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"lostreply/harness/internal/input"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// projectChanged reports whether a file was changed, added or removed below one of the system's sourcesOf. It follows
// symlinks, as `npm link` creates them. In the system's own directory, it omits lostreply's own files.
func (shared *Shared) projectChanged(system *scenario.System, since files) bool {
	w := &changeWalk{
		since: since.Began, pending: sourcesOf(system), hasSameNames: map[string]bool{},
		skipped: map[string]bool{}, own: resolved(filepath.Dir(system.File)),
	}
	if shared.options.Out != "" {
		w.skipped[resolved(shared.options.Out)] = true
	}
	for _, source := range w.pending { // the output directory may be the project itself
		delete(w.skipped, resolved(source))
	}
	for dir, names := range shared.listingsAbove(system) {
		w.hasSameNames[resolved(dir)] = names == since.Listings[dir]
	}
	for ; len(w.pending) > 0; w.pending = w.pending[1:] {
		if root := resolved(w.pending[0]); root != "" && filepath.WalkDir(root, w.visit) != nil {
			return true
		}
	}
	return false
}

// resolved returns the absolute path without symlinks, or "" if there is no such file.
func resolved(path string) string {
	path, _ = filepath.Abs(path)
	path, _ = filepath.EvalSymlinks(path)
	return path
}

// changeWalk is the state of projectChanged. The keys of its maps are resolved paths of directories.
type changeWalk struct {
	since        time.Time
	pending      []string
	own          string          // the directory of system.yaml
	skipped      map[string]bool // output directories, and those already visited
	hasSameNames map[string]bool // see listingsAbove
}

// visit is a fs.WalkDirFunc that returns an error at the first change.
func (w *changeWalk) visit(path string, entry fs.DirEntry, err error) error {
	switch {
	case errors.Is(err, fs.ErrPermission), err == nil && entry.IsDir() && (w.skipped[path] || entry.Name() == ".git"):
		return fs.SkipDir
	case err != nil:
		return err
	case filepath.Dir(path) == w.own && isOwnFile(path):
		return nil
	case entry.IsDir():
		w.skipped[path] = true
	case entry.Type() == fs.ModeSymlink:
		w.pending = append(w.pending, path)
	case !entry.Type().IsRegular(): // such as a log that links to /dev/stdout
		return nil
	}
	info, err := entry.Info()
	// Unlike the time of modification, that of the last change can't be set, as tar and rsync do.
	if err == nil && !w.hasSameNames[path] && time.Unix(info.Sys().(*syscall.Stat_t).Ctim.Unix()).After(w.since) {
		return fs.ErrExist
	}
	return err
}

// ownFiles matches the names of lostreply's files next to system.yaml, apart from scenarios and saved tests.
var ownFiles = regexp.MustCompile(
	`^(system\.yaml|try-state\.yaml|report\.html|points\.txt|\.gitignore|shard-\d+-of-\d+\.json)$`)

// isOwnFile reports whether a file in the directory of system.yaml is one that only lostreply reads or writes. A user
// may keep others there, such as a seed file for the setup.
func isOwnFile(path string) bool {
	if ownFiles.MatchString(filepath.Base(path)) {
		return true
	}
	if filepath.Ext(path) != ".yaml" {
		return false
	}
	text, _ := input.ReadFile(path) // an unreadable file counts as the user's
	return scenarioKey.Match(text)
}

// scenarioKey matches the key that every scenario and saved test has.
var scenarioKey = regexp.MustCompile(`(?m)^scenario:`)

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
