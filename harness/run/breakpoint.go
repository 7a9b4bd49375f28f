package run

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// Faults has the breakpoints of a run, and applies faults to its workers' connections.
type Faults struct {
	fx             *Fixture
	breakpoints    map[*scenario.Breakpoint]*fault.Breakpoint
	repeatedFaults []repeatedFault
}

// AwaitBreakpoint waits until a breakpoint holds its event, and returns that event. In a race, the first worker to
// arrive takes the name in breakpoint.Address. The error is Inconclusive if the workers or the context end first.
func (f *Faults) AwaitBreakpoint(ctx context.Context, breakpoint *scenario.Breakpoint) (history.Event, error) {
	armed, wanted := f.breakpoints[breakpoint], append([]fault.Address{breakpoint.Address}, breakpoint.Rivals...)
	workers := make([]*Worker, len(wanted))
	var gaveUp error
	for i, address := range wanted {
		var err error
		if workers[i], err = f.fx.Worker(address.Worker); err != nil {
			return history.Event{}, err
		}
		ended := workers[i].ended
		if address.Event == history.ExitName {
			ended = nil // the breakpoint is for the worker's end
		}
		if gaveUp == nil {
			gaveUp = f.fx.Time.await(ctx, armed.Reached(), armed.Missed(), ended)
		}
	}
	select {
	case <-armed.Reached():
		if len(breakpoint.Rivals) > 0 {
			f.swapNames(armed.Event(), breakpoint.Address)
		}
		return armed.Event(), nil
	default:
	}
	var reasons, hints []string
	for i, address := range wanted {
		reasons = slices.Concat(reasons,
			workers[i].doubts(func(event string) bool { return event == address.Event }),
			whyNotReached(gaveUp, address, armed, workers[i]))
		hints = slices.Concat(hints, bypassedProxy(workers[i]), describeUnparsedConnections(workers[i]),
			describeActualEvents(f.fx.History(), f.fx.system, address), workers[i].LastLines())
	}
	return history.Event{}, Inconclusive{
		Reason: fmt.Sprintf("breakpoint not reached: %s; %s", breakpoint.Address, strings.Join(reasons, "; ")),
		Hints:  hints, WorkerEnded: slices.ContainsFunc(workers, (*Worker).HasEnded),
	}
}

// describeUnparsedConnections has a line for each reason why the proxy passed traffic on without events, such as
// encryption.
func describeUnparsedConnections(w *Worker) (lines []string) {
	for _, why := range w.problems().Unparsed {
		lines = append(lines, fmt.Sprintf("a connection of worker %s has no events: %v", w.Name, why))
	}
	return slices.Compact(lines)
}

// swapNames gives the winner of a race, e.Worker, the name address.Worker. The worker that had this name gets the
// winner's old name. So later steps can refer to the winner, whichever worker it was.
func (f *Faults) swapNames(e history.Event, address fault.Address) {
	f.fx.mutex.Lock()
	defer f.fx.mutex.Unlock()
	winner, other := f.fx.current[e.Worker], f.fx.current[address.Worker]
	if winner == other {
		return
	}
	f.fx.gate.SwapNames(e.WorkerID, address.WorkerID)
	winner.Name, other.Name = other.Name, winner.Name
	winner.Incarnation, other.Incarnation = other.Incarnation, winner.Incarnation
	for _, worker := range []*Worker{winner, other} {
		f.fx.current[worker.Name] = worker
		worker.group.Rename("worker " + worker.Name)
	}
}

// whyNotCounted explains why the breakpoint may have missed events with the wanted name.
func whyNotCounted(events []history.Event, wanted fault.Address) []string {
	isEmpty := func(e history.Event) bool {
		return e.EmptyWrite && e.Has(wanted.Event) && e.Phase == wanted.Phase
	}
	switch {
	case !wanted.Empty && slices.ContainsFunc(events, isEmpty):
		return []string{"such a query ran, but matched no row, so it is not counted: to hold it, add empty: true"}
	case wanted.Event == history.CommitName:
		return []string{"only the COMMIT of a transaction that wrote is counted: to hold a statement that commits by " +
			"itself, give it a name under events in system.yaml"}
	}
	return nil
}

func whyNotReached(gaveUp error, wanted fault.Address, breakpoint *fault.Breakpoint, worker *Worker) []string {
	if isClosed(breakpoint.Missed()) {
		return []string{"another breakpoint held this event under a different name: keep one of the two"}
	}
	why := fmt.Sprintf("worker %s is still running; %v", worker.Name, gaveUp)
	if worker.HasEnded() {
		why = fmt.Sprintf("worker %s ended by itself (%s)", worker.Name, worker.Ending())
	}
	return append([]string{why}, whyNotCounted(worker.History().Events(), wanted)...)
}

const (
	// eventsShown is how many of the first events, and how many of the last ones, describeActualEvents lists.
	eventsShown   = 12
	omittedMarker = "  ... (-v prints all)"
)

// describeActualEvents lists a worker's actual events, and marks the one that is most like the wanted one. If
// system.yaml names the wanted event, it also lists the statements without a name: one of them may be meant.
func describeActualEvents(h history.History, system *scenario.System, wanted fault.Address) []string {
	var actual []fault.Address
	listed := map[fault.Address]bool{}
	h = h.Of(wanted.WorkerID)
	for _, e := range h.Events() {
		for _, address := range fault.AddressesOf(e) {
			if !listed[address] { // idle queries have no number, so they share an address
				actual = append(actual, address)
			}
			listed[address] = true
		}
	}
	lines := []string{fmt.Sprintf("events of worker %s so far:", wanted.Worker)}
	if len(actual) == 0 {
		lines = []string{fmt.Sprintf("worker %s had no events", wanted.Worker)}
	}
	nearest := nearestTo(wanted, actual)
	for i, address := range actual {
		switch {
		case i == nearest:
			lines = append(lines, "  "+address.String()+"   <- the nearest")
		case i < eventsShown || i >= len(actual)-eventsShown:
			lines = append(lines, "  "+address.String())
		case lines[len(lines)-1] != omittedMarker:
			lines = append(lines, omittedMarker)
		}
	}
	unnamed := requestNames(h.Where(func(op *history.Operation) bool { return len(op.Names) == 0 }))
	if _, named := system.Events.Get(wanted.Event); named && unnamed != noRequests {
		lines = append(lines, "statements without a name in system.yaml: "+unnamed)
	}
	return lines
}

// nearestTo returns the index of the address that is most like the wanted one, or -1 if there are no addresses.
func nearestTo(wanted fault.Address, actual []fault.Address) int {
	const otherPhase, otherName = 1_000, 1_000_000 // the name matters most, then the phase, then the number
	best, bestDistance := -1, 0
	for i, other := range actual {
		distance := max(wanted.Nth-other.Nth, other.Nth-wanted.Nth)
		if wanted.Phase != other.Phase {
			distance += otherPhase
		}
		if wanted.Event != other.Event {
			distance += otherName
		}
		if best < 0 || distance < bestDistance {
			best, bestDistance = i, distance
		}
	}
	return best
}

// Apply applies a fault to a held event, and returns when the fault has taken effect. If the worker has ended, it also
// waits until the services have finished its calls, so that the next step finds them in the journal.
func (f *Faults) Apply(ctx context.Context, breakpoint *scenario.Breakpoint, injected fault.Action) error {
	if injected.Times > 1 {
		f.repeatedFaults = append(f.repeatedFaults, repeatedFault{breakpoint, injected})
	}
	f.fx.observer.wake(breakpoint.Address.WorkerID)
	if err := f.fx.gate.Resolve(f.breakpoints[breakpoint], injected); err != nil {
		return Inconclusive{Reason: fmt.Sprintf("%s %s: %v", injected.Name, breakpoint.Address, err)}
	}
	if injected.Name == "sever" || injected.Name == "blackhole" { // these wait for the replies to earlier requests
		_ = f.fx.Time.await(ctx, f.breakpoints[breakpoint].Done()) // if that fails, so does awaitApplied
	}
	err := awaitApplied(ctx, f.fx.gate, f.breakpoints[breakpoint], injected.Name)
	// A failed release is fine if the scenario crashes a server: the crash may have ended the held query.
	if err != nil && !(injected.Name == fault.Release().Name && f.fx.scenario.CrashesAnyStore()) {
		return err
	}
	for _, worker := range f.fx.Workers() {
		if worker.id() == breakpoint.Address.WorkerID && worker.HasEnded() {
			return worker.finishCalls(ctx)
		}
	}
	return nil
}

// repeatedFault is a fault for several events in a row.
type repeatedFault struct {
	breakpoint *scenario.Breakpoint
	fault      fault.Action
}

// unfinishedRepeats returns a reason for each fault that was applied to fewer events than its step says.
func (f *Faults) unfinishedRepeats() []Inconclusive {
	var reasons []Inconclusive
	for _, each := range f.repeatedFaults {
		if next, pending := f.fx.gate.PendingRepeat(f.breakpoints[each.breakpoint]); pending {
			reasons = append(reasons, Inconclusive{At: each.breakpoint.At, Reason: fmt.Sprintf(
				"%s was set for %d events in a row, but was not applied to %s: that event never "+
					"followed, or another step held it", each.fault.Name, each.fault.Times, next)})
		}
	}
	return reasons
}

// awaitApplied waits until a step's action on a held event has taken effect.
func awaitApplied(ctx context.Context, gate *fault.Gate, breakpoint *fault.Breakpoint, action string) error {
	var err error
	select {
	case <-breakpoint.Done():
		err = breakpoint.Failure()
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	if err != nil {
		return Inconclusive{Reason: fmt.Sprintf("%s was not applied to %s: %v",
			action, gate.WithCurrentName(breakpoint.Event()).Detailed(), err)}
	}
	return nil
}

// noRequests is what requestNames returns if there are none.
const noRequests = "none"

// requestNames lists the names of all requests, or the labels of those without a name.
func requestNames(h history.History) string {
	var names []string
	for _, e := range h.Events() {
		if e.Phase == history.Request {
			names = append(names, cmp.Or(strings.Join(e.Names, ", "), e.Label()))
		}
	}
	if len(names) == 0 {
		return noRequests
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), ", ")
}

// Cut applies a fault to a connection that is not in use. It waits until the named worker has had the given event. Then
// it waits until nothing is in flight on the connection of the last such event, and calls apply with that connection.
// The argument action is the fault's name, for error messages.
func (f *Faults) Cut(ctx context.Context, name, event, action string, apply func(fault.Connection)) error {
	worker, err := f.fx.Worker(name)
	if err != nil {
		return err
	}
	err = f.fx.Time.Until(ctx, func(context.Context) (bool, error) {
		matching := worker.History().Where(func(op *history.Operation) bool { return op.Has(event) }).Events()
		if len(matching) == 0 {
			return false, errIfEnded(worker, "before its "+event)
		}
		last := matching[len(matching)-1]
		connection, unused := worker.connection(last, event)
		if connection == nil {
			return false, fmt.Errorf("the connection of its last %s is already closed", event)
		}
		if unused {
			apply(connection)
			return true, nil
		}
		return false, errIfEnded(worker, "with data in flight on the connection of its "+event)
	})
	if err != nil {
		wanted := fault.Address{WorkerID: worker.id(), Event: event, Nth: 1, Phase: history.Reply}
		return Inconclusive{
			Reason:      fmt.Sprintf("%s was not applied to worker %s: %v", action, name, err),
			Hints:       append(describeActualEvents(f.fx.History(), f.fx.system, wanted), worker.LastLines()...),
			WorkerEnded: worker.HasEnded(),
		}
	}
	return nil
}

// errIfEnded returns an error if the worker has ended. The argument when ends the message, as in "before its commit".
func errIfEnded(worker *Worker, when string) error {
	if !worker.HasEnded() {
		return nil
	}
	return fmt.Errorf("it ended by itself (%s) %s", worker.Ending(), when)
}

// connection returns the connection that carried an event, or nil if that connection is closed. A fake finds it by the
// event's name, and a proxy by e.Session. The result unused is true if nothing is in flight on the connection.
func (w *Worker) connection(e history.Event, name string) (conn fault.Connection, unused bool) {
	for _, server := range w.services {
		if conn, unused = server.Connection(name); conn != nil {
			return conn, unused
		}
	}
	for _, listener := range w.listeners {
		if conn, unused = listener.Connection(e.Session); conn != nil {
			return conn, unused
		}
	}
	return w.proxy.Connection(e.Session)
}
