// Package draft writes the first searching scenarios of an application, which the user then adjusts. A draft restates
// runs without a fault: how many calls took effect, how rows ended, and what the client was told. It is plain YAML, so
// nothing is inferred when it runs, and every guess is a line that the user can read and delete.
//
// Start reading at [All].
//
//   - job.go: the steps of a job
//   - quantities.go and states.go: what a draft counts in a run
//   - checks.go and requests.go: the checks of those quantities, and of the responses
//   - one_job.go, two_jobs.go, payments.go and races.go: one kind of draft each
//   - file.go: the text
package draft

import (
	"fmt"
	"slices"
	"sync"

	"lostreply/harness/history"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
)

// Application is what all jobs share.
type Application struct {
	System *scenario.System
	// Parameterize replaces the secrets in a text by placeholders.
	Parameterize func(string) string
	// Start and Restart are the runs of the programs without a job, at their first start and at their second.
	Start, Restart history.History
	// Observe executes some steps without a fault, and returns false if they could not be completed. It is called
	// concurrently.
	Observe func([]scenario.Step) (history.History, bool)
	// Exists reports whether the user has a scenario with that name. No run is made for it.
	Exists func(name string) bool
}

// Draft is one scenario.
type Draft struct {
	// Name is that of the scenario and of its file. It is unique.
	Name string
	// Text is the file's content. Without HasCheck, it is invalid until the user adds one.
	Text     string
	HasCheck bool
	// IsKept is true if the scenario exists. Text is then empty.
	IsKept bool
}

// candidate is a draft whose runs have yet to show whether it is useful.
type candidate struct {
	name string
	// write returns the file. If there is none, it may say why.
	write func() (_ *file, whyNot string)
}

// All returns the drafts for some jobs, and notes on those that a user may miss.
func All(app Application, jobs []Job) (drafts []Draft, notes []string) {
	var candidates []candidate
	var drafters []*drafter
	for _, job := range jobs {
		d := newDrafter(app, job)
		candidates = append(candidates, candidate{nameOf(job.subject(), "search"), d.oneJob})
		if len(d.duplicates()) > 0 { // every other draft would restate them
			notes = append(notes, "the "+job.description()+" repeats a call without any fault. Fix that, and run init again for more drafts")
			continue
		}
		drafters = append(drafters, d)
		candidates = append(candidates,
			candidate{nameOf(job.subject(), "two jobs"), d.twoJobs},
			candidate{nameOf(job.subject(), "payment"), d.payment},
			candidate{nameOf(job.subject(), "subscription"), d.subscription})
	}
	candidates = append(candidates, racesOf(drafters)...)

	results, reasons := make([]Draft, len(candidates)), make([]string, len(candidates))
	var running sync.WaitGroup
	uses := map[string]int{}
	for i, c := range candidates {
		if uses[c.name]++; uses[c.name] > 1 { // as for the jobs pay_a and pay-a
			c.name = fmt.Sprint(c.name, "-", uses[c.name])
		}
		if results[i] = (Draft{Name: c.name, IsKept: app.Exists(c.name)}); results[i].IsKept {
			continue
		}
		running.Go(func() {
			var f *file
			if f, reasons[i] = c.write(); f != nil {
				results[i].Text, results[i].HasCheck = f.text(app, c.name), f.hasCheck()
			}
		})
	}
	running.Wait()
	for i, each := range results {
		if each.IsKept || each.Text != "" {
			drafts = append(drafts, each)
		} else if reasons[i] != "" {
			notes = append(notes, each.Name+" is not drafted: "+reasons[i])
		}
	}
	return drafts, notes
}

// drafter writes the drafts of one job.
type drafter struct {
	Application
	job Job
	// first is the job's own run, and start and restart are those of the Application.
	first, start, restart *run
	// withTwo returns the run with two jobs, or nil if there is none. varying returns what differs between two runs of
	// one job. Each makes its run only once, and only if a draft needs it.
	withTwo func() *run
	varying func() variation
}

func newDrafter(app Application, job Job) *drafter {
	d := &drafter{Application: app, job: job, first: newRun(job.Run), start: newRun(app.Start), restart: newRun(app.Restart)}
	d.withTwo = sync.OnceValue(func() *run {
		if !job.IsAdded() || !job.DiffersEachTime() {
			return nil
		}
		return d.observe(job.steps(app.System, 2))
	})
	d.varying = sync.OnceValue(func() variation { return variationBetween(d.first, d.repeat()) })
	return d
}

// observe runs some steps as a search would without a fault. It returns nil if they could not be completed.
func (d *drafter) observe(steps []scenario.Step) *run {
	h, isComplete := d.Observe(workloadOf(d.System, steps, nil).Baseline())
	if !isComplete {
		return nil
	}
	return newRun(h)
}

// repeat returns a second run of the job. The first half of the run with two jobs serves, if the job is done by then.
func (d *drafter) repeat() *run {
	if len(d.job.After) == 0 && d.job.Requests && !d.job.Once && d.isDoneAtEnd(d.first) {
		if two := d.withTwo(); two != nil {
			return two.until(two.Marked(betweenMark))
		}
	}
	if again := d.observe(d.job.steps(d.System, 1)); again != nil {
		return again
	}
	return d.first
}

// faultsIn returns the faults of some kinds that a search has for the run of some steps. A search is inconclusive if it
// names a kind that has none.
func (d *drafter) faultsIn(r *run, steps []scenario.Step, kinds ...string) []plan.Planned {
	return plan.New(workloadOf(d.System, steps, kinds), r.History).Faults()
}

// kindsOf returns the different kinds of some faults, sorted.
func kindsOf(faults []plan.Planned) (kinds []string) {
	for _, each := range faults {
		kinds = append(kinds, each.Kind)
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}
