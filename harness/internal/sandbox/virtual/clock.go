// Package virtual runs unchanged programs on a virtual clock. It needs no root, no hypervisor and no LD_PRELOAD.
//
//   - The time is a number in shared memory, which programs read through a copy of the vDSO (page.go).
//   - A seccomp filter stops a thread at each system call that has to do with time (filter.go).
//   - A process of its own, the tracer, handles these stops with ptrace(2) (tracer.go). It notes the deadline of a
//     wait, and lets the kernel wait without one (waits.go). It keeps the programs' timers too (timers.go).
//   - The tracer finds out when all threads are blocked, and wakes them at their deadlines (idle.go).
//   - It gives the time to the files that workers modify (modified.go, writes.go, watchers.go).
//   - It corrects the timestamps of the files through which a server watches its children (heartbeats.go).
//   - On request, it also stops threads at SQLite commits (commits.go), and records or restores the starts of programs
//     (starts.go).
//
// The kernel never sees a deadline. So time stands still until somebody calls [Clock.Move].
//
// It has these gaps, besides those in docs/reference/ENVIRONMENT.md:
//
//   - It can't follow recvmmsg, or a lock with priority inheritance, if they have a timeout: see
//     [Clock.UnsupportedTimers].
//   - The timers of TCP stay real. That matters under TCP_CORK, or if a server lets more connections wait than it has
//     asked for.
//   - A timerfd fires only while the process that set it keeps that descriptor.
//   - A signal that is ignored can end a read with SO_RCVTIMEO by EINTR.
//   - While nothing is sent, a server's timers may be late: see timer.latest.
package virtual

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"os"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"lostreply/harness/realtime"
)

// Role determines how the clock treats a program's timers. Child processes inherit it.
type Role uint8

const (
	// Worker is the role of a program under test. Its timeouts expire only when the virtual clock advances.
	Worker Role = iota
	// Server is the role of a database or broker. Its sleeps also expire in real time, because a server polls while it
	// starts, stops or drops a database, when nothing advances the virtual clock.
	Server
)

// Clock is a virtual clock, backed by a tracer process that intercepts its programs' time-related system calls. It is
// safe for concurrent use.
type Clock struct {
	page    *page
	path    string // where programs find its file
	tracer  *os.Process
	control *net.UnixConn
	socket  *os.File // the same, for Join

	mutex    sync.Mutex
	began    int64 // the monotonic time of the last Reset
	last     uint64
	awaited  map[uint64]chan reply // by command.ID; nil if the tracer has ended
	lastMove uint64
	lost     []string
	onCommit func(CommitStop) // see WatchCommits; may be nil
}

// command is a request from a Clock to its tracer, the subprocess that intercepts the programs' time-related system
// calls.
type command struct {
	ID    uint64
	Kind  commandKind
	Role  Role
	Move  Move
	Value int64 // a thread's or a process's id, a monotonic time, or a duration
}

type commandKind uint8

const (
	join commandKind = iota
	move
	askStopped
	reset
	proceed
	followStarts
	endStarts
	askTally
)

// answer is a message from the tracer. If its ID is 0, it has a Commit, or a line for Clock.UnsupportedTimers follows.
type answer struct {
	ID        uint64
	Idle      Idle
	Some, All bool // see Clock.Stopped

	Commit CommitStop
}

// reply is an answer with the text that has followed it.
type reply struct {
	answer
	text []byte
}

// variable is the environment variable that makes Main run the tracer process. Its value is the path of the clock's
// shared-memory file.
const variable = "LOSTREPLY_TRACER"

// The descriptors that the tracer inherits.
const controlFD, pageFD = 3, 4

// New starts a clock. It stores the time in file, which must be empty and visible to the clock's programs at path. The
// caller must close the clock.
func New(file *os.File, path string) (*Clock, error) {
	shared, err := createPage(file)
	if err != nil {
		return nil, fmt.Errorf("make the clock: %w", err)
	}
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, os.NewSyscallError("socketpair", err)
	}
	defer unix.Close(pair[1])
	c := &Clock{page: shared, path: path, socket: os.NewFile(uintptr(pair[0]), "clock"), awaited: map[uint64]chan reply{}}
	conn, err := net.FileConn(c.socket)
	if err != nil {
		return nil, errors.Join(err, c.socket.Close())
	}
	c.control = conn.(*net.UnixConn)
	pid, err := startTracer(path, uintptr(pair[1]), file.Fd())
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start the clock: %w", err), c.socket.Close(), conn.Close())
	}
	c.tracer, _ = os.FindProcess(pid) // on Unix, it never fails
	go c.receive()
	return c, nil
}

// tracerSlack is the timer slack of the tracer process: see PR_SET_TIMERSLACK(2const). It slows the Go runtime's
// monitor thread, which would otherwise wake every 20 microseconds and use as much CPU as the tracer's real work.
const tracerSlack = 10 * time.Millisecond

// startTracer re-executes this binary as the tracer process, with its timer slack set to tracerSlack.
func startTracer(path string, control, page uintptr) (pid int, err error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	_ = unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(tracerSlack), 0, 0, 0)
	defer func() { _ = unix.Prctl(unix.PR_SET_TIMERSLACK, 0, 0, 0, 0) }() // the thread's default
	return syscall.ForkExec("/proc/self/exe", []string{"lostreply-clock"}, &syscall.ProcAttr{
		Dir: "/", Env: []string{variable + "=" + path}, Files: []uintptr{0, 2, 2, control, page},
		Sys: &syscall.SysProcAttr{Setpgid: true}, // so that Ctrl-C in the terminal does not end it
	})
}

// Close ends the tracer. The kernel kills all programs that are still on the clock.
func (c *Clock) Close() error {
	_, _, _ = c.control.CloseWrite(), c.control.Close(), c.socket.Close()
	_, err := c.tracer.Wait()
	return err
}

// Socket returns the tracer's control socket, to pass to Join.
func (c *Clock) Socket() *os.File { return c.socket }

// Join makes the next program that the calling thread starts use the virtual clock behind socket. The thread needs
// CAP_SYS_ADMIN, and must not be used for anything else afterwards. worker is the program's name, or empty for a server.
func Join(socket *os.File, role Role, worker string) error {
	result, resultEnd, err := os.Pipe()
	if err != nil {
		return err
	}
	defer result.Close()
	request := append(encode(command{Kind: join, Role: role, Value: int64(unix.Gettid())}), worker...)
	raw, err := socket.SyscallConn()
	if err == nil {
		_ = raw.Control(func(fd uintptr) {
			err = unix.Sendmsg(int(fd), request, unix.UnixRights(int(resultEnd.Fd())), nil, unix.MSG_NOSIGNAL)
		})
	}
	_ = resultEnd.Close()
	var errno uint32
	if err = cmp.Or(err, binary.Read(result, binary.NativeEndian, &errno)); err != nil {
		return ErrEnded
	}
	if errno != 0 {
		return os.NewSyscallError("ptrace", unix.Errno(errno))
	}
	return installFilter(role)
}

// ErrEnded means that the tracer process has exited, which also kills all programs that use the clock.
var ErrEnded = errors.New("the clock's process has ended")

func encode(message any) []byte {
	data, _ := binary.Append(nil, binary.NativeEndian, message) // it has a fixed size
	return data
}

// maxMessage is the size of the longest message, in bytes.
const maxMessage = 128 << 10

func (c *Clock) receive() {
	buffer := make([]byte, maxMessage)
	for {
		var a answer
		length, _ := c.control.Read(buffer)
		size, err := binary.Decode(buffer[:max(length, 0)], binary.NativeEndian, &a)
		c.mutex.Lock()
		switch {
		case err != nil:
			for _, waiting := range c.awaited {
				close(waiting)
			}
			c.awaited = nil
		case a.Commit.Thread != 0:
			if c.onCommit != nil {
				c.onCommit(a.Commit)
			}
		case a.ID == 0:
			c.lost = append(c.lost, string(buffer[size:length]))
		case c.awaited[a.ID] != nil:
			c.awaited[a.ID] <- reply{a, bytes.Clone(buffer[size:length])}
			delete(c.awaited, a.ID)
		}
		c.mutex.Unlock()
		if err != nil {
			return
		}
	}
}

// send sends a command, and returns the channel for its response. The channel is closed if the tracer has exited.
func (c *Clock) send(request command) <-chan reply { return c.sendWith(request, nil) }

func (c *Clock) sendWith(request command, text []byte, fds ...int) <-chan reply {
	answered := make(chan reply, 1)
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.awaited == nil {
		close(answered)
		return answered
	}
	c.last++
	request.ID, c.awaited[c.last] = c.last, answered
	if request.Kind == move {
		delete(c.awaited, c.lastMove)
		c.lastMove, request.Value = c.last, c.began+int64(request.Move.To)
	}
	var rights []byte
	if len(fds) > 0 {
		rights = unix.UnixRights(fds...)
	}
	// If the tracer has ended, receive notices that.
	_, _, _ = c.control.WriteMsgUnix(append(encode(request), text...), rights, nil)
	return answered
}

// Reset prepares the clock for a new run: it sets the wall-clock date and restarts Elapsed. A server's monotonic
// time runs on. It returns the run's realtime.Work, whose state the tracer can observe. The caller must close it.
func (c *Clock) Reset(date time.Time) (*realtime.Work, error) {
	work, err := realtime.NewWork(&c.page.changes)
	if err != nil {
		return nil, err
	}
	began := c.page.monotonic.Load()
	if _, ok := <-c.sendWith(command{Kind: reset, Value: began}, nil, int(work.Events().Fd())); !ok {
		work.Close()
		return nil, ErrEnded
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.began, c.lost = began, nil
	c.page.shift.Store(int64(uptime) - began)
	c.page.epoch.Store(date.UnixNano() - c.began)
	return work, nil
}

// Elapsed returns the virtual time since Reset.
func (c *Clock) Elapsed() time.Duration {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return time.Duration(c.page.monotonic.Load() - c.began)
}

// Spend advances the clock by a small duration, to model the latency of an operation. Timers that expire meanwhile fire
// at the next Move.
func (c *Clock) Spend(length time.Duration) { c.page.monotonic.Add(int64(length)) }

// UnsupportedTimers describes each kind of timer that a program has used since Reset and that can't be virtualized.
func (c *Clock) UnsupportedTimers() []string {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.lost
}

// Busy describes the program that prevents the current Move from completing, such as "node is running". It may return
// "".
func (c *Clock) Busy() string {
	stat := readProc("%d/stat", int(c.page.busy.Load())) // see proc_pid_stat(5)
	from, to := strings.IndexByte(stat, '('), strings.LastIndexByte(stat, ')')
	switch {
	case from < 0 || to+2 >= len(stat) || isBlocked(stat[to+2]):
		return ""
	case stat[to+2] == 'D':
		return stat[from+1:to] + " waits for the disk"
	}
	return stat[from+1:to] + " is running"
}

// Move specifies how to advance the clock. The zero value does not advance it, and only waits until all threads are
// blocked.
type Move struct {
	// Wake advances the clock to the next deadline, but not beyond To (measured from Reset), and wakes the first thread
	// that is due.
	Wake bool
	To   time.Duration
	// Pause jumps the clock straight to To, which leaves all earlier deadlines overdue.
	Pause bool
	// Exact fires every Worker timer on time. Otherwise, a worker that has woken very often since the last Progress may
	// be woken late: see timer.latest.
	Exact bool
	// Progress is true if something happened to which the programs may react. Traffic is true if they sent any data.
	Progress, Traffic bool
	// NoWork and Stamp are the latest results of realtime.Work.Idle. As long as lostreply stays idle and no process
	// exits, the tracer repeats a Wake by itself, which is much faster. It also expires a few microsecond sleeps, which
	// runtimes use to yield. Once the stamp has changed, the result only means "ask again".
	NoWork bool
	Stamp  uint64
}

// Idle describes a moment at which all threads on a clock were blocked.
type Idle struct {
	// Due is true if a deadline has come, and its thread has not been woken yet.
	Due bool
	// Pending is true if any program under test has a timer set.
	Pending bool
}

// Pending is a handle to a Move in progress.
type Pending struct{ answered <-chan reply }

// Move starts advancing the clock as m specifies. It supersedes the previous move, whose Await then never succeeds.
func (c *Clock) Move(m Move) Pending { return Pending{c.send(command{Kind: move, Move: m})} }

// Await blocks until all threads are blocked simultaneously after the move. If giveUp is closed first, it returns nil,
// and may be called again.
func (p Pending) Await(giveUp <-chan struct{}) (*Idle, error) {
	select {
	case a, ok := <-p.answered:
		if !ok {
			return nil, ErrEnded
		}
		return &a.Idle, nil
	case <-giveUp:
		return nil, nil
	}
}

// Stopped reports whether some, and whether all, live threads of a process are stopped by a signal. /proc can't be used
// for this, because it shows the same state for a brief ptrace stop.
func (c *Clock) Stopped(pid int) (some, all bool) {
	a, ok := <-c.send(command{Kind: askStopped, Value: int64(pid)})
	return a.Some, a.All || !ok
}
