package judge

import (
	"cmp"
	"maps"
	"slices"
)

// This file judges a table whose rows are entries of accounts. See the rule SameSum.

// ledger is the rows that a run and an allowed end have added to a table, read as amounts in one column.
type ledger struct {
	*comparison
	wanted, added []*Record
	amount        string
	// Of the other columns, balances run along with the amounts, labels have values that no run without a fault has, and
	// accounts are the rest.
	accounts, labels, balances []string
}

// compareAdded compares the rows that the runs have added to a table, which may be a ledger.
func (c *comparison) compareAdded(wanted, added []*Record) {
	if len(added) > 0 && c.countUnmatched(wanted, added) > 0 {
		if l, found := c.findLedger(wanted, added); found {
			wanted, added = l.compareSums()
		}
	}
	c.compareNew(wanted, added)
}

func (c *comparison) countUnmatched(wanted, added []*Record) int {
	missing, extra := unmatched(wanted, added, c.equal, nil)
	return len(missing) + len(extra)
}

// findLedger looks for the column of amounts: one with the role Sum, or else one with a reversal or a running balance.
func (c *comparison) findLedger(wanted, added []*Record) (_ ledger, found bool) {
	r := added[0]
	numbers := filter(keysOf(r.Final()), func(name string) bool { return plainNumber.MatchString(r.Final()[name]) && c.isWhole(r, name) })
	if at := slices.IndexFunc(numbers, func(name string) bool { return c.given(r, name) == Sum }); at >= 0 {
		return c.ledgerOf(wanted, added, numbers[at]), true
	}
	for _, name := range filter(numbers, func(name string) bool { return c.given(r, name) == "" && cmp.Or(c.given(r, ""), Sum) == Sum }) {
		if l := c.ledgerOf(wanted, added, name); len(l.balances) > 0 || l.hasReversal() {
			return l, true
		}
	}
	return ledger{}, false
}

// compareSums judges the accounts by their sums, and returns the rows that are left to compare one by one.
func (l ledger) compareSums() (wanted, added []*Record) {
	r := l.added[0]
	// A reversal says somewhere that it is one. Any further column with a new value may name another account.
	doubtful := l.labels
	if texts := filter(l.labels, func(name string) bool { return !l.isNumber(name) }); len(texts) == 1 {
		doubtful = filter(l.labels, l.isNumber)
	}
	isDeclared := cmp.Or(l.given(r, l.amount), l.given(r, "")) == Sum
	if isDeclared {
		l.accounts = append(l.accounts, doubtful...)
	}
	wanted, added = l.unbalanced()
	e := entry{Difference: about(Wrong, r, l.amount, "%s has other rows, but %s adds up to the same", r.Name(), l.amount)}
	switch {
	case l.countUnmatched(wanted, added) == l.countUnmatched(l.wanted, l.added):
	case isDeclared:
		l.excuse(e, SameSum, "")
	default:
		e.Implies = [2]Roles{{}, {}}
		for _, name := range l.balances {
			e.Implies[0][r.nameOf(name)] = Result
		}
		for _, name := range doubtful {
			e.Implies[1][r.nameOf(name)] = Ignore
			e.Text += ", if " + name + " does not name the account"
		}
		l.add(e, "", AboutSum)
	}
	if !isDeclared {
		return wanted, added
	}
	want, got := l.sumsOf(wanted), l.sumsOf(added)
	hasItsSum := func(r *Record) bool { return want[l.accountOf(r)] == got[l.accountOf(r)] }
	for _, r := range slices.DeleteFunc(slices.Concat(wanted, added), hasItsSum) {
		l.add(l.aboutSum(r, want[l.accountOf(r)], got[l.accountOf(r)]), Result, 0)
	}
	return filter(wanted, hasItsSum), filter(added, hasItsSum)
}

// aboutSum describes the account of a row, which has the wrong sum.
func (l ledger) aboutSum(r *Record, want, got float64) entry {
	account := l.wholeFields(r)
	maps.DeleteFunc(account, func(name, _ string) bool { return !slices.Contains(l.accounts, name) })
	e := entry{Difference: about(Wrong, r, l.amount, "%s adds up to %.10g instead of %.10g", r.nameOf(l.amount), got, want)}
	if len(account) > 0 {
		e.Text += ", for " + account.String()
	}
	if got == 0 {
		e.Kind, e.lacks = Lost, true
	} else if want*(got-want) > 0 {
		e.Kind = Twice
	}
	e.Money, e.Expectation = true, Expectation{Group: r.Group, With: account, Summed: l.amount}
	e.Expectation.Sum = e.Expectation.SumOf(l.records[0])
	return e
}

func (l ledger) sumsOf(records []*Record) map[string]float64 {
	sums := map[string]float64{}
	for _, r := range records {
		sums[l.accountOf(r)] = rounded(sums[l.accountOf(r)] + l.amountOf(r))
	}
	return sums
}

func (c *comparison) ledgerOf(wanted, added []*Record, amount string) ledger {
	l, r := ledger{comparison: c, wanted: wanted, added: added, amount: amount}, added[0]
	known := slices.Concat(wanted, c.baseline[r.Group])
	for _, name := range fieldsOf(slices.Concat(wanted, added)...) {
		values := valuesOf(known, name)
		isNew := slices.ContainsFunc(added, func(r *Record) bool { return !values[r.Final()[name]] })
		switch {
		case name == amount || !slices.ContainsFunc(added, func(r *Record) bool { return r.Final()[name] != r.id }) && (isNew || l.isNumber(name)):
		case !c.isWhole(r, name): // an id that the setup has drawn is the same in both runs
			if !isNew && !c.numbered[field{r.Group, name}] && dateOf(r.Final()[name]).IsZero() {
				l.accounts = append(l.accounts, name)
			}
		case !isNew || c.declared(r, name) == Result:
			l.accounts = append(l.accounts, name)
		case l.runsAlong(name):
			l.balances = append(l.balances, name)
		default:
			l.labels = append(l.labels, name)
		}
	}
	// A running balance need not have a new value: after +50 and -50, it is back at an old one.
	l.accounts = filter(l.accounts, func(name string) bool { return len(added) == len(wanted) || !l.runsAlong(name) })
	return l
}

// isNumber reports whether a column has a number in the baseline. It may then be the id of an account.
func (l ledger) isNumber(name string) bool {
	return slices.ContainsFunc(l.baseline[l.added[0].Group], func(r *Record) bool { return plainNumber.MatchString(r.Final()[name]) })
}

func (l ledger) amountOf(r *Record) float64 {
	value, _ := number(r.Final()[l.amount])
	return value
}

func (l ledger) hasReversal() bool {
	return slices.ContainsFunc(l.added, func(r *Record) bool {
		return l.amountOf(r) != 0 && l.copied(r) == nil &&
			slices.ContainsFunc(l.added, func(other *Record) bool { return l.amountOf(other) == -l.amountOf(r) })
	})
}

// runsAlong reports whether a column has the balance after each entry, or before it. Then one entry ends where another
// begins, and both runs are left with the same opening and closing balances.
func (l ledger) runsAlong(name string) bool {
	ends := func(records []*Record, sign float64) map[float64]int {
		open := map[float64]int{}
		for _, r := range records {
			balance, _ := number(r.Final()[name])
			open[rounded(balance)]++
			open[rounded(balance+sign*l.amountOf(r))]--
		}
		maps.DeleteFunc(open, func(_ float64, count int) bool { return count == 0 })
		return open
	}
	return l.isNumber(name) && slices.ContainsFunc([]float64{-1, 1}, func(sign float64) bool {
		return maps.Equal(ends(l.wanted, sign), ends(l.added, sign))
	})
}

func (l ledger) accountOf(r *Record) (account string) {
	for _, name := range l.accounts {
		account += r.Final()[name] + "\x00"
	}
	return account
}

// unbalanced returns the rows of the accounts whose sum differs, or is 0 without a fault. Rows that add up to 0 do that
// also if all of them are doubled.
func (l ledger) unbalanced() (wanted, added []*Record) {
	want, got, baseline := l.sumsOf(l.wanted), l.sumsOf(l.added), l.sumsOf(l.baseline[l.added[0].Group])
	isLeft := func(r *Record) bool {
		account := l.accountOf(r)
		return want[account] != got[account] || want[account] == 0 && baseline[account] == 0
	}
	return filter(l.wanted, isLeft), filter(l.added, isLeft)
}
