package sandbox

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Layer is a read-only file tree that sandboxes can use as an overlay lower layer: see Options.Below. It exists until
// its Factory is closed.
//
// The value is a directory on the spawner's tmpfs, in which each file has its host path. A deleted file is represented
// by a whiteout (a 0/0 character device).
type Layer string

// layerVariable is the environment variable that sets the size limit or disk location of a run's writable overlay
// layer.
const layerVariable = "LOSTREPLY_LAYER"

// storage configures where the sandboxes' overlay layers are stored: in memory or on disk.
type storage struct {
	Folder       string // the Factory's temporary directory
	Size         string // of a sandbox's own layer in memory, as tmpfs(5) takes it
	Disk         string // if not empty, sandboxes have their own layers in this directory, and not in memory
	Unprivileged bool   // overlays must use the attributes of ordinary users: see xattr(7)
}

// layers returns the directory that contains all Layers. It is a tmpfs that is mounted only in the helper process: see
// package spawner.
func (s storage) layers() string { return s.Folder + "/layers" }

func storageFromEnvironment() (storage, error) {
	value := os.Getenv(layerVariable)
	if value == "" {
		return storage{Size: "25%"}, nil
	}
	if regexp.MustCompile(`^[1-9]\d{0,5}[mMgG%]$`).MatchString(value) {
		return storage{Size: value}, nil
	}
	if info, err := os.Stat(value); err != nil || !info.IsDir() {
		return storage{}, fmt.Errorf("%s=%s: expected a size such as 16g, or a folder", layerVariable, value)
	}
	return storage{Disk: value}, nil
}

// prepare is the first spawner request. It mounts the directory for Layers, and fills in the rest of Storage.
type prepare struct{ Storage storage }

func (r *prepare) Execute([]*os.File) ([]*os.File, error) {
	s := &r.Storage
	// The spawner sees what the machine mounts later, but not the reverse.
	err := mount("", "/", "", unix.MS_REC|unix.MS_SLAVE, "")
	if err == nil {
		err = os.Mkdir(s.layers(), 0o700)
	}
	if err == nil {
		err = mount("tmpfs", s.layers(), "tmpfs", 0, "")
	}
	if err != nil {
		return nil, err
	}
	hasAttributes := func(folder, kind string) bool { return unix.Setxattr(folder, kind+".test", nil, 0) == nil }
	s.Unprivileged = !hasAttributes(s.layers(), "trusted")
	// Before Linux 6.6, tmpfs does not support user xattrs. An overlay needs them to delete directories.
	if s.Unprivileged && s.Disk == "" && !hasAttributes(s.layers(), "user") && hasAttributes(s.Folder, "user") {
		var stat unix.Statfs_t
		if unix.Statfs(s.Folder, &stat) == nil && stat.Type != unix.OVERLAYFS_SUPER_MAGIC {
			s.Disk = s.Folder + "/disk"
			err = os.Mkdir(s.Disk, 0o700)
		}
	}
	return nil, errors.Join(err, os.Mkdir(s.layers()+"/own", 0o700), os.Mkdir(s.layers()+"/frame", 0o700),
		os.Mkdir(s.clocks(), 0o700), os.Chmod(s.clocks(), 0o755))
}

// remove is a spawner.Request that deletes a directory tree. The spawner's capabilities let it ignore file permissions.
type remove struct{ Path string }

func (r *remove) Execute([]*os.File) ([]*os.File, error) { return nil, os.RemoveAll(r.Path) }

func (m *Factory) newLayer() Layer {
	return Layer(fmt.Sprintf("%s/%d", m.storage.layers(), m.opened.Add(1)))
}

// Save returns the file changes of the sandbox's programs as a layer. The programs must have exited. A nil Sandbox
// returns no layer.
func (b *Sandbox) Save() ([]Layer, error) {
	if b == nil {
		return nil, nil
	}
	request := saveLayer{View: b.view, To: b.maker.newLayer(), Caches: b.cacheRule()}
	if _, err := b.maker.spawner.Call(&request, b.files[rootFile], b.files[layerFile]); err != nil {
		return nil, fmt.Errorf("keep the files that it wrote: %w", err)
	}
	return []Layer{request.To}, nil
}

// saveLayer is a spawner.Request that copies a sandbox's writable overlay layer into a read-only Layer. It is sent with
// two open directories: the sandbox's root and its writable layer.
type saveLayer struct {
	View       makeView
	To         Layer
	Caches     *cacheRule
	OnlyCaches bool // copy only the files that Caches keeps

	Saved bool // the result: something was copied
}

func (r *saveLayer) Execute(attached []*os.File) ([]*os.File, error) {
	view, to := pathOf(attached[0]), string(r.To)
	r.Caches.written = map[string]bool{}
	err := walkLayer(pathOf(attached[1]), r.View.Overlays, func(path, _ string, _ fs.FileInfo) error {
		r.Caches.written[path] = true
		return nil
	})
	if err != nil {
		return nil, err
	}
	return nil, walkLayer(pathOf(attached[1]), r.View.Overlays, func(path, stored string, info fs.FileInfo) error {
		if r.OnlyCaches && !r.Caches.keeps(view, path, info) {
			return nil
		}
		r.Saved = true
		if err := mirrorFolders(view, filepath.Dir(path), to); err != nil {
			return err
		}
		if err := mirror(stored, to+path, info); err != nil {
			return err
		}
		if !info.IsDir() {
			return r.Caches.keepFresh(view, path, to+path, info)
		}
		for _, deleted := range deletedIn(path, view, r.View) {
			if err := unix.Mknod(to+deleted, unix.S_IFCHR, 0); err != nil && !errors.Is(err, fs.ErrExist) {
				return err
			}
		}
		return nil
	})
}

// deletedIn returns the entries of folder that were deleted in a sandbox: they exist in its lower layers, but not under
// its root directory, view. Looking for whiteouts would miss the entries of a directory that was deleted and recreated.
func deletedIn(folder, view string, made makeView) (paths []string) {
	copies := []string{made.Sources.onMachine(folder)}
	for _, layer := range made.Below {
		copies = append(copies, string(layer)+folder)
	}
	for _, each := range copies {
		entries, _ := os.ReadDir(each)
		for _, entry := range entries {
			path := filepath.Join(folder, entry.Name())
			if _, err := os.Lstat(view + path); errors.Is(err, fs.ErrNotExist) {
				paths = append(paths, path)
			}
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// walkLayer calls visit for each entry of a sandbox's writable overlay layer, parents first. path is the entry's path
// inside the sandbox, and stored is its location in the overlay's upper directory.
func walkLayer(layer string, overlays []string, visit func(path, stored string, info fs.FileInfo) error) error {
	for i, folder := range overlays {
		upper := filepath.Clean(upperOf(layer, i))
		err := filepath.WalkDir(upper, func(stored string, entry fs.DirEntry, err error) error {
			if err != nil || stored == upper {
				return err
			}
			info, err := entry.Info()
			if err != nil {
				return err
			}
			return visit(filepath.Join(folder, stored[len(upper):]), stored, info)
		})
		if ignoreMissing(err) != nil {
			return err
		}
	}
	return nil
}

// mirrorFolders recreates folder and its missing parents under the root to, without their contents. It copies their
// metadata from the tree at from.
func mirrorFolders(from, folder, to string) error {
	if exists(to + folder) {
		return nil
	}
	if folder != "/" {
		if err := mirrorFolders(from, filepath.Dir(folder), to); err != nil {
			return err
		}
	}
	info, err := os.Stat(from + folder)
	if err != nil {
		return err
	}
	return mirror(from+folder, to+folder, info)
}

// mirror copies a file, link or overlay whiteout, preserving owner, mode and time. Directories are copied without their
// contents. Sockets and devices are skipped.
func mirror(from, to string, info fs.FileInfo) (err error) {
	stat := info.Sys().(*syscall.Stat_t)
	switch kind := stat.Mode & unix.S_IFMT; {
	case kind == unix.S_IFDIR:
		err = os.Mkdir(to, 0o700)
	case kind == unix.S_IFREG:
		err = copyFile(from, to)
	case kind == unix.S_IFLNK:
		target, _ := os.Readlink(from)
		if err := os.Symlink(target, to); !errors.Is(err, fs.ErrExist) {
			return err
		}
		return nil
	case kind == unix.S_IFIFO, kind == unix.S_IFCHR && stat.Rdev == 0:
		err = unix.Mknod(to, kind, 0)
	default:
		return nil
	}
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	mode := stat.Mode & 0o7777
	if os.Lchown(to, int(stat.Uid), int(stat.Gid)) != nil || os.Getuid() != 0 {
		// The copy is this user's. It must allow what the original does, whoever owns that.
		mode &^= 0o700
		for _, right := range []uint32{unix.R_OK, unix.W_OK, unix.X_OK} {
			err := unix.Access(from, right)
			if err == nil || errors.Is(err, unix.EROFS) && stat.Mode&(right<<6) != 0 && int(stat.Uid) == os.Getuid() {
				mode |= right << 6
			}
		}
	}
	return errors.Join(unix.Chmod(to, mode), os.Chtimes(to, time.Time{}, info.ModTime()))
}

func copyFile(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Close())
}

// Limits on the search depth, the number of entries and the total size when Factory.adopt copies other users' files.
const (
	machineDepth    = 3 // enough for /var/log/shop and /run/user/1000
	maxAdoptEntries = 20_000
	maxAdoptBytes   = 256 << 20
)

// adopt returns a layer that makes other users' files writable in a single-ID user namespace, or "" if none is needed.
//
// Before modifying a file, overlayfs copies it up with its parent directories. That fails with EOVERFLOW for an
// unmapped owner or group, as with /var and /var/tmp. This layer contains copies that the user owns. It covers the
// paths that the user may write to in project, or near the root if project is "/".
func (m *Factory) adopt(project string) (Layer, error) {
	if !HasOneID() {
		return "", nil
	}
	request := adopt{To: m.newLayer()}
	starts := []string{project}
	if project == "/" {
		starts = append(starts, "/dev/shm", os.TempDir(), os.Getenv("HOME"), os.Getenv("XDG_CACHE_HOME"))
	}
	for _, start := range starts {
		if path, err := realPath(start); err == nil && start != "" {
			request.Paths = append(request.Paths, path)
		}
	}
	if len(request.Paths) == 0 {
		return "", nil
	}
	request.Paths = append(request.Paths, foreignBelow(request.Paths[0])...)
	_, err := m.spawner.Call(&request)
	return request.To, err
}

// foreignBelow searches top breadth first for files and directories that have another owner or group, but that this
// user may modify. If top is "/", it returns the writable directories near the root instead. See Factory.adopt.
func foreignBelow(top string) (paths []string) {
	isMachine := top == "/"
	entriesLeft, bytesLeft := maxAdoptEntries, int64(maxAdoptBytes)
	for folders := []string{top}; len(folders) > 0 && entriesLeft > 0; folders = folders[1:] {
		entries, _ := os.ReadDir(folders[0])
		for _, entry := range entries {
			path := filepath.Join(folders[0], entry.Name())
			if isLeftOut(path, nil) || !entry.IsDir() && (isMachine || !entry.Type().IsRegular()) {
				continue
			}
			info, err := entry.Info()
			if entriesLeft--; err != nil {
				continue
			}
			stat := info.Sys().(*syscall.Stat_t)
			own := int(stat.Uid) == os.Getuid() && int(stat.Gid) == os.Getgid()
			writable := unix.Access(path, unix.W_OK) == nil
			// To rename a file, to change its mode, or to write below a directory, the user needs no right to write to
			// it.
			mayChange := writable || entry.IsDir() || int(stat.Uid) == os.Getuid() ||
				unix.Access(folders[0], unix.W_OK) == nil
			if (isMachine && writable || !isMachine && !own && mayChange) && info.Size() <= bytesLeft {
				paths, bytesLeft = append(paths, path), bytesLeft-info.Size()
			}
			if entry.IsDir() && (!isMachine || !writable && strings.Count(path, "/") < machineDepth) {
				folders = append(folders, path)
			}
		}
	}
	return paths
}

// adopt is the spawner request that copies files and directories of the machine into a Layer, with their parents.
type adopt struct {
	Paths []string
	To    Layer
}

func (r *adopt) Execute([]*os.File) ([]*os.File, error) {
	for _, path := range r.Paths {
		info, err := os.Lstat(path)
		if err == nil {
			err = mirrorFolders("", filepath.Dir(path), string(r.To))
		}
		if err == nil {
			err = mirror(path, string(r.To)+path, info)
		}
		if err = ignoreMissing(err); err != nil {
			return nil, err
		}
	}
	return nil, nil
}
