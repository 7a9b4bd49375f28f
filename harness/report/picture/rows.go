package picture

import (
	"slices"

	"lostreply/harness/report/story"
)

const (
	// contextLines is how many lines stay unfolded on each side of an important line.
	contextLines = 3
	// minFolded is the fewest consecutive lines that are folded.
	minFolded = 20
)

// row is one line of a story, or a fold: many lines in which nothing went wrong, drawn as one.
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
