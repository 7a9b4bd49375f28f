package try

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"lostreply/fakes"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
)

// An attack is inconclusive for one of these reasons. More are elsewhere: its runs end in different ways
// (explore.go), it was interrupted, or its job waits for the worker's own clock (later.go).

// unended is why a run says nothing about what the programs leave in the end; empty if they came to rest.
func (r *run) unended() string {
	for _, entry := range r.result.Entries {
		if entry.Kind == report.Trouble && !strings.Contains(entry.Text, "ended by itself") {
			return entry.Text
		}
	}
	return r.trouble()
}

// guessed names a question that only the real service can answer: whether something is done already. The fake had to
// guess, and the worker may have acted on the answer. Such a question is asked only after a fault, or it is about the
// call that went wrong.
func (t *trial) guessed(r *run, of string) string {
	called, call, _ := strings.Cut(of, ".")
	for _, service := range slices.Sorted(maps.Keys(r.calls)) {
		for _, record := range r.calls[service] {
			question := questionOf(record)
			if service == scenario.MailName || question == "" || t.Answers[question] != "" {
				continue // to ask a mail server is a part of sending
			}
			known := slices.ContainsFunc(t.busy.calls[service], func(r fakes.Record) bool { return questionOf(r) == question })
			about := service == called && slices.ContainsFunc(r.calls[service], func(r fakes.Record) bool {
				return r.Call == call && isAbout(record, r, service)
			})
			if about || !known {
				return fmt.Sprintf("your worker asks %s (%s) whether the work is already done. To let the fake "+
					"reply, add --answer '%s={\"FIELD\": ${count}}': FIELD is the field your worker reads, "+
					"and ${count} is how often it was done",
					t.current().ServiceName(service), question, question)
			}
		}
	}
	return ""
}

// questionOf is a call that changes nothing, as "GET /charges/{id}"; empty for any other call.
func questionOf(record fakes.Record) string {
	if record.Kind != fakes.QueryRecord {
		return ""
	}
	return record.Method + " " + idInPath.ReplaceAllString(record.Path, "/{id}$2")
}

// isAbout tells whether a question is about what a call does: GET /charges is about POST /charges, and
// GET /sent?tag=receipt-7 about a POST with the field Tag: receipt-7. Calls of ready-made services often share a field
// that is about something else, such as the customer.
func isAbout(question, call fakes.Record, service string) bool {
	if question.Path == call.Path || strings.HasPrefix(question.Path, call.Path+"/") {
		return true
	}
	asked, _ := sharedField(question, call)
	return asked != "" && !slices.Contains(scenario.ReadyMadeNames(), service)
}

// vague matches values that many fields have: small numbers, and words such as "paid".
var vague = regexp.MustCompile(`^(\d{0,5}|[A-Za-z]*)$`)

// sharedField finds what a question and a call both name: a value in the query of the question that is also a field of
// the call. A vague value must have the same name, too. It returns the name in the question and the name in the call,
// which are empty if nothing is shared.
func sharedField(question, call fakes.Record) (asked, given string) {
	for _, asked := range slices.Sorted(maps.Keys(question.Fields)) {
		value := fmt.Sprint(question.Fields[asked])
		if slices.Contains(strings.Split(question.Path, "/"), value) { // GET /customers/c-7 is about the customer
			continue
		}
		for _, given := range slices.Sorted(maps.Keys(call.Fields)) {
			if fmt.Sprint(call.Fields[given]) == value && (strings.EqualFold(asked, given) || !vague.MatchString(value)) {
				return asked, given
			}
		}
	}
	return "", ""
}
