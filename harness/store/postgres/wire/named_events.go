package wire

import (
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/store/postgres/sqltext"
)

// Statement is an SQL statement of a worker.
type Statement = sqltext.Statement

// NamedEvent is an entry of `events` in a system.yaml. A statement is this event if it meets every condition that is
// not empty. If all are empty, no statement is.
type NamedEvent struct {
	Name string
	// Contains is a part of the statement's text. White space, and upper and lower case, make no difference: users can't
	// see how a library writes its SQL.
	Contains string
	// Label is the Statement's label or its command. Upper and lower case make no difference.
	Label string
	// Params are the values that $1, $2, ... must have, by their numbers. They can be text, decimal integers, and UUIDs
	// in any spelling.
	Params map[int]string
}

// fits reports whether a statement meets the event's conditions, apart from Params.
func (e NamedEvent) fits(statement Statement) bool {
	if e.Contains == "" && e.Label == "" && len(e.Params) == 0 {
		return false
	}
	label := collapseSpace(e.Label)
	if label != "" && !strings.EqualFold(label, statement.Label()) && !strings.EqualFold(label, statement.Command) {
		return false
	}
	return e.Contains == "" ||
		strings.Contains(strings.ToLower(collapseSpace(statement.Text)), strings.ToLower(collapseSpace(e.Contains)))
}

func collapseSpace(text string) string { return strings.Join(strings.Fields(text), " ") }

// namesWith returns the named events that a batch matches with these parameters.
func (t *roundTrips) namesWith(b *batch, params []value) []string {
	var names []string
	for _, stmt := range b.statements {
		for _, match := range stmt.matches {
			outcome, number := match.compare(params)
			switch outcome {
			case equals:
				names = append(names, match.Name)
			case inconclusive:
				t.addInconclusive(match.Name, fmt.Sprintf("the type of parameter $%d of %q can't be "+
					"compared (only text, integer and uuid can)", number, stmt.Label()))
			}
		}
	}
	return names
}

func (t *roundTrips) addInconclusive(event, reason string) {
	t.inconclusive = append(t.inconclusive, InconclusiveEvent{Event: event, Reason: reason})
}

// markParamsInconclusive is for a Query. It has no parameters to compare: the driver wrote their values into the text.
func (t *roundTrips) markParamsInconclusive(b *batch) {
	for _, stmt := range b.statements {
		for _, match := range stmt.matches {
			if len(match.Params) > 0 {
				t.addInconclusive(match.Name, fmt.Sprintf("it names parameters, but this driver writes their "+
					"values into the statement (%s): use contains, and include the value", stmt.Label()))
			}
		}
	}
}

// InconclusiveEvent is a named event that may have happened: a statement's parameters could not be compared.
type InconclusiveEvent struct {
	Event  string
	Reason string
}

// String is the event with the reason.
func (e InconclusiveEvent) String() string {
	return fmt.Sprintf("can't tell whether event %s happened: %s", e.Event, e.Reason)
}

// InconclusiveEvents returns the named events that may have happened. A breakpoint on one of them may have missed it,
// or held the wrong one.
func (l *Listener) InconclusiveEvents() []InconclusiveEvent {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return slices.Clone(l.inconclusive)
}

func (l *Listener) addInconclusive(all []InconclusiveEvent) {
	if len(all) == 0 {
		return
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for _, event := range all {
		if !slices.Contains(l.inconclusive, event) {
			l.inconclusive = append(l.inconclusive, event)
		}
	}
}
