package fault

import (
	"strings"
)

// MaxShownBytes is the length to which protocols Truncate an Event.Text.
const MaxShownBytes = 4 << 10

// RawText is an Event.Raw that is text already.
type RawText string

// String returns the text.
func (t RawText) String() string { return string(t) }

// FormatRaw turns the Raw of each event into its Text. It changes the given history. Call it when the run is over.
func FormatRaw(history []Event) []Event {
	for i, e := range history {
		if e.Raw != nil {
			history[i].Text, history[i].Raw = e.Raw.String(), nil
		}
	}
	return history
}

// Truncate shortens text to limit bytes and adds "…".
func Truncate[T string | []byte](text T, limit int) string {
	if len(text) <= limit {
		return string(text)
	}
	return strings.ToValidUTF8(string(text[:limit]), "") + "…"
}
