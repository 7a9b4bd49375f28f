package plan

import (
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/planner"
)

// Point is an injection point of a job.
type Point struct {
	planner.Point
	// BeforeJob is true if the point precedes the job's client. Runs with a fault at such a point submit no job.
	BeforeJob bool
	before    int             // the number of the job's steps that precede the breakpoint
	pauses    []time.Duration // the clock jumps after those steps that lead to the point, one per timer

	endsPolling bool // a polling write that now matches a row
	readsAgain  bool // a read other than the primary read of its table or key: see storeReads
	priority    pointPriority
	// nextWebhookIn is the time until the next webhook arrives, in whole seconds: see waitsForNextWebhook.
	nextWebhookIn time.Duration
}

// pointPriority determines how early the faults at an injection point are injected.
type pointPriority struct {
	ownSeverity classify.Severity // of the data that the operation itself changes
	severity    classify.Severity // of all data that a fault at the point puts at risk: see weigh
	penalty     int               // higher for a point that is less likely to reveal a new bug
}

// isLate reports whether p occurs only some time after the job, as in a sweep that expires an order.
func (p Point) isLate() bool { return len(p.pauses) > 0 }

// renumbered is planner.Plan.Renumbered for a point of a job.
func (pl *Plan) renumbered(p Point, isLater func(*history.Operation) bool) Point {
	p.Point = pl.Renumbered(p.Point, isLater)
	return p
}

func (pl *Plan) wholeJobPoint(at planner.PointKind) Point {
	return Point{Point: planner.WholeJobPoint(at, planner.NameOf(pl.Job.Workers[0]))}
}
