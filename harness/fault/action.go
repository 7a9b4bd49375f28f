package fault

import "fmt"

// Target is a protocol's handle on one request or reply. A step chooses an Action, the gate hands it to the protocol in
// a Decision, and Decision.ApplyTo calls exactly one method of the Target.
type Target interface {
	// Release forwards the request or reply unchanged.
	Release()
	// Fail drops a request, and sends the worker an error. An open transaction fails, as after a real error. The code
	// is the protocol's own: an SQLSTATE, or an HTTP status. Only a call can fail at its reply.
	Fail(code string)
	Connection
}

// Lingerer is a Target that can take its time.
type Lingerer interface {
	// Linger calls wait, and then releases the request, unless its sender has left meanwhile.
	Linger(wait func(hasLeft func() bool))
}

// Connection injects faults that affect a whole connection. They need no breakpoint: a step can also break an idle
// connection, such as one in a pool. That bypasses the gate: see fixture.Faults.Cut.
type Connection interface {
	// Blackhole keeps the connection open, but drops all further traffic.
	Blackhole()
	// Sever closes the connection without a reply.
	Sever()
}

// Action is what a step tells a protocol to do with a held event: release it, or inject a fault. The step `kill`
// needs no Action: it calls Gate.MarkDead.
type Action struct {
	// Name is what messages call the action, such as "sever".
	Name string
	// Do calls one method of its target.
	Do func(Target)
	// Times is how many events in a row get the action. Both 0 and 1 mean only the held event.
	Times int
}

// Release returns the action that forwards the event without a fault.
func Release() Action { return Action{Name: "release", Do: Target.Release} }

// fault returns the fault name to record in the history, such as "sever". It returns "" for a release, which is not a
// fault.
func (a Action) fault() string {
	if a.Name == Release().Name {
		return ""
	}
	return a.Name
}

// Decision tells a protocol what to do with an event. The protocol calls ApplyTo, and then one of the Report methods.
// If the event was held, the step waits for that report, so its fault has happened before the next step starts. If not,
// the report does nothing.
type Decision struct {
	// Abandoned means that all further traffic must be dropped, because the worker was killed or the run is over.
	Abandoned  bool
	action     Action
	breakpoint *Breakpoint // nil for an event that was not held
}

// ApplyTo applies the decision to its event.
func (d Decision) ApplyTo(target Target) {
	switch {
	case d.Abandoned:
		target.Blackhole()
	case d.action.Do == nil: // no step has chosen an action, as for most events
		target.Release()
	default:
		d.action.Do(target)
	}
}

// ReportApplied reports that the decision has taken effect.
func (d Decision) ReportApplied() { d.end(nil) }

// ReportTooLate reports that the connection or the worker ended first. It does nothing after ReportApplied.
func (d Decision) ReportTooLate(why error) { d.end(fmt.Errorf("%w: %w", ErrTooLate, why)) }

// ReportUnsupported reports why the protocol can't apply this fault to this event.
func (d Decision) ReportUnsupported(why error) { d.end(why) }

func (d Decision) end(failure error) {
	if d.breakpoint != nil {
		d.breakpoint.finish(failure)
	}
}
