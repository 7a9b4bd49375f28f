package property

import (
	"math"
	"net/http"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
)

// This file computes the column `repeats` of the table `fault`: see faultkind.Loss.

// repeatsAfter returns how often a correct program may repeat a call without an idempotency key in the run h, which has
// a fault of some kind.
func repeatsAfter(kind string, h history.History) float64 {
	loss := faultkind.Of(kind).Loss
	// Whatever its kind is, a hold loses the reply if the worker does not wait for it.
	losesReply := loss == faultkind.LosesOnce || slices.ContainsFunc(h.Steps, func(s history.Step) bool { return s.GivenUp })
	switch {
	case loss == faultkind.RefusesWrites:
		return math.Inf(1)
	case loss == faultkind.LosesLater, losesReply && hasCallInDoubt(h):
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
		hasFailed := op.Kind == history.Exit && !op.IsCleanExit() && !op.IsKill()
		return hasFailed || op.Fault == "kill"
	})
	return h.Any(func(op *history.Operation) bool {
		// A POST that changes nothing, such as a call to a language model, may still be billed.
		hasEffect := op.Call != nil && op.Call.Accepted && (op.MayChange() || op.Verb == http.MethodPost)
		return hasEffect && (op.Request.Sequence <= sequence || hasCrashed && op.WorkerID == held.WorkerID)
	})
}
