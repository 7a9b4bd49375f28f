// Package picture draws what happened in a run as a sequence diagram: SVG for pages and reports, Mermaid for a pull
// request.
//
// Each participant has a column, its lane. PostgreSQL is on the left, workers follow in the order of their starts,
// and other servers and services are on the right. Each story.Line becomes a row, such as a call or a fault.
// Line.Worker and Line.To are its two sides.  Package story decides which events get a line.
package picture

import (
	"slices"
	"strings"

	"lostreply/harness/story"
)

// Picture is a run, and the results of its checks.
type Picture struct {
	Title string
	Lines []story.Line
	// Starts gives the order of the workers' lanes. If it is empty, they are in order of appearance.
	Starts []Start
	// ComparedWith is the story of another run, for `lostreply diff`. The picture highlights those of its own Lines that
	// the other run lacks. If it is nil, nothing is highlighted.
	ComparedWith []story.Line
	// Failed are the checks that failed, in words. They are drawn in red.
	Failed []string
	// Exposed is for a negative control, which passes if it detects a known bug. It lists the damage that was
	// detected, such as "two jobs for one order". It is drawn in red, too.
	Exposed []string
	// Passed is how many checks passed.
	Passed int
}

// Matches reports whether two runs had the same lines and the same failed checks. The order of the lines doesn't
// matter: it varies if several workers run at once.
func (p Picture) Matches(other Picture) bool {
	return len(p.Lines) == len(other.Lines) && !slices.Contains(linesNotIn(p.Lines, other.Lines), true) &&
		slices.Equal(p.Failed, other.Failed)
}

// linesNotIn tells for each line whether the other run lacks it. If this run has a line twice and the other has it
// once, the second is new. Without another run, no line is new.
func linesNotIn(lines, other []story.Line) []bool {
	unmatched := map[string]int{}
	for _, line := range other {
		unmatched[signature(line)]++
	}
	isNew := make([]bool, len(lines))
	for i, line := range lines {
		unmatched[signature(line)]--
		isNew[i] = other != nil && unmatched[signature(line)] < 0
	}
	return isNew
}

// signature is the text by which lines of two runs are compared.
func signature(l story.Line) string {
	// l.Request() includes the idempotency key. The story shortens long keys to "…2fde". These are usually UUIDs that
	// differ between runs, so they are not compared.
	if strings.HasPrefix(l.Key, "…") {
		l.Key = "…"
	}
	return l.Who() + " " + l.To + " " + l.Request() + " " + l.Outcome()
}

// Start is one start of a worker. Incarnation is 1 for the first.
type Start struct {
	Worker      string
	Incarnation int
}

// lane is the column of a server, a service or a worker. A restarted worker gets a new lane.
type lane struct {
	worker      string
	incarnation int
	otherSide   string // a server or a service; empty for a worker
}

func workerLane(line story.Line) lane {
	return lane{worker: line.Worker, incarnation: line.Incarnation}
}

func (l lane) name() string {
	if l.otherSide != "" {
		return l.otherSide
	}
	return l.worker
}

// lanes are the lanes that the lines need, from left to right.
func lanes(p Picture) []lane {
	var databases, workers, services []lane
	add := func(to *[]lane, one lane) { // unless it is there
		if !slices.Contains(*to, one) {
			*to = append(*to, one)
		}
	}
	for _, line := range p.Lines {
		if line.Worker != "" {
			add(&workers, workerLane(line))
		}
		switch line.To {
		case "":
		case story.Database:
			add(&databases, lane{otherSide: line.To})
		default:
			add(&services, lane{otherSide: line.To})
		}
	}
	started := func(l lane) int { return slices.Index(p.Starts, Start{l.worker, l.incarnation}) }
	slices.SortStableFunc(workers, func(a, b lane) int { return started(a) - started(b) })
	return slices.Concat(databases, workers, services)
}

const (
	// contextLines is how many lines stay unfolded on each side of an important line: a fault, a move of the clock, a
	// line that Picture.ComparedWith lacks, or the story's first or last line.
	contextLines = 3
	// minFolded is the fewest consecutive lines that are folded.
	minFolded = 20
)

// row is one line of a story, or several that are folded into one row.
type row struct {
	story.Line
	folded      []story.Line
	highlighted bool // Picture.ComparedWith lacks the line
}

// shape is how a row is drawn.
type shape int

const (
	fold        shape = iota // stands for many story lines
	timePasses               // the clock was moved
	generalNote              // a text that belongs to no worker, such as a crash of the database
	workerNote               // a text beside a worker's lane, such as "killed"
	request                  // an arrow from a worker to the other side
	lostRequest              // that arrow, cut short; a workerNote follows, which names the fault
	lostReply                // an arrow back to the worker, cut short; its own text names the fault
)

// shape chooses the shape. A story tells a lost reply as a line with Fault and To. It tells a lost request in two
// lines: the request, with RequestLost, and then the fault, without To.
func (r row) shape() shape {
	switch {
	case len(r.folded) > 0:
		return fold
	case r.TimePasses:
		return timePasses
	case r.Worker == "":
		return generalNote
	case r.To == "":
		return workerNote
	case r.Fault:
		return lostReply
	case r.RequestLost:
		return lostRequest
	}
	return request
}

// involves reports whether a worker did something in the row.
func (r row) involves(l lane) bool {
	if r.shape() == fold {
		return slices.ContainsFunc(r.folded, func(line story.Line) bool { return workerLane(line) == l })
	}
	return workerLane(r.Line) == l
}

// rows folds long sequences of lines in which nothing went wrong.
func rows(p Picture) []row {
	lines, isNew := p.Lines, linesNotIn(p.Lines, p.ComparedWith)
	keep := make([]bool, len(lines))
	for i, line := range lines {
		if line.Fault || line.TimePasses || isNew[i] || i == 0 || i == len(lines)-1 {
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
		all = append(all, row{Line: lines[i], highlighted: isNew[i]})
	}
	return all
}
