package secret_test

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"lostreply/harness/internal/sandbox/secret"
)

func variables() (all []secret.Variable) {
	pem := "-----BEGIN KEY-----\nMIIEvQIBADANBgkqhkiG9w0\n-----END KEY-----"
	for _, entry := range []string{
		"STRIPE_SECRET_KEY=sk_live_51H/x+Zq", "SIGNING_KEY=" + pem, "APP_PASSPHRASE=say \"friend\" 2x",
		"DATABASE_URL=postgres://app:s%40cret-77@db.prod.internal/shop",
		"ConnectionStrings__Shop=Host=db;Username=app;Password=dotnet-99;Pooling=true",
		"INVITES_URL=postgresql+psycopg://app@db/invites", "TEAMS_URL=mysql://app@db/teams2027?password=hunter-22",
		"SENTRY_DSN=https://8d1f0c@sentry.example/7", "GREETING=opensesame", "ACCOUNT=31536000",
		"HOOK=https://hooks.example/services/T0/xY12abcd34?auth=swordfish", "QUEUE_DSN=amqp://app:rabbit-55x@mq",
		"BIN=http://eo7Xk2Qp9.bins.example/x", "ODD=ab<c/é&defg",
		"POSTGRES_USER=postgres", "API_KEY=test", "SORT_KEY=customer_id", "NODE_ENV=production",
		"PATH=/nowhere/bin:/usr/bin", "LOG=/usr/shop-12.log", "SOURCE=secret_test.go",
	} {
		name, value, _ := strings.Cut(entry, "=")
		all = append(all, secret.Variable{Source: secret.Env, Name: name, Value: value})
	}
	return all
}

func TestSecretsAreShownByTheirNames(t *testing.T) {
	secrets := secret.Of(variables(), ".").Except("select customer_id from orders")
	login := base64.StdEncoding.EncodeToString([]byte("app:sk_live_51H/x+Zq"))
	for _, test := range []struct{ text, want string }{
		{"key sk_live_51H/x+Zq.", "key $STRIPE_SECRET_KEY."},
		{"/charges?key=" + url.QueryEscape("sk_live_51H/x+Zq"), "/charges?key=$STRIPE_SECRET_KEY"},
		{"Authorization: Basic " + login, "Authorization: Basic YXBwO$STRIPE_SECRET_KEY"},
		{"Authorization: Basic " + login[:22] + "…", "Authorization: Basic YXBwOn$STRIPE_SECRET_KEY…"},
		{`ab\u003cc/é\u0026defg ab<c/\u00e9&defg ab<c\/\u00e9&defg`, "$ODD $ODD $ODD"},
		{`sk_live_51H/x\u002BZq`, "$STRIPE_SECRET_KEY"},
		{"MIIEvQIBADANBgkqhkiG9w0", "$SIGNING_KEY.3"},
		{"opensesame 31536000", "$GREETING $ACCOUNT"},
		{`"a\nopensesame"`, `"a\n$GREETING"`},
		{"a\nopensesame\nxY12abcd34", "a\n$GREETING\n$HOOK.5"},
		{"at eo7xk2qp9.bins.example", "at $BIN.host"},
		{"POST /teams/1/invites into teams2027 with hunter-22", "POST /teams/1/invites into teams2027 with $TEAMS_URL.password"},
		{"POST /services/T0/xY12abcd34", "POST $HOOK.path"},
		{"/botxY12abcd34/send?a=swordfish", "/bot$HOOK.5/send?a=$HOOK.7"},
		{fmt.Sprintf(`$1 = \x00%x`, "sk_live_51H/x+Zq"), `$1 = \x00$STRIPE_SECRET_KEY`},
		{fmt.Sprintf("%q", `say "friend" 2x`), `"$APP_PASSPHRASE"`},
		{"postgres://app:s%40cret-77@db.prod.internal/shop", "$DATABASE_URL"},
		{"postgres://app:s%40cret-77@replica/shop", "postgres://app:$DATABASE_URL.password@replica/shop"},
		{"no login with s@cret-77", "no login with $DATABASE_URL.password"},
		{"Host=db;Password=dotnet-99", "Host=db;Password=$ConnectionStrings__Shop.password"},
		{"https://8d1f0c@sentry.example/7", "$SENTRY_DSN"},
		{"amqp://app:rabbit-55x@mq, rabbit-55x", "$QUEUE_DSN, $QUEUE_DSN.password"},
		{"a text that was cut in sk_live_51H…", "a text that was cut in $STRIPE_SECRET_KEY…"},
		{"sk_live_5 … (90 characters) … 1H/x+Zq.", "$STRIPE_SECRET_KEY … (90 characters) … 1H/x+Zq."},
		{`expected "…live_51H/x…"`, `expected "…$STRIPE_SECRET_KEY…"`},
	} {
		if got := secrets.Redact(test.text); got != test.want {
			t.Errorf("%s\nis shown as %s\nand not as  %s", test.text, got, test.want)
		}
	}
	for _, text := range []string{
		"postgres", "test", "production", "customer_id", "1315360001", "hooks.example", "services", "https://…",
		"/nowhere/bin:/usr/bin", "/usr/shop-12.log", "secret_test.go",
		"wait … for it", "…", "basic words", "Basic dXNlcjpwYXNzd29yZA==",
	} {
		if got := secrets.Redact(text); got != text {
			t.Errorf("%s is no secret, and is shown as %s", text, got)
		}
	}
}

// Only the digits that have no bit of the secret may remain.
func TestSecretsInBase64(t *testing.T) {
	const key = "k9???x>>>Lm2Qw7Zr" // its base64 has both digits in which the alphabets differ
	secrets := secret.Of([]secret.Variable{{Source: secret.Env, Name: "KEY", Value: key}})
	standard := base64.StdEncoding.EncodeToString
	for name, encode := range map[string]func([]byte) string{
		"standard": standard, "unpadded": base64.RawStdEncoding.EncodeToString,
		"URL": base64.URLEncoding.EncodeToString, "unpadded URL": base64.RawURLEncoding.EncodeToString,
		"in a form":       func(plain []byte) string { return url.QueryEscape(standard(plain)) },
		"wrapped":         func(plain []byte) string { return standard(plain)[:16] + "\r\n" + standard(plain)[16:] },
		"wrapped in JSON": func(plain []byte) string { return standard(plain)[:16] + `\n` + standard(plain)[16:] },
	} {
		for plain, want := range map[string]string{
			key: "$KEY", "app:" + key: "YXBwO$KEY", "user:" + key: "dXNlcj$KEY", "admin:" + key + ":end": "YWRtaW46$KEY6ZW5k",
			"app:" + url.QueryEscape(key): "YXBwO$KEY",
		} {
			if got := secrets.Redact("a\nb " + encode([]byte(plain)) + " c"); got != "a\nb "+want+" c" {
				t.Errorf("%s in base64 (%s) is shown as %q, and not as %s", plain, name, got, want)
			}
		}
	}
}

func TestPlaceholdersGiveTheTextBack(t *testing.T) {
	secrets, placeholder := secret.Of(variables()), regexp.MustCompile(`\$\{[^}]+\}`)
	for _, text := range []string{
		"--key=sk_live_51H/x+Zq", url.QueryEscape("sk_live_51H/x+Zq"), "s@cret-77", "/services/T0/xY12abcd34",
		"xY12abcd34 opensesame", fmt.Sprintf("%q", `say "friend" 2x`), fmt.Sprintf("%x", "opensesame"),
		base64.StdEncoding.EncodeToString([]byte("user:sk_live_51H/x+Zq")),
	} {
		saved := secrets.Parameterize(text)
		loaded := placeholder.ReplaceAllStringFunc(saved, func(match string) string {
			value, _ := secret.Lookup(variables(), strings.Trim(match, "${}"))
			return value
		})
		if saved == text || loaded != text {
			t.Errorf("%s is saved as %s, and loaded as %s", text, saved, loaded)
		}
	}
}

func TestFurtherEncodings(t *testing.T) {
	set := secret.Of([]secret.Variable{{Source: secret.Env, Name: "DB_PASS", Value: "pässwörd-größe"}})
	for _, text := range []string{
		`p\xe4ssw\xf6rd-gr\xf6\xdfe`, "p=C3=A4ssw=C3=B6r=\r\nd-gr=C3=B6=C3=9Fe", "70C3A4737377C3B672642D6772C3B6C39F65",
	} {
		if got := set.Redact(text); got != "$DB_PASS" {
			t.Errorf("%s is shown as %s", text, got)
		}
	}
}
