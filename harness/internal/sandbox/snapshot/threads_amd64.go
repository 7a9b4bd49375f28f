package snapshot

import (
	"errors"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"
)

// threadFlags are those of clone(2) that make a thread.
const threadFlags = unix.CLONE_VM | unix.CLONE_FS | unix.CLONE_FILES | unix.CLONE_SIGHAND | unix.CLONE_THREAD |
	unix.CLONE_SYSVSEM | unix.CLONE_CHILD_CLEARTID

// threadImage is a thread. If it was in a system call, its registers make it begin that call again.
type threadImage struct {
	ID        int    // in the sandbox
	ExitWord  uint64 // see recording.exitWords
	Registers unix.PtraceRegs
	Extended  []byte // the vector registers, and the rights for protection keys
	Blocked   uint64 // signals
	Settings  script
}

// extendedSet is NT_X86_XSTATE: see PTRACE_GETREGSET in ptrace(2).
const extendedSet = 0x202

// syscallSize is the length of the instruction.
const syscallSize = 2

func (r *recording) captureThreads(threads []int) error {
	if !slices.Contains(threads, r.pid) {
		return errors.New("it has ended")
	}
	for _, tid := range threads {
		t := threadImage{ID: innerID(tid), Settings: r.threadSettings[tid], Extended: make([]byte, 16<<10)}
		extended := unix.Iovec{Base: &t.Extended[0], Len: uint64(len(t.Extended))}
		var stop uint8 // the first field of struct ptrace_syscall_info
		err := errors.Join(unix.PtraceGetRegs(tid, &t.Registers), ptrace(unix.PTRACE_GETREGSET, tid, extendedSet, &extended),
			ptrace(unix.PTRACE_GETSIGMASK, tid, unsafe.Sizeof(t.Blocked), &t.Blocked),
			ptrace(unix.PTRACE_GET_SYSCALL_INFO, tid, unsafe.Sizeof(stop), &stop))
		if err != nil {
			return err
		}
		t.Extended, t.ExitWord = t.Extended[:extended.Len], r.exitWords[t.Registers.Fs_base]
		rewind(&t.Registers, stop == unix.PTRACE_SYSCALL_INFO_ENTRY || stop == unix.PTRACE_SYSCALL_INFO_SECCOMP)
		if tid == r.pid {
			r.made.Threads = slices.Insert(r.made.Threads, 0, t)
		} else {
			r.made.Threads = append(r.made.Threads, t)
		}
	}
	return nil
}

// rewind makes registers repeat a system call that has not begun, or that was interrupted.
func rewind(r *unix.PtraceRegs, isEntering bool) {
	const firstRestart, lastRestart = 512, 516 // see the kernel's include/linux/errno.h
	errno := -int64(r.Rax)
	isInterrupted := int64(r.Orig_rax) >= 0 && (errno == int64(unix.EINTR) || errno >= firstRestart && errno <= lastRestart)
	if isEntering || isInterrupted {
		r.Rip, r.Rax = r.Rip-syscallSize, r.Orig_rax
	}
	r.Orig_rax = noCall
}

// noCall in Orig_rax keeps the kernel from restarting a call.
const noCall = ^uint64(0)

func (t threadImage) applyTo(tid int) error {
	extended := unix.Iovec{Base: &t.Extended[0], Len: uint64(len(t.Extended))}
	return errors.Join(unix.PtraceSetRegs(tid, &t.Registers), ptrace(unix.PTRACE_SETREGSET, tid, extendedSet, &extended),
		ptrace(unix.PTRACE_SETSIGMASK, tid, unsafe.Sizeof(t.Blocked), &t.Blocked))
}
