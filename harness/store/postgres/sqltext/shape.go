package sqltext

import (
	"regexp"
	"strings"
)

// shapeRules are the parts of a statement that can change each time it is sent: comments, values, the numbers of
// parameters, white space, and the length of a list.
var shapeRules = []struct {
	part        *regexp.Regexp
	replacement string
}{
	{regexp.MustCompile(`(?s)/\*.*?\*/|--[^\n]*`), " "},
	{regexp.MustCompile(`(?i)\b[ebxn]?'(?:[^'\\]|''|\\.)*'`), "?"},
	{regexp.MustCompile(`'(?:[^']|'')*'`), "?"},
	{regexp.MustCompile(`\$\d+|\b\d+(?:\.\d+)?\b`), "?"},
	{regexp.MustCompile(`\s+`), " "},
	{regexp.MustCompile(`\?(?:\s*,\s*\?)+`), "?"},
	{regexp.MustCompile(`\(\?\)(?:\s*,\s*\(\?\))+`), "(?)"},
}

// Shape is the statement's text without what can change each time it is sent. A ? stands for each value or list.
func (s Statement) Shape() string {
	text := s.Text
	for _, rule := range shapeRules {
		text = rule.part.ReplaceAllString(text, rule.replacement)
	}
	return strings.TrimSuffix(strings.TrimSpace(text), ";")
}
