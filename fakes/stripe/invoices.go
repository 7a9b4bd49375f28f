package stripe

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// The states of an invoice are those of https://docs.stripe.com/invoicing/integration/workflow-transitions.

// Keys of an invoice's internal fields, which API responses omit. Invoices also use the keys lines and couponUsed.
const (
	savesCard = "_saves_card" // the card that pays it becomes that of its subscription
	discount  = "_discount"   // of one of its lines
)

// retries lists the delays, in days, before each retry of a failed invoice payment. If the last retry fails, the
// subscription is cancelled. Real accounts can configure this:
// https://docs.stripe.com/billing/revenue-recovery/smart-retries.
var retries = []int64{3, 5, 7}

func (a *Account) newLine(price object, quantity int64) object {
	line := a.blank("line_item", a.newID("line_item"))
	delete(line, "created")
	if price["recurring"] != nil {
		line["plan"] = planOf(price)
	}
	return line.set(object{
		"amount":      price.number("unit_amount") * quantity,
		"currency":    price["currency"],
		"quantity":    quantity,
		"price":       price.clone(),
		"type":        "invoiceitem",
		"description": fmt.Sprintf("%d × %s", quantity, a.get("product", price.text("product")).text("name")),
		"period":      object{"start": a.now, "end": a.now},
		"pricing": object{
			"type":                "price_details",
			"price_details":       object{"price": price.id(), "product": price["product"]},
			"unit_amount_decimal": price["unit_amount_decimal"],
		},
	})
}

// linesOf returns the invoice line items for one billing period of a subscription.
func (a *Account) linesOf(subscription object, start, end int64, isFree bool) (all []object) {
	for _, item := range a.itemsOf(subscription) {
		line := a.newLine(a.get("price", item.text("price")), item.number("quantity"))
		details := object{
			"subscription":      subscription.id(),
			"subscription_item": item.id(),
			"invoice_item":      nil,
			"proration":         false,
		}
		line.set(details).set(subscription.pick("metadata")).set(object{
			"type":   "subscription",
			"period": object{"start": start, "end": end},
			"parent": object{
				"type":                      "subscription_item_details",
				"subscription_item_details": details,
				"invoice_item_details":      nil,
			},
		})
		if isFree {
			line["amount"] = 0
		}
		all = append(all, line)
	}
	return all
}

func (a *Account) createInvoiceItem(c call) (object, *Error) {
	invoice := a.get("invoice", c.params.text("invoice"))
	if invoice != nil && !invoice.isIn("draft") {
		return nil, invalid("invoice_not_editable", "You can only add invoice items to draft invoices.")
	}
	item := a.newInvoiceItem(c.params)
	if invoice != nil {
		a.change(invoice, func() { a.addUp(invoice, append(invoice.children(lines), item.child(lines))) })
	}
	return item, nil
}

// newInvoiceItem creates an invoice item. Unless params names an invoice, it stays pending until the customer's next.
func (a *Account) newInvoiceItem(params object) object {
	priced := params.clone()
	if params["amount"] == nil {
		priced["amount"] = params["unit_amount"]
	}
	line := a.newLine(a.priceIn(priced, false), max(1, params.number("quantity"))).
		set(params.pick("description", "metadata", "period"))
	item := a.add("invoiceitem", "").adopt(params).set(line.pick("amount", "currency", "period", "price", "pricing"))
	line.set(
		object{
			"invoice_item": item.id(),
			discount:       discountOf(a.couponIn(params), line.number("amount")),
			"parent": object{
				"type":                      "invoice_item_details",
				"invoice_item_details":      object{"invoice_item": item.id(), "proration": false},
				"subscription_item_details": nil,
			},
		},
	)
	a.emit("invoiceitem.created", item.set(object{"date": a.now, "discounts": []any{}, lines: line}))
	return item
}

// newInvoice creates a draft invoice with the given line items. coupon may be nil.
func (a *Account) newInvoice(params object, all []object, coupon object) object {
	invoice := a.draft(a.add("invoice", ""), params, all, coupon)
	if invoice.is("auto_advance") && invoice.text("billing_reason") != "subscription_create" &&
		invoice.text("billing_reason") != "subscription_update" {
		invoice.set(object{"automatically_finalizes_at": a.now + hour, "next_payment_attempt": a.now + hour})
	}
	a.emit("invoice.created", invoice)
	return invoice
}

func (a *Account) draft(invoice, params object, all []object, coupon object) object {
	invoice.set(object{"period_start": a.now, "period_end": a.now}).
		adopt(params).
		set(object{"discounts": []any{}, couponUsed: coupon.id()})
	customer := a.get("customer", invoice.text("customer"))
	invoice.set(object{"customer_email": customer["email"], "customer_name": customer["name"]})
	if subscription := a.get("subscription", invoice.text("subscription")); subscription != nil {
		invoice.set(subscription.pick("discount", "discounts"))["subscription_details"] = subscription.pick("metadata")
		invoice["parent"] = object{
			"type":                 "subscription_details",
			"quote_details":        nil,
			"subscription_details": subscription.pick("metadata").set(object{"subscription": subscription.id()}),
		}
	}
	a.addUp(invoice, all)
	return invoice
}

// addUp sets an invoice's line items and totals.
func (a *Account) addUp(invoice object, all []object) {
	var subtotal int64
	for _, line := range all {
		subtotal += line.number("amount") - line.number(discount)
		line["subtotal"], line["invoice"], invoice["currency"] = line["amount"], invoice.id(), line["currency"]
	}
	total := subtotal - discountOf(a.find(invoice.text(couponUsed)), subtotal)
	invoice.set(object{
		lines:                    listOf(all),
		"subtotal":               subtotal,
		"subtotal_excluding_tax": subtotal,
		"total":                  total,
		"total_excluding_tax":    total,
		"amount_due":             total,
		"amount_remaining":       total,
	})
}

// takePending calls bill with the lines of the customer's pending invoice items, and returns the resulting invoice.
func (a *Account) takePending(customer string, bill func([]object) object) object {
	items := a.all("invoiceitem", "customer", customer, "invoice", "")
	var all []object
	for _, item := range items {
		all = append(all, item.child(lines))
	}
	invoice := bill(all)
	for _, item := range items {
		item["invoice"] = invoice.id()
	}
	return invoice
}

// invoicePeriod creates the draft for the period of a subscription that has just begun.
func (a *Account) invoicePeriod(subscription object, reason string) object {
	params := subscription.pick("customer", "collection_method").
		set(object{"subscription": subscription.id(), "billing_reason": reason, "auto_advance": true})
	// An invoice's own period is the one that has just ended.
	if last := a.find(subscription.text("latest_invoice")); last != nil {
		params["period_start"] = last["created"]
	}
	coupon := a.find(subscription.text(couponUsed))
	own := a.linesOf(subscription, a.now, subscription.number("current_period_end"), subscription.isIn("trialing"))
	invoice := a.takePending(subscription.text("customer"), func(pending []object) object {
		return a.newInvoice(params, append(pending, own...), coupon)
	})
	subscription["latest_invoice"] = invoice.id()
	if coupon.text("duration") == "once" && invoice.number("subtotal") > 0 {
		subscription.set(object{couponUsed: nil, "discount": nil, "discounts": []any{}})
	}
	return invoice
}

func (a *Account) createInvoice(c call) (object, *Error) {
	if _, err := a.customerIn(c.params); err != nil {
		return nil, err
	}
	bill := func(pending []object) object { return a.newInvoice(c.params, pending, a.couponIn(c.params)) }
	behavior := c.params.text("pending_invoice_items_behavior")
	includesByDefault := c.version != "" && c.version < deferredIntent
	if behavior == "include" || behavior == "" && includesByDefault {
		return a.takePending(c.params.text("customer"), bill), nil
	}
	return bill(nil), nil
}

// preview returns the invoice that a subscription will get next.
func (a *Account) preview(subscription object) object {
	start := subscription.number("current_period_end")
	end := endOfPeriod(
		subscription.number("billing_cycle_anchor"),
		a.priceOf(subscription),
		subscription.number(periods)+1,
	)
	params := subscription.pick("customer").
		set(object{"subscription": subscription.id(), "billing_reason": "upcoming", "next_payment_attempt": start + hour})
	return a.draft(
		a.blank("invoice", "upcoming_in_"+subscription.id()),
		params,
		a.linesOf(subscription, start, end, false),
		a.find(subscription.text(couponUsed)),
	)
}

func (a *Account) previewInvoice(c call) (object, *Error) {
	subscription := a.get("subscription", c.params.text("subscription"))
	if subscription == nil && c.params["customer"] == nil {
		return nil, invalid(
			"",
			"You must either provide a `customer` or a `subscription` to the upcoming invoice endpoint.",
		)
	} else if subscription == nil {
		subscription = firstOf(
			slices.DeleteFunc(a.all("subscription", "customer", c.params.text("customer")), hasEnded),
		)
	}
	if subscription == nil || hasEnded(subscription) || subscription["cancel_at"] != nil {
		err := missing("", "")
		err.details.set(
			object{
				"code":    "invoice_upcoming_none",
				"message": "No upcoming invoices for customer: " + c.params.text("customer"),
			},
		)
		return nil, err
	}
	return a.preview(subscription), nil
}

func (a *Account) listLines(c call) (object, *Error) {
	invoice := a.get("invoice", c.id)
	return pageOfList(invoice.children(lines), c).set(invoice.pick(isGuess)), nil
}

// finalize turns a draft invoice into an open one, with a number and a PaymentIntent. A zero invoice is paid
// immediately.
func (a *Account) finalize(invoice object) {
	customer := a.get("customer", cmp.Or(invoice.text("customer"), "cus_"+invoice.id()))
	invoice.set(object{
		"status": "open", "effective_at": a.now, "ending_balance": 0,
		"automatically_finalizes_at": nil, "webhooks_delivered_at": a.now,
		"number":             fmt.Sprintf("%s-%04d", strings.ToUpper(strings.ReplaceAll(customer.id(), "_", "")), customer.number("next_invoice_sequence")),
		"hosted_invoice_url": "https://invoice.stripe.com/i/" + invoice.id(),
		"invoice_pdf":        "https://pay.stripe.com/invoice/" + invoice.id() + "/pdf",
	}).child("status_transitions")["finalized_at"] = a.now
	customer.set(
		object{"next_invoice_sequence": customer.number("next_invoice_sequence") + 1, "currency": invoice["currency"]},
	)
	if invoice.number("amount_due") > 0 && invoice["payment_intent"] == nil {
		params := invoice.pick("currency", "customer").
			set(object{"amount": invoice["amount_due"], "invoice": invoice.id(), "description": "Payment for Invoice"})
		if invoice.text("billing_reason") == "subscription_create" {
			params.set(object{"description": "Subscription creation", "setup_future_usage": "off_session"})
		} else if invoice["subscription"] != nil {
			params["description"] = "Subscription update"
		}
		invoice["payment_intent"] = a.newIntent("", params).id()
	}
	if invoice["payment_intent"] != nil {
		a.add("invoice_payment", "").set(invoice.pick("currency")).set(object{
			"invoice":          invoice.id(),
			"amount_requested": invoice["amount_due"],
			"payment":          object{"type": "payment_intent", "payment_intent": invoice["payment_intent"]},
		})
	}
	if a.emit("invoice.finalized", invoice); invoice["payment_intent"] == nil {
		a.markPaid(invoice, nil)
	}
}

// collect tries to pay an invoice with its customer's card, if it is still open. It reports whether that has charged
// the card.
func (a *Account) collect(invoice object, fails bool) bool {
	if !invoice.isIn("open") || invoice.text("collection_method") == "send_invoice" {
		invoice["next_payment_attempt"] = nil
		return false
	}
	card := a.cardOf(invoice)
	if card == nil {
		a.noteFailure(invoice, "invoice.payment_failed")
		return false
	}
	return a.pay(a.find(invoice.text("payment_intent")), card, fails)
}

// markPaid records that an invoice is paid, and makes its subscription active. The card is nil if none has paid it.
func (a *Account) markPaid(invoice, card object) {
	a.change(invoice, func() {
		invoice.set(object{
			"status": "paid", "paid": true, "attempted": true, "auto_advance": false,
			"next_payment_attempt": nil, "amount_paid": invoice["amount_due"],
			"amount_remaining": 0, "attempt_count": invoice.number("attempt_count") + min(1, invoice.number("amount_due")),
		}).child("status_transitions")["paid_at"] = a.now
	})
	for _, payment := range a.all("invoice_payment", "invoice", invoice.id()) {
		payment.set(object{"status": "paid", "amount_paid": invoice["amount_due"]})
		payment.child("status_transitions")["paid_at"] = a.now
	}
	if subscription := a.find(invoice.text("subscription")); subscription != nil {
		a.change(subscription, func() {
			if card != nil &&
				(invoice.is(savesCard) || subscription.text("payment_settings.save_default_payment_method") == "on_subscription") {
				subscription["default_payment_method"] = card.id()
			}
			if subscription.isIn("incomplete", "past_due", "unpaid") &&
				subscription.text("latest_invoice") == invoice.id() {
				subscription["status"] = "active"
			}
		})
	}
	a.emit("invoice.paid", invoice)
	if !invoice.is("paid_out_of_band") {
		a.emit("invoice.payment_succeeded", invoice)
	}
}

// noteFailure records a failed payment attempt for an invoice, which may be nil. Stripe schedules a retry, except for a
// subscription's first invoice.
func (a *Account) noteFailure(invoice object, event string) {
	if invoice == nil {
		return
	}
	attempts, isFirst := invoice.number("attempt_count")+1, invoice.text("billing_reason") == "subscription_create"
	givesUp := attempts > int64(len(retries))
	a.change(invoice, func() {
		invoice.set(object{"attempted": true, "attempt_count": attempts, "next_payment_attempt": nil})
		if invoice.is("auto_advance") && !isFirst && !givesUp {
			invoice["next_payment_attempt"] = a.now + retries[attempts-1]*day
		}
	})
	a.emit(event, invoice)
	switch subscription := a.find(invoice.text("subscription")); {
	case subscription == nil || isFirst || hasEnded(subscription):
	case givesUp:
		a.end(subscription, "payment_failed")
	default:
		a.change(subscription, func() { subscription["status"] = "past_due" })
	}
}

// invoiceIn returns the invoice that a call refers to, or an error if its status is not one of states.
func (a *Account) invoiceIn(c call, states ...string) (object, *Error) {
	invoice := a.get("invoice", c.id)
	if invoice.is(isGuess) && invoice[lines] == nil {
		a.addUp(invoice, []object{a.newLine(a.get("price", "price_dashboard"), 1)})
		if !slices.Contains(states, "draft") {
			invoice["status"] = states[0]
		}
	}
	if !invoice.isIn(states...) {
		return nil, invalid("", "Invoice is already %s", invoice["status"])
	}
	return invoice, nil
}

func (a *Account) finalizeInvoice(c call) (object, *Error) {
	invoice, err := a.invoiceIn(c, "draft")
	if err == nil {
		if a.finalize(invoice.adopt(c.params)); invoice.is("auto_advance") && invoice.isIn("open") {
			invoice["next_payment_attempt"] = a.now + hour
		}
	}
	return invoice, err
}

func (a *Account) sendInvoice(c call) (object, *Error) {
	invoice, err := a.invoiceIn(c, "draft", "open", "paid")
	if invoice.isIn("draft") {
		a.finalize(invoice)
	}
	if err == nil {
		a.emit("invoice.sent", invoice)
	}
	return invoice, err
}

func (a *Account) payInvoice(c call) (object, *Error) {
	invoice, err := a.invoiceIn(c, "draft", "open", "uncollectible")
	if err != nil {
		return nil, err
	}
	defer a.sortEvents(len(a.events))
	if invoice.isIn("draft") {
		a.finalize(invoice)
	}
	card := a.cardNamed(cmp.Or(c.params.text("payment_method"), a.cardOf(invoice).id(), anyCard))
	switch intent := a.find(invoice.text("payment_intent")); {
	case invoice.isIn("paid"):
	case c.params.is("paid_out_of_band"):
		a.markPaid(invoice.set(object{"paid_out_of_band": true}), nil)
	case !a.pay(intent, card, a.declines):
		return nil, Declined().about(intent)
	}
	return invoice, nil
}

func (a *Account) voidInvoice(c call) (object, *Error) {
	invoice, err := a.invoiceIn(c, "open", "uncollectible")
	if err == nil {
		a.void(invoice)
	}
	return invoice, err
}

func (a *Account) void(invoice object) {
	a.abandon(a.find(invoice.text("payment_intent")), "void_invoice")
	invoice.set(object{"status": "void", "auto_advance": false, "next_payment_attempt": nil})
	invoice.child("status_transitions")["voided_at"] = a.now
	a.emit("invoice.voided", invoice)
}
