package diagnose

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
)

// Run is the input of [Diagnose]: a run with anomalies, and the fault-free runs to compare it with.
type Run struct {
	oracle.JudgedRun
	// Anomalies lists all anomalies of the run, not only the one being diagnosed.
	Anomalies []oracle.Anomaly
	*oracle.CalibrationData
	// Point is the injection point, as the ID of a baseline operation. It is 0 if the fault targets no operation.
	Point      int
	Heartbeats planner.Heartbeats
	// IsResult reports whether a column holds a result of the job, as opposed to bookkeeping. With compare.Whole, it
	// does so for any part of the table.
	IsResult func(group, column string) bool
	// Keyless names the calls whose service is known to have no idempotency keys. WithoutKey names the calls for which
	// system.yaml declares no key, although their service may support one.
	Keyless, WithoutKey []string
	// TimedOut is true if the program stopped waiting for a response that the fault withheld.
	TimedOut bool
}

// analysis contains a Run, the anomaly to explain, and the derived data that the patterns share.
type analysis struct {
	Run
	anomaly oracle.Anomaly
	// target is the operation that was faulted or held, or nil. step is the scenario step that acted on it, such as
	// kill or release.
	target *history.Operation
	step   history.Step
	// moment is the sequence number of the last event before the fault took effect.
	moment int
	// changes lists the durable changes of this run, and expected lists those of the baseline.
	changes, expected []*change
	// logs lists the changes of this run that only add to a log. They are not in changes.
	logs      []*change
	duplicate *duplicate // nil unless the anomaly is duplicated work
	loss      *loss      // nil unless work is missing after a crash or an error

	// These cache sideOf, shapeOf and readsOf. A framework makes thousands of queries in one run.
	sides  map[*history.Operation]side
	shapes map[*history.Operation]string
	reads  map[string][]*history.Operation
}

func newAnalysis(input Run, anomaly oracle.Anomaly) *analysis {
	r := &analysis{Run: input, anomaly: anomaly, sides: map[*history.Operation]side{},
		shapes: map[*history.Operation]string{}, reads: map[string][]*history.Operation{}}
	for _, s := range r.History.Steps {
		isLastHold := r.RunKind == oracle.Interleaving && s.Kind == "release"
		if s.Event != 0 && s.Kind != "breakpoint" && (r.target == nil || isLastHold) {
			r.step = s
			r.target = first(r.History.Operations, func(op *history.Operation) bool {
				return op.Request.Sequence == s.Event || op.Reply.Sequence == s.Event
			})
		}
	}
	if r.moment = r.step.Event; r.target != nil {
		r.findMoment()
	}
	r.History = r.withoutPolls(r.History)
	r.changes, r.logs = r.withoutLogs(r.changesOf(r.History))
	r.expected, _ = r.withoutLogs(r.changesOf(r.Baseline))
	if r.RunKind == oracle.Interleaving { // its baseline is only one of the valid orders
		return r
	}
	if r.duplicate = r.findDuplicate(); r.duplicate == nil {
		r.loss = r.findLoss()
	}
	return r
}

// withoutPolls returns h without the empty reads that the programs also make when they have no job.
func (r *analysis) withoutPolls(h history.History) history.History {
	polls := map[string]bool{}
	for _, op := range r.Restart.Operations {
		if op.Kind == history.Query && op.Reply.Idle {
			polls[op.Shape()] = true
		}
	}
	return h.Where(func(op *history.Operation) bool { return op == r.target || !op.Reply.Idle || !polls[op.Shape()] })
}

// withoutLogs separates the changes that only add to a log, such as an audit table. A log is no step of the job, so it
// must not decide which pattern matches.
func (r *analysis) withoutLogs(all []*change) (changes, logs []*change) {
	isLog := func(op *history.Operation) bool {
		usesIt := func(other *history.Operation) bool { // an insert that can conflict is a check
			isPlainInsert := other.Verb == "insert" && !other.Reply.Idle && other.Reply.ErrorCode == ""
			return other.Mentions(op.Object) && !isPlainInsert && other.Fault == ""
		}
		isInsert := op.Transactional && op.Verb == "insert" && len(op.Writes) == 1 && op.Object != r.anomaly.Table
		return isInsert && !r.IsResult(op.To+"."+op.Object, compare.Whole) && !r.Baseline.Any(usesIt) &&
			!r.History.Any(usesIt)
	}
	for _, c := range all {
		work := items.Without(c.statements, isLog)
		if len(work) < len(c.statements) && !slices.ContainsFunc(work, isNoCommit) {
			logs = append(logs, c)
			continue
		}
		c.statements = work
		changes = append(changes, c)
	}
	return changes, logs
}

func isNoCommit(op *history.Operation) bool { return !op.Has(history.CommitName) || len(op.Writes) > 0 }

// findMoment advances r.moment to the program's exit, if the fault terminated the program. So if a worker gets SIGTERM
// during a call and still commits the order before it exits, that write counts as preceding the fault.
//
// It also sets TimedOut if the program responded to its own client after the fault.
func (r *analysis) findMoment() {
	isExit := func(op *history.Operation) bool { return op.Kind == history.Exit }
	exit := first(r.History.Of(r.target.WorkerID).Operations, isExit)
	endsProgram := r.step.Kind == "kill" || r.step.Kind == "terminate" || r.step.Kind == "delay"
	if exit != nil && endsProgram {
		r.moment = exit.Reply.Sequence
	}
	r.TimedOut = r.TimedOut || r.openRequest() != nil // only fakes detect a client's timeout directly
}

// openRequest returns the request that the program was handling at the fault and responded to afterwards, or nil.
func (r *analysis) openRequest() *history.Operation {
	return last(r.History.Operations, func(op *history.Operation) bool {
		isOpen := op.ID < r.target.ID && op.Reply.Sequence > r.step.After
		return isOpen && r.isRequestToTarget(op)
	})
}

// isRequestToTarget reports whether op is a request or a webhook sent to the faulted program.
func (r *analysis) isRequestToTarget(op *history.Operation) bool {
	return op.Kind == history.PeerCall && op.To == r.programOf(r.target)
}

// change is a durable side effect: a successful call, a store command, or a whole transaction with its COMMIT.
type change struct {
	planner.Change
	statements []*history.Operation
	effects    []history.Effect
}

// changesOf returns the changes in h, in the order in which they became durable.
func (r *analysis) changesOf(h history.History) (all []*change) {
	shapes, effects, commits := map[int]string{}, map[int][]history.Effect{}, h.Commits()
	for _, each := range planner.ChangesOf(h, r.Heartbeats) {
		shapes[each.ID] = each.Shape
	}
	for _, op := range h.Calls(r.anomaly.Subject) { // even if the program also makes such calls while idle
		shapes[op.ID] = op.Shape()
	}
	for _, e := range h.Effects {
		if commit := commits.Of(e.Place, e.Transaction); commit.Operation != nil {
			e.Operation = commit.ID
		}
		effects[e.Operation] = append(effects[e.Operation], e)
	}
	open := map[string][]*history.Operation{}
	for _, e := range h.Replies() {
		session := sessionOf(e.Operation)
		if shapes[e.ID] != "" {
			open[session] = append(open[session], e.Operation)
		}
		if e.InTransaction || e.AwaitsSync {
			continue
		}
		isDoneCall := e.Call != nil && (e.Call.Accepted || e.Call.Replayed)
		if shapes[e.ID] != "" && (e.Kind == history.Query || isDoneCall) {
			made := planner.Change{Operation: e.Operation, Shape: shapes[e.ID]}
			all = append(all, &change{made, open[session], effects[e.ID]})
		}
		delete(open, session)
	}
	return all
}

func sessionOf(op *history.Operation) string {
	return fmt.Sprint(op.WorkerID, " ", op.To, " ", op.Session)
}

// statement returns the statement of c that writes table. It falls back to the first write, and then to the change's
// own operation. It returns nil if c is nil.
func (c *change) statement(table string) *history.Operation {
	if c == nil {
		return nil
	}
	return cmp.Or(first(c.statements, func(op *history.Operation) bool { return slices.Contains(op.Writes, table) }),
		first(c.statements, func(op *history.Operation) bool { return len(op.Writes) > 0 }), c.Operation)
}

// firstWrite returns the first statement of c that writes a table, or else the change's own operation. It returns nil
// if c is nil.
func (c *change) firstWrite() *history.Operation { return c.statement("") }

// writes reports whether a statement of c writes table.
func (c *change) writes(table string) bool { return slices.Contains(c.statement(table).Writes, table) }

func readsOrLocks(op *history.Operation) bool {
	return op.Access == history.Reads || op.Access == history.Locks
}

// affects reports whether c makes the call, or changes the rows or the column, that the anomaly is about.
func (c *change) affects(anomaly oracle.Anomaly) bool {
	if c.Call != nil {
		return c.Has(anomaly.Subject) && !c.Call.Replayed
	}
	group, _, _ := strings.Cut(anomaly.Subject, "[")
	column, _, _ := strings.Cut(anomaly.Field, ".")
	if len(c.effects) == 0 {
		publishesIt := c.Handling == history.Publishes && c.To+"."+c.Object == group
		return publishesIt || c.writes(anomaly.Table)
	}
	return slices.ContainsFunc(c.effects, func(e history.Effect) bool {
		switch {
		case oracle.GroupOf(e) != group:
			return false
		case e.Kind == history.KeyEffect:
			return true
		case column == "":
			return e.Before == nil
		}
		return changesColumn(e, column)
	})
}

func changesColumn(e history.Effect, column string) bool {
	return valueIn(e.Before, column) != valueIn(e.After, column)
}

// changedColumns returns the sorted names of the columns that an effect changes. A key with a single value has one.
func changedColumns(e history.Effect) []string {
	row, isRow := e.After.(map[string]any)
	if !isRow {
		return []string{compare.ValueField}
	}
	return items.Filter(slices.Sorted(maps.Keys(row)), func(column string) bool { return changesColumn(e, column) })
}

func isSameRow(a, b history.Effect) bool {
	return a.Kind == history.RowEffect && a.Place == b.Place && a.Object == b.Object && a.ID == b.ID
}

// valueIn formats one column of a row, or the whole value of a key in a key-value store.
func valueIn(row any, column string) string {
	if fields, isRow := row.(map[string]any); isRow {
		return fmt.Sprint(fields[column])
	}
	return fmt.Sprint(row)
}

// affecting returns the changes that affect the anomaly's call, rows or column.
func (r *analysis) affecting(changes []*change) []*change {
	return items.Filter(changes, func(c *change) bool { return c.affects(r.anomaly) })
}

// lastAffecting returns the run's last statement or call that affected the subject of the anomaly, or nil.
func (r *analysis) lastAffecting() *history.Operation {
	return last(r.changes, func(c *change) bool { return c.affects(r.anomaly) }).statement(r.anomaly.Table)
}

// isExpected reports whether the baseline makes the same call or write as c, ignoring values such as ids.
func (r *analysis) isExpected(c *change) bool { return slices.ContainsFunc(r.expected, c.hasShapeOf) }

// isSender reports whether op comes from the program that submits the job.
func (r *analysis) isSender(op *history.Operation) bool {
	return slices.Contains(r.Senders, r.programOf(op))
}

func (r *analysis) programOf(op *history.Operation) string {
	for _, w := range r.History.Workers {
		if w.Worker == op.Worker {
			return w.Program
		}
	}
	return op.Worker
}

// wasHeld reports whether the fault only delayed its target operation.
func (r *analysis) wasHeld() bool {
	return r.target != nil && (r.step.Kind == "release" || r.step.Kind == "stop")
}

// gotError reports whether the program survived the fault and saw the target operation fail.
func (r *analysis) gotError() bool {
	hasTimedOut := r.step.Kind == "blackhole" && r.TimedOut
	hasFailed := r.step.Kind == "fail" || r.step.Kind == "sever" || hasTimedOut
	return r.target != nil && hasFailed
}

// wasDone reports whether the server had executed the target operation, so that the fault only affected the reply.
func (r *analysis) wasDone() bool { return r.target != nil && r.step.Event == r.target.Reply.Sequence }

// precedesFault reports whether c was durable before the fault took effect.
func (r *analysis) precedesFault(c *change) bool { return c.Reply.Sequence <= r.moment }

// isMadeBeforeFault reports whether the faulted worker itself completed c before the fault.
func (r *analysis) isMadeBeforeFault(c *change) bool {
	return c.WorkerID == r.target.WorkerID && r.precedesFault(c)
}

// remaining returns the baseline changes that the faulted program had yet to make at the injection point.
func (r *analysis) remaining() []*change {
	return items.Filter(r.expected, func(c *change) bool {
		isToCome := c.ID > r.Point || c.ID == r.Point && !r.wasDone()
		return r.target != nil && c.Worker == r.target.Worker && isToCome
	})
}

func succeeded(request *history.Operation) bool {
	return request.Status > 0 && request.EffectiveStatus() < http.StatusBadRequest
}

// readBefore returns the last read that op's worker made before op, of op's key or of one of the tables, or nil.
func (r *analysis) readBefore(op *history.Operation, tables ...string) *history.Operation {
	reads := items.Filter(r.History.Operations, func(read *history.Operation) bool {
		isEarlier := read.WorkerID == op.WorkerID && read.ID < op.ID
		if !isEarlier || read.Kind != history.Query || !readsOrLocks(read) {
			return false
		}
		hasSameItem := read.Item != "" && read.Item == op.Item
		return hasSameItem || slices.ContainsFunc(tables, read.Mentions)
	})
	// With a connection pool, the read may have used another connection.
	return cmp.Or(
		last(reads, func(read *history.Operation) bool { return read.Session == op.Session && op.Reply.InTransaction }),
		last(reads, func(*history.Operation) bool { return true }),
	)
}

// first returns the first item that matches, or nil.
func first[T any](all []*T, match func(*T) bool) *T {
	if at := slices.IndexFunc(all, match); at >= 0 {
		return all[at]
	}
	return nil
}

// last returns the last item that matches, or nil.
func last[T any](all []*T, match func(*T) bool) *T {
	for _, each := range slices.Backward(all) {
		if match(each) {
			return each
		}
	}
	return nil
}
