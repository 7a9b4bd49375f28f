package draft

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/property"
	"lostreply/harness/scenario"
)

// This file drafts the checks of what a job's command is told.

// requests returns the requests that the job's commands have sent after its predecessors.
func (r *run) requests() []history.ClientRequest {
	after := r.Marked(PreparedMark).After
	return items.Filter(r.ClientRequests(func(history.WorkerID) bool { return true }), func(each history.ClientRequest) bool {
		return each[0].Sending > 0 && each[0].Webhook == nil && each[0].Request.Sequence > after
	})
}

func hasFailed(request history.ClientRequest) bool { return request.Outcome() != history.Acknowledged }

// sendersOf returns the different workers that have sent some requests, sorted.
func sendersOf(requests []history.ClientRequest) (senders []string) {
	for _, each := range requests {
		senders = append(senders, each[0].Worker)
	}
	slices.Sort(senders)
	return slices.Compact(senders)
}

// isWebhook reports whether the job's command plays a provider with this request. Nobody can refuse a webhook: what it
// reports has happened.
func (d *drafter) isWebhook(request history.ClientRequest) bool {
	op := request[0]
	return op.Sent != nil && op.Sent.IsEvent || slices.ContainsFunc(d.System.Webhooks, func(address string) bool {
		endpoint, err := scenario.ParseEndpoint(address)
		return err == nil && endpoint.Path == op.Object
	})
}

// noRequestFails returns the check that each request succeeds in the end, or none if one fails without a fault. A
// command that has failed is restarted, so equal requests count as one.
func noRequestFails(r *run) []check {
	requests := r.requests()
	if len(requests) == 0 || slices.ContainsFunc(requests, hasFailed) {
		return nil
	}
	return []check{{
		Title: "no request fails for good", Of: "requests", Comment: "a retry may be refused, as its work is done",
		Never: "select path, status, min(request) as request from requests where " + isOneOf("sender", sendersOf(requests)) +
			"\ngroup by method, path, body having not total(outcome = 'acknowledged')" +
			"\nand (outcome = 'refused' and attempts = 1 or not total(outcome = 'refused'))",
	}}
}

// decisiveRequest returns the request that does the job's work, such as the payment after a login and a cart: the last
// one that is no webhook, and no GET if there is another. It returns nil if there is none.
func (d *drafter) decisiveRequest(r *run) history.ClientRequest {
	requests := items.Without(r.requests(), d.isWebhook)
	writes := items.Without(requests, func(each history.ClientRequest) bool { return each[0].Verb == http.MethodGet })
	if len(writes) > 0 {
		requests = writes
	}
	if len(requests) == 0 {
		return nil
	}
	return requests[len(requests)-1]
}

// clientIsTold returns the check that a fault has kept a request of a run from succeeding, and that its client knows.
// A 5xx is no refusal: the client retries it for an hour, which outlasts every transient fault.
func clientIsTold(r *run, request *history.Operation) check {
	route := func(op *history.Operation) string { return strings.ReplaceAll(history.WithoutIDs(op.Object), "#", "*") }
	alike := items.Filter(r.requests(), func(each history.ClientRequest) bool {
		return each[0].Verb == request.Verb && route(each[0]) == route(request) && !hasFailed(each)
	})
	return check{
		Title: "the client is told", Of: "select 1",
		Never: fmt.Sprintf("select total(outcome = 'acknowledged' and method = %s and path glob %s) as succeeded,"+
			"\ntotal(outcome = 'refused') as told from requests, fault where sender = %s having succeeded >= %d or not told",
			property.Literal(request.Verb), property.Literal(route(request)), property.Literal(request.Worker), len(alike)),
	}
}
