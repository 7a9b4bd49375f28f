package snapshot

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

const pageSize = 4 << 10

// region is a mapping of a process: see proc_pid_smaps(5).
type region struct {
	span
	offset uint64
	path   string // or a label such as [heap], or nothing
	// hasOwnPages is true if the process has written to it.
	hasOwnPages bool
	key         uint64 // see pkeys(7)
	flags       []string
}

// regionsIn parses the file maps or smaps.
func regionsIn(text string) (all []region) {
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(line, " ")
		value = strings.TrimSpace(value)
		if start, end, isRegion := strings.Cut(name, "-"); isRegion {
			fields := strings.SplitN(value+" ", " ", 5) // rights, offset, device, inode, path
			all = append(all, region{
				span: span{number(start, 16), number(end, 16)}, offset: number(fields[1], 16), path: strings.TrimSpace(fields[4]),
			})
			continue
		}
		switch last := &all[len(all)-1]; name {
		case "Anonymous:", "Swap:":
			last.hasOwnPages = last.hasOwnPages || number(value, 10) > 0
		case "ProtectionKey:":
			last.key = number(value, 10)
		case "VmFlags:":
			last.flags = strings.Fields(value)
		}
	}
	return all
}

// isKernels is true for what the kernel maps into each process, and may forbid to move. Programs use the clock's vDSO instead.
func (g region) isKernels() bool { return strings.HasPrefix(g.path, "[v") }

func (g region) isFile() bool { return strings.HasPrefix(g.path, "/") }

// bits translates the region's flags.
func (g region) bits(byFlag map[string]uint64) (bits uint64) {
	for _, flag := range g.flags {
		bits |= byFlag[flag]
	}
	return bits
}

// These translate VmFlags.
var (
	rightsByFlag  = map[string]uint64{"rd": unix.PROT_READ, "wr": unix.PROT_WRITE, "ex": unix.PROT_EXEC}
	optionsByFlag = map[string]uint64{"gd": unix.MAP_GROWSDOWN, "nr": unix.MAP_NORESERVE}
	adviceByFlag  = map[string]uint64{"dc": unix.MADV_DONTFORK, "wf": unix.MADV_WIPEONFORK}
)

func (r *recording) captureMemory() error {
	memory, err := os.Open(inProc(r.pid, "mem")) // unlike process_vm_readv(2), it reads protected pages
	if err != nil {
		return err
	}
	defer memory.Close()
	table, err := os.Open(inProc(r.pid, "pagemap"))
	if err != nil {
		return err
	}
	defer table.Close()
	var heapEnd uint64
	for _, g := range slices.DeleteFunc(regionsIn(readProc(r.pid, "smaps")), region.isKernels) {
		if err := r.mapAgain(g); err != nil {
			return err
		}
		if g.path == "[heap]" {
			heapEnd = g.End
		}
		if g.hasOwnPages {
			if err := r.savePages(g, table, memory); err != nil {
				return err
			}
		}
	}
	r.made.Finish = append(r.made.Finish, layoutOf(r.pid, heapEnd))
	return nil
}

// mapAgain adds the calls that rebuild a region without its content.
func (r *recording) mapAgain(g region) error {
	made, rights := r.made, g.bits(rightsByFlag)
	options, isClock := g.bits(optionsByFlag)|unix.MAP_FIXED_NOREPLACE|unix.MAP_PRIVATE, g.path == r.Clock
	if slices.Contains(g.flags, "ms") {
		options ^= unix.MAP_PRIVATE | unix.MAP_SHARED
	}
	if !isClock && slices.Contains(g.flags, "sh") || g.isFile() && !r.exists(g.path) || g.overlaps(scratch) {
		return fmt.Errorf("it shares memory through %s", g.path)
	}
	first := rights
	if g.hasOwnPages {
		first = unix.PROT_READ | unix.PROT_WRITE
	}
	if g.isFile() {
		if isClock {
			made.Map.add(openClock)
		} else {
			made.Map.open(g.path, unix.O_RDONLY)
		}
		made.Map.add(unix.SYS_MMAP, g.Start, g.size(), first, options, r.firstFree(), g.offset)
		made.Map.add(unix.SYS_CLOSE, r.firstFree())
	} else {
		made.Map.add(unix.SYS_MMAP, g.Start, g.size(), first, options|unix.MAP_ANONYMOUS)
	}
	if g.key != 0 {
		made.Finish.add(unix.SYS_PKEY_MPROTECT, g.Start, g.size(), rights, g.key)
	} else if first != rights {
		made.Finish.add(unix.SYS_MPROTECT, g.Start, g.size(), rights)
	}
	for _, flag := range g.flags {
		if advice := adviceByFlag[flag]; advice != 0 {
			made.Finish.add(unix.SYS_MADVISE, g.Start, g.size(), advice)
		}
	}
	made.Regions = append(made.Regions, g.span)
	return nil
}

// savePages stores the pages of a region that the process has written.
func (r *recording) savePages(g region, table, memory *os.File) error {
	const present, swapped, ofFile, isGuard = 1 << 63, 1 << 62, 1 << 61, 1 << 58 // see proc_pid_pagemap(5)
	entries, content, zeros := make([]byte, g.size()/pageSize*8), make([]byte, pageSize), make([]byte, pageSize)
	if _, err := table.ReadAt(entries, int64(g.Start/pageSize*8)); err != nil {
		return err
	}
	for i, address := 0, g.Start; address < g.End; i, address = i+1, address+pageSize {
		if entry := wordAt(entries, i); entry&(present|swapped) == 0 || entry&(ofFile|isGuard) != 0 {
			continue
		}
		if _, err := memory.ReadAt(content, int64(address)); err != nil {
			return err
		}
		if !g.isFile() && bytes.Equal(content, zeros) {
			continue
		}
		offset, err := r.store.add(content)
		if err != nil {
			return err
		}
		if all := r.made.Pages; len(all) > 0 && all[len(all)-1].Span.End == address {
			all[len(all)-1].Span.End += pageSize
		} else {
			r.made.Pages = append(all, pages{span{address, address + pageSize}, offset})
		}
	}
	return nil
}

// layoutOf returns the call that tells the kernel where the heap, the stack and the arguments are: see PR_SET_MM(2const).
func layoutOf(pid int, heapEnd uint64) call {
	stat := readProc(pid, "stat")
	fields := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])
	var words []uint64
	for _, field := range []int{26, 27, 45, 46, 47, 47, 28, 48, 49, 50, 51} { // as proc_pid_stat(5) numbers them
		words = append(words, number(fields[min(field-3, len(fields)-1)], 10))
	}
	const brk, keepsProgram = 5, 0xffffffff << 32
	words[brk] = max(words[brk], heapEnd)
	layout := encode(append(words, 0, keepsProgram))
	return newCall(unix.SYS_PRCTL, unix.PR_SET_MM, unix.PR_SET_MM_MAP, 0, uint64(len(layout))).with(2, layout)
}
