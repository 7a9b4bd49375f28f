package known

import (
	"regexp"
	"slices"
	"strings"
)

// Fault has the parts of the name by which a file refers to a fault. Users keep these names, so their form must not change:
//
//	ROW: PROGRAM, at PLACE; VARIATION
//	side-during-side: web, at commit of orders.status → paid; swapped
type Fault struct {
	// Row is the ID of a row of the fault table.
	Row string
	// Program is empty for a point that is no single operation, whose Place stands alone, as in "duplicate-webhooks: webhooks".
	Program string
	Place   string
	// Variation tells apart the faults of one row at one point. Each of its parts begins with "; ".
	Variation string
}

// ParseFault is the inverse of [Fault.String].
func ParseFault(name string) (f Fault) {
	f.Row, f.Place, _ = strings.Cut(name, ": ")
	if at := strings.Index(f.Place, "; "); at >= 0 {
		f.Place, f.Variation = f.Place[:at], f.Place[at:]
	}
	if program, place, hasProgram := strings.Cut(f.Place, ", at "); hasProgram {
		f.Program, f.Place = program, place
	}
	return f
}

// String returns the fault as Entry.Fault has it.
func (f Fault) String() string { return f.Row + ": " + f.Point() + f.Variation }

// Point returns the program and the place.
func (f Fault) Point() string {
	if f.Program == "" {
		return f.Place
	}
	return f.Program + ", at " + f.Place
}

// After stands between the name of a run's second fault and that of its first.
const After = "; after "

// Second returns the name without the fault that precedes this one in its run.
func (f Fault) Second() Fault {
	f.Variation, _, _ = strings.Cut(f.Variation, After)
	return f
}

// After returns the fault that precedes this one in its run, or false if it is the only one.
func (f Fault) After() (first Fault, follows bool) {
	_, name, follows := strings.Cut(f.Variation, After)
	return ParseFault(name), follows
}

// Verb returns the first word of the place, such as "commit" or "POST".
func (f Fault) Verb() string {
	verb, _, _ := strings.Cut(f.Place, " ")
	return verb
}

// qualifiers matches the end of a place, which names no data: the value that a column gets, and what tells the point from
// similar ones. A state such as "→ refunds" may well be spelled like a table.
var qualifiers = regexp.MustCompile(
	`( → \S+)?( in \S+)?( at start-up)?( after restart \d+)?( for update| using \S+)?( \(\d+\w\w time\))?( in step \d+(, side \d+)?)?$`)

// IsAtAny reports whether the place names one of some tables, keys or services.
func (f Fault) IsAtAny(data []string) bool {
	words := strings.TrimPrefix(qualifiers.ReplaceAllString(f.Place, ""), f.Verb()) + " "
	return slices.ContainsFunc(data, func(name string) bool {
		return strings.Contains(words, " "+name+" ") || strings.Contains(words, " "+name+".")
	})
}
