package sandbox

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"
)

// NoteConnection records that a program in the sandbox has opened a connection. Call it before serving the connection.
// Cache files written before the first connection can't contain job data, so later runs may reuse them: see cacheRule.
func (b *Sandbox) NoteConnection() {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if b.startUpFiles != nil {
		return
	}
	b.startUpFiles = map[string]version{}
	// After an error, fewer files are kept.
	_ = walkLayer(pathOf(b.files[layerFile]), b.view.Overlays, func(path, _ string, info fs.FileInfo) error {
		b.startUpFiles[path] = versionOf(info)
		return nil
	})
}

// NoteExit records that a program in the sandbox has exited. It may have left job data in a file, which limits the
// cache files that later runs may reuse: see cacheRule.
func (b *Sandbox) NoteExit() {
	if b == nil {
		return
	}
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if b.startUpFiles == nil {
		b.startUpFiles = map[string]version{}
	}
}

// version is a file's change time and size, for detecting modifications.
type version struct{ Changed, Size int64 }

func versionOf(info fs.FileInfo) version {
	return version{info.Sys().(*syscall.Stat_t).Ctim.Nano(), info.Size()}
}

// maxCacheLayers limits how many overlay layers of cache files, such as __pycache__, are kept for later sandboxes. Each
// run adds at most one, and the first few runs warm the caches.
const maxCacheLayers = 12

// keepCaches saves the cache files that the sandbox's programs wrote as a lower layer for all later sandboxes. A
// failure only costs time.
func (b *Sandbox) keepCaches() {
	m := b.maker
	if b.view.ServerFolder != "" || isFull(pathOf(b.files[layerFile])) {
		return
	}
	m.saving.Lock()
	defer m.saving.Unlock()
	if len(m.caches) >= maxCacheLayers {
		return
	}
	rule := b.cacheRule()
	rule.Kept = m.caches
	if folder, err := os.UserCacheDir(); err == nil {
		rule.UserCache = folder
	}
	b.mutex.Lock()
	rule.StartUpFiles = b.startUpFiles
	b.mutex.Unlock()
	request := saveLayer{View: b.view, To: m.newLayer(), Caches: rule, OnlyCaches: true}
	if _, err := m.spawner.Call(&request, b.files[rootFile], b.files[layerFile]); err == nil && request.Saved {
		m.mutex.Lock()
		defer m.mutex.Unlock()
		m.caches = append(m.caches, request.To)
	}
}

func (b *Sandbox) cacheRule() *cacheRule {
	return &cacheRule{Projects: b.projects, Scratch: b.scratch, Sources: b.view.Sources}
}

const classArchiveExt = ".jsa"

// cacheRule selects the files that carry over from one run to later runs. Keeping too few slows runs down; keeping too
// many leaks state between them. A file is kept only if it is in:
//
//   - a compiler cache, whose entries depend only on source code, or
//   - a general cache directory, was written before the run's first connection, and is not a lock.
type cacheRule struct {
	UserCache    string             // as the XDG Base Directory Specification defines it
	StartUpFiles map[string]version // the files at the first connection; none if a program had ended before
	Projects     []string           // no directory around one of these is a cache
	Scratch      string             // see Options
	Sources      sources
	Kept         []Layer // what earlier runs have left

	kinds   map[string]cacheKind // by directory
	written map[string]bool      // the paths in the run's layer
}

type cacheKind int

const (
	noCache cacheKind = iota
	generalCache
	compilerCache
)

// compilerCaches matches the directories of Python, Go, Node.js, tsx and Ruby's Bootsnap.
var compilerCaches = regexp.MustCompile(`^(__pycache__|go-build|(node|v8)-compile-cache.*|tsx-\d+|bootsnap)$`)

// cargoFolders matches the names of Cargo's build cache directories, such as deps in target/debug/deps.
var cargoFolders = regexp.MustCompile(`^(deps|build|incremental|\.fingerprint)$`)

func (c *cacheRule) keeps(view, path string, info fs.FileInfo) bool {
	if !info.Mode().IsRegular() || slices.ContainsFunc(c.Kept, func(l Layer) bool { return exists(string(l) + path) }) {
		return false
	}
	if c.isOfGeneratedModule(path) {
		return false
	}
	kind := c.kindOf(view, filepath.Dir(path))
	isClassArchive := filepath.Ext(path) == classArchiveExt && exists(c.Sources.onMachine(filepath.Dir(path)))
	return kind == compilerCache || isClassArchive ||
		kind == generalCache && c.StartUpFiles[path] == versionOf(info) && !mayBeLock(view+path, info)
}

// isOfGeneratedModule reports whether a file is the bytecode of a Python module that this run has written. Python knows
// a module by its size and the second of its time, and both may be the same in a later run that writes another text.
func (c *cacheRule) isOfGeneratedModule(path string) bool {
	folder, name := filepath.Split(path)
	module, _, _ := strings.Cut(name, ".")
	return filepath.Base(folder) == "__pycache__" && c.written[filepath.Join(folder, "..", module+".py")]
}

// keepFresh gives the saved copy of a compiler's output the real time at which it was written, if the run's clock was
// behind that. Otherwise cargo would find every source newer than its output, and build again in each run.
func (c *cacheRule) keepFresh(view, path, saved string, info fs.FileInfo) error {
	written := time.Unix(info.Sys().(*syscall.Stat_t).Ctim.Unix())
	if !info.Mode().IsRegular() || info.ModTime().After(written) || c.kindOf(view, filepath.Dir(path)) != compilerCache {
		return nil
	}
	return os.Chtimes(saved, time.Time{}, written)
}

// mayBeLock reports whether a file is empty or has only a number, as locks and pid files do.
func mayBeLock(path string, info fs.FileInfo) bool {
	const longestNumber = 32
	if info.Size() > longestNumber {
		return false
	}
	text, _ := os.ReadFile(path)
	return strings.Trim(string(text), "0123456789 \n") == ""
}

// kindOf classifies the cache directory, if any, that is or contains the given directory.
func (c *cacheRule) kindOf(view, folder string) cacheKind {
	if kind, known := c.kinds[folder]; known || folder == "/" {
		return kind
	}
	parent, name := filepath.Dir(folder), filepath.Base(folder)
	kind := c.kindOf(view, parent)
	switch {
	case kind == noCache && !exists(c.Sources.onMachine(parent)): // later runs must not inherit a new directory
	case c.Scratch != "" && isWithin(folder, c.Scratch):
		kind = noCache
	case slices.ContainsFunc(c.Projects, func(project string) bool { return isWithin(project, folder) }):
		kind = noCache
	case compilerCaches.MatchString(name),
		cargoFolders.MatchString(name) && exists(view+filepath.Dir(parent)+"/.rustc_info.json"):
		kind = compilerCache
	case name == ".cache", folder == c.UserCache, exists(view + folder + "/CACHEDIR.TAG"):
		kind = max(kind, generalCache)
	}
	if c.kinds == nil {
		c.kinds = map[string]cacheKind{}
	}
	c.kinds[folder] = kind
	return kind
}
