package planner

import (
	"fmt"
	"slices"
	"sync"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/scenario"
)

// Plan is what the predicates of the fault table know about a workload's run without a fault. The planner of each kind
// of workload selects the operations, turns them into points with PointAt, and completes those with Relate.
type Plan struct {
	History history.History
	// Loaded returns the system definition, which grows while `try` discovers services.
	Loaded   func() *scenario.System
	Requests []*ClientRequest
	// Changes has the points that get faults, except the reads of stores.
	Changes []Point
}

// MaxPointsPerShape limits the injection points for a repeated operation. Further iterations rarely reveal new bugs.
const MaxPointsPerShape = 2

// MaxCallsInLoop is the limit on injection points for a repeated service call. It is higher than MaxPointsPerShape,
// because calls that differ only in a template ID may come from different lines of code.
const MaxCallsInLoop = 8

// CallShapes maps a call's name, such as smtp.send, to the distinct requests seen so far, ignoring values such as IDs.
// It keeps different emails sent through one endpoint from being mistaken for a loop.
type CallShapes map[string][]string

// ShapeOf records a call, and returns a key that is equal for all calls of the same loop.
func (w CallShapes) ShapeOf(call Point) string {
	if !slices.Contains(w[call.Event], call.Shape()) && len(w[call.Event]) < MaxCallsInLoop {
		w[call.Event] = append(w[call.Event], call.Shape())
	}
	return fmt.Sprint(call.Event, slices.Index(w[call.Event], call.Shape()))
}

// PointAt returns the injection point at an operation of the baseline, numbered from its worker's start. idle has the
// workers' empty polls. again is a second run of the workload, and may be empty.
func (pl *Plan) PointAt(op *history.Operation, idle, again history.History) Point {
	p := Point{Operation: op, PointKind: AtWrite, Provenance: Provenance{Origin: op.Worker}}
	p.Event, p.Nth, _ = pl.EventOf(op)
	p.UnlikePolls = textUnlikePolls(op, idle, again)
	switch {
	case op.Kind == history.PeerCall:
		p.PointKind = kindOfPeerCall(op)
	case op.Kind == history.ServiceCall && op.MayChange():
		p.PointKind = AtCall
	case op.Kind == history.ServiceCall:
		p.PointKind = AtRead
	case op.Access == history.Reads || op.Access == history.Locks || op.Reply.Idle:
		p.PointKind = AtStoreRead
		if op.Reply.Idle { // an empty read is not counted, but its request carries the next number
			p.Nth++
		}
	case op.Reply.InTransaction:
		p.PointKind = InTransaction
	}
	if store, found := pl.Loaded().StoreOf(text(op.To)); found && op.Kind == history.Query {
		p.Store = store.Kind
	}
	return p
}

// EventOf returns the event name and occurrence number with which a breakpoint matches op, and the operations up to op
// that count toward that number. With several stores, a bare verb such as "set" is qualified with the store.
func (pl *Plan) EventOf(op *history.Operation) (name string, nth int, counted []*history.Operation) {
	h := pl.History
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
	main := MainCommandOf(op)
	namesStore := len(pl.Loaded().Stores()) > 1 && main.Object == ""
	counted = replied(func(other *history.Operation) bool {
		return slices.Contains(other.Commands(), main) && (!namesStore || other.To == op.To)
	})
	if namesStore {
		return scenario.EventAt(op.To, main.Label()), len(counted), counted
	}
	return main.Label(), len(counted), counted
}

// Relate fills in each point's provenance, and what its worker does before and after it. It also records which requests
// cause changes. The points must be in the order of their replies. reads has the reads that the workload causes.
func (pl *Plan) Relate(points []*Point, reads []*history.Operation) {
	deliveries := Deliveries(pl.History)
	for i, p := range points {
		if p.Routine {
			continue
		}
		earlier, later := items.Filter(points[:i], p.sharesWorkWith), items.Filter(points[i+1:], p.sharesWorkWith)
		p.lookBack(earlier, reads)
		p.lookAhead(later)
		p.findCause(originOf(p.Operation, points), pl.Requests, deliveries)
		p.Past.MayHaveLock = p.hasCommittedOrLocked(earlier, reads)
		p.joinRequest()
		isFirstOfSeveral := !p.Past.HasClaimed && p.Future.TakeoverEvent != ""
		looksLikeClaim := p.Blocking || p.Handling == history.Receives || isFirstOfSeveral
		p.Role.TakesJob = p.PointKind == AtWrite && !p.IsAwaited() && looksLikeClaim
	}
	// A request's last write may race with the response, even if the baseline does not show that.
	seen := map[*ClientRequest]bool{}
	for _, p := range slices.Backward(points) {
		if p.PointKind == AtWrite {
			isLastOfRequest := !seen[p.ClientRequest]
			p.Role.MayFollowReply = p.FollowsArrival() && (isLastOfRequest || !p.IsServed())
			seen[p.ClientRequest] = true
		}
	}
	commits := sync.OnceValue(pl.History.Commits)
	for i, p := range points {
		p.Params.LockLasts = pl.lockLastsAt(p, points[:i], commits)
	}
	pl.setMaxHolds(points, commits)
}

// KeepInLoop reports whether p, the nth of total loop iterations (from 1), gets faults. Of 20 identical writes, the
// first two do. Of 20 identical calls, the first eight and the last two do, and all but the first become points of
// AtBatch.
func (p *Point) KeepInLoop(nth, total int) bool {
	if p.PointKind != AtCall || total <= MaxPointsPerShape || nth == 1 {
		return nth <= MaxPointsPerShape
	}
	p.PointKind = AtBatch
	return nth <= MaxCallsInLoop || nth >= total-1
}

// IsInLoop is the reason why the other iterations of a loop get no fault.
const IsInLoop = "it repeats an earlier point, as in a loop"

// IsUnseen is the reason why an operation that no breakpoint can hold gets no fault.
const IsUnseen = "it does not pass through lostreply"

// WholeJobPoint returns a point that stands for the whole workload, with a placeholder operation of a worker.
func WholeJobPoint(at PointKind, worker string) Point {
	op := &history.Operation{WorkerID: history.WorkerID{Worker: worker}}
	return Point{Operation: op, PointKind: at, Provenance: Provenance{Origin: worker}}
}

// sharesWorkWith reports whether other is a write or call that p's worker makes for the job.
func (p Point) sharesWorkWith(other *Point) bool {
	return other.WorkerID == p.WorkerID && !other.Routine && !other.IsRead()
}

// lookBack sets p.past and p.role.commitsAfterPush from the worker's earlier changes and reads.
func (p *Point) lookBack(earlier []*Point, reads []*history.Operation) {
	since := 0
	if len(earlier) > 0 {
		previous := earlier[len(earlier)-1]
		since, p.Past.EndsWithObserved = previous.Reply.Sequence, previous.Observed
		p.Past.EndsUnheld = previous.BypassesBreakpoints()
		p.Past.EndsWithCommit = previous.PointKind != InTransaction && !p.Past.EndsUnheld && !previous.OneWay
	}
	p.Role.CommitsAfterPush = p.IsCommit() && queuesBefore(*p, earlier)
	p.Past.HasClaimed = slices.ContainsFunc(earlier, func(o *Point) bool { return o.PointKind&(AtWrite|AtPeer) != 0 })
	if at := slices.IndexFunc(earlier, func(o *Point) bool { return o.Handling == history.Receives }); at >= 0 {
		p.Past.Received = earlier[at]
	}
	p.Past.HasFreshRead = slices.ContainsFunc(reads, func(read *history.Operation) bool {
		return read.WorkerID == p.WorkerID && since < read.Reply.Sequence && read.Reply.Sequence < p.Request.Sequence
	})
}

// lookAhead sets p.future and p.role.LastWrite from the worker's later changes.
func (p *Point) lookAhead(later []*Point) {
	next := slices.IndexFunc(later, func(o *Point) bool { return o.Kind == history.Query && o.Session == p.Session })
	commitsNext := next >= 0 && later[next].Has(history.CommitName)
	isNoCommit := p.Kind == history.Query && !p.Has(history.CommitName)
	p.Role.LastWrite = isNoCommit && (p.PointKind == AtWrite || commitsNext)
	switch call := slices.IndexFunc(later, (*Point).IsCall); {
	case p.IsCall():
		p.Future.TakeoverEvent = p.Event
	case call >= 0:
		p.Future.TakeoverEvent = later[call].Event
	case len(later) > 0 && !later[len(later)-1].Observed:
		p.Future.TakeoverEvent = later[len(later)-1].Event
	}
}

// findCause sets p.Provenance to the worker of origin, and the client request or webhook that caused origin.
func (p *Point) findCause(origin *history.Operation, requests []*ClientRequest, deliveries []*history.Operation) {
	p.Origin = origin.Worker
	if p.ClientRequest, p.InRequest = CauseOf(origin, requests); p.InRequest {
		return
	}
	if p.Delivery, p.InDelivery = DeliveryOf(origin, p.ClientRequest, deliveries); p.Delivery != nil {
		p.ClientRequest = nil
	}
}

// hasCommittedOrLocked reports whether the request or webhook handler containing p has already committed a write or
// taken a lock.
func (p Point) hasCommittedOrLocked(earlier []*Point, reads []*history.Operation) bool {
	arrival := p.arrival()
	if arrival == nil {
		return false
	}
	saves := func(o *Point) bool { return o.PointKind == AtWrite && o.ID > arrival.ID }
	locks := func(read *history.Operation) bool {
		isBetween := arrival.ID < read.ID && read.ID < p.ID
		return read.WorkerID == p.WorkerID && read.Access == history.Locks && isBetween
	}
	return slices.ContainsFunc(earlier, saves) || slices.ContainsFunc(reads, locks)
}

// joinRequest notes on the client request that caused p whether that request changes data or calls a service. It also
// records whether p is the request's first change.
func (p *Point) joinRequest() {
	request := p.ClientRequest
	if request != nil && !p.IsRead() {
		p.Role.FirstOfRequest, request.Changes = !request.Changes, true
		request.Calls = request.Calls || p.IsCall() || p.Handling == history.Publishes
	}
}

// queuesBefore reports whether the worker enqueued a message between a transaction's first write and its COMMIT.
func queuesBefore(commit Point, earlier []*Point) (hasQueued bool) {
	isOpen := false
	for _, p := range earlier {
		if p.To == commit.To && p.Session == commit.Session {
			isOpen = p.PointKind == InTransaction
		}
		isScript := p.Kind == history.Query && !p.Transactional && p.Access == history.Unknown
		mayQueue := p.Handling == history.Publishes || p.PushesTo != "" || isScript
		hasQueued = isOpen && (hasQueued || mayQueue)
	}
	return hasQueued
}

// MayFail reports whether an error can be injected into a read.
func (pl *Plan) MayFail(read *history.Operation) bool {
	store, _ := pl.Loaded().StoreOf(text(read.To))
	if read.Kind != history.Query || store.Kind == nil || store.Kind.ReadFails == "" {
		return false
	}
	namesTarget, canBeHeld := read.Object+read.Item != "", !read.Observed && !read.Blocking
	return namesTarget && canBeHeld && read.Reply.ErrorCode == ""
}

// Renumbered returns p for a run in which the operations that isLater selects come after it, and so are not counted.
func (pl *Plan) Renumbered(p Point, isLater func(*history.Operation) bool) Point {
	_, _, counted := pl.EventOf(p.Operation)
	for _, op := range counted {
		if op.ID != p.ID && isLater(op) {
			p.Nth--
			p.Postponed = append(p.Postponed, op.ID)
		}
	}
	return p
}

// MatcherOf returns a function that reports whether an operation has p's event name, once a scenario uses that name.
func (pl *Plan) MatcherOf(p Point) func(*history.Operation) bool {
	switch {
	case p.Kind == history.PeerCall:
		return func(op *history.Operation) bool {
			return op.Kind == history.PeerCall && len(scenario.RouteEvents([]string{p.Event}, op.To, op.Command)) > 0
		}
	case len(p.Names) > 0:
		return func(op *history.Operation) bool { return op.Has(p.Event) }
	}
	main := MainCommandOf(p.Operation)
	return func(op *history.Operation) bool {
		return (op.Command == main || slices.Contains(op.Then, main)) && (p.Event == main.Label() || op.To == p.To)
	}
}

// MainCommandOf returns the first statement of a request that has a table or another object, or else its first.
func MainCommandOf(op *history.Operation) history.Command {
	commands := op.Commands()
	return commands[max(0, slices.IndexFunc(commands, func(c history.Command) bool { return c.Object != "" }))]
}

// IsAmbiguousWith reports whether other is a call with the same method and path as p to a different service.
func (p Point) IsAmbiguousWith(other Point) bool {
	return other.Kind == history.ServiceCall && other.To != p.To && other.Label() == p.Label()
}
