package secret

import (
	"encoding/hex"
	"html"
	"iter"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf16"
)

// Encoders differ in which characters they escape and where they wrap lines, so no list of forms is complete. Instead,
// the text is decoded, and a secret that is found there is masked at the place that it came from.

// view is a text from which escapes or line breaks have been removed.
type view struct {
	text string
	// starts and ends have the range in the original of each byte. They are nil for the original itself.
	starts, ends []int32
}

// original returns the range in the original text of a range that is not empty.
func (v view) original(start, end int) (int, int) {
	if v.starts == nil {
		return start, end
	}
	return int(v.starts[start]), int(v.ends[end-1])
}

// escapes is one way to write characters.
type escapes struct {
	first   byte           // each begins with it
	pattern *regexp.Regexp // is anchored
	decode  func(escape string) string
}

var (
	lineBreak       = regexp.MustCompile(`[\r\n]`)
	carriageReturns = escapes{'\r', regexp.MustCompile(`^\r\n?`), func(string) string { return "" }}
	lineFeeds       = escapes{'\n', regexp.MustCompile(`^\n`), func(string) string { return "" }}
	htmlEscapes     = escapes{'&', regexp.MustCompile(`^&#?\w{2,8};`), html.UnescapeString}
	percentEscapes  = escapes{'%', regexp.MustCompile(`^%[[:xdigit:]]{2}`), func(escape string) string {
		decoded, _ := url.PathUnescape(escape) // the pattern matches only valid ones
		return decoded
	}}
	quotedPrintable = escapes{'=', regexp.MustCompile(`^=([0-9A-F]{2}|\r?\n)`), func(escape string) string {
		decoded, _ := hex.DecodeString(escape[1:]) // a soft line break has no bytes
		return string(decoded)
	}}
	backslashEscapes = escapes{
		'\\', regexp.MustCompile(`^((\\u[dD][89abAB][[:xdigit:]]{2})?\\u[[:xdigit:]]{4}|\\x[[:xdigit:]]{2}|\\[nrt[:punct:] ])`), withoutBackslash,
	}
)

// withoutBackslash decodes an escape of JSON, of a string literal or of a shell.
func withoutBackslash(escape string) string {
	if strings.HasPrefix(escape, `\u`) {
		var units []uint16
		for digits := range strings.SplitSeq(escape[2:], `\u`) {
			unit, _ := strconv.ParseUint(digits, 16, 16) // the pattern matches only hex digits
			units = append(units, uint16(unit))
		}
		return string(utf16.Decode(units))
	}
	if decoded, err := strconv.Unquote(`"` + escape + `"`); err == nil {
		return decoded
	}
	return escape[1:]
}

// maxNesting is how often a text is decoded: a log line may quote a JSON body that has a URL.
const maxNesting = 3

// views returns a text, and what it becomes after each step of decoding.
func views(text string) iter.Seq[view] {
	return func(yield func(view) bool) {
		current := view{text: text}
		if !yield(current) {
			return
		}
		// Decoding that damages other text, such as key=AB12, so no further step builds on it.
		if mail, differs := current.without(quotedPrintable); differs && !yield(mail) {
			return
		}
		for range maxNesting {
			before := current.text
			for _, each := range [...]escapes{carriageReturns, lineFeeds, backslashEscapes, percentEscapes, htmlEscapes} {
				var differs bool
				if current, differs = current.without(each); differs && !yield(current) {
					return
				}
			}
			if current.text == before {
				return
			}
		}
	}
}

// without decodes one kind of escapes, and reports whether there were any.
func (v view) without(kind escapes) (view, bool) {
	if strings.IndexByte(v.text, kind.first) < 0 {
		return v, false
	}
	text := make([]byte, 0, len(v.text))
	starts, ends := make([]int32, 0, len(v.text)), make([]int32, 0, len(v.text))
	for at := 0; at < len(v.text); {
		length, decoded := 1, v.text[at:at+1]
		if v.text[at] == kind.first {
			if escape := kind.pattern.FindString(v.text[at:min(at+maxEscape, len(v.text))]); escape != "" {
				length, decoded = len(escape), kind.decode(escape)
			}
		}
		start, end := v.original(at, at+length)
		for i := range len(decoded) {
			text, starts, ends = append(text, decoded[i]), append(starts, int32(start)), append(ends, int32(end))
		}
		at += length
	}
	return view{string(text), starts, ends}, string(text) != v.text
}

// maxEscape is the length of the longest escape, a surrogate pair.
const maxEscape = len(`\ud83d\ude00`)
