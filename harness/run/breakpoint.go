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

// AwaitBreakpoint waits until a breakpoint holds its event, and returns that event. In a race, the first worker to
// arrive takes the name in breakpoint.Address. The error is Inconclusive if the workers or the context end first.
func (fx *Fixture) AwaitBreakpoint(ctx context.Context, breakpoint *scenario.Breakpoint) (history.Event, error) {
	armed, wanted := fx.breakpoints[breakpoint], append([]fault.Address{breakpoint.Address}, breakpoint.Rivals...)
	workers := make([]*Worker, len(wanted))
	for i, address := range wanted {
		var err error
		if workers[i], err = fx.Worker(address.Worker); err != nil {
			return history.Event{}, err
		}
		ended := workers[i].ended
		if address.Event == history.ExitName {
			ended = nil // the breakpoint is for the worker's end
		}
		select {
		case <-armed.Reached():
		case <-armed.Missed():
		case <-ended:
		case <-ctx.Done():
		}
	}
	select {
	case <-armed.Reached():
		if len(breakpoint.Rivals) > 0 {
			fx.swapNames(armed.Event(), breakpoint.Address)
		}
		return armed.Event(), nil
	default:
	}
	var reasons, hints []string
	for i, address := range wanted {
		reasons = slices.Concat(reasons,
			workers[i].doubts(func(event string) bool { return event == address.Event }),
			whyNotReached(ctx, address, armed, workers[i]))
		hints = slices.Concat(hints, workers[i].bypassedProxy(), workers[i].describeUnparsedConnections(),
			describeActualEvents(fx.History(), fx.system, address), workers[i].LastLines())
	}
	return history.Event{}, Inconclusive{
		Reason: fmt.Sprintf("breakpoint not reached: %s; %s", breakpoint.Address, strings.Join(reasons, "; ")),
		Hints:  hints, WorkerEnded: slices.ContainsFunc(workers, (*Worker).HasEnded),
	}
}

// describeUnparsedConnections has a line for each reason why the proxy passed traffic on without events, such as
// encryption.
func (w *Worker) describeUnparsedConnections() (lines []string) {
	for _, why := range w.problems().Unparsed {
		lines = append(lines, fmt.Sprintf("a connection of worker %s has no events: %v", w.Name, why))
	}
	return slices.Compact(lines)
}

// swapNames gives the winner of a race, e.Worker, the name address.Worker. The worker that had this name gets the
// winner's old name. So later steps can refer to the winner, whichever worker it was.
func (fx *Fixture) swapNames(e history.Event, address fault.Address) {
	fx.mutex.Lock()
	defer fx.mutex.Unlock()
	winner, other := fx.current[e.Worker], fx.current[address.Worker]
	if winner == other {
		return
	}
	fx.gate.SwapNames(e.WorkerID, address.WorkerID)
	winner.Name, other.Name = other.Name, winner.Name
	winner.Incarnation, other.Incarnation = other.Incarnation, winner.Incarnation
	for _, worker := range []*Worker{winner, other} {
		fx.current[worker.Name] = worker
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

func whyNotReached(ctx context.Context, wanted fault.Address, breakpoint *fault.Breakpoint, worker *Worker) []string {
	if isClosed(breakpoint.Missed()) {
		return []string{"another breakpoint held this event under a different name: keep one of the two"}
	}
	why := fmt.Sprintf("worker %s is still running; %v", worker.Name, context.Cause(ctx))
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
func (fx *Fixture) Apply(ctx context.Context, breakpoint *scenario.Breakpoint, injected fault.Action) error {
	if injected.Times > 1 {
		fx.repeatedFaults = append(fx.repeatedFaults, repeatedFault{breakpoint, injected})
	}
	if err := fx.gate.Resolve(fx.breakpoints[breakpoint], injected); err != nil {
		return Inconclusive{Reason: fmt.Sprintf("%s %s: %v", injected.Name, breakpoint.Address, err)}
	}
	err := fx.awaitApplied(ctx, fx.breakpoints[breakpoint], injected.Name)
	// A failed release is fine if the scenario crashes a server: the crash may have ended the held query.
	if err != nil && !(injected.Name == fault.Release().Name && fx.scenario.CrashesAnyStore()) {
		return err
	}
	for _, worker := range fx.Workers() {
		if worker.id() != breakpoint.Address.WorkerID {
			continue
		}
		if injected.Name != fault.Release().Name {
			worker.noteFault(fx.breakpoints[breakpoint].Event())
		}
		if worker.HasEnded() {
			return worker.finishCalls(ctx)
		}
	}
	return nil
}

// noteFault notes that a fault was applied to an event of the worker, which may now try again.
func (w *Worker) noteFault(e history.Event) {
	w.faults = append(w.faults, appliedFault{e.Label(), w.fixture.Recorded()})
}

// appliedFault has the label of an operation that got a fault, and how many events the history had then.
type appliedFault struct {
	label string
	after int
}

// repeatedFault is a fault for several events in a row.
type repeatedFault struct {
	breakpoint *scenario.Breakpoint
	fault      fault.Action
}

// unfinishedRepeats returns a reason for each fault that was applied to fewer events than its step says.
func (fx *Fixture) unfinishedRepeats() []Inconclusive {
	var reasons []Inconclusive
	for _, each := range fx.repeatedFaults {
		if next, pending := fx.gate.PendingRepeat(fx.breakpoints[each.breakpoint]); pending {
			reasons = append(reasons, Inconclusive{At: each.breakpoint.At, Reason: fmt.Sprintf(
				"%s was set for %d events in a row, but was not applied to %s: that event never "+
					"followed, or another step held it", each.fault.Name, each.fault.Times, next)})
		}
	}
	return reasons
}

// awaitApplied waits until a step's action on a held event has taken effect.
func (fx *Fixture) awaitApplied(ctx context.Context, breakpoint *fault.Breakpoint, action string) error {
	var err error
	select {
	case <-breakpoint.Done():
		err = breakpoint.Failure()
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	if err != nil {
		return Inconclusive{Reason: fmt.Sprintf("%s was not applied to %s: %v",
			action, fx.gate.WithCurrentName(breakpoint.Event()).Detailed(), err)}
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
