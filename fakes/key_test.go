package fakes_test

import (
	"testing"

	"lostreply/harness/fault"
	"lostreply/harness/history"
)

func TestAKeyKeepsA500ButNoErrorOfAGateway(t *testing.T) {
	for status, want := range map[string]int{"500": 500, "504": 200} {
		policy := newHoldAt("stripe.charge", history.Reply)
		s := newTestService(
			t,
			"stripe",
			"calls: {charge: {post: /v1/charges, key: {header: Idempotency-Key, keeps_errors: true}}}",
			"",
			policy,
		)
		first := s.begin("POST", "/v1/charges", "", "Idempotency-Key", "k")
		s.awaitReached(policy.breakpoint)
		s.resolve(policy.breakpoint, func(held fault.Target) { held.Fail(status) })
		first.result()
		if got := s.call("POST", "/v1/charges", "", "Idempotency-Key", "k"); got.status != want {
			t.Errorf("after %s, the repeat gets %d, want %d", status, got.status, want)
		}
	}
}
