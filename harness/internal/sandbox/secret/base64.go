package secret

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"regexp"
	"strings"
)

// A digit of base64 has six bits, so a secret's digits depend on its offset in the encoded bytes, modulo 3. At each end,
// one digit may also have bits of a neighbouring byte. The digits in between are a form like any other.

// base64Digits are the digits that depend only on a value.
type base64Digits struct {
	Variable
	edges
}

// edges says whether the digits before and after a form have some bits of its secret.
type edges struct{ before, after bool }

// inBase64 returns the digits of v at each offset: in both alphabets of RFC 4648, and escaped for a URL's query.
func (v Variable) inBase64() (all []base64Digits) {
	for offset := range 3 {
		plain := append(make([]byte, offset), v.Value...)
		first, end := (8*offset+5)/6, 8*len(plain)/6
		if first > end { // the value is empty
			continue
		}
		add := func(name, digits string) {
			name = fmt.Sprintf("%s.%s_%d", v.Name, name, offset)
			all = append(all, base64Digits{Variable{v.Source, name, digits}, edges{offset > 0, len(plain)%3 > 0}})
		}
		standard := base64.StdEncoding.EncodeToString(plain)[first:end]
		add("base64", standard)
		add("base64url", base64.URLEncoding.EncodeToString(plain)[first:end])
		add("base64_in_query", url.QueryEscape(standard))
	}
	return all
}

var padding = regexp.MustCompile(`^(=|%3D){0,2}`)

// widen adds the shared digits and the padding to the range of a form in text. What is left is the same for every
// secret, so a known failure still matches on a machine that has another one.
func (e edges) widen(text string, start, end int) (int, int) {
	if e.before && isAlphanumeric(text, start-1) {
		start--
	}
	if e.after && isAlphanumeric(text, end) {
		end += 1 + len(padding.FindString(text[end+1:]))
	}
	return start, end
}

var (
	// lineBreaks removes the line breaks that MIME and the command base64 insert, even if they are escaped.
	lineBreaks   = strings.NewReplacer("\r", "", "\n", "", `\r`, "", `\n`, "")
	wrappedLines = regexp.MustCompile(`[\w+/-]+((\r|\n|\\r|\\n)+([\w+/-]+=*|=+))+`)
)

// unwrap joins the lines around each secret that a line break splits.
func (s *Set) unwrap(text string) string {
	if !s.hasSplitSecret(text) { // much quicker than the regular expression
		return text
	}
	return wrappedLines.ReplaceAllStringFunc(text, func(lines string) string {
		if s.hasSplitSecret(lines) {
			return lineBreaks.Replace(lines)
		}
		return lines
	})
}

// hasSplitSecret reports whether more of a text is secret once its lines are joined.
func (s *Set) hasSplitSecret(text string) bool {
	joined := lineBreaks.Replace(text)
	publicLength := func(text string) int {
		return len(lineBreaks.Replace(s.replace(text, func(f form) (string, edges) { return "", f.edges })))
	}
	return joined != text && publicLength(joined) < publicLength(text)
}
