package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/internal/report/story"
)

// Search lists the faults of a searching scenario.
type Search struct {
	// Horizon is how long each run lasted, apart from the time that its steps skipped.
	Horizon time.Duration `json:"horizon_ns"`
	// Faults is in the order of injection. It is empty if the run without a fault did not pass.
	Faults []SearchedFault `json:"faults"`
}

// HasSearched reports whether r is that of a search that has planned faults.
func (r Result) HasSearched() bool { return r.Search != nil && len(r.Search.Faults) > 0 }

// SearchedFault is one fault of a search at one injection point.
type SearchedFault struct {
	// Kind is a value of the scenario's key `faults`, such as "killed".
	Kind string `json:"kind"`
	// Text names the injection point and the fault, such as "worker, at POST /charges: lost reply".
	Text    string       `json:"text"`
	Outcome FaultOutcome `json:"outcome"`
	// Failed has the titles of the checks that failed.
	Failed []string `json:"failed,omitempty"`
	// Why says why the fault was not injected, or why its run is inconclusive.
	Why string `json:"why,omitempty"`
}

// FaultOutcome is what became of one fault of a search.
type FaultOutcome string

// The outcomes of a fault of a search.
const (
	FaultPassed       FaultOutcome = "passed"
	FaultFailed       FaultOutcome = "failed"
	FaultInconclusive FaultOutcome = "inconclusive"
	FaultNotInjected  FaultOutcome = "not injected" // its run did not reach the injection point, for example
	FaultNotRun       FaultOutcome = "not run"      // the search ended early
)

// Cause describes the faults of a search under which an entry does not pass.
type Cause struct {
	// Kind and Text are those of the first such fault. The entry comes from its run.
	Kind string `json:"kind"`
	Text string `json:"text"`
	// Count is the number of all such faults, and Kinds lists their kinds.
	Count int      `json:"count"`
	Kinds []string `json:"kinds"`
	// IsPartial is true if the search ended early, so that further faults may fail.
	IsPartial bool `json:"-"`
	// Story is the timeline of the first fault's run. Notes are the warnings that only this run has.
	Story []string `json:"story"`
	Notes []string `json:"notes,omitempty"`
}

// SetStory sets c.Story from a timeline without secrets.
func (c *Cause) SetStory(lines []story.Line) {
	c.Story = append([]string{}, story.Text(lines)...)
}

// lines explains the cause of an entry. It leaves out a story that was shown for the earlier entry, which may be nil.
func (c *Cause) lines(earlier *Cause) []string {
	const shown = 6
	kinds := strings.Join(c.Kinds[:min(shown, len(c.Kinds))], ", ")
	if len(c.Kinds) > shown {
		kinds += ", …"
	}
	heading := fmt.Sprintf("under %d faults (%s). The first:", c.Count, kinds)
	if c.Count == 1 {
		heading = fmt.Sprintf("under 1 fault (%s):", kinds)
	}
	if c.IsPartial {
		heading = strings.Replace(heading, "under", "under at least", 1)
	}
	if earlier != nil && earlier.Text == c.Text && slices.Equal(earlier.Story, c.Story) {
		return []string{heading + " the run above"}
	}
	lines := []string{heading, c.Text}
	for _, line := range c.Story {
		lines = append(lines, "  "+line)
	}
	for _, note := range c.Notes {
		lines = append(lines, "note "+note)
	}
	return lines
}

// searchReport is the ShortReport of a search that has injected faults: a line for each check, and the first failing
// run below each that did not pass.
func searchReport(r Result) (lines []string) {
	var earlier *Cause
	for _, o := range outcomes(r) {
		if o.verdict == check.Pass {
			lines = append(lines, o.word()+" "+o.entry.Line.Statement())
			continue
		}
		lines = append(lines, fmt.Sprintf("%s %s   %s", o.word(), o.describe(), o.entry.At))
		explained := o.reasons()
		if cause := o.entry.Cause; cause != nil {
			explained, earlier = slices.Concat(explained, cause.lines(earlier)), cause
		}
		for _, line := range explained {
			lines = append(lines, "     "+line)
		}
	}
	return append(lines, coverageLines(r)...)
}

// faultLines lists every fault of a search with its outcome.
func faultLines(search *Search) (lines []string) {
	for _, f := range search.Faults {
		line := fmt.Sprintf("fault %-12s %s: %s", f.Outcome, f.Kind, f.Text)
		if why := cmp.Or(f.Why, strings.Join(f.Failed, "; ")); why != "" {
			line += " (" + why + ")"
		}
		lines = append(lines, line)
	}
	return lines
}

// coverageLines returns the count of a search's faults, and its notes. It is empty for any other scenario.
func coverageLines(r Result) (lines []string) {
	for _, entry := range r.Entries {
		if r.Search != nil && (entry.Kind == Faults || entry.Kind == Note) {
			lines = append(lines, fmt.Sprintf("%s %s", entry.Kind, entry.Text))
		}
	}
	return lines
}
