package try

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/fault"
	"lostreply/harness/report/story"
	"lostreply/harness/scenario"
)

// point is an event at which a fault can hurt: a call with an effect, or a write.
type point struct {
	worker        string
	event         string // as a scenario names it: "stripe.pay", "commit" or "update orders"
	label         string // for display: POST /v1/payment_intents
	nth           int    // of the worker's events with this name, from 1
	isCall        bool   // a call to a service; otherwise a write
	server        string // the target of a write, such as Redis; empty for PostgreSQL
	inTransaction bool   // inside a transaction, which a fault rolls back
}

// maxPointsPerEvent limits the points for each event name: more would show nothing new.
const maxPointsPerEvent = 2

// points returns the points of a run in order, except at heartbeats.
func (r *observation) points(heartbeats map[string]bool) []point {
	var points []point
	counts := map[string]int{}
	requests := map[string]fault.Event{} // the last request, by worker and label
	for _, e := range r.result.History {
		key := workerAndLabel(e)
		if e.Phase == fault.Request {
			requests[key] = e
			continue
		}
		if e.Incarnation != 1 || e.Idle || e.FailedOrAwaitsSync() || e.Kind == fault.Exit || e.Kind == fault.PeerCall {
			continue
		}
		p := point{
			worker: e.Worker, event: nameOfEvent(e), label: e.Label,
			isCall: e.Kind == fault.Call, server: e.Server, inTransaction: e.InTransaction,
		}
		if len(e.Names) > 0 {
			p.nth = e.Nth.Of(p.event)
		} else {
			counts[e.Worker+" "+p.event]++
			p.nth = counts[e.Worker+" "+p.event]
		}
		harmful := p.event == fault.CommitName || p.isCall && !story.Reads(e.Label) ||
			!p.isCall && mayWriteData(requests[key])
		if harmful && !heartbeats[key] && p.nth <= maxPointsPerEvent {
			points = append(points, p)
		}
	}
	return points
}

// nameOfEvent is the name of an event in a scenario.
func nameOfEvent(e fault.Event) string {
	if len(e.Names) > 0 {
		return e.Names[0]
	}
	return mainStatement(e.Label)
}

// mainStatement picks one label from a batch of statements: the first with more than one word.
func mainStatement(label string) string {
	statements := strings.Split(label, "; ")
	for _, each := range statements {
		if strings.Contains(each, " ") {
			return each
		}
	}
	return statements[0]
}

// sessionStatement matches statements that change only their own connection.
var sessionStatement = regexp.MustCompile(`^(set|reset|show|discard|deallocate|listen|unlisten)( [^;]*)?$`)

// mayWriteData reports whether a request to a server may change data. A SELECT that locks rows does not count.
func mayWriteData(query fault.Event) bool {
	if query.Server == "" && sessionStatement.MatchString(query.Label) {
		return false
	}
	return query.Access == fault.Unknown || query.Access == fault.Changes && !strings.HasPrefix(query.Label, "select ")
}

// plannedFault is a type of fault at one point.
type plannedFault struct {
	point
	faultType
}

// eventsAfter returns the events of the worker's first incarnation after the fault, except idle and failed ones. It
// also omits the session that got the fault: its other events come before the fault in some runs, and after in others.
func (f plannedFault) eventsAfter(history []fault.Event) []fault.Event {
	events := slices.DeleteFunc(slices.Clone(history), func(e fault.Event) bool {
		return e.Worker != f.worker || e.Incarnation != 1 || e.Idle || e.FailedOrAwaitsSync()
	})
	count := 0
	for i, e := range events {
		if e.Phase == f.phase && nameOfEvent(e) == f.event {
			count++
		}
		if count == f.nth {
			return slices.DeleteFunc(events[i+1:], func(next fault.Event) bool {
				return next.Session != 0 && next.Session == e.Session
			})
		}
	}
	return nil
}

// isRepeatedNext reports whether the same request came again right after the fault. If so, a client library retried it
// without the worker's knowledge. The SMTP commands that lead up to a mail, such as EHLO, are skipped.
func (f plannedFault) isRepeatedNext(history []fault.Event) bool {
	for _, e := range f.eventsAfter(history) {
		if !story.Reads(e.Label) || !strings.HasPrefix(nameOfEvent(e), scenario.MailName+".") {
			return nameOfEvent(e) == f.event && e.Phase == fault.Request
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

// schemaStatement matches statements that make tables. A program that starts with an empty database sends hundreds.
var schemaStatement = regexp.MustCompile(`^(create|alter|drop|comment|grant|revoke|do|set) ?`)

// redundancy is higher for a fault that is unlikely to show anything new. Such faults are tried later.
func (f plannedFault) redundancy() int {
	switch {
	case !f.isCall && schemaStatement.MatchString(f.event):
		return 2
	case f.nth > 1:
		return 1
	}
	return 0
}
