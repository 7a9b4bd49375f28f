package compare

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// InFlight is the name of the rule that tolerates a duplicate of a call that a fault interrupted.
const InFlight = "in-flight"

var inFlight = Rule{
	Name: InFlight,
	Text: "If a service has no idempotency keys, a call that was in flight at the fault may be duplicated once. " +
		"Both calls must have the same content, including generated codes and ids.",
	Example: "A worker sends an email, and is killed before its next write or call. No program can know whether " +
		"the email was delivered, so two emails pass. `--exactly-once` disables this rule. For an unknown " +
		"service, `try` asks you.",
	Broken: "core/mail-with-dead-code",
	tolerates: func(c *Comparison, d Difference) bool {
		isFurtherCall := d.Want == nil && d.Got.Call != nil
		if !isFurtherCall || c.Declared(d.Got, Whole) != "" {
			return false
		}
		hasNoKeys := slices.Contains(c.Known.Keyless, d.Got.Group) || c.Known.Of("", d.Name()+":in-flight") == Ignore
		return hasNoKeys && c.WasInFlight(d.Got)
	},
}

// WasInFlight reports whether the extra call got duplicates an expected call, and a fault hit while one of them was in
// flight. Each fault accounts for at most one duplicate.
func (c *Comparison) WasInFlight(got *Entity) bool {
	copies := items.Filter(c.Groups[got.Group], func(f *Entity) bool { return c.Equal(got, f) })
	extra := items.Filter(c.Differences, func(d Difference) bool {
		return d.Want == nil && slices.Contains(copies, d.Got)
	})
	faults := items.Filter(c.History.Faults(), func(fault *history.Operation) bool {
		call := callInFlight(c.History, fault, c.heartbeats())
		return slices.ContainsFunc(copies, func(f *Entity) bool { return f.Call == call })
	})
	_, lacksIt := c.DanglingSymbol(got)
	return len(extra) < len(copies) && len(extra) <= len(faults) && lacksIt == nil
}

// callInFlight returns the call that was in flight at a fault, or nil. A call is in flight until its worker commits its
// next write, or starts its next mutating call.
//
// For a worker that is paused at a query, it returns the next mutating call. Suppose that the worker's lease expires, a
// second worker sends the email, and the first one resumes and sends it too. No check can prevent that, because the
// pause may come just after the check.
func callInFlight(run history.History, fault *history.Operation, heartbeats map[string]bool) *history.Operation {
	events, last := run.Of(fault.WorkerID).Events(), max(fault.Request.Sequence, fault.Reply.Sequence)
	isFrozen := fault.Fault == "" && fault.Kind == history.Query
	if isFrozen {
		events = items.Filter(events, func(e history.Event) bool { return e.Sequence > last })
	} else {
		events = items.Filter(events, func(e history.Event) bool { return e.Sequence <= last })
		slices.Reverse(events)
	}
	for _, e := range events {
		isQueryReply := e.Kind == history.Query && e.Phase == history.Reply
		switch {
		case heartbeats[e.Shape()]:
		case isQueryReply && saves(e) && !isFrozen:
			return nil
		case e.Kind == history.ServiceCall && e.MayChange():
			return e.Operation
		}
	}
	return nil
}

// saves reports whether the query of e had committed a write by the time of its reply.
func saves(e history.Event) bool {
	onlyMovesMessage := e.Handling == history.Receives || e.Handling == history.Returns
	changes := e.Access == history.Changes && !onlyMovesMessage
	writes := e.Has(history.CommitName) || len(e.Writes) > 0 || changes
	isCommitted := !e.InTransaction && !e.FailedOrAwaitsSync()
	return writes && !e.Idle && isCommitted
}
