package planner

import (
	"slices"
	"strings"

	"lostreply/harness/history"
)

// IsChange reports whether op completed successfully and may have modified data. A write that matched no row is not a
// change.
func IsChange(op *history.Operation) bool {
	if op.Kind == history.Exit || !op.Replied() {
		return false
	}
	return !op.Reply.Idle && !op.Reply.FailedOrAwaitsSync() && op.MayChange()
}

// IsServiceChange reports whether op is a service call that may have had a side effect.
func IsServiceChange(op *history.Operation) bool {
	return op.Kind == history.ServiceCall && IsChange(op)
}

// Change is an operation that may have modified data. Shape is the operation's text without values, and identifies the
// same change across runs. For a COMMIT, Shape covers the whole transaction.
type Change struct {
	*history.Operation
	Shape string
}

// ChangesOf returns the service calls and writes in h that may have modified data, in the order of their replies. It
// omits heartbeats, and the COMMIT of a transaction that contains only heartbeats.
func ChangesOf(h history.History, heartbeats Heartbeats) (changes []Change) {
	type transaction struct {
		shape string
		beats bool // the transaction contains a heartbeat
	}
	open := map[uint32]transaction{} // by session
	for _, e := range h.Replies() {
		earlier, shape := open[e.Session], e.Operation.Shape()
		if !e.InTransaction {
			delete(open, e.Session)
		}
		switch {
		case !IsChange(e.Operation) || e.Kind == history.PeerCall || e.RollsBack:
			continue
		case e.Has(history.CommitName):
			hasWork := earlier.shape != ""
			commitsOnlyHeartbeats := !hasWork && (earlier.beats || heartbeats.Has(e.Operation))
			if !commitsOnlyHeartbeats {
				changes = append(changes, Change{e.Operation, earlier.shape + shape})
			}
		case heartbeats.Has(e.Operation):
			earlier.beats = true
		default:
			changes, earlier.shape = append(changes, Change{e.Operation, shape}), earlier.shape+shape
		}
		if e.InTransaction {
			open[e.Session] = earlier
		}
	}
	return changes
}

// Heartbeats distinguishes periodic background writes and calls from those that the job causes. The zero value
// attributes everything to the job.
//
// The shape of an operation (its text without values) is not always enough. If one function charges both an order and
// an hourly rent, only a value such as the customer ID cus_P3k1 identifies the order's call.
type Heartbeats struct {
	// Shapes is the set of history.Operation.Shape values of the writes and calls in a run without a job.
	Shapes map[string]bool
	// JobValues lists the IDs and numbers that occur only with the job. An operation that contains one belongs to the
	// job, whatever its shape.
	JobValues []string `json:",omitempty"`
}

// Has reports whether op is periodic background work rather than part of the job.
func (b Heartbeats) Has(op *history.Operation) bool {
	if !b.Shapes[op.Shape()] {
		return false
	}
	isOfJob := func(word string) bool { return slices.Contains(b.JobValues, word) }
	return len(b.JobValues) == 0 || !slices.ContainsFunc(ValuesOf(op), isOfJob)
}

// ValuesOf returns the IDs and numbers in a request. It skips values shorter than three characters, which match by
// chance too often.
func ValuesOf(op *history.Operation) []string {
	text, _ := op.Request.Content()
	if op.Call != nil {
		text = strings.Join(append(op.CallWords(), op.Call.Key, op.Object), " ")
	}
	isNoValue := func(word string) bool { return len(word) < 3 || !history.HasDigit(word) }
	return slices.DeleteFunc(history.WordsOf(text), isNoValue)
}
