package virtual

import (
	"maps"
	"os"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Operations of futex(2), in the bits of futexOperation.
const (
	futexWait          = 0
	futexLockPI        = 6
	futexWaitBitset    = 9
	futexWaitRequeuePI = 11
	futexLockPI2       = 13

	futexOperation = 0x7f
	futexRealtime  = 256 // a flag
)

// socketTimeouts are the options of socket(7) that set a timeout.
var socketTimeouts = []uint32{unix.SO_RCVTIMEO_OLD, unix.SO_SNDTIMEO_OLD, unix.SO_RCVTIMEO_NEW, unix.SO_SNDTIMEO_NEW}

type op = unix.SockFilter

func load(offset int) op { return op{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: uint32(offset)} }

// argument returns the offset of a system call's nth argument in seccomp_data.
func argument(n int) int { return 16 + 8*n }

// equal skips `yes` instructions if the loaded value is k, and `no` instructions otherwise.
func equal(k uint32, yes, no uint8) op {
	return op{Code: unix.BPF_JMP | unix.BPF_JEQ, K: k, Jt: yes, Jf: no}
}

func end(action uint32) op { return op{Code: unix.BPF_RET, K: action} }

// filterStart returns the prologue of a seccomp filter, which loads the system call number. It allows all calls of
// other architectures; replaceVDSO reports such programs as unsupported.
func filterStart() []op {
	const number, arch = 0, 4 // offsets in seccomp_data: see seccomp(2)
	return []op{load(arch), equal(auditArch, 1, 0), end(unix.SECCOMP_RET_ALLOW), load(number)}
}

// installFilter installs a seccomp filter that traps the time-related system calls of the calling thread and its
// descendants, and a worker's calls that modify files by their paths. Other calls, including waits without a timeout,
// are not trapped.
func installFilter(role Role) error {
	allow, trace := end(unix.SECCOMP_RET_ALLOW), end(unix.SECCOMP_RET_TRACE)
	// unlessOneOf allows the call if the loaded value is none of these.
	unlessOneOf := func(values ...uint32) (ops []op) {
		for i, value := range values {
			ops = append(ops, equal(value, uint8(len(values)-i), 0))
		}
		return append(ops, allow)
	}
	traceIfGiven := func(pointer int) []op {
		return []op{load(argument(pointer)), equal(0, 0, 2), load(argument(pointer) + 4), equal(0, 1, 0), trace, allow}
	}

	filter := filterStart()
	rule := func(call uint64, parts ...[]op) {
		body := slices.Concat(parts...)
		filter = append(append(filter, equal(uint32(call), 0, uint8(len(body)))), body...)
	}
	rule(unix.SYS_FUTEX, []op{load(argument(1)), {Code: unix.BPF_ALU | unix.BPF_AND, K: futexOperation}},
		unlessOneOf(futexWait, futexWaitBitset, futexLockPI, futexLockPI2, futexWaitRequeuePI), traceIfGiven(3))
	for _, call := range slices.Sorted(maps.Keys(waitCalls)) {
		switch wait := waitCalls[call]; {
		case call == unix.SYS_FUTEX:
		case wait.unit == millis: // 0 does not wait, and a negative number waits forever
			isNegative := op{Code: unix.BPF_JMP | unix.BPF_JSET, K: 1 << 31, Jt: 1}
			rule(call, []op{load(argument(wait.timeout)), equal(0, 2, 0), isNegative, trace, allow})
		default:
			rule(call, traceIfGiven(wait.timeout))
		}
	}
	rule(unix.SYS_RECVMMSG, traceIfGiven(4))
	rule(unix.SYS_CLOCK_GETTIME, []op{load(argument(0))}, unlessOneOf(0, 1, 4, 5, 6, 7, 8, 9, 11), []op{trace})
	for _, call := range []uint64{unix.SYS_SETSOCKOPT, unix.SYS_GETSOCKOPT} {
		rule(call, []op{load(argument(1))}, unlessOneOf(unix.SOL_SOCKET),
			[]op{load(argument(2))}, unlessOneOf(socketTimeouts...), []op{trace})
	}
	for _, call := range []uint64{
		unix.SYS_RESTART_SYSCALL, unix.SYS_GETTIMEOFDAY, sysTime, sysAlarm, unix.SYS_SETITIMER, unix.SYS_GETITIMER,
		unix.SYS_TIMERFD_CREATE, unix.SYS_TIMERFD_SETTIME, unix.SYS_TIMERFD_GETTIME,
		unix.SYS_TIMER_CREATE, unix.SYS_TIMER_SETTIME, unix.SYS_TIMER_GETTIME, unix.SYS_TIMER_DELETE,
	} {
		rule(call, []op{trace})
	}
	rule(unix.SYS_FCHMOD, []op{trace})
	if role == Worker {
		for _, call := range slices.Sorted(maps.Keys(entryCalls)) {
			rule(call, []op{trace})
		}
		for _, call := range []uint64{
			sysCreat, unix.SYS_OPENAT2, unix.SYS_TRUNCATE, unix.SYS_UTIMENSAT, unix.SYS_INOTIFY_ADD_WATCH,
		} {
			rule(call, []op{trace})
		}
		modifies := op{Code: unix.BPF_JMP | unix.BPF_JSET, K: openToModify, Jf: 1}
		rule(sysOpen, []op{load(argument(1)), modifies, trace, allow})
		rule(unix.SYS_OPENAT, []op{load(argument(2)), modifies, trace, allow})
	}
	// The clock can't follow these. Programs have another way for kernels without them, and for containers.
	for _, call := range []uint64{unix.SYS_IO_URING_SETUP, unix.SYS_FUTEX_WAITV, unix.SYS_FUTEX_WAIT} {
		rule(call, []op{end(unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS))})
	}
	// This does nothing: the tracer could not look at a program that is not "dumpable".
	rule(unix.SYS_PRCTL, []op{load(argument(0))}, unlessOneOf(unix.PR_SET_DUMPABLE), []op{end(unix.SECCOMP_RET_ERRNO)})
	return install(filter)
}

// install installs a seccomp filter on the calling thread. System calls that match no rule are allowed.
func install(filter []op) error {
	filter = append(filter, end(unix.SECCOMP_RET_ALLOW))
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	_, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW,
		uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return os.NewSyscallError("seccomp", errno)
	}
	return nil
}
