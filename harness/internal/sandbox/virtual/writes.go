package virtual

import (
	"maps"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"
)

// This file stops a process at its writes, for modified.go. Most writes go to sockets and pipes, and a seccomp filter
// can't tell those from files. So a process gets that filter only when it first opens a file for writing.

// writeCalls has the calls that write to a descriptor, and which argument that is.
var writeCalls = map[uint64]int{
	unix.SYS_WRITE: 0, unix.SYS_WRITEV: 0, unix.SYS_PWRITE64: 0, unix.SYS_PWRITEV: 0, unix.SYS_PWRITEV2: 0,
	unix.SYS_FTRUNCATE: 0, unix.SYS_FALLOCATE: 0, unix.SYS_SENDFILE: 0, unix.SYS_SPLICE: 2, unix.SYS_COPY_FILE_RANGE: 2,
}

var writeFilter = filterOf(writeCalls)

// filterOf returns a seccomp filter that traps some calls.
func filterOf(calls map[uint64]int) []op {
	filter := filterStart()
	for i, call := range slices.Sorted(maps.Keys(calls)) {
		filter = append(filter, equal(uint32(call), uint8(len(calls)-i), 0))
	}
	return append(filter, end(unix.SECCOMP_RET_ALLOW), end(unix.SECCOMP_RET_TRACE))
}

// trap takes the next step towards installing a filter in all threads of the process, and sets done after the last. The
// thread then repeats the call at which it is stopped. Its children inherit the filter, as they do its descriptors.
func (t *thread) trap(r *registers, filter []op, done *bool) {
	// Without capabilities, a thread must first give up set-user-ID programs. The sandbox's mounts ignore those anyway.
	if !t.gainsNoPrivileges {
		t.callFirst(r, &t.gainsNoPrivileges, unix.SYS_PRCTL, unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
		return
	}
	// The filter lies just below the ABI's red zone. That is within the reserve that each goroutine's stack has.
	const redZone = 128
	instructions := encode(filter)
	at := r.stack() - redZone - uint64(len(instructions))
	program := at - uint64(unsafe.Sizeof(unix.SockFprog{}))
	t.write(at, instructions)
	t.writeWords(program, uint64(len(filter)), at)
	const flags = unix.SECCOMP_FILTER_FLAG_TSYNC | unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW
	t.callFirst(r, done, unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, program)
}

// callFirst replaces the call that the thread is entering by another, sets done, and lets the thread repeat its own. No
// signal handler can run while the registers are not the program's.
func (t *thread) callFirst(r *registers, done *bool, number uint64, arguments ...uint64) {
	original := *r
	r.setNumber(number)
	for n, value := range arguments {
		*r.argument(n) = value
	}
	t.atExit = func(r *registers) {
		*r, *done = original, true
		r.prepareCall(r.instruction()-uint64(len(syscallInstruction)), r.number(), nil)
	}
}

// enterWriteCall is enter, for writeCalls. It returns false for any other call.
func (t *thread) enterWriteCall(r *registers) bool {
	argument, writes := writeCalls[r.number()]
	if !writes {
		return false
	}
	fd := int64(int32(*r.argument(argument)))
	if t.enterJournalWrite(r); !t.atCommit && t.isRegularFile(fd) {
		t.afterSuccess(func(int64) { t.stamp(unix.AT_FDCWD, t.descriptor(fd)) })
	}
	return true
}
