// Package trace prints a whole run as text: requests, responses, committed changes, steps and log lines, in order.
// Unlike a story, it omits only repeated idle polls.
package trace

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
)

// Lines returns the trace of a run. It masks credential headers. The caller must have masked the values of variables:
// see history.History.Final.
func Lines(h history.History) []string {
	p := printer{changes: changesByOperation(h)}
	entries := entriesOf(h)
	markRepeatedPolls(entries, h)
	for _, e := range entries {
		p.width = max(p.width, len(e.who()))
	}
	for _, e := range entries {
		p.add(e)
	}
	p.flushPolls()
	if rest := p.changes[0]; len(rest) > 0 {
		p.lines = append(p.lines, "changes that are not attributed to a request:")
		p.indent(rest...)
	}
	return p.lines
}

// entry is an event, a step, the start of a worker or a log line.
type entry struct {
	after  int           // the number of events before it
	time   time.Duration // 0 if it is unknown
	worker history.WorkerID
	event  history.Event // zero for all but events
	text   string        // for all but events
	isLog  bool
	hidden bool // it belongs to a repeated poll
}

func (e entry) who() string {
	if e.worker.Worker == "" {
		return "step"
	}
	return e.worker.String()
}

func entriesOf(h history.History) (entries []entry) {
	events := h.Events()
	var firstLogs []entry // these follow the start of their worker, which follows the steps
	for _, w := range h.Workers {
		start := strings.TrimSpace("starts " + strings.Join(w.Command, " "))
		firstLogs = append(firstLogs, entry{after: w.After, worker: w.WorkerID, text: start})
		for i, after := range w.OutputAfter[:min(len(w.OutputAfter), len(w.Output))] {
			text := "log: " + MaskHeader(history.Colour.ReplaceAllString(w.Output[i], ""))
			line := entry{after: max(after, w.After), worker: w.WorkerID, text: text, isLog: true}
			if after > w.After {
				entries = append(entries, line)
			} else {
				firstLogs = append(firstLogs, line)
			}
		}
	}
	for _, s := range h.Steps {
		if !s.IsUntraced {
			entries = append(entries, entry{after: s.After, time: s.Time, text: stepText(s, events)})
		}
	}
	entries = append(entries, firstLogs...)
	for _, e := range events {
		entries = append(entries, entry{after: e.Sequence - 1, time: e.Time, worker: e.WorkerID, event: e})
	}
	slices.SortStableFunc(entries, func(a, b entry) int { return cmp.Compare(a.after, b.after) })
	return entries
}

func stepText(s history.Step, events []history.Event) string {
	text := strings.Join(strings.Fields(s.Kind+" "+s.Worker+" "+s.Text), " ")
	if s.By > 0 {
		text += " " + s.By.String()
	}
	if at := slices.IndexFunc(events, func(e history.Event) bool { return e.Sequence == s.Event }); at >= 0 {
		text += fmt.Sprintf(", at the %s of [%d] %s", events[at].Phase, events[at].ID, events[at].Label())
	}
	return text
}

type printer struct {
	lines   []string
	width   int              // of the column with the workers
	changes map[int][]string // see changesByOperation

	polls, logs int // hidden since the last line
}

func (p *printer) add(e entry) {
	if e.hidden {
		if e.isLog {
			p.logs++
		} else if e.event.Phase == history.Request {
			p.polls++
		}
		return
	}
	p.flushPolls()
	lines, when := strings.Split(e.text, "\n"), ""
	if e.event.Operation != nil {
		lines = eventLines(e.event)
	}
	if e.time > 0 {
		when = fmt.Sprintf("%.3fs", e.time.Seconds())
	}
	p.print(when, e.who(), lines[0])
	p.indent(lines[1:]...)
	if op := e.event.Operation; op != nil && (e.event.Phase == history.Reply || !op.Replied()) {
		p.indent(p.changes[op.ID]...)
	}
}

func (p *printer) flushPolls() {
	if p.polls+p.logs == 0 {
		return
	}
	text := fmt.Sprint("… repeated idle polls: ", p.polls)
	if p.logs > 0 {
		text += fmt.Sprint(", repeated log lines: ", p.logs)
	}
	p.print("", "", text)
	p.polls, p.logs = 0, 0
}

func (p *printer) indent(lines ...string) {
	for _, line := range lines {
		p.print("", "", "    "+line)
	}
}

func (p *printer) print(when, who, text string) {
	line := fmt.Sprintf("%12s  %-*s  %s", when, p.width, who, printable(text))
	p.lines = append(p.lines, strings.TrimRight(line, " "))
}
