package plan

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
)

// This file estimates what a fault at each injection point puts at risk, using the heuristic of package classify.

// declared is the severity of data that the user marked as significant in system.yaml, with the role `result` or an
// invariant. It outranks every heuristic.
const declared = classify.Money - 1

// fieldWrite is a change to one field of a row or key. For an insert or a delete, field is compare.Whole.
type fieldWrite struct {
	record       *compare.Entity
	field, value string
	isDelete     bool
}

// indexWrites maps the ID of each baseline commit, and of each of its statements, to what the transaction changed.
func (pl *Plan) indexWrites() map[int][]fieldWrite {
	index, state := map[int][]fieldWrite{}, pl.model().BaselineState
	for _, f := range state.All {
		for i := range f.States {
			commit := state.CommitOf(f, i)
			if commit.Operation == nil || i == 0 && !f.Added {
				continue
			}
			writes := writesOf(f, i)
			for _, op := range append(slices.Clip(commit.Statements), commit.Operation) {
				index[op.ID] = append(index[op.ID], writes...)
			}
		}
	}
	return index
}

// writesOf returns the changes that lead to f.States[state].
func writesOf(f *compare.Entity, state int) (writes []fieldWrite) {
	if state == 0 || f.States[state] == nil {
		return []fieldWrite{{record: f, field: compare.Whole, isDelete: state > 0}}
	}
	for _, field := range f.Fields() {
		if value := f.States[state][field]; value != f.States[state-1][field] {
			writes = append(writes, fieldWrite{record: f, field: field, value: value})
		}
	}
	return writes
}

// ownWrites returns what p changes: the whole transaction for a commit, and its own tables for a statement in one.
func (pl *Plan) ownWrites(p Point) []fieldWrite {
	return items.Filter(pl.written()[p.ID], func(w fieldWrite) bool {
		isNamed := slices.Contains(resourcesOf(p.Operation), resource{w.record.Place, w.record.Table()})
		return p.PointKind != planner.InTransaction || isNamed
	})
}

// withDeclarations returns the severity of the data that the operation at p changes. Unlike severityOf, it returns the
// highest severity if the user gave that data the role `result`, or an invariant reads it.
func (pl *Plan) withDeclarations(p Point) classify.Severity {
	matters := func(place, object string, names ...string) bool {
		readsIt := func(i history.Invariant) bool {
			return i.Place == place && slices.ContainsFunc(pl.Calibration.NamesFor(object), i.Mentions)
		}
		return pl.Calibration.Known.Declared.Of(place, names...) == compare.Result ||
			slices.ContainsFunc(pl.Baseline().Invariants, readsIt)
	}
	isDeclared := func(w fieldWrite) bool {
		f := w.record
		return matters(f.Place, f.Object, append(f.Names(w.field), f.Names(compare.Whole)...)...)
	}
	if p.IsCall() && matters(p.To, p.Event, p.Event) || slices.ContainsFunc(pl.ownWrites(p), isDeclared) {
		return declared
	}
	return pl.severityOf(p)
}

// severityOf returns the severity of the data that the operation at p itself changes.
func (pl *Plan) severityOf(p Point) classify.Severity {
	model := pl.model()
	switch {
	case p.PointKind&(planner.AtBuyer|planner.AtWebhooks|planner.AtSubscription) != 0, p.IsCall() && movesMoney(pl, p):
		return classify.Money
	case p.IsCall():
		return classify.External
	case p.Kind != history.Query || p.IsRead():
		return classify.Unknown
	}
	worst := classify.Unknown
	getsJob := p.Role.TakesJob || p.endsPolling
	movesMessage := p.Handling != "" || p.PushesTo != ""
	if getsJob || movesMessage || p.LocksFor > 0 {
		worst = classify.Result // a fault here can lose or duplicate the job itself
	}
	for _, key := range pl.keysWrittenBy(p.Operation) {
		if model.OfGroup(key.Group) < classify.Unknown {
			worst = classify.Result
		}
	}
	for _, name := range append(pl.tablesWrittenBy(p.Operation), history.WithoutIDs(p.Item)) {
		if group := p.To + "." + name; model.OfGroup(group) < classify.Unknown || model.IsJobSource(group) {
			worst = classify.Result
		}
	}
	for _, w := range pl.ownWrites(p) {
		if model.Of(w.record, w.field).IsStoredMoney {
			return classify.Money
		}
	}
	return worst
}

// weigh sets the severity of each point, and propagates it to the surrounding points.
//
// Suppose that a worker claims a job, charges a card, and books the payment in a transaction. Money is at risk from the
// claim to the COMMIT, so all those points, and the reads before them, get the severity of the charge. In a request
// handler the risk extends to the response, because an error at the last write makes the buyer pay again.
func weigh(points []Point, severityOf func(Point) classify.Severity) {
	for i, p := range points {
		points[i].priority.ownSeverity = severityOf(p)
		points[i].priority.severity = points[i].priority.ownSeverity
	}
	for i, p := range points {
		if p.IsCall() {
			spread(points, i, -1)
		}
		if p.IsCall() || p.PointKind == planner.InTransaction {
			spread(points, i, +1)
		}
	}
	for i, p := range points {
		for _, other := range points {
			if p.leadsTo(other) {
				points[i].priority.severity = min(points[i].priority.severity, other.priority.severity)
			}
		}
	}
}

// spread propagates the severity of points[from] backward (-1) or forward (+1), up to the nearest committed write.
func spread(points []Point, from, direction int) {
	p := points[from]
	for at := from + direction; at >= 0 && at < len(points); at += direction {
		other := &points[at]
		isAtOtherStore := !p.IsCall() && other.To != p.To
		if !other.isInSameWork(p) || other.IsRead() || isAtOtherStore {
			continue
		}
		other.priority.severity = min(other.priority.severity, p.priority.ownSeverity)
		followsCall := p.IsCall() && direction > 0
		failsRequest := followsCall && p.InRequest && other.InRequest
		if other.PointKind == planner.AtWrite && !failsRequest {
			return
		}
	}
}

// leadsTo reports whether p inherits the severity of other. A request inherits from the points that it causes, a read
// from the changes that follow it, and a whole-job point from all points.
func (p Point) leadsTo(other Point) bool {
	switch {
	case p.IsRead():
		return other.isInSameWork(p) && !other.IsRead() && other.ID > p.ID
	case p.PointKind == planner.AtRequest:
		return other.ClientRequest == p.ClientRequest
	}
	return slices.Contains([]planner.PointKind{planner.AtSender, planner.AtJob, planner.AtQueue}, p.PointKind)
}

func (p Point) isInSameWork(other Point) bool {
	hasSameCause := p.ClientRequest == other.ClientRequest && p.Routine == other.Routine
	return p.IsOperation() && p.WorkerID == other.WorkerID && hasSameCause
}

// weighedAs returns a copy of p with the severities that the plan has computed for the same operation. They default to
// classify.Result.
func (pl *Plan) weighedAs(p Point) Point {
	p.priority.severity, p.priority.ownSeverity = classify.Result, classify.Result // default for Plan.later
	isSame := func(other Point) bool { return other.ID == p.ID && other.IsOperation() }
	if at := slices.IndexFunc(pl.weighed(), isSame); at >= 0 {
		known := pl.weighed()[at].priority
		p.priority.severity, p.priority.ownSeverity = known.severity, known.ownSeverity
	}
	return p
}
