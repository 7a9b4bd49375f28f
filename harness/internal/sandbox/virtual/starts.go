package virtual

import (
	"encoding/json"
	"os"
	"slices"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"lostreply/harness/internal/sandbox/snapshot"
)

// This file connects the tracer to a snapshot.Follower, which records or restores the starts of a run.

// FollowStarts makes the programs that have called TrapStarts use some images, until EndStarts. pids is the socket of
// snapshot.ServePIDs. Call it after Reset.
func (c *Clock) FollowStarts(config snapshot.Config, pids *os.File) {
	config.Clock = c.path
	text, _ := json.Marshal(config) // it is a plain value
	<-c.sendWith(command{Kind: followStarts}, text, int(pids.Fd()))
}

// EndStarts makes all later processes of the run start cold, and reports on the earlier ones.
func (c *Clock) EndStarts() (report snapshot.Report) {
	if json.Unmarshal((<-c.send(command{Kind: endStarts})).text, &report) != nil {
		report.Damage = ErrEnded.Error()
	}
	return report
}

// TrapStarts installs the seccomp filter for Clock.FollowStarts, for the calling thread and its descendants. Call it after Join.
func TrapStarts() error {
	calls := map[uint64]int{unix.SYS_CLONE: 0, unix.SYS_CLONE3: 0, sysFork: 0, sysVfork: 0, unix.SYS_GETRANDOM: 0}
	return install(filterOf(calls))
}

func (tr *tracer) followStarts(c received) {
	var config snapshot.Config
	_ = json.Unmarshal(c.text, &config) // FollowStarts has written it
	pids := os.NewFile(uintptr(c.fd), "pids")
	follower, err := snapshot.Follow(config, lender{tr}, pids)
	if tr.starts, tr.startsReport = follower, (snapshot.Report{}); err != nil {
		tr.startsReport.Refusals = []string{err.Error()}
		_ = pids.Close()
	}
}

func (tr *tracer) endStarts() {
	if tr.starts != nil {
		tr.startsReport, tr.starts = tr.starts.Close(), nil
	}
}

// lender implements snapshot.Tracer.
type lender struct{ *tracer }

func (l lender) Await(tid int) (unix.WaitStatus, bool) { return l.await(tid) }

func (l lender) Elapsed() time.Duration { return time.Duration(l.page.monotonic.Load() - l.began) }

func (l lender) PathIn(tid, argument int, isAt bool) (path string) {
	t := l.threadOf(tid)
	t.withRegisters(func(r *registers) { path = t.pathIn(r, argument, isAt) })
	return path
}

// await waits for the next stop of one thread, and postpones all other events. That includes its end, at which it returns false.
func (tr *tracer) await(tid int) (unix.WaitStatus, bool) {
	for {
		if at := slices.IndexFunc(tr.postponed, func(e event) bool { return e.tid == tid }); at >= 0 {
			status := tr.postponed[at].status
			if status.Stopped() {
				tr.postponed = slices.Delete(tr.postponed, at, at+1)
			}
			return status, status.Stopped()
		}
		// It must wait for any thread: the end of the first one is reported only after the others were reaped.
		switch next, err := tr.wait4(0); {
		case err == nil:
			tr.postponed = append(tr.postponed, next)
		case err != unix.EINTR: //nolint:errorlint // an Errno
			return 0, false
		}
	}
}

// enterFork handles a seccomp stop at which a thread is about to make a process, and returns false at any other. worker is the
// name from Join if the thread is a starter.
func (tr *tracer) enterFork(tid, parent int, worker string) bool {
	var r registers
	if tr.starts == nil || r.load(tid) != nil {
		return false
	}
	var flags uint64
	switch r.number() {
	case unix.SYS_CLONE:
		flags = *r.argument(0)
	case unix.SYS_CLONE3:
		flags = (&thread{tid: tid}).word(*r.argument(0))
	case sysVfork:
		flags = unix.CLONE_VM
	case sysFork:
	default:
		return false
	}
	if flags&unix.CLONE_THREAD != 0 {
		return false
	}
	var next event
	tr.starts.Fork(parent, worker, flags&unix.CLONE_VM != 0, func() (child int) {
		resume(unix.PTRACE_SYSCALL, tid, 0) // so it stops even if the call fails
		if status, isAlive := tr.await(tid); isAlive {
			next = event{tid, status}
		}
		if id, err := unix.PtraceGetEventMsg(tid); err == nil && next.isFork() {
			return int(id)
		}
		return 0
	})
	if next.tid != 0 {
		tr.handle(next)
	}
	return true
}

// enterRandom is enter, for getrandom(2).
func (t *thread) enterRandom(r *registers) {
	if t.starts == nil {
		return
	}
	if drawn := t.starts.Draw(t.pid, int(*r.argument(1))); drawn != nil {
		t.write(*r.argument(0), drawn)
		r.answer(int64(len(drawn)))
	}
}

func (p *process) isFollowed() bool { return p.starts != nil && p.starts.Follows(p.pid) }

// stopKind returns at which end of a system call a thread is stopped, such as unix.PTRACE_SYSCALL_INFO_ENTRY.
func (t *thread) stopKind() (kind uint8) { // the first field of struct ptrace_syscall_info
	_ = ptrace(unix.PTRACE_GET_SYSCALL_INFO, t.tid, unsafe.Sizeof(kind), &kind)
	return kind
}

// tellFollower passes a stop on. It returns true if nothing is left to do, as the thread runs again.
func (t *thread) tellFollower(e event, deliver int) bool {
	switch {
	case t.starts == nil:
	case deliver != 0:
		t.starts.Signal(t.pid)
	case e.kind() == unix.PTRACE_EVENT_EXEC:
		t.starts.Exec(t.pid)
	case e.kind() == unix.PTRACE_EVENT_SECCOMP:
		return t.enterFork(t.tid, t.pid, "")
	case e.status.StopSignal() == syscallStop && t.isFollowed():
		return t.followStart()
	}
	return false
}

// followStart handles a stop at either end of a system call. It returns true if an image has replaced the process.
func (t *thread) followStart() (isReplaced bool) {
	if t.stopKind() != unix.PTRACE_SYSCALL_INFO_ENTRY {
		t.starts.Leave(t.pid, t.tid)
		return false
	}
	if t.atExit != nil { // a call of the tracer's own: see replaceVDSO
		return false
	}
	restored, mustCapture := t.starts.Enter(t.pid, t.tid)
	if mustCapture {
		t.capture(t)
		t.starts.Enter(t.pid, t.tid) // as the first call after the image
	}
	if restored == nil {
		return false
	}
	t.page.raise(t.began + int64(restored.At))
	for _, tid := range restored.Threads {
		resume(unix.PTRACE_CONT, t.threadOf(tid).tid, 0)
	}
	return true
}

// captureBlocked takes the image of each process that is still being recorded although the run is idle. It reports whether there
// was one.
func (tr *tracer) captureBlocked() (found bool) {
	for _, p := range tr.processes {
		if tr.starts != nil && tr.starts.IsRecording(p.pid) {
			p.capture(nil)
			found = true
		}
	}
	return found
}

// capture ends the recording of a process, of which the given thread is stopped already.
func (p *process) capture(stopped *thread) {
	var parked []event
	p.starts.Capture(p.pid, func() (frozen []int) {
		if stopped != nil {
			frozen = append(frozen, stopped.tid)
		}
		isLoose := func(t *thread) bool { return t.process == p && !slices.Contains(frozen, t.tid) }
		for at := slices.IndexFunc(p.listed, isLoose); at >= 0; at = slices.IndexFunc(p.listed, isLoose) {
			if stop, isAlive := p.listed[at].freeze(); isAlive {
				frozen, parked = append(frozen, stop.tid), append(parked, stop)
			}
		}
		return frozen
	})
	p.postponed = append(p.postponed, parked...)
}

// freeze stops a thread with the program's own registers, and returns that stop for the caller to postpone.
func (t *thread) freeze() (stop event, isAlive bool) {
	for {
		resume(unix.PTRACE_INTERRUPT, t.tid, 0)
		status, isAlive := t.await(t.tid)
		stop := event{t.tid, status}
		switch {
		case !isAlive:
			t.forget(t.tid)
			return stop, false
		case stop.kind() == unix.PTRACE_EVENT_CLONE: // the new thread must be frozen too
			t.addChild(t.tid, t.role)
			resume(unix.PTRACE_SYSCALL, t.tid, 0)
			continue
		case t.stopKind() == unix.PTRACE_SYSCALL_INFO_EXIT:
			t.starts.Leave(t.pid, t.tid)
			t.runOnce(&t.atExit)
		}
		return stop, true
	}
}
