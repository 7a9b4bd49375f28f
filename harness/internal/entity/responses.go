package entity

import (
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// IsSuccess reports whether an attempt of a request got a response that is no error.
func IsSuccess(op *history.Operation) bool {
	return op.Status > 0 && op.EffectiveStatus() < http.StatusBadRequest
}

// ContentOf returns the fields of the body of a response, and its Location header.
func ContentOf(op *history.Operation) State {
	text, _ := op.Reply.Content()
	head, body, _ := strings.Cut(strings.ReplaceAll(text, "\r", ""), "\n\n")
	_, location, _ := strings.Cut(head, "\nLocation: ")
	location, _, _ = strings.Cut(location, "\n")
	state := StateOf(body)
	history.Flatten(state, "Location", location)
	return state
}

// RouteField selects a request by its method and path in HasResponse, as in "POST /orders/#/pay".
const RouteField = "(route)"

// HasResponse reports whether any attempt of a request got a successful response whose fields match the patterns in
// with: see Matches.
func HasResponse(copies history.ClientRequest, with State) bool {
	return slices.ContainsFunc(items.Filter(copies, IsSuccess), func(op *history.Operation) bool {
		fields := ContentOf(op)
		fields[RouteField] = op.Verb + " " + history.WithoutIDs(op.Object)
		return fields.matches(with)
	})
}
