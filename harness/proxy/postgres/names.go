package postgres

import (
	"strings"

	"lostreply/harness/proxy/postgres/sqltext"
)

// Statement is an SQL statement of a worker.
type Statement = sqltext.Statement

// Match says that a statement is a named event, if it has these parameters.
type Match struct {
	Name string
	// Params are the values that $1, $2, ... must have, by their numbers. They can be text, decimal integers, and UUIDs
	// in any spelling.
	Params map[int]string
}

// Namer finds the named events that a statement matches, without the built-in `commit`. Several connections call it at
// once.
type Namer interface {
	Matches(statement Statement) []Match
}

// NamedEvent is an entry of `events` in a system.yaml. A statement is this event if it meets every condition that is
// not empty. If all are empty, no statement is.
type NamedEvent struct {
	Name string
	// Contains is a part of the statement's text. White space, and upper and lower case, make no difference: users can't
	// see how a library writes its SQL.
	Contains string
	// Label is the Statement's label or its command. Upper and lower case make no difference.
	Label string
	// Params are as in Match.
	Params map[int]string
}

// Names is a Namer for a list of named events. A statement can be several of them.
type Names []NamedEvent

// Matches returns the named events that the statement matches, in the list's order.
func (n Names) Matches(statement Statement) []Match {
	var matches []Match
	text := strings.ToLower(collapseSpace(statement.Text))
	for _, named := range n {
		if named.Contains == "" && named.Label == "" && len(named.Params) == 0 {
			continue
		}
		if strings.Contains(text, strings.ToLower(collapseSpace(named.Contains))) &&
			(named.Label == "" || strings.EqualFold(collapseSpace(named.Label), statement.Label) ||
				strings.EqualFold(collapseSpace(named.Label), statement.Command)) {
			matches = append(matches, Match{Name: named.Name, Params: named.Params})
		}
	}
	return matches
}

// collapseSpace replaces all white space by single spaces.
func collapseSpace(text string) string { return strings.Join(strings.Fields(text), " ") }
