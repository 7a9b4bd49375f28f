package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario/yaml"
)

// unrelatedPenalty is added to the penalty of a point that may not belong to the job, so that the point sorts last.
const unrelatedPenalty = 100

// isKnownWrite reports whether op is evidently a write. It is false for a query that only calls a stored function.
func isKnownWrite(op *history.Operation) bool {
	return op.Access == history.Changes || len(op.Writes) > 0
}

// routineOf finds the writes and calls that also occur without the job. It maps the text of each, without values, to
// its count without the job minus its count with the job. For example, a worker that updates its settings once at
// startup and once more for the job yields -1.
func (pl *Plan) routineOf(changes []planner.Change, without oracle.CalibrationData) map[string]int {
	anyway, routine := without.Restart, map[string]int{}
	if pl.Job.IsAdded() {
		anyway = without.Start
	}
	for _, each := range planner.ChangesOf(anyway, pl.Heartbeats) {
		routine[each.Shape]++
	}
	for _, each := range changes {
		if _, occursWithoutJob := routine[each.Shape]; occursWithoutJob && pl.Job.IsAdded() {
			routine[each.Shape]--
		}
	}
	return routine
}

// readsOf returns the read-only queries and calls that the job causes.
func (pl *Plan) readsOf(baseline history.History, without oracle.CalibrationData) []*history.Operation {
	polls := map[string]bool{}
	for _, op := range without.Restart.Operations {
		polls[op.Shape()] = true
	}
	return baseline.Where(func(op *history.Operation) bool {
		onlyReads := op.Access == history.Reads || op.Access == history.Locks
		return onlyReads && op.Replied() && (!polls[op.Shape()] || pl.readsForRequest(op))
	}).Operations
}

// readsForRequest reports whether op is a query that returns data while its worker handles a client request. Such a
// query belongs to the job, even if it also runs at startup or on a timer.
func (pl *Plan) readsForRequest(op *history.Operation) bool {
	findsData := op.Kind == history.Query && op.Object+op.Item != "" && !op.Reply.Idle
	return findsData && slices.ContainsFunc(pl.Requests, func(r *planner.ClientRequest) bool {
		return r.To == op.Worker && history.IsServing(op, r.Operation)
	})
}

// emptyWritesOf returns the writes that affect no row, except for polls. They are treated as reads, because they only
// give the worker information: `insert … on conflict do nothing` tests whether a row exists, and SET NX a key.
func emptyWritesOf(baseline history.History, without oracle.CalibrationData) []*history.Operation {
	polls := pollsOf(without.Restart)
	return baseline.Where(func(op *history.Operation) bool {
		return op.Reply.EmptyWrite && (len(op.Writes) > 0 || op.Item != "") && !polls[op.Shape()]
	}).Operations
}

// isUpkeep reports whether a read is timer-driven maintenance that also occurs without a job, such as an update check.
func (pl *Plan) isUpkeep(read *history.Operation, without oracle.CalibrationData) bool {
	isLateRead := func(op *history.Operation) bool {
		return op.Request.Time > 2*step.FirstQuiet && op.To == read.To && op.Shape() == read.Shape()
	}
	return pl.Job.IsAdded() && isLateRead(read) && without.Start.Any(isLateRead)
}

// pollsOf returns the polling writes: the statements, without their values, that affect no row in a run without a job.
// When a job is pending, such a write claims it.
func pollsOf(idle history.History) map[string]bool {
	polls := map[string]bool{}
	for _, op := range idle.Operations {
		if op.Kind == history.Query && op.Reply.Idle && op.MayChange() {
			polls[op.Shape()] = true
		}
	}
	return polls
}

// findPoints extracts the client requests and injection points from the baseline, and stores them in pl.
func (pl *Plan) findPoints(baseline history.History, without oracle.CalibrationData) {
	pl.Requests, pl.baselineSteps = RequestsOf(baseline), baseline.Steps
	s := pl.surveyOf(baseline, without)
	all, shapes := pl.candidates(s)
	var shared []*planner.Point
	for i := range all {
		shared = append(shared, &all[i].Point)
	}
	pl.Relate(shared, s.reads)
	noteRepeatable(pl.Requests)
	if pl.Job.IsStripeJob() {
		for _, p := range shared {
			p.Role.MayFollowReply = !p.IsServed()
		}
	}
	if slices.ContainsFunc(all, func(p Point) bool { return p.Observed }) {
		for i := range all { // SQLite reads are invisible, so assume one before every point
			all[i].Past.HasFreshRead = true
		}
	}
	for _, p := range pl.choose(all, shapes) {
		if p.PointKind == planner.AtStoreRead {
			pl.reads = append(pl.reads, p)
		} else {
			pl.Points, pl.Changes = append(pl.Points, p), append(pl.Changes, p.Point)
		}
	}
	pl.dropHiddenReads()
	pl.noteTimersCharges()
	pl.noteLateCommit()
}

// survey is the input for finding injection points: the workers' baseline operations, and which of them also occur
// without the job.
type survey struct {
	baseline history.History
	// changes lists all candidate operations in order. It includes some reads, among them furtherReads.
	changes, furtherReads []planner.Change
	reads, deliveries     []*history.Operation
	routine               map[string]int  // see routineOf
	polls                 map[string]bool // see pollsOf
	begins                int             // see clientBegins
}

func (pl *Plan) surveyOf(baseline history.History, without oracle.CalibrationData) survey {
	workers := pl.Job.UnderTest(baseline)
	changes, reads := planner.ChangesOf(workers, pl.Heartbeats), pl.readsOf(workers, without)
	routine := pl.routineOf(changes, without)
	ofJob := items.Filter(changes, func(each planner.Change) bool {
		excess, occursWithoutJob := routine[each.Shape]
		return !occursWithoutJob || excess < 0
	})
	changes = append(changes, peerCallsOf(workers, without, ofJob)...)
	for _, op := range reads {
		if op.Kind == history.ServiceCall && len(op.Names) > 0 && !pl.isUpkeep(op, without) {
			changes = append(changes, planner.Change{Operation: op})
		}
	}
	firstReads, furtherReads := pl.storeReads(baseline, slices.Concat(reads, emptyWritesOf(workers, without)), without)
	changes = slices.Concat(changes, firstReads, furtherReads)
	slices.SortStableFunc(changes, func(a, b planner.Change) int { return a.Reply.Sequence - b.Reply.Sequence })
	return survey{
		baseline:     baseline,
		changes:      changes,
		furtherReads: furtherReads,
		reads:        reads,
		deliveries:   planner.Deliveries(baseline),
		routine:      routine,
		polls:        pollsOf(without.Restart),
		begins:       pl.clientBegins(baseline),
	}
}

// isRoutine reports whether the workers would also make a change without the job.
func (pl *Plan) isRoutine(s survey, each planner.Change) bool {
	excess, occursWithoutJob := s.routine[each.Shape]
	isServed := func(d *history.Operation) bool { return history.IsServing(each.Operation, d) }
	// A job that Stripe initiates skips a month, after which every timer fires.
	isOverdue := pl.Job.IsStripeJob() && !slices.ContainsFunc(s.deliveries, isServed)
	if !isOverdue {
		return occursWithoutJob && excess >= 0
	}
	leavesWork := func(c planner.Change) bool {
		isWritten := func(table string) bool { return slices.Contains(each.Writes, table) }
		sharesTable := slices.ContainsFunc(c.Writes, isWritten)
		return c.ID < each.ID && c.Reply.Sequence >= s.begins && sharesTable
	}
	onlyCleansUp := s.polls[each.Operation.Shape()] && !slices.ContainsFunc(s.changes, leavesWork)
	return occursWithoutJob || onlyCleansUp
}

// candidates returns an injection point for each operation that may belong to the job. shapes[i] identifies the
// operation of all[i] without its values. Points with equal shapes are treated as iterations of one loop.
func (pl *Plan) candidates(s survey) (all []Point, shapes []string) {
	var pauses []time.Duration
	seen, last := planner.CallShapes{}, s.baseline.Marked(prepared).Time
	for _, each := range s.changes {
		isEarly := each.Reply.Sequence < s.begins
		if isEarly && pl.Job.HasPredecessor() {
			continue
		}
		beforeJob := isEarly && !pl.Job.HasSQL()
		isRoutine := beforeJob || pl.isRoutine(s, each)
		isAfterStartUp := each.Incarnation > 1 || each.Request.Time > 2*step.FirstQuiet
		if isRoutine && isAfterStartUp {
			pl.reasons[each.ID] = comesWithoutJob
			continue
		}
		if skipped := s.baseline.Skipped(each.Reply.Sequence); skipped > last {
			last, pauses = skipped, nil
		}
		if gap := each.Request.Time - last; gap > 2*step.FirstQuiet {
			pauses = append(slices.Clone(pauses), gap.Truncate(time.Second))
		}
		last = each.Request.Time
		p, shape := pl.pointAt(each.Operation), each.Shape
		p.pauses, p.Routine, p.BeforeJob, p.endsPolling = pauses, isRoutine, beforeJob, s.polls[each.Shape]
		p.readsAgain = slices.Contains(s.furtherReads, each)
		if p.Kind != history.Query {
			shape = seen.ShapeOf(p.Point)
		} else if isRoutine && p.PointKind == planner.AtWrite {
			p.PointKind = planner.AtRoutine
		}
		if delivery, _ := planner.DeliveryOf(p.Operation, nil, s.deliveries); delivery != nil && pl.Job.IsStripeJob() {
			shape += delivery.Webhook.Type // writes for different webhook types are not one loop
		}
		all, shapes = append(all, p), append(shapes, shape)
	}
	return all, shapes
}

// clientBegins returns the sequence number of the client's first event, or 0 if the job has no client. For a job with
// predecessors, it returns the first sequence number after they finish.
func (pl *Plan) clientBegins(baseline history.History) int {
	if pl.Job.HasPredecessor() {
		return baseline.Marked(prepared).After + 1
	}
	at := slices.IndexFunc(baseline.Operations, func(op *history.Operation) bool { return op.Worker == JobProgram })
	if at < 0 || !pl.Job.Requests {
		return 0
	}
	return baseline.Operations[at].Request.Sequence
}

// pointAt returns the injection point at op. Its number counts from the job's client, or from the end of the job's
// predecessors, if the worker has had the same event before.
func (pl *Plan) pointAt(op *history.Operation) Point {
	p := Point{Point: pl.PointAt(op, pl.Calibration.Restart, pl.Calibration.Later)}
	begins := pl.clientBegins(pl.Baseline())
	if begins == 0 || max(op.Request.Sequence, op.Reply.Sequence-1) < begins {
		return p
	}
	_, _, earlier := pl.EventOf(op)
	for _, other := range earlier {
		if other.Replied() && other.Reply.Sequence < begins {
			p.Nth, p.Since = p.Nth-1, JobProgram
			if pl.Job.HasPredecessor() {
				p.Since = prepared
			}
		}
	}
	return p
}

// choose returns the candidates that a breakpoint can reach, keeping only a few iterations of each loop (see
// rankInLoop). It records why each other candidate was dropped.
func (pl *Plan) choose(all []Point, shapes []string) (points []Point) {
	total, seen := map[string]int{}, map[string]int{}
	for i, p := range all {
		total[p.Worker+shapes[i]]++
	}
	for i, p := range all {
		shape, why := p.Worker+shapes[i], p.reach(pl)
		isRoutineQuery := p.Routine && p.Kind == history.Query
		if why == beforeReady && pl.Job.Requests && isRoutineQuery {
			why = reachable
			if p.PointKind != planner.AtRoutine {
				pl.reasons[p.ID] = comesWithoutJob
				continue
			}
			p.PointKind = planner.AtStartUp
		}
		seen[shape]++
		if why != reachable && seen[shape] == 1 && !p.BypassesBreakpoints() {
			pl.Unreachable = append(pl.Unreachable, "faults "+why.describe(p.Worker))
		}
		wanted := p.rankInLoop(seen[shape], total[shape])
		switch {
		case p.mayBeUnrelated():
			p.priority.penalty += unrelatedPenalty
		case p.IsRead():
			p.priority.penalty += planner.MaxPointsPerShape
		}
		suitsInterleaving := wanted && !p.Routine && p.PointKind != planner.AtStoreRead
		if why == inLaterRun && suitsInterleaving {
			pl.later = append(pl.later, p)
		}
		switch {
		case why != reachable:
			pl.reasons[p.ID] = "faults cannot be injected " + why.describe(p.Worker)
		case !wanted:
			pl.reasons[p.ID] = planner.IsInLoop
		default:
			points = append(points, p)
		}
	}
	return points
}

// rankInLoop sets the penalty of p, the nth of total loop iterations (from 1), and reports whether p gets faults.
func (p *Point) rankInLoop(nth, total int) (isWanted bool) {
	isWanted = p.KeepInLoop(nth, total)
	switch {
	case p.PointKind != planner.AtBatch:
		p.priority.penalty = nth - 1
	case nth >= total-1:
		p.priority.penalty = 1
	default:
		p.priority.penalty = 2
	}
	return isWanted
}

// mayBeUnrelated reports whether p may be incidental to the job, like a migration or a login.
func (p Point) mayBeUnrelated() bool {
	isUnknownQuery := p.Kind == history.Query && p.Access == history.Unknown
	mayOnlyRead := isUnknownQuery && len(p.Writes) == 0 && !p.Has(history.CommitName) // or DDL
	isOfMinorRequest := p.ClientRequest != nil && !p.ClientRequest.Repeatable && !p.ClientRequest.Calls
	return mayOnlyRead || p.Routine || isOfMinorRequest
}

// senderPoints returns the committed writes and calls of the --job command, except the first. A fault before the first
// one would leave no job at all.
func (pl *Plan) senderPoints() (points []Point) {
	if pl.Job.Command == "" || pl.Job.Requests || pl.Job.HasPredecessor() {
		return nil
	}
	var lasting int           // sequence number of the reply to the last committed change
	begun := map[uint32]int{} // sequence number of the first write in each session's open transaction
	seen := map[string]bool{}
	for _, each := range pl.senderChanges() {
		p := pl.pointAt(each.Operation)
		if p.PointKind == planner.InTransaction {
			begun[p.Session] = cmp.Or(begun[p.Session], p.Reply.Sequence)
			continue
		}
		p.PointKind, p.Role.CommitsAfterPush = planner.AtSender, begun[p.Session] > 0 && begun[p.Session] < lasting
		if lasting > 0 && !seen[each.Shape] {
			points, seen[each.Shape] = append(points, p), true
		}
		delete(begun, p.Session)
		if isKnownWrite(p.Operation) || p.IsCommit() || !p.Transactional {
			lasting = p.Reply.Sequence
		}
	}
	return points
}

// queuePoints returns one point for each broker where reordering is possible: the --job command publishes different
// messages to one queue, and the workers consume them.
func (pl *Plan) queuePoints() (points []Point) {
	if pl.Job.Requests || pl.Job.HasPredecessor() {
		return nil
	}
	first, workers := map[string]string{}, pl.Job.UnderTest(pl.Baseline())
	for _, e := range pl.Baseline().Effects {
		if e.Kind != history.MessageEffect || e.Before == nil {
			continue
		}
		queue, content := e.Place+" "+e.Object, fmt.Sprint(e.Before)
		first[queue] = cmp.Or(first[queue], content)
		at := slices.IndexFunc(workers.Operations, func(op *history.Operation) bool {
			return op.To == e.Place && op.Object == e.Object && op.Handling == history.Receives
		})
		hasPoint := slices.ContainsFunc(points, func(p Point) bool { return p.To == e.Place })
		isSentByJob := func(op *history.Operation) bool { return op.Worker == JobProgram && op.To == e.Place }
		takesOtherMessage := first[queue] != content && at >= 0
		if takesOtherMessage && !hasPoint && pl.Baseline().Any(isSentByJob) {
			receipt := workers.Operations[at]
			p := planner.Point{Operation: receipt, PointKind: planner.AtQueue}
			p.Origin = receipt.Worker
			points = append(points, Point{Point: p})
		}
	}
	return points
}

// paymentPoints returns the points of the buyer, of the job's webhooks, and of a subscription.
func (pl *Plan) paymentPoints() (points []Point) {
	if purchase, ok := pl.PurchasePoint(); ok {
		p := Point{Point: purchase}
		p.reach(pl)
		if pl.Job.HasPredecessor() {
			p.Since = prepared
		}
		points = append(points, p)
	}
	if all := planner.Deliveries(planner.AfterPreparation(pl.Baseline())); len(all) > 0 {
		p := planner.Point{Operation: all[0], PointKind: planner.AtWebhooks}
		p.Params.Webhooks = len(all)
		points = append(points, Point{Point: p})
	}
	if len(pl.Baseline().Subscriptions()) > 0 {
		points = append(points, pl.wholeJobPoint(planner.AtSubscription))
	}
	return points
}

// senderChanges returns the changes of the --job command, except those that only its first execution makes, such as
// migrations.
func (pl *Plan) senderChanges() []planner.Change {
	of := func(h history.History, worker string) []planner.Change {
		return planner.ChangesOf(h.Of(history.WorkerID{Worker: worker, Incarnation: 1}), planner.Heartbeats{})
	}
	var again []planner.Change
	if pl.ranTwoJobs() {
		again = of(pl.Calibration.Two, SecondOf(JobProgram))
	}
	return slices.DeleteFunc(of(pl.Baseline(), JobProgram), func(first planner.Change) bool {
		isSame := func(other planner.Change) bool { return other.Label() == first.Label() }
		return len(again) > 0 && first.Kind == history.Query && !slices.ContainsFunc(again, isSame)
	})
}

// reach sets the position of p's breakpoint among the job's steps: just before the step during which p occurs. It
// returns what prevents a breakpoint there, if anything does.
func (p *Point) reach(pl *Plan) obstacle {
	opening := NewScript(pl.Job)
	opening.Open(1)
	opening.dropLastRest()
	steps, system := opening.Steps, pl.Loaded()
	if p.Incarnation > 1 {
		p.before = len(steps)
		return inLaterRun
	}
	comes := p.Request.Sequence
	if p.Blocking || p.Handling == history.Receives { // the request was sent before the job existed
		comes = p.Reply.Sequence
	}
	begun := items.Filter(pl.baselineSteps, func(s history.Step) bool { return s.After < comes })
	p.before = len(begun) - 1
	if p.before < len(steps) {
		p.pauses = nil
		if start := step.StartOf(steps[p.before].Action); start != nil && planner.NameOf(start) == p.Worker {
			if program, _ := yaml.Get(system.Programs, start.Program.Value); program.Ready != nil && !start.Early {
				return beforeReady
			}
		}
		if steps[p.before].Kind == "send" {
			return duringSend
		}
	}
	for p.before < len(steps) && (steps[p.before].Kind == "start" || steps[p.before].Kind == "sql") {
		p.before++
	}
	p.before = min(p.before, len(steps))
	return reachable
}

// obstacle is the reason why a scenario cannot set a breakpoint at an operation.
type obstacle int

const (
	reachable   obstacle = iota
	beforeReady          // the start step blocks until the server is ready
	inLaterRun           // the operation occurs only after the worker has exited and restarted
	duringSend           // the send step blocks until the response arrives
)

// describe returns a phrase such as "before web is ready".
func (o obstacle) describe(worker string) string {
	switch o {
	case beforeReady:
		return "before " + worker + " is ready"
	case inLaterRun:
		return "in later runs of " + worker
	}
	return "while a send step waits for its reply (run a program such as curl instead)"
}
