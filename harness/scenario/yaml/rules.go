package yaml

import (
	"fmt"
	"regexp"
	"slices"
	"time"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// rules are the tags that limit a field's value.
type rules struct {
	name    string // the key, for messages
	enum    []string
	pattern *regexp.Regexp
	names   bool // the tag keys:"names"
	min     *int64
	max     *int64
}

// elements returns the rules for the elements of a list or map. Min and max are for the list or map itself.
func (r rules) elements() rules {
	return rules{name: r.name, enum: r.enum, pattern: r.pattern}
}

// namePattern matches a name that can be part of a path, of a URL, and of ${NAME.url}.
var namePattern = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_-]*$`)

// checkText checks a text against enum, pattern, min and max.
func (c *Context) checkText(node *yaml.Node, text string, r rules) bool {
	if r.enum != nil && !slices.Contains(r.enum, text) {
		prefix := fmt.Sprintf("unknown value %s%s", quote(text), forName(r.name))
		c.Problem(node, "%s", unknown(prefix, "valid", text, r.enum))
		return false
	}
	if r.pattern != nil && !r.pattern.MatchString(text) {
		c.Problem(node, "expected text of the form %s%s, got %s", r.pattern, forName(r.name), quote(text))
		return false
	}
	count := int64(utf8.RuneCountInString(text))
	if count == 0 && r.min != nil && *r.min > 0 {
		c.Problem(node, "expected text%s, got none", forName(r.name))
		return false
	}
	return c.inRange(node, count, r, quantity("character", "characters"))
}

// inRange checks a number against min and max. The function format prints the numbers in the message.
func (c *Context) inRange(node *yaml.Node, number int64, r rules, format func(int64) string) bool {
	switch {
	case r.min != nil && number < *r.min:
		c.Problem(node, "expected at least %s%s, got %s", format(*r.min), forName(r.name), format(number))
		return false
	case r.max != nil && number > *r.max:
		c.Problem(node, "expected at most %s%s, got %s", format(*r.max), forName(r.name), format(number))
		return false
	}
	return true
}

var entryCount = quantity("entry", "entries")

func formatNumber(number int64) string { return fmt.Sprint(number) }

func formatDuration(nanoseconds int64) string { return time.Duration(nanoseconds).String() }

// quantity writes a number with the name of what it counts: "1 entry", "2 entries".
func quantity(one, many string) func(int64) string {
	return func(number int64) string {
		if number == 1 {
			return "1 " + one
		}
		return fmt.Sprintf("%d %s", number, many)
	}
}

func forName(name string) string {
	if name == "" {
		return ""
	}
	return " for " + name
}
