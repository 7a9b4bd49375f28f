package secret

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"regexp"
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
