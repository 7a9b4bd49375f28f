package check

import (
	"fmt"
	"strings"
)

// Line is the result of one check. It contains only text, so a saved result can be printed again.
type Line struct {
	Verdict Verdict `json:"verdict"`
	// Title is what was checked: "attempts", "task state", "push effects". Variants refer to checks by it, so it
	// never depends on the values.
	Title    string `json:"title"`
	Expected string `json:"expected,omitempty"`
	Actual   string `json:"actual,omitempty"`
	// Why says why the check is inconclusive, or how the expectation was probably meant.
	Why string `json:"why,omitempty"`
	// Columns are the columns that differ, such as "state: expected SENT, was NEW". They are given only if the number of
	// rows is right.
	Columns []string `json:"columns,omitempty"`
	// Difference lists the differences between the expected list or table and the actual one.
	Difference []string `json:"difference,omitempty"`
	// Exposes is the damage that the check shows in a negative control.
	Exposes string `json:"exposes,omitempty"`
	// AboutOutput marks a check of what a worker prints or replies. Unlike a fact, that shows only what the worker
	// claims.
	AboutOutput bool `json:"about_output,omitempty"`
}

// Word is the word that a line begins with: ok, FAIL or INCONCLUSIVE.
func (l Line) Word() string {
	switch l.Verdict {
	case Pass:
		return "ok"
	case Fail:
		return "FAIL"
	default:
		return "INCONCLUSIVE"
	}
}

// Heading is the title of the check, or what a negative control exposes.
func (l Line) Heading() string {
	switch {
	case l.Exposes == "":
		return l.Title
	case l.Verdict == Fail:
		return "negative control did not expose: " + l.Exposes
	}
	return "negative control exposes: " + l.Exposes
}

// Statement is the line without its first word.
func (l Line) Statement() string {
	if l.Expected == "" && l.Actual == "" {
		return l.Heading()
	}
	return fmt.Sprintf("%s (expected=%s, actual=%s)", l.Heading(), l.Expected, l.Actual)
}

// String is the line as written in evidence, without indentation.
func (l Line) String() string { return fmt.Sprintf("%-4s %s", l.Word(), l.Statement()) }

// Explain is what is printed below a line that did not pass: Why, and the differences.
func Explain(line Line) []string {
	if line.Verdict == Pass {
		return nil
	}
	var explanation []string
	if line.Why != "" {
		explanation = append(explanation, line.Why)
	}
	return append(explanation, line.Difference...)
}

// newLine is a line that passed or failed.
func newLine(title string, passed bool, expected, actual string) Line {
	line := Line{Verdict: Fail, Title: title, Expected: Shorten(expected), Actual: Shorten(actual)}
	if passed {
		line.Verdict = Pass
	} else {
		line.Difference = firstDifference(expected, actual)
	}
	return line
}

func inconclusiveLine(title, expected, actual, why string) Line {
	return Line{Verdict: Inconclusive, Title: title, Expected: Shorten(expected), Actual: Shorten(actual), Why: why}
}

// joinTitle joins the names of a subject and of a part of it: "task state".
func joinTitle(subject, part string) string {
	return strings.TrimSpace(subject + " " + part)
}
