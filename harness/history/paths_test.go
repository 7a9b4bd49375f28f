package history

import "testing"

func TestPathPattern(t *testing.T) {
	t.Parallel()
	for path, want := range map[string]string{
		"/v1/payment_intents":                "/v1/payment_intents",
		"/2010-04-01/oauth2/charges/ch_17":   "/2010-04-01/oauth2/charges/{id}",
		"/users/ann@example.com/orders/7/do": "/users/{id}/orders/{id2}/do",
	} {
		if got := PathPattern(path); got != want {
			t.Errorf("%s has the pattern %s, want %s", path, got, want)
		}
	}
}
