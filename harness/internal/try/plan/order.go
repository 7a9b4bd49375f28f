package plan

import (
	"cmp"
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/planner"
)

// This file assigns faults to injection points, and leaves the unpromising ones to --all.

// Applicable returns every fault that applies to the job, in priority order, including those that require --all.
func (pl *Plan) Applicable() []Planned { return slices.Clone(pl.applicable()) }

// FaultFreeRuns returns the fault-free runs that are checked for anomalies: one job, and where possible two different
// jobs and two jobs with equal amounts. It returns nil for a job that Stripe initiates.
func (pl *Plan) FaultFreeRuns() []Planned {
	if pl.Job.IsStripeJob() {
		return nil
	}
	if !pl.ranTwoJobs() || !pl.Job.DiffersEachTime() {
		return []Planned{OneJob}
	}
	sendsKey := pl.Baseline().Any(func(op *history.Operation) bool { return op.Call != nil && op.Call.Key != "" })
	if pl.Job.hasTwin() && sendsKey {
		return []Planned{OneJob, TwoJobs, Twins}
	}
	return []Planned{OneJob, TwoJobs}
}

// WithKey returns the planned fault or fault-free run with the given Key, or the zero value if there is none.
func (pl *Plan) WithKey(key string) Planned { return pl.byKey()[key] }

func (pl *Plan) indexByKey() map[string]Planned {
	index := map[string]Planned{}
	for _, p := range slices.Backward(slices.Concat(pl.applicable(), []Planned{OneJob, TwoJobs, Twins})) {
		index[p.Key()] = p
	}
	return index
}

// allPoints returns the job's injection points of every kind, with their severities set.
func (pl *Plan) allPoints() []Point {
	points := slices.Concat(pl.Points, pl.reads)
	slices.SortStableFunc(points, func(a, b Point) int { return a.Reply.Sequence - b.Reply.Sequence })
	points = slices.Concat(points, pl.requestPoints(), pl.senderPoints(), pl.queuePoints(), pl.paymentPoints())
	begins := pl.Baseline().Marked(prepared).After
	points = slices.DeleteFunc(points, func(p Point) bool { return p.Replied() && p.Reply.Sequence <= begins })
	for i, p := range points {
		if p.PointKind == planner.AtCall {
			points[i].Params.Word = pl.wordOf(p)
		}
	}
	// If the --job command enqueues before its COMMIT, sender-slow replaces the late-commit fault.
	queuesEarly := slices.ContainsFunc(points, func(p Point) bool {
		return p.Role.CommitsAfterPush && p.PointKind == planner.AtSender
	})
	if p, ok := pl.jobPoint(); ok && !queuesEarly {
		points = append(points, p)
	}
	weigh(points, pl.severityOf)
	repeatLastResult(points) // before the declarations, which must not move the duplicate to another request
	weigh(points, pl.withDeclarations)
	return points
}

// placeFaults combines each row of the fault table with each point where it applies, and sorts the result by priority.
func (pl *Plan) placeFaults() (all []Planned) {
	points, interleaved := pl.weighed(), slices.Concat(pl.interleavings(), pl.taskInterleavings())
	for row, fault := range planner.Faults {
		var own []Planned
		f := withPolicy(fault)
		for _, p := range points {
			if f.appliesAt(pl, p) {
				p.NamesService = slices.ContainsFunc(points, func(o Point) bool { return p.IsAmbiguousWith(o.Point) })
				own = append(own, Planned{Fault: f.Fault, policy: f.policy, Point: p, of: pl})
			}
		}
		for _, p := range interleaved {
			if p.FaultID == f.FaultID {
				own = append(own, p)
			}
		}
		for i, p := range own {
			own[i].Point.Point = f.Adjust(&pl.Plan, p.Point.Point)
			if f.adjust != nil {
				own[i].Point = f.adjust(pl, own[i].Point)
			}
			own[i].row, own[i].Round = row, p.earliestRound()
			if !f.likely.holdsAt(pl, p.Point) || p.isRedundant(points) || p.isMinor() || pl.isTriedByEarlierJob(p) {
				own[i].Round = planner.Extra
			} else if own[i].Round == planner.Extra || f.covered != nil && f.covered(pl, p.Point) {
				own[i].Round, own[i].IsRare = planner.Extra, true
			}
		}
		all = append(all, bestFirst(own)...)
	}
	pl.postponeRepeats(all)
	all = breadthFirst(all)
	all = append(all, pl.withNextJob(all)...)
	slices.SortStableFunc(all, func(a, b Planned) int { return cmp.Compare(a.Round, b.Round) })
	for i := range all {
		all[i].Rank = i
	}
	return all
}

// bestFirst sorts the placements of one fault at different injection points, most severe first, and removes duplicates.
// If one point per store or request is enough, the others are injected only with --all.
func bestFirst(own []Planned) []Planned {
	slices.SortStableFunc(own, func(a, b Planned) int {
		order := cmp.Or(
			cmp.Compare(a.Round, b.Round),
			cmp.Compare(a.priority.severity, b.priority.severity),
			cmp.Compare(a.priority.penalty, b.priority.penalty),
		)
		if a.Family == planner.DuplicateWork { // keep the earliest point, before a write shuts the duplicate out
			return order
		}
		return cmp.Or(order, cmp.Compare(a.priority.ownSeverity, b.priority.ownSeverity))
	})
	seen := map[string]bool{}
	own = slices.DeleteFunc(own, func(p Planned) bool { // Fault.adjust can make two points identical
		isRepeat := seen[p.Key()]
		seen[p.Key()] = true
		return isRepeat
	})
	servers, requests := map[string]bool{}, map[*planner.ClientRequest]bool{}
	for i, p := range own {
		isInPreparation := p.FaultID == planner.ConcurrentRequest && !p.ClientRequest.Repeatable
		if servers[p.To] && p.isNeededOnce() || requests[p.ClientRequest] && isInPreparation {
			own[i].Round = planner.Extra
		}
		servers[p.To], requests[p.ClientRequest] = true, true
	}
	return own
}

// isMinor reports whether p is a low-priority fault (after the second round) at a write that appears insignificant,
// such as a log entry. Such a write still gets the faults of the first two rounds, because the severity heuristic may
// be wrong.
//
// Faults marked oncePerServer are exempt. If a program stores receipts in Redis and ignores errors, only a Redis outage
// loses a receipt.
func (p Planned) isMinor() bool {
	isWrite := p.PointKind&(planner.AtWrite|planner.AtRoutine|planner.InTransaction) != 0
	return isWrite && p.priority.severity == classify.Unknown && p.earliestRound() > planner.SecondRound && !p.oncePerServer
}

// isNeededOnce reports whether injecting the fault at one point of the server is likely to be enough.
func (p Planned) isNeededOnce() bool {
	isAroundCall := p.priority.severity <= classify.External
	isAtResult := p.alsoAtResults && writesResult(p.of, p.Point)
	return p.oncePerServer && !isAroundCall && !isAtResult
}

// isRedundant reports whether a concurrency fault inside a transaction is likely to be equivalent to the same fault at
// the transaction's previous write.
func (p Planned) isRedundant(points []Point) bool {
	if !p.Family.Overlaps() || p.PointKind != planner.InTransaction || p.At == planner.AtInterleaving {
		return false
	}
	// Uncommitted writes are invisible to concurrent work, so two such points differ only if the worker reads between
	// them.
	for _, earlier := range slices.Backward(points) {
		isEarlier := earlier.WorkerID == p.WorkerID && earlier.ID < p.ID
		isChange := earlier.IsOperation() && !earlier.IsRead() && !earlier.Routine
		if isEarlier && isChange {
			return earlier.PointKind == planner.InTransaction && len(earlier.Writes) > 0 && !p.Past.HasFreshRead
		}
	}
	return false
}

// SetEarlierJobs registers the jobs listed before this one in the try session, so that faults they already cover are
// postponed or left to --all. Call it before any method that returns faults.
func (pl *Plan) SetEarlierJobs(earlier []*Plan) { pl.earlier = earlier }

// isTriedByEarlierJob reports whether an earlier job has a request with the same calls and statements, and so covers
// this fault. Races never count as covered, because they depend on values: two withdrawals can overdraw an account, but
// two deposits cannot. Nor do faults on the request itself: a unique index on the customer stops a member's duplicate
// request, but not that of a guest, whose customer is NULL.
func (pl *Plan) isTriedByEarlierJob(p Planned) bool {
	if p.Family == planner.Race || !p.IsOperation() {
		return false
	}
	work := pl.works()[p.ClientRequest]
	return slices.ContainsFunc(pl.earlier, func(other *Plan) bool {
		for _, theirs := range other.works() {
			if theirs == work && other.Job.IsStripeJob() == pl.Job.IsStripeJob() {
				return true
			}
		}
		return false
	})
}

// describeWorks returns a fingerprint for each client request. Requests that cause the same calls and statements have
// equal fingerprints. The nil key stands for work that no request caused.
func (pl *Plan) describeWorks() map[*planner.ClientRequest]string {
	pl.weighed()                                                 // sets ClientRequest.repeatable
	works := map[*planner.ClientRequest]string{nil: pl.Job.Name} // unique, so it never matches another job
	for _, r := range pl.Requests {
		works[r] = fmt.Sprintln(planner.LabelOf(r.Operation), r.Sent.Document, r.Repeatable)
	}
	for _, p := range pl.outlined() {
		if p.ClientRequest != nil {
			works[p.ClientRequest] += pl.describe(p) + "\n"
		}
	}
	return works
}

// FailedFirst moves the faults with the given keys to the front, sets their round to FailedBefore, and returns their
// number. Ranks are unchanged, so each session picks the same run to illustrate a finding.
func FailedFirst(all []Planned, keys []string) (count int) {
	isNew := func(p Planned) bool { return !slices.Contains(keys, p.Key()) }
	slices.SortStableFunc(all, func(a, b Planned) int { return CompareBools(isNew(a), isNew(b)) })
	for count < len(all) && !isNew(all[count]) {
		all[count].Round = planner.FailedBefore
		count++
	}
	return count
}
