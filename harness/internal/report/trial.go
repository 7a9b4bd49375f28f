package report

import (
	_ "embed" // the template
	"fmt"
	"html/template"
	"io"
	"slices"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report/picture"
	"lostreply/harness/internal/report/story"
)

//go:embed trial.html
var trialTemplate string

// Trial is the data of the self-contained HTML report of `try`: the verdict, the findings, and a grid of all faults.
type Trial struct {
	// Project is the system's name, and Command is the command line that started the try session.
	Project, Command string
	// Verdict is one sentence. Class is pass, fail or inconclusive.
	Verdict, Class string
	Findings       []TrialFinding
	Questions      []TrialQuestion
	// Kinds are the fault kinds (the grid's columns), and Points the injection points (its rows).
	Kinds, Points []string
	Faults        []TrialFault
	// Scope lists what was and was not tested. Lists contains further sections that support the verdict.
	Scope, Lists []TrialList
}

// TrialFinding is one bug in the HTML report.
type TrialFinding struct {
	Headline, Summary, Mistake string
	// Advice has the Why and the Fix, which precede the diagram. Also has the details that follow it. Both are pairs of
	// heading and text.
	Advice, Also [][2]string
	// Again is the command that reproduces the finding.
	Again string
	Run   TrialRun
}

// TrialQuestion is a difference from the baseline run that only the user can classify as a bug or as harmless.
type TrialQuestion struct {
	Summary, Mistake string
	// Table contains the question's rows of the question table, and the commands that answer them.
	Table string
	Run   TrialRun
}

// TrialFault is one fault in the report's grid. A cell can contain several.
type TrialFault struct {
	Point, Kind, Words string
	Outcome            Outcome
	Run                TrialRun // empty if it was not tried
}

// Outcome is the result of injecting one fault.
type Outcome string

// The outcomes of a fault.
const (
	Passed   Outcome = "passed"
	Failed   Outcome = "failed"
	Unsure   Outcome = "unsure"
	Noted    Outcome = "noted"
	Unproved Outcome = "inconclusive"
	NotTried Outcome = "not tried"
)

// Sign returns the symbol for the outcome in the report's grid, such as "✓".
func (o Outcome) Sign() string {
	return map[Outcome]string{Passed: "✓", Failed: "✗", Unsure: "?", Noted: "i", Unproved: "!", NotTried: "–"}[o]
}

// TrialList is a titled list in the HTML report. It is omitted if it has no items.
type TrialList struct {
	Heading string
	Items   []string
}

// TrialRun is a run rendered for the HTML report. It is much smaller than the run's history.
type TrialRun struct {
	Picture  template.HTML
	Messages string // see packMessages
	// Differences describes how the run differs from the fault-free run.
	Differences []string
	// Trace is the whole run as text. Only findings and questions have it.
	Trace string `json:",omitempty"`
	// Source is the application code to look at first.
	Source Excerpt `json:",omitzero"`
}

// DrawRun renders a run as a sequence diagram, and highlights the lines that are not in the baseline. If messages is
// true, it embeds the full requests and responses, which a click on a line reveals.
func DrawRun(r Result, baseline []story.Line, differences []string, messages bool) TrialRun {
	diagram := r.Picture()
	diagram.Title, diagram.Failed, diagram.Passed, diagram.ComparedWith = "", nil, 0, baseline
	drawn := TrialRun{Differences: differences}
	if len(diagram.Lines) > 0 {
		drawn.Picture = template.HTML(diagram.Inline())
	}
	if messages {
		drawn.Messages = packMessages(r)
	}
	return drawn
}

// At returns the indexes in t.Faults of the faults in one cell of the grid.
func (t Trial) At(point, kind string) (places []int) {
	for i, each := range t.Faults {
		if each.Point == point && each.Kind == kind {
			places = append(places, i)
		}
	}
	return places
}

// Write writes the page. It omits the columns without a fault.
func (t Trial) Write(out io.Writer) error {
	t.Kinds = items.Filter(t.Kinds, func(kind string) bool {
		return slices.ContainsFunc(t.Faults, func(f TrialFault) bool { return f.Kind == kind })
	})
	err := writePage(out, "trial", struct {
		Trial
		Style    template.CSS
		Outcomes []Outcome
	}{t, template.CSS(picture.Style), []Outcome{Passed, Failed, Unsure, Noted, Unproved, NotTried}})
	if err != nil {
		return fmt.Errorf("write the page: %w", err)
	}
	return nil
}
