package secret_test

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"html"
	"math/rand/v2"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/internal/sandbox/secret"
)

const alphanumeric = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

func generate(random *rand.Rand, alphabet string, length int) string {
	letters := []rune(alphabet)
	value := make([]rune, length)
	for i := range value {
		value[i] = letters[random.IntN(len(letters))]
	}
	return string(value)
}

func one(name, value string) []secret.Variable {
	return []secret.Variable{{Source: secret.Env, Name: name, Value: value}}
}

func wrap(text string, width int) (lines []string) {
	for line := range slices.Chunk([]byte(text), width) {
		lines = append(lines, string(line))
	}
	return lines
}

// escapeSome escapes the characters that are special to a format, and a random choice of the others.
func escapeSome(random *rand.Rand, value, special string, escape func(rune) string) string {
	var text strings.Builder
	for _, r := range value {
		if strings.ContainsRune(special, r) || !strings.ContainsRune(alphanumeric, r) && random.IntN(2) == 0 {
			text.WriteString(escape(r))
		} else {
			text.WriteRune(r)
		}
	}
	return text.String()
}

func TestNoChoiceOfEscapesShowsAGeneratedSecret(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		value := "x" + generate(random, alphanumeric+`!"#$%&'()*+,-./:;<=>?@[]^_{|}~ é€`, 7+random.IntN(40))
		secrets := secret.Of(one("V", value))
		percent := func(format string) string {
			return escapeSome(random, value, "%", func(r rune) string {
				return regexp.MustCompile("..").ReplaceAllString(fmt.Sprintf(format, string(r)), "%$0")
			})
		}
		inJSON := escapeSome(random, value, `"`, func(r rune) string { return fmt.Sprintf(`\u%04X`, r) })
		twice, _ := json.Marshal(inJSON)
		digits := base64.StdEncoding.EncodeToString([]byte(value))
		for name, text := range map[string]string{
			"a URL": percent("%X"), "a URL in lower case": percent("%x"), "a URL in a URL": url.PathEscape(percent("%X")),
			"a form": strings.ReplaceAll(url.QueryEscape(value), "%21", "!"),
			"JSON":   inJSON, "JSON in JSON": string(twice[1 : len(twice)-1]),
			"wrapped": strings.Join(wrap(value, 5), "\n"), "wrapped base64": strings.Join(wrap(digits, 8), "\r\n"),
			"wrapped hex": strings.Join(wrap(hex.EncodeToString([]byte(value)), 6), `\n`),
		} {
			// The last digit of base64 has at most 4 bits of the secret, and stays if it is + or /.
			if got := secrets.Redact("« " + text + " »"); !regexp.MustCompile(`^« \$V([+/]=*)? »$`).MatchString(got) {
				t.Errorf("seed %d: %s in %s is shown as %s", seed, value, name, got)
			}
		}
	}
	if got := secret.Of(one("V", `it's <a&b>`)).Redact(html.EscapeString(`it's <a&b>`)); got != "$V" {
		t.Errorf("a secret in HTML is shown as %s", got)
	}
}

// A worker's output is redacted line by line, so no line has the whole secret.
func TestNoLineShowsAPieceOfAGeneratedSecret(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		alphabet := []string{alphanumeric, "0123456789abcdef", alphanumeric + "+/", alphanumeric + "-_!#$%&*"}[seed%4]
		value := "x" + generate(random, alphabet, 40+random.IntN(200))
		secrets, plain := secret.Of(one("API_KEY", value)), []byte("user:"[:seed%3]+value)
		for _, text := range []string{
			value, url.QueryEscape(value), hex.EncodeToString(plain),
			base64.StdEncoding.EncodeToString(plain), base64.RawURLEncoding.EncodeToString(plain),
		} {
			for _, line := range wrap(text, 30+random.IntN(50)) {
				if left := strings.ReplaceAll(secrets.Redact(line), "$API_KEY", ""); len(left) >= 16 {
					t.Errorf("seed %d: %s is shown as %s", seed, line, secrets.Redact(line))
				}
			}
		}
		piece := value[3:35]
		saved := secrets.Parameterize(piece)
		if loaded, _ := secret.Lookup(one("API_KEY", value), strings.Trim(saved, "${}")); loaded != piece {
			t.Errorf("seed %d: %s is saved as %s, and loaded as %s", seed, piece, saved, loaded)
		}
	}
}

func TestWhichPiecesAreMasked(t *testing.T) {
	for _, test := range []struct{ name, value, text, want string }{
		{"V", "rk9Ab3dEf6hIj9lMn2pQr5t", "got b3dEf6hIj9lM.", "got $V."},
		{"V", "rk9Ab3dEf6hIj9lMn2pQr5t", "cDJRcjV0", "cDJRcjV0"},
		{"V", "rk9Ab3dEf6hIj9lMn2pQr5tx", "cFFyNXR4", "$V"}, // the last line of its base64
		{"V", "https://hooks.example/services/Ab3dEf6hIj9lMn2p", "https://hooks.example/services/Ab3dEf6h", "https://hooks.example/services/$V"},
		{"PASSPHRASE", "correct-horse-battery-staple", "horse-battery-sta", "$PASSPHRASE"},
		{"QUEUE", "orders-dead-letter-queue", "mails-dead-letter-queue", "mails-dead-letter-queue"},
		{"TOKEN_URL", "https://login.example.com/oauth2/token", "https://login.example.com/oauth2/keys", "https://login.example.com/oauth2/keys"},
		{"V", "https://shop.example/orders/b", "https%3A%2F%2Fshop.example%2Forders%2Fc", "https%3A%2F%2Fshop.example%2Forders%2Fc"},
		{"PATH", "/opt/Ab3dEf6hIj9lMn2p/bin:/usr/bin", "/opt/Ab3dEf6hIj9lMn2p/lib", "/opt/Ab3dEf6hIj9lMn2p/lib"},
		{"OPTIONS", "-XX:MaxRAMPercentage=75 -Dspring.profiles.active=dev", "spring.profiles.active", "spring.profiles.active"},
		{"COMMIT_TITLE", "fix: duplicate key value violates constraint", "duplicate key value violates", "duplicate key value violates"},
		{"TENANT", "00000000-0000-0000-0000-000000000001", "00000000-0000-0000-0000-000000000002", "00000000-0000-0000-0000-000000000002"},
		{"STRIPE_KEY", "sk_live_51Habc9Xy7Qk2", "sk_live_51Hab", "sk_live_51Hab"},
		{"V", "x-Pu8l1cT0k3nXy-Ab3dEf6h", "Pu8l1cT0k3nXy", "Pu8l1cT0k3nXy"},
	} {
		if got := secret.Of(one(test.name, test.value)).Except("id: Pu8l1cT0k3nXy").Redact(test.text); got != test.want {
			t.Errorf("with %s=%s, %s is shown as %s, and not as %s", test.name, test.value, test.text, got, test.want)
		}
	}
}

func TestOnlyTheTokensOfATemplateAreMasked(t *testing.T) {
	for value, want := range map[string]string{
		"your-secret-key-goes-here": "", "notifications": "", "sk_test_xxxxxxxxxxxxxxxxxxxxxxxx": "",
		"postgres://user:password@localhost:5432/shop": "", "sk_live_51Habc9Xy7Qk2": "sk_live_$KEY",
	} {
		if want == "" {
			want = value
		}
		if got := secret.Of(nil).WithTokens(one("KEY", value)).Redact(value); got != want {
			t.Errorf("%s is shown as %s, and not as %s", value, got, want)
		}
	}
}

func TestAPasswordWithOtherEscapesIsNotSaved(t *testing.T) {
	if got := secret.Of(one("V", "a!b(c)@d#e")).Parameterize("?p=a!b(c)%40d%23e&q"); got != "?p=${env.V.in_query}&q" {
		t.Errorf("it is saved as %s", got)
	}
}

func BenchmarkRedact(b *testing.B) {
	secrets := secret.Of(variables())
	for name, text := range map[string]string{
		"SQL":  "update orders set status = 'paid', paid_at = now() where id = $1 and status = 'pending' returning id",
		"HTTP": "POST /v1/pay?next=https%3A%2F%2Fshop.example HTTP/1.1\r\nHost: hooks.example\r\n\r\n{\"note\": \"a \\\"b\\\"\"}",
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				secrets.Redact(text)
			}
		})
	}
	b.Run("a run's set", func(b *testing.B) {
		for b.Loop() {
			secrets.Except("scenario: a").WithPasswords("Ab3dEf6hIj9lMn2p")
		}
	})
	b.Run("Of", func(b *testing.B) {
		for b.Loop() {
			secret.Of(variables())
		}
	})
}
