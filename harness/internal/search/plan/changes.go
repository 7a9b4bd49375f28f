package plan

import (
	"lostreply/harness/history"
)

// isChange reports whether op completed successfully and may have modified data. A write that matched no row is not a
// change.
func isChange(op *history.Operation) bool {
	if op.Kind == history.Exit || !op.Replied() {
		return false
	}
	return !op.Reply.Idle && !op.Reply.FailedOrAwaitsSync() && op.MayChange()
}

// isServiceChange reports whether op is a service call that may have had a side effect.
func isServiceChange(op *history.Operation) bool {
	return op.Kind == history.ServiceCall && isChange(op)
}

// Change is an operation that may have modified data. Shape is the operation's text without values, and identifies the
// same change across runs. For a COMMIT, Shape covers the whole transaction.
type Change struct {
	*history.Operation
	Shape string
}

// ChangesOf returns the service calls and writes in h that may have modified data, in the order of their replies.
func ChangesOf(h history.History) (changes []Change) {
	open := map[uint32]string{} // the shapes in each session's transaction
	for _, e := range h.Replies() {
		earlier, shape := open[e.Session], e.Operation.Shape()
		if !e.InTransaction {
			delete(open, e.Session)
		}
		switch {
		case !isChange(e.Operation) || e.Kind == history.PeerCall || e.RollsBack:
			continue
		case e.Has(history.CommitName):
			changes = append(changes, Change{e.Operation, earlier + shape})
		default:
			changes, earlier = append(changes, Change{e.Operation, shape}), earlier+shape
		}
		if e.InTransaction {
			open[e.Session] = earlier
		}
	}
	return changes
}
