package fault

import (
	"strings"
)

// MaxShownBytes is the length to which protocols Cut an Event.Text.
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

// Cut shortens text to bound bytes and adds "…".
func Cut[T string | []byte](text T, bound int) string {
	if len(text) <= bound {
		return string(text)
	}
	return strings.ToValidUTF8(string(text[:bound]), "") + "…"
}
