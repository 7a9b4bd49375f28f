// Package secret redacts the values of environment variables from everything that lostreply writes. A variable's name
// does not reveal whether it is sensitive, so every value of eight or more characters counts as a secret, unless it is
// a path or already public.
//
// Reports show $NAME instead (Redact). Files that must remain runnable get the placeholder ${env.NAME} (Parameterize).
package secret

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"lostreply/harness/internal/items"
)

// Variable is a named value that may be passed to a program. Its placeholder is ${SOURCE.NAME}.
type Variable struct{ Source, Name, Value string }

// Env is the Variable.Source of lostreply's own environment variables.
const Env = "env"

// Environment returns the variables of lostreply's environment, except its own settings.
func Environment() []Variable {
	var variables []Variable
	for _, entry := range slices.Sorted(slices.Values(os.Environ())) {
		if name, value, _ := strings.Cut(entry, "="); !strings.HasPrefix(name, "LOSTREPLY_") {
			variables = append(variables, Variable{Env, name, value})
		}
	}
	return variables
}

var (
	// passwordPattern matches the password in postgres://user:password@host, and in Host=db;Password=password.
	passwordPattern = regexp.MustCompile(`(?i)://[^:@/?#]*:([^@/]+)@|(?:^|[?&;\s])password=([^&;\s]+)`)
	pathPattern     = regexp.MustCompile(`^[\w+:]+://[^/]*(/[^?#\s]*[^/?#\s])`)
	// databaseURL matches a URL whose path is the name of a database. That is no secret, and is often an ordinary word
	// that routes and tables have too.
	databaseURL = regexp.MustCompile(`(?i)^(jdbc:)?(postgres(ql)?|postgis|mysql2?|mariadb|mongodb)(\+\w+)?://`)
	// wordPattern matches the words of a URL, a connection string, a command or a list.
	wordPattern = regexp.MustCompile(`[^\s/:@?&#=;,"'{}\[\]]+`)
	// tokenPattern matches words that look random, unlike host names and English.
	tokenPattern = regexp.MustCompile(`\pL.*\d|\d.*\pL|\pL{16}|\p{Ll}.*\p{Lu}.*\p{Lu}`)
	// ordinaryPattern matches names and numbers. They count only as a whole word: 10000000 is not in 100000005.
	ordinaryPattern = regexp.MustCompile(`^(\pL{1,15}([-_. ]\pL{1,15})*|[\d.]+)$`)
)

// parts returns v followed by the substrings of its value that a program might use separately. They are named
// NAME.password, NAME.path and NAME.host for the parts of a URL, and NAME.3 for a third word that may be a token. The
// host is added only if lowercasing changes it.
func (v Variable) parts() []Variable {
	parts := []Variable{v}
	add := func(suffix, value string) { parts = append(parts, Variable{v.Source, v.Name + "." + suffix, value}) }
	if match := passwordPattern.FindStringSubmatch(v.Value); match != nil {
		add("password", match[1]+match[2])
	}
	match := pathPattern.FindStringSubmatch(v.Value)
	namesDatabase := match != nil && databaseURL.MatchString(v.Value)
	if match != nil && !namesDatabase {
		add("path", match[1])
	}
	if parsed, err := url.Parse(v.Value); err == nil && tokenPattern.MatchString(parsed.Hostname()) {
		if host := strings.ToLower(parsed.Hostname()); host != parsed.Hostname() {
			add("host", host)
		}
	}
	for i, at := range wordPattern.FindAllStringIndex(v.Value, -1) {
		before, word, after := v.Value[:at[0]], v.Value[at[0]:at[1]], v.Value[at[1]:]
		if namesDatabase && at[1] == len(match[0]) {
			continue
		}
		if tokenPattern.MatchString(word) || strings.HasSuffix(before, "=") || strings.HasPrefix(after, "@") {
			add(strconv.Itoa(i+1), word)
		}
	}
	return parts
}

// encodings returns the ways to write a value: as it is, in quotes, in JSON, in a URL, and as bytes in PostgreSQL.
func (v Variable) encodings() []Variable {
	quoted := strconv.Quote(v.Value)
	inJSON, _ := json.Marshal(v.Value)      // Go escapes <, > and &
	decoded, _ := url.PathUnescape(v.Value) // empty if it has no valid escapes
	return []Variable{
		v,
		{v.Source, v.Name + ".quoted", quoted[1 : len(quoted)-1]},
		{v.Source, v.Name + ".in_json", string(inJSON[1 : len(inJSON)-1])},
		{v.Source, v.Name + ".in_ascii", asciiJSON(quoted[1 : len(quoted)-1])},
		{v.Source, v.Name + ".in_php", strings.ReplaceAll(asciiJSON(quoted[1:len(quoted)-1]), "/", `\/`)},
		{v.Source, v.Name + ".in_dotnet", dotnetEscapes.Replace(quoted[1 : len(quoted)-1])},
		{v.Source, v.Name + ".in_query", url.QueryEscape(v.Value)},
		{v.Source, v.Name + ".in_path", url.PathEscape(v.Value)},
		{v.Source, v.Name + ".decoded", decoded},
		{v.Source, v.Name + ".hex", hex.EncodeToString([]byte(v.Value))},
	}
}

// dotnetEscapes has the ASCII characters that System.Text.Json escapes by default.
var dotnetEscapes = strings.NewReplacer(
	`\"`, `\u0022`, "&", `\u0026`, "'", `\u0027`, "+", `\u002B`, "<", `\u003C`, ">", `\u003E`, "`", `\u0060`)

// asciiJSON escapes non-ASCII characters, as the JSON encoders of Python and PHP do (RFC 8259, section 7).
func asciiJSON(text string) string {
	var escaped strings.Builder
	for _, unit := range utf16.Encode([]rune(text)) {
		if unit < utf8.RuneSelf {
			escaped.WriteByte(byte(unit))
		} else {
			fmt.Fprintf(&escaped, `\u%04x`, unit)
		}
	}
	return escaped.String()
}

// Lookup returns the value of a placeholder, such as env.DATABASE_URL.password.
func Lookup(variables []Variable, placeholder string) (value string, found bool) {
	for _, variable := range variables {
		if !strings.HasPrefix(placeholder, variable.Source+"."+variable.Name) {
			continue
		}
		for _, part := range variable.parts() {
			for _, each := range part.forms() {
				if each.placeholder == "${"+placeholder+"}" {
					return each.text, true
				}
			}
		}
	}
	return "", false
}

// minLength is the length of the shortest secret. GitLab has the same limit for variables that it masks.
const minLength = 8

// wellKnown lists values that are not secrets: lostreply's own defaults and common environment names.
const wellKnown = "lostreply postgresql localhost 127.0.0.1 production development"

// form is one encoding of a secret, such as its URL-escaped text, together with the strings that replace it.
type form struct {
	text        string
	secret      string // the text before it was encoded
	shown       string // in reports
	placeholder string // in files
	wholeWord   bool
	edges       edges // only in base64
}

// Set is an immutable set of strings to redact.
type Set struct {
	forms   []form
	byStart map[string][]form // by the first minLength bytes; the longest first
}

// Of returns the set of secrets among the variables' values. If several variables share a value, the first one names
// it. File paths are not secrets; relative paths are resolved against the given directories.
func Of(variables []Variable, folders ...string) *Set {
	var whole, parts []form
	for _, variable := range variables {
		if isPath(variable.Value, folders) {
			continue
		}
		whole = append(whole, formsOf(variable, "$"+variable.Name)...)
		for _, part := range variable.parts()[1:] {
			if !isPath(part.Value, folders) {
				parts = append(parts, formsOf(part, "$"+part.Name)...)
			}
		}
	}
	return newSet(append(whole, parts...)).Except(wellKnown)
}

// forms returns each encoding of v, and the base64 of each.
func (v Variable) forms() (forms []form) {
	placeholder := func(each Variable) string { return "${" + each.Source + "." + each.Name + "}" }
	for _, each := range v.encodings() {
		isOrdinary := ordinaryPattern.MatchString(each.Value)
		forms = append(forms, form{text: each.Value, placeholder: placeholder(each), wholeWord: isOrdinary})
		for _, digits := range each.inBase64() {
			forms = append(forms, form{text: digits.Value, placeholder: placeholder(digits.Variable), edges: digits.edges})
		}
	}
	return forms
}

// formsOf returns the distinct forms of a variable that are long enough to count as a secret.
func formsOf(variable Variable, shown string) (forms []form) {
	if len(variable.Value) < minLength {
		return nil
	}
	for _, each := range variable.forms() {
		known := slices.ContainsFunc(forms, func(f form) bool { return f.text == each.text })
		if !known && len(each.text) >= minLength {
			each.secret, each.shown = variable.Value, shown
			forms = append(forms, each)
		}
	}
	return forms
}

// isPath reports whether value is an existing path, an absolute path whose parent exists, or a list of paths such as
// $PATH. Relative paths are resolved against folders.
func isPath(value string, folders []string) bool {
	exists := func(path string) bool {
		_, err := os.Stat(path)
		return err == nil
	}
	if !filepath.IsAbs(value) {
		return slices.ContainsFunc(folders, func(folder string) bool { return exists(filepath.Join(folder, value)) })
	}
	return slices.ContainsFunc(filepath.SplitList(value), func(path string) bool {
		return exists(path) || filepath.IsAbs(path) && filepath.Dir(path) != "/" && exists(filepath.Dir(path))
	})
}

func newSet(forms []form) *Set {
	slices.SortStableFunc(forms, func(a, b form) int { return cmp.Compare(len(b.text), len(a.text)) })
	s := &Set{forms, map[string][]form{}}
	for _, each := range forms {
		s.byStart[each.text[:minLength]] = append(s.byStart[each.text[:minLength]], each)
	}
	return s
}

// Except returns a copy of the set without the values that occur in public, such as a file that the user wrote.
func (s *Set) Except(public string) *Set {
	isPublic := map[string]bool{} // a secret has many forms, and public may be long
	return newSet(items.Filter(s.forms, func(f form) bool {
		if _, isKnown := isPublic[f.secret]; !isKnown {
			isPublic[f.secret] = strings.Contains(public, f.secret)
		}
		return !isPublic[f.secret]
	}))
}

// WithPasswords returns a copy of the set that includes passwords generated by lostreply. Reports show them as
// PASSWORD.
func (s *Set) WithPasswords(passwords ...string) *Set {
	forms := slices.Clone(s.forms)
	for _, password := range passwords {
		forms = append(forms, formsOf(Variable{Value: password}, "PASSWORD")...)
	}
	return newSet(forms)
}

// Parameterize replaces the secrets in a text by placeholders, which Lookup resolves.
func (s *Set) Parameterize(text string) string {
	return s.replace(text, func(f form) (string, edges) { return f.placeholder, edges{} })
}

// replace substitutes the result of by for each secret in text, and for the edges that by returns. It makes a single
// pass regardless of the number of secrets, because one run may record 100,000 strings.
func (s *Set) replace(text string, by func(form) (string, edges)) string {
	var result strings.Builder
	copied := 0
	for at := 0; at+minLength <= len(text); at++ {
		for _, each := range s.byStart[text[at:at+minLength]] {
			end := at + len(each.text)
			inWord := isAlphanumeric(text, at-1) || isAlphanumeric(text, end)
			if strings.HasPrefix(text[at:], each.text) && !(each.wholeWord && inWord) {
				replacement, shared := by(each)
				at, end = shared.widen(text, at, end)
				result.WriteString(text[copied:max(at, copied)] + replacement) // two secrets may share a digit
				copied, at = end, end-1
				break
			}
		}
	}
	return result.String() + text[copied:]
}

// isAlphanumeric reports whether text[i] is a letter or digit. The n of an escaped newline does not count.
func isAlphanumeric(text string, i int) bool {
	if i < 0 || i >= len(text) || i > 0 && text[i-1] == '\\' {
		return false
	}
	c := text[i]
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9'
}

// ellipsis marks where a long text was shortened. The cut may have split a secret.
const ellipsis = "…"

// Redact replaces each secret in text with its variable's name. It also replaces partial secrets next to the ellipsis
// of a truncated string.
func (s *Set) Redact(text string) string {
	return s.replace(s.concealCuts(s.unwrap(text)), func(f form) (string, edges) { return f.shown, f.edges })
}

func (s *Set) concealCuts(text string) string {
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

// longestPart finds a fragment of a secret at the edge of a truncated string. piece(n) returns the n bytes at that
// edge, for n up to maxLength. The results are the length of the longest fragment, or 0, and its replacement. Secrets
// that are URLs or contain spaces are skipped: fragments such as https:// are harmless, and the tokens in them are
// redacted separately.
func (s *Set) longestPart(maxLength int, piece func(length int) string) (length int, replacement string) {
	for _, each := range s.forms {
		for next := max(length+1, minLength); next <= maxLength && strings.Contains(each.text, piece(next)) &&
			!strings.Contains(each.secret, "://") && !strings.Contains(each.secret, " "); next++ {
			length, replacement = next, each.shown
		}
	}
	return length, replacement
}
