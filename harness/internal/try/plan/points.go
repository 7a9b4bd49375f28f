package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// unrelatedPenalty is added to the penalty of a point that may not belong to the job, so that the point sorts last.
const unrelatedPenalty = 100

// IsChange reports whether op completed successfully and may have modified data. A write that matched no row is not a
// change.
func IsChange(op *history.Operation) bool {
	if op.Kind == history.Exit || !op.Replied() {
		return false
	}
	return !op.Reply.Idle && !op.Reply.FailedOrAwaitsSync() && op.MayChange()
}

// IsServiceChange reports whether op is a service call that may have had a side effect.
func IsServiceChange(op *history.Operation) bool {
	return op.Kind == history.ServiceCall && IsChange(op)
}

// isKnownWrite reports whether op is evidently a write. It is false for a query that only calls a stored function.
func isKnownWrite(op *history.Operation) bool {
	return op.Access == history.Changes || len(op.Writes) > 0
}

// Change is an operation that may have modified data. Shape is the operation's text without values, and identifies the
// same change across runs. For a COMMIT, Shape covers the whole transaction.
type Change struct {
	*history.Operation
	Shape string
}

// ChangesOf returns the service calls and writes in h that may have modified data, in the order of their replies. It
// omits heartbeats, and the COMMIT of a transaction that contains only heartbeats.
func ChangesOf(h history.History, heartbeats Heartbeats) (changes []Change) {
	type transaction struct {
		shape string
		beats bool // the transaction contains a heartbeat
	}
	open := map[uint32]transaction{} // by session
	for _, e := range h.Replies() {
		earlier, shape := open[e.Session], e.Operation.Shape()
		if !e.InTransaction {
			delete(open, e.Session)
		}
		switch {
		case !IsChange(e.Operation) || e.Kind == history.PeerCall || e.RollsBack:
			continue
		case e.Has(history.CommitName):
			hasWork := earlier.shape != ""
			commitsOnlyHeartbeats := !hasWork && (earlier.beats || heartbeats.Has(e.Operation))
			if !commitsOnlyHeartbeats {
				changes = append(changes, Change{e.Operation, earlier.shape + shape})
			}
		case heartbeats.Has(e.Operation):
			earlier.beats = true
		default:
			changes, earlier.shape = append(changes, Change{e.Operation, shape}), earlier.shape+shape
		}
		if e.InTransaction {
			open[e.Session] = earlier
		}
	}
	return changes
}

// maxPointsPerShape limits the injection points for a repeated operation. Further iterations rarely reveal new bugs.
const maxPointsPerShape = 2

// maxCallsInLoop is the limit on injection points for a repeated service call. It is higher than maxPointsPerShape,
// because calls that differ only in a template ID may come from different lines of code.
const maxCallsInLoop = 8

// routineOf finds the writes and calls that also occur without the job. It maps the text of each, without values, to
// its count without the job minus its count with the job. For example, a worker that updates its settings once at
// startup and once more for the job yields -1.
func (pl *Plan) routineOf(changes []Change, without oracle.CalibrationData) map[string]int {
	anyway, routine := without.Restart, map[string]int{}
	if pl.Job.IsAdded() {
		anyway = without.Start
	}
	for _, each := range ChangesOf(anyway, pl.Heartbeats) {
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
	return findsData && slices.ContainsFunc(pl.Requests, func(r *JobRequest) bool {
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
	relate(all, s.reads, pl.Requests, s.deliveries)
	for i := range all {
		all[i].params.lockLasts = pl.lockLastsAt(all[i], all[:i])
	}
	if slices.ContainsFunc(all, func(p Point) bool { return p.Observed }) {
		for i := range all { // SQLite reads are invisible, so assume one before every point
			all[i].past.hasFreshRead = true
		}
	}
	for _, p := range pl.choose(all, shapes) {
		if p.PointKind == atStoreRead {
			pl.reads = append(pl.reads, p)
		} else {
			pl.Points = append(pl.Points, p)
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
	changes, furtherReads []Change
	reads, deliveries     []*history.Operation
	routine               map[string]int  // see routineOf
	polls                 map[string]bool // see pollsOf
	begins                int             // see clientBegins
}

func (pl *Plan) surveyOf(baseline history.History, without oracle.CalibrationData) survey {
	workers := pl.Job.UnderTest(baseline)
	changes, reads := ChangesOf(workers, pl.Heartbeats), pl.readsOf(workers, without)
	routine := pl.routineOf(changes, without)
	ofJob := slices.DeleteFunc(slices.Clone(changes), func(each Change) bool {
		excess, occursWithoutJob := routine[each.Shape]
		return occursWithoutJob && excess >= 0
	})
	changes = append(changes, peerCallsOf(workers, without, ofJob)...)
	for _, op := range reads {
		if op.Kind == history.ServiceCall && len(op.Names) > 0 && !pl.isUpkeep(op, without) {
			changes = append(changes, Change{Operation: op})
		}
	}
	firstReads, furtherReads := pl.storeReads(baseline, slices.Concat(reads, emptyWritesOf(workers, without)), without)
	changes = slices.Concat(changes, firstReads, furtherReads)
	slices.SortStableFunc(changes, func(a, b Change) int { return a.Reply.Sequence - b.Reply.Sequence })
	return survey{
		baseline:     baseline,
		changes:      changes,
		furtherReads: furtherReads,
		reads:        reads,
		deliveries:   Deliveries(baseline),
		routine:      routine,
		polls:        pollsOf(without.Restart),
		begins:       pl.clientBegins(baseline),
	}
}

// isRoutine reports whether the workers would also make a change without the job.
func (pl *Plan) isRoutine(s survey, each Change) bool {
	excess, occursWithoutJob := s.routine[each.Shape]
	isServed := func(d *history.Operation) bool { return history.IsServing(each.Operation, d) }
	// A job that Stripe initiates skips a month, after which every timer fires.
	isOverdue := pl.Job.IsStripeJob() && !slices.ContainsFunc(s.deliveries, isServed)
	if !isOverdue {
		return occursWithoutJob && excess >= 0
	}
	leavesWork := func(c Change) bool {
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
	seen, last := callShapes{}, s.baseline.Marked(prepared).Time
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
		p, shape := pl.pointAt(s.baseline, each.Operation), each.Shape
		p.pauses, p.Routine, p.BeforeJob, p.role.endsPolling = pauses, isRoutine, beforeJob, s.polls[each.Shape]
		p.role.readsAgain = slices.Contains(s.furtherReads, each)
		if p.Kind != history.Query {
			shape = seen.shapeOf(p)
		} else if isRoutine && p.PointKind == AtWrite {
			p.PointKind = atRoutine
		}
		if delivery, _ := deliveryOf(p.Operation, nil, s.deliveries); delivery != nil && pl.Job.IsStripeJob() {
			shape += delivery.Webhook.Type // writes for different webhook types are not one loop
		}
		all, shapes = append(all, p), append(shapes, shape)
	}
	return all, shapes
}

// callShapes maps a call's name, such as smtp.send, to the distinct requests seen so far, ignoring values such as IDs.
// It keeps different emails sent through one endpoint from being mistaken for a loop.
type callShapes map[string][]string

// shapeOf records a call, and returns a key that is equal for all calls of the same loop.
func (w callShapes) shapeOf(call Point) string {
	if !slices.Contains(w[call.Event], call.Shape()) && len(w[call.Event]) < maxCallsInLoop {
		w[call.Event] = append(w[call.Event], call.Shape())
	}
	return fmt.Sprint(call.Event, slices.Index(w[call.Event], call.Shape()))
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

func (pl *Plan) pointAt(baseline history.History, op *history.Operation) Point {
	p := Point{Operation: op, PointKind: AtWrite, Provenance: Provenance{Origin: op.Worker}}
	var earlier []*history.Operation
	p.Event, p.nth, earlier = eventOf(baseline, op, len(pl.Loaded().Stores()) > 1)
	p.unlikePolls = textUnlikePolls(op, pl.Calibration)
	begins := pl.clientBegins(baseline)
	followsBeginning := max(op.Request.Sequence, op.Reply.Sequence-1) >= begins
	for _, other := range earlier {
		if followsBeginning && other.Replied() && other.Reply.Sequence < begins {
			p.nth, p.since = p.nth-1, JobProgram
			if pl.Job.HasPredecessor() {
				p.since = prepared
			}
		}
	}
	switch {
	case op.Kind == history.PeerCall:
		p.PointKind = kindOfPeerCall(op)
	case op.Kind == history.ServiceCall && op.MayChange():
		p.PointKind = atCall
	case op.Kind == history.ServiceCall:
		p.PointKind = AtRead
	case op.Access == history.Reads || op.Access == history.Locks || op.Reply.Idle:
		p.PointKind = atStoreRead
		if op.Reply.Idle { // an empty read is not counted, but its request carries the next number
			p.nth++
		}
	case op.Reply.InTransaction:
		p.PointKind = inTransaction
	}
	if store, found := pl.Loaded().StoreOf(text(op.To)); found && op.Kind == history.Query {
		p.store = store.Kind
	}
	return p
}

// relate fills in each point's provenance, and what its worker does before and after it. It also records which requests
// cause changes.
func relate(points []Point, reads []*history.Operation, requests []*JobRequest, deliveries []*history.Operation) {
	for i := range points {
		p := &points[i]
		if p.Routine {
			continue
		}
		earlier, later := p.ownChanges(points[:i]), p.ownChanges(points[i+1:])
		p.lookBack(earlier, reads)
		p.lookAhead(later)
		p.findCause(originOf(p.Operation, points), requests, deliveries)
		p.past.mayHaveLock = p.hasCommittedOrLocked(earlier, reads)
		p.joinRequest()
		isFirstOfSeveral := !p.past.hasClaimed && p.future.takeoverEvent != ""
		looksLikeClaim := p.Blocking || p.Handling == history.Receives || isFirstOfSeveral
		p.role.takesJob = p.PointKind == AtWrite && !p.isAwaited() && looksLikeClaim
	}
	noteRepeatable(requests)
	seen := map[*JobRequest]bool{}
	for i, p := range slices.Backward(points) {
		if p.PointKind == AtWrite {
			points[i].role.lastOfRequest, seen[p.JobRequest] = !seen[p.JobRequest], true
		}
	}
}

// ownChanges filters others down to the writes and calls that p's worker makes for the job.
func (p Point) ownChanges(others []Point) []Point {
	return slices.DeleteFunc(slices.Clone(others), func(o Point) bool {
		return o.WorkerID != p.WorkerID || o.Routine || o.isRead()
	})
}

// lookBack sets p.past and p.role.commitsAfterPush from the worker's earlier changes and reads.
func (p *Point) lookBack(earlier []Point, reads []*history.Operation) {
	since := 0
	if len(earlier) > 0 {
		previous := earlier[len(earlier)-1]
		since, p.past.endsWithObserved = previous.Reply.Sequence, previous.Observed
		p.past.endsUnheld = previous.BypassesBreakpoints()
		p.past.endsWithCommit = previous.PointKind != inTransaction && !p.past.endsUnheld && !previous.OneWay
	}
	p.role.commitsAfterPush = isCommit(*p) && queuesBefore(*p, earlier)
	p.past.hasClaimed = slices.ContainsFunc(earlier, func(o Point) bool { return o.PointKind&(AtWrite|atPeer) != 0 })
	if at := slices.IndexFunc(earlier, func(o Point) bool { return o.Handling == history.Receives }); at >= 0 {
		p.past.received = &earlier[at]
	}
	p.past.hasFreshRead = slices.ContainsFunc(reads, func(read *history.Operation) bool {
		return read.WorkerID == p.WorkerID && since < read.Reply.Sequence && read.Reply.Sequence < p.Request.Sequence
	})
}

// lookAhead sets p.future and p.role.lastWrite from the worker's later changes.
func (p *Point) lookAhead(later []Point) {
	next := slices.IndexFunc(later, func(o Point) bool { return o.Kind == history.Query && o.Session == p.Session })
	commitsNext := next >= 0 && later[next].Has(history.CommitName)
	isNoCommit := p.Kind == history.Query && !p.Has(history.CommitName)
	p.role.lastWrite = isNoCommit && (p.PointKind == AtWrite || commitsNext)
	switch call := slices.IndexFunc(later, Point.IsCall); {
	case p.IsCall():
		p.future.takeoverEvent = p.Event
	case call >= 0:
		p.future.takeoverEvent = later[call].Event
	case len(later) > 0 && !later[len(later)-1].Observed:
		p.future.takeoverEvent = later[len(later)-1].Event
	}
}

// findCause sets p.Provenance to the worker of origin, and the client request or webhook that caused origin.
func (p *Point) findCause(origin *history.Operation, requests []*JobRequest, deliveries []*history.Operation) {
	p.Origin = origin.Worker
	if p.JobRequest, p.InRequest = CauseOf(origin, requests); p.InRequest {
		return
	}
	if p.Delivery, p.inDelivery = deliveryOf(origin, p.JobRequest, deliveries); p.Delivery != nil {
		p.JobRequest = nil
	}
}

// hasCommittedOrLocked reports whether the request or webhook handler containing p has already committed a write or
// taken a lock.
func (p Point) hasCommittedOrLocked(earlier []Point, reads []*history.Operation) bool {
	arrival := p.arrival()
	if arrival == nil {
		return false
	}
	saves := func(o Point) bool { return o.PointKind == AtWrite && o.ID > arrival.ID }
	locks := func(read *history.Operation) bool {
		isBetween := arrival.ID < read.ID && read.ID < p.ID
		return read.WorkerID == p.WorkerID && read.Access == history.Locks && isBetween
	}
	return slices.ContainsFunc(earlier, saves) || slices.ContainsFunc(reads, locks)
}

// joinRequest notes on the client request that caused p whether that request changes data or calls a service. It also
// records whether p is the request's first change.
func (p *Point) joinRequest() {
	request := p.JobRequest
	if request != nil && !p.isRead() {
		p.role.firstOfRequest, request.changes = !request.changes, true
		request.calls = request.calls || p.IsCall() || p.Handling == history.Publishes
	}
}

// queuesBefore reports whether the worker enqueued a message between a transaction's first write and its COMMIT.
func queuesBefore(commit Point, earlier []Point) (hasQueued bool) {
	isOpen := false
	for _, p := range earlier {
		if p.To == commit.To && p.Session == commit.Session {
			isOpen = p.PointKind == inTransaction
		}
		isScript := p.Kind == history.Query && !p.Transactional && p.Access == history.Unknown
		mayQueue := p.Handling == history.Publishes || p.PushesTo != "" || isScript
		hasQueued = isOpen && (hasQueued || mayQueue)
	}
	return hasQueued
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
			if p.PointKind != atRoutine {
				pl.reasons[p.ID] = comesWithoutJob
				continue
			}
			p.PointKind = atStartUp
		}
		seen[shape]++
		if why != reachable && seen[shape] == 1 && !p.BypassesBreakpoints() {
			pl.Unreachable = append(pl.Unreachable, "faults "+why.describe(p.Worker))
		}
		wanted := p.rankInLoop(seen[shape], total[shape])
		switch {
		case p.mayBeUnrelated():
			p.priority.penalty += unrelatedPenalty
		case p.isRead():
			p.priority.penalty += maxPointsPerShape
		}
		suitsInterleaving := wanted && !p.Routine && p.PointKind != atStoreRead
		if why == inLaterRun && suitsInterleaving {
			pl.later = append(pl.later, p)
		}
		switch {
		case why != reachable:
			pl.reasons[p.ID] = "faults cannot be injected " + why.describe(p.Worker)
		case !wanted:
			pl.reasons[p.ID] = isInLoop
		default:
			points = append(points, p)
		}
	}
	return points
}

// rankInLoop sets the penalty of p, the nth of total loop iterations (from 1), and reports whether p gets faults. Of 20
// identical writes, the first two do. Of 20 identical calls, the first eight and the last two do.
func (p *Point) rankInLoop(nth, total int) (isWanted bool) {
	if p.PointKind != atCall || total <= maxPointsPerShape || nth == 1 {
		p.priority.penalty = nth - 1
		return nth <= maxPointsPerShape
	}
	isAmongLastTwo := nth >= total-1
	p.PointKind, p.priority.penalty = AtBatch, 2
	if isAmongLastTwo {
		p.priority.penalty = 1
	}
	return nth <= maxCallsInLoop || isAmongLastTwo
}

// mayBeUnrelated reports whether p may be incidental to the job, like a migration or a login.
func (p Point) mayBeUnrelated() bool {
	isUnknownQuery := p.Kind == history.Query && p.Access == history.Unknown
	mayOnlyRead := isUnknownQuery && len(p.Writes) == 0 && !p.Has(history.CommitName) // or DDL
	isOfMinorRequest := p.JobRequest != nil && !p.JobRequest.repeatable && !p.JobRequest.calls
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
		p := pl.pointAt(pl.Baseline(), each.Operation)
		if p.PointKind == inTransaction {
			begun[p.Session] = cmp.Or(begun[p.Session], p.Reply.Sequence)
			continue
		}
		p.PointKind, p.role.commitsAfterPush = AtSender, begun[p.Session] > 0 && begun[p.Session] < lasting
		if lasting > 0 && !seen[each.Shape] {
			points, seen[each.Shape] = append(points, p), true
		}
		delete(begun, p.Session)
		if isKnownWrite(p.Operation) || isCommit(p) || !p.Transactional {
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
			p := Point{Operation: receipt, PointKind: atQueue, Provenance: Provenance{Origin: receipt.Worker}}
			points = append(points, p)
		}
	}
	return points
}

// senderChanges returns the changes of the --job command, except those that only its first execution makes, such as
// migrations.
func (pl *Plan) senderChanges() []Change {
	of := func(h history.History, worker string) []Change {
		return ChangesOf(h.Of(history.WorkerID{Worker: worker, Incarnation: 1}), Heartbeats{})
	}
	var again []Change
	if pl.ranTwoJobs() {
		again = of(pl.Calibration.Two, SecondOf(JobProgram))
	}
	return slices.DeleteFunc(of(pl.Baseline(), JobProgram), func(first Change) bool {
		isSame := func(other Change) bool { return other.Label() == first.Label() }
		return len(again) > 0 && first.Kind == history.Query && !slices.ContainsFunc(again, isSame)
	})
}

// eventOf returns the event name and occurrence number with which a breakpoint matches op, and the operations up to op
// that count toward that number. With several stores, a bare verb such as "set" is qualified with the store.
func eventOf(
	h history.History,
	op *history.Operation,
	hasSeveralStores bool,
) (name string, nth int, counted []*history.Operation) {
	if op.Kind == history.PeerCall {
		name, counted = routeEventOf(h, op)
		return name, len(counted), counted
	}
	replied := func(counts func(*history.Operation) bool) []*history.Operation {
		return h.Of(op.WorkerID).Where(func(other *history.Operation) bool {
			hasReplyByThen := other.Replied() && other.Reply.Sequence <= op.Reply.Sequence
			return hasReplyByThen && !other.Reply.Idle && counts(other)
		}).Operations
	}
	if len(op.Names) > 0 {
		name = op.Names[0]
		counted = replied(func(other *history.Operation) bool { return other.Has(name) })
		if !op.Replied() {
			return name, op.At(history.Request).Nth(name), counted
		}
		return name, op.At(history.Reply).Nth(name), counted
	}
	commands := op.Commands()
	main := commands[max(0, slices.IndexFunc(commands, func(c history.Command) bool { return c.Object != "" }))]
	namesStore := hasSeveralStores && main.Object == ""
	counted = replied(func(other *history.Operation) bool {
		return slices.Contains(other.Commands(), main) && (!namesStore || other.To == op.To)
	})
	if namesStore {
		return scenario.EventAt(op.To, main.Label()), len(counted), counted
	}
	return main.Label(), len(counted), counted
}

// reach sets the position of p's breakpoint among the job's steps: just before the step during which p occurs. It
// returns what prevents a breakpoint there, if anything does.
func (p *Point) reach(pl *Plan) obstacle {
	if pl.search != nil {
		pl.search.place(p)
		return reachable
	}
	opening := &Script{Job: pl.Job}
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
	begun := slices.DeleteFunc(slices.Clone(pl.baselineSteps), func(s history.Step) bool { return s.After >= comes })
	p.before = len(begun) - 1
	if p.before < len(steps) {
		p.pauses = nil
		if start := step.StartOf(steps[p.before].Action); start != nil && NameOf(start) == p.Worker {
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
