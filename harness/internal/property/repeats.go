package property

import (
	"math"
	"net/http"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
)

// This file computes the column `repeats` of the table `fault`. A program that makes a call and then records it can't
// know whether the call was made if either is lost, and must make it again. A kind that is in none of these lists, such
// as a rejected call, a duplicate request or a second worker, loses neither, and so excuses no duplicate.
var (
	// These lose the reply or the write at which they are injected, and can't affect a later call.
	losesOnce = []string{
		faultkind.ConnectionReset, faultkind.Deadlock, faultkind.ErrorAfter, faultkind.Killed, faultkind.LockTimeout,
		faultkind.LostReply, faultkind.ReadFails, faultkind.ServiceOutage, faultkind.Slow, faultkind.StoredError,
		faultkind.Timeout, faultkind.HTMLReply, faultkind.TruncatedStream,
	}
	// After these, a program may still make its call, and only then be stopped or find its work taken over.
	losesLater = []string{
		faultkind.BrokerRestart, faultkind.ClientDisconnect, faultkind.Deployment, faultkind.IdleClosed, faultkind.Pause,
		faultkind.Rebalance, faultkind.RetriesRunOut, faultkind.SlowCallee, faultkind.SlowRequest, faultkind.KeysLost,
	}
	// During these, each attempt makes the call, and fails at the write.
	refusesWrites = []string{faultkind.Outage, faultkind.ReadOnly}
)

// repeatsAfter returns how often a correct program may repeat a call without an idempotency key in the run h, which has
// a fault of some kind.
func repeatsAfter(kind string, h history.History) float64 {
	// Whatever its kind is, a hold loses the reply if the worker does not wait for it.
	losesReply := slices.Contains(losesOnce, kind) || slices.ContainsFunc(h.Steps, func(s history.Step) bool { return s.GivenUp })
	switch {
	case slices.Contains(refusesWrites, kind):
		return math.Inf(1)
	case slices.Contains(losesLater, kind), losesReply && hasCallInDoubt(h):
		return 1
	}
	return 0
}

// hasCallInDoubt reports whether a call with a side effect had been sent when the fault of h was injected.
func hasCallInDoubt(h history.History) bool {
	sequence := 0
	for _, s := range h.Steps {
		sequence = max(sequence, s.Event)
	}
	held, exists := h.HoldOf(sequence, sequence)
	if !exists {
		return true
	}
	// Another thread may make a call between the fault and the end of its process. The kill at the horizon is no crash.
	hasCrashed := h.Of(held.WorkerID).Any(func(op *history.Operation) bool {
		return op.Fault == "kill" || op.Kind == history.Exit && op.Verb != "exit 0" && op.Verb != "signal KILL"
	})
	return h.Any(func(op *history.Operation) bool {
		// A POST that changes nothing, such as a call to a language model, may still be billed.
		hasEffect := op.Call != nil && op.Call.Accepted && (op.MayChange() || op.Verb == http.MethodPost)
		return hasEffect && (op.Request.Sequence <= sequence || hasCrashed && op.WorkerID == held.WorkerID)
	})
}
