package try

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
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
	atBatch                         // one of the last two of several such calls that are alike
	atPeer                          // a call to another of the user's programs that may change something
	atRead                          // a call that only reads, and that the job causes
	atWrite                         // a write or a COMMIT that lasts
	atRoutine                       // a write that lasts, and that the workers make without the job too
	atStartUp                       // such a write before a server is ready
	inTransaction                   // a write that a crash would roll back
	atRequest                       // a request of the job to a worker
	atSender                        // a lasting change of the program that adds the job, after its first
	atJob                           // no event, but the way in which jobs arrive
	atQueue                         // no event, but the messages that the job has left in a broker
)

// String names the places for the docs.
func (p place) String() string {
	var names []string
	for i, name := range []string{
		"call", "call", "own call", "read", "write", "write", "write before it listens", "write", "request", "write of `--job`",
		"the job", "the job",
	} {
		if p&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(slices.Compact(names), ", ")
}

// point is where a fault can hurt: an operation of the baseline, and how a scenario gets there.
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

	store         *scenario.StoreKind // nil for a call
	afterRead     bool                // since its last change, the worker has read something for the job
	afterChange   bool                // its last change lasts, and is a point too
	afterObserved bool                // its last change is history.Operation.Observed
	claimed       bool                // it has saved something for the job before
	received      bool                // it has got the job from a broker
	lastWrite     bool                // it is the last statement that writes before a commit, or commits by itself
	straddles     bool                // it commits a transaction during which another change was made
	takesJob      bool                // it takes the job from a queue, or is the first lasting change of a worker that has found one
	// These mark the windows in which work exists only in memory: see inTurn.
	isBeforeCall, isBeforeCommit, isAfterSuccess bool
	// origin is the worker that has set it off. That is another one if the worker serves its call: see isCalled.
	origin string
	// sequel is the event that shows that a worker has done the job from here on. It is empty if nothing is left to do.
	sequel string

	request                                  *request // that has led to it; nil if none has
	inRequest, firstOfRequest, lastOfRequest bool     // inRequest: the client still waits for the reply
}

// isCalled reports whether another of the user's programs waits for it.
func (p point) isCalled() bool { return p.origin != p.Worker }

// isCall reports whether it may change something at a service, or at another program.
func (p point) isCall() bool { return p.place&(atCall|atBatch|atPeer) != 0 }

// dull is added to the dullness of a point that may be no part of the job. Its faults come after all others.
const dull = 100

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

// routineOf returns, by shape, how much more often a change comes without the job than with it.
func (t *trial) routineOf(changes []change, without idle) map[string]int {
	anyway, routine := without.restart, map[string]int{}
	if t.job.isAdded() {
		anyway = without.start
	}
	for _, each := range changesOf(anyway, t.heartbeats) {
		routine[each.shape]++
	}
	for _, each := range changes {
		if _, comesAnyway := routine[each.shape]; comesAnyway && t.job.isAdded() {
			routine[each.shape]--
		}
	}
	return routine
}

// readsOf returns the requests that only read, and that the workers do not make without the job.
func readsOf(clean history.History, without idle) []*history.Operation {
	polls := map[string]bool{}
	for _, op := range without.restart.Operations {
		polls[judge.ShapeOf(op)] = true
	}
	return clean.Where(func(op *history.Operation) bool {
		return (op.Access == history.Reads || op.Access == history.Locks) && op.Replied() && !polls[judge.ShapeOf(op)]
	}).Operations
}

// findPoints finds the requests and the points of the baseline, in order.
func (t *trial) findPoints(clean history.History, without idle) {
	workers := t.withoutSenders(clean)
	changes, reads := changesOf(workers, t.heartbeats), readsOf(workers, without)
	routine := t.routineOf(changes, without)
	changes = append(changes, peerCallsOf(workers, without, slices.DeleteFunc(slices.Clone(changes), func(each change) bool {
		excess, comesAnyway := routine[each.shape]
		return comesAnyway && excess >= 0
	}))...)
	for _, op := range reads {
		if op.Kind == history.ServiceCall && len(op.Names) > 0 {
			changes = append(changes, change{Operation: op})
		}
	}
	slices.SortStableFunc(changes, func(a, b change) int { return a.Reply.Sequence - b.Reply.Sequence })
	t.requests, t.cleanSteps = requestsOf(clean), clean.Steps
	var all []point
	var shapes []string
	var pauses []time.Duration
	last := time.Duration(0)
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
		p := t.pointAt(clean, each.Operation)
		if p.pauses, p.routine = pauses, isRoutine; p.Kind != history.Query {
			each.shape = p.event
		} else if isRoutine && p.place == atWrite {
			p.place = atRoutine
		}
		all, shapes = append(all, p), append(shapes, each.shape)
	}
	relate(all, reads, t.requests)
	for i := range all { // the reads of a store whose writes are only observed may be anywhere
		all[i].afterRead = all[i].afterRead || slices.ContainsFunc(all, func(p point) bool { return p.Observed })
	}
	t.points = t.choose(all, shapes)
}

func (t *trial) pointAt(clean history.History, op *history.Operation) point {
	p := point{Operation: op, place: atWrite, origin: op.Worker}
	switch p.event, p.nth = eventOf(clean, op, len(t.system.loaded().Stores()) > 1); {
	case op.Kind == history.PeerCall:
		p.place = placeOfPeerCall(op)
	case op.Kind == history.ServiceCall && op.MayChange():
		p.place = atCall
	case op.Kind == history.ServiceCall:
		p.place = atRead
	case op.Reply.InTransaction:
		p.place = inTransaction
	}
	if store, found := t.system.loaded().StoreOf(text(op.To)); found && op.Kind == history.Query {
		p.store = store.Kind
	}
	return p
}

// relate fills in what each point has to do with the others of its worker, with reads, and with requests.
func relate(points []point, reads []*history.Operation, requests []*request) {
	for i := range points {
		p := &points[i]
		if p.routine {
			continue
		}
		own := func(others []point) []point {
			return slices.DeleteFunc(slices.Clone(others), func(o point) bool {
				return o.WorkerID != p.WorkerID || o.routine || o.place == atRead
			})
		}
		earlier, later, since := own(points[:i]), own(points[i+1:]), 0
		if len(earlier) > 0 {
			previous := earlier[len(earlier)-1]
			since, p.afterObserved = previous.Reply.Sequence, previous.Observed
			p.afterChange = previous.place != inTransaction && !previous.Observed && !previous.OneWay
		}
		p.claimed = slices.ContainsFunc(earlier, func(o point) bool { return o.place == atWrite || o.place == atPeer })
		p.received = slices.ContainsFunc(earlier, func(o point) bool { return o.Handling == history.Receives })
		p.afterRead = slices.ContainsFunc(reads, func(read *history.Operation) bool {
			return read.WorkerID == p.WorkerID && read.Reply.Sequence > since && read.Reply.Sequence < p.Request.Sequence
		})
		next := slices.IndexFunc(later, func(o point) bool { return o.Kind == history.Query && o.Session == p.Session })
		p.lastWrite = p.Kind == history.Query && !p.Has(history.CommitName) &&
			(p.place == atWrite || next >= 0 && later[next].Has(history.CommitName))
		lasting := slices.DeleteFunc(slices.Clone(later), func(o point) bool { return o.place == inTransaction })
		p.isBeforeCall = len(lasting) > 0 && (lasting[0].isCall() || lasting[0].To != p.To)
		p.isBeforeCommit = len(lasting) > 0 && lasting[0].place == atWrite
		switch call := slices.IndexFunc(later, point.isCall); {
		case p.isCall():
			p.sequel = p.event
		case call >= 0:
			p.sequel = later[call].event
		case len(later) > 0 && !later[len(later)-1].Observed:
			p.sequel = later[len(later)-1].event
		}
		origin := originOf(p.Operation, points)
		p.origin = origin.Worker
		if p.request, p.inRequest = causeOf(origin, requests); p.request != nil && p.place != atRead {
			p.firstOfRequest, p.request.changes = !p.request.changes, true
			p.request.calls = p.request.calls || p.isCall() || p.Handling == history.Publishes
		}
		p.isAfterSuccess = p.request != nil && !p.inRequest && p.place == atWrite &&
			!slices.ContainsFunc(points[:i], func(o point) bool { return o.request == p.request && o.isAfterSuccess })
		p.takesJob = p.place == atWrite && !p.inRequest && !p.isCalled() &&
			(p.Blocking || p.Handling == history.Receives || !p.claimed && p.sequel != "")
	}
	markRepeatable(requests)
	seen := map[*request]bool{}
	for i, p := range slices.Backward(points) {
		if p.place == atWrite {
			points[i].lastOfRequest, seen[p.request] = !seen[p.request], true
		}
	}
}

// choose returns the points that a scenario can reach, with few of each shape: the first two, or for calls the first and
// the last two.
func (t *trial) choose(all []point, shapes []string) (points []point) {
	total, seen := map[string]int{}, map[string]int{}
	for i, p := range all {
		total[p.Worker+shapes[i]]++
	}
	for i, p := range all {
		shape, why := p.Worker+shapes[i], p.reach(t)
		if why == beforeReady(p.Worker) && t.job.requests && p.routine && p.Kind == history.Query {
			if why = ""; p.place != atRoutine {
				continue
			}
			p.place = atStartUp
		}
		if seen[shape]++; why != "" && seen[shape] == 1 && !p.Observed {
			t.NotTested = append(t.NotTested, "faults "+why)
		}
		wanted := seen[shape] <= maxPointsPerShape
		if p.dullness = seen[shape] - 1; p.place == atCall && total[shape] > maxPointsPerShape && seen[shape] > 1 {
			p.place, p.dullness, wanted = atBatch, 1, seen[shape] >= total[shape]-1
		}
		mayOnlyRead := p.Kind == history.Query && p.Access == history.Unknown && len(p.Writes) == 0 &&
			!p.Has(history.CommitName) // or make tables
		switch {
		case mayOnlyRead || p.routine || p.request != nil && !p.request.repeatable && !p.request.calls:
			p.dullness += dull
		case p.place == atRead:
			p.dullness += maxPointsPerShape
		}
		if wanted && why == "" {
			points = append(points, p)
		}
	}
	return points
}

// senderPoints returns the lasting changes of the --job command, apart from its first: a fault before that leaves no
// job at all.
func (t *trial) senderPoints() (points []point) {
	if t.job.command == "" || t.job.requests {
		return nil
	}
	var lasting int           // the reply to the last change that lasts
	begun := map[uint32]int{} // by session, the first write of its transaction
	seen := map[string]bool{}
	for _, each := range t.senderChanges() {
		p := t.pointAt(t.clean(), each.Operation)
		if p.place == inTransaction {
			begun[p.Session] = cmp.Or(begun[p.Session], p.Reply.Sequence)
			continue
		}
		p.place, p.straddles = atSender, begun[p.Session] > 0 && begun[p.Session] < lasting
		if lasting > 0 && !seen[each.shape] {
			points, seen[each.shape] = append(points, p), true
		}
		if delete(begun, p.Session); p.Access == history.Changes || len(p.Writes) > 0 || p.Has(history.CommitName) ||
			!p.Transactional {
			lasting = p.Reply.Sequence
		}
	}
	return points
}

// queuePoints returns a point for each broker in which the --job command leaves different messages in one queue, and
// from which the workers take them.
func (t *trial) queuePoints() (points []point) {
	first, workers := map[string]string{}, t.withoutSenders(t.clean())
	for _, e := range t.clean().Effects {
		if e.Kind != history.MessageEffect || e.Before == nil || t.job.requests {
			continue
		}
		queue, content := e.Place+" "+e.Object, fmt.Sprint(e.Before)
		first[queue] = cmp.Or(first[queue], content)
		at := slices.IndexFunc(workers.Operations, func(op *history.Operation) bool {
			return op.To == e.Place && op.Object == e.Object && op.Handling == history.Receives
		})
		if first[queue] != content && at >= 0 && !slices.ContainsFunc(points, func(p point) bool { return p.To == e.Place }) &&
			t.clean().Any(func(op *history.Operation) bool { return op.Worker == jobProgram && op.To == e.Place }) {
			points = append(points, point{Operation: workers.Operations[at], place: atQueue, origin: workers.Operations[at].Worker})
		}
	}
	return points
}

// senderChanges returns the changes of the --job command, without those that only its first run makes, such as a
// migration.
func (t *trial) senderChanges() []change {
	of := func(h history.History, worker string) []change {
		return changesOf(h.Of(history.WorkerID{Worker: worker, Incarnation: 1}), nil)
	}
	var again []change
	if t.ranTwoJobs() {
		again = of(t.baseline.Two, secondOf(jobProgram))
	}
	return slices.DeleteFunc(of(t.clean(), jobProgram), func(first change) bool {
		return len(again) > 0 && first.Kind == history.Query && !slices.ContainsFunc(again, func(other change) bool {
			return other.Label() == first.Label()
		})
	})
}

// eventOf returns the name and the number by which a breakpoint finds an operation. A bare verb, such as set, could mean
// something else at another store. So with several, it names its store.
func eventOf(h history.History, op *history.Operation, hasSeveralStores bool) (name string, nth int) {
	if op.Kind == history.PeerCall {
		return routeEventOf(h, op)
	}
	if len(op.Names) > 0 {
		return op.Names[0], op.At(history.Reply).Nth(op.Names[0])
	}
	commands := op.Commands()
	main := commands[max(0, slices.IndexFunc(commands, func(c history.Command) bool { return c.Object != "" }))]
	namesStore := hasSeveralStores && main.Object == ""
	for _, other := range h.Of(op.WorkerID).Operations {
		if other.Replied() && other.Reply.Sequence <= op.Reply.Sequence && !other.Reply.Idle &&
			slices.Contains(other.Commands(), main) && (!namesStore || other.To == op.To) {
			nth++
		}
	}
	if namesStore {
		return scenario.EventAt(op.To, main.Label()), nth
	}
	return main.Label(), nth
}

// reach finds the place among the job's steps for the point's breakpoint: before the step that waits while it comes. If
// there is none, reach says where the point is.
func (p *point) reach(t *trial) (why string) {
	opening := &script{job: t.job}
	opening.open(1)
	opening.dropLastRest()
	steps, system := opening.steps, t.system.loaded()
	if p.Incarnation > 1 {
		return "in later runs of " + p.Worker
	}
	comes := p.Request.Sequence
	if p.Blocking || p.Handling == history.Receives { // it has waited for the job
		comes = p.Reply.Sequence
	}
	p.before = len(slices.DeleteFunc(slices.Clone(t.cleanSteps), func(s history.Step) bool { return s.After >= comes })) - 1
	if p.before < len(steps) {
		p.pauses = nil
		if start := step.StartOf(steps[p.before].Action); start != nil && nameOf(start) == p.Worker {
			if program, _ := system.Programs.Get(start.Program.Value); program.Ready != nil && !start.Early {
				return beforeReady(p.Worker)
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

func beforeReady(worker string) string { return "before " + worker + " is ready" }
