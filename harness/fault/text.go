package fault

import (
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
