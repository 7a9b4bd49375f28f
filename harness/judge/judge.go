// Package judge says what a fault has done to a job. It is a pure function of histories: runs without a fault and one
// run with a fault go in, and every difference comes out. It needs no server.
//
// Experiments decide what counts. Names only break ties, and all of them are in names.go.
//
//   - record.go joins the effects of a run to records: a row, a key or a call, with each state that it went through
//   - norm.go learns from the runs without a fault which records and fields are results of the job
//   - expiry.go finds the results that a program deletes when they are old
//   - calls.go and state.go compare the calls and the stores of a run with that norm, and meters.go the numbers that
//     also move without a job
//   - this file puts their differences together, and jobs.go judges a run with two jobs
//   - requests.go has the rules for a sender without a success, and order.go those for races
package judge

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"lostreply/harness/history"
)

// Kind is what has gone wrong.
type Kind int

// The kinds of differences, the worst first.
const (
	Twice     Kind = iota + 1 // the job has an effect more often than in a clean run, or a number moved twice
	Lost                      // an effect is missing or undone, or the job has failed
	Wrong                     // a value that no clean run gives
	WontStart                 // a program fails at every start
	Stuck                     // the job is in a state that a clean run only passes through
	Note                      // it differs, and does no harm
)

// String returns the kind as a part of a file's name.
func (k Kind) String() string {
	return [...]string{"", "twice", "lost", "wrong", "wont-start", "stuck", "note"}[k]
}

// Shape says more exactly what a difference is, for advice.
type Shape int

// The shapes of differences that have advice of their own.
const (
	Plain     Shape = iota
	Elsewhere       // another service has done it too
	Failed          // the job looks failed
	Midway          // the job is in neither its first nor its last state
	Hangs           // a program that exits in a clean run goes on
	Merged          // two jobs have only one effect
	Carried         // a job has the amount of the one before
	Tally           // a key that counts by one differs
	Refused         // a client was told that its request is refused
	Shared          // two records have a value that each should have for itself
)

// Difference is one way in which a run differs from the norm.
type Difference struct {
	Kind  Kind
	Shape Shape
	// Subject is the group of records, or the program. Field is set if only that differs.
	Subject, Field string
	// Text says it in a few words: "1 order, 2 charges".
	Text string
	// Call is a call of the subject, from the run or else from the clean run. It is nil if the subject is no call.
	Call *history.Operation
	// Money is true if the subject carries an amount.
	Money bool
	// Unsure is true if the verdict may change once it is known how the program ends a job that a service refuses.
	Unsure bool
	// Expectation holds for the norm, and not for the run. Its Group is empty if the subject is a program.
	Expectation Expectation
}

// Headline is the difference in capitals: CHARGED TWICE.
func (d Difference) Headline() string {
	switch {
	case d.Kind == Twice && d.Call != nil && d.Call.Call.Done != "":
		return strings.ToUpper(d.Call.Call.Done) + " TWICE"
	case d.Kind == Twice:
		return "DONE TWICE"
	case d.Kind == WontStart:
		return "WON'T START"
	}
	return strings.ToUpper(d.Kind.String())
}

// Compare orders differences: money first, then calls before columns, then by kind. Notes are last.
func Compare(a, b Difference) int {
	rank := func(d Difference) int {
		isCall := d.Kind != Note && d.Call != nil // a wrong detail in a call may only follow from a row that is doubled
		return slices.Index([]bool{isCall && d.Money, isCall && d.Kind != Wrong, d.Kind != Note, true}, true)
	}
	first := func(is bool) int { return slices.Index([]bool{is, true}, true) }
	return cmp.Or(rank(a)-rank(b), int(a.Kind-b.Kind), first(a.Money)-first(b.Money),
		strings.Count(a.Subject, "[")-strings.Count(b.Subject, "[")) // a whole key says more than a field
}

// hearing is the comparison of one run with the norm.
type hearing struct {
	*Norm
	run      history.History
	all      []*Record            // its records
	got      groups               // those without the background
	refused  groups               // the records of a run in which a service refuses the job; nil if there was none
	refusals history.History      // that run
	faults   []*history.Operation // the operations that were hit, in order
	// reordered means that no work was interrupted. So a value that the clean run only passes through is wrong.
	reordered bool

	undoneBy string // the group of a call that undoes another, such as a refund

	found   []Difference // what is certain
	missing []Difference // effects that are not there; what that means depends on the state of the job
	midway  []Difference // states that a clean run only passes through
	own     []ownState   // states and places that no clean run has
}

// ownState is a state of the job that no clean run has.
type ownState struct {
	Difference
	name      string // the value, the field or the place that may say what it means
	isState   bool   // it replaces the job's last state. Otherwise it was only added, as a log of errors would be
	asRefused bool   // a job that a service refuses ends like this
}

// Judge returns all differences between a run and the norm, the worst first.
//
// The history refused is that of a run in which a service refuses the job for good. It may be empty. It matters only if
// a difference is Unsure without it.
func (n *Norm) Judge(run, refused history.History) []Difference {
	return n.hear(&hearing{run: run, refused: n.results(refused), refusals: refused})
}

func (n *Norm) hear(h *hearing) []Difference {
	h.Norm, h.all, h.got, h.faults = n, n.records(h.run), n.results(h.run), faultsOf(h.run)
	h.compareCalls()
	h.compareReads()
	h.compareStores()
	h.conclude()
	h.comparePrograms()
	slices.SortStableFunc(h.found, Compare)
	seen := map[string]bool{}
	return slices.DeleteFunc(h.found, func(d Difference) bool {
		key := fmt.Sprint(d.Kind, d.Subject, d.Text)
		repeats := seen[key]
		seen[key] = true
		return repeats
	})
}

// faultsOf returns the operations that a fault has hit. That includes one at which a worker was stopped, or kept so long
// that a lease may have expired.
func faultsOf(run history.History) []*history.Operation {
	const long = 30 * time.Second
	return run.Where(func(op *history.Operation) bool {
		return op.Fault != "" || slices.ContainsFunc(run.Steps, func(s history.Step) bool {
			return s.Event != 0 && s.Event == op.Reply.Sequence && (s.Kind == "stop" || s.Time-op.Reply.Time > long)
		})
	}).Operations
}

// hasStep reports whether the run has a step of a kind whose text begins like this.
func hasStep(run history.History, kind, text string) bool {
	return slices.ContainsFunc(run.Steps, func(s history.Step) bool {
		return s.Kind == kind && strings.HasPrefix(s.Text, text)
	})
}

func (h *hearing) add(d Difference) { h.found = append(h.found, d) }

func (h *hearing) note(subject, format string, arguments ...any) {
	h.add(Difference{Kind: Note, Subject: subject, Text: fmt.Sprintf(format, arguments...)})
}

// conclude says what has become of the job.
func (h *hearing) conclude() {
	find := func(match func(ownState) bool) *ownState {
		if at := slices.IndexFunc(h.own, match); at >= 0 {
			return &h.own[at]
		}
		return nil
	}
	state := find(func(o ownState) bool { return o.isState })
	unfinished := state != nil || len(h.missing)+len(h.midway) > 0
	parked := find(func(o ownState) bool { return parkedWords.in(o.name) })
	failed := cmp.Or(
		find(func(o ownState) bool { return o.isState && (o.asRefused || failedWords.in(o.name)) }),
		find(func(o ownState) bool {
			return (len(h.midway) == 0 || deadWords.in(o.name)) && failedWords.in(o.name) && !logWords.ends(o.name) &&
				(unfinished || h.neverHeard())
		}))
	waiting := find(func(o ownState) bool { return unfinished && waitingWords.in(o.name) })
	// After a kill, a broken connection or beside a slow worker, a program can't know whether its call was made.
	// After "too many requests", it can.
	wasLimited := hasStep(h.run, "fail", strconv.Itoa(http.StatusTooManyRequests))
	inDoubt := len(h.callsOf(h.clean)) > 0 && !wasLimited && !h.reordered
	if wasLimited && parked == nil {
		failed = cmp.Or(failed, state)
	}
	switch refused, isRefused := h.refusedButDone(); {
	case isRefused:
		h.add(refused)
	case unfinished && h.senderKnows():
		h.note("", "after some faults the %s is not done, but its sender knows that, so it can try again", h.Noun)
	case parked != nil && unfinished && inDoubt:
		h.note(parked.Subject, "after an outcome that it could not know, the %s is parked: %s", h.Noun, parked.Text)
	case parked != nil && unfinished && wasLimited:
		parked.Kind = Stuck
		h.add(parked.Difference)
	case failed != nil && hasStep(h.run, "outage", "") && h.leftover(true) == nil:
		h.note(failed.Subject, "it gives up during an outage, before anything is done: %s", failed.Text)
	case failed != nil:
		if failed.Field != "" && failed.isState && h.leftover(true) != nil { // to park the job is a fix too
			failed.Expectation = Expectation{Group: failed.Subject, With: State{failed.Field: failed.name}}
		}
		failed.Kind, failed.Shape, failed.Text = Lost, Failed, h.arrived()+", and "+failed.Text
		if failed.Expectation.Group == "" {
			failed.Expectation = Expectation{Group: failed.Subject}
		}
		h.add(failed.Difference)
	case waiting != nil && len(h.midway) == 0:
		waiting.Kind = Stuck
		h.add(waiting.Difference)
	case state != nil && inDoubt && h.canRepeat():
		state.Kind, state.Unsure = Stuck, len(h.refused) == 0
		state.Text += ", and nothing takes it up again"
		h.add(state.Difference)
	case state != nil && inDoubt:
		state.Kind, state.Unsure = Note, len(h.refused) == 0
		state.Text = fmt.Sprintf("after an outcome that it could not know, the %s is parked: %s", h.Noun, state.Text)
		h.add(state.Difference)
	case state != nil:
		h.add(state.Difference)
	case len(h.midway) > 0: // what is missing would follow
		h.found = append(h.found, h.midway...)
		for _, d := range h.missing { // but a client that was told "accepted" relies on the call
			if d.Call != nil && len(h.sendings(h.reference)) > 0 && !slices.ContainsFunc(h.midway, isMidway) {
				h.add(d)
			}
		}
	default:
		h.found = append(h.found, h.missing...)
		for _, each := range h.own {
			if each.Money && !unfinished {
				h.add(each.Difference)
			} else {
				h.note(each.Subject, "only after a fault, %s", each.Text)
			}
		}
	}
}

// isMidway reports whether a record shows that the job was begun, and is not done.
func isMidway(d Difference) bool { return d.Shape == Midway }

func programOf(h history.History, worker string) string {
	for _, each := range h.Workers {
		if each.Worker == worker {
			return each.Program
		}
	}
	return worker
}

// comparePrograms looks for a program that fails at every start, or that no longer exits.
func (h *hearing) comparePrograms() {
	starts := func(of history.History, program string) []history.Worker {
		all := slices.DeleteFunc(slices.Clone(of.Workers), func(w history.Worker) bool { return w.Program != program })
		slices.SortStableFunc(all, func(a, b history.Worker) int { return a.After - b.After })
		return all
	}
	programs := map[string]bool{}
	for _, w := range h.run.Workers {
		if !slices.Contains(h.Senders, w.Program) {
			programs[w.Program] = true
		}
	}
	for _, program := range keysOf(programs) {
		got, clean := starts(h.run, program), starts(h.reference, program)
		last := got[len(got)-1]
		runs := func(w history.Worker) bool { return !w.Crashed() && !w.Succeeded() }
		switch {
		case len(clean) == 0:
		case last.Crashed() && last.Incarnation > 2 && got[len(got)-2].Crashed() &&
			!slices.ContainsFunc(slices.Concat(clean, starts(h.Restart, program)), history.Worker.Crashed):
			h.add(Difference{Kind: WontStart, Subject: last.Worker, Text: "every later start fails with an error"})
		case runs(last) && !slices.ContainsFunc(clean, runs):
			h.add(Difference{Kind: Stuck, Shape: Hangs, Subject: last.Worker,
				Text: fmt.Sprintf("the %s hangs and never exits", last.Worker)})
		}
	}
}

// Expectations returns what a saved scenario checks: the calls, the subject of a finding, and the results in the stores
// that this run has left too. The finding may be the zero value.
func (n *Norm) Expectations(run history.History, finding Difference) []Expectation {
	records, reference := n.records(run), n.whole
	var calls, others []Expectation
	for _, group := range keysOf(n.clean) {
		r := n.clean[group][0]
		e := n.expectationOf(r)
		switch {
		case n.unstable[group] || r.kind == history.FileEffect || group == finding.Expectation.Group || !e.holds(reference):
		case r.call != nil:
			e.OrMore = slices.Contains(n.Unavoidable, group) || len(e.Matching(records)) > e.Count
			calls = append(calls, e)
		case r.kind == history.MessageEffect && e.Count > 0:
			e.OrMore = true
			others = append(others, e)
		case r.kind == history.RowEffect && !n.isLog(n.clean[group]) && e.holds(records) &&
			len(n.once[group]) < len(n.clean[group]):
			if finding.Kind == Lost && finding.Call != nil { // the usual fix adds a state, such as "mailed"
				e.With = State{}
				e.Count = len(e.Matching(reference))
			}
			others = append(others, e)
		}
	}
	if finding.Expectation.Group != "" {
		calls = append([]Expectation{finding.Expectation}, calls...)
	}
	return append(calls, others...)
}

// expectationOf expects as many records like r as the clean run has. It names few values, so that it survives a fix:
// the states that the run gives the record, and the named fields. If the background has records of the same group, it
// names all that tell the two apart.
func (n *Norm) expectationOf(r *Record, named ...string) Expectation {
	e := Expectation{Group: r.Group, With: State{}}
	for _, name := range keysOf(r.Final()) {
		value, full := r.Final()[name], nameOf(r, name)
		tellsApart := n.background.added[r.Group] != nil && !isID(r, name, value)
		if n.isWhole(r, name) && (slices.Contains(named, name) ||
			!bookkeepingWords.in(full) && !counterWords.in(full) && (tellsApart || r.moves(name) > 0 && isWord(value))) {
			e.With[name] = value
		}
	}
	e.Count = len(e.Matching(n.whole))
	return e
}

// counted returns a text such as "2 charges".
func counted(count int, noun string) string {
	switch count {
	case 0:
		return "no " + noun
	case 1:
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", count, noun)
}
