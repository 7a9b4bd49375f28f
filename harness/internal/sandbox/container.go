package sandbox

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	securejoin "github.com/cyphar/filepath-securejoin"
	"golang.org/x/sys/unix"

	"lostreply/harness/internal/sandbox/netns"
)

// Container is the root file system of a program that runs from an image. It persists for the whole run, as it would
// across container restarts.
//
// Roots and volumes are additional overlays in the sandbox, at /dev/containers/NAME and /dev/volumes/NAME, so writes to
// them go to the sandbox's writable layer like any other.
type Container struct {
	Name string
	// Image is the directory with the image's files.
	Image string
	// Files maps paths to contents that are added to the image, or replace its files.
	Files  map[string][]byte
	Mounts []Mount
}

// Mount describes what is mounted at Target: a host path, a named volume, or else a file with the given Content.
// Containers share volumes by name. A volume is initialized from the first image that contains Target.
type Mount struct {
	Target, Bind, Volume, Content string
	ReadOnly                      bool
}

const containersFolder, volumesFolder = "/dev/containers/", "/dev/volumes/"

// sources maps the sandbox path of each container root and volume to the host directory behind it.
type sources map[string]string

// onMachine translates a sandbox path to the host path of its original, unmodified file.
func (s sources) onMachine(path string) string {
	for folder, source := range s {
		if isWithin(path, folder) {
			return source + path[len(folder):]
		}
	}
	return path
}

// mountContainers mounts the containers' root file systems and volumes in the sandbox. The host's directories must
// already be mounted.
func (b *viewBuilder) mountContainers() error {
	b.Sources = sources{}
	volumes := map[string]bool{}
	for _, c := range b.Containers {
		b.Sources[containersFolder+c.Name] = c.Image
		for _, m := range c.Mounts {
			if m.Volume == "" {
				continue
			}
			volumes[volumesFolder+m.Volume] = true
			content, _ := securejoin.SecureJoin(c.Image, m.Target)
			if info, err := os.Stat(content); err == nil && info.IsDir() && b.Sources[volumesFolder+m.Volume] == "" {
				b.Sources[volumesFolder+m.Volume] = content
			}
		}
	}
	for _, folder := range slices.Sorted(maps.Keys(volumes)) {
		lowest := b.Sources[folder]
		if lowest == "" {
			lowest = b.stubs + folder
		}
		err := errors.Join(makeFolders(b.stubs+folder), makeFolders(b.root+folder))
		if err = errors.Join(err, b.mountOverlay(folder, b.root+folder, lowest)); err != nil {
			return fmt.Errorf("volume %s: %w", filepath.Base(folder), err)
		}
	}
	for _, c := range b.Containers {
		if err := b.mountContainer(c); err != nil {
			return fmt.Errorf("container %s: %w", c.Name, err)
		}
	}
	return nil
}

func (b *viewBuilder) mountContainer(c Container) error {
	folder := containersFolder + c.Name
	root, added := b.root+folder, additions{image: c.Image, stub: b.stubs + folder}
	errs := []error{makeFolders(root), makeFolders(filepath.Dir(added.stub)), added.folder("/")}
	for _, each := range kernelFolders {
		errs = append(errs, makeFolders(added.stub+each)) // this hides a link of that name
	}
	for path, content := range netns.ResolverFiles() {
		errs = append(errs, added.file(path, []byte(content)))
	}
	for path, content := range c.Files {
		errs = append(errs, added.file(path, content))
	}
	mounts := slices.SortedFunc(slices.Values(c.Mounts), func(x, y Mount) int {
		return strings.Compare(x.Target, y.Target)
	})
	for i, m := range mounts {
		source := b.root + volumesFolder + m.Volume
		if m.Bind != "" {
			source, _ = securejoin.SecureJoin(b.root, m.Bind)
		} else if m.Volume == "" {
			source = fmt.Sprint(added.stub, "@", i)
			errs = append(errs, os.WriteFile(source, []byte(m.Content), 0o644), os.Chmod(source, 0o644))
		}
		mounts[i].Bind = source
		if info, err := os.Stat(source); err != nil { // as Docker does
			errs = append(errs, makeFolders(source))
		} else if !info.IsDir() { // made here, it does not count as a file that the run has written
			errs = append(errs, added.file(m.Target, nil))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	if err := b.mountOverlay(folder, root, added.stub, c.Image); err != nil {
		return err
	}
	if err := errors.Join(b.mountKernelFolders(root), mountTemporary(root+"/dev/shm")); err != nil {
		return err
	}
	for _, m := range mounts {
		if err := mountInto(root, m); err != nil {
			return fmt.Errorf("%s: %w", m.Target, err)
		}
	}
	return nil
}

// mountInto mounts Mount.Bind into a container's root.
func mountInto(root string, m Mount) error {
	target, err := securejoin.SecureJoin(root, m.Target)
	info, statErr := os.Stat(m.Bind)
	switch err = errors.Join(err, statErr); {
	case err != nil || exists(target):
	case info.IsDir():
		err = makeFolders(target)
	default: // it lies in another mount
		err = errors.Join(makeFolders(filepath.Dir(target)), os.WriteFile(target, nil, 0o644))
	}
	if err != nil {
		return err
	}
	if m.ReadOnly {
		return mountReadOnly(m.Bind, target)
	}
	return mount(m.Bind, target, "", unix.MS_BIND|unix.MS_REC, "")
}

func mountTemporary(folder string) error {
	return errors.Join(makeFolders(folder), mount("tmpfs", folder, "tmpfs", unix.MS_NOSUID|unix.MS_NODEV, "mode=1777"))
}

// additions adds files to a container image without modifying it. They are written to the directory stub, which is then
// overlaid on the directory image.
type additions struct{ image, stub string }

// folder creates a directory and its parents under a.stub. It copies owner and mode from the image, because overlayfs
// takes them from the topmost layer. path must contain no symlinks.
func (a additions) folder(path string) error {
	if info, err := os.Lstat(a.image + path); err == nil && info.IsDir() {
		return mirrorFolders(a.image, path, a.stub)
	}
	return errors.Join(a.folder(filepath.Dir(path)), makeFolders(a.stub+path))
}

func (a additions) file(path string, content []byte) error {
	folder, err := securejoin.SecureJoin(a.image, filepath.Dir(path))
	if err != nil {
		return err
	}
	folder = filepath.Clean("/" + strings.TrimPrefix(folder, a.image))
	file := filepath.Join(a.stub, folder, filepath.Base(path))
	return errors.Join(a.folder(folder), os.WriteFile(file, content, 0o644), os.Chmod(file, 0o644))
}

// makeFolders is os.MkdirAll for directories that all users may enter, whatever the umask.
func makeFolders(path string) error {
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return errors.Join(makeFolders(filepath.Dir(path)), os.Mkdir(path, 0o755), os.Chmod(path, 0o755))
}
