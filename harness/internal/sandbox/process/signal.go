package process

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sys/unix"

	"lostreply/harness/internal/items"
	"lostreply/harness/realtime"
)

// Signal sends a signal to the whole worker, or only to its leader if the worker runs in a container. The name
// is without SIG: "TERM". Signal returns ErrAlreadyEnded if the leader has ended.
func (g *Group) Signal(ctx context.Context, name string) error {
	g.controlMutex.Lock()
	defer g.controlMutex.Unlock()
	if g.LeaderHasEnded() {
		return g.alreadyEnded("send " + name + " to")
	}
	pids, err := g.members()
	if err != nil {
		return fmt.Errorf("send %s to %s: %w", name, g.spec.Name, err)
	}
	g.mutex.Lock()
	g.ending.Wrapper = len(pids) > 1
	g.mutex.Unlock()
	if signal := unix.SignalNum("SIG" + name); g.spec.Contained {
		g.recordParents(pids)
		_ = unix.Kill(g.leader, signal)
	} else {
		g.signal(pids, signal)
	}
	return nil
}

// recordParents records the current parent PID of each given process, so that hasOrphans can detect reparenting.
func (g *Group) recordParents(pids []int) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.parents = map[int]int{}
	for _, pid := range pids {
		if info, found := Inspect(pid); found {
			g.parents[pid] = info.Parent
		}
	}
}

// hasOrphans reports whether one of the worker's live processes has lost its parent since the last call to Signal.
func (g *Group) hasOrphans() bool {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	for pid, parent := range g.parents {
		if info, found := Inspect(pid); found && !isDead(info.State) && info.Parent != parent {
			return true
		}
	}
	return false
}

// AwaitSleep blocks until all of the worker's threads are sleeping at the same time. A worker that is waiting for a
// response has then handled all pending signals.
func (g *Group) AwaitSleep(ctx context.Context) error {
	var running []int
	err := realtime.Until(ctx, func(context.Context) (bool, error) {
		pids, err := g.members()
		scan := func() (sleeps int) {
			running = items.Filter(pids, func(pid int) bool {
				asleep, count := sleeping(pid)
				sleeps += count
				return !asleep
			})
			return sleeps
		}
		// A scan is not atomic: one thread may wake another and go to sleep meanwhile. That changes the count of
		// sleeps.
		before := scan()
		if scan() != before || len(running) > 0 || err != nil {
			return false, err
		}
		current, err := g.members() // one may have started another since
		return slices.Equal(current, pids), err
	})
	if err != nil {
		return fmt.Errorf("%s is still busy: %w; running: %s", g.spec.Name, err, describe(running))
	}
	return nil
}

// AwaitSignal returns when the worker has handled its last signal. The worker must be waiting for a reply.
//
// In a container, the signal may end only an intermediate process, such as the shell between npm and node. npm, the
// leader, exits about half a second later, and the kernel then kills node. Whether node has finished its job by then
// would depend on timing. So in this case, AwaitSignal also waits for the leader's end.
func (g *Group) AwaitSignal(ctx context.Context, until realtime.Waiter) error {
	if err := g.AwaitSleep(ctx); err != nil || !g.hasOrphans() {
		return err
	}
	if err := until(ctx, func(context.Context) (bool, error) { return g.LeaderHasEnded(), nil }); err != nil {
		return fmt.Errorf("%s does not end, though the signal ended one of its intermediate processes: %w",
			g.spec.Name, err)
	}
	return nil
}

// Kill sends SIGKILL to all of the worker's processes, and waits until they are gone and their output has been read. If
// the main process had already exited, Kill still kills the others, and returns ErrAlreadyEnded. If ctx ends first, the
// error lists the remaining processes.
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
	err := realtime.Until(ctx, func(context.Context) (ended bool, err error) {
		if realtime.IsClosed(g.ended) {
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

// LeaderHasEnded reports whether the worker's main process has exited. It asks the kernel, because the LeaderEnded
// channel is closed slightly later.
func (g *Group) LeaderHasEnded() bool {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if g.reaped || realtime.IsClosed(g.leaderEnded) {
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
	err := realtime.Until(ctx, func(context.Context) (bool, error) {
		if g.LeaderHasEnded() {
			return true, nil
		}
		pids, err := g.members()
		if !g.continueVforked(pids, running) {
			g.signal(pids, unix.SIGSTOP)
		}
		running = items.Without(pids, g.hasStopped)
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

func (g *Group) hasStopped(pid int) bool {
	_, all := g.spec.Host.Stopped(pid)
	return all
}

func (g *Group) isStopping(pid int) bool {
	some, _ := g.spec.Host.Stopped(pid)
	return some
}

// continueVforked sends SIGCONT to each stopped process whose parent is blocked in vfork(2), and reports whether there
// were any. Such a parent is in uninterruptible sleep (state D), and can't be stopped until the child has called
// execve.
func (g *Group) continueVforked(members, running []int) (found bool) {
	for _, pid := range members {
		info, _ := Inspect(pid)
		if slices.Contains(running, info.Parent) && anyThreadIn('D', info.Parent) && g.hasStopped(pid) {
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
	if err == nil && !slices.ContainsFunc(stopped, g.isStopping) {
		return fmt.Errorf("continue %s: it is not stopped, so it may have worked during the pause", g.spec.Name)
	}
	if err == nil {
		g.signal(stopped, unix.SIGCONT)
		err = realtime.Until(ctx, func(context.Context) (bool, error) {
			// A member is checked only until it has continued once: it may stop itself again.
			stopped = slices.DeleteFunc(stopped, func(pid int) bool { return !g.isStopping(pid) })
			return len(stopped) == 0, nil
		})
	}
	if err != nil {
		return fmt.Errorf("continue %s: %w; still stopped: %s", g.spec.Name, err, describe(stopped))
	}
	return nil
}
