package history

import (
	"slices"
	"strings"
)

// Invariant is the result of one of the user's invariants at the end of a run.
type Invariant struct {
	Name string `json:"name"`
	// Definition is a checksum. A result says nothing about an invariant that was edited since.
	Definition string `json:"definition"`
	// Problem says why it could not be evaluated; empty if it was.
	Problem string `json:"problem,omitempty"`
	// Violations is 0 if it holds. Otherwise it is the number of rows, and at least 1. Rows shows the first few.
	Violations int      `json:"violations,omitempty"`
	Rows       []string `json:"rows,omitempty"`
	// Recovered is true if it holds now, but failed an earlier check in the same run.
	Recovered bool `json:"recovered,omitempty"`
	// Place is the store or service that it reads; empty for a file. Identifiers are the words of its query, in lower
	// case. Without any, it reads the whole place.
	Place       string   `json:"place,omitempty"`
	Identifiers []string `json:"identifiers,omitempty"`
}

// Mentions reports whether the invariant's query has a word of a name, such as that of a table or a key.
func (i Invariant) Mentions(name string) bool {
	return len(i.Identifiers) == 0 || slices.ContainsFunc(NamesIn(strings.ToLower(name)), func(word string) bool {
		return slices.Contains(i.Identifiers, word)
	})
}

// Invariant returns the result of the invariant with a name. It has a Problem if the run did not evaluate it.
func (h History) Invariant(name string) Invariant {
	for _, each := range h.Invariants {
		if each.Name == name {
			return each
		}
	}
	return Invariant{Name: name, Problem: "the run ended before the invariant was evaluated"}
}
