package history

import (
	"slices"
)

// This file decides what a rival has achieved while an operation was held.

// Hold is the part of a run in which one operation is held, so that a rival can overtake it.
type Hold struct {
	// Event is the held event.
	Event
	// History has the run's operations, and End is the number of the last event before the release.
	History History
	End     int
}

// HoldOf returns the hold of the event with a sequence number, up to the event end. It returns false if h lacks it.
func (h History) HoldOf(sequence, end int) (Hold, bool) {
	events := h.Events()
	at := slices.IndexFunc(events, func(e Event) bool { return e.Sequence == sequence })
	if at < 0 {
		return Hold{}, false
	}
	return Hold{events[at], h, end}, true
}

// Release returns the first step of h that released a held event, and its hold. It returns false if there is none.
func (h History) Release() (Step, Hold, bool) {
	for _, s := range h.Steps {
		if s.Kind == "release" && s.Event != 0 {
			hold, exists := h.HoldOf(s.Event, s.After)
			return s, hold, exists
		}
	}
	return Step{}, Hold{}, false
}

// Meanwhile returns the operations that began during the hold, and the exits in it.
func (h Hold) Meanwhile() History {
	return h.History.Where(func(op *Operation) bool {
		return h.Contains(op.Request.Sequence) || op.Kind == Exit && h.Contains(op.Reply.Sequence)
	})
}

// Contains reports whether the event with a sequence number came during the hold.
func (h Hold) Contains(sequence int) bool { return h.Sequence < sequence && sequence <= h.End }

// IsOpen reports whether op had no reply when the hold ended.
func (h Hold) IsOpen(op *Operation) bool { return !op.Replied() || op.Reply.Sequence > h.End }

// IsInput reports whether op is a request of a client, or a webhook.
func (op *Operation) IsInput() bool { return op.Sending > 0 || op.Webhook != nil }

// UsesServer reports whether op is a request to a store or a service.
func (op *Operation) UsesServer() bool { return op.Kind == Query || op.Kind == ServiceCall }

// waitsForWork reports whether op may stay without a reply although nobody has a lock.
func (op *Operation) waitsForWork() bool { return op.Blocking || op.Handling == Receives }

func (h Hold) isBlocked(op *Operation) bool {
	return op.UsesServer() && h.IsOpen(op) && !op.waitsForWork()
}

// HasServedRequests reports whether the requests that came during the hold have their responses, or a query is blocked.
// The run must be idle at the end of the hold.
func (h Hold) HasServedRequests() bool {
	meanwhile := h.Meanwhile()
	return !meanwhile.Where((*Operation).IsInput).Any(h.IsOpen) || meanwhile.Any(h.isBlocked)
}

// HasMet reports whether a rival worker has got as far as the hold lets it. It has exited, is blocked, has repeated the
// held operation, or keeps being denied what the held worker got. The run must be idle at the end of the hold.
func (h Hold) HasMet(rival string) bool {
	meanwhile := h.Meanwhile()
	own := meanwhile.Where(func(op *Operation) bool { return op.Worker == rival })
	callsProgram := own.Any(func(op *Operation) bool { return op.Kind == PeerCall && h.IsOpen(op) })
	hasExited := own.Any(func(op *Operation) bool { return op.Kind == Exit })
	if hasExited || own.Any(h.isBlocked) || callsProgram && meanwhile.Any(h.isBlocked) {
		return true
	}
	granted, held := h.granted(), h.heldRequests()
	waitsForSameWork := func(op *Operation) bool { // it may have begun to wait before the hold
		return op.Worker == rival && op.waitsForWork() && h.IsOpen(op) && granted[op.ShapeWithKey()] != nil
	}
	if h.History.Any(waitsForSameWork) {
		return true
	}
	previous := map[string]string{}
	return own.Where((*Operation).UsesServer).Any(func(op *Operation) bool {
		request, answer := op.ShapeWithKey(), answerOf(op)
		answers, wasGranted := granted[request]
		// One different answer proves nothing: each worker gets its own ID when it registers, and only the first one
		// inserts the initial data.
		last, isRepeated := previous[request]
		staysDifferent := isRepeated && last == answer && !slices.Contains(answers, answer)
		previous[request] = answer
		getsNothing := h.IsOpen(op) || isRepeated && (op.Reply.Idle || op.Reply.ErrorCode != "")
		return held[request] || wasGranted && (getsNothing || staysDifferent)
	})
}

// HasConsumer reports whether a table that the held operation writes has been read during the hold. If needsMessage is
// true, only a worker that has taken a message meanwhile counts.
func (h Hold) HasConsumer(needsMessage bool) bool {
	var tables []string
	for _, op := range h.statements() {
		tables = append(tables, op.Writes...)
	}
	hasMessage := map[WorkerID]bool{}
	return h.History.Any(func(op *Operation) bool {
		hasMessage[op.WorkerID] = hasMessage[op.WorkerID] || op.TakesJob() && h.Contains(op.Reply.Sequence)
		isOther := op.ID != h.ID && op.To == h.To && h.Contains(op.Request.Sequence)
		return isOther && (hasMessage[op.WorkerID] || !needsMessage) && slices.ContainsFunc(tables, op.Mentions)
	})
}

// statements returns the held operation and, for a commit, the writes that it commits.
func (h Hold) statements() []*Operation {
	var transactions Transactions
	for _, e := range h.History.Of(h.WorkerID).Events() {
		if e.Sequence < h.Sequence {
			transactions.Observe(e)
		}
	}
	return transactions.StatementsOf(h.Operation)
}

func (h Hold) heldRequests() map[string]bool {
	requests := map[string]bool{}
	for _, op := range h.statements() {
		if !op.Has(CommitName) || len(op.Then) > 0 {
			requests[op.ShapeWithKey()] = true
		}
	}
	return requests
}

// granted returns the answers to the held worker's earlier queries that found or changed something, by request.
func (h Hold) granted() map[string][]string {
	answers := map[string][]string{}
	for _, op := range h.History.Of(h.WorkerID).Operations {
		hasSucceeded := op.Replied() && op.Reply.Sequence <= h.Sequence && !op.Reply.Idle && op.Reply.ErrorCode == ""
		// All transactions begin and end alike, and so say nothing about which data a worker wants.
		isAboutData := op.Access != Begins && op.Access != Configures && !op.Has(CommitName) && !op.RollsBack &&
			op.Verb != CommitName
		if op.Kind == Query && hasSucceeded && isAboutData {
			answers[op.ShapeWithKey()] = append(answers[op.ShapeWithKey()], answerOf(op))
		}
	}
	return answers
}

func answerOf(op *Operation) string {
	content, _ := op.Reply.Content()
	return op.Reply.Detail + content + op.Reply.Values
}

// OnlyRepeats reports whether each operation of h is one of other's, with the same answer. No store has then told the
// two apart.
func (h History) OnlyRepeats(other History) bool {
	seen := map[[2]string]bool{}
	exchangeOf := func(op *Operation) [2]string { return [2]string{op.ShapeWithKey(), answerOf(op) + op.Reply.ErrorCode} }
	for _, op := range other.Operations {
		seen[exchangeOf(op)] = true
	}
	return !h.Any(func(op *Operation) bool { return !seen[exchangeOf(op)] })
}

// IsInputOf reports whether op is a request or a webhook that may reach a worker. Only a `send` step names one instance
// of a program.
func (h History) IsInputOf(op *Operation, worker string) bool {
	return op.IsInput() && (op.To == worker || op.WorkerID != TestClient && op.To == h.ProgramOf(worker))
}

// ProgramOf returns the program that a worker runs, or "" if no worker has that name.
func (h History) ProgramOf(worker string) string {
	for _, w := range h.Workers {
		if w.Worker == worker {
			return w.Program
		}
	}
	return ""
}
