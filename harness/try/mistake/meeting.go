package mistake

import (
	"maps"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/judge/core"
)

// meeting is a run in which one side was held while the other went on.
type meeting struct {
	held *history.Operation
	// meanwhile are the changes of the other side during the hold, and after are all since.
	meanwhile, after []*change
}

func (r *run) meeting() (m meeting) {
	for _, s := range r.History.Steps {
		if s.Kind != "release" {
			continue
		}
		m.held = first(r.History.Operations, func(op *history.Operation) bool { return op.Request.Sequence == s.Event })
		m.meanwhile = filter(
			r.changes,
			func(c *change) bool { return c.Reply.Sequence > s.Event && c.Reply.Sequence <= s.After },
		)
		m.after = filter(r.changes, func(c *change) bool { return c.Reply.Sequence > s.After })
	}
	return m
}

// staleReadIn returns the last read of one side that misses a write of the other, and that write; or nil. The held side has read before
// its hold. The other side misses what the held one has not yet committed.
func (r *run) staleReadIn(m meeting) (read, write *history.Operation) {
	isRead := func(op, of *history.Operation) bool {
		return op.Kind == history.Query && (op.Access == history.Reads || op.Access == history.Locks) &&
			op.To == of.To &&
			(slices.ContainsFunc(of.Writes, op.Mentions) || of.Item != "" && op.Item == of.Item)
	}
	look := func(changes []*change, isInTime func(*history.Operation) bool) {
		for _, c := range changes {
			for _, op := range c.statements {
				found := last(
					r.History.Operations,
					func(other *history.Operation) bool { return isInTime(other) && isRead(other, op) },
				)
				if found != nil && (read == nil || found.ID > read.ID) {
					read, write = found, op
				}
			}
		}
	}
	if own := first(
		m.after,
		func(c *change) bool { return c.Operation == m.held },
	); own != nil &&
		len(own.statements) > 1 {
		look([]*change{own}, func(op *history.Operation) bool {
			return op.ID > m.held.ID && op.Replied() && op.Reply.Sequence < own.Reply.Sequence
		})
	}
	if read == nil {
		look(
			m.meanwhile,
			func(op *history.Operation) bool { return op.ID < m.held.ID && op.WorkerID == m.held.WorkerID },
		)
	}
	return read, write
}

// undoneIn returns a write of the held side that ignores what the other side has saved in a column, that other write, and the column.
// It saves the old value again, or a number that it has computed from that.
func (r *run) undoneIn(m meeting) (write, other *history.Operation, column string) {
	for _, earlier := range m.meanwhile {
		for _, theirs := range earlier.effects {
			before, _ := theirs.Before.(map[string]any)
			for _, name := range filter(slices.Sorted(maps.Keys(before)), func(name string) bool { return valueIn(theirs.Before, name) != valueIn(theirs.After, name) }) {
				_, isNumber := core.Number(valueIn(theirs.After, name))
				isHarmed := slices.ContainsFunc(r.Harms, func(h judge.Harm) bool {
					return h.Subject == judge.GroupOf(theirs) && strings.Split(h.Field, ".")[0] == name
				})
				later := first(m.after, func(c *change) bool {
					return isHarmed && c.WorkerID == m.held.WorkerID &&
						slices.ContainsFunc(c.effects, func(own history.Effect) bool {
							return own.Object == theirs.Object && own.ID == theirs.ID &&
								(valueIn(own.After, name) == valueIn(theirs.Before, name) && !isNumber ||
									isNumber && valueIn(own.After, name) != valueIn(own.Before, name) && c.setsValue(judge.GroupOf(own), name))
						})
				})
				if later != nil {
					return later.statement(theirs.Object), earlier.statement(theirs.Object), theirs.Object + "." + name
				}
			}
		}
	}
	return nil, nil, ""
}
