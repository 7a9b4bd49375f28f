// Package picture draws a run as a sequence diagram in SVG. Package story
// decides what is told, and in which words. This package decides only where it is drawn.
//
//	PostgreSQL   worker                   Stripe
//	    |          |-- charges 49.00 EUR --->|     a row, made from a story.Line
//	    |          |   x- - - - - - - - - - -|     another row: the reply is lost
//	  a lane     a lane                   a lane
//
// This file chooses the lanes and the rows. svg.go gives them their positions in pixels, and draws them.
package picture

import (
	"cmp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/report/story"
)

// Picture is the input for a sequence diagram: the events of a run, and the results of its checks.
type Picture struct {
	Title string
	Lines []story.Line
	// Starts gives the order of the workers' lanes; later starts come right after the first. If it is empty,
	// they are in order of appearance.
	Starts []history.WorkerID
	// ComparedWith is the story of another run, such as the one without a fault. Lines that only this run has are
	// highlighted. If ComparedWith is nil, nothing is highlighted.
	ComparedWith []story.Line
	// Failed are the checks that failed, such as "stripe.pay effects: expected 1, was 2". They are drawn in red, below
	// the diagram.
	Failed []string
	// Exposed lists the known bugs that a negative control demonstrated, such as "two jobs for one order". They are
	// drawn like Failed.
	Exposed []string
	// Passed is how many checks passed.
	Passed int
}

// lane is a column (lifeline) of the sequence diagram, for a server, a service or a worker. A restarted worker gets a
// new lane.
type lane struct {
	worker    history.WorkerID // empty for a server or a service
	otherSide string           // the server or service; empty for a worker
}

func workerLane(line story.Line) lane { return lane{worker: line.WorkerID} }

// otherLane returns where a line's arrow ends.
func otherLane(line story.Line) lane { return lane{worker: line.Receiver, otherSide: line.To} }

func (l lane) name() string { return cmp.Or(l.otherSide, l.worker.Worker) }

// lanes returns the lanes that the lines need, from left to right: databases, the workers, and then services and other
// stores.
func lanes(p Picture) []lane {
	var databases, workers, services []lane
	addOnce := func(to *[]lane, one lane) {
		if !slices.Contains(*to, one) {
			*to = append(*to, one)
		}
	}
	for _, line := range p.Lines {
		if line.Worker != "" {
			addOnce(&workers, workerLane(line))
		}
		switch {
		case line.Receiver.Worker != "":
			addOnce(&workers, otherLane(line))
		case line.To == "":
		case line.Database:
			addOnce(&databases, lane{otherSide: line.To})
		default:
			addOnce(&services, lane{otherSide: line.To})
		}
	}
	started := func(l lane) int {
		return slices.Index(p.Starts, history.WorkerID{Worker: l.worker.Worker, Incarnation: 1})
	}
	slices.SortStableFunc(workers, func(a, b lane) int { return started(a) - started(b) })
	return slices.Concat(databases, workers, services)
}

const (
	// contextLines is how many lines stay unfolded on each side of an important line.
	contextLines = 3
	// minFolded is the fewest consecutive lines that are folded.
	minFolded = 20
)

// row is one row of the sequence diagram: a single timeline line, or many uneventful lines collapsed into one (a fold).
type row struct {
	story.Line               // empty in a fold
	folded      []story.Line // empty unless it is a fold
	highlighted bool         // Picture.ComparedWith lacks the line
}

func (r row) isFold() bool { return len(r.folded) > 0 }

// involves reports whether the worker of a lane did something in the row.
func (r row) involves(l lane) bool {
	if r.isFold() {
		return slices.ContainsFunc(r.folded, func(line story.Line) bool { return workerLane(line) == l })
	}
	return workerLane(r.Line) == l
}

// rows returns the rows of a picture, from top to bottom.
func rows(p Picture) []row {
	lines, highlighted := p.Lines, make([]bool, len(p.Lines))
	if p.ComparedWith != nil {
		highlighted = missingFrom(p.ComparedWith, lines)
	}
	keep := make([]bool, len(lines))
	for i, line := range lines {
		if important := line.Fault || line.TimePasses || highlighted[i] || i == 0 || i == len(lines)-1; important {
			for j := max(0, i-contextLines); j < min(len(lines), i+contextLines+1); j++ {
				keep[j] = true
			}
		}
	}
	var all []row
	for i := 0; i < len(lines); i++ {
		end := i
		for end < len(lines) && !keep[end] {
			end++
		}
		if end-i >= minFolded {
			all = append(all, row{folded: lines[i:end]})
			i = end - 1
			continue
		}
		all = append(all, row{Line: lines[i], highlighted: highlighted[i]})
	}
	return all
}

// missingFrom reports, for each element of `lines`, whether `other` lacks it. Repeats count: if `lines` has two equal
// charges and `other` has one, the second charge is missing.
func missingFrom(other, lines []story.Line) []bool {
	unmatched := map[string]int{}
	for _, line := range other {
		unmatched[signature(line)]++
	}
	missing := make([]bool, len(lines))
	for i, line := range lines {
		unmatched[signature(line)]--
		missing[i] = unmatched[signature(line)] < 0
	}
	return missing
}

// signature returns the text by which lines of two runs are compared.
func signature(l story.Line) string {
	// A story shortens a long idempotency key to "…2fde". Such a key is usually random, so it must not count as a
	// change.
	if strings.HasPrefix(l.Key, "…") {
		l.Key = "…"
	}
	return l.Who() + " " + l.To + " " + l.Request() + " " + l.Outcome()
}
