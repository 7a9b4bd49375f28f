package plan

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file defines the predicates of the fault table. If one is false, the fault is impossible at that point. Those
// for requests and payments are in requests.go and payments.go.

func speaksHTTP(_ *Plan, p Point) bool { return p.To != scenario.MailName && !p.Opaque }

// takesErrors reports whether an error response should be injected at p. It is false for gRPC calls between the user's
// programs, where a connection reset already yields UNAVAILABLE.
func takesErrors(_ *Plan, p Point) bool { return !p.Opaque }

func keepsErrors(pl *Plan, p Point) bool {
	call, _ := pl.scenario.System.Call(p.Event)
	sendsKey := p.Call != nil && p.Call.Key != ""
	return sendsKey && call.Key != nil && call.Key.KeepsErrors
}

func isStartUp(_ *Plan, p Point) bool { return p.isStartUp }

func followsStartUp(_ *Plan, p Point) bool { return !p.isStartUp }

func isCalled(_ *Plan, p Point) bool { return p.isCalled() }

// allowsSecond reports whether starting a second worker at p is meaningful. It is false for writes in a request
// handler, because a second server never receives that request.
func allowsSecond(_ *Plan, p Point) bool { return !p.isServed() || p.isCall() }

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
func isClaim(_ *Plan, p Point) bool { return p.nextChange != nil && !p.isAwaited() }

func followsClaim(pl *Plan, p Point) bool { return p.Past.HasClaimed && isClaim(pl, p) }

// mayFreeze selects the writes that claim a job. If the claim is in SQLite, which gets no pause, it
// selects the next call.
func mayFreeze(pl *Plan, p Point) bool {
	if p.PointKind == atWrite {
		return isClaim(pl, p)
	}
	return p.Past.EndsWithObserved && followsClaim(pl, p)
}

// mayFreezeAtCall selects the calls after a claim that mayFreeze leaves out.
func mayFreezeAtCall(pl *Plan, p Point) bool { return followsClaim(pl, p) && !mayFreeze(pl, p) }

// mayFollowCheck selects the points after a claim before which a worker may have checked its lease: a write that begins
// a transaction or is one, and a call after a read.
func mayFollowCheck(_ *Plan, p Point) bool {
	if !p.isInClaimedJob() {
		return false
	}
	if p.isCall() {
		return p.Past.HasFreshRead
	}
	if p.isCommit() {
		return false
	}
	return p.Past.EndsWithCommit || p.Past.HasFreshRead
}

func keepsRunning(pl *Plan, p Point) bool { return !pl.exitsByItself(p.WorkerID) }

// isStatement reports whether p is one of the job's store operations other than COMMIT.
func isStatement(p Point) bool { return p.Store != nil && !p.isCommit() }

func mayBeReadOnly(_ *Plan, p Point) bool { return isStatement(p) && p.Store.ReadOnly != "" }

func mayTimeOut(_ *Plan, p Point) bool { return isStatement(p) && p.Store.LockTimeout != "" }

func mayDeadlock(_ *Plan, p Point) bool {
	if !isStatement(p) || p.Store.Deadlock == "" {
		return false
	}
	return p.Store.SQL || p.PointKind == inTransaction // otherwise the server retries internally
}

// mayFollowPush selects a commit that follows the worker's write to another store, which may have enqueued a job.
// Unlike commitsAfterPush, it still holds if the transaction is removed, or the job is enqueued before it begins.
func mayFollowPush(pl *Plan, p Point) bool {
	mayBePush := func(other Point) bool {
		isEarlierWrite := other.PointKind == atWrite && other.ID < p.ID
		if !isEarlierWrite || !p.sharesWorkWith(&other) {
			return false
		}
		return other.To != p.To && !other.consumesMessage()
	}
	if p.CommitsAfterPush {
		return true
	}
	movesMessage := p.Handling != "" || p.PushesTo != "" || p.Pops
	return !movesMessage && slices.ContainsFunc(pl.Changes, mayBePush)
}

func (p Point) consumesMessage() bool { return p.TakesJob() || p.Handling == history.Acknowledges }

// precedesReply reports whether the write at p can't come after the response to a request or webhook that caused it. It
// is the negation of mayFollowReply.
func precedesReply(pl *Plan, p Point) bool { return !mayFollowReply(pl, p) }

// isCommit reports whether p is a COMMIT.
func (p Point) isCommit() bool { return p.Has(history.CommitName) }

// exitsByItself reports whether a worker exits successfully in the baseline, like a cron job.
func (pl *Plan) exitsByItself(worker history.WorkerID) bool {
	hasSucceeded := func(w history.Worker) bool { return w.WorkerID == worker && w.Succeeded() }
	return slices.ContainsFunc(pl.History.Workers, hasSucceeded)
}

// takesMoney selects a call that charges or authorizes a payment. If it is unknown what a call does, an amount
// suffices.
func takesMoney(pl *Plan, p Point) bool {
	call, _ := pl.scenario.System.Call(p.Event)
	if call.IsBuiltIn || call.Does != "" {
		return call.Does.TakesMoney()
	}
	return slices.ContainsFunc(pl.History.Effects, func(e history.Effect) bool {
		return e.Kind == history.CallEffect && e.Place+"."+e.Object == p.Event && pl.hasAmount(e)
	})
}

// hasAmount reports whether a call sends a number that is neither a count nor the ID of a row.
func (pl *Plan) hasAmount(call history.Effect) bool {
	fields := map[string]string{}
	history.Flatten(fields, "", call.After)
	for name, text := range fields {
		value, isNumber := history.Number(text)
		isItsID := func(e history.Effect) bool { return e.Kind == history.RowEffect && e.ID == text }
		if isNumber && !history.IsCount(name, math.Abs(value)) && !slices.ContainsFunc(pl.History.Effects, isItsID) {
			return true
		}
	}
	return false
}

// writtenWords returns the words that the user has written for the run: in the scenario, and in the jobs that it submits.
// Unlike a generated ID, each is the same in every run.
func (pl *Plan) writtenWords() []string {
	texts := slices.Clone(pl.scenario.Source)
	for _, each := range pl.steps {
		switch action := each.Action.(type) {
		case *step.SQL:
			texts = append(texts, action.Run)
		case *step.Run:
			program, _ := yaml.Get(pl.scenario.System.Programs, action.Program.Value)
			texts = append(texts, numberedWords(program, action)...)
		}
	}
	return history.WordsOf(strings.Join(texts, "\n"))
}

// numberedWords returns the words of a job's command that have its number, such as user1@example.com. The others can't tell
// two jobs apart, and may be the name of a secret, which stands for its value in a history.
func numberedWords(program scenario.Program, run *step.Run) []string {
	_, arguments := program.Arguments(run.Args)
	command := strings.Join(scenario.Names(program.Command).Values(), " ")
	numbered := history.WordsOf(strings.ReplaceAll(command, scenario.JobArgument, arguments["n"]))
	return items.Without(numbered, func(word string) bool { return slices.Contains(history.WordsOf(command), word) })
}

// rejectsOneCall adjusts p, so that the service rejects only its call. That takes a written word which no other call with
// that name contains. Without one, the service rejects them all.
func rejectsOneCall(pl *Plan, p Point) Point {
	written := pl.writtenWords()
	for _, word := range p.CallWords() {
		isShared := slices.ContainsFunc(pl.History.Calls(p.Event), func(other *history.Operation) bool {
			return other.ID != p.ID && slices.Contains(other.CallWords(), word)
		})
		isBetter := cmp.Or(len(word)-len(p.Params.Word), cmp.Compare(p.Params.Word, word)) > 0
		if slices.Contains(written, word) && !isShared && isBetter {
			p.Params.Word = word
		}
	}
	return p
}
