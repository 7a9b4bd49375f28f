package oracle

import (
	"cmp"
	"maps"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/oracle/compare"
)

// This file recognizes ledgers. Suppose that a worker debits 50, reverses the debit after an error, and debits 50
// again. The table has three rows instead of one, but the balance is right. Only the user knows whether the sums are
// all that matters.

// entryOf returns the inserted row that d is about, or nil if d can't be about a ledger entry.
func entryOf(d compare.Difference) *compare.Entity {
	if f := cmp.Or(d.Got, d.Want); f.Added && f.Kind == history.RowEffect && d.Link == nil && d.Check == "" {
		return f
	}
	return nil
}

// asksAboutSums proposes that a table is a ledger, for each column whose sum is right although the rows differ.
func (c *comparison) asksAboutSums() (all []hypothesis) {
	isSeen := map[string]bool{}
	for _, e := range c.found {
		f := entryOf(e.d)
		if f == nil || isSeen[f.Group] {
			continue
		}
		isSeen[f.Group] = true
		declared := c.SummedIn(f)
		for _, name := range keysOf(f.Final()) {
			hasNoRole := declared == "" && c.Role(f, name) == ""
			mayBeAmount := hasNoRole && !c.IsGenerated(f.Group, name) && f.Final()[name] != f.ID
			if name != declared && !mayBeAmount {
				continue
			}
			implies, isLedger := c.readAsLedger(c.Expected.Remaining(f.Group), c.Remaining(f.Group), name)
			if isLedger && (declared == "" || len(implies[1]) > 0) {
				all = append(all, c.askAboutSum(e.Anomaly, f, name, implies))
			}
		}
	}
	return all
}

func (c *comparison) askAboutSum(h Anomaly, f *compare.Entity, amount string, implies [2]compare.Roles) hypothesis {
	h = h.AsQuestion(AboutSum)
	h.Kind, h.Field, h.Name, h.Implies = Wrong, amount, f.Name(amount), implies
	h.Detail = equalSum{table: f.Name(compare.Whole), column: amount, ignored: keysOf(implies[1])}
	for _, name := range keysOf(implies[1]) {
		if c.SummedIn(f) != "" {
			h.Implies[0][name] = compare.Result
		}
	}
	answer := compare.Roles{h.Name: compare.Sum}
	maps.Copy(answer, implies[1])
	return hypothesis{h, answer}
}

// classifySum reclassifies e as a wrong balance if its row belongs to a declared ledger whose account has the wrong
// sum. It reports whether it did.
func (c *comparison) classifySum(e *entry) bool {
	f := entryOf(e.d)
	if f == nil || c.SummedIn(f) == "" {
		return false
	}
	column := c.SummedIn(f)
	want, got := c.SumOf(c.Expected, f, column), c.SumOf(c.FinalState, f, column)
	if want == got {
		return false
	}
	account := c.wholeFields(f)
	maps.DeleteFunc(account, func(name, value string) bool { return name == column || value == f.ID })
	e.Kind, e.Field, e.Name, e.Money, e.incomplete = Wrong, column, f.Name(column), true, got == 0
	e.Detail = wrongSum{name: f.Name(column), got: got, want: want, account: account}
	if got == 0 {
		e.Kind = Lost
	} else if want*(got-want) > 0 {
		e.Kind = Twice
	}
	e.Expectation = Expectation{Group: f.Group, With: account, Summed: column}
	e.Expectation.Sum = e.Expectation.SumOf(c.Expected.All)
	return true
}

// readAsLedger reports whether wanted and got look like two ledgers with the same balance, such as [-50] and [-50, +50,
// -50]. The sums of the column named by amount must be equal, and got must contain a reversal or a running balance.
//
// implies is the value for Anomaly.Implies: if the user answers that only sums matter, columns that don't identify the
// account are ignored too.
func (c *comparison) readAsLedger(
	wanted, got []*compare.Entity, amount string,
) (implies [2]compare.Roles, isLedger bool) {
	total := func(entities []*compare.Entity) string {
		return Expectation{Group: got[0].Group, Summed: amount}.SumOf(entities)
	}
	if len(got) == 0 || total(wanted) != total(got) || total(c.BaselineState.All) == "0" {
		return implies, false
	}
	implies, known := [2]compare.Roles{{}, {}}, slices.Concat(wanted, c.BaselineState.Groups[got[0].Group])
	isLedger = c.hasReversal(got, amount)
	for _, f := range got {
		for _, name := range keysOf(f.Final()) {
			if name == amount || c.Declared(f, name) != "" {
				continue
			}
			_, isNumber := history.Number(f.Final()[name])
			isNew := !slices.ContainsFunc(known, func(like *compare.Entity) bool { return c.EqualField(like, f, name) })
			mayBeBalance := isNumber && !c.IsGenerated(f.Group, name) && f.Final()[name] != f.ID
			switch {
			case mayBeBalance && isRunningBalance(wanted, got, name, amount):
				implies[0][f.Name(name)], implies[1][f.Name(name)], isLedger = compare.Result, compare.Ignore, true
			case isNew && isNumber: // it may be the id of another account
				return implies, false
			case isNew:
				implies[1][f.Name(name)] = compare.Ignore
			}
		}
	}
	return implies, isLedger
}

// hasReversal reports whether an unexpected row has the negated amount of another row.
func (c *comparison) hasReversal(rows []*compare.Entity, amount string) bool {
	return slices.ContainsFunc(rows, func(f *compare.Entity) bool {
		isOpposite := func(other *compare.Entity) bool { return other.Delta(amount) == -f.Delta(amount) }
		return f.Delta(amount) != 0 && c.result.CopyOf(f) == nil && slices.ContainsFunc(rows, isOpposite)
	})
}

// isRunningBalance reports whether column is a running balance with the same start and end in both lists of rows. With
// the amounts -50, +50 and -50, the values 950, 1000 and 950 form a chain from 1000 to 950.
func isRunningBalance(wanted, got []*compare.Entity, column, amount string) bool {
	// ends counts the balances before and after each entry. In a chain, all but the first and last cancel out.
	ends := func(rows []*compare.Entity, sign float64) map[string]int {
		open := map[string]int{}
		for _, f := range rows {
			open[entity.NumberText(f.Delta(column))]++
			open[entity.NumberText(f.Delta(column)+sign*f.Delta(amount))]--
		}
		maps.DeleteFunc(open, func(_ string, count int) bool { return count == 0 })
		return open
	}
	isSameChain := func(sign float64) bool {
		return len(ends(got, sign)) == 2 && maps.Equal(ends(wanted, sign), ends(got, sign))
	}
	if len(got) < 2 || len(ends(got, 1)) == 0 {
		return false
	}
	return isSameChain(-1) || isSameChain(1)
}
