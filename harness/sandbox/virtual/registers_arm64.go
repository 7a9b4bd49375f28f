package virtual

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

const auditArch = unix.AUDIT_ARCH_AARCH64

// The system calls that only older CPUs have. No call has these numbers here.
const (
	sysAlarm = 1<<20 + iota
	sysChown
	sysLchown
	sysEpollWait
	sysPoll
	sysSelect
	sysTime
)

const syscallInstruction = "\x01\x00\x00\xd4" // svc #0

// machineCode is empty, so programs get no vDSO, and make a system call for each reading of the clock. Go's signal
// handler must know whether it has interrupted the vDSO, so the code could not lie behind the copy, as it does on amd64.
const machineCode = ""

var functions map[string]uint64

// registers are those of a thread that is stopped at a system call: see syscall(2). The first argument and the result
// share a register.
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

// answer makes the kernel skip the call.
func (r *registers) answer(result int64) { r.call, r.Regs[0] = -1, uint64(result) }

// prepareCall makes a thread that returns from one system call make another.
func (r *registers) prepareCall(instruction, number uint64, arguments []uint64) {
	r.Pc, r.Regs[8] = instruction, number
	copy(r.Regs[:], arguments)
}
