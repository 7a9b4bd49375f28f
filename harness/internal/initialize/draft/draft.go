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
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
)

// Application is what all jobs share. Its functions are called concurrently.
type Application struct {
	System *scenario.System
	// Parameterize replaces the secrets in a text by placeholders.
	Parameterize func(string) string
	// Start and Restart are the runs of the programs without a job, at their first start and at their second.
	Start, Restart history.History
	// Observe executes some steps without a fault, or says why they could not be completed.
	Observe func([]scenario.Step) (history.History, error)
	// Exists reports whether the user has a scenario with that name. No run is made for it.
	Exists func(name string) bool
	// Save gets each draft as soon as it is ready. If it rejects one, it says why.
	Save func(Draft) (whyNot string)
	// Progress is called whenever a candidate for a draft is done.
	Progress func(done, total int)
}

// Draft is one scenario.
type Draft struct {
	// Name is that of the scenario and of its file. It is unique.
	Name string
	// Text is the file's content. Without HasCheck, it is invalid until the user adds one.
	Text     string
	HasCheck bool
	// ShowsBug is true if the draft is meant to fail without a fault, as the runs have shown a duplicate or a shared key.
	ShowsBug bool
	// IsKept is true if the scenario exists. Text is then empty.
	IsKept bool
}

// candidate is a draft whose runs have yet to show whether it is useful.
type candidate struct {
	name string
	// write returns the file. If there is none, it may say why.
	write func() (_ *file, whyNot string)
}

// All drafts the scenarios of some jobs, and returns notes on those that a user may miss. The plain searches come first, so
// that the user can begin with them.
func All(app Application, jobs []Job) (notes []string) {
	var plain, further []candidate
	var drafters []*drafter
	for _, job := range jobs {
		d := newDrafter(app, job)
		plain = append(plain, candidate{nameOf(job.subject(), "search"), d.oneJob})
		if len(d.duplicates()) > 0 { // every other draft would restate them
			notes = append(notes, "the "+job.description()+" repeats a call without any fault. Fix that, and run init again for more drafts")
			continue
		}
		drafters = append(drafters, d)
		if job.IsAdded() && job.DiffersEachTime() {
			further = append(further, candidate{nameOf(job.subject(), "two jobs"), d.twoJobs})
		}
		if d.charge().group != "" {
			further = append(further, candidate{nameOf(job.subject(), "payment"), d.payment})
		}
		if len(d.first.Subscriptions()) > 0 {
			further = append(further, candidate{nameOf(job.subject(), "subscription"), d.subscription})
		}
	}
	all := withUniqueNames(slices.Concat(plain, further, racesOf(drafters)))

	var mutex sync.Mutex
	done := 0
	total := len(items.Without(all, func(c candidate) bool { return app.Exists(c.name) })) // a kept file takes no time
	app.Progress(done, total)
	for _, phase := range [][]candidate{all[:len(plain)], all[len(plain):]} {
		var running sync.WaitGroup
		for _, c := range phase {
			running.Go(func() {
				isKept := app.Exists(c.name)
				whyNot := c.save(app)
				mutex.Lock()
				defer mutex.Unlock()
				if whyNot != "" {
					notes = append(notes, c.name+" is not drafted: "+whyNot)
				}
				if !isKept {
					done++
					app.Progress(done, total)
				}
			})
		}
		running.Wait()
	}
	return notes
}

// withUniqueNames numbers the candidates that share a name, as for the jobs pay_a and pay-a.
func withUniqueNames(all []candidate) []candidate {
	uses := map[string]int{}
	for i, c := range all {
		uses[c.name]++
		if uses[c.name] > 1 {
			all[i].name = fmt.Sprint(c.name, "-", uses[c.name])
		}
	}
	return all
}

// save writes the draft, unless the user has it. If there is none, it may say why.
func (c candidate) save(app Application) (whyNot string) {
	if app.Exists(c.name) {
		return app.Save(Draft{Name: c.name, IsKept: true})
	}
	f, whyNot := c.write()
	if f == nil {
		return whyNot
	}
	return app.Save(Draft{Name: c.name, Text: f.text(app, c.name), HasCheck: f.hasCheck(), ShowsBug: f.showsBug()})
}

// drafter writes the drafts of one job.
type drafter struct {
	Application
	job Job
	// first is the job's own run, and start and restart are those of the Application.
	first, start, restart *run
	// withTwo returns the run with two jobs, or says why there is none. varying returns what differs between two runs of
	// one job. Each makes its run only once, and only if a draft needs it.
	withTwo func() (*run, error)
	varying func() variation
}

func newDrafter(app Application, job Job) *drafter {
	d := &drafter{Application: app, job: job, first: newRun(job.Run), start: newRun(app.Start), restart: newRun(app.Restart)}
	d.withTwo = sync.OnceValues(func() (*run, error) { return d.observe(job.steps(app.System, 2)) })
	d.varying = sync.OnceValue(func() variation { return variationBetween(d.first, d.repeat()) })
	return d
}

// observe runs some steps as a search would without a fault.
func (d *drafter) observe(steps []scenario.Step) (*run, error) {
	h, err := d.Observe(workloadOf(d.System, steps, nil).Baseline())
	if err != nil {
		return nil, err
	}
	return newRun(h), nil
}

// repeat returns a second run of the job. The first half of the run with two jobs serves, if the job is done by then.
func (d *drafter) repeat() *run {
	isFirstHalf := len(d.job.After) == 0 && d.job.Requests && !d.job.Once
	if isFirstHalf && d.job.DiffersEachTime() && d.isDoneAtEnd(d.first) {
		if two, err := d.withTwo(); err == nil {
			return two.until(two.Marked(betweenMark))
		}
	}
	if again, err := d.observe(d.job.steps(d.System, 1)); err == nil {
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
