package stripe

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Keys of a Checkout Session's internal fields, which API responses omit.
const (
	lines       = "_lines" // also of an invoice
	sessionData = "_params"
	versionUsed = "_version"
)

const (
	portalPath = "/p/session/"
	// buyerEmail is what a buyer enters if the program has given no address.
	buyerEmail = "buyer@example.com"
)

func pageOf(o object) string { return "https://checkout.stripe.com/c/pay/" + o.id() }

func (a *Account) createSession(c call) (object, *Error) {
	if _, err := a.customerIn(c.params); err != nil {
		return nil, err
	}
	session := a.add("checkout.session", "").set(object{"expires_at": a.now + day}).adopt(c.params)
	session.set(
		object{
			sessionData:        c.params,
			versionUsed:        cmp.Or(c.version, olderVersion),
			"url":              pageOf(session),
			"shipping_options": []any{},
		},
	)
	if c.params["ui_mode"] != nil && !strings.HasPrefix(session.text("ui_mode"), "hosted") {
		session.set(object{"client_secret": secretOf(session), "url": nil})
	}
	if c.params["subscription_data"] != nil && c.params["mode"] == nil {
		session["mode"] = "subscription"
	}
	switch mode := session.text("mode"); {
	case mode == "setup":
		setup := a.newSetup(c.params.child("setup_intent_data").clone().set(session.pick("customer")))
		session.set(object{"setup_intent": setup.id(), "payment_status": "no_payment_required"})
	case mode == "payment" && session.text(versionUsed) < deferredIntent:
		a.addLines(session, c.params)
		a.intentFor(session, "")
	default:
		a.addLines(session, c.params)
	}
	return session, nil
}

// addLines sets a Checkout Session's line items and totals. With a trial, the buyer pays only the one-time prices.
func (a *Account) addLines(session, params object) {
	isSubscription := session.text("mode") == "subscription"
	items := append(params.children("line_items"), params.children("subscription_data.items")...)
	if len(items) == 0 {
		items = []object{{"price": "price_dashboard"}}
	}
	var all []object
	for _, item := range items {
		price, quantity := a.priceIn(item, isSubscription), max(1, item.number("quantity"))
		all = append(all, object{
			"id":              a.newID("item"),
			"object":          "item",
			"price":           price.clone(),
			"quantity":        quantity,
			"currency":        price["currency"],
			"description":     a.get("product", price.text("product"))["name"],
			"amount_discount": 0,
			"amount_tax":      0,
		})
	}
	session[lines] = listOf(all)
	var subtotal int64
	recurring, _ := itemsFor(session)
	for _, line := range all {
		amount := line.number("price.unit_amount") * line.number("quantity")
		hasSamePrice := func(item object) bool { return item.text("price") == line.text("price.id") }
		if isSubscription && slices.ContainsFunc(recurring, hasSamePrice) &&
			a.trialEnd(params.child("subscription_data"), a.find(recurring[0].text("price"))) > 0 {
			amount = 0
		}
		line.set(object{"amount_subtotal": amount, "amount_total": amount})
		subtotal += amount
	}
	discount := discountOf(a.couponIn(params), subtotal)
	session.set(object{"currency": all[0]["currency"], "amount_subtotal": subtotal, "amount_total": subtotal - discount})
	session.child("total_details")["amount_discount"] = discount
}

// itemsFor splits a session's line items into subscription items and one-time items for the first invoice.
func itemsFor(session object) (recurring, once []object) {
	for _, line := range session.children(lines) {
		item := object{"price": line.at("price.id"), "quantity": line["quantity"]}
		if line.at("price.recurring") != nil {
			recurring = append(recurring, item)
		} else {
			once = append(once, item)
		}
	}
	if len(recurring) == 0 {
		return once, nil
	}
	return recurring, once
}

// intentFor returns a session's PaymentIntent. It creates one if there is none, or if id is given.
func (a *Account) intentFor(session object, id string) object {
	if intent := a.find(session.text("payment_intent")); intent != nil && id == "" {
		return intent
	}
	params := session.child(sessionData + ".payment_intent_data").clone().set(session.pick("currency", "customer"))
	intent := a.newIntent(id, params.set(object{"amount": session.number("amount_total")}))
	session["payment_intent"] = intent.id()
	return intent
}

func (a *Account) listLineItems(c call) (object, *Error) {
	session := a.get("checkout.session", c.id)
	return pageOfList(session.children(lines), c).set(session.pick(isGuess)), nil
}

func (a *Account) expireSession(c call) (object, *Error) {
	session := a.get("checkout.session", c.id)
	if !session.isIn("open") {
		return nil, invalid(
			"",
			"Only Checkout Sessions with a status in [\"open\"] can be expired. This Checkout Session has a status of %q.",
			session["status"],
		)
	}
	a.expire(session)
	return session, nil
}

func (a *Account) expire(session object) {
	a.abandon(a.find(session.text("payment_intent")), "automatic")
	a.emit("checkout.session.expired", session.set(object{"status": "expired", "url": nil}))
}

// Offer describes something that a buyer can complete: a Checkout session, a PaymentIntent or a SetupIntent.
type Offer struct {
	// Amount is in the smallest unit of the Currency.
	Amount   int64
	Currency string
	// Return is the URL to which the buyer is redirected afterwards. It is empty if the shop hosts the payment form.
	Return string
	// IsOpen is false once the offer is paid, cancelled or expired. IsReservation is true if the payment is only
	// authorized, to be captured later.
	IsOpen, IsReservation bool
}

// Offer returns the state at time now of the session or intent with this ID. It returns false if no such object was
// created in this run.
func (a *Account) Offer(now time.Time, id string) (Offer, bool) {
	a.Advance(now)
	o := a.find(id)
	offer := Offer{
		Amount:        o.number("amount"),
		Currency:      o.text("currency"),
		IsOpen:        awaitsPayment(o),
		IsReservation: o.text("capture_method") == "manual",
	}
	if o.kind() == "checkout.session" {
		offer.Amount = o.number("amount_total")
		offer.IsOpen = o.isIn("open") && !a.find(o.text("payment_intent")).isIn("canceled")
		offer.Return = strings.ReplaceAll(
			cmp.Or(o.text("success_url"), o.text("return_url")),
			"{CHECKOUT_SESSION_ID}",
			o.id(),
		)
	}
	return offer, !o.is(isPreexisting) &&
		slices.Contains([]string{"checkout.session", "payment_intent", "setup_intent"}, o.kind())
}

// OfferIn searches text for the ID of an open Checkout session or the client secret of an open intent. It returns that
// object's ID, or "".
func (a *Account) OfferIn(now time.Time, text string) string {
	for _, kind := range []string{"checkout.session", "payment_intent", "setup_intent"} {
		for _, o := range a.all(kind) {
			name := o.id()
			if kind != "checkout.session" {
				name = o.text("client_secret")
			}
			wholeName := regexp.QuoteMeta(name) + `(\D|$)` // cs_1 must not match cs_12
			offer, exists := a.Offer(now, o.id())
			if exists && offer.IsOpen && regexp.MustCompile(wholeName).MatchString(text) {
				return o.id()
			}
		}
	}
	return ""
}

// Pay simulates a buyer who submits a card for the open session or intent with this ID. If isDeclined is true, the
// payment fails and the offer stays open.
func (a *Account) Pay(id string, isDeclined bool) {
	defer a.sortEvents(len(a.events))
	o, card := a.find(id), a.cardNamed(anyCard)
	switch o.kind() {
	case "payment_intent":
		a.pay(o, card, isDeclined)
	case "setup_intent":
		if !isDeclined {
			a.saveCard(o, card)
		}
	default:
		a.paySession(o, card, isDeclined)
	}
}

func (a *Account) paySession(session, card object, fails bool) {
	mode, details := session.text("mode"), object{"name": "Ann Buyer"}
	details["email"] = cmp.Or(
		session.text("customer_email"),
		a.find(session.text("customer")).text("email"),
		buyerEmail,
	)
	card.child("billing_details").set(details)
	needsCustomer := mode == "subscription" || session.text("customer_creation") == "always" ||
		session.is("invoice_creation.enabled") ||
		mode == "payment" && session["customer_creation"] == nil && session.text(versionUsed) < deferredIntent
	if session["customer"] == nil && needsCustomer {
		customer := a.add("customer", "").set(details)
		session["customer"] = customer.id()
		a.emit("customer.created", customer)
	} else if customer := a.find(session.text("customer")); customer != nil && customer["email"] == nil {
		a.change(customer, func() { customer["email"] = details["email"] })
	}
	switch {
	case mode == "setup" && fails:
		return
	case mode == "setup":
		a.saveCard(a.find(session.text("setup_intent")).set(session.pick("customer")), card)
	case mode == "subscription":
		if !a.subscribe(session, card, fails) {
			return
		}
	case session.number("amount_total") == 0:
		session["payment_status"] = "no_payment_required"
	default:
		intent := a.intentFor(session, "").set(session.pick("customer"))
		if !a.pay(intent, card, fails) {
			return
		} else if intent.isIn("succeeded") {
			session["payment_status"] = "paid"
			a.addReceipt(session, intent)
		}
	}
	details.set(
		object{
			"address": object{
				"city":        nil,
				"country":     "US",
				"line1":       nil,
				"line2":       nil,
				"postal_code": nil,
				"state":       nil,
			},
			"phone":      nil,
			"tax_exempt": "none",
			"tax_ids":    []any{},
		},
	)
	a.emit(
		"checkout.session.completed",
		session.set(object{"status": "complete", "url": nil, "customer_details": details}),
	)
}

// addReceipt creates the invoice for a session's payment, if the program wants one.
func (a *Account) addReceipt(session, intent object) {
	if !session.is("invoice_creation.enabled") {
		return
	}
	var all []object
	for _, line := range session.children(lines) {
		all = append(all, a.newLine(line.child("price"), line.number("quantity")))
	}
	invoice := a.newInvoice(
		session.child("invoice_creation.invoice_data").clone().set(session.pick("customer")),
		all,
		a.couponIn(session.child(sessionData)),
	)
	invoice.set(object{"payment_intent": intent.id(), "charge": intent["latest_charge"]})
	a.finalize(invoice)
	session["invoice"], intent["invoice"] = invoice.id(), invoice.id()
	a.markPaid(invoice, nil)
}

// subscribe creates a session's subscription, and reports whether its first invoice was paid. Before API version basil,
// the subscription starts as incomplete. Since basil, it is created only after the payment:
// https://docs.stripe.com/changelog/basil/2025-03-31/checkout-legacy-subscription-upgrade.
func (a *Account) subscribe(session, card object, fails bool) bool {
	isLegacy, isFree := session.text(versionUsed) < basil, session.number("amount_total") == 0
	if fails && isFree {
		return false
	} else if fails && !isLegacy {
		return a.pay(
			a.newIntent("", session.pick("currency", "customer").set(object{"amount": session["amount_total"]})),
			card,
			true,
		)
	}
	subscription := a.find(session.text(pendingSubscription))
	if subscription == nil {
		recurring, once := itemsFor(session)
		params := session.child(sessionData + ".subscription_data").
			clone().
			set(session.child(sessionData).pick("discounts"))
		subscription = a.newSubscription(
			params.set(
				object{"customer": session["customer"], "items": listOf(recurring), "add_invoice_items": listOf(once)},
			),
		)
		subscription[purpose] = fmt.Sprint(session.pick("client_reference_id", "metadata"))
		if session[pendingSubscription] = subscription.id(); isLegacy && subscription.isIn("incomplete") {
			a.announce(subscription)
		}
	}
	invoice := a.find(subscription.text("latest_invoice"))
	switch {
	case isFree && session.text("payment_method_collection") == "if_required":
		session["payment_status"] = "no_payment_required"
	case isFree:
		a.attach(card, session.text("customer"))
		subscription["default_payment_method"], session["payment_status"] = card.id(), "paid"
	default:
		if invoice[savesCard] = true; !a.pay(a.find(invoice.text("payment_intent")), card, fails) {
			return false
		}
		session["payment_status"] = "paid"
	}
	a.announce(subscription)
	session.set(object{"subscription": subscription.id(), "invoice": invoice.id()})
	return true
}

// pendingSubscription is the key of an internal Checkout Session field. It stores the ID of the subscription that the
// first payment attempt created, for later attempts to reuse.
const pendingSubscription = "_subscription"

func (a *Account) createPortal(c call) (object, *Error) {
	if _, err := a.customerIn(c.params); err != nil {
		return nil, err
	}
	portal := a.add("billing_portal.session", "").set(object{"configuration": "bpc_default"}).adopt(c.params)
	address := "https://billing.stripe.com" + portalPath + portal.id()
	return portal.set(object{"flow": c.params["flow_data"], "url": address}), nil
}

// readPortal is a customer's visit of the portal. If the session leads to a cancellation or to a change of plan, the
// customer confirms it: https://docs.stripe.com/customer-management/portal-deep-links.
func (a *Account) readPortal(c call) (object, *Error) {
	portal := a.find(c.id)
	if portal == nil {
		return nil, missing("billing_portal.session", c.id)
	}
	flow := portal.child("flow")
	subscription := a.get("subscription", flow.text(flow.text("type")+".subscription"))
	if subscription != nil && !hasEnded(subscription) {
		switch flow.text("type") {
		case "subscription_cancel":
			a.changeSubscription(subscription, object{"cancel_at_period_end": true})
		case "subscription_update_confirm":
			a.changeSubscription(subscription, flow.child(flow.text("type")).pick("items"))
		}
	}
	return object{location: cmp.Or(flow.text("after_completion.redirect.return_url"), portal.text("return_url"))}, nil
}
