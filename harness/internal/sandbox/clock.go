package sandbox

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"lostreply/harness/internal/sandbox/virtual"
)

// clockFolder is where programs find the files of the virtual clocks.
const clockFolder = "/dev/lostreply"

// clocks returns the directory with the virtual clocks' shared-memory files, which sandboxes mount at clockFolder. It
// is on lostreply's own tmpfs, so it is never mounted noexec.
func (s storage) clocks() string { return s.layers() + "/clocks" }

// publishCycleFrequency adds the frequency of the processor's cycle counter to the /sys below root, as some kernels do.
// Without it, Abseil measures the frequency at the first contended lock, by sleeping for up to 255 ms: see
// GetNominalCPUFrequency in absl/base/internal/sysinfo.cc. So load on the host would decide when virtual time passes.
// And V8, which uses these locks, busy-waits for the thread that sleeps, which stalls the clock for good.
//
// Cycles have no fixed ratio to virtual time, so any plausible value will do.
func publishCycleFrequency(root string) error {
	const processor, kilohertz = "/sys/devices/system/cpu/cpu0", "2000000\n"
	folder := root + processor
	file := filepath.Join(folder, "tsc_freq_khz")
	entries, err := os.ReadDir(folder)
	if err != nil || exists(file) {
		return ignoreMissing(err)
	}
	// The kernel refuses an overlay of sysfs. So cover the directory, and bring back its entries.
	if err := mount("tmpfs", folder, "tmpfs", 0, "mode=755"); err != nil {
		return err
	}
	errs := []error{os.WriteFile(file, []byte(kilohertz), 0o644), os.Chmod(file, 0o644)}
	for _, entry := range entries {
		source, target := filepath.Join(processor, entry.Name()), filepath.Join(folder, entry.Name())
		switch entry.Type() {
		case fs.ModeSymlink:
			link, err := os.Readlink(source)
			errs = append(errs, err, os.Symlink(link, target))
		case fs.ModeDir:
			errs = append(errs, os.Mkdir(target, 0o755), mountReadOnly(source, target))
		default:
			errs = append(errs, os.WriteFile(target, nil, 0o644), mountReadOnly(source, target))
		}
	}
	return errors.Join(append(errs, setMountFlags(folder, unix.MOUNT_ATTR_RDONLY))...)
}

// NewClock starts a virtual clock for Program.Clock. It returns a ForbiddenError if this machine does not allow ptrace.
// Close the clock after its programs have exited.
func (m *Factory) NewClock() (*virtual.Clock, error) {
	name := fmt.Sprint("/", m.opened.Add(1))
	files, err := m.spawner.Call(&makeClockFile{Path: m.storage.clocks() + name})
	if err != nil {
		return nil, fmt.Errorf("make a clock: %w", err)
	}
	defer files[0].Close()
	clock, err := virtual.New(files[0], clockFolder+name)
	if err != nil {
		return nil, err
	}
	if _, err := m.spawner.Call(&tryClock{}, clock.Socket()); err != nil {
		_ = clock.Close()
		return nil, ForbiddenError{fmt.Errorf("programs can't be traced here (%w)", err)}
	}
	return clock, nil
}

// makeClockFile is a spawner.Request that creates a virtual clock's shared-memory file. The file is world-writable,
// because a program may switch users.
type makeClockFile struct{ Path string }

func (r *makeClockFile) Execute([]*os.File) ([]*os.File, error) {
	file, err := os.Create(r.Path)
	if err != nil {
		return nil, err
	}
	return []*os.File{file}, file.Chmod(0o666)
}

// tryClock is a spawner.Request that checks whether this machine permits the ptrace and seccomp calls that the virtual
// clock needs. It is sent with the clock's control socket.
type tryClock struct{ Tried bool }

func (*tryClock) Execute(attached []*os.File) ([]*os.File, error) {
	return nil, virtual.Join(attached[0], virtual.Server, "")
}
