package check

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxTextLength is how many characters a value may have. In a longer one, the middle is left out.
const maxTextLength = 240

// maxCellLength is the same limit for one value of a row, and maxRowLength for the whole row.
const (
	maxCellLength = 60
	maxRowLength  = 2000
)

// Text prints a value: null, [a, b] or {key: value}, with sorted keys. A string gets quotes unless it is a simple word,
// so the string "1" looks different from the number 1. Nothing is left out; see Shorten.
func Text(value any) string {
	switch v := normalise(value).(type) {
	case nil:
		return "null"
	case string:
		if isWord(v) {
			return v
		}
		return strconv.Quote(v)
	case []any:
		return listText(v)
	case Map:
		return mapText(v)
	case unsupported:
		return "(a value of Go type " + v.goType + ")"
	default:
		return fmt.Sprint(v)
	}
}

func listText(values []any) string {
	texts := make([]string, len(values))
	for i, value := range values {
		texts[i] = Text(value)
	}
	return bracketed(texts)
}

func bracketed(texts []string) string { return "[" + strings.Join(texts, ", ") + "]" }

// mapText prints the entries in their order.
func mapText(pairs Map) string {
	texts := make([]string, len(pairs))
	for i, pair := range pairs {
		texts[i] = Text(pair.Key) + ": " + Text(pair.Value)
	}
	return "{" + strings.Join(texts, ", ") + "}"
}

// isWord reports whether a string is clear without quotes.
func isWord(text string) bool {
	if !utf8.ValidString(text) {
		return false
	}
	hasAlphanumeric := false
	for _, r := range text {
		switch {
		case unicode.IsLetter(r), unicode.IsDigit(r):
			hasAlphanumeric = true
		case !strings.ContainsRune(`_-./:@+#%*\`, r):
			return false
		}
	}
	switch text {
	case "null", "true", "false":
		return false
	}
	_, parseErr := strconv.ParseFloat(text, 64)
	return hasAlphanumeric && parseErr != nil
}

// Shorten leaves out the middle of a long text, and says how long the text is.
func Shorten(text string) string { return shortenTo(text, maxTextLength) }

func shortenTo(text string, limit int) string {
	length := utf8.RuneCountInString(text)
	if length <= limit {
		return text
	}
	runes := []rune(text)
	keep := limit/2 - len(" … (1000000 characters) … ")/2
	return fmt.Sprintf("%s … (%d characters) … %s",
		string(runes[:keep]), length, string(runes[length-keep:]))
}

// rowText prints a row. One that names its columns keeps their order.
func rowText(row any) string {
	if pairs, isMap := namedRow(row); isMap {
		return mapText(pairs)
	}
	return Text(row)
}

func rowTexts(rows []any) []string {
	texts := make([]string, len(rows))
	for i, row := range rows {
		texts[i] = rowText(row)
	}
	return texts
}

// briefTexts prints rows or values, and leaves out the middle of long texts in them.
func briefTexts(rows []any) []string {
	texts := make([]string, len(rows))
	for i, row := range rows {
		texts[i] = shortenTo(rowText(brief(row)), maxRowLength)
	}
	return texts
}

// brief shortens long texts in a value.
func brief(value any) any {
	if pairs, isMap := namedRow(value); isMap {
		short := make(Map, len(pairs))
		for i, pair := range pairs {
			short[i] = Pair{Key: pair.Key, Value: brief(pair.Value)}
		}
		return short
	}
	switch v := normalise(value).(type) {
	case string:
		return shortenTo(v, maxCellLength)
	case []any:
		values := make([]any, len(v))
		for i, element := range v {
			values[i] = brief(element)
		}
		return values
	default:
		return v
	}
}

// firstDifference shows the place where two texts begin to differ, because Shorten may have left it out. It is empty if
// both texts are short.
func firstDifference(expected, actual string) []string {
	e, a := []rune(expected), []rune(actual)
	if expected == actual || len(e) <= maxTextLength && len(a) <= maxTextLength {
		return nil
	}
	at := 0
	for at < len(e) && at < len(a) && e[at] == a[at] {
		at++
	}
	return []string{fmt.Sprintf("they differ at character %d: expected %s, actual %s",
		at+1, quoteAround(e, at), quoteAround(a, at))}
}

// quoteAround quotes the part of a text around an index.
func quoteAround(text []rune, at int) string {
	const before, after = 20, 40
	from, to := max(0, at-before), min(len(text), at+after)
	excerpt := string(text[from:to])
	if from > 0 {
		excerpt = "…" + excerpt
	}
	if to < len(text) {
		excerpt += "…"
	}
	return strconv.Quote(excerpt)
}
