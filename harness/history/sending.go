package history

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"
)

// Sending is one request of a worker to another program, with all its copies. Only a client's request has several: see
// Operation.Sending.
type Sending []*Operation

// What a worker has been told about a request.
const (
	Acknowledged = "acknowledged" // a copy has succeeded
	Refused      = "refused"      // it was sent once, and got a 4xx
	Unanswered   = "unanswered"   // it may have been done, or not
)

// Meaning returns the HTTP status that the reply to a peer call stands for; 0 if there is no reply.
func (op *Operation) Meaning() int { return cmp.Or(op.StandsFor, op.Status) }

// StatusText returns the status of the reply to a peer call as a story has it: "402", or "200 with errors".
func (op *Operation) StatusText() string {
	if op.StandsFor > 0 {
		return fmt.Sprint(op.Status, " with errors")
	}
	return fmt.Sprint(op.Status)
}

// Sendings returns the HTTP requests of some workers to other programs, in the order of their first copies.
func (h History) Sendings(of func(WorkerID) bool) (all []Sending) {
	for _, op := range h.Operations {
		if op.Kind != PeerCall || op.Opaque || !of(op.WorkerID) {
			continue
		}
		at := slices.IndexFunc(all, func(s Sending) bool {
			return op.Sending > 0 && s[0].Sending == op.Sending && s[0].WorkerID == op.WorkerID
		})
		if at < 0 {
			at, all = len(all), append(all, nil)
		}
		all[at] = append(all[at], op)
	}
	return all
}

// Outcome is Acknowledged, Refused or Unanswered. A 4xx for a later copy, such as 409, says nothing about the first.
func (s Sending) Outcome() string {
	switch {
	case slices.ContainsFunc(s, func(op *Operation) bool { return op.Status > 0 && op.Meaning() < http.StatusBadRequest }):
		return Acknowledged
	case len(s) == 1 && s[0].Status > 0 && s[0].Meaning() < http.StatusInternalServerError:
		return Refused
	}
	return Unanswered
}

// ServerErrors returns how many copies got a 5xx.
func (s Sending) ServerErrors() int {
	return len(
		slices.DeleteFunc(
			slices.Clone(s),
			func(op *Operation) bool { return op.Status < http.StatusInternalServerError },
		),
	)
}

// RefusedRepeat returns the write because of which a request has failed to the end, although it had worked; nil if there is
// none. A store has carried that write out for an earlier copy, and has refused it for the last one, which has got a 5xx. S3
// does so with the completion of an upload.
func (h History) RefusedRepeat(s Sending) *Operation {
	first, last := s[0], s[len(s)-1]
	if s.Outcome() != Unanswered || last.Status < http.StatusInternalServerError {
		return nil
	}
	for _, op := range h.Operations {
		isRefused := op.Kind == Query && !op.Transactional && op.MayChange() && op.Reply.ErrorCode != "" &&
			op.Fault == ""
		if isRefused && op.ID > last.ID && op.Reply.Sequence < last.Reply.Sequence && h.Any(func(done *Operation) bool {
			return done.ID > first.ID && done.ID < last.ID && done.To == op.To && done.Command == op.Command &&
				done.Item == op.Item &&
				done.Replied() &&
				done.Reply.ErrorCode == ""
		}) {
			return op
		}
	}
	return nil
}

// IsServing reports whether a program begins an operation while it has a call.
func IsServing(op, call *Operation) bool {
	return call.To == op.Worker && op.Request.Sequence > call.Request.Sequence &&
		op.Request.Sequence < call.Reply.Sequence
}

// ClientTimeout is how long lostreply waits for the reply to a client's request, or to a webhook. Real senders of
// webhooks wait between 5 and 30 s.
const ClientTimeout = 30 * time.Second
