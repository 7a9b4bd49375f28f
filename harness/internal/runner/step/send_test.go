package step

import (
	"net/http"
	"testing"
	"time"

	"lostreply/harness/scenario/yaml"
)

// TestSign compares with published signatures. Stripe's was made with its Python library.
func TestSign(t *testing.T) {
	t.Parallel()
	at := time.Unix(1614265330, 0)
	custom := &HMAC{Secret: "4a656665"}
	custom.Key, custom.Algorithm, custom.Text = "hex", "hmac-sha1", "what do ya want ${body}"
	yaml.Set(&custom.Headers, "X-Signature", "ts=${now.unix};h1=${signature}")
	for _, each := range []struct {
		by           Signature
		body         string
		header, want string
	}{
		{
			Signature{Stripe: "whsec_test"}, `{"id":"evt_1"}`, "Stripe-Signature",
			"t=1614265330,v1=347e9afe3d74ec4c5cbefd270edc9246513ae3da7b375223e302560fbd4146eb",
		},
		{ // RFC 2202, section 3, test case 2
			Signature{HMAC: custom}, "for nothing?", "X-Signature",
			"ts=1614265330;h1=effcdf6ae5eb2fa2d27416d5f184df9c259a7c79",
		},
		{ // GitHub's documentation, "Validating webhook deliveries"
			Signature{GitHub: "It's a Secret to Everybody"}, "Hello, World!", "X-Hub-Signature-256",
			"sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17",
		},
		{ // the libraries of Standard Webhooks, and of Svix
			Signature{Standard: "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"}, `{"test": 2432232314}`, "Webhook-Signature",
			"v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=",
		},
	} {
		header := http.Header{"Webhook-Id": {"msg_p5jXN8AQM9LWM0D4loKWxJek"}}
		each.by.sign(header, "/", each.body, at)
		if got := header.Get(each.header); got != each.want {
			t.Errorf("%s is %s, want %s", each.header, got, each.want)
		}
	}
}

// Workers deduplicate webhooks by ID, so only a redelivery may have the same one.
func TestTheSameBodyHasTheSameID(t *testing.T) {
	t.Parallel()
	id := func(body string, at int64) string {
		header := http.Header{}
		(&Signature{Standard: "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"}).sign(header, "/", body, time.Unix(at, 0))
		return header.Get("Webhook-Id")
	}
	if id("a", 1) != id("a", 2) || id("a", 1) == id("b", 1) {
		t.Errorf("ids are %s and %s for one body, %s for another", id("a", 1), id("a", 2), id("b", 1))
	}
}
