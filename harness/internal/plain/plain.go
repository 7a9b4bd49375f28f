// Package plain keeps the text of users and programs from acting on whatever displays it: a terminal, or a CI runner that
// executes the commands in its log.
package plain

import (
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

var (
	// command matches the start of a workflow command of GitHub Actions, such as ::error::TEXT, but not the address ::1.
	command    = regexp.MustCompile(`(?m)^([\t\p{Z}]*):(:\pL.*::)`)
	lineBreaks = regexp.MustCompile(`\s*[\r\n]\s*`)
)

// Text writes control characters as Go does (\x1b), except line feeds and tabs, and breaks up workflow commands with a
// space. Their old form, ##[error], may be anywhere in a line.
func Text(text string) string {
	var escaped strings.Builder
	for rest := strings.ReplaceAll(text, "\r\n", "\n"); rest != ""; {
		r, size := utf8.DecodeRuneInString(rest)
		if r == utf8.RuneError && size == 1 || IsControl(r) {
			escaped.WriteString(strings.Trim(strconv.Quote(rest[:size]), `"`))
		} else {
			escaped.WriteString(rest[:size])
		}
		rest = rest[size:]
	}
	text = strings.ReplaceAll(escaped.String(), "##[", "# #[")
	if !strings.Contains(text, "::") { // much quicker than the regular expression
		return text
	}
	return command.ReplaceAllString(text, "$1: $2")
}

// Line is Text with spaces instead of line breaks.
func Line(text string) string {
	return Text(lineBreaks.ReplaceAllString(strings.Trim(text, "\r\n"), " "))
}

// IsControl reports whether Text escapes a character. Those that reverse the direction of writing count too.
func IsControl(r rune) bool {
	return r != '\n' && r != '\t' && unicode.IsControl(r) || r >= utf8.RuneSelf && unicode.Is(unicode.Bidi_Control, r)
}
