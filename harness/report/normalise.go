package report

import (
	"fmt"
	"regexp"
)

// normaliser replaces text that differs between two equal runs. Each UUID becomes a number, in the order in which the
// UUIDs first appear. Times and loopback addresses become a word. Use one normaliser for each scenario, and give it the
// texts in order.
type normaliser struct {
	seen map[string]int
}

// newNormaliser makes a normaliser that has seen no UUID.
func newNormaliser() *normaliser { return &normaliser{seen: map[string]int{}} }

var (
	uuidPattern = regexp.MustCompile(
		`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`)
	timePattern = regexp.MustCompile(
		`\d{4}-\d{2}-\d{2}[T ]\d{2}:\d{2}:\d{2}(\.\d+)?(Z|[+-]\d{2}(:?\d{2})?)?`)
	addressPattern = regexp.MustCompile(`127\.0\.0\.1:\d+`)
)

// Text returns the text with these replacements.
func (n *normaliser) Text(text string) string {
	text = uuidPattern.ReplaceAllStringFunc(text, func(id string) string {
		if n.seen[id] == 0 {
			n.seen[id] = len(n.seen) + 1
		}
		return fmt.Sprintf("<id %d>", n.seen[id])
	})
	text = timePattern.ReplaceAllString(text, "<time>")
	return addressPattern.ReplaceAllString(text, "<address>")
}
