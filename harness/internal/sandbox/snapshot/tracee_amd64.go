package snapshot

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// This file reads a traced process. It ignores errors: they mean that the process was killed.

// systemCall is the call at either end of which a thread is stopped.
type systemCall struct {
	tid       int
	number    uint64
	arguments [6]uint64
	result    int64 // only after the call
}

func callOf(tid int) systemCall {
	var r unix.PtraceRegs
	_ = unix.PtraceGetRegs(tid, &r)
	return systemCall{tid, r.Orig_rax, [6]uint64{r.Rdi, r.Rsi, r.Rdx, r.R10, r.R8, r.R9}, int64(r.Rax)}
}

// bytes returns the memory to which an argument points.
func (c systemCall) bytes(argument, length int) []byte {
	return readMemory(c.tid, c.arguments[argument], length)
}

// text is like bytes, for a C string with its terminator.
func (c systemCall) text(argument int) []byte {
	text, _, _ := bytes.Cut(c.bytes(argument, unix.PathMax), []byte{0})
	return append(bytes.Clone(text), 0)
}

func (c systemCall) fd(argument int) int { return int(int32(c.arguments[argument])) }

// readMemory returns zeros for what lies beyond the end of a mapping.
func readMemory(tid int, address uint64, length int) []byte {
	data := make([]byte, length)
	if length > 0 {
		_, _ = unix.ProcessVMReadv(tid, []unix.Iovec{{Base: &data[0], Len: uint64(length)}},
			[]unix.RemoteIovec{{Base: uintptr(address), Len: length}}, 0)
	}
	return data
}

func wordAt(data []byte, index int) uint64 { return binary.NativeEndian.Uint64(data[8*index:]) }

func encode(value any) []byte {
	data, _ := binary.Append(nil, binary.NativeEndian, value) // it has a fixed size
	return data
}

func inProc(pid int, name string) string { return fmt.Sprintf("/proc/%d/%s", pid, name) }

func readProc(pid int, name string) string {
	text, _ := os.ReadFile(inProc(pid, name))
	return string(text)
}

func linkOf(pid int, name string) string {
	target, _ := os.Readlink(inProc(pid, name))
	return target
}

// valueIn returns the rest of the line of a file of /proc that begins with "name:".
func valueIn(text, name string) string {
	_, rest, _ := strings.Cut("\n"+text, "\n"+name+":")
	line, _, _ := strings.Cut(rest, "\n")
	return strings.TrimSpace(line)
}

// number returns the number with which a text begins, or 0.
func number(text string, base int) uint64 {
	first, _, _ := strings.Cut(text, " ")
	value, _ := strconv.ParseUint(first, base, 64)
	return value
}

// innerID returns the ID that a thread has in its own PID namespace.
func innerID(tid int) int {
	ids := valueIn(readProc(tid, "status"), "NSpid")
	return int(number(ids[strings.LastIndexByte(ids, '\t')+1:], 10))
}

func cpuTime(pid int) time.Duration {
	var used unix.Timespec
	_ = unix.ClockGettime(int32(^pid<<3|2), &used) // as clock_getcpuclockid(3) makes it
	return time.Duration(used.Nano())
}

// ptrace makes a request whose data is a pointer.
func ptrace[T any](request, tid int, address uintptr, data *T) error {
	_, _, errno := unix.RawSyscall6(unix.SYS_PTRACE, uintptr(request), uintptr(tid), address, uintptr(unsafe.Pointer(data)), 0, 0)
	if errno != 0 {
		return os.NewSyscallError("ptrace", errno)
	}
	return nil
}
