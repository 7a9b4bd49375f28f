package virtual

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"os"
	"strings"
	"sync/atomic"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// page is the shared memory from which programs read the virtual time, in nanoseconds.
//
// Programs normally read the time through the vdso(7), without a system call. The clock's file therefore contains a
// copy of the vDSO, this page, and replacement functions that read it, to which the copy's symbols point. The tracer
// maps that file into each new program as its vDSO.
type page struct {
	monotonic atomic.Int64
	tick      int64         // each reading adds this
	epoch     atomic.Int64  // the date, counted from 1970, at which monotonic was 0
	changes   atomic.Uint64 // of the realtime.Work: see Reset
	busy      atomic.Int64  // the last thread that the tracer found at work during the current move, or 0
	shift     atomic.Int64  // what a worker's monotonic clocks add to monotonic: see uptime
}

// uptime is what a worker's monotonic clocks show when its run begins. That is the same in each run, since a restored process
// remembers what they have shown. A server's must run on, as it outlives the run.
const uptime = 10 * 24 * time.Hour

// tick is added on every clock read, so that busy-wait loops terminate. It is about the real cost of a read, so
// spinning can't make the clock outrun real time.
const tick = 25 * time.Nanosecond

// The layout of the virtual clock's shared-memory file: a copy of the vDSO, one for workers at workersVDSO, the page
// struct, then machineCode. It supports memory pages of up to 64 KiB.
const (
	pageAt   = 64 << 10
	codeAt   = pageAt + 4<<10
	fileSize = codeAt + 4<<10
)

// Bit masks of clock_gettime(2) clock IDs: all virtualized clocks, and the subset that counts from boot. CPU-time
// clocks are not virtualized.
const virtualClocks, monotonicClocks = 0xbf3, 0x2d2

func isVirtual(clockID uint64) bool { return virtualClocks>>uint32(clockID)&1 == 1 }

// origin returns the value that the given clock has for a process at monotonic time 0.
func (p *process) origin(clockID uint64) int64 {
	switch {
	case monotonicClocks>>uint32(clockID)&1 == 0:
		return p.page.epoch.Load()
	case p.role == Worker && workersVDSO != 0:
		return p.page.shift.Load()
	}
	return 0
}

// now returns a clock's value as the replacement vDSO would, for programs that make a system call instead.
func (p *process) now(clockID uint64) int64 {
	return p.page.monotonic.Add(p.page.tick) - p.page.tick + p.origin(clockID)
}

// raise advances the virtual monotonic time to the given value. It never moves the clock backwards.
func (p *page) raise(to int64) { p.monotonic.Add(max(0, to-p.monotonic.Load())) }

func mapPage(fd int) (*page, []byte, error) {
	memory, err := unix.Mmap(fd, 0, fileSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		return nil, nil, os.NewSyscallError("mmap", err)
	}
	return (*page)(unsafe.Pointer(&memory[pageAt])), memory, nil
}

// createPage initializes and maps the virtual clock's shared-memory file. The clock starts at the current real time.
func createPage(file *os.File) (*page, error) {
	if err := file.Truncate(fileSize); err != nil {
		return nil, err
	}
	p, memory, err := mapPage(int(file.Fd()))
	if err != nil {
		return nil, err
	}
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &now)
	p.tick = int64(tick)
	p.monotonic.Store(now.Nano())
	p.epoch.Store(time.Now().UnixNano() - now.Nano())
	copy(memory[codeAt:], machineCode)
	if errors.Join(copyVDSO(memory, 0, functions), copyVDSO(memory, workersVDSO, workersFunctions)) != nil {
		clear(memory[:pageAt]) // programs then make a system call for each reading
	}
	return p, nil
}

// Entries of the auxiliary vector: see getauxval(3).
const atIgnore, atVDSO = 1, 33

// copyVDSO copies the kernel's vDSO to an offset of the clock's file, and points its symbols at functions in machineCode.
func copyVDSO(content []byte, at uint64, functions map[string]uint64) error {
	image := content[at:pageAt]
	entries, err := unix.Auxv()
	if err != nil {
		return err
	}
	memory, err := os.Open("/proc/self/mem")
	if err != nil {
		return err
	}
	defer memory.Close()
	for _, entry := range entries {
		if entry[0] != atVDSO {
			continue
		}
		var header elf.Header64 // the table of sections is its last part
		_, _ = memory.ReadAt(image[:unsafe.Sizeof(header)], int64(entry[1]))
		_, _ = binary.Decode(image, binary.NativeEndian, &header)
		size := min(int(header.Shoff)+int(header.Shnum)*int(header.Shentsize), len(image))
		_, _ = memory.ReadAt(image[:size], int64(entry[1]))
	}
	file, err := elf.NewFile(bytes.NewReader(image))
	if err != nil {
		return err
	}
	// The code must count as part of the vDSO: Go's signal handler asks whether it has interrupted that.
	header := (*elf.Header64)(unsafe.Pointer(&image[0]))
	segments := unsafe.Slice((*elf.Prog64)(unsafe.Pointer(&image[header.Phoff])), header.Phnum)
	for i := range segments {
		if elf.ProgType(segments[i].Type) == elf.PT_LOAD {
			segments[i].Filesz, segments[i].Memsz = fileSize-at, fileSize-at
		}
	}
	symbols, err := file.DynamicSymbols() // without symbol 0
	if err != nil {
		return err
	}
	table := unsafe.Slice((*elf.Sym64)(unsafe.Pointer(&image[file.Section(".dynsym").Offset])), len(symbols)+1)[1:]
	for i, symbol := range symbols {
		if offset, ok := functions[strings.TrimPrefix(symbol.Name, "__vdso_")]; ok {
			table[i].Value = codeAt - at + offset
		} else if elf.ST_TYPE(symbol.Info) == elf.STT_FUNC { // hide it: the program then makes a system call
			table[i].Value, table[i].Shndx = 0, 0
		}
	}
	return nil
}

// findSyscall returns the offset of a system call instruction in a vDSO image, or 0 if it finds none.
func findSyscall(image []byte) uint64 {
	file, err := elf.NewFile(bytes.NewReader(image))
	if err != nil || file.Section(".text") == nil {
		return 0
	}
	text := file.Section(".text")
	at := bytes.Index(image[text.Offset:text.Offset+text.Size], []byte(syscallInstruction))
	if at < 0 {
		return 0
	}
	return text.Offset + uint64(at)
}

// replaceVDSO maps the virtual clock's vDSO into a program that is about to return from execve(2). If that fails, as in
// a chroot, the program gets no vDSO, and reads the virtual time through slower, trapped system calls.
func (t *thread) replaceVDSO(r *registers) {
	if !r.isNative() {
		t.reportUnsupported("is a 32-bit program")
		return
	}
	at := r.stack() + 8*(t.word(r.stack())+2) // behind argc and argv
	for t.word(at) != 0 {                     // the environment
		at += 8
	}
	for at += 8; t.word(at) != atVDSO; at += 16 {
		if t.word(at) == 0 {
			return
		}
	}
	if t.syscallAt == 0 {
		t.writeWords(at, atIgnore)
		return
	}
	original, instruction := *r, t.word(at+8)+t.syscallAt
	call := func(r *registers, then func(*registers), number uint64, arguments ...uint64) {
		r.prepareCall(instruction, number, arguments)
		t.atExit = func(*registers) { t.atExit = then } // the first stop is the entry into the call
	}
	const here = unix.AT_FDCWD & 0xffffffff
	var offset uint64
	if t.role == Worker {
		offset = workersVDSO
	}
	path := r.stack() - 1<<10
	t.write(path, append([]byte(t.path), 0))
	call(r, func(r *registers) {
		fd := uint64(r.result()) // if this is an error, the next two calls just fail
		call(r, func(r *registers) {
			if r.result() < 0 {
				t.writeWords(at, atIgnore)
			} else {
				t.writeWords(at+8, uint64(r.result()))
			}
			call(r, func(r *registers) { *r = original }, unix.SYS_CLOSE, fd)
		}, unix.SYS_MMAP, 0, fileSize-offset, unix.PROT_READ|unix.PROT_WRITE|unix.PROT_EXEC, unix.MAP_SHARED, fd, offset)
	}, unix.SYS_OPENAT, here, path, unix.O_RDWR)
}
