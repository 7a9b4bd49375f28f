// Package check compares actual values with what a scenario expects, and gives the results as lines of text. It reads
// nothing, waits for nothing and prints nothing. A check that had nothing to compare is inconclusive, never a pass.
//
// Read expectation.go first: Compare checks a Table, with one of the comparisons there or in rows.go. The checks of a
// worker are in worker.go. All return a Line.
package check

import (
	"fmt"
	"strings"
)

// Verdict is the result of a check, a scenario or a whole run.
type Verdict int

// The three verdicts. Inconclusive is the zero value, so that a forgotten verdict is never a pass.
const (
	Inconclusive Verdict = iota // nothing was proved
	Pass                        // the value is as expected
	Fail                        // the value is not as expected
)

var verdictNames = [...]string{Inconclusive: "inconclusive", Pass: "pass", Fail: "fail"}

// String returns the verdict's word: pass, fail or inconclusive.
func (v Verdict) String() string {
	if v < 0 || int(v) >= len(verdictNames) {
		return fmt.Sprintf("verdict %d", int(v))
	}
	return verdictNames[v]
}

// MarshalText writes the verdict's word, so that a saved result does not depend on numbers.
func (v Verdict) MarshalText() ([]byte, error) { return []byte(v.String()), nil }

// UnmarshalText reads a verdict's word. Any other word is an error.
func (v *Verdict) UnmarshalText(text []byte) error {
	for verdict, name := range verdictNames {
		if name == string(text) {
			*v = Verdict(verdict)
			return nil
		}
	}
	return fmt.Errorf("read verdict %q: expected pass, fail or inconclusive", text)
}

// Worst combines verdicts. It is Fail if any is Fail, and otherwise Inconclusive if any is Inconclusive or there are
// none.
func Worst(verdicts ...Verdict) Verdict {
	var summary Summary
	for _, verdict := range verdicts {
		summary.Add(verdict)
	}
	return summary.Verdict()
}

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
	// Columns are the columns that differ, such as "state: expected SENT, was NEW". They are given only if the number
	// of rows is right.
	Columns []string `json:"columns,omitempty"`
	// Difference lists the differences between the expected list or table and the actual one.
	Difference []string `json:"difference,omitempty"`
	// Exposes is copied from Expectation.Exposes: the bug that a negative control demonstrates.
	Exposes string `json:"exposes,omitempty"`
	// AboutOutput marks a check of a worker's output or HTTP response, which shows only what the worker claims to have
	// done.
	AboutOutput bool `json:"about_output,omitempty"`
	// Known is the reason why a failure is set aside. Such a line has the verdict Pass.
	Known string `json:"known,omitempty"`
	// Value is Actual in full. If HasViolations, it is the rows that violate a property, in no particular order.
	Value         string `json:"-"`
	HasViolations bool   `json:"-"`
	// Vacuous says why a pass proves nothing by itself: in one run of a search, the check's `of` has no rows.
	Vacuous string `json:"-"`
	// Outcome names the outcome of an `any` step to which the check belongs, if any.
	Outcome string `json:"-"`
	// IsOfResponses marks a failure that is only about the responses to requests, and not about the final state.
	IsOfResponses bool `json:"-"`
	// IsFinal marks a failure that no later event can repair: a journal, which only grows, has too many calls.
	IsFinal bool `json:"-"`
}

// Word returns the word that a line begins with: ok, known, FAIL or INCONCLUSIVE.
func (l Line) Word() string {
	switch {
	case l.Known != "":
		return "known"
	case l.Verdict == Pass:
		return "ok"
	case l.Verdict == Fail:
		return "FAIL"
	default:
		return "INCONCLUSIVE"
	}
}

// Heading returns the title of the check or, for a negative control, the bug that it demonstrates.
func (l Line) Heading() string {
	switch {
	case l.Exposes == "":
		return l.Title
	case l.Verdict == Fail:
		return "negative control did not expose: " + l.Exposes
	}
	return "negative control exposes: " + l.Exposes
}

// Statement formats the line without its verdict, such as "task state (expected=SENT, actual=NEW)".
func (l Line) Statement() string {
	if l.Expected == "" && l.Actual == "" {
		return l.Heading()
	}
	return fmt.Sprintf("%s (expected=%s, actual=%s)", l.Heading(), l.Expected, l.Actual)
}

// String returns the line as written in evidence, without indentation.
func (l Line) String() string { return fmt.Sprintf("%-4s %s", l.Word(), l.Statement()) }

// Explain returns what is printed below a line that did not pass: Why, and the differences.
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

// newLine returns a line that passed or failed.
func newLine(title string, passed bool, expected, actual string) Line {
	line := Line{Verdict: Fail, Title: title, Expected: Shorten(expected), Actual: Shorten(actual)}
	if passed {
		line.Verdict = Pass
	} else {
		line.Difference, line.Value = firstDifference(expected, actual), actual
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

// Summary counts checks by their verdicts, and the scenarios that were skipped or never begun.
type Summary struct {
	Passed       int `json:"passed"`
	Failed       int `json:"failed"`
	Inconclusive int `json:"inconclusive"`
	Skipped      int `json:"skipped"`
	// Known counts the failures that are set aside. They are neither Passed nor Failed.
	Known int `json:"known"`
	// NotRun counts the chosen scenarios without a result, because the run was interrupted or could not begin.
	NotRun int `json:"not_run"`
}

// Add counts one more verdict.
func (s *Summary) Add(verdict Verdict) {
	switch verdict {
	case Pass:
		s.Passed++
	case Fail:
		s.Failed++
	default:
		s.Inconclusive++
	}
}

// AddLine counts one more line.
func (s *Summary) AddLine(line Line) {
	if line.Known != "" {
		s.Known++
	} else {
		s.Add(line.Verdict)
	}
}

// Plus returns the sum of two summaries.
func (s Summary) Plus(other Summary) Summary {
	return Summary{
		Passed:       s.Passed + other.Passed,
		Failed:       s.Failed + other.Failed,
		Inconclusive: s.Inconclusive + other.Inconclusive,
		Skipped:      s.Skipped + other.Skipped,
		Known:        s.Known + other.Known,
		NotRun:       s.NotRun + other.NotRun,
	}
}

// Verdict returns the verdict of the whole run. If nothing was checked, it is inconclusive.
func (s Summary) Verdict() Verdict {
	switch {
	case s.Failed > 0:
		return Fail
	case s.Inconclusive > 0, s.NotRun > 0, s.Passed+s.Known == 0:
		return Inconclusive
	}
	return Pass
}

// String returns the last line of a run, such as "SUMMARY passed=76 failed=0". It has the other counts only if they are
// not 0.
func (s Summary) String() string {
	text := fmt.Sprintf("SUMMARY passed=%d failed=%d", s.Passed, s.Failed)
	if s.Known > 0 {
		text += fmt.Sprintf(" known=%d", s.Known)
	}
	if s.Inconclusive > 0 {
		text += fmt.Sprintf(" inconclusive=%d", s.Inconclusive)
	}
	if s.Skipped > 0 {
		text += fmt.Sprintf(" skipped=%d", s.Skipped)
	}
	if s.NotRun > 0 {
		text += fmt.Sprintf(" not_run=%d", s.NotRun)
	}
	return text
}
