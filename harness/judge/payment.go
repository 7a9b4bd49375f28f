package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// This file compares the money with the order. No order may count as paid without its money, and no money may be taken
// for nothing.

// follows returns the test whether a record of the baseline has got its last state after a call.
func (b *Model) follows(call *Record) func(*Record) bool {
	commits := b.Baseline.Commits()
	return func(r *Record) bool {
		cause := r.call
		if cause == nil {
			cause = commits.Of(r.place, r.transactions[len(r.transactions)-1]).Operation
		}
		return cause == nil || cause.ID > call.call.ID
	}
}

// purchase returns the call of the baseline with which a buyer pays, or nil.
func (b *Model) purchase() *Record {
	return firstOf(b.callsOf(b.baseline), func(r *Record) bool { return r.call.Call.ByBuyer })
}

// judgeDecline judges a run in which a card was declined. No other run shows how that should end. But it must not end as it
// does with the money.
func (b *Model) judgeDecline(run TestRun) Judgement {
	declined := run.History.Where(func(op *history.Operation) bool { return op.Call != nil && op.Call.Declined }).Operations
	if len(declined) == 0 {
		return Judgement{Doubt: "no card was declined"}
	}
	group := declined[0].Names[0]
	if len(b.baseline[group]) == 0 {
		return Judgement{NotTested: "a declined card at " + group + ", which is not compared"}
	}
	c, payment := b.comparisonOf(run, b.Baseline), b.baseline[group][0]
	c.compareCalls()
	c.compareStores()
	isPaid := len(c.got[group]) >= len(c.want[group]) || slices.ContainsFunc(slices.Concat(c.found, c.excused), func(e entry) bool {
		return e.want == payment && c.hasAmount(e.got) && slices.Contains(c.Known.Charging, e.got.Group) // another call has taken the money
	})
	// These show that the program knows. A field that only lacks a part of the reply, such as the charge's id, does not.
	signs := filter(c.found, func(e entry) bool { return e.Subject != group && !c.onlyLacksReply(e.want, e.got, e.Field, payment) })
	c.excuseAll(Declined, func(e entry) bool { return e.Kind != Twice || !slices.Contains(c.Known.Charging, e.Subject) })
	if !isPaid {
		c.findUnpaid(payment, signs)
	}
	return c.judgement()
}

func (c *comparison) onlyLacksReply(want, got *Record, name string, payment *Record) bool {
	return name != "" && want != nil && got != nil && !c.states[field{want.Group, name}] && c.only.name != name && got.Final()[name] == "" &&
		hasDigit(want.Final()[name]) && strings.Contains(payment.call.Call.Reply, `"`+want.Final()[name]+`"`)
}

// findUnpaid reports what a run without the payment has in common with the baseline.
func (c *comparison) findUnpaid(payment *Record, signs []entry) {
	byBuyer, hasClient := payment.call.Call.ByBuyer, len(c.requestsOf(c.History)) > 0
	kept := c.keptWithout(payment, c.follows(payment))
	isCertain := len(signs) == 0
	if isCertain && len(kept) == 0 { // nothing that lasts depends on the payment
		kept, isCertain = c.keptWithout(payment, func(*Record) bool { return true }), !hasClient
		isCertain = isCertain && !slices.ContainsFunc(c.History.Workers, history.Worker.Crashed)
		if len(kept) == 0 && isCertain && len(c.ofJob(c.want)) > len(c.want[payment.Group]) {
			kept = []entry{{Difference: about(Lost, payment, "", "the %s ends as if it were paid", c.Noun), want: payment}}
		}
	}
	if len(kept) == 0 { // a row from before the payment may be an order's item, or a licence that nobody takes back
		follows := c.follows(payment)
		for _, e := range c.keptWithout(payment, func(r *Record) bool { return !follows(r) && !c.own[r.Group] && r.place != payment.place }) {
			e.isNew = true
			kept = append(kept, e)
		}
	}
	// A buyer who comes back tells the program of no failure. So it has no reason to save a result.
	hasAllResults := byBuyer && !slices.ContainsFunc(signs, func(e entry) bool { return e.Topic == 0 && e.Call == nil })
	for _, e := range kept {
		e.Shape, e.Money, e.Name, e.Text = Unpaid, true, e.Name+":unpaid", "nothing is paid, but "+e.Text
		role := c.Known.of(e.want.place, e.Name)
		if role == "" && slices.Contains(c.Known.Charging, payment.Group) && (isCertain || hasAllResults && !e.isNew && c.isResult(e)) {
			role = Result
		}
		c.add(e, role, AboutUnpaid)
	}
}

func (c *comparison) isResult(e entry) bool {
	switch {
	case e.Call != nil:
		return c.roleOfCall(e.want) == Result
	case e.Field != "":
		return c.states[field{e.Subject, e.Field}] || c.roleOfField(e.want, e.got, e.Field) == Result
	}
	return c.roleOfRecord(e.want) == Result
}

// keptWithout returns the job's last states and some of its other records, as far as the run has them too.
func (c *comparison) keptWithout(payment *Record, matters func(*Record) bool) (kept []entry) {
	for _, want := range filter(c.ofJob(c.want), func(r *Record) bool {
		cameWithJob := r.call == nil && c.Added != nil && r.transactions[len(r.transactions)-1] <= c.Added[r.place] // such as its customer
		return r.Group != payment.Group && r.Final() != nil && c.leavesTrace(r) && !cameWithJob
	}) {
		for _, got := range filter(c.got[want.Group], func(r *Record) bool { return r.Final() != nil && r.added == want.added }) {
			others := filter(c.differing(want, got), func(name string) bool { return !c.onlyLacksReply(want, got, name, payment) })
			// A row with several states may have reached one of them without the money, such as "checked".
			hasOtherState := slices.ContainsFunc(others, func(name string) bool { return c.states[field{want.Group, name}] })
			reached := filter(want.Changed(), func(name string) bool {
				return matters(want) && !slices.Contains(others, name) && got.moves(name) > 0 &&
					(c.states[field{want.Group, name}] || c.isAmountField(want, name) && !want.added)
			})
			e := entry{want: want, got: got, isNew: len(others) > 0 && len(reached) == 0 || hasOtherState}
			var with State
			switch {
			case len(reached) > 0:
				e.Difference = about(Lost, want, reached[0], "%s is %s", want.nameOf(reached[0]), shown(c.last(got, reached[0])))
				with = State{reached[0]: got.Final()[reached[0]]}
			case !matters(want) || e.isNew && !c.mayStandFor(want, got, others, payment):
				continue
			case want.added:
				e.Difference, with = about(Lost, want, "", "there is a %s", nounOf(want)), c.wholeFields(got)
			default:
				e.Difference, with = about(Lost, want, "", "a %s changes as after a payment", nounOf(want)), c.wholeFields(got)
			}
			e.Expectation = c.counting(c.records[1], want.Group, with)
			e.Expectation.Count = max(0, e.Expectation.Count-1)
			kept = append(kept, e)
		}
	}
	return kept
}

// mayStandFor reports whether a new record may say "paid", although some of its fields differ. A program that was told of a
// decline would note that in one of them. But nobody tells it that a buyer has not paid.
func (c *comparison) mayStandFor(want, got *Record, differing []string, payment *Record) bool {
	saysMore := slices.ContainsFunc(differing, func(name string) bool { return got.Final()[name] != "" })
	return len(want.states) == 1 && len(c.got[want.Group]) >= len(c.want[want.Group]) && (payment.call.Call.ByBuyer || !saysMore)
}

// judgePurchase makes a finding of a buyer's payment from which nothing follows. Each table that is missing might be a mere
// log, but not all of them.
func (c *comparison) judgePurchase() {
	payment := c.purchase()
	if payment == nil || len(c.got[payment.Group]) == 0 || len(c.want[payment.Group]) != 1 || !slices.ContainsFunc(c.found, func(e entry) bool { return e.lacks }) {
		return
	}
	kept := c.comparisonOf(c.TestRun, c.Baseline).keptWithout(payment, c.follows(payment))
	isForNothing := len(kept) == 0 && !c.hasDeclaredParts
	for i, e := range c.found {
		if c.Test == BuyerLeaves && e.want != nil && c.states[field{e.Subject, e.Field}] && c.given(e.want, e.Field) == "" && slices.ContainsFunc(kept, c.isResult) {
			c.found[i].Topic = AboutValue // it may only say that the buyer has seen the receipt
		} else if e.lacks && e.Call == nil && (e.Topic == 0 || e.Topic == AboutValue && isForNothing) {
			c.found[i].Kind, c.found[i].Shape, c.found[i].Topic, c.found[i].Money = Lost, General, 0, true
			c.found[i].Text = "the buyer has paid, but " + e.Text
		}
	}
}

// leadWithCharge makes a missing row the worst harm if a card was charged for it. It adds no finding to a run that has lost nothing.
func (c *comparison) leadWithCharge() {
	charge := firstOf(c.callsOf(c.got), func(r *Record) bool {
		return slices.Contains(c.Known.Charging, r.Group) && !slices.Contains(c.Known.Reserving, r.Group) && !r.call.Call.ByBuyer
	})
	if charge == nil || !slices.ContainsFunc(c.found, func(e entry) bool { return isLacking(e) && e.Kind == Lost && e.Shape == General }) {
		return
	}
	isRow := func(e entry) bool {
		return isLacking(e) && e.Kind == Lost && e.Field == "" && e.want != nil && e.want.kind == history.RowEffect
	}
	c.found, c.following = append(c.found, filter(c.following, isRow)...), slices.DeleteFunc(c.following, isRow)
	for i, e := range c.found {
		if isRow(e) && len(c.got[charge.Group]) >= len(c.want[charge.Group]) {
			c.found[i].Money, c.found[i].Text = true, "charged, but "+e.Text
		}
	}
}

// judgeLeaving judges a run whose buyer pays, and never comes back. If the job goes on with a request that changes something,
// only the user knows whether that completes the purchase, or is another matter such as a refund.
func (b *Model) judgeLeaving(run TestRun) Judgement {
	j, payment := b.compare(run, b.Baseline), b.purchase()
	for _, s := range b.requestsOf(b.Baseline) {
		name := requestName(s.last(), "return")
		switch role := b.Known.of("", name); {
		case payment == nil || s.isRead() || s.copies[0].ID < payment.call.ID || role == Result:
		case role == Ignore:
			j = j.Excusing(Ignored, func(Difference) bool { return true })
			j.NotTested = "a buyer who never comes back, as the job goes on with " + s.route() + " (give the purchase as a job of its own)"
			return j
		default:
			return askInstead(j, name, AboutReturn, "without "+s.route())
		}
	}
	return j
}

// openReservations counts the reservations in a group that no other call is about, as a capture or a cancellation would be.
func (b *Model) openReservations(records []*Record, group string) int {
	return len(filter(records, func(r *Record) bool {
		return r.Group == group && slices.Contains(b.Known.Reserving, group) && !slices.ContainsFunc(records, func(other *Record) bool {
			endsIt := slices.Contains(b.Known.Charging, other.Group) || slices.Contains(b.Known.Undoing, other.Group)
			return endsIt && other.Group != group && mentionsAny(other, r.call.Call.ID)
		})
	}))
}

// Reservations returns a note for each reservation that the job leaves even without a fault.
func (b *Model) Reservations() (notes []string) {
	for _, group := range b.Known.Reserving {
		if b.openReservations(Records(b.Baseline), group) > 0 {
			notes = append(notes, fmt.Sprintf("the %s reserves money with %s, which is not captured or cancelled within a day", cmp.Or(b.Noun, "job"), group))
		}
	}
	return notes
}
