package history

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// Colour matches a terminal's code for a colour, as process.Line.Printable has escaped it.
	Colour = regexp.MustCompile(`\\x1b\[[\d;]*[A-Za-z]`)
	// statedError matches a line that states an error: the level in a log, or the name of an exception before its message.
	statedError = regexp.MustCompile(
		`\b(ERROR|FATAL|CRITICAL|SEVERE|PANIC)\b|(?i:\b(error|fatal|panic)(:|\]|"[,}]|=| -))|` +
			`(?i:level=(error|fatal))|"level":[56]0|\w(Error|Exception)\b( \[\w+\])?(:|$)|\(\S+Error\)$|^\S+ \[[EF]\] |(?i:^error\b)`,
	)
	// traceLine matches a frame of a stack trace, or the line of source code that a trace or a help text shows.
	traceLine = regexp.MustCompile(`^\s+(at |from |File "|-)|^\s*(raise|throw|except|catch)\b|[;{]$`)
)

// How much of its errors is shown for a worker.
const (
	MaxErrorLine  = 300 // bytes
	maxErrorLines = 3
)

// ErrorLines returns the lines in which a worker states an error, each once.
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

// Telling returns the lines that may say why a worker has failed, with a heading: its first errors and its last one, or
// else its last lines.
func (w Worker) Telling() (heading string, lines []string) {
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
