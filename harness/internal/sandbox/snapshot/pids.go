package snapshot

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A restored process must have its recorded IDs: the C library keeps them in its locks, and a child of Gunicorn exits if its
// parent is not the one that it remembers. Only a privileged process inside a PID namespace can choose the next ID there, so the
// tracer asks process 1.

// The run that records takes its IDs from FirstPID on. All others begin at EndPID or above, which keeps those IDs free.
const (
	FirstPID = 1000
	EndPID   = 5000
)

// LastPIDFile has the ID after which the kernel looks for a free one, in the PID namespace of the process that uses it.
const LastPIDFile = "/proc/sys/kernel/ns_last_pid"

// ServePIDs answers the requests of a Follower on a blocking socket, until that is closed.
func ServePIDs(socket *os.File) {
	defer socket.Close()
	counter, err := os.OpenFile(LastPIDFile, os.O_RDWR, 0)
	if err != nil {
		return
	}
	defer counter.Close()
	fd, counterFD := socket.Fd(), counter.Fd()
	// Between the two writes, Go's scheduler must not start a thread, which would take the ID. Raw calls don't wake it.
	raw := func(number, fd uintptr, data []byte) int {
		for {
			count, _, errno := unix.RawSyscall6(number, fd, uintptr(unsafe.Pointer(&data[0])), uintptr(len(data)), 0, 0, 0)
			if errno != unix.EINTR {
				return int(count)
			}
		}
	}
	for {
		var wanted int32
		if binary.Read(socket, binary.NativeEndian, &wanted) != nil {
			return
		}
		usual, signal := make([]byte, 16), []byte{0}
		length := raw(unix.SYS_PREAD64, counterFD, usual)
		if length <= 0 || raw(unix.SYS_PWRITE64, counterFD, fmt.Append(nil, wanted-1)) <= 0 {
			return
		}
		raw(unix.SYS_WRITE, fd, signal)
		raw(unix.SYS_READ, fd, signal)
		raw(unix.SYS_PWRITE64, counterFD, usual[:length])
		raw(unix.SYS_WRITE, fd, signal)
	}
}

// withPID calls create, which makes one process or thread in the sandbox. That gets the given ID, unless another is faster.
func withPID(server *os.File, id int, create func()) error {
	ask := func(request any) error {
		return errors.Join(binary.Write(server, binary.NativeEndian, request),
			binary.Read(server, binary.NativeEndian, new(byte)))
	}
	err := ask(int32(id))
	create()
	if errors.Join(err, ask(byte(0))) != nil {
		return errors.New("this kernel does not let lostreply choose a process ID")
	}
	return nil
}
