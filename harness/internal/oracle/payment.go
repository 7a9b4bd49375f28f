package oracle

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// This file judges payments: no order may count as paid without a charge, and no charge may buy nothing.

// follows returns a predicate that reports whether a baseline entity reached its final state after call.
func (b *Model) follows(call *compare.Entity) func(*compare.Entity) bool {
	return func(r *compare.Entity) bool {
		cause := r.Call
		if cause == nil {
			last := min(len(r.States), len(r.Transactions)) - 1 // the purge of an expired row is not among its states
			cause = b.BaselineState.CommitOf(r, last).Operation
		}
		return cause == nil || cause.ID > call.Call.ID
	}
}

// purchase returns the baseline's call in which the buyer pays on the provider's payment page, or nil.
func (b *Model) purchase() *compare.Entity {
	return firstOf(b.OfJob(b.BaselineState), func(r *compare.Entity) bool {
		return isByBuyer(r.Call) && !b.HasVaryingCount(r.Group)
	})
}

// isByBuyer reports whether op is a call by the simulated buyer. It returns false if op is nil.
func isByBuyer(op *history.Operation) bool { return op != nil && op.Call != nil && op.Call.ByBuyer }

func findsPageClosed(op *history.Operation) bool {
	return isByBuyer(op) && op.Call.Status == http.StatusNotFound
}

// judgeDecline judges a run in which a card was declined: see compare.Model.CheckUnpaid.
func (b *Model) judgeDecline(run JudgedRun, end compare.Run) Judgement {
	isDeclined := func(op *history.Operation) bool { return op.Call != nil && op.Call.Declined || findsPageClosed(op) }
	declined := run.History.Where(isDeclined).Operations
	if len(declined) == 0 {
		return Judgement{Inconclusive: "no card was declined"}
	}
	group := declined[0].Names[0]
	if len(b.BaselineState.Groups[group]) == 0 {
		return Judgement{NotTested: "a declined card at " + group + ", which is not compared"}
	}
	payment := b.BaselineState.Groups[group][0]
	return b.judgementOf(run, b.CheckUnpaid(end, payment), func(c *comparison) { c.judgeUnpaid(payment) })
}

// classifyUnpaid classifies an effect that matches the paid baseline although the card was declined.
func (c *comparison) classifyUnpaid(e *entry) classify.Severity {
	want, got := e.d.Want, e.d.Got
	with := c.wholeFields(got)
	switch {
	case e.Field != compare.Whole:
		e.Detail = valueOf(got, e.Field)
		with = compare.State{e.Field: got.Final()[e.Field]}
	case want == got:
		e.Detail = endsAsPaid{c.Noun}
	case want.Added:
		e.Detail = exists{typeOf(want)}
	default:
		e.Detail = updatedAsPaid{typeOf(want)}
	}
	e.Kind, e.Shape, e.Topic, e.Money, e.Detail = Lost, Unpaid, AboutUnpaid, true, unpaidResult{e.Detail}
	if e.Expectation = c.counting(c.All, want.Group, with); want == got {
		e.Expectation = Expectation{}
	}
	e.Expectation.Count = max(0, e.Expectation.Count-1)
	return c.byAnswer(e)
}

// judgeUnpaid promotes the anomalies after a declined card to findings if they clearly require the payment.
//
// Suppose that the run issues a ticket and sends an email without a charge. If nothing else differs from the baseline,
// the program did not notice the decline, and both are findings. If a log row differs too, the program may have
// noticed, so only results known to depend on the payment are findings.
func (c *comparison) judgeUnpaid(payment *compare.Entity) {
	signs := items.Filter(
		c.Compare(compare.Run{FinalState: c.FinalState}, c.BaselineState).Differences,
		func(d compare.Difference) bool {
			f := d.Entity()
			// A missing value from the response, such as the charge id, does not show that the decline was noticed.
			isSign := c.IsState(f.Group, d.Field) || !d.OnlyLacksReplyOf(payment)
			isElsewhere := f.Group != payment.Group && f.Kind != compare.ReplyKind
			isOpen := d.Rule == "" && d.Link == nil
			return isSign && isElsewhere && isOpen
		},
	)
	follows := c.follows(payment)
	isAfter := c.has(func(e entry) bool { return e.Shape == Unpaid && follows(e.d.Want) })
	isSilent := len(c.Replies) == 0 && !slices.ContainsFunc(c.History.Workers, history.Worker.Crashed)
	isCertain := len(signs) == 0 && (isAfter || isSilent)
	hasAllResults := !slices.ContainsFunc(signs, func(d compare.Difference) bool {
		return d.Entity().Call == nil && !c.classifyDifference(d).IsQuestion()
	})
	isKnownPayment := slices.Contains(c.Known.Charging, payment.Group) || isByBuyer(payment.Call)
	for i, e := range c.found {
		if e.Shape != Unpaid || !isKnownPayment {
			continue
		}
		if isAfter && !follows(e.d.Want) {
			continue
		}
		rating := c.Of(e.d.Want, e.d.Field)
		// A buyer's return to the shop says nothing about the payment, so it justifies no result.
		needsMoney := rating.Severity < classify.Unknown && (rating.NeedsPayment || payment.Call.Call.ByBuyer)
		mayBeUnpaidResult := hasAllResults && isAfter && needsMoney
		if isCertain || mayBeUnpaidResult && c.isAsIfPaid(e, follows) {
			c.found[i].rate(classify.Money)
		}
	}
	rank := func(e entry) int { // effects that follow the payment make the clearest report
		switch {
		case e.Shape != Unpaid || follows(e.d.Want) && c.IsResult(e.d.Want, e.d.Field):
			return 0
		case follows(e.d.Want):
			return 1
		}
		return 2
	}
	slices.SortStableFunc(c.found, func(a, b entry) int { return rank(a) - rank(b) })
}

// isAsIfPaid reports whether e matches the paid baseline closely enough to be a finding. A row that is inserted after
// the payment must match in every field, because it may otherwise just log the event.
func (c *comparison) isAsIfPaid(e entry, follows func(*compare.Entity) bool) bool {
	want := e.d.Want
	isAddedLater := false
	if want.Added && !c.IsJobSource(e.Subject) {
		insert := &compare.Entity{Place: want.Place, States: want.States[:1], Transactions: want.Transactions[:1]}
		isAddedLater = follows(insert)
	}
	return e.Field != compare.Whole && !isAddedLater || len(c.Differing(want, e.d.Got)) == 0
}

// classifyUnearned classifies a charge that bought nothing. The anomaly includes the first missing result.
func (c *comparison) classifyUnearned(e *entry) classify.Severity {
	good, charge := e.d.Want, e.d.Charge.Call.Call
	payment := unearnedPayment{amount: charge.Money(), byBuyer: charge.ByBuyer, table: good.Table()}
	missing := items.Filter(c.result.Differences, func(d compare.Difference) bool {
		isPlain := d.Check == "" && d.Link == nil
		return isPlain && d.Want != nil && d.Want.Group == good.Group
	})
	if e.Money = true; len(missing) == 0 { // the expected state contains such a charge too
		e.Kind, e.Shape, e.incomplete = Wrong, Unearned, false
		e.Detail = payment
		return classify.Money
	}
	at := slices.IndexFunc(missing, func(d compare.Difference) bool { return c.IsResult(d.Want, d.Field) })
	like := c.classifyDifference(missing[max(0, at)])
	payment.missing = like.Detail
	e.Kind, e.Detail, e.Field, e.Expectation = Lost, payment, like.Field, like.Expectation
	if like.Kind == Wrong {
		e.Kind, e.incomplete = Wrong, false
	}
	return classify.Money
}

// judgeAbandoned handles a buyer whose last request failed before the payment page, or was delayed until the offer had
// expired. It compares the run with one whose buyer reaches the page and does not pay, which every shop must handle.
// For any other run, it returns the zero Judgement, which does not pass.
func (b *Model) judgeAbandoned(run JudgedRun, end *compare.FinalState) Judgement {
	payment, requests := b.purchase(), b.requestsOf(run.History)
	endsUnanswered := len(requests) > 0 && requests[len(requests)-1].outcome == history.Unanswered
	hasBuyerLeft := endsUnanswered && !run.History.Any(isByBuyer)
	if payment == nil || run.RunKind == Race || !hasBuyerLeft && !outlastsOffer(run.History, payment.Call) {
		return Judgement{}
	}
	if unpaid := b.finalStateOf(CalibrationRun{Refuse: payment.Group}); hasResult(unpaid.History) {
		return b.compare(run, end, unpaid, compare.Abandoned)
	}
	return Judgement{}
}

// outlastsOffer reports whether the buyer in h found the page closed, after more time than the baseline's buyer had
// for purchase. A link that is dead for another reason does not count.
func outlastsOffer(h history.History, purchase *history.Operation) bool {
	lifetime := purchase.Call.ExpiresIn
	return lifetime > 0 && h.Any(func(visit *history.Operation) bool {
		return findsPageClosed(visit) && slices.ContainsFunc(h.Calls(visit.To), func(offer *history.Operation) bool {
			isVisited := offer.Call.Accepted && offer.Call.ID == visit.Call.Ref
			return isVisited && visit.Request.Time-offer.Request.Time >= lifetime
		})
	})
}

// unclaimedCharge returns the baseline's charge if the buyer only approves it, as at PayPal, and the program has taken
// no money in end. Otherwise it returns nil.
func (b *Model) unclaimedCharge(end *compare.FinalState) *compare.Entity {
	takesMoney := func(f *compare.Entity) bool { return slices.Contains(b.Known.Charging, f.Group) }
	if approval := b.purchase(); approval == nil || takesMoney(approval) || slices.ContainsFunc(end.Own(), takesMoney) {
		return nil
	}
	return firstOf(b.BaselineState.Own(), takesMoney)
}

// judgeLeaving judges a run whose buyer pays but never returns to the shop. If the job normally continues with a
// non-GET request, the user is asked whether that completes the purchase, or is a separate action such as a refund.
func (b *Model) judgeLeaving(run JudgedRun, end *compare.FinalState) Judgement {
	if charge := b.unclaimedCharge(end); charge != nil {
		unpaid := b.CheckUnpaid(b.toCheck(run, end), charge)
		return b.judgementOf(run, unpaid, func(c *comparison) { c.judgeUnpaid(charge) })
	}
	j, payment := b.compare(run, end, b.BaselineState, noObstacle), b.purchase()
	for _, s := range b.requestsOf(b.Baseline) {
		name := requestName(s.last(), "return")
		changesAfterPayment := payment != nil && !s.isRead() && s.attempts[0].ID >= payment.Call.ID
		switch role := b.roleOfName(name); {
		case !changesAfterPayment || role == compare.Result:
		case role == compare.Ignore:
			return Judgement{
				NotTested: "a buyer who never comes back, as the job goes on with " + s.route() +
					" (give the purchase as a job of its own)",
			}
		default:
			return askInstead(j, name, AboutReturn, s.route())
		}
	}
	return j
}

// openReservations counts the payment authorizations in a group that were neither captured nor cancelled.
func (b *Model) openReservations(records []*compare.Entity, group string) int {
	if !slices.Contains(b.Known.Reserving, group) {
		return 0
	}
	isEnded := func(reservation *compare.Entity) bool {
		return slices.ContainsFunc(records, func(other *compare.Entity) bool {
			endsIt := slices.Contains(b.Known.Charging, other.Group) || slices.Contains(b.Known.Undoing, other.Group)
			return endsIt && other.Group != group && other.Mentions(reservation.ID)
		})
	}
	return len(items.Filter(records, func(r *compare.Entity) bool { return r.Group == group && !isEnded(r) }))
}

// Reservations returns a note for each kind of payment authorization that the job leaves open even without a fault.
func (b *Model) Reservations() (notes []string) {
	for _, group := range b.Known.Reserving {
		if b.openReservations(b.BaselineState.All, group) > 0 {
			const note = "the %s reserves money with %s, which is not captured or cancelled within a day"
			notes = append(notes, fmt.Sprintf(note, cmp.Or(b.Noun, "job"), group))
		}
	}
	return notes
}
