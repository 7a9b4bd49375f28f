package try

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
)

// This file finds two reasons why a fault is inconclusive: the run did not finish, or a fake had to guess a reply.
// Other reasons are found in inject.go, such as runs that end in different ways, and in leases.go, such as a job that
// waits for the worker's own clock.

func inconclusiveBecause(reason string) verdict { return verdict{kind: inconclusive, reason: reason} }

// whyUnfinished says why a run's final state proves nothing; empty if the programs came to rest.
func (r *observation) whyUnfinished() string {
	for _, entry := range r.result.Entries {
		if entry.Kind == report.Inconclusive && !entry.WorkerEnded {
			return entry.Text
		}
	}
	return r.problem()
}

// guessedReply looks for a read with which the worker may ask a service whether the work is already done. The fake had
// to guess the reply, and the worker may have acted on the guess. A read counts if the baseline does not have it, or if
// it is about `subject`, the call that went wrong. The result is advice for the user; empty if there is no such read.
func (t *trial) guessedReply(r *observation, subject string) string {
	subjectService, call, _ := strings.Cut(subject, ".")
	for _, service := range slices.Sorted(maps.Keys(r.calls)) {
		for _, record := range r.calls[service] {
			label := readLabel(record)
			if service == scenario.MailName || label == "" || t.Answers[label] != "" {
				continue // SMTP's reads are part of sending a mail
			}
			sameRead := func(other *history.Operation) bool { return readLabel(other) == label }
			inBaseline := slices.ContainsFunc(t.jobRun.calls[service], sameRead)
			aboutSubject := service == subjectService && slices.ContainsFunc(r.calls[service], func(r *history.Operation) bool {
				return r.Call.Name == call && isAbout(record, r, service)
			})
			if aboutSubject || !inBaseline {
				return fmt.Sprintf("your worker asks %s (%s) whether the work is already done. To let the fake "+
					"reply, add --answer '%s={\"FIELD\": ${count}}': FIELD is the field your worker reads, "+
					"and ${count} is how often it was done",
					t.loadedSystem().ServiceName(service), label, label)
			}
		}
	}
	return ""
}

// readLabel formats a read-only call, such as "GET /charges/{id}"; empty for any other call.
func readLabel(record *history.Operation) string {
	if record.Call.Kind != history.ReadCall {
		return ""
	}
	return record.Verb + " " + pathPattern(record.Object)
}

// isAbout reports whether a read asks about a call's effect. The path can show that: GET /charges is about POST
// /charges. So can a shared field: GET /sent?tag=receipt-7 is about a POST with the field Tag: receipt-7. At ready-made
// services only the path counts, because unrelated calls there often share a field, such as the customer.
func isAbout(read, call *history.Operation, service string) bool {
	if read.Object == call.Object || strings.HasPrefix(read.Object, call.Object+"/") {
		return true
	}
	readField, _ := sharedField(read, call)
	return readField != "" && !isReadyMade(service)
}

// commonValue matches values that many fields have: small numbers, and words such as "paid".
var commonValue = regexp.MustCompile(`^(\d{0,5}|[A-Za-z]*)$`)

// sharedField finds a value in a read's query string that is also a field of the call. For a common value, the names
// must match too. It returns the value's name in the read and in the call; both are empty if there is none.
func sharedField(read, call *history.Operation) (readField, callField string) {
	for _, readField := range slices.Sorted(maps.Keys(read.Call.Fields)) {
		value := fmt.Sprint(read.Call.Fields[readField])
		if slices.Contains(strings.Split(read.Object, "/"), value) { // GET /customers/c-7 is about the customer
			continue
		}
		for _, callField := range slices.Sorted(maps.Keys(call.Call.Fields)) {
			if fmt.Sprint(call.Call.Fields[callField]) == value &&
				(strings.EqualFold(readField, callField) || !commonValue.MatchString(value)) {
				return readField, callField
			}
		}
	}
	return "", ""
}
