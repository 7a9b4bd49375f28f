package compare

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// SameMessage is the name of the rule that tolerates a duplicate message for an external consumer.
const SameMessage = "same-message"

var sameMessage = Rule{
	Name: SameMessage,
	Text: "An identical message may be published twice to a queue that none of your programs consumes. Brokers " +
		"deliver at least once, so the consumer must deduplicate anyway.",
	Example: "An outbox publishes `{\"order\": 1}` again after a crash. `--exactly-once` disables this rule.",
	Broken:  "rules/message-again-with-a-new-id",
	tolerates: func(c *Comparison, d Difference) bool {
		if d.Want != nil || d.Got.Kind != history.MessageEffect {
			return false
		}
		mayRepeat := slices.Contains(c.Known.Keyless, d.Got.Place) && c.Declared(d.Got, Whole) == ""
		isTwin := func(f *Entity) bool { return c.hasSameContent(d.Got, f) }
		return mayRepeat && c.CopyOf(d.Got) != nil && slices.ContainsFunc(c.Remaining(d.Got.Group), isTwin)
	},
}

// hasSameContent reports whether a and b are distinct entities with identical values, ignoring timestamps and the ids
// that a service assigned.
func (e *FinalState) hasSameContent(a, b *Entity) bool {
	return a != b && every(items.Keys(a.Final(), b.Final()), func(name string) bool {
		one, other := a.Final()[name], b.Final()[name]
		if one == other || name == IDField {
			return true
		}
		return isTime(e.History, one) && isTime(e.History, other)
	})
}

// isRepeat reports whether f is a call or message with the same content as an earlier one in the run.
func (c *Comparison) isRepeat(f *Entity) bool {
	earlier := c.Groups[f.Group][:slices.Index(c.Groups[f.Group], f)]
	isSent := f.Call != nil || f.Kind == history.MessageEffect
	return isSent && slices.ContainsFunc(earlier, func(other *Entity) bool { return c.hasSameContent(f, other) })
}
