package yaml

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Position is a place in a file. Lines and columns count from 1.
type Position struct {
	File   string
	Line   int
	Column int
}

// StartOf is the position for a problem of a whole file.
func StartOf(file string) Position { return Position{File: file, Line: 1, Column: 1} }

// String is the position as file:line:column.
func (p Position) String() string { return fmt.Sprintf("%s:%d:%d", p.File, p.Line, p.Column) }

// Problem is a mistake in a file.
type Problem struct {
	At      Position
	Message string
}

// String is the problem as file:line:column: message.
func (p Problem) String() string { return fmt.Sprintf("%s: %s", p.At, p.Message) }

// Problems are all mistakes that were found. To return them as an error, call Err: an empty Problems is not a
// nil error.
type Problems []Problem

// Error lists the problems, sorted, one per line.
func (p Problems) Error() string {
	lines := make([]string, 0, len(p))
	for _, problem := range p.Sorted() {
		lines = append(lines, problem.String())
	}
	return strings.Join(lines, "\n")
}

// Err is the problems as an error. It is nil if there are none.
func (p Problems) Err() error {
	if len(p) == 0 {
		return nil
	}
	return p
}

// Sorted sorts the problems by file, line, column and message, and removes duplicates.
func (p Problems) Sorted() Problems {
	sorted := slices.Clone(p)
	slices.SortFunc(sorted, func(a, b Problem) int {
		return cmp.Or(
			cmp.Compare(a.At.File, b.At.File),
			cmp.Compare(a.At.Line, b.At.Line),
			cmp.Compare(a.At.Column, b.At.Column),
			cmp.Compare(a.Message, b.Message),
		)
	})
	return slices.Compact(sorted)
}
