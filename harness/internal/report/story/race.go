package story

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// This file finds the sides of a race, and the reads and writes with which they got in each other's way.

// hold is the time during which a step kept an operation waiting while others ran.
type hold struct {
	history.Event
	release history.Step
}

func holdsOf(h history.History) (holds []hold) {
	for _, e := range h.Events() {
		isRelease := func(s history.Step) bool { return s.Kind == "release" && s.Event == e.Sequence }
		if at := slices.IndexFunc(h.Steps, isRelease); at >= 0 {
			holds = append(holds, hold{e, h.Steps[at]})
		}
	}
	return holds
}

// isOpenAt reports whether a request was waiting for its response at an event.
func isOpenAt(request *history.Operation, sequence int) bool {
	return request.Request.Sequence < sequence && request.Replied() && sequence < request.Reply.Sequence
}

// serves reports whether an operation comes from the worker to which a request went.
func serves(op, request *history.Operation, h history.History) bool {
	return op.Worker == request.To || slices.ContainsFunc(h.Workers, func(w history.Worker) bool {
		return w.WorkerID == op.WorkerID && w.Program == request.To
	})
}

// sidesOf returns a letter for each request that overlaps with a held one, and for the operations that serve it, by
// their IDs. The protocols don't say which request a query serves. So an operation has no letter unless only one
// request can run, or its session has served one that is still open.
func sidesOf(h history.History) map[int]string {
	requests := items.Filter(h.Operations, func(op *history.Operation) bool {
		return op.Sending > 0 || op.Webhook != nil
	})
	holds, served, bySession := holdsOf(h), map[int]*history.Operation{}, map[session]*history.Operation{}
	for _, op := range h.Operations {
		sequence, own := op.Request.Sequence, session{op.WorkerID, op.Session}
		open := items.Filter(requests, func(r *history.Operation) bool {
			isHeld := slices.ContainsFunc(holds, func(each hold) bool {
				return served[each.ID] == r && each.Sequence < sequence && sequence <= each.release.After
			})
			return isOpenAt(r, sequence) && serves(op, r, h) && !isHeld
		})
		switch {
		case len(open) == 1:
			served[op.ID] = open[0]
		case op.Kind == history.Query && slices.Contains(open, bySession[own]):
			served[op.ID] = bySession[own]
		}
		if op.Kind == history.Query && served[op.ID] != nil {
			bySession[own] = served[op.ID]
		}
	}
	sides := map[int]string{}
	for _, each := range holds {
		held := served[each.ID]
		rivals := items.Filter(requests, func(r *history.Operation) bool {
			return held != nil && r.To == held.To && (r == held || isOpenAt(held, r.Request.Sequence))
		})
		for _, r := range rivals {
			if len(rivals) > 1 && sides[r.ID] == "" && len(sides) < 'Z'-'A' {
				sides[r.ID] = string(rune('A' + len(sides)))
			}
		}
	}
	for id, request := range served {
		if side := sides[request.ID]; side != "" {
			sides[id] = side
		}
	}
	return sides
}

// racingOperations returns the IDs of the reads and writes, around a hold, of the data that one side writes and another
// uses. It leaves out a read that tells its side nothing new.
func racingOperations(h history.History, sides map[int]string) map[int]bool {
	holds := holdsOf(h)
	racing := items.Filter(h.Operations, func(op *history.Operation) bool {
		isNear := slices.ContainsFunc(holds, func(each hold) bool {
			return op.Request.Time >= each.Time-time.Second && op.Request.Time <= each.release.Time+time.Second
		})
		return op.Kind == history.Query && op.Replied() && (sides[op.ID] != "" || len(sides) == 0 && isNear)
	})
	party := func(op *history.Operation) string { return op.Worker + " " + sides[op.ID] }
	users, isWritten := map[string]map[string]bool{}, map[string]bool{}
	for _, op := range racing {
		data := dataOf(op)
		if users[data] == nil {
			users[data] = map[string]bool{}
		}
		users[data][party(op)] = true
		isWritten[data] = isWritten[data] || op.Access == history.Changes && !op.Reply.Idle
	}
	shown, seen, lastWriter, versions := map[int]bool{}, map[string]bool{}, map[string]string{}, map[string]int{}
	for _, op := range racing {
		data := dataOf(op)
		if data == "" || len(users[data]) < 2 || !isWritten[data] {
			continue
		}
		read := fmt.Sprint(party(op), data, op.Reply.Idle, versions[data])
		if op.MayChange() {
			shown[op.ID] = !op.Reply.Idle
			if lastWriter[data] != party(op) { // so the other side may read something new
				lastWriter[data] = party(op)
				versions[data]++
				seen[fmt.Sprint(party(op), data, false, versions[data])] = true // the writer knows it
			}
		} else if !seen[read] {
			shown[op.ID], seen[read] = true, true
		}
	}
	return shown
}

// dataOf returns the table or the key of a query, or "".
func dataOf(op *history.Operation) string {
	if len(op.Writes) > 0 {
		return op.Writes[0]
	}
	return cmp.Or(op.Object, op.Item)
}
