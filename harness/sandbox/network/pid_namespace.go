package network

import (
	"encoding/binary"
	"errors"
	"io"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// containedVariable is the environment variable that makes SpawnerMain call runContained. Its value is the program's
// path.
const containedVariable = "LOSTREPLY_CONTAINED"

// errorFD is the descriptor on which runContained reports an error.
const errorFD = 3

// startContained is syscall.ForkExec, for the first process of a PID namespace. The namespace needs its own /proc,
// which only a process inside can mount. So startContained starts lostreply again there, and that copy calls
// runContained.
func startContained(path string, args []string, attributes *syscall.ProcAttr) (int, error) {
	errorPipe, childEnd, err := os.Pipe()
	if err != nil {
		return 0, err
	}
	defer errorPipe.Close()
	attributes.Env = append(attributes.Env, containedVariable+"="+path)
	attributes.Files = append(attributes.Files[:errorFD:errorFD], childEnd.Fd())
	attributes.Sys.Cloneflags |= unix.CLONE_NEWPID | unix.CLONE_NEWNS
	pid, err := syscall.ForkExec("/proc/self/exe", args, attributes)
	_ = childEnd.Close()
	if err != nil {
		return 0, err
	}
	var errno uint32 // a successful exec closes the pipe, which gives EOF
	if err := binary.Read(errorPipe, binary.NativeEndian, &errno); !errors.Is(err, io.EOF) {
		return 0, errors.Join(err, syscall.Errno(errno))
	}
	return pid, nil
}

// runContained mounts /proc, and replaces this process by the program at path.
func runContained(path string) {
	unix.CloseOnExec(errorFD)
	_ = os.Unsetenv(containedVariable)
	// If the mount is forbidden, the program sees the machine's processes instead of its own.
	_ = unix.Mount("proc", "/proc", "proc", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, "")
	err := dropCapabilities()
	if err == nil {
		err = unix.Exec(path, os.Args, os.Environ())
	}
	var errno syscall.Errno
	errors.As(err, &errno)
	_ = binary.Write(os.NewFile(errorFD, "errors"), binary.NativeEndian, uint32(errno))
	os.Exit(1)
}
