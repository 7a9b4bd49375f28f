package realtime

import (
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"
)

// Work tracks lostreply's own in-flight tasks for one run. The virtual clock must not advance while there are any,
// because a worker that waits for a proxy looks just like one that sleeps.
//
// It is safe for concurrent use. The methods of a nil *Work do nothing.
type Work struct {
	tasks   atomic.Int64
	changes *atomic.Uint64
	events  *os.File // see Events

	mutex   sync.Mutex
	watched []*watch
}

// NewWork returns a Work that increments changes whenever a task begins or ends. That counter may be in shared memory.
// Call Close at the end.
func NewWork(changes *atomic.Uint64) (*Work, error) {
	fd, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("epoll_create1", err)
	}
	return &Work{changes: changes, events: os.NewFile(uintptr(fd), "events")}, nil
}

// Events returns an epoll(7) file with which another process can confirm a result of Idle. There is still no work if
// the file has no event and the change counter still equals the stamp.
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

// Begin registers a task until End is called. Call it before the task consumes its input, and before any task that
// hands over to it ends.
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

// Watch treats a file as pending work whenever it has one of the poll(2) events that the function events returns, until
// the file is closed.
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
		w.watched = slices.DeleteFunc(w.watched, func(each *watch) bool {
			return each.file.Control(func(uintptr) {}) != nil
		})
	}
	w.watched = append(w.watched, &watch{raw, events})
}

// Readable returns the events argument of Watch for a file that a goroutine reads continuously.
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
	// A file may be closed before the poll. Its number then shows an error or another file, which at worst looks like
	// work.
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
