package report

import (
	"fmt"
	"slices"

	"lostreply/harness/check"
	"lostreply/harness/report/picture"
	"lostreply/harness/report/story"
)

// Story is what happened in the run, line by line.
func (r Result) Story() []story.Line { return story.Tell(r.History) }

// storyLines returns the story as text, indented.
func storyLines(r Result) []string {
	lines := story.Text(r.Story())
	for i := range lines {
		lines[i] = "  " + lines[i]
	}
	return lines
}

// ShortReport describes a result that did not pass: its story, each outcome that did not pass, and the number of checks
// that passed.
func ShortReport(r Result) []string {
	lines := storyLines(r)
	var previous []string
	for _, o := range notPassed(r) {
		lines = append(lines, fmt.Sprintf("%s %s   %s", o.word(), o.describe(), o.entry.At))
		if why := o.reasons(); !slices.Equal(why, previous) {
			previous = why
			for _, line := range why {
				lines = append(lines, "     "+line)
			}
		}
	}
	if passed := Count(r).Passed; passed > 0 {
		lines = append(lines, fmt.Sprintf("ok   %d of the checks", passed))
	}
	return lines
}

// FirstFailure is the first outcome that did not pass, in a few words; empty if all passed.
func FirstFailure(r Result) string {
	for _, o := range notPassed(r) {
		return o.describe()
	}
	return ""
}

// FailsAt is the text for check.Line.Exposes if a check must fail against a variant, such as an old version of a
// library. Picture recognises such a check by this text, and draws it as failed.
func FailsAt(variant, check string) string { return variant + " fails at " + check }

// Picture is the story and the failed checks, ready to be drawn.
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
