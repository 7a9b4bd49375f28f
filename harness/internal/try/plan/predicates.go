package plan

import (
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/planner"
)

// This file defines the predicates of policy.go. Those for requests are in requests.go.

func mayBeInBatch(pl *Plan, p Point) bool {
	isWorkOnMessage := p.Past.Received != nil && p.Handling != history.Acknowledges && p.Handling != history.Receives
	return isWorkOnMessage && !pl.Job.Requests && hasSecondJob(pl, p)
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
	return !p.IsServed() && p.Origin != JobProgram && hasSecondJob(pl, p)
}

func mayRaceAfterTaking(pl *Plan, p Point) bool {
	return p.Role.TakesJob && p.Origin != JobProgram && hasSecondJob(pl, p)
}

func commitsAfterPush(_ *Plan, p Point) bool { return p.Role.CommitsAfterPush }

// getsRace selects the points at which race-two-workers shows that a claim is not atomic.
func getsRace(pl *Plan, p Point) bool { return !p.Routine && hasSecondJob(pl, p) && mayBeStale(pl, p) }

// claimsByWrite selects the jobs that get race-after-claim-one-worker.
func claimsByWrite(pl *Plan, _ Point) bool {
	return slices.ContainsFunc(pl.Points, func(p Point) bool { return p.Role.TakesJob })
}

// differsFromKillBefore reports whether a crash just before p may leave a different state than a crash right after the
// worker's previous write or call, which is tested anyway.
func differsFromKillBefore(pl *Plan, p Point) bool {
	isFile := func(e history.Effect) bool { return e.Kind == history.FileEffect }
	return !p.Past.EndsWithCommit || p.FollowsArrival() || slices.ContainsFunc(pl.Baseline().Effects, isFile)
}

// followsUnheldWrite selects the write after one that no breakpoint can hold, as in SQLite on the real clock.
func followsUnheldWrite(_ *Plan, p Point) bool { return p.Past.EndsUnheld }

func followsRead(_ *Plan, p Point) bool { return p.Past.HasFreshRead }

func followsReadOrCalls(_ *Plan, p Point) bool { return p.Past.HasFreshRead || p.IsCall() }

// mayBeStale selects a point at which the worker may act on data that concurrent work has invalidated: after a read, or
// before COMMIT, since any statement of the transaction may have read.
//
// An autocommit write of a result qualifies too, because its value may come from memory or from a RETURNING clause.
func mayBeStale(pl *Plan, p Point) bool {
	return p.Past.HasFreshRead || p.IsCommit() || p.PointKind == planner.AtWrite && writesResult(pl, p)
}

// isLastWrite selects the last write of each transaction, where an error rolls back the most work.
func isLastWrite(_ *Plan, p Point) bool { return p.Role.LastWrite }

// isLastInTransaction reports whether p is the last write before a COMMIT. Unlike isLastWrite, it excludes autocommit
// statements, which the outage fault already covers.
func isLastInTransaction(_ *Plan, p Point) bool {
	return p.Role.LastWrite && p.PointKind == planner.InTransaction
}

// leavesPartialState reports whether killing the --job command at p may leave the job half done. It is false at a
// COMMIT that follows an enqueue, because the rows roll back, unless a worker might call a service anyway.
func leavesPartialState(pl *Plan, p Point) bool {
	return !p.Role.CommitsAfterPush || pl.Baseline().Any(planner.IsServiceChange)
}

func writesResult(_ *Plan, p Point) bool { return p.priority.ownSeverity < classify.Unknown }

func movesMoney(pl *Plan, p Point) bool { return pl.model().OfGroup(p.Event) == classify.Money }

// isLastWriteOrOfResult reports whether p is a transaction's last write, or writes significant data. An error that
// rolls back only one statement matters most there: if a program ignores a failed debit, the rest of the transaction
// commits without it.
func isLastWriteOrOfResult(pl *Plan, p Point) bool { return p.Role.LastWrite || writesResult(pl, p) }

// mayDecideResult reports whether an error at the read p could change the job's outcome. That is true of the first read
// of each table, every read of significant data, and each distinct query that precedes a significant change. For
// example, a shop reads a customer's card and then the discount from the same table. No job writes that table, but an
// error at the second read can still change the price.
func mayDecideResult(pl *Plan, p Point) bool {
	if !p.readsAgain || pl.model().OfGroup(p.To+"."+p.Object) < classify.Unknown {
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
	return !pl.Job.IsStripeJob() || p.Store == nil || !p.Store.SQL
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
	p = pl.wholeJobPoint(planner.AtJob)
	commits := 0
	for _, op := range pl.Baseline().Operations {
		if op.Worker == JobProgram && op.Has(history.CommitName) && planner.IsChange(op) {
			if commits++; !op.Observed {
				p.Nth = commits
			}
		}
	}
	target, _ := pl.Loaded().StoreOf(text(pl.Job.Database))
	isOnlySQL := pl.Job.Command == "" && pl.Job.HasSQL()
	byStatement := isOnlySQL && !target.Kind.Embedded // SQLite allows only one writer at a time
	byCommand := p.Nth > 0 && !pl.Job.HasSQL() && !pl.Job.Requests
	hasTransaction := byStatement || byCommand
	if !hasTransaction || pl.Job.HasPredecessor() || !pl.ranTwoJobs() {
		return p, false
	}
	return p, len(entity.AllIn(pl.Calibration.Two)) > len(entity.AllIn(pl.Baseline()))
}

func mayMissConcurrentWrite(pl *Plan, p Point) bool { return mayBeStale(pl, p) || p.IsCall() }

// nextWebhookAfter returns the delivery that follows p, if p is work for an earlier one of the same service. That work
// may be in the handler, or in a task that runs right after it.
func (pl *Plan) nextWebhookAfter(p Point) *history.Operation {
	all := planner.Deliveries(planner.AfterPreparation(pl.Baseline()))
	next := slices.IndexFunc(all, func(d *history.Operation) bool { return d.ID > p.ID })
	if next < 1 || p.InRequest || p.Routine || all[next].Worker != all[next-1].Worker {
		return nil
	}
	followsSoon := p.InDelivery || p.Request.Time-all[next-1].Request.Time < planner.WebhookTime
	if !followsSoon || all[next].Request.Time-p.Request.Time > planner.MaxClientWait-planner.WebhookTime {
		return nil
	}
	return all[next]
}

func liesBetweenWebhooks(pl *Plan, p Point) bool { return pl.nextWebhookAfter(p) != nil }

// waitsForNextWebhook adjusts p, so that it is held until the next webhook has arrived.
func waitsForNextWebhook(pl *Plan, p Point) Point {
	p.nextWebhookIn = (pl.nextWebhookAfter(p).Request.Time - p.Request.Time).Truncate(time.Second)
	return p
}

func exitsByItself(pl *Plan, p Point) bool { return pl.ExitsByItself(p.WorkerID) }

// isLongRunning reports whether a second worker could take a job over, which it can't if each execution is a job.
func isLongRunning(pl *Plan, _ Point) bool { return !pl.Job.Once }

// hasOutcomeForSecond reports whether a run with a second worker can be judged. If each execution of the program counts
// as a job, that takes a fault-free run with two jobs.
func hasOutcomeForSecond(pl *Plan, _ Point) bool { return !pl.Job.Once || pl.ranTwoJobs() }

// takesMoney selects a call that charges or authorizes a payment. If it is unknown what a call does, an amount
// suffices.
func takesMoney(pl *Plan, p Point) bool {
	// A PUT or PATCH that the second job sends to the same URL only sets a value, such as a limit.
	same := pl.Calibration.Two.Where(func(op *history.Operation) bool { return op.Command == p.Command })
	setsValue := (p.Verb == http.MethodPut || p.Verb == http.MethodPatch) && len(same.Operations) > 1
	call, _ := pl.Loaded().Call(p.Event)
	mayCharge := !call.IsBuiltIn && call.Does == "" && !setsValue && pl.model().HasAmounts(p.Event)
	return mayCharge || slices.Contains(pl.Calibration.Known.Charging, p.Event)
}
