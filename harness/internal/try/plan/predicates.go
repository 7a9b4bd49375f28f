package plan

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/scenario"
)

// This file defines the predicates of the fault table. Those for requests and payments are in requests.go and
// payments.go.

// Predicates for Fault.needs. If one is false, the fault is impossible at that point.

func speaksHTTP(_ *Plan, p Point) bool { return p.To != scenario.MailName && !p.Opaque }

// takesErrors reports whether an error response should be injected at p. It is false for gRPC calls between the user's
// programs, where a connection reset already yields UNAVAILABLE.
func takesErrors(_ *Plan, p Point) bool { return !p.Opaque }

func keepsErrors(pl *Plan, p Point) bool {
	call, _ := pl.Loaded().Call(p.Event)
	sendsKey := p.Call != nil && p.Call.Key != ""
	return sendsKey && call.Key != nil && call.Key.KeepsErrors
}

func isCalled(_ *Plan, p Point) bool { return p.isCalled() }

// allowsSecond reports whether starting a second worker at p is meaningful. It is false for writes in a request
// handler, because a second server never receives that request. If each execution of the program counts as a job
// (Job.Once), a fault-free run with two jobs must exist for comparison.
func allowsSecond(pl *Plan, p Point) bool {
	canBeCompared := !pl.Job.Once || pl.ranTwoJobs()
	return canBeCompared && (!p.isServed() || p.IsCall())
}

// hasMessage selects a write made while processing a broker message that could be redelivered to another worker.
func hasMessage(pl *Plan, p Point) bool {
	return p.past.received != nil && p.Handling == "" && isClaim(pl, p)
}

func mayLosePartition(_ *Plan, p Point) bool {
	return p.past.received != nil && p.past.received.store.Rebalances && p.Handling == ""
}

func isBatch(_ *Plan, p Point) bool { return p.IsBatch }

func mayBeInBatch(pl *Plan, p Point) bool {
	isWorkOnMessage := p.past.received != nil && p.Handling != history.Acknowledges && p.Handling != history.Receives
	return isWorkOnMessage && !pl.Job.Requests && hasSecondJob(pl, p)
}

func mayBeForgotten(_ *Plan, p Point) bool {
	return p.Handling == history.Receives && p.store.LosesTransient
}

func isAcknowledgement(_ *Plan, p Point) bool { return p.Handling == history.Acknowledges }

// isClaim selects a point after which a second worker could take the job over.
func isClaim(pl *Plan, p Point) bool {
	return p.future.takeoverEvent != "" && !p.isAwaited() && !pl.Job.Once
}

func followsClaim(pl *Plan, p Point) bool { return p.past.hasClaimed && isClaim(pl, p) }

// mayFreeze selects the writes that claim a job. If the claim is in SQLite, which gets no pause, it
// selects the next call.
func mayFreeze(pl *Plan, p Point) bool {
	if p.PointKind == AtWrite {
		return isClaim(pl, p)
	}
	return p.past.endsWithObserved && followsClaim(pl, p)
}

// mayFreezeAtCall selects the calls after a claim that mayFreeze leaves out.
func mayFreezeAtCall(pl *Plan, p Point) bool { return followsClaim(pl, p) && !mayFreeze(pl, p) }

func keepsRunning(pl *Plan, p Point) bool { return !exitsByItself(pl, p) }

// isStatement reports whether p is one of the job's store operations other than COMMIT.
func isStatement(p Point) bool { return p.store != nil && !isCommit(p) && !p.Routine }

func mayBeReadOnly(_ *Plan, p Point) bool { return isStatement(p) && p.store.ReadOnly != "" }

func mayTimeOut(_ *Plan, p Point) bool { return isStatement(p) && p.store.LockTimeout != "" }

func mayDeadlock(_ *Plan, p Point) bool {
	if !isStatement(p) || p.store.Deadlock == "" {
		return false
	}
	return p.store.SQL || p.PointKind == inTransaction // otherwise the server retries internally
}

// hasSecondJob reports whether a second job is available for a race. A distinct job counts even if it has no effects,
// because it may be refused legitimately, as when the last seat is gone.
func hasSecondJob(pl *Plan, _ Point) bool {
	ranOtherJob := pl.ranTwoJobs() && pl.Job.DiffersEachTime()
	return pl.Job.IsAdded() && (ranOtherJob || pl.hasTwoJobs())
}

// mayRaceAlone reports whether p suits a race between two jobs in the same worker process. It is false in request
// handlers, whose ordinary race already uses a single server.
func mayRaceAlone(pl *Plan, p Point) bool {
	return !p.isServed() && p.Origin != JobProgram && hasSecondJob(pl, p)
}

func mayRaceAfterTaking(pl *Plan, p Point) bool {
	return p.role.takesJob && p.Origin != JobProgram && hasSecondJob(pl, p)
}

func commitsAfterPush(_ *Plan, p Point) bool { return p.role.commitsAfterPush }

// mayFollowPush selects a commit that follows the worker's write to another store, which may have enqueued a job.
// Unlike commitsAfterPush, it still holds if the transaction is removed, or the job is enqueued before it begins.
func mayFollowPush(pl *Plan, p Point) bool {
	mayBePush := func(other Point) bool {
		isEarlierWrite := other.PointKind == AtWrite && other.ID < p.ID
		return isEarlierWrite && other.To != p.To && !other.consumesMessage()
	}
	followsPush := slices.ContainsFunc(p.ownChanges(pl.Points), mayBePush)
	movesMessage := p.Handling != "" || p.PushesTo != "" || p.Pops
	return p.role.commitsAfterPush || followsPush && !movesMessage
}

func (p Point) consumesMessage() bool { return p.TakesJob() || p.Handling == history.Acknowledges }

// precedesReply reports whether the write at p can't come after the response to a request or webhook that caused it. It
// is the negation of mayFollowReply.
func precedesReply(pl *Plan, p Point) bool { return !mayFollowReply(pl, p) }

// Predicates for Fault.covered. Each names the row that finds the same bugs.

// getsRace selects the points at which race-two-workers shows that a claim is not atomic.
func getsRace(pl *Plan, p Point) bool { return !p.Routine && hasSecondJob(pl, p) && mayBeStale(pl, p) }

// claimsByWrite selects the jobs that get race-after-claim-one-worker.
func claimsByWrite(pl *Plan, _ Point) bool {
	return slices.ContainsFunc(pl.Points, func(p Point) bool { return p.role.takesJob })
}

// Predicates for Fault.likely. If one is false, the fault is injected at that point only with --all.

// differsFromKillBefore reports whether a crash just before p may leave a different state than a crash right after the
// worker's previous write or call, which is tested anyway.
func differsFromKillBefore(pl *Plan, p Point) bool {
	isFile := func(e history.Effect) bool { return e.Kind == history.FileEffect }
	return !p.past.endsWithCommit || p.followsArrival() || slices.ContainsFunc(pl.Baseline().Effects, isFile)
}

// followsUnheldWrite selects the write after one that no breakpoint can hold, as in SQLite on the real clock.
func followsUnheldWrite(_ *Plan, p Point) bool { return p.past.endsUnheld }

func followsRead(_ *Plan, p Point) bool { return p.past.hasFreshRead }

func followsReadOrCalls(_ *Plan, p Point) bool { return p.past.hasFreshRead || p.IsCall() }

// mayBeStale selects a point at which the worker may act on data that concurrent work has invalidated: after a read, or
// before COMMIT, since any statement of the transaction may have read.
//
// An autocommit write of a result qualifies too, because its value may come from memory or from a RETURNING clause.
func mayBeStale(pl *Plan, p Point) bool {
	return p.past.hasFreshRead || isCommit(p) || p.PointKind == AtWrite && writesResult(pl, p)
}

func exitsByItself(pl *Plan, p Point) bool { return pl.exitsByItself(p.WorkerID) }

// isLastWrite selects the last write of each transaction, where an error rolls back the most work.
func isLastWrite(_ *Plan, p Point) bool { return p.role.lastWrite }

// isLastInTransaction reports whether p is the last write before a COMMIT. Unlike isLastWrite, it excludes autocommit
// statements, which the outage fault already covers.
func isLastInTransaction(_ *Plan, p Point) bool {
	return p.role.lastWrite && p.PointKind == inTransaction
}

// leavesPartialState reports whether killing the --job command at p may leave the job half done. It is false at a
// COMMIT that follows an enqueue, because the rows roll back, unless a worker might call a service anyway.
func leavesPartialState(pl *Plan, p Point) bool {
	return !p.role.commitsAfterPush || pl.Baseline().Any(IsServiceChange)
}

func writesResult(_ *Plan, p Point) bool { return p.priority.ownSeverity < classify.Unknown }

func movesMoney(pl *Plan, p Point) bool { return pl.model().OfGroup(p.Event) == classify.Money }

// isLastWriteOrOfResult reports whether p is a transaction's last write, or writes significant data. An error that
// rolls back only one statement matters most there: if a program ignores a failed debit, the rest of the transaction
// commits without it.
func isLastWriteOrOfResult(pl *Plan, p Point) bool { return p.role.lastWrite || writesResult(pl, p) }

// mayDecideResult reports whether an error at the read p could change the job's outcome. That is true of the first read
// of each table, every read of significant data, and each distinct query that precedes a significant change. For
// example, a shop reads a customer's card and then the discount from the same table. No job writes that table, but an
// error at the second read can still change the price.
func mayDecideResult(pl *Plan, p Point) bool {
	if !p.role.readsAgain || pl.model().OfGroup(p.To+"."+p.Object) < classify.Unknown {
		return true
	}
	shape := p.Shape()
	isSameQuery := func(other Point) bool {
		return other.ID < p.ID && other.isInSameWork(p) && other.Command == p.Command && other.Shape() == shape
	}
	return p.priority.severity < classify.Unknown && !slices.ContainsFunc(pl.reads, isSameQuery)
}

// isOnlyErrorOrUserJob reports whether a connection reset before the commit at p is worth injecting by default. It is
// false only for an SQL database in a job that Stripe initiates: such jobs get one error per commit, and there it is a
// deadlock.
func isOnlyErrorOrUserJob(pl *Plan, p Point) bool {
	return !pl.Job.IsStripeJob() || p.store == nil || !p.store.SQL
}

func isCommit(p Point) bool { return p.Has(history.CommitName) }

func (pl *Plan) exitsByItself(worker history.WorkerID) bool {
	hasSucceeded := func(w history.Worker) bool { return w.WorkerID == worker && w.Succeeded() }
	return slices.ContainsFunc(pl.Baseline().Workers, hasSucceeded)
}

// hasTwoJobs reports whether the run with two jobs has more effects than the baseline.
func (pl *Plan) hasTwoJobs() bool {
	count := func(h history.History) (effects int) {
		for _, e := range h.Effects {
			if e.Kind != history.MessageEffect { // even a duplicate job has its own messages
				effects++
			}
		}
		return effects
	}
	return pl.ranTwoJobs() && count(pl.Calibration.Two) > count(pl.Baseline())
}

// jobPoint returns the injection point for the fault in which two submitted jobs commit in reverse order. ok is true if
// jobs are submitted in transactions, and two jobs leave more data than one. The point's occurrence number is that of
// the --job command's last COMMIT.
func (pl *Plan) jobPoint() (p Point, ok bool) {
	p = pl.wholeJobPoint(atJob)
	commits := 0
	for _, op := range pl.Baseline().Operations {
		if op.Worker == JobProgram && op.Has(history.CommitName) && IsChange(op) {
			if commits++; !op.Observed {
				p.nth = commits
			}
		}
	}
	target, _ := pl.Loaded().StoreOf(text(pl.Job.Database))
	isOnlySQL := pl.Job.Command == "" && pl.Job.HasSQL()
	byStatement := isOnlySQL && !target.Kind.Embedded // SQLite allows only one writer at a time
	byCommand := p.nth > 0 && !pl.Job.HasSQL() && !pl.Job.Requests
	hasTransaction := byStatement || byCommand
	if !hasTransaction || pl.Job.HasPredecessor() || !pl.ranTwoJobs() {
		return p, false
	}
	return p, len(compare.Entities(pl.Calibration.Two)) > len(compare.Entities(pl.Baseline()))
}

// wholeJobPoint returns a point that stands for the whole job, with a placeholder operation.
func (pl *Plan) wholeJobPoint(at pointKind) Point {
	worker := NameOf(pl.Job.Workers[0])
	op := &history.Operation{WorkerID: history.WorkerID{Worker: worker}}
	return Point{Operation: op, PointKind: at, Provenance: Provenance{Origin: worker}}
}
