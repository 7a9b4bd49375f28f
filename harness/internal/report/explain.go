package report

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/plain"
)

// outcome is one reported line of a scenario's result: a check, or a reason why the scenario is inconclusive.
type outcome struct {
	entry   Entry
	name    string
	verdict check.Verdict
}

// outcomes returns the outcomes of a result, in order.
func outcomes(r Result) []outcome {
	var all []outcome
	for _, entry := range r.Entries {
		if entry.Kind == Check || entry.Kind == Inconclusive {
			all = append(all, outcomeOf(entry))
		}
	}
	return all
}

func outcomeOf(entry Entry) outcome {
	if entry.Kind == Check {
		entry.Line.Title = plain.Line(entry.Line.Title) // or its second line could read as a SUMMARY
		return outcome{entry, entry.Line.Title, entry.Line.Verdict}
	}
	return outcome{entry, entry.Text, check.Inconclusive}
}

// word returns the verdict, padded to line up: "ok  ", "FAIL" or "INCONCLUSIVE".
func (o outcome) word() string {
	return fmt.Sprintf("%-4s", check.Line{Verdict: o.verdict, Known: o.entry.Line.Known}.Word())
}

// passed returns the line of a check that has passed, or whose failure is known.
func (o outcome) passed() string {
	text := o.word() + " " + o.entry.Line.Statement()
	if o.entry.Line.Known != "" {
		text += ": " + plain.Line(o.entry.Line.Known)
	}
	if o.entry.Cause != nil && o.entry.Line.Known != "" {
		text += fmt.Sprintf("; %s, such as fault %s", o.entry.Cause.summary(), o.entry.Cause.ID)
	}
	return text
}

// statement returns the outcome as written in evidence: "FAIL task state (expected=UNKNOWN, actual=FAILED)".
func (o outcome) statement() string {
	if o.entry.Kind == Check {
		return o.entry.Line.String()
	}
	return "INCONCLUSIVE " + o.entry.Text
}

// describe returns the outcome in plain words: "push effects: expected 1, was 2".
func (o outcome) describe() string {
	line := o.entry.Line
	if o.entry.Kind != Check || line.Expected == "" && line.Actual == "" {
		return o.name
	}
	if n := len(line.Columns); n > 0 && n <= maxReasons {
		return line.Heading() + ", " + strings.Join(line.Columns, "; ")
	}
	if len(line.Difference) > 0 && utf8.RuneCountInString(line.Expected+line.Actual) > maxInlineLength {
		return line.Heading() + ": not as expected"
	}
	return fmt.Sprintf("%s: expected %s, was %s", line.Heading(), line.Expected, line.Actual)
}

// maxInlineLength limits the length of the expected and the actual value together. If they are longer and there is a
// list of differences, only that list is shown.
const maxInlineLength = 100

// maxReasons is how many lines of a difference, or of what a worker printed, are shown in a short report.
const maxReasons = 4

// reasons explains an outcome: what differs, or what the workers printed.
func (o outcome) reasons() []string {
	if o.entry.Kind != Check {
		return o.entry.Context
	}
	lines := slices.DeleteFunc(check.Explain(o.entry.Line), func(line string) bool {
		return strings.HasPrefix(line, "  ") // an unchanged line: it is in both the expected and the actual value
	})
	if n := len(o.entry.Line.Columns); n > 0 && n <= maxReasons {
		lines = nil // the method describe already shows every column that differs
	}
	if len(lines) > maxReasons+1 {
		lines = append(slices.Clone(lines[:maxReasons]), "…")
	}
	if len(lines) > 0 {
		return lines
	}
	context := o.entry.Context
	if len(context) > maxReasons+1 {
		context = slices.Concat(context[:1], context[len(context)-maxReasons:])
	}
	return context
}

func notPassed(r Result) []outcome {
	return slices.DeleteFunc(outcomes(r), func(o outcome) bool { return o.verdict == check.Pass })
}

// failures groups the entries that did not pass by their run. A scenario that has not searched has only one.
func failures(r Result) (all [][]Entry) {
	for _, o := range notPassed(r) {
		entry, last := o.entry, len(all)-1
		if last >= 0 && (!r.HasSearched() || entry.Failure > 0 && entry.Failure == all[last][0].Failure) {
			all[last] = append(all[last], entry)
		} else {
			all = append(all, []Entry{entry})
		}
	}
	return all
}

// maxEarlierEvents is how many events before a failed check are shown.
const maxEarlierEvents = 12

// maxLaterEvents is how many events after a failed check are shown for each worker.
const maxLaterEvents = 3

// linesPerWorker is how many of the last lines of each worker are shown.
const linesPerWorker = 5

// explanation returns what a reader needs to see why an entry did not pass: the step as it is written, the difference,
// the events around it, the facts at that moment, what workers printed last, and the command that runs it again.
func explanation(r Result, entry Entry, rerun Rerun) []string {
	lines := []string{entry.At}
	if previous := previousFailure(r, entry); previous == nil || previous.At != entry.At {
		for _, line := range entry.Step {
			lines = append(lines, "  "+line)
		}
	}
	lines = append(lines, details(r, entry)...)
	return append(lines, "run it again: "+rerun.CommandFor(r))
}

// details returns the diagnostics for an entry that did not pass: the diff, nearby events, query results and worker
// output. It omits what was already shown for the previous failed check.
func details(r Result, entry Entry) []string {
	if entry.Cause != nil { // r.History may be that of another fault
		previous := previousFailure(r, entry)
		told := map[string]bool{entry.Cause.ID: previous != nil && previous.Cause != nil && previous.Cause.ID == entry.Cause.ID}
		lines := slices.Concat(check.Explain(entry.Line), causeLines(entry, told), factLines(entry), entry.Context)
		if entry.Hint != "" {
			lines = append(lines, entry.Hint)
		}
		return lines
	}
	if entry.Kind != Check {
		return entry.Context
	}
	lines := slices.Clone(check.Explain(entry.Line))
	if entry.IsAboutFile {
		return lines
	}
	if entry.Hint != "" {
		lines = append(lines, entry.Hint)
	}
	events, previous := r.History.Events(), previousFailure(r, entry)
	earlier, later := events[:min(entry.After, len(events))], events[min(entry.After, len(events)):]
	if previous == nil || previous.After != entry.After {
		lines = slices.Concat(lines, earlierEvents(earlier), laterEvents(r.History.Workers, later))
	}
	lines = append(lines, factLines(entry)...)
	if previous == nil || !slices.Equal(previous.Context, entry.Context) {
		lines = append(lines, entry.Context...)
	}
	if len(entry.Context) == 0 && previous == nil {
		lines = append(lines, lastLines(r.History.Workers, earlier)...)
	}
	return lines
}

func factLines(entry Entry) (lines []string) {
	if len(entry.Facts) > 0 {
		lines = append(lines, "facts at that moment:")
	}
	for _, line := range entry.Facts {
		lines = append(lines, "  "+line)
	}
	return lines
}

// previousFailure returns the last check before the entry that did not pass; nil if there is none.
func previousFailure(r Result, entry Entry) *Entry {
	var previous *Entry
	for _, o := range notPassed(r) {
		if o.entry.At == entry.At && o.entry.Line.Title == plain.Line(entry.Line.Title) &&
			o.entry.After == entry.After && o.entry.Text == entry.Text && o.entry.Failure == entry.Failure {
			return previous
		}
		if o.entry.Kind == Check {
			previous = &o.entry
		}
	}
	return nil
}

// laterEvents lists the first of the events after an entry, by worker. It omits idle queries, and workers whose
// last events vary from run to run.
func laterEvents(workers []history.Worker, later []history.Event) []string {
	varies := map[history.WorkerID]bool{}
	for _, worker := range workers {
		varies[worker.WorkerID] = worker.StillRunning() || worker.Competes
	}
	byWorker := map[string][]string{}
	for _, e := range later {
		if id := e.WorkerID.String(); !varies[e.WorkerID] && !e.Idle && len(byWorker[id]) < maxLaterEvents {
			byWorker[id] = append(byWorker[id], briefEvent(e))
		}
	}
	return workerSection("later events, by worker:", byWorker)
}

// workerSection returns a heading with a line for each worker, or nothing if there is no worker.
func workerSection(heading string, byWorker map[string][]string) []string {
	if len(byWorker) == 0 {
		return nil
	}
	lines := []string{heading}
	for _, id := range slices.Sorted(maps.Keys(byWorker)) {
		lines = append(lines, fmt.Sprintf("  %s: %s", id, strings.Join(byWorker[id], ", ")))
	}
	return lines
}

// lastLines returns the last lines of each worker that had one of the events.
func lastLines(workers []history.Worker, events []history.Event) []string {
	var lines []string
	for _, worker := range workers {
		if slices.ContainsFunc(events, func(e history.Event) bool { return e.WorkerID == worker.WorkerID }) {
			worker.LastLines = worker.LastLines[max(0, len(worker.LastLines)-linesPerWorker):]
			lines = append(lines, worker.Printed()...)
		}
	}
	return lines
}

// splitPosition splits FILE:LINE. The line is 0 if there is none.
func splitPosition(at string) (file string, line int) {
	file, number, _ := strings.CutLast(at, ":")
	line, err := strconv.Atoi(number)
	if err != nil {
		return at, 0
	}
	return file, line
}

// earlierEvents lists the last of the events before an entry. Each worker has its own line, because the order of events
// of two workers varies from run to run. Of consecutive empty polls, only the first is listed: a poller has so many
// that they would hide its work.
func earlierEvents(earlier []history.Event) []string {
	foundNothing, repeated := map[history.WorkerID][]string{}, map[*history.Operation]bool{}
	for _, e := range earlier {
		switch {
		case e.Phase == history.Request:
		case !e.Idle:
			delete(foundNothing, e.WorkerID)
		case slices.Contains(foundNothing[e.WorkerID], e.Label()):
			repeated[e.Operation] = true
		default:
			foundNothing[e.WorkerID] = append(foundNothing[e.WorkerID], e.Label())
		}
	}
	events := items.Filter(earlier, func(e history.Event) bool { return !repeated[e.Operation] })
	byWorker := map[string][]string{}
	for _, e := range events[max(0, len(events)-maxEarlierEvents):] {
		byWorker[e.WorkerID.String()] = append(byWorker[e.WorkerID.String()], briefEvent(e))
	}
	return workerSection("events before it, by worker:", byWorker)
}
