package history

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

// This file interprets the values in rows, keys and calls.

// Number parses a plain decimal number such as -49.00, and reports whether text is one.
func Number(text string) (float64, bool) {
	if !IsNumber(text) {
		return 0, false
	}
	value, err := strconv.ParseFloat(text, 64)
	return value, err == nil
}

// DateOf parses an ISO 8601 or SQL date, or a Unix time in s, ms, µs or ns. It returns the zero time for other text.
func DateOf(text string) time.Time {
	if len(text) < len(time.DateOnly) || text[0] != '1' && text[0] != '2' {
		return time.Time{}
	}
	if seconds, isNumber := Number(text); isNumber {
		for seconds >= 1e10 {
			seconds /= 1000
		}
		if seconds < 1e9 {
			return time.Time{}
		}
		return time.UnixMilli(int64(math.Round(seconds * 1000))).UTC()
	}
	for _, layout := range dateLayouts {
		if date, err := time.Parse(layout, text); err == nil {
			return date
		}
	}
	return time.Time{}
}

var dateLayouts = []string{
	time.RFC3339, "2006-01-02 15:04:05Z07", "2006-01-02 15:04:05Z07:00", time.DateTime, "2006-01-02T15:04:05",
	time.DateOnly,
}

// IsNumber reports whether a text is a decimal number such as -49.00.
func IsNumber(text string) bool {
	isDigits := func(part string) bool { return part != "" && strings.TrimLeft(part, "0123456789") == "" }
	whole, fraction, hasPoint := strings.Cut(strings.TrimPrefix(text, "-"), ".")
	return isDigits(whole) && (!hasPoint || isDigits(fraction))
}

// ValueField is the name under which Flatten stores a value that has no fields.
const ValueField = "value"

// Flatten adds the leaves of a decoded JSON value to fields, under paths such as "items.0.price" that begin with name.
// An array also gets a "length". A string that contains a JSON object or array is flattened too. Null and the empty
// string are left out.
func Flatten(fields map[string]string, name string, value any) {
	inner := func(part string) string { return strings.TrimPrefix(name+"."+part, ".") }
	if text, _ := value.(string); strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[") {
		if parsed, err := Parse(text); err == nil {
			value = parsed
		}
	}
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for key, field := range value {
			Flatten(fields, inner(key), field)
		}
	case []any:
		fields[inner("length")] = strconv.Itoa(len(value))
		for i, item := range value {
			Flatten(fields, inner(strconv.Itoa(i)), item)
		}
	default:
		if text := fmt.Sprint(value); text != "" {
			fields[cmp.Or(name, ValueField)] = text
		}
	}
}

// smallestAmount is the smallest integer that can be an amount of money. Smaller ones are usually counts or flags.
const smallestAmount = 10

// IsCount reports whether the non-negative number in a flattened field is a count or a flag, and so no amount of money.
func IsCount(name string, value float64) bool {
	return strings.HasSuffix(name, "length") || value < smallestAmount && value == math.Trunc(value)
}
