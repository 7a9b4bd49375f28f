package virtual

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

// This file hides the work of modified.go from a process that watches files with inotify(7). It would get a further event
// for each time that the tracer sets. And it wakes while the writer is still in its system call, so it would find the
// kernel's time, and discard a new upload as a week old.

// statCalls has the calls that return a file's times, and the argument that gets them.
var statCalls = map[uint64]int{sysStat: 1, sysLstat: 1, unix.SYS_FSTAT: 1, unix.SYS_NEWFSTATAT: 2, unix.SYS_STATX: 4}

var statFilter = filterOf(statCalls)

// enterWatch is enter, for inotify_add_watch(2). The watch loses IN_ATTRIB, and with it the events of chmod(2). It gets
// IN_MODIFY in its place after a touch: see enterSetTimes.
func (t *thread) enterWatch(r *registers) {
	if !t.trapsStats {
		t.trap(r, statFilter, &t.trapsStats)
		return
	}
	if mask := *r.argument(2); mask&unix.IN_ALL_EVENTS != unix.IN_ATTRIB {
		*r.argument(2) = mask &^ unix.IN_ATTRIB
		t.atExit = func(r *registers) { *r.argument(2) = mask }
	}
}

// enterStat is enter, for statCalls. A file has yet to get its time if the kernel has set its mtime in this run, which
// also sets ctime.
func (t *thread) enterStat(r *registers) {
	address := *r.argument(statCalls[r.number()])
	modified, changed := unsafe.Offsetof(unix.Stat_t{}.Mtim), unsafe.Offsetof(unix.Stat_t{}.Ctim)
	if r.number() == unix.SYS_STATX { // its nanoseconds have 32 bits, and are followed by zeros
		modified, changed = unsafe.Offsetof(unix.Statx_t{}.Mtime), unsafe.Offsetof(unix.Statx_t{}.Ctime)
	}
	t.afterSuccess(func(int64) {
		mtime, _ := t.readTime(address+uint64(modified), nanos)
		ctime, _ := t.readTime(address+uint64(changed), nanos)
		if mtime == ctime && mtime >= t.resetAt {
			t.writeTimes(address+uint64(modified), nanos, t.now(unix.CLOCK_REALTIME))
		}
	})
}
