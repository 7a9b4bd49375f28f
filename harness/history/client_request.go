package history

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"
)

// ClientRequest is one logical HTTP request from a worker to another program: the original attempt, followed by any
// retries and duplicates. See Operation.Sending.
type ClientRequest []*Operation

// TestClient is the sender of the requests of `send` steps. No worker can have this name, as it contains a space.
var TestClient = WorkerID{Worker: "the test", Incarnation: 1}

// The outcomes of a ClientRequest, as its sender sees them.
const (
	Acknowledged = "acknowledged" // an attempt succeeded
	Refused      = "refused"      // the only attempt got a 4xx
	Unanswered   = "unanswered"   // indeterminate: the request may or may not have taken effect
)

// EffectiveStatus returns the HTTP status of a PeerCall, with GraphQL errors mapped to a status (see StandsFor). It
// returns 0 if there was no response.
func (op *Operation) EffectiveStatus() int { return cmp.Or(op.StandsFor, op.Status) }

// StatusText formats the response status of a PeerCall, such as "402" or, for GraphQL, "200 with errors".
func (op *Operation) StatusText() string {
	if op.StandsFor > 0 {
		return fmt.Sprint(op.Status, " with errors")
	}
	return fmt.Sprint(op.Status)
}

// ClientRequests returns the HTTP requests that the selected workers sent to other programs, ordered by first attempt.
func (h History) ClientRequests(of func(WorkerID) bool) (all []ClientRequest) {
	for _, op := range h.Operations {
		if op.Kind != PeerCall || op.Opaque || !of(op.WorkerID) {
			continue
		}
		at := slices.IndexFunc(all, func(s ClientRequest) bool {
			return op.Sending > 0 && s[0].Sending == op.Sending && s[0].WorkerID == op.WorkerID
		})
		if at < 0 {
			at, all = len(all), append(all, nil)
		}
		all[at] = append(all[at], op)
	}
	return all
}

// Outcome returns Acknowledged, Refused or Unanswered. A 4xx response to a retry, such as 409, does not show whether
// the first attempt took effect.
func (s ClientRequest) Outcome() string {
	succeeded := func(op *Operation) bool { return op.isAnswered() && op.EffectiveStatus() < http.StatusBadRequest }
	switch {
	case slices.ContainsFunc(s, succeeded):
		return Acknowledged
	case len(s) == 1 && s[0].isAnswered() && s[0].EffectiveStatus() < http.StatusInternalServerError:
		return Refused
	}
	return Unanswered
}

func (op *Operation) isAnswered() bool { return op.Status > 0 && !op.IsCut }

// ServerErrors returns the number of attempts that got a 5xx response.
func (s ClientRequest) ServerErrors() int {
	count := 0
	for _, attempt := range s {
		if attempt.Status >= http.StatusInternalServerError {
			count++
		}
	}
	return count
}

// IsServing reports whether the program that received call began op while it was handling call.
func IsServing(op, call *Operation) bool {
	return call.To == op.Worker && op.Request.Sequence > call.Request.Sequence &&
		op.Request.Sequence < call.Reply.Sequence
}

// ClientTimeout is how long lostreply waits for the reply to a client's request or to a webhook, and for each further
// part of a stream. Real senders of webhooks wait between 5 and 30 s.
const ClientTimeout = 30 * time.Second

// Downtime is how long, in virtual time, a program stays down after it is killed during a call.
const Downtime = 15 * time.Minute
