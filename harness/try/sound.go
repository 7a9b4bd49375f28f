package try

import (
	"cmp"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// This file rejects a baseline whose requests have failed, and shows what a program has said about its failure.

// checkRequests returns an error if a request of the baseline has failed, if none has succeeded, or if a webhook was
// acknowledged although its handler has failed. Each fault would be compared with that failure.
func (t learner) checkRequests(clean *observation, without idle) error {
	h := clean.History
	sendings := slices.DeleteFunc(h.Sendings(func(history.WorkerID) bool { return true }), func(s history.Sending) bool {
		return s[0].Sending == 0
	})
	isWorker := func(w history.Worker) bool { return !slices.Contains(t.job.senders, w.Program) }
	fails := func(format string, arguments ...any) error {
		return needsInputf("%s%s%s", fmt.Sprintf(format, arguments...), t.printed(h, isWorker), t.answerAdvice(h))
	}
	succeeded := false
	for _, s := range sendings {
		switch last := s[len(s)-1]; {
		case s.Outcome() == history.Acknowledged:
			succeeded = true
		case last.Status == 0:
			return fails("the job's request %s gets no reply, although there was no fault.", last.Label())
		case last.Status >= http.StatusInternalServerError:
			return fails("the job's request %s gets %d, although there was no fault.", last.Label(), last.Status)
		}
	}
	if len(sendings) > 0 && !succeeded {
		first := sendings[0][len(sendings[0])-1]
		reply, _ := first.Reply.Content()
		_, body, _ := strings.Cut(strings.ReplaceAll(reply, "\r", ""), "\n\n")
		return fails("no request of the job succeeds, although there was no fault: %s gets %d %s", first.Label(), first.Status,
			history.Truncate(strings.Join(strings.Fields(body), " "), maxErrorLine))
	}
	if t.hasFailedJob(h) {
		return needsInputf("the job's command fails, although there was no fault.%s%s",
			t.printed(h, func(w history.Worker) bool { return t.isJob(w) || len(errorLines(w)) > 0 }), t.answerAdvice(h))
	}
	logsError := slices.ContainsFunc(h.Workers, func(w history.Worker) bool {
		return isWorker(w) && slices.ContainsFunc(errorLines(w), func(line string) bool { return !without.logs(line) })
	})
	changes := changesOf(t.withoutSenders(h), t.heartbeatsOf(without))
	requests := requestsOf(h)
	for _, r := range requests {
		if r.Sent.IsEvent && logsError && !slices.ContainsFunc(changes, func(each change) bool {
			cause, _ := causeOf(each.Operation, requests)
			return cause == r
		}) {
			return fails("the webhook %s is acknowledged, but changes nothing, and your program logs an error.", r.Label())
		}
	}
	return nil
}

// isJob reports whether a worker runs the command of the job.
func (t *trial) isJob(w history.Worker) bool {
	return t.Scenario == nil && slices.Contains(t.job.senders, w.Program)
}

// hasFailedJob reports whether the command of the job has ended with an error. That counts only without a fault: a test
// may well fail if a reply is late.
func (t *trial) hasFailedJob(h history.History) bool {
	return slices.ContainsFunc(h.Workers, func(w history.Worker) bool { return t.isJob(w) && w.Crashed() })
}

var digits = regexp.MustCompile(`\d+`)

// logs reports whether the programs log this error without a job too, apart from its numbers.
func (i idle) logs(line string) bool {
	return slices.ContainsFunc(slices.Concat(i.start.Workers, i.restart.Workers), func(w history.Worker) bool {
		return slices.ContainsFunc(errorLines(w), func(other string) bool {
			return digits.ReplaceAllString(other, "") == digits.ReplaceAllString(line, "")
		})
	})
}

// answerAdvice names the flag for the last reply that a fake had to guess, with a new line before it; or nothing.
func (t learner) answerAdvice(h history.History) string {
	for _, op := range slices.Backward(h.Operations) {
		if op.Call == nil || op.Story != "" || t.system.answerTo(op.Command) != "" || t.Scenario != nil {
			continue
		}
		if t.system.makesUp(op) || op.Call.Kind == history.ReadCall && op.Access == history.Reads {
			return fmt.Sprintf("\nIts last call went to a fake of %s. Does it need other fields in the reply? Give them:\n"+
				"  --answer '%s={\"…\": …}'", op.Server, t.system.label(op))
		}
	}
	return ""
}

var (
	// colour matches a terminal's code for a colour, as process.Line.Printable has escaped it.
	colour = regexp.MustCompile(`\\x1b\[[\d;]*[A-Za-z]`)
	// errorLine matches a line that states an error: the level in a log, or the name of an exception before its message.
	errorLine = regexp.MustCompile(`\b(ERROR|FATAL|CRITICAL|SEVERE|PANIC)\b|(?i:\b(error|fatal|panic)(:|\]|"[,}]|=| -))|` +
		`(?i:level=(error|fatal))|"level":[56]0|\w(Error|Exception)\b( \[\w+\])?(:|$)|\(\S+Error\)$|^\S+ \[[EF]\] |(?i:^error\b)`)
	// traceLine matches a frame of a stack trace, or the line of source code that a trace or a help text shows.
	traceLine = regexp.MustCompile(`^\s+(at |from |File "|-)|^\s*(raise|throw|except|catch)\b|[;{]$`)
)

const (
	maxErrorLine  = 300 // bytes
	maxErrorLines = 3
)

// errorLines returns the lines in which a worker states an error, each once.
func errorLines(w history.Worker) (lines []string) {
	for _, line := range w.Output {
		line = colour.ReplaceAllString(line, "")
		if errorLine.MatchString(line) && !traceLine.MatchString(line) {
			line = history.Truncate(strings.TrimSpace(line), maxErrorLine)
			if !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	return lines
}

// telling returns the lines that may say why a worker has failed, with a heading: its first errors and its last one, or
// else its last lines.
func telling(w history.Worker) (heading string, lines []string) {
	lines = errorLines(w)
	if len(lines) > maxErrorLines {
		lines = append(lines[:maxErrorLines-1], lines[len(lines)-1])
	}
	if len(lines) > 0 {
		return w.Worker + " has logged:", lines
	}
	for _, line := range w.LastLines {
		lines = append(lines, colour.ReplaceAllString(line, ""))
	}
	return "last lines of " + w.Worker + ":", lines
}

// printed returns what the first start of some programs says about a failure, with a new line before it. It saves their
// whole output, and names the file.
func (t *trial) printed(h history.History, wanted func(history.Worker) bool) string {
	var shown, whole strings.Builder
	for _, w := range h.Workers {
		heading, lines := telling(w)
		if w.Incarnation > 1 || len(lines) == 0 || !wanted(w) {
			continue
		}
		fmt.Fprintf(&shown, "\n%s\n  %s", heading, strings.Join(lines, "\n  "))
		fmt.Fprintf(&whole, "== %s\n%s\n", w.Worker, colour.ReplaceAllString(strings.Join(w.Output, "\n"), ""))
	}
	file := filepath.Join(t.saved.path, "output.txt")
	if whole.Len() == 0 {
		return ""
	}
	err := os.WriteFile(file, []byte(t.system.conceal(whole.String())), 0o600)
	return shown.String() + "\nThe whole output: " + cmp.Or(errorText(err), file)
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
