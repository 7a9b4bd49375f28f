package run

import (
	"context"
	"errors"
	"fmt"

	"lostreply/harness/clock"
	"lostreply/harness/fault"
	"lostreply/harness/history"
)

// Goal is how far a scheduled worker may go: until it is about to send the event Before, or until it has the reply to
// the event After. If both are empty, it takes one turn: one query or call.
type Goal struct {
	Before, After string
}

// String formats the goal for messages.
func (g Goal) String() string {
	switch {
	case g.Before != "":
		return "before " + g.Before
	case g.After != "":
		return "after " + g.After
	default:
		return "one turn"
	}
}

// Proceed lets one scheduled worker go on until its goal, while all others wait. Its error is Inconclusive if the
// worker can't reach the goal: it waits for a lock, or ends before.
func (fx *Fixture) Proceed(ctx context.Context, worker string, goal Goal) error {
	locks, err := fx.settle(ctx)
	for err == nil {
		status := fx.statusOf(worker)
		name := fmt.Sprintf("worker %s, %s", worker, goal)
		switch {
		case status.State == fault.Ended && goal.After == history.ExitName:
			return nil
		case status.State == fault.Ended:
			return fx.scheduleStuck(locks, "%s: it has ended (%s)", name, status.Event.Label())
		case status.State == fault.Running:
			return fx.scheduleStuck(locks, "%s: it waits for a lock", name)
		case goal.Before != "" && status.Event.Has(goal.Before):
			return nil
		}
		sent := status.Event
		if err = fx.releaseScheduled(ctx, status); err == nil {
			locks, err = fx.settle(ctx)
		}
		blocked := fx.statusOf(worker).State == fault.Running
		if err == nil && (goal == Goal{} || sent.Has(goal.After) && !blocked) {
			return nil
		}
	}
	return err
}

// ProceedToEnds lets scheduled workers go on until all have ended. For each turn, it chooses the first worker that
// waits for no lock. Its error is Inconclusive if all wait for locks.
func (fx *Fixture) ProceedToEnds(ctx context.Context, workers []string) error {
	locks, err := fx.settle(ctx)
	for err == nil {
		first, blocked := fx.firstRunnable(workers)
		switch {
		case first != nil:
			if err = fx.releaseScheduled(ctx, *first); err == nil {
				locks, err = fx.settle(ctx)
			}
		case blocked == "":
			return nil
		default:
			return fx.scheduleStuck(locks, "finish: worker %s waits for a lock, and so do "+
				"all other running workers under finish", blocked)
		}
	}
	return err
}

// firstRunnable returns the first of the workers that waits for its turn. If there is none, first is nil. The result
// blocked then names a worker that has not ended, or is "" if all have ended.
func (fx *Fixture) firstRunnable(workers []string) (first *fault.WorkerStatus, blocked string) {
	for _, worker := range workers {
		status := fx.statusOf(worker)
		if status.State == fault.RequestHeld {
			return &status, worker
		}
		if status.State != fault.Ended {
			blocked = worker
		}
	}
	return nil, blocked
}

// ScheduledWorkerEnded reports whether the last incarnation of a scheduled worker has ended.
func (fx *Fixture) ScheduledWorkerEnded(worker string) bool {
	return fx.statusOf(worker).State == fault.Ended
}

// WorkerStates returns a line for each scheduled worker that says what the worker does now.
func (fx *Fixture) WorkerStates() []string { return fx.workerStates(nil) }

// statusOf returns what the last incarnation of a scheduled worker does now.
func (fx *Fixture) statusOf(worker string) (status fault.WorkerStatus) {
	for _, each := range fx.scheduler.Statuses() {
		if each.Worker == worker {
			status = each // the latest incarnation comes last
		}
	}
	return status
}

// releaseScheduled releases the event at which a scheduled worker waits, and returns when that has taken effect.
func (fx *Fixture) releaseScheduled(ctx context.Context, status fault.WorkerStatus) error {
	fx.scheduler.MarkReleased(status)
	err := fx.gate.Resolve(status.Breakpoint, fault.Release())
	if errors.Is(err, fault.ErrResolved) {
		return nil // its worker was killed
	}
	if err != nil {
		return fmt.Errorf("resume worker %s: %w", status.Worker, err)
	}
	return fx.awaitApplied(ctx, status.Breakpoint, "release")
}

// settle waits until each scheduled worker is about to send a request, has ended, or waits for a lock. Meanwhile it
// releases the replies to workers, one at a time and in a fixed order, so that each run is the same. It returns who
// holds the locks.
func (fx *Fixture) settle(ctx context.Context) (locks map[string][]string, err error) {
	justChanged := true
	for {
		changed := fx.scheduler.Changed()
		statuses := fx.scheduler.Statuses()
		running := map[string]bool{}
		var heldReply *fault.WorkerStatus
		for i, each := range statuses {
			running[each.Worker] = running[each.Worker] || each.State == fault.Running
			if each.State == fault.ReplyHeld && heldReply == nil {
				heldReply = &statuses[i]
			}
		}
		settled := false
		if !justChanged || !anyTrue(running) {
			if locks, err = fx.Stores.lockHolders(ctx, fx.Workers(), running); err != nil {
				return nil, fx.scheduleTimeout(ctx, err)
			}
			settled = allStuck(running, locks)
		}
		switch {
		case !settled:
			if justChanged, err = clock.AwaitChange(ctx, changed); err != nil {
				return nil, fx.scheduleTimeout(ctx, err)
			}
		case heldReply == nil:
			return locks, nil
		default:
			if err := fx.releaseScheduled(ctx, *heldReply); err != nil {
				return nil, err
			}
			justChanged = true
		}
	}
}

func anyTrue(set map[string]bool) bool {
	for _, value := range set {
		if value {
			return true
		}
	}
	return false
}

// allStuck reports whether every running worker waits for a lock whose owner can't go on.
func allStuck(running map[string]bool, locks map[string][]string) bool {
	stuck := blockedWorkers(locks, func(worker string) bool { return running[worker] })
	for worker, isRunning := range running {
		if isRunning && !stuck[worker] {
			return false
		}
	}
	return true
}

// scheduleTimeout returns an Inconclusive if the context has ended while settle waited. Otherwise it returns err.
func (fx *Fixture) scheduleTimeout(ctx context.Context, err error) error {
	if ctx.Err() == nil {
		return err
	}
	return Inconclusive{
		Reason: fmt.Sprintf("the scheduled workers do not reach their next event: %v; only programs that end "+
			"by themselves, and don't sleep on a timer, can be scheduled", context.Cause(ctx)),
		Hints: fx.workerStates(nil),
	}
}

// scheduleStuck returns an Inconclusive for a schedule that can't go on.
func (fx *Fixture) scheduleStuck(locks map[string][]string, format string, arguments ...any) error {
	return Inconclusive{Reason: fmt.Sprintf(format, arguments...), Hints: fx.workerStates(locks)}
}
