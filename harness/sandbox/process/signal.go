package process

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sys/unix"

	"lostreply/harness/clock"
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

// recordParents remembers the parent of each member, for hasOrphans.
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

// hasOrphans reports whether a member is alive, but its parent has ended since the last signal.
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

// AwaitSleep returns when all threads of the worker sleep at the same time. If the worker waits for a reply,
// it has then handled all signals.
func (g *Group) AwaitSleep(ctx context.Context) error {
	var running []int
	err := clock.Until(ctx, func(context.Context) (bool, error) {
		pids, err := g.members()
		scan := func() (sleeps int) {
			running = slices.DeleteFunc(slices.Clone(pids), func(pid int) bool {
				asleep, count := sleeping(pid)
				sleeps += count
				return asleep
			})
			return sleeps
		}
		// A scan is not atomic: one thread may wake another and go to sleep meanwhile. That changes the count of sleeps.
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
func (g *Group) AwaitSignal(ctx context.Context) error {
	if err := g.AwaitSleep(ctx); err != nil || !g.hasOrphans() {
		return err
	}
	select {
	case <-g.leaderEnded:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%s does not end, though the signal ended one of its intermediate processes: %w",
			g.spec.Name, context.Cause(ctx))
	}
}
