package try

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"lostreply/harness/history"
)

// point is an event at which a fault can hurt: a call with an effect, or a write.
type point struct {
	worker        string
	event         string // as a scenario names it: "stripe.pay", "commit" or "update orders"
	label         string // for display: POST /v1/payment_intents
	nth           int    // of the worker's events with this name, from 1
	isCall        bool   // a call to a service; otherwise a write
	verb          string
	server        string // the other side, such as Redis
	transactional bool   // see history.Operation
	inTransaction bool   // inside a transaction, which a fault rolls back
}

// changesAtOnce reports whether the point is a write that needs no COMMIT.
func (p point) changesAtOnce() bool { return !p.isCall && !p.transactional }

// maxPointsPerEvent limits the points for each event name: more would show nothing new.
const maxPointsPerEvent = 2

// points returns the points of a run in order, except at heartbeats.
func (r *observation) points(heartbeats map[string]bool) []point {
	var points []point
	counts := map[string]int{}
	for _, e := range r.result.History.Replies() {
		if e.Incarnation != 1 || e.Idle || e.FailedOrAwaitsSync() || e.Kind == history.Exit || e.Kind == history.PeerCall {
			continue
		}
		p := point{
			worker: e.Worker, event: nameOfEvent(e), label: e.Label(), verb: mainCommand(e.Operation).Verb,
			isCall: e.Kind == history.ServiceCall, server: e.Server, transactional: e.Transactional,
			inTransaction: e.InTransaction,
		}
		if len(e.Names) > 0 {
			p.nth = e.Nth(p.event)
		} else {
			counts[e.Worker+" "+p.event]++
			p.nth = counts[e.Worker+" "+p.event]
		}
		harmful := p.event == history.CommitName || e.MayChange()
		if harmful && !heartbeats[workerAndLabel(e.Operation)] && p.nth <= maxPointsPerEvent {
			points = append(points, p)
		}
	}
	return points
}

// nameOfEvent is the name of an event in a scenario.
func nameOfEvent(e history.Event) string {
	if len(e.Names) > 0 {
		return e.Names[0]
	}
	return mainCommand(e.Operation).Label()
}

// mainCommand picks one statement from a batch: the first with an object.
func mainCommand(op *history.Operation) history.Command {
	commands := op.Commands()
	return commands[max(0, slices.IndexFunc(commands, func(c history.Command) bool { return c.Object != "" }))]
}

// plannedFault is a type of fault at one point.
type plannedFault struct {
	point
	faultType
}

// eventsAfter returns the events of the worker's first incarnation after the fault, except idle and failed ones. It
// also omits the session that got the fault: its other events come before the fault in some runs, and after in others.
func (f plannedFault) eventsAfter(all []history.Event) []history.Event {
	events := slices.DeleteFunc(slices.Clone(all), func(e history.Event) bool {
		return e.Worker != f.worker || e.Incarnation != 1 || e.Idle || e.FailedOrAwaitsSync()
	})
	count := 0
	for i, e := range events {
		if e.Phase == f.phase && nameOfEvent(e) == f.event {
			count++
		}
		if count == f.nth {
			return slices.DeleteFunc(events[i+1:], func(next history.Event) bool {
				return next.Session != 0 && next.Session == e.Session
			})
		}
	}
	return nil
}

// isRepeatedNext reports whether the same request came again right after the fault. If so, a client library retried it
// without the worker's knowledge. The SMTP commands that lead up to a mail, such as EHLO, are skipped.
func (f plannedFault) isRepeatedNext(all []history.Event) bool {
	for _, e := range f.eventsAfter(all) {
		if e.Kind != history.ServiceCall || e.Access != history.Configures {
			return nameOfEvent(e) == f.event && e.Phase == history.Request
		}
	}
	return false
}

func (f plannedFault) rank() int {
	if f.isCall {
		return f.callRank
	}
	return f.writeRank
}

// String returns a text such as "worker, at POST /charges: is killed before the reply arrives".
func (f plannedFault) String() string {
	where := f.worker
	if f.event != "" {
		where += ", at " + f.event
	}
	if f.isCall {
		where = f.worker + ", at " + f.label
	}
	if f.nth > 1 {
		where += fmt.Sprintf(" (occurrence %d)", f.nth)
	}
	return where + ": " + f.faultText()
}

// planFaults returns the faults to try at each point, the most harmful first. Within a transaction, only a second
// worker is tried: any other fault just rolls it back.
func planFaults(points []point) []plannedFault {
	var all []plannedFault
	for _, each := range points {
		for _, faultType := range faultTypes() {
			if !each.inTransaction || faultType.twoWorkers {
				all = append(all, plannedFault{each, faultType})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b plannedFault) int {
		return cmp.Or(cmp.Compare(a.redundancy(), b.redundancy()), cmp.Compare(a.rank(), b.rank()))
	})
	return all
}

// schemaVerb matches the verbs that make tables. A program that starts with an empty database sends hundreds.
var schemaVerb = regexp.MustCompile(`^(create|alter|drop|comment|grant|revoke|do|set)`)

// redundancy is higher for a fault that is unlikely to show anything new. Such faults are tried later.
func (f plannedFault) redundancy() int {
	switch {
	case !f.isCall && schemaVerb.MatchString(f.verb):
		return 2
	case f.nth > 1:
		return 1
	}
	return 0
}
