package report

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/fault"
)

// maxEarlierEvents is how many events before a failed check are shown.
const maxEarlierEvents = 12

// maxLaterEvents is how many events after a failed check are shown for each worker.
const maxLaterEvents = 3

// linesPerWorker is how many of the last lines of each worker are shown.
const linesPerWorker = 5

// explanation is what a reader needs to see why an entry did not pass: the step as it is written, the difference, the
// events around it, the facts at that moment, what workers printed last, and the command that runs it again.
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

// details is the explanation without the step and the command. It leaves out what the previous failure has already
// shown.
func details(r Result, entry Entry) []string {
	if entry.Kind != Check {
		return entry.Context
	}
	lines := slices.Clone(check.Explain(entry.Line))
	previous := previousFailure(r, entry)
	if previous == nil || previous.After != entry.After {
		lines = append(lines, earlierEvents(r.History, entry.After)...)
		lines = append(lines, laterEvents(r, entry.After)...)
	}
	if len(entry.Facts) > 0 {
		lines = append(lines, "facts at that moment:")
		for _, line := range entry.Facts {
			lines = append(lines, "  "+line)
		}
	}
	if previous == nil || !slices.Equal(previous.Context, entry.Context) {
		lines = append(lines, entry.Context...)
	}
	if len(entry.Context) == 0 && previous == nil {
		lines = append(lines, lastLines(r, entry.After)...)
	}
	return lines
}

// previousFailure is the last check before the entry that did not pass; nil if there is none.
func previousFailure(r Result, entry Entry) *Entry {
	var previous *Entry
	for _, o := range notPassed(r) {
		if o.entry.At == entry.At && o.entry.Line.Title == entry.Line.Title &&
			o.entry.After == entry.After && o.entry.Text == entry.Text {
			return previous
		}
		if o.entry.Kind == Check {
			previous = &o.entry
		}
	}
	return nil
}

// laterEvents lists the first events after an entry, by worker. The parameter after is the entry's After. It leaves out
// idle queries, and workers whose last events vary from run to run.
func laterEvents(r Result, after int) []string {
	varies := map[string]bool{}
	for _, worker := range r.Workers {
		if worker.StillRunning || worker.Competes {
			varies[incarnationID(worker.Name, worker.Incarnation)] = true
		}
	}
	byWorker := map[string][]string{}
	for _, e := range r.History[min(after, len(r.History)):] {
		id := incarnationID(e.Worker, e.Incarnation)
		if varies[id] || e.Idle || len(byWorker[id]) == maxLaterEvents {
			continue
		}
		byWorker[id] = append(byWorker[id], briefEvent(e))
	}
	return workerSection("later events, by worker:", byWorker)
}

// incarnationID names an incarnation: "a.2" is worker a after its first restart.
func incarnationID(worker string, incarnation int) string {
	return fmt.Sprintf("%s.%d", worker, incarnation)
}

// workerSection is a heading with a line for each worker, or nothing if there is no worker.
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

// lastLines returns the last lines of each worker that had an event before the entry.
func lastLines(r Result, after int) []string {
	var lines []string
	for _, worker := range r.Workers {
		active := slices.ContainsFunc(r.History[:min(after, len(r.History))], func(e fault.Event) bool {
			return e.Worker == worker.Name && e.Incarnation == worker.Incarnation
		})
		if !active || len(worker.Lines) == 0 {
			continue
		}
		lines = append(lines, worker.Lines[0])
		lines = append(lines, worker.Lines[max(1, len(worker.Lines)-linesPerWorker):]...)
	}
	return lines
}

// splitPosition splits FILE:LINE. The line is 0 if there is none.
func splitPosition(at string) (file string, line int) {
	colon := strings.LastIndexByte(at, ':')
	if colon < 0 {
		return at, 0
	}
	line, err := strconv.Atoi(at[colon+1:])
	if err != nil {
		return at, 0
	}
	return at[:colon], line
}

// earlierEvents lists the last events before an entry. Each worker has its own line, because the order of events of
// two workers varies from run to run.
func earlierEvents(history []fault.Event, after int) []string {
	events := withoutRepeatedPolls(history[:min(after, len(history))])
	byWorker := map[string][]string{}
	for _, e := range events[max(0, len(events)-maxEarlierEvents):] {
		id := incarnationID(e.Worker, e.Incarnation)
		byWorker[id] = append(byWorker[id], briefEvent(e))
	}
	return workerSection("events before it, by worker:", byWorker)
}

// withoutRepeatedPolls keeps only the first of consecutive empty polls. A poller has so many that they would hide its
// work.
func withoutRepeatedPolls(history []fault.Event) []fault.Event {
	type poll struct{ id, label string }
	requests, foundNothing, repeated := map[poll]int{}, map[poll]bool{}, map[int]bool{}
	for i, e := range history {
		key := poll{incarnationID(e.Worker, e.Incarnation), e.Label}
		switch {
		case e.Phase == fault.Request:
			requests[key] = i
		case !e.Idle:
			maps.DeleteFunc(foundNothing, func(other poll, _ bool) bool { return other.id == key.id })
		case foundNothing[key]:
			repeated[i], repeated[requests[key]] = true, true
		default:
			foundNothing[key] = true
		}
	}
	var kept []fault.Event
	for i, e := range history {
		if !repeated[i] {
			kept = append(kept, e)
		}
	}
	return kept
}
