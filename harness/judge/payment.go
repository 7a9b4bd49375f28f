package judge

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/judge/core"
)

// This file compares the money with the order. No order may count as paid without its money, and no money may be taken
// for nothing.

// follows returns the test whether a fact of the baseline has got its last state after a call.
func (b *Model) follows(call *core.Fact) func(*core.Fact) bool {
	commits := b.Baseline.Commits()
	return func(r *core.Fact) bool {
		cause := r.Call
		if cause == nil {
			cause = commits.Of(r.Place, r.Transactions[len(r.Transactions)-1]).Operation
		}
		return cause == nil || cause.ID > call.Call.ID
	}
}

// purchase returns the call of the baseline with which a buyer pays, or nil.
func (b *Model) purchase() *core.Fact {
	return firstOf(
		b.OfJob(b.Usual),
		func(r *core.Fact) bool { return r.Call != nil && r.Call.Call.ByBuyer && !b.IsUneven(r.Group) },
	)
}

func findsPageClosed(op *history.Operation) bool {
	return op.Call != nil && op.Call.ByBuyer && op.Call.Status == http.StatusNotFound
}

// judgeDecline judges a run in which a card was declined: see core.Model.CheckUnpaid.
func (b *Model) judgeDecline(run TestRun, end core.Run) Judgement {
	declined := run.History.Where(
		func(op *history.Operation) bool { return op.Call != nil && op.Call.Declined || findsPageClosed(op) },
	).Operations
	if len(declined) == 0 {
		return Judgement{Doubt: "no card was declined"}
	}
	group := declined[0].Names[0]
	if len(b.Usual.Groups[group]) == 0 {
		return Judgement{NotTested: "a declined card at " + group + ", which is not compared"}
	}
	payment := b.Usual.Groups[group][0]
	return b.tell(run, b.CheckUnpaid(end, payment), func(c *comparison) { c.judgeUnpaid(payment) })
}

// wordUnpaid describes what a run without the payment has in common with the baseline.
func (c *comparison) wordUnpaid(e *entry) core.Role {
	want, got := e.d.Want, e.d.Got
	with := c.wholeFields(got)
	switch {
	case e.Field != "":
		e.Text, with = fmt.Sprintf(
			"%s is %s",
			want.Name(e.Field),
			shown(got.Final()[e.Field]),
		), core.State{
			e.Field: got.Final()[e.Field],
		}
	case want == got:
		e.Text = fmt.Sprintf("the %s ends as if it were paid", c.Noun)
	case want.Added:
		e.Text = "there is a " + nounOf(want)
	default:
		e.Text = fmt.Sprintf("a %s changes as after a payment", nounOf(want))
	}
	e.Kind, e.Shape, e.Topic, e.Money, e.Text = Lost, Unpaid, AboutUnpaid, true, "nothing is paid, but "+e.Text
	if e.Expectation = c.counting(c.All, want.Group, with); want == got {
		e.Expectation = Expectation{}
	}
	e.Expectation.Count = max(0, e.Expectation.Count-1)
	return c.Known.Of(want.Place, e.Name)
}

// judgeUnpaid makes findings of what surely needs the money. That is so if nothing shows that the program knows of the decline.
func (c *comparison) judgeUnpaid(payment *core.Fact) {
	// A field that only lacks a part of the reply, such as the charge's id, is no sign.
	signs := filter(c.Compare(core.Run{End: c.End}, c.Usual).Differences, func(d core.Difference) bool {
		return d.Rule == "" && d.Fact().Group != payment.Group && d.Fact().Kind != core.ReplyKind && d.Link == nil &&
			(c.states[field{d.Fact().Group, d.Field}] || !d.OnlyLacksReplyOf(payment))
	})
	follows := c.follows(payment)
	isAfter := c.has(func(e entry) bool { return e.Shape == Unpaid && follows(e.d.Want) })
	isCertain := len(signs) == 0 &&
		(isAfter || len(c.Replies) == 0 && !slices.ContainsFunc(c.History.Workers, history.Worker.Crashed))
	// A buyer who comes back tells the program of no failure. So it has no reason to save a result.
	hasAllResults := payment.Call.Call.ByBuyer &&
		!slices.ContainsFunc(
			signs,
			func(d core.Difference) bool { return d.Fact().Call == nil && c.word(d).Topic == 0 },
		)
	for i, e := range c.found {
		if e.Shape != Unpaid || !slices.Contains(c.Known.Charging, payment.Group) || isAfter && !follows(e.d.Want) {
			continue
		}
		// A row that comes after the payment, and says something else, may only log an event.
		isSame := e.Field != "" &&
			(!e.d.Want.Added || c.own[e.Subject] || !follows(&core.Fact{Place: e.d.Want.Place, Transactions: e.d.Want.Transactions[:1]})) ||
			len(c.Differing(e.d.Want, e.d.Got)) == 0
		if isCertain || hasAllResults && isAfter && isSame && c.isResult(e.d) {
			c.found[i].Topic = 0
		}
	}
	// What has come after the payment is the better story.
	slices.SortStableFunc(c.found, func(a, b entry) int {
		rank := func(e entry) int {
			return slices.Index(
				[]bool{e.Shape != Unpaid || follows(e.d.Want) && c.isResult(e.d), follows(e.d.Want), true},
				true,
			)
		}
		return rank(a) - rank(b)
	})
}

func (c *comparison) isResult(d core.Difference) bool {
	if d.Field != "" {
		return c.states[field{d.Want.Group, d.Field}] || c.roleOfField(d.Want, d.Got, d.Field) == core.Result
	}
	return c.roleOfFact(d.Want) == core.Result
}

// judgePurchase makes a finding of a buyer's payment from which nothing follows. Each table that is missing might be a mere
// log, but not all of them.
func (c *comparison) judgePurchase() {
	payment := c.purchase()
	if payment == nil || len(c.Allowed.Groups[payment.Group]) != 1 || !c.has(func(e entry) bool { return e.lacks }) {
		return
	}
	if countNew(c.End, payment.Group) == 0 {
		c.judgeUnreached(payment)
		return
	}
	follows := c.follows(payment)
	kept := filter(c.SameAsPaid(c.End, payment), func(d core.Difference) bool { return follows(d.Want) })
	for i, e := range c.found {
		if c.run.Test == BuyerLeaves && e.d.Want != nil && c.states[field{e.Subject, e.Field}] &&
			c.Role(e.d.Want, e.Field) == "" &&
			slices.ContainsFunc(kept, c.isResult) {
			c.found[i].Topic = AboutValue // it may only say that the buyer has seen the receipt
		} else if e.lacks && e.Call == nil &&
			!e.Follows &&
			(e.Topic == 0 || e.Topic == AboutValue && len(kept) == 0 && !c.hasDeclaredParts) {
			c.found[i].Kind, c.found[i].Shape, c.found[i].Topic, c.found[i].Money = Lost, General, 0, true
			c.found[i].Text = "the buyer has paid, but " + e.Text
		}
	}
}

// judgeAbandoned compares a run whose buyer has no answer, and never gets to the payment page, with one whose buyer gets there and does not
// pay. Any shop must expect that. It does not pass for any other run.
func (b *Model) judgeAbandoned(run TestRun, end *core.End) Judgement {
	payment, requests := b.purchase(), b.requestsOf(run.History)
	if payment == nil || run.Test == Race || len(requests) == 0 ||
		requests[len(requests)-1].told != history.Unanswered ||
		run.History.Any(func(op *history.Operation) bool { return op.Call != nil && op.Call.ByBuyer }) {
		return Judgement{}
	}
	if unpaid := b.lab(Experiment{Refuse: payment.Group}); len(unpaid.Workers) > 0 {
		return b.compare(run, end, b.EndOf(unpaid), core.Abandoned)
	}
	return Judgement{}
}

// judgeUnreached asks about a run whose buyer never got to the payment page. Nothing is paid, so nothing may be lost: that depends
// on what the last page says.
func (c *comparison) judgeUnreached(payment *core.Fact) {
	at := slices.IndexFunc(
		c.found,
		func(e entry) bool { return e.d.Want != nil && e.d.Got == nil && e.Subject == payment.Group },
	)
	if at < 0 || c.History.Any(func(op *history.Operation) bool { return op.Call != nil && op.Call.ByBuyer }) ||
		c.Known.Of("", payment.Group+":unreached") != "" {
		return
	}
	c.subsume(func(e entry) bool { return e.lacks && !c.result.IsHalfSaved(e.d) || e.d.Fact().Kind == core.ReplyKind })
	e := &c.found[at]
	e.Follows, e.Name, e.Topic, e.Shape, e.Text = false, payment.Group+":unreached", AboutUnreached, Unreached, "the buyer never gets to the payment page, and pays nothing"
}

// leadWithCharge makes a missing row the worst harm if a card was charged for it. It adds no finding to a run that has lost nothing.
func (c *comparison) leadWithCharge() {
	charge := firstOf(c.callsOf(c.End), func(f *core.Fact) bool {
		return slices.Contains(c.Known.Charging, f.Group) && !slices.Contains(c.Known.Reserving, f.Group) &&
			countNew(c.End, f.Group) >= max(1, countNew(c.Allowed, f.Group))
	})
	// A job that is only stuck may still be finished. But a client that has its reply does not come again.
	if charge == nil || !c.has(func(e entry) bool {
		return isLacking(e) && (e.Kind == Lost && e.Shape == General || len(c.Replies) > 0 && e.Shape != Midway)
	}) {
		return
	}
	for i, e := range c.found {
		if want := e.d.Want; e.Kind == Lost && e.d.Got == nil && want.Kind == history.RowEffect &&
			(e.Topic == 0 || c.hasAmount(want) && c.follows(charge)(want)) {
			c.found[i].Money, c.found[i].Follows, c.found[i].Topic = true, false, 0
			if !strings.HasPrefix(e.Text, "the buyer") {
				c.found[i].Text = "charged, but " + e.Text
			}
			c.found[0], c.found[i] = c.found[i], c.found[0]
			return
		}
	}
}

// judgeLeaving judges a run whose buyer pays, and never comes back. If the job goes on with a request that changes something,
// only the user knows whether that completes the purchase, or is another matter such as a refund.
func (b *Model) judgeLeaving(run TestRun, end *core.End) Judgement {
	j, payment := b.compare(run, end, b.Usual, ""), b.purchase()
	for _, s := range b.requestsOf(b.Baseline) {
		name := requestName(s.last(), "return")
		switch role := b.Known.Of("", name); {
		case payment == nil || s.isRead() || s.copies[0].ID < payment.Call.ID || role == core.Result:
		case role == core.Ignore:
			return Judgement{
				NotTested: "a buyer who never comes back, as the job goes on with " + s.route() + " (give the purchase as a job of its own)",
			}
		default:
			return askInstead(j, name, AboutReturn, "without "+s.route())
		}
	}
	return j
}

// openReservations counts the reservations in a group that no other call is about, as a capture or a cancellation would be.
func (b *Model) openReservations(records []*core.Fact, group string) int {
	return len(filter(records, func(r *core.Fact) bool {
		return r.Group == group && slices.Contains(b.Known.Reserving, group) &&
			!slices.ContainsFunc(records, func(other *core.Fact) bool {
				endsIt := slices.Contains(b.Known.Charging, other.Group) ||
					slices.Contains(b.Known.Undoing, other.Group)
				return endsIt && other.Group != group && other.Mentions(r.ID)
			})
	}))
}

// Reservations returns a note for each reservation that the job leaves even without a fault.
func (b *Model) Reservations() (notes []string) {
	for _, group := range b.Known.Reserving {
		if b.openReservations(b.Usual.All, group) > 0 {
			notes = append(
				notes,
				fmt.Sprintf(
					"the %s reserves money with %s, which is not captured or cancelled within a day",
					cmp.Or(b.Noun, "job"),
					group,
				),
			)
		}
	}
	return notes
}
