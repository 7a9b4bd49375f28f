package yaml

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

// scalarKind is the kind of value that a scalar looks like.
type scalarKind int

const (
	textScalar scalarKind = iota
	integerScalar
	decimalScalar
	boolScalar
	nullScalar  // null or ~
	emptyScalar // nothing after the colon

	// These must be quoted, because not all YAML readers understand them in the same way.
	dateScalar
	yesNoScalar     // yes, no, on, off: a bool in YAML 1.1, a string in 1.2
	oddNumberScalar // 0x1f, 1_000, 014, +5, .5, .inf: not valid JSON numbers
)

var (
	integerPattern = regexp.MustCompile(`^-?(0|[1-9][0-9]*)$`)
	decimalPattern = regexp.MustCompile(`^-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?$`)
	yesNoPattern   = regexp.MustCompile(`^(?i:yes|no|on|off)$`)
)

const quotedStyles = yaml.DoubleQuotedStyle | yaml.SingleQuotedStyle |
	yaml.LiteralStyle | yaml.FoldedStyle

func kindOf(node *yaml.Node) scalarKind {
	if node.Style&quotedStyles != 0 {
		return textScalar
	}
	switch node.Tag {
	case "!!null":
		if node.Value == "" {
			return emptyScalar
		}
		return nullScalar
	case "!!bool":
		return boolScalar
	case "!!timestamp":
		return dateScalar
	case "!!int", "!!float":
		switch {
		case integerPattern.MatchString(node.Value):
			return integerScalar
		case decimalPattern.MatchString(node.Value):
			return decimalScalar
		}
		return oddNumberScalar
	}
	if yesNoPattern.MatchString(node.Value) {
		return yesNoScalar
	}
	return textScalar
}

// describe describes a node for "expected …, got …".
func describe(node *yaml.Node) string {
	switch node.Kind {
	case yaml.MappingNode:
		return "a mapping"
	case yaml.SequenceNode:
		return "a list"
	}
	value := shorten(node.Value)
	switch kindOf(node) {
	case integerScalar, decimalScalar, oddNumberScalar:
		return "number " + value
	case boolScalar, nullScalar:
		return value
	case emptyScalar:
		return "nothing"
	case dateScalar:
		return "date " + value
	case yesNoScalar:
		return value + ", which is text to some YAML readers and a bool to others"
	}
	return "text " + quote(node.Value)
}

// expected reports that a node is not of the expected kind. The advice may be empty.
func (c *Context) expected(node *yaml.Node, what, advice string) {
	if node.Kind == yaml.AliasNode {
		return // reportUnsupported has reported it
	}
	if advice != "" {
		advice = ": " + advice
	}
	c.Problem(node, "expected %s, got %s%s", what, describe(node), advice)
}

func (c *Context) text(node *yaml.Node) (string, bool) {
	if node.Kind != yaml.ScalarNode {
		c.expected(node, "text", "")
		return "", false
	}
	switch kindOf(node) {
	case textScalar:
		return node.Value, true
	case emptyScalar:
		c.expected(node, "text", `write "" for empty text`)
	default:
		c.expected(node, "text", "quote it")
	}
	return "", false
}

func (c *Context) bool(node *yaml.Node) (value, ok bool) {
	if node.Kind == yaml.ScalarNode {
		switch kindOf(node) {
		case boolScalar:
			return strings.EqualFold(node.Value, "true"), true
		case yesNoScalar:
			c.expected(node, "true or false", "write true or false")
			return false, false
		}
	}
	c.expected(node, "true or false", unquoteAdvice(node, func(text string) bool {
		return text == "true" || text == "false"
	}))
	return false, false
}

func (c *Context) integer(node *yaml.Node) (int64, bool) {
	if node.Kind != yaml.ScalarNode || kindOf(node) != integerScalar {
		advice := unquoteAdvice(node, integerPattern.MatchString)
		if node.Kind == yaml.ScalarNode && kindOf(node) == oddNumberScalar {
			advice = plainDigits
		}
		c.expected(node, "a whole number", advice)
		return 0, false
	}
	number, err := strconv.ParseInt(node.Value, 10, 64)
	if err != nil {
		c.Problem(node, "number %s is out of range", shorten(node.Value))
		return 0, false
	}
	return number, true
}

// timeOfDayLayouts are the forms of a time without a date. timeOfDayPattern matches them.
var timeOfDayLayouts = []string{"15:04", "15:04:05", "15:04Z07:00", "15:04:05Z07:00"}

const timeOfDayPattern = `^[0-9]{1,2}:[0-9]{2}(:[0-9]{2})?(Z|[+-][0-9]{2}:[0-9]{2})?$`

// IsTimeOfDay reports whether a decoded time has no date. As in time.Parse, it then lies on 1 January of the year 0.
func IsTimeOfDay(t time.Time) bool { return t.Year() == 0 && t.YearDay() == 1 }

// date reads a time of day, or a date with its time and its zone, as in RFC 3339. After an error, it returns the zero
// time.
func (c *Context) date(node *yaml.Node) time.Time {
	for _, layout := range append([]string{time.RFC3339}, timeOfDayLayouts...) {
		if date, err := time.ParseInLocation(layout, node.Value, time.UTC); err == nil {
			return date
		}
	}
	c.expected(node, "a time of day, or a date with its time and its zone", "write it like 12:00 or 2027-03-28T00:59:00Z")
	return time.Time{}
}

// durationPattern matches what Go's time.ParseDuration accepts, except a sign and a 0 without a unit.
var durationPattern = regexp.MustCompile(`^([0-9]+(\.[0-9]+)?(ns|us|µs|ms|s|m|h))+$`)

const durationWanted = "a duration such as 3s or 250ms"

func (c *Context) duration(node *yaml.Node) (time.Duration, bool) {
	if node.Kind != yaml.ScalarNode {
		c.expected(node, durationWanted, "")
		return 0, false
	}
	switch kindOf(node) {
	case integerScalar, decimalScalar, oddNumberScalar:
		c.expected(node, durationWanted, fmt.Sprintf("add a unit, as in %ss", shorten(node.Value)))
		return 0, false
	case textScalar:
		number, inDays := strings.CutSuffix(node.Value, "d")
		if days, err := strconv.Atoi(number); err == nil && inDays {
			c.expected(node, durationWanted, fmt.Sprintf("write %dh", 24*days))
			return 0, false
		}
		if !durationPattern.MatchString(node.Value) {
			break
		}
		duration, err := time.ParseDuration(node.Value)
		if err != nil {
			c.Problem(node, "duration %s is out of range", shorten(node.Value))
			return 0, false
		}
		return duration, true
	}
	c.expected(node, durationWanted, "")
	return 0, false
}

// plainDigits is advice for an oddNumberScalar.
const plainDigits = "write it in plain decimal digits"

// unquoteAdvice is advice to remove the quotes, if the text in them fits. Otherwise it is empty.
func unquoteAdvice(node *yaml.Node, fits func(string) bool) string {
	if node.Kind == yaml.ScalarNode && node.Style&quotedStyles != 0 && fits(node.Value) {
		return "remove the quotes"
	}
	return ""
}
