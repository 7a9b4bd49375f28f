// Package try finds out by itself what a worker does, and what goes wrong after a crash or a lost reply. For each
// finding it writes a scenario, which fails until the worker is fixed. Package judge gives the verdicts; this one makes
// the runs that it needs.
//
// Start reading at Run. Package plan says which faults there are, package project keeps system.yaml, and package tell
// writes the result. The rest is in these files:
//
//   - learn.go runs the experiments without a fault, and sound.go rejects a baseline that has failed. polls.go and
//     databases.go guess a job. lab.go runs the experiments that the judge asks for
//   - inject.go tries the faults, findings.go repeats those that did harm, and report.go saves their tests
//   - run.go makes one run, limits.go says how many at once and for how long, and waits.go says what it waits for
//   - saved.go keeps the runs, to judge them again
package try

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"lostreply/harness/prepare"
	"lostreply/harness/realtime"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
	"lostreply/harness/try/tell"
)

// Options say what to try, and how.
type Options struct {
	project.Spec
	tell.Output
	// MaxFaults limits the number of faults; 0 means no limit.
	MaxFaults int
	// Only and Skip select kinds of faults: see Kinds. Without Only, all but Skip are tried.
	Only, Skip []string
	// Parallel is how many runs are made at once; 0 to choose that from the cores and the memory.
	Parallel int
	// ListFaults makes Run name each fault before it tries them.
	ListFaults bool
	// Say is called with each thing that Run has found out about the worker, from any goroutine.
	Say func(text string) `json:"-"`
	// Suspect is called, from any goroutine, with the harm of each run that may lead to a new finding.
	Suspect func(harm string) `json:"-"`
	// Stage is called when an experiment begins, and Progress before the first fault and after each. WaitsFor is called
	// with what the oldest run waits for, whenever that changes. These two are called from any goroutine.
	Stage    func(name string)       `json:"-"`
	Progress func(done, planned int) `json:"-"`
	WaitsFor func(what string)       `json:"-"`
}

// trial is what is known about the programs and one of their jobs.
type trial struct {
	Options
	*plan.Plan
	*tell.Report // so far

	teller *tell.Teller
	shared *prepare.Shared
	system *project.System
	date   time.Time // at which runs start; zero if the clock is real
	idle   idle      // for the next job: see learnIdle

	saved    *saved
	isRepeat bool // it judges a saved try again

	accepted []string      // the names under `accept` that a run has shown
	harmless *tell.Outcome // the first fault that showed nothing

	waits waits
	meter meter
	// limits are generous until the experiments have measured the programs.
	limits limits
	// failedBefore has the keys of the faults that did harm in the last try.
	failedBefore []string
}

// startOfRuns is the time of day, in UTC, at which runs start. A worker that is down for a quarter of an hour comes
// back on another day. That shows a key that contains the hour or the date.
const startOfRuns = 23*time.Hour + 50*time.Minute

// Run tries a worker with each job. Its error is NeedsInput if the caller must supply more options.
func Run(ctx context.Context, shared *prepare.Shared, options Options) (result tell.Report, err error) {
	if err := options.checkKinds(); err != nil {
		return tell.Report{}, err
	}
	failedBefore := failedIn(options.Folder)
	if err := removeSaved(options.Folder); err != nil {
		return tell.Report{}, fmt.Errorf("make room for the histories: %w", err)
	}
	trials, folder, err := open(shared, options, false)
	defer func() {
		if err != nil && folder != nil {
			folder.Restore()
		}
	}()
	if err == nil {
		err = shared.GetImages(ctx, trials[0].system.Loaded())
	}
	if err != nil {
		return tell.Report{}, err
	}
	if err := learnWithIDs(trials, func() error { return learnAll(ctx, trials, failedBefore) }); err != nil {
		return tell.Report{}, err
	}
	removed, err := folder.RemoveStale(trials[0].system.Loaded())
	if err != nil {
		return tell.Report{}, err
	}
	for _, file := range removed {
		options.Say("removed " + file + ", which needs a program, a job or a call that system.yaml no longer has")
	}
	return tryAndReport(ctx, trials)
}

// learnAll learns all jobs before any fault. So a mistake in the last shows soon, and each test is written for the whole system.
func learnAll(ctx context.Context, trials []*trial, failedBefore map[string][]string) (err error) {
	var earlier *trial
	today := realtime.Now().UTC().Truncate(24 * time.Hour)
	for i, t := range trials {
		if t.shared.WhyRealClock(ctx) == "" {
			t.date = today.Add(startOfRuns)
		}
		if t.saved, err = savedAt(t.Folder, i); err == nil {
			err = os.MkdirAll(t.saved.path, 0o700)
		}
		t.failedBefore = failedBefore[t.Job.Name]
		if err == nil {
			err, earlier = t.learn(ctx, earlier), t
		}
		if err == nil {
			err = t.saved.noteLessons(t)
		}
		if err != nil {
			return t.ofJob(err)
		}
	}
	return nil
}

// open makes a trial for each job. All have the same system. It returns the folder even with an error, if it has opened
// that.
func open(shared *prepare.Shared, o Options, isRepeat bool) (trials []*trial, _ *project.Folder, _ error) {
	folder, err := project.OpenFolder(o.Folder, o.Scenario, o.Shards > 0, isRepeat)
	if err != nil {
		return nil, nil, project.NeedsInput{Reason: err}
	}
	if len(o.OpenAPI) > 0 && !isRepeat {
		o.Stage("reading " + strings.Join(o.OpenAPI, " and "))
	}
	system, err := project.NewSystem(o.Spec, folder, isRepeat)
	if err != nil {
		return nil, folder, project.NeedsInput{Reason: err}
	}
	for _, name := range o.JobNames() {
		t := &trial{Options: o, Plan: &plan.Plan{Loaded: system.Loaded}, Report: &tell.Report{}, shared: shared, system: system, isRepeat: isRepeat}
		t.teller = &tell.Teller{Plan: t.Plan, Report: t.Report, System: system}
		if t.Job, err = o.JobNamed(name); err != nil {
			return nil, folder, project.NeedsInput{Reason: err}
		}
		t.setLimits(firstDeadline)
		trials = append(trials, t)
	}
	return trials, folder, nil
}

// tryAndReport tries the faults of each job, and saves their runs for Last.Judge.
func tryAndReport(ctx context.Context, trials []*trial) (tell.Report, error) {
	for _, t := range trials {
		t.saved.index.Judged, t.saved.index.Failed = nil, nil
		outcomes, err := t.tryAll(ctx, t.chooseFaults())
		if err == nil {
			err = t.finish(ctx, outcomes)
		}
		if err != nil {
			return tell.Report{}, t.ofJob(err)
		}
	}
	err := checkUse(trials)
	var parts []tell.Part
	for _, r := range trials {
		parts, err = append(parts, r.teller.Part(r.Output)), errors.Join(err, r.saved.close(r.Model.Known))
	}
	result, writeErr := trials[0].Publish(parts)
	return result, errors.Join(err, writeErr)
}

func (t *trial) say(format string, arguments ...any) {
	t.Say(t.Job.Prefix(": ") + t.system.Conceal(fmt.Sprintf(format, arguments...)))
}

// checkUse notes each --answer that no run has used, and each role that matches nothing. Both are likely misspelt, and
// the verdict may then rest on something else than the user thinks. Any job may use them, so the first gets the notes.
func checkUse(all []*trial) error {
	first := all[0]
	isDone := first.Shards == 0 && len(all) >= first.Jobs.Len() && first.HasAllJobs() &&
		!slices.ContainsFunc(all, func(r *trial) bool { return r.Tried < r.Planned })
	isWhole := isDone && len(first.Only)+len(first.Skip) == 0 &&
		!slices.ContainsFunc(all, func(r *trial) bool { return r.BeyondLimit > 0 })
	last, mistakes := &Last{}, &first.saved.index.Report.Mistakes
	for _, r := range all {
		last.saved = append(last.saved, r.saved)
	}
	for _, name := range sortedKeys(first.Answers) {
		if !first.isRepeat && isDone && !first.system.HasUsed(name) {
			*mistakes = append(*mistakes, "--answer '"+name+"': no run has made this call. Write its method and its path "+
				"without the host; * stands for any text")
		}
	}
	first.Mistakes = slices.Clone(*mistakes)
	unused, err := last.unused(first.Model.Known.Declared)
	for _, name := range unused {
		if isWhole {
			first.Mistakes = append(first.Mistakes, "the role of "+name+" in "+first.system.Folder.SystemFile()+": "+matchesNothing)
		} else if first.HasAllJobs() { // a fault that was left out may lead to it
			first.Notes = append(first.Notes, "the role of "+name+" matches nothing in the faults that were tried")
		}
	}
	for _, name := range first.system.Loaded().Accept.Names() {
		if isDone && !slices.ContainsFunc(all, func(r *trial) bool { return r.BeyondLimit > 0 || slices.Contains(r.accepted, name) }) {
			first.Notes = append(first.Notes, "you accept "+name+", but nothing of that name was found: it is fixed, or misspelt")
		}
	}
	return err
}

// ofJob says which job an error is about.
func (t *trial) ofJob(err error) error {
	if !errors.As(err, new(project.NeedsInput)) {
		return err
	}
	text := t.system.Conceal(err.Error() + t.system.LastAdvice)
	if t.Job.Prefix("") != "" {
		text = fmt.Sprintf("job %s: %s", t.Job.Name, strings.ReplaceAll(text, "--job '", "--job '"+t.Job.Prefix(": ")))
	}
	return project.NeedsInput{Reason: errors.New(text)}
}
