package process_test

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"testing"

	"lostreply/harness/sandbox/process"
)

func TestSecretsAreShownByTheirNames(t *testing.T) {
	pem := "-----BEGIN KEY-----\nMIIEvQIBADANBgkqhkiG9w0\n-----END KEY-----"
	secrets := process.SecretsOf([]string{
		"STRIPE_SECRET_KEY=sk_live_51H/x+Zq", "SIGNING_KEY=" + pem, "APP_PASSPHRASE=say \"friend\" 2x",
		"DATABASE_URL=postgres://app:s%40cret-77@db.prod.internal/shop",
		"ConnectionStrings__Shop=Host=db;Username=app;Password=dotnet-99;Pooling=true",
		"SENTRY_DSN=https://8d1f0c@sentry.example/7", "GREETING=hello-12345",
		"DB_PASSWORD=postgres", "API_KEY=test", "SORT_KEY=customer_id", "TOKEN_TTL=31536000",
		"PWD=/srv/shop-12", "QUEUE_DSN=amqp://app:rabbit-55x@mq",
	})
	login := base64.StdEncoding.EncodeToString([]byte("app:sk_live_51H/x+Zq"))
	for _, test := range []struct{ text, want string }{
		{"key sk_live_51H/x+Zq.", "key $STRIPE_SECRET_KEY."},
		{"/charges?key=" + url.QueryEscape("sk_live_51H/x+Zq"), "/charges?key=$STRIPE_SECRET_KEY"},
		{"Authorization: Basic " + login, "Authorization: Basic app:$STRIPE_SECRET_KEY"},
		{"Authorization: Basic " + login[:22] + "…", "Authorization: Basic app:$STRIPE_SECRET_KEY…"},
		{"MIIEvQIBADANBgkqhkiG9w0", "$SIGNING_KEY"},
		{fmt.Sprintf(`$1 = \x00%x`, "sk_live_51H/x+Zq"), `$1 = \x00$STRIPE_SECRET_KEY`},
		{fmt.Sprintf("%q", `say "friend" 2x`), `"$APP_PASSPHRASE"`},
		{"postgres://app:s%40cret-77@db.prod.internal/shop",
			"postgres://app:$DATABASE_URL.password@db.prod.internal/shop"},
		{"no login with s@cret-77", "no login with $DATABASE_URL.password"},
		{"Host=db;Password=dotnet-99", "Host=db;Password=$ConnectionStrings__Shop.password"},
		{"https://8d1f0c@sentry.example/7", "$SENTRY_DSN"},
		{"amqp://app:rabbit-55x@mq, rabbit-55x", "$QUEUE_DSN, $QUEUE_DSN.password"},
		{"a text that was cut in sk_live_51H…", "a text that was cut in $STRIPE_SECRET_KEY…"},
		{"sk_live_5 … (90 characters) … 1H/x+Zq.", "$STRIPE_SECRET_KEY … (90 characters) … 1H/x+Zq."},
		{`expected "…live_51H/x…"`, `expected "…$STRIPE_SECRET_KEY…"`},
	} {
		if got := secrets.Conceal(test.text); got != test.want {
			t.Errorf("%s\nis shown as %s\nand not as  %s", test.text, got, test.want)
		}
	}
	for _, text := range []string{
		"hello-12345", "postgres", "test", "select customer_id from postgres", "31536000", "/srv/shop-12",
		"wait … for it", "…", "basic words", "Basic dXNlcjpwYXNzd29yZA==",
	} {
		if got := secrets.Conceal(text); got != text {
			t.Errorf("%s is no secret, and is shown as %s", text, got)
		}
	}
}
