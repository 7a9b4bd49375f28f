package plan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// PointKind classifies injection points. The values are bit flags, so that a fault can apply to several kinds.
type PointKind int

// The kinds of injection points.
const (
	atCall         PointKind = 1 << iota // a service call with a side effect
	atBatch                              // such a call in a loop, after the first iteration
	atPeer                               // a call to another of the user's programs that may have a side effect
	atRead                               // a read-only call that the job causes
	atLastRead                           // the last such call of a loop, such as the last page of a list
	atWrite                              // a COMMIT, or a write outside a transaction
	inTransaction                        // an uncommitted write, which a crash would roll back
	atRequest                            // a request from the job's client to a worker
	atSides                              // the order of the sides of a race
	atQueue                              // all messages that the job publishes to a broker
	atBuyer                              // the buyer's payment at the payment provider
	atStoreRead                          // a read of a table or key that the job causes
	atWebhooks                           // all webhooks of the job
	atSubscription                       // the life cycle of a Stripe subscription
	atInput                              // the connections to a store, just before a step gives the programs work
	atInsert                             // a row that one side of a race adds to a polled table
	atBegin                              // the BEGIN of a transaction in a race
)

// atWholeJob has the kinds of points that are no single operation.
const atWholeJob = atSides | atQueue | atBuyer | atWebhooks | atSubscription | atInput | atInsert

// String lists the kinds in p for the fault table in the docs, such as "call, write".
func (p PointKind) String() string {
	var names []string
	for i, name := range []string{
		"call", "call", "peer call", "read-only call", "read-only call",
		"write", "write", "request", "sides",
		"messages", "payment", "store read", "webhooks", "subscription", "each input", "new row", "BEGIN",
	} {
		if p&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(slices.Compact(names), ", ")
}

// Point is an injection point: an operation of the baseline run at which a fault can be injected.
type Point struct {
	*history.Operation
	PointKind PointKind
	Store     *scenario.StoreKind // the type of store that receives the query; nil for a call
	// NamesService is true if another service receives the same method and path, so a location must name the service.
	NamesService bool

	// Event is the name by which a breakpoint matches the operation, such as "stripe.pay", "commit" or "update orders".
	// Nth is its number among the worker's events of that name, from 1. It is set only for a call or a request.
	Event string
	Nth   int

	// changesSchema is true for a statement or a commit that changes nothing but the schema.
	changesSchema bool
	// isStartUp is true for a query of a server that is not ready yet, which belongs to no job.
	isStartUp bool

	provenance
	Past   pastWork
	Params faultParams
	// nextChange is the job's next call or write, by which another worker shows that it has taken the job over. It is nil
	// if no work remains.
	nextChange       *Point
	CommitsAfterPush bool // it commits a transaction during which a message was enqueued
	MayFollowReply   bool // it is a write that may come after the response to the request or webhook that caused it

	// Postponed has the IDs of the operations that come only after the point in a run with its fault.
	Postponed []int
	// IsMadeElsewhere is true if another handler makes the write in a run with the fault, perhaps in another step.
	IsMadeElsewhere bool

	before    int    // the number of steps that precede the breakpoint
	window    window // the steps around the point
	step      string // names the user's step during or after which the point comes
	iteration int    // which execution of its statement it is in a loop, from 1

	// Place has the names of the point.
	Place        Place
	address      fault.Address // where a fault holds the operation; zero if it holds none
	plainAddress fault.Address // see Planned.Again
	instances    []string      // see Plan.instancesOf
	// earlyRivals are the workers that run beside the held one from its start. addsEarlyRival is true if the scenario
	// has none, so that the fault adds one.
	earlyRivals    []string
	addsEarlyRival bool
	isHousekeeping bool
	isPeriodic     bool
	isRepeat       bool // an earlier point of its step has the same statement

	comesEarly bool  // one of the point's webhooks comes hours before the window ends
	otherSend  int   // the index of the `send` step that is reordered with the point's request
	laterSends []int // the indexes of the steps that a client leaves out
	// otherSideLasts is the quiet period after which the other side of a race has finished or blocks. For a timer,
	// it is the time until that fires.
	otherSideLasts time.Duration
	row            lateRow
}

// Location returns the label of the operation at p, and its server if the label is ambiguous.
func (p Point) Location() (label, server string) {
	switch {
	case p.Kind == history.PeerCall:
		return labelOf(p.Operation), p.To
	case p.Kind == history.ServiceCall && p.NamesService:
		return p.Label(), p.To
	case p.Kind == history.ServiceCall:
		return p.Label(), ""
	}
	return p.Event, ""
}

// site describes the operation at p without its worker, such as "POST /charges (occurrence 2)".
func (p Point) site() string {
	if p.PointKind == atRequest {
		return fmt.Sprintf("request %d (%s)", p.Sending, p.Label())
	}
	where, server := p.Location()
	if server != "" {
		where += " of " + server
	}
	if p.Nth > 1 {
		where += fmt.Sprintf(" (occurrence %d)", p.Nth)
	}
	return where
}

// provenance records what caused the operation at an injection point.
type provenance struct {
	// Origin is the worker that initiated the work. In the handler of a peer call, that is the outermost caller.
	Origin        string
	ClientRequest *ClientRequest     // the client request that caused the operation, or nil
	InRequest     bool               // the client is still waiting for the response
	Delivery      *history.Operation // the webhook delivery that caused the operation, or nil
	InDelivery    bool               // the webhook's sender is still waiting for the response
}

// pastWork summarizes what a worker did for the job before an injection point.
type pastWork struct {
	HasFreshRead     bool   // the worker has read data since its previous change
	EndsWithCommit   bool   // the previous change is committed, and is itself an injection point
	EndsWithObserved bool   // the previous change gets at most a crash: see history.Operation.Observed
	HasClaimed       bool   // the worker has committed a write or made a peer call, which may have claimed the job
	Received         *Point // where the worker received the job from a broker, or nil
}

// faultParams contains values from the baseline that particular faults need for their steps.
type faultParams struct {
	LockLasts    time.Duration // the hold after which the handler's locks have expired; 0 if unknown
	maxHold      time.Duration // the longest hold for a rival: see script.awaitRival
	Reader       string        // who ends the hold of a commit that a message has overtaken: see step.Rival
	Takeover     step.Takeover // waits for another worker to take over the job
	SecondServes bool          // the rival is a request, which a second instance must be ready for
	Grace        time.Duration // the program's grace period
	JobFields    []string      // the fields of the call that identify its job
	OfferLasts   time.Duration // how long the buyer can delay the payment
	Word         string        // a token that singles out the call among those of its name, or empty
	Webhooks     int           // the number of deliveries that a fault at atWebhooks affects
	ComesLate    bool          // one of them comes minutes after the last step
}

// isServed reports whether p is inside a request or webhook handler. A second worker cannot take over such work.
func (p Point) isServed() bool { return p.InRequest || p.InDelivery }

// followsArrival reports whether a client request or a webhook caused p, even if the response has already been sent.
func (p Point) followsArrival() bool { return p.ClientRequest != nil || p.Delivery != nil }

// arrival returns the client request or webhook delivery whose handler contains p, or nil.
func (p Point) arrival() *history.Operation {
	switch {
	case p.InRequest:
		return p.ClientRequest.Operation
	case p.InDelivery:
		return p.Delivery
	}
	return nil
}

// isCalled reports whether p is in the handler of a call from another of the user's programs.
func (p Point) isCalled() bool { return p.Origin != p.Worker }

// isAwaited reports whether a client, a webhook sender or another program is waiting for a response at p.
func (p Point) isAwaited() bool { return p.isServed() || p.isCalled() }

// isInClaimedJob reports whether p is in background work, after a write that may have claimed it.
func (p Point) isInClaimedJob() bool { return p.Past.HasClaimed && !p.isAwaited() }

// isCall reports whether p is a call that may have a side effect at a service or at another program.
func (p Point) isCall() bool { return p.PointKind&(atCall|atBatch|atPeer) != 0 }

// isOperation reports whether p is a worker's call, write or read, as opposed to a client request or the whole job.
func (p Point) isOperation() bool { return p.PointKind&(atRequest|atWholeJob) == 0 }

// isRead reports whether p is a read of a store, a BEGIN, or a call without a side effect.
func (p Point) isRead() bool { return p.PointKind&(atRead|atLastRead|atStoreRead|atBegin) != 0 }

// labelOf returns an operation's method and path pattern, such as "GET /charges/{id}". --answer uses this form.
func labelOf(op *history.Operation) string { return op.Verb + " " + history.PathPattern(op.Object) }
