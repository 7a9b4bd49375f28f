package plan

import (
	"fmt"
	"slices"
	"sync"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/scenario"
)

// This file turns an operation into a point, and relates it to the other operations of its worker.

// maxPointsPerShape limits the injection points for a repeated operation. Further iterations rarely reveal new bugs.
const maxPointsPerShape = 2

// maxCallsInLoop is the limit on injection points for a repeated service call. It is higher than maxPointsPerShape,
// because calls that differ only in a template ID may come from different lines of code.
const maxCallsInLoop = 8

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

// pointAt returns the injection point at an operation of the baseline.
func (pl *Plan) pointAt(op *history.Operation) Point {
	p := Point{Operation: op, PointKind: atWrite, Event: pl.eventOf(op), provenance: provenance{Origin: op.Worker}}
	isFreeToRepeat := !op.MayChange() && !op.Generates()
	switch {
	case op.Kind == history.PeerCall:
		p.PointKind = kindOfPeerCall(op)
	case op.Kind == history.ServiceCall && !isFreeToRepeat:
		p.PointKind = atCall
		p.Nth = op.At(history.Request).Nth(p.Event)
	case op.Kind == history.ServiceCall:
		p.PointKind = atRead
	case onlyBegins(op):
		p.PointKind = atBegin
	case op.Access == history.Reads || op.Access == history.Locks || op.Reply.Idle:
		p.PointKind = atStoreRead
	case op.Reply.InTransaction:
		p.PointKind = inTransaction
	}
	if store, found := pl.scenario.System.StoreOf(text(op.To)); found && op.Kind == history.Query {
		p.Store = store.Kind
	}
	return p
}

// eventOf returns the event name with which a breakpoint matches op. With several stores, a bare verb such as "set" is
// qualified with the store.
func (pl *Plan) eventOf(op *history.Operation) string {
	main := mainCommandOf(op)
	switch {
	case op.Kind == history.PeerCall:
		return routeEventOf(op)
	case len(op.Names) > 0:
		return op.Names[0]
	case len(pl.scenario.System.Stores()) > 1 && main.Object == "":
		return scenario.EventAt(op.To, main.Label())
	}
	return main.Label()
}

// relate fills in each point's provenance, and what its worker does before and after it. It also records which requests
// cause changes. The points must be in the order of their replies. reads has the reads that the workload causes.
func (pl *Plan) relate(points []*Point, reads []*history.Operation) {
	deliveries := pl.History.Deliveries()
	for i, p := range points {
		if p.isStartUp {
			continue
		}
		earlier := items.Filter(points[:i], p.sharesWorkWith)
		later := items.Filter(points[i+1:], p.sharesWorkWith)
		p.lookBack(earlier, reads)
		p.lookAhead(later)
		p.findCause(originOf(p.Operation, points), pl.Requests, deliveries)
		if p.ClientRequest != nil && !p.isRead() {
			p.ClientRequest.Changes = true
		}
	}
	// A request's last write may race with the response, even if the baseline does not show that.
	seen := map[*ClientRequest]bool{}
	for _, p := range slices.Backward(points) {
		if p.PointKind == atWrite {
			isLastOfRequest := !seen[p.ClientRequest]
			mayBeLate := isLastOfRequest || !p.isServed()
			p.MayFollowReply = p.followsArrival() && mayBeLate
			seen[p.ClientRequest] = true
		}
	}
	commits := sync.OnceValue(pl.History.Commits)
	for i, p := range points {
		p.Params.LockLasts = pl.lockLastsAt(p, points[:i], commits)
	}
	pl.setMaxHolds(points, commits)
}

// keepInLoop reports whether p, the nth of total loop iterations (from 1), gets faults. Of 20 identical writes, the
// first two do. Of 20 identical calls, the first eight and the last two do, and all but the first become points of
// atBatch.
func (p *Point) keepInLoop(nth, total int) bool {
	if p.PointKind != atCall || total <= maxPointsPerShape || nth == 1 {
		return nth <= maxPointsPerShape
	}
	p.PointKind = atBatch
	return nth <= maxCallsInLoop || nth >= total-1
}

// isInLoop is the reason why the other iterations of a loop get no fault.
const isInLoop = "it repeats an earlier point, as in a loop"

// isUnseen is the reason why an operation that no breakpoint can hold gets no fault.
const isUnseen = "it does not pass through lostreply"

// wholeJobPoint returns a point that stands for the whole workload, with a placeholder operation of a worker.
func wholeJobPoint(at PointKind, worker string) Point {
	op := &history.Operation{WorkerID: history.WorkerID{Worker: worker}}
	return Point{Operation: op, PointKind: at, provenance: provenance{Origin: worker}}
}

// sharesWorkWith reports whether other is a write or call that p's worker makes for the job.
func (p Point) sharesWorkWith(other *Point) bool {
	return other.WorkerID == p.WorkerID && !other.isStartUp && !other.isRead()
}

// lookBack sets p.Past and p.CommitsAfterPush from the worker's earlier changes and reads.
func (p *Point) lookBack(earlier []*Point, reads []*history.Operation) {
	since := 0
	if len(earlier) > 0 {
		previous := earlier[len(earlier)-1]
		since = previous.Reply.Sequence
		p.Past.EndsWithObserved = previous.Observed
		p.Past.EndsWithCommit = previous.PointKind != inTransaction && !previous.BypassesBreakpoints() && !previous.OneWay
	}
	p.CommitsAfterPush = p.isCommit() && queuesBefore(*p, earlier)
	p.Past.HasClaimed = slices.ContainsFunc(earlier, func(o *Point) bool { return o.PointKind&(atWrite|atPeer) != 0 })
	if at := slices.IndexFunc(earlier, func(o *Point) bool { return o.Handling == history.Receives }); at >= 0 {
		p.Past.Received = earlier[at]
	}
	p.Past.HasFreshRead = slices.ContainsFunc(reads, func(read *history.Operation) bool {
		return read.WorkerID == p.WorkerID && since < read.Reply.Sequence && read.Reply.Sequence < p.Request.Sequence
	})
}

// findCause sets p.provenance to the worker of origin, and the client request or webhook that caused origin.
func (p *Point) findCause(origin *history.Operation, requests []*ClientRequest, deliveries []*history.Operation) {
	p.Origin = origin.Worker
	p.ClientRequest, p.InRequest = causeOf(origin, requests)
	if p.InRequest {
		return
	}
	p.Delivery, p.InDelivery = deliveryOf(origin, p.ClientRequest, deliveries)
	if p.Delivery != nil {
		p.ClientRequest = nil
	}
}

// queuesBefore reports whether the worker enqueued a message between a transaction's first write and its COMMIT.
func queuesBefore(commit Point, earlier []*Point) (hasQueued bool) {
	isOpen := false
	for _, p := range earlier {
		if p.To == commit.To && p.Session == commit.Session {
			isOpen = p.PointKind == inTransaction
		}
		isScript := p.Kind == history.Query && !p.Transactional && p.Access == history.Unknown
		commitsApart := p.PointKind == atWrite && p.To == commit.To && p.Session != commit.Session // the queue may be a table
		sendsMessage := p.Handling == history.Publishes || p.PushesTo != ""
		if !isOpen {
			hasQueued = false
		} else if sendsMessage || isScript || commitsApart {
			hasQueued = true
		}
	}
	return hasQueued
}

// mayFail reports whether an error can be injected into a read.
func (pl *Plan) mayFail(read *history.Operation) bool {
	store, _ := pl.scenario.System.StoreOf(text(read.To))
	if read.Kind != history.Query || store.Kind == nil || store.Kind.ReadFails == "" {
		return false
	}
	namesTarget := read.Object+read.Item != ""
	canBeHeld := !read.Observed && !read.Blocking
	return namesTarget && canBeHeld && read.Reply.ErrorCode == ""
}

// matcherOf returns a function that reports whether an operation has p's event name, once a scenario uses that name.
func (pl *Plan) matcherOf(p Point) func(*history.Operation) bool {
	switch {
	case p.Kind == history.PeerCall:
		return func(op *history.Operation) bool {
			return op.Kind == history.PeerCall && len(scenario.RouteEvents([]string{p.Event}, op.To, op.Command)) > 0
		}
	case len(p.Names) > 0:
		return func(op *history.Operation) bool { return op.Has(p.Event) }
	}
	main := mainCommandOf(p.Operation)
	isAtAnyStore := p.Event == main.Label()
	return func(op *history.Operation) bool {
		hasCommand := slices.ContainsFunc(op.Commands(), func(c history.Command) bool {
			isSameTable := op.Transactional && history.WithoutDefaultSchema(c.Object) == history.WithoutDefaultSchema(main.Object)
			isSameObject := c.Object == main.Object || isSameTable
			return c.Verb == main.Verb && isSameObject
		})
		fitsStore := isAtAnyStore || op.To == p.To
		return hasCommand && fitsStore
	}
}

// mainCommandOf returns the first statement of a request that has a table or another object, or else its first.
func mainCommandOf(op *history.Operation) history.Command {
	commands := op.Commands()
	return commands[max(0, slices.IndexFunc(commands, func(c history.Command) bool { return c.Object != "" }))]
}

// isAmbiguousWith reports whether other is a call with the same method and path as p to a different service.
func (p Point) isAmbiguousWith(other Point) bool {
	return other.Kind == history.ServiceCall && other.To != p.To && other.Label() == p.Label()
}
