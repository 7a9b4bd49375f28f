package story

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// Line is one entry in the timeline of a run: a request, an injected fault, or the passing of time.
type Line struct {
	// WorkerID is the worker that acted, or into which a fault was injected. It is zero if there is none, as when the
	// clock advances.
	history.WorkerID
	// To is the service or store that the request went to, if any. For a fault, it is the server whose reply was lost.
	To string
	// Receiver is the worker to which a client sends a request. To is empty then.
	Receiver history.WorkerID
	// Database is true if To is a transactional store.
	Database bool
	// What is the text without the outcome: "charges 49.00 EUR".
	What string
	// Key is the call's idempotency key, or the end of a long one.
	Key string
	// Done describes a successful outcome, such as "charged". It is empty if the request was rejected, or if the
	// outcome is unknown.
	Done string
	// Again marks a duplicate, such as a second charge for the same order.
	Again bool
	// Refused is the status with which a service refused a call: "503".
	Refused string
	// RequestLost marks a request that never arrived.
	RequestLost bool
	// Fault marks the line of a fault.
	Fault bool
	// TimePasses marks that a clock was moved.
	TimePasses bool
	passed     time.Duration // how far
	// ClockStep is the longest step of the clock during that time, or 0 if all timers were exact.
	ClockStep time.Duration
	// sends marks a client's request, and status is the response status that this line shows.
	sends    bool
	status   string
	takes    bool // the operation takes a job from a queue
	isRetry  bool // the client has sent this request before
	isReplay bool // the service deduplicated the call
	// Main marks a line that the function Text must keep when it shortens a story, such as a call that was made twice.
	Main bool
	// name replaces the result of Who.
	name string
	// op is the operation that the line is about. It is nil for most steps, and for a log line.
	op    *history.Operation
	time  time.Duration // since the start of the run
	after int           // the number of events before the line
	// Step is the kind of scenario step that produced the line, such as "kill". It is empty for a worker's own action.
	Step string
	// Events are the sequence numbers of the events that the line stands for.
	Events []int
	// Location is the source line that sent the request, or zero if it is unknown.
	Location history.Location

	detail
}

// Shape says how a line is drawn.
type Shape int

// The shapes of lines.
const (
	Request     Shape = iota // an arrow from a worker to the other side
	LostRequest              // that arrow, cut short; the next line is a WorkerNote that names the fault
	LostReply                // an arrow back to the worker, cut short; its text names the fault
	WorkerNote               // a note about one worker, such as "killed"
	GeneralNote              // a note about no worker, such as a crash of the database
	TimeNote                 // a note that says how far the clock was moved
)

// Shape returns the line's shape.
func (l Line) Shape() Shape {
	switch {
	case l.TimePasses:
		return TimeNote
	case l.Worker == "":
		return GeneralNote
	case l.To == "" && l.Receiver.Worker == "":
		return WorkerNote
	case l.Fault:
		return LostReply
	case l.RequestLost:
		return LostRequest
	}
	return Request
}

// Mark is the prefix of an injected fault, and of the status of a rejected call.
const Mark = "✗ "

// Restarted is displayed instead of a worker's name after a restart.
const Restarted = "restarted"

// Who returns the worker's display name: its own name, Restarted, or what Explain has chosen.
func (l Line) Who() string {
	if l.name != "" {
		return l.name
	}
	if l.Incarnation > 1 {
		return Restarted
	}
	return l.Worker
}

// Request returns the text for an arrow in a picture: "charges 49.00 EUR, key …2fde". The arrow shows the service.
func (l Line) Request() string {
	text := l.What
	if l.Key != "" {
		text += ", key " + l.Key
	}
	if l.Repeats > 0 && l.Varies {
		text = fmt.Sprintf("%s (and %d more like it)", text, l.Repeats)
	} else if l.Repeats > 0 {
		text = fmt.Sprintf("%d times: %s", l.Repeats+1, text)
	}
	return text
}

// Outcome returns the label at the end of a diagram's arrow: "✓ charged", "✗ 503", "✓" for a commit, or "".
func (l Line) Outcome() string {
	switch {
	case l.Refused != "":
		return Mark + l.Refused
	case l.isCommit():
		return "✓"
	case l.Done != "":
		return "✓ " + l.Done
	}
	return ""
}

// isCommit reports whether the line describes a committed transaction.
func (l Line) isCommit() bool { return l.Database && l.Done != "" }

const (
	// usualLines is how many lines Text prints of a whole timeline.
	usualLines = 9
	// maxWidth is the greatest width of the column before the outcomes, and lineWidth that of a whole line, in
	// characters. A reader has 120, and stories are indented.
	maxWidth, lineWidth = 70, 117
)

// newMark precedes a line that the baseline lacks.
const newMark = "+ "

// Text formats a timeline for a terminal. It has all lines of an Explanation. Of any other timeline it has a few, and then
// the number of omitted lines.
func Text(lines []Line) (texts []string) {
	omitted := 0
	if len(lines) > 0 && !lines[0].isChosen {
		lines, omitted = condensed(lines)
	}
	widths := columnsOf(lines)
	for i, each := range lines {
		followsSameWorker := i > 0 && lines[i-1].Who() == each.Who()
		switch {
		case !each.Fault && each.Worker == "":
			texts = append(texts, wrap(each.What, lineWidth, lineWidth)...)
		case each.Fault && each.Worker != "" && !followsSameWorker:
			texts = append(texts, Mark+each.Who()+": "+each.Request())
		case each.Fault:
			texts = append(texts, Mark+each.Request())
		default:
			texts = append(texts, widths.format(each)...)
		}
	}
	switch {
	case omitted == 1:
		texts = append(texts, "… 1 line omitted")
	case omitted > 0:
		texts = append(texts, fmt.Sprintf("… %d lines omitted", omitted))
	case widths.mark > 0:
		texts = append(texts, "("+newMark+"marks what happens only with the fault)")
	}
	return texts
}

// sentence is like Line.Request, but also names the service, because plain text has no arrow to show it: "charges 49.00
// EUR at Stripe, key …2fde". A service without a name, such as "the mail server", is omitted.
func (l Line) sentence() string {
	hasName := l.To != "" && !strings.HasPrefix(l.To, "the ")
	namesItsTarget := l.Database || strings.Contains(l.What, l.To) || len(l.changes) > 0
	if hasName && !namesItsTarget {
		l.What += " at " + l.To
	}
	return l.Request()
}

// result is Outcome in full words: "✓ charged", "refused: 503", "✓ saved".
func (l Line) result() string {
	if l.isCommit() {
		return "✓ " + l.Done
	}
	return strings.Replace(l.Outcome(), Mark, "refused: ", 1)
}

// String returns the line on its own: "w1 charges 49.00 EUR at Stripe, key …2fde ✓ charged".
func (l Line) String() string {
	if l.Fault {
		return l.Who() + " " + Mark + l.What
	}
	return strings.TrimSpace(l.Who() + " " + l.sentence() + " " + l.result())
}

// condensed drops repeats and the scenario's own SQL. If more than usualLines are left, it first drops lines about
// commits, and then the lines farthest from a fault. `omitted` counts only those farthest lines: the story is complete
// without the other dropped lines.
func condensed(all []Line) (lines []Line, omitted int) {
	isSQL := func(l Line) bool { return l.Step == "sql" }
	lines = slices.CompactFunc(folded(items.Without(all, isSQL)), func(a, b Line) bool {
		mayBeDuplicate := a.Main && !a.Database && a.Done != "" // so both lines stay
		return sameText(a, b) && !mayBeDuplicate
	})
	for i, each := range lines {
		for j, earlier := range lines[:i] {
			if each.Again && earlier.What == each.What && earlier.To == each.To {
				lines[i].Main = true
				lines[j].Main = true
			}
		}
	}
	for len(lines) > usualLines {
		at := slices.IndexFunc(lines, func(l Line) bool {
			isRoutine := l.isCommit() || l.status != ""
			return isRoutine && !l.Main
		})
		if at < 0 {
			at = farthest(lines)
			omitted++
		}
		lines = slices.Delete(lines, at, at+1)
		wasInside := at > 0 && at < len(lines)
		if wasInside && lines[at-1].TimePasses && lines[at].TimePasses { // nothing is between them now
			both := timeLine(lines[at-1].passed+lines[at].passed, max(lines[at-1].ClockStep, lines[at].ClockStep))
			lines[at].What = both.What
			lines[at].passed = both.passed
			lines[at].ClockStep = both.ClockStep
			lines = slices.Delete(lines, at-1, at)
		}
	}
	return lines, omitted
}

// farthest returns the index of the line that is farthest from any fault. In a tie, it is the last such line. A line that
// is Main has the distance 0.
func farthest(lines []Line) int {
	at := -1
	maxDistance := -1
	for i, each := range lines {
		distance := len(lines)
		for j, other := range lines {
			if other.Fault {
				distance = min(distance, max(i-j, j-i))
			}
		}
		if each.Main {
			distance = 0
		}
		if distance >= maxDistance {
			at = i
			maxDistance = distance
		}
	}
	return at
}

// sameText reports whether two lines have the same text.
func sameText(a, b Line) bool {
	isSameKind := a.Fault == b.Fault && a.TimePasses == b.TimePasses
	isSameSource := a.Who() == b.Who() && a.Location == b.Location
	if !isSameKind || !isSameSource {
		return false
	}
	return a.sentence() == b.sentence() && a.result() == b.result()
}
