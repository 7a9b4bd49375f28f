package process

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"

	"lostreply/harness/clock"
)

// BecomeSubreaper makes this process the parent of its descendants' orphans, so that it can reap them. In many
// containers, nobody else would. This package waits only for members of workers. So other children keep their
// wait statuses, for example those of os/exec.
func BecomeSubreaper() error { return unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) }

// siginfo is siginfo_t as waitid(2) fills it on 64-bit machines.
type siginfo struct {
	_      [2]int32
	code   int32 // childExited, or how a signal ended it
	_      int32
	pid    int32
	_      uint32
	status int32 // the exit status, or the signal
	_      [100]byte
}

// childExited is CLD_EXITED, a value of siginfo.code: see sigaction(2).
const childExited = 1

// waitid waits until a child has ended. With WNOHANG, the pid is 0 if none has.
func waitid(kind, id, options int) (ended siginfo, err error) {
	for {
		err = unix.Waitid(kind, id, (*unix.Siginfo)(unsafe.Pointer(&ended)), unix.WEXITED|options, nil)
		if !errors.Is(err, unix.EINTR) {
			return ended, err
		}
	}
}

// reap reaps a child if it has ended.
func reap(pid int) { _, _ = waitid(unix.P_PID, pid, unix.WNOHANG) }

// awaitLeader waits until the leader has ended. It does not reap the leader: as long as the leader is a zombie,
// no other process group can get its id, and a signal to the group reaches only members. It reaps the group's
// orphans that end meanwhile.
func (g *Group) awaitLeader() {
	kind := unix.P_PGID
	for {
		ended, err := waitid(kind, g.leader, unix.WNOWAIT)
		switch {
		case err != nil && kind == unix.P_PGID:
			kind = unix.P_PID // the leader has moved itself into another group
		case err != nil || int(ended.pid) == g.leader:
			g.endLeader(ended)
			return
		default:
			reap(int(ended.pid))
		}
	}
}

func (g *Group) endLeader(info siginfo) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if info.code == childExited {
		g.ending.Exit = int(info.status)
	} else {
		name := strings.TrimPrefix(unix.SignalName(unix.Signal(info.status)), "SIG")
		g.ending.Signal = cmp.Or(name, fmt.Sprint(info.status)) // real-time signals have only a number
	}
	close(g.leaderEnded)
}

// awaitMembers waits until no member is left but the leader's zombie.
func (g *Group) awaitMembers() {
	_ = clock.Until(context.Background(), func(context.Context) (bool, error) {
		pids, err := g.members()
		return len(pids) == 0, err // without a list of processes, there is nothing to wait for
	})
}

// finish reaps the leader and its orphans. Afterwards, nothing is left of the worker, and its pid may pass to another
// process.
func (g *Group) finish() {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	reap(g.leader)
	for pid := range g.outsiders {
		reap(pid)
	}
	for {
		if orphan, err := waitid(unix.P_PGID, g.leader, unix.WNOHANG); err != nil || orphan.pid == 0 {
			break
		}
	}
	g.reaped = true
	close(g.ended)
}
