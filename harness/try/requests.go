package try

import (
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// maxResends is how often the job's request is sent again after no reply or a 5xx.
const maxResends = 3

// request is a request that the job sends to a worker in the baseline.
type request struct {
	*history.Operation
	reaches bool // a worker uses a store or a service while it is handled
	changes bool // it leads to a change, perhaps after its reply
	calls   bool // one of these is a call or a message
	// repeatable is false for logins and preparations, which a client does not repeat after a success.
	repeatable bool
	next       *request // the next one that reaches a store or a service
}

// requestsOf returns the job's requests. Which of them change something is not known yet: see markRepeatable.
func requestsOf(clean history.History) (requests []*request) {
	for _, op := range clean.Operations {
		if op.Sending != len(requests)+1 || len(op.Names) == 0 {
			continue
		}
		r := &request{Operation: op}
		r.reaches = clean.Any(func(other *history.Operation) bool {
			return r.spans(other) && (other.Kind == history.Query || other.Kind == history.ServiceCall)
		})
		for _, earlier := range requests {
			if earlier.next == nil && r.reaches {
				earlier.next = r
			}
		}
		requests = append(requests, r)
	}
	return requests
}

// spans reports whether an operation begins between the request and its reply.
func (r *request) spans(op *history.Operation) bool {
	return op.Request.Sequence > r.Request.Sequence && op.Request.Sequence < r.Reply.Sequence
}

// causeOf returns the request that has led to an operation: the one that its worker is handling, or else the last one
// that is no GET. It returns nil if there is none.
func causeOf(op *history.Operation, requests []*request) (cause *request, inRequest bool) {
	for _, r := range requests {
		switch {
		case r.spans(op) && r.To == op.Worker:
			return r, true
		case r.Request.Sequence < op.Request.Sequence && (cause == nil || r.Verb != http.MethodGet):
			cause = r
		}
	}
	return cause, false
}

// markRepeatable marks the requests with a key or an event's id, and the last one that changes something.
func markRepeatable(requests []*request) {
	foundLast := false
	for _, r := range slices.Backward(requests) {
		r.repeatable = (r.reaches || r.changes) && (r.Sent.HasKey || r.Sent.IsEvent || r.changes && !foundLast)
		foundLast = foundLast || r.changes
	}
}

func (t *trial) requestPoints() (points []point) {
	seen := map[string]int{}
	for _, r := range t.requests {
		p := t.requestPoint(r)
		p.dullness = seen[labelOf(r.Operation)]
		seen[labelOf(r.Operation)]++
		if p.dullness < maxPointsPerShape || r.Sent.IsEvent { // each event may be of another type
			points = append(points, p)
		}
	}
	return points
}

func (t *trial) requestPoint(r *request) point {
	p := point{Operation: r.Operation, place: atRequest, request: r, event: r.Names[0], origin: r.Worker}
	p.nth = r.At(history.Request).Nth(p.event)
	p.reach(t) // the job starts last, so it always can
	return p
}

func isRepeatable(_ *trial, p point) bool { return p.request.repeatable }

// mayBeClickedTwice selects the points at which a rival can be missed, and the calls.
func mayBeClickedTwice(_ *trial, p point) bool {
	return p.inRequest && p.request.repeatable && (p.mayBeStale() || p.firstOfRequest || p.isCall())
}

// mayFollowReply selects the last write for a request. If that races with the reply, the baseline may not show it.
func mayFollowReply(_ *trial, p point) bool {
	return p.request != nil && (p.lastOfRequest || !p.inRequest)
}

// isSentOnce selects a webhook that one of the user's programs sends. curl stands for a sender that tries again.
func isSentOnce(_ *trial, p point) bool {
	return p.Sent.IsEvent && p.request.changes && !strings.HasPrefix(http.Header(p.Sent.Header).Get("User-Agent"), "curl/")
}

// hasLaterEvent selects a webhook that another one to the same route follows.
func hasLaterEvent(_ *trial, p point) bool {
	r := p.request
	return r.next != nil && r.Sent.IsEvent && r.next.Sent.IsEvent && r.Label() == r.next.Label() &&
		r.Sent.Body != r.next.Sent.Body && r.changes
}

// precedesWebhook selects a call whose service may send the next request, as soon as it has done the work. That must be
// its last call: the webhook may be about any of them.
func precedesWebhook(t *trial, p point) bool {
	return p.inRequest && !p.request.Sent.IsEvent && p.request.next != nil && p.request.next.Sent.IsEvent &&
		!t.clean().Any(func(op *history.Operation) bool {
			return op.ID > p.ID && op.To == p.To && isServiceChange(op) && op.ID < p.request.next.ID
		})
}

// mayOverlap selects the points at which a rival can be missed, if the next request does not depend on the run.
func mayOverlap(t *trial, p point) bool {
	if !p.inRequest || !p.mayBeStale() || p.request.next == nil {
		return false
	}
	next := p.request.next
	return next.Sent.IsEvent || t.baseline.Later.Any(func(other *history.Operation) bool {
		sameHeader := func(name string) bool { return slices.Equal(other.Sent.Header[name], next.Sent.Header[name]) }
		return other.Sending == next.Sending && other.Sent.URL == next.Sent.URL && other.Sent.Body == next.Sent.Body &&
			sameHeader("Cookie") && sameHeader("Authorization")
	})
}

// wasOwnRequest reports whether the request that a run has sent early was one that the job then made itself.
func (t *trial) wasOwnRequest(h history.History) bool {
	return !h.Any(func(op *history.Operation) bool { return op.Sending > len(t.requests) })
}

// routeOf returns a part of a finding's name if the job uses several routes, such as "post-webhook".
func (t *trial) routeOf(p point) string {
	if p.request == nil || !slices.ContainsFunc(t.requests, func(r *request) bool {
		return r.reaches && labelOf(r.Operation) != labelOf(p.request.Operation)
	}) {
		return ""
	}
	return nameFrom(pathPattern(p.request.Object), "-") + "-"
}
