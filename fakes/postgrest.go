package fakes

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// This file describes requests to Supabase's Data API, which a sidecar serves from one of the run's databases. The API
// is PostgREST's, and runs each request as one transaction (https://postgrest.org/en/v12/references/transactions.html).
// A request is therefore recorded as an autocommit query of the calling worker, and gets the faults of a query.

const dataAPIPrefix = "/rest/v1/"

// sqlVerbs maps the method of a request for a table to the statement that it runs.
var sqlVerbs = map[string]string{
	http.MethodGet: "select", http.MethodHead: "select", http.MethodPost: "insert", http.MethodPut: "insert",
	http.MethodPatch: "update", http.MethodDelete: "delete",
}

var dataAPISessions atomic.Uint32

// newDataAPISession returns a history.Operation.Session above those of direct connections to the database.
func newDataAPISession() uint32 { return 1<<31 + dataAPISessions.Add(1) }

// describeQuery returns the query that a request to the Data API stands for, such as "update accounts", or "select
// add_credits" for a function. It returns false for any other request.
func (p *peer) describeQuery(r *http.Request, body []byte) (history.Operation, bool) {
	object, isDataAPI := strings.CutPrefix(r.URL.Path, dataAPIPrefix)
	verb := sqlVerbs[r.Method]
	if p.route.Database == "" || !isDataAPI || object == "" || verb == "" {
		return history.Operation{}, false
	}
	object, isFunction := strings.CutPrefix(object, "rpc/")
	schema := cmp.Or(r.Header.Get("Content-Profile"), r.Header.Get("Accept-Profile"), "public")
	if schema != "public" {
		object = schema + "." + object
	}
	op := history.Operation{
		WorkerID: p.caller.server.id, Kind: history.Query, To: p.route.Database, Server: "Supabase",
		Session: p.session, Transactional: true,
		Command: history.Command{Verb: verb, Object: object},
		HTTP:    history.Command{Verb: r.Method, Object: r.URL.Path},
		Request: history.Message{Raw: rawQuery(r, body)},
	}
	switch {
	case verb == "select": // a GET runs in a read-only transaction, even for a function
		op.Access = history.Reads
	case isFunction:
		op.Verb, op.Access = "select", history.Unknown
	default:
		op.Access, op.Writes = history.Changes, []string{object}
	}
	for _, event := range p.caller.server.Labels {
		label := strings.TrimPrefix(event, scenario.EventAt(op.To, ""))
		if strings.EqualFold(label, op.Label()) || strings.EqualFold(label, op.Verb) {
			op.Names = append(op.Names, event)
		}
	}
	return op, true
}

// rawQuery formats a request like a statement, with the body as its parameter. The text identifies the query across
// runs, so its only header is the one that turns an insert into an upsert.
func rawQuery(r *http.Request, body []byte) history.RawText {
	target := r.URL.RequestURI()
	if decoded, err := url.QueryUnescape(target); err == nil {
		target = decoded
	}
	text := r.Method + " " + target
	for _, preference := range r.Header.Values("Prefer") {
		text += "\nPrefer: " + preference
	}
	if len(body) > 0 {
		text += "\n$1 = " + history.Truncate(body, history.MaxShownBytes)
	}
	return history.RawText(history.Truncate(text, history.MaxShownBytes))
}

// queryError is the body of an error response: https://postgrest.org/en/v12/references/errors.html.
type queryError struct {
	Code    string `json:"code"` // an SQLSTATE, or one of PostgREST's own codes
	Message string `json:"message"`
	Details string `json:"details"`
}

// watchFunction returns a function that reports whether op, which is about to be sent, was a call to an SQL function
// that may have written. Its response does not show that: an empty poll and a write can both return no rows.
func (p *peer) watchFunction(op *history.Operation) (mayHaveWritten func() bool) {
	isFunction := op.Kind == history.Query && op.Access == history.Unknown
	if isFunction && p.route.WatchWrites != nil {
		return p.route.WatchWrites(p.caller.server.ctx)
	}
	return func() bool { return isFunction }
}

// describeResult describes the response to a query. A write that returns no body counts as a change, although it may
// have matched no row.
func describeResult(query *history.Operation, status int, body []byte) history.Message {
	result := history.Message{Raw: rawReply(status, nil, body)}
	if status < http.StatusMultipleChoices {
		result.Idle = string(bytes.TrimSpace(body)) == "[]"
	} else {
		var failure queryError
		_ = json.Unmarshal(body, &failure) // a gateway's error has no code
		// A client that asks for a single row gets this error instead of an empty list.
		if result.Idle = failure.Code == "PGRST116" && strings.Contains(failure.Details, " 0 rows"); !result.Idle {
			result.ErrorCode = cmp.Or(failure.Code, strconv.Itoa(status))
		}
	}
	result.EmptyWrite = result.Idle && len(query.Writes) > 0
	return result
}

// errorStatuses maps an SQLSTATE, or its class, to the status of the response: see queryError. The default is 400.
var errorStatuses = map[string]int{
	"23503": http.StatusConflict, "23505": http.StatusConflict, "25006": http.StatusMethodNotAllowed,
	"42501": http.StatusForbidden, "08": http.StatusServiceUnavailable, "53": http.StatusServiceUnavailable,
	"25": http.StatusInternalServerError, "40": http.StatusInternalServerError, "55": http.StatusInternalServerError,
	"57": http.StatusInternalServerError, "58": http.StatusInternalServerError, "XX": http.StatusInternalServerError,
}

// failedQuery returns the response to a query that the database has rejected with an SQLSTATE.
func failedQuery(code string) reply {
	const classLength = 2
	class := code[:min(len(code), classLength)]
	body, _ := json.Marshal(queryError{Code: code, Message: "this query fails, as the scenario says"})
	return reply{status: cmp.Or(errorStatuses[code], errorStatuses[class], http.StatusBadRequest), body: body}
}

// serveQuery is like serve, for a query. lostreply never retries one, even for a client.
func (p *peer) serveQuery(gated *gatedCall, r *http.Request) connAction {
	if !gated.askGate(history.Request) {
		return gated.action
	}
	return p.exchange(gated, r)
}

// countMissingReply keeps the event numbers in step when a query gets no reply: see fault.Gate.CountMissingReplies.
func (g *gatedCall) countMissingReply() {
	if g.op.Kind == history.Query && !g.op.Replied() {
		g.server.gate.CountMissingReplies(&g.op)
	}
}
