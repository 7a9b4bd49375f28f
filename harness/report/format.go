package report

import (
	"errors"
	"fmt"
	"io"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/scenario/yaml"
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
	// Rerun makes the command that runs a scenario again.
	Rerun Rerun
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

// Formats returns all formats, sorted by name.
func Formats() []Format {
	return []Format{
		{"github", "summary.md", newStepSummary},
		{"html", "report.html", NewHTML},
		{"json", "report.json", newJSON},
		{"junit", "junit.xml", newJUnit},
		{"text", "report.txt", NewText},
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
	return Format{}, errors.New(yaml.Unknown("format", name, names))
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

// verdictWord is the verdict in one word, or "skipped".
func verdictWord(r Result) string {
	if r.Skipped != "" {
		return "skipped"
	}
	return r.Verdict.String()
}
