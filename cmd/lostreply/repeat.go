package main

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
)

// repeats compares the runs of a scenario that runs several times. All must have the same verdict for each check, and
// the same named events. If a check accepts different values, that is only a note.
type repeats struct {
	times int
	show  func(report.Result)

	seen                int
	took                time.Duration   // by all runs together
	distinct            []report.Result // one run for each combination of outcome and history
	outcomes, histories map[string]bool
	judged              []string // the checks of the first run
	others              []string // checks of other runs that have the same verdict with another value
}

// repeatEach repeats each scenario. The repeats follow each other.
func repeatEach(scenarios []*scenario.Scenario, times int) []*scenario.Scenario {
	var all []*scenario.Scenario
	for _, each := range scenarios {
		for range times {
			all = append(all, each)
		}
	}
	return all
}

// take adds a run. It must get all runs of a scenario in a row.
func (r *repeats) take(one report.Result) {
	if r.times <= 1 {
		r.show(one)
		return
	}
	if r.seen == 0 {
		r.distinct, r.took, r.judged, r.others = nil, 0, nil, nil
		r.outcomes, r.histories = map[string]bool{}, map[string]bool{}
	}
	r.seen++
	r.took += one.Duration
	judged, history := split(report.Evidence(one))
	outcome := verdicts(one)
	switch {
	case !r.outcomes[outcome] || !r.histories[history]:
		r.distinct = append(r.distinct, one)
		if r.judged == nil {
			r.judged = judged
		}
	case outcome == verdicts(r.distinct[0]):
		r.noteValues(judged)
	}
	r.outcomes[outcome], r.histories[history] = true, true
	if r.seen == r.times {
		r.conclude()
	}
}

// conclude shows one run for each different result, and adds a check that there is only one.
func (r *repeats) conclude() {
	if r.seen == 0 {
		return
	}
	first := r.distinct[0]
	first.Attempts, first.Duration = r.seen, r.took
	if first.Skipped == "" {
		first.Entries = append(append([]report.Entry{}, first.Entries...), r.judgement(first)...)
	}
	r.show(first)
	for _, other := range r.distinct[1:] {
		r.show(other)
	}
	r.seen = 0
}

// judgement is the check that all runs were the same, with notes.
func (r *repeats) judgement(first report.Result) []report.Entry {
	tally := func(runs, outcomes, histories int) string {
		return fmt.Sprintf("repeat=%d outcomes=%d histories=%d", runs, outcomes, histories)
	}
	line := check.Line{
		Verdict: check.Pass, Name: "every run the same", Expected: tally(r.times, 1, 1),
		Actual: tally(r.seen, len(r.outcomes), len(r.histories)),
	}
	if line.Expected != line.Actual {
		line.Verdict = check.Fail
		for _, other := range r.distinct[1:] {
			line.Difference = append(line.Difference,
				report.Difference(report.Evidence(first), report.Evidence(other))...)
		}
	}
	_, history := split(report.Evidence(first))
	sum := sha256.Sum256([]byte(history))
	entries := []report.Entry{{Kind: report.Note, Text: "history " + hex.EncodeToString(sum[:6])}}
	for _, other := range r.others {
		entries = append(entries, report.Entry{Kind: report.Note, Text: "in another run: " + other})
	}
	return append(entries,
		report.Entry{Kind: report.Check, Line: line, At: first.File, After: len(first.History)})
}

// othersShown is how many notes about other values are shown.
const othersShown = 5

// noteValues keeps the lines of a run that differ from those of the first.
func (r *repeats) noteValues(judged []string) {
	for _, change := range check.Changes(r.judged, judged) {
		line, other := strings.CutPrefix(change, "+ ")
		if line = strings.TrimSpace(line); other && len(r.others) < othersShown && !slices.Contains(r.others, line) {
			r.others = append(r.others, line)
		}
	}
}

// verdicts returns the verdict of each check, and the verdict of the run.
func verdicts(of report.Result) string {
	var text strings.Builder
	for _, entry := range of.Entries {
		switch entry.Kind {
		case report.Check:
			fmt.Fprintln(&text, entry.Line.Word(), entry.Line.Name)
		case report.Trouble:
			fmt.Fprintln(&text, check.Inconclusive)
		}
	}
	fmt.Fprintln(&text, of.Verdict)
	return text.String()
}

// split separates the events in an evidence file from everything else.
func split(evidence []byte) (judged []string, history string) {
	var events strings.Builder
	for _, line := range strings.SplitAfter(string(evidence), "\n") {
		word := strings.TrimSpace(line)
		if strings.HasPrefix(word, "events ") || strings.HasPrefix(word, "held ") {
			events.WriteString(line)
		} else {
			judged = append(judged, word)
		}
	}
	return judged, events.String()
}
