package virtual

import (
	"math"

	"golang.org/x/sys/unix"
)

const auditArch = unix.AUDIT_ARCH_X86_64

// Legacy system calls, which newer architectures lack.
const (
	sysAlarm     = unix.SYS_ALARM
	sysChown     = unix.SYS_CHOWN
	sysLchown    = unix.SYS_LCHOWN
	sysEpollWait = unix.SYS_EPOLL_WAIT
	sysPoll      = unix.SYS_POLL
	sysSelect    = unix.SYS_SELECT
	sysTime      = unix.SYS_TIME
	sysFork      = unix.SYS_FORK
	sysVfork     = unix.SYS_VFORK
	sysCreat     = unix.SYS_CREAT
	sysLink      = unix.SYS_LINK
	sysLstat     = unix.SYS_LSTAT
	sysStat      = unix.SYS_STAT
	sysMkdir     = unix.SYS_MKDIR
	sysMknod     = unix.SYS_MKNOD
	sysOpen      = unix.SYS_OPEN
	sysRename    = unix.SYS_RENAME
	sysRmdir     = unix.SYS_RMDIR
	sysSymlink   = unix.SYS_SYMLINK
	sysUnlink    = unix.SYS_UNLINK
)

const syscallInstruction = "\x0f\x05"

// machineCode implements the vDSO's time functions for the virtual clock. It reads the shared page struct, which is
// mapped 4 KiB before the code.
const machineCode = "" +
	// 0x00 clock_gettime(id, timespec)
	"\x83\xff\x0b\x77\x2f" + // cmp edi, 11; ja kernel
	"\xb8\xf3\x0b\x00\x00\x0f\xa3\xf8\x73\x25" + // mov eax, virtualClocks; bt eax, edi; jnc kernel
	"\xe8\x55\x00\x00\x00" + // call monotonic
	"\xb9\xd2\x02\x00\x00\x0f\xa3\xf9\x72\x07" + // mov ecx, monotonicClocks; bt ecx, edi; jc over the add
	"\x48\x03\x05\xeb\xef\xff\xff" + // add rax, [page.epoch]
	"\xe8\x5c\x00\x00\x00\x48\x89\x06\x48\x89\x56\x08" + // call split; mov [rsi], rax; mov [rsi+8], rdx
	"\x31\xc0\xc3" + // xor eax, eax; ret
	"\xb8\xe4\x00\x00\x00\x0f\x05\xc3" + // kernel: mov eax, SYS_clock_gettime; syscall; ret
	// 0x3c gettimeofday(timeval)
	"\x48\x85\xff\x74\x17" + // test rdi, rdi; jz to the xor
	"\xe8\x34\x00\x00\x00\x48\x89\x07" + // call date; mov [rdi], rax
	"\x48\x69\xd2\xd3\x4d\x62\x10\x48\xc1\xea\x26\x48\x89\x57\x08" + // rdx /= 1000; mov [rdi+8], rdx
	"\x31\xc0\xc3" + // xor eax, eax; ret
	// 0x5b time(seconds)
	"\xe8\x1a\x00\x00\x00" + // call date
	"\x48\x85\xff\x74\x03\x48\x89\x07\xc3" + // test rdi, rdi; jz to the ret; mov [rdi], rax; ret
	// 0x69 monotonic: mov rax, [page.tick]; lock xadd [page.monotonic], rax; ret
	"\x48\x8b\x05\x98\xef\xff\xff\xf0\x48\x0f\xc1\x05\x87\xef\xff\xff\xc3" +
	// 0x7a date: call monotonic; add rax, [page.epoch]
	"\xe8\xea\xff\xff\xff\x48\x03\x05\x8a\xef\xff\xff" +
	// 0x86 split: rax, rdx = rax / 1e9, rax % 1e9; ret
	"\x31\xd2\xb9\x00\xca\x9a\x3b\x48\xf7\xf1\xc3" +
	// 0x91 clock_gettime for workers
	"\x83\xff\x0b\x77\x1b" + // cmp edi, 11; ja other
	"\xb9\xd2\x02\x00\x00\x0f\xa3\xf9\x73\x11" + // mov ecx, monotonicClocks; bt ecx, edi; jnc other
	"\xe8\xc4\xff\xff\xff\x48\x03\x05\x7c\xef\xff\xff" + // call monotonic; add rax, [page.shift]
	"\xe9\x74\xff\xff\xff" + // jmp to the call of split in clock_gettime
	"\xe9\x4a\xff\xff\xff" // other: jmp clock_gettime

// functions contains the start of each function in machineCode.
var functions = map[string]uint64{"clock_gettime": 0x00, "gettimeofday": 0x3c, "time": 0x5b}

// workersVDSO is the offset of the vDSO for workers in the clock's file, and workersFunctions are its functions: see uptime.
const workersVDSO = 32 << 10

var workersFunctions = map[string]uint64{"clock_gettime": 0x91, "gettimeofday": 0x3c, "time": 0x5b}

// registers holds the CPU registers of a thread that is stopped at a system call: see syscall(2).
type registers struct{ unix.PtraceRegs }

func (r *registers) load(tid int) error { return ptrace(unix.PTRACE_GETREGS, tid, 0, &r.PtraceRegs) }
func (r *registers) store(tid int)      { _ = ptrace(unix.PTRACE_SETREGS, tid, 0, &r.PtraceRegs) }

func (r *registers) isNative() bool {
	const codeSegment64 = 0x33
	return r.Cs == codeSegment64
}

func (r *registers) number() uint64          { return r.Orig_rax }
func (r *registers) setNumber(number uint64) { r.Orig_rax = number }
func (r *registers) result() int64           { return int64(r.Rax) }
func (r *registers) setResult(result int64)  { r.Rax = uint64(result) }
func (r *registers) stack() uint64           { return r.Rsp }
func (r *registers) instruction() uint64     { return r.Rip }

func (r *registers) argument(n int) *uint64 {
	return [...]*uint64{&r.Rdi, &r.Rsi, &r.Rdx, &r.R10, &r.R8, &r.R9}[n]
}

// answer makes the kernel skip the system call and return result.
func (r *registers) answer(result int64) { r.Orig_rax, r.Rax = math.MaxUint64, uint64(result) }

// prepareCall sets the registers so that the thread executes the given system call when it resumes. instruction is the
// address of a system call instruction.
func (r *registers) prepareCall(instruction, number uint64, arguments []uint64) {
	r.Rip, r.Rax = instruction, number
	for n, value := range arguments {
		*r.argument(n) = value
	}
}
