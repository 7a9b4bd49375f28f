package diagnose

import (
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
)

var lostUpdate = Mistake{
	Name: "lost-update",
	Why:  "one side reads $column, the other updates it, and the first then overwrites that change",
	Fix: "write only the columns that you change, each in one statement with any check in its condition: " +
		"set n = n - 1 where n > 0. Or lock the row before the read, and hold the lock until the commit",
	scope:        faultedJob | interleavedJobs,
	IsPerSubject: true,
	// One side reads a row, the other updates it, and the first one then sets the same column of that row.
	pattern: func(r *analysis) *Diagnosis {
		if r.duplicate != nil || !r.overlaps() {
			return nil
		}
		concurrent := items.Filter(r.changes, func(c *change) bool { return !r.precedesFault(c) })
		for i, earlier := range concurrent {
			for _, later := range concurrent[i+1:] {
				if d := r.overwrite(earlier, later); d != nil {
					return d
				}
			}
		}
		return nil
	},
	Page: Page{
		Summary: "Two workers read the same value, and one overwrites the other's change",
		Text: `
Suppose that your shop has 40 lamps in stock, and two buyers check out concurrently. Both requests read 40,
subtract one, and write 39. Two lamps are sold, but the stock drops by only one. Nobody gets an error.

Let the database do the arithmetic in one statement, as in set stock = stock - 1. Or read the row with select
… for update, in one transaction with the write. A transaction alone does not help. By default, PostgreSQL and
MySQL still let both read 40. A mutex helps only until you start a second process.`,
		Case: "mistakes/two-checkouts-one-decrement",
		Broken: `
def decrease_stock_amount(self, amount):
    …
    self.stock_amount -= amount
    self.save()`,
		Fixed: `
def decrease_stock_amount(self, amount):
    …
    Product.objects.filter(id=self.id).update(stock_amount=models.F("stock_amount") - amount)`,
		Incident: `
In django-lfs, two checkouts could read the same stock, and each wrote back that value minus one.
https://github.com/diefenbach/django-lfs/issues/203`,
	},
}

// overwrite returns the diagnosis if later overwrites a column that earlier has updated since later's side has read
// it, and that column has an anomaly. Otherwise it returns nil.
func (r *analysis) overwrite(earlier, later *change) *Diagnosis {
	for _, theirs := range earlier.effects {
		write, other := later.statement(theirs.Object), earlier.statement(theirs.Object)
		read := last(r.readsOf(other), func(op *history.Operation) bool {
			isOwn := op.WorkerID == write.WorkerID && r.isDuringHold(op) == r.isDuringHold(write)
			return isOwn && op.ID < write.ID
		})
		isStale := read != nil && read.Reply.Sequence < earlier.Reply.Sequence
		if !isStale || sessionOf(write) == sessionOf(other) && r.isDuringHold(write) == r.isDuringHold(other) {
			continue
		}
		for _, column := range changedColumns(theirs) {
			if h := r.anomalyIn(oracle.GroupOf(theirs), column); h != nil && later.overwrites(theirs, h.Field) {
				d := matched(write, read, other)
				d.Column = h.Name
				if h.Check != "" { // its name is that of the check
					d.Column = h.Table + "." + h.Field
				}
				return d
			}
		}
	}
	return nil
}

// anomalyIn returns an anomaly in the given column that may explain the one being diagnosed, or nil. A question can't
// explain a finding: a lost update to a statistics counter is not why a buyer paid for nothing.
func (r *analysis) anomalyIn(group, column string) *oracle.Anomaly {
	for _, h := range r.Anomalies {
		subject, _, _ := strings.Cut(h.Subject, "[")
		field, _, _ := strings.Cut(h.Field, ".")
		if subject == group && field == column && (!h.IsQuestion() || r.anomaly.IsQuestion()) {
			return &h
		}
	}
	return nil
}

// overwrites reports whether c discards what the effect theirs wrote to a field of the same row. It writes the old
// value back, a whole document, or a number that it has computed itself (set n = 39, as opposed to set n = n - 1).
func (c *change) overwrites(theirs history.Effect, field string) bool {
	column, _, isInDocument := strings.Cut(field, ".")
	write := c.statement(theirs.Object)
	sends := func(value string) bool { return strings.Contains(write.Request.Text, value) }
	_, isNumber := history.Number(valueIn(theirs.After, column))
	own := items.Filter(c.effects, func(e history.Effect) bool { return e.Object == theirs.Object })
	if len(own) == 0 { // some stores log no effect for a write of the existing value
		return isNumber && write.Verb != "insert" && c.writes(theirs.Object) && sends(valueIn(theirs.After, column))
	}
	return slices.ContainsFunc(own, func(e history.Effect) bool {
		value := valueIn(e.After, column)
		isComputed := isInDocument || isNumber && (sends(value) || write.Observed)
		return e.ID == theirs.ID && e.Before != nil &&
			(isComputed || !isNumber && value == valueIn(theirs.Before, column))
	})
}
