package story

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// This file finds the log lines that only the failing run has.

var (
	// exceptionLine matches the line of a stack trace that has the type and the message of an exception or a panic.
	exceptionLine = regexp.MustCompile(`^(Caused by: |Exception in thread "[^"]*" )?[\w.:$]*(Error|Exception)\b( \[\w+\])?: |` +
		`^(\w+\.)+[A-Z]\w+: |\bpanic(:| serving|ked at) `)
	// uncaughtLine matches how the JVM, Python and Ruby report an exception that has ended a thread or a task.
	uncaughtLine = regexp.MustCompile(`^Exception in thread |^Task exception was never retrieved|terminated with exception`)
	failureLine  = regexp.MustCompile(`^(\S.*)?(\b[Ff]ailed:|[a-z](Error|Exception)\()`)
	leadingTime  = regexp.MustCompile(`^\[?\d{4}[-/]\d\d[-/]\d\d[T ][\d:.,]+(Z| ?[-+][\d:]{4,5})?\]?\s*`)
)

// withMessages returns a history whose log lines have no terminal escapes. Of a JSON object, it keeps only the messages.
func withMessages(h history.History, redact func(string) string) history.History {
	h.Workers = slices.Clone(h.Workers)
	for i, w := range h.Workers {
		h.Workers[i].Output = nil
		for _, line := range w.Output {
			h.Workers[i].Output = append(h.Workers[i].Output, redact(messagesIn(history.Colour.ReplaceAllString(line, ""))))
		}
	}
	return h
}

// messagesIn returns the messages of a structured log line, and any other line as it is.
func messagesIn(line string) string {
	var record map[string]any
	if json.Unmarshal([]byte(line), &record) != nil {
		return line
	}
	fields := map[string]string{}
	messages := []string{}
	history.Flatten(fields, "log", record)
	for _, name := range []string{"msg", "message", "err", "error", "err.message", "error.message"} {
		if message := fields["log."+name]; message != "" {
			messages = append(messages, message)
		}
	}
	if len(messages) > 0 && statesError(line) {
		messages = slices.Insert(messages, 0, "error")
	}
	return cmp.Or(strings.Join(slices.Compact(messages), ": "), line)
}

func statesError(line string) bool {
	return len(history.Worker{Output: []string{line}}.ErrorLines()) > 0
}

// messageAt returns a line of a program's output without its timestamp.
func messageAt(output []string, index int) string {
	text := strings.TrimSpace(output[index])
	if strings.Contains(text, " panicked at ") && index+1 < len(output) { // Rust has the message in the next line
		text += " " + output[index+1]
	}
	return history.Truncate(printable(leadingTime.ReplaceAllString(text, "")), history.MaxErrorLine)
}

// longestTrace is the number of lines within which the message of an exception is looked for.
const longestTrace = 60

// exitReason returns the message of the exception or panic with which a worker has crashed, or else one of its last lines.
func exitReason(w history.Worker) string {
	for i := len(w.Output) - 1; i >= max(0, len(w.Output)-longestTrace); i-- {
		if text := messageAt(w.Output, i); exceptionLine.MatchString(text) {
			return text
		}
	}
	return history.Colour.ReplaceAllString(w.ExitReason(), "")
}

// The kinds of log lines, from the most to the least telling.
const (
	uncaughtLog = iota
	exceptionLog
	errorLog
	otherLog
)

// withLogs adds the first distinct lines that the programs print from the fault on, but not in the baseline.
func withLogs(lines []Line, f Failure) []Line {
	seen := map[string]bool{"": true}
	since := 0
	if f.Baseline != nil {
		for _, w := range f.Baseline.Workers {
			for i := range w.Output {
				seen[history.WithoutIDs(messageAt(w.Output, i))] = true
			}
		}
	}
	if len(lines) > 0 && f.Baseline != nil {
		since = lines[faultIn(lines, f)].after
	}
	var byKind [otherLog + 1][]Line
	for _, w := range f.Run.Workers {
		if w.Crashed() { // the line of its exit has it
			seen[history.WithoutIDs(exitReason(w))] = true
		}
		// A plain line may be the only sign of a timeout. But that of a new process is mostly about its start.
		isClient := f.Run.Of(w.WorkerID).Any((*history.Operation).IsInput) // it prints responses
		runsThroughFault := w.After <= since && !w.Crashed()
		mayReact := f.Baseline != nil && runsThroughFault && !isClient
		for i, after := range w.OutputAfter[:min(len(w.OutputAfter), len(w.Output))] {
			text := messageAt(w.Output, i)
			kind := kindOfLog(w.Output[i], text)
			shape := history.WithoutIDs(text)
			isIndented := strings.TrimLeft(w.Output[i], " \t") != w.Output[i]
			mayBeReaction := mayReact && !isIndented
			isNoise := kind == otherLog && !mayBeReaction
			if after < since || seen[shape] || isNoise {
				continue
			}
			line := Line{WorkerID: w.WorkerID, What: "logs " + text, after: after}
			line.rank = logged
			line.isNew = f.Baseline != nil
			seen[shape] = true
			if kind == uncaughtLog {
				message := exceptionAfter(w.Output, i)
				seen[history.WithoutIDs(message)] = true
				line.What = strings.TrimSpace(line.What + " " + message)
				line.rank = cause
			}
			byKind[kind] = append(byKind[kind], line)
		}
	}
	return withMostTelling(lines, byKind)
}

// exceptionAfter returns the message of the exception that a line only announces, or "". Python prints it after the trace.
func exceptionAfter(output []string, index int) string {
	if strings.HasPrefix(messageAt(output, index), `Exception in thread "`) { // the JVM has it in that line
		return ""
	}
	for i := index + 1; i < min(len(output), index+longestTrace); i++ {
		if text := messageAt(output, i); exceptionLine.MatchString(text) {
			return text
		}
	}
	return ""
}

func kindOfLog(raw, message string) int {
	switch {
	case uncaughtLine.MatchString(message):
		return uncaughtLog
	case exceptionLine.MatchString(message):
		return exceptionLog
	case statesError(raw), failureLine.MatchString(raw):
		return errorLog
	}
	return otherLog
}

// withMostTelling inserts the log lines for which a story has room. The other lines around an exception are its trace.
func withMostTelling(lines []Line, byKind [otherLog + 1][]Line) []Line {
	for _, logs := range byKind {
		slices.SortStableFunc(logs, func(a, b Line) int { return a.after - b.after })
	}
	logs := slices.Concat(byKind[uncaughtLog], byKind[exceptionLog], byKind[errorLog])
	if len(byKind[uncaughtLog])+len(byKind[exceptionLog]) == 0 {
		logs = append(logs, byKind[otherLog]...)
	}
	for _, log := range logs[:min(len(logs), roomOf[logged].most)] {
		isLater := func(l Line) bool {
			if l.after == log.after {
				return l.rank == unranked
			}
			return l.after > log.after
		}
		at := slices.IndexFunc(lines, isLater)
		if at < 0 {
			at = len(lines)
		}
		if at > 0 {
			log.time = lines[at-1].time
		}
		lines = slices.Insert(lines, at, log)
	}
	return lines
}
