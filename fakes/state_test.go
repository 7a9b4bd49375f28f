package fakes_test

import (
	"strings"
	"testing"

	"lostreply/harness/fault"
	"lostreply/harness/history"
)

func TestStripesObjectsHaveStates(t *testing.T) {
	s := newStripe(t, nil)
	for _, each := range []struct {
		request string
		status  int
		has     string
	}{
		{"POST payment_intents?amount=900&confirm=true&capture_method=manual", 200, `"status":"requires_capture"`},
		{"POST payment_intents/pi_1/confirm", 400, `"code":"payment_intent_unexpected_state"`},
		{"POST payment_intents/pi_1/capture", 200, `"status":"succeeded"`},
		{"POST payment_intents/pi_1/capture", 400, `"payment_intent":{"amount":900,`},
		{"POST payment_intents/pi_1/cancel", 400, `"code":"payment_intent_unexpected_state"`},
		{"POST refunds?payment_intent=pi_1&amount=500", 200, `"amount":500`},
		{"POST refunds?charge=ch_pi_1&amount=500", 400, `"code":"amount_too_large"`},
		{"POST refunds?charge=ch_pi_1", 200, `"amount":400`},
		{"GET charges/ch_pi_1", 200, `"amount_refunded":900`},
		{"POST refunds?payment_intent=pi_1&amount=1", 400, `"code":"charge_already_refunded"`},
		// Of a charge from before the run, the amount is not known.
		{"POST refunds?charge=ch_old&amount=500", 200, ""},
		{"POST refunds?charge=ch_old&amount=500", 200, ""},
		{"POST refunds?charge=ch_old", 200, ""},
		{"POST refunds?charge=ch_old", 400, `"code":"charge_already_refunded"`},
		{"POST subscriptions?items[0][price]=price_gold", 200, `"id":"price_gold","livemode":false`},
		{"GET subscriptions", 200, `"object":"subscription_item"`},
		{"GET subscriptions/sub_old", 200, `"items":{"data":[{`},
	} {
		method, path, _ := strings.Cut(each.request, " ")
		if got := s.call(method, "/v1/"+path, ""); got.status != each.status || !strings.Contains(got.body, each.has) {
			t.Errorf("%s gets %d %s, want %d and %s", each.request, got.status, got.body, each.status, each.has)
		}
	}
}

func TestAKeyKeepsA500ButNoErrorOfAGateway(t *testing.T) {
	for status, want := range map[string]int{"500": 500, "504": 200} {
		policy := newHoldAt("stripe.charge", history.Reply)
		s := newTestService(t, "stripe", "calls: {charge: {post: /v1/charges, key: {header: Idempotency-Key, keeps_errors: true}}}", "", policy)
		first := s.begin("POST", "/v1/charges", "", "Idempotency-Key", "k")
		s.awaitReached(policy.breakpoint)
		s.resolve(policy.breakpoint, func(held fault.Target) { held.Fail(status) })
		first.result()
		if got := s.call("POST", "/v1/charges", "", "Idempotency-Key", "k"); got.status != want {
			t.Errorf("after %s, the repeat gets %d, want %d", status, got.status, want)
		}
	}
}
