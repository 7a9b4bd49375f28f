package judge

import (
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// callsOf returns the records of all calls that can be compared.
func (n *Norm) callsOf(all groups) (calls []*Record) {
	for _, group := range keysOf(all) {
		if all[group][0].call != nil && !n.unstable[group] {
			calls = append(calls, all[group]...)
		}
	}
	return calls
}

// compareCalls gives each call of the clean run a partner in the run. What is left over is missing, or is too much.
func (h *hearing) compareCalls() {
	wanted, extra := h.callsOf(h.clean), h.withoutUndone(h.callsOf(h.got))
	wanted, extra = unmatched(wanted, extra, h.equal, nil)
	wanted, extra = unmatched(wanted, extra, func(want, got *Record) bool {
		return want.Group == got.Group && h.copied(got) == nil && len(h.differingFields(want, got)) == 0
	}, nil)
	wanted, extra = unmatched(wanted, extra, func(want, got *Record) bool {
		return want.Group == got.Group && h.copied(got) == nil && h.resembles(want, got)
	}, h.compareBodies)
	wanted, extra = unmatched(wanted, extra, func(want, got *Record) bool {
		return len(h.clean[got.Group]) == 0 && h.replaces(want, got)
	}, func(want, got *Record) {
		h.note(got.Group, "%s has done the %s instead of %s", got.call.Server, nounOf(want.call), want.call.Server)
	})
	for _, want := range wanted {
		h.missing = append(h.missing, h.aboutCall(Lost, want))
	}
	excused := map[*Record]int{}
	for _, got := range extra {
		original := h.original(got)
		switch {
		case original == nil:
			h.note(got.Group, "only after a fault, it calls %s at %s", got.call.Label(), got.call.Server)
		case original.Group != got.Group:
			d := h.aboutCall(Twice, original)
			d.Shape, d.Expectation = Elsewhere, Expectation{Group: got.Group}
			d.Text = fmt.Sprintf("1 %s, %s at %s and one at %s", h.Noun, counted(len(h.got[original.Group]),
				nounOf(original.call)), original.call.Server, got.call.Server)
			h.add(d)
		case slices.Contains(h.Unavoidable, got.Group) && excused[original] < h.timesInFlight(original):
			excused[original]++
			h.note(got.Group, "a %s that was in flight is repeated; %s offers no way to avoid that (--exactly-once "+
				"makes this a finding)", nounOf(got.call), got.call.Server)
		default:
			h.add(h.aboutCall(Twice, original))
		}
	}
}

// unmatched removes pairs that match from two lists, and returns what is left. It calls onPair, if given, for each.
func unmatched(wanted, got []*Record, match func(want, got *Record) bool, onPair func(want, got *Record)) (
	wantedLeft, gotLeft []*Record,
) {
	gotLeft = slices.Clone(got)
	for _, want := range wanted {
		at := slices.IndexFunc(gotLeft, func(got *Record) bool { return match(want, got) })
		if at < 0 {
			wantedLeft = append(wantedLeft, want)
			continue
		}
		if onPair != nil {
			onPair(want, gotLeft[at])
		}
		gotLeft = slices.Delete(gotLeft, at, at+1)
	}
	return wantedLeft, gotLeft
}

// withoutUndone removes each call that undoes an earlier one, such as a refund, together with that one. A call that the
// clean run makes too undoes nothing.
func (h *hearing) withoutUndone(calls []*Record) []*Record {
	for _, undo := range slices.Clone(calls) {
		if len(h.clean[undo.Group]) > 0 || !undoWords.in(undo.call.Label()) {
			continue
		}
		at := slices.IndexFunc(calls, func(r *Record) bool {
			return r != undo && r.call.To == undo.call.To && len(h.clean[r.Group]) > 0 &&
				slices.ContainsFunc(keysOf(undo.Final()), func(name string) bool {
					return strings.Contains(undo.Final()[name], r.call.Call.ID)
				})
		})
		if at >= 0 {
			undone := calls[at]
			calls = slices.DeleteFunc(calls, func(r *Record) bool { return r == undo || r == undone })
			h.got[undone.Group] = slices.DeleteFunc(h.got[undone.Group], func(r *Record) bool { return r == undone })
			if len(h.got[undone.Group]) == 0 { // no group is empty
				delete(h.got, undone.Group)
			}
			h.note(undo.Group, "after a fault, it undoes a %s with %s", nounOf(undone.call), undo.call.Label())
			h.undoneBy = undo.Group
		}
	}
	return calls
}

// differingFields returns the fields of a call of the clean run that another call has with other values.
func (n *Norm) differingFields(want, got *Record) []string {
	return slices.DeleteFunc(keysOf(want.Final()), func(name string) bool { return n.agree(want, got, name) })
}

// resembles reports whether a call is meant as a call of the clean run, and not as something else at the same address,
// such as an alert.
func (n *Norm) resembles(want, got *Record) bool {
	differing := slices.DeleteFunc(n.differingFields(want, got), func(name string) bool {
		_, wasNumber := number(want.Final()[name])
		return wasNumber || withoutIDs(want.Final()[name]) == withoutIDs(got.Final()[name])
	})
	return n.carriesJob(got) || 2*len(differing) < len(want.Final())-1 || len(differing) == 0
}

// replaces reports whether a call of another kind has the same amount, recipient or key as a call of the clean run.
func (n *Norm) replaces(want, got *Record) bool {
	if n.carriesAmount(got) {
		return n.carriesAmount(want)
	}
	return n.carriesJob(got) && n.carriesJob(want) || got.call.Call.Key != "" && got.call.Call.Key == want.call.Call.Key
}

// original returns the call of the clean run that a call repeats, or nil. Its body may differ, and it may go to another
// service.
func (h *hearing) original(got *Record) *Record {
	if want := h.copied(got); want != nil {
		return want
	}
	if len(h.clean[got.Group]) > 0 {
		return firstOf(h.clean[got.Group], func(want *Record) bool { return h.resembles(want, got) })
	}
	return firstOf(h.callsOf(h.clean), func(want *Record) bool { return h.replaces(want, got) })
}

func (h *hearing) compareBodies(want, got *Record) {
	differing := h.differingFields(want, got)
	isAmount := func(name string) bool { return h.isAmount(want.Final()[name]) }
	name := differing[max(0, slices.IndexFunc(differing, isAmount))]
	d := h.aboutCall(Wrong, want)
	d.Field, d.Expectation = name, h.expectationOf(want, name)
	d.Text = fmt.Sprintf("the %s to %s has %s %s, and not %s", nounOf(want.call), want.call.Server,
		name, shown(got.Final()[name]), shown(want.Final()[name]))
	if !h.isWhole(want, name) {
		d.Expectation.With[name], d.Expectation.Count = got.Final()[name], 0
	}
	h.add(d)
}

// aboutCall describes a wrong number of calls like one of the clean run.
func (h *hearing) aboutCall(kind Kind, want *Record) Difference {
	d := Difference{Kind: kind, Subject: want.Group, Call: want.call, Money: h.carriesAmount(want)}
	noun, wanted, got := nounOf(want.call), len(h.clean[want.Group]), len(h.got[want.Group])
	switch {
	case wanted == got:
		d.Text = fmt.Sprintf("one %s is made twice, and another never", noun)
	case wanted > 1:
		d.Text = fmt.Sprintf("%s, and not %d", counted(got, noun), wanted)
	case got == 0 && want.call.Call.Does == "":
		d.Text = fmt.Sprintf("1 %s, no call to %s", h.Noun, want.call.Server)
	default:
		d.Text = fmt.Sprintf("1 %s, %s", h.Noun, counted(got, noun))
	}
	if d.Expectation = h.expectationOf(want); d.Expectation.holds(h.all) {
		d.Expectation = h.expectationOf(want, keysOf(want.Final())...)
	}
	if kind == Lost && h.undoneBy != "" {
		d.Text, d.Expectation = fmt.Sprintf("1 %s, and its %s is undone", h.Noun, noun), Expectation{Group: h.undoneBy}
	}
	return d
}

// nounOf is the noun for a call: charge for "charges", and mail for "sends a mail".
func nounOf(op *history.Operation) string {
	words := strings.Fields(op.Call.Does)
	switch len(words) {
	case 0:
		return "call"
	case 1:
		return strings.TrimSuffix(words[0], "s")
	}
	return words[len(words)-1]
}

// arrived says how many of the job's calls have taken effect: "1 charge arrived".
func (h *hearing) arrived() string {
	wanted := h.callsOf(h.clean)
	if len(wanted) == 0 {
		return "it is not done"
	}
	at := max(0, slices.IndexFunc(wanted, func(r *Record) bool { return len(h.faults) > 0 && h.faults[0].Has(r.Group) }))
	return counted(len(h.got[wanted[at].Group]), nounOf(wanted[at].call)) + " arrived"
}

// timesInFlight counts the faults that came while a call like this one of the clean run was in flight.
func (h *hearing) timesInFlight(want *Record) (count int) {
	heartbeats := Heartbeats(h.Restart)
	for _, fault := range h.faults {
		call := inFlight(h.run, fault, heartbeats)
		if call != nil && slices.ContainsFunc(h.got[want.Group], func(got *Record) bool {
			return got.call.ID == call.ID && h.original(got) == want
		}) {
			count++
		}
	}
	return count
}

// inFlight returns the call that was in flight at a fault, or nil. A call is in flight until its worker's next write
// commits, or its next changing call begins. For a worker that is frozen after a write, it is the next call: no check
// can come late enough to stop that.
func inFlight(run history.History, fault *history.Operation, heartbeats map[string]bool) *history.Operation {
	events, last := run.Of(fault.WorkerID).Events(), max(fault.Request.Sequence, fault.Reply.Sequence)
	isFrozen := fault.Fault == "" && fault.Kind == history.Query
	if !isFrozen {
		slices.Reverse(events)
	}
	for _, e := range events {
		switch {
		case e.Sequence > last != isFrozen || heartbeats[ShapeOf(e.Operation)]:
		case e.Kind == history.Query && e.Phase == history.Reply && saves(e) && !isFrozen:
			return nil
		case e.Kind == history.ServiceCall && e.MayChange():
			return e.Operation
		}
	}
	return nil
}

// saves reports whether a query has made a lasting change by the time of its reply.
func saves(e history.Event) bool {
	writes := e.Has(history.CommitName) || len(e.Writes) > 0 ||
		e.Access == history.Changes && e.Handling != history.Receives && e.Handling != history.Returns
	return writes && !e.Idle && !e.InTransaction && !e.FailedOrAwaitsSync()
}

// neverHeard reports whether the fault hit a call, and no repeat of that call has succeeded.
func (h *hearing) neverHeard() bool {
	return len(h.faults) > 0 && h.faults[0].Kind == history.ServiceCall && !h.run.Any(func(op *history.Operation) bool {
		return op.ID > h.faults[0].ID && op.Label() == h.faults[0].Label() && op.Call != nil && op.Call.Accepted
	})
}

// compareReads notes repeats that are harmless only if a service that lostreply does not know keeps the rules.
func (h *hearing) compareReads() {
	count := func(of history.History, like *history.Operation) int {
		return len(of.Where(func(op *history.Operation) bool {
			return op.Call != nil && op.To == like.To && op.Label() == like.Label()
		}).Operations)
	}
	seen := map[string]bool{}
	for _, op := range h.run.Operations {
		if op.Call == nil || seen[fmt.Sprint(op.To, op.Label(), op.Call.Replayed)] {
			continue
		}
		seen[fmt.Sprint(op.To, op.Label(), op.Call.Replayed)] = true
		switch madeUp := slices.Contains(h.MadeUp, op.To); {
		case count(h.Restart, op) > 0 || op.Call.Replayed && h.reference.Any(func(clean *history.Operation) bool {
			return clean.Call != nil && clean.Call.Replayed && clean.Label() == op.Label()
		}):
		case op.Call.Replayed && madeUp:
			h.note(op.To, "%s gets a repeat with the same key. That is safe if it honours keys; if not, add --exactly-once",
				op.Server)
		case op.Call.Replayed:
			h.note(op.To, "%s gets a repeat with the same key, and ignores it", op.Server)
		case madeUp && !op.MayChange() && count(h.reference, op) > 0 && count(h.run, op) > count(h.reference, op):
			h.note(op.To, "%s gets %s again. That is safe if it only reads", op.Server, op.Label())
		}
	}
}

// ShapeOf is the same for requests that differ only in ids, numbers and times.
func ShapeOf(op *history.Operation) string {
	text, _ := op.Request.Content()
	if op.Kind != history.Query {
		text = ""
	}
	return op.To + " " + withoutIDs(op.Label()+" "+text)
}

// Heartbeats returns the shapes of the requests that may have changed something in a run without a job.
func Heartbeats(restart history.History) map[string]bool {
	shapes := map[string]bool{}
	for _, op := range restart.Operations {
		onlyCommits := op.Has(history.CommitName) && len(op.Then) == 0 // all COMMITs look alike
		gotNothing := op.Reply.Idle || (op.Blocking || op.Handling == history.Receives) && !op.Replied()
		if op.MayChange() && !gotNothing && !onlyCommits {
			shapes[ShapeOf(op)] = true
		}
	}
	return shapes
}
