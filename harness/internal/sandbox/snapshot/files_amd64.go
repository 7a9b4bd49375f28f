package snapshot

import (
	"fmt"
	"hash/fnv"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// fileGuard finds out whether a process would see other files than it did when it was recorded, such as a lock that
// another program has left. A start looks at thousands of paths, but only those that a run has written can differ.
type fileGuard struct {
	// States has the state of each path that the process has looked at, by the path's checksum. That of a directory's entries
	// is under its path with a slash.
	States map[uint64]uint64
	// Written has those of the paths that the recorded run had written.
	Written []string
}

// view is the file system of a run.
type view struct {
	root     string
	layer    map[string]string // see Config
	caches   *regexp.Regexp
	resolved map[string]string // see resolve
}

func (s *session) viewOf(pid int) view {
	return view{inProc(pid, "root"), s.Layer, s.caches, map[string]string{}}
}

func isCache(caches *regexp.Regexp, path string) bool {
	return slices.ContainsFunc(strings.Split(filepath.Clean(path), "/"), caches.MatchString)
}

var kernelPath = regexp.MustCompile(`^/(proc|sys)(/|$)`)

func guardOf(v view, looked, listed map[string]bool) (fileGuard, error) {
	written, err := v.written()
	g := fileGuard{States: map[uint64]uint64{}}
	note := func(path string) {
		if !isCache(v.caches, path) {
			g.States[checksum(path)] = v.stateOf(path, written[path])
		}
	}
	for path := range looked {
		v.resolve(path, note)
	}
	for path := range listed {
		if path = v.resolve(path, note); !isCache(v.caches, path) && !kernelPath.MatchString(path) {
			g.States[checksum(path+"/")] = v.entriesOf(path)
		}
	}
	for path := range written {
		if _, isNoted := g.States[checksum(path)]; isNoted {
			g.Written = append(g.Written, path)
		}
	}
	return g, err
}

// check returns an error that names a path which differs.
func (g fileGuard) check(v view) error {
	written, err := v.written()
	for _, path := range slices.AppendSeq(slices.Clone(g.Written), maps.Keys(written)) {
		state, wasSeen := g.States[checksum(path)]
		entries, wasListed := g.States[checksum(path+"/")]
		if wasSeen && state != v.stateOf(path, written[path]) || wasListed && entries != v.entriesOf(path) {
			return fmt.Errorf("it looks at %s, which differs between runs", path)
		}
	}
	return err
}

// written returns the paths that the run has written or removed, and the directories above them.
func (v view) written() (map[string]bool, error) {
	paths := map[string]bool{}
	for folder, stored := range v.layer {
		err := fs.WalkDir(os.DirFS(stored), ".", func(name string, entry fs.DirEntry, err error) error {
			if err == nil && entry.IsDir() && v.caches.MatchString(entry.Name()) {
				return fs.SkipDir
			}
			paths[filepath.Join(folder, name)] = true
			if os.IsNotExist(err) { // a program has just removed it
				return nil
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return paths, nil
}

// resolve returns a path without links. It calls visit once with each path on the way, as the kernel would look them up.
func (v view) resolve(path string, visit func(string)) string {
	if result, isKnown := v.resolved[path]; isKnown {
		return result
	}
	if !strings.Contains(path, "/") || path == "/" {
		return "/"
	}
	folder, name := filepath.Split(path)
	result := filepath.Join(v.resolve(strings.TrimSuffix(folder, "/"), visit), name)
	v.resolved[path] = result // this ends a loop of links
	if kernelPath.MatchString(result) {
		return result
	}
	visit(result)
	if target, err := os.Readlink(v.root + result); err == nil {
		if !filepath.IsAbs(target) {
			target = filepath.Dir(result) + "/" + target
		}
		v.resolved[path] = v.resolve(target, visit)
	}
	return v.resolved[path]
}

// stateOf returns a checksum of what is at a path.
func (v view) stateOf(path string, isWritten bool) uint64 {
	info, err := os.Lstat(v.root + path)
	if err != nil {
		return 0
	}
	sum := fnv.New64a()
	target, _ := os.Readlink(v.root + path)
	fmt.Fprint(sum, info.Mode(), target)
	if isWritten && info.Mode().IsRegular() {
		fmt.Fprint(sum, "written")
		if file, err := os.Open(v.root + path); err == nil {
			defer file.Close()
			_, _ = io.Copy(sum, file)
		}
	}
	return sum.Sum64()
}

// entriesOf returns a checksum of the names in a directory.
func (v view) entriesOf(path string) uint64 {
	entries, _ := os.ReadDir(v.root + path)
	var names []string
	for _, each := range entries {
		if !v.caches.MatchString(each.Name()) {
			names = append(names, each.Name())
		}
	}
	return checksum(strings.Join(names, "/"))
}

func checksum(text string) uint64 {
	sum := fnv.New64a()
	_, _ = io.WriteString(sum, text)
	return sum.Sum64()
}
