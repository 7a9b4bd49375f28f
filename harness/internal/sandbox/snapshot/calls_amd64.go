package snapshot

import (
	"encoding/binary"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// rule reports whether a system call stays inside the process that is being recorded.
type rule func(*recording, systemCall) bool

// inwardCalls has the calls that may precede an image. Any other ends the recording, so an unknown one costs only time.
var inwardCalls = func() map[uint64]rule {
	rules := map[uint64]rule{
		unix.SYS_MMAP: func(_ *recording, c systemCall) bool {
			return c.arguments[3]&unix.MAP_SHARED == 0 || c.arguments[2]&unix.PROT_WRITE == 0
		},
		unix.SYS_CLONE: func(r *recording, c systemCall) bool {
			return r.addsThread(c.arguments[0], c.arguments[3], c.arguments[4])
		},
		unix.SYS_CLONE3: (*recording).clone3,
		unix.SYS_EXIT:   func(r *recording, c systemCall) bool { return c.tid != r.pid },
		unix.SYS_PRCTL:  (*recording).prctl,

		unix.SYS_RT_SIGACTION:    setting{data: 1, size: 32, old: 2}.rule,
		unix.SYS_PRLIMIT64:       both(argumentIn(0, 0), setting{data: 2, size: 16, old: 3}.rule),
		unix.SYS_SETRLIMIT:       setting{data: 1, size: 16}.rule,
		unix.SYS_CHDIR:           both(looksAt(0, false), setting{size: aText}.rule),
		unix.SYS_UMASK:           setting{}.rule,
		unix.SYS_PKEY_ALLOC:      setting{}.rule,
		unix.SYS_PKEY_FREE:       setting{}.rule,
		unix.SYS_MEMBARRIER:      setting{}.rule,
		unix.SYS_SIGALTSTACK:     setting{ofThread: true, size: 24, old: 1}.rule,
		unix.SYS_SET_TID_ADDRESS: setting{ofThread: true}.rule,
		unix.SYS_SET_ROBUST_LIST: setting{ofThread: true}.rule,
		unix.SYS_RSEQ:            setting{ofThread: true}.rule,
		unix.SYS_SETPRIORITY:     (*recording).setPriority,
		unix.SYS_ARCH_PRCTL:      argumentIn(0, setFS),

		unix.SYS_OPEN:       func(r *recording, c systemCall) bool { return r.opens(r.pathIn(c, 0, false), c.arguments[1]) },
		unix.SYS_OPENAT:     func(r *recording, c systemCall) bool { return r.opens(r.pathIn(c, 1, true), c.arguments[2]) },
		unix.SYS_MKDIR:      func(r *recording, c systemCall) bool { return r.makesFolder(r.pathIn(c, 0, false)) },
		unix.SYS_UNLINK:     func(r *recording, c systemCall) bool { return r.isCache(r.pathIn(c, 0, false)) },
		unix.SYS_GETDENTS64: (*recording).lists,
		unix.SYS_RENAME: func(r *recording, c systemCall) bool {
			return r.isCache(r.pathIn(c, 0, false)) && r.isCache(r.pathIn(c, 1, false))
		},

		unix.SYS_WRITE: (*recording).writes,
		unix.SYS_FCNTL: argumentIn(1, unix.F_GETFD, unix.F_SETFD, unix.F_GETFL, unix.F_SETFL,
			unix.F_DUPFD, unix.F_DUPFD_CLOEXEC),
		unix.SYS_IOCTL:     argumentIn(1, unix.TCGETS, unix.TCGETS2, unix.TIOCGWINSZ, closeOnExec, keepOnExec, setNonblocking),
		unix.SYS_EPOLL_CTL: func(r *recording, c systemCall) bool { return r.isOwn(c.fd(2)) },

		unix.SYS_SOCKET:     (*recording).addsSocket,
		unix.SYS_SOCKETPAIR: (*recording).addsSocketPair,
		unix.SYS_SETSOCKOPT: both(usesOwn, (*recording).setsOption),
		unix.SYS_BIND:       both(usesOwn, (*recording).bindsAnyPort),
		unix.SYS_CONNECT:    (*recording).connectsToNothing,
	}
	add := func(shared rule, numbers ...uint64) {
		for _, number := range numbers {
			rules[number] = shared
		}
	}
	add(looksAt(0, false), unix.SYS_STAT, unix.SYS_LSTAT, unix.SYS_ACCESS, unix.SYS_READLINK, unix.SYS_STATFS)
	add(looksAt(1, true), unix.SYS_NEWFSTATAT, unix.SYS_STATX, unix.SYS_FACCESSAT, unix.SYS_FACCESSAT2, unix.SYS_READLINKAT)
	add(usesOwn, unix.SYS_READ, unix.SYS_PREAD64, unix.SYS_READV, unix.SYS_PREADV, unix.SYS_RECVFROM)
	add(func(r *recording, c systemCall) bool { // an interpreter asks for the position in its standard streams
		return r.isOwn(c.fd(0)) || c.arguments[1] == 0 && c.arguments[2] == unix.SEEK_CUR
	}, unix.SYS_LSEEK)
	add(func(*recording, systemCall) bool { return true },
		// Memory and descriptors, which /proc shows.
		unix.SYS_BRK, unix.SYS_MUNMAP, unix.SYS_MREMAP, unix.SYS_MPROTECT, unix.SYS_PKEY_MPROTECT, unix.SYS_MADVISE,
		unix.SYS_MBIND, unix.SYS_CLOSE, unix.SYS_CLOSE_RANGE, unix.SYS_DUP, unix.SYS_DUP2, unix.SYS_DUP3, unix.SYS_PIPE,
		unix.SYS_PIPE2, unix.SYS_EVENTFD2, unix.SYS_EPOLL_CREATE, unix.SYS_EPOLL_CREATE1, unix.SYS_RT_SIGPROCMASK,
		unix.SYS_FADVISE64, unix.SYS_IO_URING_SETUP, // the clock refuses the last one
		// Waits for its own threads or for time. The tracer ends the recording before time passes.
		unix.SYS_FUTEX, unix.SYS_SCHED_YIELD, unix.SYS_NANOSLEEP, unix.SYS_CLOCK_NANOSLEEP, unix.SYS_EPOLL_WAIT,
		unix.SYS_EPOLL_PWAIT, unix.SYS_EPOLL_PWAIT2,
		// Questions about itself, the machine and the time.
		unix.SYS_FSTAT, unix.SYS_FSTATFS, unix.SYS_GETCWD, unix.SYS_GETSOCKNAME, unix.SYS_GETSOCKOPT, unix.SYS_GETPID,
		unix.SYS_GETPPID, unix.SYS_GETTID, unix.SYS_GETPGRP, unix.SYS_GETUID, unix.SYS_GETEUID, unix.SYS_GETGID,
		unix.SYS_GETEGID, unix.SYS_GETRESUID, unix.SYS_GETRESGID, unix.SYS_GETGROUPS, unix.SYS_CAPGET, unix.SYS_GETRLIMIT,
		unix.SYS_GETRUSAGE, unix.SYS_TIMES, unix.SYS_GETPRIORITY, unix.SYS_SCHED_GETAFFINITY, unix.SYS_SCHED_GETPARAM,
		unix.SYS_SCHED_GETSCHEDULER, unix.SYS_SCHED_GET_PRIORITY_MIN, unix.SYS_SCHED_GET_PRIORITY_MAX, unix.SYS_GETCPU,
		unix.SYS_GET_MEMPOLICY, unix.SYS_UNAME, unix.SYS_SYSINFO, unix.SYS_GETRANDOM, unix.SYS_CLOCK_GETTIME,
		unix.SYS_CLOCK_GETRES, unix.SYS_GETTIMEOFDAY, unix.SYS_TIME)
	return rules
}()

// readsOutside reports whether a call may tell a process something that its later children would inherit, and that an image of
// theirs would keep for all runs.
func (s *session) readsOutside(c systemCall) bool {
	switch c.number {
	case unix.SYS_CONNECT:
		return !isLocalAddress(c)
	case unix.SYS_READ, unix.SYS_READV, unix.SYS_PREAD64:
		d := descriptorOf(c.tid, c.fd(0))
		return d.kind != unix.S_IFREG || d.flags&unix.O_ACCMODE != unix.O_RDONLY || d.changed.After(s.began)
	}
	return slices.Contains([]uint64{
		unix.SYS_ACCEPT, unix.SYS_ACCEPT4, unix.SYS_RECVFROM, unix.SYS_RECVMMSG, unix.SYS_WAIT4, unix.SYS_WAITID,
	}, c.number)
}

// Requests of arch_prctl(2) and ioctl(2).
const setFS, setNonblocking, keepOnExec, closeOnExec = 0x1002, 0x5421, 0x5450, 0x5451

func both(first, second rule) rule {
	return func(r *recording, c systemCall) bool { return first(r, c) && second(r, c) }
}

func argumentIn(argument int, allowed ...uint32) rule {
	return func(_ *recording, c systemCall) bool { return slices.Contains(allowed, uint32(c.arguments[argument])) }
}

// setting describes a call that the image repeats.
type setting struct {
	ofThread bool
	// data is the argument that points to size bytes, unless size is 0. If it is null, the call only asks.
	data, size int
	// old is the argument that gets the previous value, or 0.
	old int
}

// aText is the size of a C string.
const aText = -1

func (s setting) rule(r *recording, c systemCall) bool {
	repeat := call{Number: c.number, Arguments: c.arguments}
	switch {
	case s.size != 0 && c.arguments[s.data] == 0:
		return true
	case s.size == aText:
		repeat = repeat.with(s.data, c.text(s.data))
	case s.size > 0:
		repeat = repeat.with(s.data, c.bytes(s.data, s.size))
	}
	if s.old > 0 {
		repeat.Arguments[s.old] = 0
	}
	r.afterSuccess[c.tid] = func(int64) {
		if s.ofThread {
			r.threadSettings[c.tid] = append(r.threadSettings[c.tid], repeat)
		} else {
			r.settings = append(r.settings, repeat)
		}
	}
	return true
}

func (r *recording) prctl(c systemCall) bool {
	if uint32(c.arguments[0]) == unix.PR_SET_NAME {
		return setting{ofThread: true, data: 1, size: aText}.rule(r, c)
	}
	return argumentIn(0, unix.PR_GET_NAME, unix.PR_CAPBSET_READ, unix.PR_SET_VMA)(r, c) // the last only labels memory
}

func (r *recording) setPriority(c systemCall) bool {
	isOwn := c.arguments[0] == unix.PRIO_PROCESS && (c.fd(1) == 0 || c.fd(1) == innerID(c.tid))
	return isOwn && setting{ofThread: true}.rule(r, c)
}

func (r *recording) clone3(c systemCall) bool {
	const flags, childTID, tls = 0, 2, 7 // the words of struct clone_args
	arguments := c.bytes(0, 64)
	return r.addsThread(wordAt(arguments, flags), wordAt(arguments, childTID), wordAt(arguments, tls))
}

func (r *recording) addsThread(flags, exitWord, tls uint64) bool {
	r.exitWords[tls] = exitWord
	return flags&threadFlags == threadFlags
}

func (r *recording) pathIn(c systemCall, argument int, isAt bool) string {
	return r.tracer.PathIn(c.tid, argument, isAt)
}

func looksAt(argument int, isAt bool) rule {
	return func(r *recording, c systemCall) bool {
		if readMemory(c.tid, c.arguments[argument], 1)[0] != 0 { // otherwise it asks about a descriptor
			r.looked[r.pathIn(c, argument, isAt)] = true
		}
		return true
	}
}

func (r *recording) isCache(path string) bool { return isCache(r.caches, path) }

func (r *recording) opens(path string, flags uint64) bool {
	if flags&(unix.O_WRONLY|unix.O_RDWR|unix.O_CREAT|unix.O_TRUNC) != 0 {
		return path == os.DevNull || r.isCache(path)
	}
	r.looked[path] = true
	info, err := os.Stat(inProc(r.pid, "root") + path)
	return err != nil || info.Mode()&os.ModeNamedPipe == 0
}

// makesFolder allows a directory that exists, since programs make sure of theirs.
func (r *recording) makesFolder(path string) bool {
	r.looked[path] = true
	_, err := os.Lstat(inProc(r.pid, "root") + path)
	return err == nil || r.isCache(path)
}

func (r *recording) lists(c systemCall) bool {
	r.listed[descriptorOf(r.pid, c.fd(0)).path] = true
	return r.isOwn(c.fd(0))
}

func usesOwn(r *recording, c systemCall) bool { return r.isOwn(c.fd(0)) }

func (r *recording) isOwn(fd int) bool {
	var stat unix.Stat_t // this alone answers most of the thousands of calls
	_ = unix.Stat(inProc(r.pid, fmt.Sprint("fd/", fd)), &stat)
	if !slices.ContainsFunc(r.inherited, func(each descriptor) bool { return each.inode == stat.Ino }) {
		return true
	}
	d := descriptorOf(r.pid, fd)
	return d.path == os.DevNull || r.inheritedAs(d) == nil
}

// output is something that a process has printed.
type output struct {
	fd   int // as it was inherited
	text []byte
}

// maxOutput is how much a process may print before its image. It fits into a pipe, so that repeating it never blocks.
const maxOutput = 32 << 10

func (r *recording) writes(c systemCall) bool {
	d := descriptorOf(r.pid, c.fd(0))
	stream := r.inheritedAs(d)
	if stream == nil || d.path == os.DevNull {
		return d.kind != unix.S_IFSOCK
	}
	total := c.arguments[2]
	for _, each := range r.output {
		total += uint64(len(each.text))
	}
	r.afterSuccess[c.tid] = func(count int64) { r.output = append(r.output, output{stream.fd, c.bytes(1, int(count))}) }
	return d.kind == unix.S_IFIFO && (stream.fd == 1 || stream.fd == 2) && total <= maxOutput
}

// socket is one that has no address and no data.
type socket struct {
	create  call
	peer    uint64 // the inode of the other end of a pair, or 0
	options script // for descriptor 0
}

func (r *recording) addsSocket(c systemCall) bool {
	r.afterSuccess[c.tid] = func(fd int64) {
		r.sockets[descriptorOf(r.pid, int(fd)).inode] = &socket{create: call{Number: c.number, Arguments: c.arguments}}
	}
	return argumentIn(0, unix.AF_UNIX, unix.AF_INET, unix.AF_INET6)(r, c)
}

func (r *recording) addsSocketPair(c systemCall) bool {
	r.afterSuccess[c.tid] = func(int64) {
		ends, create := c.bytes(3, 8), call{Number: c.number, Arguments: c.arguments}.with(3, make([]byte, 8))
		first := descriptorOf(r.pid, int(binary.NativeEndian.Uint32(ends))).inode
		second := descriptorOf(r.pid, int(binary.NativeEndian.Uint32(ends[4:]))).inode
		r.sockets[first], r.sockets[second] = &socket{create: create, peer: second}, &socket{create: create, peer: first}
	}
	return true
}

func (r *recording) setsOption(c systemCall) bool {
	const maxSize = 256
	own, size := r.sockets[descriptorOf(r.pid, c.fd(0)).inode], int(uint32(c.arguments[4]))
	isOfClock := argumentIn(2, unix.SO_RCVTIMEO_OLD, unix.SO_SNDTIMEO_OLD, unix.SO_RCVTIMEO_NEW, unix.SO_SNDTIMEO_NEW)
	if own == nil || size > maxSize || both(argumentIn(1, unix.SOL_SOCKET), isOfClock)(r, c) {
		return false
	}
	repeat := call{Number: c.number, Arguments: c.arguments}.with(3, c.bytes(3, size))
	repeat.Arguments[0] = 0
	r.afterSuccess[c.tid] = func(int64) { own.options = append(own.options, repeat) }
	return true
}

// bindsAnyPort allows what urllib3 does to find out whether there is IPv6. That socket must be closed before the image.
func (r *recording) bindsAnyPort(c systemCall) bool {
	port := binary.BigEndian.Uint16(c.bytes(1, 4)[2:])
	r.afterSuccess[c.tid] = func(int64) { delete(r.sockets, descriptorOf(r.pid, c.fd(0)).inode) }
	return port == 0 && !isLocalAddress(c)
}

// connectsToNothing allows a Unix socket that does not exist. The C library tries that of nscd(8) to look up a user.
func (r *recording) connectsToNothing(c systemCall) bool {
	path, _, _ := strings.Cut(string(c.bytes(1, unix.SizeofSockaddrUnix)[2:]), "\x00")
	if !isLocalAddress(c) || !strings.HasPrefix(path, "/") {
		return false
	}
	r.looked[path] = true
	view := r.viewOf(r.pid)
	_, err := os.Lstat(view.root + view.resolve(path, func(string) {}))
	return os.IsNotExist(err)
}

func isLocalAddress(c systemCall) bool {
	return binary.NativeEndian.Uint16(c.bytes(1, 2)) == unix.AF_UNIX
}
