package virtual

import (
	"encoding/binary"
	"fmt"
	"unsafe"

	"golang.org/x/sys/unix"
)

// This file puts heartbeat files on the virtual clock. A pre-fork server such as Gunicorn shares an empty, unlinked
// file with each child. The child touches it, and the parent kills the child if fstat(2) shows an old timestamp. That
// would kill healthy children, for two reasons:
//
//   - The kernel sets ctime in real time. Gunicorn 20 and 21 call fchmod(2), and compare ctime with the date.
//   - A child can't touch the file during a clock jump. That also affects later versions, which set mtime explicitly.
//
// Trapping fstat in the seccomp filter would slow down every program's startup. So the filter traps only the calls that
// touch a file, and the tracer then follows all system calls of that one parent, which is mostly asleep.

// heartbeat is the last touch of a heartbeat file.
type heartbeat struct {
	file   fileID
	date   int64 // virtual, in nanoseconds since 1970
	jumped int64 // tracer.jumped at that time
}

type fileID struct{ device, inode uint64 }

func idOf(stat *unix.Stat_t) fileID { return fileID{stat.Dev, stat.Ino} }

// mayBeHeartbeat reports whether a file has neither a name nor content, so that only its metadata can be of use.
func mayBeHeartbeat(stat *unix.Stat_t) bool {
	return stat.Mode&unix.S_IFMT == unix.S_IFREG && stat.Nlink == 0 && stat.Size == 0
}

// enterTouch is enter, for fchmod(2) and futimens(3).
func (t *thread) enterTouch(r *registers) {
	if r.number() == unix.SYS_UTIMENSAT && *r.argument(1) != 0 { // only without a path is it futimens(3)
		return
	}
	fd := int32(*r.argument(0))
	var own, parents unix.Stat_t
	stat := func(pid int, to *unix.Stat_t) bool {
		return unix.Stat(fmt.Sprintf("/proc/%d/fd/%d", pid, fd), to) == nil
	}
	if t.parent != nil && stat(t.tid, &own) && mayBeHeartbeat(&own) &&
		stat(t.parent.pid, &parents) && idOf(&own) == idOf(&parents) {
		t.parent.recordHeartbeat(fd, idOf(&own))
	}
}

func (p *process) recordHeartbeat(fd int32, file fileID) {
	p.heartbeats[fd] = heartbeat{file: file, date: p.now(unix.CLOCK_REALTIME), jumped: p.jumped}
}

// followCall handles a stop at either end of any system call, which matters in a process that receives heartbeats.
func (t *thread) followCall() {
	if t.stopKind() != unix.PTRACE_SYSCALL_INFO_ENTRY {
		t.runOnce(&t.atInterrupt) // this stop replaces that of PTRACE_INTERRUPT: see ptrace(2)
		return
	}
	if len(t.heartbeats) == 0 {
		return
	}
	t.withRegisters(func(r *registers) {
		fd, address := int32(*r.argument(0)), *r.argument(1)
		if r.number() == unix.SYS_NEWFSTATAT && *r.argument(3)&unix.AT_EMPTY_PATH != 0 { // some versions of glibc
			address = *r.argument(2)
		} else if r.number() != unix.SYS_FSTAT {
			return
		}
		t.atExit = func(r *registers) {
			if r.result() == 0 {
				t.adjustTimestamps(fd, address)
			}
		}
	})
}

// adjustTimestamps rewrites the struct stat at address, if it describes a heartbeat file. The file's age becomes the
// virtual time since the last heartbeat, without clock jumps.
func (t *thread) adjustTimestamps(fd int32, address uint64) {
	var stat unix.Stat_t
	data := make([]byte, unsafe.Sizeof(stat))
	t.read(address, data)
	if _, err := binary.Decode(data, binary.NativeEndian, &stat); err != nil || !mayBeHeartbeat(&stat) {
		return
	}
	if t.heartbeats[fd].file != idOf(&stat) { // a new child's, which is still starting
		t.recordHeartbeat(fd, idOf(&stat))
	}
	last := t.heartbeats[fd]
	skipped := t.jumped - last.jumped
	t.writeTimes(address+uint64(unsafe.Offsetof(stat.Ctim)), nanos, last.date+skipped)
	t.writeTimes(address+uint64(unsafe.Offsetof(stat.Mtim)), nanos, stat.Mtim.Nano()+skipped)
}
