package virtual

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

const auditArch = unix.AUDIT_ARCH_AARCH64

// Legacy system calls, which arm64 lacks. These numbers match no call.
const (
	sysAlarm = 1<<20 + iota
	sysChown
	sysLchown
	sysEpollWait
	sysPoll
	sysSelect
	sysTime
	sysFork
	sysVfork
	sysCreat
	sysLink
	sysLstat
	sysStat
	sysMkdir
	sysMknod
	sysOpen
	sysRename
	sysRmdir
	sysSymlink
	sysUnlink
)

const syscallInstruction = "\x01\x00\x00\xd4" // svc #0

// machineCode implements the vDSO's time functions for the virtual clock. It reads the shared page struct, which is
// mapped 4 KiB before the code.
const machineCode = "" +
	// 0x00 clock_gettime(id, timespec)
	"\x1f\x2c\x00\x71\xa8\x03\x00\x54" + // cmp w0, 11; b.hi kernel
	"\x62\x7e\x81\x52\x42\x24\xc0\x1a\x42\x03\x00\x36" + // mov w2, virtualClocks; lsr w2, w2, w0; tbz w2, 0, kernel
	"\x26\x00\x80\xd2\x05\x00\x00\x14" + // mov x6, 1; b read
	// 0x1c gettimeofday(timeval)
	"\xa0\x02\x00\xb4\xe1\x03\x00\xaa\x00\x00\x80\x52\x06\x7d\x80\xd2" + // cbz x0, done; mov x1, x0; mov w0, 0; mov x6, 1000
	// read: x6 is the unit of the second field
	"\xa3\x7e\xff\x10\x64\x04\x40\xf9" + // adr x3, page; ldr x4, [page.tick]
	"\x65\xfc\x5f\xc8\xa2\x00\x04\x8b\x62\xfc\x07\xc8\xa7\xff\xff\x35" + // x5 = [page.monotonic], and add x4 there: ldaxr, add, stlxr, cbnz
	"\x42\x5a\x80\x52\x42\x24\xc0\x1a\x62\x00\x00\x37" + // mov w2, monotonicClocks; lsr w2, w2, w0; tbnz w2, 0, over the add
	"\x62\x08\x40\xf9\xa5\x00\x02\x8b" + // ldr x2, [page.epoch]; add x5, x5, x2
	"\x02\x40\x99\xd2\x42\x73\xa7\xf2" + // x2 = 1e9
	"\xa4\x08\xc2\x9a\x85\x94\x02\x9b\xa5\x08\xc6\x9a\x24\x14\x00\xa9" + // x4, x5 = x5 / x2, x5 % x2 / x6; stp x4, x5, [x1]
	"\x00\x00\x80\xd2\xc0\x03\x5f\xd6" + // done: mov x0, 0; ret
	"\x28\x0e\x80\xd2\x01\x00\x00\xd4\xc0\x03\x5f\xd6" // kernel: mov x8, SYS_clock_gettime; svc 0; ret

// functions contains the start of each function in machineCode.
var functions = map[string]uint64{"__kernel_clock_gettime": 0x00, "__kernel_gettimeofday": 0x1c}

// No process is restored here, so workers have the same vDSO as servers: see uptime.
const workersVDSO = 0

var workersFunctions = functions

// registers holds the CPU registers of a thread that is stopped at a system call: see syscall(2). The first argument
// and the result share a register.
type registers struct {
	unix.PtraceRegsArm64
	call int32 // the kernel keeps the call's number apart
	size uint64
}

// transfer reads or writes a set of registers, and returns its size.
func transfer(request, tid int, set uintptr, data unsafe.Pointer, size uintptr) (uint64, error) {
	vector := unix.Iovec{Base: (*byte)(data), Len: uint64(size)}
	err := ptrace(request, tid, set, &vector)
	return vector.Len, err
}

// The sets of registers: see the kernel's include/uapi/linux/elf.h.
const generalSet, callSet = 1, 0x404

func (r *registers) load(tid int) (err error) {
	general := &r.PtraceRegsArm64
	r.size, err = transfer(unix.PTRACE_GETREGSET, tid, generalSet, unsafe.Pointer(general), unsafe.Sizeof(*general))
	_, _ = transfer(unix.PTRACE_GETREGSET, tid, callSet, unsafe.Pointer(&r.call), unsafe.Sizeof(r.call))
	return err
}

func (r *registers) store(tid int) {
	_, _ = transfer(unix.PTRACE_SETREGSET, tid, generalSet, unsafe.Pointer(&r.PtraceRegsArm64), uintptr(r.size))
	_, _ = transfer(unix.PTRACE_SETREGSET, tid, callSet, unsafe.Pointer(&r.call), unsafe.Sizeof(r.call))
}

func (r *registers) isNative() bool          { return r.size == uint64(unsafe.Sizeof(r.PtraceRegsArm64)) }
func (r *registers) number() uint64          { return uint64(r.call) }
func (r *registers) setNumber(number uint64) { r.call = int32(number) }
func (r *registers) result() int64           { return int64(r.Regs[0]) }
func (r *registers) setResult(result int64)  { r.Regs[0] = uint64(result) }
func (r *registers) stack() uint64           { return r.Sp }
func (r *registers) instruction() uint64     { return r.Pc }
func (r *registers) argument(n int) *uint64  { return &r.Regs[n] }

// answer makes the kernel skip the system call and return result.
func (r *registers) answer(result int64) { r.call, r.Regs[0] = -1, uint64(result) }

// prepareCall sets the registers so that the thread executes the given system call when it resumes. instruction is the
// address of a system call instruction.
func (r *registers) prepareCall(instruction, number uint64, arguments []uint64) {
	r.Pc, r.Regs[8] = instruction, number
	copy(r.Regs[:], arguments)
}
