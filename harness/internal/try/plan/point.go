package plan

import (
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/scenario"
)

// pointKind classifies injection points. The values are bit flags, so that a fault can apply to several kinds.
type pointKind int

// The kinds of injection points.
const (
	atCall         pointKind = 1 << iota // a service call with a side effect
	AtBatch                              // such a call in a loop, after the first iteration
	atPeer                               // a call to another of the user's programs that may have a side effect
	AtRead                               // a read-only call that the job causes
	AtWrite                              // a COMMIT, or a write outside a transaction
	atRoutine                            // a committed write that also occurs without the job
	atStartUp                            // a committed write before a server is ready
	inTransaction                        // an uncommitted write, which a crash would roll back
	atRequest                            // a request from the job's client to a worker
	AtSender                             // a committed write or call of the --job command, except its first
	atJob                                // the submission of jobs as a whole
	atQueue                              // all messages that the job publishes to a broker
	atBuyer                              // the buyer's payment at the payment provider
	atStoreRead                          // a read of a table or key that the job causes
	atInterleaving                       // a call, or a write that conflicts with concurrent work
	atOther                              // the injection point of another fault
	atWebhooks                           // all webhooks of the job
	atSubscription                       // the life cycle of a Stripe subscription
)

const atWholeJob = atJob | atQueue | atBuyer | atWebhooks | atSubscription

// String lists the kinds in p for the fault table in the docs, such as "call, write".
func (p pointKind) String() string {
	var names []string
	for i, name := range []string{
		"call", "call", "peer call", "read-only call", "write", "write", "write during startup", "write", "request",
		"write by `--job`", "whole job", "whole job", "payment", "store read", "call, conflicting write", "any point",
		"webhooks", "subscription",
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
	PointKind pointKind
	Routine   bool                // the operation also occurs without the job
	store     *scenario.StoreKind // the type of store that receives the query; nil for a call

	Address
	Provenance
	past     pastWork
	future   futureWork
	role     pointRole
	priority pointPriority
	params   faultParams
}

// Address tells a generated scenario where to set the breakpoint for an injection point.
type Address struct {
	Event string // the event name, such as "stripe.pay", "commit" or "update orders"
	nth   int    // the occurrence number among the worker's events of that name, from 1
	// since names the mark or the client from which nth counts; empty means the worker's start. Counting from the
	// client keeps nth stable if the number of commits during a server's startup varies.
	since string
	// unlikePolls is a fragment of the statement that polls with the same event name lack: see textUnlikePolls.
	unlikePolls string
	// BeforeJob is true if the point precedes the job's client. Runs with a fault at such a point submit no job.
	BeforeJob bool
	before    int             // the number of the job's steps that precede the breakpoint
	pauses    []time.Duration // the clock jumps after those steps that lead to the point, one per timer

	// The following are set only in a search.
	window     window // the steps around the point
	uncounted  int    // the number of events that precede since
	markBefore int    // if since is counting: the index of the step that the mark precedes
}

// Provenance records what caused the operation at an injection point.
type Provenance struct {
	// Origin is the worker that initiated the work. In the handler of a peer call, that is the outermost caller.
	Origin     string
	JobRequest *JobRequest        // the client request that caused the operation, or nil
	InRequest  bool               // the client is still waiting for the response
	Delivery   *history.Operation // the webhook delivery that caused the operation, or nil
	inDelivery bool               // the webhook's sender is still waiting for the response
}

// pastWork summarizes what a worker did for the job before an injection point.
type pastWork struct {
	hasFreshRead     bool   // the worker has read data since its previous change
	endsWithCommit   bool   // the previous change is committed, and is itself an injection point
	endsWithObserved bool   // the previous change gets at most a crash: see history.Operation.Observed
	endsUnheld       bool   // the previous change gets no fault: see history.Operation.BypassesBreakpoints
	hasClaimed       bool   // the worker has committed a write or made a peer call, which may have claimed the job
	mayHaveLock      bool   // the current request or webhook handler has committed a write or taken a lock
	received         *Point // where the worker received the job from a broker, or nil
}

// futureWork summarizes what a worker does for the job after an injection point.
type futureWork struct {
	// takeoverEvent is the event that shows that another worker has taken over the job from this point. It is empty if
	// no work remains.
	takeoverEvent string
}

// pointRole describes the function of an operation within its job, request and transaction.
type pointRole struct {
	takesJob         bool // dequeues the job, or is the first committed write for a job found by polling
	endsPolling      bool // a polling write that now matches a row
	lastWrite        bool // the last write before COMMIT, or an autocommit write
	commitsAfterPush bool // commits a transaction during which a message was enqueued
	readsAgain       bool // a read other than the primary read of its table or key: see storeReads
	firstOfRequest   bool // the first change that its request causes
	lastOfRequest    bool // the last committed write that its request causes
}

// pointPriority determines how early the faults at an injection point are injected.
type pointPriority struct {
	ownSeverity classify.Severity // of the data that the operation itself changes
	severity    classify.Severity // of all data that a fault at the point puts at risk: see weigh
	penalty     int               // higher for a point that is less likely to reveal a new bug
}

// faultParams contains values from the baseline that particular faults need for their steps.
type faultParams struct {
	lockLasts  time.Duration // the hold after which the handler's locks have expired; 0 if unknown
	offerLasts time.Duration // how long the buyer can delay the payment
	word       string        // a token that only the first job's call contains, or empty: see wordOf

	nextWebhookIn time.Duration // until the next webhook arrives, in whole seconds
	// The following are set only in a search.
	webhooks   int   // the number of deliveries in the point's window
	comesEarly bool  // one of them comes hours before the window ends
	comesLate  bool  // one of them comes minutes after the last step
	otherSend  int   // the index of the `send` step that is reordered with the point's request
	laterSends []int // the indexes of the steps that a client leaves out
	// otherSideLasts is the quiet period after which the other side of a race has finished or blocks.
	otherSideLasts time.Duration
}

// isServed reports whether p is inside a request or webhook handler. A second worker cannot take over such work.
func (p Point) isServed() bool { return p.InRequest || p.inDelivery }

// followsArrival reports whether a client request or a webhook caused p, even if the response has already been sent.
func (p Point) followsArrival() bool { return p.JobRequest != nil || p.Delivery != nil }

// arrival returns the client request or webhook delivery whose handler contains p, or nil.
func (p Point) arrival() *history.Operation {
	switch {
	case p.InRequest:
		return p.JobRequest.Operation
	case p.inDelivery:
		return p.Delivery
	}
	return nil
}

// isCalled reports whether p is in the handler of a call from another of the user's programs.
func (p Point) isCalled() bool { return p.Origin != p.Worker }

// isAwaited reports whether a client, a webhook sender or another program is waiting for a response at p.
func (p Point) isAwaited() bool { return p.isServed() || p.isCalled() }

// IsCall reports whether p is a call that may have a side effect at a service or at another program.
func (p Point) IsCall() bool { return p.PointKind&(atCall|AtBatch|atPeer) != 0 }

// isOperation reports whether p is a worker's call, write or read, as opposed to a client request or the whole job.
func (p Point) isOperation() bool { return p.PointKind&(atRequest|AtSender|atWholeJob) == 0 }

func (p Point) isRead() bool { return p.PointKind&(AtRead|atStoreRead) != 0 }

// isLate reports whether p occurs only some time after the job, as in a sweep that expires an order.
func (p Point) isLate() bool { return len(p.pauses) > 0 }
