package compare

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
)

// ReplyKind is the Kind of an entity that represents the response to a client request. Its Object is the route, such as
// /orders/#/pay, and its ID names the client. Its fields are the response body and the Location header.
const ReplyKind history.EffectKind = "reply"

// Pseudo-fields for differences in the HTTP status of a response.
const (
	StatusField = "(status)"
	ErrorField  = "(error)" // an attempt got a 5xx during a race
)

// repliesOf returns an entity for each client request in h. Of repeated GETs to one route, only the last is kept.
func (m *Model) repliesOf(h history.History) (all []*Entity) {
	isSender := func(id history.WorkerID) bool {
		return slices.ContainsFunc(h.Workers, func(w history.Worker) bool {
			return w.WorkerID == id && slices.Contains(m.Senders, w.Program)
		})
	}
	for _, copies := range h.ClientRequests(isSender) {
		original, route := copies[0], history.WithoutIDs(copies[0].Object)
		state := entity.ContentOf(effectiveAttempt(copies))
		f := &Entity{
			Kind:   ReplyKind,
			Group:  original.Verb + " " + route,
			Object: route,
			ID:     original.Worker,
			Added:  true,
			States: []State{state},
			Dates:  make([]time.Time, 1),
			Copies: copies,
		}
		if f.IsRead() {
			all = slices.DeleteFunc(all, func(other *Entity) bool { return other.Group == f.Group && other.ID == f.ID })
		}
		all = append(all, f)
	}
	return all
}

// effectiveAttempt returns the attempt whose response the client acts on: its own first success, or else a successful
// injected duplicate, or else the first attempt.
//
// Suppose that a checkout fails with 500, an injected duplicate gets the payment page cs_1, and the client's retry gets
// cs_2. The client pays on cs_2, so the order must refer to that page.
func effectiveAttempt(copies history.ClientRequest) *history.Operation {
	isOwnSuccess := func(op *history.Operation) bool { return entity.IsSuccess(op) && !op.Injected }
	return cmp.Or(first(copies, isOwnSuccess), first(copies, entity.IsSuccess), copies[0])
}

// ClientOutcome returns a request's outcome as its client sees it: history.Acknowledged, Refused or Unanswered. A 409
// or 429 on a retry says nothing about the first attempt: the server either has the request already (RFC 9110,
// 15.5.10), or did not process the retry. A retried DELETE that finds nothing is not a rejection either.
func (m *Model) ClientOutcome(reply *Entity) string {
	status, outcome := reply.Last().EffectiveStatus(), reply.Copies.Outcome()
	isAboutCopy := status == http.StatusConflict || status == http.StatusTooManyRequests ||
		reply.Copies.FindsItDeleted()
	isRefusal := outcome == history.Unanswered && status/100 == 4 && !isAboutCopy
	isDeclaredRefusal := len(reply.Copies) == 1 && m.Known.Of("", fmt.Sprint(reply.Object, ":", status)) == Ignore
	if isRefusal || isDeclaredRefusal {
		return history.Refused
	}
	return outcome
}

func hasRoute(e *FinalState, f *Entity) bool {
	return slices.ContainsFunc(e.Replies, func(other *Entity) bool { return other.Group == f.Group })
}

// pairReplies pairs each client's actual responses with the expected ones, by route.
func (p *pairing) pairReplies(allowed, run *FinalState) {
	for _, got := range run.Replies {
		isFree := func(f *Entity) bool {
			return p.partners[f] == nil && f.ID == got.ID && f.Last().Verb == got.Last().Verb
		}
		hasSameRoute := func(f *Entity) bool { return isFree(f) && f.Group == got.Group }
		// A path that contains a token differs in each run.
		hasOwnRoute := func(f *Entity) bool { return isFree(f) && !hasRoute(run, f) && !hasRoute(allowed, got) }
		if want := cmp.Or(first(allowed.Replies, hasSameRoute), first(allowed.Replies, hasOwnRoute)); want != nil {
			p.partners[want] = got
		}
	}
}

// compareReplies returns the responses that contradict the expected state. An unknown outcome, such as a timeout, is
// consistent with any state.
func (c *Comparison) compareReplies(p *pairing) (all []Difference) {
	for _, got := range c.Replies {
		want := first(c.Expected.Replies, func(f *Entity) bool { return p.partners[f] == got })
		told := c.ClientOutcome(got)
		if want == nil {
			if told == history.Acknowledged && !got.IsRead() && !hasRoute(c.Expected, got) {
				all = append(all, Difference{Got: got})
			}
			continue
		}
		for _, op := range items.Filter(got.Copies, entity.IsSuccess) { // every successful attempt must return ids that exist
			name, other := c.DanglingSymbol(got.With(entity.ContentOf(op)))
			if other != nil && op != effectiveAttempt(got.Copies) {
				all = append(all, Difference{Want: want, Got: got, Field: name, Link: other})
			}
		}
		switch wanted := c.ClientOutcome(want); {
		// A GET may observe any intermediate state.
		case got.IsRead() && wanted != history.Unanswered && told == history.Acknowledged:
		case told == history.Acknowledged && (wanted != told || c.hasOtherStatus(want, got)),
			told == history.Refused && wanted == history.Acknowledged:
			all = append(all, Difference{Want: want, Got: got, Field: StatusField})
		case c.IsRace && want.Copies.ServerErrors() == 0 && slices.ContainsFunc(got.Copies, c.failsAtOnce):
			all = append(all, Difference{Want: want, Got: got, Field: ErrorField})
		default:
			all = append(all, c.compareResponses(p, want, got)...)
		}
	}
	return all
}

// hasOtherStatus reports whether two requests, each sent once, got statuses of different classes, such as 200 and 303.
// A status with the role Result counts as the expected success.
func (c *Comparison) hasOtherStatus(want, got *Entity) bool {
	if len(got.Copies)+len(want.Copies) != 2 {
		return false
	}
	status := got.Last().EffectiveStatus()
	isOtherClass := status/100 != want.Last().EffectiveStatus()/100
	return isOtherClass && c.Known.Of("", fmt.Sprint(got.Object, ":", status)) != Result
}

// failsAtOnce reports whether op got a 5xx that is not a timeout. A 5xx that arrives after a wait, while lostreply
// still holds the other request, is caused by the harness.
func (c *Comparison) failsAtOnce(op *history.Operation) bool {
	const shortestTimeout = 100 * time.Millisecond // on the virtual clock, a call takes a millisecond
	isLaterRelease := func(s history.Step) bool { return s.Kind == "release" && s.After >= op.Reply.Sequence }
	hasWaited := op.Reply.Time-op.Request.Time >= shortestTimeout
	isTimeout := hasWaited && slices.ContainsFunc(c.History.Steps, isLaterRelease)
	return op.Status >= http.StatusInternalServerError && !isTimeout
}
