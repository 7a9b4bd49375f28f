package harness

import (
	"slices"

	"lostreply/harness/check"
	"lostreply/harness/report"
)

// causesFirst puts calls that a service refused before the first entry that did not pass, because a refused
// call is a likely cause of that entry.
func causesFirst(entries, calls []report.Entry) []report.Entry {
	first := slices.IndexFunc(entries, didNotPass)
	if first < 0 {
		return append(entries, calls...)
	}
	return slices.Insert(entries, first, calls...)
}

// didNotPass reports whether an entry keeps its scenario from passing.
func didNotPass(e report.Entry) bool {
	return e.Kind == report.Inconclusive || e.Kind == report.Check && e.Line.Verdict != check.Pass
}
