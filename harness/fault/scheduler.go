package fault

import (
	"cmp"
	"slices"
	"sync"
)

// Scheduler is the policy of a `schedule` step: it holds every event of the step's workers. Requests wait until the
// step picks one. Once no worker is running, responses and exits go on in order of worker name, so the same choices
// give the same history. It is for programs that end by themselves: it can't tell a worker that sleeps from one that
// works.
type Scheduler struct {
	others       Policy
	mutex        sync.Mutex // guards what follows. The gate's lock is taken first, if both are needed.
	incarnations map[workerID]*progress
	changed      chan struct{}
}

// progress is how far one incarnation of a worker has come.
type progress struct {
	waiting []waitingEvent // in the order of their arrival
	latest  Event          // the last event that was let go; its zero value before the first
}

type waitingEvent struct {
	event      Event
	breakpoint *Breakpoint
}

// NewScheduler makes a scheduler without workers. It asks the policy others about the events of all other workers.
func NewScheduler(others Policy) *Scheduler {
	return &Scheduler{others: others, incarnations: map[workerID]*progress{}, changed: make(chan struct{})}
}

// Schedule adds one incarnation of a worker. Call it before the worker starts.
func (s *Scheduler) Schedule(worker string, incarnation int) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.incarnations[workerID{worker, incarnation}] = &progress{}
}

// Decide stops every event of a scheduled worker.
func (s *Scheduler) Decide(e Event) *Breakpoint {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	own := s.incarnations[e.id()]
	if own == nil {
		return s.others.Decide(e)
	}
	if e.Kind == Exit {
		own.waiting = nil // the worker has ended: nothing can let these events go any more
	}
	breakpoint := NewBreakpoint()
	breakpoint.late = true
	own.waiting = append(own.waiting, waitingEvent{e, breakpoint})
	close(s.changed)
	s.changed = make(chan struct{})
	return breakpoint
}

// Changed returns a channel that is closed when the next event of a scheduled worker arrives. Call it before Standings,
// or an event between the two calls is missed.
func (s *Scheduler) Changed() <-chan struct{} {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.changed
}

// Standing is what one incarnation of a scheduled worker is doing.
type Standing struct {
	Worker      string
	Incarnation int
	State       State
	// Event is the event that is held. If none is, it is the last event that was let go, or a zero value before the first.
	Event Event
	// Breakpoint is the breakpoint of Event, if it is held.
	Breakpoint *Breakpoint
}

// State is what a scheduled worker is doing, as a text for people.
type State string

// The states of a scheduled worker.
const (
	Running    State = "runs since"         // on its way to its next event, or at work in PostgreSQL
	Waiting    State = "waits to be chosen" // its request is held until the step picks it
	AnswerHeld State = "is about to hear"   // the answer to its request, or its exit, is held
	Ended      State = "has ended"          // its exit has been let go
)

// Standings returns what each scheduled worker is doing, by name and incarnation.
func (s *Scheduler) Standings() []Standing {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	all := make([]Standing, 0, len(s.incarnations))
	for of, own := range s.incarnations {
		standing := own.standing()
		standing.Worker, standing.Incarnation = of.worker, of.incarnation
		all = append(all, standing)
	}
	slices.SortFunc(all, func(a, b Standing) int {
		return cmp.Or(cmp.Compare(a.Worker, b.Worker), cmp.Compare(a.Incarnation, b.Incarnation))
	})
	return all
}

// standing returns a held answer before a held request, if the worker has both.
func (p *progress) standing() Standing {
	for _, each := range p.waiting {
		if each.event.Phase == Response {
			return Standing{State: AnswerHeld, Event: each.event, Breakpoint: each.breakpoint}
		}
	}
	switch {
	case len(p.waiting) > 0:
		return Standing{State: Waiting, Event: p.waiting[0].event, Breakpoint: p.waiting[0].breakpoint}
	case p.latest.Kind == Exit:
		return Standing{State: Ended, Event: p.latest}
	default:
		return Standing{State: Running, Event: p.latest}
	}
}

// NoteLetGo notes that the caller is about to let the event of a standing go. The caller then resolves its breakpoint.
func (s *Scheduler) NoteLetGo(standing Standing) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	own := s.incarnations[workerID{standing.Worker, standing.Incarnation}]
	own.latest = standing.Event
	own.waiting = slices.DeleteFunc(own.waiting, func(each waitingEvent) bool { return each.breakpoint == standing.Breakpoint })
}

// Stuck returns the workers that wait, directly or through others, for a lock of a worker that is not running. It
// leaves out deadlocks, which PostgreSQL ends. For each worker that waits for a lock, blockers has the workers that
// hold the lock. An empty name stands for a session of no scheduled worker.
func Stuck(blockers map[string][]string, running func(worker string) bool) map[string]bool {
	stuck := map[string]bool{}
	for changed := true; changed; {
		changed = false
		for worker, holders := range blockers {
			if stuck[worker] {
				continue
			}
			for _, holder := range holders {
				_, waits := blockers[holder]
				if stuck[holder] || !waits && !running(holder) {
					stuck[worker], changed = true, true
				}
			}
		}
	}
	return stuck
}
