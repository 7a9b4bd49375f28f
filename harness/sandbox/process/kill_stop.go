package process

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sys/unix"

	"lostreply/harness/clock"
)

// Kill sends SIGKILL to the whole worker. It returns when every member is gone and the output has been read to its
// end. If the leader had ended by itself, Kill ends what it left behind (see Ending) and returns ErrAlreadyEnded.
// If ctx ends first, the error lists the members that are still there.
func (g *Group) Kill(ctx context.Context) error {
	hadEnded := g.LeaderHasEnded()
	if err := g.KillIfAlive(ctx); err != nil {
		return err
	}
	if hadEnded || g.Ending().Signal != "KILL" {
		return g.alreadyEnded("kill")
	}
	return nil
}

// KillIfAlive is like Kill, but returns no error if the leader had ended. It is for the end of a scenario.
func (g *Group) KillIfAlive(ctx context.Context) error {
	g.controlMutex.Lock()
	defer g.controlMutex.Unlock()
	var remaining []int
	first := true
	err := clock.Until(ctx, func(context.Context) (ended bool, err error) {
		if isClosed(g.ended) {
			return true, nil
		}
		remaining, err = g.members()
		if first && g.LeaderHasEnded() {
			g.mutex.Lock()
			g.ending.Leftovers = append(g.ending.Leftovers, commandLines(remaining)...)
			g.mutex.Unlock()
		}
		first = false
		// Members that have left the group are killed repeatedly, because they may be forking.
		g.signal(remaining, unix.SIGKILL)
		return false, err
	})
	if err != nil {
		return fmt.Errorf("kill %s: %w; still there: %s", g.spec.Name, err, describe(remaining))
	}
	return nil
}

// LeaderHasEnded reports whether the leader has ended. It asks the kernel, because LeaderEnded is closed a moment
// later.
func (g *Group) LeaderHasEnded() bool {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if g.reaped || isClosed(g.leaderEnded) {
		return true
	}
	info, err := waitid(unix.P_PID, g.leader, unix.WNOHANG|unix.WNOWAIT)
	return err != nil || info.pid != 0
}

func (g *Group) alreadyEnded(verb string) error {
	<-g.leaderEnded // Ending is valid then
	return fmt.Errorf("%s %s: %w (%s)%s", verb, g.spec.Name, ErrAlreadyEnded, g.Ending(), g.outputTail())
}

// Stop sends SIGSTOP to the whole worker, and returns when every thread of every member has stopped. It returns
// ErrAlreadyEnded if the leader has ended. If ctx ends first, the error lists the members that have not stopped.
func (g *Group) Stop(ctx context.Context) error {
	g.controlMutex.Lock()
	defer g.controlMutex.Unlock()
	var running []int
	err := clock.Until(ctx, func(context.Context) (bool, error) {
		if g.LeaderHasEnded() {
			return true, nil
		}
		pids, err := g.members()
		if !continueVforked(pids, running) {
			g.signal(pids, unix.SIGSTOP)
		}
		running = slices.DeleteFunc(slices.Clone(pids), hasStopped)
		if len(running) > 0 || err != nil {
			return false, err
		}
		current, err := g.members() // a member may have been forking
		return slices.Equal(pids, current), err
	})
	if err != nil {
		return fmt.Errorf("stop %s: %w; not stopped: %s", g.spec.Name, err, describe(running))
	}
	if g.LeaderHasEnded() {
		return g.alreadyEnded("stop")
	}
	return nil
}

// continueVforked continues the stopped members that block a running parent, and reports whether there were any. Shells
// and runtimes start programs by vfork(2). The parent then waits in the kernel (state D), and can't stop, until the
// child has called execve.
func continueVforked(members, running []int) (found bool) {
	for _, pid := range members {
		info, _ := Inspect(pid)
		if slices.Contains(running, info.Parent) && anyThreadIn('D', info.Parent) && hasStopped(pid) {
			_ = unix.Kill(pid, unix.SIGCONT)
			found = true
		}
	}
	return found
}

// Continue sends SIGCONT to the whole worker, and returns when every member has continued. It returns
// ErrAlreadyEnded if the leader has ended, and fails if no member is stopped. If ctx ends first, the error lists the
// members that are still stopped.
func (g *Group) Continue(ctx context.Context) error {
	g.controlMutex.Lock()
	defer g.controlMutex.Unlock()
	if g.LeaderHasEnded() {
		return g.alreadyEnded("continue")
	}
	stopped, err := g.members()
	if err == nil && !slices.ContainsFunc(stopped, func(pid int) bool { return anyThreadIn('T', pid) }) {
		return fmt.Errorf("continue %s: it is not stopped, so it may have worked during the pause", g.spec.Name)
	}
	if err == nil {
		g.signal(stopped, unix.SIGCONT)
		err = clock.Until(ctx, func(context.Context) (bool, error) {
			// A member is checked only until it has continued once: it may stop itself again.
			stopped = slices.DeleteFunc(stopped, func(pid int) bool { return !anyThreadIn('T', pid) })
			return len(stopped) == 0, nil
		})
	}
	if err != nil {
		return fmt.Errorf("continue %s: %w; still stopped: %s", g.spec.Name, err, describe(stopped))
	}
	return nil
}
