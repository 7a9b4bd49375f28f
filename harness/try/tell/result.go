// Package tell turns judged runs into what the user reads. It changes no verdict, and makes no run. Start reading at
// [Teller.Announce].
//
//   - cause.go says which mistake a run shows, and outcome.go makes one finding of each
//   - tell.go chooses its story, advice.go its Why and Fix, and questions.go collects what only the user can decide
//   - page.go draws all of it, and join.go joins the results of several jobs and shards
package tell

import (
	"cmp"
	"slices"

	"lostreply/harness/judge"
	"lostreply/harness/report"
	"lostreply/harness/report/story"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
)

// Finding is one mistake, with all the harm that it does.
type Finding struct {
	Job      string   `json:"job,omitempty"` // the name of its job; empty if that has none
	Name     string   `json:"name"`          // stripe-pay-twice; `accept` in system.yaml takes it
	Headline string   `json:"headline"`      // CHARGED TWICE
	Summary  string   `json:"summary"`       // 1 order, 2 charges
	Story    []string `json:"story"`         // what the workers did, and what went wrong, line by line
	// Books says how a table and a service disagree about an amount; empty if they don't.
	Books string `json:"books,omitempty"`
	// Also has the further harm that the mistake does, in this run or in others, the worst first.
	Also []string `json:"also,omitempty"`
	// Repeats says why its test may not fail each time; empty if it has repeated.
	Repeats string `json:"repeats,omitempty"`
	Why     string `json:"why,omitempty"` // empty if no rule applies
	Fix     string `json:"fix,omitempty"`
	Faults  int    `json:"faults"` // how many faults end like this; 0 if it needs none
	File    string `json:"file"`   // the scenario that shows it

	cause      Cause
	subjects   []string // all that it harms
	difference judge.Difference
	rank       int // of the run that tells it: see Outcome.order
	drawn      report.TrialFinding
}

// Report is the result of a try.
type Report struct {
	// Tried is how many of the Planned faults were tried: fewer after an interruption. Judged is how many of those had
	// a verdict.
	Tried   int `json:"tried"`
	Planned int `json:"planned"`
	Judged  int `json:"judged"`
	// Impossible is how many of the tried faults could not happen to these programs. NotTested says why.
	Impossible int `json:"impossible,omitempty"`
	// BeyondLimit is how many more faults there are than MaxFaults allows.
	BeyondLimit int `json:"beyond_limit,omitempty"`
	// Findings has the worst first.
	Findings []Finding `json:"findings"`
	// Questions are the differences of which only the user can say whether they do harm.
	Questions []Question `json:"questions,omitempty"`
	// Mistakes are flags and roles that had no effect.
	Mistakes []string `json:"mistakes,omitempty"`
	// Picture is the file of the page that shows the verdict, the findings and all faults.
	Picture string `json:"picture"`
	// Compared are the calls, tables and keys by which runs were compared. SetAside is what else differs between runs.
	Compared []string `json:"compared"`
	SetAside []string `json:"set_aside,omitempty"`
	// MadeUp are the calls whose replies lostreply has made up.
	MadeUp []string `json:"made_up,omitempty"`
	// Notes are differences that do no harm, and findings that the user has accepted.
	Notes []string `json:"notes,omitempty"`
	// NotTested is what was left out, such as an address for which there is no fake.
	NotTested []string `json:"not_tested,omitempty"`
	// Inconclusive lists what has proved nothing, each as "WHAT: REASON".
	Inconclusive []string `json:"inconclusive,omitempty"`
}

// Teller turns the outcomes of one job into a Report.
type Teller struct {
	*plan.Plan
	*Report
	System *project.System

	cells         []report.TrialFault // of the faults that were tried
	baselineStory []story.Line        // see drawRun
	harmed        []string            // the tables, keys and calls that a finding names
}

// CompareFindings puts the worst first.
func CompareFindings(a, b Finding) int {
	return cmp.Or(judge.Compare(a.difference, b.difference), a.rank-b.rank)
}

// Lists returns the lists of texts.
func (r *Report) Lists() []*[]string {
	return []*[]string{&r.Compared, &r.SetAside, &r.MadeUp, &r.Notes, &r.NotTested, &r.Inconclusive, &r.Mistakes}
}

// tidy removes secrets and repeats from the lists.
func (r *Report) tidy(conceal func(string) string) {
	for _, list := range r.Lists() {
		var unique []string
		for _, each := range *list {
			each = conceal(each)
			if each != "" && !slices.Contains(unique, each) {
				unique = append(unique, each)
			}
		}
		*list = unique
	}
}
