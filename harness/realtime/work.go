package realtime

import (
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"
)

// Work counts what lostreply itself is doing for one run. The run's virtual clock must stand still meanwhile: a worker
// that waits for a proxy looks just like one that sleeps.
//
// Any goroutine may call its methods. Those of a nil *Work do nothing.
type Work struct {
	tasks   atomic.Int64
	changes *atomic.Uint64
	events  *os.File // see Events

	mutex   sync.Mutex
	watched []*watch
}

// NewWork returns a Work that counts its changes in a number, which may lie in shared memory. Call Close at the end.
func NewWork(changes *atomic.Uint64) (*Work, error) {
	fd, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("epoll_create1", err)
	}
	return &Work{changes: changes, events: os.NewFile(uintptr(fd), "events")}, nil
}

// Events lets another process see that there still is no work, after Idle has said so. That is the case if this epoll(7)
// has no event, and the number of changes then is still the stamp.
func (w *Work) Events() *os.File { return w.events }

// Close frees the Work.
func (w *Work) Close() {
	if w != nil {
		_ = w.events.Close()
	}
}

// watch is a file that may have work for lostreply, which Go's runtime has not noticed yet.
type watch struct {
	file   syscall.RawConn
	events func() int16
}

// Begin counts a task, until End. Call it before the task takes its input, and before an earlier task that hands over
// to it ends.
func (w *Work) Begin() {
	if w != nil {
		w.tasks.Add(1)
		w.changes.Add(1)
	}
}

// End ends a task.
func (w *Work) End() {
	if w != nil {
		w.changes.Add(1)
		w.tasks.Add(-1)
	}
}

// Watch counts it as work while a file has one of the events of poll(2) that the function returns. That ends when the
// file is closed.
func (w *Work) Watch(file syscall.Conn, events func() int16) {
	raw, err := file.SyscallConn()
	if w == nil || err != nil {
		return
	}
	epoll, _ := w.events.SyscallConn() // it fails only for a nil file
	_ = raw.Control(func(fd uintptr) {
		_ = epoll.Control(func(epoll uintptr) {
			event := unix.EpollEvent{Events: unix.EPOLLIN | unix.EPOLLOUT | unix.EPOLLET}
			if err := unix.EpollCtl(int(epoll), unix.EPOLL_CTL_ADD, int(fd), &event); err != nil && err != unix.EEXIST {
				w.Begin() // forever: the clock must not move past what it can't see
			}
		})
	})
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if len(w.watched) == cap(w.watched) { // a run may open many connections before the clock is needed
		w.watched = slices.DeleteFunc(
			w.watched,
			func(each *watch) bool { return each.file.Control(func(uintptr) {}) != nil },
		)
	}
	w.watched = append(w.watched, &watch{raw, events})
}

// Readable is for Watch, if a goroutine reads the file all the time.
func Readable() int16 { return unix.POLLIN }

// Idle reports whether there is no work. If two calls return the same stamp, there was none between them either.
func (w *Work) Idle() (stamp uint64, idle bool) {
	if w == nil {
		return 0, true
	}
	if stamp = w.changes.Load(); w.tasks.Load() > 0 {
		return stamp, false
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	// A file may be closed before the poll. Its number then shows an error or another file, which at worst looks like work.
	files := make([]unix.PollFd, 0, len(w.watched))
	w.watched = slices.DeleteFunc(w.watched, func(each *watch) (closed bool) {
		events := each.events()
		return each.file.Control(func(fd uintptr) {
			if events != 0 {
				files = append(files, unix.PollFd{Fd: int32(fd), Events: events})
			}
		}) != nil
	})
	count, _ := unix.Poll(files, 0)
	return stamp, count == 0 && w.changes.Load() == stamp
}
