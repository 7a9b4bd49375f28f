package stripe

import (
	"errors"
	"slices"
	"strings"
	"time"
)

// Durations, in seconds.
const (
	hour = 60 * 60
	day  = 24 * hour
)

// task returns an object's next scheduled action, such as a renewal, and its Unix time. do is nil if there is none.
func (a *Account) task(o object) (at int64, do func(object)) {
	switch kind, end := o.kind(), o.number("current_period_end"); {
	case o.is(isPreexisting) || o.is("deleted"):
	case kind == "checkout.session" && o.isIn("open"):
		return o.number("expires_at"), a.expire
	case kind == "subscription" && o.isIn("incomplete"):
		return o.number("created") + 23*hour, a.lapse
	case kind == "invoice" && o.isIn("draft", "open") && o.is("auto_advance") && o["next_payment_attempt"] != nil:
		return o.number("next_payment_attempt"), a.bill
	case kind != "subscription" || !o.isIn("trialing", "active", "past_due"):
	case !o.is(isReminded) && end-3*day > o.number("current_period_start") &&
		(o["cancel_at"] == nil || o.number("cancel_at") >= end):
		return end - 3*day, a.remind
	case o["cancel_at"] != nil && o.number("cancel_at") <= end:
		return o.number("cancel_at"), func(o object) { a.end(o, "cancellation_requested") }
	default:
		return end, a.renew
	}
	return 0, nil
}

// next returns the earliest task of all objects. Its function is nil if there is none.
func (a *Account) next() (at int64, do func()) {
	for _, id := range a.ids {
		if due, task := a.task(a.objects[id]); task != nil && (do == nil || due < at) {
			at, do = due, func() { task(a.objects[id]) }
		}
	}
	return at, do
}

// Due returns the time of the next scheduled action, such as a renewal or a payment retry. It returns false if nothing
// is scheduled.
func (a *Account) Due() (time.Time, bool) {
	at, do := a.next()
	return time.Unix(at, 0), do != nil
}

// Advance runs all scheduled actions that are due by now, each with its own timestamp.
func (a *Account) Advance(now time.Time) {
	for at, do := a.next(); do != nil && at <= now.Unix(); at, do = a.next() {
		first := len(a.events)
		a.now = max(a.now, at)
		do()
		a.sortEvents(first)
	}
	a.now = now.Unix()
}

// bill makes an attempt to pay an invoice.
func (a *Account) bill(invoice object) {
	if invoice.isIn("draft") {
		a.finalize(invoice)
	}
	if !a.collect(invoice, a.cardsFail) {
		return
	}
	var prices []string
	for _, line := range invoice.children(lines) {
		prices = append(prices, line.text("price.id"))
	}
	subscription := a.find(invoice.text("subscription"))
	a.bills = append(a.bills, Bill{
		Invoice:      invoice.id(),
		Subscription: invoice.text("subscription"),
		Customer:     invoice.text("customer"),
		Prices:       strings.Join(prices, " "),
		Metadata:     invoice.text("subscription_details.metadata") + subscription.text(purpose),
		Email:        strings.TrimSuffix(invoice.text("customer_email"), buyerEmail),
		Amount:       invoice.number("amount_paid"),
		Currency:     invoice.text("currency"),
	})
}

// Act is something that happens on Stripe's side without an API call, such as a renewal or a dashboard refund.
type Act string

// The values of Act. The subscription acts apply to the oldest subscription of this run that has not ended.
const (
	EndPeriod   Act = "end-period"   // its period or its trial ends. It renews, unless it is cancelled
	FailRenewal Act = "fail-renewal" // the same, but the card is declined
	PayRetry    Act = "pay-retry"    // Stripe tries again, and the card works
	FailRetries Act = "fail-retries" // all retries fail, which ends the subscription
	Cancel      Act = "cancel"       // the customer cancels in the portal, for the end of the period
	Refund      Act = "refund"       // the last payment is refunded in the dashboard
)

// Begin starts an act, which is complete once Advance has reached the returned time. It returns an error if a
// precondition is missing, such as a subscription to renew.
func (a *Account) Begin(now time.Time, act Act) (until time.Time, _ error) {
	a.Advance(now)
	a.cardsFail = act == FailRenewal || act == FailRetries
	all := slices.DeleteFunc(a.all("subscription"), func(o object) bool { return o.is(isPreexisting) })
	subscription := firstOf(slices.DeleteFunc(slices.Clone(all), hasEnded))
	invoice := a.find(subscription.text("latest_invoice"))
	switch {
	case act == Refund && a.lastPayment() == nil:
		return now, errors.New("no payment of this run can be refunded")
	case act == Refund:
		_, _ = a.refund(a.lastPayment(), object{"reason": "requested_by_customer"}) // something is left of it
		return now, nil
	case act == EndPeriod && subscription == nil && len(all) > 0: // it shows that nothing is billed any more
		subscription = all[0]
	case subscription == nil:
		return now, errors.New("no subscription of this run is still running")
	}
	switch act {
	case Cancel:
		a.changeSubscription(subscription, object{"cancel_at_period_end": true})
		return now, nil
	case EndPeriod, FailRenewal: // its invoice is paid an hour later
		return time.Unix(max(a.now, subscription.number("current_period_end")+hour+60), 0), nil
	}
	if !subscription.isIn("past_due") || invoice["next_payment_attempt"] == nil {
		return now, errors.New("no renewal has failed, so Stripe has nothing to retry")
	}
	end := invoice.number("next_payment_attempt")
	for attempt := invoice.number("attempt_count"); act == FailRetries && attempt < int64(len(retries)); attempt++ {
		end += retries[attempt] * day
	}
	return time.Unix(end+60, 0), nil
}
