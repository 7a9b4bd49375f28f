package process

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Secrets are texts that no report may show, with their replacements. A nil *Secrets has none.
type Secrets struct {
	forms []secretForm // the longest first, because one may be the beginning of another
	all   string       // all texts in one, for a quick search
}

// secretForm is one way to write a secret.
type secretForm struct{ text, replacement string }

// secretName matches the variables whose value is a secret. Sentry and detect-secrets look for the same words.
var secretName = regexp.MustCompile(
	`(?i)secret|token|passw|passphrase|credential|(api|private|access)_?key|key$|_(keys|pass|pwd|auth)$|dsn$`)

// passwordPattern matches the password in postgres://user:password@host, and in Host=db;Password=password.
var passwordPattern = regexp.MustCompile(`(?i)://[^:@/?#]*:([^@/]+)@|(?:^|[?&;\s])password=([^&;\s]+)`)

// ordinaryText matches words, names and numbers, which may be in any text: postgres, customer_id, 31536000.
var ordinaryText = regexp.MustCompile(`^([A-Za-z]?[a-z]*([-_. ][a-z]+)*|[0-9.]+)$`)

// The minimum length of a secret in bytes. GitLab has the same limit for variables that it masks.
const (
	minSecretLength = 8
	minWordLength   = 16 // if it matches ordinaryText
)

// SecretsOf finds the secrets in an environment. A report shows the variable instead: $STRIPE_KEY. If only the password
// in a URL or connection string is secret, it shows $DATABASE_URL.password. Short values and ordinary words are not
// secrets, because a report without them would be hard to read.
func SecretsOf(environment []string) *Secrets {
	var forms []secretForm
	for _, entry := range slices.Sorted(slices.Values(environment)) {
		name, value, _ := strings.Cut(entry, "=")
		if match := passwordPattern.FindStringSubmatch(value); match != nil {
			raw := match[1] + match[2]
			forms = append(forms, formsOf(raw, "$"+name+".password")...)
			if plain, err := url.PathUnescape(raw); err == nil && plain != raw {
				forms = append(forms, formsOf(plain, "$"+name+".password")...)
			}
		}
		if secretName.MatchString(name) {
			for line := range strings.Lines(value) { // a report hides secrets line by line
				forms = append(forms, formsOf(strings.TrimSpace(line), "$"+name)...)
			}
		}
	}
	return newSecrets(forms)
}

// With returns the secrets with one more.
func (s *Secrets) With(secret, replacement string) *Secrets {
	forms := formsOf(secret, replacement)
	if s != nil {
		forms = append(forms, s.forms...)
	}
	return newSecrets(forms)
}

func newSecrets(forms []secretForm) *Secrets {
	if len(forms) == 0 {
		return nil
	}
	slices.SortStableFunc(forms, func(a, b secretForm) int { return cmp.Compare(len(b.text), len(a.text)) })
	var all strings.Builder
	for _, form := range forms {
		all.WriteString(form.text + "\x00")
	}
	return &Secrets{forms, all.String()}
}

// formsOf returns the ways to write a secret: as it is, in quotes, in a URL, and as bytes in PostgreSQL.
func formsOf(secret, replacement string) []secretForm {
	if len(secret) < minSecretLength || len(secret) < minWordLength && ordinaryText.MatchString(secret) {
		return nil
	}
	quoted := strconv.Quote(secret)
	texts := []string{
		secret, quoted[1 : len(quoted)-1], url.QueryEscape(secret), url.PathEscape(secret),
		hex.EncodeToString([]byte(secret)),
	}
	slices.Sort(texts)
	var forms []secretForm
	for _, text := range slices.Compact(texts) {
		forms = append(forms, secretForm{text, replacement})
	}
	return forms
}

// ellipsis marks where a long text was shortened. The cut may have split a secret.
const ellipsis = "…"

// Conceal replaces the secrets in a text, and the parts of secrets beside a cut.
func (s *Secrets) Conceal(text string) string {
	if s == nil {
		return text
	}
	if strings.Contains(text, "asic ") { // much quicker than the regular expression
		text = basicAuth.ReplaceAllStringFunc(text, s.concealBasicAuth)
	}
	for _, form := range s.forms {
		if strings.Contains(text, form.text) {
			text = strings.ReplaceAll(text, form.text, form.replacement)
		}
	}
	if !strings.Contains(text, ellipsis) {
		return text
	}
	parts := strings.Split(text, ellipsis)
	for i := range parts {
		if i < len(parts)-1 {
			kept := strings.TrimRight(parts[i], " ")
			length, replacement := s.longestPart(len(kept), func(n int) string { return kept[len(kept)-n:] })
			parts[i] = kept[:len(kept)-length] + replacement + parts[i][len(kept):]
		}
		if i > 0 {
			kept := strings.TrimLeft(parts[i], " ")
			length, replacement := s.longestPart(len(kept), func(n int) string { return kept[:n] })
			parts[i] = parts[i][:len(parts[i])-len(kept)] + replacement + kept[length:]
		}
	}
	return strings.Join(parts, ellipsis)
}

// longestPart finds how much of the start or end of a text is part of a secret. The function `piece` cuts a given
// length from that text, up to maxLength. longestPart returns the greatest such length, or 0, and what to show instead.
func (s *Secrets) longestPart(maxLength int, piece func(length int) string) (length int, replacement string) {
	if maxLength < minSecretLength || !strings.Contains(s.all, piece(minSecretLength)) {
		return 0, ""
	}
	for _, form := range s.forms {
		for next := max(length+1, minSecretLength); next <= maxLength &&
			strings.Contains(form.text, piece(next)); next++ {
			length, replacement = next, form.replacement
		}
	}
	return length, replacement
}

// basicAuth matches a user and a password in HTTP's Authorization header (RFC 7617).
var basicAuth = regexp.MustCompile(`[Bb]asic [A-Za-z0-9+/]+=*`)

// concealBasicAuth decodes a login if it has a secret, and replaces the secret.
func (s *Secrets) concealBasicAuth(header string) string {
	scheme, encoded, _ := strings.Cut(header, " ")
	// If the login was cut, this fails, but still returns the beginning.
	plain, _ := base64.RawStdEncoding.DecodeString(strings.TrimRight(encoded, "="))
	text := string(plain) + ellipsis
	if replacement := s.Conceal(text); replacement != text {
		return scheme + " " + strings.TrimSuffix(replacement, ellipsis)
	}
	return header
}
