package postgres

import (
	"strings"

	"lostreply/harness/proxy/postgres/sqltext"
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
	if label != "" && !strings.EqualFold(label, statement.Label) && !strings.EqualFold(label, statement.Command) {
		return false
	}
	return e.Contains == "" ||
		strings.Contains(strings.ToLower(collapseSpace(statement.Text)), strings.ToLower(collapseSpace(e.Contains)))
}

// collapseSpace replaces all white space by single spaces.
func collapseSpace(text string) string { return strings.Join(strings.Fields(text), " ") }
