package story

import (
	"slices"
	"strings"

	"lostreply/harness/history"
)

// This file finds the operations behind a line of a story, whose source location can stand next to it.

// SendersOf returns the operations whose source location may be shown next to a line of a run's printed timeline.
func SendersOf(line Line, h history.History) (senders []*history.Operation) {
	if line.Fault || len(line.Events) == 0 {
		return nil
	}
	own := h.Where(func(op *history.Operation) bool {
		return slices.Contains(line.Events, op.Request.Sequence) || slices.Contains(line.Events, op.Reply.Sequence)
	})
	if !line.Database || line.isQuery {
		return own.Operations
	}
	if len(line.changes) > 0 {
		return writersOf(line.changes[0], line.op, h)
	}
	for _, op := range narrowed(own.Operations, func(op *history.Operation) bool { return op.Fault != "" }) {
		senders = append(senders, statementsOf(op, h)...)
	}
	// The line only lists tables, alphabetically. Use the first write to the first table.
	senders = narrowed(senders, func(op *history.Operation) bool { return len(op.Writes) > 0 })
	slices.SortStableFunc(senders, func(a, b *history.Operation) int { return slices.Compare(a.Writes, b.Writes) })
	return senders[:min(1, len(senders))]
}

// statementsOf returns the writes of the transaction if last is a COMMIT, and otherwise last itself.
func statementsOf(last *history.Operation, h history.History) (writes []*history.Operation) {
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

// writersOf returns the statements that may have caused a change, given the operation that has committed it.
func writersOf(e change, last *history.Operation, h history.History) []*history.Operation {
	isItsTable := func(table string) bool { // the story has the table's name, and h the program's spelling
		return table == e.Object || history.WithoutSchema(table) == e.Object || table == history.WithoutSchema(e.Object)
	}
	writers := slices.DeleteFunc(statementsOf(last, h), func(op *history.Operation) bool {
		return op != last && len(op.Writes) > 0 && !slices.ContainsFunc(op.Writes, isItsTable)
	})
	writers = narrowed(writers, func(op *history.Operation) bool {
		switch op.Verb {
		case "delete":
			return e.After == nil
		case "update":
			return e.Before != nil && e.After != nil
		case "insert":
			if e.Before == nil {
				return true
			}
			return e.After != nil && updatesOnConflict(op)
		}
		return true
	})
	if len(e.columns) > 0 && e.isUpdate() {
		first := e.columns[0].name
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
