package sandbox

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/moby/sys/mountinfo"
	"golang.org/x/sys/unix"

	"lostreply/harness/internal/sandbox/netns"
	"lostreply/harness/internal/sandbox/snapshot"
	"lostreply/harness/internal/sandbox/spawner"
)

// makeView is the spawner request that builds a sandbox's file system, called its view. PID 1 of the sandbox executes
// it.
//
// The view is a tree of overlays: see the kernel's Documentation/filesystems/overlayfs.rst. Each shows a host
// directory, and writes to the sandbox's writable layer. An overlay has its own inodes, so host sockets refuse
// connections, FIFOs are disconnected, and locks apply only within the sandbox.
//
// An overlay does not include submounts, so each submount gets its own. In a user namespace, the kernel refuses to
// overlay a directory with submounts at all. Such a directory is copied shallowly, and each subdirectory is tried in
// turn. These copies are called stubs.
type makeView struct {
	Storage      storage
	Name         string  // unique for the Factory
	Below        []Layer // the lowest first
	Covers       []FileOverride
	Containers   []Container
	ServerFolder string // see Factory.Server
	LastPID      int

	// The results.
	Overlays []string // the directory of each overlay; see upperOf
	Sources  sources
	Warnings []string
}

// Indexes into the open files that makeView.Execute returns.
const (
	rootFile       = iota // the root directory of the view
	layerFile             // the directory with the sandbox's own layer
	firstNamespace        // from here on, the namespaces; first that of the processes
)

// upperOf returns the overlayfs upper directory for the overlay mount with the given index. layer is the directory of
// the sandbox's writable layer.
func upperOf(layer string, overlay int) string { return fmt.Sprintf("%s/%d/upper", layer, overlay) }

// viewBuilder assembles the mounts that make up one sandbox's file system.
type viewBuilder struct {
	*makeView
	mounts map[string]*mountinfo.Info // the machine's, by path; of several at one path, the top one
	layer  string                     // the directory for the sandbox's own layer
	stubs  string
	copies string // see mountCopy
	root   string // where the view is built
	parts  []part // parents before their children
}

// part is a host directory or file to mount in the sandbox.
type part struct {
	path string
	file bool // it is a large file in a stub, and not a directory
}

func (r *makeView) Execute([]*os.File) ([]*os.File, error) {
	if err := unix.Unshare(unix.CLONE_NEWNS | unix.CLONE_NEWIPC); err != nil {
		return nil, os.NewSyscallError("unshare", err)
	}
	namespaces := []string{"pid", "mnt", "ipc"}
	if r.ServerFolder != "" {
		if err := netns.Isolate(); err != nil {
			return nil, err
		}
		namespaces = append(namespaces, "net")
	}
	b := &viewBuilder{makeView: r}
	if err := b.build(); err != nil {
		return nil, err
	}
	paths := []string{rootFile: b.root, layerFile: b.layer}
	for _, name := range namespaces {
		paths = append(paths, "/proc/thread-self/ns/"+name)
	}
	var files []*os.File
	for _, path := range paths {
		file, err := os.Open(path)
		if err != nil {
			return files, err
		}
		files = append(files, file)
	}
	// If this fails, the ids just go on from the last sandbox in this namespace.
	_ = os.WriteFile(snapshot.LastPIDFile, fmt.Append(nil, r.LastPID), 0)
	if err := becomeRoot(b.root); err != nil {
		return files, err
	}
	return files, mountCovers(r.Covers)
}

func (b *viewBuilder) build() error {
	mounts, err := mountinfo.GetMounts(nil)
	if err != nil {
		return err
	}
	b.mounts = map[string]*mountinfo.Info{}
	for _, each := range mounts {
		if each.Mountpoint != b.Storage.layers() {
			b.mounts[each.Mountpoint] = each
		}
	}
	if err := b.makeFolders(); err != nil {
		return err
	}
	if err := b.plan("/"); err != nil {
		return err
	}
	if err := b.planMount("/dev/shm"); err != nil {
		return err
	}
	slices.SortFunc(b.parts, func(x, y part) int { return strings.Compare(x.path, y.path) })
	for i, each := range slices.Compact(b.parts) {
		if err := b.mountPart(each); err != nil {
			return fmt.Errorf("%s: %w", each.path, err)
		}
		if i == 0 { // the root
			if err := b.mountKernelFolders(b.root); err != nil {
				return err
			}
		}
	}
	if err := b.mountContainers(); err != nil {
		return err
	}
	if b.Storage.Disk != "" { // it has the layers of other runs
		_ = mount("tmpfs", b.root+b.Storage.Disk, "tmpfs", unix.MS_RDONLY, "")
	}
	if b.ServerFolder != "" {
		return mount(b.ServerFolder, b.root+b.ServerFolder, "", unix.MS_BIND, "")
	}
	return nil
}

// makeFolders creates the directories that the view needs. They are in memory, and vanish with the sandbox.
func (b *viewBuilder) makeFolders() error {
	own, frame := b.Storage.layers()+"/own", b.Storage.layers()+"/frame"
	b.layer, b.stubs, b.copies, b.root = own, frame+"/stubs", frame+"/copies", frame+"/root"
	err := mount("tmpfs", frame, "tmpfs", 0, "")
	if b.Storage.Disk != "" {
		b.layer = filepath.Join(b.Storage.Disk, b.Name)
		err = errors.Join(err, os.Mkdir(b.layer, 0o700))
	} else {
		err = errors.Join(err, mount("tmpfs", own, "tmpfs", 0, "size="+b.Storage.Size))
	}
	return errors.Join(err, os.Mkdir(b.stubs, 0o755), os.Mkdir(b.root, 0o755))
}

// kernelFolders lists the directories that mountKernelFolders sets up instead of overlaying the host's.
var kernelFolders = []string{"/dev", "/proc", "/sys"}

// kernelTypes lists the kernel's pseudo file system types. Host mounts of these types are left out of the sandbox,
// because they control the machine.
var kernelTypes = []string{
	"autofs", "binfmt_misc", "bpf", "cgroup", "cgroup2", "debugfs", "devpts", "devtmpfs", "mqueue", "nsfs", "proc",
	"rpc_pipefs", "sysfs", "tracefs",
}

func isWithin(path, folder string) bool {
	return path == folder || strings.HasPrefix(path, strings.TrimSuffix(folder, "/")+"/")
}

func isLeftOut(path string, mounted *mountinfo.Info) bool {
	inKernelFolder := slices.ContainsFunc(kernelFolders, func(folder string) bool { return isWithin(path, folder) })
	return inKernelFolder && !isWithin(path, "/dev/shm") ||
		mounted != nil && slices.Contains(kernelTypes, mounted.FSType)
}

// plan appends to b.parts the mounts that make a host directory and its submounts visible in the sandbox.
func (b *viewBuilder) plan(folder string) error {
	if !hasLockedMounts(folder) {
		b.parts = append(b.parts, part{path: folder})
		for path := range b.mounts {
			if path != folder && isWithin(path, folder) {
				if err := b.planMount(path); err != nil {
					return err
				}
			}
		}
		return nil
	}
	if folder == "/" || !exists(b.stubs+folder) { // otherwise the overlay of its parent shows its stub
		b.parts = append(b.parts, part{path: folder})
	}
	if err := mirrorFolders("/", folder, b.stubs); err != nil {
		return err
	}
	for _, name := range b.namesIn(folder) {
		path := filepath.Join(folder, name)
		if err := b.planEntry(path); err != nil {
			return err
		}
	}
	return nil
}

// namesIn returns the sorted names in a host directory. If the user can't list the directory, it returns only the names
// that are known from mount points and lower layers.
func (b *viewBuilder) namesIn(folder string) (names []string) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		for _, layer := range b.Below {
			known, _ := os.ReadDir(string(layer) + folder)
			entries = append(entries, known...)
		}
		for path := range b.mounts {
			if below, found := strings.CutPrefix(path, folder+"/"); found {
				names = append(names, strings.Split(below, "/")[0])
			}
		}
	}
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// planMount adds a host mount point to the sandbox's planned mounts. It needs its own, because the overlay of its
// parent does not include submounts.
func (b *viewBuilder) planMount(path string) error {
	if isLeftOut(path, b.mounts[path]) {
		return nil
	}
	switch info, err := os.Lstat(path); {
	case err != nil: // this user can't reach it
	case info.IsDir():
		return b.plan(path)
	case info.Mode().IsRegular():
		b.parts = append(b.parts, part{path: path, file: true})
	}
	return nil
}

// Size limits for copying a file from a host directory that can't be overlaid: see makeView. Larger files are
// bind-mounted read-only instead.
const (
	maxStubBytes         = 16 << 10
	maxWritableStubBytes = 32 << 20
)

// planEntry handles one entry of a host directory that can't be overlaid. It copies small files and links to b.stubs,
// and plans mounts for subdirectories and large files.
func (b *viewBuilder) planEntry(path string) error {
	if isLeftOut(path, b.mounts[path]) {
		return os.MkdirAll(b.stubs+path, 0o755)
	}
	info, err := os.Lstat(path)
	switch {
	case err != nil:
		return nil
	case info.IsDir():
		if err := mirror(path, b.stubs+path, info); err != nil || unix.Access(path, unix.X_OK) != nil {
			return err
		}
		return b.plan(path)
	case !info.Mode().IsRegular():
		return mirror(path, b.stubs+path, info)
	}
	small := info.Size() <= maxStubBytes || info.Size() <= maxWritableStubBytes && unix.Access(path, unix.W_OK) == nil
	if small && mirror(path, b.stubs+path, info) == nil {
		return nil
	}
	b.parts = append(b.parts, part{path: path, file: true})
	return os.WriteFile(b.stubs+path, nil, 0o600)
}

// hasLockedMounts reports whether the kernel refuses to show a directory without the mounts below it: see
// mount_namespaces(7).
func hasLockedMounts(folder string) bool {
	fd, err := unix.OpenTree(unix.AT_FDCWD, folder, unix.OPEN_TREE_CLONE|unix.OPEN_TREE_CLOEXEC)
	if err == nil {
		_ = unix.Close(fd)
	}
	return errors.Is(err, unix.EINVAL)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// mountPart mounts a host directory in the sandbox as an overlay. It uses a read-only bind mount for a file.
func (b *viewBuilder) mountPart(p part) error {
	target := filepath.Join(b.root, p.path)
	if resolved, err := filepath.EvalSymlinks(target); err != nil || resolved != target {
		return nil // the machine has changed since the plan
	}
	if p.file {
		return ignoreMissing(mountReadOnly(p.path, target))
	}
	lowest := p.path
	if hasLockedMounts(p.path) {
		lowest = b.stubs + p.path
	}
	err := b.mountOverlay(p.path, target, lowest)
	if err == nil || p.path == "/" {
		return err
	}
	if errors.Is(err, unix.EACCES) || errors.Is(err, fs.ErrNotExist) {
		return nil // nobody could look into it anyway
	}
	if errors.Is(err, unix.ENOSPC) {
		return err
	}
	return b.mountCopy(p.path, target, err)
}

// mountOverlay mounts the overlay for the sandbox directory folder at target. From top to bottom, it stacks the
// writable layer, the layers in b.Below, and the directories in lowest.
func (b *viewBuilder) mountOverlay(folder, target string, lowest ...string) error {
	// The options name each directory by a descriptor, so that its path may have any length and any character.
	var opened []*os.File
	defer func() { spawner.CloseAll(opened) }()
	var openErr error
	open := func(path string) string {
		file, err := os.OpenFile(path, unix.O_PATH|unix.O_DIRECTORY, 0)
		if err != nil {
			openErr = err
			return ""
		}
		opened = append(opened, file)
		return pathOf(file)
	}
	var lower []string // the highest first
	for _, layer := range slices.Backward(b.Below) {
		if info, err := os.Lstat(string(layer) + folder); err == nil && info.IsDir() {
			lower = append(lower, open(string(layer)+folder))
		}
	}
	for _, each := range lowest {
		lower = append(lower, open(each))
	}
	upper := upperOf(b.layer, len(b.Overlays))
	work := filepath.Join(filepath.Dir(upper), "work")
	b.Overlays = append(b.Overlays, folder)
	info, err := os.Stat(lower[0])
	if err = errors.Join(openErr, err); err == nil {
		err = errors.Join(os.MkdirAll(work, 0o700), mirror(lower[0], upper, info))
	}
	if err != nil {
		return err
	}
	// With volatile, fsync does nothing. The other options keep a layer readable without the overlay: see saveLayer.
	options := fmt.Sprintf("lowerdir=%s,upperdir=%s,workdir=%s,volatile,index=off,metacopy=off,redirect_dir=nofollow",
		strings.Join(lower, ":"), open(upper), open(work))
	if b.Storage.Unprivileged {
		options += ",userxattr"
	}
	return mount("overlay", target, "overlay", unix.MS_NOSUID|unix.MS_NODEV, options)
}

// mountKernelFolders mounts a /proc for the sandbox's processes, a read-only /sys, and a /dev without hardware.
func (b *viewBuilder) mountKernelFolders(root string) error {
	dev := root + "/dev"
	if err := mount("tmpfs", dev, "tmpfs", unix.MS_NOSUID, "mode=755,size=1m"); err != nil {
		return err
	}
	errs := []error{
		mountProc(root + "/proc"), ignoreMissing(mountReadOnly("/sys", root+"/sys")), publishCycleFrequency(root),
		os.Mkdir(dev+"/shm", 0o755), os.Mkdir(dev+"/pts", 0o755),
		mount("devpts", dev+"/pts", "devpts", unix.MS_NOSUID, "newinstance,ptmxmode=666"),
		os.Mkdir(root+clockFolder, 0o755), mount(b.Storage.clocks(), root+clockFolder, "", unix.MS_BIND, ""),
	}
	for _, name := range []string{"/full", "/null", "/random", "/urandom", "/zero"} {
		errs = append(errs, os.WriteFile(dev+name, nil, 0o600), mount("/dev"+name, dev+name, "", unix.MS_BIND, ""),
			setMountFlags(dev+name, unix.MOUNT_ATTR_RDONLY)) // it can be written to, but its mode can't be changed
	}
	for name, target := range map[string]string{
		"/fd": "/proc/self/fd", "/stdin": "fd/0", "/stdout": "fd/1", "/stderr": "fd/2", "/ptmx": "pts/ptmx",
	} {
		errs = append(errs, os.Symlink(target, dev+name))
	}
	return errors.Join(errs...)
}

// mountProc mounts a /proc for the PID namespace of this process.
func mountProc(target string) error {
	err := mount("proc", target, "proc", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, "")
	if err != nil || os.Getuid() != 0 {
		return err
	}
	// Root needs no capability to change the kernel's settings. They are in all entries that are not about a process.
	entries, err := os.ReadDir(target)
	for _, entry := range entries {
		info, statErr := entry.Info()
		isProcess := entry.Name()[0] <= '9' || entry.Type() == fs.ModeSymlink
		if statErr == nil && !isProcess && (entry.IsDir() || info.Mode()&0o200 != 0) {
			path := filepath.Join(target, entry.Name())
			err = errors.Join(err, mountReadOnly(path, path))
		}
	}
	return err
}

// becomeRoot makes a directory the root of this mount namespace, and removes all other mounts: see pivot_root(2).
func becomeRoot(folder string) error {
	err := unix.Chdir(folder)
	if err == nil {
		err = unix.PivotRoot(".", ".")
	}
	if err == nil {
		err = unix.Unmount(".", unix.MNT_DETACH)
	} else if errors.Is(err, unix.EPERM) {
		// Docker's seccomp profile forbids that call. Then the directory covers the old root, as in switch_root(8).
		// Unlike a plain chroot, this leaves no way out: the highest that ".." can reach is the covered root.
		if err = unix.Mount(".", "/", "", unix.MS_MOVE, ""); err == nil {
			err = unix.Chroot(".")
		}
	}
	return os.NewSyscallError("change the root", err)
}

// FileOverride replaces one file with another inside a sandbox.
type FileOverride struct {
	Target string // the path that programs use
	With   string // the file that they find there
}

func mountCovers(covers []FileOverride) error {
	for _, cover := range covers {
		if err := ignoreMissing(mount(cover.With, cover.Target, "", unix.MS_BIND, "")); err != nil {
			return fmt.Errorf("replace %s: %w", cover.Target, err)
		}
	}
	return nil
}

// ignoreMissing returns nil for the error of a file that does not exist, or that this user can't reach.
func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.EACCES) {
		return nil
	}
	return err
}

// mountReadOnly creates a recursive, read-only bind mount.
func mountReadOnly(source, target string) error {
	if err := mount(source, target, "", unix.MS_BIND|unix.MS_REC, ""); err != nil {
		return err
	}
	return setMountFlags(target, unix.MOUNT_ATTR_RDONLY|unix.MOUNT_ATTR_NOSUID|unix.MOUNT_ATTR_NODEV)
}

// setMountFlags sets mount flags recursively, and stops mount propagation from the host.
func setMountFlags(target string, flags uint64) error {
	attributes := &unix.MountAttr{Attr_set: flags, Propagation: unix.MS_PRIVATE}
	return os.NewSyscallError("mount_setattr", unix.MountSetattr(unix.AT_FDCWD, target, unix.AT_RECURSIVE, attributes))
}

func mount(source, target, kind string, flags uintptr, options string) error {
	return os.NewSyscallError("mount "+source, unix.Mount(source, target, kind, flags, options))
}
