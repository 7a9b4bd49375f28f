package history

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// Colour matches a terminal escape, such as a colour or a link, as escaped by process.Line.Printable.
	Colour = regexp.MustCompile(`\\x1b(\[[\d;:?]*[A-Za-z]|\([A-Z]|\].*?(\\a|\\x07|\\x1b\\))`)
	// statedError matches a line that states an error: the level in a log, or the name of an exception before its
	// message.
	statedError = regexp.MustCompile(
		`\b(ERROR|FATAL|CRITICAL|SEVERE|PANIC)\b|(?i:\b(error|fatal|panic)(:|\]|"[,}]|=| -))|` +
			`(?i:level=(error|fatal))|"level":[56]0|\w(Error|Exception)\b( \[\w+\])?(:|$)|\(\S+Error\)$|^\S+ \[[EF]\] |(?i:^error\b)`,
	)
	// traceLine matches a frame of a stack trace, or the line of source code that a trace or a help text shows.
	traceLine = regexp.MustCompile(`^\s+(at |from |File "|-)|^\s*(raise|throw|except|catch)\b|[;{]$`)
)

// Limits on the error output that is shown for a worker.
const (
	MaxErrorLine  = 300 // bytes
	maxErrorLines = 3
)

// ErrorLines returns the distinct error messages in the worker's output, without stack traces.
func (w Worker) ErrorLines() (lines []string) {
	for _, line := range w.Output {
		line = Colour.ReplaceAllString(line, "")
		if statedError.MatchString(line) && !traceLine.MatchString(line) {
			line = Truncate(strings.TrimSpace(line), MaxErrorLine)
			if !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	return lines
}

// FailureLog returns a heading and the output that may explain a worker's failure: its first errors and its last one
// or, if it logged none, its last lines.
func (w Worker) FailureLog() (heading string, lines []string) {
	lines = w.ErrorLines()
	if len(lines) > maxErrorLines {
		lines = append(lines[:maxErrorLines-1], lines[len(lines)-1])
	}
	if len(lines) > 0 {
		return w.Worker + " has logged:", lines
	}
	for _, line := range w.LastLines {
		lines = append(lines, Colour.ReplaceAllString(line, ""))
	}
	return "last lines of " + w.Worker + ":", lines
}
