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

// Secrets are texts that no report may show, with their replacements. Nil has no secrets.
type Secrets struct {
	forms []form // the longest first, because one may be the beginning of another
	all   string // all texts in one, for a quick search
}

// form is one way to write a secret.
type form struct{ text, shown string }

// secretName matches the variables whose value is a secret. Sentry and detect-secrets look for the same words.
var secretName = regexp.MustCompile(
	`(?i)secret|token|passw|passphrase|credential|(api|private|access)_?key|key$|_(keys|pass|pwd|auth)$|dsn$`)

// password matches the password in postgres://user:password@host, and in Host=db;Password=password.
var password = regexp.MustCompile(`(?i)://[^:@/?#]*:([^@/]+)@|(?:^|[?&;\s])password=([^&;\s]+)`)

// ordinary matches words, names and numbers, which may be in any text: postgres, customer_id, 31536000.
var ordinary = regexp.MustCompile(`^([A-Za-z]?[a-z]*([-_. ][a-z]+)*|[0-9.]+)$`)

// The minimum length of a secret in bytes. GitLab has the same limit for variables that it masks.
const (
	secretLeast = 8
	wordLeast   = 16 // if it matches ordinary
)

// SecretsOf finds the secrets in an environment. A report shows the variable instead: $STRIPE_KEY. If only the password
// in a URL or connection string is secret, it shows $DATABASE_URL.password. Short values and ordinary words are not
// secrets, because a report without them would be hard to read.
func SecretsOf(environment []string) *Secrets {
	var forms []form
	for _, entry := range slices.Sorted(slices.Values(environment)) {
		name, value, _ := strings.Cut(entry, "=")
		if found := password.FindStringSubmatch(value); found != nil {
			written := found[1] + found[2]
			forms = append(forms, formsOf(written, "$"+name+".password")...)
			if plain, err := url.PathUnescape(written); err == nil && plain != written {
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

// And returns the secrets with one more.
func (s *Secrets) And(secret, shown string) *Secrets {
	forms := formsOf(secret, shown)
	if s != nil {
		forms = append(forms, s.forms...)
	}
	return newSecrets(forms)
}

func newSecrets(forms []form) *Secrets {
	if len(forms) == 0 {
		return nil
	}
	slices.SortStableFunc(forms, func(a, b form) int { return cmp.Compare(len(b.text), len(a.text)) })
	var all strings.Builder
	for _, each := range forms {
		all.WriteString(each.text + "\x00")
	}
	return &Secrets{forms, all.String()}
}

// formsOf returns the ways to write a secret: as it is, in quotes, in a URL, and as bytes in PostgreSQL.
func formsOf(secret, shown string) []form {
	if len(secret) < secretLeast || len(secret) < wordLeast && ordinary.MatchString(secret) {
		return nil
	}
	quoted := strconv.Quote(secret)
	texts := []string{
		secret, quoted[1 : len(quoted)-1], url.QueryEscape(secret), url.PathEscape(secret),
		hex.EncodeToString([]byte(secret)),
	}
	slices.Sort(texts)
	var forms []form
	for _, text := range slices.Compact(texts) {
		forms = append(forms, form{text, shown})
	}
	return forms
}

// cut marks where a long text was shortened. The cut may have split a secret.
const cut = "…"

// Conceal replaces the secrets in a text, and the parts of secrets beside a cut.
func (s *Secrets) Conceal(text string) string {
	if s == nil {
		return text
	}
	if strings.Contains(text, "asic ") { // much quicker than the regular expression
		text = login.ReplaceAllStringFunc(text, s.concealLogin)
	}
	for _, each := range s.forms {
		if strings.Contains(text, each.text) {
			text = strings.ReplaceAll(text, each.text, each.shown)
		}
	}
	if !strings.Contains(text, cut) {
		return text
	}
	parts := strings.Split(text, cut)
	for i := range parts {
		if i < len(parts)-1 {
			kept := strings.TrimRight(parts[i], " ")
			length, shown := s.longestPart(len(kept), func(n int) string { return kept[len(kept)-n:] })
			parts[i] = kept[:len(kept)-length] + shown + parts[i][len(kept):]
		}
		if i > 0 {
			kept := strings.TrimLeft(parts[i], " ")
			length, shown := s.longestPart(len(kept), func(n int) string { return kept[:n] })
			parts[i] = parts[i][:len(parts[i])-len(kept)] + shown + kept[length:]
		}
	}
	return strings.Join(parts, cut)
}

// longestPart finds the longest piece that is part of a secret. It returns the piece's length, and what to show
// instead. The length is 0 if there is none. Piece returns the piece with a given length, which is at most
// most.
func (s *Secrets) longestPart(most int, piece func(length int) string) (length int, shown string) {
	if most < secretLeast || !strings.Contains(s.all, piece(secretLeast)) {
		return 0, ""
	}
	for _, each := range s.forms {
		for next := max(length+1, secretLeast); next <= most &&
			strings.Contains(each.text, piece(next)); next++ {
			length, shown = next, each.shown
		}
	}
	return length, shown
}

// login matches a user and a password in HTTP's Authorization header (RFC 7617).
var login = regexp.MustCompile(`[Bb]asic [A-Za-z0-9+/]+=*`)

// concealLogin decodes a login if it has a secret, and replaces the secret.
func (s *Secrets) concealLogin(header string) string {
	scheme, encoded, _ := strings.Cut(header, " ")
	// If the login was cut, this returns an error, and the beginning.
	plain, _ := base64.RawStdEncoding.DecodeString(strings.TrimRight(encoded, "="))
	text := string(plain) + cut
	if shown := s.Conceal(text); shown != text {
		return scheme + " " + strings.TrimSuffix(shown, cut)
	}
	return header
}
