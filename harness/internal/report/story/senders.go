package story

import (
	"maps"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// This file finds the operations behind a line of a story, whose source location can stand next to it.

// SendersOf returns the operations whose source location may be shown next to a line of a run's printed timeline.
// effects lists the data changes that the timeline shows.
func SendersOf(line Line, h history.History, effects []history.Effect) (senders []*history.Operation) {
	if line.Fault || len(line.Events) == 0 {
		return nil
	}
	own := h.Where(func(op *history.Operation) bool {
		return slices.Contains(line.Events, op.Request.Sequence) || slices.Contains(line.Events, op.Reply.Sequence)
	})
	if !line.Database {
		return own.Operations
	}
	for _, e := range effects {
		if line.Done != "" && own.Any(func(op *history.Operation) bool { return op.ID == e.Operation }) {
			return WritersOf(e, h)
		}
	}
	for _, op := range narrowed(own.Operations, func(op *history.Operation) bool { return op.Fault != "" }) {
		senders = append(senders, StatementsOf(op, h)...)
	}
	// The line only lists tables, alphabetically. Use the first write to the first table.
	senders = narrowed(senders, func(op *history.Operation) bool { return len(op.Writes) > 0 })
	slices.SortStableFunc(senders, func(a, b *history.Operation) int { return slices.Compare(a.Writes, b.Writes) })
	return senders[:min(1, len(senders))]
}

// StatementsOf returns the writes of the transaction if last is a COMMIT, and otherwise last itself.
func StatementsOf(last *history.Operation, h history.History) (writes []*history.Operation) {
	commits := last.Verb == history.CommitName || last.Has(history.CommitName)
	if !last.Transactional || len(last.Writes) > 0 || !commits {
		return []*history.Operation{last}
	}
	for _, op := range h.Operations {
		isSameSession := op.WorkerID == last.WorkerID && op.To == last.To && op.Session == last.Session
		switch {
		case op.ID >= last.ID || !isSameSession:
		case !op.Reply.InTransaction && !op.Reply.AwaitsSync:
			writes = nil
		case op.MayChange() && !op.Reply.Idle && op.Reply.ErrorCode == "":
			writes = append(writes, op)
		}
	}
	return narrowed(writes, func(op *history.Operation) bool { return len(op.Writes) > 0 })
}

// WritersOf returns the statements that may have caused e. e.Operation must be set.
func WritersOf(e history.Effect, h history.History) []*history.Operation {
	last := OperationWithID(e.Operation, h)
	writers := slices.DeleteFunc(StatementsOf(last, h), func(op *history.Operation) bool {
		return op != last && len(op.Writes) > 0 && !slices.Contains(op.Writes, e.Object)
	})
	writers = narrowed(writers, func(op *history.Operation) bool {
		switch op.Verb {
		case "delete":
			return e.After == nil
		case "update":
			return e.Before != nil && e.After != nil
		case "insert":
			return e.Before == nil || e.After != nil && updatesOnConflict(op)
		}
		return true
	})
	if columns, _ := e.After.(map[string]any); len(columns) > 0 && e.Before != nil {
		first := slices.Min(slices.Collect(maps.Keys(columns)))
		namesColumn := func(op *history.Operation) bool { return strings.Contains(op.Request.Text, first) }
		writers = narrowed(writers, namesColumn)
	}
	return writers
}

func updatesOnConflict(insert *history.Operation) bool {
	return strings.Contains(strings.ToLower(insert.Request.Text), " update ")
}

// narrowed returns the operations that match, or all if none does.
func narrowed(all []*history.Operation, match func(*history.Operation) bool) []*history.Operation {
	if some := (history.History{Operations: all}).Where(match).Operations; len(some) > 0 {
		return some
	}
	return all
}

// OperationWithID returns the operation with the given ID. It panics if h has none.
func OperationWithID(id int, h history.History) *history.Operation {
	at := slices.IndexFunc(h.Operations, func(op *history.Operation) bool { return op.ID == id })
	return h.Operations[at]
}
