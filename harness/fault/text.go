package fault

import (
	"fmt"
	"regexp"
	"strings"
)

// MaxShownBytes is the greatest length of Event.Asked and Event.Got, in bytes. Protocols cut their texts to it
// with Cut.
const MaxShownBytes = 4 << 10

// Text is an Event.Raw that is text already.
type Text string

// String returns the text.
func (t Text) String() string { return string(t) }

// FormatRaw formats the Raw of each event as its Asked or Got. It changes the given history. Call it when the run is
// over.
func FormatRaw(history []Event) []Event {
	for i := range history {
		e := &history[i]
		switch {
		case e.Raw == nil:
		case e.Phase == Request:
			e.Asked = e.Raw.String()
		default:
			e.Got = e.Raw.String()
		}
		e.Raw = nil
	}
	return history
}

// Cut shortens text to bound bytes and adds "…".
func Cut[T string | []byte](text T, bound int) string {
	if len(text) <= bound {
		return string(text)
	}
	return strings.ToValidUTF8(string(text[:bound]), "") + "…"
}

// Normaliser replaces text that differs between two equal runs. Each UUID becomes a number, in the order in which the
// UUIDs first appear. Times and loopback addresses become a word. Use one Normaliser for each scenario, and give it the
// texts in order.
type Normaliser struct {
	seen map[string]int
}

// NewNormaliser makes a normaliser that has seen no UUID.
func NewNormaliser() *Normaliser { return &Normaliser{seen: map[string]int{}} }

var (
	uuidPattern = regexp.MustCompile(
		`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`)
	timePattern = regexp.MustCompile(
		`\d{4}-\d{2}-\d{2}[T ]\d{2}:\d{2}:\d{2}(\.\d+)?(Z|[+-]\d{2}(:?\d{2})?)?`)
	addressPattern = regexp.MustCompile(`127\.0\.0\.1:\d+`)
)

// Text returns the text with these replacements.
func (n *Normaliser) Text(text string) string {
	text = uuidPattern.ReplaceAllStringFunc(text, func(id string) string {
		if n.seen[id] == 0 {
			n.seen[id] = len(n.seen) + 1
		}
		return fmt.Sprintf("<id %d>", n.seen[id])
	})
	text = timePattern.ReplaceAllString(text, "<time>")
	return addressPattern.ReplaceAllString(text, "<address>")
}
