package planner

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// PointKind classifies injection points. The values are bit flags, so that a fault can apply to several kinds.
type PointKind int

// The kinds of injection points.
const (
	AtCall         PointKind = 1 << iota // a service call with a side effect
	AtBatch                              // such a call in a loop, after the first iteration
	AtPeer                               // a call to another of the user's programs that may have a side effect
	AtRead                               // a read-only call that the job causes
	AtWrite                              // a COMMIT, or a write outside a transaction
	AtRoutine                            // a committed write that also occurs without the job
	AtStartUp                            // a committed write before a server is ready
	InTransaction                        // an uncommitted write, which a crash would roll back
	AtRequest                            // a request from the job's client to a worker
	AtSender                             // a committed write or call of the --job command, except its first
	AtJob                                // the submission of jobs as a whole
	AtQueue                              // all messages that the job publishes to a broker
	AtBuyer                              // the buyer's payment at the payment provider
	AtStoreRead                          // a read of a table or key that the job causes
	AtInterleaving                       // a call, or a write that conflicts with concurrent work
	AtOther                              // the injection point of another fault
	AtWebhooks                           // all webhooks of the job
	AtSubscription                       // the life cycle of a Stripe subscription
	AtInput                              // the connections to a store, just before a step gives the programs work
	AtInsert                             // a row that one side of a race adds to a polled table
)

// AtWholeJob has the kinds of points that are no single operation.
const AtWholeJob = AtJob | AtQueue | AtBuyer | AtWebhooks | AtSubscription | AtInput | AtInsert

// String lists the kinds in p for the fault table in the docs, such as "call, write".
func (p PointKind) String() string {
	var names []string
	for i, name := range []string{
		"call", "call", "peer call", "read-only call", "write", "write", "write during startup", "write", "request",
		"write by `--job`", "whole job", "whole job", "payment", "store read", "call, conflicting write", "any point",
		"webhooks", "subscription", "each input", "new row",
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
	Routine   bool                // the operation also occurs without the job
	Store     *scenario.StoreKind // the type of store that receives the query; nil for a call
	// NamesService is true if another service receives the same method and path, so a location must name the service.
	NamesService bool

	Address
	Provenance
	Past   PastWork
	Future FutureWork
	Role   PointRole
	Params FaultParams

	// Postponed has the IDs of the operations that come only after the point in a run with its fault.
	Postponed []int `json:"-"`
	// IsMadeElsewhere is true if another handler makes the write in a run with the fault, perhaps in another step.
	IsMadeElsewhere bool `json:"-"`
}

// Address tells a generated scenario where to set the breakpoint for an injection point.
type Address struct {
	Event string // the event name, such as "stripe.pay", "commit" or "update orders"
	Nth   int    // the occurrence number among the worker's events of that name, from 1
	// Since names the mark or the client from which Nth counts; empty means the worker's start. Counting from the
	// client keeps Nth stable if the number of commits during a server's startup varies.
	Since string
	// UnlikePolls is a fragment of the statement that polls with the same event name lack: see textUnlikePolls.
	UnlikePolls string
}

// Breakpoint returns the step that holds p at a phase. With several databases, even a first commit needs its number.
func (p Point) Breakpoint(phase history.Phase, hasSeveralDatabases bool) *step.Breakpoint {
	breakpoint := &step.Breakpoint{
		Worker: scenario.Names{text(p.Worker)}, Event: text(p.Event), Phase: string(phase), Since: text(p.Since),
	}
	if p.Nth > 1 || hasSeveralDatabases && p.Event == history.CommitName {
		breakpoint.Nth = p.Nth
	}
	if phase != history.Reply { // at the reply, an empty poll never matches anyway
		breakpoint.Contains = p.UnlikePolls
	}
	return breakpoint
}

// Location returns the label of the operation at p, and its server if the label is ambiguous.
func (p Point) Location() (label, server string) {
	switch {
	case p.Kind == history.PeerCall:
		return LabelOf(p.Operation), p.To
	case p.Kind == history.ServiceCall && p.NamesService:
		return p.Label(), p.To
	case p.Kind == history.ServiceCall:
		return p.Label(), ""
	}
	return p.Event, ""
}

// Site describes the operation at p without its worker, such as "POST /charges (occurrence 2)".
func (p Point) Site() string {
	if p.PointKind == AtRequest {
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

// Program returns the worker that a fault at p affects: the sender of an operation, or the receiver of a request.
func (p Point) Program() string {
	if p.PointKind == AtRequest {
		return p.To
	}
	return p.Worker
}

// Key identifies p among the points of a workload, such as "worker update orders#2". It contains no display text.
func (p Point) Key() string {
	if p.PointKind == AtRequest {
		return fmt.Sprintf("%s %s#%d", p.To, p.Label(), p.Sending)
	}
	label, server := p.Location()
	key := p.Worker + " " + label
	if server != "" {
		key += "@" + server
	}
	if p.Nth > 1 {
		key += fmt.Sprint("#", p.Nth)
	}
	return key
}

// Provenance records what caused the operation at an injection point.
type Provenance struct {
	// Origin is the worker that initiated the work. In the handler of a peer call, that is the outermost caller.
	Origin        string
	ClientRequest *ClientRequest     // the client request that caused the operation, or nil
	InRequest     bool               // the client is still waiting for the response
	Delivery      *history.Operation // the webhook delivery that caused the operation, or nil
	InDelivery    bool               // the webhook's sender is still waiting for the response
}

// PastWork summarizes what a worker did for the job before an injection point.
type PastWork struct {
	HasFreshRead     bool   // the worker has read data since its previous change
	EndsWithCommit   bool   // the previous change is committed, and is itself an injection point
	EndsWithObserved bool   // the previous change gets at most a crash: see history.Operation.Observed
	EndsUnheld       bool   // the previous change gets no fault: see history.Operation.BypassesBreakpoints
	HasClaimed       bool   // the worker has committed a write or made a peer call, which may have claimed the job
	MayHaveLock      bool   // the current request or webhook handler has committed a write or taken a lock
	Received         *Point // where the worker received the job from a broker, or nil
}

// FutureWork summarizes what a worker does for the job after an injection point.
type FutureWork struct {
	// TakeoverEvent is the event that shows that another worker has taken over the job from this point. It is empty if
	// no work remains.
	TakeoverEvent string
}

// PointRole describes the function of an operation within its job, request and transaction.
type PointRole struct {
	TakesJob         bool // dequeues the job, or is the first committed write for a job found by polling
	LastWrite        bool // the last write before COMMIT, or an autocommit write
	CommitsAfterPush bool // commits a transaction during which a message was enqueued
	FirstOfRequest   bool // the first change that its request causes
	MayFollowReply   bool // a write that may come after the response to the request or webhook that caused it
}

// FaultParams contains values from the baseline that particular faults need for their steps.
type FaultParams struct {
	LockLasts  time.Duration // the hold after which the handler's locks have expired; 0 if unknown
	MaxHold    time.Duration // the longest hold for a rival: see Script.AwaitRival
	Reader     string        // who ends the hold of a commit that a message has overtaken: see step.Rival
	Grace      time.Duration // the program's grace period
	JobFields  []string      // the fields of the call that identify its job
	OfferLasts time.Duration // how long the buyer can delay the payment
	Word       string        // a token that singles out the call among those of its name, or empty
	Webhooks   int           // the number of deliveries that a fault at AtWebhooks affects
	ComesLate  bool          // one of them comes minutes after the last step
}

// IsServed reports whether p is inside a request or webhook handler. A second worker cannot take over such work.
func (p Point) IsServed() bool { return p.InRequest || p.InDelivery }

// FollowsArrival reports whether a client request or a webhook caused p, even if the response has already been sent.
func (p Point) FollowsArrival() bool { return p.ClientRequest != nil || p.Delivery != nil }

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

// IsCalled reports whether p is in the handler of a call from another of the user's programs.
func (p Point) IsCalled() bool { return p.Origin != p.Worker }

// IsAwaited reports whether a client, a webhook sender or another program is waiting for a response at p.
func (p Point) IsAwaited() bool { return p.IsServed() || p.IsCalled() }

// IsCall reports whether p is a call that may have a side effect at a service or at another program.
func (p Point) IsCall() bool { return p.PointKind&(AtCall|AtBatch|AtPeer) != 0 }

// IsOperation reports whether p is a worker's call, write or read, as opposed to a client request or the whole job.
func (p Point) IsOperation() bool { return p.PointKind&(AtRequest|AtSender|AtWholeJob) == 0 }

// IsRead reports whether p is a read of a store, or a call without a side effect.
func (p Point) IsRead() bool { return p.PointKind&(AtRead|AtStoreRead) != 0 }
