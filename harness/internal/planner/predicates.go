package planner

import (
	"cmp"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// This file defines the predicates of the fault table. If one is false, the fault is impossible at that point. Those
// for requests and payments are in requests.go and payments.go.

func speaksHTTP(_ *Plan, p Point) bool { return p.To != scenario.MailName && !p.Opaque }

// takesErrors reports whether an error response should be injected at p. It is false for gRPC calls between the user's
// programs, where a connection reset already yields UNAVAILABLE.
func takesErrors(_ *Plan, p Point) bool { return !p.Opaque }

func keepsErrors(pl *Plan, p Point) bool {
	call, _ := pl.Loaded().Call(p.Event)
	sendsKey := p.Call != nil && p.Call.Key != ""
	return sendsKey && call.Key != nil && call.Key.KeepsErrors
}

func isCalled(_ *Plan, p Point) bool { return p.IsCalled() }

// allowsSecond reports whether starting a second worker at p is meaningful. It is false for writes in a request
// handler, because a second server never receives that request.
func allowsSecond(_ *Plan, p Point) bool { return !p.IsServed() || p.IsCall() }

// hasMessage selects a write made while processing a broker message that could be redelivered to another worker.
func hasMessage(pl *Plan, p Point) bool {
	return p.Past.Received != nil && p.Handling == "" && isClaim(pl, p)
}

func mayLosePartition(_ *Plan, p Point) bool {
	return p.Past.Received != nil && p.Past.Received.Store.Rebalances && p.Handling == ""
}

func isBatch(_ *Plan, p Point) bool { return p.IsBatch }

func mayBeForgotten(_ *Plan, p Point) bool {
	return p.Handling == history.Receives && p.Store.LosesTransient
}

func isAcknowledgement(_ *Plan, p Point) bool { return p.Handling == history.Acknowledges }

// isClaim selects a point after which a second worker could take the job over.
func isClaim(_ *Plan, p Point) bool { return p.Future.TakeoverEvent != "" && !p.IsAwaited() }

func followsClaim(pl *Plan, p Point) bool { return p.Past.HasClaimed && isClaim(pl, p) }

// mayFreeze selects the writes that claim a job. If the claim is in SQLite, which gets no pause, it
// selects the next call.
func mayFreeze(pl *Plan, p Point) bool {
	if p.PointKind == AtWrite {
		return isClaim(pl, p)
	}
	return p.Past.EndsWithObserved && followsClaim(pl, p)
}

// mayFreezeAtCall selects the calls after a claim that mayFreeze leaves out.
func mayFreezeAtCall(pl *Plan, p Point) bool { return followsClaim(pl, p) && !mayFreeze(pl, p) }

// mayFollowCheck selects the points after a claim before which a worker may have checked its lease: a write that begins
// a transaction or is one, and a call after a read.
func mayFollowCheck(_ *Plan, p Point) bool {
	if !p.Past.HasClaimed || p.IsAwaited() || p.Routine {
		return false
	}
	if p.IsCall() {
		return p.Past.HasFreshRead
	}
	return !p.IsCommit() && (p.Past.EndsWithCommit || p.Past.HasFreshRead)
}

// takenOverAtItself adjusts the last write of a job, which another worker repeats when it takes the job over.
func takenOverAtItself(_ *Plan, p Point) Point {
	p.Future.TakeoverEvent = cmp.Or(p.Future.TakeoverEvent, p.Event)
	return p
}

func keepsRunning(pl *Plan, p Point) bool { return !pl.ExitsByItself(p.WorkerID) }

// isStatement reports whether p is one of the job's store operations other than COMMIT.
func isStatement(p Point) bool { return p.Store != nil && !p.IsCommit() && !p.Routine }

func mayBeReadOnly(_ *Plan, p Point) bool { return isStatement(p) && p.Store.ReadOnly != "" }

func mayTimeOut(_ *Plan, p Point) bool { return isStatement(p) && p.Store.LockTimeout != "" }

func mayDeadlock(_ *Plan, p Point) bool {
	if !isStatement(p) || p.Store.Deadlock == "" {
		return false
	}
	return p.Store.SQL || p.PointKind == InTransaction // otherwise the server retries internally
}

// mayFollowPush selects a commit that follows the worker's write to another store, which may have enqueued a job.
// Unlike commitsAfterPush, it still holds if the transaction is removed, or the job is enqueued before it begins.
func mayFollowPush(pl *Plan, p Point) bool {
	mayBePush := func(other Point) bool {
		isEarlierWrite := other.PointKind == AtWrite && other.ID < p.ID
		return p.sharesWorkWith(&other) && isEarlierWrite && other.To != p.To && !other.consumesMessage()
	}
	followsPush := slices.ContainsFunc(pl.Changes, mayBePush)
	movesMessage := p.Handling != "" || p.PushesTo != "" || p.Pops
	return p.Role.CommitsAfterPush || followsPush && !movesMessage
}

func (p Point) consumesMessage() bool { return p.TakesJob() || p.Handling == history.Acknowledges }

// precedesReply reports whether the write at p can't come after the response to a request or webhook that caused it. It
// is the negation of mayFollowReply.
func precedesReply(pl *Plan, p Point) bool { return !mayFollowReply(pl, p) }

// IsCommit reports whether p is a COMMIT.
func (p Point) IsCommit() bool { return p.Has(history.CommitName) }

// ExitsByItself reports whether a worker exits successfully in the baseline, like a cron job.
func (pl *Plan) ExitsByItself(worker history.WorkerID) bool {
	hasSucceeded := func(w history.Worker) bool { return w.WorkerID == worker && w.Succeeded() }
	return slices.ContainsFunc(pl.History.Workers, hasSucceeded)
}
