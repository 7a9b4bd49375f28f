package virtual

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// This file gives the virtual time to each file and directory that a worker modifies. Otherwise a lock file would be
// days old as soon as it is created, or never grow old.
//
// Correcting the results of stat(2) would stop a program thousands of times while it starts. So the tracer stops it
// only where it modifies something, and then sets the time in the file system, where every reader finds it.
//
// The kernel has no call that sets ctime or the birth time. A write through a memory mapping has no call to stop at.

// pathCall describes a system call that modifies files by their paths.
type pathCall struct {
	// paths has the indexes of the arguments that are paths. If isAt is true, each follows its directory's descriptor.
	paths []int
	isAt  bool
	// creates is true if the last path is that of a new file or directory, unless it exists.
	creates bool
}

// entryCalls are the calls that add or remove an entry of a directory.
var entryCalls = map[uint64]pathCall{
	sysMkdir:           {paths: []int{0}, creates: true},
	sysMknod:           {paths: []int{0}, creates: true},
	sysSymlink:         {paths: []int{1}, creates: true},
	sysLink:            {paths: []int{1}},
	sysUnlink:          {paths: []int{0}},
	sysRmdir:           {paths: []int{0}},
	sysRename:          {paths: []int{0, 1}},
	unix.SYS_MKDIRAT:   {paths: []int{1}, isAt: true, creates: true},
	unix.SYS_MKNODAT:   {paths: []int{1}, isAt: true, creates: true},
	unix.SYS_SYMLINKAT: {paths: []int{2}, isAt: true, creates: true},
	unix.SYS_LINKAT:    {paths: []int{3}, isAt: true},
	unix.SYS_UNLINKAT:  {paths: []int{1}, isAt: true},
	unix.SYS_RENAMEAT:  {paths: []int{1, 3}, isAt: true},
	unix.SYS_RENAMEAT2: {paths: []int{1, 3}, isAt: true},
}

// openToModify has the flags of open(2) with which a file can change.
const openToModify = unix.O_WRONLY | unix.O_RDWR | unix.O_CREAT | unix.O_TRUNC

// enterFileCall is enter, for the calls that modify or watch files. It returns false for any other call.
func (t *thread) enterFileCall(r *registers) bool {
	number := r.number()
	switch {
	case t.atExit != nil: // a call of the tracer's own: see replaceVDSO
	case number == sysCreat:
		t.enterOpen(r, t.pathIn(r, 0, false), unix.O_WRONLY|unix.O_CREAT|unix.O_TRUNC)
	case number == sysOpen:
		t.enterOpen(r, t.pathIn(r, 0, false), *r.argument(1))
	case number == unix.SYS_OPENAT:
		t.enterOpen(r, t.pathIn(r, 1, true), *r.argument(2))
	case number == unix.SYS_OPENAT2:
		t.enterOpen(r, t.pathIn(r, 1, true), t.word(*r.argument(2)))
	case number == unix.SYS_TRUNCATE:
		path := t.pathIn(r, 0, false)
		t.afterSuccess(func(int64) { t.stampPath(path, 0) })
	case number == unix.SYS_INOTIFY_ADD_WATCH:
		t.enterWatch(r)
	case statCalls[number] != 0:
		t.enterStat(r)
	case entryCalls[number].paths != nil:
		t.enterEntryCall(r, entryCalls[number])
	default:
		return t.enterWriteCall(r)
	}
	return true
}

func (t *thread) enterOpen(r *registers, path string, flags uint64) {
	isKernels := strings.HasPrefix(path, "/proc/") || strings.HasPrefix(path, "/dev/") && !strings.HasPrefix(path, "/dev/shm")
	if flags&openToModify == 0 || isKernels {
		return
	}
	if !t.trapsWrites {
		t.trap(r, writeFilter, &t.trapsWrites)
		return
	}
	isUnnamed := flags&unix.O_TMPFILE == unix.O_TMPFILE
	switch {
	case flags&unix.O_CREAT != 0 && t.expectCreation(path):
	case flags&unix.O_TRUNC != 0 || isUnnamed:
		t.afterSuccess(t.stampRegularFile)
	}
}

func (t *thread) enterEntryCall(r *registers, call pathCall) {
	var paths []string
	for _, argument := range call.paths {
		paths = append(paths, t.pathIn(r, argument, call.isAt))
	}
	if call.creates {
		t.expectCreation(paths[0])
		return
	}
	t.afterSuccess(func(int64) {
		for _, path := range paths {
			t.stampPath(parentOf(path), 0)
		}
	})
}

// expectCreation arranges for a new file and its directory to get the time. It returns false if the file exists.
func (t *thread) expectCreation(path string) bool {
	// Two workers that start together both create a lock. The one that loses reads its age at once, perhaps before the
	// tracer has seen the other's call return.
	for other := range t.creators {
		other.stampCreated()
	}
	if fd := t.openPath(path, unix.O_NOFOLLOW); fd >= 0 {
		_ = unix.Close(fd)
		return false
	}
	t.creators[t] = path
	t.atExit = func(*registers) {
		t.stampCreated() // also after an error, which may mean that another thread was faster
		delete(t.creators, t)
	}
	return true
}

func (t *thread) stampCreated() {
	if path := t.creators[t]; t.stampPath(path, unix.O_NOFOLLOW) {
		t.stampPath(parentOf(path), 0)
	}
}

// enterSetTimes is enter, for utimensat(2). As in touch(1), its arguments may ask for the kernel's time.
func (t *thread) enterSetTimes(r *registers) {
	const modifiedNanos = 24 // the offset in the array of two struct timespec
	if times := *r.argument(2); times != 0 && t.word(times+modifiedNanos) != unix.UTIME_NOW {
		return
	}
	touch := func(folder int, path string) { // without atime, inotify(7) reports it as IN_MODIFY
		now := unix.NsecToTimespec(t.now(unix.CLOCK_REALTIME))
		_ = unix.UtimesNanoAt(folder, path, []unix.Timespec{{Nsec: unix.UTIME_OMIT}, now}, unix.AT_EMPTY_PATH)
	}
	if fd := int64(int32(*r.argument(0))); *r.argument(1) == 0 {
		t.afterSuccess(func(int64) { touch(unix.AT_FDCWD, t.descriptor(fd)) })
		return
	}
	path, flags := t.pathIn(r, 1, true), uint64(0)
	if *r.argument(3)&unix.AT_SYMLINK_NOFOLLOW != 0 {
		flags = unix.O_NOFOLLOW
	}
	t.afterSuccess(func(int64) {
		fd := t.openPath(path, flags)
		defer unix.Close(fd)
		touch(fd, "")
	})
}

// afterSuccess calls action with the result of the thread's current system call, unless that fails.
func (t *thread) afterSuccess(action func(result int64)) {
	t.atExit = func(r *registers) {
		if r.result() >= 0 {
			action(r.result())
		}
	}
}

// pathIn returns an argument of a system call as an absolute path in the thread's own root. It keeps each "..", whose
// meaning depends on the links before it.
func (t *thread) pathIn(r *registers, argument int, isAt bool) string {
	buffer := make([]byte, unix.PathMax)
	t.read(*r.argument(argument), buffer) // it stops at the end of the mapping, which is beyond the path
	path, _, _ := bytes.Cut(buffer, []byte{0})
	if filepath.IsAbs(string(path)) {
		return string(path)
	}
	link := fmt.Sprintf("/proc/%d/cwd", t.tid)
	if isAt && int32(*r.argument(argument - 1)) != unix.AT_FDCWD {
		link = t.descriptor(int64(int32(*r.argument(argument - 1))))
	}
	folder, _ := os.Readlink(link)
	root, _ := os.Readlink(fmt.Sprintf("/proc/%d/root", t.tid))
	return strings.TrimSuffix(strings.TrimPrefix(folder+"/", strings.TrimSuffix(root, "/"))+string(path), "/")
}

func parentOf(path string) string {
	parent, _ := filepath.Split(strings.TrimRight(path, "/"))
	return parent
}

func (t *thread) descriptor(fd int64) string { return fmt.Sprintf("/proc/%d/fd/%d", t.tid, fd) }

// openPath returns an O_PATH descriptor, or -1. An absolute link stays inside the thread's root, so that no file of the
// host is touched.
func (t *thread) openPath(path string, flags uint64) int {
	root, err := unix.Open(fmt.Sprintf("/proc/%d/root", t.tid), unix.O_PATH|unix.O_CLOEXEC, 0)
	if err != nil {
		return -1
	}
	defer unix.Close(root)
	how := &unix.OpenHow{Flags: flags | unix.O_PATH | unix.O_CLOEXEC, Resolve: unix.RESOLVE_IN_ROOT}
	for {
		// EAGAIN means that something was mounted or renamed meanwhile.
		if fd, err := unix.Openat2(root, path, how); err != unix.EAGAIN && err != unix.EINTR { //nolint:errorlint // an Errno
			return fd
		}
	}
}

// stampPath gives a file the virtual time. It returns false if there is none.
func (t *thread) stampPath(path string, flags uint64) bool {
	fd := t.openPath(path, flags)
	if fd < 0 {
		return false
	}
	defer unix.Close(fd)
	t.stamp(fd, "")
	return true
}

func (t *thread) isRegularFile(fd int64) bool {
	var stat unix.Stat_t
	return unix.Stat(t.descriptor(fd), &stat) == nil && stat.Mode&unix.S_IFMT == unix.S_IFREG
}

func (t *thread) stampRegularFile(fd int64) {
	if t.isRegularFile(fd) {
		t.stamp(unix.AT_FDCWD, t.descriptor(fd))
	}
}

// stamp takes the arguments of utimensat(2). Reading the clock advances it, so a later write has a later time. With both
// times, inotify(7) reports only IN_ATTRIB: see watchers.go.
func (t *thread) stamp(folder int, path string) {
	now := unix.NsecToTimespec(t.now(unix.CLOCK_REALTIME))
	_ = unix.UtimesNanoAt(folder, path, []unix.Timespec{now, now}, unix.AT_EMPTY_PATH)
}
