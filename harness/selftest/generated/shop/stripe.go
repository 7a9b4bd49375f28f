package main

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"
)

// statusError is a reply of a service with a status of 400 or more.
type statusError int

func (s statusError) Error() string { return fmt.Sprint("status ", int(s)) }

const (
	errInvalid  = statusError(http.StatusBadRequest)
	errDeclined = statusError(http.StatusPaymentRequired)
	errInternal = statusError(http.StatusInternalServerError)
	errTooMany  = statusError(http.StatusTooManyRequests)
	errDown     = statusError(http.StatusServiceUnavailable)
)

// isRefusal reports whether err is a permanent rejection (400 or 402): the call had no effect, and a retry would fail
// too.
func isRefusal(err error) bool { return errors.Is(err, errInvalid) || errors.Is(err, errDeclined) }

// transport disables keep-alive, so that a connection broken during one call can't fail a later call.
var transport = &http.Transport{DisableKeepAlives: true}

// call sends a GET, or a POST if form is not nil. key is an optional idempotency key. The JSON response is decoded into
// into, unless that is nil.
func call(address string, form url.Values, key string, into any) error {
	if form == nil {
		return send(address, "", nil, key, into)
	}
	return send(address, "application/x-www-form-urlencoded", []byte(form.Encode()), key, into)
}

type object = map[string]any

// postJSON is like call, with a JSON body.
func postJSON(address string, fields object, key string, into any) error {
	body, err := json.Marshal(fields)
	if err != nil {
		return err
	}
	return send(address, "application/json", body, key, into)
}

func send(address, contentType string, body []byte, key string, into any) error {
	return withRetries(func() error { return sendOnce(address, contentType, body, key, into) })
}

func sendOnce(address, contentType string, body []byte, key string, into any) error {
	method := http.MethodGet
	if body != nil {
		method = http.MethodPost
	}
	request, err := http.NewRequest(method, address, bytes.NewReader(body))
	if err != nil {
		return err
	}
	if body != nil {
		request.Header.Set("Content-Type", contentType)
	}
	request.Header.Set("Authorization", "Bearer sk_test_1")
	if key != "" {
		request.Header.Set("Idempotency-Key", key)
	}
	client := http.Client{Transport: transport, Timeout: 20 * time.Second}
	if bug("no-timeout") {
		client.Timeout = 0
	}
	reply, err := client.Do(request)
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	if reply.StatusCode >= http.StatusBadRequest {
		return statusError(reply.StatusCode)
	}
	if into == nil {
		return nil
	}
	return json.NewDecoder(reply.Body).Decode(into)
}

const stripeAPI = "https://api.stripe.com/v1/"

// chargeAtStripe charges the saved card, and returns the payment's ID. purpose is stored as metadata, so that the
// payment can be found after a 500.
func chargeAtStripe(purpose string, cents int, email, key string) (id string, err error) {
	kind, form := "payment_intents", url.Values{
		"amount": {fmt.Sprint(cents)}, "currency": {"eur"}, "receipt_email": {email}, "metadata[purpose]": {purpose},
	}
	if habit("charges-api") {
		kind = "charges"
		form.Set("source", "tok_visa")
	} else {
		form.Set("payment_method", "pm_card_visa")
		form.Set("confirm", "true")
	}
	var made struct{ ID string }
	if err = call(stripeAPI+kind, form, key, &made); errors.Is(err, errInternal) {
		return findPayment(kind, purpose)
	}
	return made.ID, err
}

// findPayment searches Stripe for a payment that succeeded although its call returned 500. Retrying can't reveal that:
// Stripe replays the 500 until the idempotency key expires, and then charges again.
func findPayment(kind, purpose string) (id string, err error) {
	var found struct{ Data []struct{ ID, Status string } }
	search := url.Values{"query": {"metadata['purpose']:'" + purpose + "'"}}
	if err := call(stripeAPI+kind+"/search?"+search.Encode(), nil, "", &found); err != nil {
		return "", fmt.Errorf("search: %v", err) // not wrapped, as a refused search says nothing about the payment
	}
	for _, each := range found.Data {
		if each.Status == "succeeded" {
			return each.ID, nil
		}
	}
	return "", errInternal
}

func keyOf(o order) string {
	switch {
	case bug("no-key"):
		return ""
	case bug("random-key"):
		return rand.Text()
	case bug("key-of-the-minute"):
		return fmt.Sprint("order-", o.id, "-", time.Now().Unix()/60)
	case bug("constant-key"):
		return "order-{id}"
	}
	return fmt.Sprint("order-", o.id)
}

// charge charges an order's amount, and returns the payment's ID.
func charge(o order) (id string, err error) {
	purpose, key := fmt.Sprint("order-", o.id), keyOf(o)
	id, err = chargeAtStripe(purpose, o.cents, o.email, key)
	if bug("second-provider") && err != nil && !isRefusal(err) {
		fields := object{"amount": object{"value": o.cents, "currency": "EUR"}, "reference": purpose}
		return "adyen", postJSON("https://checkout-test.adyen.com/v71/payments", fields, key, nil)
	}
	return id, err
}
