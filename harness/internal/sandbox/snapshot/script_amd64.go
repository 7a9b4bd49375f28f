package snapshot

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// script is a list of system calls for a process that is being restored. Stopping it at each of thousands would take longer than
// copying its memory, so it executes them in a loop of its own.
type script []call

type call struct {
	Number    uint64
	Arguments [6]uint64
	// Data is what the argument with the index Pointer points to, unless it is empty.
	Data    []byte
	Pointer int
}

func newCall(number uint64, arguments ...uint64) (c call) {
	c.Number = number
	copy(c.Arguments[:], arguments)
	return c
}

func (c call) with(pointer int, data []byte) call {
	c.Pointer, c.Data = pointer, data
	return c
}

func (s *script) add(number uint64, arguments ...uint64) {
	*s = append(*s, newCall(number, arguments...))
}

func (s *script) open(path string, flags uint64) {
	*s = append(*s, newCall(unix.SYS_OPEN, 0, flags).with(0, []byte(path+"\x00")))
}

// openClock is the number of a call that stands for opening the clock's file, whose path differs between runs.
const openClock = 1 << 32

// scratch is where the loop and its script are. It lies below all that a loader or the kernel maps.
var scratch = span{1 << 20, 4 << 20}

// loop executes the table at rbx, of seven words for each call, until a number or a result is negative.
const loop = "" +
	"\x48\x8b\x03\x48\x85\xc0\x78\x25" + // mov rax, [rbx]; test rax, rax; js end
	"\x48\x8b\x7b\x08\x48\x8b\x73\x10\x48\x8b\x53\x18" + // rdi, rsi, rdx = [rbx+8], [rbx+16], [rbx+24]
	"\x4c\x8b\x53\x20\x4c\x8b\x43\x28\x4c\x8b\x4b\x30" + // r10, r8, r9 = [rbx+32], [rbx+40], [rbx+48]
	"\x0f\x05\x48\x85\xc0\x78\x06" + // syscall; test rax, rax; js end
	"\x48\x83\xc3\x38\xeb\xd3" + // add rbx, 56; jmp to the start
	"\xcc" // end: int3

// The offsets of the loop's system call and of its table, and the size of a row.
const syscallInLoop, tableAt, rowSize = 32, 64, 56

// layOut returns the content of scratch for a script.
func (s script) layOut() []byte {
	table, data := make([]uint64, 0, 7*len(s)+1), []byte{}
	dataAt := scratch.Start + tableAt + uint64(8*cap(table))
	for _, c := range s {
		if len(c.Data) > 0 {
			c.Arguments[c.Pointer] = dataAt + uint64(len(data))
			data = append(data, c.Data...)
		}
		table = append(append(table, c.Number), c.Arguments[:]...)
	}
	content := make([]byte, tableAt)
	copy(content, loop)
	return append(append(content, encode(append(table, noCall))...), data...)
}

var errEnded = errors.New("it has ended")

// puppet is a stopped thread that executes what it is told.
type puppet struct {
	Tracer
	tid int
	// base are registers that the kernel accepts.
	base unix.PtraceRegs
}

// run executes a script. It returns the ID of a thread that this has made, or 0.
func (p puppet) run(s script) (made int, err error) {
	content := s.layOut()
	if uint64(len(content)) > scratch.size() {
		return 0, errors.New("it has too many mappings")
	}
	r := p.base
	r.Rip, r.Rbx, r.Orig_rax = scratch.Start, scratch.Start+tableAt, noCall
	err = errors.Join(writeMemory(p.tid, []pages{{Span: span{scratch.Start, scratch.Start + uint64(len(content))}}}, content),
		unix.PtraceSetRegs(p.tid, &r))
	for event := -1; err == nil && event != 0; { // the stops for seccomp and for a new thread are events, but int3 is not
		if event, err = p.resume(unix.PtraceCont, unix.SIGTRAP); event == unix.PTRACE_EVENT_CLONE {
			id, _ := unix.PtraceGetEventMsg(p.tid)
			made = int(id)
		}
	}
	if err = errors.Join(err, unix.PtraceGetRegs(p.tid, &r)); err != nil {
		return 0, err
	}
	if done := int(r.Rbx-scratch.Start-tableAt) / rowSize; done < len(s) {
		return 0, fmt.Errorf("system call %d: %w", s[done].Number, unix.Errno(-r.Rax))
	}
	return made, nil
}

// resume lets the thread run until its next stop, which must be an event or have the given signal.
func (p puppet) resume(request func(tid, signal int) error, signal unix.Signal) (event int, err error) {
	if err := request(p.tid, 0); err != nil {
		return 0, err
	}
	status, isAlive := p.Await(p.tid)
	if !isAlive {
		return 0, errEnded
	}
	if event = int(status >> 16); event == 0 && status.StopSignal() != signal {
		return 0, fmt.Errorf("it got the signal %s", unix.SignalName(status.StopSignal()))
	}
	return event, nil
}

// step executes one call without the loop, and leaves the thread stopped after it. The thread must be entering a call if
// instruction is 0, and otherwise executes the one at that address.
func (p puppet) step(instruction uint64, c call) error {
	const syscallStop = unix.SIGTRAP | 0x80
	r, stops := p.base, 1
	r.Rdi, r.Rsi, r.Rdx = c.Arguments[0], c.Arguments[1], c.Arguments[2]
	r.R10, r.R8, r.R9 = c.Arguments[3], c.Arguments[4], c.Arguments[5]
	if r.Orig_rax = c.Number; instruction != 0 {
		r.Rip, r.Rax, r.Orig_rax, stops = instruction, c.Number, noCall, 2
	}
	err := unix.PtraceSetRegs(p.tid, &r)
	for ; err == nil && stops > 0; stops-- {
		_, err = p.resume(unix.PtraceSyscall, syscallStop)
	}
	if err = errors.Join(err, unix.PtraceGetRegs(p.tid, &r)); err == nil && int64(r.Rax) < 0 {
		return fmt.Errorf("system call %d: %w", c.Number, unix.Errno(-r.Rax))
	}
	return err
}

// writeMemory copies parts of content into a process.
func writeMemory(pid int, all []pages, content []byte) error {
	for _, each := range all {
		size := int(each.Span.size())
		count, err := unix.ProcessVMWritev(pid, []unix.Iovec{{Base: &content[each.Offset], Len: uint64(size)}},
			[]unix.RemoteIovec{{Base: uintptr(each.Span.Start), Len: size}}, 0)
		if count != size {
			return errors.Join(errors.New("its memory can't be written"), os.NewSyscallError("process_vm_writev", err))
		}
	}
	return nil
}
