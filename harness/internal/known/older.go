package known

import (
	"regexp"
	"slices"
	"strings"
)

// This file migrates the faults of older files, which have a kind and a description in place of the row:
//
//	killed: web, at commit of orders: crash right after the commit, with the sides swapped
//	crash-after-commit: web, at commit of orders; swapped

// olderRow is one way in which an older file refers to a row of the fault table.
type olderRow struct {
	kinds       string // each name that the row's kind has had
	description string
	row         string
	// point is set for a fault of the whole job, for which the older form has only the description.
	point string
	// isAt tells apart the rows that share a description. It is nil for the others.
	isAt func(Fault) bool
}

var (
	// callVerb matches the beginning of "POST /send" or "DATA ann@example.com". The verbs of queries are in lower case.
	callVerb    = regexp.MustCompile(`^[A-Z]+( |$)`)
	olderNumber = regexp.MustCompile(`^(.*) \((\d+)\)$`)
	// olderVariation matches all that may follow a description.
	olderVariation = regexp.MustCompile(
		`^(, on a second instance)?(?:, just before the timer at ([^,]+)|(, with the sides swapped))?(?:, after (.+))?$`)
)

func isCall(f Fault) bool      { return callVerb.MatchString(f.Place) }
func isQuery(f Fault) bool     { return !isCall(f) }
func isOperation(f Fault) bool { return f.Program != "" }
func isInput(f Fault) bool     { return !isOperation(f) }

// migrated returns the present name of a fault in the older form, and any other name unchanged. The older form lacks the
// service of a call, which only a plan can add.
func migrated(name string) string {
	kind, text, _ := strings.Cut(name, ": ")
	number := ""
	if match := olderNumber.FindStringSubmatch(text); match != nil {
		text, number = match[1], "; "+match[2]
	}
	for _, row := range olderRows {
		if !slices.Contains(strings.Fields(row.kinds), kind) {
			continue
		}
		if fault, fits := row.read(text); fits {
			return fault.String() + number
		}
	}
	return name
}

// read returns the fault that a text without its kind and its number describes, or false if that is not of this row.
func (r olderRow) read(text string) (Fault, bool) {
	point := r.point
	if point == "" {
		point, text, _ = strings.Cut(text, ": ")
	}
	fault := ParseFault(r.row + ": " + point)
	rest, hasDescription := strings.CutPrefix(text, r.description)
	match := olderVariation.FindStringSubmatch(rest)
	if !hasDescription || match == nil || r.isAt != nil && !r.isAt(fault) {
		return Fault{}, false
	}
	secondInstance, timer, swapped, after := match[1], match[2], match[3], match[4]
	if secondInstance != "" {
		fault.Row += "-at-second-server"
	}
	if timer != "" {
		fault.Variation = "; timer at " + timer
	} else if swapped != "" {
		fault.Variation = "; swapped"
	}
	if after == "" {
		return fault, true
	}
	for _, row := range olderRows { // the earlier fault has no kind
		if first, fits := row.read(after); fits {
			fault.Variation += "; after " + first.String()
			return fault, true
		}
	}
	return Fault{}, false
}
