package story

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// This file builds the detailed timeline of a run: a line for each commit, call, read and failed statement, with its
// values, and with the keys by which two runs are compared.

// detail is the part of a Line that only a detailed timeline has.
type detail struct {
	// shape is equal for the lines that do the same, whoever does it, and whatever the IDs, numbers and times are. key also
	// has the checked numbers, and what a read got.
	shape, key string
	// changes has what the operation has committed.
	changes []change
	// isQuery marks an operation without an effect: a read, a lock, or a write that has failed or matched no row.
	isQuery bool
	// isChecked is true if a failed check reads or counts what the line is about.
	isChecked bool
	// request is the request or webhook whose handler has sent the operation. It is nil if that is unknown.
	request *history.Operation
	// Side is the letter of that request in a race.
	Side string

	// isNew is true if the baseline has fewer lines with this key than the run has up to here.
	isNew bool
	rank  rank
	// Repeats is the number of further lines that were folded into this one. Varies is true if their values differ.
	Repeats int
	Varies  bool
	// isChosen is true for the lines of an Explanation, of which Text omits none.
	isChosen bool
}

// isCheckedEffect reports whether the line is a change or an accepted call that a failed check reads.
func (l Line) isCheckedEffect() bool { return l.isChecked && l.Done != "" && !l.isReplay }

// isAction reports whether the line tells what a program or a client does, as opposed to a fault or a step.
func (l Line) isAction() bool { return l.key != "" }

// detailer builds the detailed timelines of a failure.
type detailer struct {
	Failure
	// columns has the tables and keys that either run changes, each with the columns that a story shows of them.
	columns map[string][]string
	// tables caches tablesOf by the shape of a query.
	tables map[string][]string
}

func newDetailer(f Failure) *detailer {
	t := &detailer{Failure: f, columns: map[string][]string{}, tables: map[string][]string{}}
	for _, h := range []*history.History{&f.Run, cmp.Or(f.Baseline, &history.History{})} {
		for _, e := range items.Filter(h.Effects, isOfStore) {
			c := changeOf(e, f.Reads)
			known := t.columns[e.Object]
			for _, column := range c.columns {
				isTelling := c.isUpdate() || stableValue(column.name, column.new) != generated
				if isTelling && !slices.Contains(known, column.name) {
					known = append(known, column.name)
				}
			}
			t.columns[e.Object] = known
		}
	}
	return t
}

// changesOfFunction precedes the name of an SQL function, in place of the tables that it may write.
const changesOfFunction = "the changes of "

// isOpaque reports whether no table of a transaction is known. It may not even have written one.
func (c writes) isOpaque() bool {
	return !slices.ContainsFunc(c.tables, func(table string) bool {
		return table != unknownTables && !strings.HasPrefix(table, changesOfFunction)
	})
}

// timeline returns the detailed lines of a run.
func (t *detailer) timeline(h history.History) []Line {
	h = h.WithKnownReads().Edit(func(op *history.Operation) {
		if callsFunction := op.Verb == "select" && op.MayChange() && op.Object != ""; callsFunction && op.Writes == nil {
			op.Writes = []string{changesOfFunction + op.Object + "()"}
		}
	})
	changes := changesOf(h, t.Reads)
	served := requestsServedBy(h)
	sides := sidesOf(h, served)
	b := newBuilder(h)
	b.isDetailed = true
	b.changes = changes
	b.abandoned = abandonedTransactions(h)
	lines := items.Filter(b.build(), func(l Line) bool { return !l.TimePasses && l.Step != "sql" })
	for i := range lines {
		l := &lines[i]
		if l.op == nil {
			continue
		}
		l.request = served[l.op.ID]
		l.Side = sides[l.op.ID]
		if l.Step != "" {
			continue
		}
		switch {
		case l.isQuery:
			t.describeQuery(l)
		case l.op.Kind == history.Query:
			l.describeChanges(changes[l.op.ID])
		default:
			t.describeExchange(l)
		}
	}
	putCommitsBeforeWaiters(lines, holdsOf(h))
	return append(lines, t.finalStates(h, changes[0], b.after+1)...)
}

// finalStates returns a line for each key, and each checked row, whose last change has no known operation. The log of a store
// does not always tell that, as with an expiry, or with a script that does not declare its keys.
func (t *detailer) finalStates(h history.History, unknown []change, after int) (lines []Line) {
	last := map[[3]string]history.Effect{}
	for _, e := range h.Effects {
		last[[3]string{e.Place, e.Object, e.ID}] = e
	}
	for _, c := range unknown {
		item := [3]string{c.Place, c.Object, c.ID}
		final := last[item]
		isKey := c.Kind == history.KeyEffect
		isRemainingKey := isKey && final.After != nil
		isWorthShowing := c.isChecked || isRemainingKey
		if final.Transaction != c.Transaction || !isWorthShowing || t.Baseline == nil {
			continue
		}
		delete(last, item)
		line := Line{What: "at an unknown moment: " + c.String(), op: &history.Operation{}, after: after}
		line.key = c.table()
		if c.isChecked {
			line.key = c.key()
		}
		if isKey {
			line.What = "in the end, " + shortIDs(c.Object) + ": " + valueText(final.After)
		}
		line.shape = history.WithoutIDs(line.key)
		line.isChecked = c.isChecked
		lines = append(lines, line)
	}
	return lines
}

// describeExchange completes the line of a call, a request, a response or an exit.
func (t *detailer) describeExchange(l *Line) {
	op := l.op
	subject := history.PathPattern(op.Object)
	if op.Webhook != nil {
		subject = op.Webhook.Type
	} else if op.Call != nil && op.Call.Name != "" {
		subject = op.Call.Name
	}
	// A request and its response both have the status, so that they differ together.
	l.shape = fmt.Sprintln(op.Server, op.Verb, subject, op.EffectiveStatus(), l.status, l.Done, l.Refused)
	l.key = l.shape
	if op.Call != nil {
		l.key += history.WithoutIDs(op.Call.Ref) + op.Call.Money().String()
	}
	l.isChecked = t.Counts(op)
	switch {
	case !op.IsInput() || op.Replied():
	case op.IsCut:
		l.What += ", which gets only a part of its response"
	default:
		l.What += ", which gets no response"
	}
}

// tablesOf returns the changed tables and keys that a query uses, sorted.
func (t *detailer) tablesOf(l *Line) []string {
	if !l.op.Transactional {
		return []string{cmp.Or(l.op.Item, l.op.Object)}
	}
	tables, isCached := t.tables[l.shape]
	if !isCached {
		tables = items.Filter(slices.Sorted(maps.Keys(t.columns)), func(table string) bool {
			return l.op.Object == table || l.op.Mentions(table[strings.LastIndex(table, ".")+1:])
		})
		t.tables[l.shape] = tables
	}
	return tables
}

// abandonedTransactions returns the IDs of the statements that begin a transaction whose session then stays idle for as
// long as a client waits. Such a worker may wait for another connection of its pool.
func abandonedTransactions(h history.History) map[int]bool {
	abandoned := map[int]bool{}
	next := map[session]time.Duration{}
	exits := map[history.WorkerID]time.Duration{}
	for _, op := range slices.Backward(h.Operations) {
		own := session{op.WorkerID, op.Session}
		if op.Kind == history.Exit {
			exits[op.WorkerID] = op.Reply.Time
		} else if op.Kind == history.Query {
			idle := cmp.Or(next[own], exits[op.WorkerID]) - op.Request.Time
			abandoned[op.ID] = op.Access == history.Begins && idle >= history.ClientTimeout-time.Second
			next[own] = op.Request.Time
		}
	}
	return abandoned
}
