// Package report writes results: in the formats of --format, as evidence that is compared byte for byte, and as
// SUMMARY.md. It runs nothing, so it can also print a saved result.
//
// Start with Result, below. format.go lists the formats, and each has a file of its own. They share outcome.go, which
// words a failure in one line, and explain.go, which adds the details.
package report

import (
	"time"

	"lostreply/harness/check"
	"lostreply/harness/history"
)

// Kind says what an entry of a result is.
type Kind string

// The kinds of entries.
const (
	Check        Kind = "check"        // the result of a check
	Held         Kind = "held"         // the event that a step held
	Sent         Kind = "sent"         // a request that a step sent to a worker
	Note         Kind = "note"         // varies from run to run, and is not part of evidence
	Inconclusive Kind = "inconclusive" // why the scenario is inconclusive
)

// Entry is one line of a result.
type Entry struct {
	Kind Kind `json:"kind"`
	// Line is the comparison, if the entry is a check.
	Line check.Line `json:"line,omitzero"`
	// Text is the text of any other entry.
	Text string `json:"text,omitempty"`
	// At is the place of the step that made the entry, as file:line.
	At string `json:"at,omitempty"`
	// Step is the text of that step, if the entry did not pass.
	Step []string `json:"step,omitempty"`
	// Facts are all facts of the system at that moment, if a check did not pass. They are left out if they have not
	// changed since the last entry that has facts.
	Facts []string `json:"facts,omitempty"`
	// After is how many events the history had when the entry was made.
	After int `json:"after"`
	// Event is the sequence number of the held event; 0 for none.
	Event int `json:"event,omitempty"`
	// WorkerEnded marks an inconclusive entry whose cause is a worker that ended by itself.
	WorkerEnded bool `json:"worker_ended,omitempty"`
	// Context is shown below an entry that did not pass, such as the last lines of a worker.
	Context []string `json:"context,omitempty"`
}

// Result is the result of one scenario.
type Result struct {
	Scenario string `json:"scenario"`
	Title    string `json:"title"`
	System   string `json:"system"`
	// Version is a hash of what the scenario does and checks: see scenario.Scenario.
	Version string   `json:"scenario_version,omitempty"`
	Variant string   `json:"variant,omitempty"`
	File    string   `json:"file"`
	Limits  []string `json:"limits,omitempty"`

	Verdict check.Verdict `json:"verdict"`
	// Skipped says why the scenario did not run; empty if it ran.
	Skipped string          `json:"skipped,omitempty"`
	Entries []Entry         `json:"entries"`
	History history.History `json:"history"`
	// Attempts is how many times the scenario ran: more than once only with --repeat.
	Attempts int           `json:"attempts"`
	Duration time.Duration `json:"duration_ns"`
}

// Judge sets the verdict. The scenario fails if a check failed. Otherwise it is inconclusive if it was skipped, has an
// inconclusive entry, or has no check.
func (r *Result) Judge() {
	if r.Skipped != "" {
		r.Verdict = check.Inconclusive
		return
	}
	var verdicts []check.Verdict
	for _, o := range outcomes(*r) {
		verdicts = append(verdicts, o.verdict)
	}
	r.Verdict = check.Worst(verdicts...)
}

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
