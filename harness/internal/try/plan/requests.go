package plan

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// JobRequest is a request that the job's client sends to a worker in the baseline run.
type JobRequest struct {
	*history.Operation
	reaches bool // a store or service is accessed while the request is handled
	changes bool // the request causes a change, possibly after the response
	calls   bool // the request causes a call with a side effect, or publishes a message
	// repeatable is true if the request is duplicated even after a success. It is false for logins and other
	// preparatory requests, which get only one concurrent duplicate.
	repeatable bool
	Next       *JobRequest // the next request that accesses a store or service, or nil
}

// RequestsOf returns the client requests of a baseline run in order, without their retries.
func RequestsOf(baseline history.History) (requests []*JobRequest) {
	for _, op := range baseline.Operations {
		if op.Sending == len(requests)+1 && len(op.Names) > 0 {
			requests = addRequest(requests, op, baseline)
		}
	}
	return requests
}

// addRequest appends the request op, and links the earlier requests to it.
func addRequest(requests []*JobRequest, op *history.Operation, baseline history.History) []*JobRequest {
	r := &JobRequest{Operation: op}
	r.reaches = baseline.Any(func(other *history.Operation) bool {
		return r.spans(other) && (other.Kind == history.Query || other.Kind == history.ServiceCall)
	})
	for _, earlier := range requests {
		if earlier.Next == nil && r.reaches {
			earlier.Next = r
		}
	}
	return append(requests, r)
}

// spans reports whether op starts between r and its response.
func (r *JobRequest) spans(op *history.Operation) bool {
	return op.Request.Sequence > r.Request.Sequence && op.Request.Sequence < r.Reply.Sequence
}

// hasIdentity reports whether r carries an idempotency key or an event ID, with which a worker can detect a duplicate.
func (r *JobRequest) hasIdentity() bool { return r.Sent.HasKey || r.Sent.IsEvent }

// CauseOf returns the client request that caused op, or nil. That is the request that op's worker is handling
// (inRequest is then true), or else the latest earlier request, preferring methods other than GET.
func CauseOf(op *history.Operation, requests []*JobRequest) (cause *JobRequest, inRequest bool) {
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

// noteRepeatable selects the requests that get the duplicate-request fault: the last state-changing one, and each one
// that has an idempotency key or an event ID and causes any work.
func noteRepeatable(requests []*JobRequest) {
	foundLast := false
	for _, r := range slices.Backward(requests) {
		isLastChange := r.changes && !foundLast
		leadsToWork := r.reaches || r.changes
		r.repeatable = isLastChange || leadsToWork && r.hasIdentity()
		foundLast = foundLast || r.changes
	}
}

// repeatLastResult selects the last request that changes significant data for the duplicate-request fault. That may
// differ from the last state-changing request, for example if the page after a payment increments a view counter.
func repeatLastResult(points []Point) {
	var last *JobRequest
	for _, p := range points {
		if p.isOperation() && p.JobRequest != nil && p.priority.ownSeverity < classify.Unknown {
			last = p.JobRequest
		}
	}
	if last != nil {
		last.repeatable = true
	}
}

func (pl *Plan) requestPoints() (points []Point) {
	seen := map[string]int{}
	for _, r := range pl.Requests {
		p := pl.RequestPoint(r)
		route := LabelOf(r.Operation) + r.Sent.Document
		p.priority.penalty = seen[route]
		seen[route]++
		// Webhooks to one route are not a loop, because their event types may differ.
		if p.priority.penalty < maxPointsPerShape || r.Sent.IsEvent || pl.overtaker(r) != nil {
			points = append(points, p)
		}
	}
	return points
}

// RequestPoint returns the injection point at which the client sends request r.
func (pl *Plan) RequestPoint(r *JobRequest) Point {
	p := Point{Operation: r.Operation, PointKind: atRequest, Provenance: Provenance{Origin: r.Worker, JobRequest: r}}
	p.Event = r.Names[0]
	p.nth = r.At(history.Request).Nth(p.Event)
	p.reach(pl) // always reachable, because the client starts last
	return p
}

func isRepeatable(_ *Plan, p Point) bool { return p.JobRequest.repeatable }

func isInRequest(_ *Plan, p Point) bool { return p.InRequest }

// mayMissDuplicate selects the points at which a handler may fail to notice a concurrent duplicate request.
func mayMissDuplicate(pl *Plan, p Point) bool {
	return mayMissConcurrentWrite(pl, p) || p.role.firstOfRequest
}

// mayBeDuplicated selects the points in the handler of a webhook, or of a request that is selected for duplication.
func mayBeDuplicated(_ *Plan, p Point) bool {
	return p.InRequest && p.JobRequest.repeatable || p.inDelivery
}

// mayLoseLock reports whether the handler may rely on a lock at p, because it has taken one or committed a write. The
// lock may expire, or a duplicate request may time out waiting for it. This is not a precondition of the fault: a saved
// test must still fail if the lock is removed, or moved into memory.
func mayLoseLock(pl *Plan, p Point) bool { return p.past.mayHaveLock && mayMissDuplicate(pl, p) }

// lockLastsAt returns how long to hold p so that the locks taken earlier in its handler expire, or 0 if that is
// unknown. A Redis lock with a TTL of 60 s yields 61 s. A future timestamp in a row may or may not be a lease, so it
// can only lengthen the default hold.
func (pl *Plan) lockLastsAt(p Point, earlier []Point) (lasts time.Duration) {
	for _, each := range earlier {
		if p.arrival() == nil || each.arrival() != p.arrival() {
			continue
		}
		known := each.LocksFor
		if lease := pl.leaseSavedBy(each.Operation); lease > maxClientWait {
			known = max(known, lease)
		}
		if known > 0 && known < SlowJobTime { // longer holds would be unrealistic
			lasts = max(lasts, known.Round(time.Second)+time.Second)
		}
	}
	return lasts
}

// leaseSavedBy returns the time until the latest future timestamp in the rows that op commits. It ignores timestamps
// that are SlowJobTime or more ahead.
func (pl *Plan) leaseSavedBy(op *history.Operation) (longest time.Duration) {
	now := pl.Baseline().Start.Add(op.Reply.Time)
	for _, e := range pl.Baseline().Effects {
		row, isRow := e.After.(map[string]any)
		if !isRow || pl.commits().Of(e.Place, e.Transaction).Operation != op {
			continue
		}
		for _, value := range row {
			if ahead := compare.DateOf(fmt.Sprint(value)).Sub(now); ahead < SlowJobTime {
				longest = max(longest, ahead)
			}
		}
	}
	return longest
}

// mayFollowReply selects the writes that may happen after the response is sent. A request's last write is always
// included, because it may race with the response even if the baseline does not show that.
func mayFollowReply(pl *Plan, p Point) bool {
	if pl.Job.IsStripeJob() {
		return !p.isServed()
	}
	return p.followsArrival() && (p.role.lastOfRequest || !p.isServed())
}

// isSentOnce selects a webhook sent by one of the user's programs, which may not retry. A webhook sent with curl
// simulates a provider that does retry.
func isSentOnce(_ *Plan, p Point) bool {
	isOfCurl := strings.HasPrefix(http.Header(p.Sent.Header).Get("User-Agent"), "curl/")
	return p.Sent.IsEvent && p.JobRequest.changes && !isOfCurl
}

// overtaker returns the request that may be reordered before r, or nil. That is the next request with the same method,
// provided that it has the same route or GraphQL operation but different content.
func (pl *Plan) overtaker(r *JobRequest) *JobRequest {
	later := pl.Requests[slices.Index(pl.Requests, r)+1:]
	at := slices.IndexFunc(later, func(next *JobRequest) bool { return next.Verb == r.Verb })
	if at < 0 || !r.changes {
		return nil
	}
	next := later[at]
	hasSameRoute := next.To == r.To && LabelOf(next.Operation) == LabelOf(r.Operation)
	hasSameContent := next.Sent.Body == r.Sent.Body && next.Sent.URL == r.Sent.URL
	if !hasSameRoute || next.Sent.Document != r.Sent.Document || hasSameContent {
		return nil
	}
	return next
}

// hasLaterEvent selects a webhook that can be reordered with the next one.
func hasLaterEvent(pl *Plan, p Point) bool {
	next := pl.overtaker(p.JobRequest)
	return next != nil && p.Sent.IsEvent && next.Sent.IsEvent && pl.canMove(next, p.JobRequest)
}

// hasLaterRequest selects an ordinary request that can be reordered with the next one, because the next one does not
// depend on its response.
func hasLaterRequest(pl *Plan, p Point) bool {
	next := pl.overtaker(p.JobRequest)
	return next != nil && !hasLaterEvent(pl, p) && !usesReply(next.Sent, p.Operation)
}

// usesReply reports whether next contains a value introduced by the response to first: in its body, a cookie, or the
// Location header.
func usesReply(next *history.Sent, first *history.Operation) bool {
	wordsOf := func(s *history.Sent) []string {
		return history.WordsOf(fmt.Sprintln(s.URL, s.Body, s.Header["Cookie"], s.Header["Authorization"]))
	}
	reply, _ := first.Reply.Content()
	head, body, _ := strings.Cut(strings.ReplaceAll(reply, "\r", ""), "\n\n")
	brought := history.WordsOf(body)
	if fields, err := history.Plain(json.RawMessage(body)); err == nil {
		brought = valuesIn(fields)
	}
	for line := range strings.Lines(head) {
		if name, value, _ := strings.Cut(line, ":"); name == "Set-Cookie" || name == "Location" {
			brought = append(brought, history.WordsOf(value)...)
		}
	}
	known, used := wordsOf(first.Sent), wordsOf(next)
	isNewAndUsed := func(word string) bool { return slices.Contains(used, word) && !slices.Contains(known, word) }
	return slices.ContainsFunc(brought, isNewAndUsed)
}

// valuesIn returns the tokens of all strings and numbers in a decoded JSON value, ignoring object keys.
func valuesIn(value any) (values []string) {
	switch value := value.(type) {
	case map[string]any:
		return valuesIn(slices.Collect(maps.Values(value)))
	case []any:
		for _, each := range value {
			values = append(values, valuesIn(each)...)
		}
	case string, json.Number:
		return history.WordsOf(fmt.Sprint(value))
	}
	return values
}

// precedesWebhook selects the last call to a service before the job sends a webhook on that service's behalf. Earlier
// calls are excluded, because the webhook may depend on any of the calls.
func precedesWebhook(pl *Plan, p Point) bool {
	if !keepsClientWaiting(pl, p) {
		return false
	}
	next := p.JobRequest.Next
	isLaterCall := func(op *history.Operation) bool {
		isBetween := p.ID < op.ID && op.ID < next.ID
		return isBetween && op.To == p.To && IsServiceChange(op)
	}
	return next != nil && next.Sent.IsEvent && pl.canMove(next, p.JobRequest) && !pl.Baseline().Any(isLaterCall)
}

// mayOverlap selects the points in a request handler during which the client's next request can be replayed. That
// request must be a webhook, or identical in every run.
func mayOverlap(pl *Plan, p Point) bool {
	if !p.InRequest || p.JobRequest.Next == nil {
		return false
	}
	next := p.JobRequest.Next
	// The next request may depend on something that the client does first, such as an upload to S3.
	isPrepared := pl.Baseline().Of(next.WorkerID).Any(func(op *history.Operation) bool {
		isBetween := p.JobRequest.ID < op.ID && op.ID < next.ID
		return isBetween && op.Kind != history.PeerCall && IsChange(op)
	})
	return next.Sent.IsEvent || !isPrepared && pl.Calibration.Later.Any(next.isSameAs)
}

// isSameAs reports whether other, from a different run, has the same position, URL, body and credentials as r.
func (r *JobRequest) isSameAs(other *history.Operation) bool {
	if other.Sending != r.Sending {
		return false
	}
	sameHeader := func(name string) bool { return slices.Equal(other.Sent.Header[name], r.Sent.Header[name]) }
	hasSameContent := other.Sent.URL == r.Sent.URL && other.Sent.Body == r.Sent.Body
	return hasSameContent && sameHeader("Cookie") && sameHeader("Authorization")
}

// RouteOf returns the route of the request that caused p as a prefix for finding names, such as "orders-id-pay-". It
// returns "" if no request caused p, or if the job uses only one route.
func (pl *Plan) RouteOf(p Point) string {
	hasOtherRoute := func(r *JobRequest) bool {
		return r.reaches && LabelOf(r.Operation) != LabelOf(p.JobRequest.Operation)
	}
	if p.JobRequest == nil || !slices.ContainsFunc(pl.Requests, hasOtherRoute) {
		return ""
	}
	return NameFrom(PathPattern(p.JobRequest.Object), "-") + "-"
}

func keepsClientWaiting(_ *Plan, p Point) bool { return p.InRequest && !p.JobRequest.Sent.IsEvent }

// followsCommittedWrite selects a write that follows a committed write of the same request. Cancelling the request any
// earlier leaves no partial state.
func followsCommittedWrite(pl *Plan, p Point) bool {
	return slices.ContainsFunc(pl.Points, func(earlier Point) bool {
		return earlier.JobRequest == p.JobRequest && earlier.PointKind == AtWrite && earlier.ID < p.ID
	})
}

// recordsConsumedBy returns the rows and keys that an earlier request creates and that request r deletes.
func (pl *Plan) recordsConsumedBy(r *JobRequest) (records []*compare.Entity) {
	state := pl.model().BaselineState
	for _, f := range state.Own() {
		if !f.IsRecord() || !f.IsTransient() {
			continue
		}
		created, deleted := state.CommitOf(f, 0).Operation, state.CommitOf(f, len(f.States)-1).Operation
		if created == nil || deleted == nil || !r.spans(deleted) {
			continue
		}
		if cause, _ := CauseOf(created, pl.Requests); cause != nil && cause != r {
			records = append(records, f)
		}
	}
	return records
}

// consumesRecord selects a request that finishes work which an earlier request left pending. Webhooks are excluded,
// because their sender retries. A search need not guess: it selects each request that follows a change.
func consumesRecord(pl *Plan, p Point) bool {
	if pl.search != nil {
		isEarlierChange := func(r *JobRequest) bool { return r.ID < p.ID && r.changes }
		return !p.Sent.IsEvent &&
			slices.ContainsFunc(pl.Requests, isEarlierChange)
	}
	return !p.Sent.IsEvent && len(pl.recordsConsumedBy(p.JobRequest)) > 0
}

// consumesPolledRecord selects a request whose pending work is in a table that a worker polls, such as an outbox. A
// cart or a login code is consumed too, but nobody expects the server to finish those.
func consumesPolledRecord(pl *Plan, p Point) bool {
	return slices.ContainsFunc(pl.recordsConsumedBy(p.JobRequest), func(f *compare.Entity) bool {
		touches := pl.touching(resource{f.Place, f.Table()})
		return pl.Calibration.Restart.Any(func(op *history.Operation) bool { return looksForWork(op) && touches(op) })
	})
}

// looksForWork reports whether op is an empty poll. A DELETE that returns nothing only removes expired rows.
func looksForWork(op *history.Operation) bool {
	return op.Reply.Idle && (op.Verb != "delete" || op.Mentions("returning") || op.Mentions("RETURNING"))
}
