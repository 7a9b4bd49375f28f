package plan

import (
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
)

// The faults that interleave a job's requests with its own background tasks. Suppose that a job uploads an audio file
// and then edits its description, while a background task analyzes the file. The task can run before, after or during
// the edit, just like a concurrent job: see interleavings.go.

const (
	requestDuringTask planner.FaultID = "request-during-task"
	taskDuringRequest planner.FaultID = "task-during-request"
)

// taskInterleavings returns the faults that run a request concurrently with an earlier request's background task.
func (pl *Plan) taskInterleavings() (all []Planned) {
	changing := items.Filter(pl.Requests, func(r *planner.ClientRequest) bool { return r.Changes })
	for _, r := range changing[min(1, len(changing)):] {
		all = append(all, pl.interleavingsWithTasks(r)...)
	}
	return all
}

// interleavingsWithTasks returns interleavings in both directions: each conflicting task is held while request r runs,
// and r is held while the first such task runs.
func (pl *Plan) interleavingsWithTasks(r *planner.ClientRequest) (all []Planned) {
	holds := pl.holdsFor(pl.footprintOf(r.Spans).sharedWith(pl.footprintOf(pl.mayBeOfTask)))
	tasks := items.Filter(holds, func(p Point) bool {
		return pl.isTaskOfRequest(p) && pl.startOfTask(p).ID != p.ID && !pl.isQueuedBy(r, p)
	})
	if len(tasks) == 0 {
		return nil
	}
	add := func(id planner.FaultID, p, task Point, steps func(*Script)) {
		orders := slices.Concat(
			[]oracle.CalibrationRun{{}, {At: task.ID, Waits: r.Sending}},
			pl.deferrals(task, oracle.CalibrationRun{}, false),
		)
		planned := interleavingAt(id, pl, p, orders, steps)
		planned.Description = strings.Replace(planned.Description, "REQUEST", planner.LabelOf(r.Operation), 1)
		planned.participants = planner.LabelOf(r.Operation)
		all = append(all, planned)
	}
	for _, task := range tasks {
		add(requestDuringTask, task, task, func(s *Script) { holdTwo(s, pl.RequestPoint(r), pl.before(r, task)) })
	}
	for _, p := range holds {
		if !p.InRequest || p.ClientRequest != r {
			continue
		}
		if start := pl.startOfTask(tasks[0]); start.Worker != p.Worker || start.Event != p.Event {
			steps := func(s *Script) { holdTwo(s, pl.before(r, start), pl.without(p, start)) }
			add(taskDuringRequest, p, tasks[0], steps)
		}
	}
	return all
}

// mayBeOfTask reports whether op runs outside any request handler, in a worker that executes background tasks.
func (pl *Plan) mayBeOfTask(op *history.Operation) bool {
	_, isServed := planner.CauseOf(op, pl.Requests)
	isTaskOfWorker := func(p Point) bool { return pl.isTaskOfRequest(p) && p.WorkerID == op.WorkerID }
	return !isServed && slices.ContainsFunc(pl.Points, isTaskOfWorker)
}

// isQueuedBy reports whether task follows request r, and nothing was enqueued before r. The task then cannot already be
// running when r arrives.
func (pl *Plan) isQueuedBy(r *planner.ClientRequest, task Point) bool {
	at := slices.IndexFunc(pl.Baseline().Operations, func(op *history.Operation) bool {
		return op.ID > pl.Requests[0].ID && (op.PushesTo != "" || op.Handling == history.Publishes)
	})
	return task.ID > r.ID && at >= 0 && pl.Baseline().Operations[at].ID > r.ID
}

// before adjusts the breakpoint of task, an operation of a background task, for a run in which it executes before
// request r. For example, the worker's third commit becomes its second if r made one of the earlier two.
func (pl *Plan) before(r *planner.ClientRequest, task Point) Point {
	return pl.renumbered(task, func(op *history.Operation) bool {
		_, isServed := planner.CauseOf(op, pl.Requests)
		return isServed && op.ID > r.ID
	})
}

// without adjusts the breakpoint of p, an operation of a request handler, for a run in which the background task has
// not started. For example, the worker's third commit becomes its second if the task made one of the earlier two.
func (pl *Plan) without(p, task Point) Point {
	return pl.renumbered(p, func(op *history.Operation) bool {
		_, isServed := planner.CauseOf(op, pl.Requests)
		return !isServed && op.ID >= task.ID
	})
}

// holdTwo adds steps that hold both points, release the first, wait for quiescence, and then release the second.
func holdTwo(s *Script, first, second Point) {
	first.before = max(first.before, second.before)
	s.holdAt(first, string(history.Request))
	s.breakAt(second, string(history.Request))
	releaseInTurn(s, first, second)
}

func releaseInTurn(s *Script, points ...Point) {
	for _, p := range points {
		s.Add("release", &step.Release{HeldEvent: step.HeldEvent{Target: p.Target(), Event: text(p.Event)}})
		s.Add("wait", &step.Wait{Rest: true, Quiet: 4 * planner.BriefWait})
	}
}
