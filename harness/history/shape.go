package history

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// This file normalizes operations, so that they can be compared regardless of IDs, numbers and timestamps.

// WordsOf splits text into words and numbers. An address such as ann@example.com is one word, and so is 49.00.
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

// HasDigit reports whether text contains a digit. Callers treat such a word as a number, an ID or a timestamp.
func HasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }

// idInName matches a UUID, or words with a digit in them.
var idInName = regexp.MustCompile(
	`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[a-z]*\d[a-z\d]*([-.][a-z]*\d[a-z\d]*)*`,
)

// WithoutIDs replaces UUIDs and words that contain a digit with "#", so "job:17" becomes "job:#".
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

// LabelWithoutIDs is like WithoutIDs for the Label, but keeps the digits in the name of a table, such as oauth2_grant.
func (op *Operation) LabelWithoutIDs() string {
	if op.Kind == Query && op.Transactional && op.Access != Configures { // DEALLOCATE has a generated name
		return op.Label()
	}
	return WithoutIDs(op.Label())
}

// Shape returns a fingerprint of the request that ignores IDs, numbers, timestamps and email addresses. A receipt and a
// daily report have different fingerprints, even if both are sent to the same URL.
func (op *Operation) Shape() string {
	text, _ := op.Request.Content()
	if op.Kind != Query {
		text = ""
	}
	if op.Call != nil && op.MayChange() {
		words := slices.DeleteFunc(WordsOf(fmt.Sprint(op.Call.Fields)), func(word string) bool {
			return HasDigit(word) || strings.Contains(word, "@")
		})
		text = strings.Join(slices.Compact(slices.Sorted(slices.Values(words))), " ")
	}
	for _, command := range op.Commands() {
		text = command.Verb + " " + command.Object + " " + text
	}
	return op.To + " " + WithoutIDs(text)
}

// ShapeWithKey is like Shape, but also tells apart the keys of a store such as Redis, by their KeyPattern.
func (op *Operation) ShapeWithKey() string { return op.Shape() + " " + KeyPattern(op.Item) }

// Heartbeats returns the Shape of each request that may have changed data. Call it on a run without a job, in which all
// such requests are background activity.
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

// MarkStep is the Step.Kind of the `mark` step, which labels a point in the run.
const MarkStep = "mark"

// NextMark labels the point at which a second job is submitted, after the fault.
const NextMark = "next"

// EndingMark labels the point after which the scenario ends a subscription.
const EndingMark = "ending"

// StripeStep is the Step.Kind of the `stripe` step, which triggers an action at the fake Stripe. Step.Text names the
// action, such as "end-period".
const StripeStep = "stripe"

// BuyerStep is the Step.Kind of the `buyer` step. Step.Text names the action, such as "second-card".
const BuyerStep = "buyer"

// Subscriptions returns the subscriptions that were created during the run, in order.
func (h History) Subscriptions() (all []Subscription) {
	for _, op := range h.Operations {
		if op.Call != nil && op.Call.Subscription != nil {
			all = append(all, *op.Call.Subscription)
		}
	}
	return all
}

// Marked returns the last `mark` step with the given name, or the zero Step if there is none.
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
