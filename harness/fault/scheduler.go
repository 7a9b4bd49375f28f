package fault

import (
	"cmp"
	"slices"
	"sync"

	"lostreply/harness/history"
)

// Scheduler is the Policy of a `schedule` step, which makes workers take turns in a given order.
//
// The Scheduler holds each event of these workers, and reports their Statuses. It releases none.
// harness/internal/runner/fixture/schedule.go runs each turn like this:
//
//  1. Release the request of the worker whose turn it is.
//  2. Wait until no worker can move: each is held, waits for a lock in PostgreSQL, or has exited.
//  3. Release the held replies and exits. There can be several, as a COMMIT may free another worker's statement from a
//     lock. They go in the order of the workers' names, so that each run has the same history.
type Scheduler struct {
	fallback     Policy
	mutex        sync.Mutex // guards what follows. The gate's lock is taken first, if both are needed.
	incarnations map[history.WorkerID]*scheduledWorker
}

// scheduledWorker has a worker's held events, and the last one that was released.
type scheduledWorker struct {
	held   []heldEvent   // in the order of their arrival
	latest history.Event // the last event that was released, if any
}

type heldEvent struct {
	event      history.Event
	breakpoint *Breakpoint
}

// NewScheduler makes a scheduler without workers. A gate has only one Policy, so the scheduler passes the events of all
// other workers on to fallback.
func NewScheduler(fallback Policy) *Scheduler {
	return &Scheduler{
		fallback: fallback, incarnations: map[history.WorkerID]*scheduledWorker{},
	}
}

// Schedule adds one incarnation of a worker. Call it before the worker starts.
func (s *Scheduler) Schedule(worker history.WorkerID) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.incarnations[worker] = &scheduledWorker{}
}

// Decide holds every event of a scheduled worker.
func (s *Scheduler) Decide(e history.Event) *Breakpoint {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	worker := s.incarnations[e.WorkerID]
	if worker == nil {
		return s.fallback.Decide(e)
	}
	if e.Kind == history.Query && e.Observed {
		return nil // a held SQLite commit keeps its lock, and the workers that poll for it would never settle
	}
	if e.Kind == history.Exit {
		worker.held = nil // the worker has ended: nothing can release these events any more
	}
	breakpoint := NewBreakpoint()
	breakpoint.recordOnResolve = true
	worker.held = append(worker.held, heldEvent{e, breakpoint})
	return breakpoint
}

// WorkerStatus is what one incarnation of a scheduled worker is doing.
type WorkerStatus struct {
	history.WorkerID
	State State
	// Event is the event that is held. If none is, it is the last event that was released. Its Operation is nil
	// if there was none.
	Event history.Event
	// Breakpoint is the breakpoint of Event, if it is held.
	Breakpoint *Breakpoint
}

// State is what a scheduled worker is doing.
type State int

// The states of a scheduled worker.
const (
	Running     State = iota + 1 // nothing is held: the worker computes, or waits for a server
	RequestHeld                  // it waits for its turn
	ReplyHeld                    // a reply or its exit is held
	Ended                        // its exit has been released
)

// Statuses returns what each scheduled worker is doing, by name and incarnation.
func (s *Scheduler) Statuses() []WorkerStatus {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	all := make([]WorkerStatus, 0, len(s.incarnations))
	for id, worker := range s.incarnations {
		status := worker.status()
		status.WorkerID = id
		all = append(all, status)
	}
	slices.SortFunc(all, func(a, b WorkerStatus) int {
		return cmp.Or(cmp.Compare(a.Worker, b.Worker), cmp.Compare(a.Incarnation, b.Incarnation))
	})
	return all
}

// status returns what the worker is doing. If both a reply and a request are held, on different connections, it reports
// the reply, because all replies are released before the next worker's turn.
func (w *scheduledWorker) status() WorkerStatus {
	for _, each := range w.held {
		if each.event.Phase == history.Reply {
			return WorkerStatus{State: ReplyHeld, Event: each.event, Breakpoint: each.breakpoint}
		}
	}
	switch {
	case len(w.held) > 0:
		return WorkerStatus{State: RequestHeld, Event: w.held[0].event, Breakpoint: w.held[0].breakpoint}
	case w.latest.Operation != nil && w.latest.Kind == history.Exit:
		return WorkerStatus{State: Ended, Event: w.latest}
	default:
		return WorkerStatus{State: Running, Event: w.latest}
	}
}

// MarkReleased records that the worker's event is no longer held. Call it just before resolving status.Breakpoint.
func (s *Scheduler) MarkReleased(status WorkerStatus) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	worker := s.incarnations[status.WorkerID]
	worker.latest = status.Event
	worker.held = slices.DeleteFunc(worker.held, func(each heldEvent) bool {
		return each.breakpoint == status.Breakpoint
	})
}
