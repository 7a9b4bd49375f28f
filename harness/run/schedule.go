package run

import (
	"context"
	"errors"
	"fmt"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/history"
)

// Schedule lets the workers of a `schedule` step take turns.
type Schedule struct {
	fx *Fixture
	// scheduler tells the gate which events to hold: all events of scheduled workers, and the breakpoints of the others.
	scheduler *fault.Scheduler
}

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
func (s Schedule) Proceed(ctx context.Context, worker string, goal Goal) error {
	locks, err := s.settle(ctx)
	for err == nil {
		status := s.statusOf(worker)
		name := fmt.Sprintf("worker %s, %s", worker, goal)
		switch {
		case status.State == fault.Ended && goal.After == history.ExitName:
			return nil
		case status.State == fault.Ended:
			return s.stuck(locks, "%s: it has ended (%s)", name, status.Event.Label())
		case status.State == fault.Running:
			return s.stuck(locks, "%s: it waits for a lock", name)
		case goal.Before != "" && status.Event.Has(goal.Before):
			return nil
		}
		sent := status.Event
		if err = s.release(ctx, status); err == nil {
			locks, err = s.settle(ctx)
		}
		blocked := s.statusOf(worker).State == fault.Running
		if err == nil && (goal == Goal{} || sent.Has(goal.After) && !blocked) {
			return nil
		}
	}
	return err
}

// ProceedToEnds lets scheduled workers go on until all have ended. For each turn, it chooses the first worker that
// waits for no lock. Its error is Inconclusive if all wait for locks.
func (s Schedule) ProceedToEnds(ctx context.Context, workers []string) error {
	locks, err := s.settle(ctx)
	for err == nil {
		first, blocked := s.firstRunnable(workers)
		switch {
		case first != nil:
			if err = s.release(ctx, *first); err == nil {
				locks, err = s.settle(ctx)
			}
		case blocked == "":
			return nil
		default:
			return s.stuck(locks, "finish: worker %s waits for a lock, and so do "+
				"all other running workers under finish", blocked)
		}
	}
	return err
}

// firstRunnable returns the first of the workers that waits for its turn. If there is none, first is nil. The result
// blocked then names a worker that has not ended, or is "" if all have ended.
func (s Schedule) firstRunnable(workers []string) (first *fault.WorkerStatus, blocked string) {
	for _, worker := range workers {
		status := s.statusOf(worker)
		if status.State == fault.RequestHeld {
			return &status, worker
		}
		if status.State != fault.Ended {
			blocked = worker
		}
	}
	return nil, blocked
}

// HasEnded reports whether the last incarnation of a scheduled worker has ended.
func (s Schedule) HasEnded(worker string) bool {
	return s.statusOf(worker).State == fault.Ended
}

// WorkerStates returns a line for each scheduled worker that says what the worker does now.
func (s Schedule) WorkerStates() []string { return s.workerStates(nil) }

// statusOf returns what the last incarnation of a scheduled worker does now.
func (s Schedule) statusOf(worker string) (status fault.WorkerStatus) {
	for _, each := range s.scheduler.Statuses() {
		if each.Worker == worker {
			status = each // the latest incarnation comes last
		}
	}
	return status
}

// release releases the event at which a scheduled worker waits, and returns when that has taken effect.
func (s Schedule) release(ctx context.Context, status fault.WorkerStatus) error {
	s.scheduler.MarkReleased(status)
	err := s.fx.gate.Resolve(status.Breakpoint, fault.Release())
	if errors.Is(err, fault.ErrResolved) {
		return nil // its worker was killed
	}
	if err != nil {
		return fmt.Errorf("resume worker %s: %w", status.Worker, err)
	}
	return awaitApplied(ctx, s.fx.gate, status.Breakpoint, "release")
}

// longestTurn is how long a scheduled worker may sleep between two events.
const longestTurn = time.Minute

// settle waits until each scheduled worker is about to send a request, has ended, or waits for a lock. Meanwhile it
// releases the replies to workers, one at a time and in a fixed order, so that each run is the same. It returns who
// holds the locks.
func (s Schedule) settle(ctx context.Context) (locks map[string][]string, err error) {
	for {
		var heldReply *fault.WorkerStatus
		err := s.fx.Time.Poll(ctx, longestTurn, func(ctx context.Context) (settled bool, err error) {
			statuses, running := s.scheduler.Statuses(), map[string]bool{}
			heldReply = nil
			for i, each := range statuses {
				running[each.Worker] = running[each.Worker] || each.State == fault.Running
				if each.State == fault.ReplyHeld && heldReply == nil {
					heldReply = &statuses[i]
				}
			}
			locks, err = s.fx.Stores.lockHolders(ctx, s.fx.Workers(), running)
			return allStuck(running, locks), err
		})
		if err != nil {
			return nil, s.timeout(ctx, err)
		}
		if heldReply == nil {
			return locks, nil
		}
		if err := s.release(ctx, *heldReply); err != nil {
			return nil, err
		}
	}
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

// timeout returns an Inconclusive if settle has waited in vain. Otherwise it returns err.
func (s Schedule) timeout(ctx context.Context, err error) error {
	if ctx.Err() == nil && !errors.Is(err, ErrNeverCame) {
		return err
	}
	return Inconclusive{
		Reason: fmt.Sprintf("the scheduled workers do not reach their next event: %v; only programs that end "+
			"by themselves can be scheduled", err),
		Hints: s.workerStates(nil),
	}
}

// stuck returns an Inconclusive for a schedule that can't go on.
func (s Schedule) stuck(locks map[string][]string, format string, arguments ...any) error {
	return Inconclusive{Reason: fmt.Sprintf(format, arguments...), Hints: s.workerStates(locks)}
}
