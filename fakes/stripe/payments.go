package stripe

import (
	"cmp"
	"slices"
)

// The states of an intent are those of https://docs.stripe.com/payments/paymentintents/lifecycle.

// secretOf returns the client secret of an intent or a session. Programs cut it at _secret_ to get the id.
func secretOf(o object) string { return o.id() + "_secret_x" }

// awaitsPayment reports whether an intent can be confirmed.
func awaitsPayment(intent object) bool {
	return intent.isIn("requires_payment_method", "requires_confirmation", "requires_action")
}

// newIntent creates a PaymentIntent. If id is empty, it generates one.
func (a *Account) newIntent(id string, params object) object {
	intent := a.add("payment_intent", id).adopt(params)
	if intent["client_secret"] = secretOf(intent); intent["payment_method"] != nil {
		intent["status"] = "requires_confirmation"
	}
	a.emit("payment_intent.created", intent)
	return intent
}

// checkAmount refuses an amount that is not "a positive integer": https://docs.stripe.com/api/charges/create, and the
// same for PaymentIntents and refunds. A correct program can send 0, when a duplicate request finds an empty basket.
// The code of the error is an assumption: amount_too_small would fit too.
func checkAmount(params object) *Error {
	if params["amount"] != nil && params.number("amount") < 1 {
		return invalid("parameter_invalid_integer", "This value must be greater than or equal to 1.")
	}
	return nil
}

func (a *Account) createIntent(c call) (object, *Error) {
	if err := checkAmount(c.params); err != nil {
		return nil, err
	}
	if _, err := a.customerIn(c.params); err != nil {
		return nil, err
	}
	if err := a.useToken(c.params); err != nil {
		return nil, err
	}
	intent := a.newIntent("", c.params)
	if c.params.is("confirm") {
		c.id = intent.id()
		return a.confirmIntent(c)
	}
	return intent, nil
}

// intentIn returns the intent that a call refers to, or an error if its status is not one of states. A pre-existing
// intent is assumed to be in states[0] until a call changes it.
func (a *Account) intentIn(c call, done string, states ...string) (object, *Error) {
	intent := a.get("payment_intent", c.id)
	if intent.is(isPreexisting) && !intent.is(hasKnownState) {
		intent.set(object{"status": states[0], "amount_received": 0, hasKnownState: true})
	}
	if intent.isIn(states...) {
		return intent, nil
	}
	err := invalid(
		"payment_intent_unexpected_state",
		"This PaymentIntent could not be %s because it has a status of %s.",
		done,
		intent["status"],
	)
	if awaitsPayment(intent) {
		hint := " To let lostreply's buyer pay it, open " + pageOf(intent) + " in your job."
		err.details["message"] = err.details.text("message") + hint
	}
	return nil, err.about(intent)
}

// hasKnownState is the key of an internal flag on a PaymentIntent or charge. An object that predates the run is assumed
// to be in whatever state the first call requires; the flag records that its state is now fixed.
const hasKnownState = "_known_state"

func (a *Account) updateIntent(c call) (object, *Error) {
	if err := checkAmount(c.params); err != nil {
		return nil, err
	}
	if c.params.has("amount") {
		_, err := a.intentIn(c, "updated", "requires_payment_method", "requires_confirmation", "requires_action")
		if err != nil {
			return nil, err
		}
	}
	intent := a.get("payment_intent", c.id).adopt(c.params)
	if c.params["payment_method"] != nil && awaitsPayment(intent) {
		intent["status"] = "requires_confirmation"
	}
	return intent, nil
}

func (a *Account) confirmIntent(c call) (object, *Error) {
	intent, err := a.intentIn(c, "confirmed", "requires_confirmation", "requires_payment_method", "requires_action")
	if err != nil {
		return nil, err
	}
	defer a.sortEvents(len(a.events))
	intent.adopt(c.params.pick("payment_method", "capture_method", "receipt_email", "setup_future_usage", "shipping"))
	card := a.cardNamed(cmp.Or(intent.text("payment_method"), anyCard))
	if !a.pay(intent, card, a.declines) && !intent.isIn("requires_action") {
		err = Declined().about(intent)
		err.details["charge"] = intent["latest_charge"]
	}
	return intent, err
}

// pay attempts to pay an intent with a card, updates the intent's invoice, and reports whether the payment succeeded.
func (a *Account) pay(intent, card object, fails bool) bool {
	invoice := a.find(intent.text("invoice"))
	if intent["payment_method"] = card.id(); card.is(needsAction) && !fails {
		a.emit(
			"payment_intent.requires_action",
			intent.set(object{"status": "requires_action", "next_action": object{"type": "use_stripe_sdk"}}),
		)
		a.noteFailure(invoice, "invoice.payment_action_required")
		return false
	}
	params := intent.pick("amount", "currency", "customer", "description", "invoice", "metadata", "receipt_email",
		"shipping", "statement_descriptor", "transfer_data", "transfer_group", "application_fee_amount")
	params.set(object{"payment_intent": intent.id()})
	charge := a.newCharge(params, card, intent.text("capture_method") != "manual", fails)
	intent.set(object{"latest_charge": charge.id(), "last_payment_error": nil, "next_action": nil})
	if invoice != nil {
		invoice["charge"] = charge.id()
	}
	if !charge.is("paid") {
		failure := Declined().details.set(object{"charge": charge.id(), "payment_method": card.clone()})
		a.emit(
			"payment_intent.payment_failed",
			intent.set(
				object{"status": "requires_payment_method", "payment_method": nil, "last_payment_error": failure},
			),
		)
		a.noteFailure(invoice, "invoice.payment_failed")
		return false
	}
	if intent["setup_future_usage"] != nil && intent["customer"] != nil {
		a.attach(card, intent.text("customer"))
	}
	if !charge.is("captured") {
		a.emit(
			"payment_intent.amount_capturable_updated",
			intent.set(object{"status": "requires_capture", "amount_capturable": intent["amount"]}),
		)
		return true
	}
	a.emit("payment_intent.succeeded", intent.set(object{"status": "succeeded", "amount_received": intent["amount"]}))
	if invoice != nil {
		a.markPaid(invoice, card)
	}
	return true
}

func (a *Account) newCharge(params, card object, captures, fails bool) object {
	charge := a.add("charge", "").
		adopt(params).
		set(object{"payment_method": card.id(), "payment_method_details": detailsOf(card), "source": nil})
	charge["billing_details"] = card.child("billing_details").clone()
	if fails || card.is(isDeclined) {
		a.emit("charge.failed", charge.set(object{
			"status":          "failed",
			"paid":            false,
			"failure_code":    "card_declined",
			"failure_message": "Your card was declined.",
			"outcome": object{
				"network_status": "declined_by_network",
				"reason":         "generic_decline",
				"type":           "issuer_declined",
			},
		}))
		return charge
	}
	if charge["receipt_url"] = "https://pay.stripe.com/receipts/" + charge.id(); captures {
		a.capture(charge, charge.number("amount"))
	}
	a.emit("charge.succeeded", charge)
	return charge
}

// capture captures an amount of a charge. The fee is Stripe's rate for US cards.
func (a *Account) capture(charge object, amount int64) {
	fee := (amount*29+500)/1000 + 30
	booking := a.add("balance_transaction", "").set(charge.pick("currency", "description"))
	booking.set(
		object{"amount": amount, "fee": fee, "net": amount - fee, "source": charge.id(), "available_on": a.now + 2*day},
	)
	charge.set(
		object{"captured": true, "amount_captured": amount, "balance_transaction": booking.id(), hasKnownState: true},
	)
}

// chargeOf returns the latest charge of an intent that is paid or authorized.
func (a *Account) chargeOf(intent object) object {
	if intent["latest_charge"] == nil {
		intent["latest_charge"] = "ch_" + intent.id()
		a.get("charge", intent.text("latest_charge")).
			set(intent.pick("amount", "currency", "customer", "metadata")).
			set(object{"payment_intent": intent.id()})
	}
	return a.get("charge", intent.text("latest_charge"))
}

func (a *Account) captureIntent(c call) (object, *Error) {
	intent, err := a.intentIn(c, "captured", "requires_capture")
	if err != nil {
		return nil, err
	}
	amount := cmp.Or(c.params.number("amount_to_capture"), intent.number("amount"))
	switch {
	case amount > intent.number("amount") && !intent.is(isPreexisting):
		return nil, invalid("amount_too_large", "The amount to capture is greater than the amount that is authorized.")
	case a.declines:
		return nil, Declined().about(intent)
	}
	intent.adopt(c.params.pick("metadata"))["amount"] = max(amount, intent.number("amount"))
	charge := a.chargeOf(intent)
	a.capture(charge, amount)
	a.emit("charge.captured", charge)
	a.emit(
		"payment_intent.succeeded",
		intent.set(object{"status": "succeeded", "amount_received": amount, "amount_capturable": 0}),
	)
	return intent, nil
}

func (a *Account) cancelIntent(c call) (object, *Error) {
	intent, err := a.intentIn(
		c,
		"canceled",
		"requires_capture",
		"requires_payment_method",
		"requires_confirmation",
		"requires_action",
	)
	if err == nil {
		a.abandon(intent, c.params["cancellation_reason"])
	}
	return intent, err
}

// abandon cancels a PaymentIntent, unless it is nil, has succeeded or is already cancelled.
func (a *Account) abandon(intent object, reason any) {
	if intent != nil && !intent.isIn("succeeded", "canceled") {
		a.emit(
			"payment_intent.canceled",
			intent.set(
				object{
					"status":              "canceled",
					"canceled_at":         a.now,
					"cancellation_reason": reason,
					"amount_capturable":   0,
				},
			),
		)
	}
}

func (a *Account) createCharge(c call) (object, *Error) {
	if err := checkAmount(c.params); err != nil {
		return nil, err
	}
	if _, err := a.customerIn(c.params); err != nil {
		return nil, err
	}
	if err := a.useToken(c.params); err != nil {
		return nil, err
	}
	charge := a.newCharge(
		c.params,
		a.cardNamed(cmp.Or(c.params.text("source"), anyCard)),
		c.params["capture"] != false,
		a.declines,
	)
	if !charge.is("paid") {
		err := Declined()
		err.details["charge"] = charge.id()
		return nil, err
	}
	return charge, nil
}

func (a *Account) captureCharge(c call) (object, *Error) {
	charge := a.get("charge", c.id)
	switch {
	case charge.is("captured") && charge.is(hasKnownState):
		return nil, invalid("charge_already_captured", "Charge %s has already been captured.", c.id)
	case charge.is("refunded"):
		return nil, invalid("charge_already_refunded", "Charge %s has already been refunded.", c.id)
	case a.declines || !charge.is("paid"):
		return nil, Declined()
	}
	a.capture(charge, cmp.Or(c.params.number("amount"), charge.number("amount")))
	a.emit("charge.captured", charge)
	return charge, nil
}

func (a *Account) createRefund(c call) (object, *Error) {
	if err := checkAmount(c.params); err != nil {
		return nil, err
	}
	charge := a.get("charge", cmp.Or(c.id, c.params.text("charge")))
	if intent := a.get("payment_intent", c.params.text("payment_intent")); charge == nil && intent != nil {
		if !intent.isIn("succeeded") {
			return nil, invalid("", "This PaymentIntent (%s) does not have a successful charge to refund.", intent.id())
		}
		charge = a.chargeOf(intent)
	} else if charge == nil {
		return nil, invalid(
			"",
			"One of the following params should be provided for this request: payment_intent or charge.",
		)
	}
	return a.refund(charge, c.params)
}

// refund refunds the amount in params, or else the remaining amount. The remaining amount of a pre-existing charge is
// unknown.
func (a *Account) refund(charge, params object) (object, *Error) {
	whole := cmp.Or(charge.number("amount_captured"), charge.number("amount"))
	wanted := charge.number("amount_refunded") + params.number("amount")
	if charge.is(isPreexisting) && wanted >= whole && !charge.is("refunded") {
		whole = wanted + defaultAmount
		charge.set(object{"amount": whole, "amount_captured": whole})
	}
	left := whole - charge.number("amount_refunded")
	amount := cmp.Or(params.number("amount"), left)
	switch {
	case !charge.is("paid"):
		return nil, invalid("", "Charge %s has failed, and can't be refunded.", charge.id())
	case left == 0:
		return nil, invalid("charge_already_refunded", "Charge %s has already been refunded.", charge.id())
	case amount > left:
		return nil, invalid(
			"amount_too_large",
			"Refund amount (%d) is greater than unrefunded amount on charge (%d)",
			amount,
			left,
		)
	}
	before := a.view(charge)
	refund := a.add("refund", "").
		adopt(params).
		set(charge.pick("currency", "payment_intent")).
		set(object{"amount": amount, "charge": charge.id()})
	booking := a.add("balance_transaction", "").set(charge.pick("currency"))
	booking.set(object{
		"amount": -amount, "net": -amount, "source": refund.id(), "type": "refund", "reporting_category": "refund",
	})
	refund["balance_transaction"] = booking.id()
	a.emit("refund.created", refund)
	delete(charge, isGuess)
	a.emitChange(
		"charge.refunded",
		before,
		charge.set(object{"amount_refunded": whole - left + amount, "refunded": amount == left}),
	)
	// The bank's reference comes later, so each refund of a card is updated once:
	// https://docs.stripe.com/refunds#tracing-refunds.
	a.change(refund, func() {
		refund.child("destination_details.card").set(object{"reference_status": "available", "reference": refund.id()})
	})
	return refund, nil
}

// lastPayment returns the newest charge of this run that is captured and not fully refunded, or nil.
func (a *Account) lastPayment() object {
	charges := newestFirst(a.all("charge", "captured", "true", "refunded", "false"))
	return firstOf(slices.DeleteFunc(charges, func(o object) bool { return o.is(isPreexisting) }))
}
