package check

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Ending is how a worker's process ended: with an exit status, or by a signal.
type Ending struct {
	// Signal is the signal's name, with or without SIG; empty if the process exited by itself.
	Signal string
	// Exit is the exit status, if Signal is empty.
	Exit int
}

// String returns the ending as written in reports: "signal KILL" or "exit 73".
func (e Ending) String() string {
	if signal := e.signal(); signal != "" {
		return "signal " + signal
	}
	return fmt.Sprintf("exit %d", e.Exit)
}

// signal returns the signal's name as scenarios write it: KILL for SIGKILL.
func (e Ending) signal() string {
	return strings.TrimPrefix(strings.ToUpper(strings.TrimSpace(e.Signal)), "SIG")
}

// CompareEnding checks how a worker ended. Actual is nil if the worker still runs.
func CompareEnding(worker string, expected Ending, actual *Ending) Line {
	title := joinTitle(worker, "ended")
	if actual == nil {
		return newLine(title, false, expected.String(), "still running")
	}
	return newLine(title, expected.String() == actual.String(), expected.String(), actual.String())
}

// CompareAnyEnding checks whether a worker ended in any way. Actual is nil if the worker still runs.
func CompareAnyEnding(worker string, actual *Ending) Line {
	title := joinTitle(worker, "ended")
	if actual == nil {
		return newLine(title, false, "any end", "still running")
	}
	return newLine(title, true, "any end", actual.String())
}

// CompareOutput checks whether a worker printed a line that contains a string as whole words: "attempt=1" is not in
// "attempt=12". Lines are the worker's whole output.
func CompareOutput(worker, text string, lines []string) Line {
	title := joinTitle(worker, "prints")
	if strings.TrimSpace(text) == "" {
		return inconclusiveLine(title, Text(text), "", "an empty string matches every line")
	}
	for _, line := range lines {
		if containsWords(line, text) {
			found := newLine(title, true, Text(text), Text(matchIn(line, text)))
			found.AboutOutput = true
			return found
		}
	}
	actual := "no output"
	if nearest, ok := nearestLine(text, lines); ok {
		actual = Text(nearest)
	}
	missing := newLine(title, false, Text(text), actual)
	missing.AboutOutput = true
	missing.Difference = lastLines(lines)
	return missing
}

// matchIn returns a line that contains text. Of a long line, such as a JSON document, it returns only that part.
func matchIn(line, text string) string {
	const longest = 160
	if len(line) <= longest || line == text {
		return line
	}
	return "… " + text + " …"
}

// CompareOutputCount checks how many lines contain a string as whole words. For example, if eight workers create the
// same thing, only one may print that it did. Without any output, the result is inconclusive.
func CompareOutputCount(workers, text string, lines []string, expected Amount) Line {
	title := joinTitle(workers, "prints "+Text(text))
	if strings.TrimSpace(text) == "" {
		return inconclusiveLine(title, expected.String(), "", "an empty string matches every line")
	}
	if len(lines) == 0 {
		line := inconclusiveLine(title, expected.String(), "no output", "there was no line to check")
		line.AboutOutput = true
		return line
	}
	var matching []string
	for _, line := range lines {
		if containsWords(line, text) {
			matching = append(matching, line)
		}
	}
	line := CompareAmount(title, expected, int64(len(matching)))
	line.AboutOutput = true
	if line.Verdict == Fail && len(matching) > 0 {
		line.Difference = lastLines(matching)
	} else if line.Verdict == Fail {
		line.Difference = lastLines(lines)
	}
	return line
}

// containsWords reports whether the line contains the text as whole words.
func containsWords(line, text string) bool {
	for from := 0; ; {
		at := strings.Index(line[from:], text)
		if at < 0 {
			return false
		}
		at += from
		before, _ := utf8.DecodeLastRuneInString(line[:at])
		first, _ := utf8.DecodeRuneInString(text)
		last, _ := utf8.DecodeLastRuneInString(text)
		after, _ := utf8.DecodeRuneInString(line[at+len(text):])
		if !(isWordRune(before) && isWordRune(first)) && !(isWordRune(last) && isWordRune(after)) {
			return true
		}
		from = at + 1 // the next match may overlap this one
	}
}

func isWordRune(r rune) bool {
	return r != utf8.RuneError && (r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r))
}

// nearestLine returns the line that has the most words of the text. If several have the same number, it is the last of
// them.
func nearestLine(text string, lines []string) (string, bool) {
	words := strings.Fields(text)
	best, bestCount := -1, -1
	for i, line := range lines {
		if strings.TrimSpace(line) == "" {
			continue
		}
		count := 0
		for _, word := range words {
			if containsWords(line, word) {
				count++
			}
		}
		if count >= bestCount {
			best, bestCount = i, count
		}
	}
	if best < 0 {
		return "", false
	}
	return lines[best], true
}

func lastLines(lines []string) []string {
	const limit = 5
	var last []string
	for _, line := range lines[max(0, len(lines)-limit):] {
		last = append(last, "printed: "+Shorten(Text(line)))
	}
	return last
}

// CompareStatus checks the HTTP status with which a worker replied to a request, such as POST /webhooks. If allowed is
// empty, any 2xx passes. The actual status 0 means that no reply came.
func CompareStatus(worker, request string, allowed []int, actual int, body string) Line {
	expectedText := strings.ReplaceAll(strings.Trim(fmt.Sprint(allowed), "[]"), " ", " or ")
	actualText := fmt.Sprint(actual)
	if len(allowed) == 0 {
		expectedText = "2xx"
	}
	if actual == 0 {
		actualText = "no reply"
	}
	passed := slices.Contains(allowed, actual) || len(allowed) == 0 && actual/100 == 2
	line := newLine(joinTitle(worker, request), passed, expectedText, actualText)
	if !passed && actual != 0 {
		line.Difference = []string{"replied: " + Shorten(Text(body))}
	}
	return line
}

// CompareReply checks whether the body of a worker's reply contains a string as whole words.
func CompareReply(worker, text, body string) Line {
	title := joinTitle(worker, "replies")
	if strings.TrimSpace(text) == "" {
		return inconclusiveLine(title, Text(text), "", "an empty string matches every reply")
	}
	line := newLine(title, containsWords(body, text), Text(text), Text(strings.TrimSpace(body)))
	line.AboutOutput, line.Difference = true, nil
	return line
}
