package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"lostreply/harness/check"
	"lostreply/harness/yaml"
)

// Reporter writes the results of a run in one format.
type Reporter interface {
	// Result adds the result of one scenario.
	Result(r Result)
	// Close writes the rest. It returns the first error of the writer.
	Close(end End) error
}

// End describes how a run ended.
type End struct {
	// Notes say what did not run, and why.
	Notes []string
	// NotRun is how many of the chosen scenarios gave no result.
	NotRun int
	// Error is an error of lostreply itself, outside all scenarios.
	Error string
	// Took is how long the whole run took.
	Took time.Duration
}

// verdict is the verdict of the whole run. With an error, it is never a pass.
func (e End) verdict(summary check.Summary) check.Verdict {
	if verdict := summary.Verdict(); e.Error == "" || verdict != check.Pass {
		return verdict
	}
	return check.Inconclusive
}

// Options apply to all formats.
type Options struct {
	// Verbose prints every event, and what each worker printed. Only the text format uses it.
	Verbose bool
	// Again makes the command that runs a scenario again.
	Again Again
	// WorkDir is the working folder, relative to the repository. GitHub needs file names relative to the repository.
	WorkDir string
}

// Format is one way to write results.
type Format struct {
	// Name is the value of --format.
	Name string
	// File is the name of the file in the folder of --out.
	File string
	// New makes a reporter that writes to out.
	New func(out io.Writer, options Options) Reporter
}

// Formats returns all formats, by name.
func Formats() []Format {
	return []Format{
		{"github", "summary.md", newStepSummary},
		{"html", "report.html", newHTML},
		{"json", "report.json", newJSON},
		{"junit", "junit.xml", newJUnit},
		{"text", "report.txt", newText},
	}
}

// FormatNamed finds a format. Its error lists the valid names.
func FormatNamed(name string) (Format, error) {
	var names []string
	for _, format := range Formats() {
		if format.Name == name {
			return format, nil
		}
		names = append(names, format.Name)
	}
	return Format{}, fmt.Errorf("%s", yaml.Unknown("format", name, names))
}

// Count is the summary of one result.
func Count(r Result) check.Summary {
	if r.Skipped != "" {
		return check.Summary{Skipped: 1}
	}
	var summary check.Summary
	for _, o := range outcomes(r) {
		summary.Add(o.verdict)
	}
	return summary
}

// timingNote says how long a scenario took, and how many times it ran.
func timingNote(r Result) string {
	return fmt.Sprintf("took %s, attempts=%d", r.Duration.Round(time.Millisecond), r.Attempts)
}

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

// maxInlineLength is the greatest combined length at which two values are still shown above their diff.
const maxInlineLength = 100

// maxReasons is how many lines of a difference, or of what a worker printed, are shown in a short report.
const maxReasons = 4

// reasons explains an outcome: what differs, or what the workers printed.
func (o outcome) reasons() []string {
	if o.entry.Kind != Check {
		return o.entry.Context
	}
	lines := slices.DeleteFunc(check.Explain(o.entry.Line), func(line string) bool {
		return strings.HasPrefix(line, "  ") // it is in both lists
	})
	if n := len(o.entry.Line.Columns); n > 0 && n <= maxReasons {
		lines = nil // describe has them all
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

// notPassed returns the outcomes that did not pass.
func notPassed(r Result) []outcome {
	var failed []outcome
	for _, o := range outcomes(r) {
		if o.verdict != check.Pass {
			failed = append(failed, o)
		}
	}
	return failed
}
