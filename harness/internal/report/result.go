// Package report renders scenario results: in the formats of --format, as evidence (golden files that are compared byte
// for byte), and as SUMMARY.md. It runs nothing, so it can also render a saved result.
//
// Start with Result, below. format.go lists the formats, and most have a file of their own. They share explain.go,
// which describes a failure, both in one line and in detail.
package report

import (
	"fmt"
	"slices"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report/picture"
	"lostreply/harness/internal/report/story"
)

// Kind says what an entry of a result is.
type Kind string

// The kinds of entries.
const (
	Check        Kind = "check"        // the result of a check
	Held         Kind = "held"         // the event that a step held
	Sent         Kind = "sent"         // a request that a step sent to a worker
	Note         Kind = "note"         // varies from run to run, and is not part of evidence
	Faults       Kind = "faults"       // counts the faults of a search, and is not part of evidence
	Unchecked    Kind = "unchecked"    // an effect that no check would miss, with a check in Context; not part of evidence
	Inconclusive Kind = "inconclusive" // why the scenario is inconclusive
)

// Entry is one line of a result.
type Entry struct {
	Kind Kind `json:"kind"`
	// Line is the comparison, if the entry is a check.
	Line check.Line `json:"line,omitzero"`
	// Text is the message of an entry that is not a check.
	Text string `json:"text,omitempty"`
	// At is the position of the step that produced the entry, as file:line.
	At string `json:"at,omitempty"`
	// Step is the YAML source of the step that produced the entry. It is set only if the entry did not pass.
	Step []string `json:"step,omitempty"`
	// Facts shows the results of the system's named queries at the time of a check that did not pass. It is omitted if
	// they are unchanged since the last entry that shows them.
	Facts []string `json:"facts,omitempty"`
	// After is the number of events that were recorded before this entry.
	After int `json:"after"`
	// Event is the sequence number of the held event; 0 for none.
	Event int `json:"event,omitempty"`
	// WorkerEnded marks an inconclusive entry whose cause is a worker that ended by itself.
	WorkerEnded bool `json:"worker_ended,omitempty"`
	// Context is shown below an entry that did not pass, such as the last lines of a worker.
	Context []string `json:"context,omitempty"`
	// Hint says more about a failed check, such as why the scenario itself may have caused it.
	Hint string `json:"hint,omitempty"`
	// IsAboutFile marks a failure that needs no events to explain it, such as a known entry that is fixed.
	IsAboutFile bool `json:"about_file,omitempty"`
	// Failure numbers a new failure within a command's output, from 1. Checks that fail under the same faults share it.
	Failure int `json:"failure,omitempty"`
	// Cause is set if the entry comes from a run of a search with a fault.
	Cause *Cause `json:"cause,omitempty"`
	// Err is the error behind an inconclusive entry, for errors.Is. It may contain secrets: print Text instead.
	Err error `json:"-"`
}

// HasSameText reports whether two entries have the same kind and message.
func (e Entry) HasSameText(other Entry) bool { return e.Kind == other.Kind && e.Text == other.Text }

// Result is the result of one scenario.
type Result struct {
	Scenario string `json:"scenario"`
	Title    string `json:"title"`
	System   string `json:"system"`
	// Version is a hash of what the scenario does and checks: see scenario.Scenario.
	Version string `json:"scenario_version,omitempty"`
	// Build is the lostreply.Build that has made the result. Only the commands set it.
	Build   string `json:"lostreply_build,omitempty"`
	Variant string `json:"variant,omitempty"`
	// Day is the day on which its runs began, if lostreply has chosen it.
	Day    known.Day `json:"day,omitempty"`
	File   string    `json:"file"`
	Limits []string  `json:"limits,omitempty"`

	Verdict check.Verdict `json:"verdict"`
	// Skipped says why the scenario did not run; empty if it ran.
	Skipped string `json:"skipped,omitempty"`
	// IsStopped is true if --fail-fast has ended the scenario before it had a verdict. It counts as not run.
	IsStopped bool `json:"-"`

	Entries []Entry         `json:"entries"`
	History history.History `json:"history"`
	// Search is set for a searching scenario.
	Search *Search `json:"search,omitempty"`
	// Known is what `accept` would change. It is nil if that can't take the result.
	Known *known.Changes `json:"known_changes,omitempty"`
	// Reproduction is set for a search that has a failing run. History is then that of this run.
	Reproduction *Reproduction `json:"-"`
	// Attempts is how many times the scenario ran: more than once only with --repeat.
	Attempts int           `json:"attempts"`
	Duration time.Duration `json:"duration_ns"`
}

// Judge sets the verdict. The scenario fails if a check failed. Otherwise it is inconclusive if it was skipped, has an
// inconclusive entry, or has no check.
func (r *Result) Judge() { r.Verdict = Count(*r).Verdict() }

// Lines returns the results of the checks, in order.
func (r *Result) Lines() []check.Line {
	var lines []check.Line
	for _, entry := range r.Entries {
		if entry.Kind == Check {
			lines = append(lines, entry.Line)
		}
	}
	return lines
}

// Failures returns the numbers by which `accept` selects the failures that are not known: from 1, sorted, and each once.
// Checks that fail under the same faults share a number.
func (r Result) Failures() (numbers []int) {
	for _, entry := range r.Entries {
		numbers = append(numbers, entry.Failure)
	}
	if r.Known != nil { // a result lists only the first values of a check
		for _, each := range r.Known.Add {
			numbers = append(numbers, each.Failure)
		}
	}
	slices.Sort(numbers)
	return slices.DeleteFunc(slices.Compact(numbers), func(number int) bool { return number == 0 })
}

// NumberedAfter returns a copy of the result whose first failure has the number after last.
func (r Result) NumberedAfter(last int) Result {
	numbers := map[int]int{}
	for i, old := range r.Failures() {
		numbers[old] = last + i + 1
	}
	r.Entries = slices.Clone(r.Entries)
	for i, entry := range r.Entries {
		r.Entries[i].Failure = numbers[entry.Failure]
	}
	if r.Known != nil {
		r.Known = &known.Changes{Add: slices.Clone(r.Known.Add), Remove: r.Known.Remove, Rename: r.Known.Rename}
		for i, each := range r.Known.Add {
			r.Known.Add[i].Failure = numbers[each.Failure]
		}
	}
	return r
}

// Conceal removes secrets: it calls hide on each text that a worker, a service or a database may have written, and on
// the titles, which may contain a placeholder's value. This one place is enough, because every format is made from
// results. The names of workers and events are not changed: they come from the project's own files.
func (r *Result) Conceal(hide func(string) string) {
	hideAll := func(texts []string) (hidden []string) { // a new slice: other results may share the old one
		for _, text := range texts {
			hidden = append(hidden, hide(text))
		}
		return hidden
	}
	for i := range r.Entries {
		entry := &r.Entries[i]
		if entry.Kind != Held { // the text of a held event has only names
			entry.Text = hide(entry.Text)
		}
		entry.Line.Title, entry.Line.Vacuous = hide(entry.Line.Title), hide(entry.Line.Vacuous)
		entry.Line.Expected, entry.Line.Actual = hide(entry.Line.Expected), hide(entry.Line.Actual)
		entry.Line.Why, entry.Line.Difference = hide(entry.Line.Why), hideAll(entry.Line.Difference)
		entry.Line.Columns, entry.Line.Value = hideAll(entry.Line.Columns), hide(entry.Line.Value)
		entry.Step, entry.Facts, entry.Context = hideAll(entry.Step), hideAll(entry.Facts), hideAll(entry.Context)
	}
	r.Title, r.History = hide(r.Title), r.History.Final(hide)
}

// Story returns a human-readable timeline of the run.
func (r Result) Story() []story.Line {
	if r.Reproduction != nil {
		return r.Reproduction.Story
	}
	return story.Build(r.History)
}

// Reproduction describes the failing run of a search, with secrets redacted.
type Reproduction struct {
	Story []story.Line
	// Scenario is the YAML of a search that injects only the fault of this run. It is empty if the run has none.
	Scenario string
}

// storyLines returns the run's timeline as indented text.
func storyLines(r Result) []string {
	lines := story.Text(r.Story())
	for i := range lines {
		lines[i] = "  " + lines[i]
	}
	return lines
}

// ShortReport describes a scenario that did not pass: its timeline, each failed or inconclusive check, and the number
// of checks that passed.
func ShortReport(r Result) []string {
	if r.HasSearched() {
		return searchReport(r)
	}
	lines := append(storyLines(r), failedLines(r)...)
	for _, o := range outcomes(r) {
		if o.entry.Line.Known != "" {
			lines = append(lines, o.passed())
		}
	}
	if passed := Count(r).Passed; passed > 0 {
		lines = append(lines, fmt.Sprintf("ok   %d of the checks", passed))
	}
	return append(lines, coverageLines(r)...)
}

// failedLines describes the entries of one run that did not pass.
func failedLines(r Result) (lines []string) {
	var previous []string
	for _, o := range notPassed(r) {
		lines = append(lines, fmt.Sprintf("%s %s   %s", o.word(), o.describe(), o.entry.At))
		if why := o.reasons(); !slices.Equal(why, previous) {
			previous = why
			for _, line := range why {
				lines = append(lines, "     "+line)
			}
		}
		if o.entry.Hint != "" {
			lines = append(lines, "     "+o.entry.Hint)
		}
	}
	return lines
}

// FirstFailure returns the first outcome that did not pass, in a few words; empty if all passed.
func FirstFailure(r Result) string {
	for _, o := range notPassed(r) {
		return o.describe()
	}
	return ""
}

// FailsAt returns the text for check.Line.Exposes if a check must fail against a variant, such as an old version of a
// library. Picture recognises such a check by this text, and draws it as failed.
func FailsAt(variant, check string) string { return variant + " fails at " + check }

// Picture returns the run's sequence diagram, with its failed checks.
func (r Result) Picture() picture.Picture {
	diagram := picture.Picture{Title: r.Title, Lines: r.Story(), Passed: Count(r).Passed}
	for _, worker := range r.History.Workers {
		diagram.Starts = append(diagram.Starts, worker.WorkerID)
	}
	for _, o := range outcomes(r) {
		line := o.entry.Line
		switch {
		case o.verdict != check.Pass:
			diagram.Failed = append(diagram.Failed, o.describe())
		case line.Exposes == FailsAt(r.Variant, line.Title):
			o.entry.Line.Exposes = ""
			diagram.Failed = append(diagram.Failed, o.describe())
		case line.Exposes != "":
			diagram.Exposed = append(diagram.Exposed, line.Exposes)
		}
	}
	return diagram
}
