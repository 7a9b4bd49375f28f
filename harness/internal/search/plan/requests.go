package plan

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
)

// ClientRequest is a request that the job's client sends to a worker in the baseline run.
type ClientRequest struct {
	*history.Operation
	Reaches bool           // a store or service is accessed while the request is handled
	Changes bool           // the request causes a change, possibly after the response
	Next    *ClientRequest // the next request that accesses a store or service, or nil
}

// addRequest appends the request op, and links the earlier requests to it.
func addRequest(requests []*ClientRequest, op *history.Operation, baseline history.History) []*ClientRequest {
	r := &ClientRequest{Operation: op}
	r.Reaches = baseline.Any(func(other *history.Operation) bool {
		leavesProgram := other.Kind == history.Query || other.Kind == history.ServiceCall
		return leavesProgram && r.Spans(other)
	})
	for _, earlier := range requests {
		if earlier.Next == nil && r.Reaches {
			earlier.Next = r
		}
	}
	return append(requests, r)
}

// Point returns the injection point at which r is sent. A breakpoint can hold it only if a program sends it.
func (r *ClientRequest) Point() Point {
	p := Point{Operation: r.Operation, PointKind: atRequest, provenance: provenance{Origin: r.Worker, ClientRequest: r}}
	if r.WorkerID != history.TestClient {
		p.Event = r.Names[0]
		p.Nth = r.At(history.Request).Nth(p.Event)
	}
	return p
}

// Spans reports whether op starts between r and its response.
func (r *ClientRequest) Spans(op *history.Operation) bool {
	return op.Request.Sequence > r.Request.Sequence && op.Request.Sequence < r.Reply.Sequence
}

// causeOf returns the client request that caused op, or nil. That is the request that op's worker is handling
// (inRequest is then true), or else the latest earlier request, preferring methods other than GET.
func causeOf(op *history.Operation, requests []*ClientRequest) (cause *ClientRequest, inRequest bool) {
	for _, r := range requests {
		switch {
		case r.Spans(op) && r.To == op.Worker:
			return r, true
		case r.Request.Sequence >= op.Request.Sequence:
			continue
		case cause == nil || r.Verb != http.MethodGet:
			cause = r
		}
	}
	return cause, false
}

func causesChange(_ *Plan, p Point) bool { return p.ClientRequest.Changes }

func isInRequest(_ *Plan, p Point) bool { return p.InRequest }

// mayBeDuplicated selects the points in the handler of a webhook, or of a request that changes something.
func mayBeDuplicated(_ *Plan, p Point) bool {
	if p.InDelivery {
		return true
	}
	return p.InRequest && p.ClientRequest.Changes
}

// lockLastsAt returns how long to hold p so that the locks taken earlier in its handler expire, or 0 if that is
// unknown. A Redis lock with a TTL of 60 s yields 61 s. A future timestamp in a row may or may not be a lease, so it
// can only lengthen the default hold.
func (pl *Plan) lockLastsAt(p *Point, earlier []*Point, commits func() history.Commits) (lasts time.Duration) {
	for _, each := range earlier {
		if p.arrival() == nil || each.arrival() != p.arrival() {
			continue
		}
		known := each.LocksFor
		if lease := pl.leaseSavedBy(each.Operation, commits()); lease > maxClientWait {
			known = max(known, lease)
		}
		if known > 0 && known < longestLock { // longer holds would be unrealistic
			lasts = max(lasts, known.Round(time.Second)+time.Second)
		}
	}
	return lasts
}

// leaseSavedBy returns the time until the latest future timestamp in the rows that op commits. It ignores timestamps
// that are longestLock or more ahead.
func (pl *Plan) leaseSavedBy(op *history.Operation, commits history.Commits) (longest time.Duration) {
	now := pl.History.Start.Add(op.Reply.Time)
	for _, e := range pl.History.Effects {
		row, isRow := e.After.(map[string]any)
		if !isRow || commits.Of(e.Place, e.Transaction).Operation != op {
			continue
		}
		for _, value := range row {
			if ahead := history.DateOf(fmt.Sprint(value)).Sub(now); ahead < longestLock {
				longest = max(longest, ahead)
			}
		}
	}
	return longest
}

func mayFollowReply(_ *Plan, p Point) bool { return p.MayFollowReply }

// isNoWebhook selects a request of a client that may give up. The sender of a webhook retries.
func isNoWebhook(_ *Plan, p Point) bool { return !p.Sent.IsEvent }

// overtaker returns the request that may be reordered before r, or nil. That is the next request with the same method,
// provided that it has the same route or GraphQL operation but different content.
func (pl *Plan) overtaker(r *ClientRequest) *ClientRequest {
	later := pl.Requests[slices.Index(pl.Requests, r)+1:]
	at := slices.IndexFunc(later, func(next *ClientRequest) bool { return next.Verb == r.Verb })
	if at < 0 || !r.Changes {
		return nil
	}
	next := later[at]
	hasSameRoute := next.To == r.To && labelOf(next.Operation) == labelOf(r.Operation)
	hasSameContent := next.Sent.Body == r.Sent.Body && next.Sent.URL == r.Sent.URL
	if !hasSameRoute || next.Sent.Document != r.Sent.Document || hasSameContent {
		return nil
	}
	return next
}

// hasLaterEvent selects a webhook that can be reordered with the next one.
func hasLaterEvent(pl *Plan, p Point) bool {
	next := pl.overtaker(p.ClientRequest)
	if next == nil {
		return false
	}
	return p.Sent.IsEvent && next.Sent.IsEvent && next.WorkerID == p.ClientRequest.WorkerID
}

// precedesWebhook selects the last call to a service before the job sends a webhook on that service's behalf. Earlier
// calls are excluded, because the webhook may depend on any of the calls.
func precedesWebhook(pl *Plan, p Point) bool {
	isLaterCall := func(op *history.Operation) bool {
		isBetween := p.ID < op.ID && op.ID < p.ClientRequest.Next.ID
		return isBetween && op.To == p.To && op.HasChangedService()
	}
	return isFollowedByWebhook(pl, p) && !pl.History.Any(isLaterCall)
}

// isFollowedByWebhook selects the points in a request after which the same client sends a webhook.
func isFollowedByWebhook(pl *Plan, p Point) bool {
	if !keepsClientWaiting(pl, p) {
		return false
	}
	next := p.ClientRequest.Next
	return next != nil && next.Sent.IsEvent && next.WorkerID == p.ClientRequest.WorkerID
}

func keepsClientWaiting(_ *Plan, p Point) bool { return p.InRequest && !p.ClientRequest.Sent.IsEvent }

// longestLock is the limit for the lifetime of a lock. A timestamp that is further ahead is taken for something else.
const longestLock = 16 * time.Minute

// followsChange selects a request after one that has changed something, and may have left work pending.
func followsChange(pl *Plan, p Point) bool {
	return slices.ContainsFunc(pl.Requests, func(r *ClientRequest) bool { return r.ID < p.ID && r.Changes })
}
