package plan

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
)

// footprint is the read set and write set of a job, or of a part of one. Two jobs conflict if one writes a resource
// that the other reads or writes.
type footprint struct {
	writes     map[resource]bool
	operations []*history.Operation
	of         *Plan
}

// resource identifies a table or key in a store, or an object at a service.
type resource struct{ server, name string }

// resourcesOf returns the resources that an operation names. Queues are excluded, because they only transport work.
func resourcesOf(op *history.Operation) (resources []resource) {
	switch {
	case op.Call != nil:
		for _, word := range append(history.WordsOf(op.Object), op.Call.Ref) {
			if op.Story == "" && planner.PathPattern(word) != word {
				resources = append(resources, resource{op.To, word})
			}
		}
	case op.Kind != history.Query || usesQueue(op):
	case len(op.Writes) > 0:
		for _, table := range op.Writes {
			resources = append(resources, resource{op.To, strings.TrimPrefix(table, "public.")})
		}
	case op.Item != "":
		resources = append(resources, resource{op.To, history.WithoutIDs(op.Item)})
	case op.Object != "":
		resources = append(resources, resource{op.To, op.Object})
	}
	return resources
}

// usesQueue reports whether an operation pushes to a queue, waits on one, or handles a broker message.
func usesQueue(op *history.Operation) bool {
	takes := op.Pops || op.Blocking
	return takes || op.PushesTo != "" || op.Handling != ""
}

// footprintOf returns the tables, keys and service objects that the matching baseline operations read and write. It
// excludes polls and writes that also occur without the job.
func (pl *Plan) footprintOf(match func(*history.Operation) bool) footprint {
	f, anyway, commits := footprint{writes: map[resource]bool{}, of: pl}, map[string]bool{}, pl.commits()
	for _, op := range pl.Calibration.Restart.Operations {
		anyway[op.Shape()] = true
	}
	for _, op := range pl.Job.UnderTest(pl.Baseline()).Operations {
		isPoint := slices.ContainsFunc(pl.Points, func(p Point) bool { return p.ID == op.ID && !p.Routine })
		isBeforeJob := op.Reply.Sequence < pl.clientBegins(pl.Baseline())
		isPollOrChange := op.Reply.Idle || op.MayChange()
		isRoutine := !isPoint && isPollOrChange && anyway[op.Shape()]
		if isBeforeJob || isRoutine || !match(op) {
			continue
		}
		f.operations = append(f.operations, op)
		writes := op.MayChange() && (op.Call != nil || isKnownWrite(op))
		for _, each := range resourcesOf(op) {
			f.writes[each] = f.writes[each] || writes
		}
		if !usesQueue(op) {
			for _, key := range pl.keysWrittenBy(op) {
				f.writes[resource{key.Place, key.Table()}] = true
			}
		}
	}
	for _, e := range pl.Baseline().Effects { // a function or a trigger may write tables that no statement names
		if e.Kind == history.RowEffect && slices.Contains(f.operations, commits.Of(e.Place, e.Transaction).Operation) {
			f.writes[resource{e.Place, e.Object}] = true
		}
	}
	maps.DeleteFunc(f.writes, func(t resource, isWritten bool) bool {
		return !isWritten || pl.Calibration.Known.Of(t.server, t.name) == compare.Ignore
	})
	return f
}

func (f footprint) touches(t resource) bool {
	return f.writes[t] || slices.ContainsFunc(f.operations, f.of.touching(t))
}

// touching returns a predicate for the operations that access resource t, directly or through a view or function.
func (pl *Plan) touching(t resource) func(*history.Operation) bool {
	names := pl.Calibration.NamesFor(t.name)
	return func(op *history.Operation) bool {
		if op.To != t.server {
			return false
		}
		mentionsIt := op.Kind == history.Query && slices.ContainsFunc(names, op.Mentions)
		isIt := func(key *compare.Entity) bool { return key.Table() == t.name }
		return mentionsIt || slices.Contains(resourcesOf(op), t) || slices.ContainsFunc(pl.keysWrittenBy(op), isIt)
	}
}

// keysWrittenBy returns the baseline's key-value entries that a command may write. For example, `HSET wallet:7 cents
// 4900` writes wallet:#. EXEC and scripts need not name their keys, so they may write any key in the store.
func (pl *Plan) keysWrittenBy(op *history.Operation) (keys []*compare.Entity) {
	if op.Kind != history.Query || op.Transactional || !planner.IsChange(op) {
		return nil
	}
	mayWriteAny := op.Item == "" || op.Access == history.Unknown
	for _, f := range pl.model().BaselineState.All {
		isKeyOfStore := f.Kind == history.KeyEffect && f.Place == op.To
		if isKeyOfStore && (mayWriteAny || f.Table() == history.WithoutIDs(op.Item)) {
			keys = append(keys, f)
		}
	}
	return keys
}

// tablesWrittenBy returns the tables that a statement writes. Writes by a CTE, function or trigger may be missing from
// the SQL text. They are taken from the server's log, and attributed to the statement that commits.
func (pl *Plan) tablesWrittenBy(op *history.Operation) []string {
	tables := slices.Clone(op.Writes)
	for _, e := range pl.Baseline().Effects {
		if e.Kind == history.RowEffect && pl.commits().Of(e.Place, e.Transaction).Operation == op {
			tables = append(tables, e.Object)
		}
	}
	return tables
}

// sharedWith returns the resources on which two footprints conflict: one writes them, and the other accesses them.
func (f footprint) sharedWith(other footprint) (shared []resource) {
	for _, sides := range [][2]footprint{{f, other}, {other, f}} {
		for t := range sides[0].writes {
			if sides[1].touches(t) && !slices.Contains(shared, t) {
				shared = append(shared, t)
			}
		}
	}
	return shared
}

func everything(*history.Operation) bool { return true }

// Writes returns the names of the tables and keys that the baseline run writes. Names may repeat.
func (pl *Plan) Writes() (names []string) {
	for _, f := range entity.AllIn(pl.Baseline()) {
		names = append(names, f.Object)
	}
	return names
}

// holdsFor returns the points at which to hold the job while a concurrent job runs: each call, and each transaction's
// first write to a shared resource. If the transaction then reads a shared resource, its next such write or its COMMIT
// is included too, because the concurrent job may invalidate that read.
//
// For example, a transaction that inserts into the shared table seats, counts the seats and commits is held at the
// INSERT and at the COMMIT.
func (pl *Plan) holdsFor(shared []resource) (holds []Point) {
	if len(shared) == 0 {
		return nil
	}
	var uses []func(*history.Operation) bool
	for _, t := range shared {
		uses = append(uses, pl.touching(t))
	}
	isShared := func(op *history.Operation) bool {
		return slices.ContainsFunc(uses, func(isUse func(*history.Operation) bool) bool { return isUse(op) })
	}
	open := map[string]Point{} // the last hold in each session's open transaction
	for _, p := range slices.Concat(pl.Points, pl.later) {
		session := fmt.Sprint(p.WorkerID, p.To, p.Session)
		last, isOpen := open[session]
		hasRead := isOpen && pl.Baseline().Of(p.WorkerID).Any(func(op *history.Operation) bool {
			isBetween := op.Session == p.Session && last.ID < op.ID && op.ID < p.ID
			return isBetween && op.Access == history.Reads && isShared(op)
		})
		mayWrite := isShared(p.Operation) || mayCallFunction(p.Operation)
		isFirstOrAfterRead := !isOpen || hasRead
		switch {
		case !p.canInterleave():
			continue
		case p.IsCall():
			holds = append(holds, p)
			continue
		case p.IsCommit() && hasRead, !p.IsCommit() && mayWrite && isFirstOrAfterRead:
			holds, open[session] = append(holds, p), p
		}
		if !p.Reply.InTransaction {
			delete(open, session)
		}
	}
	return holds
}

// canInterleave reports whether p is a write or call of the job that a breakpoint can hold, other than the operation
// that dequeues the job.
func (p Point) canInterleave() bool {
	isChangeForJob := !p.Routine && !p.IsRead()
	return isChangeForJob && !p.Observed && !p.TakesJob()
}

// mayCallFunction reports whether a statement may write through a stored function, as `select pay(7)` does.
func mayCallFunction(op *history.Operation) bool {
	isSelectOrCall := op.Verb == "select" || op.Verb == "call"
	return op.Transactional && len(op.Writes) == 0 && isSelectOrCall
}
