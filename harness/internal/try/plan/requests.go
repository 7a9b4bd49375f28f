package plan

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
)

// RequestsOf returns the client requests of a baseline run in order, without their retries.
func RequestsOf(baseline history.History) (requests []*planner.ClientRequest) {
	for _, op := range baseline.Operations {
		if op.Sending == len(requests)+1 && len(op.Names) > 0 {
			requests = planner.AddRequest(requests, op, baseline)
		}
	}
	return requests
}

// hasIdentity reports whether r carries an idempotency key or an event ID, with which a worker can detect a duplicate.
func hasIdentity(r *planner.ClientRequest) bool { return r.Sent.HasKey || r.Sent.IsEvent }

// noteRepeatable selects the requests that get the duplicate-request fault: the last state-changing one, and each one
// that has an idempotency key or an event ID and causes any work.
func noteRepeatable(requests []*planner.ClientRequest) {
	foundLast := false
	for _, r := range slices.Backward(requests) {
		isLastChange := r.Changes && !foundLast
		leadsToWork := r.Reaches || r.Changes
		r.Repeatable = isLastChange || leadsToWork && hasIdentity(r)
		foundLast = foundLast || r.Changes
	}
}

// repeatLastResult selects the last request that changes significant data for the duplicate-request fault. That may
// differ from the last state-changing request, for example if the page after a payment increments a view counter.
func repeatLastResult(points []Point) {
	var last *planner.ClientRequest
	for _, p := range points {
		if p.IsOperation() && p.ClientRequest != nil && p.priority.ownSeverity < classify.Unknown {
			last = p.ClientRequest
		}
	}
	if last != nil {
		last.Repeatable = true
	}
}

func (pl *Plan) requestPoints() (points []Point) {
	seen := map[string]int{}
	for _, r := range pl.Requests {
		p := pl.RequestPoint(r)
		route := planner.LabelOf(r.Operation) + r.Sent.Document
		p.priority.penalty = seen[route]
		seen[route]++
		// Webhooks to one route are not a loop, because their event types may differ.
		if p.priority.penalty < planner.MaxPointsPerShape || r.Sent.IsEvent || pl.Overtaker(r) != nil {
			points = append(points, p)
		}
	}
	return points
}

// RequestPoint returns the injection point at which the client sends request r.
func (pl *Plan) RequestPoint(r *planner.ClientRequest) Point {
	p := Point{Point: r.Point()}
	p.reach(pl) // always reachable, because the client starts last
	return p
}

// mayMissDuplicate selects the points at which a handler may fail to notice a concurrent duplicate request.
func mayMissDuplicate(pl *Plan, p Point) bool {
	return mayMissConcurrentWrite(pl, p) || p.Role.FirstOfRequest
}

// mayLoseLock reports whether the handler may rely on a lock at p, because it has taken one or committed a write. The
// lock may expire, or a duplicate request may time out waiting for it. This is not a precondition of the fault: a saved
// test must still fail if the lock is removed, or moved into memory.
func mayLoseLock(pl *Plan, p Point) bool { return p.Past.MayHaveLock && mayMissDuplicate(pl, p) }

// isSentOnce selects a webhook sent by one of the user's programs, which may not retry. A webhook sent with curl
// simulates a provider that does retry.
func isSentOnce(_ *Plan, p Point) bool {
	isOfCurl := strings.HasPrefix(http.Header(p.Sent.Header).Get("User-Agent"), "curl/")
	return p.Sent.IsEvent && p.ClientRequest.Changes && !isOfCurl
}

// hasLaterRequest selects an ordinary request that can be reordered with the next one, because the next one does not
// depend on its response.
func hasLaterRequest(pl *Plan, p Point) bool {
	next := pl.Overtaker(p.ClientRequest)
	return next != nil && !pl.HasLaterEvent(p.Point) && !usesReply(next.Sent, p.Operation)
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

// mayOverlap selects the points in a request handler during which the client's next request can be replayed. That
// request must be a webhook, or identical in every run.
func mayOverlap(pl *Plan, p Point) bool {
	if !p.InRequest || p.ClientRequest.Next == nil {
		return false
	}
	next := p.ClientRequest.Next
	// The next request may depend on something that the client does first, such as an upload to S3.
	isPrepared := pl.Baseline().Of(next.WorkerID).Any(func(op *history.Operation) bool {
		isBetween := p.ClientRequest.ID < op.ID && op.ID < next.ID
		return isBetween && op.Kind != history.PeerCall && planner.IsChange(op)
	})
	isSame := func(other *history.Operation) bool { return isSameRequest(next, other) }
	return next.Sent.IsEvent || !isPrepared && pl.Calibration.Later.Any(isSame)
}

// isSameRequest reports whether other, from a different run, has the same position, URL, body and credentials as r.
func isSameRequest(r *planner.ClientRequest, other *history.Operation) bool {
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
	hasOtherRoute := func(r *planner.ClientRequest) bool {
		return r.Reaches && planner.LabelOf(r.Operation) != planner.LabelOf(p.ClientRequest.Operation)
	}
	if p.ClientRequest == nil || !slices.ContainsFunc(pl.Requests, hasOtherRoute) {
		return ""
	}
	return NameFrom(planner.PathPattern(p.ClientRequest.Object), "-") + "-"
}

// followsCommittedWrite selects a write that follows a committed write of the same request. Cancelling the request any
// earlier leaves no partial state.
func followsCommittedWrite(pl *Plan, p Point) bool {
	return slices.ContainsFunc(pl.Points, func(earlier Point) bool {
		return earlier.ClientRequest == p.ClientRequest && earlier.PointKind == planner.AtWrite && earlier.ID < p.ID
	})
}

// recordsConsumedBy returns the rows and keys that an earlier request creates and that request r deletes.
func (pl *Plan) recordsConsumedBy(r *planner.ClientRequest) (records []*compare.Entity) {
	state := pl.model().BaselineState
	for _, f := range state.Own() {
		if !f.IsRecord() || !f.IsTransient() {
			continue
		}
		created, deleted := state.CommitOf(f, 0).Operation, state.CommitOf(f, len(f.States)-1).Operation
		if created == nil || deleted == nil || !r.Spans(deleted) {
			continue
		}
		if cause, _ := planner.CauseOf(created, pl.Requests); cause != nil && cause != r {
			records = append(records, f)
		}
	}
	return records
}

// consumesRecord selects a request that finishes work which an earlier request left pending.
func consumesRecord(pl *Plan, p Point) bool { return len(pl.recordsConsumedBy(p.ClientRequest)) > 0 }

// consumesPolledRecord selects a request whose pending work is in a table that a worker polls, such as an outbox. A
// cart or a login code is consumed too, but nobody expects the server to finish those.
func consumesPolledRecord(pl *Plan, p Point) bool {
	return slices.ContainsFunc(pl.recordsConsumedBy(p.ClientRequest), func(f *compare.Entity) bool {
		touches := pl.touching(resource{f.Place, f.Table()})
		return pl.Calibration.Restart.Any(func(op *history.Operation) bool { return looksForWork(op) && touches(op) })
	})
}

// looksForWork reports whether op is an empty poll. A DELETE that returns nothing only removes expired rows.
func looksForWork(op *history.Operation) bool {
	return op.Reply.Idle && (op.Verb != "delete" || op.Mentions("returning") || op.Mentions("RETURNING"))
}
