package stripe

import (
	"cmp"
	"strings"
)

func (a *Account) createCustomer(c call) (object, *Error) {
	if err := a.useToken(c.params); err != nil {
		return nil, err
	}
	customer := a.add("customer", c.params.id()).adopt(c.params)
	a.saveSource(customer, c.params)
	a.emit("customer.created", customer)
	if card := a.cardNamed(c.params.text("payment_method")); card != nil {
		a.attach(card, customer.id())
	}
	return customer, nil
}

func (a *Account) updateCustomer(c call) (object, *Error) {
	customer, err := a.existing("customer", c.id)
	if err == nil {
		err = a.useToken(c.params)
	}
	if err == nil {
		a.change(customer, func() { a.saveSource(customer.adopt(c.params), c.params) })
	}
	return customer, err
}

// useToken consumes the one-time token in params, if there is one. A token can't be used again, even after a decline:
// https://docs.stripe.com/api/tokens and https://docs.stripe.com/error-codes#token-already-used.
func (a *Account) useToken(params object) *Error {
	token := cmp.Or(params.text("source"), params.text("card.token"), params.text("card"),
		params.text("payment_method_data.card.token"))
	if a.usedTokens[token] {
		return invalid("token_already_used", "You cannot use a Stripe token more than once: %s. "+
			"With lostreply, give each job its own, such as tok_${n}, or use tok_visa.", token)
	}
	a.usedTokens[token] = isOneTime(token)
	return nil
}

// isOneTime tells a generated token, such as tok_1NzA2b, from a reusable test token, such as tok_visa. Test tokens are
// words, and have a digit only for the version of 3D Secure: https://docs.stripe.com/testing?testing-method=tokens.
func isOneTime(token string) bool {
	return strings.HasPrefix(token, "tok_") && strings.ContainsAny(token, "0123456789") &&
		!strings.HasPrefix(token, "tok_threeDSecure")
}

// saveSource saves a card that is given by a token, as the API for charges does.
func (a *Account) saveSource(customer, params object) {
	if card := a.cardNamed(cmp.Or(params.text("source"), params.text("card"))); card != nil {
		card["customer"], customer["default_source"] = customer.id(), card.id()
	}
}

// deleteCustomer also ends the customer's subscriptions: https://docs.stripe.com/api/customers/delete.
func (a *Account) deleteCustomer(c call) (object, *Error) {
	customer, err := a.existing("customer", c.id)
	if err != nil {
		return nil, err
	}
	for _, subscription := range a.all("subscription", "customer", c.id) {
		if !hasEnded(subscription) {
			a.end(subscription, "cancellation_requested")
		}
	}
	a.emit("customer.deleted", customer)
	return customer.set(object{"deleted": true}), nil
}

// customerIn returns the customer that params references, or nil. A deleted customer is an error.
func (a *Account) customerIn(params object) (object, *Error) {
	customer := a.get("customer", params.text("customer"))
	if customer.is("deleted") {
		return nil, invalid("resource_missing", "No such customer: '%s'", customer.id())
	}
	return customer, nil
}

// Keys of internal fields that mark how a test card fails: https://docs.stripe.com/testing.
const (
	isDeclined      = "_declined"
	isNeverAttached = "_never_attached"
	needsAction     = "_needs_action"
)

// cardNamed returns the payment method with this ID, or nil for "". A test token such as pm_card_visa creates a new
// payment method each time.
func (a *Account) cardNamed(id string) object {
	name, isForTests := strings.CutPrefix(strings.Replace(id, "tok_", "pm_card_", 1), "pm_card_")
	if !isForTests {
		return a.get("payment_method", id)
	}
	card := a.add("payment_method", "")
	if last4, isBrand := map[string]string{"amex": "8431", "discover": "1117", "mastercard": "4444"}[name]; isBrand {
		card.child("card").set(object{"brand": name, "last4": last4})
	}
	card[isNeverAttached] = strings.Contains(name, "chargeDeclined")
	card[isDeclined] = card.is(isNeverAttached) || name == "chargeCustomerFail"
	card[needsAction] = strings.HasPrefix(name, "authenticationRequired") || strings.HasPrefix(name, "threeDSecure")
	return card
}

// detailsOf returns a charge's payment_method_details for a card.
func detailsOf(card object) object {
	details := card.child("card").
		pick("brand", "checks", "country", "exp_month", "exp_year", "fingerprint", "funding", "last4")
	return object{
		"type": "card",
		"card": details.set(
			object{"network": details["brand"], "wallet": nil, "installments": nil, "three_d_secure": nil},
		),
	}
}

func (a *Account) attachCard(c call) (object, *Error) {
	if !strings.Contains(c.id, "_") {
		return nil, missing("PaymentMethod", c.id)
	}
	if _, err := a.customerIn(c.params); err != nil {
		return nil, err
	}
	card := a.cardNamed(c.id)
	if card.is(isNeverAttached) {
		return nil, Declined()
	}
	a.attach(card, c.params.text("customer"))
	return card, nil
}

func (a *Account) attach(card object, customer string) {
	if card.text("customer") != customer {
		a.emit("payment_method.attached", card.set(object{"customer": customer}))
	}
}

func (a *Account) detachCard(c call) (object, *Error) {
	card := a.get("payment_method", c.id)
	if card["customer"] == nil && !card.is(isGuess) {
		return nil, invalid(
			"",
			"The payment method you provided is not attached to a customer so detachment is impossible.",
		)
	}
	before := a.view(card)
	if customer := a.find(card.text("customer")); customer.text("invoice_settings.default_payment_method") == c.id {
		a.change(customer, func() { customer.child("invoice_settings")["default_payment_method"] = nil })
	}
	a.emitChange("payment_method.detached", before, card.set(object{"customer": nil}))
	return card, nil
}

func (a *Account) listCards(c call) (object, *Error) {
	c.kind, c.id, c.action, c.params["customer"] = "payment_method", "", "", c.id
	return a.list(c)
}

// cardOf returns the default payment method of an invoice or subscription, or nil. A pre-existing customer is assumed
// to have one.
func (a *Account) cardOf(o object) object {
	customer := a.get("customer", o.text("customer"))
	id := cmp.Or(
		o.text("default_payment_method"),
		a.find(o.text("subscription")).text("default_payment_method"),
		o.text("default_source"),
		customer.text("invoice_settings.default_payment_method"),
		customer.text("default_source"),
	)
	if id == "" && (customer == nil || customer.is(isPreexisting)) {
		id = "pm_" + customer.id()
	}
	return a.cardNamed(id)
}

func (a *Account) createSetup(c call) (object, *Error) {
	setup := a.newSetup(c.params)
	if c.params.is("confirm") {
		c.id = setup.id()
		return a.confirmSetup(c)
	}
	return setup, nil
}

func (a *Account) newSetup(params object) object {
	setup := a.add("setup_intent", "").adopt(params)
	if setup["client_secret"] = secretOf(setup); setup["payment_method"] != nil {
		setup["status"] = "requires_confirmation"
	}
	a.emit("setup_intent.created", setup)
	return setup
}

func (a *Account) confirmSetup(c call) (object, *Error) {
	setup := a.get("setup_intent", c.id)
	if setup.isIn("succeeded", "canceled") {
		const message = "You cannot confirm this SetupIntent because it has a status of %s."
		return nil, invalid("setup_intent_unexpected_state", message, setup["status"]).about(setup)
	}
	a.saveCard(setup, a.cardNamed(cmp.Or(c.params.text("payment_method"), setup.text("payment_method"), anyCard)))
	return setup, nil
}

// anyCard is the test card that simulated buyers use.
const anyCard = "pm_card_visa"

// saveCard completes a SetupIntent with card. It attaches the card to the customer, and makes it the default of any
// subscription that was waiting for the SetupIntent.
func (a *Account) saveCard(setup, card object) {
	if customer := setup.text("customer"); customer != "" {
		a.attach(card, customer)
	}
	a.emit("setup_intent.succeeded", setup.set(object{"status": "succeeded", "payment_method": card.id()}))
	for _, subscription := range a.all("subscription", "pending_setup_intent", setup.id()) {
		a.change(subscription, func() {
			subscription.set(object{"pending_setup_intent": nil, "default_payment_method": card.id()})
		})
	}
}
