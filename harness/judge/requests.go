package judge

import (
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"

	"lostreply/harness/history"
)

// An acknowledged request counts exactly once, so its run is judged like any other. This file has the rest of the rule:
// a request that never got a success leaves all its effects or none, and one that was refused leaves none. The same
// holds for a program that adds the job, and is killed.

func (x *Experiments) sendings(h history.History) []history.Sending {
	return h.Sendings(func(id history.WorkerID) bool { return slices.Contains(x.Senders, programOf(h, id.Worker)) })
}

// failedSendings returns the requests without a success, if the clean run has more that succeed.
func (h *hearing) failedSendings() (failed []history.Sending, any bool) {
	split := func(all []history.Sending) (succeeded int, others []history.Sending) {
		others = slices.DeleteFunc(slices.Clone(all), func(s history.Sending) bool {
			return s.Outcome() == history.Acknowledged
		})
		return len(all) - len(others), others
	}
	wanted, usual := split(h.sendings(h.reference))
	succeeded, failed := split(h.sendings(h.run))
	if succeeded >= wanted {
		return nil, false
	}
	return slices.DeleteFunc(failed, func(s history.Sending) bool {
		return slices.ContainsFunc(usual, func(u history.Sending) bool { return u[0].Label() == s[0].Label() })
	}), true
}

// senderKnows reports whether the job's sender has had no success, and its work is not left half done.
func (h *hearing) senderKnows() bool {
	if len(h.faults) > 0 && h.faults[0].Fault == "kill" && slices.Contains(h.Senders, programOf(h.run, h.faults[0].Worker)) {
		return h.leftover(h.faults[0].Has(history.CommitName)) == nil
	}
	failed, any := h.failedSendings()
	if slices.ContainsFunc(failed, h.isBlockedByFile) {
		return false
	}
	if any && len(h.sendings(h.reference)) == 1 {
		return h.leftover(false) == nil
	}
	return any && !slices.ContainsFunc(failed, h.isHalfDone) && !h.lacksAcknowledged()
}

// isBlockedByFile reports whether the copy of a request was refused, while a file of the job is left. A file alone may
// be a draft. But this one keeps the client from ever getting the rest.
func (h *hearing) isBlockedByFile(s history.Sending) bool {
	status := s[len(s)-1].Status
	isRefused := len(s) > 1 && status >= http.StatusBadRequest && status < http.StatusInternalServerError &&
		!slices.Contains([]int{http.StatusUnauthorized, http.StatusForbidden, http.StatusTooManyRequests}, status)
	return isRefused && slices.ContainsFunc(keysOf(h.got), func(group string) bool {
		return h.got[group][0].kind == history.FileEffect && len(lasting(h.clean[group])) > 0 &&
			len(lasting(h.got[group])) > len(lasting(h.once[group]))
	})
}

// lacksAcknowledged reports whether a request has succeeded, but one of its changes was never made. A later request that
// fails is then no excuse: it may fail for that very reason.
func (h *hearing) lacksAcknowledged() bool {
	clean, got := h.sendings(h.reference), h.sendings(h.run)
	made := h.changesBetween(h.run, 0, math.MaxInt)
	for i, s := range got[:min(len(got), len(clean))] {
		if s.Outcome() != history.Acknowledged || clean[i][0].Verb != s[0].Verb {
			break
		}
		if slices.ContainsFunc(keysOf(h.lastingChanges(h.reference, clean[i])), func(shape string) bool { return !made[shape] }) {
			return true
		}
	}
	return false
}

// leftover returns a result of the job that the run has left, or nil. What a queue keeps for itself is none. If a record
// says "failed", only calls and moved amounts count. If the job's rows were rolled back, only calls do.
func (h *hearing) leftover(rolledBack bool) *Record {
	if call := firstOf(h.callsOf(h.got), func(r *Record) bool { return len(h.clean[r.Group]) > 0 }); call != nil || rolledBack {
		return call
	}
	saysFailed := slices.ContainsFunc(h.own, func(o ownState) bool { return o.isState })
	for _, group := range keysOf(h.got) {
		records := lasting(h.got[group])
		if len(records) <= len(lasting(h.once[group])) || len(h.clean[group]) == 0 || h.isLog(records) {
			continue
		}
		r := records[len(records)-1]
		hasAmount := len(h.amountsOf(r)) > 0
		if saysFailed && (r.added || !hasAmount) {
			continue
		}
		if r.kind == history.RowEffect && r.Lasts() || r.kind == history.KeyEffect && hasAmount ||
			r.kind == history.MessageEffect && len(lasting(h.clean[group])) > 0 {
			return r
		}
	}
	return nil
}

// lastingChanges returns the shapes of what was saved or accepted from a request until the next other one.
func (x *Experiments) lastingChanges(h history.History, s history.Sending) map[string]bool {
	end := math.MaxInt
	for _, other := range x.sendings(h) {
		if began := other[0].Request.Sequence; began > s[len(s)-1].Request.Sequence {
			end = min(end, began)
		}
	}
	return x.changesBetween(h, s[0].Request.Sequence, end)
}

// changesBetween returns the shapes of what was saved or accepted between two events.
func (x *Experiments) changesBetween(h history.History, begin, end int) map[string]bool {
	shapes, open, heartbeats := map[string]bool{}, map[string][]string{}, Heartbeats(x.Restart)
	for _, e := range h.Replies() {
		if e.Sequence < begin || e.Sequence > end || heartbeats[ShapeOf(e.Operation)] {
			continue
		}
		if e.Call != nil && e.Call.Accepted {
			shapes[ShapeOf(e.Operation)] = true
		}
		session := fmt.Sprint(e.WorkerID, e.Session)
		if e.Kind == history.Query && !e.Idle && (len(e.Writes) > 0 || e.Access == history.Changes) {
			open[session] = append(open[session], ShapeOf(e.Operation))
		}
		for i := 0; saves(e) && i < len(open[session]); i++ {
			shapes[open[session][i]] = true
		}
		if !e.InTransaction {
			delete(open, session)
		}
	}
	return shapes
}

// isHalfDone reports whether one of several requests has made some of its changes, and no other that may undo them.
func (h *hearing) isHalfDone(s history.Sending) bool {
	got, wanted := h.changesOf(s)
	return len(got) > 0 && len(got) < len(wanted) &&
		!slices.ContainsFunc(keysOf(got), func(shape string) bool { return !wanted[shape] })
}

// changesOf returns the lasting changes of a request, and those that it has in the clean run.
func (h *hearing) changesOf(s history.Sending) (got, wanted map[string]bool) {
	clean := h.sendings(h.reference)
	at := slices.IndexFunc(h.sendings(h.run), func(other history.Sending) bool { return other[0] == s[0] })
	if at >= len(clean) || clean[at][0].Verb != s[0].Verb {
		return nil, nil
	}
	return h.lastingChanges(h.run, s), h.lastingChanges(h.reference, clean[at])
}

// savedBy returns a row that one of several requests has saved, if it has made all its changes and no others.
func (h *hearing) savedBy(s history.Sending) *Record {
	if got, wanted := h.changesOf(s); len(wanted) == 0 || !maps.Equal(got, wanted) {
		return nil
	}
	for _, group := range keysOf(h.got) {
		for _, r := range lasting(h.got[group]) {
			if r.kind == history.RowEffect && len(h.clean[group]) > 0 && !h.isLog(h.clean[group]) &&
				h.run.Any(func(op *history.Operation) bool {
					return op.ID > s[0].ID && op.Request.Sequence < s[0].Reply.Sequence && slices.Contains(op.Writes, r.object)
				}) {
				return r
			}
		}
	}
	return nil
}

// refusedButDone returns a difference if a request was refused, and has left an effect.
func (h *hearing) refusedButDone() (d Difference, found bool) {
	failed, _ := h.failedSendings()
	for _, s := range failed {
		left := h.leftover(false)
		if len(h.sendings(h.reference)) > 1 { // the leftover may be another request's
			calls := slices.DeleteFunc(h.callsOf(h.got), func(r *Record) bool {
				began := r.call.Request.Sequence
				return len(h.clean[r.Group]) == 0 || began < s[0].Request.Sequence || began > s[0].Reply.Sequence
			})
			left = append(calls, h.savedBy(s))[0]
		}
		if s.Outcome() != history.Refused || left == nil {
			continue
		}
		d = Difference{Kind: Lost, Shape: Refused, Subject: left.Group, Call: left.call, Money: h.carriesAmount(left)}
		if d.Text = fmt.Sprintf("the client is told %d, but %s is changed", s[0].Status, left.object); left.call != nil {
			d.Text = fmt.Sprintf("the client is told %d, but %s", s[0].Status, h.arrived())
		}
		return d, true
	}
	return Difference{}, false
}
