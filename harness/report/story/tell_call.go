package story

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/currency"

	"lostreply/harness/fault"
)

// Reads reports whether the call with this label only reads. In SMTP, every command before DATA counts as a read.
func Reads(call string) bool {
	method, _, _ := strings.Cut(call, " ")
	return slices.Contains([]string{"GET", "HEAD", "EHLO", "AUTH", "MAIL", "RCPT"}, method)
}

// progress is how far a call gets.
type progress struct {
	held    bool // a step held its request
	replied bool // it has a reply, so its request has arrived
}

// callOf identifies a call: its request and its reply have the same address, except for the phase. A call without a
// name has no address.
func callOf(e fault.Event) fault.Address {
	if len(e.Names) == 0 {
		return fault.Address{}
	}
	call := e.Addresses()[0] // a call has one name
	call.Phase = ""
	return call
}

// addCall adds the line of a call, with the outcome that the service recorded. Usually it does so at the request. But
// if a step held the request and then let it go on, the story has three lines: "wants to call" at the request, the
// step's line, and the call itself at the reply.
func (t *teller) addCall(e fault.Event) {
	if Reads(e.Label) {
		return
	}
	call := t.progress[callOf(e)]
	outcomeAt := fault.Request
	if call.held {
		outcomeAt = fault.Reply
	}
	at := -1 // the call's place in t.records
	if call.replied {
		at = slices.IndexFunc(t.records, func(record Call) bool {
			return e.Has(record.Name) && e.WorkerID() == fault.WorkerID{Worker: record.Worker, Incarnation: record.Incarnation}
		})
	}
	record := t.stubRecord(e)
	if at >= 0 {
		record = t.records[at]
	}
	switch {
	case at >= 0 && e.Phase == outcomeAt:
		t.records = slices.Delete(t.records, at, at+1)
		t.addOutcome(e, record)
	case e.Phase == fault.Request && call.held && call.replied:
		t.add(lineAbout(e.WorkerID(), "", "wants to call "+record.Service, e.Sequence)) // no arrow: that comes with the call
	case e.Phase == fault.Request:
		line := requestLine(e, record)
		line.RequestLost = len(e.Names) > 0 && !call.replied
		t.add(line)
	}
}

// stubRecord returns a Call with only Service and Does, for a call that may never have arrived and so has no record.
// Both fields are copied from a recorded call with the same name.
func (t *teller) stubRecord(e fault.Event) Call {
	at := slices.IndexFunc(t.Calls, func(record Call) bool { return e.Has(record.Name) })
	if at < 0 {
		return Call{}
	}
	return Call{Service: t.Calls[at].Service, Does: t.Calls[at].Does}
}

// requestLine is the line of a call, without its outcome.
func requestLine(e fault.Event, record Call) Line {
	what := "calls " + e.Label
	to, isMail := strings.CutPrefix(e.Label, "DATA ") // in SMTP
	if isMail {
		what = "sends a mail to " + to
	}
	line := lineAbout(e.WorkerID(), record.Service, what, e.Sequence)
	if record.Does != "" && !isMail {
		line.What = record.Does + amount(record.Reply)
	}
	line.Key = record.Key
	if isRandom(record.Key) {
		const shown = 4
		line.Key = "…" + record.Key[len(record.Key)-shown:]
	}
	return line
}

// addOutcome adds the line of a call with its outcome, and a line for a reply that the worker never got.
func (t *teller) addOutcome(e fault.Event, record Call) {
	line, done := requestLine(e, record), cmp.Or(record.Done, "accepted")
	fingerprint := record.Name + " " + record.Request
	if isRandom(record.Key) { // a retry may have another random key; a key such as "job-17" says what it is for
		fingerprint = strings.ReplaceAll(fingerprint, record.Key, "")
	}
	switch {
	case record.Replayed:
		line.Done = "a repeat: nothing new is done"
	case record.Accepted && t.accepted[fingerprint]:
		line.Done, line.Again = done+" again", true
	case record.Accepted:
		line.Done, t.accepted[fingerprint] = done, true
	default:
		line.Refused = record.Refused
	}
	t.add(line)
	if record.ReplyLost {
		lost := lineAbout(e.WorkerID(), record.Service, "the reply never comes")
		lost.Fault = true
		t.add(lost)
	}
}

// isRandom guesses whether an idempotency key is random, such as a UUID. Keys with a meaning, such as "job-17", are
// shorter.
func isRandom(key string) bool {
	const longestWithMeaning = 12
	return len(key) > longestWithMeaning
}

// amount is the money in a reply, such as " 49.00 EUR". Services count it in the currency's smallest unit (ISO 4217).
func amount(reply string) string {
	var money struct {
		Amount   int64
		Currency string
	}
	unit := currency.Unit{}
	err := json.Unmarshal([]byte(reply), &money)
	if err == nil {
		unit, err = currency.ParseISO(money.Currency)
	}
	if err != nil || money.Amount == 0 {
		return ""
	}
	digits, _ := currency.Standard.Rounding(unit)
	value := float64(money.Amount)
	for range digits {
		value /= 10
	}
	return fmt.Sprintf(" %.*f %s", digits, value, unit)
}
