// Package secret redacts the values of environment variables from everything that lostreply writes. A variable's name
// does not reveal whether it is sensitive, so every value of eight or more characters counts as a secret, unless it is
// a path or already public. So does a piece of it, unless the piece is ordinary text (piece.go).
//
// Reports show $NAME instead (Redact). Files that must remain runnable get the placeholder ${env.NAME} (Parameterize).
package secret

import (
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
	"sync"
	"unicode/utf16"
	"unicode/utf8"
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

const hexSuffix = ".hex"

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
		{v.Source, v.Name + ".with_plus", strings.ReplaceAll(v.Value, " ", "+")}, // a form's value, once it is unescaped
		{v.Source, v.Name + ".joined", lineBreak.ReplaceAllString(v.Value, "")},
		{v.Source, v.Name + hexSuffix, hex.EncodeToString([]byte(v.Value))},
		{v.Source, v.Name + ".upper" + hexSuffix, fmt.Sprintf("%X", v.Value)},
		{v.Source, v.Name + ".in_python", asciiPython(v.Value)},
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

// asciiPython writes Latin-1 letters as Python's ascii() does. A view would take its \xe4 for a byte.
func asciiPython(text string) string { return strings.ReplaceAll(asciiJSON(text), `\u00`, `\x`) }

// slicePattern matches the placeholder of a piece, such as env.KEY[4:20].
var slicePattern = regexp.MustCompile(`^(.+)\[(\d{1,9}):(\d{1,9})\]$`)

// Lookup returns the value of a placeholder, such as env.DATABASE_URL.password.
func Lookup(variables []Variable, placeholder string) (value string, found bool) {
	if match := slicePattern.FindStringSubmatch(placeholder); match != nil {
		whole, found := Lookup(variables, match[1])
		from, _ := strconv.Atoi(match[2]) // the pattern has only digits there
		to, _ := strconv.Atoi(match[3])
		if !found || from > to || to > len(whole) {
			return "", false
		}
		return whole[from:to], true
	}
	for _, variable := range variables {
		if !strings.HasPrefix(placeholder, variable.Source+"."+variable.Name) {
			continue
		}
		for _, part := range variable.parts() {
			for _, each := range part.forms() {
				if each.placeholder == placeholder {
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
	readable    string        // the text before it was written in hex or base64
	random      func() []bool // randomBytes of readable, computed on first use
	secret      string        // the text before any encoding
	shown       string        // in reports
	placeholder string        // in files, without ${}
	inQuery     string        // the placeholder for the URL-escaped secret; only in the form that is the secret itself
	wholeWord   bool
	edges       edges // only in base64
	// isCredential means that even the ordinary words in it are secret, as in a passphrase.
	isCredential bool
	// onlyTokens means that only its random parts are secret.
	onlyTokens bool
}

// forms returns each encoding of v, and the base64 of each.
func (v Variable) forms() (forms []form) {
	placeholder := func(each Variable) string { return each.Source + "." + each.Name }
	for _, each := range v.encodings() {
		readable := each.Value
		if strings.HasSuffix(each.Name[len(v.Name):], hexSuffix) {
			readable = v.Value
		}
		forms = append(forms, form{
			text: each.Value, readable: readable, placeholder: placeholder(each),
			wholeWord: ordinaryPattern.MatchString(each.Value),
		})
		for _, digits := range each.inBase64() {
			forms = append(forms,
				form{text: digits.Value, readable: readable, placeholder: placeholder(digits.Variable), edges: digits.edges})
		}
	}
	forms[0].inQuery = placeholder(v) + ".in_query"
	return forms
}

// formsOf returns the distinct forms of a variable that are long enough to count as a secret.
func formsOf(variable Variable, shown string) (forms []form) {
	if len(variable.Value) < minLength {
		return nil
	}
	isCredential := variable.IsCredential()
	for _, each := range variable.forms() {
		known := slices.ContainsFunc(forms, func(f form) bool { return f.text == each.text })
		if !known && len(each.text) >= minLength {
			each.secret, each.shown, each.isCredential = variable.Value, shown, isCredential
			each.random = sync.OnceValue(func() []bool { return randomBytes(each.readable) })
			forms = append(forms, each)
		}
	}
	return forms
}

// formsOfAll returns the forms of the variables, and then those of their parts. Paths have none.
func formsOfAll(variables []Variable, folders []string) []form {
	var whole, parts []form
	isSeen := map[[2]string]bool{} // a variable of .env comes twice, as env.NAME and as dotenv.NAME
	for _, variable := range variables {
		key := [2]string{variable.Name, variable.Value}
		if isSeen[key] || isPath(variable.Value, folders) {
			continue
		}
		isSeen[key] = true
		whole = append(whole, formsOf(variable, "$"+variable.Name)...)
		for _, part := range variable.parts()[1:] {
			if !isPath(part.Value, folders) {
				parts = append(parts, formsOf(part, "$"+part.Name)...)
			}
		}
	}
	return append(whole, parts...)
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
