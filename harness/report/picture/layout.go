package picture

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// Sizes, in pixels.
const (
	minWidth     = 760
	textMargin   = 12  // from the picture's border to a text
	laneMargin   = 70  // from the picture's border to the outermost lane; more if that lane's name is long
	minLaneGap   = 105 // between two lanes
	textGap      = 10  // between a lane and a text beside it
	maxName      = 240 // a lane's name is cut off at this width
	headHeight   = 92  // a one-line title plus the lanes' names
	lineHeight   = 20  // one line of the title or of the footer
	rowHeight    = 34
	arrowBelow   = 7 // from a row's text down to its arrow
	bottomMargin = 8 // below the lanes
)

// minScalePercent is how far a narrow web page may shrink a picture. Below that size, the page scrolls instead.
const minScalePercent = 75

// letterWidth estimates the width of a letter, by the CSS class of its text.
func letterWidth(class string) float64 {
	switch class {
	case "title":
		return 9.3
	case "name", "fault", "ok": // bold
		return 7.8
	}
	return 7.2
}

// textWidth estimates the width of texts that follow each other.
func textWidth(spans ...span) int {
	width := 0.0
	for _, each := range spans {
		width += float64(utf8.RuneCountInString(each.text)) * letterWidth(each.class)
	}
	return int(width)
}

// truncate shortens a text to a width.
func truncate(each span, width int) span {
	if textWidth(each) <= width {
		return each
	}
	fits := max(int(float64(width)/letterWidth(each.class)), 1)
	each.text = string([]rune(each.text)[:fits-1]) + "…"
	return each
}

// wrapped breaks a text into lines at its spaces.
func wrapped(text string, width int, class string) []string {
	var lines []string
	for _, word := range strings.Fields(text) {
		last := len(lines) - 1
		if last < 0 || textWidth(span{class, lines[last] + " " + word}) > width {
			lines = append(lines, word)
		} else {
			lines[last] += " " + word
		}
	}
	return lines
}

// layout is where everything is, in pixels from the top left corner.
type layout struct {
	lanes         []lane
	rows          []row
	x             map[lane]int
	width, height int
	title         []string // its lines
	footer        []span   // the lines below the lanes
	top           int      // the y of the first row
	lanesBottom   int      // the y at which the lanes end
}

func (l *layout) y(row int) int { return l.top + row*rowHeight }

func layOut(p Picture) layout {
	l := layout{lanes: lanes(p), rows: rows(p), x: map[lane]int{}}
	x, rightMargin := laneMargin, laneMargin
	if count := len(l.lanes); count > 0 {
		x = max(laneMargin, textMargin+halfName(l.lanes[0]))
		rightMargin = max(laneMargin, textMargin+halfName(l.lanes[count-1]))
	}
	for i, gap := range l.gaps() {
		l.x[l.lanes[i]] = x
		x += gap
	}
	l.width = max(x+rightMargin, minWidth)
	title := p.Title
	if title != "" && len(p.Failed) > 0 { // the title says what should happen, and here it didn't
		title = "Expected: " + title
	}
	l.title = wrapped(title, l.width-2*textMargin, "title")
	l.footer = footer(p, l.width-2*textMargin)
	l.top = headHeight + lineHeight*(len(l.title)-1)
	l.height = l.top + rowHeight*len(l.rows)
	l.lanesBottom = l.height - bottomMargin
	if len(l.footer) > 0 {
		l.height += lineHeight*len(l.footer) + 2*bottomMargin
	}
	return l
}

// halfName is half the width of a lane's name, which is centred above the lane.
func halfName(column lane) int { return min(textWidth(span{"name", column.name()}), maxName) / 2 }

// gaps returns the distance from each lane to the next; for the last lane, that is 0. Each arrow must be as long as its
// text. If it is too short, the gap at the worker's end of the arrow grows.
func (l *layout) gaps() []int {
	gaps := make([]int, len(l.lanes))
	gapCount := max(len(gaps)-1, 0)
	for i := range gapCount {
		gaps[i] = max(minLaneGap, halfName(l.lanes[i])+textGap+halfName(l.lanes[i+1]))
	}
	for _, row := range l.rows {
		from, to := slices.Index(l.lanes, workerLane(row.Line)), slices.Index(l.lanes, lane{otherSide: row.To})
		if from < 0 || to < 0 { // the row has no arrow
			continue
		}
		missing := textWidth(arrowText(row.Line)...) + 2*textGap
		for _, each := range gaps[min(from, to):max(from, to)] {
			missing -= each
		}
		gapAtWorker := from
		if to < from {
			gapAtWorker = from - 1
		}
		gaps[gapAtWorker] += max(missing, 0)
	}
	total := 2 * laneMargin
	for _, each := range gaps {
		total += each
	}
	for i := range gapCount { // spread the lanes to fill minWidth
		gaps[i] += max(minWidth-total, 0) / gapCount
	}
	return gaps
}
