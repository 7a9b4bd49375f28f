package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/check"
)

// faultTable shows the faults of a search, with a row for each injection point and a column for each kind.
type faultTable struct {
	Kinds  []string
	Rows   []faultRow
	Legend []faultMark
}

type faultRow struct {
	Point string
	Cells [][]faultMark
}

// faultMark stands for the faults in a cell that have the same symbol and the same failure.
type faultMark struct {
	symbol
	// Link is the ID of the failure on the page, if there is one.
	Link   string
	Faults []string
}

// symbol shows an outcome by its shape as well as by its colour.
type symbol struct{ Sign, Class, Word string }

func symbolOf(outcome FaultOutcome, search check.Verdict) symbol {
	switch outcome {
	case FaultPassed:
		return symbol{"✓", "pass", "passed"}
	case FaultFailed:
		if search == check.Pass {
			return symbol{"E", "known", "failed as expected"}
		}
		return symbol{"✗", "fail", "failed"}
	case FaultKnown:
		return symbol{"K", "known", "known"}
	case FaultInconclusive:
		return symbol{"?", "inconclusive", "inconclusive"}
	case FaultImpossible:
		return symbol{"–", "untested", "impossible"}
	}
	return symbol{"○", "untested", "untested"}
}

// tableOf returns the table of a search, whose marks link to the given failures.
func tableOf(r Result, failures []*htmlFailure) *faultTable {
	links := map[string]string{}
	for _, failure := range failures {
		if failure.Cause != nil {
			for _, id := range failure.Cause.IDs {
				links[id] = cmp.Or(links[id], failure.ID)
			}
		}
	}
	table, faults := &faultTable{}, slices.Concat(r.Search.Faults, r.Search.LeftOut)
	for _, kind := range tally(faults, func(f SearchedFault) []string { return []string{f.Kind} }) {
		table.Kinds = append(table.Kinds, kind.key)
	}
	for _, f := range faults {
		at := slices.IndexFunc(table.Rows, func(row faultRow) bool { return row.Point == f.Site })
		if at < 0 {
			at, table.Rows = len(table.Rows), append(table.Rows, faultRow{f.Site, make([][]faultMark, len(table.Kinds))})
		}
		text := strings.TrimSpace(fmt.Sprintf("%s (fault %s): %s %s", f.Text, f.ID, f.Outcome, f.Why))
		cell, its := &table.Rows[at].Cells[slices.Index(table.Kinds, f.Kind)], symbolOf(f.Outcome, r.Verdict)
		*cell, table.Legend = withFault(*cell, its, links[f.ID], text), withFault(table.Legend, its, "", text)
	}
	return table
}

// withFault adds a fault to the mark that has its symbol and its link.
func withFault(marks []faultMark, its symbol, link, text string) []faultMark {
	at := slices.IndexFunc(marks, func(m faultMark) bool { return m.symbol == its && m.Link == link })
	if at < 0 {
		at, marks = len(marks), append(marks, faultMark{symbol: its, Link: link})
	}
	marks[at].Faults = append(marks[at].Faults, text)
	return marks
}

// gapsOf says what a scenario has not tested.
func gapsOf(r Result) (gaps []string) {
	switch {
	case r.Skipped != "":
		return []string{"skipped: " + r.Skipped}
	case r.Search == nil:
		return nil
	case !r.HasSearched():
		return []string{"no fault was injected"}
	case r.Search.IsQuick:
		gaps = append(gaps, r.Search.Size())
	}
	for _, each := range tally(slices.Concat(r.Search.Faults, r.Search.LeftOut), whyUntested) {
		gaps = append(gaps, fmt.Sprint(each.all, " ", each.key))
	}
	for _, text := range r.Search.Omitted {
		gaps = append(gaps, "omitted: "+text)
	}
	return gaps
}

func whyUntested(f SearchedFault) []string {
	switch f.Outcome {
	case FaultLeftOut:
		return []string{string(f.Outcome) + " " + f.Why}
	case FaultNotRun, FaultNotInjected, FaultImpossible:
		return []string{string(f.Outcome)}
	}
	return nil
}
