package diagnose

import (
	"cmp"
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
)

// race is a read that has missed a concurrent write, although its side then acted on it.
type race struct {
	read, write *history.Operation
	// sameRead is the same read by the writing side, or nil. act is the reading side's next write.
	sameRead, act *history.Operation
}

// overlaps reports whether a second worker, request or job was active while an operation in the middle of the job was
// held.
func (r *analysis) overlaps() bool {
	if r.RunKind == oracle.Interleaving {
		return r.target != nil
	}
	if !r.wasHeld() || r.isSender(r.target) || r.target.Handling == history.Acknowledges {
		return false
	}
	meanwhile := r.meanwhile()
	endsOrRetries := func(op *history.Operation) bool {
		return op.WorkerID == r.target.WorkerID && (op.Kind == history.Exit || op.Command == r.target.Command)
	}
	hasGivenUp := r.wasDone() && r.target.Call != nil && slices.ContainsFunc(meanwhile, endsOrRetries)
	return !hasGivenUp && slices.ContainsFunc(meanwhile, func(op *history.Operation) bool {
		isFurtherWorker := r.programOf(op) != op.Worker && !r.isSender(op)
		return r.programOf(op) == r.programOf(r.target) || isFurtherWorker || op.Kind == history.PeerCall
	})
}

// holdEnd returns the sequence number of the last event before r.target was released.
func (r *analysis) holdEnd() int {
	if at := slices.IndexFunc(r.History.Steps, func(s history.Step) bool { return s.Kind == "continue" }); at >= 0 {
		return r.History.Steps[at].After
	}
	return r.step.After
}

// isDuringHold reports whether op began while r.target was held.
func (r *analysis) isDuringHold(op *history.Operation) bool {
	begin := cmp.Or(op.Request.Sequence, op.Reply.Sequence)
	return begin > r.step.Event && begin <= r.holdEnd()
}

// meanwhile returns the operations that began while r.target was held.
func (r *analysis) meanwhile() []*history.Operation {
	return items.Filter(r.History.Operations, r.isDuringHold)
}

// side tells the two pieces of work in a race apart.
type side int

const (
	neither    side = iota
	held            // the attempt that was held
	concurrent      // the work that began during the hold
)

// sideOf returns the side of an operation. The concurrent work goes on after the hold if it had to wait for a lock.
func (r *analysis) sideOf(op *history.Operation) side {
	if _, isKnown := r.sides[op]; !isKnown {
		r.sides[op] = r.findSide(op)
	}
	return r.sides[op]
}

func (r *analysis) findSide(op *history.Operation) side {
	waitsInItsSession := func(other *history.Operation) bool {
		isBlocked := other.Kind == history.Query && !other.Blocking && other.Reply.Sequence > r.holdEnd()
		return isBlocked && other.ID < op.ID && r.isDuringHold(other) && sessionOf(other) == sessionOf(op)
	}
	takesHeldJob := func(other *history.Operation) bool {
		isBetween := other.Reply.Sequence > op.Reply.Sequence && other.ID <= r.target.ID
		return isBetween && other.WorkerID == op.WorkerID && other.TakesJob()
	}
	switch {
	case op.Kind != history.Query && op.Kind != history.ServiceCall:
		return neither
	case r.isDuringHold(op) || r.History.Any(waitsInItsSession):
		return concurrent
	case op.WorkerID == r.target.WorkerID && !r.History.Any(takesHeldJob):
		return held
	}
	return neither
}

// staleRead returns the read that most likely decided a race, or nil. A handler reads much that is irrelevant. So it
// prefers what both sides read alike, then the table with the anomaly, then an updated row, and then the last read.
func (r *analysis) staleRead() (best *race) {
	if !r.overlaps() {
		return nil
	}
	rank := func(each *race) []int {
		isIdentical := each.sameRead != nil && each.sameRead.Request.Text == each.read.Request.Text
		return []int{
			count(isIdentical), count(slices.Contains(each.write.Writes, r.anomaly.Table)),
			count(each.write.Verb != "insert"), count(!r.isDuringHold(each.read)), each.read.ID,
		}
	}
	for _, c := range items.Filter(r.changes, func(c *change) bool { return !r.precedesFault(c) }) {
		for _, write := range c.statements {
			for _, read := range r.readsOf(write) {
				each := r.raceOf(read, write, c)
				if each != nil && (best == nil || slices.Compare(rank(each), rank(best)) > 0) {
					best = each
				}
			}
		}
	}
	return best
}

func count(is bool) int {
	if is {
		return 1
	}
	return 0
}

// raceOf returns the race between a read and a write that the change commit contains, or nil if they don't race.
func (r *analysis) raceOf(read, write *history.Operation, commit *change) *race {
	if !read.Replied() || read.Reply.Sequence > commit.Reply.Sequence {
		return nil
	}
	reader, writer := r.sideOf(read), r.sideOf(write)
	if reader == writer || reader == neither || writer == neither {
		return nil
	}
	act := first(r.History.Operations, func(op *history.Operation) bool {
		// If the reader were done before the write began, the two would have run serially.
		isConcurrent := op.Reply.Sequence > write.Request.Sequence
		followsRead := op.WorkerID == read.WorkerID && op.ID > read.ID
		return followsRead && isConcurrent && op.MayChange() && r.sideOf(op) == reader
	})
	sameRead := last(r.History.Operations, func(op *history.Operation) bool {
		isAlike := op.ID < write.ID && op.Command == read.Command && op.Item == read.Item
		return isAlike && r.sideOf(op) == writer && r.shapeOf(op) == r.shapeOf(read)
	})
	// Within one kind of job, both sides make the check. Otherwise this is a consumer that misses a late commit.
	if act == nil || sameRead == nil && r.RunKind != oracle.Interleaving && r.duplicate == nil {
		return nil
	}
	return &race{read, write, sameRead, act}
}

// readsOf returns the reads of the table or key that write modifies.
func (r *analysis) readsOf(write *history.Operation) []*history.Operation {
	key := fmt.Sprint(write.To, write.Writes, write.Item)
	if _, isKnown := r.reads[key]; !isKnown {
		r.reads[key] = items.Filter(r.History.Operations, func(op *history.Operation) bool {
			if op.Kind != history.Query || op.To != write.To || !readsOrLocks(op) {
				return false
			}
			readsTable := func(table string) bool { return slices.ContainsFunc(r.NamesFor(table), op.Mentions) }
			return slices.ContainsFunc(write.Writes, readsTable) || write.Item != "" && op.Item == write.Item
		})
	}
	return r.reads[key]
}

func (r *analysis) shapeOf(op *history.Operation) string {
	if r.shapes[op] == "" {
		r.shapes[op] = op.Shape()
	}
	return r.shapes[op]
}
