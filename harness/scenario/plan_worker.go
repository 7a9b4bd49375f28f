package scenario

import (
	"maps"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/scenario/yaml"
)

// Worker is what the steps say about one incarnation of a worker.
type Worker struct {
	history.WorkerID
	Program string
	// Alive is true while it may still run.
	Alive bool
	// Stopped is true after SIGSTOP.
	Stopped bool
	// ExitReleased is true if its exit was held and released. It has ended, but a step can still wait for it.
	ExitReleased bool
	// Scheduled is true if schedule steps say when it goes on.
	Scheduled bool
	// ExitChecked is true if a step checks how it ends.
	ExitChecked bool
	// Serves is true if steps send requests to the worker. lostreply then assumes that it works only when it gets one.
	Serves bool
	// Awaited is true if a wait step named the worker, and all steps since then are passiveSteps.
	Awaited bool
	// Held are its breakpoints whose events no step has released or dropped yet.
	Held []*Breakpoint
	// Printed are parts of lines for which steps have waited.
	Printed []string
	// Grace is the grace period after SIGTERM. It is 0 if the worker got none.
	Grace time.Duration

	at           yaml.Position // of the step that starts it
	actedOn      bool          // a step has done something to it
	raced        bool          // it races with others for a breakpoint
	restarted    bool          // it has a later incarnation
	concurrent   bool          // it ran freely beside another worker
	breakpoints  int           // the number of all its breakpoints
	expectedExit *ExpectedExit // nil if it must end with 0
	explained    bool          // a step expects its output or holds a query or call; see UnexplainedExit
	inContainer  bool          // it must be the first process of a container; see MarkSignalled
	lastSchedule yaml.Position // of the last schedule step that names it, unless it is killed later
}

// RunsFreely returns true if the worker runs, and is not held, stopped or scheduled.
func (w *Worker) RunsFreely() bool {
	return w.Alive && !w.Stopped && !w.ExitReleased && !w.Scheduled && len(w.Held) == 0
}

// start adds the next incarnation of a worker.
func (p *Plan) start(at yaml.Position, name yaml.Text, program string, keepsRunning bool) {
	id := history.WorkerID{Worker: name.Value, Incarnation: 1}
	if earlier := p.workers[name.Value]; earlier != nil {
		if earlier.Alive && !earlier.ExitReleased && !earlier.ExitChecked {
			p.Problemf(name.At, "worker %s may still be running: wait for it or kill it before it "+
				"starts again", name.Value)
		}
		earlier.restarted = true
		id.Incarnation = earlier.Incarnation + 1
	}
	worker := &Worker{
		WorkerID: id, Program: program, Alive: keepsRunning, Scheduled: p.firstPass.worker(id).Scheduled, at: at,
	}
	p.workers[name.Value] = worker
	p.result.incarnations = append(p.result.incarnations, worker)
}

// markConcurrent marks the workers that run freely at the same time, because the order of their events can differ from
// run to run. It includes startedTogether, the workers that one step has just started.
func (p *Plan) markConcurrent(startedTogether []string) {
	var free []*Worker
	for _, worker := range p.result.incarnations {
		runs := worker.Alive && !worker.Stopped && len(worker.Held) == 0
		runs = runs || slices.Contains(startedTogether, worker.Worker)
		if !worker.restarted && !worker.Scheduled && runs {
			free = append(free, worker)
		}
	}
	if len(free) < 2 {
		return
	}
	for _, worker := range free {
		worker.concurrent = true
	}
}

// MarkOverlapping notes that a worker serves several requests at once. Unless it is held, the order of its events
// can then differ from run to run.
func (p *Plan) MarkOverlapping(worker *Worker) { worker.concurrent = true }

// WorkerNames returns the sorted names of the workers that earlier steps have started.
func (p *Plan) WorkerNames() []string { return slices.Sorted(maps.Keys(p.workers)) }

// Worker returns the latest incarnation of a worker, or nil if no earlier step has started it.
func (p *Plan) Worker(name string) *Worker { return p.workers[name] }

// startedWorker is like Worker, but reports a worker that no earlier step has started.
func (p *Plan) startedWorker(name yaml.Text) *Worker {
	worker := p.workers[name.Value]
	if worker == nil && !p.undecodedStart {
		p.Problemf(name.At, "%s (started before this step)", yaml.Unknown("worker", name.Value, p.WorkerNames()))
	}
	if worker != nil {
		worker.actedOn = worker.actedOn || !passiveSteps[p.Kind]
	}
	return worker
}

// LiveWorker returns a worker that may still run. If there is none, it reports that and returns nil.
func (p *Plan) LiveWorker(name yaml.Text) *Worker {
	worker := p.startedWorker(name)
	if worker != nil && !worker.Alive {
		p.Problemf(name.At, "worker %s has already ended", name.Value)
		return nil
	}
	return worker
}

// RunnableWorker reports a worker that has ended or is stopped. It returns nil if the worker has ended.
func (p *Plan) RunnableWorker(name yaml.Text) *Worker {
	worker := p.LiveWorker(name)
	if worker != nil && worker.Stopped {
		p.Problemf(name.At, "worker %s is stopped: continue it first", name.Value)
	}
	return worker
}

// MarkEndsByFact notes that a step waits for a fact that shows the work is done.
func (p *Plan) MarkEndsByFact() { p.result.endsByFact = true }

// MustNotBeScheduled reports a scheduled worker: only its schedule lets its events go on, so the current step can't.
func (p *Plan) MustNotBeScheduled(name yaml.Text) {
	if worker := p.workers[name.Value]; worker != nil && worker.Scheduled && worker.Alive {
		p.Problemf(name.At, "worker %s is scheduled, so %s can't act on it: use the schedule's "+
			"order, or kill", name.Value, p.Kind)
	}
}

// MarkSignalled notes that a worker gets a signal that it can handle. A signal has other effects on the first process
// of a container. So lostreply runs the worker as such a process, unless its program has `container: false`.
func (p *Plan) MarkSignalled(name yaml.Text) {
	worker := p.workers[name.Value]
	if worker == nil {
		return
	}
	if program, _ := p.System.Programs.Get(worker.Program); program.Container == nil || *program.Container {
		for _, other := range p.result.incarnations { // after a race, any of the racing workers may have this name
			other.inContainer = other.inContainer || other == worker || worker.raced && other.at == worker.at
		}
	}
}

// MarkScheduled notes that the schedule step at this position names a worker.
func (p *Plan) MarkScheduled(name string, at yaml.Position) {
	if worker := p.workers[name]; worker != nil {
		worker.Scheduled, worker.lastSchedule = true, at
	}
}

// EndsAt returns true if a worker must end in the schedule step at this position: no later one names it, and no
// step kills it.
func (p *Plan) EndsAt(name string, at yaml.Position) bool {
	worker := p.workers[name]
	return worker != nil && p.firstPass.worker(worker.WorkerID).lastSchedule == at
}

// MarkKilled notes that a worker was killed, so no schedule step has to let it end.
func (p *Plan) MarkKilled(name string) {
	if worker := p.workers[name]; worker != nil {
		worker.Held, worker.Alive, worker.Stopped = nil, false, false
		worker.lastSchedule = yaml.Position{}
	}
}

// Databases returns the names of the databases that a started worker uses.
func (p *Plan) Databases(worker yaml.Text) []string {
	planned := p.workers[worker.Value]
	if planned == nil {
		return nil
	}
	if program, _ := p.System.Programs.Get(planned.Program); program.Databases != nil {
		return Names(*program.Databases).Values()
	}
	return p.System.Databases.Names()
}

// ValidateReachable reports an event in a database that the worker's program does not use. Such an event never comes.
func (p *Plan) ValidateReachable(worker, event yaml.Text) {
	planned := p.workers[worker.Value]
	if planned == nil {
		return
	}
	uses := p.Databases(worker)
	named, isNamed := p.System.Events.Get(event.Value)
	database := p.System.DatabaseOf(named.Database)
	switch {
	case event.Value == history.CommitName && len(uses) == 0:
		p.Problemf(event.At, "worker %s has no commit: its program %s uses no database",
			worker.Value, planned.Program)
	case isNamed && database != "" && !slices.Contains(uses, database):
		p.Problemf(event.At, "event %s belongs to database %s, which the program %s of worker "+
			"%s does not use", event.Value, database, planned.Program, worker.Value)
	}
}
