// Package picture draws a run as a sequence diagram: SVG for pages and reports, Mermaid for a pull request. Package
// story decides what is told, and in which words. This package decides only where it is drawn.
//
//	PostgreSQL   worker                   Stripe
//	    |          |-- charges 49.00 EUR --->|     a row, made from a story.Line
//	    |          |   x- - - - - - - - - - -|     another row: the reply is lost
//	  a lane     a lane                   a lane
//
// lanes.go chooses the columns, rows.go the rows, and layout.go their positions in pixels.
package picture

import (
	"lostreply/harness/history"
	"lostreply/harness/report/story"
)

// Picture is a run, and the results of its checks.
type Picture struct {
	Title string
	Lines []story.Line
	// Starts gives the order of the workers' lanes. If it is empty, they are in order of appearance.
	Starts []history.WorkerID
	// ComparedWith is the story of another run, for `lostreply diff`. Lines that only this run has are highlighted.
	// If ComparedWith is nil, nothing is highlighted.
	ComparedWith []story.Line
	// Failed are the checks that failed, such as "stripe.pay effects: expected 1, was 2". They are drawn in red, below
	// the diagram.
	Failed []string
	// Exposed is for a scenario that demonstrates a known bug, and so passes when the damage occurs. It describes that
	// damage, such as "two jobs for one order", and is drawn like Failed.
	Exposed []string
	// Passed is how many checks passed.
	Passed int
}
