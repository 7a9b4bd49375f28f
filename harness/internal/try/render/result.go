// Package render turns a verdict into terminal output, JSON and the HTML report. It does not affect the verdict, and
// runs no programs. Start reading at [Output.Render].
//
// A finding's story is the short timeline of a run that is printed below its headline.
//
//   - outcome.go renders a finding, questions.go a question, and advice.go a diagnosis.
//   - story.go selects the events of a story, and source.go maps them to source lines.
//   - text.go prints the result, table.go the questions, and preview.go a dry run. words.go wraps lines.
//   - page.go writes the HTML report, and join.go merges the results of jobs and shards.
//   - announced.go traces the findings in the progress output to the final report.
package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/report/story"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/scenario/yaml"
)

// Finding is one bug as it is reported to the user, with all the anomalies that it causes.
type Finding struct {
	Job      string   `json:"job,omitempty"` // empty for an unnamed job
	Name     string   `json:"name"`          // stripe-pay-new-key-per-attempt; a key for `accept` in system.yaml
	Headline string   `json:"headline"`      // CHARGED TWICE
	Summary  string   `json:"summary"`       // 1 order, 2 charges
	Story    []string `json:"story"`         // the timeline of the run, line by line
	// Rows lists the rows that violate an invariant. Summary is then the invariant's name.
	Rows []string `json:"rows,omitempty"`
	// Imbalance describes how a table and a service disagree about an amount. It is empty if they agree.
	Imbalance string `json:"books,omitempty"`
	// Serial describes the valid outcomes of two concurrent jobs, with one line per serial order.
	Serial []string `json:"serial,omitempty"`
	// Also lists further anomalies that the bug causes in this run or in others, most severe first.
	Also []string `json:"also,omitempty"`
	// Differences lists everything that differs in any run of the finding. Also is a selection for the terminal.
	Differences []Difference `json:"differences"`
	// Caveat explains why the saved test may not fail reliably. It is empty if the finding always reproduced.
	Caveat string `json:"repeats,omitempty"`
	Advice
	Faults int    `json:"faults"` // number of faults that expose the bug; 0 if none is needed
	File   string `json:"file"`   // path of the saved regression test
	// FirstFault identifies the first fault that exposed the bug. It is zero if no fault is needed.
	FirstFault FaultPosition `json:"first_fault,omitzero"`
	// Includes names the findings of other jobs or requests that were merged into this one. Each has its own test.
	Includes []string `json:"includes,omitempty"`
	Where

	// Fault describes the fault in Story, such as "worker, at POST /charges: crash before the reply arrives".
	Fault string `json:"fault,omitempty"`

	cause            verdict.Cause
	subjects         []string // the affected calls, tables and keys
	points           []string // see verdict.Finding.Points
	triggers         []string // see verdict.Extent
	jobs             []string // the name of its job, or both names for an interleaving
	site             string   // the injection point of Fault, such as "POST /charges"
	isStripes        bool     // the job is a built-in Stripe job
	harmsStoredMoney bool     // any of its anomalies is in a balance or a paid plan
	anomaly          oracle.Anomaly
	sightings        []sighting
	rank             int // verdict.Fault.Order of the run in Story
	drawn            report.TrialFinding
	addLines         func() // see renderer.deferLines
}

// Difference is one way in which the runs of a finding differ from a valid outcome.
type Difference struct {
	Name string `json:"name"` // the key under `roles`, such as "wallets.cents: lower"
	Text string `json:"text"` // "done twice: wallets.cents is 40 instead of 70"
	// IsHeadline is true for the difference that the finding's headline describes.
	IsHeadline bool `json:"headline,omitempty"`
	// IsDeclared is true if the user has declared this difference important. It is then always printed.
	IsDeclared bool `json:"declared,omitempty"`
}

// FaultPosition identifies a fault by its kind and its position in the injection order.
type FaultPosition struct {
	Position int    `json:"position"` // among the faults of all jobs, from 1
	Kind     string `json:"kind"`
}

func earlier(a, b FaultPosition) FaultPosition {
	if b.Position < a.Position {
		return b
	}
	return a
}

// Report is the result of a try session. Its JSON encoding is the machine-readable output of `try`.
type Report struct {
	// Status is the combined verdict of all jobs and shards.
	Status verdict.Status `json:"status"`
	// Tried counts the faults that were run, which is fewer than Planned after an interruption. Judged counts the tried
	// faults for which the oracle reached a verdict.
	Tried   int `json:"tried"`
	Planned int `json:"planned"`
	Judged  int `json:"judged"`
	// Impossible counts the tried faults that turned out not to apply to these programs. NotTested gives the reasons.
	Impossible int `json:"impossible,omitempty"`
	// BeyondLimit counts the faults that were skipped because of --max-faults or --time.
	BeyondLimit int `json:"beyond_limit,omitempty"`
	// IsOutOfTime is true if faults were skipped because of --time.
	IsOutOfTime bool `json:"out_of_time,omitempty"`
	// Extra counts the additional faults that --all would inject. SecondsForRest estimates how long the Extra and
	// BeyondLimit faults would take.
	Extra          int `json:"extra,omitempty"`
	SecondsForRest int `json:"seconds_for_rest,omitempty"`
	// Findings is sorted by severity, most severe first.
	Findings []Finding `json:"findings"`
	// Questions lists the differences that only the user can classify.
	Questions []Question `json:"questions,omitempty"`
	// Known lists the findings that the user has accepted, each as "NAME: ANOMALY (REASON)".
	Known []string `json:"known,omitempty"`
	// Gone lists the entries under `accept` that no fault reproduced. It is empty unless all faults were tried.
	Gone []string `json:"gone,omitempty"`
	// Unused lists the roles that matched nothing. They prevent a pass.
	Unused []string `json:"unused,omitempty"`
	// Warnings are always printed, but don't affect the verdict.
	Warnings []string `json:"warnings,omitempty"`
	// PageFile is the path of the HTML report.
	PageFile string `json:"picture"`
	// WorkDir is the directory, within the repository, to which source locations are relative. It is set only on
	// GitHub.
	WorkDir string `json:"work_dir,omitempty"`
	// Compared lists the calls, tables and keys that the oracle compared. NotCompared lists the data that it excluded,
	// such as values that vary between fault-free runs.
	Compared    []string `json:"compared"`
	NotCompared []string `json:"set_aside,omitempty"`
	// Tolerated lists what each rule in docs/reference/RULES.md tolerated, as in "in-flight: smtp.send".
	Tolerated []string `json:"excused,omitempty"`
	// LeftOut lists the calls, writes and reads that are not injection points, with one line per reason.
	LeftOut []string `json:"left_out,omitempty"`
	// Stubbed lists the baseline calls that got a generic stubbed response.
	Stubbed []string `json:"made_up,omitempty"`
	// Invented lists the reads, in any run, for which a fake had to invent data, each as "SERVICE: HOW TO SUPPLY IT".
	Invented []string `json:"invented,omitempty"`
	// Notes lists harmless differences and other remarks.
	Notes []string `json:"notes,omitempty"`
	// NotTested lists the gaps in coverage, such as an address that has no fake.
	NotTested []string `json:"not_tested,omitempty"`
	// WorstGap is the most severe gap in coverage.
	WorstGap Gap `json:"worst_gap,omitzero"`
	// Inconclusive lists the runs and checks that reached no verdict.
	Inconclusive []verdict.InconclusiveResult `json:"inconclusive,omitempty"`
}

// Gap is a gap in a session's coverage, such as a fault that was skipped.
type Gap struct {
	Text     string            `json:"text"`
	Severity classify.Severity `json:"severity"`
}

// Or returns the more severe of two gaps, or g if they are equally severe. The zero Gap means no gap.
func (g Gap) Or(other Gap) Gap {
	if g.Text == "" || other.Text != "" && other.Severity < g.Severity {
		return other
	}
	return g
}

// GapOf describes the first of the most severe skipped faults. It returns the zero Gap if there are none.
func GapOf(job plan.Job, left []plan.Planned) Gap {
	if len(left) == 0 {
		return Gap{}
	}
	first := slices.MinFunc(left, func(a, b plan.Planned) int { return int(a.Severity() - b.Severity()) })
	// The description comes first, so that it survives if the line is truncated.
	return Gap{job.Prefix(": ") + first.Description + " (" + first.Where() + ")", first.Severity()}
}

// Remarks contains the notes, coverage gaps and fault counts that are collected while a job is tested. Most are copied
// to the [Report] fields of the same name.
type Remarks struct {
	Notes, NotTested            []string
	Planned, BeyondLimit, Extra int
	IsOutOfTime                 bool `json:"-"`
	TimeForRest                 time.Duration
	WorstGap                    Gap `json:"-"`
	// Positions maps each fault's key to its position in the injection order, from 1.
	Positions map[string]int `json:"-"`
}

// firstFaultOf returns the earliest injected fault that exposed f.
func (r Remarks) firstFaultOf(f verdict.Finding) FaultPosition {
	position := func(o verdict.Outcome) int { return r.Positions[o.Fault.Key] }
	first := slices.MinFunc(f.Runs, func(a, b verdict.Outcome) int { return position(a) - position(b) })
	return FaultPosition{position(first), first.Fault.Kind}
}

// renderer contains the context needed to render the verdict on one job.
type renderer struct {
	*plan.Plan
	Model  *oracle.Model
	System *project.System

	locate        Locate
	baselineStory []story.Line
}

// Render turns the verdict on one job into its part of the report. files contains the path of each finding's saved
// test, in the order of v.Findings. locate is not called until [Output.Publish].
func (o Output) Render(
	v verdict.Verdict,
	pl *plan.Plan,
	system *project.System,
	remarks Remarks,
	files []string,
	locate Locate,
) Part {
	t := &renderer{Plan: pl, Model: v.Model(), System: system, locate: noLines}
	baseline := &outcome{}
	baseline.History = pl.Baseline()
	t.baselineStory = t.forStory(baseline, nil).Story()
	r := Report{
		Status:         v.Status(),
		Planned:        remarks.Planned,
		BeyondLimit:    remarks.BeyondLimit,
		IsOutOfTime:    remarks.IsOutOfTime,
		Extra:          remarks.Extra,
		SecondsForRest: Seconds(remarks.TimeForRest),
		Findings:       []Finding{},
		Compared:       t.Model.Compared(),
		NotCompared:    t.Model.Excluded(),
		Tolerated:      toleratedIn(v.Outcomes()),
		Invented:       v.Invented(),
		LeftOut:        pl.LeftOut(),
		Inconclusive:   v.InconclusiveResults(),
		Known:          knownIn(v, system),
		Notes:          slices.Clone(remarks.Notes),
		NotTested:      slices.Clone(remarks.NotTested),
		WorkDir:        o.WorkDir,
	}
	for i, each := range v.Findings() {
		r.Findings = append(r.Findings, t.finding(each, files[i]))
		r.Findings[i].FirstFault = remarks.firstFaultOf(each)
	}
	for _, each := range v.Questions() {
		r.Questions = append(r.Questions, t.question(each))
	}
	var cells []report.TrialFault
	for _, each := range v.Outcomes() {
		r.count(each)
		if each.Fault.Kind != "" {
			cells = append(cells, t.triedCell(t.outcomeOf(each)))
		}
	}
	for _, op := range pl.Baseline().Operations {
		if op.Call != nil && system.InventsResponse(op) {
			r.Stubbed = append(r.Stubbed, system.Label(op)+" at "+op.Server)
		}
	}
	r.WorstGap = remarks.WorstGap
	for _, each := range r.NotTested[len(remarks.NotTested):] { // faults that turned out not to apply
		r.WorstGap = r.WorstGap.Or(Gap{each, classify.Unknown})
	}
	r.WorstGap.Text = system.Conceal(r.WorstGap.Text)
	part := t.part(r, cells, o)
	t.deferLines(part, v, locate)
	return part
}

// Early renders a finding while faults are still being injected. It has no saved test and no source locations yet.
func Early(f verdict.Finding, v verdict.Verdict, pl *plan.Plan, system *project.System) Finding {
	return (&renderer{Plan: pl, Model: v.Model(), System: system, locate: noLines}).finding(f, "")
}

// count adds one run to the fault counts, and collects its notes and coverage gaps.
func (r *Report) count(o verdict.Outcome) {
	if o.Counts() {
		r.Tried++
	}
	if o.Inconclusive != "" {
		return
	}
	if o.IsJudged() {
		r.Judged++
	} else if o.Counts() {
		r.Impossible++
	}
	r.NotTested, r.Notes = append(r.NotTested, o.NotTested), append(r.Notes, o.Note)
	for _, d := range o.Anomalies {
		r.Notes = append(r.Notes, d.Note())
	}
}

// knownIn returns one line for each accepted finding that was reproduced.
func knownIn(v verdict.Verdict, system *project.System) (lines []string) {
	isListed := map[string]bool{}
	for _, o := range v.Outcomes() {
		for _, each := range o.Accepted {
			if known, _ := yaml.Get(system.Loaded().Accept, each.Name); !isListed[each.Name] {
				lines = append(lines, fmt.Sprintf("%s: %s (%s)", each.Name, each.Anomaly.Text(), known.Reason))
				isListed[each.Name] = true
			}
		}
	}
	return lines
}

// toleratedIn returns one line per oracle rule, with the names of the differences that the rule tolerated.
func toleratedIn(outcomes []verdict.Outcome) (lines []string) {
	names := map[string][]string{}
	for _, o := range outcomes {
		for _, d := range o.Tolerated() {
			names[d.Rule] = append(names[d.Rule], d.Name)
		}
	}
	for _, rule := range compare.Rules {
		if all := slices.Compact(slices.Sorted(slices.Values(names[rule.Name]))); len(all) > 0 {
			lines = append(lines, rule.Name+": "+strings.Join(all, ", "))
		}
	}
	return lines
}

// moneyFirst orders findings for the report. Wrong charges and refunds come first, then wrong balances and paid plans
// in a database, and then the rest by severity.
func moneyFirst(a, b Finding) int {
	if min(a.anomaly.Severity, b.anomaly.Severity) == classify.Money {
		return compareFindings(a, b)
	}
	return cmp.Or(
		plan.CompareBools(b.anomaly.IsStoredMoney, a.anomaly.IsStoredMoney), // the headline, before a side effect
		plan.CompareBools(b.harmsStoredMoney, a.harmsStoredMoney),
		compareFindings(a, b),
	)
}

// compareFindings orders findings by severity, most severe first.
func compareFindings(a, b Finding) int {
	return cmp.Or(oracle.Compare(a.anomaly, b.anomaly), a.rank-b.rank)
}

// lists returns pointers to all the string lists of r, always in the same order.
func (r *Report) lists() []*[]string {
	return []*[]string{
		&r.Known,
		&r.Compared,
		&r.NotCompared,
		&r.Tolerated,
		&r.LeftOut,
		&r.Stubbed,
		&r.Invented,
		&r.Notes,
		&r.NotTested,
		&r.Unused,
		&r.Warnings,
		&r.Gone,
	}
}

// tidy masks secrets in the report's lists, and removes empty and duplicate entries.
func (r *Report) tidy(conceal func(string) string) {
	for _, list := range r.lists() {
		var unique []string
		for _, each := range *list {
			each = conceal(each)
			if each != "" && !slices.Contains(unique, each) {
				unique = append(unique, each)
			}
		}
		*list = unique
	}
	var results []verdict.InconclusiveResult
	for _, each := range r.Inconclusive {
		each.Subject, each.Reason = conceal(each.Subject), conceal(each.Reason)
		if !slices.Contains(results, each) {
			results = append(results, each)
		}
	}
	r.Inconclusive = results
}

// InconclusiveLines formats each inconclusive result as "SUBJECT: REASON".
func (r *Report) InconclusiveLines() (lines []string) {
	for _, each := range r.Inconclusive {
		lines = append(lines, each.String())
	}
	return lines
}
