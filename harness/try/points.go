package try

import (
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
)

// place is a kind of point.
type place int

const (
	atCall        place = 1 << iota // a call that changes something at a service
	atWrite                         // a write or a COMMIT that lasts
	atRoutine                       // a write that lasts, and that the workers make without the job too
	inTransaction                   // a write that a crash would roll back
	atJob                           // no event, but the way in which jobs arrive
)

// point is where a fault can hurt: an operation of the clean run, and how a scenario gets there.
type point struct {
	*history.Operation
	place place
	event string // as a scenario names it: "stripe.pay", "commit" or "update orders"
	nth   int    // of the worker's events with this name, from 1

	before  int             // how many of the job's steps come before the breakpoint
	pauses  []time.Duration // the time that must pass then, in one piece for each timer
	routine bool            // the workers do it without the job too
	// dullness is higher for a point that is less likely to show something new.
	dullness int
}

// isChange reports whether an operation may have changed something.
func isChange(op *history.Operation) bool {
	return op.Kind != history.Exit && op.Replied() && !op.Reply.Idle && !op.Reply.FailedOrAwaitsSync() && op.MayChange()
}

func isServiceChange(op *history.Operation) bool {
	return op.Kind == history.ServiceCall && isChange(op)
}

// change is an operation that may have changed something. For a COMMIT, the shape is that of its whole transaction.
type change struct {
	*history.Operation
	shape string
}

// changesOf returns the calls and writes of a run, without the heartbeats and their COMMITs.
func changesOf(h history.History, heartbeats map[string]bool) (changes []change) {
	type transaction struct {
		shape string
		beats bool // it has a heartbeat
	}
	open := map[uint32]transaction{} // by session
	for _, e := range h.Replies() {
		earlier, shape := open[e.Session], judge.ShapeOf(e.Operation)
		if !e.InTransaction {
			delete(open, e.Session)
		}
		switch {
		case !isChange(e.Operation) || e.Kind == history.PeerCall || e.RollsBack:
			continue
		case e.Has(history.CommitName) && (earlier.shape != "" || !earlier.beats && !heartbeats[shape]):
			changes = append(changes, change{e.Operation, earlier.shape + shape})
		case e.Has(history.CommitName):
		case heartbeats[shape]:
			earlier.beats = true
		default:
			changes, earlier.shape = append(changes, change{e.Operation, shape}), earlier.shape+shape
		}
		if e.InTransaction {
			open[e.Session] = earlier
		}
	}
	return changes
}

// maxPointsPerShape limits the points for a call or a write that is repeated: more would show nothing new.
const maxPointsPerShape = 2

// pointsOf returns the points of the clean run, in order.
func (t *trial) pointsOf(clean history.History, without idle) (points []point) {
	changes, anyway := changesOf(t.withoutSenders(clean), t.heartbeats), without.restart
	if t.job.isAdded() {
		anyway = without.start
	}
	routine := map[string]int{} // by shape: how much more often it comes without the job
	for _, each := range changesOf(anyway, t.heartbeats) {
		routine[each.shape]++
	}
	for _, each := range changes {
		if _, comesAnyway := routine[each.shape]; comesAnyway && t.job.isAdded() {
			routine[each.shape]--
		}
	}
	opening := &script{job: t.job}
	opening.open(1)
	opening.dropLastRest()
	seen, last := map[string]int{}, time.Duration(0)
	var pauses []time.Duration
	for _, each := range changes {
		excess, comesAnyway := routine[each.shape]
		isRoutine := comesAnyway && excess >= 0
		if isRoutine && (each.Incarnation > 1 || each.Request.Time > 2*step.FirstStretch) { // upkeep, and no start-up
			continue
		}
		if gap := each.Request.Time - last; gap > 2*step.FirstStretch {
			pauses = append(slices.Clone(pauses), gap.Truncate(time.Second))
		}
		last = each.Request.Time
		p := point{Operation: each.Operation, place: atWrite, pauses: pauses, routine: isRoutine}
		if p.event, p.nth = eventOf(clean, each.Operation); p.Kind == history.ServiceCall {
			p.place, each.shape = atCall, p.event
		} else if p.Reply.InTransaction {
			p.place = inTransaction
		} else if isRoutine {
			p.place = atRoutine
		}
		why := p.reach(clean, opening.steps, t.system.loaded())
		if why != "" && seen[each.shape] == 0 {
			t.notTested = append(t.notTested, "faults "+why)
		}
		if seen[each.shape]++; why != "" || seen[each.shape] > maxPointsPerShape {
			continue
		}
		if p.dullness = seen[each.shape] - 1; p.Kind == history.Query && p.Access == history.Unknown &&
			len(p.Writes) == 0 && !p.Has(history.CommitName) || isRoutine {
			p.dullness += maxPointsPerShape // it may only make tables, or read
		}
		points = append(points, p)
	}
	return points
}

// eventOf returns the name and the number by which a breakpoint finds an operation.
func eventOf(h history.History, op *history.Operation) (name string, nth int) {
	if len(op.Names) > 0 {
		return op.Names[0], op.At(history.Reply).Nth(op.Names[0])
	}
	commands := op.Commands()
	main := commands[max(0, slices.IndexFunc(commands, func(c history.Command) bool { return c.Object != "" }))]
	for _, other := range h.Of(op.WorkerID).Operations {
		if other.Replied() && other.Reply.Sequence <= op.Reply.Sequence && !other.Reply.Idle &&
			slices.Contains(other.Commands(), main) {
			nth++
		}
	}
	return main.Label(), nth
}

// reach finds the place among the job's steps for the point's breakpoint: before the step that waits while it comes. If
// there is none, reach says where the point is.
func (p *point) reach(clean history.History, steps []scenario.Step, system *scenario.System) (why string) {
	if p.Incarnation > 1 {
		return "in later runs of " + p.Worker
	}
	p.before = len(slices.DeleteFunc(slices.Clone(clean.Steps), func(s history.Step) bool {
		return s.After >= p.Request.Sequence
	})) - 1
	if p.before < len(steps) {
		p.pauses = nil
		if start := step.StartOf(steps[p.before].Action); start != nil && nameOf(start) == p.Worker {
			if program, _ := system.Programs.Get(start.Program.Value); program.Ready != nil {
				return "before " + p.Worker + " is ready"
			}
		}
		if steps[p.before].Kind == "send" {
			return "while a send step waits for its reply (run a program such as curl instead)"
		}
	}
	for p.before < len(steps) && (steps[p.before].Kind == "start" || steps[p.before].Kind == "sql") {
		p.before++
	}
	p.before = min(p.before, len(steps))
	return ""
}
