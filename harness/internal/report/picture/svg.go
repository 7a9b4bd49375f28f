package picture

import (
	_ "embed" // the CSS
	"fmt"
	"html"
	"slices"
	"strings"
	"unicode/utf8"

	"lostreply/harness/internal/report/story"
)

// Style is the CSS for pages that contain pictures.
//
//go:embed picture.css
var Style string

// SVG renders the diagram as a self-contained SVG file, with light and dark colour schemes.
func (p Picture) SVG() string { return p.draw("<style>" + Style + "</style>\n") }

// Inline renders the diagram as SVG for embedding in a page that includes Style.
func (p Picture) Inline() string { return p.draw("") }

func (p Picture) draw(style string) string {
	d := drawing{layout: layOut(p)}
	width := min(d.width, maxWidth) // many lanes need more, so the picture is scaled down
	const start = `<svg xmlns="http://www.w3.org/2000/svg" class="lostreply" width="%d" height="%d" ` +
		`viewBox="0 0 %d %d" style="min-width:%dpx" role="img">`
	fmt.Fprintf(&d.out, start, width, d.height*width/d.width, d.width, d.height, width*minScalePercent/100)
	fmt.Fprintf(&d.out, "\n<title>%s</title>\n<desc>%s</desc>\n%s", html.EscapeString(p.Title),
		html.EscapeString(strings.Join(story.Text(p.Lines), "\n")), style)
	d.out.WriteString(`<rect class="paper" width="100%" height="100%"/>` + "\n")
	for i, line := range d.title {
		d.text(textMargin, 24+i*lineHeight, "start", span{"title", line})
	}
	for _, each := range d.lanes {
		d.lane(each)
	}
	for i, each := range d.rows {
		d.row(i, each)
	}
	for i, each := range d.footer {
		d.text(textMargin, d.lanesBottom+30+i*lineHeight, "start", each)
	}
	d.out.WriteString("</svg>\n")
	return d.out.String()
}

// drawing is the SVG while it is written.
type drawing struct {
	layout
	out strings.Builder
}

// span is a label with its CSS class.
type span struct{ class, text string }

func (d *drawing) text(x, y int, anchor string, spans ...span) {
	fmt.Fprintf(&d.out, `<text x="%d" y="%d" text-anchor="%s">`, x, y, anchor)
	for _, each := range spans {
		fmt.Fprintf(&d.out, `<tspan class="%s">%s</tspan>`, each.class, html.EscapeString(each.text))
	}
	d.out.WriteString("</text>\n")
}

// label writes the lines of a row's text, the last of them at y.
func (d *drawing) label(y int, l label) {
	for i, line := range l.lines {
		d.text(l.x, y-(len(l.lines)-1-i)*wrapHeight, l.anchor, line...)
	}
}

func (d *drawing) line(class string, fromX, fromY, toX, toY int) {
	fmt.Fprintf(&d.out, `<line class="%s" x1="%d" y1="%d" x2="%d" y2="%d"/>`+"\n", class, fromX, fromY, toX, toY)
}

// lane draws a lane with its name.
func (d *drawing) lane(column lane) {
	x := d.x[column]
	d.text(x, d.top-36, "middle", span{"name", column.name()})
	if column.worker.Incarnation > 1 {
		d.text(x, d.top-21, "middle", span{"note", story.Restarted})
	}
	d.line("lane", x, d.top-14, x, d.lanesBottom)
	if column.otherSide == "" {
		d.bars(column)
	}
}

// bars draws a solid bar on a worker's lane, from its first row to its last. A hollow bar covers the rows in which the
// worker is paused by a `stop` step.
func (d *drawing) bars(column lane) {
	x := d.x[column]
	first, last := -1, -1
	for i, row := range d.rows {
		if row.involves(column) {
			last = i
			if first < 0 {
				first = i
			}
		}
	}
	if first < 0 { // it only gets requests
		return
	}
	d.bar("running", x, first, last)
	stopped := -1 // the row of the `stop`, while the worker is paused
	for i, row := range d.rows {
		switch {
		case workerLane(row.Line) != column:
		case row.Step == "stop":
			stopped = i
		case row.Step == "continue" && stopped >= 0:
			d.bar("stopped", x, stopped, i)
			stopped = -1
		}
	}
	if stopped >= 0 {
		d.bar("stopped", x, stopped, last)
	}
}

// bar marks a lane from one row to another.
func (d *drawing) bar(class string, x, first, last int) {
	fmt.Fprintf(&d.out, `<rect class="%s" x="%d" y="%d" width="8" height="%d" rx="3"/>`+"\n",
		class, x-4, d.y[first]-10, d.y[last]-d.y[first]+24)
}

// row draws one row. The HTML report uses data-events to show the row's events when the user clicks on it.
func (d *drawing) row(i int, each row) {
	y, from, class := d.y[i], d.x[workerLane(each.Line)], "row"
	if each.highlighted {
		class = "row new"
	}
	fmt.Fprintf(&d.out, `<g class="%s" data-events="%s"`, class, strings.Trim(fmt.Sprint(each.Events), "[]"))
	if each.Worker != "" { // a screen reader does not see the lanes, so the label names the worker
		fmt.Fprintf(&d.out, ` aria-label="%s"`, html.EscapeString(each.String()))
	}
	d.out.WriteString(">\n")
	switch shape := each.Shape(); {
	case each.isFold():
		d.across(y, fmt.Sprintf("%d more lines, in which nothing went wrong", len(each.folded)))
	case shape == story.TimeNote:
		d.across(y, each.What)
	case shape == story.GeneralNote, shape == story.WorkerNote:
		d.label(y+4, d.labelOf(each))
	default:
		d.arrow(from, d.x[otherLane(each.Line)], y, each)
	}
	d.out.WriteString("</g>\n")
}

// across writes a label on a dotted line that crosses all lanes.
func (d *drawing) across(y int, text string) {
	half := textWidth(span{"note", text})/2 + textGap
	d.line("time", textMargin, y, d.width/2-half, y)
	d.text(d.width/2, y+4, "middle", span{"note", text})
	d.line("time", d.width/2+half, y, d.width-textMargin, y)
}

// arrow draws a row's arrow, with its text above. `from` and `to` are the x positions of the worker's lane and of the
// other side's.
func (d *drawing) arrow(from, to, y int, each row) {
	direction := 1
	if to < from {
		direction = -1
	}
	d.label(y, d.labelOf(each))
	y += arrowBelow
	switch each.Shape() {
	case story.LostReply:
		d.line("lost", to-2*direction, y, from+3*textGap*direction, y)
		d.cross(from+3*textGap*direction, y)
	case story.LostRequest:
		d.line("lost", from+5*direction, y, to-3*textGap*direction, y)
		d.cross(to-3*textGap*direction, y)
	default:
		d.line("arrow", from+5*direction, y, to-2*direction, y)
		fmt.Fprintf(&d.out, `<path class="head" d="M%d %dl%d -4v8z"/>`+"\n", to-2*direction, y, -7*direction)
	}
}

func (d *drawing) cross(x, y int) {
	d.line("cross", x-4, y-4, x+4, y+4)
	d.line("cross", x-4, y+4, x+4, y-4)
}

// labelOf returns the text of a line with its side of a race, since both sides may share a lane.
func labelOf(line story.Line) string {
	if line.Side == "" {
		return line.Request()
	}
	return "[" + line.Side + "] " + line.Request()
}

// note returns the text of a row without an arrow.
func (r row) note() span {
	switch {
	case r.Fault:
		return span{"fault", story.Mark + r.What}
	case r.Shape() == story.WorkerNote:
		return span{"what", labelOf(r.Line)}
	}
	return span{"note", r.What}
}

// label is the text of a row, wrapped to the room that it has.
type label struct {
	x      int
	anchor string
	lines  [][]span
}

// labelOf places the text of a row. It has no lines if the row crosses all lanes. A worker's note is on the right of its
// lane if it fits there, and else on the side with more room.
func (l *layout) labelOf(r row) label {
	x := l.x[workerLane(r.Line)]
	right, left := l.width-x-textGap-textMargin, x-textGap-textMargin
	switch shape := r.Shape(); {
	case r.isFold(), shape == story.TimeNote:
		return label{}
	case shape == story.GeneralNote:
		return label{textMargin, "start", wrappedSpans(l.width-2*textMargin, r.note())}
	case shape == story.WorkerNote && (textWidth(r.note()) <= right || right >= left):
		return label{x + textGap, "start", wrappedSpans(right, r.note())}
	case shape == story.WorkerNote:
		return label{x - textGap, "end", wrappedSpans(left, r.note())}
	}
	length := l.x[otherLane(r.Line)] - x
	lines := wrappedSpans(max(l.maxText, max(length, -length)-2*textGap), arrowText(r.Line)...)
	if length < 0 {
		return label{x - textGap, "end", lines}
	}
	return label{x + textGap, "start", lines}
}

// arrowText returns the whole text above an arrow.
func arrowText(line story.Line) []span {
	if line.Fault {
		return []span{{"fault", story.Mark + line.What}}
	}
	all := []span{{"what", labelOf(line)}}
	if outcome := line.Outcome(); outcome != "" {
		class := "ok"
		if line.Again || line.Refused != "" { // a duplicate or an error status is red, and gets no check mark
			class, outcome = "fault", strings.TrimPrefix(outcome, "✓ ")
		}
		all = append(all, span{class, " " + outcome})
	}
	return all
}

// footer returns the lines with the results of the checks.
func footer(p Picture, width int) []span {
	var lines []span
	for _, each := range slices.Concat(p.Failed, p.Exposed) {
		for i, line := range wrapped(story.Mark+each, width, "fault") {
			if i > 0 {
				line = "   " + line
			}
			lines = append(lines, span{"fault", line})
		}
	}
	switch {
	case len(lines) > 0:
		return append([]span{{"note", "In the end:"}}, lines...)
	case p.Passed > 0:
		return []span{{"ok", "✓ all checks passed"}}
	}
	return nil
}

// Sizes, in pixels.
const (
	minWidth     = 760
	maxWidth     = 1000 // the texts of arrows are wrapped to stay below it
	textMargin   = 12   // from the picture's border to a label
	laneMargin   = 70   // from the picture's border to the outermost lane; more if that lane's name is long
	minLaneGap   = 105  // between two lanes
	textGap      = 10   // between a lane and a label beside it
	headHeight   = 92   // a one-line title plus the lanes' names
	lineHeight   = 20   // one line of the title or of the footer
	wrapHeight   = 18   // each further line of a row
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

// wrappedSpans breaks texts that follow each other into lines.
func wrappedSpans(width int, spans ...span) (lines [][]span) {
	for _, each := range spans {
		if last := len(lines) - 1; last >= 0 && textWidth(lines[last]...)+textWidth(each) <= width {
			lines[last] = append(lines[last], each)
			continue
		}
		for _, text := range wrapped(each.text, width, each.class) {
			lines = append(lines, []span{{each.class, text}})
		}
	}
	return lines
}

// wrapped breaks a label into lines at its spaces, and within a word that is longer than a line.
func wrapped(text string, width int, class string) []string {
	var words, lines []string
	for word := range strings.FieldsSeq(text) {
		for part := range slices.Chunk([]rune(word), max(int(float64(width)/letterWidth(class)), 1)) {
			words = append(words, string(part))
		}
	}
	for _, word := range words {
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
	y             []int // of the last line of each row
	width, height int
	maxText       int      // the width of the longest text above an arrow
	title         []string // its lines
	footer        []span   // the lines below the lanes
	top           int      // the y of the first row
	lanesBottom   int      // the y at which the lanes end
}

func layOut(p Picture) layout {
	l := layout{lanes: lanes(p), rows: rows(p), x: map[lane]int{}}
	x, rightMargin := laneMargin, laneMargin
	if count := len(l.lanes); count > 0 {
		x = max(laneMargin, textMargin+halfName(l.lanes[0]))
		rightMargin = max(laneMargin, textMargin+halfName(l.lanes[count-1]))
	}
	room := maxWidth - x - rightMargin
	for l.maxText = room; sum(l.gaps()) > room && l.maxText > 2*minLaneGap; {
		l.maxText -= textGap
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
	l.height = l.top
	for _, each := range l.rows {
		l.height += wrapHeight * max(len(l.labelOf(each).lines)-1, 0)
		l.y = append(l.y, l.height)
		l.height += rowHeight
	}
	l.lanesBottom = l.height - bottomMargin
	if len(l.footer) > 0 {
		l.height += lineHeight*len(l.footer) + 2*bottomMargin
	}
	return l
}

// halfName returns half the width of a lane's name, which is centred above the lane.
func halfName(column lane) int { return textWidth(span{"name", column.name()}) / 2 }

// gaps returns the distance from each lane to the next; for the last lane, that is 0. Each arrow must be as long as its
// text. If it is too short, the gap at the worker's end of the arrow grows.
func (l *layout) gaps() []int {
	gaps := make([]int, len(l.lanes))
	gapCount := max(len(gaps)-1, 0)
	for i := range gapCount {
		gaps[i] = max(minLaneGap, halfName(l.lanes[i])+textGap+halfName(l.lanes[i+1]))
	}
	for _, row := range l.rows {
		from, to := slices.Index(l.lanes, workerLane(row.Line)), slices.Index(l.lanes, otherLane(row.Line))
		if from < 0 || to < 0 { // the row has no arrow
			continue
		}
		missing := min(textWidth(arrowText(row.Line)...), l.maxText) + 2*textGap
		for _, each := range gaps[min(from, to):max(from, to)] {
			missing -= each
		}
		gapAtWorker := from
		if to < from {
			gapAtWorker = from - 1
		}
		gaps[gapAtWorker] += max(missing, 0)
	}
	total := 2*laneMargin + sum(gaps)
	for i := range gapCount { // spread the lanes to fill minWidth
		gaps[i] += max(minWidth-total, 0) / gapCount
	}
	return gaps
}

func sum(lengths []int) (total int) {
	for _, each := range lengths {
		total += each
	}
	return total
}
