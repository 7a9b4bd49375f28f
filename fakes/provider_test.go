package fakes_test

import (
	"cmp"
	"net"
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"lostreply/fakes"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// roundTrip is a request to a provider, with what must come of it.
type roundTrip struct {
	request  string // METHOD PATH BODY
	header   []string
	after    time.Duration
	declined string // the name of the call, if its card fails
	status   int
	has      string // part of the response, or of its Location
	isEffect bool
}

const (
	euros     = `"amount": {"value": "25.00", "currency": "EUR"}`
	recurring = `POST /v2/payments {"sequenceType": "recurring", "customerId": "cst_7", ` + euros + `}`
	checkout  = `POST /v2/payments {"redirectUrl": "http://shop/back", "webhookUrl": "https://shop/hook?o=1", ` +
		euros + `}`
	units    = `"purchase_units": [{"custom_id": "o7", "amount": {"value": "25.00", "currency_code": "EUR"}}]`
	order    = "/v2/checkout/orders/5O190127TN0000001"
	capture  = "POST " + order + "/capture"
	refund   = "POST /v2/payments/captures/3C679366HH0000001/refund "
	adyenOne = "POST /v71/payments/NC6HT9CRT0000001"
	adyenPay = `POST /v71/payments {"reference": "o7", "amount": {"value": 2500, "currency": "EUR"}}`
)

func builtIn(t *testing.T, name string) *testService {
	t.Helper()
	text := "{system: s, programs: {p: {command: [sh]}}, services: {" + name + ": {}}}"
	system, err := scenario.LoadDraft(t.TempDir(), []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	service, _ := yaml.Get(system.Services, name)
	return serve(t, name, service, nil, holdNothing{})
}

func (s *testService) play(trips ...roundTrip) {
	s.t.Helper()
	var elapsed atomic.Int64
	s.gate.Start = time.Date(2030, 1, 2, 0, 0, 0, 0, time.UTC)
	s.gate.Now = func() time.Duration { return time.Duration(elapsed.Load()) }
	client := caller()
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	for _, each := range trips {
		elapsed.Add(int64(each.after))
		s.Decline(each.declined, 1)
		parts, before := strings.SplitN(each.request+" ", " ", 3), s.Counts().Effects
		got := do(s.t.Context(), client, newRequest(s.t, parts[0], s.url+parts[1], parts[2], each.header...))
		text, isEffect := got.header.Get("Location")+got.body, s.Counts().Effects > before
		if got.status != cmp.Or(each.status, 200) || !strings.Contains(text, each.has) || isEffect != each.isEffect {
			s.t.Errorf("%+v\ngot %d, effect %v: %s %v", each, got.status, isEffect, text, got.err)
		}
	}
}

func TestProviders(t *testing.T) {
	t.Parallel()
	key, requestID := []string{"Idempotency-Key", "k"}, []string{"PayPal-Request-Id", "k"}
	for name, trips := range map[string][]roundTrip{
		"mollie: the buyer pays once": {
			{request: checkout, status: 201, has: "https://www.mollie.com/checkout/tr_1", isEffect: true},
			{request: "POST /v2/payments/tr_1/refunds {}", status: 422},
			{request: "GET /checkout/tr_1", status: 303, has: "http://shop/back", isEffect: true},
			{request: "GET /checkout/tr_1", status: 303, has: "http://shop/back"},
			{request: "GET /v2/payments/tr_1", after: time.Hour, has: `"status":"paid"`},
			{request: "DELETE /v2/payments/tr_1", status: 422},
		},
		"mollie: an unpaid payment expires": {
			{request: checkout, status: 201, isEffect: true},
			{request: "GET /checkout/tr_1", declined: "buy", status: 303},
			{request: "GET /v2/payments/tr_1", after: 14 * time.Minute, has: `"status":"open"`},
			{request: "GET /v2/payments/tr_1", after: time.Hour, has: `"expiredAt":"2030-01-02T00:15:00Z"`},
		},
		"mollie: an open payment can be updated, and its timer delays no other": {
			{request: checkout, status: 201, isEffect: true},
			{request: `PATCH /v2/payments/tr_1 {"description": "hat"}`, has: "hat", isEffect: true},
			{request: `PATCH /v2/payments/tr_1 {"description": "hat"}`, has: "hat"},
			{request: recurring, status: 201, isEffect: true},
			{request: "POST /v2/payments/tr_2/refunds {" + euros + "}", status: 201, isEffect: true},
			{request: "GET /v2/payments/tr_2/refunds/re_1", has: `"status":"refunded"`},
		},
		"mollie: an older payment is refunded once, and is not listed": {
			{request: `POST /v2/payments/tr_old/refunds {"metadata": {"order": 7}}`, status: 201, isEffect: true},
			{request: "POST /v2/payments/tr_old/refunds {}", status: 422},
			{request: "GET /v2/payments", has: `"count":0`},
			{request: "GET /v2/customers/tr_old", status: 404},
		},
		"mollie: a key lasts an hour": {
			{request: recurring, header: key, status: 201, has: `"status":"paid"`, isEffect: true},
			{request: recurring, header: key, after: 59 * time.Minute, status: 201, has: "tr_1"},
			{request: recurring, header: key, after: time.Minute, status: 201, has: "tr_2", isEffect: true},
			{request: "GET /v2/customers/cst_7/payments", has: `"count":2`},
			{request: "GET /v2/customers/cst_8/payments", has: `"payments":[]`},
		},
		"mollie: refunds add up": {
			{request: recurring, status: 201, isEffect: true},
			{request: `POST /v2/payments/tr_1/refunds {"amount": {"value": "0.001"}}`, status: 422},
			{request: `POST /v2/payments/tr_1/refunds {"amount": {"value": "19.99"}}`, status: 201, isEffect: true},
			{request: `POST /v2/payments/tr_1/refunds {"amount": {"value": "5.02"}}`, status: 422},
			{request: "GET /v2/payments/tr_1", has: `"amountRemaining":{"currency":"EUR","value":"5.01"}`},
			{request: "GET /v2/payments/tr_1/refunds", has: `"count":1`},
			{request: "GET /v2/payments/tr_old/refunds", has: `"count":0`},
		},
		"paypal: an order is approved and captured": {
			{
				request: `POST /v2/checkout/orders {"application_context": {"return_url": "http://shop/?o=7"}, ` +
					units + `}`,
				status: 201, has: `"status":"CREATED"`, isEffect: true,
			},
			{request: capture, status: 422, has: "ORDER_NOT_APPROVED"},
			{request: "GET /checkoutnow?token=5O190127TN0000001", status: 303, has: "?o=7&token=5O19", isEffect: true},
			{request: capture, header: requestID, declined: "capture", status: 422, has: "DECLINED"},
			{request: capture, header: requestID, status: 201, has: `"captures":[`, isEffect: true},
			{request: capture, header: requestID, status: 200, has: `"captures":[`},
			{request: capture, status: 422, has: "ORDER_ALREADY_CAPTURED"},
			{request: "GET /v1/reporting/transactions?end_date=2030-01-02", has: `"custom_field":"o7"`},
			{request: "GET /v1/reporting/transactions?end_date=2030-01-01", has: `"total_items":0`},
			{request: "GET /v1/reporting/transactions?start_date=2030-01-02T00:00:01Z", has: `"total_items":0`},
			{request: refund, status: 201, has: `"value":"25.00"`, isEffect: true},
			{request: refund, status: 422, has: "CAPTURE_FULLY_REFUNDED"},
		},
		"paypal: an expired order is gone": {
			{request: "POST /v2/checkout/orders {" + units + "}", status: 201, isEffect: true},
			{request: "GET " + order, after: 5 * time.Hour, has: `"status":"CREATED"`},
			{request: "GET " + order, after: time.Hour, status: 404, has: "RESOURCE_NOT_FOUND"},
			{request: "GET /checkoutnow?token=5O190127TN0000001", status: 404},
		},
		"paypal: another header is no key, and an older capture sets no limit": {
			{request: refund + "{" + euros + "}", header: key, status: 201, isEffect: true},
			{request: refund + "{" + euros + "}", header: key, status: 201, isEffect: true},
			{request: refund + "{" + euros + "}", header: requestID, status: 201, isEffect: true},
			{request: refund + "{" + euros + "}", header: requestID, status: 201},
		},
		"paypal: a partial capture can be repeated": {
			{request: "POST /v2/payments/authorizations/A/capture {" + euros + "}", status: 201, isEffect: true},
			{request: "POST /v2/payments/authorizations/A/capture {" + euros + "}", status: 201, isEffect: true},
			{request: "POST /v2/payments/authorizations/B/capture", status: 201, isEffect: true},
			{request: "POST /v2/payments/authorizations/B/capture", status: 422, has: "ALREADY_CAPTURED"},
		},
		"adyen: only what was captured can be refunded": {
			{request: adyenPay, isEffect: true},
			{request: adyenOne + `/captures {"amount": {"value": 900}}`, status: 201, isEffect: true},
			{request: adyenOne + `/refunds {"amount": {"value": 900}}`, status: 201, isEffect: true},
			{request: adyenOne + `/refunds {"amount": {"value": 900}}`, status: 201},
		},
		"adyen: a captured payment can't be cancelled": {
			{request: adyenPay, isEffect: true},
			{request: adyenOne + "/cancels", status: 201},
		},
		"adyen: a reservation can't be refunded or exceeded": {
			{
				request: `POST /v71/payments {"additionalData": {"manualCapture": "true"}, "amount": {"value": 900}}`,
				has:     `"resultCode":"Authorised"`, isEffect: true,
			},
			{request: adyenOne + `/refunds {"amount": {"value": 900}}`, status: 201},
			{request: adyenOne + `/captures {"amount": {"value": 901}}`, status: 201},
			{request: adyenOne + "/cancels", status: 201, isEffect: true},
		},
		"adyen: a refusal has the status of a success": {
			{request: adyenPay, header: key, declined: "pay", has: `"resultCode":"Refused"`},
			{request: adyenPay, header: key, has: `"resultCode":"Refused"`},
			{request: adyenPay, has: `"resultCode":"Authorised"`, isEffect: true},
			{request: "POST /v71/payments/NC6HT9CRT0000001/refunds", status: 201, has: "received"},
			{request: "POST /v71/payments/NC6HT9CRT0000002/refunds", status: 201, has: "received", isEffect: true},
			{request: "POST /v71/payments {}", status: 422, has: "amount.value"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			service, _, _ := strings.Cut(name, ":")
			builtIn(t, service).play(trips...)
		})
	}
}

func TestTheHistoryLinksARefundToItsCharge(t *testing.T) {
	t.Parallel()
	s := builtIn(t, "paypal")
	saved := `POST /v2/checkout/orders {"payment_source": {"card": {"vault_id": "v"}}, ` + units + "}"
	s.play(
		roundTrip{request: saved, status: 201, isEffect: true},
		roundTrip{request: refund, status: 201, isEffect: true},
		roundTrip{request: "GET /v1/reporting/transactions?page=1"},
		roundTrip{request: "GET /v1/reporting/transactions?store_id=1"},
		roundTrip{request: "GET /v2/checkout/orders/OLDER"},
	)
	calls := s.Journal()
	got := []any{
		calls[0].Name, calls[1].Parents, calls[1].Money(), calls[2].Recalled, calls[3].Recalled, calls[4].Recalled,
	}
	sum := history.Money{Amount: 2500, Currency: "EUR"}
	want := []any{"pay", []string{calls[0].ID, "5O190127TN0000001"}, sum, true, false, false}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAMistypedAmountFieldIsAViolation(t *testing.T) {
	t.Parallel()
	const file = `
unit: minor
objects: {payment: {assume: paid, fields: {id: "${id}"}, states: {paid: {}}}}
calls:
  pay: {post: /pay, does: charge}
  refund: {post: /refund, ref: of, does: refund, undoes: pay, object: payment, amount: sum}`
	for fields, suspect := range map[string]string{
		`"sum": 5, "order": 7`:      "",
		`"reason": "returned"`:      "",
		`"amount": 5`:               "only in amount.",
		`"items": [{"sum": "5.0"}]`: "only in items.0.sum.",
	} {
		s := newTestService(t, "acme", file, "", nil)
		trip := roundTrip{request: `POST /refund {"of": 12, ` + fields + "}", has: suspect, isEffect: suspect == ""}
		if suspect != "" {
			trip.status = http.StatusUnprocessableEntity
		}
		s.play(trip)
		if got := s.Journal()[0].Violation; !strings.Contains(got, suspect) {
			t.Errorf("%s: the violation is %q", fields, got)
		}
	}
}

func TestAKeyInAField(t *testing.T) {
	t.Parallel()
	newTestService(t, "square", "calls: {pay: {post: /pay, key: {field: once}}}", "", nil).play(
		roundTrip{request: `POST /pay {"once": "k"}`, isEffect: true},
		roundTrip{request: `POST /pay {"once": "k"}`},
		roundTrip{request: `POST /pay {"idempotency_key": "k"}`, isEffect: true},
	)
}

type alarm struct {
	length time.Duration
	ring   func()
}

// manualTimer hands each alarm to the test.
type manualTimer chan alarm

func (m manualTimer) After(length time.Duration, ring func()) func() bool {
	m <- alarm{length, ring}
	return func() bool { return true }
}

func (manualTimer) Sleep(time.Duration, <-chan struct{}) {}

func TestAWebhookGoesToThePaymentsURLWithTheProvidersRetries(t *testing.T) {
	t.Parallel()
	s, timer := builtIn(t, "mollie"), make(manualTimer, 10)
	s.WebhookConfig = &fakes.WebhookConfig{Time: timer, Dial: func(*url.URL) (net.Conn, string) { return nil, "" }}
	s.play(roundTrip{request: checkout, status: 201, isEffect: true})
	s.server.PayFor("https://www.mollie.com/checkout/tr_12")
	s.server.PayFor("https://www.mollie.com/checkout/tr_1")
	if paid := s.Journal()[1]; !paid.ByBuyer || paid.ExpiresIn != 15*time.Minute || len(timer) != 2 {
		t.Fatalf("%d alarms after the payment %+v", len(timer), paid)
	}
	<-timer // the expiry
	for _, want := range []time.Duration{time.Second, time.Minute, 2 * time.Minute} {
		next := <-timer
		if next.ring(); next.length != want {
			t.Fatalf("an attempt after %s, want %s", next.length, want)
		}
	}
	delivery := s.gate.History().Operations[2]
	if !delivery.Contains("POST /hook?o=1") || !delivery.Contains("id=tr_1") || delivery.Webhook.Cause != 2 {
		t.Errorf("the delivery is %+v: %s", delivery.Webhook, delivery.Request.Raw)
	}
}
