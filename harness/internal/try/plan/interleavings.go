package plan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
)

// The faults that interleave two jobs. Suppose that the jobs pay and cancel both follow the job order. One is held at
// an injection point, the other runs until it finishes or blocks on a lock, and then the first resumes. All
// interleavings of a pair belong to the plan of its first job, so that they share their serial runs.

const (
	jobDuringJob       planner.FaultID = "job-during-job"
	followerDuringTask planner.FaultID = "follower-during-task"
	jobDuringTimer     planner.FaultID = "job-during-timer"
	timerDuringJob     planner.FaultID = "timer-during-job"
)

// interleavingAt plans a race between two pieces of work at injection point p. The parameter of is the plan that
// contains p. The serial runs in orders define the valid outcomes, and write generates the scenario steps.
func interleavingAt(
	id planner.FaultID, of *Plan, p Point, orders []oracle.CalibrationRun, write func(*Script),
) Planned {
	planned := Planned{Fault: planner.Row(id), Point: of.weighedAs(p), of: of, orders: orders}
	planned.policy = policy{RunKind: oracle.Interleaving, inject: func(s *Script, _ Point) { write(s) }}
	planned.NeedsClock, planned.priority.penalty = p.isLate(), 0
	return planned
}

// PairSeparator joins the names of two concurrent jobs in Planned.Pair, as in "pay-beside-cancel".
const PairSeparator = "-beside-"

// Names for a timer task, such as an expiry sweep, that races with a job. They replace the second job's name in
// Planned.Pair, as in "pay-beside-time".
const (
	timer      = "time"        // a timer task of the job's predecessor
	timerAfter = "time-after-" // a timer task of the job whose name follows
)

// JobsOfPair returns the two job names in a Planned.Pair. Both "pay-beside-cancel" and "pay-beside-time-after-cancel"
// yield pay and cancel.
func JobsOfPair(pair string) []string {
	first, second, _ := strings.Cut(pair, PairSeparator)
	return []string{first, strings.TrimPrefix(second, timerAfter)}
}

// PairText formats Planned.Pair for display, such as "pay concurrent with cancel".
func PairText(pair string) string {
	first, second, isPair := strings.Cut(pair, PairSeparator)
	if !isPair {
		return pair
	}
	if job, isTimer := strings.CutPrefix(second, timerAfter); isTimer {
		second = "a timer after " + job
	} else if second == timer {
		second = "a timer"
	}
	return first + " concurrent with " + second
}

// Interleave registers the jobs to race with this one, provided that they access the same data. A job with the same
// prerequisite, as pay and cancel both need order, races with the whole job. A job that directly depends on this one
// races only with its background and timer work. Call Interleave before any method that returns faults.
func (pl *Plan) Interleave(others []*Plan) {
	for _, other := range others {
		isSibling := other.Job.Predecessor() == pl.Job.Predecessor()
		switch {
		case pl.Job.IsStripeJob():
		case other.Job.IsStripeJob() && !(isSibling && other.Job.interleavesWithUserJobs()):
		case !isSibling && !pl.isFollowedBy(other):
			areInOneChain := pl.Job.Prepares(other.Job.Named().As) || other.Job.Prepares(pl.Job.Named().As)
			if !areInOneChain && len(pl.sharedWith(other)) > 0 {
				pl.UntestedPairs = append(pl.UntestedPairs, pl.pairWith(other)+", as they do not follow the same job")
			}
		case len(pl.sharedWith(other)) > 0:
			pl.addConcurrent(other)
		case isSibling && other != pl:
			pl.independent = append(pl.independent, other.Job.Name)
		}
	}
}

func (pl *Plan) addConcurrent(other *Plan) {
	pl.concurrent = append(pl.concurrent, other)
	if pl.Calibration.Rivals == nil {
		pl.Calibration.Rivals = map[string]oracle.OtherJob{}
	}
	pl.Calibration.Rivals[other.Job.Name] = oracle.OtherJob{
		Job: other.Calibration.Job, Senders: other.Job.Senders, Solo: other.Calibration.Solo(),
	}
}

// interleavesWithUserJobs reports whether a job that Stripe initiates can run concurrently with the user's jobs. That
// requires its last action to send a webhook.
func (j Job) interleavesWithUserJobs() bool { return j.Interleaves && j.events[len(j.events)-1] > 0 }

func (pl *Plan) isFollowedBy(other *Plan) bool { return other.Job.Predecessor() == pl.Job.Name }

// sharedWith returns the resources on which two jobs conflict. If other is this job's successor, only this job's
// background and timer work counts.
func (pl *Plan) sharedWith(other *Plan) []resource {
	match := everything
	if pl.isFollowedBy(other) {
		match = func(op *history.Operation) bool { return pl.comesLate(op) || pl.isLeftForBackground(op) }
	}
	return pl.footprintOf(match).sharedWith(other.footprintOf(everything))
}

// comesLate reports whether op belongs to work that a timer runs some time after the job, such as an expiry sweep.
func (pl *Plan) comesLate(op *history.Operation) bool {
	return slices.ContainsFunc(slices.Concat(pl.Points, pl.later), func(p Point) bool {
		return p.isLate() && !p.Routine && p.isCloseTo(op)
	})
}

// isLeftForBackground reports whether op belongs to work that continues after the client's last response.
func (pl *Plan) isLeftForBackground(op *history.Operation) bool {
	_, isServed := planner.CauseOf(op, pl.Requests)
	isOfSameWork := func(p Point) bool { return pl.outlastsClient(p) && p.isCloseTo(op) }
	return !isServed && slices.ContainsFunc(pl.Points, isOfSameWork)
}

func (pl *Plan) outlastsClient(p Point) bool { return pl.isTaskOfRequest(p) && !pl.precedesRequest(p) }

// isTaskOfRequest reports whether p belongs to a background task that starts right after a client request.
func (pl *Plan) isTaskOfRequest(p Point) bool {
	return p.ClientRequest != nil && !p.isLate() && pl.isInBackground(p)
}

func (p Point) isCloseTo(op *history.Operation) bool {
	return p.WorkerID == op.WorkerID && (p.Request.Time-op.Request.Time).Abs() < step.FirstQuiet
}

// JobPair describes two jobs that are interleaved.
type JobPair struct {
	Jobs   string   `json:"jobs"`   // "pay concurrent with cancel"
	Shared []string `json:"shared"` // the tables and keys that both access, sorted
}

// String formats the pair as "pay concurrent with cancel, at orders".
func (p JobPair) String() string { return p.Jobs + ", at " + strings.Join(p.Shared, ", ") }

// Equal reports whether two pairs have the same jobs and the same shared data.
func (p JobPair) Equal(other JobPair) bool {
	return p.Jobs == other.Jobs && slices.Equal(p.Shared, other.Shared)
}

// Pairs returns one pair for each job that is interleaved with this one.
func (pl *Plan) Pairs() (pairs []JobPair) {
	for _, partner := range pl.concurrent {
		var shared []string
		for _, each := range pl.sharedWith(partner) {
			shared = append(shared, each.name)
		}
		slices.Sort(shared)
		pairs = append(pairs, JobPair{pl.pairWith(partner), shared})
	}
	return pairs
}

func (pl *Plan) pairWith(partner *Plan) string {
	if pl.isFollowedBy(partner) && !slices.ContainsFunc(pl.Points, pl.outlastsClient) {
		return partner.Job.Name + " concurrent with a timer"
	}
	return pl.Job.Name + " concurrent with " + partner.Job.Name
}

// interleavings returns the faults that run this job concurrently with another job.
func (pl *Plan) interleavings() (all []Planned) {
	for _, partner := range pl.concurrent {
		shared := pl.sharedWith(partner)
		if pl.isFollowedBy(partner) {
			all = slices.Concat(
				all,
				pl.interleavingsWithFollower(partner, shared),
				pl.interleavingsWithTimer(partner, shared),
			)
			continue
		}
		ownFirst := oracle.CalibrationRun{With: partner.Job.Name}
		partnerFirst := oracle.CalibrationRun{With: partner.Job.Name, RivalFirst: true}
		all = append(all, pl.interleavingsInOrder(ownFirst, shared)...)
		all = append(all, pl.interleavingsInOrder(partnerFirst, shared)...)
	}
	return all
}

// interleavingsInOrder returns one interleaving for each point at which the first job of order can be held while the
// second job runs.
func (pl *Plan) interleavingsInOrder(order oracle.CalibrationRun, shared []resource) (all []Planned) {
	held, running := pl.sides(order)
	for _, p := range held.holdsFor(shared) {
		switch {
		case held.Job.IsStripeJob() && !held.followsLastAct(p):
		case !p.isLate():
			all = append(all, pl.heldFor(jobDuringJob, order, p, pl.Job.Name+PairSeparator+order.With))
		case !held.Job.IsStripeJob() && !running.Job.IsStripeJob() && held.startOfTask(p).ID != p.ID:
			all = append(all,
				pl.heldFor(jobDuringTimer, order, p, running.Job.Name+PairSeparator+timerAfter+held.Job.Name))
		}
	}
	return all
}

// interleavingsWithFollower returns the races in which this job's background or timer work is blocked while follower, a
// job that depends on this one, runs. shared lists the data that both access.
func (pl *Plan) interleavingsWithFollower(follower *Plan, shared []resource) (all []Planned) {
	order := oracle.CalibrationRun{With: follower.Job.Name}
	for _, p := range pl.holdsFor(shared) {
		switch {
		case pl.startOfTask(p).ID == p.ID: // the task has read nothing yet, so this would be a serial order
		case p.isLate():
			all = append(all, pl.heldFor(jobDuringTimer, order, p, follower.Job.Name+PairSeparator+timer))
		case pl.outlastsClient(p):
			all = append(all, pl.heldFor(followerDuringTask, order, p, pl.Job.Name+PairSeparator+follower.Job.Name))
		}
	}
	return all
}

// interleavingsWithTimer returns the races in which follower, a job that depends on this one, is blocked while this
// job's first timer task runs. An example is a payment that is delayed while a sweep expires the order.
func (pl *Plan) interleavingsWithTimer(follower *Plan, shared []resource) (all []Planned) {
	holds := pl.holdsFor(shared)
	late := slices.IndexFunc(holds, Point.isLate)
	if late < 0 {
		return nil
	}
	order, sweep := oracle.CalibrationRun{With: follower.Job.Name}, holds[late]
	for _, p := range follower.holdsFor(shared) {
		if p.isLate() {
			continue
		}
		write := func(s *Script) { holdBoth(s, pl.startOfTask(sweep), follower.Job.Named(), follower.asOtherJob(p)) }
		whenDue := p
		whenDue.pauses = sweep.pauses
		planned := interleavingAt(timerDuringJob, follower, whenDue, pl.ordersFor(order, sweep), write)
		all = append(all, pl.asPair(planned, order, follower.Job.Name+PairSeparator+timer))
	}
	return all
}

// heldFor plans a race between the two jobs that order names: the first is blocked at p while the second runs. pair
// is the race's name, such as "pay-beside-cancel".
func (pl *Plan) heldFor(id planner.FaultID, order oracle.CalibrationRun, p Point, pair string) Planned {
	held, _ := pl.sides(order)
	write := func(s *Script) { pl.writeInterleaving(s, order, p, false) }
	return pl.asPair(interleavingAt(id, held, p, pl.ordersFor(order, p), write), order, pair)
}

// asPair returns a copy of p with the names of the two concurrent jobs filled in.
func (pl *Plan) asPair(p Planned, order oracle.CalibrationRun, pair string) Planned {
	first, second := pl.sides(order)
	p.participants = first.Job.Name + "," + second.Job.Name
	p.Description = strings.NewReplacer("JOB", first.Job.Name, "OTHER", second.Job.Name).Replace(p.Description)
	p.Pair, p.pairsWithStripe = NameFrom(pair, "-"), first.Job.IsStripeJob() || second.Job.IsStripeJob()
	p.holdsOtherJob = p.of != pl
	if p.holdsOtherJob {
		p.Point = p.of.asOtherJob(p.Point)
	}
	return p
}

// sides returns the plans of the two jobs that a serial run executes, such as pay and then cancel, in that order.
func (pl *Plan) sides(order oracle.CalibrationRun) (first, second *Plan) {
	partner := pl.concurrent[slices.IndexFunc(pl.concurrent, func(each *Plan) bool {
		return each.Job.Name == order.With
	})]
	if order.RivalFirst {
		return partner, pl
	}
	return pl, partner
}

// asOtherJob returns a copy of p for a run in which this job races with the job under test. This job's command then
// runs under its own name, such as "cancel", instead of "job".
func (pl *Plan) asOtherJob(p Point) Point {
	p.Operation = new(*p.Operation)
	if p.Worker == JobProgram {
		p.Worker, p.Origin = pl.Job.Named().As, pl.Job.Named().As
	}
	return p
}

// ordersFor returns the serial runs that define the valid outcomes of a race, such as "pay, then cancel" and "cancel,
// then pay". In the race, the job that comes first in order is blocked at p.
func (pl *Plan) ordersFor(order oracle.CalibrationRun, p Point) []oracle.CalibrationRun {
	held, running := pl.sides(order)
	other, waited := order, order
	other.RivalFirst = !order.RivalFirst
	waited.At = held.firstLike(p, func(a, b Point) bool { return slices.Equal(a.pauses, b.pauses) })
	orders := []oracle.CalibrationRun{order, other}
	switch {
	case pl.isFollowedBy(running) && p.isLate():
		orders[1] = waited
	case pl.isFollowedBy(running): // a successor cannot run first
		orders[1] = order
	case p.isLate():
		orders = append(orders, waited)
	}
	return append(orders, held.deferrals(p, order, held.needsSecond(p, running))...)
}

// firstLike returns the ID of the first point that is equivalent to p under isLike. Using one ID for equivalent points
// lets them share their fault-free runs.
func (pl *Plan) firstLike(p Point, isLike func(a, b Point) bool) int {
	all := append(slices.Concat(pl.Points, pl.later), p)
	matches := func(other Point) bool { return !other.Routine && !other.Observed && isLike(other, p) }
	return all[slices.IndexFunc(all, matches)].ID
}

// deferrals returns the serial executions in which the background task containing p runs after the concurrent work. If
// p is in a request handler, the next background task is deferred instead, because that task overlaps the concurrent
// work once the handler releases its locks.
func (pl *Plan) deferrals(p Point, order oracle.CalibrationRun, hasSecond bool) []oracle.CalibrationRun {
	all := slices.Concat(pl.Points, pl.later)
	at := slices.IndexFunc(all, func(task Point) bool {
		followsSoon := task.ID >= p.ID && slices.Equal(task.pauses, p.pauses)
		return followsSoon && pl.isInBackground(task) && !task.TakesJob()
	})
	if at < 0 {
		return nil
	}
	order.Deferred, order.Alone = true, true
	order.At = pl.firstLike(all[at], func(a, b Point) bool {
		return pl.isInBackground(a) && pl.startOfTask(a).ID == pl.startOfTask(b).ID
	})
	if hasSecond {
		withSecond := order
		withSecond.Alone = false
		return []oracle.CalibrationRun{order, withSecond}
	}
	return []oracle.CalibrationRun{order}
}

// isInBackground reports whether p is an operation of the job for which no client, webhook or caller is waiting.
func (pl *Plan) isInBackground(p Point) bool {
	const anyOperation = planner.AtCall | planner.AtBatch | planner.AtPeer | planner.AtRead |
		planner.AtWrite | planner.InTransaction | planner.AtStoreRead
	if p.Routine || p.Observed {
		return false
	}
	return !p.IsAwaited() && p.Worker != JobProgram && p.PointKind&anyOperation != 0
}

// precedesRequest reports whether p is background work that is followed by a state-changing client request.
func (pl *Plan) precedesRequest(p Point) bool {
	isLaterChange := func(r *planner.ClientRequest) bool { return r.ID > p.ID && r.Changes }
	return p.ClientRequest != nil && pl.isInBackground(p) && slices.ContainsFunc(pl.Requests, isLaterChange)
}

// startOfTask returns the first read, write or call of the background task that contains p. A task held there has not
// yet read any data.
func (pl *Plan) startOfTask(p Point) Point {
	first := pl.firstOperationOfTask(p)
	start := pl.pointAt(first)
	start.before, start.pauses, start.ClientRequest = p.before, p.pauses, p.ClientRequest
	// Earlier empty polls share the occurrence number, so count from the mark just before the timer fires.
	if p.isLate() && p.Incarnation == 1 {
		_, _, counted := pl.EventOf(first)
		isOld := func(op *history.Operation) bool { return first.Request.Time-op.Request.Time > time.Second }
		start.Since, start.Nth = idled, max(1, len(slices.DeleteFunc(counted, isOld)))
	}
	return start
}

// firstOperationOfTask scans backward from p until the worker served a request, dequeued a job or was idle. It returns
// the earliest operation after that boundary that is not a poll or a heartbeat.
func (pl *Plan) firstOperationOfTask(p Point) *history.Operation {
	own, begins := pl.Baseline().Of(p.WorkerID), pl.clientBegins(pl.Baseline())
	occursWithoutJob := map[string]bool{}
	for _, op := range pl.Calibration.Restart.Operations {
		occursWithoutJob[op.Shape()] = true
	}
	isRoutine := func(op *history.Operation) bool {
		if !occursWithoutJob[op.Shape()] {
			return false
		}
		return op.Reply.Idle || pl.Heartbeats.Has(op) && op.MayChange()
	}
	first := p.Operation
	for _, op := range slices.Backward(own.Operations) {
		if op.ID >= p.ID {
			continue
		}
		_, isServed := planner.CauseOf(op, pl.Requests)
		isTooEarly := op.Reply.Sequence < begins || first.Request.Time-op.Request.Time > 2*step.FirstQuiet
		if isServed || op.TakesJob() || isTooEarly {
			break
		}
		canBeHeld := op.Replied() && op.Access != history.Configures && !op.Observed
		if isWork(op, own) && canBeHeld && !isRoutine(op) {
			first = op
		}
	}
	return first
}

// isWork reports whether op is a named service call, or a query on a table or key. Non-transactional commands to the
// worker's queue store do not count. own contains all operations of op's worker.
func isWork(op *history.Operation, own history.History) bool {
	if op.Call != nil && len(op.Names) > 0 {
		return true
	}
	if op.Kind != history.Query || op.Object+op.Item == "" {
		return false
	}
	takesJobThere := func(other *history.Operation) bool { return other.To == op.To && other.TakesJob() }
	return op.Transactional || !own.Any(takesJobThere)
}

// needsSecond reports whether the other job needs the worker held at p for its own background work. That worker may be
// single-threaded, so a second instance must be started.
func (pl *Plan) needsSecond(p Point, other *Plan) bool {
	needsSameWorker := func(theirs Point) bool {
		return other.isInBackground(theirs) && theirs.Origin == p.Origin && !theirs.isLate()
	}
	return pl.isInBackground(p) && p.Incarnation == 1 && slices.ContainsFunc(other.Points, needsSameWorker)
}

// openAs prepares s for a run of the two jobs that order names, by setting s.Job to the one that runs first. It returns
// the second job, and p adapted to the run's worker names.
func (pl *Plan) openAs(s *Script, order oracle.CalibrationRun, p Point) (Job, Point) {
	first, second := pl.sides(order)
	if !order.RivalFirst {
		if second.Job.IsStripeJob() {
			s.lead = &second.Job
		}
		return second.Job.Named(), p
	}
	own := s.Job
	s.Job = first.Job.Named()
	if own.Database == "" { // the system has only one database
		s.Job.Database = ""
	}
	if p.Operation != nil {
		p = first.asOtherJob(p)
	}
	return own, p
}

// join adds the steps that submit another job. That job's predecessors must already have run.
func (s *Script) join(other Job) {
	if other.IsStripeJob() {
		s.Webhooks(step.SendAll)
	}
	s.with(other, func() { s.addSQL(1); s.addSender(1, "start") })
}

// writeInterleaving adds steps that hold the first job of order at p while the second job runs as far as it can. If
// isAlone is true, no second worker is started.
func (pl *Plan) writeInterleaving(s *Script, order oracle.CalibrationRun, p Point, isAlone bool) {
	held, running := pl.sides(order)
	needsSecond := !isAlone && held.needsSecond(p, running)
	if order.Deferred {
		p = held.startOfTask(p)
	}
	other, p := pl.openAs(s, order, p)
	s.holdAt(p, string(history.Request))
	s.AddAll(s.Later)
	s.Later = nil
	s.Add("wait", &step.Wait{Rest: true, Quiet: planner.BriefWait})
	stopHeldWorker(s, p)
	startSecondServer(s, p)
	s.join(other)
	if needsSecond {
		s.Drain()
		s.Workload.StartSecond(p.Origin)
	}
	if len(planner.Deliveries(planner.AfterPreparation(running.Baseline()))) > 0 {
		s.Add("advance", &step.Advance{By: planner.WebhookTime})
	}
	s.LetOthersRun()
	resumeHeldWorker(s, p)
	s.Release(p.Point)
}

// holdBoth adds steps that advance time until a timer task is due, and hold the task at its start. They then hold the
// other job at p, and release the task first.
func holdBoth(s *Script, task Point, other Job, p Point) {
	s.holdAt(task, string(history.Request))
	s.Mark(joined)
	s.join(other)
	p.Since = joined
	if p.Worker == other.As { // a newly started worker counts events from its start
		p.Since = ""
	}
	s.breakAt(p, string(history.Request))
	releaseInTurn(s, task, p)
}

// WriteOrder adds the steps of a fault-free serial execution: two jobs one after the other, or a request and a
// background task in a fixed order.
func (pl *Plan) WriteOrder(s *Script, order oracle.CalibrationRun) {
	first := pl
	if order.With != "" {
		first, _ = pl.sides(order)
	}
	var p Point
	if all := slices.Concat(first.Points, first.later); order.At != 0 {
		p = all[slices.IndexFunc(all, func(p Point) bool { return p.ID == order.At })]
	}
	switch {
	case order.Waits > 0:
		request := pl.RequestPoint(pl.Requests[order.Waits-1])
		s.holdAt(request, string(history.Request))
		s.awaitTimeOf(p)
		s.AwaitQuiescence()
		s.Release(request.Point)
	case order.With == "":
		s.holdAt(pl.startOfTask(p), string(history.Request))
		s.AwaitQuiescence()
		s.Release(pl.startOfTask(p).Point)
	case order.Deferred:
		pl.writeInterleaving(s, order, p, order.Alone)
	default:
		other, p := pl.openAs(s, order, p)
		s.Open(1)
		if order.At != 0 {
			s.awaitTimeOf(p)
		}
		if order.Order == nil {
			s.AwaitQuiescence()
		}
		s.join(other)
		s.letFinish(other)
	}
}

// DescribeOrder describes a serial execution for users, such as "pay, then cancel".
func (pl *Plan) DescribeOrder(order oracle.CalibrationRun) string {
	switch {
	case order.Waits > 0:
		return "the task, then the request"
	case order.With == "" && order.Deferred:
		return "the request, then the task"
	case order.With == "":
		return ""
	}
	first, second := pl.sides(order)
	isFollower, waits := pl.isFollowedBy(second), order.At != 0 && !order.Deferred
	switch {
	case isFollower && order.Deferred:
		return fmt.Sprintf("%s, then the background work of %s", second.Job.Name, first.Job.Name)
	case isFollower && waits:
		return "the timer, then " + second.Job.Name
	case isFollower && !slices.ContainsFunc(pl.Points, pl.outlastsClient):
		return second.Job.Name + ", then the timer"
	case waits:
		return first.Job.Name + ", its timer, then " + second.Job.Name
	}
	return first.Job.Name + ", then " + second.Job.Name
}
