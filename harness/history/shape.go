package history

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
)

// This file says when two operations are the same apart from ids, numbers and times.

// WordsOf returns the words and numbers of a text. An address such as ann@example.com is one word, and so is 49.00.
func WordsOf(text string) (words []string) {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("_@+.-", r)
	}) {
		if word = strings.Trim(word, ".-"); word != "" {
			words = append(words, word)
		}
	}
	return words
}

// HasDigit reports whether a text has a digit. A word with one is a number, an id or a time.
func HasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }

// idInName matches a UUID, or words with a digit in them.
var idInName = regexp.MustCompile(
	`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[a-z]*\d[a-z\d]*([-.][a-z]*\d[a-z\d]*)*`,
)

// WithoutIDs turns job:17 into job:#.
func WithoutIDs(text string) string {
	if !HasDigit(text) {
		return text
	}
	var bare strings.Builder
	for part := range strings.SplitAfterSeq(text, " ") { // the pattern is slow, and most parts have no digit
		if HasDigit(part) {
			part = idInName.ReplaceAllString(part, "#")
		}
		bare.WriteString(part)
	}
	return bare.String()
}

// Shape is the same for requests that differ only in ids, numbers, times and addresses. So a receipt and a daily report have two
// shapes, even if both go to one URL.
func (op *Operation) Shape() string {
	text, _ := op.Request.Content()
	if op.Kind != Query {
		text = ""
	}
	if op.Call != nil && op.MayChange() {
		words := slices.DeleteFunc(
			WordsOf(fmt.Sprint(op.Call.Fields)),
			func(word string) bool { return HasDigit(word) || strings.Contains(word, "@") },
		)
		text = strings.Join(slices.Compact(slices.Sorted(slices.Values(words))), " ")
	}
	for _, command := range op.Commands() {
		text = command.Verb + " " + command.Object + " " + text
	}
	return op.To + " " + WithoutIDs(text)
}

// Heartbeats returns the shapes of the requests that may have changed something in a run without a job.
func (h History) Heartbeats() map[string]bool {
	shapes := map[string]bool{}
	for _, op := range h.Operations {
		onlyCommits := op.Has(CommitName) && len(op.Then) == 0 // all COMMITs look alike
		gotNothing := op.Reply.Idle || (op.Blocking || op.Handling == Receives) && !op.Replied()
		if op.MayChange() && !gotNothing && !onlyCommits {
			shapes[op.Shape()] = true
		}
	}
	return shapes
}

// MarkStep is the kind of the step that names a moment.
const MarkStep = "mark"

// PreparedMark is the mark at which the jobs before this one are done.
const PreparedMark = "prepared"

// NextMark is the mark at which a second job comes, after a fault.
const NextMark = "next"

// EndingMark is the mark after which a subscription ends.
const EndingMark = "ending"

// StripeStep is the kind of the step that lets something happen at Stripe. Its Text says what, such as end-period.
const StripeStep = "stripe"

// Skipped returns the time of the run just after the last StripeStep before an event. A month may have passed in that step, which is
// no delay of the programs. It is 0 if there is no such step.
func (h History) Skipped(sequence int) (until time.Duration) {
	for i, each := range h.Steps[:max(0, len(h.Steps)-1)] {
		if each.Kind == StripeStep && each.After < sequence {
			until = h.Steps[i+1].Time
		}
	}
	return until
}

// Subscriptions returns those that the calls of a run have started, in order.
func (h History) Subscriptions() (all []Subscription) {
	for _, op := range h.Operations {
		if op.Call != nil && op.Call.Subscription != nil {
			all = append(all, *op.Call.Subscription)
		}
	}
	return all
}

// Marked returns the last mark with a name. It is the zero value if the run has none.
func (h History) Marked(name string) (mark Step) {
	for _, each := range h.Steps {
		if each.Kind == MarkStep && each.Text == name {
			mark = each
		}
	}
	return mark
}

// CallWords returns the words in the path and the fields of a call.
func (op *Operation) CallWords() (words []string) {
	var add func(value any)
	add = func(value any) {
		switch value := value.(type) {
		case map[string]any:
			add(slices.Collect(maps.Values(value)))
		case []any:
			for _, each := range value {
				add(each)
			}
		default:
			words = append(words, WordsOf(fmt.Sprint(value))...)
		}
	}
	add([]any{op.Object, op.Call.Fields})
	return words
}
