package main

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/jackc/pgx/v5"
)

// webhookSecret is also in the project's .env, where lostreply finds it.
const webhookSecret = "whsec_only_for_tests"

// session is a checkout session of Stripe. An event about a payment intent has only its ID and Metadata.
type session struct {
	ID, URL  string
	Status   string `json:"payment_status"`
	Payment  string `json:"payment_intent"`
	Cents    int    `json:"amount_total"`
	Email    string `json:"customer_email"`
	Metadata struct{ Ref string }
}

type event struct {
	Type string
	Data struct{ Object session }
}

// provider is the part of a checkout that depends on the payment provider.
type provider struct {
	// newPage starts a payment, and returns what redirect needs to send the buyer there.
	newPage  func(order) (page string, _ error)
	redirect func(page string) reply
	// returnedFrom fetches the payment of a buyer who has come back.
	returnedFrom func(*http.Request) (session, error)
	// webhook returns the work that a webhook asks for, or nil if it is not the provider's.
	webhook func(_ *http.Request, body []byte) func() error
}

func checkoutProvider() provider {
	if variant.Provider == "mollie" {
		return provider{newMolliePage, redirectToMollie, returnedFromMollie, mollieWebhook}
	}
	return provider{newStripePage, redirectTo, returnedFromStripe, stripeWebhook}
}

func routeCheckout() {
	routeOrder("POST /checkout", startCheckout)
	route("GET /success", showSuccess)
	route("POST /webhook", takeWebhook)
}

func startCheckout(r *http.Request) (reply, error) {
	pageFor := savedPageFor
	if way("order-on-payment") {
		pageFor = newPageFor
	}
	page, err := pageFor(orderIn(r))
	return checkoutProvider().redirect(page), err
}

func redirectTo(page string) reply { return reply{status: http.StatusSeeOther, location: page} }

// newPageFor needs no key, as a session that nobody opens expires.
func newPageFor(o order) (string, error) {
	page, err := checkoutProvider().newPage(o)
	afterAttempt(o, err)
	return page, err
}

func newStripePage(o order) (string, error) {
	var s session
	err := call(stripeAPI+"checkout/sessions", url.Values{
		"mode":           {"payment"},
		"customer_email": {o.email},
		"success_url":    {shopAddress + "/success?session={CHECKOUT_SESSION_ID}"},

		"metadata[ref]":                      {o.ref},
		"payment_intent_data[metadata][ref]": {o.ref},

		"line_items[0][quantity]":                       {"1"},
		"line_items[0][price_data][currency]":           {"eur"},
		"line_items[0][price_data][unit_amount]":        {fmt.Sprint(o.cents)},
		"line_items[0][price_data][product_data][name]": {"Lamp"},
	}, "", &s)
	return s.URL, err
}

// savedPageFor commits the order, and then returns its Stripe Checkout URL. Duplicate requests get the same URL, so the
// buyer can't pay twice.
func savedPageFor(o order) (page string, err error) {
	err = db.atomically(func(tx database) error {
		isNew, err := place(tx, &o, pending)
		if isNew || err != nil {
			return err
		}
		return tx.query(`select coalesce(payment_page, '') from orders where id = $1`, o.id).get(&page)
	})
	if page != "" || err != nil {
		return page, err
	}
	if page, err = newPageFor(o); err != nil {
		return "", err
	}
	save := db.query(`update orders set payment_page = coalesce(payment_page, $2) where id = $1
		returning payment_page`, o.id, page)
	err = save.get(&page)
	return page, err
}

func returnedFromStripe(r *http.Request) (s session, err error) {
	err = call(stripeAPI+"checkout/sessions/"+url.PathEscape(r.FormValue("session")), nil, "", &s)
	return s, err
}

func showSuccess(r *http.Request) (reply, error) {
	s, err := checkoutProvider().returnedFrom(r)
	if err != nil {
		return reply{}, err
	}
	if s.Status != "paid" && !bug("page-believes-url") {
		return reply{status: http.StatusPaymentRequired, text: "nothing is paid"}, nil
	}
	if !way("webhook-only") {
		if err := fulfil(s); err != nil {
			return reply{}, err
		}
	}
	track(refOf(s))
	return ok("thank you"), nil
}

// refOf returns the orders.ref value for a Checkout session. If orders are created only after payment, that is the
// session ID.
func refOf(s session) string {
	if way("order-on-payment") {
		return s.ID
	}
	return s.Metadata.Ref
}

// fulfil records the payment of a Checkout session. The webhook handler and the success page may call it repeatedly and
// concurrently.
func fulfil(s session) error {
	o := order{cents: s.Cents, ref: refOf(s), email: s.Email}
	err := db.atomically(func(tx database) (err error) {
		isDue := true
		switch {
		case way("order-on-payment"):
			isDue, err = place(tx, &o, pending)
		case bug("decline-is-final"):
			isDue, err = tx.query(`select id from orders where ref = $1 and status <> 'failed'`, o.ref).find(&o.id)
		default:
			err = tx.query(`select id from orders where ref = $1`, o.ref).lookUp(&o.id)
		}
		if !isDue || err != nil {
			return err
		}
		return book(tx, o, payment{id: s.Payment})
	})
	if errors.Is(err, pgx.ErrNoRows) { // the payment is for another application that shares the account
		return nil
	}
	return err
}

func takeWebhook(r *http.Request) (reply, error) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return reply{}, err
	}
	handle := checkoutProvider().webhook(r, body)
	if handle == nil {
		return reply{status: http.StatusBadRequest, text: "not from the provider"}, nil
	}
	switch {
	case bug("webhook-answered-first"):
		go untilDone(handle)
	case bug("webhook-error-ignored"):
		logError(handle())
	default:
		err = handle()
	}
	return ok("received"), err
}

func stripeWebhook(r *http.Request, body []byte) func() error {
	var e event
	if !isSigned(body, r.Header.Get("Stripe-Signature")) || json.Unmarshal(body, &e) != nil {
		return nil
	}
	return e.handle
}

// handle ignores a decline, as the buyer can try another card on the same page.
func (e event) handle() error {
	s := e.Data.Object
	isPaid := e.Type == "checkout.session.completed" && s.Status == "paid"
	isDeclined := e.Type == "payment_intent.payment_failed"
	switch {
	case isPaid && !bug("no-webhook"):
		return fulfil(s)
	case strings.HasPrefix(e.Type, "checkout.session.") && bug("each-event-is-paid"):
		return fulfil(s)
	case isDeclined && bug("decline-is-final"):
		return db.exec(`update orders set status = 'failed' where ref = $1 and status = 'pending'`, s.Metadata.Ref)
	case isDeclined && bug("late-decline-wins"):
		return db.exec(`update orders set status = 'failed' where ref = $1`, s.Metadata.Ref)
	}
	return nil
}

// isSigned verifies a webhook's Stripe-Signature header, such as t=17,v1=5257a8.
func isSigned(body []byte, header string) bool {
	fields, err := url.ParseQuery(strings.ReplaceAll(header, ",", "&"))
	mac := hmac.New(sha256.New, []byte(webhookSecret))
	fmt.Fprintf(mac, "%s.%s", fields.Get("t"), body)
	return err == nil && hmac.Equal([]byte(fields.Get("v1")), []byte(hex.EncodeToString(mac.Sum(nil))))
}
