package stripe

import (
	"cmp"
	"time"
)

// The states of a subscription are those of
// https://docs.stripe.com/billing/subscriptions/overview#subscription-statuses. Nothing is prorated.

// Keys of a subscription's internal fields, which API responses omit.
const (
	isNew      = "_new"      // it has sent no event yet
	periods    = "_periods"  // how many have begun since its billing_cycle_anchor
	isReminded = "_reminded" // the events that come before the end of its period are sent
	couponUsed = "_coupon"   // the id of the coupon for its next invoice
	purpose    = "_purpose"  // what the program has said in its Checkout session
)

func hasEnded(subscription object) bool { return subscription.isIn("canceled", "incomplete_expired") }

func (a *Account) itemsOf(subscription object) []object {
	return a.all("subscription_item", "subscription", subscription.id())
}

// priceOf returns the price of a subscription's first item, which determines the billing interval.
func (a *Account) priceOf(subscription object) object {
	return a.get("price", firstOf(a.itemsOf(subscription)).text("price"))
}

// endOfPeriod returns when the nth period after an anchor ends. A month after January 31 is the last day of February,
// and the next one ends on March 31: https://docs.stripe.com/billing/subscriptions/billing-cycle.
func endOfPeriod(anchor int64, price object, nth int64) int64 {
	count := nth * max(1, price.number("recurring.interval_count"))
	switch price.text("recurring.interval") {
	case "day":
		return anchor + count*day
	case "week":
		return anchor + count*7*day
	case "year":
		count *= 12
	}
	from := time.Unix(anchor, 0).UTC()
	end := from.AddDate(0, int(count), 0)
	if end.Day() != from.Day() {
		end = end.AddDate(0, 0, -end.Day())
	}
	return end.Unix()
}

// beginPeriod starts the next billing period. If anew is true, it also resets the billing cycle anchor to now.
func (a *Account) beginPeriod(subscription object, anew bool) {
	if anew {
		subscription.set(object{"billing_cycle_anchor": a.now, periods: 0})
	}
	nth := subscription.number(periods) + 1
	end := endOfPeriod(subscription.number("billing_cycle_anchor"), a.priceOf(subscription), nth)
	subscription.set(object{"current_period_start": a.now, "current_period_end": end, periods: nth, isReminded: false})
}

// trialEnd returns the end of the trial that the parameters ask for, or 0.
func (a *Account) trialEnd(params, price object) int64 {
	days := params.number("trial_period_days")
	if days == 0 && params.is("trial_from_plan") {
		days = price.number("recurring.trial_period_days")
	}
	if end := cmp.Or(params.number("trial_end"), a.now+days*day); end > a.now {
		return end
	}
	return 0
}

func (a *Account) beginTrial(subscription object, end int64) {
	subscription.set(object{
		"status": "trialing", "trial_start": a.now, "trial_end": end, "billing_cycle_anchor": end, periods: 0,
		"current_period_start": a.now, "current_period_end": end, isReminded: false,
	})
}

func (a *Account) guessSubscription(subscription object) {
	subscription.set(object{"status": "active", "start_date": a.now, "customer": "cus_" + subscription.id()})
	a.add("subscription_item", "si_"+subscription.id()).
		set(object{"subscription": subscription.id(), "price": "price_dashboard"})
	a.beginPeriod(subscription, true)
}

// settingsIn returns the parameters that become fields of a subscription as they are.
func settingsIn(params object) object {
	settings := params.clone()
	for _, name := range []string{"billing_cycle_anchor", "discounts", "trial_end"} {
		delete(settings, name)
	}
	return settings
}

// newSubscription creates a subscription with its first invoice, which is open unless it is free. It sends no event:
// see announce.
func (a *Account) newSubscription(params object) object {
	subscription := a.add("subscription", "").adopt(settingsIn(params)).set(object{"start_date": a.now, isNew: true})
	items := params.children("items")
	if len(items) == 0 {
		items = []object{params.pick("plan", "price", "quantity")}
	}
	a.changeItems(subscription, items)
	price := a.priceOf(subscription)
	subscription["currency"] = price["currency"]
	if end := a.trialEnd(params, price); end > 0 {
		a.beginTrial(subscription, end)
	} else if anchor := params.number("billing_cycle_anchor"); anchor > a.now {
		subscription.set(
			object{"billing_cycle_anchor": anchor, "current_period_start": a.now, "current_period_end": anchor},
		)
	} else {
		a.beginPeriod(subscription, true)
	}
	a.applyDiscount(subscription, params)
	a.planEnd(subscription, params)
	for _, item := range params.children("add_invoice_items") {
		a.newInvoiceItem(item.clone().set(subscription.pick("customer")))
	}
	a.finalize(a.invoicePeriod(subscription, "subscription_create"))
	return subscription
}

// announce emits a subscription's creation event, unless it was already emitted.
func (a *Account) announce(subscription object) {
	if subscription.is(isNew) {
		delete(subscription, isNew)
		a.emit("customer.subscription.created", subscription)
		a.begun = append(a.begun,
			Subscription{subscription.id(), subscription.text("customer")})
	}
}

func (a *Account) createSubscription(c call) (object, *Error) {
	if _, err := a.customerIn(c.params); err != nil {
		return nil, err
	}
	behavior := c.params.text("payment_behavior")
	isTrial := c.params.has("trial_period_days") || c.params.has("trial_end") ||
		c.params.is("trial_from_plan") && a.hasTrial(c.params)
	paysNow := behavior != "default_incomplete" && c.params.text("collection_method") != "send_invoice"
	card := a.cardOf(c.params)
	price := a.find(c.params.text("items.0.price"))
	isFree := price != nil && price.number("unit_amount") <= 0
	if card == nil && paysNow && !isTrial && !isFree {
		return nil, invalid(
			"resource_missing",
			"This customer has no attached payment source or default payment method.",
		)
	} else if behavior == "error_if_incomplete" && !isTrial &&
		(card.is(isDeclined) || card.is(needsAction) || a.declines) {
		return nil, Declined()
	}
	defer a.sortEvents(len(a.events))
	subscription := a.newSubscription(c.params)
	switch invoice := a.find(subscription.text("latest_invoice")); {
	case c.params.text("collection_method") == "send_invoice" && subscription.isIn("incomplete"):
		subscription["status"] = "active"
	case invoice.isIn("open") && paysNow:
		a.collect(invoice, a.declines)
	case subscription.isIn("trialing") && card == nil:
		subscription["pending_setup_intent"] = a.newSetup(subscription.pick("customer")).id()
	}
	a.announce(subscription)
	return subscription, nil
}

// hasTrial reports whether the plan that the parameters name has a trial.
func (a *Account) hasTrial(params object) bool {
	plan := a.find(cmp.Or(params.text("items.0.price"), params.text("items.0.plan"), params.text("plan")))
	return plan.number("recurring.trial_period_days") > 0
}

// changeItems adds, updates and removes subscription items. A change without an ID adds an item rather than replacing
// the existing one.
func (a *Account) changeItems(subscription object, changes []object) {
	for _, params := range changes {
		item := a.find(params.id())
		if item == nil && params.id() != "" { // from before the run
			item = firstOf(a.itemsOf(subscription))
		}
		if item == nil {
			item = a.add("subscription_item", "").
				set(object{"subscription": subscription.id(), "price": "price_dashboard"})
		}
		if len(params.pick("price", "plan", "price_data")) > 0 {
			item["price"] = a.priceIn(params, true).id()
		}
		item.adopt(params.pick("quantity", "metadata")).set(params.pick("deleted"))
	}
}

func (a *Account) applyDiscount(subscription, params object) {
	if coupon := a.couponIn(params); coupon != nil && coupon.id() != subscription.text(couponUsed) {
		discount := a.add("discount", "").set(subscription.pick("customer"))
		discount.set(
			object{
				"coupon":       coupon.clone(),
				"source":       object{"type": "coupon", "coupon": coupon.id()},
				"start":        a.now,
				"subscription": subscription.id(),
			},
		)
		subscription.set(
			object{couponUsed: coupon.id(), "discount": discount.clone(), "discounts": []any{discount.id()}},
		)
	}
}

// planEnd schedules the subscription's cancellation if params requests one.
func (a *Account) planEnd(subscription, params object) {
	switch {
	case params.is("cancel_at_period_end") || params["cancel_at"] != nil && params.number("cancel_at") == 0:
		// A cancel_at that is no number is a word, such as max_period_end.
		subscription["cancel_at"] = subscription["current_period_end"]
	case params["cancel_at"] != nil:
		subscription["cancel_at_period_end"] = false
	case params.has("cancel_at_period_end") || params.has("cancel_at"):
		subscription.set(object{"cancel_at": nil, "cancel_at_period_end": false, "canceled_at": nil})
		subscription.child("cancellation_details")["reason"] = nil
		return
	default:
		return
	}
	subscription["canceled_at"] = cmp.Or(subscription.number("canceled_at"), a.now)
	subscription.child("cancellation_details")["reason"] = "cancellation_requested"
}

func (a *Account) updateSubscription(c call) (object, *Error) {
	subscription := a.get("subscription", c.id)
	if hasEnded(subscription) && len(c.params) > len(c.params.pick("cancellation_details", "metadata", "expand")) {
		return nil, invalid("", "A canceled subscription can only update its cancellation_details and metadata.")
	}
	a.changeSubscription(subscription, c.params)
	return subscription, nil
}

// changeSubscription executes an update. If that ends a trial, changes the interval or resets the anchor, a new period
// begins, and is paid at once: https://docs.stripe.com/billing/subscriptions/change-price#billing-periods.
func (a *Account) changeSubscription(subscription, params object) {
	defer a.sortEvents(len(a.events))
	var invoice object
	a.change(subscription, func() {
		interval := endOfPeriod(0, a.priceOf(subscription), 1)
		subscription.adopt(settingsIn(params))
		items := params.children("items")
		// In old API versions, these parameters change the only item.
		if first := params.pick("plan", "price", "quantity"); len(first) > 0 {
			items = append(items, first.set(firstOf(a.itemsOf(subscription)).pick("id")))
		}
		a.changeItems(subscription, items)
		a.applyDiscount(subscription, params)
		endsTrial := subscription.isIn("trialing") && params.text("trial_end") == "now"
		restartsPeriod := func() bool {
			return params.text("billing_cycle_anchor") == "now" || interval != endOfPeriod(0, a.priceOf(subscription), 1)
		}
		if end := params.number("trial_end"); end > a.now && end != subscription.number("trial_end") {
			a.beginTrial(subscription, end)
		} else if endsTrial || subscription.isIn("active") && restartsPeriod() {
			if endsTrial {
				subscription.set(object{"status": "active", "trial_end": a.now})
			}
			a.beginPeriod(subscription, true)
			invoice = a.invoicePeriod(subscription, "subscription_update")
		}
		a.planEnd(subscription, params)
	})
	if invoice != nil {
		a.finalize(invoice)
		a.collect(invoice, a.declines)
	}
}

func (a *Account) changeItem(c call) (object, *Error) {
	subscription := a.get(
		"subscription",
		cmp.Or(a.find(c.id).text("subscription"), c.params.text("subscription"), "sub_"+c.id),
	)
	if hasEnded(subscription) {
		return nil, invalid("", "A canceled subscription can only update its cancellation_details and metadata.")
	}
	a.changeSubscription(subscription, object{"items": []any{c.params.clone().set(object{"id": c.id})}})
	if item := a.find(c.id); item != nil {
		return item, nil
	}
	if newest := firstOf(newestFirst(a.itemsOf(subscription))); newest != nil {
		return newest, nil
	}
	return object{"id": c.id, "deleted": true}, nil
}

func (a *Account) deleteItem(c call) (object, *Error) {
	if a.find(c.id).is("deleted") {
		return nil, missing(c.kind, c.id)
	}
	c.params["deleted"] = true
	return a.changeItem(c)
}

// cancelSubscription treats an already cancelled subscription as missing, as Stripe does:
// https://github.com/stripe/stripe-go/issues/1887.
func (a *Account) cancelSubscription(c call) (object, *Error) {
	subscription := a.get("subscription", c.id)
	if hasEnded(subscription) {
		return nil, missing(c.kind, c.id)
	}
	subscription.adopt(c.params.pick("cancellation_details"))
	subscription.set(object{"cancel_at": nil, "cancel_at_period_end": false, "canceled_at": nil})
	a.end(subscription, "cancellation_requested")
	return subscription, nil
}

// end cancels a subscription immediately. Stripe then stops collecting its invoices.
func (a *Account) end(subscription object, reason string) {
	subscription.set(
		object{
			"status":      "canceled",
			"ended_at":    a.now,
			"canceled_at": cmp.Or(subscription.number("canceled_at"), a.now),
		},
	)
	subscription.child("cancellation_details")["reason"] = reason
	for _, invoice := range a.all("invoice", "subscription", subscription.id()) {
		invoice.set(object{"auto_advance": false, "next_payment_attempt": nil, "automatically_finalizes_at": nil})
	}
	a.emit("customer.subscription.deleted", subscription)
}

// renew begins a subscription's next period, at the end of a period or of its trial. Its invoice stays a draft for an
// hour.
func (a *Account) renew(subscription object) {
	lacksCard := subscription.isIn("trialing") && a.cardOf(subscription) == nil
	switch behavior := subscription.text("trial_settings.end_behavior.missing_payment_method"); {
	case lacksCard && behavior == "cancel":
		a.end(subscription, "cancellation_requested")
	case lacksCard && behavior == "pause":
		a.change(subscription, func() { subscription["status"] = "paused" })
		a.emit("customer.subscription.paused", subscription)
	default:
		a.change(subscription, func() {
			if subscription.isIn("trialing") {
				subscription["status"] = "active"
			}
			a.beginPeriod(subscription, false)
			invoice := a.invoicePeriod(subscription, "subscription_cycle")
			if subscription["pause_collection"] != nil {
				invoice.set(
					object{"auto_advance": false, "next_payment_attempt": nil, "automatically_finalizes_at": nil},
				)
			}
		})
	}
}

// remind sends the events that come some days before the end of a period.
func (a *Account) remind(subscription object) {
	if subscription[isReminded] = true; subscription.isIn("trialing") {
		a.emit("customer.subscription.trial_will_end", subscription)
	}
	if subscription["cancel_at"] == nil {
		a.emit("invoice.upcoming", a.preview(subscription))
	}
}

// lapse ends a subscription whose first invoice was never paid.
func (a *Account) lapse(subscription object) {
	a.change(subscription, func() { subscription.set(object{"status": "incomplete_expired", "ended_at": a.now}) })
	if invoice := a.find(subscription.text("latest_invoice")); invoice.isIn("open") {
		a.void(invoice)
	}
}
