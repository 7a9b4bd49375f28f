package report

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"lostreply/harness/check"
)

// outcome is a check, or the reason why a scenario is inconclusive. Every format has a line for each.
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
		return outcome{entry, entry.Line.Title, entry.Line.Verdict}
	}
	return outcome{entry, entry.Text, check.Inconclusive}
}

// word is the verdict, padded to line up: "ok  ", "FAIL" or "INCONCLUSIVE".
func (o outcome) word() string { return fmt.Sprintf("%-4s", check.Line{Verdict: o.verdict}.Word()) }

// statement is the outcome as written in evidence: "FAIL task state (expected=UNKNOWN, actual=FAILED)".
func (o outcome) statement() string {
	if o.entry.Kind == Check {
		return o.entry.Line.String()
	}
	return "INCONCLUSIVE " + o.entry.Text
}

// describe is the outcome in plain words: "push effects: expected 1, was 2".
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
